//! Mediated invitations (section 7.8.2). A direct invitation (XEP-0249) is an ordinary message
//! between two accounts.
//!
//! All invitations in a message are validated before the first is sent, so one mistyped local JID
//! refuses them all. A remote server reports an unknown JID later. The room then revokes the
//! membership and passes the error to the inviter, if the invitation is among the latest ones,
//! which it keeps in memory.
//!
//! Granting membership sends an invitation. Conversations sends another right afterwards, which is
//! dropped unless it has a reason or a thread.

use std::sync::Arc;

use futures_util::future::join_all;
use meerkat_base::random::random_id;
use meerkat_base::time::Millis;
use meerkat_config::RoomInviters;
use xmpp_core::{BareJid, Condition, Element, Jid, Kind, Stanza, StanzaError, Type, ns};

use super::stored::MemberChanges;
use super::{Actor, Room, parse_jid, reason_in};
use crate::muc::affiliation::{Affiliation, Role};
use crate::muc::occupant::PresenceDetails;
use crate::muc::store_unavailable;

/// Number of invitations that a room remembers in order to recognize duplicates and bounces.
const MAX_RECENT_INVITATIONS: usize = 256;
/// A longer stanza ID is replaced, since the room keeps it in memory.
const ID_BYTES: usize = 128;
/// An invitation is a duplicate if it follows the automatic one within this time.
const DUPLICATE_WITHIN: Millis = 30_000;

pub struct SentInvitation {
    id: Arc<str>,
    inviter: Jid,
    invitee: Jid,
    time: Millis,
    cause: InvitationCause,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum InvitationCause {
    /// An admin granted membership, and the room sent the invitation automatically.
    NewMember,
    /// The inviter requested the invitation. If it made the invitee a member, this holds the
    /// version of that change.
    Request(Option<u64>),
}

impl Room {
    /// Relays the invitations and declines in a message. All are validated before the first is
    /// sent, so that a rejected message changes nothing.
    pub(super) async fn mediate(
        &mut self,
        actor: &Actor,
        stanza: &Stanza,
        x: &Element,
    ) -> Result<(), StanzaError> {
        let invitation: Vec<&Element> = x
            .elements()
            .filter(|invitation| matches!(invitation.name(), "invite" | "decline"))
            .collect();
        if invitation.is_empty() {
            return Err(StanzaError::bad_request().with_text("<invite/> or <decline/> is missing"));
        }
        let mut checked = Vec::new();
        let mut newcomers = MemberChanges::new();
        for invitation in invitation {
            self.count_invitation(actor)?;
            let to = parse_jid(invitation.attribute("to").unwrap_or_default())?;
            let reason = reason_in(invitation)?
                .map(|reason| Element::new("reason", ns::MUC_USER).text(&reason));
            let passed = Element::new(invitation.name(), ns::MUC_USER)
                .children(reason)
                .children(invitation.find("continue", ns::MUC_USER).cloned());
            if invitation.name() == "invite" {
                self.check_inviter(actor)?;
                self.check_invitee(actor, &to).await?;
                newcomers.extend(self.membership_for(actor, &to));
            } else {
                actor.require(Affiliation::None)?;
            }
            checked.push((to, passed));
        }
        self.check_may_grant(actor, &newcomers, &self.record.config)
            .await?;
        self.check_affiliation_limit(&newcomers)?;
        for (to, passed) in checked {
            match passed.name() {
                "invite" => self.invite(actor, to, stanza.id.as_deref(), passed).await?,
                _ => {
                    let message = Stanza {
                        id: stanza.id.clone(),
                        ..self.own_message(Type::None)
                    };
                    self.decline(actor, &to, message, passed).await
                }
            }
        }
        Ok(())
    }

    /// Unlocks the room when an owner sends a direct invitation to it, so that the invitee can
    /// join.
    pub(super) async fn note_direct_invitation(&mut self, inviter: &BareJid) {
        if self.affiliation_of(inviter) == Affiliation::Owner {
            self.unlock().await;
        }
    }

    pub(super) fn lets_occupants_invite(&self) -> bool {
        let room = &self.record.config;
        let owner_decides = self.config().modules.muc.inviters == RoomInviters::Configured;
        room.members_invite || !(room.members_only || owner_decides)
    }

