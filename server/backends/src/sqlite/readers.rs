//! Connections that read, made when they are needed and kept.
//!
//! sqlx's own pool asks each connection that comes back whether its thread lives: one more way there and back, which costs
//! as much as most reads do.

use std::ops::{Deref, DerefMut};
use std::time::Duration;

use parking_lot::Mutex;
use sqlx::{Connection, SqliteConnection};
use tokio::sync::{Semaphore, SemaphorePermit};

use super::open::Options;

/// A read that waits longer for a connection fails.
const WAIT: Duration = Duration::from_secs(10);

pub struct Readers {
    options: Options,
    /// One for each connection that there may be. Closed with the store.
    permits: Semaphore,
    /// Connections that nobody uses. The last one used is taken first: its cache is the likeliest to have the pages.
    idle: Mutex<Vec<SqliteConnection>>,
}

/// A connection in use. It goes back when this is dropped, also in the middle of a read: the connection's thread ends that
/// before it begins another.
pub struct Reader<'a> {
    readers: &'a Readers,
    /// `None` only while it is dropped, and after an error.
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
            None => self.options.connect_to_read().await?,
        };
        Ok(Reader {
            readers: self,
            connection: Some(connection),
            _permit: permit,
        })
    }

    /// Waits for who reads, and refuses everybody else.
    pub async fn close(&self) {
        let all = self.permits.acquire_many(self.options.readers.max(1)).await;
        self.permits.close();
        drop(all);
        let idle = std::mem::take(&mut *self.idle.lock());
        for connection in idle {
            // The file is not concerned: nothing was written here.
            let _ = connection.close().await;
        }
    }
}

impl Reader<'_> {
    /// The connection met an error: its thread may be gone, so that another connection takes its place.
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
