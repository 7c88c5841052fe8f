//! Groups: accounts that get each other as contacts, and a common room (docs/features/groups.md).
//!
//! This service stores and caches the groups. A change returns once it is stored. The job in
//! `server/modules/src/groups` then applies it to the accounts.

mod admission;
mod departed;
mod directory;
pub mod grants;
mod lifted;
mod merge;
mod record;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Weak};
use std::time::Duration;

use arc_swap::ArcSwap;
use meerkat_config::{AuthBackend, Config, ReachLevel};
use meerkat_router::Router;
use meerkat_router::reach::ReachPolicy;
use meerkat_router::shared::{Mirror, MirrorSource, Table};
use meerkat_storage::authenticator::MAX_GROUP_MEMBERS as MAX_MEMBERS;
use meerkat_storage::{Account, AccountNumber, Store, StoreError, Write};
use meerkat_telemetry::limit::LimitKind;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use tokio::sync::Notify;
use xmpp_core::BareJid;

use crate::accounts::AccountManager;
pub use admission::{Admission, Exclusion};
pub use directory::{SyncError, SyncMode, SyncReport, SyncStatus};
use grants::GrantStore;
pub use lifted::{LiftedLimit, implies};
pub use merge::Merged;
pub use record::{ContactSource, DomainGroups, Group, GroupRoom, Members, RESERVED};

/// The groups of each domain.
pub static GROUPS: Table<DomainGroups> = Table::new("groups", "domain groups");
static APPLIED: Table<AppliedGroups> = Table::new("groups", "applied groups");
static SYNC_STATUS: Table<SyncStatus> = Table::new("groups", "directory status");
/// The limit for the groups that commands create.
const MAX_GROUPS: usize = 1_000;
const NAME_BYTES: usize = 256;
const ANNOUNCE_TIMEOUT: Duration = Duration::from_secs(1);

/// The groups of each domain that has ever had any.
pub type AllGroups = BTreeMap<String, Arc<DomainGroups>>;

/// The groups of all domains.
pub struct Groups {
    router: Weak<Router>,
    store: Arc<dyn Store>,
    config: Arc<ArcSwap<Config>>,
    /// This node's copy. An announcement names the domain that has changed.
    pub mirror: Mirror<AllGroups>,
    /// Serializes this node's synchronizations, each of which holds a directory in memory.
    synchronizing: tokio::sync::Mutex<()>,
    /// Serializes this node's additions of new accounts.
    admitting: tokio::sync::Mutex<()>,
    /// Notified when the job may have work.
    pub changed: Arc<Notify>,
}

/// The inputs of a completed pass over a domain's accounts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct AppliedGroups {
    /// The revision of the groups.
    pub revision: u64,
    /// The value of `modules.groups.contacts`.
    pub contacts: u32,
}

/// The reason why groups could not be changed. The `Display` output is meant for the operator.
#[derive(Debug, thiserror::Error)]
pub enum GroupError {
    /// The name is not usable as a roster group.
    #[error(
        "a group name must have 1 to {NAME_BYTES} bytes, no control characters, and no spaces at its ends"
    )]
    BadName,
    /// The domain has a group with this name.
    #[error("the group {0} exists already")]
    Exists(String),
    /// The domain has no group with this name.
    #[error("there is no group {0}")]
    Missing(String),
    /// The group's members cannot be changed.
    #[error("all accounts of its domain are members of the group {0}")]
    Everyone(String),
    /// The next synchronization would undo the change.
    #[error("the group {0} comes from the directory; change it there")]
    FromDirectory(String),
    /// The account is not in the group.
    #[error("{0} is not a member of the group {1}")]
    NoMember(BareJid, String),
    /// The account belongs to another domain than the group.
    #[error("{0} is not an account of the group's domain")]
    OtherDomain(BareJid),
    /// The change would exceed `modules.groups.contacts`.
    #[error(
        "groups would give an account {count} contacts, but modules.groups.contacts is {limit}; \
         use smaller groups, or one with --no-contacts"
    )]
    TooManyContacts {
        /// The largest number of contacts that an account would get.
        count: u64,
        /// The configured limit.
        limit: u32,
    },
    /// The change would exceed a fixed limit.
    #[error("a domain may have {MAX_GROUPS} groups, each with {MAX_MEMBERS} listed members")]
    TooLarge,
    /// The store failed.
    #[error(transparent)]
    Store(#[from] StoreError),
}

