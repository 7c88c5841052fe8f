//! Group commit: messages from all sessions are batched, saved in one transaction, and delivered in
//! ID order (delivery: saved-first, sender-order, commit-order).
//!
//! Batches form under load: the task awaits one stanza and drains the rest. A store may also set a
//! minimum interval between commits. A stanza that needs no save also passes through here if it
//! follows one that does, so that a session's stanzas stay in order.

mod held;
pub mod pacing;

use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use meerkat_storage::{MessageId, NewMessage, StoreError};
use meerkat_telemetry::traces::Span;
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep_until, timeout};
use xmpp_core::{Jid, StanzaError};

use crate::hooks::{RoutedStanza, Verdict};
use crate::{Handled, Router, retry_later_error};
use held::InDoubtBatch;
use pacing::Pace;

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

/// A stanza in the commit queue.
pub(crate) struct PendingStanza {
    routed: RoutedStanza,
    after: AfterSave,
    bytes: usize,
}

/// The action to take after the save.
enum AfterSave {
    Deliver(Jid),
    /// Pass the stanza to the route with this address.
    Route(Jid),
    /// Apply the verdict. Only the sender's archive stores the stanza.
    SenderOnly(Verdict),
    /// A service or another node has delivered the stanza. Send carbons to the sender's other
    /// sessions.
    Copy,
}

impl PendingStanza {
    pub(crate) fn new(routed: RoutedStanza, to: Jid) -> PendingStanza {
        PendingStanza::with_action(routed, AfterSave::Deliver(to))
    }

    pub(crate) fn for_route(routed: RoutedStanza, address: Jid) -> PendingStanza {
        PendingStanza::with_action(routed, AfterSave::Route(address))
    }

    pub(crate) fn for_sender_only(routed: RoutedStanza, verdict: Verdict) -> PendingStanza {
        PendingStanza::with_action(routed, AfterSave::SenderOnly(verdict))
    }

    pub(crate) fn for_copies(routed: RoutedStanza) -> PendingStanza {
        PendingStanza::with_action(routed, AfterSave::Copy)
    }

    fn with_action(routed: RoutedStanza, behind: AfterSave) -> PendingStanza {
        let bytes = routed.stanza.payload.len_bytes() + 200;
        PendingStanza {
            routed,
            after: behind,
            bytes,
        }
    }

    /// Returns whether the stanza still has to be saved.
    fn needs_save(&self) -> bool {
        !self.routed.owners.is_empty() && self.routed.saved.is_none()
    }

    pub(crate) fn draft(&self) -> Option<NewMessage> {
        if !self.needs_save() {
            return None;
        }
        let mut stanza = Vec::with_capacity(self.bytes + 100);
        self.routed.stanza.write(&mut stanza);
        Some(NewMessage {
            time: self.routed.time,
            owners: self.routed.owners.clone(),
            stanza: Bytes::from(stanza),
        })
    }
}

impl Router {
    /// Queues a stanza for the commit task.
    pub(crate) async fn commit(self: &Arc<Self>, pending: PendingStanza) -> Handled {
        if let Some(session) = pending.routed.session() {
            if !session.inbound.is_in_lane(0) {
                Box::pin(session.inbound.change_lane(0)).await;
            }
            session.inbound.begin(pending.bytes);
        }
        if let Err(mpsc::error::SendError(pending)) = self.commits.send(pending).await {
            // The server is stopping. The stanza was not saved, so its sender gets a temporary
            // error.
            self.refuse_pending(pending, retry_later_error());
        }
        Handled::AfterCommit
    }

    /// Commits a batch. Returns the stanzas whose commit is in doubt; all others are delivered or
    /// rejected.
    async fn commit_batch(
        self: &Arc<Self>,
        batch: &mut Vec<PendingStanza>,
    ) -> Option<InDoubtBatch> {
        let saving = batch.iter().filter(|pending| pending.needs_save());
        let spans: Vec<Span> = saving
            .map(|pending| pending.routed.span.context().span("save"))
            .filter(Span::is_recording)
            .collect();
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
        let (ids, held) = match saved {
            Ok(ids) => (ids, None),
            Err(StoreError::InDoubt(doubt)) => {
                (Vec::new(), Some(InDoubtBatch::new(doubt, batch, self)))
            }
            Err(error) => {
                // The store logs when it begins to fail, and when it recovers.
                tracing::debug!(%error, "failed to save messages: their senders get a temporary error");
                (Vec::new(), None)
            }
        };
        self.decide_batch(batch, ids);
        held
    }

