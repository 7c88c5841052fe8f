//! Gathers this node's writes into batches, and sends each to the leader until it is applied here.
//! One batch is in flight at a time.
//!
//! A batch without a result is in doubt (delivery: unanswered-commit). The proposer then rejects
//! new writes, and commits an empty batch with the next number. After that one, the first is either
//! applied or can never be.

use std::collections::BTreeMap;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use bytes::Bytes;
use cluster::{AppendError, RECORD_MAX_BYTES, RecordLog};
use meerkat_storage::in_doubt::{Outcome, Resolver};
use meerkat_storage::outbox::OutboxGate;
use meerkat_storage::replica::ReplicaParts;
use meerkat_storage::{InDoubtCommit, MessageId, QueueFull, StoreError, StoreLimit};
use parking_lot::Mutex;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc, oneshot, watch};
use tokio::time::{Instant, sleep, timeout};

use super::barrier::Awaited;
use super::codec::EncodedBatch;
use super::{QUORUM_TIMEOUT, RETRY_DELAY, ReplicatedStore, since_epoch};
use crate::batching::let_senders_run;
use crate::sqlite::Options;
use crate::sqlite::replica::entry::{BatchId, ChangeOutcome, EntryOutcome};

/// The limits of a batch. Its last write may exceed them.
const BATCH_WRITES: usize = 512;
const BATCH_BYTES: usize = 1 << 20;
/// Leaves room in a record for the rest of a batch, and for all pending acknowledgements.
const WRITE_MAX_BYTES: usize = RECORD_MAX_BYTES - 3 * BATCH_BYTES;
/// The time for which acknowledgements wait for a batch of other writes, as in the other stores.
/// A batch of their own is synced and applied by every node.
const ACKS_WAIT: Duration = Duration::from_millis(100);

pub type Reply<T> = oneshot::Sender<Result<T, StoreError>>;

/// An encoded write, with the channel for its result.
pub enum Proposal {
    Change(Vec<u8>, Reply<ChangeOutcome>),
    /// The result is `None` if the save could not start by its deadline.
    Save(Vec<u8>, Option<Instant>, Reply<Option<Vec<MessageId>>>),
    /// Only waits for a batch, and thus for all pending acknowledgements.
    Flush(Reply<()>),
}

type Queued = (Proposal, OwnedSemaphorePermit);

/// The state that the proposer shares with the writers and the applier.
pub struct Proposals {
    queue: mpsc::Sender<Queued>,
    /// Taken by the proposer when it starts.
    receiver: Mutex<Option<mpsc::Receiver<Queued>>>,
    /// Limits the total size of the queued writes.
    queue_bytes: Arc<Semaphore>,
    max_queued_bytes: usize,
    is_in_doubt: AtomicBool,
    /// This process's `BatchId::start`.
    pub start: AtomicU64,
    /// The batches whose outcome the proposer awaits.
    awaited: Mutex<BTreeMap<BatchId, oneshot::Sender<EntryOutcome>>>,
    /// While a batch is in flight, an index that precedes it.
    pub sent_after: watch::Sender<Option<u64>>,
}

impl Proposals {
    pub fn new(options: &Options) -> Proposals {
        let (queue, receiver) = mpsc::channel(options.max_queued_writes.max(1));
        let max_queued_bytes = options.max_queued_bytes.clamp(1, Semaphore::MAX_PERMITS);
        Proposals {
            queue,
            receiver: Mutex::new(Some(receiver)),
            queue_bytes: Arc::new(Semaphore::new(max_queued_bytes)),
            max_queued_bytes,
            is_in_doubt: AtomicBool::new(false),
            start: AtomicU64::new(0),
            awaited: Mutex::default(),
            sent_after: watch::Sender::new(None),
        }
    }

    pub fn queued(&self) -> usize {
        self.queue.max_capacity() - self.queue.capacity()
    }

    /// Passes the outcome of a batch to the proposer, if it is this process's.
    pub fn applied(&self, id: BatchId, outcome: EntryOutcome) {
        if let Some(reply) = self.awaited.lock().remove(&id) {
            let _ = reply.send(outcome);
        }
    }

    pub fn is_awaiting(&self) -> bool {
        !self.awaited.lock().is_empty()
    }

    /// Returns whether every write that was submitted so far has its result.
    pub fn is_idle(&self) -> bool {
        self.queued() == 0 && !self.is_awaiting() && !self.is_in_doubt.load(Ordering::Relaxed)
    }

