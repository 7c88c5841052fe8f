//! Limits on who can reach whom (docs/features/reach.md).
//!
//! They are part of the router, not a module: a reload or a group can enable them at any time, and
//! presence broadcasts, rooms and PubSub events pass no hooks. Without a limit, each check tests one
//! flag.

mod policy;
mod presence;
mod push_registration;
mod screening;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use arc_swap::ArcSwap;
use meerkat_config::ReachLevel;
use meerkat_storage::StoreError;
use parking_lot::Mutex;
use tokio::sync::Notify;
use xmpp_core::{Jid, StanzaError};

use crate::Router;
use crate::account_cache::AccountInfo;
pub use policy::ReachPolicy;
use policy::{Permission, is_mutual_contact};
use push_registration::PushRegistrations;

/// Maximum number of replaced policies that await [`Router::apply_reach_change`].
const MAX_REPLACED: usize = 16;

#[derive(Default)]
pub(crate) struct ReachState {
    /// Whether `policy` limits anything.
    is_limited: AtomicBool,
    policy: ArcSwap<ReachPolicy>,
    /// The earlier policies under which sessions may still show presence.
    replaced: Mutex<Vec<Arc<ReachPolicy>>>,
    changed: Arc<Notify>,
    push_registrations: PushRegistrations,
}

/// Whether a sender may reach a recipient.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Reachability {
    /// Neither has a limit that excludes the other.
    Reachable,
    /// This level of the sender excludes the recipient.
    SenderLimited(ReachLevel),
    /// The recipient's level excludes the sender, which must not learn that it exists.
    RecipientHidden,
}

impl Reachability {
    /// Returns the error for the sender, if any.
    pub fn error(self) -> Option<StanzaError> {
        let reason = match self {
            Self::Reachable | Self::SenderLimited(ReachLevel::All) => return None,
            Self::RecipientHidden => return Some(StanzaError::service_unavailable()),
            Self::SenderLimited(ReachLevel::Server) => "communication is limited to this server",
            Self::SenderLimited(ReachLevel::Domain) => "communication is limited to this domain",
            Self::SenderLimited(ReachLevel::Contacts) => {
                "communication is limited to contacts, which only an administrator can add"
            }
        };
        Some(StanzaError::not_allowed().with_text(reason))
    }
}

impl Router {
    /// Replaces the limits. Calls of `build` are serialized, so the newest inputs prevail.
    pub fn set_reach(&self, build: impl FnOnce() -> ReachPolicy) {
        let state = &self.reach;
        let mut replaced = state.replaced.lock();
        let policy = build();
        if **state.policy.load() == policy {
            return;
        }
        let is_limited = policy.has_limits();
        replaced.truncate(MAX_REPLACED - 1);
        replaced.push(state.policy.swap(Arc::new(policy)));
        state.is_limited.store(is_limited, Ordering::Relaxed);
        state.changed.notify_one();
    }

    /// Returns whether any domain or account has a limit.
    #[inline]
    pub fn is_reach_limited(&self) -> bool {
        self.reach.is_limited.load(Ordering::Relaxed)
    }

    /// Returns whether the account is listed in a group that has a level.
    pub fn is_limited_by_group(&self, account: &str) -> bool {
        self.reach.policy.load().lists(account)
    }

    /// Returns whether a level separates all accounts of a domain from the other served domains.
    pub fn is_isolated(&self, domain: &str) -> bool {
        self.reach.policy.load().isolates(domain)
    }

    /// Returns whether an account has a narrower level than a room or a service.
    pub fn is_more_limited(&self, account: &Jid, service: &Jid) -> bool {
        self.is_reach_limited() && (self.reach.policy.load()).is_narrower(account, service, self)
    }

    /// Returns whether a room or a PubSub service admits anyone beyond the user's reach. The user then
    /// needs an affiliation, which only someone within reach can give.
    pub fn needs_affiliation(&self, user: &Jid, place: &Jid) -> bool {
        self.is_reach_limited() && (self.reach.policy.load()).needs_affiliation(user, place, self)
    }

