//! The blocking front end of the store. Writes run in the background while the sources are read.

use std::sync::Arc;

use bytes::Bytes;
use meerkat_storage::import::{Appended, ImportBatch, ImportTarget, ImportedMessage, Importer};
use meerkat_storage::{AccountNumber, MessageId, RosterItem, Store, StoreError, Write};
use tokio::runtime::Runtime;
use tokio::task::{JoinHandle, JoinSet};

use crate::{Destination, ImportError};

/// The maximum total size of the running writes.
pub const QUEUE_BYTES: usize = 16 << 20;
/// The maximum number of running writes, which share commits.
const QUEUE_WRITES: usize = 256;
/// A limit that nothing reaches, and that fits a signed SQL integer.
pub const UNLIMITED: u64 = i64::MAX as u64;

/// The store of one pass. The error of a background write is returned by a later call.
pub struct Target {
    /// `None` in a dry run, where writes are discarded and reads find nothing.
    opened: Option<Arc<ImportTarget>>,
    /// Each task returns its share of `queued_bytes`.
    tasks: JoinSet<Result<usize, ImportError>>,
    queued_bytes: usize,
    max_tasks: usize,
    batch: ImportBatch,
    contacts: Vec<(AccountNumber, RosterItem)>,
    /// The size of `batch` and `contacts`.
    batch_bytes: usize,
    /// Only one append runs at a time, which keeps the order of messages.
    appending: Option<JoinHandle<Result<Appended, StoreError>>>,
    /// The number of messages whose time in the future the store has corrected.
    pub redated: u64,
    pub runtime: Runtime,
}

impl Target {
    /// Opens the destination, if there is one. `max_writes` is the size of the store's own queue.
    pub fn open(
        destination: Option<&dyn Destination>,
        max_writes: usize,
    ) -> Result<Target, ImportError> {
        let runtime = Runtime::new().map_err(ImportError::Runtime)?;
        let opened = destination.map(|to| runtime.block_on(async { to.open().await }));
        Ok(Target {
            opened: opened.transpose()?.map(Arc::new),
            tasks: JoinSet::new(),
            queued_bytes: 0,
            max_tasks: QUEUE_WRITES.min(max_writes / 2),
            batch: ImportBatch::default(),
            contacts: Vec::new(),
            batch_bytes: 0,
            appending: None,
            redated: 0,
            runtime,
        })
    }

    /// Returns an ID that no imported message exceeds.
    pub fn border(&self) -> MessageId {
        let border = self.opened.as_ref().map(|opened| opened.importer.border());
        border.unwrap_or_default()
    }

    /// Runs an operation to completion. It may overtake queued writes: see [`Target::drain`].
    pub fn call<T: Default>(
        &self,
        operation: impl AsyncFnOnce(&dyn Store, &dyn Importer) -> Result<T, StoreError>,
    ) -> Result<T, ImportError> {
        let Some(ImportTarget { store, importer }) = self.opened.as_deref() else {
            return Ok(T::default());
        };
        Ok(self.runtime.block_on(operation(&**store, &**importer))?)
    }

    /// Starts a task, once the queue has room for `bytes`. Tasks run in any order.
    pub fn spawn<F>(
        &mut self,
        bytes: usize,
        task: impl FnOnce(Arc<dyn Store>) -> F,
    ) -> Result<(), ImportError>
    where
        F: Future<Output = Result<(), ImportError>> + Send + 'static,
    {
        let Some(opened) = &self.opened else {
            return Ok(());
        };
        let task = task(opened.store.clone());
        let bytes = bytes.min(QUEUE_BYTES);
        while self.tasks.len() >= self.max_tasks || self.queued_bytes + bytes > QUEUE_BYTES {
            self.join_task()?;
        }
        self.queued_bytes += bytes;
        let task = async move { task.await.map(|()| bytes) };
        self.tasks.spawn_on(task, self.runtime.handle());
        Ok(())
    }

    /// Queues a write with about `bytes` of variable data.
    pub fn write(&mut self, bytes: usize, write: Write) -> Result<(), ImportError> {
        self.spawn(bytes, |store| async move {
            store.write(write).await?;
            Ok(())
        })
    }

    /// Queues the write of an account's item, regardless of its quota.
    pub fn set_item(
        &mut self,
        owner: AccountNumber,
        (collection, key): (&str, &str),
        value: impl Into<Bytes>,
    ) -> Result<(), ImportError> {
        let value: Bytes = value.into();
        let bytes = value.len();
        let write = Write::SetItem {
            owner,
            collection: collection.to_owned(),
            key: key.to_owned(),
            value,
            limit_bytes: UNLIMITED,
        };
        self.write(bytes, write)
    }

    pub fn add_message(&mut self, message: ImportedMessage) {
        self.batch_bytes += message.stanza.len();
        self.batch.messages.push(message);
    }

    pub fn add_checkpoint(&mut self, owner: AccountNumber, checkpoint: Bytes) {
        self.batch_bytes += checkpoint.len();
        self.batch.checkpoints.push((owner, checkpoint));
    }

    pub fn add_contact(&mut self, owner: AccountNumber, item: RosterItem) {
        self.batch_bytes += item.name.len() + item.groups.iter().map(String::len).sum::<usize>();
        self.contacts.push((owner, item));
    }

    pub fn is_batch_full(&self) -> bool {
        let rows = self.batch.messages.len() + self.contacts.len();
        rows >= ImportBatch::MESSAGES || self.batch_bytes >= ImportBatch::BYTES
    }

    /// Appends the batch if it is full. It must have a checkpoint for each of its archives.
    pub fn append_if_full(&mut self) -> Result<(), ImportError> {
        if self.is_batch_full() {
            self.append()?;
        }
        Ok(())
    }

    /// Waits until everything that was queued or added is written and can be read.
    pub fn drain(&mut self) -> Result<(), ImportError> {
        self.append()?;
        self.join_append()?;
        while !self.tasks.is_empty() {
            self.join_task()?;
        }
        self.call(async |_, importer| importer.flush().await)
    }

    /// Abandons the queued writes, and closes the store.
    pub fn close(&mut self) {
        self.runtime.block_on(self.tasks.shutdown());
        // An append is still running only if the pass has already failed.
        let _ = self.join_append();
        if let Some(opened) = self.opened.take() {
            let closing = async move { opened.importer.close().await };
            self.runtime.block_on(closing);
        }
    }

    fn append(&mut self) -> Result<(), ImportError> {
        self.join_append()?;
        let batch = std::mem::take(&mut self.batch);
        let contacts = std::mem::take(&mut self.contacts);
        self.batch_bytes = 0;
        if let Some(opened) = self.opened.clone() {
            let append = async move {
                opened.importer.put_contacts(contacts).await?;
                opened.importer.append(batch).await
            };
            self.appending = Some(self.runtime.spawn(append));
        }
        Ok(())
    }

    fn join_append(&mut self) -> Result<(), ImportError> {
        if let Some(append) = self.appending.take() {
            self.redated += self.runtime.block_on(append)??.redated;
        }
        Ok(())
    }

    fn join_task(&mut self) -> Result<(), ImportError> {
        if let Some(joined) = self.runtime.block_on(self.tasks.join_next()) {
            self.queued_bytes -= joined??;
        }
        Ok(())
    }
}
