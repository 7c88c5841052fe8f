//! Verifies every message and entry. Each batch is read in its own transaction, so that the WAL can
//! be checkpointed meanwhile, and a message is never seen partly deleted.

use meerkat_base::time::Millis;
use meerkat_storage::archive::MAX_TIME_SKEW;
use meerkat_storage::*;
use parking_lot::Mutex;
use rusqlite::params;
use xmpp_core::Stanza;
use xmpp_core::date::parse_utc;

use super::Sqlite;
use super::connection::Connection;
use super::delete::{NEEDED, parsed};
use super::failure::SqliteError;
use super::packed::{Owners, Range, unpack_owners, unpack_ranges};
use super::write_state::WriteState;

const BATCH_SIZE: i64 = 1_000;

pub const MESSAGES: &str =
    "SELECT id, time, owners, stanza FROM message WHERE id > ? ORDER BY id LIMIT ?";
pub const PROGRESS: &str = "SELECT indexed, dead FROM progress WHERE one = 1";
pub const ARCHIVED: &str =
    "SELECT archive.owner, archive.id, sent, peer, owners, coalesce(archive.id <= (
        SELECT last FROM run WHERE run.owner = archive.owner AND run.peer = archive.peer
        AND first <= archive.id ORDER BY first DESC LIMIT 1), 0)
    FROM archive LEFT JOIN message ON message.id = archive.id
    WHERE (archive.owner, archive.id) > (?, ?) ORDER BY archive.owner, archive.id LIMIT ?";
pub const WAITING: &str = "SELECT waiting.owner, waiting.id, 0, 0, owners, 1
    FROM waiting LEFT JOIN message ON message.id = waiting.id
    WHERE (waiting.owner, waiting.id) > (?, ?) ORDER BY waiting.owner, waiting.id LIMIT ?";

type Message = (i64, String, Vec<u8>, Vec<u8>);
type Entry = (i64, i64, i64, i64, Option<Vec<u8>>, bool);

impl Sqlite {
    pub(super) async fn verify_all(&self) -> Result<ArchiveCheckReport, StoreError> {
        let mut verified = ArchiveCheckReport::default();
        // Entries created during the run are counted through their messages.
        let indexed = self
            .readers
            .read(|connection| connection.optional(PROGRESS, &[]))
            .await?
            .map_or(0, |row: (i64, Vec<u8>)| row.0);
        let mut last = 0;
        let mut newest = 0;
        loop {
            let write_state = self.write_state.clone();
            let read = self.readers.read(move |connection| {
                let reading = connection.begin_read()?;
                let part = Sqlite::messages(&write_state, &reading, last, indexed, &mut verified)?;
                reading.commit().map(|()| (part, verified))
            });
            let part;
            (part, verified) = read.await?;
            let Some(times) = part else { break };
            for (id, time) in times {
                verified.wrong_ids += u64::from(id <= last);
                verified.out_of_order += u64::from(time.saturating_add(MAX_TIME_SKEW) < newest);
                (last, newest) = (id, newest.max(time));
            }
        }
        self.entries_of(ARCHIVED, indexed, &mut verified).await?;
        self.entries_of(WAITING, indexed, &mut verified).await?;
        Ok(verified)
    }

    /// Verifies one batch of messages. Returns their ids and times, or `None` after the last.
    fn messages(
        write_state: &Mutex<WriteState>,
        reading: &Connection,
        after: i64,
        counted_below: i64,
        verified: &mut ArchiveCheckReport,
    ) -> Result<Option<Vec<(i64, Millis)>>, SqliteError> {
        let messages: Vec<Message> = reading.all(MESSAGES, params![after, BATCH_SIZE])?;
        if messages.is_empty() {
            return Ok(None);
        }
        let (indexed, dead): (i64, Vec<u8>) = reading.one(PROGRESS, &[])?;
        let dead = unpack_ranges(&dead).unwrap_or_default();
        let messages: Vec<(Message, Option<Owners>)> = messages
            .into_iter()
            .map(|message| (unpack_owners(&message.2), message))
            .map(|(o, m)| (m, o))
            .collect();
        let needed = needed(reading, &messages)?;
        let mut times = Vec::with_capacity(messages.len());
        for ((id, time, _, stanza), owners) in messages {
            let time = parse_utc(&time);
            times.push((id, time.unwrap_or_default()));
            let is_note = owners.as_ref().is_some_and(|owners| owners.is_empty());
            if is_note || is_dead(&dead, id as u64) {
                continue;
            }
            verified.messages += 1;
            let is_read =
                owners.is_some() && time.is_some() && Stanza::read_trusted(&stanza).is_ok();
            verified.unreadable += u64::from(!is_read);
            verified.without_entry += u64::from(id <= indexed && !needed.contains(&(id as u64)));
            for owner in owners.iter().flatten().filter(|_| id > counted_below) {
                verified.archived += u64::from(owner.role.archived);
                let waits = || {
                    write_state
                        .lock()
                        .is_pending(owner.account, MessageId(id as u64))
                };
                verified.waiting += u64::from(owner.role.waits && waits());
            }
        }
        Ok(Some(times))
    }

    async fn entries_of(
        &self,
        statement: &'static str,
        counted: i64,
        verified: &mut ArchiveCheckReport,
    ) -> Result<(), StoreError> {
        let mut owner = 0;
        let mut id = 0;
        loop {
            let part: Vec<Entry> = self
                .readers
                .read(move |connection| connection.all(statement, params![owner, id, BATCH_SIZE]))
                .await?;
            let Some(last) = part.last() else {
                return Ok(());
            };
            (owner, id) = (last.0, last.1);
            for entry in part {
                if entry.1 <= counted {
                    let count = if statement == ARCHIVED {
                        &mut verified.archived
                    } else {
                        &mut verified.waiting
                    };
                    *count += 1;
                }
                match &entry.4 {
                    None => verified.without_message += 1,
                    // A corrupt owner list is counted with its message.
                    Some(owners) => {
                        let named = unpack_owners(owners).is_none_or(|owners| {
                            owners
                                .iter()
                                .any(|owner| matches_entry(owner, &entry, statement))
                        });
                        // The entries of an unfinished bulk have no run yet.
                        verified.not_named += u64::from(!named || (!entry.5 && entry.1 <= counted));
                    }
                }
            }
        }
    }
}

/// Returns the messages that have an entry.
fn needed(
    reading: &Connection,
    messages: &[(Message, Option<Owners>)],
) -> Result<std::collections::HashSet<u64>, SqliteError> {
    let pairs: Vec<(u64, i64)> = messages
        .iter()
        .flat_map(|(message, owners)| {
            owners
                .iter()
                .flatten()
                .map(|owner| (owner.account.0, message.0))
        })
        .collect();
    let needed: String = reading.one(NEEDED, params![serde_json::json!(pairs).to_string()])?;
    parsed(&needed)
}

fn is_dead(dead: &[Range], id: u64) -> bool {
    dead.iter()
        .any(|(first, last)| (*first..=*last).contains(&id))
}

fn matches_entry(owner: &Owner, entry: &Entry, statement: &str) -> bool {
    let (account, _, sent, peer, ..) = entry;
    let of_role = if statement == ARCHIVED {
        owner.role.archived && owner.role.sent == (*sent != 0) && owner.peer.0 as i64 == *peer
    } else {
        owner.role.waits
    };
    owner.account.0 as i64 == *account && of_role
}
