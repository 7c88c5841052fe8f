//! Acquires and renews the lease of a job, which only one of the nodes that share a store may run
//! (`storage/src/leases.rs`).

use std::sync::Arc;
use std::time::Duration;

use meerkat_base::random::random_bytes;
use meerkat_base::task::Task;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

use crate::{Job, Lease, Store, StoreError, Write};

/// The lease duration: how long a crashed node blocks the job.
const LEASE_DURATION: Duration = Duration::from_secs(90);
/// The interval at which a node tries to acquire a lease. The holder must use the lease at least
/// this often.
pub const POLL_INTERVAL: Duration = Duration::from_secs(30);
/// A job's cursor is stored at most this often, so that a short job stores none.
const CURSOR_SAVE_INTERVAL: Duration = Duration::from_secs(10);
/// The shared items with the cursors, by job: `STEP POSITION`, or empty.
const CURSORS: &str = "job cursor";

/// This node's handle on the lease of a job, whether or not it holds the lease.
pub struct JobLease {
    /// The store that grants the lease.
    pub store: Arc<dyn Store>,
    job: Job,
    holder: Arc<str>,
    duration: Duration,
    held: Option<(Lease, Instant)>,
    /// The cursor as it is stored.
    cursor: String,
    /// The time at which the cursor was last read or written.
    cursor_synced: Instant,
}

/// Renews a lease until it is dropped.
#[must_use]
pub struct Renewal {
    _task: JoinSet<()>,
}

impl JobLease {
    /// Creates a handle without acquiring the lease. `holder` identifies this process; see
    /// [`holder`].
    pub fn new(store: Arc<dyn Store>, job: Job, holder: Arc<str>) -> JobLease {
        JobLease {
            store,
            job,
            holder,
            duration: LEASE_DURATION,
            held: None,
            cursor: String::new(),
            cursor_synced: Instant::now(),
        }
    }

    /// Replaces the default duration of the lease.
    pub fn with_duration(self, duration: Duration) -> JobLease {
        JobLease { duration, ..self }
    }

    /// Returns the age at which the lease is renewed.
    fn renewal_interval(&self) -> Duration {
        self.duration / 4
    }

    /// Acquires or renews the lease, and returns `None` if another node holds it. Call this before
    /// each step of the job.
    pub async fn acquire(&mut self) -> Result<Option<Lease>, StoreError> {
        if let Some((lease, renewed)) = &self.held
            && renewed.elapsed() < self.renewal_interval()
        {
            return Ok(Some(lease.clone()));
        }
        let asked = Instant::now();
        let had = self.held.take().map(|(lease, _)| lease.epoch);
        let lease = self
            .store
            .lease(self.job, &self.holder, self.duration)
            .await?;
        if let Some(lease) = &lease
            && had != Some(lease.epoch)
        {
            tracing::debug!(
                job = self.job.name(),
                epoch = lease.epoch,
                "acquired the lease of a job"
            );
        }
        self.held = lease.clone().map(|lease| (lease, asked));
        Ok(lease)
    }

    /// Keeps the lease while a job runs, however long a single part of it takes.
    pub fn renew_in_background(&self) -> Renewal {
        let store = self.store.clone();
        let job = self.job;
        let holder = self.holder.clone();
        let (duration, interval) = (self.duration, self.renewal_interval());
        let mut task = JoinSet::new();
        Task::isolated("lease renewal").spawn_in(&mut task, async move {
            loop {
                sleep(interval).await;
                if let Err(error) = store.lease(job, &holder, duration).await {
                    tracing::debug!(%error, job = job.name(), "failed to renew a lease");
                }
            }
        });
        Renewal { _task: task }
    }

    /// Loads the cursor of an unfinished run of the job, and returns the name of its step.
    pub async fn load_cursor(&mut self) -> Result<Option<String>, StoreError> {
        let stored = self
            .store
            .shared_item(CURSORS, self.job.name())
            .await?
            .unwrap_or_default();
        self.cursor = String::from_utf8_lossy(&stored).into_owned();
        self.cursor_synced = Instant::now();
        Ok(self.cursor.split_once(' ').map(|(step, _)| step.to_owned()))
    }

    /// Returns the position at which a step should resume, if the cursor is in that step.
    pub fn position(&self, step: &str) -> Option<&str> {
        self.cursor.strip_prefix(step)?.strip_prefix(' ')
    }

    /// Records that a step is done up to a position. Returns false if another node has the lease.
    pub async fn advance(&mut self, step: &str, position: &str) -> Result<bool, StoreError> {
        if self.cursor_synced.elapsed() >= CURSOR_SAVE_INTERVAL {
            self.store_cursor(format!("{step} {position}")).await
        } else {
            Ok(self.acquire().await?.is_some())
        }
    }

    /// Marks the job as finished, so that its next run starts from the beginning.
    pub async fn clear_cursor(&mut self) -> Result<(), StoreError> {
        if !self.cursor.is_empty() {
            self.store_cursor(String::new()).await?;
        }
        Ok(())
    }

    async fn store_cursor(&mut self, cursor: String) -> Result<bool, StoreError> {
        let Some(lease) = self.acquire().await? else {
            return Ok(false);
        };
        let collection = CURSORS.to_owned();
        let key = self.job.name().to_owned();
        let write = Write::SetSharedItem {
            collection,
            key,
            value: cursor.clone().into(),
            limit: Job::ALL.len() as u32,
        };
        self.store
            .write(Write::WithLease {
                lease,
                write: Box::new(write),
            })
            .await?;
        self.cursor = cursor;
        self.cursor_synced = Instant::now();
        Ok(true)
    }

    /// Discards the cached lease after a failed step, so that the next `take` queries the store.
    pub fn invalidate(&mut self) {
        self.held = None;
    }

    /// Releases the lease, so that another node need not wait for it to expire.
    pub async fn release(&mut self) {
        if let Some((lease, _)) = self.held.take()
            && let Err(error) = self.store.release(&lease).await
        {
            tracing::debug!(%error, job = self.job.name(), "failed to release a lease; it will expire");
        }
    }
}

/// Returns a human-readable name that is unique to this run of this process.
pub fn holder() -> Arc<str> {
    let host = std::fs::read_to_string("/proc/sys/kernel/hostname").unwrap_or_default();
    let mut chance = [0; 4];
    random_bytes(&mut chance);
    format!(
        "{} process {} {}",
        host.trim(),
        std::process::id(),
        hex::encode(chance)
    )
    .into()
}