impl Groups {
    /// Creates the service, and has `accounts` consult it about new users of a directory.
    pub fn new(
        router: &Arc<Router>,
        accounts: &AccountManager,
        config: Arc<ArcSwap<Config>>,
    ) -> Arc<Groups> {
        let groups = Arc::new(Groups {
            router: Arc::downgrade(router),
            store: router.shared_store(),
            config,
            mirror: Mirror::new("readGroups", ANNOUNCE_TIMEOUT),
            synchronizing: Default::default(),
            admitting: Default::default(),
            changed: Default::default(),
        });
        groups.mirror.start(router, &groups);
        accounts.groups.get_or_init(|| Arc::downgrade(&groups));
        groups
    }

    /// Passes the reach levels of the configuration and of the cached groups to the router.
    pub fn apply_reach(&self) {
        let Ok(router) = self.router() else { return };
        router.set_reach(|| {
            let mut policy = ReachPolicy::new(&self.config.load());
            for (domain, all) in self.mirror.get().iter() {
                for group in all.groups.values() {
                    let Some(level) = group.reach else { continue };
                    let listed = group.members.keys().map(BareJid::as_str);
                    for accounts in listed.chain(group.everyone.then_some(domain.as_str())) {
                        policy.limit(accounts, level);
                    }
                }
            }
            policy
        });
    }

    /// Returns a domain's groups as of this node's last read, or `None` if it never had any.
    pub fn cached(&self, domain: &str) -> Option<Arc<DomainGroups>> {
        self.mirror.get().get(domain).cloned()
    }

    /// See [`DomainGroups::needs_invitation`].
    pub fn needs_invitation(&self, domain: &str) -> bool {
        let all = self.cached(domain).unwrap_or_default();
        all.needs_invitation(&self.config.load(), domain)
    }

    /// Reads a domain's groups from the store.
    pub async fn read(&self, domain: &str) -> Result<DomainGroups, StoreError> {
        Ok(GROUPS.read(&*self.store, domain).await?.unwrap_or_default())
    }

    /// Checks that [`Groups::create`] would succeed now.
    pub async fn check_new(
        &self,
        domain: &str,
        name: &str,
        group: &Group,
    ) -> Result<(), GroupError> {
        let accounts = self.store.count_accounts(domain).await?;
        self.insert(&mut self.read(domain).await?, name, group, accounts)
    }

    /// Creates a group. Its `id` is overwritten.
    pub async fn create(&self, domain: &str, name: &str, group: &Group) -> Result<(), GroupError> {
        self.check_new(domain, name, group).await?;
        let accounts = self.store.count_accounts(domain).await?;
        self.change(domain, |all| self.insert(all, name, group, accounts))
            .await
    }

    /// Deletes a group. Its room stays.
    pub async fn delete(&self, domain: &str, name: &str) -> Result<Vec<LiftedLimit>, GroupError> {
        self.change_limits(domain, |all| {
            let missing = || GroupError::Missing(name.to_owned());
            let removed = all.groups.remove(name).ok_or_else(missing)?;
            self.check_changeable(domain, name, &removed)?;
            for group in all.groups.values_mut() {
                group.shown_to.remove(name);
            }
            Ok(())
        })
        .await
    }

    /// Renames a group in one write, so that its members are never without its reach level.
    pub async fn rename(&self, domain: &str, name: &str, new: &str) -> Result<Group, GroupError> {
        if !is_group_name(new) {
            return Err(GroupError::BadName);
        }
        self.change(domain, |all| {
            let is_taken = all.groups.contains_key(new);
            let missing = || GroupError::Missing(name.to_owned());
            let mut group = all.groups.remove(name).ok_or_else(missing)?;
            self.check_changeable(domain, name, &group)?;
            if is_taken {
                return Err(GroupError::Exists(new.to_owned()));
            }
            group.leave_name(name);
            // Imported groups share an ID, and another of them may have had the new name.
            group.id = all.revision;
            all.groups.insert(new.to_owned(), group);
            for group in all.groups.values_mut() {
                if group.shown_to.remove(name) {
                    group.shown_to.insert(new.to_owned());
                }
            }
            Ok(all.groups[new].clone())
        })
        .await
    }

    /// Replaces or removes a group's room. The earlier room stays.
    pub async fn set_room(
        &self,
        domain: &str,
        name: &str,
        room: Option<GroupRoom>,
    ) -> Result<(), GroupError> {
        self.change(domain, |all| {
            let missing = || GroupError::Missing(name.to_owned());
            all.groups.get_mut(name).ok_or_else(missing)?.room = room.clone();
            Ok(())
        })
        .await
    }

