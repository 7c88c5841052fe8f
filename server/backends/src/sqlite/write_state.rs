//! The store's knowledge without its file: the tail, acknowledgements that are not written yet, and how many messages
//! wait for whom. The one lock over it is held for moments.

use std::collections::{BTreeSet, HashMap};
use std::num::NonZeroUsize;

use lru::LruCache;
use meerkat_storage::archive::Filter;
use meerkat_storage::{AccountNumber, MessageId};

use super::packed::Pair;
use super::unindexed_tail::{AckedIn, Bulk, Row, UnindexedTail};

/// How many acknowledgements may wait for the disk, of each kind. One more is forgotten: then a message may be
/// given a second time, which is what happens anyway when the disk is gone.
const WAITING_ACKS: usize = 65_536;
/// How many owners' counts are remembered.
const COUNTS: NonZeroUsize = NonZeroUsize::new(65_536).unwrap();

pub struct WriteState {
    tail: UnindexedTail,
    /// Taken of what is indexed: these entries are to be deleted.
    acks: HashMap<AccountNumber, BTreeSet<MessageId>, ahash::RandomState>,
    acks_len: usize,
    /// Taken of the tail, for the note that keeps a restart from repeating them.
    notes: Vec<Pair>,
    /// How many entries an owner has in `waiting`, those of `acknowledgements` included.
    counts: LruCache<AccountNumber, u64>,
    /// Increases whenever entries are made or deleted: a count read meanwhile is of no use.
    changes: u64,
    /// Some of `acknowledgements` are being deleted: a count may have them still, or not any more.
    deleting: bool,
}

/// The part of the file that is to be read for an owner's waiting messages.
pub struct Sources {
    /// Entries count up to here.
    pub indexed: MessageId,
    /// Entries that were taken before; the file may say so by the time it is read, or not yet.
    pub taken: BTreeSet<MessageId>,
    pub tail: Vec<MessageId>,
}

#[derive(Debug, PartialEq, Eq)]
pub enum WaitingCount {
    Known(u64),
    /// The owner's entries in the file are to be counted first, up to this id, and learnt with this state.
    CountFirst {
        state: u64,
        up_to: MessageId,
    },
}

#[derive(Debug, PartialEq, Eq)]
pub enum Counted {
    Exactly(u64),
    /// The entries changed while they were counted.
    About(u64),
}

impl WriteState {
    pub fn new(tail: UnindexedTail) -> WriteState {
        WriteState {
            tail,
            acks: HashMap::default(),
            acks_len: 0,
            notes: Vec::new(),
            counts: LruCache::new(COUNTS),
            changes: 0,
            deleting: false,
        }
    }

    /// A message is in the file.
    pub fn saved(&mut self, row: Row) {
        self.tail.push(row);
    }

    /// True when this is the first of what is to be written.
    pub fn take(&mut self, owner: AccountNumber, id: MessageId) -> bool {
        let first = !self.has_acks_or_notes();
        match self.tail.take(owner, id) {
            AckedIn::Tail if self.notes.len() < WAITING_ACKS => self.notes.push((owner, id)),
            AckedIn::Entries if self.acks_len < WAITING_ACKS => self.take_entry((owner, id)),
            AckedIn::Tail | AckedIn::Entries | AckedIn::Nowhere => return false,
        }
        first
    }

    fn take_entry(&mut self, (owner, id): Pair) {
        let new = self.acks.entry(owner).or_default().insert(id);
        self.acks_len += usize::from(new);
    }

    /// Does the message, which was read from the file, still wait for the owner?
    pub fn waits(&self, owner: AccountNumber, id: MessageId) -> bool {
        if id > self.tail.indexed() {
            return self.tail.waits(owner, id);
        }
        !self.acks.get(&owner).is_some_and(|ids| ids.contains(&id))
    }

    pub fn waiting(&self, owner: AccountNumber, after: MessageId, limit: usize) -> Sources {
        let (indexed, tail) = self.tail.waiting(owner, after, limit);
        Sources {
            indexed,
            taken: self.acks.get(&owner).cloned().unwrap_or_default(),
            tail,
        }
    }

    pub fn archived(&self, owner: AccountNumber, filter: &Filter) -> (MessageId, Vec<MessageId>) {
        self.tail.archived(owner, filter)
    }

    /// How many messages wait for the owner.
    pub fn count_waiting(&mut self, owner: AccountNumber) -> WaitingCount {
        match self.counts.get(&owner).copied() {
            Some(entries) => WaitingCount::Known(self.add_up(owner, entries)),
            None => WaitingCount::CountFirst {
                state: self.changes,
                up_to: self.tail.indexed(),
            },
        }
    }

