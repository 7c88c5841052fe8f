//! The store's in-memory state: the tail, unwritten acknowledgements, and cached offline queue
//! lengths. Its lock is held only briefly.

use std::collections::{BTreeSet, HashMap};
use std::num::NonZeroUsize;

use lru::LruCache;
use meerkat_storage::{AccountNumber, MessageId};

use super::packed::Pair;
use super::unindexed_tail::{AckedIn, Bulk, Row, UnindexedTail};

/// The maximum number of unwritten acknowledgements of each kind. Further ones are dropped, so
/// their messages may be delivered again, as happens anyway when the disk fails.
const MAX_PENDING_ACKS: usize = 65_536;
/// The number of cached counts.
const COUNTS: NonZeroUsize = NonZeroUsize::new(65_536).unwrap();

pub struct WriteState {
    tail: UnindexedTail,
    /// Acknowledgements of indexed messages, whose entries are to be deleted.
    acks: HashMap<AccountNumber, BTreeSet<MessageId>, ahash::RandomState>,
    acks_len: usize,
    /// Acknowledgements of messages in the tail. They are written as a note, so that a restart does
    /// not redeliver the messages.
    notes: Vec<Pair>,
    /// The number of each owner's entries in `waiting`, including those in `acks`.
    counts: LruCache<AccountNumber, u64>,
    /// Increases whenever entries are created or deleted, which invalidates a concurrent count.
    changes: u64,
    /// Some of `acks` are being deleted, so a count may or may not include them.
    deleting: bool,
}

/// The parts of the database to read for an owner's offline messages.
pub struct Sources {
    /// Entries are valid up to this id.
    pub indexed: MessageId,
    /// The entries acknowledged before the read. The database may or may not reflect them yet.
    pub acknowledged: BTreeSet<MessageId>,
    pub tail: Vec<MessageId>,
    /// The owner is known to have no entries, so only the tail needs to be read.
    pub has_no_entries: bool,
    /// The value to pass to `cache_count`.
    pub state: u64,
}

#[derive(Debug, PartialEq, Eq)]
pub enum WaitingCount {
    Known(u64),
    /// The caller must count the owner's entries up to `up_to`, and pass the result with `state` to
    /// `cache_count`.
    CountFirst {
        state: u64,
        up_to: MessageId,
    },
}

#[derive(Debug, PartialEq, Eq)]
pub enum Counted {
    Exactly(u64),
    /// The entries changed while they were counted.
    Approximately(u64),
}

impl WriteState {
    pub fn new(tail: UnindexedTail) -> WriteState {
        // Resized after creation, so that the hash table is not allocated up front.
        let mut counts = LruCache::unbounded();
        counts.resize(COUNTS);
        WriteState {
            tail,
            acks: HashMap::default(),
            acks_len: 0,
            notes: Vec::new(),
            counts,
            changes: 0,
            deleting: false,
        }
    }

    /// Records a committed message.
    pub fn saved(&mut self, row: Row) {
        self.tail.push(row);
    }

    /// Queues an acknowledgement. Returns true if no others were waiting to be written.
    pub fn take(&mut self, owner: AccountNumber, id: MessageId) -> bool {
        let first = !self.has_acks_or_notes();
        match self.tail.acknowledge(owner, id) {
            AckedIn::Tail if self.notes.len() < MAX_PENDING_ACKS => self.notes.push((owner, id)),
            AckedIn::Entries if self.acks_len < MAX_PENDING_ACKS => {
                self.acknowledge_entry(owner, id)
            }
            AckedIn::Tail | AckedIn::Entries | AckedIn::Nowhere => return false,
        }
        first
    }

    /// Applies an acknowledgement of a replicated entry, which is already in a note. It is never
    /// dropped, because the copies would then differ.
    pub fn take_noted(&mut self, owner: AccountNumber, id: MessageId) {
        if self.tail.acknowledge(owner, id) == AckedIn::Entries {
            self.acknowledge_entry(owner, id);
        }
    }

    fn acknowledge_entry(&mut self, owner: AccountNumber, id: MessageId) {
        let new = self.acks.entry(owner).or_default().insert(id);
        self.acks_len += usize::from(new);
    }

    /// Returns whether a message that was read from the database is still pending for the owner.
    pub fn is_pending(&self, owner: AccountNumber, id: MessageId) -> bool {
        if id > self.tail.indexed() {
            return self.tail.is_pending(owner, id);
        }
        !self.acks.get(&owner).is_some_and(|ids| ids.contains(&id))
    }

