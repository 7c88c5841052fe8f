//! Closes an account's sessions on all nodes.

use std::sync::{Arc, Weak};
use std::time::Duration;

use cluster::{Entry, NodeId, SessionId};
use meerkat_base::task::Task;
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep, timeout, timeout_at};
use xmpp_core::BareJid;

use super::{Denial, Stage};
use crate::Router;
use crate::peers::{KickResult, NodeCommand, PEER_REQUEST_TIMEOUT};

/// The timeout for bringing the session table up to date. Without a quorum it cannot change.
const BARRIER_TIMEOUT: Duration = Duration::from_secs(1);
const RETRY_DELAY: Duration = Duration::from_secs(1);
/// The requests to a node that does not reply and is not declared down either.
const ATTEMPTS: usize = 600;

/// Closes those sessions of an account whose credentials are no longer valid.
const VERIFY_SESSIONS: NodeCommand<BareJid, bool> = NodeCommand::new("verifySessions");

/// The outcome of closing sessions.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct ClosedSessions {
    /// The sessions that have ended.
    pub closed: u64,
    /// The sessions on nodes that did not reply. Such a node closes them when it returns.
    pub unreachable: u64,
}

impl Router {
    /// Closes the selected sessions of an account, and waits a limited time for them to end. The
    /// event must already be stored, so that a session that is bound later finds it.
    pub async fn end_access(
        self: &Arc<Self>,
        account: &BareJid,
        denial: Denial,
        is_selected: &(dyn Fn(&Entry) -> bool + Sync),
    ) -> ClosedSessions {
        let deadline = Instant::now() + PEER_REQUEST_TIMEOUT;
        let mut closing: Vec<(SessionId, JoinHandle<bool>)> = Vec::new();
        let mut close_new = || {
            for entry in self.cluster.find(account).iter() {
                if is_selected(entry) && closing.iter().all(|(id, _)| *id != entry.session) {
                    closing.push((entry.session, self.close_denied(entry, denial)));
                }
            }
        };
        close_new();
        // Another node may have bound a session that the local copy of the table still lacks.
        if !self.peers().is_alone() {
            let _ = timeout(BARRIER_TIMEOUT, self.peers().pass_table_barrier()).await;
            close_new();
        }
        let mut outcome = ClosedSessions::default();
        for (session, task) in closing {
            let is_confirmed = matches!(timeout_at(deadline, task).await, Ok(Ok(true)));
            if is_confirmed || session.node == self.node {
                outcome.closed += 1;
            } else {
                outcome.unreachable += 1;
            }
        }
        outcome
    }

    /// Like [`Router::end_access`] for all sessions, but does not wait.
    pub fn end_access_in_background(self: &Arc<Self>, account: &BareJid, denial: Denial) {
        for entry in self.cluster.find(account).iter() {
            drop(self.close_denied(entry, denial));
        }
    }

    /// Has every node verify its sessions of an account, after an event that ends only some of
    /// them: the session table does not show their credentials. Waits a limited time.
    pub async fn verify_sessions(self: &Arc<Self>, account: &BareJid) {
        let deadline = Instant::now() + PEER_REQUEST_TIMEOUT;
        let others = Vec::from_iter(self.cluster.nodes().iter().copied());
        let others = others.into_iter().filter(|node| *node != self.node);
        let tasks = Vec::from_iter(others.chain([self.node]).map(|node| {
            let work = verify_on(Arc::downgrade(self), node, account.clone());
            Task::isolated("session kick").spawn(work)
        }));
        for task in tasks {
            let _ = timeout_at(deadline, task).await;
        }
    }

    /// This node's part of [`Router::verify_sessions`]. Returns false if the store failed.
    async fn verify_local_sessions(&self, account: &BareJid) -> bool {
        for session in self.local_sessions_of(account) {
            match self.verify_access(&session, Stage::Established).await {
                Ok(None) => {}
                Ok(Some(_)) => _ = timeout(RETRY_DELAY, session.control.until_finished()).await,
                Err(_) => return false,
            }
        }
        true
    }

    /// Ends a local session at once, and any other in a task. The task returns whether the
    /// session's node has confirmed.
    fn close_denied(self: &Arc<Self>, entry: &Entry, denial: Denial) -> JoinHandle<bool> {
        if let Some(session) = self.sessions.find(entry.session)
            && !session.outlives(Some(denial.text()))
        {
            session.end_with(denial.end(), Some(denial.text()));
        }
        Task::isolated("session kick").spawn(kick(Arc::downgrade(self), entry.clone(), denial))
    }
}

pub(crate) fn handle_verification(router: &Arc<Router>) {
    VERIFY_SESSIONS.handle(router, router, |_, router, account| async move {
        router.verify_local_sessions(&account).await
    });
}

/// Repeats the request until the node confirms it or is declared down. It then verifies all its
/// sessions when it returns.
async fn verify_on(router: Weak<Router>, node: NodeId, account: BareJid) {
    for _ in 0..ATTEMPTS {
        let Some(router) = router.upgrade() else {
            return;
        };
        let result = VERIFY_SESSIONS.run_on(&router, node, &account, PEER_REQUEST_TIMEOUT);
        if result.await == Some(true)
            || node != router.node && !router.cluster.nodes().contains(&node)
        {
            return;
        }
        drop(router);
        sleep(RETRY_DELAY).await;
    }
}

/// Repeats the request while the session is in the table: a link can lose it although the session's
/// node is never declared down.
async fn kick(router: Weak<Router>, entry: Entry, denial: Denial) -> bool {
    for _ in 0..ATTEMPTS {
        let Some(router) = router.upgrade() else {
            break;
        };
        let peers = router.peers();
        let result = peers.kick_with(entry.session, denial.end(), Some(denial.text()));
        if !matches!(result.await, KickResult::Unknown) {
            return true;
        }
        let entries = router.cluster.find(&entry.jid.bare());
        if entries.iter().all(|known| known.session != entry.session) {
            break;
        }
        drop(router);
        sleep(RETRY_DELAY).await;
    }
    false
}
