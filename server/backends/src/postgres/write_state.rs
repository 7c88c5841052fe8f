//! This server's knowledge beside the database: acknowledgements that are not written yet, and how many messages wait
//! for whom.
//!
//! Other servers write to the same database. So a count is a hint, and is asked for anew before long; what
//! waits is never answered from here. The one lock is held for moments.

use std::collections::{BTreeSet, HashMap};
use std::num::NonZeroUsize;
use std::time::Duration;

use lru::LruCache;
use meerkat_storage::{AccountNumber, MessageId};
use parking_lot::Mutex;
use tokio::time::Instant;

/// How many acknowledgements may wait for the database. One more is forgotten: then a message may be given a second
/// time, which is what happens anyway when the database is gone.
const WAITING_ACKS: usize = 65_536;
/// How many owners' counts are remembered, and for how long: what other servers saved shows then.
const COUNTS: NonZeroUsize = NonZeroUsize::new(65_536).unwrap();
const COUNT_FOR: Duration = Duration::from_secs(1);

pub type Pair = (AccountNumber, MessageId);

pub struct WriteState(Mutex<Inner>);

struct Inner {
    acks: HashMap<AccountNumber, BTreeSet<MessageId>, ahash::RandomState>,
    acks_len: usize,
    counts: LruCache<AccountNumber, Count>,
    /// Owners whose messages are being read at this moment.
    readings: HashMap<AccountNumber, Changes, ahash::RandomState>,
}

/// How many waited, without those that were taken, at some moment.
struct Count {
    count: u64,
    until: Instant,
}

/// Changes of an owner's messages while somebody read them.
#[derive(Default)]
struct Changes {
    readers: usize,
    /// Anything that changes a count.
    any: u64,
    /// Takings that the database has, and that are no longer in `acknowledgements`.
    deleted: BTreeSet<MessageId>,
    /// There were more of them.
    is_incomplete: bool,
}

/// A reading of an owner's messages, from before it is asked of the database until after.
pub struct Reading<'a> {
    write_state: &'a WriteState,
    owner: AccountNumber,
    /// `Changes::any`.
    before: u64,
    taken: BTreeSet<MessageId>,
}

impl Default for WriteState {
    fn default() -> WriteState {
        WriteState(Mutex::new(Inner {
            acks: HashMap::default(),
            acks_len: 0,
            counts: LruCache::new(COUNTS),
            readings: HashMap::default(),
        }))
    }
}

impl WriteState {
    /// True when this is the first of what is to be written.
    pub fn take(&self, owner: AccountNumber, id: MessageId) -> bool {
        let mut inner = self.0.lock();
        if inner.acks_len >= WAITING_ACKS {
            return false;
        }
        let first = inner.acks_len == 0;
        let new = inner.acks.entry(owner).or_default().insert(id);
        inner.acks_len += usize::from(new);
        // Whether it waited at all the database knows.
        inner.counts.pop(&owner);
        inner.changed(owner);
        first && new
    }

    /// A message was saved that waits for this owner, if it is `certain` that there is such an owner.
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

    /// The count, where it was read a moment ago.
    pub fn count(&self, owner: AccountNumber) -> Option<u64> {
        let mut inner = self.0.lock();
        let count = inner.counts.get(&owner)?;
        (Instant::now() < count.until).then_some(count.count)
    }

    pub fn begin(&self, owner: AccountNumber) -> Reading<'_> {
        let mut inner = self.0.lock();
        let changes = inner.readings.entry(owner).or_default();
        changes.readers += 1;
        let before = changes.any;
        let taken = inner.acks.get(&owner).cloned().unwrap_or_default();
        Reading {
            write_state: self,
            owner,
            before,
            taken,
        }
    }

    /// Some of the acknowledgements, in an order that all servers have, so that they do not wait for each other
    /// in a circle.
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

    /// The database has these acknowledgements.
    pub fn deleted(&self, pairs: &[Pair]) {
        let mut inner = self.0.lock();
        for (owner, id) in pairs {
            if let Some(changes) = inner.readings.get_mut(owner) {
                changes.any += 1;
                match changes.deleted.len() < WAITING_ACKS {
                    true => _ = changes.deleted.insert(*id),
                    false => changes.is_incomplete = true,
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

    pub fn has_acks(&self) -> bool {
        self.0.lock().acks_len > 0
    }
}

impl Inner {
    fn changed(&mut self, owner: AccountNumber) {
        if let Some(changes) = self.readings.get_mut(&owner) {
            changes.any += 1;
        }
    }
}

impl Reading<'_> {
    /// Messages acknowledged before: the database may say so by the time it is read, or not yet.
    pub fn taken(&self) -> &BTreeSet<MessageId> {
        &self.taken
    }

    /// Messages acknowledged by now, though the database may have learned of it meanwhile. None: that is more than is
    /// known.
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

    /// So many wait, without those that were taken before. False when that is out of date already.
    pub fn learn(self, count: u64) -> bool {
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

impl Drop for Reading<'_> {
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

    fn learn(write_state: &WriteState, count: u64) -> bool {
        write_state.begin(JULIET).learn(count)
    }

    #[tokio::test(start_paused = true)]
    async fn a_count_is_a_hint_for_a_moment() {
        let write_state = WriteState::default();
        assert_eq!(write_state.count(JULIET), None);
        assert!(learn(&write_state, 3));
        write_state.saved(JULIET, true);
        assert_eq!(write_state.count(JULIET), Some(4));
        tokio::time::advance(COUNT_FOR).await;
        assert_eq!(write_state.count(JULIET), None);
        assert!(learn(&write_state, 3));
        write_state.take(JULIET, MessageId(1));
        assert_eq!(write_state.count(JULIET), None);
    }

    #[test]
    fn a_count_read_while_messages_came_is_not_remembered() {
        let write_state = WriteState::default();
        let reading = write_state.begin(JULIET);
        write_state.saved(JULIET, true);
        assert!(!reading.learn(1));
        assert_eq!(write_state.count(JULIET), None);
        assert!(write_state.0.lock().readings.is_empty());
    }

    #[test]
    fn what_is_deleted_while_somebody_reads_is_known_to_be_taken() {
        let write_state = WriteState::default();
        assert!(write_state.take(JULIET, MessageId(1)));
        let reading = write_state.begin(JULIET);
        assert_eq!(reading.taken().len(), 1);
        write_state.take(JULIET, MessageId(2));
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
            "the database knows all of it"
        );
    }

    #[test]
    fn acks_are_bounded() {
        let write_state = WriteState::default();
        for id in 0..WAITING_ACKS as u64 + 1 {
            write_state.take(JULIET, MessageId(id));
        }
        assert_eq!(write_state.acks(usize::MAX).len(), WAITING_ACKS);
    }
}
