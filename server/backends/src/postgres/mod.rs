//! The PostgreSQL store, for one node or for several that share a database.
//!
//! One task saves messages (`writer`). It batches the requests and commits them in one statement,
//! which locks their owners, so each owner's ids increase in commit order across all nodes. Some
//! small writes share that statement (`riders`). Each other write is a transaction on a bounded connection pool, which reads also use. Nothing that
//! another node may have changed is served from memory: `write_state` holds only this node's
//! unwritten acknowledgements, and counts that are hints.
//!
//! If the reply to a commit is lost, its outcome is looked up before the next save
//! (`in_doubt_commit`, `writer`). `primary` follows the database through failovers.

mod apply;
mod archive;
mod archive_ends;
mod batch;
mod cold;
mod connect;
pub mod diagnose;
mod executor;
mod expiry;
mod failure;
#[cfg(feature = "sqlite")]
pub(crate) mod import;
mod importer;
mod in_doubt_commit;
mod leases;
mod locks;
mod logouts;
mod maintenance;
mod newest_page;
mod nodes;
mod options;
mod outbox;
mod outbox_shards;
mod partitions;
mod pool;
mod pooler;
mod primary;
mod queue_scans;
mod read;
mod replication;
mod riders;
mod rooms;
mod rows;
mod schema;
mod spans;
mod start_bounds;
mod text;
pub mod tools;
mod upgrade;
mod verify;
mod write_state;
mod writer;

use std::sync::Arc;
use std::time::Duration;

use meerkat_base::future::Fut;
use meerkat_base::task::Task;
use meerkat_storage::idempotency::NewKey;
use meerkat_storage::*;
use tokio::sync::{Notify, OwnedSemaphorePermit, Semaphore, mpsc, oneshot};
use xmpp_core::BareJid;
use xmpp_core::backoff::Backoff;

use crate::sql::executor::SqlReads;
use crate::sql::import::ImportBorder;
use crate::sql::items::SHARE_SECRET;
use crate::sql::logouts::Logout;
use apply::Changes;
use connect::OpenError;
use logouts::Logouts;
use maintenance::Maintenance;
pub use options::Options;
use options::URL_KEY;
use pool::Pool;
use primary::{Primary, State, history};
use riders::{MAX_RIDERS, Ride, Rider, can_ride};
#[cfg(test)]
pub use schema::STEPS;
pub use schema::pgsql;
use spans::Spans;
use start_bounds::StartBounds;
use write_state::WriteState;
use writer::{Job, SaveConditions, SaveRequest, Writer};

/// The delays between connection attempts at startup.
const RETRY: Backoff = Backoff::new(Duration::from_millis(200), Duration::from_secs(5));

/// The store backed by a PostgreSQL database. It is shut down by `Store::close`.
pub struct Postgres {
    jobs: mpsc::Sender<Job>,
    /// Limits the total bytes of queued messages.
    queue_bytes: Arc<Semaphore>,
    waiting_bytes: usize,
    pool: Arc<Pool>,
    /// The reads that both databases share.
    pub(crate) sql: SqlReads,
    changes: Changes,
    logouts: Logouts,
    /// Limits the writes that wait for a save.
    riders: Arc<Semaphore>,
    /// Identifies this process in the table `committed`.
    writer_id: WriterId,
    /// Shared with the maintenance tasks and the writer.
    write_state: Arc<WriteState>,
    /// Notifies the maintenance task of new acknowledgements.
    due: Arc<Notify>,
    spans: Spans,
    start_bounds: StartBounds,
    /// Whether full-text search of archives is enabled.
    full_text: bool,
    import_border: Option<ImportBorder>,
}

/// The reason for which the store is opened.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Purpose {
    Serve,
    Import,
}

