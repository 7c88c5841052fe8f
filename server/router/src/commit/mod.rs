//! Group commit: messages from all sessions are batched, saved in one transaction, and delivered in
//! ID order (delivery: saved-first, sender-order, commit-order).
//!
//! The commit task is the only serial part of a message's path, so it does no more than order the
//! messages and call the store. Senders serialize their own stanzas (`pending.rs`), and other tasks
//! deliver them (`deliveries.rs`).
//!
//! Batches form under load: the task awaits one stanza and drains the rest (`batch.rs`). A stanza
//! that needs no save also passes through here if it follows one that does, so that a session's
//! stanzas stay in order. A batch of only receipts and markers may wait for a message
//! (delivery: deferred-writes).

mod batch;
mod deliveries;
mod groups;
mod held;
mod pending;

use std::sync::{Arc, Weak};
use std::time::Duration;

use meerkat_storage::idempotency::{KeyHash, NewKey};
use meerkat_storage::{MessageId, SaveCondition, StoreError, StoreFut};
use meerkat_telemetry::traces::Span;
use tokio::sync::mpsc;
use tokio::time::{Instant, timeout};

use crate::{Handled, Router, retry_later_error, stanza_error};
use batch::{add_ready, fill_batch};
use deliveries::Deliveries;
use held::InDoubtBatch;
pub(crate) use pending::PendingStanza;
use pending::{AfterSave, assign_ids};

/// Capacity of the commit task's queue, in stanzas. Senders wait when it is full.
pub(crate) const QUEUE: usize = 8_192;
/// Maximum stanzas in one commit.
const BATCH: usize = 512;
/// Successive timeouts for a commit to start. After each, the batch is checked again for stanzas
/// that their senders have abandoned.
const START_WITHIN_SECONDS: [u64; 4] = [1, 2, 4, 8];
/// A stanza whose commit has not started within this time is dropped, for its client to resend.
const LONG_STALL: Duration = Duration::from_secs(4);
/// How long a save waits for a starting node to compare its database with the cluster's.
const AGREEMENT: Duration = Duration::from_secs(2);

impl Router {
    /// Queues a stanza for the commit task.
    pub(crate) async fn commit(self: &Arc<Self>, mut pending: PendingStanza) -> Handled {
        if let Some(session) = pending.routed.session() {
            if !session.inbound.is_in_lane(0) {
                Box::pin(session.inbound.change_lane(0)).await;
            }
            session.inbound.begin(pending.bytes);
            pending.defer_if_possible(&self.deferred_writes);
        } else if !pending.needs_save()
            && let Some(key) = pending.routed.key.take()
            && let Err(error) = self.store_key(key).await
        {
            return self.refuse(&pending.routed, &stanza_error(&error));
        }
        if let Err(mpsc::error::SendError(pending)) = self.commits.send(pending).await {
            // The server is stopping. The stanza was not saved, so its sender gets a temporary
            // error.
            self.refuse_pending(pending, retry_later_error());
        }
        Handled::AfterCommit
    }

