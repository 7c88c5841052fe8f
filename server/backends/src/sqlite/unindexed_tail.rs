//! The tail: the messages after the last indexed id, and the owners for which they are still
//! pending.
//!
//! A message is appended to a table without secondary indexes. Its entries are created later, in a
//! sorted bulk, and most never are: a message that is acknowledged while in the tail needs no
//! entry, and its row is deleted as part of a range.
//!
//! ```text
//!          entries in `waiting` and `archive`      |  a bulk being filled  |  the rest
//!   1 ......................................... indexed ............... filling ......... newest
//!                                                  |<---------------- the tail --------------->|
//! ```
//!
//! Up to 32 acknowledgements are stored in the row of the next message. If there are more, if no
//! message follows within 100 ms, or on a replica, they get a row of their own, which is deleted
//! with the tail.

use std::collections::{HashMap, VecDeque};

use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{AccountNumber, MessageId, RemoteJidHash};

use super::packed::{Owners, Pair, Range};

/// The number of messages for which a removed account is remembered. It exceeds the number that can
/// be in flight to the store.
const REMEMBERED: u64 = 65_536;

#[derive(Default)]
pub struct UnindexedTail {
    indexed: MessageId,
    /// Every row after `indexed`, with its remaining owners.
    rows: VecDeque<Row>,
    bytes: usize,
    /// The tail's offline messages by owner, in order.
    waiting: HashMap<AccountNumber, VecDeque<MessageId>, ahash::RandomState>,
    /// The tail's archived messages by owner, in order.
    archived: HashMap<AccountNumber, Vec<MessageId>, ahash::RandomState>,
    /// The last id of the bulk whose entries are being created.
    filling: MessageId,
    /// Messages acknowledged after their bulk was read. Their entries are created, and must then be
    /// deleted.
    late: Vec<Pair>,
    /// Removed accounts, with the newest id at the time. They are dropped from drafts that were
    /// created before the removal.
    removed: HashMap<AccountNumber, MessageId>,
}

pub struct Row {
    pub id: MessageId,
    /// The length of the stanza.
    pub bytes: usize,
    pub owners: Owners,
}

/// The location of an acknowledged message.
#[derive(Debug, PartialEq, Eq)]
pub enum AckedIn {
    /// In the tail, where it is no longer pending.
    Tail,
    /// Among the indexed entries, if anywhere.
    Entries,
    Nowhere,
}

/// The entries to create for a part of the tail, each kind sorted by owner and id.
#[derive(Debug, PartialEq, Eq, Default)]
pub struct Bulk {
    pub end: MessageId,
    pub waiting: Vec<Entry>,
    pub archive: Vec<Entry>,
    /// The rows that had no owners left when the bulk was read. They have no entries, and are to be
    /// deleted. A range may include ids that were never assigned. A message acknowledged later has
    /// entries and is deleted with them, because deleting its row first could leave an orphaned
    /// entry after a crash.
    pub dead: Vec<Range>,
}

/// An offline queue or archive entry. For an offline entry, `flag` means that it is the message's
/// only entry. For an archive entry, it means that the owner sent the message.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Entry {
    pub owner: AccountNumber,
    pub id: MessageId,
    pub flag: bool,
    /// Used only for archive entries.
    pub peer: RemoteJidHash,
}

impl UnindexedTail {
    pub fn new(indexed: MessageId) -> UnindexedTail {
        UnindexedTail {
            indexed,
            ..UnindexedTail::default()
        }
    }

    /// Adds an appended message. Ids must increase.
    pub fn push(&mut self, mut row: Row) {
        let removed = &self.removed;
        row.owners.retain(|owner| {
            (owner.role.waits || owner.role.archived)
                && (removed.is_empty() || !removed.contains_key(&owner.account))
        });
        for owner in row.owners.iter().filter(|owner| owner.role.waits) {
            self.waiting
                .entry(owner.account)
                .or_default()
                .push_back(row.id);
        }
        for owner in row.owners.iter().filter(|owner| owner.role.archived) {
            let ids = self.archived.entry(owner.account).or_default();
            if ids.last() != Some(&row.id) {
                ids.push(row.id);
            }
        }
        self.bytes += row.bytes;
        self.rows.push_back(row);
    }

    pub fn acknowledge(&mut self, owner: AccountNumber, id: MessageId) -> AckedIn {
        if id <= self.indexed {
            return AckedIn::Entries;
        }
        let Some(row) = self.position(id).and_then(|at| self.rows.get_mut(at)) else {
            return AckedIn::Nowhere;
        };
        let waiting = row
            .owners
            .iter_mut()
            .find(|of| of.account == owner && of.role.waits);
        let Some(waiting) = waiting else {
            return AckedIn::Nowhere;
        };
        waiting.role.waits = false;
        row.owners
            .retain(|owner| owner.role.waits || owner.role.archived);
        self.forget(owner, id);
        if id <= self.filling {
            self.late.push((owner, id));
        }
        AckedIn::Tail
    }