    async fn save_batch(
        &self,
        batch: &mut Vec<PendingStanza>,
    ) -> Result<Vec<MessageId>, StoreError> {
        let _committing = self.committing.lock().await;
        let mut limits = START_WITHIN_SECONDS.into_iter();
        loop {
            self.drop_abandoned(batch);
            let drafts: Vec<NewMessage> = batch.iter().filter_map(PendingStanza::draft).collect();
            if drafts.is_empty() {
                return Ok(Vec::new());
            }
            if !*self.is_database_agreed.borrow() {
                Box::pin(self.until_database_agreed()).await?;
            }
            let Some(seconds) = limits.next() else {
                return self.store.save(drafts).await;
            };
            let deadline = Instant::now() + Duration::from_secs(seconds);
            if let Some(ids) = self.store.save_before(drafts, deadline).await? {
                return Ok(ids);
            }
            self.interrupt_stalled(batch);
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
                session.inbound.finish(pending.bytes);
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

    /// Delivers the stanzas in order. Those that need a save and get no ID from `ids` are rejected.
    fn decide_batch(self: &Arc<Self>, batch: &mut Vec<PendingStanza>, ids: Vec<MessageId>) {
        let mut ids = ids.into_iter();
        for mut pending in batch.drain(..) {
            if pending.needs_save() {
                pending.routed.saved = ids.next();
            }
            // An error for a message that a service has delivered would invite a duplicate.
            if pending.needs_save() && !matches!(pending.after, AfterSave::Copy) {
                self.refuse_pending(pending, retry_later_error());
                continue;
            }
            let PendingStanza {
                routed,
                after: behind,
                bytes,
            } = pending;
            let session = routed.session().cloned();
            let came = routed.received_at;
            self.after_save(routed, behind);
            if let Some(session) = session {
                self.metrics.routed(came.elapsed());
                session.inbound.finish(bytes);
            }
        }
    }

    fn refuse_pending(self: &Arc<Self>, pending: PendingStanza, error: StanzaError) {
        self.refuse(&pending.routed, &error);
        if let Some(session) = pending.routed.session() {
            self.metrics.routed(pending.routed.received_at.elapsed());
            session.inbound.finish(pending.bytes);
        }
    }

    /// Completes a stanza after its save, or in its queue order if it needed none.
    fn after_save(self: &Arc<Self>, routed: RoutedStanza, behind: AfterSave) {
        match behind {
            AfterSave::Deliver(to) => self.deliver(&routed, &to),
            AfterSave::Route(address) => self.federation().deliver_to_route(&routed, &address),
            AfterSave::Copy => self.copy_undelivered(&routed),
            AfterSave::SenderOnly(verdict) => drop(self.apply_verdict(&routed, verdict)),
        }
    }
}

/// Runs the commit task until the router is dropped.
pub(crate) async fn run(
    router: Weak<Router>,
    mut pending: mpsc::Receiver<PendingStanza>,
    mut pace: Pace,
) {
    let mut batch = Vec::new();
    while pending.recv_many(&mut batch, BATCH).await > 0 {
        if batch.iter().any(PendingStanza::needs_save) {
            if let Some(until) = pace.waits_until() {
                sleep_until(until).await;
                let came = batch.len();
                while batch.len() < BATCH
                    && let Ok(more) = pending.try_recv()
                {
                    batch.push(more);
                }
                pace.waited(batch.len() > came);
            }
            pace.record_start();
        }
        let Some(router) = router.upgrade() else {
            return;
        };
        while let Some(held) = router.commit_batch(&mut batch).await {
            batch = Box::pin(until_resolved(held, &mut pending, &router)).await;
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
                router.decide_batch(&mut batch, Vec::new());
            }
        }
    }
}