    /// Reports that a copy has skipped entries, whose outcomes are unknown.
    pub fn forget_awaited(&self) {
        self.awaited.lock().clear();
    }
}

impl Proposal {
    fn bytes(&self) -> usize {
        match self {
            Proposal::Change(bytes, _) | Proposal::Save(bytes, ..) => bytes.len(),
            Proposal::Flush(_) => 0,
        }
    }

    fn reject(self, error: StoreError) {
        match self {
            Proposal::Change(_, reply) => _ = reply.send(Err(error)),
            Proposal::Save(.., reply) => _ = reply.send(Err(error)),
            Proposal::Flush(reply) => _ = reply.send(Err(error)),
        }
    }
}

impl ReplicatedStore {
    /// Queues a write, and waits for its result.
    pub(super) async fn propose<T>(
        &self,
        proposal: impl FnOnce(Reply<T>) -> Proposal,
    ) -> Result<T, StoreError> {
        let proposals = &self.proposals;
        let is_usable = *self.is_ready.borrow() && self.status.lock().error.is_none();
        if !is_usable || proposals.is_in_doubt.load(Ordering::Relaxed) {
            return Err(self.unavailable());
        }
        let (reply, replied) = oneshot::channel();
        let proposal = proposal(reply);
        if proposal.bytes() > WRITE_MAX_BYTES {
            return Err(StoreError::Full(StoreLimit::MessageBytes));
        }
        let bytes = proposal.bytes().min(proposals.max_queued_bytes) as u32;
        let permit = proposals.queue_bytes.clone().try_acquire_many_owned(bytes);
        let permit = permit.map_err(|_| self.queue_full(QueueFull::Bytes))?;
        match proposals.queue.try_send((proposal, permit)) {
            Ok(()) => replied.await.map_err(|_| StoreError::closed())?,
            Err(mpsc::error::TrySendError::Full(_)) => Err(self.queue_full(QueueFull::Writes)),
            Err(mpsc::error::TrySendError::Closed(_)) => Err(StoreError::closed()),
        }
    }

    fn queue_full(&self, queue: QueueFull) -> StoreError {
        let error = StoreError::Unavailable("database write queue is full".to_owned());
        self.options.watch.queue_full(queue);
        self.options.watch.failed(&error);
        error
    }
}

/// The writes of one batch.
#[derive(Default)]
struct Gathered {
    changes: Vec<Vec<u8>>,
    saves: Vec<Vec<u8>>,
    callers: Callers,
}

/// The callers of a batch. If this is dropped unanswered, as when the store closes, their writes
/// are in doubt.
#[derive(Default)]
struct Callers {
    changes: Vec<Reply<ChangeOutcome>>,
    saves: Vec<Reply<Option<Vec<MessageId>>>>,
    flushes: Vec<Reply<()>>,
}

/// The resolvers of a batch's changes and saves.
type Doubts = (Vec<Resolver>, Vec<Resolver>);

struct Proposer<'a> {
    store: &'a ReplicatedStore,
    log: &'a RecordLog,
    queue: mpsc::Receiver<Queued>,
    last: BatchId,
}

pub async fn run(store: &ReplicatedStore, cluster: &ReplicaParts) {
    let Some(queue) = store.proposals.receiver.lock().take() else {
        return;
    };
    let mut proposer = Proposer {
        store,
        log: &cluster.log,
        queue,
        last: BatchId {
            node: cluster.node.0,
            start: since_epoch().as_micros() as u64,
            number: 0,
        },
    };
    while store.wait_for_commits(Awaited::AllWrites).await.is_err() {
        sleep(RETRY_DELAY).await;
    }
    // A crash must not leave the file marked as complete.
    while store.mark_in_use().await.is_err() {
        sleep(QUORUM_TIMEOUT).await;
    }
    // This also settles the last batch of the previous process.
    proposer.commit_empty_batch().await;
    // `comparison/verification.rs` then lets the node come up.
    store.is_ready.send_replace(true);
    loop {
        store.proposals.sent_after.send_if_modified(|index| {
            *index = None;
            // The applier need not wake up for this.
            false
        });
        let gathered = proposer.gather().await;
        proposer.commit(gathered).await;
    }
}