    /// Returns the last indexed id, and the owner's offline messages in the tail after `after`.
    pub fn waiting(
        &self,
        owner: AccountNumber,
        after: MessageId,
        limit: usize,
    ) -> (MessageId, Vec<MessageId>) {
        let ids = self.waiting.get(&owner).into_iter().flatten();
        (
            self.indexed,
            ids.copied().filter(|id| *id > after).take(limit).collect(),
        )
    }

    /// Returns the last indexed id, and up to `limit` of the owner's archived messages in the tail
    /// that match the filter apart from its time range and text. They are ordered from `end`.
    pub fn archived(
        &self,
        owner: AccountNumber,
        filter: &ArchiveFilter,
        end: PageEnd,
        limit: usize,
    ) -> (MessageId, Vec<MessageId>) {
        let ids = self.archived.get(&owner).map_or(&[][..], Vec::as_slice);
        let ids = &ids[ids.partition_point(|id| filter.after.is_some_and(|after| *id <= after))..];
        let ids = &ids[..ids.partition_point(|id| filter.before.is_none_or(|before| *id < before))];
        let has_entry = |at: usize| {
            self.rows[at].owners.iter().any(|of| {
                of.account == owner
                    && of.role.archived
                    && (of.role.sent || !filter.sent)
                    && filter.admits(of.peer)
            })
        };
        let is_any_entry = !filter.sent && filter.with.is_none() && filter.with_any.is_none();
        let matching = ids.iter().copied().filter(|id| {
            filter.ids.as_ref().is_none_or(|ids| ids.contains(id))
                && (is_any_entry || self.position(*id).is_some_and(has_entry))
        });
        let found = match end {
            PageEnd::Oldest => matching.take(limit).collect(),
            PageEnd::Newest => matching.rev().take(limit).collect(),
        };
        (self.indexed, found)
    }

    /// Returns the first or the last of the owner's archived messages in the tail.
    pub fn archive_end(&self, owner: AccountNumber, end: PageEnd) -> Option<MessageId> {
        let ids = self.archived.get(&owner)?;
        match end {
            PageEnd::Oldest => ids.first().copied(),
            PageEnd::Newest => ids.last().copied(),
        }
    }

    /// Returns the number of archives that have messages in the tail.
    pub fn archives(&self) -> usize {
        self.archived.len()
    }

    pub fn is_pending(&self, owner: AccountNumber, id: MessageId) -> bool {
        self.waiting
            .get(&owner)
            .is_some_and(|ids| ids.binary_search(&id).is_ok())
    }

    pub fn count_waiting(&self, owner: AccountNumber) -> usize {
        self.waiting.get(&owner).map_or(0, VecDeque::len)
    }

    /// Returns the number of offline queue entries of all owners.
    pub fn count_all_waiting(&self) -> usize {
        self.waiting.values().map(VecDeque::len).sum()
    }

    /// Returns the number of messages that are pending or archived.
    pub fn count_owned(&self) -> usize {
        let owned = self.rows.iter().filter(|row| !row.owners.is_empty());
        owned.count()
    }

    /// Drops a removed account from the tail. The caller must delete any entries that a bulk has
    /// already created.
    pub fn remove_owner(&mut self, owner: AccountNumber) {
        let newest = self.newest();
        self.removed.insert(owner, newest);
        self.archived.remove(&owner);
        self.waiting.remove(&owner);
        for row in &mut self.rows {
            row.owners.retain(|of| of.account != owner);
        }
    }

    pub fn indexed(&self) -> MessageId {
        self.indexed
    }

    pub fn newest(&self) -> MessageId {
        self.rows.back().map_or(self.indexed, |row| row.id)
    }

    pub fn len(&self) -> usize {
        self.rows.len()
    }

    pub fn bytes(&self) -> usize {
        self.bytes
    }

    /// Returns the entries to create for the oldest `rows` rows of the tail.
    pub fn read_bulk(&mut self, rows: usize) -> Bulk {
        let mut bulk = Bulk {
            end: self.indexed,
            ..Bulk::default()
        };
        let mut was_dead = false;
        for row in self.rows.iter().take(rows) {
            bulk.end = row.id;
            let is_dead = row.owners.is_empty();
            match bulk.dead.last_mut() {
                Some(range) if is_dead && was_dead => range.1 = row.id.0,
                _ if is_dead => bulk.dead.push((row.id.0, row.id.0)),
                _ => row.add_entries_to(&mut bulk),
            }
            was_dead = is_dead;
        }
        bulk.waiting.sort_unstable();
        bulk.archive.sort_unstable();
        self.filling = bulk.end;
        bulk
    }

