//! The small tables in the memory store.

use std::collections::{BTreeSet, HashMap};

use bytes::Bytes;
use meerkat_base::time::Millis;
use xmpp_core::Jid;

use super::MemoryStore;
use super::state::State;
use crate::idempotency::{KeyHash, NewKey};
use crate::refusal::check_key;
use crate::{AccountNumber, SmallTableWrite, SmallTables, StoreError, StoreFut, WriteResult};

/// The contents of the small tables.
#[derive(Default)]
pub struct SmallTableRows {
    blocked: HashMap<AccountNumber, BTreeSet<Jid>>,
    keys: HashMap<KeyHash, (Millis, Bytes)>,
}

impl SmallTableRows {
    /// Returns an account's block list, ordered by JID.
    pub fn blocked_by(&self, owner: AccountNumber) -> Vec<Jid> {
        self.blocked
            .get(&owner)
            .into_iter()
            .flatten()
            .cloned()
            .collect()
    }

    /// Fails if any of the keys is stored or repeated.
    pub fn check_unused(&self, keys: &[NewKey]) -> Result<(), StoreError> {
        let mut seen = BTreeSet::new();
        let mut used: Vec<KeyHash> = keys.iter().map(|key| key.hash).collect();
        used.retain(|hash| self.keys.contains_key(hash) || !seen.insert(*hash));
        if used.is_empty() {
            return Ok(());
        }
        Err(StoreError::KeysUsed(used))
    }

    /// Stores keys that have passed [`Self::check_unused`].
    pub fn add_keys(&mut self, keys: Vec<NewKey>) {
        let rows = keys
            .into_iter()
            .map(|key| (key.hash, (key.expires, key.value)));
        self.keys.extend(rows);
    }

    /// Deletes the rows of a removed account.
    pub fn remove_all_of(&mut self, owner: AccountNumber) {
        self.blocked.remove(&owner);
    }
}

impl SmallTables for MemoryStore {
    fn blocked(&self, owner: AccountNumber) -> StoreFut<'_, Vec<Jid>> {
        self.read(|state| Ok(state.small_tables.blocked_by(owner)))
    }

    fn idempotency_key(&self, hash: KeyHash) -> StoreFut<'_, Option<Bytes>> {
        self.read(|state| Ok(state.small_tables.keys.get(&hash).map(|row| row.1.clone())))
    }
}

impl State {
    pub(super) fn write_small_table(
        &mut self,
        write: SmallTableWrite,
    ) -> Result<WriteResult, StoreError> {
        match write {
            SmallTableWrite::Block { owner, jids, limit } => {
                block(self.block_list(owner)?, jids, limit)
            }
            SmallTableWrite::Unblock { owner, jids } => {
                Ok(WriteResult::Jids(unblock(self.block_list(owner)?, &jids)))
            }
            SmallTableWrite::SwapKey {
                hash,
                expected,
                value,
                expires,
            } => {
                let keys = &mut self.small_tables.keys;
                if keys.get(&hash).map(|row| &row.1) != expected.as_ref() {
                    return Err(StoreError::KeysUsed(vec![hash]));
                }
                let expires = keys.remove(&hash).map_or(expires, |row| row.0);
                keys.extend(value.map(|value| (hash, (expires, value))));
                Ok(WriteResult::Done)
            }
            SmallTableWrite::ExpireKeys { before, limit } => {
                let expired = self.small_tables.keys.extract_if(|_, row| row.0 < before);
                Ok(WriteResult::Dropped(
                    expired.take(limit as usize).count() as u64
                ))
            }
        }
    }

    fn block_list(&mut self, owner: AccountNumber) -> Result<&mut BTreeSet<Jid>, StoreError> {
        self.owner(owner)?;
        Ok(self.small_tables.blocked.entry(owner).or_default())
    }
}

fn block(
    list: &mut BTreeSet<Jid>,
    mut jids: Vec<Jid>,
    limit: u32,
) -> Result<WriteResult, StoreError> {
    let mut blocked = list.clone();
    jids.retain(|jid| blocked.insert(jid.clone()));
    if blocked.len() > limit as usize {
        return Err(StoreError::block_list_full(limit));
    }
    jids.iter().try_for_each(|jid| check_key(jid.as_str()))?;
    *list = blocked;
    Ok(WriteResult::Jids(jids))
}

fn unblock(list: &mut BTreeSet<Jid>, jids: &[Jid]) -> Vec<Jid> {
    if jids.is_empty() {
        return std::mem::take(list).into_iter().collect();
    }
    jids.iter().filter_map(|jid| list.take(jid)).collect()
}
