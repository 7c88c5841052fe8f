//! The event outbox table. Message events are written with their messages (`batch`), and account
//! and room events in the transaction of their write.

use meerkat_base::time::Millis;
use meerkat_storage::outbox::{PackedRow, Packer, WriteEvents};
use meerkat_storage::*;
use sqlx::postgres::PgConnection;

use super::failure::WriteFailure;
use super::writer::now;
use super::{Options, Postgres};

const OLDEST: &str = "SELECT place, first, content FROM (
        SELECT place, first, content, octet_length(content) AS size,
            sum(octet_length(content)) OVER (ORDER BY place) AS together
        FROM (SELECT place, first, content FROM outbox WHERE place > $3 ORDER BY place LIMIT $2) AS oldest
    ) AS added WHERE together - size < $1 ORDER BY place";

const SIZE: &str = "SELECT count(*), coalesce(sum(octet_length(content)), 0)::bigint,
        (extract(epoch FROM min(written)) * 1000)::bigint FROM outbox";

const SIZE_AFTER: &str = "SELECT count(*), coalesce(sum(octet_length(content)), 0)::bigint,
        (extract(epoch FROM min(written)) * 1000)::bigint FROM outbox WHERE place > $1";

const POSITIONS: &str = "SELECT place FROM outbox WHERE place <= $1 ORDER BY place LIMIT $2";

const END: &str = "SELECT place FROM outbox ORDER BY place DESC LIMIT 1";

const CONFIRM: &str = "WITH gone AS (
        DELETE FROM outbox WHERE place = ANY ($1) RETURNING events, octet_length(content) AS bytes
    )
    SELECT count(*), coalesce(sum(events), 0)::bigint, coalesce(sum(bytes), 0)::bigint FROM gone";

const DISCARD: &str = "WITH oldest AS (
        SELECT place, written, octet_length(content) AS size FROM outbox ORDER BY place LIMIT $3
    ), added AS (
        SELECT place, written, sum(size) OVER (ORDER BY place) - size AS older FROM oldest
    ), gone AS (
        DELETE FROM outbox USING added WHERE outbox.place = added.place AND (added.older < $1
            OR added.written < 'epoch'::timestamptz + $2::bigint * interval '1 millisecond')
        RETURNING outbox.events, octet_length(outbox.content) AS bytes
    )
    SELECT count(*), coalesce(sum(events), 0)::bigint, coalesce(sum(bytes), 0)::bigint FROM gone";

/// Returns the outbox rows of a write.
pub fn rows(write: &Write) -> Vec<PackedRow> {
    let mut packer = Packer::default();
    if let Some(events) = WriteEvents::of(write, now()) {
        packer.write(&events);
    }
    packer.finish()
}

/// Inserts a row. Must run in the write's transaction, which holds the account lock.
pub async fn put(connection: &mut PgConnection, row: &PackedRow) -> Result<(), sqlx::Error> {
    let put = sqlx::query("INSERT INTO outbox (first, events, content) VALUES (0, $1, $2)");
    put.bind(row.events as i32)
        .bind(&row.content)
        .execute(connection)
        .await
        .map(|_| ())
}

/// Updates the outbox gate with the outcome of a write.
pub fn committed(options: &Options, rows: &[PackedRow], outcome: &Result<WriteResult, StoreError>) {
    let (Some(gate), Ok(written)) = (&options.outbox, outcome) else {
        return;
    };
    for row in rows {
        gate.record_added(1, row.content.len() as u64);
    }
    if let WriteResult::Deleted(deleted) = written {
        gate.record_deleted(deleted.rows, deleted.bytes);
    }
}

pub async fn confirm(
    connection: &mut PgConnection,
    places: &[OutboxPosition],
) -> Result<WriteResult, WriteFailure> {
    let places: Vec<i64> = places.iter().map(|place| place.0 as i64).collect();
    let (rows, events, bytes) = sqlx::query_as(CONFIRM)
        .bind(places)
        .fetch_one(connection)
        .await?;
    Ok(deleted(rows, events, bytes))
}

pub async fn discard(
    connection: &mut PgConnection,
    bytes: u64,
    before: Millis,
    limit: u32,
) -> Result<WriteResult, WriteFailure> {
    let bytes = i64::try_from(bytes).unwrap_or(i64::MAX);
    let discard = sqlx::query_as(DISCARD)
        .bind(bytes)
        .bind(before as i64)
        .bind(i64::from(limit));
    let (rows, events, bytes) = discard.fetch_one(connection).await?;
    Ok(deleted(rows, events, bytes))
}

fn deleted(rows: i64, events: i64, bytes: i64) -> WriteResult {
    WriteResult::Deleted(OutboxDeletion {
        rows: rows as u64,
        events: events as u64,
        bytes: bytes as u64,
    })
}

fn size_of_row(row: Option<(i64, i64, Option<i64>)>) -> OutboxSize {
    let (rows, bytes, oldest) = row.unwrap_or_default();
    OutboxSize {
        rows: rows as u64,
        bytes: bytes as u64,
        oldest: oldest.map(|time| time as u64),
    }
}

impl Outbox for Postgres {
    fn outbox<'a>(
        &'a self,
        after: OutboxPosition,
        bytes: u64,
        rows: u32,
    ) -> StoreFut<'a, Vec<OutboxRow>> {
        Box::pin(async move {
            let bytes = i64::try_from(bytes).unwrap_or(i64::MAX);
            let query = || {
                sqlx::query_as(OLDEST)
                    .bind(bytes)
                    .bind(i64::from(rows))
                    .bind(after.0 as i64)
            };
            let rows: Vec<(i64, i64, Vec<u8>)> = self.pool.all(&query).await?;
            let row = |(place, first, content): (i64, i64, Vec<u8>)| OutboxRow {
                position: OutboxPosition(place as u64),
                first: MessageId(first as u64),
                content: content.into(),
            };
            Ok(rows.into_iter().map(row).collect())
        })
    }

    fn outbox_size<'a>(&'a self) -> StoreFut<'a, OutboxSize> {
        Box::pin(async move {
            let size = size_of_row(self.pool.one(&|| sqlx::query_as(SIZE)).await?);
            self.pool
                .options
                .outbox
                .iter()
                .for_each(|gate| gate.set(&size));
            Ok(size)
        })
    }

    fn outbox_size_after<'a>(&'a self, after: OutboxPosition) -> StoreFut<'a, OutboxSize> {
        Box::pin(async move {
            let query = || sqlx::query_as(SIZE_AFTER).bind(after.0 as i64);
            Ok(size_of_row(self.pool.one(&query).await?))
        })
    }

    fn outbox_positions<'a>(
        &'a self,
        up_to: OutboxPosition,
        limit: u32,
    ) -> StoreFut<'a, Vec<OutboxPosition>> {
        Box::pin(async move {
            let query = || {
                sqlx::query_as(POSITIONS)
                    .bind(up_to.0 as i64)
                    .bind(i64::from(limit))
            };
            let rows: Vec<(i64,)> = self.pool.all(&query).await?;
            let position = |(place,): (i64,)| OutboxPosition(place as u64);
            Ok(rows.into_iter().map(position).collect())
        })
    }

    fn outbox_end<'a>(&'a self) -> StoreFut<'a, OutboxPosition> {
        Box::pin(async move {
            let row: Option<(i64,)> = self.pool.one(&|| sqlx::query_as(END)).await?;
            Ok(OutboxPosition(row.map_or(0, |(place,)| place as u64)))
        })
    }
}