    /// Removes the rows up to `end`, whose entries now exist. Returns the acknowledgements that
    /// came too late to prevent their entries.
    pub fn advance(&mut self, end: MessageId) -> Vec<Pair> {
        let made = self.rows.partition_point(|row| row.id <= end);
        let rows: Vec<Row> = self.rows.drain(..made).collect();
        for row in rows {
            self.bytes -= row.bytes;
            for owner in row.owners.iter().filter(|owner| owner.role.waits) {
                self.forget(owner.account, row.id);
            }
        }
        self.archived.retain(|_, ids| {
            *ids = ids.split_off(ids.partition_point(|id| *id <= end));
            !ids.is_empty()
        });
        self.indexed = end;
        self.removed
            .retain(|_, newest| newest.0.saturating_add(REMEMBERED) >= end.0);
        std::mem::take(&mut self.late)
    }

    /// Returns the index of a row. IDs are consecutive unless a commit has failed, which usually
    /// spares the cache misses of a search.
    fn position(&self, id: MessageId) -> Option<usize> {
        let newer = self.rows.back()?.id.0.checked_sub(id.0)?;
        let expected = (self.rows.len() - 1).checked_sub(newer as usize);
        expected
            .filter(|at| self.rows[*at].id == id)
            .or_else(|| self.rows.binary_search_by_key(&id, |row| row.id).ok())
    }

    fn forget(&mut self, owner: AccountNumber, id: MessageId) {
        let Some(ids) = self.waiting.get_mut(&owner) else {
            return;
        };
        if let Ok(at) = ids.binary_search(&id) {
            ids.remove(at);
        }
        if ids.is_empty() {
            self.waiting.remove(&owner);
        }
    }
}