    pub fn waiting(&self, owner: AccountNumber, after: MessageId, limit: usize) -> Sources {
        let (indexed, tail) = self.tail.waiting(owner, after, limit);
        Sources {
            indexed,
            acknowledged: self.acks.get(&owner).cloned().unwrap_or_default(),
            tail,
            has_no_entries: self.counts.peek(&owner) == Some(&0),
            state: self.changes,
        }
    }

    /// Returns the length of the owner's offline queue, if it is cached.
    pub fn count_waiting(&mut self, owner: AccountNumber) -> WaitingCount {
        match self.counts.get(&owner).copied() {
            Some(entries) => WaitingCount::Known(self.add_up(owner, entries)),
            None => WaitingCount::CountFirst {
                state: self.changes,
                up_to: self.tail.indexed(),
            },
        }
    }

    /// Caches the number of the owner's entries, unless they have changed since `state`.
    pub fn cache_count(&mut self, owner: AccountNumber, entries: u64, state: u64) -> Counted {
        if state != self.changes || self.deleting {
            return Counted::Approximately(self.add_up(owner, entries));
        }
        self.counts.put(owner, entries);
        Counted::Exactly(self.add_up(owner, entries))
    }

    fn add_up(&self, owner: AccountNumber, entries: u64) -> u64 {
        let taken = self.acks.get(&owner).map_or(0, BTreeSet::len) as u64;
        entries.saturating_sub(taken) + self.tail.count_waiting(owner) as u64
    }

    pub fn remove_owner(&mut self, owner: AccountNumber) {
        self.tail.remove_owner(owner);
        self.acks_len -= self.acks.remove(&owner).map_or(0, |ids| ids.len());
        self.counts.pop(&owner);
        self.changes += 1;
    }

    /// Takes the notes for the next commit. Notes for messages that have been indexed meanwhile are
    /// dropped.
    pub fn notes(&mut self, limit: usize) -> Vec<Pair> {
        let indexed = self.tail.indexed();
        self.notes.retain(|(_, id)| *id > indexed);
        self.notes.drain(..self.notes.len().min(limit)).collect()
    }

    /// Re-queues notes after a failed commit.
    pub fn requeue_notes(&mut self, notes: Vec<Pair>) {
        self.notes.splice(..0, notes);
        self.notes.truncate(MAX_PENDING_ACKS);
    }

    /// Returns a sorted batch of entries to delete. The caller must report the outcome to
    /// `deleted`.
    pub fn acks(&mut self, limit: usize) -> Vec<Pair> {
        let pairs = self
            .acks
            .iter()
            .flat_map(|(owner, ids)| ids.iter().map(|id| (*owner, *id)));
        let mut pairs: Vec<Pair> = pairs.take(limit).collect();
        pairs.sort_unstable();
        self.deleting = !pairs.is_empty();
        pairs
    }

    /// Marks the acknowledgements `pairs` as written. `deleted` lists those whose entries existed.
    pub fn deleted(&mut self, pairs: &[Pair], deleted: &[Pair]) {
        for (owner, id) in pairs {
            let Some(ids) = self.acks.get_mut(owner) else {
                continue;
            };
            self.acks_len -= usize::from(ids.remove(id));
            if ids.is_empty() {
                self.acks.remove(owner);
            }
        }
        for (owner, _) in deleted {
            if let Some(count) = self.counts.peek_mut(owner) {
                *count = count.saturating_sub(1);
            }
        }
        self.deleting = false;
        self.changes += 1;
    }

    /// Records that the bulk's entries are in the database, and are authoritative from here on.
    pub fn indexed(&mut self, bulk: &Bulk) {
        for entry in &bulk.waiting {
            if let Some(count) = self.counts.peek_mut(&entry.owner) {
                *count += 1;
            }
        }
        for (owner, id) in self.tail.advance(bulk.end) {
            self.acknowledge_entry(owner, id);
        }
        self.changes += 1;
    }

    pub fn tail(&mut self) -> &mut UnindexedTail {
        &mut self.tail
    }

    pub fn has_acks(&self) -> bool {
        self.acks_len > 0
    }

    pub fn has_notes(&self) -> bool {
        !self.notes.is_empty()
    }

