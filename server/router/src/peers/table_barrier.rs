//! A read barrier for the session table. A lookup reads the local copy, which can lack a session
//! that another node has already bound. A sender that selects nodes by a lookup therefore repeats
//! the lookup after a barrier.
//!
//! The barrier is the leader's commit index, or a Raft command without effect. Once this node has
//! reached it, it has applied every command that was committed before.

use std::time::Duration;

use cluster::{CANDIDATES, ClusterError};
use tokio::sync::Mutex;
use tokio::time::{Instant, sleep, timeout};
use xmpp_core::{Kind, Type};

use super::Peers;
use crate::hooks::RoutedStanza;

/// Delay before each barrier. All callers share one, so a node asks the leader at most twice a second.
const INTERVAL: Duration = Duration::from_millis(500);
/// How long a stanza waits for the table. It is then routed by the table as it is.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(2);

/// The time at which the last completed barrier was submitted. The lock is held while a barrier is
/// in progress, which queues the other callers.
#[derive(Default)]
pub struct TableBarrier(Mutex<Option<Instant>>);

impl Peers<'_> {
    /// Waits until the local session table includes every change that any node had applied at
    /// `time`, or until this node stops. Without a quorum it keeps waiting.
    pub async fn until_table_includes(self, time: Instant) {
        let mut completed = self.state().table_barrier.0.lock().await;
        while *completed <= Some(time) {
            sleep(INTERVAL).await;
            let submitted = Instant::now();
            match self.router.cluster.catch_up().await {
                Ok(()) => *completed = Some(submitted),
                Err(ClusterError::Stopped) => return,
                Err(_) => {}
            }
        }
    }

    /// Like [`Peers::until_table_includes`] for the present, but starts at once and gives up soon.
    /// It costs a request to the leader, so it suits only rare stanzas (delivery: one-server).
    /// Returns whether it has caught up.
    pub async fn catch_up_with_table(self) -> bool {
        let cluster = &self.router.cluster;
        let is_able = !self.is_alone() && cluster.hears_leader();
        is_able
            && matches!(
                timeout(CATCH_UP_TIMEOUT, cluster.catch_up()).await,
                Ok(Ok(()))
            )
    }

    /// Returns whether a client's IQ or presence may be for a session that the table lacks so far.
    /// Neither is stored, so that session could not get it later.
    pub(crate) fn may_miss_recipient(self, routed: &RoutedStanza) -> bool {
        let stanza = &routed.stanza;
        let Some(to) = stanza.to.as_ref().filter(|to| to.local().is_some()) else {
            return false;
        };
        let is_directed_presence =
            stanza.kind == Kind::Presence && matches!(stanza.type_, Type::None | Type::Unavailable);
        (to.is_full() || is_directed_presence)
            && routed.session().is_some()
            && !self.is_alone()
            && self.router.is_served(to.domain())
            && !(to.is_full() && self.router.is_bound(to))
    }

    /// Submits a command at once, after this node's earlier ones, and waits until it is applied here.
    pub(crate) async fn pass_table_barrier(self) -> Result<(), ClusterError> {
        let cluster = &self.router.cluster;
        let (jid, unused) = (CANDIDATES.jid(), cluster.next_session());
        match cluster.close(&jid, unused).await {
            Ok(_) | Err(ClusterError::Unknown) => Ok(()),
            Err(error) => Err(error),
        }
    }
}