    /// Sets or removes the limit on whom a group's members can reach.
    pub async fn set_reach(
        &self,
        domain: &str,
        name: &str,
        level: Option<ReachLevel>,
    ) -> Result<Vec<LiftedLimit>, GroupError> {
        self.change_limits(domain, |all| {
            let missing = || GroupError::Missing(name.to_owned());
            all.groups.get_mut(name).ok_or_else(missing)?.reach = level;
            Ok(())
        })
        .await
    }

    /// Marks the rooms of a domain's groups that no longer exist.
    pub async fn mark_destroyed_rooms(&self, domain: &str) -> Result<(), StoreError> {
        let (known, mut gone) = (self.cached(domain).unwrap_or_default(), Vec::new());
        for room in known.rooms() {
            if !room.destroyed && room.is_destroyed(&*self.store).await? {
                gone.push(room.number);
            }
        }
        if gone.is_empty() {
            return Ok(());
        }
        self.change(domain, |all| {
            for room in all.groups.values_mut().filter_map(|it| it.room.as_mut()) {
                room.destroyed |= gone.contains(&room.number);
            }
            Ok(())
        })
        .await
    }

    /// Adds accounts to a group, all or none.
    pub async fn add_members(
        &self,
        domain: &str,
        name: &str,
        accounts: &[Account],
    ) -> Result<(), GroupError> {
        if let Some(other) = accounts.iter().find(|it| it.jid.domain() != domain) {
            return Err(GroupError::OtherDomain(other.jid.clone()));
        }
        let in_domain = self.store.count_accounts(domain).await?;
        let added = Vec::from_iter(accounts.iter().map(|it| (it.jid.clone(), it.number)));
        self.change(domain, |all| {
            self.listed_group(domain, all, name)?;
            *all = self.with_members(all, name, &added, in_domain)?;
            Ok(())
        })
        .await
    }

    /// Checks that `count` new accounts could join these groups now.
    pub async fn check_capacity(
        &self,
        domain: &str,
        names: impl Iterator<Item = &String>,
        count: u32,
    ) -> Result<(), GroupError> {
        let in_domain = self.store.count_accounts(domain).await?;
        let mut all = self.read(domain).await?;
        let before = all.most_contacts(in_domain);
        for name in names {
            if all.groups.get(name).is_some_and(|group| group.everyone) {
                continue;
            }
            let group = self.listed_group(domain, &mut all, name)?;
            if group.members.len() + count as usize > MAX_MEMBERS {
                return Err(GroupError::TooLarge);
            }
            let jid = |number: u32| BareJid::new(Some(&number.to_string()), "invited.invalid").ok();
            let invited = (0..count).filter_map(jid);
            group.members.extend(invited.map(|jid| (jid, RESERVED)));
        }
        self.check_contacts(before, all.most_contacts(in_domain + u64::from(count)))
    }

    /// Removes accounts from a group, all or none.
    pub async fn remove_members(
        &self,
        domain: &str,
        name: &str,
        accounts: &BTreeSet<BareJid>,
    ) -> Result<Vec<LiftedLimit>, GroupError> {
        self.change_limits(domain, |all| {
            let group = self.listed_group(domain, all, name)?;
            for account in accounts {
                let missing = || GroupError::NoMember(account.clone(), name.to_owned());
                group.members.remove(account).ok_or_else(missing)?;
            }
            Ok(())
        })
        .await
    }

    /// Removes an account that is being deleted from all groups.
    pub async fn remove_account(&self, account: &BareJid) -> Result<(), StoreError> {
        let lists = |group: &Group| group.members.contains_key(account);
        let domain = account.domain();
        let stored = self.read(domain).await?;
        let is_known = stored.names.contains_key(account) || stored.departed.contains_key(account);
        if !is_known && !stored.groups.values().any(lists) {
            return Ok(());
        }
        // This also runs for a name that is being registered, which another request may get first.
        let numbers = stored
            .groups
            .values()
            .filter_map(|it| it.members.get(account));
        let numbers = BTreeSet::from_iter(numbers.copied());
        self.change(domain, |all| {
            for group in all.groups.values_mut() {
                if (group.members.get(account)).is_some_and(|it| numbers.contains(it)) {
                    group.members.remove(account);
                }
            }
            all.names.remove(account);
            all.departed.remove(account);
            Ok(())
        })
        .await
    }

