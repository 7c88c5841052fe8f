//! Room configuration and its data form (XEP-0045 section 16.5.3).

use meerkat_config::Muc;
use meerkat_router::too_large_error;
use serde::{Deserialize, Serialize};
use xmpp_core::forms::{self, Submitted, boolean_field, field, option, text_field, value};
use xmpp_core::{Element, StanzaError};

use super::affiliation::Role;

const FORM_TYPE: &str = "http://jabber.org/protocol/muc#roomconfig";
const HISTORY: &str = "muc#maxhistoryfetch";
const MAX_HISTORY: u32 = 100;
/// Maximum length of a subject, description or reason.
pub const TEXT_BYTES: usize = 4_096;
const NAME_BYTES: usize = 256;
const URI_BYTES: usize = 4_096;
/// The values of `allowpm`, each with the lowest role that may send private messages.
const PRIVATE_MESSAGES: [(&str, Option<Role>); 4] = [
    ("anyone", Some(Role::Visitor)),
    ("participants", Some(Role::Participant)),
    ("moderators", Some(Role::Moderator)),
    ("none", None),
];

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub struct RoomConfig {
    pub name: String,
    pub description: String,
    pub language: String,
    /// The `xmpp:` URI of an associated PubSub node, such as a Movim community. Empty if there is
    /// none.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub pubsub: String,
    pub persistent: bool,
    pub public: bool,
    pub members_only: bool,
    pub moderated: bool,
    pub non_anonymous: bool,
    pub archived: bool,
    /// The `enablelogging` field, which only controls status codes 170 and 171. If `None`,
    /// `archived` applies.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub logged: Option<bool>,
    /// Empty if the room has no password. Stored in plain text, because invitations and the owner's
    /// form include it.
    pub password: String,
    pub participants_change_subject: bool,
    pub members_invite: bool,
    pub forwards_mentions: bool,
    pub private_messages: Option<Role>,
    pub max_occupants: Option<u32>,
    pub history: u32,
    /// The roles whose presence is broadcast to other occupants.
    pub broadcast: Vec<Role>,
    /// The roles that may read the member list, regardless of affiliation.
    pub member_list_readers: Vec<Role>,
}

/// A form field: its name without the `muc#roomconfig_` prefix, its label, and an accessor for its
/// value.
type Field<T> = (&'static str, &'static str, fn(&mut RoomConfig) -> &mut T);

const TEXT_FIELDS: [(Field<String>, usize); 4] = [
    (("roomname", "Name", |config| &mut config.name), NAME_BYTES),
    (
        ("roomdesc", "Description", |config| &mut config.description),
        TEXT_BYTES,
    ),
    (
        ("lang", "Language", |config| &mut config.language),
        NAME_BYTES,
    ),
    (
        (
            "pubsub",
            "XMPP URI of an associated PubSub node",
            |config| &mut config.pubsub,
        ),
        URI_BYTES,
    ),
];

const BOOLEAN_FIELDS: [Field<bool>; 8] = [
    (
        "persistentroom",
        "Keep the room when it is empty",
        |config| &mut config.persistent,
    ),
    ("publicroom", "List the room publicly", |config| {
        &mut config.public
    }),
    ("membersonly", "Admit members only", |config| {
        &mut config.members_only
    }),
    ("allowinvites", "Members may invite others", |config| {
        &mut config.members_invite
    }),
    (
        "moderatedroom",
        "Moderated: new occupants must be granted voice",
        |config| &mut config.moderated,
    ),
    (
        "changesubject",
        "Participants may change the subject",
        |config| &mut config.participants_change_subject,
    ),
    ("enablearchiving", "Archive messages", |config| {
        &mut config.archived
    }),
    (
        "forwardmentions",
        "Notify absent members when they are mentioned",
        |config| &mut config.forwards_mentions,
    ),
];

const ROLE_FIELDS: [Field<Vec<Role>>; 2] = [
    (
        "presencebroadcast",
        "Roles whose presence is broadcast",
        |config| &mut config.broadcast,
    ),
    (
        "getmemberlist",
        "Roles that may read the member list, including real JIDs",
        |config| &mut config.member_list_readers,
    ),
];

