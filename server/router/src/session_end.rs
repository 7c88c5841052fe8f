//! A session's end, as the rest of the server sees it: the table, the modules, and what was left in
//! its queues (delivery: session-end).

use std::sync::Arc;
use std::time::Duration;

use cluster::{ClusterError, Entry, Presence, SessionId};
use meerkat_storage::Owner;
use xmpp_core::{BareJid, Stanza, StanzaError};

use crate::Router;
use crate::backlog::add_delay;
use crate::commit::Pending;
use crate::hooks::{RoutedStanza, Sender};
use crate::peers::{PeerRequest, SessionLocation};
use crate::session::{Delivery, End, Session};

impl Router {
    /// Takes an ended session out of the world. `left`: what its client did not take, in order.
    pub async fn close_session(
        self: &Arc<Self>,
        session: &Arc<Session>,
        end: End,
        left: Vec<Arc<Delivery>>,
    ) {
        for (_, hook) in &self.modules().session {
            hook.on_ending(session, self).get().await;
        }
        let closed = self.cluster.close(&session.jid, session.id).await;
        for (_, hook) in &self.modules().session {
            hook.on_ended(session, self).get().await;
        }
        self.sessions.remove(session.id);
        tracing::info!(
            jid = %session.jid,
            end = ?end,
            seconds = self.now().saturating_sub(session.opened) / 1000,
            left = left.len(),
            "session ended"
        );
        let saved_left = left.iter().any(|delivery| delivery.saved.is_some());
        for delivery in &left {
            if delivery.saved.is_none() && !delivery.copy && !delivery.is_acknowledged() {
                self.save_or_bounce(&session.jid.bare(), delivery).await;
            }
        }
        // A saved message waits again, and goes at once to the first willing session that is left.
        let account = session.jid.bare();
        let next = match closed {
            Ok(next) if next.is_some() || !saved_left => next,
            // Another session has its address, and nobody says who is next. It may have been about to be given what waits.
            Err(ClusterError::Unknown) if !saved_left => self.first_willing(&account),
            // The table may say later who is next: without a majority of nodes, or where it is behind.
            Ok(_) | Err(_) => {
                self.cluster.watch(&account);
                self.first_willing(&account)
            }
        };
        match next {
            Some(next) => self.send_backlog_to(next),
            None => self.is_with_nobody(&left),
        }
    }

    /// Ends a session, wherever it is, and waits so long until the world knows.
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
                self.request_from(session.node, ask, limit).await;
            }
            SessionLocation::Gone => {}
        }
    }

    /// Nobody is there any more for messages that a session did not take.
    fn is_with_nobody(self: &Arc<Self>, left: &[Arc<Delivery>]) {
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

    /// The account's session that is given what waits, on whatever node: the table's order decides.
    pub(crate) fn first_willing(&self, account: &BareJid) -> Option<SessionId> {
        first_willing(&self.cluster.find(account))
    }

    /// Under `unless-delivered`: nobody took it, so it is saved now, and waits or goes to another
    /// session of the account.
    pub(crate) async fn save_undelivered(self: &Arc<Self>, account: &BareJid, delivery: &Delivery) {
        let Ok(Some(recipient)) = self.accounts.find(account).get().await else {
            return;
        };
        if recipient.is_guest() {
            return self
                .bounce(&delivery.stanza, &StanzaError::service_unavailable())
                .await;
        }
        let mut stanza = delivery.stanza.clone();
        // Another session is given it at once, but it came long ago.
        add_delay(&mut stanza, account.domain(), delivery.time);
        let mut routed = RoutedStanza::new(stanza, Sender::Server, delivery.time);
        routed.span = self
            .tracer
            .context(&routed.stanza, routed.time)
            .span("requeue");
        routed.owners.push(Owner::queued(recipient.number));
        routed.recipient = Some(recipient);
        // Not to the full address: that session is gone.
        self.commit(Pending::new(routed, account.jid())).await;
    }

    /// An error to the sender of a stanza that was on its way.
    pub async fn bounce(self: &Arc<Self>, stanza: &Stanza, error: &StanzaError) {
        if let Some(reply) = stanza.error_reply(error) {
            self.metrics.stanza_error(error.condition);
            Box::pin(self.send(reply)).await;
        }
    }
}

pub(crate) fn first_willing(entries: &[Entry]) -> Option<SessionId> {
    let willing = entries.iter().filter(|e| e.presence == Presence::Willing);
    willing.min_by_key(|e| e.willing_since).map(|e| e.session)
}
