//! Voice requests by visitors (section 7.13), and their approval by a moderator (section 8.6).

use xmpp_core::forms::{self, Submitted, boolean_field, field, option, text_field, value};
use xmpp_core::{StanzaError, Type};

use super::{Actor, Room, parse_jid};
use crate::muc::affiliation::Role;

pub const FORM_TYPE: &str = "http://jabber.org/protocol/muc#request";

impl Room {
    pub(super) async fn voice(
        &mut self,
        actor: &Actor,
        form: Submitted<'_>,
    ) -> Result<(), StanzaError> {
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
                let blocking = self
                    .occupants_blocking(|it| it.role == Role::Moderator, &actor.jid)
                    .await?;
                let is_sent = self.send_to_matching(
                    |it| it.role == Role::Moderator && !blocking.contains(&it.account()),
                    self.own_message(Type::None).with_child(&request),
                );
                // An error would reveal the block, and so identify an anonymous moderator.
                if !is_sent && blocking.is_empty() {
                    return Err(StanzaError::recipient_unavailable()
                        .with_text("no moderator is in the room"));
                }
            }
            _ => {}
        }
        Ok(())
    }
}