    /// Returns the reach levels that end with an account, and that its name does not get again.
    pub fn limits_ending_with(&self, account: &BareJid) -> Vec<LiftedLimit> {
        let before = self.cached(account.domain()).unwrap_or_default();
        let mut after = DomainGroups::clone(&before);
        for group in after.groups.values_mut() {
            group.members.remove(account);
        }
        LiftedLimit::between(&before, &after, 0)
    }

    /// Starts a new revision, and so a pass over the domain's accounts.
    pub async fn renew(&self, domain: &str) -> Result<(), StoreError> {
        self.change(domain, |_| Ok(())).await
    }

    /// Deletes the groups of a domain that is being removed.
    pub async fn remove_domain(&self, domain: &str) -> Result<(), StoreError> {
        GROUPS.remove(&*self.store, domain).await?;
        APPLIED.remove(&*self.store, domain).await?;
        SYNC_STATUS.remove(&*self.store, domain).await?;
        // The domain may be added again at once, and must not inherit a reach level.
        if self.cached(domain).is_some() {
            self.mirror.announce_change(&domain).await;
        }
        Ok(())
    }

    /// Returns the inputs of the last completed pass of each domain.
    pub async fn applied(&self) -> Result<BTreeMap<String, AppliedGroups>, StoreError> {
        APPLIED.read_all(&*self.store).await
    }

    /// Returns the inputs that a pass over these groups would have now.
    pub fn target(&self, groups: &DomainGroups) -> AppliedGroups {
        AppliedGroups {
            revision: groups.revision,
            contacts: self.config.load().modules.groups.contacts,
        }
    }

    /// Records a completed pass.
    pub async fn set_applied(&self, domain: &str, pass: AppliedGroups) -> Result<(), StoreError> {
        let router = self.router()?;
        APPLIED
            .replace(&router, domain, Some(&pass))
            .await
            .map(drop)
    }

    /// Returns whether a group provides this contact, which its user then cannot remove.
    pub async fn provides(
        &self,
        (owner, number): (&BareJid, AccountNumber),
        contact: &BareJid,
    ) -> Result<bool, StoreError> {
        if owner.domain() != contact.domain() || self.cached(owner.domain()).is_none() {
            return Ok(false);
        }
        let grants = GrantStore::of(&*self.store, number).read().await?;
        Ok(grants.contacts.contains_key(contact))
    }

    /// If a group provides this contact, pushes its roster item again and returns true. A client
    /// that has cancelled the subscription thus learns that nothing has changed.
    pub async fn reassert(&self, owner: &BareJid, contact: &BareJid) -> Result<bool, StoreError> {
        let router = self.router()?;
        if owner.domain() != contact.domain() {
            return Ok(false);
        }
        let Some(account) = router.accounts().find(owner).get().await? else {
            return Ok(false);
        };
        if !self.provides((owner, account.number), contact).await? {
            return Ok(false);
        }
        let roster = self.store.roster(account.number).await?;
        let mut listed = roster.items.into_iter().filter(|item| item.listed);
        if let Some(item) = listed.find(|item| item.contact == *contact) {
            let write = Write::SetRosterItem {
                owner: account.number,
                contact: item.contact,
                name: item.name,
                groups: item.groups,
                limit: u32::MAX,
            };
            Box::pin(router.change_rosters(std::slice::from_ref(owner), write)).await?;
        }
        Ok(true)
    }

    fn insert(
        &self,
        all: &mut DomainGroups,
        name: &str,
        group: &Group,
        accounts: u64,
    ) -> Result<(), GroupError> {
        if !is_group_name(name) {
            return Err(GroupError::BadName);
        }
        if all.groups.contains_key(name) {
            return Err(GroupError::Exists(name.to_owned()));
        }
        let own = all.groups.values().filter(|it| it.directory_id.is_none());
        if own.count() >= MAX_GROUPS {
            return Err(GroupError::TooLarge);
        }
        let is_unknown = |other: &&String| *other != name && !all.groups.contains_key(*other);
        if let Some(unknown) = group.shown_to.iter().find(is_unknown) {
            return Err(GroupError::Missing(unknown.clone()));
        }
        let before = all.most_contacts(accounts);
        let group = Group {
            id: all.revision,
            ..group.clone()
        };
        all.groups.insert(name.to_owned(), group);
        self.check_contacts(before, all.most_contacts(accounts))
    }

