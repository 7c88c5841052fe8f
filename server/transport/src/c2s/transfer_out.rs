//! Transfers a session to another node (delivery: resume-whole): sends a snapshot, and forwards
//! stanzas that arrive afterwards. The session's reader has already stopped.

use std::sync::Arc;
use std::time::Duration;

use cluster::SessionId;
use meerkat_base::time::Millis;
use meerkat_router::peers::Drain;
use meerkat_router::session::control::TransferRequest;
use meerkat_router::session::transfer::{Hibernation, SessionSnapshot, SnapshotAdditions};
use meerkat_router::session::{Delivery, End};
use meerkat_telemetry::labels::SessionState;
use tokio::time::Instant;
use xmpp_core::{StreamCondition, StreamError};

use super::resume::{HAND_OVER_TIMEOUT, close_with_conflict};
use super::task::SessionTask;

/// How much longer stanzas are forwarded for nodes that have not learned of the transfer.
const FORWARDING_GRACE: Duration = Duration::from_secs(5);
/// Replaces it on a node that gives up its sessions, if every node has confirmed the transfer.
const SHORT_FORWARDING_GRACE: Duration = Duration::from_millis(500);

pub(super) struct TransferOut {
    pub to: SessionId,
    /// Unless the session table records the transfer by this time, the session ends here
    /// (delivery: session-end).
    pub until: Instant,
    pub has_moved: bool,
}

impl SessionTask {
    /// Sends a snapshot of the session, if it is resumable. Its stanzas stay queued here.
    pub(super) fn transfer_out(&mut self, leave: TransferRequest) {
        let TransferRequest {
            to,
            h,
            snapshot: packed,
        } = leave;
        let resume = self
            .unacknowledged
            .as_ref()
            .and_then(|unacknowledged| unacknowledged.resume);
        let (Some(resume), false) = (resume, packed.is_closed() || self.session.ended().is_some())
        else {
            return;
        };
        let is_handover = h.is_none();
        if is_handover {
            self.detach();
        }
        // An `h` that is too high is left to the new node, which has the client's stream to report
        // it on.
        let taken = self
            .unacknowledged
            .as_mut()
            .and_then(|unacknowledged| unacknowledged.queue.resume(h?).ok());
        taken
            .iter()
            .flatten()
            .for_each(|delivery| self.acknowledged_by_client(delivery));
        if let Some(old) = self.connection.take() {
            // XEP-0198 section 5: the old connection was still half-open.
            self.router
                .metrics()
                .stream_error(&StreamError::new(StreamCondition::Conflict));
            close_with_conflict(&old.socket);
            self.hibernated = Some(self.router.now()..u64::MAX);
        }
        self.set_hibernating(true);
        self.discard_stream_output();
        self.pending_ping = None;
        let contents = self.session.begin_transfer_out(to, is_handover);
        contents
            .mailbox
            .into_iter()
            .for_each(|delivery| self.enqueue(delivery));
        // The new node may have started after a removal.
        self.replace_removed();
        self.transfer_out = Some(Box::new(TransferOut {
            to,
            until: Instant::now() + HAND_OVER_TIMEOUT,
            has_moved: false,
        }));
        let Some(unacknowledged) = &self.unacknowledged else {
            return;
        };
        let deliveries: Vec<Arc<Delivery>> = unacknowledged
            .queue
            .iter()
            .chain(self.send_queue.iter())
            .cloned()
            .collect();
        let snapshot = SessionSnapshot {
            from: self.session.id,
            jid: self.session.jid.clone(),
            account: self.session.account,
            opened: self.session.opened,
            handled: self.session.inbound.handled(),
            acknowledged: unacknowledged.queue.counts(),
            unacknowledged: unacknowledged.queue.len() as u32,
            held_back: (deliveries.len() - unacknowledged.queue.len()) as u32,
            resume_seconds: resume.as_secs() as u32,
            hibernated_from: self
                .hibernated
                .as_ref()
                .map_or(self.router.now(), |period| period.start),
            wants: self.session.all_wants(),
            pushed_roster: self.session.pushed_roster(),
            presence: self
                .session
                .presence()
                .map(|own| (own.stanza.as_ref().clone(), own.priority)),
            directed: self.session.directed(),
            directed_from: self.session.directed_from(),
            delivered_ids: contents.delivered_ids,
            unacknowledged_ids: contents.unacknowledged_ids,
            acknowledged_ids: self.router.store().unwritten_acks(self.session.account),
            flushing: contents.flushing || self.router.is_out_of_service(),
            module_state: self.module_states(),
            additions: SnapshotAdditions {
                backlog_through: contents.backlog_through,
                retrieves_offline: self.session.retrieves_offline(),
                is_presence_outdated: self.session.take_presence_outdated(),
                willing_at: Some(self.session.willing_at()),
                hibernation: is_handover.then(|| self.hibernation()),
            },
        };
        // If the requesting node has left, the session ends here when the transfer times out.
        let _ = packed.send((snapshot, deliveries));
    }

