//! Drains a cluster node: closes client streams in batches, and keeps their sessions until they are
//! resumed on another node.

use std::sync::Arc;
use std::time::Duration;

use cluster::NodeId;
use meerkat_router::peers::Drain;
use meerkat_router::session::{End, Session};
use tokio::time::{Instant, sleep};

use super::Node;

/// Number of streams closed per batch, so that clients do not all reconnect at once. Batches are
/// larger if time would run out.
const MIN_BATCH: usize = 256;
const BATCH_INTERVAL: Duration = Duration::from_millis(100);
/// The part of the drain time that is reserved for closing the sessions that were not resumed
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
    /// Number of sessions that were resumed on other nodes.
    pub transferred: usize,
    /// Number of sessions that did not close in time.
    pub left: usize,
}

impl Node {
    /// Stops accepting clients, and moves connected clients to other nodes within
    /// `general.drain_seconds`. The node stays in the cluster but reports not ready. Draining a
    /// drained node has no further effect.
    pub async fn drain_clients(&self) -> Drained {
        let _turn = self.draining.lock().await;
        // Fail the readiness check first, so that load balancers stop sending clients.
        self.listeners_condition
            .bad("this node is drained: clients should connect to other nodes");
        self.router.peers().set_drain(Drain::Draining);
        self.closing.send_replace(true);
        let limit = Duration::from_secs(self.config.load().general.drain_seconds.into());
        let sessions = self.router.local_sessions().all();
        tracing::info!(sessions = sessions.len(), "draining this node");
        let ended = async {
            self.drain(&sessions, limit).await;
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

    /// Transfers or closes the sessions within `limit`. A single or partitioned node closes them
    /// all at once.
    pub(super) async fn drain(&self, sessions: &[Arc<Session>], limit: Duration) {
        let until = Instant::now() + limit.saturating_sub(RESERVED_FOR_CLOSING);
        // Without a leader, no other node could resume the sessions.
        if !self.router.peers().is_alone() && self.router.cluster().hears_leader() {
            if self.membership.leads() {
                self.membership
                    .give_up_leadership(&self.available_nodes().await)
                    .await;
            }
            for slice in sessions.chunks(batch_size(
                sessions.len(),
                until.duration_since(Instant::now()),
            )) {
                for session in slice {
                    match session.sm_id.get() {
                        Some(_) => session.control.signal(session, |said| said.detach = true),
                        None => _ = session.end(End::Shutdown),
                    }
                }
                sleep(BATCH_INTERVAL).await;
            }
            let waits = |session: &Arc<Session>| {
                session.ended().is_none() && session.transfers_to().is_none()
            };
            while sessions.iter().any(waits) && Instant::now() < until {
                sleep(BATCH_INTERVAL).await;
            }
            let left = sessions.iter().filter(|session| waits(session)).count();
            tracing::info!(left, "closing the sessions that no other node resumed");
        }
        for session in sessions
            .iter()
            .filter(|session| session.transfers_to().is_none())
        {
            session.end(End::Shutdown);
        }
        for session in sessions {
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

/// Returns the batch size that closes all streams in half of `time`, leaving the other half for
/// clients to reconnect.
fn batch_size(sessions: usize, time: Duration) -> usize {
    let slices = (time / 2).as_millis() / BATCH_INTERVAL.as_millis();
    sessions.div_ceil(slices.max(1) as usize).max(MIN_BATCH)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn batches_close_all_streams_in_half_of_the_time() {
        let time = Duration::from_secs(15);
        assert_eq!(batch_size(0, time), MIN_BATCH);
        assert_eq!(batch_size(10_000, time), MIN_BATCH);
        for sessions in [51_201_usize, 300_000] {
            let slices = sessions.div_ceil(batch_size(sessions, time)) as u32;
            assert!(
                slices * BATCH_INTERVAL <= time / 2,
                "{sessions} in {slices} slices"
            );
        }
        assert_eq!(
            batch_size(1_000, Duration::ZERO),
            1_000,
            "no time: all at once"
        );
    }
}
