//! Available presence from a node on which the session table does not list its sender. Usually the
//! table only lags. But presence that a link has delayed can also arrive after that of the session's
//! successor on another node, or after its end, and would then stand for good (delivery: one-server).
//!
//! The receiver cannot tell these cases apart at once. It delivers the presence, and corrects it if
//! the table still disagrees after a barrier.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use ahash::HashMap;
use cluster::NodeId;
use meerkat_base::task::{NextStep, StepResult, Task};
use meerkat_base::time::Millis;
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::Instant;
use xmpp_core::Jid;

use super::recent_accounts::RecentAccounts;
use super::{Peers, SessionNumber};
use crate::Router;

/// Maximum JIDs that await their confirmation.
const JIDS: usize = 65_536;
/// Presence of this age was held back by its link, or stamped by a wrong clock.
const DELAYED: Millis = 500;

#[derive(Default)]
pub struct UnconfirmedPresence {
    by_jid: Mutex<HashMap<Jid, Unconfirmed>>,
    /// Lets confirmed presence skip the lock.
    has_any: AtomicBool,
    pub(super) added: Arc<Notify>,
    /// The transfers between any nodes. A successor may have moved to its predecessor's node.
    pub(super) moves: RecentAccounts,
}

struct Unconfirmed {
    /// When the last presence arrived that the table did not confirm.
    at: Instant,
    /// The node that sent the last presence.
    node: NodeId,
    /// Whether the table or other presence has named another node. Otherwise the presence can have
    /// overwritten none, even if its session has moved since.
    is_contested: bool,
    /// Whether delayed presence followed a transfer, so that its node proves nothing.
    is_delayed: bool,
    /// The local sessions that got presence of this JID since the first, by the node that sent it.
    viewers: BTreeMap<NodeId, BTreeSet<SessionNumber>>,
}

impl UnconfirmedPresence {
    /// Returns the node that has shown the JID as available, if the table may not know that yet.
    pub(super) fn node_of(&self, jid: &Jid) -> Option<NodeId> {
        Some(self.by_jid.lock().get(jid)?.node)
    }

    fn take_until(&self, time: Instant) -> Vec<(Jid, Unconfirmed)> {
        let mut all = self.by_jid.lock();
        let due = all.extract_if(|_, it| it.at <= time).collect();
        self.has_any.store(!all.is_empty(), Ordering::SeqCst);
        due
    }
}

impl Peers<'_> {
    /// Records that these local sessions get available presence from another node.
    pub(super) fn confirm_presence(
        self,
        jid: &Jid,
        from: NodeId,
        time: Millis,
        viewers: &[SessionNumber],
    ) {
        let state = &self.state().unconfirmed_presence;
        // Read before the table, because a JID is removed here once the table is current.
        let has_any = state.has_any.load(Ordering::SeqCst);
        let is_delayed = time + DELAYED < self.router.now() && state.moves.take(&jid.bare());
        if !has_any && !is_delayed && self.router.available_on(jid) == Some(from) {
            return;
        }
        let mut all = state.by_jid.lock();
        let listed = self.router.available_on(jid);
        let is_confirmed = listed == Some(from) && !is_delayed;
        // A table that has failed to confirm this JID's presence may still list the predecessor.
        if !all.contains_key(jid) && (is_confirmed || all.len() >= JIDS) {
            return;
        }
        let unconfirmed = all.entry(jid.clone()).or_insert_with(|| Unconfirmed {
            at: Instant::now(),
            node: from,
            is_contested: false,
            is_delayed: false,
            viewers: BTreeMap::new(),
        });
        unconfirmed.node = from;
        unconfirmed.is_delayed |= is_delayed;
        unconfirmed.viewers.entry(from).or_default().extend(viewers);
        unconfirmed.is_contested |=
            unconfirmed.viewers.len() > 1 || listed.is_some_and(|node| node != from);
        if !is_confirmed {
            unconfirmed.at = Instant::now();
        }
        state.has_any.store(true, Ordering::SeqCst);
        state.added.notify_one();
    }

    fn correct_presence(self, jid: &Jid, mut unconfirmed: Unconfirmed) {
        let Some(node) = self.router.available_on(jid) else {
            return self.state().presence.check_later(jid);
        };
        if !unconfirmed.is_delayed {
            unconfirmed.viewers.remove(&node);
            if !unconfirmed.is_contested || unconfirmed.viewers.is_empty() {
                return;
            }
        }
        if node == self.router.node {
            self.record_available_here(jid);
        }
        let viewers: BTreeSet<_> = unconfirmed.viewers.into_values().flatten().collect();
        for viewer in viewers {
            let Some(viewer) = self.router.session_numbered(viewer) else {
                continue;
            };
            let (router, account) = (self.router.clone(), jid.bare());
            // A probe waits for space in the viewer's mailbox, which must not delay other viewers.
            Task::isolated("presence correction").spawn(async move {
                if viewer.is_available() {
                    router.peers().refresh_presence_of(account, viewer).await;
                }
            });
        }
    }
}

/// Corrects the presence that the table contradicts once it has caught up.
pub async fn correct_outdated(router: Arc<Router>) -> StepResult {
    let (peers, state) = (router.peers(), &router.peers.unconfirmed_presence);
    if state.has_any.load(Ordering::SeqCst) {
        let now = Instant::now();
        peers.until_table_includes(now).await;
        for (jid, unconfirmed) in state.take_until(now) {
            peers.correct_presence(&jid, unconfirmed);
        }
    }
    Ok(NextStep::Regular)
}
