//! The notice of an orderly stop. It tells the other nodes that the stopping node has forwarded
//! every message that it saved, so that its departure causes no reads of the store
//! (delivery: nobody-left-waiting).
//!
//! ```text
//! stopping node                         each other node
//!   Stopping ------------------------->  replies once it sends nothing more to that node's sessions
//!   delivers its last commits
//!   catches up with the session table
//!   HandOver ------------------------->  continues its modules' work for some accounts
//!   Stopping ------------------------->  replies after it has read everything before
//!   Stopped  ------------------------->  records the notice
//! ```
//!
//! If any step fails, no notice is sent, and the departure is handled as a crash.
//!
//! The first start of a new node also counts as a crash, because the session table reports it like a
//! restart.

use std::time::Duration;

use ahash::HashMap;
use cluster::{Boot, LostSession, NodeId};
use futures_util::future::{join_all, try_join_all};
use meerkat_storage::StoreError;
use parking_lot::Mutex;
use tokio::time::{sleep, timeout};
use xmpp_core::BareJid;

use super::{PeerReply, PeerRequest, Peers};

/// Timeout for all steps together.
const TIMEOUT: Duration = Duration::from_secs(2);
const POLL_INTERVAL: Duration = Duration::from_millis(5);
/// Accounts per `HandOver` request.
const HANDOVER_BATCH_SIZE: usize = 256;

/// The way in which a node has left the cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Departure {
    /// The node had forwarded every message that it saved, and had handed its work over.
    Orderly,
    /// Anything else, including a partition, and a stop whose notice did not arrive.
    Crash,
}

/// The nodes that have announced their stop, until they fail or are removed.
#[derive(Default)]
pub struct StopNotices(Mutex<HashMap<NodeId, Notice>>);

impl StopNotices {
    /// Forgets all notices, so that the next departure of each node counts as a crash.
    pub(super) fn clear(&self) {
        self.0.lock().clear();
    }
}

/// The record that a node left nothing unfinished before one of its boots.
#[derive(Clone, Copy)]
struct Notice {
    /// The start number of that boot.
    start: u64,
    /// The boot itself has also ended with nothing unfinished.
    has_ended: bool,
}

impl StopNotices {
    pub(super) fn has_stopped(&self, node: NodeId) -> bool {
        let notices = self.0.lock();
        notices.get(&node).is_some_and(|notice| notice.has_ended)
    }
}

/// The reason why a stop could not be announced.
#[derive(Debug, thiserror::Error)]
enum Unannounced {
    #[error("some sessions have not ended")]
    Sessions,
    #[error("a commit may be unfinished: {0}")]
    Store(#[from] StoreError),
    #[error("there is no quorum")]
    NoQuorum,
    #[error("a module has work that it cannot hand over")]
    Module,
    #[error("node {} did not confirm", .0.0)]
    Unconfirmed(NodeId),
    #[error("timed out")]
    TimedOut,
}

impl Peers<'_> {
    /// Returns whether a node is up, and has not announced that it has stopped.
    pub fn is_running(self, node: NodeId) -> bool {
        self.router.cluster.nodes().contains(&node) && !self.state().stop_notices.has_stopped(node)
    }

    /// Announces that this node stops. Call it after the last session and route have ended, and
    /// just before the links are closed.
    pub async fn announce_stop(self) {
        let cluster = &self.router.cluster;
        let mut others = cluster.nodes().to_vec();
        let notices = &self.state().stop_notices;
        others.retain(|node| *node != self.router.node && !notices.has_stopped(*node));
        if others.is_empty() {
            return;
        }
        let announced = timeout(TIMEOUT, self.announce_stop_to(&others)).await;
        if let Err(error) = announced.unwrap_or(Err(Unannounced::TimedOut)) {
            tracing::info!(%error, "failed to announce the stop: the other nodes will check for undelivered messages");
        }
    }

    async fn announce_stop_to(self, others: &[NodeId]) -> Result<(), Unannounced> {
        let router = self.router;
        let (node, boot) = router.cluster.this_node();
        if !router.cluster.hears_leader() {
            return Err(Unannounced::NoQuorum);
        }
        if !router.sessions.is_empty() {
            return Err(Unannounced::Sessions);
        }
        let flush_links = || {
            let flush = |to: &NodeId| self.confirm(*to, PeerRequest::Stopping { node });
            try_join_all(others.iter().map(flush))
        };
        flush_links().await?;
        self.flush_commits().await?;
        // After the barrier, the sessions that appeared for watched accounts have been told to read
        // their backlogs.
        let passed = self.pass_table_barrier().await;
        passed.map_err(|_| Unannounced::NoQuorum)?;
        self.hand_over(others).await?;
        flush_links().await?;
        let notify = |to: &NodeId| self.confirm(*to, PeerRequest::Stopped { node, boot });
        // The notice is true whichever nodes receive it.
        let confirmed = join_all(others.iter().map(notify)).await;
        confirmed.into_iter().collect()
    }

