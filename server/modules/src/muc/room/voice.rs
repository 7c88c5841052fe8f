//! Voice requests by visitors (section 7.13), and their approval by a moderator (section 8.6).

use xmpp_core::forms::{self, Submitted, boolean_field, field, option, text_field, value};
use xmpp_core::{StanzaError, Type};

use super::{Actor, Room, parse_jid};
use crate::muc::affiliation::Role;

pub const FORM_TYPE: &str = "http://jabber.org/protocol/muc#request";

impl Room {
    pub(super) fn voice(&mut self, actor: &Actor, form: Submitted) -> Result<(), StanzaError> {
        let own = actor.require_occupant()?;
        match form.boolean("muc#request_allow")? {
            Some(_) if !actor.is_moderator() => {
                return Err(StanzaError::forbidden().with_text("only moderators may grant voice"));
            }
            Some(true) if !form.is_cancelled() => {
                self.check_quorum()?;
                // Prefer the JID, because the nick may belong to another occupant by now.
                let visitor = match form.parse::<String>("muc#jid")? {
                    Some(jid) => {
                        let missing = || {
                            StanzaError::item_not_found()
                                .with_text(format!("{jid} is not in the room"))
                        };
                        self.occupant_of(&parse_jid(&jid)?).ok_or_else(missing)?
                    }
                    None => self.occupant_named(&form.text("muc#roomnick").unwrap_or_default())?,
                };
                if visitor.role == Role::Visitor {
                    self.set_role(visitor.clone().nick(), Role::Participant, actor.note(None));
                }
            }
            None if own.role == Role::Visitor => {
                self.count_invitation(actor)?;
                let request = forms::form("form", FORM_TYPE)
                    .child(
                        field("list-single", "muc#role", "Requested role")
                            .child(value("participant"))
                            .child(option("participant")),
                    )
                    .child(field("jid-single", "muc#jid", "Address").child(value(&actor.jid)))
                    .child(text_field("muc#roomnick", "Nick", own.nick()))
                    .child(boolean_field("muc#request_allow", "Grant voice", false));
                if !self.send_to_matching(
                    |occupant| occupant.role == Role::Moderator,
                    self.own_message(Type::None).with_child(&request),
                ) {
                    return Err(StanzaError::recipient_unavailable()
                        .with_text("no moderator is in the room"));
                }
            }
            _ => {}
        }
        Ok(())
    }
}