impl RoomConfig {
    pub fn new(settings: &Muc) -> RoomConfig {
        RoomConfig {
            members_only: settings.members_only,
            moderated: settings.moderated,
            non_anonymous: settings.non_anonymous,
            members_invite: settings.members_invite,
            participants_change_subject: settings.participants_change_subject,
            private_messages: (PRIVATE_MESSAGES.iter())
                .find(|(name, _)| *name == settings.private_messages.as_str())
                .and_then(|(_, role)| *role),
            max_occupants: settings.default_occupants.at_most().map(|max| max as u32),
            language: settings.language.clone(),
            ..RoomConfig::basic(settings)
        }
    }

    /// Returns the number of occupants that both the room and the server allow.
    pub fn occupant_limit(&self, settings: &Muc) -> u32 {
        settings
            .occupants
            .min(self.max_occupants.unwrap_or(u32::MAX))
    }

    /// Leaves out the defaults that decide access, which must not change an imported room.
    pub fn basic(settings: &Muc) -> RoomConfig {
        RoomConfig {
            persistent: settings.persistent,
            public: settings.public,
            archived: settings.archive,
            history: settings.history,
            private_messages: Some(Role::Visitor),
            broadcast: Role::PRESENT.into(),
            ..RoomConfig::default()
        }
    }

    /// Returns the configuration that every MUC Light room has.
    pub fn light(settings: &Muc) -> RoomConfig {
        RoomConfig {
            persistent: true,
            members_only: true,
            non_anonymous: true,
            archived: settings.archive,
            ..RoomConfig::default()
        }
    }

    fn is_logged(&self) -> bool {
        self.logged.unwrap_or(self.archived)
    }

    pub fn form(mut self) -> Element {
        let list = |name, label, chosen: &str, all: &[&str]| {
            field("list-single", &var(name), label)
                .child(value(chosen))
                .children(all.iter().map(option))
        };
        let private = PRIVATE_MESSAGES
            .iter()
            .find(|(_, role)| *role == self.private_messages)
            .map_or("none", |found| found.0);
        let max = self
            .max_occupants
            .map_or("none".to_owned(), |max| max.to_string());
        let mut sizes = vec!["10", "20", "30", "50", "100", "500", "1000", "none"];
        sizes.extend((!sizes.contains(&&*max)).then_some(&*max));
        let roles = ROLE_FIELDS.map(|(name, label, slot)| {
            field("list-multi", &var(name), label)
                .children(slot(&mut self).iter().map(|role| value(role.as_str())))
                .children(Role::PRESENT.map(|role| option(role.as_str())))
        });
        let mut switches = BOOLEAN_FIELDS
            .map(|(name, label, slot)| boolean_field(&var(name), label, *slot(&mut self)))
            .to_vec();
        // Directly after `enablearchiving`: scripts compare the output of `getRoomConfig`, which
        // has this order.
        let logging = boolean_field(
            &var("enablelogging"),
            "Warn occupants that the room is logged",
            self.is_logged(),
        );
        switches.insert(BOOLEAN_FIELDS.len() - 1, logging);
        let whois = if self.non_anonymous {
            "anyone"
        } else {
            "moderators"
        };
        forms::form("form", FORM_TYPE)
            .children(
                TEXT_FIELDS
                    .map(|((name, label, slot), _)| text_field(&var(name), label, slot(&mut self))),
            )
            .children(switches)
            .child(boolean_field(
                &var("passwordprotectedroom"),
                "Require a password",
                !self.password.is_empty(),
            ))
            .child(
                field("text-private", &var("roomsecret"), "Password").child(value(&self.password)),
            )
            .child(list(
                "whois",
                "Real JIDs are visible to",
                whois,
                &["moderators", "anyone"],
            ))
            .child(list(
                "allowpm",
                "Private messages may be sent by",
                private,
                &PRIVATE_MESSAGES.map(|(word, _)| word),
            ))
            .child(list(
                "maxusers",
                "Maximum number of occupants",
                &max,
                &sizes,
            ))
            .children(roles)
            .child(text_field(
                HISTORY,
                "Maximum number of history messages sent on join",
                self.history,
            ))
    }

    /// Applies the fields that apps written for MongooseIM or ejabberd submit. There, a moderated
    /// room withholds voice only without `members_by_default`.
    fn apply_vendor_fields(&mut self, form: Submitted) -> Result<(), StanzaError> {
        if let Some(gives_voice) = form.boolean("members_by_default")? {
            self.moderated = !gives_voice && form.boolean(&var("moderatedroom"))? != Some(false);
        }
        if let Some(is_allowed) = form.boolean("allow_private_messages")? {
            let senders = self.private_messages.unwrap_or(Role::Visitor);
            self.private_messages = is_allowed.then_some(senders);
        }
        if let Some(is_anonymous) = form.boolean("anonymous")? {
            self.non_anonymous = !is_anonymous;
        }
        Ok(())
    }

