//! A pool of read connections, which are opened on demand and kept.
//!
//! sqlx's own pool pings each returned connection to check that its thread is alive. That extra
//! round trip costs as much as most reads.

use std::ops::{Deref, DerefMut};
use std::time::Duration;

use parking_lot::Mutex;
use sqlx::{Connection, SqliteConnection};
use tokio::sync::{Semaphore, SemaphorePermit};

use super::open::Options;

/// The timeout for getting a connection.
const WAIT: Duration = Duration::from_secs(10);
/// Sets the page cache of a connection, in KiB. SQLite discards a reader's cache after every commit
/// of the writer, so a larger one would hold memory without saving reads.
const SMALL_CACHE: &str = "PRAGMA cache_size = -256";

pub struct Readers {
    options: Options,
    /// One permit per allowed connection. Closed with the store.
    permits: Semaphore,
    /// The idle connections. The most recently used is taken first, because its cache is the most
    /// likely to have the pages.
    idle: Mutex<Vec<SqliteConnection>>,
}

/// A checked-out connection. It returns to the pool on drop, even during a read, because the
/// connection's thread finishes that read before it starts another.
pub struct Reader<'a> {
    readers: &'a Readers,
    /// `None` only during drop and after an error.
    connection: Option<SqliteConnection>,
    _permit: SemaphorePermit<'a>,
}

impl Readers {
    pub fn new(options: Options) -> Readers {
        let permits = Semaphore::new(options.readers.max(1) as usize);
        Readers {
            options,
            permits,
            idle: Mutex::default(),
        }
    }

    pub async fn get(&self) -> Result<Reader<'_>, sqlx::Error> {
        let permit = tokio::time::timeout(WAIT, self.permits.acquire()).await;
        let permit = permit
            .map_err(|_| sqlx::Error::PoolTimedOut)?
            .map_err(|_| sqlx::Error::PoolClosed)?;
        let idle = self.idle.lock().pop();
        let connection = match idle {
            Some(connection) => connection,
            None => self.connect().await?,
        };
        Ok(Reader {
            readers: self,
            connection: Some(connection),
            _permit: permit,
        })
    }

    async fn connect(&self) -> Result<SqliteConnection, sqlx::Error> {
        let mut connection = self.options.connect_to_read().await?;
        sqlx::query(SMALL_CACHE).execute(&mut connection).await?;
        Ok(connection)
    }

    /// Waits for running reads, rejects new ones, and closes the connections.
    pub async fn close(&self) {
        let all = self.permits.acquire_many(self.options.readers.max(1)).await;
        self.permits.close();
        drop(all);
        let idle = std::mem::take(&mut *self.idle.lock());
        for connection in idle {
            // An error cannot affect the file, because this connection wrote nothing.
            let _ = connection.close().await;
        }
    }
}

impl Reader<'_> {
    /// Discards the connection after an error, because its thread may have exited. The pool opens a
    /// replacement on demand.
    pub fn discard(mut self) {
        self.connection = None;
    }
}

impl Deref for Reader<'_> {
    type Target = SqliteConnection;

    fn deref(&self) -> &SqliteConnection {
        self.connection
            .as_ref()
            .expect("a reader has its connection until it is dropped")
    }
}

impl DerefMut for Reader<'_> {
    fn deref_mut(&mut self) -> &mut SqliteConnection {
        self.connection
            .as_mut()
            .expect("a reader has its connection until it is dropped")
    }
}

impl Drop for Reader<'_> {
    fn drop(&mut self) {
        self.readers.idle.lock().extend(self.connection.take());
    }
}
