//! Verifies every message and entry in batches by key, so that no statement is long and no writer
//! is blocked. Each statement sees one snapshot, and a message is deleted in the same transaction
//! as its last entry, so concurrent deletions are not reported as errors. Messages saved during the
//! run are not checked.

use meerkat_storage::archive::MAX_TIME_SKEW;
use meerkat_storage::*;
use xmpp_core::Stanza;

use super::Postgres;

const MESSAGE_BATCH_SIZE: i64 = 500;
const ENTRY_BATCH_SIZE: i64 = 5_000;
/// The batch size for checking single-entry messages. It is large because the offline queue may
/// have no index by message id.
const ALONE: usize = 100_000;

/// Selects the messages after $1 up to $2: id, time, stanza, whether it is a single-entry message,
/// and otherwise whether it has any entry.
pub const MESSAGES: &str =
    "SELECT id, (extract(epoch FROM time) * 1000)::bigint, stanza, owners IS NULL,
        EXISTS (SELECT FROM unnest(owners) AS o (account)
            JOIN archive ON archive.owner = o.account AND archive.id = message.id)
        OR EXISTS (SELECT FROM unnest(owners) AS o (account)
            JOIN waiting ON waiting.owner = o.account AND waiting.id = message.id)
    FROM message WHERE id > $1 AND id <= $2 ORDER BY id LIMIT $3";
/// Counts the given single-entry messages that have no offline queue entry.
const ORPHANED: &str =
    "WITH waits AS MATERIALIZED (SELECT id FROM waiting WHERE bond = 0 AND id BETWEEN $2 AND $3)
    SELECT count(*) FROM unnest($1::bigint[]) AS alone (id) JOIN message USING (id)
    WHERE NOT EXISTS (SELECT FROM waits WHERE waits.id = alone.id)";
/// Selects the entries after ($1, $2): owner, id, whether the message exists, and whether it lists
/// the owner.
pub const ARCHIVED: &str = "SELECT archive.owner, archive.id, message.id IS NOT NULL,
        coalesce(archive.owner = ANY (message.owners), false)
    FROM archive LEFT JOIN LATERAL (SELECT id, owners FROM message WHERE id = archive.id OFFSET 0) AS message ON true
    WHERE (archive.owner, archive.id) > ($1, $2) ORDER BY archive.owner, archive.id LIMIT $3";
pub const WAITING: &str = "SELECT waiting.owner, waiting.id, message.id IS NOT NULL,
        CASE bond WHEN 0 THEN message.owners IS NULL
            ELSE coalesce(waiting.owner = ANY (message.owners), false) END
    FROM waiting LEFT JOIN LATERAL (SELECT id, owners FROM message WHERE id = waiting.id OFFSET 0) AS message ON true
    WHERE (waiting.owner, waiting.id) > ($1, $2) ORDER BY waiting.owner, waiting.id LIMIT $3";

type Message = (i64, i64, Vec<u8>, bool, bool);
type Entry = (i64, i64, bool, bool);

impl Postgres {
    pub(super) async fn verify_all(&self) -> Result<ArchiveCheckReport, StoreError> {
        let mut verified = ArchiveCheckReport::default();
        let newest = "SELECT last_value FROM message_id";
        let newest = self
            .pool
            .one(&|| sqlx::query_as(newest))
            .await?
            .map_or(0, |row: (i64,)| row.0);
        self.verify_messages(newest, &mut verified).await?;
        verified.archived = self.verify_entries(ARCHIVED, newest, &mut verified).await?;
        verified.waiting = self.verify_entries(WAITING, newest, &mut verified).await?;
        // An id above the sequence would be assigned a second time.
        let early = "SELECT count(*) FROM message WHERE id > (SELECT last_value FROM message_id)";
        let early: Option<(i64,)> = self.pool.one(&|| sqlx::query_as(early)).await?;
        verified.wrong_ids = early.map_or(0, |row| row.0 as u64);
        Ok(verified)
    }

    async fn verify_messages(
        &self,
        newest: i64,
        verified: &mut ArchiveCheckReport,
    ) -> Result<(), StoreError> {
        let mut last = -1;
        let mut latest = 0;
        let mut alone = Vec::new();
        loop {
            let query = || {
                sqlx::query_as(MESSAGES)
                    .bind(last)
                    .bind(newest)
                    .bind(MESSAGE_BATCH_SIZE)
            };
            let slice: Vec<Message> = self.pool.all(&query).await?;
            let Some(end) = slice.last().map(|message| message.0) else {
                break;
            };
            last = end;
            for (id, time, stanza, is_alone, has_entry) in slice {
                verified.messages += 1;
                verified.unreadable += u64::from(Stanza::read_trusted(&stanza).is_err());
                verified.out_of_order +=
                    u64::from(time.saturating_add(MAX_TIME_SKEW as i64) < latest);
                latest = latest.max(time);
                if is_alone {
                    alone.push(id)
                } else {
                    verified.without_entry += u64::from(!has_entry)
                }
            }
            if alone.len() >= ALONE {
                verified.without_entry += self.count_orphaned(&alone).await?;
                alone.clear();
            }
        }
        verified.without_entry += self.count_orphaned(&alone).await?;
        Ok(())
    }

    /// Counts the messages of `alone`, which is sorted by id, that have no offline queue entry.
    async fn count_orphaned(&self, alone: &[i64]) -> Result<u64, StoreError> {
        let (Some(first), Some(last)) = (alone.first(), alone.last()) else {
            return Ok(0);
        };
        let query = || sqlx::query_as(ORPHANED).bind(alone).bind(first).bind(last);
        let row: Option<(i64,)> = self.pool.one(&query).await?;
        Ok(row.map_or(0, |row| row.0 as u64))
    }

    /// Checks the entries that `sql` selects, and returns their number.
    async fn verify_entries(
        &self,
        sql: &'static str,
        newest: i64,
        verified: &mut ArchiveCheckReport,
    ) -> Result<u64, StoreError> {
        let mut owner = 0;
        let mut id = 0;
        let mut count = 0;
        loop {
            let query = || {
                sqlx::query_as(sql)
                    .bind(owner)
                    .bind(id)
                    .bind(ENTRY_BATCH_SIZE)
            };
            let slice: Vec<Entry> = self.pool.all(&query).await?;
            let Some(last) = slice.last() else {
                return Ok(count);
            };
            (owner, id) = (last.0, last.1);
            for (_, _, has_message, is_named) in slice.into_iter().filter(|entry| entry.1 <= newest)
            {
                count += 1;
                verified.without_message += u64::from(!has_message);
                verified.not_named += u64::from(has_message && !is_named);
            }
        }
    }
}