    /// The owner's entries were counted in this state.
    pub fn learn_count(&mut self, owner: AccountNumber, entries: u64, state: u64) -> Counted {
        if state != self.changes || self.deleting {
            return Counted::About(self.add_up(owner, entries));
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

    /// Notes to go with the next commit; those of messages that are indexed now have become needless.
    pub fn notes(&mut self, limit: usize) -> Vec<Pair> {
        let indexed = self.tail.indexed();
        self.notes.retain(|(_, id)| *id > indexed);
        self.notes.drain(..self.notes.len().min(limit)).collect()
    }

    /// The commit failed.
    pub fn put_back_notes(&mut self, notes: Vec<Pair>) {
        self.notes.splice(..0, notes);
        self.notes.truncate(WAITING_ACKS);
    }

    /// Some of the entries that are to be deleted, in order. `deleted` has to say what became of them.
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

    /// These of the acknowledgements are dealt with; `deleted` of them were there.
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

    /// The bulk's entries are in the file, and count from now on.
    pub fn indexed(&mut self, bulk: &Bulk) {
        for entry in &bulk.waiting {
            if let Some(count) = self.counts.peek_mut(&entry.owner) {
                *count += 1;
            }
        }
        for pair in self.tail.advance(bulk.end) {
            self.take_entry(pair);
        }
        self.changes += 1;
    }

    pub fn tail(&mut self) -> &mut UnindexedTail {
        &mut self.tail
    }

    pub fn has_notes(&self) -> bool {
        !self.notes.is_empty()
    }

    pub fn has_acks_or_notes(&self) -> bool {
        self.acks_len > 0 || self.has_notes()
    }
}

#[cfg(test)]
mod tests {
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
    fn a_count_stays_right_while_messages_are_saved_indexed_and_taken() {
        let mut write_state = with_messages(4);
        let state = state_to_count_in(&mut write_state);
        assert_eq!(
            write_state.learn_count(JULIET, 0, state),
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
    fn a_taking_of_nothing_is_not_counted_once_the_file_has_said_so() {
        let mut write_state = with_messages(2);
        let bulk = write_state.tail().read_bulk(2);
        write_state.indexed(&bulk);
        let state = state_to_count_in(&mut write_state);
        assert_eq!(
            write_state.learn_count(JULIET, 2, state),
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
        // Taken a second time, after it was deleted.
        write_state.take(JULIET, MessageId(1));
        let again = write_state.acks(10);
        write_state.deleted(&again, &[]);
        assert_eq!(count(&mut write_state), Some(1));
    }

    #[test]
    fn a_count_read_while_entries_changed_is_not_remembered() {
        let mut write_state = with_messages(2);
        let state = state_to_count_in(&mut write_state);
        let bulk = write_state.tail().read_bulk(2);
        write_state.indexed(&bulk);
        assert!(matches!(
            write_state.learn_count(JULIET, 0, state),
            Counted::About(_)
        ));
        assert_eq!(count(&mut write_state), None);
    }

    #[test]
    fn a_count_read_while_takings_are_deleted_is_not_remembered() {
        let mut write_state = with_messages(4);
        let bulk = write_state.tail().read_bulk(4);
        write_state.indexed(&bulk);
        write_state.take(JULIET, MessageId(1));
        let acks = write_state.acks(10);
        // The file has one less already, and the state in memory does not know it.
        let state = state_to_count_in(&mut write_state);
        assert!(matches!(
            write_state.learn_count(JULIET, 3, state),
            Counted::About(_)
        ));
        write_state.deleted(&acks, &acks);
        let state = state_to_count_in(&mut write_state);
        assert_eq!(
            write_state.learn_count(JULIET, 3, state),
            Counted::Exactly(3)
        );
        assert_eq!(count(&mut write_state), Some(3));
    }

    #[test]
    fn acks_are_bounded() {
        let mut write_state = WriteState::new(UnindexedTail::new(MessageId(1 << 40)));
        for id in 0..WAITING_ACKS as u64 {
            write_state.take(JULIET, MessageId(id));
        }
        write_state.take(JULIET, MessageId(1 << 39));
        assert!(!write_state.waits(JULIET, MessageId(0)));
        assert!(write_state.waits(JULIET, MessageId(1 << 39)));
    }

    #[test]
    fn notes_of_what_is_indexed_are_needless() {
        let mut write_state = with_messages(3);
        let bulk = write_state.tail().read_bulk(2);
        write_state.take(JULIET, MessageId(1));
        write_state.take(JULIET, MessageId(3));
        write_state.indexed(&bulk);
        assert_eq!(write_state.notes(10), [(JULIET, MessageId(3))]);
        assert!(!write_state.has_notes());
    }
}
