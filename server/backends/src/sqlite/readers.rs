//! The read connections, which are opened on demand and kept.
//!
//! Their threads share one queue. Under load, a thread thus starts its next read without waiting
//! for the runtime, whose own queue is then long.

use std::sync::Arc;
use std::time::Duration;

use meerkat_storage::StoreError;
use parking_lot::Mutex;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::timeout;

use super::connection::Connection;
use super::failure::{ErrorContext, SqliteError};
use super::open::Options;
use super::threads::Threads;

/// The maximum number of reads that are queued for the threads, or running.
const MAX_READS: u32 = 256;
/// The timeout for a place in that queue. It covers a reconnect storm on a cold cache.
const WAIT: Duration = Duration::from_secs(30);
/// Sets the page cache of a connection, in KiB. SQLite discards a reader's cache after every commit
/// of the writer, so a larger one would hold memory without saving reads.
const SMALL_CACHE: &str = "PRAGMA cache_size = -256";

pub struct Readers {
    threads: Threads,
    /// Admits reads in the order of their arrival. Closed with the store.
    permits: Arc<Semaphore>,
    pool: Arc<Pool>,
    context: ErrorContext,
}

struct Pool {
    options: Options,
    /// The most recently used is taken first, because its cache is the most likely to have the
    /// pages.
    idle: Mutex<Vec<Connection>>,
}

impl Readers {
    pub fn start(options: Options, context: ErrorContext) -> Result<Readers, StoreError> {
        Ok(Readers {
            threads: Threads::start("sqlite-reader", options.readers as usize)?,
            permits: Arc::new(Semaphore::new(MAX_READS as usize)),
            pool: Arc::new(Pool {
                options,
                idle: Mutex::default(),
            }),
            context,
        })
    }

    /// Runs a read on a thread, and records it in the metrics.
    pub async fn read<T: Send + 'static>(
        &self,
        read: impl FnOnce(&mut Connection) -> Result<T, SqliteError> + Send + 'static,
    ) -> Result<T, StoreError> {
        let reading = async {
            let (permit, pool) = (self.admit().await?, self.pool.clone());
            let call = self.threads.call(move || {
                let _permit = permit;
                let mut connection = pool.take()?;
                // An error discards the connection, and with it any damaged pages in its cache.
                let value = read(&mut connection)?;
                pool.idle.lock().push(connection);
                Ok(value)
            });
            call.await
        };
        let result = self.context.observe_read(reading).await;
        result.map_err(|error| self.context.error(&error))
    }

    /// Waits for queued reads, rejects new ones, and closes the connections.
    pub async fn close(&self) {
        let all = self.permits.acquire_many(MAX_READS).await;
        self.permits.close();
        drop(all);
        let idle = std::mem::take(&mut *self.pool.idle.lock());
        self.threads.call(|| drop(idle)).await;
    }

    async fn admit(&self) -> Result<OwnedSemaphorePermit, SqliteError> {
        if let Ok(permit) = self.permits.clone().try_acquire_owned() {
            return Ok(permit);
        }
        let permit = Box::pin(timeout(WAIT, self.permits.clone().acquire_owned())).await;
        permit
            .map_err(|_| SqliteError::ReadersBusy)?
            .map_err(|_| SqliteError::Closed)
    }
}

impl Pool {
    fn take(&self) -> Result<Connection, SqliteError> {
        if let Some(connection) = self.idle.lock().pop() {
            return Ok(connection);
        }
        let connection = self.options.connect_to_read()?;
        connection.script(SMALL_CACHE)?;
        Ok(connection)
    }
}