    pub fn has_acks_or_notes(&self) -> bool {
        self.has_acks() || self.has_notes()
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use meerkat_storage::Owner;

    use super::*;

    const JULIET: AccountNumber = AccountNumber(2);

    fn with_messages(count: u64) -> WriteState {
        let mut write_state = WriteState::new(UnindexedTail::new(MessageId(0)));
        for id in 1..=count {
            let owners = [Owner::queued(JULIET)].into_iter().collect();
            write_state.saved(Row {
                id: MessageId(id),
                bytes: 100,
                owners,
            });
        }
        write_state
    }

    fn count(write_state: &mut WriteState) -> Option<u64> {
        match write_state.count_waiting(JULIET) {
            WaitingCount::Known(count) => Some(count),
            WaitingCount::CountFirst { .. } => None,
        }
    }

    fn state_to_count_in(write_state: &mut WriteState) -> u64 {
        match write_state.count_waiting(JULIET) {
            WaitingCount::CountFirst { state, .. } => state,
            known => panic!("{known:?}"),
        }
    }

    #[test]
    fn count_stays_correct_through_saving_indexing_and_acknowledging() {
        let mut write_state = with_messages(4);
        let state = state_to_count_in(&mut write_state);
        assert_eq!(
            write_state.cache_count(JULIET, 0, state),
            Counted::Exactly(4)
        );
        write_state.take(JULIET, MessageId(1));
        assert_eq!(count(&mut write_state), Some(3));
        let bulk = write_state.tail().read_bulk(3);
        write_state.take(JULIET, MessageId(2));
        write_state.indexed(&bulk);
        assert_eq!(count(&mut write_state), Some(2));
        write_state.take(JULIET, MessageId(3));
        assert_eq!(count(&mut write_state), Some(1));
        let acks = write_state.acks(10);
        assert_eq!(acks, [(JULIET, MessageId(2)), (JULIET, MessageId(3))]);
        write_state.deleted(&acks, &acks);
        assert_eq!(
            (count(&mut write_state), write_state.acks_len),
            (Some(1), 0)
        );
    }

    #[test]
    fn ack_without_an_entry_does_not_change_the_count() {
        let mut write_state = with_messages(2);
        let bulk = write_state.tail().read_bulk(2);
        write_state.indexed(&bulk);
        let state = state_to_count_in(&mut write_state);
        assert_eq!(
            write_state.cache_count(JULIET, 2, state),
            Counted::Exactly(2)
        );
        let pairs = [
            (JULIET, MessageId(1)),
            (JULIET, MessageId(1)),
            (AccountNumber(9), MessageId(2)),
        ];
        for (owner, id) in pairs {
            write_state.take(owner, id);
        }
        let acks = write_state.acks(10);
        assert_eq!(acks.len(), 2);
        write_state.deleted(&acks, &[(JULIET, MessageId(1))]);
        // Acknowledged a second time, after it was deleted.
        write_state.take(JULIET, MessageId(1));
        let again = write_state.acks(10);
        write_state.deleted(&again, &[]);
        assert_eq!(count(&mut write_state), Some(1));
    }

    #[test]
    fn count_read_while_entries_change_is_not_cached() {
        let mut write_state = with_messages(2);
        let state = state_to_count_in(&mut write_state);
        let bulk = write_state.tail().read_bulk(2);
        write_state.indexed(&bulk);
        assert_matches!(
            write_state.cache_count(JULIET, 0, state),
            Counted::Approximately(_)
        );
        assert_eq!(count(&mut write_state), None);
    }

    #[test]
    fn count_read_while_acks_are_written_is_not_cached() {
        let mut write_state = with_messages(4);
        let bulk = write_state.tail().read_bulk(4);
        write_state.indexed(&bulk);
        write_state.take(JULIET, MessageId(1));
        let acks = write_state.acks(10);
        // The database already has one entry fewer, but the in-memory state does not reflect that
        // yet.
        let state = state_to_count_in(&mut write_state);
        assert_matches!(
            write_state.cache_count(JULIET, 3, state),
            Counted::Approximately(_)
        );
        write_state.deleted(&acks, &acks);
        let state = state_to_count_in(&mut write_state);
        assert_eq!(
            write_state.cache_count(JULIET, 3, state),
            Counted::Exactly(3)
        );
        assert_eq!(count(&mut write_state), Some(3));
    }

    #[test]
    fn acks_are_bounded() {
        let mut write_state = WriteState::new(UnindexedTail::new(MessageId(1 << 40)));
        for id in 0..MAX_PENDING_ACKS as u64 {
            write_state.take(JULIET, MessageId(id));
        }
        write_state.take(JULIET, MessageId(1 << 39));
        assert!(!write_state.is_pending(JULIET, MessageId(0)));
        assert!(write_state.is_pending(JULIET, MessageId(1 << 39)));
    }

    #[test]
    fn notes_for_indexed_messages_are_dropped() {
        let mut write_state = with_messages(3);
        let bulk = write_state.tail().read_bulk(2);
        write_state.take(JULIET, MessageId(1));
        write_state.take(JULIET, MessageId(3));
        write_state.indexed(&bulk);
        assert_eq!(write_state.notes(10), [(JULIET, MessageId(3))]);
        assert!(!write_state.has_notes());
    }
}