impl Postgres {
    /// Opens the database and migrates its schema. Retries while the database is
    /// temporarily unavailable, so an error is permanent. Its message is meant for the operator.
    pub fn open(options: Options) -> StoreFut<'static, Postgres> {
        Box::pin(Postgres::open_with_retries(options))
    }

    async fn open_with_retries(options: Options) -> Result<Postgres, StoreError> {
        for warning in &options.url_warnings {
            tracing::warn!("{URL_KEY} {warning}: {}", warning.advice());
        }
        let mut backoff = RETRY;
        loop {
            // Boxed because the future is large and is needed only at startup.
            match Box::pin(Postgres::open_now(options.clone(), Purpose::Serve)).await {
                Err(
                    OpenError::Unavailable(error)
                    | OpenError::Interrupted(error)
                    | OpenError::NoBackend(error)
                    | OpenError::Busy(error),
                ) => {
                    tracing::warn!(%error, retry_in = ?backoff.peek(), "waiting for the database to become available");
                    tokio::time::sleep(backoff.next_delay()).await;
                }
                Err(OpenError::Permanent(error)) => return Err(error),
                Ok(store) => return Ok(store),
            }
        }
    }

    async fn open_now(options: Options, purpose: Purpose) -> Result<Postgres, OpenError> {
        let options = Arc::new(options);
        let (primary, monitors) = open_primary(&options, purpose).await?;
        let (mut connection, backend) = primary.connect().await?;
        let pool = Arc::new(Pool::new(primary.clone()));
        // A pooler may have room only for the connections so far. The node's first read would
        // then end its start, whereas this error is retried.
        pool.release(pool.acquire().await.map_err(OpenError::Unavailable)?);
        let write_state = Arc::new(WriteState::default());
        let due = Arc::new(Notify::new());
        let (sender, jobs) = mpsc::channel(options.max_queued_writes.max(1));
        let waiting_bytes = options.max_queued_bytes.clamp(1, Semaphore::MAX_PERMITS);
        let boot = connect::new_boot();
        let registered = upgrade::register(&mut connection, boot).await;
        registered.map_err(|error| OpenError::of(error, &options.context))?;
        // An import may have begun before this node registered.
        let import_border = importer::check(&mut connection, &options.context, purpose).await?;
        let full_text = options.full_text;
        let of_text = text::set_up(&mut connection, full_text).await;
        of_text.map_err(|error| OpenError::of(error, &options.context))?;
        // The daily job retries. Until then, new messages go to the partition `rest`.
        if let Err(error) = partitions::create_partitions(&pool).await {
            tracing::warn!(%error, "failed to create the partitions for the coming months");
        }
        let spans = Spans::default();
        spans.read(&pool).await;
        let maintenance = Maintenance::start(pool.clone(), write_state.clone(), due.clone());
        let writer = Writer::new(
            primary,
            boot,
            connection,
            backend,
            jobs,
            write_state.clone(),
        );
        Task::job("PostgreSQL writer").spawn(writer.run(maintenance, monitors));
        let changes = Changes::new(pool.clone(), boot, options);
        Ok(Postgres {
            jobs: sender,
            queue_bytes: Arc::new(Semaphore::new(waiting_bytes)),
            waiting_bytes,
            logouts: Logouts::start(changes.clone(), pool.clone()),
            riders: Arc::new(Semaphore::new(MAX_RIDERS)),
            changes,
            writer_id: WriterId(boot as u64),
            sql: SqlReads(Box::new(pool.clone())),
            pool,
            write_state,
            due,
            spans,
            start_bounds: StartBounds::default(),
            full_text,
            import_border,
        })
    }

    /// Commits no message, but takes the same path as a save.
    async fn probe(&self, barrier: Option<AccountNumber>) -> Result<(), StoreError> {
        let conditions = SaveConditions {
            barrier,
            ..SaveConditions::default()
        };
        self.submit(Vec::new(), conditions).await.map(drop)
    }

    async fn submit(
        &self,
        drafts: Vec<NewMessage>,
        conditions: SaveConditions,
    ) -> Result<Option<Vec<MessageId>>, StoreError> {
        drafts.iter().try_for_each(NewMessage::check)?;
        let room = self.reserve_bytes(&drafts)?;
        let (answer, answered) = oneshot::channel();
        self.enqueue(Job::Save(SaveRequest {
            drafts,
            conditions,
            reply: answer,
            byte_permits: room,
        }))?;
        answered.await.map_err(|_| StoreError::closed())?
    }

    /// Offers a write to the next save. Returns `None` if it had no effect.
    async fn ride(&self, write: &Write) -> Option<Ride> {
        let (reply, replied) = oneshot::channel();
        let rider = Rider {
            _permit: self.riders.clone().try_acquire_owned().ok()?,
            write: write.clone(),
            reply,
        };
        // A rider must not take the place of a save.
        if self.jobs.capacity() <= MAX_RIDERS {
            return None;
        }
        self.jobs.try_send(Job::Ride(Box::new(rider))).ok()?;
        replied.await.ok()
    }

    async fn write_alone(&self, write: Write) -> Result<WriteResult, StoreError> {
        if let Write::SetLastLogout {
            owner,
            time,
            status,
        } = write
        {
            let logout = Logout {
                owner,
                time,
                status,
            };
            return self.logouts.write(logout, self.pool.context()).await;
        }
        let removed = match &write {
            Write::RemoveAccount { jid } => self.account(jid).await?.map(|account| account.number),
            _ => None,
        };
        let written = self.changes.write(write).await?;
        if let Some(owner) = removed {
            self.write_state.remove_owner(owner);
        }
        Ok(written)
    }

    /// Queues a job for the writer.
    fn enqueue(&self, job: Job) -> Result<(), StoreError> {
        self.pool.context().enqueue(&self.jobs, job)
    }

    fn reserve_bytes(&self, drafts: &[NewMessage]) -> Result<OwnedSemaphorePermit, StoreError> {
        let bytes: usize = drafts.iter().map(|draft| draft.stanza.len()).sum();
        let bytes = u32::try_from(bytes.min(self.waiting_bytes)).unwrap_or(u32::MAX);
        self.queue_bytes
            .clone()
            .try_acquire_many_owned(bytes)
            .map_err(|_| self.pool.context().queue_full(QueueFull::Bytes))
    }
}

