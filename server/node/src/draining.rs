//! Drains a cluster node: closes its listeners, and moves its sessions and routes to other nodes.

use std::sync::Arc;
use std::time::Duration;

use cluster::NodeId;
use futures_util::FutureExt;
use meerkat_base::task::{Task, fatal_panic};
use meerkat_router::peers::Drain;
use meerkat_router::session::{End, Session};
use tokio::time::{Instant, sleep};

use super::Node;

/// The part of the drain time that is reserved for closing the sessions that have not moved
/// (delivery: session-end).
const RESERVED_FOR_CLOSING: Duration = Duration::from_secs(5);

/// Timeout for the other nodes to learn that this node opens no more routes. `ROUTE_CLOSE_TIMEOUT`
/// is the timeout for closing its streams.
const RESIGN_TIMEOUT: Duration = Duration::from_millis(500);
const ROUTE_CLOSE_TIMEOUT: Duration = Duration::from_secs(5);

/// The outcome of a drain.
pub struct Drained {
    /// Number of sessions at the start of the drain.
    pub sessions: usize,
    /// Number of sessions that have moved to other nodes.
    pub transferred: usize,
    /// Number of sessions that did not close in time.
    pub left: usize,
}

impl Node {
    /// Stops accepting clients, and moves their sessions to other nodes within
    /// `general.drain_seconds`. The node stays in the cluster but reports not ready. Draining a
    /// drained node has no further effect.
    pub async fn drain_clients(&self) -> Drained {
        let _turn = self.draining.lock().await;
        let reason = "this node is drained: clients should connect to other nodes";
        let has_successors = self.refuse_clients(reason).await;
        let limit = self.drain_time();
        let sessions = self.router.local_sessions().all();
        tracing::info!(sessions = sessions.len(), "draining this node");
        let ended = async {
            self.drain(has_successors, limit).await;
            self.uploads.wait_until_idle().await;
        };
        let is_in_time = tokio::time::timeout(limit, ended).await.is_ok();
        self.end_all();
        self.drain_routes().await;
        self.router.peers().set_drain(Drain::Drained);
        let fetched = sessions
            .iter()
            .filter(|session| session.transfers_to().is_some())
            .count();
        let left = if is_in_time {
            0
        } else {
            self.router.local_sessions().len()
        };
        tracing::info!(fetched, left, "finished draining this node");
        Drained {
            sessions: sessions.len(),
            transferred: fetched,
            left,
        }
    }

    pub(super) fn drain_time(&self) -> Duration {
        Duration::from_secs(self.config.load().general.drain_seconds.into())
    }

    /// Returns whether Raft has stopped on this node, as it does when its disk is full.
    pub(super) fn has_raft_failed(&self) -> bool {
        self.membership.until_dead().now_or_never().is_some()
    }

    /// Fails the readiness check, and closes the listeners other than the admin API's. Returns
    /// whether other nodes can take the clients.
    pub(super) async fn refuse_clients(&self, reason: &str) -> bool {
        self.listeners_condition.bad(reason);
        self.router.peers().set_drain(Drain::Draining);
        self.closing.send_replace(true);
        let has_successors =
            !self.has_raft_failed() && !self.router.peers().successors().await.is_empty();
        // An XMPP client connects again by itself, but an upload or a download would fail until
        // the load balancer has noticed (delivery: invisible-restart).
        if has_successors && self.health.is_polled() && fatal_panic().is_none() {
            let (closing, delay) = (self.http_closing.clone(), self.drain_time() / 2);
            Task::isolated("HTTP closing").spawn(async move {
                sleep(delay).await;
                closing.send_replace(true);
            });
        } else {
            self.http_closing.send_replace(true);
        }
        has_successors
    }

    /// Moves or closes the sessions within `limit`. Without successors it closes them all at once.
    pub(super) async fn drain(&self, has_successors: bool, limit: Duration) {
        let until = Instant::now() + limit - RESERVED_FOR_CLOSING.min(limit / 2);
        if has_successors && self.membership.leads() {
            self.membership
                .give_up_leadership(&self.available_nodes().await)
                .await;
        }
        if has_successors {
            self.hand_over_clients(until).await;
        }
        let sessions = self.router.local_sessions().all();
        let staying = sessions.iter().filter(|it| it.transfers_to().is_none());
        let left = staying.filter(|session| session.end(End::Shutdown)).count();
        if has_successors && left > 0 {
            tracing::info!(left, "closing the sessions that no other node resumed");
        }
        for session in &sessions {
            session.control.until_finished().await;
        }
    }

    /// Hands the routes over to other nodes. Call this after closing the sessions, whose final
    /// presence must still be sent.
    pub(super) async fn drain_routes(&self) {
        let cluster = self.router.cluster();
        let candidate = self.candidate();
        let resigned = cluster.close(&candidate, self.candidacy);
        // Without quorum, the command is applied later, or the node is declared down.
        let _ = tokio::time::timeout(
            if cluster.hears_leader() {
                RESIGN_TIMEOUT
            } else {
                Duration::ZERO
            },
            resigned,
        )
        .await;
        if tokio::time::timeout(ROUTE_CLOSE_TIMEOUT, self.s2s.drain())
            .await
            .is_err()
        {
            tracing::warn!("some federation or component streams did not close in time");
        }
    }

    /// Closes the remaining sessions: those that did not close in time, and those that were logging
    /// in when the ports closed.
    pub(super) fn end_all(&self) -> Vec<Arc<Session>> {
        let left = self.router.local_sessions().all();
        left.iter()
            .for_each(|session| _ = session.end(End::Shutdown));
        left
    }

    /// Returns the nodes that respond and accept clients, which are the candidates for leadership.
    pub async fn available_nodes(&self) -> Vec<NodeId> {
        let own = (
            self.router.cluster().this_node().0,
            Some(self.router.peers().drain()),
        );
        let others = self.router.peers().readiness_of_others().await.into_iter();
        let said = others.map(|(node, standing)| (node, standing.map(|standing| standing.drain)));
        let stays = |(node, drain)| (drain == Some(Drain::No)).then_some(node);
        said.chain([own]).filter_map(stays).collect()
    }
}
