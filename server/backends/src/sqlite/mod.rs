//! The SQLite store: one file, used by a single server.
//!
//! One task performs all writes. It batches the requests into one commit, and runs maintenance
//! between commits. Saving a message only appends a row to a table keyed by id. Until its entries
//! are created in bulk, the in-memory tail tracks which accounts it is pending for
//! (`unindexed_tail`, `maintenance`). Reads use separate connections and see committed data.
//!
//! Each statement costs a round trip to one of the driver's threads, so statements are kept few: a
//! commit of messages is a single statement (`append`).

mod append;
mod apply;
mod archive;
pub(crate) mod backup;
mod cold;
mod delete;
mod entries;
#[cfg(feature = "postgres")]
pub(crate) mod export;
mod failure;
mod files;
mod load;
mod logouts;
mod maintenance;
mod network_disk;
mod open;
mod outbox;
mod packed;
mod plan_once;
mod pubsub;
mod read;
mod readers;
mod rooms;
mod schema;
mod text;
pub(crate) mod tools;
mod unindexed_tail;
mod verify;
mod wal;
mod write_state;
mod writer;

use std::sync::Arc;
use std::time::Duration;

use meerkat_base::future::Fut;
use meerkat_storage::has_own_nodes;
use meerkat_storage::leases::OwnLeases;
use meerkat_storage::nodes::OwnNodes;
use meerkat_storage::outbox::Gate;
use meerkat_storage::*;
use parking_lot::Mutex;
use tokio::sync::mpsc::error::TrySendError;
use tokio::sync::{Notify, OwnedSemaphorePermit, Semaphore, mpsc, oneshot};

use crate::sql::pubsub::SqlPubsub;
use apply::Change;
use failure::Named;
use logouts::{Logout, Logouts};
use maintenance::Maintenance;
pub use open::{Options, lock_for_tool, suffixed, wrong_disk};
use pubsub::PubsubReader;
use readers::Readers;
#[cfg(test)]
pub use schema::STEPS;
pub use schema::schema;
use wal::Log;
use write_state::WriteState;
use writer::{Job, Saving, Writer};

/// The minimum interval between commits under load. A sync and its overhead cost as much as routing
/// ten messages.
const COMMIT_INTERVAL: Duration = Duration::from_millis(3);

/// The store backed by an SQLite file. It holds the file's lock until it is closed.
pub struct Sqlite {
    jobs: mpsc::Sender<Job>,
    /// Limits the total bytes of queued messages.
    room: Arc<Semaphore>,
    waiting_bytes: usize,
    readers: Arc<Readers>,
    pubsub: SqlPubsub<PubsubReader>,
    /// Shared with the writer. A synchronous mutex, because nothing waits while holding it.
    write_state: Arc<Mutex<WriteState>>,
    /// Notifies the writer of new acknowledgements.
    due: Arc<Notify>,
    named: Named,
    /// Shared with the writer.
    gate: Option<Arc<Gate>>,
    leases: OwnLeases,
    nodes: OwnNodes,
}

