//! A session that another node takes over (delivery: resume-whole): a snapshot of it is sent, and what comes for it
//! afterwards is forwarded. Its reader has stopped by then.

use std::sync::Arc;
use std::time::Duration;

use cluster::SessionId;
use meerkat_router::session::control::TransferRequest;
use meerkat_router::session::transfer::SessionSnapshot;
use meerkat_router::session::{Delivery, End};
use meerkat_telemetry::labels::SessionState;
use tokio::time::Instant;
use xmpp_core::{StreamCondition, StreamError};

use super::resume::{HAND_OVER, close_with_conflict};
use super::task::Task;

/// Nodes that have not heard that a session has moved are served so much longer.
const LATE: Duration = Duration::from_secs(5);

pub(super) struct TransferOut {
    pub to: SessionId,
    /// Until then the table says that it has moved, or it ends here (delivery: session-end).
    pub until: Instant,
    pub has_moved: bool,
}

impl Task {
    /// Packs the session, if it can be resumed. Nothing leaves its queues by this.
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
        // An `h` that is too high goes along, for the node that has the client's stream to say so on it.
        let taken = self
            .unacknowledged
            .as_mut()
            .and_then(|unacknowledged| unacknowledged.queue.resume(h).ok());
        taken
            .iter()
            .flatten()
            .for_each(|delivery| self.acknowledged_by_client(delivery));
        if let Some(old) = self.connection.take() {
            // XEP-0198 section 5: the old connection was only half dead.
            self.router
                .metrics
                .stream_error(&StreamError::new(StreamCondition::Conflict));
            close_with_conflict(&old.socket);
            self.hibernated = Some((self.router.now(), u64::MAX));
        }
        self.set_hibernating(true);
        self.due.clear();
        self.asked = None;
        let contents = self.session.begin_transfer_out(to);
        contents
            .mailbox
            .into_iter()
            .for_each(|delivery| self.enqueue(delivery));
        self.transfer_out = Some(Box::new(TransferOut {
            to,
            until: Instant::now() + HAND_OVER,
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
            hibernated_from: self.hibernated.map_or(self.router.now(), |(from, _)| from),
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
            acknowledged_ids: self.router.store.unwritten_acks(self.session.account),
            flushing: contents.flushing,
            known: self.known_to_modules(),
        };
        // The node that asked may have left: then the session ends here in its time.
        let _ = packed.send((snapshot, deliveries));
    }

    fn known_to_modules(&self) -> Vec<(String, String)> {
        let modules = self.router.modules().session.iter();
        modules
            .filter_map(|(name, hook)| {
                Some(((*name).to_owned(), hook.on_transfer_out(&self.session)?))
            })
            .collect()
    }

    /// A session that was to be transferred ends, because nobody took it over in time or for another reason. Has it
    /// moved all the same? If not, the table has it no more, and nobody can take it over now.
    pub(super) async fn close_unless_transferred(&mut self) -> bool {
        let Some(to) = self.transfer_out.as_ref().map(|leaving| leaving.to) else {
            return false;
        };
        let is_kept = self.router.close_unless_moved(&self.session, to).await;
        self.apply_signals();
        !is_kept
            || self
                .transfer_out
                .as_ref()
                .is_some_and(|leaving| leaving.has_moved)
    }

    /// The session is another node's now. What still comes for it here goes there, until nobody sends any more.
    pub(super) async fn forward(mut self: Box<Self>) {
        let Some(leaving) = self.transfer_out.take() else {
            return;
        };
        self.set_hibernating(false);
        self.router
            .metrics
            .sessions
            .of(SessionState::Connected)
            .add(-1);
        tracing::info!(jid = %self.session.jid, node = leaving.to.node.0, "session moved to another node");
        // The content of its queues is there.
        self.unacknowledged = None;
        std::mem::take(&mut self.send_queue)
            .iter()
            .for_each(|delivery| self.session.unqueued(delivery));
        let (router, session) = (self.router.clone(), self.session.clone());
        {
            let known = router.wait_until_all_know_move(&session);
            tokio::pin!(known);
            loop {
                self.forward_what_came(leaving.to).await;
                tokio::select! {
                    () = &mut known => break,
                    () = session.wake.notified() => {}
                }
            }
        }
        self.forward_what_came(leaving.to).await;
        router.end_forwarding(leaving.to);
        for (_, hook) in &router.modules().session {
            hook.on_ended(&session, &router).get().await;
        }
        let late = Instant::now() + LATE;
        while tokio::time::timeout_at(late, session.wake.notified())
            .await
            .is_ok()
        {
            self.forward_what_came(leaving.to).await;
        }
        router.sessions.remove(session.id);
        session.end(End::Lost);
        self.forward_what_came(leaving.to).await;
        session.control.finished();
    }

    async fn forward_what_came(&self, to: SessionId) {
        let account = self.session.jid.bare();
        while let Some(delivery) = self.session.take() {
            self.session.unqueued(&delivery);
            self.router.forward_to(to, &account, delivery).await;
        }
    }
}
