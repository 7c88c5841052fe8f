//! Sessions that were transferred to this node shortly before a node was declared down. They may have
//! fled a broken link, in which presence from them or to them is still queued. That presence is
//! discarded with the node, so they exchange it again (delivery: served-or-closed).

use std::collections::VecDeque;
use std::time::Duration;

use cluster::SessionId;
use futures_util::future::join_all;
use parking_lot::Mutex;
use tokio::time::Instant;

use super::Peers;

/// Longer than a link can be broken before one of its nodes is declared down.
const RECENT: Duration = Duration::from_secs(15);
const MAX_SESSIONS: usize = 256 * 1024;
const BATCH_SIZE: usize = 64;

#[derive(Default)]
pub struct RecentTransfers(Mutex<VecDeque<(Instant, SessionId)>>);

impl RecentTransfers {
    pub(super) fn add(&self, session: SessionId) {
        let mut all = self.0.lock();
        while all.len() >= MAX_SESSIONS || all.front().is_some_and(|(at, _)| at.elapsed() > RECENT)
        {
            all.pop_front();
        }
        all.push_back((Instant::now(), session));
    }

    fn list(&self) -> Vec<SessionId> {
        let mut all = self.0.lock();
        all.retain(|(at, _)| at.elapsed() <= RECENT);
        all.shrink_to_fit();
        all.iter().map(|(_, session)| *session).collect()
    }
}

impl Peers<'_> {
    pub(super) async fn resync_recent_transfers(self) {
        for batch in self.state().recent_transfers.list().chunks(BATCH_SIZE) {
            let sessions = batch.iter().filter_map(|id| self.router.sessions.find(*id));
            let sessions = Vec::from_iter(sessions);
            self.send_missed_pushes(&sessions);
            join_all(sessions.iter().map(|it| self.exchange_presence(it))).await;
        }
    }
}
