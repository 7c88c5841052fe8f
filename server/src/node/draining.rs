//! A node of several goes: its clients' streams end in slices, and their sessions wait here until they are resumed
//! on another node.

use std::sync::Arc;
use std::time::Duration;

use cluster::NodeId;
use meerkat_router::peers::Drain;
use meerkat_router::session::{End, Session};
use tokio::time::{Instant, sleep};

use super::Node;

/// So many streams end at one time, so that their clients do not all log in elsewhere in the same moment; more where
/// time would not do for all.
const SLICE: usize = 256;
const PAUSE: Duration = Duration::from_millis(100);
/// What of the time to stop is left for sessions that nobody fetches, to end as others do (delivery: session-end).
const FOR_THE_REST: Duration = Duration::from_secs(5);

/// The other nodes may take so long to learn that this one opens no routes, and its streams so long to close.
const RESIGNED: Duration = Duration::from_millis(500);
const ROUTES_ENDED: Duration = Duration::from_secs(5);

/// What became of the sessions of a node that was drained.
pub struct Drained {
    pub sessions: usize,
    /// So many of them go on on other nodes.
    pub fetched: usize,
    /// They did not end in time.
    pub left: usize,
}

impl Node {
    /// Takes no client from now on, and sends those that are there to other nodes, within the time that a stop has. It
    /// stays one of its cluster, and is not ready. One that is drained already has nothing left to do.
    pub async fn empty(&self) -> Drained {
        let _turn = self.draining.lock().await;
        // First, so that nobody is sent here any more.
        self.listens
            .bad("this node is drained: its clients are to go to others");
        self.router.peers.drain.set(Drain::Draining);
        self.closing.send_replace(true);
        let limit = Duration::from_secs(self.config.load().general.drain_seconds.into());
        let sessions = self.router.sessions.all();
        tracing::info!(sessions = sessions.len(), "this node is drained");
        let ended = async {
            self.drain(&sessions, limit).await;
            self.uploads.until_empty().await;
        };
        let is_in_time = tokio::time::timeout(limit, ended).await.is_ok();
        self.end_all();
        self.drain_routes().await;
        self.router.peers.drain.set(Drain::Drained);
        let fetched = sessions
            .iter()
            .filter(|session| session.transfers_to().is_some())
            .count();
        let left = if is_in_time {
            0
        } else {
            self.router.sessions.len()
        };
        tracing::info!(fetched, left, "this node has been drained");
        Drained {
            sessions: sessions.len(),
            fetched,
            left,
        }
    }

    /// Ends what sessions there are, within this time. On a node alone, or cut off, all at once.
    pub(super) async fn drain(&self, sessions: &[Arc<Session>], limit: Duration) {
        let until = Instant::now() + limit.saturating_sub(FOR_THE_REST);
        // Without a leader no other node could fetch them.
        if !self.router.is_alone() && self.router.cluster.hears_leader() {
            if self.membership.leads() {
                self.membership
                    .give_up_leadership(&self.staying().await)
                    .await;
            }
            for slice in
                sessions.chunks(slice(sessions.len(), until.duration_since(Instant::now())))
            {
                for session in slice {
                    match session.sm_id.get() {
                        Some(_) => session.control.signal(session, |said| said.detach = true),
                        None => _ = session.end(End::Shutdown),
                    }
                }
                sleep(PAUSE).await;
            }
            let waits = |session: &Arc<Session>| {
                session.ended().is_none() && session.transfers_to().is_none()
            };
            while sessions.iter().any(waits) && Instant::now() < until {
                sleep(PAUSE).await;
            }
            let left = sessions.iter().filter(|session| waits(session)).count();
            tracing::info!(
                left,
                "sessions of this node that no other one has fetched end now"
            );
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

    /// Leaves the routes to other nodes. Behind the sessions, whose last presence is still to go.
    pub(super) async fn drain_routes(&self) {
        let (cluster, candidate) = (&self.router.cluster, self.candidate());
        let resigned = cluster.close(&candidate, self.candidacy);
        // Without a majority the command is applied later, or the node is declared down.
        let _ = tokio::time::timeout(
            if cluster.hears_leader() {
                RESIGNED
            } else {
                Duration::ZERO
            },
            resigned,
        )
        .await;
        if tokio::time::timeout(ROUTES_ENDED, self.s2s.drain())
            .await
            .is_err()
        {
            tracing::warn!("some streams of servers or components did not end in time");
        }
    }

    /// Ends who is still there: whoever did not end in time, and who was about to log in when the ports were closed.
    pub(super) fn end_all(&self) -> Vec<Arc<Session>> {
        let left = self.router.sessions.all();
        left.iter()
            .for_each(|session| _ = session.end(End::Shutdown));
        left
    }

    /// The nodes that answer and take clients: who is to lead is one of them.
    pub async fn staying(&self) -> Vec<NodeId> {
        let own = (
            self.router.cluster.this_node().0,
            Some(self.router.peers.drain.is()),
        );
        let others = self.router.readiness_of_peers().await.into_iter();
        let said = others.map(|(node, standing)| (node, standing.map(|standing| standing.drain)));
        let stays = |(node, drain)| (drain == Some(Drain::No)).then_some(node);
        said.chain([own]).filter_map(stays).collect()
    }
}

/// How many streams are to end at one time, so that half of this time is left for their clients to come elsewhere.
fn slice(sessions: usize, time: Duration) -> usize {
    let slices = (time / 2).as_millis() / PAUSE.as_millis();
    sessions.div_ceil(slices.max(1) as usize).max(SLICE)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_streams_end_in_half_of_the_time_however_many_there_are() {
        let time = Duration::from_secs(15);
        assert_eq!(slice(0, time), SLICE);
        assert_eq!(slice(10_000, time), SLICE);
        for sessions in [51_201_usize, 300_000] {
            let slices = sessions.div_ceil(slice(sessions, time)) as u32;
            assert!(slices * PAUSE <= time / 2, "{sessions} in {slices} slices");
        }
        assert_eq!(slice(1_000, Duration::ZERO), 1_000, "no time: all at once");
    }
}
