//! `modules.muc.admins_manage_rooms`: the server's administrators act as owners of every room. The
//! right is never stored, so it ends with the setting. Its use is audited.

use meerkat_router::access::WEB_RESOURCE;
use meerkat_router::hooks::audit::AuditedAction;
use xmpp_core::{Jid, Kind, Stanza, Type, ns};

use super::{Actor, FASTENING, Room};
use crate::muc::affiliation::Affiliation;
use crate::muc::occupant::Occupant;

impl Room {
    /// Returns the affiliation with which a session acts in the room.
    pub(super) fn acting_affiliation(&self, session: &Jid) -> Affiliation {
        if self.is_server_admin(session) {
            Affiliation::Owner
        } else {
            self.affiliation_of(&session.bare())
        }
    }

    /// Returns the affiliation that the room shows for an occupant.
    pub(super) fn occupant_affiliation(&self, occupant: &Occupant) -> Affiliation {
        if (occupant.occupant_sessions()).any(|session| self.is_server_admin(&session.jid)) {
            Affiliation::Owner
        } else {
            self.affiliation_of(&occupant.account())
        }
    }

    pub(super) fn is_server_admin(&self, session: &Jid) -> bool {
        let config = self.rooms.config.load();
        config.modules.muc.admins_manage_rooms
            && !self.is_light
            && config.general.admins.contains(&session.bare())
            && self.router.is_served(session.domain())
            && !self.is_from_browser(session)
    }

    /// Returns whether a session is the web client's, whose login is based on a browser session.
    pub(super) fn is_from_browser(&self, session: &Jid) -> bool {
        (session.resource()).is_some_and(|resource| resource.starts_with(WEB_RESOURCE))
            && self
                .rooms
                .config
                .load()
                .uses_single_sign_on(&session.bare())
    }

    /// Describes a request for the audit log, if it relies on that right.
    pub(super) fn audited_action(&self, actor: &Actor, stanza: &Stanza) -> Option<AuditedAction> {
        if actor.is_operator || actor.affiliation != Affiliation::Owner || !self.exists() {
            return None;
        }
        let caller = actor.jid.bare();
        let own = self.affiliation_of(&caller);
        if own == Affiliation::Owner {
            return None;
        }
        let is_excluded = !self.record.admits(own, self.members.get(&caller));
        // Apps join and read at every connection. That counts only in a closed room, or if the
        // occupants cannot see that an owner is present.
        let is_covert = is_excluded || actor.occupant.is_none();
        let query = stanza.payload.first().map(|query| query.element());
        let namespace = query.as_ref().map_or("", |query| query.ns());
        let command = match (stanza.kind, stanza.type_, namespace) {
            (Kind::Presence, Type::None, _) if is_excluded && actor.occupant.is_none() => {
                "room/join"
            }
            (Kind::Iq, _, ns::MAM | meerkat_services::archive::MAM_1) if is_covert => {
                "room/readArchive"
            }
            (Kind::Iq, Type::Get, ns::MUC_OWNER) => "room/readConfiguration",
            (Kind::Iq, Type::Get, ns::MUC_ADMIN) if is_covert => "room/readMembers",
            (Kind::Iq, Type::Set, ns::MUC_OWNER) if has_destroy(query.as_ref()) => "room/destroy",
            (Kind::Iq, Type::Set, ns::MUC_OWNER | ns::VCARD | ns::COMMANDS) => "room/configure",
            (Kind::Iq, Type::Set, ns::MUC_ADMIN) => "room/changeMembers",
            (Kind::Iq, Type::Set, ns::MODERATION | FASTENING) => "room/moderate",
            (Kind::Message, ..) if super::message::is_subject(stanza) => "room/changeSubject",
            (Kind::Message, Type::Groupchat | Type::Error, _) => return None,
            (Kind::Message, ..) if stanza.to.as_ref()?.is_bare() => "room/admit",
            _ => return None,
        };
        let items = query.iter().flat_map(|query| query.elements());
        let named = items.filter_map(|item| item.attribute("jid").or(item.attribute("nick")));
        let user = stanza.payload.get("x", ns::MUC_USER);
        let invitations = user.iter().flat_map(|x| x.elements());
        let invitees = invitations.filter_map(|invite| invite.attribute("to"));
        let targets = [self.jid.as_str()].into_iter().chain(named).chain(invitees);
        Some(AuditedAction {
            caller,
            command,
            targets: targets.map(str::to_owned).collect(),
        })
    }
}

fn has_destroy(query: Option<&xmpp_core::Element>) -> bool {
    query.is_some_and(|query| super::child_named(query, "destroy").is_some())
}
