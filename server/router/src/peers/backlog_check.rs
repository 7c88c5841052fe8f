//! Finds the local sessions whose backlog has a message that they did not receive, because the node
//! that saved it failed before announcing it (delivery: nobody-left-waiting).
//!
//! Such a message can be for any account. One bulk read of IDs finds the few accounts concerned, and
//! only those read their backlog.

use std::sync::Arc;
use std::time::Duration;

use ahash::HashSet;
use cluster::NodeId;
use meerkat_base::task::Task;
use meerkat_storage::{AccountNumber, StoreError};

use super::Peers;
use crate::session::Session;

/// The number of IDs read per account. An account with this many pending messages always reads its
/// backlog.
const IDS_PER_ACCOUNT: usize = 32;
/// Backlog reads per batch, and the delay between batches, to limit the load on the store.
const BATCH_SIZE: usize = 64;
const PAUSE: Duration = Duration::from_millis(10);
/// Sessions examined before the task yields.
const SESSIONS_PER_TURN: usize = 1024;

impl Peers<'_> {
    /// Repeats the checks once a node that was declared down has closed its streams. If it is only
    /// partitioned, it saves and acknowledges messages until then (delivery: served-or-closed).
    pub(super) fn recheck_after_its_streams(self, node: NodeId) {
        let settings = &self.router.routes.config().cluster;
        // It misses its leader after two elections, and then waits for the longer of these.
        let elections = 2 * u64::from(settings.election_max_ms);
        let delay = Duration::from_millis(2 * elections + u64::from(settings.quorum_wait_ms));
        let router = Arc::downgrade(self.router);
        Task::isolated("late backlog check").spawn(async move {
            tokio::time::sleep(delay).await;
            // A node that has returned requests the check itself.
            if let Some(router) = router.upgrade()
                && !router.cluster.nodes().contains(&node)
            {
                router.peers().recheck_messages_later();
            }
        });
    }

    /// Delivers what the local sessions have missed in a failure that was noticed `age` ago.
    pub(super) async fn recheck_messages(self, age: Duration) {
        let (mut sharing, mut single) = (Vec::new(), Vec::new());
        for slice in self.router.sessions.all().chunks(SESSIONS_PER_TURN) {
            for session in slice {
                if self.shares_its_messages(session) {
                    sharing.push(session.clone());
                } else if self.reads_backlog(session) {
                    single.push(session.clone());
                }
            }
            tokio::task::yield_now().await;
        }
        // The archive comes first, because its messages can be older than the pending ones.
        let with_archives = async {
            let period = age + self.longest_break();
            self.recheck_archives(sharing.clone(), period).await;
            sharing.retain(|session| self.reads_backlog(session));
            self.recheck_backlogs(sharing).await;
        };
        tokio::join!(self.recheck_backlogs(single), with_archives);
    }

    /// Delivers the pending messages that these sessions lack. Each is the first eligible one of its
    /// account.
    async fn recheck_backlogs(self, mut sessions: Vec<Arc<Session>>) {
        if sessions.is_empty() {
            return;
        }
        match self.accounts_with_missed_messages(&mut sessions).await {
            Ok(missed) => sessions.retain(|session| missed.contains(&session.account)),
            // A backlog read is retried until it succeeds.
            Err(error) => {
                tracing::warn!(%error, "failed to check for undelivered messages: reading every backlog")
            }
        }
        for slice in sessions.chunks(BATCH_SIZE) {
            let first = slice.iter().filter(|session| self.reads_backlog(session));
            first.for_each(|session| self.router.deliver_backlog(session));
            tokio::time::sleep(PAUSE).await;
        }
    }

    fn reads_backlog(self, session: &Session) -> bool {
        session.is_available() && self.router.first_willing(&session.jid.bare()) == Some(session.id)
    }

    /// Sorts `sessions` by account, which is also the order of the store's index.
    async fn accounts_with_missed_messages(
        self,
        sessions: &mut [Arc<Session>],
    ) -> Result<HashSet<AccountNumber>, StoreError> {
        sessions.sort_unstable_by_key(|session| session.account);
        let owners: Vec<AccountNumber> = sessions.iter().map(|session| session.account).collect();
        let store = &self.router.store;
        let mut missed = HashSet::default();
        for (owner, ids) in store.queued_ids(&owners, IDS_PER_ACCOUNT).await? {
            // Most pending messages have been delivered, and only await their acknowledgement.
            let has_all = |at: usize| ids.iter().all(|id| sessions[at].was_delivered(*id));
            if ids.len() == IDS_PER_ACCOUNT || !owners.binary_search(&owner).is_ok_and(has_all) {
                missed.insert(owner);
            }
        }
        Ok(missed)
    }
}
