//! The [`Importer`] of both databases (docs/development/design/import.md). It has a connection of
//! its own, beside those of the open store.
//!
//! Archives arrive by owner, but SQLite's `message` is ordered by time, so a direct insert would
//! rewrite a page for each message. Sorted batches are appended to `import_message` instead, and
//! merged at the end of a pass.
//!
//! On PostgreSQL, a batch's months are split off the partition `first`, so that history expires by
//! month. Ordinary writes do not wait for the disk; the importer's own commits make them durable.
//! Its connection is therefore never reopened, and a restart or failover ends the pass.

mod append;
mod bulk;
mod numbering;
mod owners;
pub mod status;

use std::sync::Arc;
use std::time::Duration;

use meerkat_base::future::Fut;
use meerkat_storage::import::{
    Appended, ImportBatch, ImportCounts, ImportTarget, ImportedItem, ImportedMessage,
    ImportedOwner, Importer,
};
use meerkat_storage::pubsub::NodeChange;
use meerkat_storage::{AccountNumber, MessageId, RosterItem, Store, StoreError, StoreFut};
use tokio::sync::Mutex;
use tokio::time::timeout;

use super::executor::{Failure, SqlTransaction, Statements};
use super::value::{InvalidRow, SqlRow, SqlValue};
pub use numbering::ImportBorder;

/// The time limit for one transaction, which may count or delete millions of rows.
pub const TRANSACTION_TIMEOUT: Duration = Duration::from_mins(30);
const CLOSE_TIMEOUT: Duration = Duration::from_secs(5);

/// Converts a failure to an error for the operator.
pub type Explain = Box<dyn Fn(Failure) -> StoreError + Send + Sync>;

/// The statements of one transaction.
type Body<T> = Box<dyn for<'c> FnOnce(&'c mut dyn ImportConnection) -> Statements<'c, T> + Send>;

/// The statements of an import that differ between the databases.
pub struct ImportDialect {
    /// Starts a transaction that writes.
    pub begin: &'static str,
    /// Selects whether the table `meerkat_import` exists.
    pub is_unfinished: &'static str,
    /// Prepares an empty database, and creates `import_archive (owner, last, checkpoint)`.
    pub set_up: &'static [&'static str],
    /// Makes the ids of saved messages continue after `$1`.
    pub reserve_ids: &'static str,
    /// Inserts a JSON array of `[owner, id, hash]`.
    pub insert_former_ids: &'static str,
    /// Inserts a JSON array of roster rows, whose requests are in hexadecimal.
    pub insert_contacts: &'static str,
    /// Deletes the archive of `$1` from the tables that only this database has.
    pub clear_archive: &'static [&'static str],
    /// Runs at the end of the import.
    pub finish: &'static str,
}

/// The steps of an import that differ between the databases.
pub trait ImportConnection: SqlTransaction {
    /// Returns the statements that only this database has.
    fn import_dialect(&self) -> &'static ImportDialect;
    /// Prepares the tables for ids from `lowest` on.
    fn prepare_ids(&mut self, _lowest: MessageId) -> Statements<'_, ()> {
        Box::pin(async { Ok(()) })
    }
    /// Inserts messages, which are sorted by owner and id, and their entries.
    fn insert_messages(&mut self, rows: Vec<(MessageId, ImportedMessage)>) -> Statements<'_, ()>;
    /// Returns ascending ids that divide the staged messages into transactions.
    fn staged_bounds(&mut self) -> Statements<'_, Vec<MessageId>> {
        Box::pin(async { Ok(Vec::new()) })
    }
    /// Moves the staged messages up to an id into `message`.
    fn move_staged(&mut self, _up_to: MessageId) -> Statements<'_, ()> {
        Box::pin(async { Ok(()) })
    }
    /// Closes the connection.
    fn disconnect(self: Box<Self>) -> Fut<'static, ()>;
}

/// Combines an open store with the connection on which [`status::begin`] has run.
pub fn target(
    store: Arc<dyn Store>,
    connection: Box<dyn ImportConnection>,
    explain: Explain,
    border: ImportBorder,
) -> ImportTarget {
    let importer = Box::new(SqlImporter {
        store: store.clone(),
        connection: Mutex::new(Some(connection)),
        explain,
        border,
    });
    ImportTarget { store, importer }
}

struct SqlImporter {
    store: Arc<dyn Store>,
    /// A transaction takes the connection out, so that cancelling it closes the connection. It is
    /// never reopened, because in PostgreSQL it holds the lock that excludes other imports.
    connection: Mutex<Option<Box<dyn ImportConnection>>>,
    explain: Explain,
    border: ImportBorder,
}