impl Proposer<'_> {
    /// Waits for a write or for acknowledgements that are due, then takes all that are queued.
    async fn gather(&mut self) -> Gathered {
        let acks = &self.store.acks;
        let acks_due = async {
            while acks.is_empty() {
                acks.added.notified().await;
            }
            sleep(ACKS_WAIT).await;
        };
        let mut next = tokio::select! {
            biased;
            first = self.queue.recv() => first,
            () = acks_due => None,
        };
        if let Some((first, _)) = &next {
            let_senders_run(&self.queue, matches!(first, Proposal::Save(..))).await;
        }
        let mut gathered = Gathered::default();
        let (mut writes, mut bytes) = (0, 0);
        while let Some((proposal, _permit)) = next {
            writes += 1;
            bytes += proposal.bytes();
            match proposal {
                Proposal::Change(change, reply) => {
                    gathered.changes.push(change);
                    gathered.callers.changes.push(reply);
                }
                Proposal::Save(_, Some(deadline), reply) if deadline <= Instant::now() => {
                    let _ = reply.send(Ok(None));
                }
                Proposal::Save(save, _, reply) => {
                    gathered.saves.push(save);
                    gathered.callers.saves.push(reply);
                }
                Proposal::Flush(reply) => gathered.callers.flushes.push(reply),
            }
            let has_room = writes < BATCH_WRITES && bytes < BATCH_BYTES;
            next = has_room.then(|| self.queue.try_recv().ok()).flatten();
        }
        gathered
    }

    async fn commit(&mut self, mut gathered: Gathered) {
        let store = self.store;
        let acknowledged = store.acks.all();
        let (id, mut outcome) = self.next_batch();
        // One flag covers the whole batch, so messages that share it with a change are recorded too.
        let needs_events =
            |gate: &OutboxGate| gate.records_messages() || !gathered.changes.is_empty();
        let record = EncodedBatch {
            has_events: store.options.outbox.as_deref().is_some_and(needs_events),
            changes: &gathered.changes,
            saves: &gathered.saves,
            acknowledged: &acknowledged,
            ..self.empty_batch(id)
        }
        .to_record();
        let mut was_sent = false;
        let applying = send(self.log, record, &mut outcome, &mut was_sent);
        let applied = timeout(QUORUM_TIMEOUT, applying).await;
        match applied {
            Ok(Some(EntryOutcome::Applied { changes, saves })) => {
                store.acks.remove(&acknowledged);
                gathered.callers.answer(changes, saves);
            }
            Ok(Some(EntryOutcome::Skipped)) => {
                gathered.callers.reject(&store.unavailable());
                self.commit_empty_batch().await;
            }
            Err(_) if !was_sent => {
                store.options.watch.failed(&store.unavailable());
                gathered.callers.reject(&store.unavailable());
            }
            Ok(None) | Err(_) => {
                store.options.watch.in_doubt();
                let doubts = gathered.callers.doubt(&store.unavailable().reason());
                self.commit_empty_batch().await;
                if applied.is_err() {
                    resolve(doubts, outcome.try_recv());
                }
            }
        }
        store.proposals.awaited.lock().remove(&id);
    }

    /// Commits an empty batch, however long that takes. Other writes are rejected meanwhile.
    async fn commit_empty_batch(&mut self) {
        let store = self.store;
        store.proposals.is_in_doubt.store(true, Ordering::Relaxed);
        loop {
            // The clock may have gone back since an earlier start.
            let state = store.local().ok().and_then(|file| file.replica_state());
            let known = state.and_then(|state| state.last_of(self.last.node));
            if let Some(known) = known.filter(|known| *known > self.last) {
                self.last.start = known.start + 1;
            }
            let start = &store.proposals.start;
            start.store(self.last.start, Ordering::Relaxed);
            let (id, mut outcome) = self.next_batch();
            let mut was_sent = false;
            let record = self.empty_batch(id).to_record();
            let mut applying = pin!(send(self.log, record, &mut outcome, &mut was_sent));
            let applied = loop {
                tokio::select! {
                    applied = &mut applying => break applied,
                    Some((proposal, _)) = self.queue.recv() => proposal.reject(store.unavailable()),
                }
            };
            if matches!(applied, Some(EntryOutcome::Applied { .. })) {
                break;
            }
        }
        store.proposals.is_in_doubt.store(false, Ordering::Relaxed);
    }

    fn next_batch(&mut self) -> (BatchId, oneshot::Receiver<EntryOutcome>) {
        self.last.number += 1;
        let (reply, outcome) = oneshot::channel();
        let proposals = &self.store.proposals;
        proposals.awaited.lock().insert(self.last, reply);
        proposals
            .sent_after
            .send_replace(Some(self.log.committed()));
        (self.last, outcome)
    }

    fn empty_batch(&self, id: BatchId) -> EncodedBatch<'static> {
        EncodedBatch {
            id,
            time: since_epoch().as_millis() as u64,
            has_events: self.store.options.outbox.is_some(),
            has_compact_rows: true,
            changes: &[],
            saves: &[],
            acknowledged: &[],
        }
    }
}

