//! Copies the users and groups of an authentication backend into a domain's groups. A run reads the
//! whole directory first, and then replaces all groups in one write.

use std::collections::{BTreeMap, HashMap};
use std::time::Duration;

use futures_util::future::join_all;
use meerkat_base::future::Fut;
use meerkat_base::task::Task;
use meerkat_base::time::Millis;
use meerkat_storage::authenticator::{Listing, SkipReason};
use meerkat_storage::{AccountNumber, AccountPager, StoreError};
use serde::{Deserialize, Serialize};
use tokio::time::timeout;
use xmpp_core::BareJid;

use super::merge::{Merged, fit_groups, match_groups, merge, other_names};
use super::{DomainGroups, Group, Groups, LiftedLimit, RESERVED, SYNC_STATUS};
use crate::accounts::bindings::Review;
use crate::accounts::{AccountError, AccountManager};

/// The timeout for reading a whole directory, and for waiting until another run has ended.
const READ_TIMEOUT: Duration = Duration::from_mins(10);
/// The same for the first login of a user whom a group may limit.
const FIRST_LOGIN_TIMEOUT: Duration = Duration::from_secs(15);
/// The accounts that are created concurrently, so that they share commits.
const CREATE_BATCH: usize = 32;
const MAX_DIRECTORY_GROUPS: usize = 5_000;
const MAX_NAMED_CONFLICTS: usize = 10;

/// The way in which a synchronization runs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SyncMode {
    /// It only reports what would change.
    DryRun,
    /// It refuses to remove more than half of all memberships.
    Guarded,
    /// It applies every change.
    Forced,
}

/// The result of a synchronization.
pub struct SyncReport {
    /// The number of users in the directory.
    pub users: u64,
    /// The number of those that had no account.
    pub new_accounts: u64,
    /// The domain's groups afterwards, and the changes.
    pub merged: Merged,
    /// The reach levels that end with the removed memberships.
    pub lifted: Vec<LiftedLimit>,
    /// The accounts whose names the directory has given to other persons.
    pub conflicts: Vec<BareJid>,
    /// The number of users whose entries have no readable ID.
    pub without_id: u64,
    /// The number of accounts without an entry that stay unbound until a forced run.
    pub unbound: u64,
}

/// The outcome of a domain's last synchronization. It has no time, so that it is rarely written.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct SyncStatus {
    /// The reason why it failed.
    pub error: Option<String>,
    /// The first few of [`SyncReport::conflicts`].
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub conflicts: Vec<BareJid>,
    /// As in [`SyncReport`].
    #[serde(default)]
    pub without_id: u64,
    /// As in [`SyncReport`].
    #[serde(default)]
    pub unbound: u64,
}