impl Row {
    fn add_entries_to(&self, bulk: &mut Bulk) {
        let roles = self.owners.iter().map(|owner| owner.role);
        let alone = roles
            .map(|role| u8::from(role.waits) + u8::from(role.archived))
            .sum::<u8>()
            == 1;
        for owner in &self.owners {
            let entry = |flag| Entry {
                owner: owner.account,
                id: self.id,
                flag,
                peer: owner.peer,
            };
            if owner.role.waits {
                bulk.waiting.push(entry(alone));
            }
            if owner.role.archived {
                bulk.archive.push(entry(owner.role.sent));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use meerkat_storage::{Owner, Role};

    use super::*;

    const ROMEO: AccountNumber = AccountNumber(1);
    const JULIET: AccountNumber = AccountNumber(2);
    const ARCHIVED: Role = Role {
        waits: true,
        archived: true,
        sent: false,
    };
    const SENT: Role = Role {
        waits: false,
        archived: true,
        sent: true,
    };

    fn owners<const N: usize>(owners: [(AccountNumber, Role); N]) -> Owners {
        owners
            .into_iter()
            .map(|(account, role)| Owner {
                account,
                role,
                peer: RemoteJidHash::default(),
            })
            .collect()
    }

    fn entry(owner: AccountNumber, id: u64, flag: bool) -> Entry {
        Entry {
            owner,
            id: MessageId(id),
            flag,
            peer: RemoteJidHash::default(),
        }
    }

    fn row(id: u64, owners: Owners) -> Row {
        Row {
            id: MessageId(id),
            bytes: 100,
            owners,
        }
    }

    fn tail_of(rows: impl IntoIterator<Item = (u64, Owners)>) -> UnindexedTail {
        let mut tail = UnindexedTail::new(MessageId(0));
        for (id, owners) in rows {
            tail.push(row(id, owners));
        }
        tail
    }

    fn waits(tail: &UnindexedTail, owner: AccountNumber) -> Vec<u64> {
        tail.waiting(owner, MessageId(0), 100)
            .1
            .into_iter()
            .map(|id| id.0)
            .collect()
    }

    #[test]
    fn message_acknowledged_in_the_tail_gets_no_entry_and_is_dead() {
        let mut tail = tail_of((1..=5).map(|id| (id, owners([(JULIET, Role::QUEUED)]))));
        assert_eq!(tail.count_waiting(JULIET), 5);
        for id in [1, 2, 4] {
            assert_eq!(tail.acknowledge(JULIET, MessageId(id)), AckedIn::Tail);
        }
        assert_eq!(tail.acknowledge(JULIET, MessageId(1)), AckedIn::Nowhere);
        assert_eq!(tail.acknowledge(ROMEO, MessageId(3)), AckedIn::Nowhere);
        assert_eq!(waits(&tail, JULIET), [3, 5]);

        let bulk = tail.read_bulk(4);
        let waiting = vec![entry(JULIET, 3, true)];
        assert_eq!(
            bulk,
            Bulk {
                end: MessageId(4),
                waiting,
                archive: vec![],
                dead: vec![(1, 2), (4, 4)]
            }
        );
        assert_eq!(tail.advance(bulk.end), []);
        assert_eq!(
            (waits(&tail, JULIET), tail.len(), tail.bytes()),
            (vec![5], 1, 100)
        );
        assert_eq!(tail.acknowledge(JULIET, MessageId(3)), AckedIn::Entries);
    }

    #[test]
    fn acknowledgement_during_a_bulk_is_returned() {
        let mut tail = tail_of((1..=3).map(|id| (id, owners([(JULIET, Role::QUEUED)]))));
        let bulk = tail.read_bulk(2);
        assert_eq!(bulk.dead, []);
        assert_eq!(tail.acknowledge(JULIET, MessageId(2)), AckedIn::Tail);
        assert_eq!(tail.acknowledge(JULIET, MessageId(3)), AckedIn::Tail);
        assert_eq!(tail.advance(bulk.end), [(JULIET, MessageId(2))]);
        assert_eq!(tail.read_bulk(2).waiting, []);
    }

    #[test]
    fn archived_message_keeps_its_row_and_only_sole_entries_are_flagged() {
        let mut tail = tail_of([
            (1, owners([(ROMEO, SENT), (JULIET, ARCHIVED)])),
            (2, owners([(ROMEO, Role::QUEUED), (JULIET, Role::QUEUED)])),
            (4, owners([(ROMEO, Role::QUEUED), (JULIET, Role::QUEUED)])),
        ]);
        tail.acknowledge(JULIET, MessageId(1));
        tail.acknowledge(ROMEO, MessageId(2));
        let bulk = tail.read_bulk(10);
        let waiting = vec![
            entry(ROMEO, 4, false),
            entry(JULIET, 2, true),
            entry(JULIET, 4, false),
        ];
        let archive = vec![entry(ROMEO, 1, true), entry(JULIET, 1, false)];
        assert_eq!(
            bulk,
            Bulk {
                end: MessageId(4),
                waiting,
                archive,
                dead: vec![]
            }
        );
    }

    #[test]
    fn removed_owner_is_dropped_from_old_and_new_rows() {
        let mut tail = tail_of([
            (1, owners([(ROMEO, Role::QUEUED)])),
            (2, owners([(ROMEO, Role::QUEUED), (JULIET, Role::QUEUED)])),
        ]);
        tail.remove_owner(ROMEO);
        tail.push(row(3, owners([(ROMEO, Role::QUEUED)])));
        assert_eq!(tail.count_waiting(ROMEO), 0);
        let bulk = tail.read_bulk(10);
        assert_eq!(bulk.waiting, [entry(JULIET, 2, true)]);
        assert_eq!(bulk.dead, [(1, 1), (3, 3)]);
        // The tail is indexed immediately, but a draft created before the removal may still arrive.
        tail.advance(bulk.end);
        tail.push(row(4, owners([(ROMEO, Role::QUEUED)])));
        assert_eq!(tail.count_waiting(ROMEO), 0);
    }

    #[test]
    fn archived_messages_leave_the_tail_with_their_bulk_or_their_owner() {
        let mut tail = tail_of((1..=5).map(|id| (id, owners([(ROMEO, SENT), (JULIET, ARCHIVED)]))));
        tail.advance(MessageId(2));
        tail.remove_owner(ROMEO);
        let page = |owner, end| tail.archived(owner, &ArchiveFilter::default(), end, 2).1;
        assert_eq!(page(JULIET, PageEnd::Oldest), [3, 4].map(MessageId));
        assert_eq!(page(JULIET, PageEnd::Newest), [5, 4].map(MessageId));
        assert_eq!(page(ROMEO, PageEnd::Newest), []);
        tail.advance(MessageId(5));
        assert_eq!(tail.archives(), 0);
    }

    #[test]
    fn dead_ranges_span_unassigned_ids() {
        let mut tail = tail_of([1, 5, 9].map(|id| (id, owners([(JULIET, Role::QUEUED)]))));
        for id in [1, 5, 9] {
            tail.acknowledge(JULIET, MessageId(id));
        }
        assert_eq!(tail.read_bulk(2).dead, [(1, 5)]);
        assert_eq!(tail.read_bulk(3).dead, [(1, 9)]);
    }
}
