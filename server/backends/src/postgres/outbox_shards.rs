//! The shards of the outbox. The column `published` has one bit for each.

use std::time::Duration;

use meerkat_storage::outbox::{ShardSet, ShardedOutbox};
use meerkat_storage::{Job, Lease, MessageId, OutboxPosition, OutboxRow, StoreFut};
use xmpp_core::backoff::Backoff;

use super::Postgres;

/// Selects up to $1 bytes and $2 rows that the holder of the job $3 must publish, with their shards.
/// $4 has the jobs of all shards. Rows with `first = 0` hold account or room events. Only rows after
/// $5 are examined, and $6 selects the completely published ones for deletion.
const UNPUBLISHED: &str = "WITH helpers AS MATERIALIZED (
        SELECT coalesce(bit_or(1 << (array_position($4::text[], job) - 1)), 0) & ~1 AS shards
        FROM lease WHERE job = ANY ($4) AND until > clock_timestamp()
    ), own AS MATERIALIZED (
        SELECT CASE WHEN $3::text = $4[1] THEN 15 & ~shards ELSE 1 << (array_position($4, $3) - 1) END AS shards
        FROM helpers
    ), oldest AS (
        SELECT place, first, content, octet_length(content) AS size,
            CASE WHEN first = 0 THEN 15 ELSE (SELECT shards FROM own) END & ~published AS shards
        FROM outbox WHERE place > $5 AND CASE
            WHEN published = 15 THEN $6::boolean
            WHEN first <> 0 THEN (SELECT shards FROM own) & ~published <> 0
            WHEN $3 <> $4[1] THEN false
            WHEN (SELECT shards FROM helpers) = 0 THEN true
            ELSE coalesce(place < (SELECT place FROM outbox
                WHERE place > $5 AND first <> 0 AND (SELECT shards FROM helpers) & ~published <> 0
                ORDER BY place LIMIT 1), true)
        END ORDER BY place LIMIT $2
    )
    SELECT place, first, content, shards FROM (
        SELECT *, sum(size) OVER (ORDER BY place) AS together FROM oldest
    ) AS added WHERE together - size < $1::bigint ORDER BY place";

/// The rows are locked in order, so that two nodes cannot deadlock.
const MARK_PUBLISHED: &str = "WITH locked AS MATERIALIZED (
        SELECT place FROM outbox WHERE place = ANY ($1::bigint[]) ORDER BY place FOR UPDATE
    ), marked AS (
        UPDATE outbox SET published = published | ($2::integer[])[array_position($1, place)]
        WHERE place = ANY (ARRAY(SELECT place FROM locked)) RETURNING place
    )
    SELECT count(*) FROM marked";

const FIRST_UNPUBLISHED: &str =
    "SELECT place FROM outbox WHERE place > $1 AND published <> 15 ORDER BY place LIMIT 1";

/// Selects the transactions that write to the outbox. An `INSERT` takes this lock before it
/// allocates a position, and keeps it until its row is visible. Unlike a snapshot's `xmin`, the
/// result does not depend on long transactions elsewhere, such as a backup.
const WRITERS: &str = "SELECT virtualtransaction FROM pg_locks
    WHERE relation = 'outbox'::regclass AND mode = 'RowExclusiveLock' AND granted
        AND database = (SELECT oid FROM pg_database WHERE datname = current_database())";
const WRITERS_POLL: Backoff = Backoff::new(Duration::from_millis(5), Duration::from_millis(250));

impl ShardedOutbox for Postgres {
    fn unpublished<'a>(
        &'a self,
        job: Job,
        cursor: Option<OutboxPosition>,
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
                    .bind(cursor.map_or(0, |cursor| cursor.0 as i64))
                    .bind(cursor.is_none() && job == Job::Outbox)
            };
            let rows: Vec<(i64, i64, Vec<u8>, i32)> = self.pool.all(&query).await?;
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
            let (places, shards) = to_arrays(published);
            // The statement is idempotent, so a lost reply is harmless.
            let confirm = || {
                sqlx::query_as("SELECT deleted, bytes FROM meerkat_confirm_shards($1, $2, $3, $4)")
                    .bind(&places)
                    .bind(&shards)
                    .bind(lease.job.name())
                    .bind(lease.epoch as i64)
            };
            let deleted: Option<(i64, i64)> = self.pool.one(&confirm).await?;
            if let (Some(gate), Some((rows, bytes))) = (&self.pool.options.outbox, deleted) {
                gate.record_deleted(rows as u64, bytes as u64);
            }
            Ok(())
        })
    }

    fn mark_published<'a>(
        &'a self,
        published: &'a [(OutboxPosition, ShardSet)],
    ) -> StoreFut<'a, ()> {
        Box::pin(async move {
            let (places, shards) = to_arrays(published);
            let mark = || sqlx::query_as(MARK_PUBLISHED).bind(&places).bind(&shards);
            self.pool.one::<(i64,)>(&mark).await.map(drop)
        })
    }

    fn first_unpublished<'a>(
        &'a self,
        after: OutboxPosition,
    ) -> StoreFut<'a, Option<OutboxPosition>> {
        Box::pin(async move {
            let query = || sqlx::query_as(FIRST_UNPUBLISHED).bind(after.0 as i64);
            let row: Option<(i64,)> = self.pool.one(&query).await?;
            Ok(row.map(|(place,)| OutboxPosition(place as u64)))
        })
    }

    fn wait_for_writers<'a>(&'a self) -> StoreFut<'a, ()> {
        Box::pin(async move {
            let query = || sqlx::query_as(WRITERS);
            let mut awaited: Vec<(String,)> = self.pool.all(&query).await?;
            let mut backoff = WRITERS_POLL;
            while !awaited.is_empty() {
                tokio::time::sleep(backoff.next_delay()).await;
                let running: Vec<(String,)> = self.pool.all(&query).await?;
                awaited.retain(|writer| running.contains(writer));
            }
            Ok(())
        })
    }
}

fn to_arrays(published: &[(OutboxPosition, ShardSet)]) -> (Vec<i64>, Vec<i32>) {
    published
        .iter()
        .map(|(position, shards)| (position.0 as i64, i32::from(shards.0)))
        .unzip()
}
