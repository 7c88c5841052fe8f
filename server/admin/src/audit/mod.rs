//! The audit log: one record for each change, each read of private data and each refusal of rights.
//!
//! A record is logged at once, and stored in the background, so that commands such as `stop` work
//! while the store is unavailable.

pub mod pages;
mod record;

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use meerkat_base::task::job;
use meerkat_storage::{Store, StoreError};
use tokio::sync::Notify;

pub use self::pages::NumberedRecord;
pub use self::record::AuditRecord;
pub(super) use self::record::{ModuleAudit, PendingRecord};

/// The maximum number of records that wait for the store. Further ones are only logged.
const MAX_QUEUED: usize = 10_000;
/// The pause after each write, which batches the records of a busy backend.
const WRITE_INTERVAL: Duration = Duration::from_millis(200);
const RETRY_DELAY: Duration = Duration::from_secs(2);

/// This node's access to the audit log, which all nodes share.
pub struct AuditLog {
    store: Arc<dyn Store>,
    queue: parking_lot::Mutex<Queue>,
    has_records: Notify,
    /// Held during a write, so that a record is stored once and in order.
    writing: tokio::sync::Mutex<()>,
}

#[derive(Default)]
struct Queue {
    records: VecDeque<AuditRecord>,
    /// Whether the overflow has been logged since the queue was last empty.
    has_overflowed: bool,
}

impl AuditLog {
    pub(super) fn new(store: Arc<dyn Store>) -> AuditLog {
        AuditLog {
            store,
            queue: parking_lot::Mutex::default(),
            has_records: Notify::new(),
            writing: tokio::sync::Mutex::new(()),
        }
    }

    /// Returns up to `limit` records, newest first, starting below the number `before`.
    pub async fn read(
        &self,
        before: Option<u64>,
        limit: usize,
    ) -> Result<Vec<NumberedRecord>, StoreError> {
        // A store that rejects writes, as on a full disk, can still be read.
        let _ = self.flush().await;
        pages::read(&*self.store, before, limit).await
    }

    /// Stores the records that are queued now.
    pub async fn flush(&self) -> Result<(), StoreError> {
        let _writing = self.writing.lock().await;
        let mut left = self.queue.lock().records.len();
        while left > 0 {
            let batch: Vec<AuditRecord> = {
                let queue = self.queue.lock();
                queue.records.iter().take(pages::RECORDS).cloned().collect()
            };
            let stored = pages::append(&*self.store, &batch).await?;
            let mut queue = self.queue.lock();
            queue.records.drain(..stored);
            queue.has_overflowed &= !queue.records.is_empty();
            left = left.saturating_sub(stored);
        }
        Ok(())
    }

    /// Stores records as they are added. It never returns.
    pub(super) async fn write_continuously(self: Arc<Self>) {
        loop {
            self.has_records.notified().await;
            while let Err(error) = self.flush().await {
                job::record_error(&error);
                tracing::debug!(%error, "failed to store audit records; retrying");
                tokio::time::sleep(RETRY_DELAY).await;
            }
            tokio::time::sleep(WRITE_INTERVAL).await;
        }
    }

    fn enqueue(&self, record: AuditRecord) {
        let mut queue = self.queue.lock();
        if queue.records.len() < MAX_QUEUED {
            queue.records.push_back(record);
        } else if !std::mem::replace(&mut queue.has_overflowed, true) {
            tracing::warn!("the audit queue is full; further records are logged but not stored");
        }
        self.has_records.notify_one();
    }
}
