//! Service discovery for a room (sections 6.4, 6.5 and 7.12).

use meerkat_router::storable::FORWARDED_MENTIONS;
use meerkat_services::conversation::reference::RETRACTION_BY_STANZA_ID;
use xmpp_core::forms::{self, boolean_field, field, text_field, value};
use xmpp_core::{Element, StanzaError, ns};

use super::{Actor, Room, hats, moderate, register, voice};
use crate::muc::archive_features;
use crate::muc::config::var;
use crate::muc::discovery::STABLE_ID;

const FEATURES: [&str; 21] = [
    ns::DISCO_INFO,
    ns::DISCO_ITEMS,
    ns::MUC,
    STABLE_ID,
    "http://jabber.org/protocol/muc#self-ping-optimization",
    ns::REGISTER,
    register::FORM_TYPE,
    voice::FORM_TYPE,
    ns::OCCUPANT_ID,
    ns::STANZA_ID,
    ns::RETRACTION,
    "urn:xmpp:message-retract:1#tombstone",
    RETRACTION_BY_STANZA_ID,
    ns::MODERATION,
    moderate::MODERATION_0,
    ns::MUC_VERSIONS,
    FORWARDED_MENTIONS,
    ns::HATS,
    ns::COMMANDS,
    ns::VCARD,
    ns::PING,
];
/// Maximum number of occupants in a disco#items result.
const ITEMS: usize = 1_000;

impl Room {
    pub(super) fn info(&self, actor: &Actor, query: &Element) -> Result<Element, StanzaError> {
        let config = &self.record.config;
        let answer =
            Element::new("query", ns::DISCO_INFO).attr_opt("node", query.attribute("node"));
        match query.attribute("node") {
            None => {}
            Some("x-roomuser-item") => {
                return Ok(answer.children(
                    self.members
                        .get(&actor.jid.bare())
                        .and_then(|member| member.nick.as_deref())
                        .map(identity),
                ));
            }
            // Section 18.1.1: the room does not restrict traffic, so there is no list of allowed
            // namespaces.
            Some("http://jabber.org/protocol/muc#traffic") => {
                return Err(StanzaError::service_unavailable());
            }
            Some(_) => return Err(StanzaError::item_not_found()),
        }
        let kinds = [
            (config.public, "muc_public", "muc_hidden"),
            (config.persistent, "muc_persistent", "muc_temporary"),
            (config.members_only, "muc_membersonly", "muc_open"),
            (config.moderated, "muc_moderated", "muc_unmoderated"),
            (
                config.non_anonymous,
                "muc_nonanonymous",
                "muc_semianonymous",
            ),
            (
                config.password.is_empty(),
                "muc_unsecured",
                "muc_passwordprotected",
            ),
        ];
        let features = FEATURES
            .into_iter()
            .chain(kinds.map(|(is, yes, no)| if is { yes } else { no }));
        Ok(self
            .disco_info_with_features(&config.name, features)
            .child(self.info_form(actor)))
    }

    /// Returns a disco#info result with the room's identity, the given features and the MAM
    /// features.
    pub(super) fn disco_info_with_features(
        &self,
        name: &str,
        features: impl IntoIterator<Item = &'static str>,
    ) -> Element {
        let features = features
            .into_iter()
            .chain(archive_features(self.is_archived()).iter().copied())
            .chain(self.is_archived().then_some(ns::RSM));
        let name = if name.is_empty() {
            self.jid.local().unwrap_or_default()
        } else {
            name
        };
        Element::new("query", ns::DISCO_INFO)
            .child(identity(name))
            .children(features.map(|var| Element::new("feature", ns::DISCO_INFO).attr("var", var)))
    }

    fn info_form(&self, actor: &Actor) -> Element {
        let config = &self.record.config;
        let hashes = &self.record.avatar_hashes;
        let subject = self
            .record
            .subject
            .as_ref()
            .filter(|_| self.may_view_contents(actor))
            .and_then(|subject| subject.payload.text_of("subject", ns::CLIENT));
        // Section 6.4 uses the first name, and Movim reads the second.
        let pubsub = (!config.pubsub.is_empty()).then(|| {
            ["muc#roomconfig_pubsub", "muc#roominfo_pubsub"]
                .map(|name| text_field(name, "Associated PubSub node", &config.pubsub))
        });
        forms::form("result", "http://jabber.org/protocol/muc#roominfo")
            .child(text_field(&var("roomname"), "Name", &config.name))
            .child(text_field(
                "muc#roominfo_description",
                "Description",
                &config.description,
            ))
            .child(text_field(
                "muc#roominfo_lang",
                "Language",
                &config.language,
            ))
            .child(text_field(
                "muc#roominfo_occupants",
                "Occupants",
                self.occupants.len(),
            ))
            .child(text_field(
                "muc#maxhistoryfetch",
                "Maximum number of history messages sent on join",
                config.history,
            ))
            .child(boolean_field(
                &var("changesubject"),
                "Participants may change the subject",
                config.participants_change_subject,
            ))
            .child(boolean_field(
                &var("allowinvites"),
                "Occupants may invite",
                self.lets_occupants_invite(),
            ))
            .children(pubsub.into_iter().flatten())
            .children(subject.map(|subject| text_field("muc#roominfo_subject", "Subject", subject)))
            .children((!hashes.is_empty()).then(|| {
                field("text-multi", "muc#roominfo_avatarhash", "Avatar")
                    .children(hashes.iter().map(value))
            }))
            .children(
                self.hats_hash()
                    .map(|hash| text_field("hats#hash", "Hats", hash)),
            )
    }

    /// Answers disco#items (section 6.5). The nicks in a public room are visible to anyone who may
    /// enter it.
    pub(super) fn items(&self, actor: &Actor, query: &Element) -> Result<Element, StanzaError> {
        let answer =
            Element::new("query", ns::DISCO_ITEMS).attr_opt("node", query.attribute("node"));
        let item = |jid: &str, name: &str| {
            Element::new("item", ns::DISCO_ITEMS)
                .attr("jid", jid)
                .attr("name", name)
        };
        match query.attribute("node") {
            Some(ns::COMMANDS) => Ok(answer.children(
                hats::commands(actor)
                    .map(|(node, name)| item(self.jid.as_str(), name).attr("node", node)),
            )),
            Some(_) => Err(StanzaError::item_not_found()),
            None => {
                let may_see = actor.occupant.is_some()
                    || (self.record.config.public && self.may_view_contents(actor));
                let visible = self
                    .occupants
                    .values()
                    .filter(|occupant| occupant.is_visible && may_see);
                Ok(answer.children(
                    visible
                        .take(ITEMS)
                        .map(|occupant| item(occupant.address.as_str(), occupant.nick())),
                ))
            }
        }
    }
}

fn identity(name: &str) -> Element {
    Element::new("identity", ns::DISCO_INFO)
        .attr("category", "conference")
        .attr("type", "text")
        .attr("name", name)
}
