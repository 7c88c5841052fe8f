//! Checkpoints of the write-ahead log (WAL), which copy its pages into the database file.
//!
//! By default SQLite checkpoints within a commit, which blocks all writers and does not report disk
//! errors. Here a dedicated connection does most of the work concurrently with the commits:
//!
//! ```text
//! commits    ...............................|  |.......    the log restarts with the next commit
//! checkpoint            |----------------|--|              twice, because commits continue
//! the rest, by the writer                   |--|           between commits, so none are added
//! ```
//!
//! Disk errors must be detected. The operating system may drop pages that it failed to write even
//! though the next sync succeeds (see PostgreSQL's `data_sync_retry`), and recovery reads the log
//! only up to its first hole. After an I/O error, nothing is therefore written until the whole log
//! has been checkpointed.

use meerkat_base::task::{Task, job};
use sqlx::{Connection, SqliteConnection};
use tokio::task::JoinHandle;

use super::open::{Options, suffixed};
use super::wal_space::WalSpace;

/// The log size, in pages, that triggers a checkpoint. A page that was written several times
/// meanwhile is copied only once.
pub const CHECKPOINT_PAGES: i64 = 4000;
/// The maximum number of pages that the writer checkpoints itself, which takes little longer than
/// two syncs.
const MAX_INLINE_PAGES: i64 = 400;
/// The log size at which commits wait because background checkpoints do not keep up. This bounds
/// the log.
const MAX_PAGES: i64 = 4 * CHECKPOINT_PAGES;
pub const PAGE_BYTES: usize = 4096;
/// The approximate number of pages between checks of the log size. Each check costs a statement.
const CHECK_EVERY_PAGES: usize = 500;
// https://www.sqlite.org/rescode.html
const SQLITE_IOERR: u32 = 10;

#[derive(Default)]
pub struct Wal {
    /// The estimated number of pages written since the last check.
    written: usize,
    may_have_a_hole: bool,
    /// The running checkpoint, which returns its connection.
    checkpoint: Option<JoinHandle<Result<SqliteConnection, sqlx::Error>>>,
    /// The connection kept for the next checkpoint.
    connection: Option<SqliteConnection>,
    space: WalSpace,
}

/// The result of a checkpoint: whether it was blocked, the pages in the log, and the pages
/// checkpointed.
type Checkpoint = (i64, i64, i64);

impl Wal {
    pub fn wrote(&mut self, bytes: usize) {
        // Each commit also changes an index page.
        self.written += 2 + bytes / PAGE_BYTES;
    }

    pub fn failed(&mut self, error: &sqlx::Error) {
        let code = error
            .as_database_error()
            .and_then(|error| error.code()?.parse::<u32>().ok());
        if code.is_some_and(|code| code & 0xff == SQLITE_IOERR) && !self.may_have_a_hole {
            job::record_error(&error);
            tracing::warn!(%error, "disk I/O error: writes are suspended until the WAL is checkpointed");
            self.may_have_a_hole = true;
        }
    }

    /// Prepares a connection for writing.
    pub async fn prepare_connection(
        &mut self,
        connection: &mut SqliteConnection,
    ) -> Result<(), sqlx::Error> {
        sqlx::query("PRAGMA wal_autocheckpoint = 0")
            .execute(&mut *connection)
            .await?;
        if self.may_have_a_hole {
            // SQLite rejects a second concurrent checkpoint. The result of the first no longer
            // matters.
            let _ = self.checkpoint_ended().await;
            let (is_in_the_way, ..): Checkpoint = sqlx::query_as("PRAGMA wal_checkpoint(TRUNCATE)")
                .fetch_one(connection)
                .await?;
            if is_in_the_way != 0 {
                let why = "the WAL must be checkpointed after a disk I/O error, but a reader is still using it";
                return Err(sqlx::Error::Protocol(why.to_owned()));
            }
            self.may_have_a_hole = false;
        }
        Ok(())
    }

    /// Returns whether a disk error may have left a hole in the log. Call this before a commit. An
    /// error during the commit fails the commit too, because Linux 4.13 and later report it to
    /// every open file.
    pub async fn check_for_failure(&mut self) -> bool {
        if self
            .checkpoint
            .as_ref()
            .is_some_and(JoinHandle::is_finished)
            && let Err(error) = self.checkpoint_ended().await
        {
            job::record_error(&error);
            tracing::debug!(%error, "failed to checkpoint the WAL");
            self.failed(&error);
        }
        self.may_have_a_hole
    }

    pub fn is_due(&self) -> bool {
        let pages = if self.checkpoint.is_some() {
            MAX_PAGES as usize
        } else {
            CHECK_EVERY_PAGES
        };
        self.written >= pages
    }

    /// Starts a checkpoint if the log is long, or completes the remainder of one. Call this between
    /// commits.
    pub async fn checkpoint_if_long(
        &mut self,
        options: &Options,
        connection: &mut SqliteConnection,
    ) -> Result<(), sqlx::Error> {
        // A checkpoint that is still running has not kept up, so wait for it.
        self.checkpoint_ended().await?;
        self.written = 0;
        // Appending is not atomic on a network file system.
        if !options.network_disk {
            self.space.allocate(suffixed(&options.path, "-wal"));
        }
        let look = sqlx::query_as("PRAGMA wal_checkpoint(NOOP)").fetch_one(&mut *connection);
        let (_, pages, folded): Checkpoint = look.await?;
        if pages < CHECKPOINT_PAGES || folded >= pages {
            return Ok(());
        }
        if pages - folded <= MAX_INLINE_PAGES || pages >= MAX_PAGES {
            return sqlx::query("PRAGMA wal_checkpoint(PASSIVE)")
                .execute(connection)
                .await
                .map(drop);
        }
        let options = options.clone();
        let kept = self.connection.take();
        self.checkpoint = Some(Task::essential("WAL checkpoint").spawn(async move {
            let mut connection = match kept {
                Some(connection) => connection,
                None => options.connect().await?,
            };
            for _ in 0..2 {
                sqlx::query("PRAGMA wal_checkpoint(PASSIVE)")
                    .execute(&mut connection)
                    .await?;
            }
            Ok(connection)
        }));
        Ok(())
    }

    /// Closes the checkpoint connection. Call this before the writer closes its own, which must be
    /// the last.
    pub async fn close(&mut self) {
        self.space.finish().await;
        let _ = self.checkpoint_ended().await;
        if let Some(connection) = self.connection.take() {
            let _ = connection.close().await;
        }
    }

    /// Waits for the running checkpoint, if any.
    async fn checkpoint_ended(&mut self) -> Result<(), sqlx::Error> {
        let Some(checkpoint) = self.checkpoint.take() else {
            return Ok(());
        };
        // The task does not panic, and if the runtime stops, so does the writer.
        self.connection = Some(checkpoint.await.map_err(|_| sqlx::Error::WorkerCrashed)??);
        // Check again soon, so that the remainder stays small.
        self.written = CHECK_EVERY_PAGES;
        Ok(())
    }
}
