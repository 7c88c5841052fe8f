//! The effects on a room of deleting an account, or the room's own domain.
//!
//! A deleted account loses its affiliations, nicks and hats, but not its bans. If it was the only
//! owner, a successor is chosen: in a MUC room only with `modules.muc.replace_deleted_owners`, and
//! only if the name had an account. Members without the password are skipped, and in an open room
//! so are those with a reserved nick, who may have registered without approval.
//!
//! Names without an account never become the owner, but keep a members-only room from being
//! deleted, because they may log in later. A frozen room is never deleted this way, nor is any room
//! while `modules.muc.users_manage_rooms` is off.

use std::cmp::Reverse;

use meerkat_storage::StoreError;
use xmpp_core::{BareJid, Element, StanzaError, ns};

use super::Room;
use crate::muc::affiliation::Affiliation;
use crate::muc::occupant::PresenceDetails;
use crate::muc::record::Member;
use crate::muc::store_unavailable;
use crate::muc::wire::Request;

/// Maximum number of accounts that are looked up to find a room's next owner.
const MAX_SUCCESSOR_LOOKUPS: usize = 64;

impl Room {
    /// Removes the entry of an account that is being deleted, unless it is a ban. If the account is
    /// the only owner, the room gets another.
    pub(super) async fn remove_account(
        &mut self,
        account: BareJid,
        request: &Request,
    ) -> Result<(), StanzaError> {
        self.applicants.retain(|(_, other)| *other != account);
        let affiliation = self.members.get(&account).map(|member| member.affiliation);
        if matches!(affiliation, None | Some(Affiliation::Outcast)) {
            return Ok(());
        }
        let is_only_owner = affiliation == Some(Affiliation::Owner)
            && !self
                .has_other_owner(&account)
                .await
                .map_err(store_unavailable)?;
        let needs_owner = is_only_owner && (self.is_light || self.is_replaced(&account).await?);
        let successor = if needs_owner {
            self.find_successor().await.map_err(store_unavailable)?
        } else {
            None
        };
        if self.is_light {
            let promoted = successor.map(|jid| (jid, Affiliation::Owner));
            let changes = promoted.into_iter().chain([(account, Affiliation::None)]);
            return self.change_light_members(changes.collect(), request).await;
        }
        let is_other_member = |(jid, member): (&BareJid, &Member)| {
            *jid != account && member.affiliation >= Affiliation::Member
        };
        if needs_owner
            && self.record.config.members_only
            && !self.outlives_members()
            && !self.members.iter().any(is_other_member)
        {
            return self.purge(request).await;
        }
        let unaffiliated = Member {
            hats: Vec::new(),
            ..self.member_as(&account, Affiliation::None)
        };
        // The owner's limit has kept strangers out, and must not end for the others as a side effect.
        let closes = is_only_owner && !self.record.config.members_only && self.is_limited(&account);
        let mut changes = vec![(account, unaffiliated)];
        if affiliation == Some(Affiliation::None) {
            return self.commit_unannounced(changes).await;
        }
        if let Some(successor) = successor {
            let owner = self.member_as(&successor, Affiliation::Owner);
            changes.push((successor, owner));
        } else if is_only_owner {
            tracing::warn!(
                room = %self.jid,
                "a room has lost its only owner; assign one with `muc setUserAffiliation`"
            );
        }
        if closes {
            return self.close(changes).await;
        }
        self.commit_members(self.record.clone(), changes, PresenceDetails::default())
            .await
    }

    /// Returns whether the room has an owner besides `owner`. A local name without an account does
    /// not count, because it may be misspelled.
    async fn has_other_owner(&self, owner: &BareJid) -> Result<bool, StoreError> {
        let others: Vec<BareJid> = self
            .with_affiliation(Affiliation::Owner)
            .filter(|(jid, _)| *jid != owner)
            .take(MAX_SUCCESSOR_LOOKUPS)
            .map(|(jid, _)| jid.clone())
            .collect();
        for jid in &others {
            if jid.is_domain()
                || !self.is_local_name(jid)
                || self.router.store().account(jid).await?.is_some()
            {
                return Ok(true);
            }
        }
        // The owners that were not looked up may have an account.
        Ok(others.len() == MAX_SUCCESSOR_LOOKUPS)
    }

    fn is_local_name(&self, jid: &BareJid) -> bool {
        self.router.is_served(jid.domain()) || self.router.domains().is_disabled(jid.domain())
    }

    /// Returns whether the only owner of a MUC room gets a successor. A name without an account does
    /// not, because anyone could register it in order to take over or delete the room.
    async fn is_replaced(&self, owner: &BareJid) -> Result<bool, StanzaError> {
        if !self.config().modules.muc.replace_deleted_owners {
            return Ok(false);
        }
        let account = self.router.store().account(owner).await;
        Ok(account.map_err(store_unavailable)?.is_some())
    }

    /// Returns the longest-standing admin, or else member, who can log in. Limited accounts come
    /// last, because the room would close to all who are beyond their reach.
    async fn find_successor(&self) -> Result<Option<BareJid>, StoreError> {
        let is_eligible = |(jid, member): &(&BareJid, &Member)| match member.affiliation {
            _ if jid.is_domain() => false,
            Affiliation::Admin => true,
            // A member of an open room who has a reserved nick may have registered without
            // approval. A member without the password is locked out.
            Affiliation::Member => {
                (self.record.config.members_only || member.nick.is_none())
                    && self.record.admits(member.affiliation, Some(member))
            }
            _ => false,
        };
        let mut candidates: Vec<_> = self.members.iter().filter(is_eligible).collect();
        candidates.sort_by_cached_key(|(jid, member)| {
            let rank = (Reverse(member.affiliation), member.since, member.changed);
            (self.is_limited(jid), rank)
        });
        for (jid, _) in candidates.into_iter().take(MAX_SUCCESSOR_LOOKUPS) {
            if !self.is_local_name(jid) {
                return Ok(Some(jid.clone()));
            }
            let account = self.router.store().account(jid).await?;
            if account.is_some_and(|account| account.banned.is_none()) {
                return Ok(Some(jid.clone()));
            }
        }
        Ok(None)
    }

    /// Deletes the room or its tombstone, and releases its name.
    pub(super) async fn purge(&mut self, request: &Request) -> Result<(), StanzaError> {
        if self.is_light {
            return self.destroy_light(None, request).await;
        }
        self.remove().await?;
        self.remove_all_occupants(PresenceDetails {
            extra_child: Some(Element::new("destroy", ns::MUC_USER)),
            ..PresenceDetails::default()
        });
        Ok(())
    }
}
