//! This node is back after it had been declared down while it lived. Others saw its sessions go, and their
//! changes did not come here: both sides are told what is so now.

use std::sync::Arc;
use std::time::Duration;

use cluster::{LostSession, Presence, SessionId};
use futures_util::future::join_all;

use super::SessionLocation;
use crate::Router;
use crate::session::Session;

/// Sessions that are seen to at one time.
const AT_ONCE: usize = 64;
/// So often a presence that settled late is looked at, so far apart.
const RESETTLED: usize = 10;
const PAUSE: Duration = Duration::from_millis(200);
/// Between two slices of sessions that are given what waits: the store has others to serve.
const SLICES_APART: Duration = Duration::from_millis(10);

impl Router {
    /// These sessions of this node are in the table no more. Once they are again, they are sent messages at once, which
    /// are to stand behind what waits by then.
    pub(super) fn expect_backlogs(&self, gone: &[LostSession]) {
        let willing = gone
            .iter()
            .filter(|gone| gone.entry.presence == Presence::Willing);
        let sessions = willing.filter_map(|gone| self.sessions.find(gone.entry.session));
        sessions.for_each(|session| session.expect_backlog());
    }

    /// The first willing session of each account is given what waits; the others have what stands behind it.
    async fn give_expected(self: Arc<Self>, kept: Vec<SessionId>) {
        for slice in kept.chunks(AT_ONCE) {
            if !self.cluster.nodes().contains(&self.node) {
                // Down once more: the next return does it.
                return;
            }
            for session in slice
                .iter()
                .filter_map(|session| self.sessions.find(*session))
            {
                if session.begin_backlog() {
                    let is_first = self.first_willing(&session.jid.bare()) == Some(session.id);
                    self.read_or_release_backlog(&session, is_first);
                }
            }
            tokio::time::sleep(SLICES_APART).await;
        }
    }

    pub(super) async fn resync_after_return(self: Arc<Self>, kept: Vec<SessionId>) {
        // Changes of accounts were not heard of here.
        self.accounts.forget_all();
        // Messages do not wait for a long list of presence.
        tokio::spawn(self.clone().give_expected(kept.clone()));
        // The contacts that its sessions see, of whom some have left meanwhile.
        self.check_all().await;
        for slice in kept.chunks(AT_ONCE) {
            let sessions = slice
                .iter()
                .filter_map(|session| self.sessions.find(*session));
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
            "this node had been declared down and is back with its sessions"
        );
        // Messages that this node saved while its table was behind may wait for sessions of which it did not know.
        let nodes = self.cluster.nodes();
        nodes
            .iter()
            .filter(|node| **node != self.node)
            .for_each(|node| self.peers.retry_queue.recheck_all_backlogs(*node));
    }

    /// A change of presence reached the table after its client had been told to try again: the table is told
    /// what is so now.
    pub(super) async fn repair_table_presence(self: Arc<Self>, session: SessionId) {
        for _ in 0..RESETTLED {
            let Some(session) = self.sessions.find(session) else {
                return;
            };
            // Its client has tried again: what it says now comes behind, and counts.
            if session.changes_presence() {
                return;
            }
            let is = match session.presence() {
                None => Presence::None,
                Some(presence) if presence.priority < 0 => Presence::Present,
                Some(_) => Presence::Willing,
            };
            let entries = self.cluster.find(&session.jid.bare());
            let Some(entry) = entries.iter().find(|entry| entry.session == session.id) else {
                return;
            };
            if entry.presence == is {
                return;
            }
            if let Ok(first) = self.cluster.presence(&session.jid, session.id, is).await {
                first
                    .next_willing
                    .into_iter()
                    .for_each(|next| self.send_backlog_to(next));
                if first.first_willing {
                    self.give_backlog(&session);
                }
            }
            // The client may have tried again meanwhile.
            tokio::time::sleep(PAUSE).await;
        }
    }

    async fn resync_presence_of(self: &Arc<Self>, session: &Arc<Session>) {
        self.refresh_session(session).await;
        // Changes that were pushed to others meanwhile.
        self.send_missed_pushes(std::slice::from_ref(session));
        // Those elsewhere to whom it directed presence saw it go.
        session.forget_directed(|to| {
            to.is_full()
                && self.is_served(to.domain())
                && !matches!(self.locate_jid(to), SessionLocation::Local(_))
        });
        let Some(info) = session.info.load_full() else {
            return;
        };
        {
            let _turn = session.presence_lock.lock();
            let Some(presence) = session.presence().filter(|_| session.ended().is_none()) else {
                return;
            };
            self.broadcast_to_peers(&presence.stanza, session, &info);
        }
        let seen = info
            .contacts()
            .iter()
            .filter(|contact| contact.subscription.to());
        let seen = seen
            .map(|contact| &contact.jid)
            .filter(|contact| **contact != info.jid);
        let seen: Vec<_> = seen.chain([&info.jid]).cloned().collect();
        self.show_remote_contacts(&seen, session).await;
    }
}
