//! This node's in-memory state of the offline queues: unwritten acknowledgements, and cached queue
//! lengths.
//!
//! Other nodes write to the same database, so a count is only a hint and expires quickly. The
//! queued messages themselves are never served from here. The lock is held only briefly.

use std::collections::{BTreeSet, HashMap};
use std::num::NonZeroUsize;
use std::time::Duration;

use lru::LruCache;
use meerkat_storage::{AccountNumber, MessageId};
use parking_lot::Mutex;
use tokio::time::Instant;

/// The maximum number of unwritten acknowledgements. Further ones are dropped, so their messages
/// may be delivered again, as happens anyway when the database is unavailable.
const MAX_PENDING_ACKS: usize = 65_536;
/// The number of cached counts, and their lifetime. Messages that other nodes saved are counted
/// after it expires.
const COUNTS: NonZeroUsize = NonZeroUsize::new(65_536).unwrap();
const COUNT_FOR: Duration = Duration::from_secs(1);
/// The number of groups of owners whose last change is recorded.
const STRIPES: usize = 1024;

pub type Pair = (AccountNumber, MessageId);

pub struct WriteState(Mutex<Inner>);

struct Inner {
    acks: HashMap<AccountNumber, BTreeSet<MessageId>, ahash::RandomState>,
    acks_len: usize,
    /// When `acks` was last empty.
    acks_since: Option<Instant>,
    counts: LruCache<AccountNumber, Count>,
    /// The owners whose queues are currently being read.
    readings: HashMap<AccountNumber, Changes, ahash::RandomState>,
    /// The number of changes to all queues, and its value at the last change in each stripe. They
    /// validate a count whose owner was not known before the read.
    changes: u64,
    last_changes: Box<[u64]>,
}

/// A cached queue length, excluding acknowledged messages.
struct Count {
    count: u64,
    until: Instant,
}

/// The changes to an owner's queue during a read.
#[derive(Default)]
struct Changes {
    readers: usize,
    /// Incremented by everything that changes the count.
    any: u64,
    /// Acknowledgements that were written to the database, and removed from `acks`.
    deleted: BTreeSet<MessageId>,
    /// `deleted` has overflowed.
    is_incomplete: bool,
}

/// A guard that spans a database read of an owner's queue.
pub struct QueueRead<'a> {
    write_state: &'a WriteState,
    owner: AccountNumber,
    /// The value of `Changes::any` at the start.
    before: u64,
    acknowledged: BTreeSet<MessageId>,
}

impl Default for WriteState {
    fn default() -> WriteState {
        WriteState(Mutex::new(Inner {
            acks: HashMap::default(),
            acks_len: 0,
            acks_since: None,
            counts: LruCache::new(COUNTS),
            readings: HashMap::default(),
            changes: 0,
            last_changes: vec![0; STRIPES].into(),
        }))
    }
}

impl WriteState {
    /// Queues an acknowledgement. Returns true if no others were waiting to be written.
    pub fn acknowledge(&self, owner: AccountNumber, id: MessageId) -> bool {
        let mut inner = self.0.lock();
        if inner.acks_len >= MAX_PENDING_ACKS {
            return false;
        }
        let first = inner.acks_len == 0;
        if first {
            inner.acks_since = Some(Instant::now());
        }
        let new = inner.acks.entry(owner).or_default().insert(id);
        inner.acks_len += usize::from(new);
        // Only the database can determine whether the message was in the queue at all.
        inner.counts.pop(&owner);
        inner.changed(owner);
        first && new
    }

    /// Counts a new message in the owner's queue. Unless the owner is `certain` to exist,
    /// invalidates the count instead.
    pub fn saved(&self, owner: AccountNumber, certain: bool) {
        let mut inner = self.0.lock();
        match inner.counts.peek_mut(&owner) {
            Some(count) if certain => count.count += 1,
            Some(_) => drop(inner.counts.pop(&owner)),
            None => {}
        }
        inner.changed(owner);
    }

    pub fn remove_owner(&self, owner: AccountNumber) {
        let mut inner = self.0.lock();
        inner.acks_len -= inner.acks.remove(&owner).map_or(0, |ids| ids.len());
        inner.counts.pop(&owner);
        inner.changed(owner);
    }

