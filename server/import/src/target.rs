//! The blocking front end of the store. Writes run in the background while the sources are read.

use std::sync::Arc;

use bytes::Bytes;
use meerkat_base::task::Task;
use meerkat_storage::import::{
    Appended, ImportBatch, ImportTarget, ImportedItem, ImportedMessage, Importer,
};
use meerkat_storage::pubsub::NodeChange;
use meerkat_storage::{AccountNumber, MessageId, RosterItem, Store, StoreError, Write};
use tokio::runtime::Runtime;
use tokio::task::{JoinHandle, JoinSet};

use crate::{Destination, ImportError, ImportProgress};

/// The maximum total size of the running writes.
pub const QUEUE_BYTES: usize = 16 << 20;
/// The maximum number of running writes, which share commits.
const QUEUE_WRITES: usize = 256;

/// The store of one pass. The error of a background write is returned by a later call.
pub struct Target {
    /// `None` in a dry run, where writes are discarded and reads find nothing.
    opened: Option<Arc<ImportTarget>>,
    /// Each task returns its share of `queued_bytes`.
    tasks: JoinSet<Result<usize, ImportError>>,
    queued_bytes: usize,
    max_tasks: usize,
    batch: Batch,
    /// An append runs alone. That keeps the order of messages, and the importer's connection never
    /// waits for the locks of the store's.
    appending: Option<JoinHandle<Result<Appended, StoreError>>>,
    /// True if the store has corrected a time in the future. A count would be wrong, because a pass
    /// may write an archive several times.
    pub has_redated: bool,
    pub runtime: Runtime,
}

/// The rows for the importer's bulk operations.
#[derive(Default)]
struct Batch {
    archives: ImportBatch,
    contacts: Vec<(AccountNumber, RosterItem)>,
    items: Vec<ImportedItem>,
    nodes: Vec<NodeChange>,
    rows: usize,
    bytes: usize,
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
            batch: Batch::default(),
            appending: None,
            has_redated: false,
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
        self.join_append()?;
        let bytes = bytes.min(QUEUE_BYTES);
        while self.tasks.len() >= self.max_tasks || self.queued_bytes + bytes > QUEUE_BYTES {
            self.join_task()?;
        }
        self.queued_bytes += bytes;
        let task = async move { task.await.map(|()| bytes) };
        let _context = self.runtime.enter();
        Task::isolated("import write").spawn_in(&mut self.tasks, task);
        Ok(())
    }

    /// Queues a write with about `bytes` of variable data.
    pub fn write(&mut self, bytes: usize, write: Write) -> Result<(), ImportError> {
        match write {
            Write::SetItem {
                owner,
                collection,
                key,
                value,
                ..
            } => self.set_item(owner, (&collection, &key), value),
            write => self.spawn(bytes, |store| async move {
                store.write(write).await?;
                Ok(())
            }),
        }
    }

    /// Adds an account's item, regardless of its quota.
    pub fn set_item(
        &mut self,
        owner: AccountNumber,
        (collection, key): (&str, &str),
        value: impl Into<Bytes>,
    ) -> Result<(), ImportError> {
        let value: Bytes = value.into();
        self.batch.count(key.len() + value.len());
        self.batch.items.push(ImportedItem {
            owner,
            collection: collection.to_owned(),
            key: key.to_owned(),
            value,
        });
        self.append_if_full()
    }

    /// Adds a new node with about `bytes` of contents.
    pub fn add_node(&mut self, bytes: usize, change: NodeChange) -> Result<(), ImportError> {
        self.batch.count(bytes);
        self.batch.nodes.push(change);
        self.append_if_full()
    }

    pub fn add_message(&mut self, message: ImportedMessage) {
        self.batch.count(message.stanza.len());
        self.batch.archives.messages.push(message);
    }

    pub fn add_checkpoint(&mut self, owner: AccountNumber, checkpoint: Bytes) {
        self.batch.count(checkpoint.len());
        self.batch.archives.checkpoints.push((owner, checkpoint));
    }

    pub fn add_contact(&mut self, owner: AccountNumber, item: RosterItem) {
        let groups: usize = item.groups.iter().map(String::len).sum();
        self.batch.count(item.name.len() + groups);
        self.batch.contacts.push((owner, item));
    }

    pub fn is_batch_full(&self) -> bool {
        self.batch.rows >= ImportBatch::MESSAGES || self.batch.bytes >= ImportBatch::BYTES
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
        self.flush(&mut |_, _| {})
    }

    /// Like [`Target::drain`], as a step with its own progress bar. SQLite sorts the messages here,
    /// which can take as long as reading them.
    pub fn drain_archives(&mut self, progress: &mut dyn ImportProgress) -> Result<(), ImportError> {
        self.flush(&mut |done, total| match done {
            0 => progress.begin("sorted message batches", total as u64),
            _ => progress.advance(1),
        })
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

    fn flush(
        &mut self,
        progress: &mut (dyn FnMut(usize, usize) + Send),
    ) -> Result<(), ImportError> {
        self.append()?;
        self.join_append()?;
        self.call(async |_, importer| importer.flush(progress).await)
    }

    fn append(&mut self) -> Result<(), ImportError> {
        self.join_append()?;
        while !self.tasks.is_empty() {
            self.join_task()?;
        }
        let batch = std::mem::take(&mut self.batch);
        if let Some(opened) = self.opened.clone().filter(|_| batch.rows > 0) {
            let append = async move { batch.write(&*opened.importer).await };
            self.appending =
                Some(Task::isolated("import append").spawn_on(self.runtime.handle(), append));
        }
        Ok(())
    }

    /// Waits for the running append.
    pub fn join_append(&mut self) -> Result<(), ImportError> {
        if let Some(append) = self.appending.take() {
            self.has_redated |= self.runtime.block_on(append)??.redated > 0;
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

impl Batch {
    fn count(&mut self, bytes: usize) {
        self.rows += 1;
        self.bytes += bytes;
    }

    async fn write(self, importer: &dyn Importer) -> Result<Appended, StoreError> {
        importer.put_contacts(self.contacts).await?;
        importer.put_items(self.items).await?;
        importer.put_nodes(self.nodes).await?;
        importer.append(self.archives).await
    }
}
