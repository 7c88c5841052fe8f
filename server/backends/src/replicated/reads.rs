//! The reads of the replicated store. Each waits for the barrier, and then reads the local file.
//!
//! Three kinds of read have no barrier: the list of nodes, which a node needs to find its quorum;
//! the check of the offline queue's limit, which every offline message needs; and all reads during
//! startup, so that an operator can reach a node without a quorum.

use std::sync::Arc;

use meerkat_storage::wrapper::{Access, Call, Wrapper};
use meerkat_storage::*;

use super::ReplicatedStore;
use super::barrier::Awaited;
use crate::sqlite::Sqlite;

impl Wrapper for ReplicatedStore {
    type Inner = Sqlite;

    fn forward<'a, T: Send + 'static>(
        &'a self,
        access: Access,
        call: impl Call<'a, Self::Inner, T>,
    ) -> StoreFut<'a, T> {
        Box::pin(async move {
            let file = self.file_for(access).await?;
            let result = call.on(&file).await;
            match access {
                Access::Local => result,
                _ => self.watched(result),
            }
        })
    }
}

impl ReplicatedStore {
    /// Returns the file once it reflects the writes that this access must see.
    async fn file_for(&self, access: Access) -> Result<Arc<Sqlite>, StoreError> {
        let needs_flush = match access {
            Access::Tables => return self.after(Awaited::Changes).await,
            Access::Messages | Access::Outbox => return self.current().await,
            Access::SettledQueues => true,
            // Only the file can determine which acknowledged messages were in the queue.
            Access::QueueLength(owner) => {
                self.current().await?;
                !self.acks.of(owner).is_empty()
            }
            Access::QueueEstimate(owner) => !self.acks.of(owner).is_empty(),
            Access::Local => false,
            Access::Write | Access::NodeWrite => {
                let why = "a write to a replica must go through the cluster's log";
                return Err(StoreError::Conflict(why.to_owned()));
            }
        };
        if needs_flush {
            self.flush().await?;
        }
        self.local()
    }
}

impl wrapper::WrapOfflineQueue for ReplicatedStore {
    fn waiting<'a>(
        &'a self,
        owner: AccountNumber,
        after: MessageId,
        limit: usize,
    ) -> StoreFut<'a, Vec<StoredMessage>> {
        Box::pin(async move {
            let file = self.current().await?;
            let mut acknowledged = self.acks.of(owner);
            let extended = limit.saturating_add(acknowledged.len());
            let mut page = self.watched(file.waiting(owner, after, extended).await)?;
            let last = page.last().map(|message| message.id);
            acknowledged.append(&mut self.acks.of(owner));
            page.retain(|message| {
                !acknowledged.contains(&message.id) && file.may_be_queued(owner, message.id)
            });
            if let (true, Some(last)) = (page.is_empty(), last) {
                // An empty page would signal the end of the queue.
                return OfflineQueue::waiting(self, owner, last, limit).await;
            }
            page.truncate(limit);
            Ok(page)
        })
    }

    fn acknowledged(&self, owner: AccountNumber, id: MessageId) {
        self.acks.add(owner, id);
    }

    fn unwritten_acks(&self, owner: AccountNumber) -> Vec<MessageId> {
        self.acks.of(owner).into_iter().collect()
    }
}

impl wrapper::WrapArchive for ReplicatedStore {}
impl wrapper::WrapColdFiles for ReplicatedStore {}
impl wrapper::WrapFiles for ReplicatedStore {}
impl wrapper::WrapItems for ReplicatedStore {}
impl wrapper::WrapOutbox for ReplicatedStore {}
impl wrapper::WrapPubsubStore for ReplicatedStore {}
impl wrapper::WrapRoomStore for ReplicatedStore {}
impl wrapper::WrapRosters for ReplicatedStore {}
impl wrapper::WrapSmallTables for ReplicatedStore {}
impl wrapper::WrapUpgrade for ReplicatedStore {}
impl wrapper::WrapUsers for ReplicatedStore {}
