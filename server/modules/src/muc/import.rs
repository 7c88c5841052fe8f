//! Builds the stored state of rooms from the data of another server, for `meerkatctl import`.

use std::collections::BTreeMap;

use meerkat_base::time::Millis;
use meerkat_config::{Config, Muc, RoomInviters};
use meerkat_storage::records::encode;
use meerkat_storage::rooms::AFFILIATION;
use meerkat_storage::{ItemChange, MessageId};
use xmpp_core::forms::{self, Submitted};
use xmpp_core::{BareJid, Element, Stanza, Type, ns};

use super::affiliation::Affiliation;
use super::config::{RoomConfig, var};
use super::light_service::BLOCKED;
use super::record::{Member, RoomRecord};
use super::room::{photo_hashes, vcard_item};
use super::{log, nick};

/// The fields that decide who may enter or speak.
const ACCESS_FIELDS: [&str; 4] = [
    "membersonly",
    "moderatedroom",
    "passwordprotectedroom",
    "roomsecret",
];
/// The version of an imported room and of its affiliations.
const VERSION: u64 = 1;

/// The record of a room that is being assembled.
pub struct RoomBuilder(RoomRecord);

/// The reason why a setting of a room cannot be carried over.
#[derive(Debug, thiserror::Error)]
pub enum RoomImportError {
    /// A field that controls access has an unusable value.
    #[error("the value of {0} is not supported; the room becomes members-only")]
    AccessField(String),
    /// Another field has an unusable value.
    #[error("the value of {0} is too long or not supported")]
    Field(String),
}

/// A setting of a room that the server's configuration overrides.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum OverriddenSetting {
    /// The room forbids invitations, and `modules.muc.inviters` allows them.
    Invitations,
    /// The room is not archived, and `modules.mam.enforce` archives it.
    NoArchive,
    /// The room is archived, and `modules.mam.enabled` is off.
    Archive,
    /// The room admits more occupants than `modules.muc.occupants`.
    Occupants,
}

impl RoomBuilder {
    /// Configures a MUC room from the fields of its owner's form. Also returns the rejected fields.
    pub fn muc(
        fields: &BTreeMap<String, Vec<String>>,
        settings: &Muc,
    ) -> (RoomBuilder, Vec<RoomImportError>) {
        let mut config = RoomConfig {
            persistent: true,
            public: false,
            ..RoomConfig::basic(settings)
        };
        let protection = var("passwordprotectedroom");
        let password = fields.get(&var("roomsecret"));
        let has_password = password.is_some_and(|values| !values.concat().is_empty());
        // The switch comes last, because it can turn off a password that is still stored.
        let others = fields.iter().filter(|(name, _)| **name != protection);
        let switch = fields.get_key_value(&protection).filter(|_| has_password);
        let mut errors = Vec::new();
        let mut must_close = false;
        for (name, values) in others.chain(switch) {
            let field = forms::field("list-multi", name, "");
            let field = field.children(values.iter().map(forms::value));
            let form = Element::new("x", ns::DATA_FORMS).child(field);
            match config.clone().with_form(Submitted(&form)) {
                Ok(changed) => config = changed,
                Err(_) if ACCESS_FIELDS.map(var).contains(name) => {
                    must_close = true;
                    errors.push(RoomImportError::AccessField(name.clone()));
                }
                Err(_) => errors.push(RoomImportError::Field(name.clone())),
            }
        }
        config.members_only |= must_close;
        (RoomBuilder::new(config, BTreeMap::new()), errors)
    }

    /// Configures a MUC Light room.
    pub fn light(fields: BTreeMap<String, String>, settings: &Muc) -> RoomBuilder {
        RoomBuilder::new(RoomConfig::light(settings), fields)
    }

    fn new(config: RoomConfig, fields: BTreeMap<String, String>) -> RoomBuilder {
        RoomBuilder(RoomRecord {
            config,
            fields,
            version: VERSION,
            ..RoomRecord::default()
        })
    }

    /// Returns whether the room outlives its last occupant.
    pub fn is_persistent(&self) -> bool {
        self.0.config.persistent
    }

    /// Returns the settings among the `fields` of a MUC room that will have no effect. `host` is the
    /// served domain of its service.
    pub fn overridden(
        &self,
        fields: &BTreeMap<String, Vec<String>>,
        config: &Config,
        host: &str,
    ) -> impl Iterator<Item = OverriddenSetting> + use<> {
        use OverriddenSetting::{Archive, Invitations, NoArchive, Occupants};
        let (room, modules) = (&self.0.config, &config.modules);
        let ignores_switch = !room.members_only && modules.muc.inviters != RoomInviters::Configured;
        let is_enforced = modules.mam.enabled && config.enforces_archive(host);
        let is_capped = room.max_occupants > Some(modules.muc.occupants);
        [
            (
                Invitations,
                "allowinvites",
                !room.members_invite && ignores_switch,
            ),
            (NoArchive, "enablearchiving", !room.archived && is_enforced),
            (
                Archive,
                "enablearchiving",
                room.archived && !modules.mam.enabled,
            ),
            (Occupants, "maxusers", is_capped),
        ]
        .map(|(setting, name, applies)| {
            (applies && fields.contains_key(&var(name))).then_some(setting)
        })
        .into_iter()
        .flatten()
    }

    /// Sets the subject. Without a usable nick, it comes from the room itself.
    pub fn set_subject(
        &mut self,
        room: &BareJid,
        text: &str,
        author: Option<&str>,
        time: Option<Millis>,
    ) {
        let from = author.and_then(|author| nick::address(room, author).ok());
        let mut subject = Stanza::message(Type::Groupchat)
            .with_from(from.unwrap_or_else(|| room.jid()))
            .with_child(&Element::new("subject", ns::CLIENT).text(text));
        if let Some(time) = time {
            subject.payload.push(&log::delay(room, time));
        }
        self.0.subject = Some(subject);
    }

    /// Records the avatar in a vCard, and returns the item that stores the vCard.
    pub fn set_vcard(&mut self, card: &Element) -> ItemChange {
        self.0.avatar_hashes = photo_hashes(card).unwrap_or_default();
        vcard_item(card.to_xml())
    }

    /// Returns the items that store the record.
    pub fn items(&self) -> Vec<ItemChange> {
        self.0.items()
    }
}

/// Returns the item that stores an affiliation.
pub fn member_item(
    jid: &BareJid,
    affiliation: Affiliation,
    nick: Option<String>,
    reason: Option<String>,
) -> ItemChange {
    let member = Member {
        affiliation,
        nick,
        reason,
        hats: Vec::new(),
        changed: VERSION,
        since: MessageId(0),
        offline: None,
        password_version: None,
        until: None,
    };
    ItemChange::new(AFFILIATION, jid.as_str(), Some(encode(&member)))
}

/// Returns the collection and key of the empty item with which an account blocks a MUC Light `room`
/// or `user`.
pub fn light_block_key(kind: &str, jid: &BareJid) -> (&'static str, String) {
    (BLOCKED, format!("{kind} {jid}"))
}
