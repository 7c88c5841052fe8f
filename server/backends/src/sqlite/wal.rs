//! The write-ahead log, and when it is folded into the file (a checkpoint, in SQLite's words).
//!
//! SQLite would do so within a commit, for which everybody would wait, and tell nobody when the disk fails at it. Here a
//! connection of its own does most of it beside the commits:
//!
//! ```text
//! commits    ...............................|  |.......    the log begins anew with the next commit
//! checkpoint            |----------------|--|              twice, as commits go on meanwhile
//! the rest, by the writer                   |--|           what still came: between two commits there is no more
//! ```
//!
//! That the disk failed must be known: what it did not take may be forgotten, though the next sync succeeds (PostgreSQL
//! found this out for all, see its `data_sync_retry`), and the log is read up to its first hole. So after an error of the
//! disk nothing is written until all of the log is in the file.

use sqlx::{Connection, SqliteConnection};
use tokio::task::JoinHandle;

use super::open::Options;

/// From so many pages on it is folded. A page that was written several times meanwhile goes into the file once.
pub const LONG: i64 = 4000;
/// The writer itself folds no more than this, which takes it hardly longer than two syncs.
const REST: i64 = 400;
/// Where checkpoints beside the commits do not keep up, commits wait: the log is not to grow without end.
const LONGEST: i64 = 4 * LONG;
const PAGE_BYTES: usize = 4096;
/// It is looked at after about so many pages: that is a statement more.
const LOOK_AFTER: usize = 500;
// https://www.sqlite.org/rescode.html
const SQLITE_IOERR: u32 = 10;

#[derive(Default)]
pub struct Log {
    /// Pages that were written since it was looked at, about.
    written: usize,
    may_have_a_hole: bool,
    /// The checkpoint under way. It gives its connection back.
    checkpoint: Option<JoinHandle<Result<SqliteConnection, sqlx::Error>>>,
    /// For the next checkpoint.
    connection: Option<SqliteConnection>,
}

/// What a checkpoint answers: whether somebody was in its way, the log's pages, and how many of them are in the file.
type Checkpoint = (i64, i64, i64);

impl Log {
    pub fn wrote(&mut self, bytes: usize) {
        // Each commit changes a page of some index, too.
        self.written += 2 + bytes / PAGE_BYTES;
    }

    pub fn failed(&mut self, error: &sqlx::Error) {
        let code = error
            .as_database_error()
            .and_then(|error| error.code()?.parse::<u32>().ok());
        if code.is_some_and(|code| code & 0xff == SQLITE_IOERR) && !self.may_have_a_hole {
            tracing::warn!(%error, "the disk failed: nothing is written until the log is in the file");
            self.may_have_a_hole = true;
        }
    }

    /// Prepares a connection that is going to write.
    pub async fn take(&mut self, connection: &mut SqliteConnection) -> Result<(), sqlx::Error> {
        sqlx::query("PRAGMA wal_autocheckpoint = 0")
            .execute(&mut *connection)
            .await?;
        if self.may_have_a_hole {
            // Of two checkpoints at a time SQLite refuses the second. How the first ends makes no difference any more.
            let _ = self.checkpoint_ended().await;
            let (is_in_the_way, ..): Checkpoint = sqlx::query_as("PRAGMA wal_checkpoint(TRUNCATE)")
                .fetch_one(connection)
                .await?;
            if is_in_the_way != 0 {
                let why = "after an error of the disk its log must go into the file first, and is still being read";
                return Err(sqlx::Error::Protocol(why.to_owned()));
            }
            self.may_have_a_hole = false;
        }
        Ok(())
    }

    /// Before a commit: did the disk fail a checkpoint? (What fails while the commit is on its way fails that, too: Linux
    /// tells each open file of an error, since 4.13.)
    pub async fn check_for_failure(&mut self) -> bool {
        if self
            .checkpoint
            .as_ref()
            .is_some_and(JoinHandle::is_finished)
            && let Err(error) = self.checkpoint_ended().await
        {
            tracing::debug!(%error, "The log could not be folded into the file");
            self.failed(&error);
        }
        self.may_have_a_hole
    }

    pub fn is_due(&self) -> bool {
        let pages = if self.checkpoint.is_some() {
            LONGEST as usize
        } else {
            LOOK_AFTER
        };
        self.written >= pages
    }

    /// Between two commits: begins a checkpoint, or does what one has left.
    pub async fn fold_if_long(
        &mut self,
        options: &Options,
        connection: &mut SqliteConnection,
    ) -> Result<(), sqlx::Error> {
        // One that is still under way has not kept up.
        self.checkpoint_ended().await?;
        self.written = 0;
        let look = sqlx::query_as("PRAGMA wal_checkpoint(NOOP)").fetch_one(&mut *connection);
        let (_, pages, folded): Checkpoint = look.await?;
        if pages < LONG || folded >= pages {
            return Ok(());
        }
        if pages - folded <= REST || pages >= LONGEST {
            return sqlx::query("PRAGMA wal_checkpoint(PASSIVE)")
                .execute(connection)
                .await
                .map(drop);
        }
        let (options, kept) = (options.clone(), self.connection.take());
        self.checkpoint = Some(tokio::spawn(async move {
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

    /// Before the writer closes the file, which is to be the last to do so.
    pub async fn close(&mut self) {
        let _ = self.checkpoint_ended().await;
        if let Some(connection) = self.connection.take() {
            let _ = connection.close().await;
        }
    }

    /// Waits for the checkpoint under way, if any.
    async fn checkpoint_ended(&mut self) -> Result<(), sqlx::Error> {
        let Some(checkpoint) = self.checkpoint.take() else {
            return Ok(());
        };
        // It does not panic; where the runtime ends, so does the writer.
        self.connection = Some(checkpoint.await.map_err(|_| sqlx::Error::WorkerCrashed)??);
        // The sooner the rest is looked at, the less it is.
        self.written = LOOK_AFTER;
        Ok(())
    }
}
