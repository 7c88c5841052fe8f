//! Executes a [`RoomOperation`]. Mutes, bans and freezing are in `restrictions.rs`.

use xmpp_core::{BareJid, Stanza, StanzaError};

use super::light::Changes;
use super::{Actor, Room};
use crate::muc::affiliation::Affiliation;
use crate::muc::light_service::may_be_added;
use crate::muc::management::{MemberOutcome, RoomOperation, json_element};
use crate::muc::occupant::PresenceDetails;
use crate::muc::store_unavailable;
use crate::muc::wire::{Outcome, Reply, Request};

impl Room {
    pub(super) async fn manage(
        &mut self,
        actor: &Actor,
        stanza: &Stanza,
        request: &Request,
    ) -> Outcome {
        self.check_exists(actor)?;
        // A request that changes nothing is not fenced by the store.
        self.check_quorum()?;
        match RoomOperation::from_stanza(stanza)? {
            RoomOperation::Add(users) => return self.add_members(users, request).await,
            RoomOperation::Remove(users) => return self.remove_members(users, request).await,
            RoomOperation::TransferOwnership(user) => {
                self.transfer_ownership(user, request).await?
            }
            RoomOperation::Mute(user, mute) => self.set_mute(user, mute).await?,
            RoomOperation::Ban(user, ban) => self.set_ban(user, ban, request).await?,
            RoomOperation::Freeze(frozen) => self.change_record(|it| it.frozen = frozen).await?,
        }
        Ok(Reply::Done)
    }

    async fn add_members(&mut self, users: Vec<BareJid>, request: &Request) -> Outcome {
        let listed = self
            .members
            .values()
            .filter(|it| !it.is_registered())
            .count();
        let free = (self.config().modules.muc.affiliations as usize).saturating_sub(listed);
        let (mut changes, mut outcomes) = (Changes::new(), Vec::new());
        for user in users {
            let is_member = self.own_affiliation(&user) >= Affiliation::Member;
            outcomes.push(if is_member || changes.contains_key(&user) {
                MemberOutcome::Unchanged
            } else if self.is_banned(&user) {
                MemberOutcome::Banned
            } else if !self.router.reaches(&self.jid.jid(), &user.jid(), None) {
                MemberOutcome::OutOfReach
            } else if changes.len() >= free {
                MemberOutcome::RoomFull
            } else if self.is_light && self.is_blocked_by(&user).await? {
                MemberOutcome::Blocked
            } else {
                changes.insert(user, Affiliation::Member);
                MemberOutcome::Changed
            });
        }
        self.set_affiliations(changes, request).await?;
        Ok(Reply::Element(json_element(&outcomes)))
    }

    async fn is_blocked_by(&self, user: &BareJid) -> Result<bool, StanzaError> {
        let is_allowed = may_be_added(user, &self.jid, &self.jid, &self.router).await;
        Ok(!is_allowed.map_err(store_unavailable)?)
    }

    async fn remove_members(&mut self, users: Vec<BareJid>, request: &Request) -> Outcome {
        let (mut changes, mut outcomes) = (Changes::new(), Vec::new());
        for user in users {
            outcomes.push(match self.own_affiliation(&user) {
                Affiliation::Owner => MemberOutcome::Owner,
                Affiliation::Admin | Affiliation::Member if !changes.contains_key(&user) => {
                    changes.insert(user, Affiliation::None);
                    MemberOutcome::Changed
                }
                _ => MemberOutcome::Unchanged,
            });
        }
        self.set_affiliations(changes, request).await?;
        Ok(Reply::Element(json_element(&outcomes)))
    }

    async fn transfer_ownership(
        &mut self,
        user: BareJid,
        request: &Request,
    ) -> Result<(), StanzaError> {
        self.check_member(&user)?;
        // In an open room, a mistyped JID would otherwise become the only owner.
        if self.own_affiliation(&user) < Affiliation::Member {
            let why = format!("{user} has no affiliation with {}; add it first", self.jid);
            return Err(StanzaError::item_not_found().with_text(why));
        }
        let mut changes: Changes = self
            .with_affiliation(Affiliation::Owner)
            .map(|(owner, _)| (owner.clone(), Affiliation::Member))
            .collect();
        if changes.remove(&user).is_none() {
            changes.insert(user, Affiliation::Owner);
        }
        self.set_affiliations(changes, request).await
    }

    /// In an open room, every user who is not banned counts as a member.
    pub(super) fn check_member(&self, user: &BareJid) -> Result<(), StanzaError> {
        if self.affiliation_of(user) >= self.record.min_affiliation() {
            return Ok(());
        }
        let why = format!("{user} is not a member of {}", self.jid);
        Err(StanzaError::item_not_found().with_text(why))
    }

    /// Stores all changes in one commit, and announces them in the room's protocol.
    async fn set_affiliations(
        &mut self,
        changes: Changes,
        request: &Request,
    ) -> Result<(), StanzaError> {
        if self.is_light {
            return self.change_light_members(changes, request).await;
        }
        self.change_members(self.as_members(&changes), PresenceDetails::default())
            .await
    }
}
