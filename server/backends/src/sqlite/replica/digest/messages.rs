//! The digests of messages and their entries, as they will be once all maintenance is done.
//!
//! | Pending work | Treatment |
//! |---|---|
//! | A message in the tail has no entries | They are derived from its owners |
//! | An unfinished bulk has some entries | They are skipped, if their message implies them |
//! | An acknowledgement is only in a note | Its offline entry is skipped |
//! | A removed account still has entries | They are skipped |
//! | A message is dead, or has only such entries | It is skipped |
//!
//! Any other row counts, so that a stray one is found. The bounds of runs depend on those of the
//! bulks, so the digest of `run` covers the archive entries that lack a run: normally none.

use std::collections::HashSet;

use meerkat_storage::{AccountNumber, EntryKind, MessageId, Owner};
use rusqlite::params;

use super::pace::Pace;
use super::{RowSum, ScanError, hash_row};
use crate::sqlite::connection::Connection;
use crate::sqlite::failure::SqliteError;
use crate::sqlite::load::existing_accounts;
use crate::sqlite::packed::{Owners, Pair, Range, unpack_note, unpack_owners, unpack_ranges};
use crate::sqlite::rows::{self, FromRow};
use crate::sqlite::verify::{MESSAGES, PROGRESS};

const PAGE_ROWS: i64 = 1_024;

const NOTES: &str =
    "SELECT id, owners, iif(length(owners) = 0, stanza, x'') FROM message WHERE id > ?";
/// Selects each `StoredEntry` of the existing accounts. ?1 is the last indexed id.
/// `NOT INDEXED` reads the accounts, and thus the entries, in the order of the primary key.
const ARCHIVED: &str = "SELECT owner, id, sent, peer,
        iif(id > ?1, (SELECT owners FROM message WHERE message.id = archive.id), NULL),
        id > ?1 OR coalesce(id <= (SELECT last FROM run WHERE run.owner = archive.owner
            AND run.peer = archive.peer AND first <= archive.id ORDER BY first DESC LIMIT 1), 0)
    FROM account NOT INDEXED CROSS JOIN archive ON owner = number";
const QUEUED: &str = "SELECT owner, id, 0, 0,
        iif(id > ?1, (SELECT owners FROM message WHERE message.id = waiting.id), NULL), 1
    FROM account NOT INDEXED CROSS JOIN waiting ON owner = number";
/// Selects the messages that keep an entry, from an array of `[owner, id, is acknowledged]`.
const KEPT: &str = "SELECT DISTINCT value ->> 1 FROM json_each(?)
    WHERE EXISTS (SELECT 1 FROM archive WHERE owner = value ->> 0 AND id = value ->> 1)
       OR NOT value ->> 2 AND EXISTS (SELECT 1 FROM waiting WHERE owner = value ->> 0 AND id = value ->> 1)";

/// Owner, id, sent, peer, the owners of a message in the tail, and whether no run is missing.
type StoredEntry = (i64, i64, i64, i64, Option<Vec<u8>>, bool);

#[derive(Default)]
struct MessageScan {
    indexed: MessageId,
    /// Sorted.
    dead: Vec<Range>,
    /// The contents of the tail's notes. A replica deletes their entries before it drops a note.
    acknowledged: HashSet<Pair>,
    message: RowSum,
    waiting: RowSum,
    archive: RowSum,
    run: RowSum,
}

pub(super) fn scan(
    connection: &Connection,
    pace: &mut Pace,
) -> Result<Vec<(&'static str, RowSum)>, ScanError> {
    let mut scan = MessageScan::start(connection)?;
    let mut after = Some(i64::MIN);
    while let Some(id) = after {
        after = scan.read_page(connection, id, pace)?;
    }
    for kind in [EntryKind::Queued, EntryKind::Archived] {
        scan.read_entries(connection, kind, pace)?;
    }
    Ok(vec![
        ("message", scan.message),
        ("waiting", scan.waiting),
        ("archive", scan.archive),
        ("run", scan.run),
    ])
}

impl MessageScan {
    fn start(connection: &Connection) -> Result<MessageScan, SqliteError> {
        let (indexed, dead): (i64, Vec<u8>) = connection.one(PROGRESS, &[])?;
        let notes: Vec<(i64, Vec<u8>, Vec<u8>)> = connection.all(NOTES, params![indexed])?;
        let mut acknowledged = HashSet::new();
        for (id, owners, note) in notes {
            acknowledged
                .extend(unpack_note(MessageId(id as u64), &owners, &note).unwrap_or_default());
        }
        Ok(MessageScan {
            indexed: MessageId(indexed as u64),
            dead: unpack_ranges(&dead).unwrap_or_default(),
            acknowledged,
            ..MessageScan::default()
        })
    }

