//! The writes of the replicated store, each of which becomes part of a batch.

use std::sync::atomic::Ordering;
use std::time::Duration;

use meerkat_base::future::Fut;
use meerkat_storage::idempotency::NewKey;
use meerkat_storage::*;
use tokio::time::{Instant, timeout};
use xmpp_core::BareJid;

use super::ReplicatedStore;
use super::codec::{encode_change, encode_save};
use super::proposer::Proposal;
use crate::sqlite::replica::entry::{ChangeOutcome, ReplicatedChange};

/// The time for the last batch. It cannot be committed if Raft has already stopped.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(1);
/// The number of messages whose archive entries one change deletes.
const CLEARED_MESSAGES: u32 = 512;

impl Store for ReplicatedStore {
    fn parts(&self) -> StoreParts<'_> {
        let node = self.cluster.get().map_or(0, |cluster| cluster.node.0);
        StoreParts {
            is_shared: true,
            has_peer_index: false,
            writer_id: writer_id(node, self.proposals.start.load(Ordering::Relaxed)),
            pubsub: self,
            small_tables: self,
            catalogue: Some(self),
            failover: None,
            replica: Some(self),
            outbox_shards: None,
            outbox_gate: self.options.outbox.as_deref(),
            push_scan: None,
            roster_batches: None,
        }
    }

    fn write<'a>(&'a self, write: Write) -> StoreFut<'a, WriteResult> {
        Box::pin(async move {
            match self
                .change(ReplicatedChange::Write(Box::new(write)))
                .await?
            {
                ChangeOutcome::Written(written) => Ok(written),
                other => Err(unexpected(&other)),
            }
        })
    }

    fn save_if<'a>(
        &'a self,
        drafts: Vec<NewMessage>,
        keys: Vec<NewKey>,
        condition: SaveCondition,
    ) -> StoreFut<'a, Option<Vec<MessageId>>> {
        let (fence, deadline) = match condition {
            SaveCondition::Always => (None, None),
            SaveCondition::Before(deadline) => (None, Some(deadline)),
            SaveCondition::Fenced(fence) => (Some(fence), None),
        };
        Box::pin(self.save_fenced(fence, drafts, keys, deadline))
    }

    fn claim_rooms<'a>(&'a self, rooms: &'a [BareJid]) -> StoreFut<'a, Vec<ClaimedRoom>> {
        Box::pin(async move {
            let fences = match self
                .change(ReplicatedChange::ClaimRooms(rooms.to_vec()))
                .await?
            {
                ChangeOutcome::Claimed(fences) => fences,
                other => return Err(unexpected(&other)),
            };
            let file = self.local()?;
            let mut claimed = Vec::new();
            for (jid, fence) in rooms.iter().zip(fences) {
                if let Some(fence) = fence {
                    claimed.push(self.watched(rooms::read_claimed(&*file, jid, fence).await)?);
                }
            }
            Ok(claimed)
        })
    }

    fn shared_secret<'a>(&'a self, name: &'a str, proposed: Vec<u8>) -> StoreFut<'a, Vec<u8>> {
        Box::pin(self.share_secret(name, proposed))
    }

    /// A new batch follows every save that the leader has accepted, committed or not. So does the
    /// end of the leader's log, which needs no sync.
    fn barrier<'a>(&'a self, _: AccountNumber) -> StoreFut<'a, ()> {
        Box::pin(async {
            if self.proposals.is_idle() && self.reach_end_of_log().await {
                return Ok(());
            }
            self.flush().await
        })
    }

    fn health<'a>(&'a self) -> StoreFut<'a, ()> {
        Box::pin(async { self.watched(self.current().await?.health().await) })
    }

    fn write_counts<'a>(&'a self) -> StoreFut<'a, WriteCounts> {
        Box::pin(async {
            let state = self.current().await?.replica_state();
            let writers = state.into_iter().flat_map(|state| state.writers);
            let counts = writers.map(|of| (writer_id(of.last.node, of.last.start), of.writes));
            Ok(counts.collect())
        })
    }

    fn queued_writes(&self) -> usize {
        self.proposals.queued()
    }

    fn flush<'a>(&'a self) -> StoreFut<'a, ()> {
        Box::pin(self.propose(Proposal::Flush))
    }

    fn close<'a>(&'a self) -> Fut<'a, ()> {
        Box::pin(async {
            if !self.acks.is_empty() || self.proposals.queued() > 0 {
                let _ = timeout(CLOSE_TIMEOUT, self.flush()).await;
            }
            self.stop().await;
        })
    }
}

impl wrapper::WrapCatalogue for ReplicatedStore {
    fn clear_cold<'a>(&'a self, lease: &'a Lease, up_to: MessageId) -> StoreFut<'a, u64> {
        Box::pin(self.clear_cold_ranges(lease, up_to))
    }
}

