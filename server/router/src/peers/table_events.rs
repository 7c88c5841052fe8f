//! Handling of unsolicited session table events. The handlers block the application of the Raft
//! log, so longer work runs in separate tasks.

use std::sync::Arc;

use cluster::{Boot, Entry, Events, LostSession, NodeId, SessionId, WillingChange};
use meerkat_base::task::Task;
use xmpp_core::Jid;

use super::PeerReceiver;
use crate::SessionLocation;
use crate::session::{End, Session};

impl Events for PeerReceiver {
    /// Handles a session whose JID was taken by another session on any node (RFC 6120
    /// section 7.7.2.2), or whose transfer to another node has just been applied.
    fn replaced(&self, session: SessionId) {
        let Some(router) = self.router() else { return };
        if let SessionLocation::Local(session) = router.locate(session) {
            match session.transfers_to() {
                Some(to) if router.peers().is_at(&session.jid, to) => {
                    router.peers().presence_moves_out(&session, to.node);
                    session.control.signal(&session, |said| said.moved = true);
                }
                _ => drop(session.end(End::Replaced)),
            }
        } else {
            router.federation().lose_route(session);
        }
    }

    fn node_down(&self, node: NodeId, gone: &[LostSession]) {
        let Some(router) = self.router() else { return };
        if router.node == node {
            let sessions = gone.iter().map(|gone| gone.entry.session);
            for session in sessions.filter_map(|session| router.sessions.find(session)) {
                if router.is_out_of_service() {
                    // Its client has left, so it must not reappear when the node returns.
                    session.end(End::Shutdown);
                } else {
                    session.mark_presence_outdated();
                }
            }
            router.withhold_until_verified(gone);
            router.peers().expect_backlogs(gone);
            // Before this process has joined for the first time, the lost sessions belonged to an
            // earlier process.
            return router
                .peers
                .presence
                .set_declared_down(router.cluster.this_node().1 != Boot(0));
        }
        let (claims, gone): (Vec<_>, Vec<_>) = gone
            .iter()
            .cloned()
            .partition(|gone| cluster::is_claim(&gone.entry.jid));
        router.federation().take_over_routes(&claims);
        router.peers.requests.node_down(node);
        // Synchronous, so that later presence is ordered after the unavailable presence.
        let ends = router.peers().begin_node_down(node, &gone);
        let departure = router.peers().take_departure(node, &claims, &gone);
        let bouncing = router.clone();
        Task::isolated("IQ bounces")
            .spawn(async move { bouncing.peers().bounce_iqs_to(node).await });
        Task::essential("node failure").spawn(async move {
            let peers = router.peers();
            peers.handle_node_down(node, departure, gone, ends).await
        });
    }

    fn unavailable(&self, jid: &Jid) {
        if let Some(router) = self.router() {
            router.peers.presence.check_later(jid);
            let account = jid.bare();
            let is_sibling = |session: &Arc<Session>| session.jid != *jid;
            if router.local_sessions_of(&account).iter().any(is_sibling) {
                router.peers.recent_ends.add(account);
            }
        }
    }

    fn moved(&self, jid: &Jid, to: SessionId) {
        if let Some(router) = self.router() {
            router.peers.iqs.moved(jid, to.node);
            router.peers.unconfirmed_presence.moves.add(jid.bare());
            if to.node == router.node {
                router.peers().presence_moves_in(jid, to)
            } else {
                router.peers.presence.set_moved(jid, to.node)
            }
        }
    }

    fn has_announced_stop(&self, node: NodeId) -> bool {
        self.router()
            .is_some_and(|router| router.peers.stop_notices.has_stopped(node))
    }

    fn snapshot_installed(&self) {
        if let Some(router) = self.router() {
            router.peers.presence.check_all_later();
            // The snapshot may have skipped the restart of a node that had announced its stop.
            router.peers.stop_notices.clear();
        }
    }

    fn rejoined(&self, _boot: Boot, kept: &[SessionId]) {
        let Some(router) = self.router() else { return };
        let kept = kept.to_vec();
        Task::essential("node return")
            .spawn(async move { router.peers().resync_after_return(kept).await });
    }

    fn became_willing(&self, entry: &Entry) {
        if let Some(router) = self.router() {
            router.send_backlog_to(entry.session);
        }
    }

    /// Does nothing: the membership code stops a removed node from serving.
    fn removed(&self) {}

    fn applied_late(&self, session: SessionId, first: WillingChange) {
        let Some(router) = self.router() else { return };
        if first.first_willing
            && let SessionLocation::Local(session) = router.locate(session)
            && session.is_available()
        {
            router.deliver_backlog(&session);
        }
        if let Some(next) = first.next_willing {
            router.send_backlog_to(next);
        }
        Task::isolated("presence repair")
            .spawn(async move { router.peers().repair_table_presence(session).await });
    }
}
