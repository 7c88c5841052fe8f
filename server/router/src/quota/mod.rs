//! Exact enforcement of the offline queue limit. A message reserves a slot before it is saved, so
//! concurrent messages cannot all claim the last one.

mod tally;

use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::sync::Arc;

use ahash::RandomState;
use meerkat_storage::{AccountNumber, StoreError, StoreFut};
use parking_lot::Mutex;
use tokio::sync::Notify;

pub use tally::{MessageClass, QueueTallies};

/// The reserved slots of each account. An account has an entry only while a slot is requested or
/// held, so the map is bounded by the messages in flight.
#[derive(Default)]
pub struct OfflineQuota {
    /// Locked only for one lookup.
    accounts: Mutex<HashMap<AccountNumber, AccountSlots, RandomState>>,
}

#[derive(Default)]
struct AccountSlots {
    /// Slots of messages that the store does not count yet.
    slots: u64,
    /// Number of requests for a slot in progress.
    requests: u64,
    /// Number of slots released so far. A store count that predates a release is stale.
    released: u64,
    /// Notified when a slot is released.
    changed: Arc<Notify>,
}

/// A message's slot in the queue. Drop it once the message is handled, when the store either counts
/// the message or has not saved it.
pub struct QuotaSlot {
    quota: Arc<OfflineQuota>,
    owner: AccountNumber,
}

/// The result of an attempt to reserve a slot.
enum Outcome {
    Taken,
    /// A slot was released after the store's count was read.
    OutOfDate,
    /// Messages in flight hold all remaining slots.
    Uncertain,
}

/// Keeps an account's entry alive during a request for a slot.
struct SlotRequest<'a> {
    quota: &'a OfflineQuota,
    owner: AccountNumber,
}

impl OfflineQuota {
    /// Reserves a slot, or returns `None` if `limit` messages are already queued. `count` returns
    /// the number in the store.
    ///
    /// If messages in flight hold the last slots, waits until they are handled, because they may
    /// not be saved.
    pub async fn take<'a>(
        self: &Arc<Self>,
        owner: AccountNumber,
        limit: u64,
        count: impl Fn() -> StoreFut<'a, u64>,
    ) -> Result<Option<QuotaSlot>, StoreError> {
        let asking = SlotRequest::new(self, owner);
        loop {
            let (given_back, changed) = asking.observe();
            // Register before reading the count, so that no later release is missed.
            let changed = changed.notified_owned();
            tokio::pin!(changed);
            changed.as_mut().enable();
            let waiting = count().await?;
            if waiting >= limit {
                return Ok(None);
            }
            match asking.take(waiting, limit, given_back) {
                Outcome::Taken => {
                    return Ok(Some(QuotaSlot {
                        quota: self.clone(),
                        owner,
                    }));
                }
                Outcome::OutOfDate => {}
                Outcome::Uncertain => changed.await,
            }
        }
    }

    fn change(&self, owner: AccountNumber, change: impl FnOnce(&mut AccountSlots)) {
        let mut accounts = self.accounts.lock();
        if let Entry::Occupied(mut taken) = accounts.entry(owner) {
            change(taken.get_mut());
            if taken.get().slots == 0 && taken.get().requests == 0 {
                taken.remove();
            }
        }
    }
}

impl<'a> SlotRequest<'a> {
    fn new(places: &'a OfflineQuota, owner: AccountNumber) -> SlotRequest<'a> {
        places.accounts.lock().entry(owner).or_default().requests += 1;
        SlotRequest {
            quota: places,
            owner,
        }
    }

    fn observe(&self) -> (u64, Arc<Notify>) {
        let mut accounts = self.quota.accounts.lock();
        let taken = accounts.entry(self.owner).or_default();
        (taken.released, taken.changed.clone())
    }

    fn take(&self, waiting: u64, limit: u64, given_back: u64) -> Outcome {
        let mut accounts = self.quota.accounts.lock();
        let taken = accounts.entry(self.owner).or_default();
        if taken.released != given_back {
            return Outcome::OutOfDate;
        }
        if waiting + taken.slots >= limit {
            return Outcome::Uncertain;
        }
        taken.slots += 1;
        Outcome::Taken
    }
}

impl Drop for SlotRequest<'_> {
    fn drop(&mut self) {
        self.quota.change(self.owner, |taken| taken.requests -= 1);
    }
}

impl Drop for QuotaSlot {
    fn drop(&mut self) {
        self.quota.change(self.owner, |taken| {
            taken.slots -= 1;
            taken.released += 1;
            taken.changed.notify_waiters();
        });
    }
}