impl wrapper::WrapLeases for ReplicatedStore {
    fn lease<'a>(
        &'a self,
        job: Job,
        holder: &'a str,
        time: Duration,
    ) -> StoreFut<'a, Option<Lease>> {
        let change = ReplicatedChange::Lease {
            job,
            holder: holder.to_owned(),
            millis: u64::try_from(time.as_millis()).unwrap_or(u64::MAX),
        };
        Box::pin(async move {
            match self.change(change).await? {
                ChangeOutcome::Lease(epoch) => Ok(epoch.map(|epoch| Lease { job, epoch })),
                other => Err(unexpected(&other)),
            }
        })
    }

    fn release<'a>(&'a self, lease: &'a Lease) -> StoreFut<'a, ()> {
        let releasing = self.change(ReplicatedChange::Release(lease.clone()));
        Box::pin(async { releasing.await.map(drop) })
    }
}

impl wrapper::WrapNodes for ReplicatedStore {
    fn register_node<'a>(&'a self, name: &'a str, address: &'a str) -> StoreFut<'a, u32> {
        let (name, address) = (name.to_owned(), address.to_owned());
        Box::pin(async {
            match self
                .change(ReplicatedChange::RegisterNode { name, address })
                .await?
            {
                ChangeOutcome::Node(Some(id)) => Ok(id),
                other => Err(unexpected(&other)),
            }
        })
    }

    fn update_node<'a>(
        &'a self,
        id: u32,
        address: &'a str,
        state: NodeState,
    ) -> StoreFut<'a, bool> {
        let address = address.to_owned();
        let updating = self.change(ReplicatedChange::UpdateNode { id, address, state });
        Box::pin(async { Ok(updating.await? != ChangeOutcome::Node(None)) })
    }
}

impl ReplicatedStore {
    async fn share_secret(&self, name: &str, proposed: Vec<u8>) -> Result<Vec<u8>, StoreError> {
        loop {
            // A secret never changes, so a stale file is good enough.
            if let Some(value) = self.local()?.sql.stored_secret(name).await? {
                return Ok(value);
            }
            let change = ReplicatedChange::ShareSecret {
                name: name.to_owned(),
                proposed: proposed.clone(),
            };
            match self.change(change).await {
                // A starting server waits for its quorum instead of exiting.
                Err(StoreError::Unavailable(_) | StoreError::InDoubt(_))
                    if self.is_starting.load(Ordering::Relaxed) && self.cluster.get().is_some() =>
                {
                    tokio::time::sleep(super::RETRY_DELAY).await;
                }
                shared => drop(shared?),
            }
        }
    }

    async fn clear_cold_ranges(&self, lease: &Lease, up_to: MessageId) -> Result<u64, StoreError> {
        let file = self.current().await?;
        let (mut after, mut cleared) = (MessageId(0), 0);
        while let Some(end) = file.end_of_messages(after, up_to, CLEARED_MESSAGES).await? {
            let change = ReplicatedChange::ClearCold {
                lease: lease.clone(),
                after,
                up_to: end,
            };
            match self.change(change).await? {
                ChangeOutcome::Written(WriteResult::Cleared { entries, .. }) => cleared += entries,
                other => return Err(unexpected(&other)),
            }
            after = end;
        }
        Ok(cleared)
    }

    pub(super) async fn change(
        &self,
        change: ReplicatedChange,
    ) -> Result<ChangeOutcome, StoreError> {
        let invalid = || StoreError::Conflict("the write cannot be encoded".to_owned());
        let change = encode_change(&change).ok_or_else(invalid)?;
        self.propose(|reply| Proposal::Change(change, reply)).await
    }

    async fn save_fenced(
        &self,
        fence: Option<Fence>,
        drafts: Vec<NewMessage>,
        keys: Vec<NewKey>,
        deadline: Option<Instant>,
    ) -> Result<Option<Vec<MessageId>>, StoreError> {
        drafts.iter().try_for_each(NewMessage::check)?;
        if let Some(Err(error)) = self.options.outbox.as_ref().map(|gate| gate.admit()) {
            self.options.watch.queue_full(QueueFull::Outbox);
            self.options.watch.failed(&error);
            return Err(error);
        }
        let save = encode_save(fence, &drafts, &keys);
        self.propose(|reply| Proposal::Save(save, deadline, reply))
            .await
    }
}

/// A start time in microseconds leaves the top 12 bits free until the year 2112.
fn writer_id(node: u32, start: u64) -> WriterId {
    WriterId(start ^ u64::from(node) << 52)
}

fn unexpected(outcome: &ChangeOutcome) -> StoreError {
    StoreError::Corrupt(format!("a write had an unexpected result: {outcome:?}"))
}
