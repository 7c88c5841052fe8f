//! SQLite's part of an import from another server (`sql/import`).
//!
//! Messages arrive by owner, but `message` is ordered by time, so inserting them directly would
//! rewrite a page for each. They are *staged* in `import_message` instead, in sorted batches, which
//! a flush merges. The merge reuses the pages that it frees, so the file does not double.

use std::sync::Arc;

use meerkat_base::future::Fut;
use meerkat_storage::import::{ImportTarget, ImportedMessage};
use meerkat_storage::{MessageId, StoreError, StoreFut};
use rusqlite::params;
use xmpp_core::date::format_utc;

use super::connection::Connection;
use super::delete::secure_delete_on;
use super::entries::{INTO_ARCHIVE, INTO_RUNS, INTO_WAITING, runs_of};
use super::executor::{DIALECT, run_now};
use super::failure::{ErrorContext, SqliteError, WriteFailure};
use super::packed::pack_owners;
use super::threads::ConnectionThread;
use super::unindexed_tail::Entry;
use super::{Options, Sqlite, open, replica, writer};
use crate::sql::executor::{Dialect, Failure, SqlTransaction, Statements};
use crate::sql::import::{self, ImportBorder, ImportConnection, ImportDialect, status};
use crate::sql::value::{SqlRow, SqlValue};

/// A flush samples one staged message in this many, and moves this many samples' worth at a time.
const SAMPLING: usize = 256;

/// The *segment* of an id: 32,768 consecutive serial numbers. Appends change only the end of an
/// index that starts with it.
macro_rules! segment {
    () => {
        "(id & 4294967295) >> 15"
    };
}

/// Selects the staged messages up to the id ?1, with one seek for each segment.
macro_rules! staged {
    () => {
        "WITH RECURSIVE segments (number) AS (
            SELECT min(segment) FROM import_message
            UNION ALL SELECT number + 1 FROM segments WHERE number < (SELECT max(segment) FROM import_message)
        ), staged AS MATERIALIZED (
            SELECT place FROM import_message WHERE segment IN segments AND id <= ?1 ORDER BY id LIMIT -1
        ) "
    };
}

/// The messages of accounts that were removed meanwhile are dropped. `OR FAIL` spares a statement
/// journal; an error rolls back the whole transaction anyway.
const MOVE: [&str; 2] = [
    concat!(
        staged!(),
        "INSERT OR FAIL INTO message (id, time, owners, stanza)
         SELECT id, time, owners, stanza FROM staged CROSS JOIN import_message USING (place)
         CROSS JOIN account ON account.number = owner"
    ),
    concat!(
        staged!(),
        "DELETE FROM import_message WHERE place IN staged"
    ),
];

impl Sqlite {
    /// Opens the database for a pass of an import. See `Backend::open_for_import`.
    pub fn open_for_import(options: Options) -> StoreFut<'static, ImportTarget> {
        Box::pin(open_target(Options {
            outbox: None,
            // The index advances by id, so the server builds it after the import.
            full_text: false,
            // The store's writer and the importer wait for each other.
            busy_timeout: import::TRANSACTION_TIMEOUT,
            ..options
        }))
    }
}

async fn open_target(options: Options) -> Result<ImportTarget, StoreError> {
    let named = ErrorContext::new(&options.path, options.watch.clone());
    let lock = open::lock_for_tool(&options.path)?;
    let (settings, context) = (options.clone(), named.clone());
    let open = move || open::open(&settings, &context);
    let mut connection = ConnectionThread::open("sqlite-import", open).await?;
    let (settings, context) = (options.clone(), named.clone());
    let begun = connection.call(move |connection| begin(connection, &settings, &context));
    let border = begun.await.map_err(|failure| named.failure(failure))?;
    let store = Sqlite::start(options, lock, |options, named| {
        options.connect().map_err(|error| named.error(&error))
    });
    let store = store.await?;
    let explain = Box::new(move |failure: Failure| named.failure(failure));
    Ok(import::target(
        Arc::new(store),
        Box::new(connection),
        explain,
        border,
    ))
}

fn begin(
    connection: &mut Connection,
    options: &Options,
    named: &ErrorContext,
) -> Result<ImportBorder, WriteFailure> {
    // No copy of a message may remain in a freed page, where removing its account would miss it.
    secure_delete_on(connection)?;
    let place = options.path.display().to_string();
    let mut transaction = connection.begin()?;
    let border = run_now(status::begin(&mut *transaction, &place, writer::time()))?;
    replica::state::leave_cluster(&mut transaction, &options.path, named)?;
    transaction.commit()?;
    Ok(border)
}

/// Rejects a file with an unfinished import.
pub fn refuse_unfinished(
    connection: &mut Connection,
    options: &Options,
    named: &ErrorContext,
) -> Result<(), StoreError> {
    let place = options.path.display().to_string();
    let checked = run_now(status::refuse_unfinished(connection, &place));
    checked.map_err(|failure| named.failure(failure))
}