    fn check_inviter(&self, actor: &Actor) -> Result<(), StanzaError> {
        if actor.affiliation < Affiliation::Admin {
            actor.require_occupant()?;
            if !self.lets_occupants_invite() {
                return Err(StanzaError::forbidden()
                    .with_text("only admins and owners may invite users to this room"));
            }
            let needs_voice = self.config().modules.muc.inviters == RoomInviters::Participants;
            if needs_voice && actor.role < Role::Participant {
                return Err(StanzaError::forbidden().with_text("visitors may not invite users"));
            }
        }
        Ok(())
    }

    /// Checks that the invitee can be invited. A nonexistent account and an account that blocks the
    /// inviter yield the same error.
    async fn check_invitee(&self, actor: &Actor, to: &Jid) -> Result<(), StanzaError> {
        // Making a domain a member would grant membership to all its accounts.
        if to.local().is_none() || self.router.has_rooms_at(to.domain()) {
            return Err(StanzaError::bad_request().with_text("only user accounts can be invited"));
        }
        if !self.router.is_served(to.domain()) {
            return self
                .router
                .federation()
                .find_route(self.jid.domain(), to.domain())
                .map(drop);
        }
        self.update_rights_of(to).await?;
        match self
            .router
            .accounts()
            .find(&to.bare())
            .get()
            .await
            .map_err(store_unavailable)?
        {
            Some(invitee) if !invitee.blocks(&actor.jid) && !invitee.blocks(&self.jid.jid()) => {
                Ok(())
            }
            _ => Err(invitation_error(to, StanzaError::service_unavailable())),
        }
    }

    /// Returns the membership that an invitation grants, if the invitee needs one to join. In an
    /// open room anyone may invite, but only an admin may add a member.
    fn membership_for(&self, inviter: &Actor, invitee: &Jid) -> MemberChanges {
        let invitee = invitee.bare();
        let (affiliation, is_closed) = (
            self.affiliation_of(&invitee),
            self.record.config.members_only,
        );
        let admits_limited = (is_closed || inviter.affiliation >= Affiliation::Admin)
            && affiliation != Affiliation::Outcast
            && self.lacks_affiliation(&invitee);
        if admits_limited || (is_closed && affiliation == Affiliation::None) {
            vec![(
                invitee.clone(),
                self.member_as(&invitee, Affiliation::Member),
            )]
        } else {
            Vec::new()
        }
    }

    /// Sends an invitation. Membership is granted only after the invitation is accepted for
    /// delivery. The invitee's join cannot overtake the grant, because the room processes one
    /// request at a time.
    async fn invite(
        &mut self,
        actor: &Actor,
        to: Jid,
        id: Option<&str>,
        invite: Element,
    ) -> Result<(), StanzaError> {
        let membership = self.membership_for(actor, &to);
        if membership.is_empty() && self.take_duplicate(actor, &to, &invite) {
            return Ok(());
        }
        let id = id
            .filter(|id| id.len() <= ID_BYTES)
            .map_or_else(random_id, str::to_owned);
        let mut sent = self.send_invitation(actor, to, id, invite).await?;
        if !membership.is_empty() {
            self.change_members(membership, actor.note(None)).await?;
            sent.cause = InvitationCause::Request(Some(self.record.version));
        }
        let invitee = sent.invitee.bare();
        self.remember_invitation(sent);
        self.record_password_holders(vec![invitee]).await?;
        self.unlock().await;
        Ok(())
    }

    /// Returns whether an invitation duplicates the automatic one. The Conversations client grants
    /// membership and then invites, which would notify the invitee twice. An invitation with a
    /// reason or a thread is not a duplicate.
    fn take_duplicate(&mut self, actor: &Actor, to: &Jid, invite: &Element) -> bool {
        let now = self.router.now();
        let automatic = self.invitations.iter_mut().find(|sent| {
            sent.cause == InvitationCause::NewMember
                && now <= sent.time + DUPLICATE_WITHIN
                && sent.invitee.bare_str() == to.bare_str()
                && sent.inviter.bare_str() == actor.jid.bare_str()
        });
        let Some(automatic) = automatic else {
            return false;
        };
        automatic.cause = InvitationCause::Request(None);
        invite.elements().next().is_none()
    }

    /// Invites users who have just become members of a members-only room (section 9.5).
    pub(super) async fn invite_new_members(
        &mut self,
        actor: &Actor,
        mut newcomers: Vec<BareJid>,
    ) -> Result<(), StanzaError> {
        newcomers.retain(|jid| {
            self.record.config.members_only
                && !actor.is_operator
                && !self.router.has_rooms_at(jid.domain())
                && self.count_invitation(actor).is_ok()
        });
        let all = join_all(
            newcomers
                .into_iter()
                .map(|to| self.invite_new_member(actor, to.into())),
        )
        .await;
        let mut invitees = Vec::new();
        for sent in all.into_iter().flatten() {
            invitees.push(sent.invitee.bare());
            self.remember_invitation(SentInvitation {
                cause: InvitationCause::NewMember,
                ..sent
            });
        }
        self.record_password_holders(invitees).await
    }