    /// Adds the next messages. Returns the last id, or `None` if there were none.
    fn read_page(
        &mut self,
        connection: &Connection,
        after: i64,
        pace: &mut Pace,
    ) -> Result<Option<i64>, ScanError> {
        let (mut page, mut hashes, mut last) = (Vec::new(), Vec::new(), None);
        connection.for_each(MESSAGES, params![after, PAGE_ROWS], &mut |row| {
            let id: i64 = rows::column(row, 0)?;
            let owners = unpack_owners(rows::bytes(row, 2)?);
            let (hash, bytes) = hash_row(row)?;
            match owners {
                _ if self.is_dead(id as u64) => {}
                Some(owners) => {
                    page.push((MessageId(id as u64), owners));
                    hashes.push(hash);
                }
                None => self.message.add(hash),
            }
            last = Some(id);
            pace.after_row(bytes)
        })?;
        if !page.is_empty() {
            self.add_page(connection, page, hashes)?;
        }
        Ok(last)
    }

    fn add_page(
        &mut self,
        connection: &Connection,
        page: Vec<(MessageId, Owners)>,
        hashes: Vec<u128>,
    ) -> Result<(), SqliteError> {
        let accounts = existing_accounts(connection, &page)?;
        // The messages that maintenance may be about to delete, and their remaining owners.
        let mut doubtful: Vec<(i64, u128)> = Vec::new();
        let mut lookups: Vec<(u64, u64, bool)> = Vec::new();
        for ((id, mut owners), hash) in page.into_iter().zip(hashes) {
            let named = owners.len();
            owners.retain(|owner| accounts.contains(&owner.account));
            if id > self.indexed {
                self.add_from_tail(id, &owners, hash);
                continue;
            }
            let is_acknowledged = |owner: &Owner| self.acknowledged.contains(&(owner.account, id));
            if owners.len() < named || owners.iter().any(is_acknowledged) {
                doubtful.push((id.0 as i64, hash));
                for owner in &owners {
                    lookups.push((owner.account.0, id.0, is_acknowledged(owner)));
                }
            } else {
                self.message.add(hash);
            }
        }
        let lookups = serde_json::json!(lookups).to_string();
        let kept: Vec<i64> = connection.all(KEPT, params![lookups])?;
        let kept: HashSet<i64> = kept.into_iter().collect();
        for (id, hash) in doubtful {
            if kept.contains(&id) {
                self.message.add(hash);
            }
        }
        Ok(())
    }

    fn add_from_tail(&mut self, id: MessageId, owners: &[Owner], hash: u128) {
        let mut is_kept = false;
        for owner in owners {
            for kind in [EntryKind::Queued, EntryKind::Archived] {
                if let Some(entry) = implied_entry(kind, owner, id.0 as i64) {
                    is_kept |= self.add_entry(kind, entry);
                }
            }
        }
        if is_kept {
            self.message.add(hash);
        }
    }

    fn read_entries(
        &mut self,
        connection: &Connection,
        kind: EntryKind,
        pace: &mut Pace,
    ) -> Result<(), ScanError> {
        let sql = match kind {
            EntryKind::Archived => ARCHIVED,
            EntryKind::Queued => QUEUED,
        };
        connection.for_each(sql, params![self.indexed.0 as i64], &mut |row| {
            let (owner, id, sent, peer, in_tail, has_run) = StoredEntry::from_row(row)?;
            let entry = [owner, id, sent, peer];
            if !is_implied(kind, entry, &in_tail.unwrap_or_default()) {
                self.add_entry(kind, entry);
            }
            if !has_run {
                self.run.add_numbers(entry);
            }
            pace.after_row(0)
        })?;
        Ok(())
    }

    /// Returns false if the entry is acknowledged, and so does not count.
    fn add_entry(&mut self, kind: EntryKind, entry: [i64; 4]) -> bool {
        let pair = (AccountNumber(entry[0] as u64), MessageId(entry[1] as u64));
        match kind {
            EntryKind::Queued if self.acknowledged.contains(&pair) => return false,
            EntryKind::Queued => self.waiting.add_numbers(entry),
            EntryKind::Archived => self.archive.add_numbers(entry),
        }
        true
    }

    fn is_dead(&self, id: u64) -> bool {
        let at = self.dead.partition_point(|range| range.1 < id);
        self.dead.get(at).is_some_and(|range| range.0 <= id)
    }
}

/// Returns the entry that indexing creates for an owner: owner, id, sent, peer.
fn implied_entry(kind: EntryKind, owner: &Owner, id: i64) -> Option<[i64; 4]> {
    let (account, role, peer) = (owner.account.0 as i64, owner.role, owner.peer.0 as i64);
    let sent = i64::from(role.sent);
    match kind {
        EntryKind::Queued => role.waits.then_some([account, id, 0, 0]),
        EntryKind::Archived => role.archived.then_some([account, id, sent, peer]),
    }
}

fn is_implied(kind: EntryKind, entry: [i64; 4], owners: &[u8]) -> bool {
    let owners = unpack_owners(owners).unwrap_or_default();
    let implies = |owner: &Owner| implied_entry(kind, owner, entry[1]) == Some(entry);
    owners.iter().any(implies)
}
