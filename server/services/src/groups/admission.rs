//! Adds new accounts to the groups of their invitation, and to the groups of invited accounts.
//!
//! The latter list their members like any group. An account that is created in any other way is
//! therefore no member, whatever fails and whichever release creates it.

use std::collections::{BTreeMap, BTreeSet};

use meerkat_storage::Account;
use xmpp_core::BareJid;

use super::{DomainGroups, GroupError, Groups, MAX_MEMBERS};
use crate::accounts::AccountManager;

/// New accounts that could not join a group.
#[derive(Debug)]
pub struct Exclusion {
    /// The group's name.
    pub group: String,
    /// The accounts.
    pub accounts: Vec<BareJid>,
    /// The reason.
    pub error: GroupError,
    /// True if the accounts were deleted again, because they would lack a reach level.
    pub are_deleted: bool,
}

impl Groups {
    /// Adds new accounts to the groups that their invitation has `named` with their IDs. If an
    /// operator has created or invited them, they also join the groups of invited accounts.
    pub async fn admit(
        &self,
        accounts: &[BareJid],
        named: &BTreeMap<String, u64>,
        is_by_operator: bool,
        directory: &AccountManager,
    ) -> Vec<Exclusion> {
        let mut exclusions = Vec::new();
        for domain in BTreeSet::from_iter(accounts.iter().map(BareJid::domain)) {
            let all = self.cached(domain).unwrap_or_default();
            let invited = all
                .groups
                .iter()
                .filter(|(_, it)| it.invited && is_by_operator);
            let invited = invited.map(|(name, group)| (name, group.id));
            let named = named.iter().map(|(name, id)| (name, *id));
            let mut groups = Vec::from_iter(named.chain(invited).map(|(name, id)| {
                // A group that is gone may have had a level.
                let is_limited = all.find(name, id).is_none_or(|(_, it)| it.reach.is_some());
                (name, id, is_limited)
            }));
            // No account gets contacts or a room before it has its limits.
            groups.sort_by_key(|(_, _, is_limited)| !is_limited);
            let own = accounts.iter().filter(|jid| jid.domain() == domain);
            let mut left = Vec::from_iter(own.cloned());
            for (name, id, is_limited) in groups {
                let Err((added, error)) = self.add_new(domain, (name, id), &left).await else {
                    continue;
                };
                let accounts = left[added..].to_vec();
                tracing::warn!(
                    domain, group = name, accounts = accounts.len(), %error,
                    "failed to add new accounts to a group"
                );
                let are_deleted = is_limited || matches!(error, GroupError::Missing(_));
                if are_deleted {
                    left.truncate(added);
                    delete(&accounts, directory).await;
                }
                exclusions.push(Exclusion {
                    group: name.clone(),
                    accounts,
                    error,
                    are_deleted,
                });
            }
        }
        exclusions
    }

    /// Adds as many accounts as fit. The error has the number of those that were added.
    async fn add_new(
        &self,
        domain: &str,
        (name, id): (&str, u64),
        jids: &[BareJid],
    ) -> Result<(), (usize, GroupError)> {
        if jids.is_empty() {
            return Ok(());
        }
        let added = async {
            let mut accounts = Vec::new();
            for jid in jids {
                accounts.extend(self.store.account(jid).await?);
            }
            let in_domain = self.store.count_accounts(domain).await?;
            // Concurrent registrations would exhaust each other's attempts to swap the item.
            let _turn = self.admitting.lock().await;
            self.change(domain, |all| {
                let missing = || GroupError::Missing(name.to_owned());
                let (name, group) = all.find(name, id).ok_or_else(missing)?;
                if group.everyone {
                    return Ok(None);
                }
                let name = name.clone();
                let with =
                    |count: usize| self.with_members(all, &name, &accounts[..count], in_domain);
                let error = match with(accounts.len()) {
                    Ok(changed) => {
                        *all = changed;
                        return Ok(None);
                    }
                    Err(error) => error,
                };
                let counts = Vec::from_iter(1..accounts.len());
                let fitting = counts.partition_point(|count| with(*count).is_ok());
                if fitting == 0 {
                    return Err(error);
                }
                *all = with(fitting)?;
                let first_left = jids.iter().position(|jid| *jid == accounts[fitting].jid);
                Ok(Some((first_left.unwrap_or_default(), error)))
            })
            .await
        };
        let rest: Option<(usize, GroupError)> = added.await.map_err(|error| (0, error))?;
        rest.map_or(Ok(()), Err)
    }

    /// Returns the groups with further members in one of them, if that exceeds no limit.
    pub(super) fn with_members(
        &self,
        before: &DomainGroups,
        name: &str,
        accounts: &[Account],
        in_domain: u64,
    ) -> Result<DomainGroups, GroupError> {
        let mut all = before.clone();
        let missing = || GroupError::Missing(name.to_owned());
        let members = &mut all.groups.get_mut(name).ok_or_else(missing)?.members;
        members.extend(accounts.iter().map(|it| (it.jid.clone(), it.number)));
        if members.len() > MAX_MEMBERS {
            return Err(GroupError::TooLarge);
        }
        self.check_contacts(
            before.most_contacts(in_domain),
            all.most_contacts(in_domain),
        )?;
        Ok(all)
    }
}

async fn delete(accounts: &[BareJid], directory: &AccountManager) {
    for jid in accounts {
        if let Err(error) = Box::pin(directory.remove(jid)).await {
            tracing::error!(%jid, %error, "failed to delete an account that lacks its group's reach level");
        }
    }
}