    /// Applies a submitted form. Omitted fields keep their value, and unknown fields are ignored
    /// (XEP-0004 sections 3.2 and 3.5).
    pub fn with_form(self, form: Submitted) -> Result<RoomConfig, StanzaError> {
        form.normalized()?;
        if form
            .text("FORM_TYPE")
            .is_some_and(|form_type| form_type != FORM_TYPE)
        {
            return Err(StanzaError::bad_request()
                .with_text(format!("the form's FORM_TYPE must be {FORM_TYPE}")));
        }
        let mut new = self.clone();
        for ((name, _, slot), max) in TEXT_FIELDS {
            if let Some(text) = form.text(&var(name)) {
                *slot(&mut new) = check_length(&var(name), text, max)?;
            }
        }
        new.pubsub = new.pubsub.trim().to_owned();
        if !new.pubsub.is_empty() && !new.pubsub.to_ascii_lowercase().starts_with("xmpp:") {
            let text = format!(
                "{} must be an XMPP URI, such as xmpp:pubsub.example.com?;node=news",
                var("pubsub")
            );
            return Err(StanzaError::not_acceptable().with_text(text));
        }
        for (name, _, slot) in BOOLEAN_FIELDS {
            if let Some(is_set) = form.boolean(&var(name))? {
                *slot(&mut new) = is_set;
            }
        }
        new.apply_vendor_fields(form)?;
        // Clients treat `enablelogging` as a public web log. They turn it off for every private
        // group, but still rely on the archive.
        if let Some(is_set) = form
            .boolean(&var("enablelogging"))?
            .filter(|is_set| *is_set != self.is_logged())
        {
            new.logged = (is_set != new.archived).then_some(is_set);
        }
        // Siskin never submits `persistentroom`, and a temporary private group would lose its
        // members and its archive as soon as all phones are offline.
        if new.members_only && !self.members_only && form.values(&var("persistentroom")).is_none() {
            new.persistent = true;
        }
        if let Some(password) = form.text(&var("roomsecret")) {
            new.password = check_length("a password", password, NAME_BYTES)?;
        }
        match form.boolean(&var("passwordprotectedroom"))? {
            Some(true) if new.password.is_empty() => {
                return Err(StanzaError::not_acceptable().with_text("the password is empty"));
            }
            // A client that only fills in the password submits `passwordprotectedroom` unchanged.
            Some(false) if !self.password.is_empty() => new.password.clear(),
            _ => {}
        }
        let whois = |word: &str| {
            ["moderators", "anyone"]
                .contains(&word)
                .then_some(word == "anyone")
        };
        new.non_anonymous = form
            .read(&var("whois"), whois)?
            .unwrap_or(new.non_anonymous);
        let private = |word: &str| {
            PRIVATE_MESSAGES
                .iter()
                .find(|known| known.0 == word)
                .map(|known| known.1)
        };
        new.private_messages = form
            .read(&var("allowpm"), private)?
            .unwrap_or(new.private_messages);
        let max = |text: &str| {
            if matches!(text, "none" | "0") {
                Some(None)
            } else {
                text.parse().ok().map(Some)
            }
        };
        new.max_occupants = form
            .read(&var("maxusers"), max)?
            .unwrap_or(self.max_occupants);
        new.history = form
            .parse(HISTORY)?
            .unwrap_or(self.history)
            .min(MAX_HISTORY);
        for (name, _, slot) in ROLE_FIELDS {
            let Some(words) = form.values(&var(name)) else {
                continue;
            };
            // Some clients submit an empty list as one empty value.
            let words = words.iter().filter(|word| !word.is_empty());
            let roles: Option<Vec<_>> = words.map(|word| Role::parse(word)).collect();
            let roles = roles.ok_or_else(|| forms::unreadable(&var(name)))?;
            *slot(&mut new) = Role::PRESENT
                .into_iter()
                .filter(|role| roles.contains(role))
                .collect();
        }
        Ok(new)
    }
}

pub fn var(name: &str) -> String {
    format!("muc#roomconfig_{name}")
}

pub fn check_length(name: &str, text: String, max: usize) -> Result<String, StanzaError> {
    if text.len() <= max {
        Ok(text)
    } else {
        Err(too_large_error(name, max as u64))
    }
}
