//! Rosters in the memory store, and subscription changes between two of them.

use std::collections::BTreeMap;

use bytes::Bytes;
use xmpp_core::BareJid;

use super::state::State;
use crate::roster::REMEMBERED_REMOVALS;
use crate::subscription::{Effect, Pair, Party, PartyJid, RosterLocation, Side};
use crate::{
    Roster, RosterChange, RosterItem, RosterLimits, RosterVersion, StoreError, WriteResult,
};

pub struct MemoryRoster {
    version: RosterVersion,
    /// Each item with the version counter of its last push.
    items: BTreeMap<BareJid, (RosterItem, u64)>,
    /// The most recently removed contacts, by the version counter of their removal.
    removed: BTreeMap<u64, BareJid>,
    /// The version counter of the newest removal that was evicted from `removed`.
    forgotten: u64,
}

impl MemoryRoster {
    pub fn new(epoch: u64) -> MemoryRoster {
        let version = RosterVersion { epoch, counter: 0 };
        MemoryRoster {
            version,
            items: BTreeMap::new(),
            removed: BTreeMap::new(),
            forgotten: 0,
        }
    }

    pub fn all(&self) -> Roster {
        Roster {
            version: self.version,
            items: self.items.values().map(|item| item.0.clone()).collect(),
        }
    }

    pub fn since(&self, version: RosterVersion) -> Option<Vec<RosterChange>> {
        let known = version.epoch == self.version.epoch
            && (self.forgotten..=self.version.counter).contains(&version.counter);
        if !known {
            return None;
        }
        let at = |counter| RosterVersion {
            counter,
            ..self.version
        };
        let mut changes = BTreeMap::new();
        for (item, counter) in self
            .items
            .values()
            .filter(|item| item.1 > version.counter && item.0.listed)
        {
            changes.insert(*counter, RosterChange::Put(item.clone(), at(*counter)));
        }
        for (counter, contact) in self.removed.range(version.counter + 1..) {
            changes.insert(
                *counter,
                RosterChange::Removed(contact.clone(), at(*counter)),
            );
        }
        Some(changes.into_values().collect())
    }

    pub fn requests(&self) -> Vec<(BareJid, Bytes)> {
        let items = self.items.values().map(|item| &item.0);
        items
            .filter_map(|item| Some((item.contact.clone(), item.request.clone()?)))
            .collect()
    }

    pub fn has_approved(&self, contact: &BareJid) -> bool {
        let item = self.items.get(contact);
        item.is_some_and(|(item, _)| item.approved || item.subscription.from())
    }

    /// Applies a client's roster set.
    pub fn set(
        &mut self,
        contact: BareJid,
        name: String,
        groups: Vec<String>,
        limit: u32,
    ) -> Result<WriteResult, StoreError> {
        let item = self.items.get(&contact).map(|item| item.0.clone());
        let item = item.unwrap_or_else(|| RosterItem::unlisted(contact));
        self.list(
            RosterItem {
                name,
                groups,
                ..item
            },
            limit,
        )
    }

    /// Sets an item on behalf of an operator.
    pub fn put(&mut self, item: RosterItem, limit: u32) -> Result<WriteResult, StoreError> {
        let request = self
            .items
            .get(&item.contact)
            .and_then(|item| item.0.request.clone());
        self.list(item.normalized(request), limit)
    }

    fn list(&mut self, mut item: RosterItem, limit: u32) -> Result<WriteResult, StoreError> {
        let listed = self
            .items
            .get(&item.contact)
            .is_some_and(|item| item.0.listed);
        if !listed && limit < u32::MAX && self.count(true) >= limit {
            return Err(StoreError::roster_full(limit));
        }
        item.listed = true;
        self.version.counter += 1;
        self.removed.retain(|_, contact| *contact != item.contact);
        self.items
            .insert(item.contact.clone(), (item.clone(), self.version.counter));
        Ok(WriteResult::Item(item, self.version))
    }

    fn count(&self, listed: bool) -> u32 {
        self.items
            .values()
            .filter(|item| item.0.listed == listed)
            .count() as u32
    }

    /// Loads this roster's side of a subscription. Items and requests are counted only if they have
    /// a limit.
    fn side(&self, contact: &BareJid, limits: RosterLimits) -> Side {
        let item = self.items.get(contact).map(|item| item.0.clone());
        let count = |limit, listed| {
            if limit == u32::MAX {
                0
            } else {
                self.count(listed)
            }
        };
        Side::new(
            self.version,
            item,
            count(limits.items, true),
            count(limits.requests, false),
        )
    }

    fn write_back(&mut self, contact: &BareJid, side: Side) {
        if !side.changed {
            return;
        }
        self.version = side.version;
        let before = self.items.remove(contact);
        if let Some(item) = side.item {
            let unpushed = before.map_or(0, |item| item.1);
            let counter = if side.pushed {
                side.version.counter
            } else {
                unpushed
            };
            // An inbound request alone does not restore a removed item.
            if side.pushed {
                self.removed.retain(|_, removed| removed != contact);
            }
            self.items.insert(contact.clone(), (item, counter));
        } else if side.pushed {
            self.removed.insert(side.version.counter, contact.clone());
            if self.removed.len() > REMEMBERED_REMOVALS
                && let Some((counter, _)) = self.removed.pop_first()
            {
                self.forgotten = counter;
            }
        }
    }
}

impl State {
    /// Loads both parties of a subscription.
    pub fn pair(&self, from: PartyJid, to: PartyJid, limits: RosterLimits) -> Pair {
        let party = |own: &PartyJid, contact: &PartyJid| {
            let home = match self.accounts.get(&own.jid) {
                _ if !own.is_local => RosterLocation::Remote,
                None => RosterLocation::Missing,
                Some(record) => RosterLocation::Local(record.roster.side(&contact.jid, limits)),
            };
            Party {
                jid: own.jid.clone(),
                home,
            }
        };
        Pair {
            from: party(&from, &to),
            to: party(&to, &from),
            limits,
        }
    }

    pub fn write_back(&mut self, pair: Pair) {
        let contacts = [pair.to.jid.clone(), pair.from.jid.clone()];
        for (party, contact) in [pair.from, pair.to].into_iter().zip(contacts) {
            if let (RosterLocation::Local(side), Some(record)) =
                (party.home, self.accounts.get_mut(&party.jid))
            {
                record.roster.write_back(&contact, side);
            }
        }
    }

    pub fn remove_roster_item(
        &mut self,
        owner: BareJid,
        contact: BareJid,
        contact_is_local: bool,
    ) -> Result<WriteResult, StoreError> {
        let contact = PartyJid {
            jid: contact,
            is_local: contact_is_local,
        };
        let mut pair = self.pair(PartyJid::new(owner, true), contact, RosterLimits::NONE);
        let effects = pair.remove()?;
        let written = pair.written(effects);
        self.write_back(pair);
        Ok(written)
    }

    /// Cancels the subscriptions of an account that is being deleted.
    pub fn leave_rosters(&mut self, jid: &BareJid) -> Vec<Effect> {
        let contacts = self
            .accounts
            .get(jid)
            .map(|record| record.roster.items.keys().cloned().collect());
        let contacts: Vec<BareJid> = contacts.unwrap_or_default();
        let mut effects = Vec::new();
        for contact in contacts {
            let contact = PartyJid {
                is_local: self.accounts.contains_key(&contact),
                jid: contact,
            };
            let mut pair = self.pair(
                PartyJid::new(jid.clone(), true),
                contact,
                RosterLimits::NONE,
            );
            effects.extend(pair.remove_account());
            self.write_back(pair);
        }
        effects
    }
}