    /// Returns the cached count, unless it has expired.
    pub fn count(&self, owner: AccountNumber) -> Option<u64> {
        let mut inner = self.0.lock();
        let count = inner.counts.get(&owner)?;
        (Instant::now() < count.until).then_some(count.count)
    }

    /// Returns the value to pass to `offer_count` for a read that starts now.
    pub fn changes(&self) -> u64 {
        self.0.lock().changes
    }

    /// Caches the number of the owner's entries in the database, unless this node may have changed
    /// the queue since `before`, or has acknowledgements that the number does not reflect.
    pub fn offer_count(&self, owner: AccountNumber, count: u64, before: u64) {
        let mut inner = self.0.lock();
        if inner.last_changes[stripe(owner)] <= before && !inner.acks.contains_key(&owner) {
            let until = Instant::now() + COUNT_FOR;
            inner.counts.put(owner, Count { count, until });
        }
    }

    pub fn begin(&self, owner: AccountNumber) -> QueueRead<'_> {
        let mut inner = self.0.lock();
        let changes = inner.readings.entry(owner).or_default();
        changes.readers += 1;
        let before = changes.any;
        let taken = inner.acks.get(&owner).cloned().unwrap_or_default();
        QueueRead {
            write_state: self,
            owner,
            before,
            acknowledged: taken,
        }
    }

    /// Returns up to `limit` acknowledgements. They are sorted, so that all nodes lock rows in the
    /// same order and do not deadlock.
    pub fn acks(&self, limit: usize) -> Vec<Pair> {
        let inner = self.0.lock();
        let pairs = inner
            .acks
            .iter()
            .flat_map(|(owner, ids)| ids.iter().map(|id| (*owner, *id)));
        let mut pairs: Vec<Pair> = pairs.take(limit).collect();
        pairs.sort_unstable();
        pairs
    }

    /// Removes acknowledgements that were written to the database.
    pub fn deleted(&self, pairs: &[Pair]) {
        let mut inner = self.0.lock();
        for (owner, id) in pairs {
            inner.changed(*owner);
            if let Some(changes) = inner.readings.get_mut(owner) {
                if changes.deleted.len() < MAX_PENDING_ACKS {
                    _ = changes.deleted.insert(*id)
                } else {
                    changes.is_incomplete = true
                }
            }
            let Some(ids) = inner.acks.get_mut(owner) else {
                continue;
            };
            let removed = ids.remove(id);
            if ids.is_empty() {
                inner.acks.remove(owner);
            }
            inner.acks_len -= usize::from(removed);
        }
    }

    pub fn count_acks(&self) -> usize {
        self.0.lock().acks_len
    }

    /// Returns the time since which acknowledgements have been waiting, if any are.
    pub fn acks_since(&self) -> Option<Instant> {
        let inner = self.0.lock();
        inner.acks_since.filter(|_| inner.acks_len > 0)
    }

    pub fn has_acks(&self) -> bool {
        self.count_acks() > 0
    }
}

impl Inner {
    fn changed(&mut self, owner: AccountNumber) {
        self.changes += 1;
        self.last_changes[stripe(owner)] = self.changes;
        if let Some(changes) = self.readings.get_mut(&owner) {
            changes.any += 1;
        }
    }
}

/// Account numbers come from the clock, so their low bits are not uniform.
fn stripe(owner: AccountNumber) -> usize {
    (owner.0.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 32) as usize % STRIPES
}

