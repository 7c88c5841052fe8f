//! Adds new accounts to the groups of their invitation, and to the groups of invited accounts.
//!
//! A group with a reach level lists a name as [`RESERVED`] before its account is created. Levels
//! apply by name, so the account has its level from the start, whatever fails afterwards.

use std::collections::{BTreeMap, BTreeSet};

use meerkat_storage::{AccountNumber, StoreError};
use xmpp_core::BareJid;

use super::{DomainGroups, GroupError, Groups, MAX_MEMBERS, RESERVED};

/// Names that could not join a group.
#[derive(Debug)]
pub struct Exclusion {
    /// The group's name.
    pub group: String,
    /// The names.
    pub accounts: Vec<BareJid>,
    /// The reason.
    pub error: GroupError,
}

/// The groups that new accounts join.
#[derive(Clone, Copy)]
pub struct Admission<'a> {
    /// The groups that an invitation names, with their IDs.
    pub named: &'a BTreeMap<String, u64>,
    /// Whether an operator creates or invites the accounts. They then also join the groups of
    /// invited accounts.
    pub is_by_operator: bool,
}

impl Admission<'_> {
    fn groups<'a>(&'a self, all: &'a DomainGroups) -> Vec<(&'a str, u64)> {
        let groups = all.groups.iter();
        let invited = groups.filter(|(_, it)| it.invited && self.is_by_operator);
        let named = self.named.iter().map(|(name, id)| (name.as_str(), *id));
        let invited = invited.map(|(name, it)| (name.as_str(), it.id));
        named.chain(invited).collect()
    }
}

impl Groups {
    /// Gives the names that have no account the reach levels of their groups. The excluded ones must
    /// not be created. Call [`Groups::release`] for those that certainly get no account.
    pub async fn reserve(
        &self,
        jids: &[BareJid],
        admission: Admission<'_>,
    ) -> Result<Vec<Exclusion>, StoreError> {
        let mut exclusions = Vec::new();
        for domain in BTreeSet::from_iter(jids.iter().map(BareJid::domain)) {
            let all = self.read(domain).await?;
            let mut groups = admission.groups(&all);
            // A group that is gone may have had a level.
            groups
                .retain(|(name, id)| all.find(name, *id).is_none_or(|(_, it)| it.reach.is_some()));
            if groups.is_empty() {
                continue;
            }
            let mut left = self.with_numbers(domain, jids).await?;
            left.retain(|(_, number)| *number == RESERVED);
            for group in groups {
                if let Some(exclusion) = self.add_new(domain, group, &left).await {
                    left.truncate(left.len() - exclusion.accounts.len());
                    exclusions.push(exclusion);
                }
            }
        }
        Ok(exclusions)
    }

    /// Makes accounts full members of their groups, after [`Groups::reserve`] and their creation.
    pub async fn admit(
        &self,
        jids: &[BareJid],
        admission: Admission<'_>,
    ) -> Result<Vec<Exclusion>, StoreError> {
        let mut exclusions = Vec::new();
        for domain in BTreeSet::from_iter(jids.iter().map(BareJid::domain)) {
            let all = self.cached(domain).unwrap_or_default();
            let groups = admission.groups(&all);
            if groups.is_empty() {
                continue;
            }
            let mut accounts = self.with_numbers(domain, jids).await?;
            accounts.retain(|(_, number)| *number != RESERVED);
            for group in groups {
                exclusions.extend(self.add_new(domain, group, &accounts).await);
            }
        }
        Ok(exclusions)
    }

    /// Returns whether a group has reserved this name, and has not admitted its account.
    pub fn is_reserved(&self, jid: &BareJid) -> bool {
        self.cached(jid.domain()).is_some_and(|all| {
            (all.groups.values()).any(|group| group.members.get(jid) == Some(&RESERVED))
        })
    }

    /// Ends the reservations of the names that have no account. One that remains only takes a place.
    pub async fn release(&self, jids: &[BareJid]) {
        let reserved = Vec::from_iter(jids.iter().filter(|it| self.is_reserved(it)).cloned());
        for domain in BTreeSet::from_iter(reserved.iter().map(BareJid::domain)) {
            let released = async {
                let mut names = self.with_numbers(domain, &reserved).await?;
                names.retain(|(_, number)| *number == RESERVED);
                let names = BTreeMap::from_iter(names);
                self.change(domain, |all| {
                    for group in all.groups.values_mut() {
                        (group.members).retain(|jid, number| names.get(jid) != Some(&*number));
                    }
                    Ok::<_, StoreError>(())
                })
                .await
            };
            if let Err(error) = released.await {
                tracing::debug!(domain, %error, "failed to release names in a group");
            }
        }
    }

    /// Returns the names of one domain, each with the number of its account, or else [`RESERVED`].
    async fn with_numbers(
        &self,
        domain: &str,
        jids: &[BareJid],
    ) -> Result<Vec<(BareJid, AccountNumber)>, StoreError> {
        let mut names = Vec::new();
        for jid in jids {
            if jid.domain() == domain {
                let account = self.store.account(jid).await?;
                names.push((jid.clone(), account.map_or(RESERVED, |it| it.number)));
            }
        }
        Ok(names)
    }

    /// Adds as many members as fit, in their order, and returns the rest.
    async fn add_new(
        &self,
        domain: &str,
        (name, id): (&str, u64),
        members: &[(BareJid, AccountNumber)],
    ) -> Option<Exclusion> {
        if members.is_empty() {
            return None;
        }
        let added = async {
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
                    |count: usize| self.with_members(all, &name, &members[..count], in_domain);
                let error = match with(members.len()) {
                    Ok(changed) => {
                        *all = changed;
                        return Ok(None);
                    }
                    Err(error) => error,
                };
                let counts = Vec::from_iter(1..members.len());
                let fitting = counts.partition_point(|count| with(*count).is_ok());
                if fitting == 0 {
                    return Err(error);
                }
                *all = with(fitting)?;
                Ok(Some((fitting, error)))
            })
            .await
        };
        let added: Result<Option<(usize, GroupError)>, GroupError> = added.await;
        let (added, error) = added.unwrap_or_else(|error| Some((0, error)))?;
        let accounts = Vec::from_iter(members[added..].iter().map(|(jid, _)| jid.clone()));
        tracing::warn!(
            domain, group = name, accounts = accounts.len(), %error,
            "failed to add new accounts to a group"
        );
        Some(Exclusion {
            group: name.to_owned(),
            accounts,
            error,
        })
    }

    /// Returns the groups with further members in one of them, if that exceeds no limit.
    pub(super) fn with_members(
        &self,
        before: &DomainGroups,
        name: &str,
        added: &[(BareJid, AccountNumber)],
        in_domain: u64,
    ) -> Result<DomainGroups, GroupError> {
        let mut all = before.clone();
        let missing = || GroupError::Missing(name.to_owned());
        let members = &mut all.groups.get_mut(name).ok_or_else(missing)?.members;
        for (jid, number) in added {
            // A concurrent request may have created and admitted the account.
            if *number != RESERVED || !members.contains_key(jid) {
                members.insert(jid.clone(), *number);
            }
        }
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
