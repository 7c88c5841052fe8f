//! The shards of the outbox. The column `published` has one bit for each.

use meerkat_storage::outbox::{ShardSet, ShardedOutbox};
use meerkat_storage::{Job, Lease, MessageId, OutboxPosition, OutboxRow, StoreFut, Upgrade};

use super::Postgres;

/// A relay of an earlier release would ignore the column, and publish everything again.
const FIRST_WITH_SHARDS: u32 = 17;

/// Selects up to $1 bytes and $2 rows that the holder of the job $3 must publish, with their shards.
/// $4 has the jobs of all shards. Rows with `first = 0` hold account events.
const UNPUBLISHED: &str = "WITH helpers AS MATERIALIZED (
        SELECT coalesce(bit_or(1 << (array_position($4::text[], job) - 1)), 0) & ~1 AS shards
        FROM lease WHERE job = ANY ($4) AND until > clock_timestamp()
    ), own AS MATERIALIZED (
        SELECT CASE WHEN $3::text = $4[1] THEN 15 & ~shards ELSE 1 << (array_position($4, $3) - 1) END AS shards
        FROM helpers
    ), oldest AS (
        SELECT place, first, content, octet_length(content) AS size,
            CASE WHEN first = 0 THEN 15 ELSE (SELECT shards FROM own) END & ~published AS shards
        FROM outbox WHERE CASE
            WHEN first <> 0 THEN (SELECT shards FROM own) & ~published <> 0
            WHEN $3 <> $4[1] THEN false
            WHEN (SELECT shards FROM helpers) = 0 THEN true
            ELSE coalesce(place < (SELECT place FROM outbox
                WHERE first <> 0 AND (SELECT shards FROM helpers) & ~published <> 0 ORDER BY place LIMIT 1), true)
        END ORDER BY place LIMIT $2
    )
    SELECT place, first, content, shards FROM (
        SELECT *, sum(size) OVER (ORDER BY place) AS together FROM oldest
    ) AS added WHERE together - size < $1::bigint ORDER BY place";

impl ShardedOutbox for Postgres {
    fn can_be_shared<'a>(&'a self) -> StoreFut<'a, bool> {
        Box::pin(async { Ok(self.schema().await?.version >= FIRST_WITH_SHARDS) })
    }

    fn unpublished<'a>(
        &'a self,
        job: Job,
        bytes: u64,
        rows: u32,
    ) -> StoreFut<'a, Vec<(OutboxRow, ShardSet)>> {
        Box::pin(async move {
            let jobs = Job::OUTBOX_SHARDS.map(Job::name).to_vec();
            let query = || {
                sqlx::query_as(UNPUBLISHED)
                    .bind(i64::try_from(bytes).unwrap_or(i64::MAX))
                    .bind(i64::from(rows))
                    .bind(job.name())
                    .bind(&jobs)
            };
            let rows: Vec<(i64, i64, Vec<u8>, i32)> = self.pool.all(query).await?;
            let rows = rows.into_iter().map(|(place, first, content, shards)| {
                let row = OutboxRow {
                    position: OutboxPosition(place as u64),
                    first: MessageId(first as u64),
                    content: content.into(),
                };
                (row, ShardSet(shards as u8))
            });
            Ok(rows.collect())
        })
    }

    fn confirm_shards<'a>(
        &'a self,
        lease: &'a Lease,
        published: &'a [(OutboxPosition, ShardSet)],
    ) -> StoreFut<'a, ()> {
        Box::pin(async move {
            let (places, shards): (Vec<i64>, Vec<i32>) = published
                .iter()
                .map(|(position, shards)| (position.0 as i64, i32::from(shards.0)))
                .unzip();
            // The statement is idempotent, so a lost reply is harmless.
            let confirm = || {
                sqlx::query_as("SELECT deleted, bytes FROM meerkat_confirm_shards($1, $2, $3, $4)")
                    .bind(&places)
                    .bind(&shards)
                    .bind(lease.job.name())
                    .bind(lease.epoch as i64)
            };
            let deleted: Option<(i64, i64)> = self.pool.one(confirm).await?;
            if let (Some(gate), Some((rows, bytes))) = (&self.pool.options.outbox, deleted) {
                gate.record_deleted(rows as u64, bytes as u64);
            }
            Ok(())
        })
    }
}