    async fn invite_new_member(
        &self,
        actor: &Actor,
        to: Jid,
    ) -> Result<SentInvitation, StanzaError> {
        self.check_invitee(actor, &to).await?;
        self.send_invitation(actor, to, random_id(), Element::new("invite", ns::MUC_USER))
            .await
    }

    /// Routes an invitation. It is saved like any other message, and queued if the account is
    /// offline.
    async fn send_invitation(
        &self,
        actor: &Actor,
        to: Jid,
        id: String,
        invite: Element,
    ) -> Result<SentInvitation, StanzaError> {
        let password = Some(&self.record.config.password).filter(|password| !password.is_empty());
        let x = Element::new("x", ns::MUC_USER)
            .child(invite.attr("from", actor.jid.as_str()))
            .children(
                password.map(|password| Element::new("password", ns::MUC_USER).text(password)),
            );
        let message = self
            .own_message(Type::None)
            .with_id(&id)
            .with_to(to.clone());
        let message = message
            .with_child(&x)
            .with_child(&Element::new("store", ns::HINTS));
        self.router
            .send_until_handled(message)
            .await
            .map_err(|error| invitation_error(&to, error))?;
        Ok(SentInvitation {
            id: id.into(),
            inviter: actor.jid.clone(),
            invitee: to,
            time: self.router.now(),
            cause: InvitationCause::Request(None),
        })
    }

    fn remember_invitation(&mut self, sent: SentInvitation) {
        self.invitations.truncate(MAX_RECENT_INVITATIONS - 1);
        self.invitations.push_front(sent);
    }

    /// Handles a bounced invitation: revokes the membership that it granted, and forwards the error
    /// to the inviter. A remote server reports a mistyped JID only after the invitation was sent.
    pub(super) async fn undo_bounced_invitation(&mut self, actor: &Actor, bounce: &Stanza) {
        let index = self.invitations.iter().position(|sent| {
            bounce.kind == Kind::Message
                && sent.invitee == actor.jid
                && bounce.id.as_deref() == Some(&*sent.id)
        });
        let Some(sent) = index.and_then(|index| self.invitations.remove(index)) else {
            return;
        };
        let (InvitationCause::Request(granted), Some(error)) = (sent.cause, bounce.error()) else {
            return;
        };
        let invitee = sent.invitee.bare();
        // Keep any later change to the affiliation.
        if self
            .members
            .get(&invitee)
            .is_some_and(|member| Some(member.changed) == granted)
        {
            let revoked = vec![(invitee.clone(), self.member_as(&invitee, Affiliation::None))];
            let _ = self
                .change_members(revoked, PresenceDetails::default())
                .await;
        }
        let error = invitation_error(&sent.invitee, StanzaError { by: None, ..error }).to_element();
        let reply = self
            .own_message(Type::Error)
            .with_id(&sent.id)
            .with_to(sent.inviter)
            .with_child(&error);
        Box::pin(self.router.send(reply)).await;
    }

    /// Forwards a decline, but only to users who could have sent an invitation. Otherwise the room
    /// would relay arbitrary text to arbitrary JIDs. The sender gets no error, because that would
    /// reveal who is in the room.
    async fn decline(&mut self, actor: &Actor, to: &Jid, message: Stanza, decline: Element) {
        let message = message.with_child(
            &Element::new("x", ns::MUC_USER).child(decline.attr("from", actor.jid.bare_str())),
        );
        let is_inside =
            self.send_to_matching(|occupant| occupant.account() == to.bare(), message.clone());
        if !is_inside
            && self
                .members
                .get(&to.bare())
                .is_some_and(|member| member.affiliation >= Affiliation::Member)
        {
            Box::pin(self.router.send(message.with_to(to.to_bare()))).await;
        }
    }
}

/// Converts a delivery error into the error for the inviter.
fn invitation_error(invitee: &Jid, error: StanzaError) -> StanzaError {
    match error.condition {
        Condition::ServiceUnavailable => {
            StanzaError::item_not_found().with_text(format!("{invitee} cannot be invited"))
        }
        _ if error.text.is_some() => error,
        _ => error.with_text(format!("{invitee} cannot be invited now")),
    }
}