impl Sqlite {
    /// Opens or creates the database. The error's message is meant for the operator.
    pub fn open(options: Options) -> StoreFut<'static, Sqlite> {
        Box::pin(Sqlite::open_now(options))
    }

    async fn open_now(options: Options) -> Result<Sqlite, StoreError> {
        let named = Named::new(&options.path, options.watch.clone());
        let lock = open::lock(&options.path)?;
        let mut connection = open::open(&options, &named).await?;
        let start = load::load(&mut connection, &named).await?;
        outbox::look(&mut connection, &options)
            .await
            .map_err(|error| named.error(&error))?;
        let text = text::set_up(&mut connection, options.full_text, &named).await?;
        let readers = Arc::new(Readers::new(options.clone()));
        let write_state = Arc::new(Mutex::new(WriteState::new(start.tail)));
        let due = Arc::new(Notify::new());
        let (sender, jobs) = mpsc::channel(options.waiting_writes.max(1));
        let waiting_bytes = options.waiting_bytes.clamp(1, Semaphore::MAX_PERMITS);
        let gate = options.outbox.clone();
        let maintenance = Maintenance::new(start.dead, start.removals, text, options.bulk_rows);
        let mut log = Log::default();
        log.take(&mut connection)
            .await
            .map_err(|error| named.error(&error))?;
        let writer = Writer {
            options,
            named: named.clone(),
            connection: Some(connection),
            readers: readers.clone(),
            jobs,
            state: write_state.clone(),
            due: due.clone(),
            next: start.next,
            maintenance,
            log,
            logouts: Logouts::default(),
            acks_at: None,
            failed: None,
            pause: None,
            lock: Some(lock),
        };
        tokio::spawn(writer.run());
        let room = Arc::new(Semaphore::new(waiting_bytes));
        Ok(Sqlite {
            jobs: sender,
            room,
            waiting_bytes,
            pubsub: SqlPubsub(PubsubReader {
                readers: readers.clone(),
                named: named.clone(),
            }),
            readers,
            write_state,
            due,
            named,
            leases: OwnLeases::default(),
            nodes: OwnNodes::default(),
            gate,
        })
    }

    async fn change(&self, change: Change) -> Result<Written, StoreError> {
        let (answer, answered) = oneshot::channel();
        self.hand_over(Job::Change { change, answer })?;
        answered.await.map_err(|_| StoreError::closed())?
    }

    async fn log_out(&self, logout: Logout) -> Result<Written, StoreError> {
        let (answer, answered) = oneshot::channel();
        self.hand_over(Job::Logout { logout, answer })?;
        answered.await.map_err(|_| StoreError::closed())?
    }

    /// Queues a job for the writer. Fails if the queue is full, so that a slow disk cannot exhaust
    /// memory.
    fn hand_over(&self, job: Job) -> Result<(), StoreError> {
        self.jobs.try_send(job).map_err(|error| match error {
            TrySendError::Full(_) => self.named.crowded(Crowded::Writes),
            TrySendError::Closed(_) => StoreError::closed(),
        })
    }

    fn room(&self, drafts: &[Draft]) -> Result<OwnedSemaphorePermit, StoreError> {
        let bytes: usize = drafts.iter().map(|draft| draft.stanza.len()).sum();
        let bytes = u32::try_from(bytes.min(self.waiting_bytes)).unwrap_or(u32::MAX);
        self.room
            .clone()
            .try_acquire_many_owned(bytes)
            .map_err(|_| self.named.crowded(Crowded::Bytes))
    }
}

has_own_nodes!(Sqlite);

impl Leases for Sqlite {
    fn lease<'a>(
        &'a self,
        job: meerkat_storage::Job,
        holder: &'a str,
        time: Duration,
    ) -> StoreFut<'a, Option<Lease>> {
        Box::pin(async move { Ok(self.leases.lease(job, holder, time)) })
    }

    fn release<'a>(&'a self, lease: &'a Lease) -> StoreFut<'a, ()> {
        Box::pin(async {
            self.leases.release(lease);
            Ok(())
        })
    }
}

impl Store for Sqlite {
    fn pubsub(&self) -> &dyn PubsubStore {
        &self.pubsub
    }

    fn write<'a>(&'a self, write: Write) -> StoreFut<'a, Written> {
        Box::pin(async move {
            let mut write = write;
            while let Write::Under {
                lease,
                write: inner,
            } = write
            {
                self.leases.check(&lease)?;
                write = *inner;
            }
            if let Write::SetLastLogout {
                owner,
                time,
                status,
            } = write
            {
                return self
                    .log_out(Logout {
                        owner,
                        time,
                        status,
                    })
                    .await;
            }
            self.change(Change::Write(Box::new(write))).await
        })
    }

    fn save<'a>(&'a self, drafts: Vec<Draft>) -> StoreFut<'a, Vec<MessageId>> {
        Box::pin(async move {
            drafts.iter().try_for_each(Draft::check)?;
            let room = self.room(&drafts)?;
            let (answer, answered) = oneshot::channel();
            self.hand_over(Job::Save(Saving {
                drafts,
                answer,
                room,
            }))?;
            answered.await.map_err(|_| StoreError::closed())?
        })
    }

    fn commit_interval(&self) -> Duration {
        COMMIT_INTERVAL
    }

    fn health<'a>(&'a self) -> StoreFut<'a, ()> {
        Box::pin(async { self.change(Change::Probe).await.map(|_| ()) })
    }

    fn catalogue(&self) -> Option<&dyn Catalogue> {
        Some(self)
    }

    fn queued_writes(&self) -> usize {
        self.jobs.max_capacity() - self.jobs.capacity()
    }

    fn flush<'a>(&'a self) -> StoreFut<'a, ()> {
        Box::pin(async {
            let (answer, answered) = oneshot::channel();
            self.hand_over(Job::Flush { answer })?;
            answered.await.map_err(|_| StoreError::closed())?
        })
    }

    fn close<'a>(&'a self) -> Fut<'a, ()> {
        Box::pin(async {
            let (answer, answered) = oneshot::channel();
            // Either call fails only if the store is already closed.
            let _ = self.jobs.send(Job::Close { answer }).await;
            let _ = answered.await;
        })
    }
}

#[cfg(test)]
mod tests;
