//! The room's side of the filter's checks (`muc/approval.rs`).

use xmpp_core::Kind;

use super::Room;
use crate::muc::affiliation::Affiliation;
use crate::muc::wire::{Action, Request};

impl Room {
    /// Reduces a request's unapproved effects to those that it would have now. Without any, it
    /// becomes an ordinary request.
    pub(super) fn narrow_unapproved(&self, request: &mut Request) {
        let Action::Unapproved(unapproved) = &request.action else {
            return;
        };
        let (stanza, mut effects) = unapproved.as_ref().clone();
        let actor = self.actor(request);
        effects.creates &= !self.exists();
        effects.enters &= actor.occupant.is_none();
        // Other senders could learn from their error who is a member.
        let may_read_members = actor.affiliation >= Affiliation::Admin
            || (self.is_light && actor.affiliation == Affiliation::Member);
        if stanza.kind == Kind::Iq && may_read_members {
            let needs_membership = self.is_light || self.record.config.members_only;
            let is_newcomer = |jid: &_| self.affiliation_of(jid) < Affiliation::Member;
            effects
                .invites
                .retain(|jid| needs_membership && is_newcomer(jid));
        }
        request.action = if effects.is_empty() {
            Action::Stanza(stanza)
        } else {
            Action::Unapproved(Box::new((stanza, effects)))
        };
    }
}