    /// Waits until every stanza in the commit queue has been delivered or rejected.
    async fn flush_commits(self) -> Result<(), StoreError> {
        self.router.flush_commit_queue().await;
        // Other stanzas overtake those of an in-doubt commit, but the store fails until it is
        // resolved.
        self.router.store.health().await?;
        self.router.flush_commit_queue().await;
        Ok(())
    }

    /// Distributes the accounts for which modules have unfinished work among the other nodes.
    async fn hand_over(self, others: &[NodeId]) -> Result<(), Unannounced> {
        let mut accounts = Vec::new();
        for (_, hook) in &self.router.modules().session {
            accounts.extend(hook.on_stop().ok_or(Unannounced::Module)?);
        }
        let shares = accounts
            .chunks(HANDOVER_BATCH_SIZE)
            .zip(others.iter().cycle());
        let mut requests = Vec::new();
        for (accounts, to) in shares {
            let accounts = accounts.to_vec();
            requests.push(self.confirm(*to, PeerRequest::HandOver { accounts }));
        }
        try_join_all(requests).await.map(drop)
    }

    /// Sends a request after everything that is queued for the node, and waits for its success.
    async fn confirm(self, to: NodeId, request: PeerRequest) -> Result<(), Unannounced> {
        while self.state().retry_queue.has_items_for(to) {
            sleep(POLL_INTERVAL).await;
        }
        match self.request_from(to, request, TIMEOUT).await {
            Some(PeerReply::Done) => Ok(()),
            _ => Err(Unannounced::Unconfirmed(to)),
        }
    }

    /// Answers `Stopping`, once nothing more is sent to the sessions that the node had.
    pub(super) async fn answer_stopping(self, node: NodeId) -> PeerReply {
        let emptied = async {
            while !self.router.cluster.sessions_on(node).is_empty() {
                sleep(POLL_INTERVAL).await;
            }
            self.state().fence.pass().await;
        };
        let emptied = timeout(TIMEOUT, emptied).await;
        emptied.map_or(PeerReply::Failed, |()| PeerReply::Done)
    }

    /// Answers `HandOver`.
    pub(super) fn answer_handover(self, accounts: &[BareJid]) -> PeerReply {
        let mut hooks = self.router.modules().session.iter();
        if hooks.all(|(_, hook)| hook.on_handover(accounts)) {
            PeerReply::Done
        } else {
            PeerReply::Failed
        }
    }

    /// Records a notice, unless the node's departure has already been handled.
    pub(super) fn record_stop(self, node: NodeId, boot: Boot) {
        let mut notices = self.state().stop_notices.0.lock();
        let record = self.router.cluster.node(node);
        if let Some(record) = record.filter(|record| record.is_up && record.boot == boot) {
            let (start, has_ended) = (record.start, true);
            notices.insert(node, Notice { start, has_ended });
            drop(notices);
            self.state().requests.node_down(node);
        }
    }

    /// Returns how a node has left. Call it while the Raft log is applied.
    ///
    /// A node is reported as down again when it starts, because it may have restarted before its
    /// absence was noticed. Until the leader has reached it again, it may be declared down once
    /// more, or repeat its announcement. The notice covers these reports too.
    pub(super) fn take_departure(
        self,
        node: NodeId,
        claims: &[LostSession],
        gone: &[LostSession],
    ) -> Departure {
        let mut notices = self.state().stop_notices.0.lock();
        let record = self.router.cluster.node(node);
        let (Some(notice), Some(record)) = (notices.remove(&node), record) else {
            return Departure::Crash;
        };
        // A node saves only while it holds its claim of the database (delivery: one-database), so a
        // boot without claims, or without any command, has left nothing unfinished.
        let is_covered = if record.is_up {
            notice.has_ended || claims.is_empty()
        } else {
            record.start == notice.start && (notice.has_ended || record.batch == 0)
        };
        if !is_covered || !gone.is_empty() {
            return Departure::Crash;
        }
        if !record.is_removed {
            let (start, has_ended) = (record.start, !record.is_up);
            notices.insert(node, Notice { start, has_ended });
        }
        Departure::Orderly
    }
}
