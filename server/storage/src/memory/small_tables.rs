//! The small tables in the memory store.

use std::collections::{BTreeSet, HashMap};

use xmpp_core::Jid;

use super::MemoryStore;
use super::state::State;
use crate::refusal::check_key;
use crate::{AccountNumber, SmallTableWrite, SmallTables, StoreError, StoreFut, WriteResult};

/// The contents of the small tables.
#[derive(Default)]
pub struct SmallTableRows {
    blocked: HashMap<AccountNumber, BTreeSet<Jid>>,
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

    /// Deletes the rows of a removed account.
    pub fn remove_all_of(&mut self, owner: AccountNumber) {
        self.blocked.remove(&owner);
    }
}

impl SmallTables for MemoryStore {
    fn blocked(&self, owner: AccountNumber) -> StoreFut<'_, Vec<Jid>> {
        self.read(|state| Ok(state.small_tables.blocked_by(owner)))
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