/// The reason why a synchronization has changed no group.
#[derive(Debug, thiserror::Error)]
pub enum SyncError {
    /// The domain's backend cannot list its users.
    #[error("the authentication backend of {0} is not \"ldap\"")]
    NoDirectory(String),
    /// The directory failed.
    #[error("failed to read the directory: {0}")]
    Directory(String),
    /// The directory is too slow.
    #[error("failed to read the directory within {} s", READ_TIMEOUT.as_secs())]
    Timeout,
    /// The directory has too many groups.
    #[error(
        "the directory has more than {MAX_DIRECTORY_GROUPS} groups with members; set auth.ldap.group_filter"
    )]
    TooManyGroups,
    /// A wrong filter or a missing right looks like an emptied directory.
    #[error(
        "the directory would remove {removed} of {before} memberships; check it with \
         `meerkatctl group sync --dry-run`, and apply it with --force"
    )]
    TooManyRemovals {
        /// The memberships that would end.
        removed: u64,
        /// All memberships in the directory's groups, or else in the others.
        before: u64,
    },
    /// Most entries have new IDs.
    #[error(
        "the IDs of {changed} of {bound} users have changed; if they are the same persons in a new \
         directory, run `meerkatctl account rebindUsers`"
    )]
    OtherDirectory {
        /// The accounts whose IDs differ from those of their entries.
        changed: usize,
        /// All bound accounts.
        bound: usize,
    },
    /// An account could not be created.
    #[error(transparent)]
    Account(#[from] AccountError),
    /// The store failed.
    #[error(transparent)]
    Store(#[from] StoreError),
}

impl SyncStatus {
    fn of(outcome: &Result<SyncReport, SyncError>) -> SyncStatus {
        let report = outcome.as_ref().ok();
        let conflicts = report.iter().flat_map(|report| &report.conflicts);
        SyncStatus {
            error: outcome.as_ref().err().map(ToString::to_string),
            conflicts: conflicts.take(MAX_NAMED_CONFLICTS).cloned().collect(),
            without_id: report.map_or(0, |report| report.without_id),
            unbound: report.map_or(0, |report| report.unbound),
        }
    }
}

impl Groups {
    /// Synchronizes a domain with its directory. It never deletes an account, and writes nothing if
    /// nothing has changed.
    pub fn synchronize<'a>(
        &'a self,
        accounts: &'a AccountManager,
        domain: &'a str,
        mode: SyncMode,
    ) -> Fut<'a, Result<SyncReport, SyncError>> {
        Box::pin(async move {
            let is_dry_run = mode == SyncMode::DryRun;
            let unsupported = || SyncError::NoDirectory(domain.to_owned());
            let listing = accounts.list_directory(domain).ok_or_else(unsupported)?;
            let read_at = self.router()?.now();
            let read = async { (self.synchronizing.lock().await, listing.await) };
            let run = async {
                // The users of a shared directory may be another tenant's.
                accounts.check_domain(domain, false).await?;
                match timeout(READ_TIMEOUT, read).await {
                    Ok((_turn, Ok(listing))) => {
                        self.apply(listing, read_at, accounts, domain, mode).await
                    }
                    Ok((_, Err(StoreError::Unavailable(reason)))) => {
                        Err(SyncError::Directory(reason))
                    }
                    Ok((_, Err(error))) => Err(error.into()),
                    Err(_) => Err(SyncError::Timeout),
                }
            };
            // `ldap3` panics on a malformed response, which must be recorded like any failure.
            let malformed = |_| Err(SyncError::Directory("malformed response".to_owned()));
            let outcome = Task::isolated("directory read").catch(run).await;
            let outcome = outcome.unwrap_or_else(malformed);
            if !is_dry_run {
                let (router, status) = (self.router()?, SyncStatus::of(&outcome));
                SYNC_STATUS.replace(&router, domain, Some(&status)).await?;
            }
            outcome
        })
    }

    /// Gives a name that is about to get an account the reach levels of its groups in the directory.
    /// Their contacts and rooms follow with the next synchronization.
    pub(crate) fn reserve_for_directory<'a>(
        &'a self,
        accounts: &'a AccountManager,
        jid: &'a BareJid,
    ) -> Fut<'a, Result<(), StoreError>> {
        Box::pin(async move {
            let domain = jid.domain();
            let all = self.cached(domain).unwrap_or_default();
            let has_limits = all.groups.values().any(is_limited_by_directory);
            let Some(listing) = has_limits
                .then(|| accounts.list_directory(domain))
                .flatten()
            else {
                return Ok(());
            };
            let unavailable = |why: &str| {
                StoreError::Unavailable(format!("failed to read the groups of a new user: {why}"))
            };
            let read = async { (self.synchronizing.lock().await, listing.await) };
            let read = Task::isolated("directory read").catch(timeout(FIRST_LOGIN_TIMEOUT, read));
            let read = read.await.map_err(|_| unavailable("malformed response"))?;
            let (_turn, listing) = read.map_err(|_| unavailable("the directory is too slow"))?;
            let listing = listing?;
            let limiting = |all: &DomainGroups| {
                let mut names = Vec::new();
                for (listed, name) in match_groups(all, &listing) {
                    if let Some(name) = name.filter(|name| all.groups[*name].reach.is_some())
                        && (listed.members.contains(jid)
                            || other_names(listed, &listing).contains(&jid))
                    {
                        names.push(name.clone());
                    }
                }
                names
            };
            if limiting(&self.read(domain).await?).is_empty() {
                return Ok(());
            }
            self.change(domain, |all| {
                let names = limiting(all);
                for (_, group) in all.groups.iter_mut().filter(|(it, _)| names.contains(it)) {
                    group.members.entry(jid.clone()).or_insert(RESERVED);
                }
                Ok(())
            })
            .await
        })
    }

    /// Returns the outcome of each domain's last synchronization, on whichever node it ran.
    pub async fn sync_status(&self) -> Result<BTreeMap<String, SyncStatus>, StoreError> {
        SYNC_STATUS.read_all(&*self.store).await
    }

    async fn apply(
        &self,
        mut listing: Listing,
        read_at: Millis,
        accounts: &AccountManager,
        domain: &str,
        mode: SyncMode,
    ) -> Result<SyncReport, SyncError> {
        if !fit_groups(&mut listing, MAX_DIRECTORY_GROUPS) {
            return Err(SyncError::TooManyGroups);
        }
        let config = self.config.load_full();
        for local in &config.auth.local_accounts {
            if listing.users.remove(local).is_some() {
                listing.skip(local.to_string(), SkipReason::LocalAccount);
            }
        }
        let review = review_bindings(&mut listing, read_at, accounts, domain, mode).await?;
        let mut numbers = self.account_numbers(&listing, domain).await?;
        let missing = listing.users.keys().filter(|it| !numbers.contains_key(*it));
        let mut new = Vec::new();
        for jid in Vec::from_iter(missing.cloned()) {
            if accounts.is_deleted_and_banned(&jid).await? {
                listing.skip(jid.to_string(), SkipReason::Banned);
            } else {
                numbers.insert(jid.clone(), RESERVED);
                new.push(jid);
            }
        }
        let census = self.census(domain, &listing, read_at).await?;
        let limit = config.modules.groups.contacts as usize;
        let checked = |before: &DomainGroups, numbers: &HashMap<BareJid, AccountNumber>| {
            let merged = merge(before, &listing, numbers, &census, limit);
            if let (SyncMode::Guarded, Some((removed, before))) = (mode, merged.mass_removal) {
                return Err(SyncError::TooManyRemovals { removed, before });
            }
            Ok(merged)
        };
        let before = self.read(domain).await?;
        let merged = checked(&before, &numbers)?;
        let users = listing.users.keys();
        let without_id = users.filter(|it| !listing.subjects.contains_key(*it));
        let mut report = SyncReport {
            users: numbers.len() as u64,
            new_accounts: new.len() as u64,
            lifted: LiftedLimit::between(&before, &merged.groups, numbers.len() as u64),
            merged,
            without_id: without_id.count() as u64,
            unbound: if mode == SyncMode::Forced {
                0
            } else {
                review.doubtful_orphans() as u64
            },
            conflicts: review.conflicts,
        };
        if mode == SyncMode::DryRun || (new.is_empty() && report.merged.groups == before) {
            return Ok(report);
        }
        report.lifted.clear();
        if !new.is_empty() && before.groups.values().any(is_limited_by_directory) {
            // The new accounts must have their reach levels from the start.
            let reserve =
                |all: &mut DomainGroups| checked(all, &numbers).map(|it| *all = it.groups);
            report.lifted = self.change_limits(domain, reserve).await?;
        }
        for batch in new.chunks(CREATE_BATCH) {
            let subjects = &listing.subjects;
            let create = |jid| async move {
                accounts.insert_row(jid).await?;
                accounts.ensure_bound(jid, subjects.get(jid)).await
            };
            let creations = Vec::from_iter(batch.iter().map(create));
            for created in join_all(creations).await {
                created?;
            }
        }
        let numbers = self.account_numbers(&listing, domain).await?;
        let replace = |all: &mut DomainGroups| checked(all, &numbers).map(|it| *all = it.groups);
        let lifted = self.change_limits(domain, replace).await?;
        report.lifted.extend(lifted);
        tracing::info!(
            domain,
            new_accounts = new.len(),
            added_memberships = report.merged.added,
            removed_memberships = report.merged.removed,
            "synchronized the directory"
        );
        Ok(report)
    }

    /// Returns the accounts of the listed users, as far as they exist.
    async fn account_numbers(
        &self,
        listing: &Listing,
        domain: &str,
    ) -> Result<HashMap<BareJid, AccountNumber>, StoreError> {
        let (mut numbers, mut pager) = (HashMap::new(), AccountPager::new(&*self.store, domain));
        while let Some(account) = pager.next().await? {
            if listing.users.contains_key(&account.jid) {
                numbers.insert(account.jid, account.number);
            }
        }
        Ok(numbers)
    }
}

fn is_limited_by_directory(group: &Group) -> bool {
    group.directory_id.is_some() && group.reach.is_some()
}

/// Binds the accounts, even if the groups cannot be applied. Takes the users out of the listing whose
/// names are the accounts of other persons.
async fn review_bindings(
    listing: &mut Listing,
    read_at: Millis,
    accounts: &AccountManager,
    domain: &str,
    mode: SyncMode,
) -> Result<Review, SyncError> {
    let review = accounts.review_bindings(domain, listing, read_at).await?;
    if mode == SyncMode::Guarded && review.is_other_directory() {
        let (changed, bound) = (review.new_conflicts, review.present);
        return Err(SyncError::OtherDirectory { changed, bound });
    }
    if mode != SyncMode::DryRun {
        accounts
            .store_review(&review, mode == SyncMode::Forced)
            .await?;
    }
    for jid in &review.conflicts {
        listing.users.remove(jid);
        listing.aliases.remove(jid);
        listing.skip(jid.to_string(), SkipReason::OtherPerson);
    }
    Ok(review)
}
