//! Selects the messages to move to the cold archive, and deletes them afterwards.
//!
//! Entries that are in cold files are deleted in batches, along with their messages unless these
//! are still in an offline queue.

use meerkat_base::time::Millis;
use meerkat_storage::*;
use rusqlite::params;

use super::Sqlite;
use super::apply::Change;
use super::packed::unpack_owners;
use super::read::millis;
use crate::sql::cold::{EntryRow, add_owners};

/// id, time, owners, stanza.
type MessageRow = (i64, String, Vec<u8>, Vec<u8>);

pub const MESSAGES: &str =
    "SELECT id, time, owners, stanza FROM message WHERE id > ? AND id < ? ORDER BY id LIMIT ?";
/// Selects those of the given (owner, message) pairs that are in the owner's archive.
pub const ENTRIES: &str = "SELECT owner, id, peer, sent FROM archive
    WHERE (owner, id) IN (SELECT value ->> 0, value ->> 1 FROM json_each(?))
    AND EXISTS (SELECT 1 FROM account WHERE number = owner)";

/// The number of messages whose entries one commit deletes. This takes a few milliseconds.
const BATCH_SIZE: u32 = 512;

impl Catalogue for Sqlite {
    fn cold_cutoff_id<'a>(&'a self, before: Millis) -> StoreFut<'a, MessageId> {
        Box::pin(async move {
            self.change(Change::IndexOld(before)).await?;
            Ok(MessageId(self.write_state.lock().tail().indexed().0 + 1))
        })
    }

    fn cold_candidates<'a>(
        &'a self,
        after: MessageId,
        below: MessageId,
        limit: usize,
    ) -> StoreFut<'a, Vec<ColdCandidate>> {
        Box::pin(async move {
            let read = self.readers.read(move |connection| {
                connection.all(
                    MESSAGES,
                    params![after.0 as i64, below.0 as i64, sql_limit(limit)],
                )
            });
            let messages: Vec<MessageRow> = read.await?;
            let mut pairs = Vec::new();
            for (id, _, owners, _) in &messages {
                let owners = unpack_owners(owners);
                let owners = owners
                    .ok_or_else(|| self.context.damaged(format!("message {id} has no owners")))?;
                let archived = owners.into_iter().filter(|owner| owner.role.archived);
                pairs.extend(archived.map(|owner| (owner.account.0, *id)));
            }
            let mut entries: Vec<EntryRow> = self
                .readers
                .read(move |connection| {
                    connection.all(ENTRIES, params![serde_json::json!(pairs).to_string()])
                })
                .await?;
            entries.sort_unstable_by_key(|entry| (entry.1, entry.0));
            let mut candidates = Vec::with_capacity(messages.len());
            for (id, time, _, stanza) in messages {
                candidates.push(ColdCandidate {
                    id: MessageId(id as u64),
                    time: millis(&time, &self.context)?,
                    owners: Vec::new(),
                    stanza: stanza.into(),
                });
            }
            add_owners(&mut candidates, entries);
            Ok(candidates)
        })
    }

    fn clear_cold<'a>(&'a self, lease: &'a Lease, up_to: MessageId) -> StoreFut<'a, u64> {
        Box::pin(async move {
            let mut after = MessageId(0);
            let mut cleared = 0;
            loop {
                self.leases.check(lease)?;
                match self
                    .change(Change::ClearCold {
                        after,
                        up_to,
                        limit: BATCH_SIZE,
                    })
                    .await?
                {
                    WriteResult::Cleared {
                        last: Some(last),
                        entries,
                    } => (after, cleared) = (last, cleared + entries),
                    _ => return Ok(cleared),
                }
            }
        })
    }
}

fn sql_limit(limit: usize) -> i64 {
    i64::try_from(limit).unwrap_or(i64::MAX)
}
