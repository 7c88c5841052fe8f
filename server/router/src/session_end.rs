//! Cleanup after a session has ended: the session table, the modules, and the stanzas left in its
//! queues (delivery: session-end).

use std::sync::Arc;
use std::time::Duration;

use cluster::{ClusterError, Entry, Presence, SessionId};
use meerkat_config::Conflict;
use meerkat_storage::Owner;
use xmpp_core::{BareJid, Jid, Kind, Stanza, StanzaError, Type, ns};

use crate::backlog::add_delay;
use crate::commit::PendingStanza;
use crate::hooks::{RoutedStanza, Sender, Verdict};
use crate::message::unavailable;
use crate::peers::PeerRequest;
use crate::session::{Delivery, End, Session};
use crate::storable::is_queued;
use crate::{Router, SessionLocation, retry_later_error, until_handled};

/// The size of the undelivered messages that may await their commit under memory pressure.
pub(crate) const REQUEUE_BYTES: u32 = 2 << 20;

impl Router {
    /// Removes an ended session and calls its hooks. `left` has the stanzas that its client did not
    /// acknowledge, in order.
    pub async fn close_session(
        self: &Arc<Self>,
        session: &Arc<Session>,
        end: End,
        mut left: Vec<Arc<Delivery>>,
    ) {
        let deferral = self.deferred_writes.defer(session.jid.as_str());
        for (_, hook) in &self.modules().session {
            hook.on_ending(session, self).get().await;
        }
        let closed = if left.is_empty() && self.may_stay_in_table(session, end) {
            self.cluster.close_deferred(&session.jid, session.id).await
        } else {
            self.cluster.close(&session.jid, session.id).await
        };
        for (_, hook) in &self.modules().session {
            hook.on_ended(session, self).get().await;
        }
        tracing::info!(
            jid = %session.jid,
            end = ?end,
            seconds = self.now().saturating_sub(session.opened) / 1000,
            left = left.len(),
            "session ended"
        );
        left.iter_mut().for_each(|it| self.replace_if_removed(it));
        let (saved, unsaved): (Vec<_>, Vec<_>) = left
            .into_iter()
            .partition(|delivery| delivery.saved.is_some());
        let saved_left = !saved.is_empty();
        // Each stanza is freed as soon as its copy is queued.
        for delivery in unsaved {
            if !delivery.copy && !delivery.is_acknowledged() {
                self.save_or_bounce(&session.jid.bare(), &delivery).await;
            }
        }
        for (_, hook) in &self.modules().session {
            hook.after_end(session, deferral, self).get().await;
        }
        // Until here, a stopping node must find the session and wait for it.
        self.sessions.remove(session.id);
        // Saved messages are pending again, and go immediately to the first remaining eligible
        // session.
        let account = session.jid.bare();
        let next = match closed {
            Ok(next) if next.is_some() || !saved_left => next,
            // Another session has taken the JID, so the table names no successor. This session may
            // have been about to receive the backlog.
            Err(ClusterError::Unknown) if !saved_left => self.first_willing(&account),
            // Without a quorum, or with a stale table, the successor may be known only later.
            Ok(_) | Err(_) => {
                self.cluster.watch(&account);
                self.first_willing(&account)
            }
        };
        match next {
            Some(next) => self.send_backlog_to(next),
            None => self.call_offline_hooks(&saved),
        }
    }

    /// Returns whether the entry of an ended session may outlive it briefly, because no one waits for
    /// its removal, and it keeps out no login (delivery: deferred-writes).
    fn may_stay_in_table(&self, session: &Session, end: End) -> bool {
        let config = self.routes.config();
        matches!(end, End::Closed | End::Lost)
            && config.c2s.conflict == Conflict::Replace
            && config.limits.sessions_per_account > 1
            && self.cluster.find(&session.jid.bare()).len() == 1
    }

    /// Waits until the stanzas in the commit queue have been handled, including the messages that
    /// ended sessions have left to be saved, and their errors.
    pub async fn flush_commit_queue(self: &Arc<Self>) {
        // This stanza is neither saved nor delivered, and is handled after all earlier ones.
        let passed = until_handled(|sender| {
            let routed = self.begin(Stanza::message(Type::Headline), sender);
            self.commit(PendingStanza::for_sender_only(routed, Verdict::Drop))
        });
        // A rejection means that the commit task has ended.
        let _ = passed.await;
        self.flush_missed_errors().await;
    }

    /// Ends a session on any node, and waits up to `limit` for its cleanup.
    pub async fn end_session(self: &Arc<Self>, session: SessionId, why: End, limit: Duration) {
        match self.locate(session) {
            SessionLocation::Local(session) => {
                session.end(why);
                let _ = tokio::time::timeout(limit, session.control.until_finished()).await;
            }
            SessionLocation::Remote(session) => {
                let ask = PeerRequest::EndSession {
                    session: session.number,
                    why,
                    reason: None,
                };
                self.peers().request_from(session.node, ask, limit).await;
            }
            SessionLocation::Gone => {}
        }
    }