    /// Returns whether two entities may exchange stanzas, without reading the store. `account` is
    /// that of either, and shows whether they are contacts. A service is never a contact, so it
    /// needs none.
    #[inline]
    pub fn reaches(&self, one: &Jid, other: &Jid, account: Option<&AccountInfo>) -> bool {
        !self.is_reach_limited() || self.reach.policy.load().allows(one, other, account, self)
    }

    /// Returns whether two entities may exchange stanzas if they are contacts.
    pub fn reaches_as_contact(&self, one: &Jid, other: &Jid) -> bool {
        !self.is_reach_limited() || {
            let permissions = self.reach.policy.load().permissions(one, other, self);
            !permissions
                .iter()
                .any(|it| matches!(it, Permission::Denied(_)))
        }
    }

    /// Decides whether `from` may reach `to`, by the level and the roster of each.
    pub async fn reachability(&self, from: &Jid, to: &Jid) -> Result<Reachability, StoreError> {
        if !self.is_reach_limited() {
            return Ok(Reachability::Reachable);
        }
        let [outgoing, incoming] = self.reach.policy.load().permissions(from, to, self);
        if let Some(level) = self.excluding_level(outgoing, from, to).await? {
            return Ok(Reachability::SenderLimited(level));
        }
        Ok(match self.excluding_level(incoming, to, from).await? {
            Some(_) => Reachability::RecipientHidden,
            None => Reachability::Reachable,
        })
    }

    /// Like [`Router::reachability`], for a request that would accept a name without an account. Its
    /// refusal must not single out the limited accounts (delivery: no-account-probing).
    pub async fn reachability_of_name(
        &self,
        from: &Jid,
        name: &Jid,
    ) -> Result<Reachability, StoreError> {
        let reachability = self.reachability(from, name).await?;
        let may_hide = reachability == Reachability::Reachable
            && name.local().is_some()
            && self.reach.policy.load().is_partly_limited(name.domain());
        if may_hide && self.accounts.find(&name.bare()).get().await?.is_none() {
            return Ok(Reachability::RecipientHidden);
        }
        Ok(reachability)
    }

    /// Returns whether an account is [more limited](Router::is_more_limited) than a room or a
    /// service, and its level excludes `user`.
    pub async fn limit_excludes(
        &self,
        account: &Jid,
        service: &Jid,
        user: &Jid,
    ) -> Result<bool, StoreError> {
        Ok(self.is_more_limited(account, service)
            && matches!(
                self.reachability(account, user).await?,
                Reachability::SenderLimited(_)
            ))
    }

    /// Like [`Router::reachability`], but fails with the error for the sender.
    pub async fn check_reach(&self, from: &Jid, to: &Jid) -> Result<(), StanzaError> {
        match self.reachability(from, to).await {
            Ok(reachability) => reachability.error().map_or(Ok(()), Err),
            Err(_) => Err(crate::retry_later_error()),
        }
    }

    /// Like [`Router::reachability_of_name`], but fails with the error for the sender.
    pub async fn check_reach_of_name(&self, from: &Jid, name: &Jid) -> Result<(), StanzaError> {
        match self.reachability_of_name(from, name).await {
            Ok(reachability) => reachability.error().map_or(Ok(()), Err),
            Err(_) => Err(crate::retry_later_error()),
        }
    }

    async fn excluding_level(
        &self,
        permission: Permission,
        own: &Jid,
        peer: &Jid,
    ) -> Result<Option<ReachLevel>, StoreError> {
        Ok(match permission {
            Permission::Granted => None,
            Permission::Denied(level) => Some(level),
            Permission::IfContact => {
                let account = self.accounts.find(&own.bare()).get().await?;
                let is_contact = account.is_some_and(|account| is_mutual_contact(&account, peer));
                (!is_contact).then_some(ReachLevel::Contacts)
            }
        })
    }
}
