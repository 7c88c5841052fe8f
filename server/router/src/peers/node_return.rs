//! Recovery after this node was declared down while it was still running. Other nodes saw its
//! sessions end, and it missed their changes, so both sides are sent the current state.

use std::sync::Arc;
use std::time::Duration;

use cluster::{LostSession, Presence, SessionId};
use futures_util::future::join_all;
use meerkat_base::task::Task;

use super::Peers;
use super::presence_exchange::Among;
use crate::SessionLocation;
use crate::session::Session;

/// Sessions processed per batch.
const BATCH_SIZE: usize = 64;
/// Number of checks, `PAUSE` apart, of a presence change that was applied late.
const REPAIR_ATTEMPTS: usize = 10;
const PAUSE: Duration = Duration::from_millis(200);
/// Delay between batches of backlog reads, to limit the load on the store.
const BATCH_DELAY: Duration = Duration::from_millis(10);
/// A node does not know for how long it was suspended, but no client waits longer than this.
const LONGEST_ABSENCE: Duration = Duration::from_mins(10);

impl Peers<'_> {
    /// Prepares local sessions that have been removed from the session table. Once they are back in
    /// it they receive live messages immediately, which must be ordered after their backlog.
    pub(super) fn expect_backlogs(self, gone: &[LostSession]) {
        let willing = gone
            .iter()
            .filter(|gone| gone.entry.presence == Presence::Willing);
        let sessions = willing.filter_map(|gone| self.router.sessions.find(gone.entry.session));
        sessions.for_each(|session| session.expect_backlog());
    }

    /// Delivers the backlog to each account's first eligible session, and releases the live buffers
    /// of the others.
    async fn deliver_expected_backlogs(self, kept: Vec<SessionId>) {
        for slice in kept.chunks(BATCH_SIZE) {
            if !self.router.cluster.nodes().contains(&self.router.node) {
                // Declared down again: the next return does this.
                return;
            }
            let sessions = slice.iter().filter_map(|it| self.router.sessions.find(*it));
            let sessions = Vec::from_iter(sessions);
            // Any account may have had another session meanwhile.
            self.recheck_archives(sessions.clone(), LONGEST_ABSENCE)
                .await;
            for session in sessions {
                if session.begin_backlog() {
                    let is_first =
                        self.router.first_willing(&session.jid.bare()) == Some(session.id);
                    self.router.read_or_release_backlog(&session, is_first);
                }
            }
            tokio::time::sleep(BATCH_DELAY).await;
        }
    }

    pub(super) async fn resync_after_return(self, kept: Vec<SessionId>) {
        // This node missed account invalidations.
        self.router.accounts.invalidate_all();
        // Spawned, so that messages do not wait for all the presence below.
        let router = self.router.clone();
        let expected = kept.clone();
        Task::essential("backlogs after a return")
            .spawn(async move { router.peers().deliver_expected_backlogs(expected).await });
        // This precedes the release of the sessions: their domain may have been disabled, or their
        // reach limited. A mirror that fails retries by itself.
        let _ = self.router.reload_mirrors().await;
        self.router.verify_after_return(&kept).await;
        // Some contacts that local sessions see as available have left in the meantime.
        self.check_all().await;
        for slice in kept.chunks(BATCH_SIZE) {
            let sessions = slice
                .iter()
                .filter_map(|session| self.router.sessions.find(*session));
            let sessions: Vec<Arc<Session>> = sessions.collect();
            join_all(
                sessions
                    .iter()
                    .map(|session| self.resync_presence_of(session)),
            )
            .await;
        }
        tracing::info!(
            sessions = kept.len(),
            "this node rejoined with its sessions after being declared down"
        );
        // Messages that this node saved with a stale session table may be pending for sessions that
        // it did not know.
        let nodes = self.router.cluster.nodes();
        nodes
            .iter()
            .filter(|node| **node != self.router.node)
            .for_each(|node| self.state().retry_queue.recheck_all_backlogs(*node));
    }

    /// Writes a session's actual presence to the session table, after a presence change was applied
    /// there late, or beside an operator's.
    pub(super) async fn repair_table_presence(self, session: SessionId) {
        for _ in 0..REPAIR_ATTEMPTS {
            let Some(session) = self.router.sessions.find(session) else {
                return;
            };
            // The client's own change is in progress, and takes precedence.
            if session.changes_presence() {
                return;
            }
            let is = match session.presence() {
                None => Presence::None,
                Some(presence) if presence.priority < 0 => Presence::Present,
                Some(_) => Presence::Willing,
            };
            let entries = self.router.cluster.find(&session.jid.bare());
            let Some(entry) = entries.iter().find(|entry| entry.session == session.id) else {
                return;
            };
            if entry.presence == is {
                return;
            }
            if let Ok(first) = self
                .router
                .cluster
                .presence(&session.jid, session.id, is)
                .await
            {
                first
                    .next_willing
                    .into_iter()
                    .for_each(|next| self.router.send_backlog_to(next));
                if first.first_willing {
                    self.router.deliver_backlog(&session);
                }
            }
            // The client may have changed its presence in the meantime.
            tokio::time::sleep(PAUSE).await;
        }
    }

    async fn resync_presence_of(self, session: &Arc<Session>) {
        self.router.refresh_session(session).await;
        // Send the pushes that the session missed.
        self.send_missed_pushes(std::slice::from_ref(session));
        // Recipients of its directed presence on other nodes have already received unavailable
        // presence.
        session.forget_directed(|to| {
            to.is_full()
                && self.router.is_served(to.domain())
                && !matches!(self.router.locate_jid(to), SessionLocation::Local(_))
        });
        if session.info.load().is_some() {
            session.take_presence_outdated();
            // A change that was made meanwhile found no local session in the table either.
            self.exchange_presence(session, Among::AllNodes).await;
        }
    }
}
