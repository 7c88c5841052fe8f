//! Imports all data of another store, page by page. Each page is one transaction that also records
//! the progress, so an interrupted copy can resume. No node serves the database until the copy is
//! complete.

use meerkat_storage::StoreError;
use sqlx::postgres::PgConnection;
use sqlx::{AssertSqlSafe, Connection, Postgres, Transaction};

use super::batch::Batch;
use super::connect::{self, OpenError};
use super::{Options, schema};
use crate::maintenance::copy::{
    AccountPage, ColdRows, MessagePage, OutboxPage, Progress, Rows, TableChecksum, checksum_query,
    checksummed_tables,
};
use crate::sql::tables::{self, Table, Transfer};

pub struct Import {
    connection: PgConnection,
    options: Options,
}

const PROGRESS: &str = "\
CREATE TABLE meerkat_copy (
    one boolean PRIMARY KEY CHECK (one),
    source text NOT NULL,
    account bigint NOT NULL DEFAULT 0,
    shared boolean NOT NULL DEFAULT false,
    message bigint NOT NULL DEFAULT 0,
    messages bigint NOT NULL DEFAULT 0,
    bytes bigint NOT NULL DEFAULT 0,
    entries bigint NOT NULL DEFAULT 0
)";

impl Import {
    /// Starts a copy, or resumes an unfinished copy from the same source.
    pub async fn open(options: &Options, source: &str) -> Result<(Import, Progress), StoreError> {
        let connection = connect::connect(options).await.map_err(OpenError::error)?;
        let connection = schema::migrate(connection, &options.context)
            .await
            .map_err(OpenError::error)?;
        let mut import = Import {
            connection,
            options: options.clone(),
        };
        let progress = import
            .begin(source)
            .await
            .map_err(|error| options.context.error(&error))??;
        Ok((import, progress))
    }

    async fn begin(&mut self, source: &str) -> Result<Result<Progress, StoreError>, sqlx::Error> {
        let settings = "SET statement_timeout = 0; SET enable_seqscan = on";
        sqlx::raw_sql(settings)
            .execute(&mut self.connection)
            .await?;
        let place = &self.options.context.place;
        let refuse = |why: String| Ok(Err(StoreError::Conflict(why)));
        if !schema::is_copy_unfinished(&mut self.connection).await? {
            let is_empty: bool = sqlx::query_scalar(
                "SELECT NOT EXISTS (SELECT FROM account) AND NOT EXISTS (SELECT FROM message)
                 AND NOT EXISTS (SELECT FROM shared_secret) AND to_regclass('meerkat_import') IS NULL",
            )
            .fetch_one(&mut self.connection)
            .await?;
            if !is_empty {
                return refuse(format!(
                    "{place} is not empty: copy into a database that no server has used"
                ));
            }
            let mut transaction = self.connection.begin().await?;
            sqlx::raw_sql(PROGRESS).execute(&mut *transaction).await?;
            let note = sqlx::query("INSERT INTO meerkat_copy (one, source) VALUES (true, $1)")
                .bind(source);
            note.execute(&mut *transaction).await?;
            transaction.commit().await?;
        }
        let (begun, account, shared, message): (String, i64, bool, i64) =
            sqlx::query_as("SELECT source, account, shared, message FROM meerkat_copy")
                .fetch_one(&mut self.connection)
                .await?;
        if begun != source {
            return refuse(format!(
                "{place} has an unfinished copy of {begun}, and not of {source}"
            ));
        }
        Ok(Ok(Progress {
            account: account as u64,
            shared,
            message: message as u64,
        }))
    }

    pub async fn accounts(&mut self, page: AccountPage) -> Result<(), StoreError> {
        let note = sqlx::query("UPDATE meerkat_copy SET account = $1").bind(page.last as i64);
        let written = write_rows(&mut self.connection, &page.rows, note).await;
        written.map_err(|error| self.options.context.error(&error))
    }

    pub async fn shared(&mut self, rows: &[Rows]) -> Result<(), StoreError> {
        let note = sqlx::query("UPDATE meerkat_copy SET shared = $1").bind(true);
        let written = write_rows(&mut self.connection, rows, note).await;
        written.map_err(|error| self.options.context.error(&error))
    }

    pub async fn messages(&mut self, page: MessagePage) -> Result<(), StoreError> {
        let batch = Batch::new(page.drafts.iter());
        let bytes: usize = page.drafts.iter().map(|draft| draft.stanza.len()).sum();
        let write = async {
            let mut transaction = self.connection.begin().await?;
            batch.copy(&mut transaction, &page.ids).await?;
            let note = sqlx::query(
                "UPDATE meerkat_copy SET message = $1, messages = messages + $2, bytes = bytes + $3,
                     entries = entries + $4",
            );
            let note = note.bind(page.last as i64).bind(page.ids.len() as i64);
            note.bind(bytes as i64)
                .bind(batch.entries() as i64)
                .execute(&mut *transaction)
                .await?;
            transaction.commit().await
        };
        write
            .await
            .map_err(|error| self.options.context.error(&error))
    }

    /// Imports outbox rows with their existing positions.
    pub async fn outbox(&mut self, page: OutboxPage) -> Result<(), StoreError> {
        for (place, first, written, events, content) in page.rows {
            let put = sqlx::query(
                "INSERT INTO outbox (place, first, written, events, content)
                 VALUES ($1, $2, $3::timestamptz, $4, $5) ON CONFLICT (place) DO NOTHING",
            );
            let put = put
                .bind(place)
                .bind(first)
                .bind(written)
                .bind(events as i32)
                .bind(content);
            put.execute(&mut self.connection)
                .await
                .map_err(|error| self.options.context.error(&error))?;
        }
        Ok(())
    }

