//! Jobs of which one server does each, of all that share a store (`storage/leases.rs`): whose turn it is.

use std::sync::Arc;
use std::time::Duration;

use meerkat_base::random::random_bytes;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

use crate::{Job, Lease, Store, StoreError, Write};

/// How long a server that went without a word keeps its turn.
const HELD_FOR: Duration = Duration::from_secs(90);
/// A lease is renewed when it is used and so old.
const RENEWED_AFTER: Duration = Duration::from_secs(20);
/// How often a server asks whether a job has become its own; and how often the one that has it must use it.
pub const ASK_EVERY: Duration = Duration::from_secs(30);
/// A job's cursor is stored at most this often, so that a short job stores none.
const CURSOR_EVERY: Duration = Duration::from_secs(10);
/// The shared items with the cursors, by job: `STEP POSITION`, or empty.
const CURSORS: &str = "job cursor";

/// A server's turn at a job, if it has it.
pub struct JobLease {
    pub store: Arc<dyn Store>,
    job: Job,
    holder: Arc<str>,
    held: Option<(Lease, Instant)>,
    /// The cursor as the store has it, and when that was so.
    cursor: (String, Instant),
}

/// Renews a lease until it is dropped.
#[must_use]
pub struct Renewal {
    _task: JoinSet<()>,
}

impl JobLease {
    pub fn new(store: Arc<dyn Store>, job: Job, holder: Arc<str>) -> JobLease {
        JobLease {
            store,
            job,
            holder,
            held: None,
            cursor: (String::new(), Instant::now()),
        }
    }

    /// The lease, for what is done now; `None`: it is another's turn. To be asked before each part of the job.
    pub async fn take(&mut self) -> Result<Option<Lease>, StoreError> {
        if let Some((lease, renewed)) = &self.held
            && renewed.elapsed() < RENEWED_AFTER
        {
            return Ok(Some(lease.clone()));
        }
        let asked = Instant::now();
        let had = self.held.take().map(|(lease, _)| lease.epoch);
        let lease = self.store.lease(self.job, &self.holder, HELD_FOR).await?;
        if let Some(lease) = &lease
            && had != Some(lease.epoch)
        {
            tracing::debug!(
                job = self.job.name(),
                epoch = lease.epoch,
                "this server does it from now on"
            );
        }
        self.held = lease.clone().map(|lease| (lease, asked));
        Ok(lease)
    }

    /// Keeps the lease while a job runs, however long a single part of it takes.
    pub fn renew_in_background(&self) -> Renewal {
        let (store, job, holder) = (self.store.clone(), self.job, self.holder.clone());
        let mut task = JoinSet::new();
        task.spawn(async move {
            loop {
                sleep(RENEWED_AFTER).await;
                if let Err(error) = store.lease(job, &holder, HELD_FOR).await {
                    tracing::debug!(%error, job = job.name(), "failed to renew a lease");
                }
            }
        });
        Renewal { _task: task }
    }

    /// Reads how far an unfinished run of the job came, and returns the name of that step.
    pub async fn load_cursor(&mut self) -> Result<Option<String>, StoreError> {
        let stored = self
            .store
            .shared_item(CURSORS, self.job.name())
            .await?
            .unwrap_or_default();
        self.cursor = (
            String::from_utf8_lossy(&stored).into_owned(),
            Instant::now(),
        );
        Ok(self
            .cursor
            .0
            .split_once(' ')
            .map(|(step, _)| step.to_owned()))
    }

    /// The position at which a step is to continue, if the cursor is in that step.
    pub fn position(&self, step: &str) -> Option<&str> {
        self.cursor.0.strip_prefix(step)?.strip_prefix(' ')
    }

    /// Records that a step is done up to a position. Returns false if another node has the lease.
    pub async fn advance(&mut self, step: &str, position: &str) -> Result<bool, StoreError> {
        match self.cursor.1.elapsed() >= CURSOR_EVERY {
            true => self.store_cursor(format!("{step} {position}")).await,
            false => Ok(self.take().await?.is_some()),
        }
    }

    /// The job is finished: its next run starts from the beginning.
    pub async fn clear_cursor(&mut self) -> Result<(), StoreError> {
        if !self.cursor.0.is_empty() {
            self.store_cursor(String::new()).await?;
        }
        Ok(())
    }

    async fn store_cursor(&mut self, cursor: String) -> Result<bool, StoreError> {
        let Some(lease) = self.take().await? else {
            return Ok(false);
        };
        let (collection, key) = (CURSORS.to_owned(), self.job.name().to_owned());
        let write = Write::SetSharedItem {
            collection,
            key,
            value: cursor.clone().into(),
            limit: Job::ALL.len() as u32,
        };
        self.store
            .write(Write::Under {
                lease,
                write: Box::new(write),
            })
            .await?;
        self.cursor = (cursor, Instant::now());
        Ok(true)
    }

    /// It was refused in the middle: the next `take` asks anew.
    pub fn forget(&mut self) {
        self.held = None;
    }

    /// Another need not wait until it runs out.
    pub async fn give_back(&mut self) {
        if let Some((lease, _)) = self.held.take()
            && let Err(error) = self.store.release(&lease).await
        {
            tracing::debug!(%error, job = self.job.name(), "the lease runs out by itself");
        }
    }
}

/// This start of this process, by a name that an operator can make something of.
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