const IMPORT_DIALECT: ImportDialect = ImportDialect {
    begin: "BEGIN IMMEDIATE",
    is_unfinished:
        "SELECT EXISTS (SELECT 1 FROM sqlite_schema WHERE name = 'meerkat_import')",
    set_up: &[
        "CREATE TABLE import_archive (owner INTEGER PRIMARY KEY, last INTEGER, checkpoint BLOB) STRICT",
        concat!(
            "CREATE TABLE import_message (
                place INTEGER PRIMARY KEY, id INTEGER, segment INTEGER AS (",
            segment!(),
            ") STORED, owner INTEGER, time TEXT, owners BLOB, stanza BLOB) STRICT"
        ),
        "CREATE INDEX import_message_by_id ON import_message (segment, id)",
    ],
    reserve_ids: "UPDATE progress SET indexed = max(indexed, $1), dead = x''",
    insert_former_ids: "INSERT INTO former_id (owner, id, hash)
        SELECT value ->> 0, value ->> 1, value ->> 2 FROM json_each($1)",
    insert_contacts:
        "INSERT INTO roster (owner, contact, name, groups, subscription, ask, approved, request, listed, changed)
         SELECT value ->> 0, value ->> 1, value ->> 2, value ->> 3, value ->> 4, value ->> 5, value ->> 6,
             unhex(value ->> 7), value ->> 8, 0
         FROM json_each($1) WHERE true ON CONFLICT DO NOTHING",
    clear_archive: &[
        concat!(
            "DELETE FROM import_message WHERE place IN (SELECT place FROM (SELECT id, ",
            segment!(),
            " AS segment FROM archive WHERE owner = $1) CROSS JOIN import_message USING (segment, id))"
        ),
        "DELETE FROM run WHERE owner = $1",
    ],
    finish: "DROP TABLE import_message",
};

impl ImportConnection for Connection {
    fn import_dialect(&self) -> &'static ImportDialect {
        &IMPORT_DIALECT
    }

    fn insert_messages(
        &mut self,
        mut rows: Vec<(MessageId, ImportedMessage)>,
    ) -> Statements<'_, ()> {
        Box::pin(async move {
            insert_entries(self, &rows).map_err(Failure::driver)?;
            rows.sort_unstable_by_key(|row| row.0);
            stage(self, &rows).map_err(Failure::driver)
        })
    }

    fn staged_bounds(&mut self) -> Statements<'_, Vec<MessageId>> {
        Box::pin(async move {
            let sample =
                "SELECT id FROM import_message INDEXED BY import_message_by_id WHERE place % ? = 0";
            let mut ids: Vec<i64> = self
                .all(sample, params![SAMPLING as i64])
                .map_err(Failure::driver)?;
            ids.sort_unstable();
            let bounds = ids.into_iter().step_by(SAMPLING).chain([i64::MAX]);
            Ok(bounds.map(|id| MessageId(id as u64)).collect())
        })
    }

    fn move_staged(&mut self, up_to: MessageId) -> Statements<'_, ()> {
        Box::pin(async move {
            for sql in MOVE {
                self.execute(sql, params![up_to.0 as i64])
                    .map_err(Failure::driver)?;
            }
            Ok(())
        })
    }

    fn disconnect(self: Box<Self>) -> Fut<'static, ()> {
        Box::pin(async move { drop(self) })
    }
}

/// The shared importer runs on the runtime, so each of its steps is a call.
impl ImportConnection for ConnectionThread<Connection> {
    fn import_dialect(&self) -> &'static ImportDialect {
        &IMPORT_DIALECT
    }

    fn insert_messages(&mut self, rows: Vec<(MessageId, ImportedMessage)>) -> Statements<'_, ()> {
        Box::pin(self.call(|connection| run_now(connection.insert_messages(rows))))
    }

    fn staged_bounds(&mut self) -> Statements<'_, Vec<MessageId>> {
        Box::pin(self.call(|connection| run_now(connection.staged_bounds())))
    }

    fn move_staged(&mut self, up_to: MessageId) -> Statements<'_, ()> {
        Box::pin(self.call(move |connection| run_now(connection.move_staged(up_to))))
    }

    fn disconnect(self: Box<Self>) -> Fut<'static, ()> {
        Box::pin(self.close())
    }
}

impl SqlTransaction for ConnectionThread<Connection> {
    fn dialect(&self) -> &'static Dialect {
        &DIALECT
    }

    fn rows<'a>(&'a mut self, sql: &'a str, values: &'a [SqlValue]) -> Statements<'a, Vec<SqlRow>> {
        let (sql, values) = (sql.to_owned(), values.to_vec());
        Box::pin(self.call(move |connection| run_now(connection.rows(&sql, &values))))
    }

    fn run<'a>(&'a mut self, sql: &'a str, values: &'a [SqlValue]) -> Statements<'a, u64> {
        let (sql, values) = (sql.to_owned(), values.to_vec());
        Box::pin(self.call(move |connection| run_now(connection.run(&sql, &values))))
    }
}

fn insert_entries(
    connection: &Connection,
    rows: &[(MessageId, ImportedMessage)],
) -> Result<(), SqliteError> {
    let mut archived = Vec::new();
    let mut queued = Vec::new();
    for (id, ImportedMessage { owner, .. }) in rows {
        let entry = |flag| Entry {
            owner: owner.account,
            id: *id,
            flag,
            peer: owner.peer,
        };
        if owner.role.archived {
            archived.push(entry(owner.role.sent));
        } else {
            queued.push(entry(true));
        }
    }
    INTO_WAITING.insert_all(connection, &queued)?;
    INTO_ARCHIVE.insert_all(connection, &archived)?;
    INTO_RUNS.insert_all(connection, &runs_of(&archived))
}

fn stage(
    connection: &Connection,
    rows: &[(MessageId, ImportedMessage)],
) -> Result<(), SqliteError> {
    let sql = "INSERT INTO import_message (id, owner, time, owners, stanza) VALUES (?, ?, ?, ?, ?)";
    let mut insert = connection.prepare(sql)?;
    let mut owners = Vec::new();
    for (id, message) in rows {
        owners.clear();
        pack_owners(&[message.owner], &mut owners);
        let (owner, time) = (message.owner.account.0 as i64, format_utc(message.time));
        insert.execute((id.0 as i64, owner, time, &owners, &*message.stanza))?;
    }
    Ok(())
}