/// Sends a record until it is committed, and waits until it is applied here. Returns `None` if its
/// outcome is lost. `was_sent` stays false while no attempt can have reached the log.
async fn send(
    log: &RecordLog,
    record: Bytes,
    outcome: &mut oneshot::Receiver<EntryOutcome>,
    was_sent: &mut bool,
) -> Option<EntryOutcome> {
    let sending = async {
        loop {
            let before = std::mem::replace(was_sent, true);
            match log.append(record.clone()).await {
                Ok(()) => std::future::pending().await,
                Err(AppendError::NoLeader) => *was_sent = before,
                Err(AppendError::Unconfirmed) => {}
            }
            log.wait_for_leader_change(RETRY_DELAY).await;
        }
    };
    tokio::select! {
        biased;
        outcome = outcome => outcome.ok(),
        never = sending => never,
    }
}

/// Publishes the outcome of a batch that was in doubt, once a later batch has been applied.
fn resolve(doubts: Doubts, outcome: Result<EntryOutcome, oneshot::error::TryRecvError>) {
    match outcome {
        Ok(EntryOutcome::Applied { changes, saves }) => {
            for (doubt, result) in doubts.0.into_iter().zip(changes) {
                match result {
                    Ok(ChangeOutcome::Written(written)) => doubt.resolve_written(written),
                    Ok(_) => doubt.resolve(Outcome::Committed(Vec::new())),
                    Err(_) => doubt.resolve(Outcome::Aborted),
                }
            }
            for (doubt, result) in doubts.1.into_iter().zip(saves) {
                doubt.resolve(result.map_or(Outcome::Aborted, Outcome::Committed));
            }
        }
        Ok(EntryOutcome::Skipped) | Err(oneshot::error::TryRecvError::Empty) => {
            let all = doubts.0.into_iter().chain(doubts.1);
            all.for_each(|doubt| doubt.resolve(Outcome::Aborted));
        }
        // Dropping the resolvers reports the outcome as unknown.
        Err(oneshot::error::TryRecvError::Closed) => {}
    }
}

impl Callers {
    fn answer(
        &mut self,
        changes: Vec<Result<ChangeOutcome, StoreError>>,
        saves: Vec<Result<Vec<MessageId>, StoreError>>,
    ) {
        for (reply, result) in self.changes.drain(..).zip(changes) {
            let _ = reply.send(result);
        }
        for (reply, result) in self.saves.drain(..).zip(saves) {
            let _ = reply.send(result.map(Some));
        }
        answer_all(&mut self.flushes, || Ok(()));
    }

    fn reject(&mut self, error: &StoreError) {
        answer_all(&mut self.changes, || Err(error.clone()));
        answer_all(&mut self.saves, || Err(error.clone()));
        answer_all(&mut self.flushes, || Err(error.clone()));
    }

    fn doubt(&mut self, reason: &str) -> Doubts {
        let doubt = |resolvers: &mut Vec<Resolver>| {
            let (doubt, resolver) = InDoubtCommit::new(reason.to_owned(), None);
            resolvers.push(resolver);
            StoreError::InDoubt(doubt)
        };
        let mut doubts = Doubts::default();
        answer_all(&mut self.changes, || Err(doubt(&mut doubts.0)));
        answer_all(&mut self.saves, || Err(doubt(&mut doubts.1)));
        let unavailable = || Err(StoreError::Unavailable(reason.to_owned()));
        answer_all(&mut self.flushes, unavailable);
        doubts
    }
}

impl Drop for Callers {
    fn drop(&mut self) {
        self.doubt("the store was closed during the commit");
    }
}

fn answer_all<T>(replies: &mut Vec<Reply<T>>, mut result: impl FnMut() -> Result<T, StoreError>) {
    for reply in replies.drain(..) {
        // The caller may have been cancelled.
        let _ = reply.send(result());
    }
}
