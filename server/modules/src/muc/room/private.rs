//! Stanzas from one occupant to another: messages (section 7.5) and IQs (sections 6.6 and 17.4,
//! XEP-0410).

use meerkat_router::retry_later_error;
use xmpp_core::{BareJid, Element, ErrorType, Jid, Stanza, StanzaError, Type, ns};

use super::{Actor, Room};
use crate::muc::affiliation::Role;
use crate::muc::occupant::Occupant;
use crate::muc::store_unavailable;
use crate::muc::wire::{Direct, Outcome, Reply, Request};

impl Room {
    /// Delivers a private message to all sessions of the nick, in order with the room's other
    /// stanzas. The two accounts archive it, but the room never does.
    pub(super) async fn private_message(
        &mut self,
        actor: &Actor,
        stanza: &Stanza,
        to: &Jid,
        request: &Request,
    ) -> Result<(), StanzaError> {
        if stanza.type_ == Type::Groupchat {
            return Err(StanzaError::bad_request()
                .with_text("a private message must not have the type groupchat"));
        }
        let sender = actor.require_occupant()?;
        self.check_not_muted(actor, stanza)?;
        if self
            .record
            .config
            .private_messages
            .is_none_or(|min| sender.role < min)
        {
            return Err(StanzaError::forbidden()
                .with_text("the room does not let you send private messages"));
        }
        let recipient = self
            .occupant_named(to.resource().unwrap_or_default())?
            .clone();
        self.update_rights_of(&recipient.newest().0.jid).await?;
        self.router
            .check_reach(&actor.jid, &recipient.newest().0.jid)
            .await?;
        // In a semi-anonymous room, a refusal would show which moderator blocks the sender.
        if self.record.config.non_anonymous {
            self.check_not_blocked(&actor.jid, &recipient).await?;
        } else if recipient.role == Role::Moderator
            && self.blocks(&recipient.newest().0.jid, &actor.jid).await?
        {
            return Ok(());
        }
        let stanza = self
            .without_forged(stanza)
            .with_from(sender.address.clone());
        let stanza = stanza
            .with_child(&Element::new("x", ns::MUC_USER))
            .with_child(&sender.id_element());
        let (stanza, saved) = match &recipient.newest().0 {
            remote_occupant if remote_occupant.session().is_none() => (stanza, None),
            occupant_session => self
                .router
                .save_for_recipient(stanza, &occupant_session.jid)
                .await
                .map_err(|error| {
                    if error == retry_later_error() {
                        store_unavailable(error)
                    } else {
                        error
                    }
                })?,
        };
        for (_, hook) in &self.router.modules().delivered {
            hook.on_unattended(&stanza, saved, &[recipient.account()], &self.router);
        }
        self.send_direct(
            &recipient,
            &Direct {
                to: Vec::new(),
                stanza,
                saved,
                request: Some(request.id),
            },
        );
        Ok(())
    }

    /// Precedes a message that is stored for the user. The sender's node has checked only the room.
    pub(super) async fn update_rights_of(&self, user: &Jid) -> Result<(), StanzaError> {
        let expired = Box::pin(self.router.expire_outdated([Some(user)])).await;
        expired.map(drop).map_err(store_unavailable)
    }

    /// Refuses a sender whose real JID the recipient sees and has blocked (XEP-0191 section 3.3).
    async fn check_not_blocked(
        &self,
        sender: &Jid,
        recipient: &Occupant,
    ) -> Result<(), StanzaError> {
        if self.blocks(&recipient.newest().0.jid, sender).await? {
            return Err(StanzaError::service_unavailable());
        }
        Ok(())
    }

    /// Returns whether `user` is a local account or session that blocks `sender`.
    pub(super) async fn blocks(&self, user: &Jid, sender: &Jid) -> Result<bool, StanzaError> {
        if !self.router.is_served(user.domain()) {
            return Ok(false);
        }
        let account = self.router.accounts().find(&user.bare()).get().await;
        let account = account.map_err(store_unavailable)?;
        Ok(account.is_some_and(|account| account.hides_author(user.resource(), sender)))
    }

    /// Returns the accounts of the selected occupants that block `sender`.
    pub(super) async fn occupants_blocking(
        &self,
        is_selected: fn(&Occupant) -> bool,
        sender: &Jid,
    ) -> Result<Vec<BareJid>, StanzaError> {
        let mut blocking = Vec::new();
        for occupant in self.occupants.values() {
            if is_selected(occupant) && self.blocks(&occupant.newest().0.jid, sender).await? {
                blocking.push(occupant.account());
            }
        }
        Ok(blocking)
    }

    pub(super) async fn iq_to_occupant(&self, actor: &Actor, stanza: &Stanza, to: &Jid) -> Outcome {
        let has_namespace = |namespace| stanza.payload.has_ns(namespace);
        let sender = actor.require_occupant().map_err(|error| {
            if has_namespace(ns::DISCO_INFO) || has_namespace(ns::DISCO_ITEMS) {
                StanzaError {
                    text: error.text,
                    ..StanzaError::bad_request()
                }
            } else {
                // Also if the room no longer exists: a client interprets `item-not-found` as still
                // being joined (XEP-0410 section 3.2).
                error.with_type(ErrorType::Cancel)
            }
        })?;
        let target = self.occupant_named(to.resource().unwrap_or_default())?;
        if has_namespace(ns::PING) && target.address == sender.address {
            return Ok(Reply::Done);
        }
        // In a semi-anonymous room, the refusal would show which moderator blocks the sender.
        if self.record.config.non_anonymous {
            self.check_not_blocked(&actor.jid, target).await?;
        }
        let session = &target.newest().0.jid;
        self.router.check_reach(&actor.jid, session).await?;
        Ok(Reply::Relay {
            from: sender.address.clone(),
            to: if has_namespace(ns::VCARD) {
                session.to_bare()
            } else {
                session.clone()
            },
        })
    }
}