/// Finds the primary, checks that it is the right database, and migrates its schema.
async fn open_primary(
    options: &Arc<Options>,
    purpose: Purpose,
) -> Result<(Arc<Primary>, primary::Monitors), OpenError> {
    let named = &options.context;
    let state = State::load(options).map_err(OpenError::Permanent)?;
    let mut session = history::find_acceptable(options, &state)
        .await?
        .map_err(OpenError::Unavailable)?;
    session.connection = schema::migrate(session.connection, named).await?;
    schema::refuse_unfinished_copy(&mut session.connection, named).await?;
    importer::check(&mut session.connection, named, purpose).await?;
    Primary::start(options.clone(), state, session).await
}

impl Store for Postgres {
    fn parts(&self) -> StoreParts<'_> {
        StoreParts {
            is_shared: true,
            has_peer_index: true,
            writer_id: self.writer_id,
            pubsub: &self.sql,
            small_tables: &self.sql,
            catalogue: Some(self),
            failover: Some(&*self.pool.primary),
            replica: None,
            outbox_shards: Some(self),
            outbox_gate: self.pool.options.outbox.as_deref(),
            push_scan: Some(self),
            roster_batches: Some(&self.changes),
        }
    }

    fn write<'a>(&'a self, write: Write) -> StoreFut<'a, WriteResult> {
        Box::pin(async move {
            let ride = if can_ride(&write) {
                self.ride(&write).await
            } else {
                None
            };
            match ride {
                Some(Ride::Written(written)) => Ok(written),
                // Any other error would promise that the write had no effect.
                Some(Ride::Unknown) => (self.write_alone(write).await).map_err(|error| {
                    StoreError::InDoubt(InDoubtCommit::new(error.reason(), None).0)
                }),
                None => self.write_alone(write).await,
            }
        })
    }

    fn save_if<'a>(
        &'a self,
        drafts: Vec<NewMessage>,
        keys: Vec<NewKey>,
        condition: SaveCondition,
    ) -> StoreFut<'a, Option<Vec<MessageId>>> {
        let mut conditions = SaveConditions {
            keys,
            ..SaveConditions::default()
        };
        match condition {
            SaveCondition::Before(deadline) => conditions.deadline = Some(deadline),
            _ if drafts.is_empty() && !self.jobs.is_closed() => {
                return Box::pin(std::future::ready(Ok(Some(Vec::new()))));
            }
            SaveCondition::Fenced(fence) => conditions.fence = Some(fence),
            SaveCondition::Always => {}
        }
        Box::pin(self.submit(drafts, conditions))
    }

    fn claim_rooms<'a>(&'a self, rooms: &'a [BareJid]) -> StoreFut<'a, Vec<ClaimedRoom>> {
        self.claim(rooms)
    }

    fn shared_secret<'a>(&'a self, name: &'a str, proposed: Vec<u8>) -> StoreFut<'a, Vec<u8>> {
        Box::pin(async move {
            for _ in 0..2 {
                if let Some(value) = self.sql.stored_secret(name).await? {
                    return Ok(value);
                }
                let query = || sqlx::query_as(SHARE_SECRET).bind(name).bind(&proposed);
                self.pool.all::<()>(&query).await?;
            }
            let value = self.sql.stored_secret(name).await?;
            value.ok_or_else(|| {
                let lost = format!("the shared secret {name} was lost");
                self.pool.context().damaged(lost)
            })
        })
    }

    fn barrier<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, ()> {
        Box::pin(async move {
            match self.probe(Some(owner)).await {
                // No node can save to a database that is full or read-only.
                Err(StoreError::OutOfSpace(_)) => Ok(()),
                Err(_) if self.pool.primary.is_read_only() => Ok(()),
                probed => probed,
            }
        })
    }

    fn health<'a>(&'a self) -> StoreFut<'a, ()> {
        Box::pin(async {
            let primary = &self.pool.primary;
            primary.check_writable().await?;
            tokio::select! {
                biased;
                error = primary.until_unresponsive() => Err(error),
                probed = self.probe(None) => probed,
            }
        })
    }

    fn write_counts<'a>(&'a self) -> StoreFut<'a, WriteCounts> {
        Box::pin(self.read_write_counts())
    }

    fn flush<'a>(&'a self) -> StoreFut<'a, ()> {
        Box::pin(maintenance::flush_acks(&self.pool, &self.write_state))
    }

    fn queued_writes(&self) -> usize {
        self.jobs.max_capacity() - self.jobs.capacity()
            + self.changes.waiting()
            + self.logouts.waiting()
    }

    fn close<'a>(&'a self) -> Fut<'a, ()> {
        Box::pin(async {
            let (done, closed) = oneshot::channel();
            // Either call fails only if the store is already closed.
            let _ = self.jobs.send(Job::Close { done }).await;
            let _ = closed.await;
        })
    }
}