    /// Returns a group whose members a command may change.
    fn listed_group<'a>(
        &self,
        domain: &str,
        all: &'a mut DomainGroups,
        name: &str,
    ) -> Result<&'a mut Group, GroupError> {
        match all.groups.get_mut(name) {
            None => Err(GroupError::Missing(name.to_owned())),
            Some(group) if group.everyone => Err(GroupError::Everyone(name.to_owned())),
            Some(group) => self.check_changeable(domain, name, group).map(|()| group),
        }
    }

    /// Returns whether the directory manages a group. That ends with the backend or with `group_base`.
    pub fn is_from_directory(&self, domain: &str, group: &Group) -> bool {
        let config = self.config.load();
        group.directory_id.is_some()
            && config.auth.ldap.group_base.is_some()
            && config.auth_backend(domain) == AuthBackend::Ldap
    }

    fn check_changeable(&self, domain: &str, name: &str, group: &Group) -> Result<(), GroupError> {
        if self.is_from_directory(domain, group) {
            return Err(GroupError::FromDirectory(name.to_owned()));
        }
        Ok(())
    }

    /// A change that makes nothing worse succeeds even if the limit has been lowered since.
    fn check_contacts(&self, before: u64, count: u64) -> Result<(), GroupError> {
        let limit = self.config.load().modules.groups.contacts;
        if count <= before.max(limit.into()) {
            return Ok(());
        }
        self.router()?.metrics().limit_reached(LimitKind::Contacts);
        Err(GroupError::TooManyContacts { count, limit })
    }

    /// Like [`Groups::change`], for a change that can end reach levels. Logs and returns these.
    async fn change_limits<E: From<StoreError>>(
        &self,
        domain: &str,
        change: impl Fn(&mut DomainGroups) -> Result<(), E>,
    ) -> Result<Vec<LiftedLimit>, E> {
        let in_domain = self.store.count_accounts(domain).await?;
        let compare = |all: &mut DomainGroups| {
            let before = all.clone();
            change(all).map(|()| LiftedLimit::between(&before, all, in_domain))
        };
        let lifted = self.change(domain, compare).await?;
        for limit in &lifted {
            let (reach, accounts) = (limit.level.as_str(), limit.count);
            let example = limit.accounts.first().map(BareJid::as_str);
            tracing::warn!(
                domain,
                reach,
                accounts,
                example,
                "a change of groups lifted a reach level"
            );
        }
        Ok(lifted)
    }

    /// Changes a domain's groups atomically, under a new revision, and notifies all nodes.
    async fn change<T, E: From<StoreError>>(
        &self,
        domain: &str,
        change: impl Fn(&mut DomainGroups) -> Result<T, E>,
    ) -> Result<T, E> {
        let router = self.router()?;
        let update = |stored: &mut Option<DomainGroups>| {
            let mut all = stored.clone().unwrap_or_default();
            // The time keeps IDs distinct from those of a removed domain with the same name.
            all.revision = (all.revision + 1).max(router.now());
            change(&mut all).inspect(|_| *stored = Some(all))
        };
        let result = GROUPS.update(&router, domain, update).await??;
        self.mirror.announce_change(&domain).await;
        Ok(result)
    }

    fn router(&self) -> Result<Arc<Router>, StoreError> {
        self.router.upgrade().ok_or_else(StoreError::server_stopped)
    }
}

impl MirrorSource<AllGroups> for Groups {
    const HAS_RIGHTS: bool = true;

    async fn read_copy(
        self: Arc<Self>,
        _: &Arc<Router>,
        change: &Value,
    ) -> Result<AllGroups, StoreError> {
        let Some(domain) = change.as_str() else {
            let all = GROUPS.read_all(&*self.store).await?.into_iter();
            return Ok(all.map(|(domain, it)| (domain, Arc::new(it))).collect());
        };
        let changed = self.read(domain).await?;
        let mut all = AllGroups::clone(&self.mirror.get());
        all.insert(domain.to_owned(), Arc::new(changed));
        Ok(all)
    }

    fn after_read(&self, _old: &AllGroups) {
        self.apply_reach();
        self.changed.notify_one();
    }
}

/// Returns whether a group can have this name, which is also its roster group.
pub fn is_group_name(name: &str) -> bool {
    (1..=NAME_BYTES).contains(&name.len()) && name == name.trim() && !name.contains(is_forbidden)
}

/// XML forbids these two noncharacters, like most control characters.
fn is_forbidden(character: char) -> bool {
    character.is_control() || matches!(character, '\u{fffe}' | '\u{ffff}')
}
