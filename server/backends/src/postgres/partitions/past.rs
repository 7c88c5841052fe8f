//! The partitions of imported messages. Without them all history would be in `first`, and could
//! neither expire nor move to the cold archive month by month.

use meerkat_storage::{MessageId, StoreError};
use sqlx::{AssertSqlSafe, PgConnection};

use crate::postgres::pool::Pool;

/// The number of past months that get a partition. Older messages share `first`. PostgreSQL's default
/// lock table suffices for 100 partitions (`locks.rs`).
const MAX_MONTHS: u32 = 60;

/// Re-creates `first` in an empty database whose server has dropped it.
pub const RESTORE_FIRST: &str = "DO $$
    DECLARE
        bound bigint;
    BEGIN
        DELETE FROM part WHERE name = 'kept' RETURNING behind INTO bound;
        IF FOUND THEN
            DROP TABLE message_kept;
            PERFORM meerkat_make_part('first', 0, bound);
        END IF;
    END $$";

/// Deletes the former ids below $2 of a page of accounts after $1, and selects the last account.
const FORGET_FORMER_IDS: &str = "WITH page AS MATERIALIZED (
        SELECT number FROM account WHERE number > $1 AND EXISTS (SELECT FROM former_id) ORDER BY number LIMIT 100
    ), deleted AS (
        DELETE FROM former_id WHERE owner = ANY (ARRAY(SELECT number FROM page)) AND id < $2
    )
    SELECT max(number) FROM page";

/// Splits the months from that of `lowest` on off the partition `first`. That stays empty until all
/// [`MAX_MONTHS`] exist, so no row has to move.
pub async fn create_months(
    connection: &mut PgConnection,
    lowest: MessageId,
) -> Result<(), sqlx::Error> {
    let sql = format!(
        "DO $$
        DECLARE
            low bigint := greatest((meerkat_month({}, 0)).first, (meerkat_month(meerkat_now(), -{MAX_MONTHS})).first);
            high bigint := (SELECT behind FROM part WHERE name = 'first');
        BEGIN
            IF low >= high OR EXISTS (SELECT FROM message_first) THEN
                RETURN;
            END IF;
            LOCK TABLE ONLY archive, ONLY message, ONLY message_text IN ACCESS EXCLUSIVE MODE;
            DROP TABLE message_first, archive_first, message_text_first;
            DELETE FROM part WHERE name = 'first';
            PERFORM meerkat_make_part('first', 0, low);
            WHILE low < high LOOP
                PERFORM meerkat_make_part((meerkat_month(low, 0)).name, low, least(high, (meerkat_month(low, 1)).first));
                low := (meerkat_month(low, 1)).first;
            END LOOP;
        END $$",
        lowest.0
    );
    let create = sqlx::query(AssertSqlSafe(sql)).persistent(false);
    create.execute(connection).await.map(drop)
}

/// Deletes the former ids of the messages below an id, which have expired.
pub async fn forget_former_ids(pool: &Pool, below: i64) -> Result<(), StoreError> {
    let mut position = Some(0_i64);
    while let Some(after) = position {
        let forget = || sqlx::query_as(FORGET_FORMER_IDS).bind(after).bind(below);
        let last: Option<(Option<i64>,)> = pool.one(&forget).await?;
        position = last.and_then(|row| row.0);
    }
    Ok(())
}