    /// Calls the *offline* hooks for unacknowledged saved messages when no eligible session
    /// remains.
    fn call_offline_hooks(self: &Arc<Self>, left: &[Arc<Delivery>]) {
        for delivery in left
            .iter()
            .filter(|left| left.saved.is_some() && !left.copy && !left.is_acknowledged())
        {
            self.modules()
                .offline
                .iter()
                .for_each(|(_, hook)| hook.on_offline(delivery, self));
        }
    }

    /// Returns the session that receives the account's backlog: the first, in the table's order and
    /// on any node, that became available with non-negative priority.
    pub fn first_willing(&self, account: &BareJid) -> Option<SessionId> {
        first_willing(&self.cluster.find(account))
    }

    /// Saves a message that no session took under `unless-delivered`. It then goes to the offline
    /// queue, or to another session of the account.
    async fn save_undelivered(self: &Arc<Self>, account: &BareJid, delivery: &Delivery) {
        let recipient = match self.accounts.find(account).get().await {
            Ok(Some(recipient)) => recipient,
            Ok(None) => return,
            Err(_) => return self.bounce_later(&delivery.stanza, &retry_later_error()),
        };
        if recipient.is_guest() {
            return self
                .bounce(&delivery.stanza, &StanzaError::service_unavailable())
                .await;
        }
        let reservation = self.reserve_requeue_memory(delivery).await;
        let mut stanza = delivery.stanza.clone();
        // Add `<delay/>` even if another session receives the message immediately, because it
        // arrived earlier.
        add_delay(&mut stanza, account.domain(), delivery.time);
        let mut routed = Box::new(RoutedStanza::new(stanza, Sender::Server, delivery.time));
        routed.span = self
            .tracer
            .context(&routed.stanza, routed.time)
            .span("requeue");
        routed.owners.push(Owner::queued(recipient.number));
        routed.recipient = Some(recipient);
        routed.reservation = reservation;
        routed.is_requeued = true;
        // Use the bare JID, because the addressed session has ended.
        self.commit(PendingStanza::new(routed, account.jid())).await;
    }

    /// Near the memory budget, waits until the copies of other undelivered messages have been
    /// saved. Ending many sessions at once could otherwise double the memory that they hold.
    async fn reserve_requeue_memory(&self, delivery: &Delivery) -> Option<Box<dyn Send + Sync>> {
        if !self.memory_pressure.is_raised() {
            return None;
        }
        let bytes = delivery.bytes.min(REQUEUE_BYTES);
        let permit = self.requeue_memory.clone().acquire_many_owned(bytes).await;
        Some(Box::new(permit.ok()?))
    }

    /// Routes an error to the sender of a stanza that could not be delivered.
    pub async fn bounce(self: &Arc<Self>, stanza: &Stanza, error: &StanzaError) {
        if let Some(reply) = stanza.error_reply(error) {
            self.metrics.stanza_error(error.condition);
            Box::pin(self.send(reply)).await;
        }
    }

    /// Saves, bounces or drops an unsaved stanza that none of the recipient's sessions took
    /// (delivery: session-end).
    pub(crate) async fn save_or_bounce(self: &Arc<Self>, recipient: &BareJid, delivery: &Delivery) {
        let stanza = &delivery.stanza;
        match (stanza.kind, stanza.type_) {
            (Kind::Iq, Type::Get | Type::Set) => self.bounce(stanza, &unavailable()).await,
            (Kind::Message, Type::None | Type::Normal | Type::Chat) if is_queued(stanza) => {
                self.save_undelivered(recipient, delivery).await;
            }
            (Kind::Message, Type::None | Type::Normal | Type::Chat)
                if stanza.payload.has("body", ns::CLIENT) =>
            {
                self.bounce(stanza, &unavailable()).await;
            }
            (Kind::Message, Type::Error) => self.keep_error(recipient, stanza, delivery.time),
            _ => {}
        }
    }

    /// Ends the account's local session that has hibernated longest, other than `but`. Returns
    /// `false` if none is hibernating.
    pub async fn end_oldest_hibernating(
        self: &Arc<Self>,
        account: &BareJid,
        but: Option<&Jid>,
        limit: Duration,
    ) -> bool {
        let sessions = self.local_sessions_of(account).into_iter();
        let sleeping =
            sessions.filter(|s| s.control.is_hibernating() && but.is_none_or(|but| s.jid != *but));
        let Some(oldest) = sleeping.min_by_key(|session| session.last_activity()) else {
            return false;
        };
        self.end_session(oldest.id, End::Lost, limit).await;
        true
    }
}

pub(crate) fn first_willing(entries: &[Entry]) -> Option<SessionId> {
    let willing = entries.iter().filter(|e| e.presence == Presence::Willing);
    willing.min_by_key(|e| e.willing_since).map(|e| e.session)
}
