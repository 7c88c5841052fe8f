//! Moves this node's clients and hibernating sessions to the other nodes
//! (delivery: invisible-restart; docs/development/design/session-transfer.md).
//!
//! This node remains the owner node of its rooms until its sessions have left. Otherwise it could
//! still report a moved session to a room's next owner.

use std::sync::Arc;
use std::time::Duration;

use cluster::NodeId;
use futures_util::{StreamExt, stream};
use meerkat_base::future::Fut;
use meerkat_router::peers::{Drain, NodeCommand};
use meerkat_router::session::{End, Session};
use parking_lot::Mutex;
use tokio::time::{Instant, sleep, timeout_at};
use xmpp_core::BareJid;
use xmpp_core::sm::SmId;

use super::Node;

/// Has a node fetch the session with this account and resumption ID. Returns whether it did.
const ADOPT_SESSION: NodeCommand<(BareJid, String), bool> = NodeCommand::new("adoptSession");
/// Longer than the other node waits for the snapshot and for the session table.
const ADOPT_TIMEOUT: Duration = Duration::from_secs(10);
/// Sessions that are handed over concurrently, and so can share a Raft commit.
const CONCURRENT_HANDOVERS: usize = 256;
/// Time for a disconnected client to resume by itself, which spares its session a second move.
const RESUME_DELAY: Duration = Duration::from_secs(2);

/// Number of streams closed per batch, so that clients do not all reconnect at once. Batches are
/// larger if time would run out.
const MIN_BATCH: usize = 256;
const BATCH_INTERVAL: Duration = Duration::from_millis(100);

impl Node {
    /// Closes the stream of every client, and moves the resumable sessions to other nodes. It
    /// returns by `until`. Sessions that could not move keep hibernating here.
    ///
    /// The listeners and the node's readiness are unchanged, so the caller must keep clients away.
    pub fn hand_over_clients(&self, until: Instant) -> Fut<'_, ()> {
        Box::pin(async move {
            let sessions = self.router.local_sessions().all().into_iter();
            let (sleeping, connected): (Vec<_>, Vec<_>) =
                sessions.partition(|session| session.control.is_hibernating());
            tokio::join!(
                self.move_sessions(sleeping, until),
                detach(&connected, until)
            );
            until_gone(&connected, until.min(Instant::now() + RESUME_DELAY)).await;
            self.move_sessions(self.router.local_sessions().all(), until)
                .await;
            // A client can still fetch its session if no node has adopted it.
            until_gone(&connected, until).await;
        })
    }

    /// Moves only the hibernating sessions, and waits until this node has finished with them.
    pub(super) async fn hand_over_hibernating(&self, until: Instant) {
        let mut sessions = self.router.local_sessions().all();
        sessions.retain(|session| session.control.is_hibernating());
        self.move_sessions(sessions.clone(), until).await;
        for session in sessions.iter().filter(|it| it.transfers_to().is_some()) {
            let _ = timeout_at(until, session.control.until_finished()).await;
        }
    }

    /// Distributes the resumable sessions among the nodes that accept clients.
    pub(super) fn move_sessions(
        &self,
        mut sessions: Vec<Arc<Session>>,
        until: Instant,
    ) -> Fut<'_, ()> {
        sessions.retain(|session| is_here(session) && session.sm_id.get().is_some());
        Box::pin(async move {
            if sessions.is_empty() {
                return;
            }
            let nodes = &Mutex::new(self.router.peers().successors().await);
            let moved = stream::iter(0..sessions.len())
                .for_each_concurrent(CONCURRENT_HANDOVERS, |turn| {
                    self.move_session(&sessions[turn], turn, nodes)
                });
            let _ = timeout_at(until, moved).await;
        })
    }

    /// Offers a session to one node after another. A node that does not reply gets no more offers.
    async fn move_session(&self, session: &Session, turn: usize, nodes: &Mutex<Vec<NodeId>>) {
        let mut candidates = nodes.lock().clone();
        let first = turn.checked_rem(candidates.len());
        let Some((id, first)) = session.sm_id.get().zip(first) else {
            return;
        };
        candidates.rotate_left(first);
        let arguments = (session.jid.bare(), id.encode());
        for node in candidates {
            if !is_here(session) {
                return;
            }
            let adopted = ADOPT_SESSION.run_on(&self.router, node, &arguments, ADOPT_TIMEOUT);
            if adopted.await.is_none() {
                nodes.lock().retain(|other| *other != node);
            }
        }
    }

    pub(super) fn handle_handovers(self: &Arc<Self>) {
        ADOPT_SESSION.handle(&self.router, self, |node, _, (account, id)| async move {
            match SmId::parse(&id) {
                Some(id) if node.can_adopt(&account).await => {
                    node.c2s.adopt_session(&account, id).await
                }
                _ => false,
            }
        });
    }

    /// A refusal leaves the session intact on its node, whereas a failed transfer ends it.
    async fn can_adopt(&self, account: &BareJid) -> bool {
        let router = &self.router;
        router.peers().drain() == Drain::No
            && router.cluster().hears_leader()
            && self.health.failures().is_empty()
            && !router.memory_pressure().refuses_logins()
            && router.is_served(account.domain())
            && router.accounts().find(account).get().await.is_ok()
    }
}

fn is_here(session: &Session) -> bool {
    session.ended().is_none() && session.transfers_to().is_none()
}

/// Closes the streams in batches.
async fn detach(sessions: &[Arc<Session>], until: Instant) {
    let size = batch_size(sessions.len(), until.duration_since(Instant::now()));
    for batch in sessions.chunks(size) {
        batch.iter().for_each(close_stream);
        sleep(BATCH_INTERVAL).await;
    }
}

/// Closes the session's stream, if it has one. A session that cannot be resumed ends.
pub(super) fn close_stream(session: &Arc<Session>) {
    if session.sm_id.get().is_none() {
        session.end(End::Shutdown);
    } else if !session.control.is_hibernating() {
        session.control.signal(session, |said| said.detach = true);
    }
}

async fn until_gone(sessions: &[Arc<Session>], until: Instant) {
    while sessions.iter().any(|session| is_here(session)) && Instant::now() < until {
        sleep(BATCH_INTERVAL).await;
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