    fn hibernation(&self) -> Hibernation {
        let now = Instant::now();
        let left = self.hibernates_until.unwrap_or(now).duration_since(now);
        let client = self.session.client.lock().clone();
        Hibernation {
            expires_in: left.as_millis() as Millis,
            silent_for: (self.router.now()).saturating_sub(self.session.last_activity()),
            address: client.address,
            encrypted: client.encrypted,
            mechanism: client.mechanism.to_owned(),
            credentials: self.session.credentials(),
        }
    }

    fn module_states(&self) -> Vec<(String, String)> {
        let modules = self.router.modules().session.iter();
        modules
            .filter_map(|(name, hook)| {
                Some(((*name).to_owned(), hook.on_transfer_out(&self.session)?))
            })
            .collect()
    }

    /// Settles a pending transfer when the session ends, after a timeout or for another reason.
    /// Returns true if the session has moved anyway. Otherwise it has been removed from the session
    /// table, and no node can take it over.
    pub(super) async fn close_unless_transferred(&mut self) -> bool {
        let Some(to) = self.transfer_out.as_ref().map(|leaving| leaving.to) else {
            return false;
        };
        let is_kept = self
            .router
            .peers()
            .close_unless_moved(&self.session, to)
            .await;
        self.apply_signals();
        !is_kept
            || self
                .transfer_out
                .as_ref()
                .is_some_and(|leaving| leaving.has_moved)
    }

    /// Forwards stanzas to the session's new node, until no other node sends them here.
    pub(super) async fn forward(mut self: Box<Self>) {
        let Some(leaving) = self.transfer_out.take() else {
            return;
        };
        self.set_hibernating(false);
        self.router
            .metrics()
            .sessions
            .of(SessionState::Connected)
            .add(-1);
        // The push notifications that are pending on this node must not take the device for connected.
        let is_handover = self.session.is_in_handover();
        self.session.control.set_hibernating(is_handover);
        tracing::info!(jid = %self.session.jid, node = leaving.to.node.0, "session moved to another node");
        // The new node has the contents of the queues.
        self.unacknowledged = None;
        std::mem::take(&mut self.send_queue)
            .iter()
            .for_each(|delivery| self.session.unqueued(delivery));
        let router = self.router.clone();
        let session = self.session.clone();
        let is_known = {
            let known = router.peers().wait_until_all_know_move(&session);
            tokio::pin!(known);
            loop {
                self.forward_mailbox(leaving.to).await;
                tokio::select! {
                    is_known = &mut known => break is_known,
                    () = session.wake.notified() => {}
                }
            }
        };
        self.forward_mailbox(leaving.to).await;
        router.peers().end_forwarding(leaving.to);
        for (_, hook) in &router.modules().session {
            hook.on_ended(&session, &router).get().await;
        }
        for (_, hook) in &router.modules().session {
            hook.after_end(&session, None, &router).get().await;
        }
        let is_awaited = is_handover || router.peers().drain() != Drain::No;
        let grace = if is_awaited && is_known {
            SHORT_FORWARDING_GRACE
        } else {
            FORWARDING_GRACE
        };
        let late = Instant::now() + grace;
        while tokio::time::timeout_at(late, session.wake.notified())
            .await
            .is_ok()
        {
            self.forward_mailbox(leaving.to).await;
        }
        router.local_sessions().remove(session.id);
        session.end(End::Lost);
        self.forward_mailbox(leaving.to).await;
        session.control.finished();
    }

    async fn forward_mailbox(&self, to: SessionId) {
        let account = self.session.jid.bare();
        while let Some(mut delivery) = self.session.take() {
            self.router.replace_if_removed(&mut delivery);
            self.session.unqueued(&delivery);
            self.router.peers().forward_to(to, &account, delivery).await;
        }
    }
}
