//! A wrapper that applies the injected faults of a memory store to any other store.

use std::sync::Arc;

use meerkat_base::future::Fut;
use meerkat_storage::idempotency::NewKey;
use meerkat_storage::memory::MemoryStore;
use meerkat_storage::wrapper::{Access, Call, Wrapper};
use meerkat_storage::*;
use tokio::time::Instant;
use xmpp_core::BareJid;

pub struct FaultyStore {
    pub store: Arc<dyn Store>,
    /// Each operation fails or is delayed whenever one on this store would be. It holds no data.
    pub faults: Arc<MemoryStore>,
    /// A simulated failover, for a store that has none.
    pub failover: Option<Arc<dyn Failover>>,
}

impl FaultyStore {
    /// A delayed read returns the data as it was before the delay.
    fn reading<'a, T: Send + 'a>(&'a self, read: StoreFut<'a, T>) -> StoreFut<'a, T> {
        let fault = self.faults.count_accounts("");
        Box::pin(async { Ok(tokio::try_join!(fault, read)?.1) })
    }

    /// A delayed write starts after the delay, and a failed one has no effect.
    fn writing<'a, T: Send + 'a>(&'a self, write: StoreFut<'a, T>) -> StoreFut<'a, T> {
        Box::pin(async {
            self.faults.health().await?;
            write.await
        })
    }
}

impl Wrapper for FaultyStore {
    type Inner = dyn Store;

    fn forward<'a, T: Send + 'static>(
        &'a self,
        access: Access,
        call: impl Call<'a, Self::Inner, T>,
    ) -> StoreFut<'a, T> {
        let called = call.on(&*self.store);
        match access {
            Access::Tables
            | Access::Messages
            | Access::SettledQueues
            | Access::QueueLength(_)
            | Access::QueueEstimate(_) => self.reading(called),
            Access::Write => self.writing(called),
            Access::Outbox | Access::Local | Access::NodeWrite => called,
        }
    }
}

impl Store for FaultyStore {
    fn parts(&self) -> StoreParts<'_> {
        StoreParts {
            pubsub: self,
            small_tables: self,
            push_scan: None,
            roster_batches: None,
            failover: self.failover.as_deref(),
            ..self.store.parts()
        }
    }

    fn write(&self, write: Write) -> StoreFut<'_, WriteResult> {
        self.writing(self.store.write(write))
    }

    /// The delay simulates a slow commit, so it does not count against the deadline for starting one.
    fn save_if<'a>(
        &'a self,
        drafts: Vec<NewMessage>,
        keys: Vec<NewKey>,
        condition: SaveCondition,
    ) -> StoreFut<'a, Option<Vec<MessageId>>> {
        let begun = Instant::now();
        self.writing(Box::pin(async move {
            let condition = match condition {
                SaveCondition::Before(deadline) => {
                    SaveCondition::Before(deadline + begun.elapsed())
                }
                other => other,
            };
            self.store.save_if(drafts, keys, condition).await
        }))
    }

    fn claim_rooms<'a>(&'a self, rooms: &'a [BareJid]) -> StoreFut<'a, Vec<ClaimedRoom>> {
        self.writing(self.store.claim_rooms(rooms))
    }

    fn shared_secret<'a>(&'a self, name: &'a str, proposed: Vec<u8>) -> StoreFut<'a, Vec<u8>> {
        self.writing(self.store.shared_secret(name, proposed))
    }

    fn health(&self) -> StoreFut<'_, ()> {
        self.writing(self.store.health())
    }

    fn barrier(&self, owner: AccountNumber) -> StoreFut<'_, ()> {
        self.store.barrier(owner)
    }

    fn write_counts(&self) -> StoreFut<'_, WriteCounts> {
        self.store.write_counts()
    }

    fn queued_writes(&self) -> usize {
        self.store.queued_writes()
    }

    fn flush(&self) -> StoreFut<'_, ()> {
        self.store.flush()
    }

    fn close(&self) -> Fut<'_, ()> {
        self.store.close()
    }
}

impl wrapper::WrapOfflineQueue for FaultyStore {
    fn acknowledged(&self, owner: AccountNumber, id: MessageId) {
        self.store.acknowledged(owner, id);
    }

    fn unwritten_acks(&self, owner: AccountNumber) -> Vec<MessageId> {
        self.store.unwritten_acks(owner)
    }
}

impl wrapper::WrapArchive for FaultyStore {}
impl wrapper::WrapFiles for FaultyStore {}
impl wrapper::WrapItems for FaultyStore {}
impl wrapper::WrapLeases for FaultyStore {}
impl wrapper::WrapNodes for FaultyStore {}
impl wrapper::WrapOutbox for FaultyStore {}
impl wrapper::WrapPubsubStore for FaultyStore {}
impl wrapper::WrapRoomStore for FaultyStore {}
impl wrapper::WrapRosters for FaultyStore {}
impl wrapper::WrapSmallTables for FaultyStore {}
impl wrapper::WrapUpgrade for FaultyStore {}
impl wrapper::WrapUsers for FaultyStore {}
