//! Keeps a limited account from meeting users beyond its reach in a room (docs/features/reach.md).
//!
//! A room admits a user who is not a member only if that user is not limited, and one of the owners
//! reaches that user. The rule is applied to each request and never stored. It thus covers rooms that
//! are older than the limit and inherited ones, and clients create their private groups as usual.

use std::collections::BTreeSet;

use meerkat_storage::StoreError;
use xmpp_core::{BareJid, Jid, Kind, Stanza, StanzaError, Type, ns};

use super::stored::MemberChanges;
use super::{Actor, Room};
use crate::muc::affiliation::Affiliation;
use crate::muc::config::RoomConfig;
use crate::muc::occupant::{Occupant, PresenceDetails};
use crate::muc::record::Member;
use crate::muc::store_unavailable;

/// Maximum number of owners whose reach is looked up for one user.
const MAX_OWNERS: usize = 64;

impl Room {
    /// Returns whether the account has a narrower level than the room.
    pub(super) fn is_limited(&self, account: &BareJid) -> bool {
        self.router.is_more_limited(&account.jid(), &self.jid.jid())
    }

    /// Returns whether the user's own level keeps it out.
    pub(super) fn lacks_affiliation(&self, user: &BareJid) -> bool {
        self.router.needs_affiliation(&user.jid(), &self.jid.jid())
            && self.own_affiliation(user) < Affiliation::Member
    }

    /// Returns whether the room has owners, and each is limited in a way that excludes the user.
    pub(super) async fn is_beyond_owners(&self, user: &BareJid) -> Result<bool, StoreError> {
        if !self.router.is_reach_limited() {
            return Ok(false);
        }
        let owners = self.with_affiliation(Affiliation::Owner).take(MAX_OWNERS);
        let owners = Vec::from_iter(owners.map(|(owner, _)| owner.jid()));
        let (room, user) = (self.jid.jid(), user.jid());
        for owner in &owners {
            if !self.router.limit_excludes(owner, &room, &user).await? {
                return Ok(false);
            }
        }
        Ok(!owners.is_empty())
    }

    /// Returns the admins and owners whose level excludes the user.
    pub(super) async fn admins_excluding(&self, user: &Jid) -> Result<Vec<BareJid>, StanzaError> {
        let is_admin = |(_, member): &(&BareJid, &Member)| member.affiliation >= Affiliation::Admin;
        let (room, mut excluding) = (self.jid.jid(), Vec::new());
        for (admin, _) in Vec::from_iter(self.members.iter().filter(is_admin)) {
            let excludes = self.router.limit_excludes(&admin.jid(), &room, user).await;
            if excludes.map_err(store_unavailable)? {
                excluding.push(admin.clone());
            }
        }
        Ok(excluding)
    }

    /// Refuses the requests of an outsider, with an error that reveals nothing about the owners.
    pub(super) async fn check_outsider(
        &self,
        actor: &Actor,
        stanza: &Stanza,
    ) -> Result<(), StanzaError> {
        let is_request = match (stanza.kind, stanza.type_) {
            (_, Type::Error | Type::Result | Type::Unavailable) => false,
            (Kind::Presence, _) => stanza.payload.has("x", ns::MUC),
            _ => true,
        };
        if !is_request || actor.is_operator || actor.occupant.is_some() {
            return Ok(());
        }
        let user = actor.jid.bare();
        let is_outsider = self.is_outsider(&user).await;
        if is_outsider.map_err(store_unavailable)? && self.record.locked_until == 0 {
            let why = if self.lacks_affiliation(&user) {
                "your account is limited, so an owner or an admin of the room must make you a member"
            } else {
                "the room is for members only"
            };
            return Err(StanzaError::registration_required().with_text(why));
        }
        Ok(())
    }

    /// Removes the occupants that have become outsiders, or may have if the store is unavailable.
    pub(super) async fn remove_outsiders(&mut self) {
        if !self.router.is_reach_limited() {
            return;
        }
        for occupant in self.occupants.values().cloned().collect::<Vec<_>>() {
            if self.is_outsider(&occupant.account()).await.unwrap_or(true) {
                let note = PresenceDetails {
                    reason: Some("the room is for members only".to_owned()),
                    ..PresenceDetails::with_code(307)
                };
                self.remove_sessions(Occupant::clone(&occupant), note);
            }
        }
    }

    /// Commits the changes that remove the last limited owner of an open room, and makes the room
    /// members-only. Its occupants were within that owner's reach, and become members.
    pub(super) async fn close(&mut self, mut changes: MemberChanges) -> Result<(), StanzaError> {
        let guests = self.occupants.values().map(|occupant| occupant.account());
        let guests = guests.filter(|it| self.affiliation_of(it) == Affiliation::None);
        for guest in BTreeSet::from_iter(guests) {
            let member = self.member_as(&guest, Affiliation::Member);
            changes.push((guest, member));
        }
        let (before, was_logged) = (self.state(), self.is_logged());
        let mut record = self.record.clone();
        record.config.members_only = true;
        record.config_version += 1;
        self.commit_members(record, changes, PresenceDetails::default())
            .await?;
        self.announce_change(before.as_deref(), was_logged);
        Ok(())
    }

    /// Checks a limited owner's new configuration. Another owner's reach would apply to an open room.
    pub(super) fn check_stays_closed(
        &self,
        actor: &Actor,
        new: &RoomConfig,
    ) -> Result<(), StanzaError> {
        let old = &self.record.config;
        let refusal = if actor.is_operator || !self.is_limited(&actor.jid.bare()) {
            return Ok(());
        } else if new.public && !old.public {
            "list a room publicly"
        } else if old.members_only && !new.members_only {
            "open a members-only room"
        } else if !new.members_only && new.password.is_empty() && !old.password.is_empty() {
            "remove the password of an open room"
        } else {
            return Ok(());
        };
        Err(limited_error(refusal))
    }

    /// Checks the affiliations that a limited account grants in a room with this configuration.
    pub(super) fn check_limited_grants(
        &self,
        actor: &Actor,
        changes: &MemberChanges,
        config: &RoomConfig,
    ) -> Result<(), StanzaError> {
        if actor.is_operator || !self.is_limited(&actor.jid.bare()) {
            return Ok(());
        }
        for (jid, member) in changes {
            if member.affiliation <= self.own_affiliation(jid).max(Affiliation::None) {
                continue;
            }
            if jid.is_domain() {
                return Err(limited_error("admit a whole domain"));
            }
            if member.affiliation == Affiliation::Owner && !config.members_only {
                return Err(limited_error(
                    "add an owner to an open room; make the room members-only first",
                ));
            }
        }
        Ok(())
    }

    /// The membership of a whole domain does not count, because no user's reach was checked for it.
    async fn is_outsider(&self, user: &BareJid) -> Result<bool, StoreError> {
        Ok(self.own_affiliation(user) < Affiliation::Member
            && !self.is_server_admin(&user.jid())
            && self.exists()
            && (self.lacks_affiliation(user) || self.is_beyond_owners(user).await?))
    }
}

fn limited_error(action: &str) -> StanzaError {
    StanzaError::not_allowed().with_text(format!("a limited account may not {action}"))
}
