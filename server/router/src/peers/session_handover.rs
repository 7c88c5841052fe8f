//! The handover of a hibernating session: a transfer that its node requests, and not its client
//! (delivery: invisible-restart). A client that resumes meanwhile waits for the outcome.

use std::mem::DropGuard;

use ahash::HashSet;
use cluster::NodeId;
use parking_lot::Mutex;
use tokio::time::{sleep, timeout};
use xmpp_core::BareJid;
use xmpp_core::sm::SmId;

use super::session_transfer::{POLL_INTERVAL, QUIESCE_TIMEOUT};
use super::{Drain, Peers, Readiness};

/// The sessions that are being handed over to this node, by the node and number in their
/// resumption IDs.
#[derive(Default)]
pub struct Adoptions(Mutex<HashSet<(u32, u64)>>);

impl<'a> Peers<'a> {
    /// Returns the other nodes to which clients and sessions can move. Without a quorum there are
    /// none. A node that does not reply in time may only be busy, and counts if no other is left.
    pub async fn successors(self) -> Vec<NodeId> {
        if !self.router.cluster.hears_leader() {
            return Vec::new();
        }
        let is_ready = |it: Readiness| it.drain == Drain::No && it.hears_leader;
        let (mut ready, mut silent) = (Vec::new(), Vec::new());
        for (node, readiness) in self.readiness_of_others().await {
            match readiness {
                Some(readiness) if is_ready(readiness) => ready.push(node),
                None if self.is_running(node) => silent.push(node),
                _ => {}
            }
        }
        if ready.is_empty() { silent } else { ready }
    }

    /// Records that a session is being handed over to this node, until the result is dropped. Returns
    /// `None` if it already is.
    pub fn begin_adoption(self, id: &SmId) -> Option<impl Sized + use<'a>> {
        let (all, key) = (&self.state().adoptions, (id.node(), id.number()));
        let is_new = all.0.lock().insert(key);
        is_new.then(|| DropGuard::new(all, move |all| _ = all.0.lock().remove(&key)))
    }

    /// Waits a limited time while the session is being handed over to or from this node. Meanwhile
    /// neither node can resume it.
    pub async fn until_handover_ends(self, account: &BareJid, id: &SmId) {
        let key = (id.node(), id.number());
        let ended = async {
            while self.state().adoptions.0.lock().contains(&key) {
                sleep(POLL_INTERVAL).await;
            }
            let mut sessions = self.router.local_sessions_of(account).into_iter();
            if let Some(session) = sessions.find(|it| it.has_sm_id(id) && it.is_in_handover()) {
                while self.is_at(&session.jid, session.id) {
                    sleep(POLL_INTERVAL).await;
                }
                self.wait_until_all_know_move(&session).await;
            }
        };
        let _ = timeout(QUIESCE_TIMEOUT, Box::pin(ended)).await;
    }
}