impl SqlImporter {
    fn transaction<T: Send + 'static>(
        &self,
        body: impl for<'c> FnOnce(&'c mut dyn ImportConnection) -> Statements<'c, T> + Send + 'static,
    ) -> StoreFut<'_, T> {
        self.commit(Box::new(body))
    }

    /// The body is boxed, so that this is not compiled for each transaction.
    fn commit<T: Send + 'static>(&self, body: Body<T>) -> StoreFut<'_, T> {
        Box::pin(async move {
            let mut slot = self.connection.lock().await;
            let mut sql = slot.take().ok_or_else(StoreError::closed)?;
            let statements = async {
                let begin = sql.import_dialect().begin;
                sql.run(begin, &[]).await?;
                let outcome = body(&mut *sql).await;
                let end = if outcome.is_ok() {
                    "COMMIT"
                } else {
                    "ROLLBACK"
                };
                let ended = sql.run(end, &[]).await;
                outcome.and_then(|value| ended.map(|_| value))
            };
            let Ok(outcome) = timeout(TRANSACTION_TIMEOUT, statements).await else {
                let seconds = TRANSACTION_TIMEOUT.as_secs();
                let why = format!("the target database did not answer within {seconds} s");
                return Err(StoreError::Unavailable(why));
            };
            *slot = Some(sql);
            outcome.map_err(&self.explain)
        })
    }
}

impl Importer for SqlImporter {
    fn border(&self) -> MessageId {
        self.border.0
    }

    fn append(&self, batch: ImportBatch) -> StoreFut<'_, Appended> {
        let border = self.border;
        let oldest = batch.messages.iter().map(|message| message.time).min();
        Box::pin(async move {
            if let Some(oldest) = oldest {
                let lowest = border.next_id(None, oldest, 0);
                self.transaction(move |sql| sql.prepare_ids(lowest)).await?;
            }
            self.transaction(move |sql| Box::pin(append::append(sql, border, batch)))
                .await
        })
    }

    fn flush<'a>(&'a self, progress: &'a mut (dyn FnMut(usize, usize) + Send)) -> StoreFut<'a, ()> {
        Box::pin(async {
            let bounds = self.transaction(|sql| sql.staged_bounds()).await?;
            let total = bounds.len();
            for (done, bound) in bounds.into_iter().enumerate() {
                progress(done, total);
                self.transaction(move |sql| sql.move_staged(bound)).await?;
            }
            Ok(())
        })
    }

    fn put_contacts(&self, contacts: Vec<(AccountNumber, RosterItem)>) -> StoreFut<'_, ()> {
        self.transaction(move |sql| Box::pin(owners::put_contacts(sql, contacts)))
    }

    fn put_items(&self, items: Vec<ImportedItem>) -> StoreFut<'_, ()> {
        self.transaction(move |sql| Box::pin(bulk::put_items(sql, items)))
    }

    fn put_nodes(&self, changes: Vec<NodeChange>) -> StoreFut<'_, ()> {
        self.transaction(move |sql| Box::pin(bulk::put_nodes(sql, changes)))
    }

    fn owners(&self, after: AccountNumber, limit: usize) -> StoreFut<'_, Vec<ImportedOwner>> {
        self.transaction(move |sql| Box::pin(owners::page(sql, after, limit)))
    }

    fn clear_archive(&self, owner: AccountNumber) -> StoreFut<'_, ()> {
        self.transaction(move |sql| Box::pin(owners::clear_archive(sql, owner)))
    }

    fn clear_state(&self) -> StoreFut<'_, ()> {
        Box::pin(async {
            // Queued messages may still be staged.
            self.flush(&mut |_, _| {}).await?;
            self.transaction(|sql| Box::pin(owners::clear_state(sql)))
                .await
        })
    }

    fn counts(&self) -> StoreFut<'_, ImportCounts> {
        self.transaction(|sql| Box::pin(owners::counts(sql)))
    }

    fn finish(&self) -> StoreFut<'_, ()> {
        Box::pin(async {
            self.flush(&mut |_, _| {}).await?;
            self.transaction(|sql| Box::pin(status::finish(sql))).await
        })
    }

    fn close(&self) -> Fut<'_, ()> {
        Box::pin(async {
            let connection = self.connection.lock().await.take();
            if let Some(connection) = connection {
                // Everything is committed, so a connection that hangs can be dropped.
                let _ = timeout(CLOSE_TIMEOUT, connection.disconnect()).await;
            }
            self.store.close().await;
        })
    }
}

async fn one_row(
    sql: &mut dyn SqlTransaction,
    statement: &str,
    values: &[SqlValue],
) -> Result<SqlRow, Failure> {
    let row = sql.rows(statement, values).await?.pop();
    Ok(row.ok_or(InvalidRow::Missing)?)
}

async fn run_all(sql: &mut dyn SqlTransaction, statements: &[&str]) -> Result<(), Failure> {
    for statement in statements {
        sql.run(statement, &[]).await?;
    }
    Ok(())
}
