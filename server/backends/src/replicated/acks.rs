//! The acknowledgements of this node that are not applied yet. Reads hide their messages.

use std::collections::{BTreeSet, HashMap};

use meerkat_storage::{AccountNumber, MessageId};
use parking_lot::Mutex;
use tokio::sync::Notify;

/// Further acknowledgements are dropped, so their messages may be delivered again.
const MAX_PENDING: usize = 65_536;

type Pair = (AccountNumber, MessageId);

#[derive(Default)]
pub struct PendingAcks {
    state: Mutex<AckSets>,
    /// Notifies the proposer of the first pending acknowledgement.
    pub added: Notify,
}

#[derive(Default)]
struct AckSets {
    by_owner: HashMap<AccountNumber, BTreeSet<MessageId>, ahash::RandomState>,
    len: usize,
}

impl PendingAcks {
    pub fn add(&self, owner: AccountNumber, id: MessageId) {
        let mut state = self.state.lock();
        if state.len < MAX_PENDING && state.by_owner.entry(owner).or_default().insert(id) {
            state.len += 1;
            if state.len == 1 {
                self.added.notify_one();
            }
        }
    }

    pub fn of(&self, owner: AccountNumber) -> BTreeSet<MessageId> {
        let state = self.state.lock();
        state.by_owner.get(&owner).cloned().unwrap_or_default()
    }

    pub fn is_empty(&self) -> bool {
        self.state.lock().len == 0
    }

    /// Returns the acknowledgements for the next batch. They stay pending until `remove`.
    pub fn all(&self) -> Vec<Pair> {
        let state = self.state.lock();
        let by_owner = state.by_owner.iter();
        let pairs = by_owner.flat_map(|(owner, ids)| ids.iter().map(|id| (*owner, *id)));
        pairs.collect()
    }

    pub fn remove(&self, applied: &[Pair]) {
        let mut state = self.state.lock();
        for (owner, id) in applied {
            let Some(ids) = state.by_owner.get_mut(owner) else {
                continue;
            };
            let was_pending = ids.remove(id);
            if ids.is_empty() {
                state.by_owner.remove(owner);
            }
            state.len -= usize::from(was_pending);
        }
    }
}