    /// Stores the idempotency key of a message that is not saved.
    fn store_key(&self, key: Box<NewKey>) -> StoreFut<'_, ()> {
        Box::pin(async move { self.store.write(key.into_write()).await.map(drop) })
    }

    /// Commits a batch. Returns the stanzas whose commit is in doubt; all others are being
    /// delivered or rejected.
    async fn commit_batch(
        self: &Arc<Self>,
        batch: &mut Vec<PendingStanza>,
        deliveries: &mut Deliveries,
    ) -> Option<InDoubtBatch> {
        let saving = batch.iter().filter(|pending| pending.needs_save());
        let spans: Vec<Span> = saving
            .map(|pending| pending.routed.span.context().span("save"))
            .filter(Span::is_recording)
            .collect();
        // A stalled session may be abandoned now, so its earlier stanzas must be counted first.
        if self.has_stalled_sender(batch) {
            deliveries.finish().await;
        }
        let saved = self.save_batch(batch).await;
        for span in spans {
            span.set(
                "meerkat.batch.messages",
                &batch.iter().filter(|pending| pending.needs_save()).count(),
            );
            if let Err(error) = &saved {
                span.fail(error);
            }
        }
        match saved {
            Ok(ids) => assign_ids(batch, ids),
            Err(StoreError::InDoubt(doubt)) => {
                // Senders are disconnected now, so their earlier stanzas must be counted first.
                deliveries.finish().await;
                let held = InDoubtBatch::new(doubt, batch, self);
                self.decide_batch(batch);
                return Some(held);
            }
            Err(error) => {
                // The store logs when it begins to fail, and when it recovers.
                tracing::debug!(%error, "failed to save messages: their senders get a temporary error");
            }
        }
        deliveries.start(batch, self).await;
        None
    }

    fn has_stalled_sender(&self, batch: &[PendingStanza]) -> bool {
        let mut sessions = batch.iter().filter_map(|pending| pending.routed.session());
        sessions.any(|session| self.has_stalled(session))
    }

    async fn save_batch(
        self: &Arc<Self>,
        batch: &mut Vec<PendingStanza>,
    ) -> Result<Vec<MessageId>, StoreError> {
        let _committing = self.committing.lock().await;
        let mut limits = START_WITHIN_SECONDS.into_iter();
        loop {
            self.drop_abandoned(batch);
            let mut drafts = Vec::with_capacity(batch.len());
            let mut keys = Vec::new();
            for pending in batch.iter_mut() {
                let Some(draft) = pending.take_draft() else {
                    continue;
                };
                drafts.push(draft);
                if let Some(key) = &pending.routed.key {
                    keys.push(NewKey::clone(key));
                }
            }
            if drafts.is_empty() {
                return Ok(Vec::new());
            }
            if !*self.is_database_agreed.borrow() {
                Box::pin(self.until_database_agreed()).await?;
            }
            self.deferred_writes.release();
            let condition = limits.next().map_or(SaveCondition::Always, |seconds| {
                SaveCondition::Before(Instant::now() + Duration::from_secs(seconds))
            });
            match self.store.save_if(drafts, keys, condition).await {
                Ok(Some(ids)) => return Ok(ids),
                Ok(None) => self.interrupt_stalled(batch),
                Err(StoreError::KeysUsed(used)) => self.refuse_retries(batch, &used),
                Err(error) => return Err(error),
            }
        }
    }

    /// Rejects the stanzas whose idempotency keys are stored. Their callers then read the first
    /// result (delivery: api-retry).
    fn refuse_retries(self: &Arc<Self>, batch: &mut Vec<PendingStanza>, used: &[KeyHash]) {
        let is_retry = |pending: &mut PendingStanza| {
            let key = pending.routed.key.as_ref();
            key.is_some_and(|key| used.contains(&key.hash))
        };
        for pending in batch.extract_if(.., is_retry) {
            self.refuse_pending(pending, retry_later_error());
        }
    }

    /// Drops the unsaved stanzas that their clients will resend on another stream
    /// (delivery: client-retry).
    fn drop_abandoned(&self, batch: &mut Vec<PendingStanza>) {
        batch.retain(|pending| {
            let Some(session) = pending.routed.session() else {
                return true;
            };
            if self.is_superseded(session) {
                self.abandon_session(session);
            }
            let is_abandoned = session.inbound.is_abandoned();
            if is_abandoned {
                session.finish_stanza(pending.bytes);
            }
            !is_abandoned
        });
    }

    /// Disconnects the senders of long-stalled stanzas. Such a client may have retried on a session
    /// that has since ended, which cannot be detected here. The stanzas are therefore not saved; a
    /// client that is still connected resumes and resends them.
    fn interrupt_stalled(&self, batch: &[PendingStanza]) {
        let stalled = batch
            .iter()
            .filter(|pending| pending.routed.received_at.elapsed() > LONG_STALL);
        for session in stalled.filter_map(|pending| pending.routed.session()) {
            if session.inbound.is_managed() && !session.inbound.is_abandoned() {
                session.inbound.abandon_connection();
                self.disconnect(session);
            }
        }
    }

    /// Sets whether this node uses the same database as the cluster. While it is false, messages
    /// are not saved, because the node may be connected to an old primary (delivery: one-database).
    pub fn set_database_agreed(&self, is_agreed: bool) {
        self.is_database_agreed
            .send_if_modified(|agreed| std::mem::replace(agreed, is_agreed) != is_agreed);
    }

    async fn until_database_agreed(&self) -> Result<(), StoreError> {
        let mut agreed = self.is_database_agreed.subscribe();
        let in_time = timeout(AGREEMENT, agreed.wait_for(|is_agreed| *is_agreed))
            .await
            .is_ok();
        in_time.then_some(()).ok_or_else(|| {
            StoreError::Unavailable("this node has not joined its cluster".to_owned())
        })
    }
}

/// Runs the commit task until the router is dropped.
pub(crate) async fn run(router: Weak<Router>, mut pending: mpsc::Receiver<PendingStanza>) {
    let mut deliveries = Deliveries::new();
    let mut batch = Vec::new();
    while let Some(stanza) = pending.recv().await {
        batch.push(stanza);
        let mut has_room = fill_batch(&mut batch, &mut pending);
        let Some(router) = router.upgrade() else {
            return;
        };
        if has_room && batch.iter().all(PendingStanza::is_deferred) {
            Box::pin(add_until_due(&mut batch, &mut pending, &router)).await;
            has_room = fill_batch(&mut batch, &mut pending);
        }
        if has_room && batch.iter().any(PendingStanza::needs_save_now) {
            add_ready(&mut batch, &mut pending).await;
        }
        while let Some(held) = router.commit_batch(&mut batch, &mut deliveries).await {
            batch = Box::pin(until_resolved(held, &mut pending, &router)).await;
        }
        // Without further work, a panic in a delivery would go unnoticed.
        if pending.is_empty() {
            deliveries.finish().await;
        }
    }
}

/// Adds stanzas to a batch of deferred ones, until they are due or one arrives that must not wait.
async fn add_until_due(
    batch: &mut Vec<PendingStanza>,
    pending: &mut mpsc::Receiver<PendingStanza>,
    router: &Router,
) {
    let mut due = std::pin::pin!(router.deferred_writes.until_due(batch[0].routed.deferral));
    while batch.len() < BATCH && batch.last().is_some_and(PendingStanza::is_deferred) {
        tokio::select! {
            biased;
            () = &mut due => return,
            Some(next) = pending.recv() => batch.push(next),
        }
    }
}

/// Rejects other senders' saves until the outcome of a commit is known. Returns the stanzas that
/// were held.
async fn until_resolved(
    mut held: InDoubtBatch,
    pending: &mut mpsc::Receiver<PendingStanza>,
    router: &Arc<Router>,
) -> Vec<PendingStanza> {
    let doubt = held.doubt.clone();
    let mut batch = Vec::new();
    loop {
        tokio::select! {
            biased;
            outcome = doubt.outcome() => return held.resolve(outcome, router).await,
            1.. = pending.recv_many(&mut batch, BATCH) => {
                held.take_followers(&mut batch);
                router.decide_batch(&mut batch);
            }
        }
    }
}
