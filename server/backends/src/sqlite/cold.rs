//! Reads of the cold archive's catalogue, and selection of the archived messages to move there.
//!
//! Entries that are in cold files are deleted in batches, along with their messages unless these
//! are still in an offline queue.

use meerkat_base::time::Millis;
use meerkat_storage::archive::PageEnd;
use meerkat_storage::*;

use super::Sqlite;
use super::apply::Change;
use super::packed::unpack_owners;
use super::read::millis;

/// id, time, owners, stanza.
type MessageRow = (i64, String, Vec<u8>, Vec<u8>);
/// owner, id, peer, sent.
type EntryRow = (i64, i64, i64, bool);

pub const MESSAGES: &str =
    "SELECT id, time, owners, stanza FROM message WHERE id > ? AND id < ? ORDER BY id LIMIT ?";
/// Selects those of the given (owner, message) pairs that are in the owner's archive.
pub const ENTRIES: &str = "SELECT owner, id, peer, sent FROM archive
    WHERE (owner, id) IN (SELECT value ->> 0, value ->> 1 FROM json_each(?))
    AND EXISTS (SELECT 1 FROM account WHERE number = owner)";

/// The number of messages whose entries one commit deletes. This takes a few milliseconds.
const BATCH_SIZE: u32 = 512;

impl Catalogue for Sqlite {
    fn cold_high_water_mark<'a>(&'a self) -> StoreFut<'a, MessageId> {
        self.sql.cold_high_water_mark()
    }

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
            let query = sqlx::query_as(MESSAGES)
                .bind(after.0 as i64)
                .bind(below.0 as i64)
                .bind(sql_limit(limit));
            let messages: Vec<MessageRow> = self.all(query).await?;
            let mut pairs = Vec::new();
            for (id, _, owners, _) in &messages {
                let owners = unpack_owners(owners);
                let owners = owners
                    .ok_or_else(|| self.context.damaged(format!("message {id} has no owners")))?;
                let archived = owners.into_iter().filter(|owner| owner.role.archived);
                pairs.extend(archived.map(|owner| (owner.account.0, *id)));
            }
            let query = sqlx::query_as(ENTRIES).bind(serde_json::json!(pairs).to_string());
            let mut entries: Vec<EntryRow> = self.all(query).await?;
            entries.sort_unstable_by_key(|entry| (entry.1, entry.0));
            let mut entries = entries.into_iter().peekable();
            let mut candidates = Vec::with_capacity(messages.len());
            for (id, time, _, stanza) in messages {
                let mut owners = Vec::new();
                while let Some((owner, _, peer, sent)) = entries.next_if(|entry| entry.1 == id) {
                    let role = Role {
                        waits: false,
                        archived: true,
                        sent,
                    };
                    let account = AccountNumber(owner as u64);
                    owners.push(Owner {
                        account,
                        role,
                        peer: RemoteJidHash(peer as u64),
                    });
                }
                let id = MessageId(id as u64);
                let time = millis(&time, &self.context)?;
                candidates.push(ColdCandidate {
                    id,
                    time,
                    owners,
                    stanza: stanza.into(),
                });
            }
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

    fn cold_parts<'a>(
        &'a self,
        owner: AccountNumber,
        after: MessageId,
        before: MessageId,
        end: PageEnd,
        limit: usize,
    ) -> StoreFut<'a, Vec<(ColdFile, ColdPart)>> {
        self.sql.cold_parts(owner, after, before, end, limit)
    }

    fn cold_parts_of<'a>(
        &'a self,
        number: u64,
        after: AccountNumber,
        limit: usize,
    ) -> StoreFut<'a, Vec<ColdPart>> {
        self.sql.cold_parts_of(number, after, limit)
    }

    fn cold_files<'a>(
        &'a self,
        after: u64,
        stale: bool,
        limit: usize,
    ) -> StoreFut<'a, Vec<ColdFile>> {
        self.sql.cold_files(after, stale, limit)
    }

    fn cold_expired_owners<'a>(
        &'a self,
        owners: &'a [AccountNumber],
        before: Millis,
    ) -> StoreFut<'a, Vec<AccountNumber>> {
        self.sql.cold_expired_owners(owners, before)
    }

    fn cold_usage<'a>(&'a self) -> StoreFut<'a, ColdUsage> {
        self.sql.cold_usage()
    }

    fn cold_deletions_due<'a>(&'a self, due: Millis, limit: usize) -> StoreFut<'a, Vec<String>> {
        self.sql.cold_deletions_due(due, limit)
    }

    fn has_other_domains<'a>(&'a self, domains: &'a [String]) -> StoreFut<'a, bool> {
        Box::pin(async move {
            let sql = "SELECT EXISTS (SELECT 1 FROM account
                       WHERE domain NOT IN (SELECT value FROM json_each(?1)))";
            let query = sqlx::query_as(sql).bind(serde_json::json!(domains).to_string());
            let row: Option<(bool,)> = self.one(query).await?;
            Ok(row.is_some_and(|row| row.0))
        })
    }
}

fn sql_limit(limit: usize) -> i64 {
    i64::try_from(limit).unwrap_or(i64::MAX)
}
