//! The contacts and rooms that a domain's groups give to each account.

use std::collections::{BTreeMap, BTreeSet};

use meerkat_router::Router;
use meerkat_services::accounts::Outsider;
use meerkat_services::groups::{AppliedGroups, DomainGroups, Groups, Members, RESERVED};
use meerkat_storage::{AccountNumber, StoreError};
use xmpp_core::BareJid;

/// One revision of a domain's groups, with the members of those that include everyone.
pub struct Plan {
    pub groups: DomainGroups,
    pub target: AppliedGroups,
    /// All accounts of the domain but departed ones and outsiders. `None` if no account gets them as
    /// contacts, or if the domain has outgrown `modules.groups.contacts`.
    everyone: Option<Members>,
}

/// Contacts, each with the number of its account and with its roster groups.
pub type WantedContacts<'a> = BTreeMap<BareJid, (AccountNumber, BTreeSet<&'a str>)>;
/// Rooms, each with its number and with the name of its group.
pub type WantedRooms<'a> = BTreeMap<&'a BareJid, (AccountNumber, &'a str)>;

impl Plan {
    /// Reads the store, because a cached revision may list an account that has been deleted.
    pub async fn read(service: &Groups, domain: &str, router: &Router) -> Result<Plan, StoreError> {
        let groups = service.read(domain).await?;
        let target = service.target(&groups);
        let mut everyone = None;
        if groups.links_everyone() {
            let most = target.contacts as usize + 1;
            let limit = most + groups.departed.len() + 1;
            let mut accounts = router.store().accounts(domain, None, limit).await?;
            accounts.retain(|it| !groups.has_departed(&it.jid, it.number));
            if accounts.len() <= most {
                let mut members = Members::new();
                for account in accounts {
                    if Outsider::of(router, &account).await?.is_none() {
                        members.insert(account.jid, account.number);
                    }
                }
                everyone = Some(members);
            }
        }
        Ok(Plan {
            groups,
            target,
            everyone,
        })
    }

    /// Returns whether a new or deleted account changes the contacts of others.
    pub fn lists_everyone(&self) -> bool {
        self.everyone.is_some()
    }

    /// Returns the groups from which an account gets contacts and rooms.
    pub async fn groups_of(
        &self,
        jid: &BareJid,
        number: AccountNumber,
        router: &Router,
    ) -> Result<BTreeSet<&str>, StoreError> {
        if self.groups.has_departed(jid, number) {
            return Ok(BTreeSet::new());
        }
        let mut own = Vec::from_iter(self.groups.of_member(jid, number));
        if own.iter().any(|(_, it)| it.everyone) && Outsider::named(router, jid).await?.is_some() {
            own.retain(|(_, group)| !group.everyone);
        }
        Ok(own.into_iter().map(|(name, _)| name).collect())
    }

    /// Returns the contacts of a member of the groups `own`. In a domain that has outgrown the limit,
    /// a group of everyone adds no contacts, and keeps the `present` ones.
    pub fn contacts_of(
        &self,
        jid: &BareJid,
        own: &BTreeSet<&str>,
        present: &Members,
    ) -> WantedContacts<'_> {
        let mut contacts = WantedContacts::new();
        for source in self.groups.contact_sources(own) {
            let members = if source.group.everyone {
                self.everyone.as_ref().unwrap_or(present)
            } else {
                &source.group.members
            };
            for (member, number) in members {
                if member == jid || *number == RESERVED || self.groups.has_departed(member, *number)
                {
                    continue;
                }
                let entry = contacts.entry(member.clone());
                let (_, labels) = entry.or_insert((*number, BTreeSet::new()));
                labels.extend(source.label);
            }
        }
        contacts
    }

    pub fn rooms_of(&self, own: &BTreeSet<&str>) -> WantedRooms<'_> {
        let all = self.groups.groups.iter();
        let own = all.filter(|(name, _)| own.contains(name.as_str()));
        own.filter_map(|(name, group)| {
            let room = group.room.as_ref().filter(|room| !room.destroyed)?;
            Some((&room.jid, (room.number, name.as_str())))
        })
        .collect()
    }
}