impl QueueRead<'_> {
    /// Returns the messages acknowledged before the read began. The database may or may not reflect
    /// them yet.
    pub fn acknowledged(&self) -> &BTreeSet<MessageId> {
        &self.acknowledged
    }

    /// Returns the messages acknowledged so far, including those written to the database during the
    /// read. Returns `None` if there were too many to track.
    pub fn end(self) -> Option<BTreeSet<MessageId>> {
        let inner = self.write_state.0.lock();
        let mut taken = inner.acks.get(&self.owner).cloned().unwrap_or_default();
        if let Some(now) = inner.readings.get(&self.owner) {
            taken.extend(&now.deleted);
            if now.is_incomplete {
                return None;
            }
        }
        Some(taken)
    }

    /// Caches `count`, which excludes the messages acknowledged before the read. Returns false if
    /// it is already out of date.
    pub fn cache_count(self, count: u64) -> bool {
        let mut inner = self.write_state.0.lock();
        let current = inner
            .readings
            .get(&self.owner)
            .is_some_and(|now| now.any == self.before);
        if current {
            inner.counts.put(
                self.owner,
                Count {
                    count,
                    until: Instant::now() + COUNT_FOR,
                },
            );
        }
        current
    }
}

impl Drop for QueueRead<'_> {
    fn drop(&mut self) {
        let mut inner = self.write_state.0.lock();
        if let Some(changes) = inner.readings.get_mut(&self.owner) {
            changes.readers -= 1;
            if changes.readers == 0 {
                inner.readings.remove(&self.owner);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const JULIET: AccountNumber = AccountNumber(2);

    #[test]
    fn offered_count_is_dropped_if_the_queue_has_changed() {
        let write_state = WriteState::default();
        let before = write_state.changes();
        write_state.saved(JULIET, true);
        write_state.offer_count(JULIET, 0, before);
        assert_eq!(write_state.count(JULIET), None);

        write_state.acknowledge(JULIET, MessageId(1));
        let before = write_state.changes();
        write_state.offer_count(JULIET, 1, before);
        write_state.deleted(&[(JULIET, MessageId(1))]);
        write_state.offer_count(JULIET, 1, before);
        assert_eq!(write_state.count(JULIET), None);

        write_state.offer_count(JULIET, 0, write_state.changes());
        assert_eq!(write_state.count(JULIET), Some(0));
    }

    fn learn(write_state: &WriteState, count: u64) -> bool {
        write_state.begin(JULIET).cache_count(count)
    }

    #[tokio::test(start_paused = true)]
    async fn cached_count_expires_and_is_invalidated_by_acks() {
        let write_state = WriteState::default();
        assert_eq!(write_state.count(JULIET), None);
        assert!(learn(&write_state, 3));
        write_state.saved(JULIET, true);
        assert_eq!(write_state.count(JULIET), Some(4));
        tokio::time::advance(COUNT_FOR).await;
        assert_eq!(write_state.count(JULIET), None);
        assert!(learn(&write_state, 3));
        write_state.acknowledge(JULIET, MessageId(1));
        assert_eq!(write_state.count(JULIET), None);
    }

    #[test]
    fn count_read_during_a_save_is_not_cached() {
        let write_state = WriteState::default();
        let reading = write_state.begin(JULIET);
        write_state.saved(JULIET, true);
        assert!(!reading.cache_count(1));
        assert_eq!(write_state.count(JULIET), None);
        assert!(write_state.0.lock().readings.is_empty());
    }

    #[test]
    fn acks_written_during_a_read_are_still_reported() {
        let write_state = WriteState::default();
        assert!(write_state.acknowledge(JULIET, MessageId(1)));
        let reading = write_state.begin(JULIET);
        assert_eq!(reading.acknowledged().len(), 1);
        write_state.acknowledge(JULIET, MessageId(2));
        assert_eq!(
            reading.end(),
            Some(BTreeSet::from([MessageId(1), MessageId(2)]))
        );

        let reading = write_state.begin(JULIET);
        let pairs = write_state.acks(10);
        write_state.deleted(&pairs);
        assert_eq!(
            reading.end(),
            Some(BTreeSet::from([MessageId(1), MessageId(2)]))
        );
        assert!(!write_state.has_acks());
        assert_eq!(
            write_state.begin(JULIET).end(),
            Some(BTreeSet::new()),
            "all acknowledgements are written"
        );
    }

    #[test]
    fn acks_are_bounded() {
        let write_state = WriteState::default();
        for id in 0..MAX_PENDING_ACKS as u64 + 1 {
            write_state.acknowledge(JULIET, MessageId(id));
        }
        assert_eq!(write_state.acks(usize::MAX).len(), MAX_PENDING_ACKS);
    }
}