    /// Imports the catalogue rows of a cold file with its existing number.
    pub async fn cold(&mut self, page: ColdRows) -> Result<(), StoreError> {
        // No progress is recorded, because existing rows are skipped.
        let note = sqlx::query("SELECT 1");
        let written = write_rows(&mut self.connection, &page.rows, note).await;
        written.map_err(|error| self.options.context.error(&error))
    }

    /// Imports a page of a table that is copied by row id.
    pub async fn by_rowid(&mut self, rows: Rows) -> Result<(), StoreError> {
        let written = insert(&mut self.connection, &rows).await;
        written.map_err(|error| self.options.context.error(&error))
    }

    /// Computes the same checksums as the export (`sqlite/export.rs`).
    pub async fn sums(&mut self) -> Result<Vec<TableChecksum>, StoreError> {
        let mut sums = Vec::new();
        for table in checksummed_tables() {
            let sql = checksum_query(table, "cardinality");
            let sum = sqlx::query_as(AssertSqlSafe(sql))
                .fetch_one(&mut self.connection)
                .await;
            let (rows, sum): (i64, i64) =
                sum.map_err(|error| self.options.context.error(&error))?;
            sums.push(TableChecksum {
                table: table.name,
                rows,
                sum,
            });
        }
        Ok(sums)
    }

    /// Returns the totals of messages, bytes and entries, first as read from the source and then as
    /// stored.
    pub async fn message_sums(&mut self) -> Result<([i64; 3], [i64; 3]), StoreError> {
        sqlx::query_as(
            "SELECT ARRAY[messages, bytes, entries], ARRAY[
                 (SELECT count(*) FROM message),
                 (SELECT coalesce(sum(octet_length(stanza)), 0)::bigint FROM message),
                 (SELECT count(*) FROM waiting) + (SELECT count(*) FROM archive)
             ] FROM meerkat_copy",
        )
        .fetch_one(&mut self.connection)
        .await
        .map_err(|error| self.options.context.error(&error))
    }

    /// Advances the sequences so that no number is reused, and releases the database for use by
    /// nodes.
    pub async fn finish(
        mut self,
        last_account: u64,
        last_message: u64,
        last_event: u64,
    ) -> Result<(), StoreError> {
        let named = self.options.context.clone();
        let finish = async {
            let mut transaction: Transaction<'_, Postgres> = self.connection.begin().await?;
            for table in tables::all() {
                advance_sequence(&mut transaction, table).await?;
            }
            // The numbers of removed accounts and the ids of deleted messages are skipped too. So
            // are the positions of deleted outbox rows, which the sinks' cursors have passed.
            sqlx::query(
                "SELECT setval('account_number_seq', greatest($1, 1), $1 > 0),
                     setval('message_id', greatest($2, (SELECT last_value FROM message_id))),
                     setval('outbox_place_seq', greatest($3, 1))",
            )
            .bind(last_account as i64)
            .bind(last_message as i64)
            .bind(last_event as i64)
            .execute(&mut *transaction)
            .await?;
            sqlx::raw_sql("DROP TABLE meerkat_copy")
                .execute(&mut *transaction)
                .await?;
            transaction.commit().await?;
            sqlx::raw_sql("ANALYZE").execute(&mut self.connection).await
        };
        finish
            .await
            .map(|_| ())
            .map_err(|error| named.error(&error))
    }
}

type Note<'q> = sqlx::query::Query<'q, Postgres, sqlx::postgres::PgArguments>;

async fn write_rows(
    connection: &mut PgConnection,
    rows: &[Rows],
    note: Note<'_>,
) -> Result<(), sqlx::Error> {
    let mut transaction = connection.begin().await?;
    for rows in rows {
        insert(&mut transaction, rows).await?;
    }
    note.execute(&mut *transaction).await?;
    transaction.commit().await
}

async fn insert(connection: &mut PgConnection, rows: &Rows) -> Result<(), sqlx::Error> {
    let name = rows.table.name;
    let columns: Vec<&str> = rows.table.columns.iter().map(|column| column.0).collect();
    let columns = columns.join(", ");
    let on_conflict = match rows.table.transfer {
        // No progress is recorded for these tables, so a resumed copy repeats their rows.
        Transfer::WithColdFile(_) | Transfer::ByRowid => "ON CONFLICT DO NOTHING",
        _ => "",
    };
    let sql = format!(
        "INSERT INTO {name} ({columns})
         SELECT {columns} FROM json_populate_recordset(NULL::{name}, $1::json) {on_conflict}"
    );
    let insert = sqlx::query(AssertSqlSafe(sql)).bind(&rows.json);
    insert.execute(connection).await.map(drop)
}

/// Makes the table's sequence, if it has one, continue after the copied rows.
async fn advance_sequence(connection: &mut PgConnection, table: &Table) -> Result<(), sqlx::Error> {
    let Some(column) = table.serial() else {
        return Ok(());
    };
    let name = table.name;
    let sql = format!(
        "SELECT setval(pg_get_serial_sequence('{name}', '{column}'), greatest(max({column}), 1))
         FROM {name}"
    );
    sqlx::query(AssertSqlSafe(sql))
        .execute(connection)
        .await
        .map(drop)
}
