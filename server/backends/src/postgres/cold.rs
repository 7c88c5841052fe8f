//! Selects the messages to move to the cold archive, and deletes them afterwards.
//!
//! Whole partitions are moved. Once all archive entries of a partition are in files, it is
//! dropped, so no rows are deleted individually.

use meerkat_base::time::Millis;
use meerkat_storage::*;

use super::read::bounded;
use super::{Postgres, partitions};
use crate::sql::cold::{EntryRow, add_owners};

/// id, time, stanza, owners.
type MessageRow = (i64, i64, Vec<u8>, Option<Vec<i64>>);

/// Selects the upper id bound of the last partition that has ended, and had ended by the time $1.
const BORDER: &str = "SELECT coalesce(max(behind), 0) FROM part WHERE name NOT IN ('kept', 'rest')
    AND behind <= least($1::bigint << 20, meerkat_ended())";
const MESSAGES: &str =
    "SELECT id, (extract(epoch FROM time) * 1000)::bigint, stanza, owners FROM message
    WHERE id > $1 AND id < $2 ORDER BY id LIMIT $3";
/// Selects the archive entries of the given messages. Without `OFFSET 0`, the planner may look them
/// up by owner alone, and read the owner's whole archive for each entry.
const ENTRIES: &str = "SELECT of.owner, of.id, peer, sent
    FROM unnest($1::bigint[], $2::bigint[]) AS of (owner, id)
    CROSS JOIN LATERAL (SELECT peer, sent FROM archive WHERE owner = of.owner AND id = of.id OFFSET 0) AS entry
    WHERE EXISTS (SELECT FROM account WHERE number = of.owner OFFSET 0) ORDER BY of.id, of.owner";

impl Catalogue for Postgres {
    fn cold_cutoff_id<'a>(&'a self, before: Millis) -> StoreFut<'a, MessageId> {
        Box::pin(async move {
            // Ids can encode times up to the year 2248.
            let before = before.min((i64::MAX >> 20) as Millis) as i64;
            let row: Option<(i64,)> = self
                .pool
                .one(&|| sqlx::query_as(BORDER).bind(before))
                .await?;
            // A save that began before the partition ended may still be in progress.
            super::locks::await_saves(&self.pool).await?;
            Ok(MessageId(row.map_or(0, |row| row.0 as u64)))
        })
    }

    fn cold_candidates<'a>(
        &'a self,
        after: MessageId,
        below: MessageId,
        limit: usize,
    ) -> StoreFut<'a, Vec<ColdCandidate>> {
        Box::pin(async move {
            let after = after.0 as i64;
            let below = below.0 as i64;
            let limit = bounded(limit);
            let query = || sqlx::query_as(MESSAGES).bind(after).bind(below).bind(limit);
            let messages: Vec<MessageRow> = self.pool.all(&query).await?;
            let mut of: (Vec<i64>, Vec<i64>) = (Vec::new(), Vec::new());
            for (id, _, _, owners) in &messages {
                of.0.extend(owners.iter().flatten());
                of.1.resize(of.0.len(), *id);
            }
            let query = || sqlx::query_as(ENTRIES).bind(&of.0).bind(&of.1);
            let entries: Vec<EntryRow> = self.pool.all(&query).await?;
            let mut candidates = Vec::with_capacity(messages.len());
            for (id, time, stanza, _) in messages {
                candidates.push(ColdCandidate {
                    id: MessageId(id as u64),
                    time: time as u64,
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
            let up_to = i64::try_from(up_to.0).unwrap_or(i64::MAX);
            let mut dropped = 0;
            while let Some(partition) = partitions::oldest_ended(&self.pool).await?
                && partition.upper_bound - 1 <= up_to
            {
                partitions::drop_partition(&self.pool, &partition, lease).await?;
                dropped += 1;
            }
            Ok(dropped)
        })
    }
}
