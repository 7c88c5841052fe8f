//! Tracks the presence of other nodes' sessions as local sessions last saw it, so that they receive
//! each unavailable presence exactly once. It is triggered by a peer message from the session's
//! node, by that node's failure, or by the session table no longer listing the JID when the peer
//! message was lost.
//!
//! Peer messages and the Raft log arrive by different paths, in any order. The local sessions' view
//! is authoritative, and changes under the same lock under which presence is delivered to them.
//! Each full JID is in one of three states:
//!
//! | Event | unseen | available | ending |
//! |---|---|---|---|
//! | its node sends available presence | available | available on that node | available; no unavailable presence is sent |
//! | a transferred session saw it on its previous node | available | | |
//! | a local session becomes available with the JID | | unseen | unseen |
//! | its node sends unavailable presence | | unseen; the presence is delivered | |
//! | its node is down, or it leaves the table | | ending | |
//! | unavailable presence is sent to local sessions | | | unseen |
//!
//! In the last three rows, a JID for which the table has another available session stays or becomes
//! available. That session's node sends the unavailable presence later.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use ahash::{HashMap, HashSet};
use cluster::{Entry, LostSession, NodeId, Presence};
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::Instant;
use xmpp_core::{BareJid, Jid, Stanza, Type};

use super::directed_presence::DirectedSenders;
use super::presence_checks::DueChecks;
use super::{Peers, SessionNumber};
use crate::session::{DirectedChange, Session};

#[derive(Default)]
pub struct RemotePresence {
    state: Mutex<State>,
    /// Number of entries in `state`, so that the lock can be skipped when it is empty.
    count: AtomicUsize,
    pub(super) check_added: Arc<Notify>,
}

#[derive(Default)]
struct State {
    resources: HashMap<Jid, Resource>,
    directed: DirectedSenders,
    checks: DueChecks,
    /// This node was declared down. The table lacks its sessions, so no unavailable presence is
    /// derived from it. All JIDs are checked when the node returns.
    is_declared_down: bool,
}

/// A full JID under which local sessions saw a session of another node.
struct Resource {
    visibility: Visibility,
    /// Sessions that need no unavailable presence: they have received it already, or came after the
    /// resource had left.
    end_known_to: Vec<SessionNumber>,
}

/// The state of a tracked JID. An unseen JID has no entry.
#[derive(Clone, Copy, PartialEq)]
enum Visibility {
    /// Local sessions see the JID as available, and the given node sends its unavailable presence.
    Available(NodeId),
    /// Unavailable presence is about to be sent to the local sessions.
    Ending,
}

/// The JIDs whose unavailable presence must still be sent to local sessions.
#[derive(Default)]
pub struct PendingUnavailable {
    pub available: Vec<Jid>,
    pub directed: HashSet<Jid>,
}

impl RemotePresence {
    fn change<T>(&self, change: impl FnOnce(&mut State) -> T) -> T {
        let mut state = self.state.lock();
        let changed = change(&mut state);
        self.count.store(
            state.resources.len() + state.directed.len(),
            Ordering::SeqCst,
        );
        changed
    }

    fn is_empty(&self) -> bool {
        self.count.load(Ordering::SeqCst) == 0
    }

    /// Records available presence from a session on another node, and delivers it by calling `put`
    /// under the lock.
    fn set_available(&self, jid: Jid, node: NodeId, put: impl FnOnce()) {
        self.change(|state| {
            state.resources.insert(jid, Resource::available(node));
            put();
        });
    }

    /// Records that a local session is available with this JID.
    pub fn set_local(&self, jid: &Jid) {
        if !self.is_empty() {
            self.change(|state| _ = state.resources.remove(jid));
        }
    }

    /// Records that a session transferred to this node saw this JID as available.
    pub(super) fn record_available(&self, jid: &Jid, node: NodeId) {
        self.change(|state| {
            let resource = state
                .resources
                .entry(jid.clone())
                .or_insert_with(|| Resource::available(node));
            if resource.visibility != Visibility::Ending {
                resource.end_known_to.clear();
            }
        });
    }

    /// Records that a session needs no unavailable presence from this JID.
    pub(super) fn record_end_known(&self, jid: &Jid, session: SessionNumber) {
        if !self.is_empty() {
            self.change(|state| {
                if let Some(resource) = state.resources.get_mut(jid) {
                    resource.end_known_to.push(session);
                }
            });
        }
    }

    /// Records that a session on another node has taken the place of one that local sessions saw.
    pub fn set_node(&self, jid: &Jid, node: NodeId) {
        self.change(|state| {
            let resource = state
                .resources
                .entry(jid.clone())
                .or_insert_with(|| Resource::available(node));
            resource.visibility = Visibility::Available(node);
        });
    }

    pub fn is_available(&self, jid: &Jid) -> bool {
        !self.is_empty()
            && self
                .state
                .lock()
                .resources
                .get(jid)
                .is_some_and(Resource::is_available)
    }

    /// Handles unavailable presence from another node. It is dropped if local sessions see another
    /// session under that JID, or none. `there` is the node on which the table has an available
    /// session.
    fn apply_end(&self, jid: &Jid, from: NodeId, there: Option<NodeId>, put: impl FnOnce()) {
        let is_doubtful = self.change(|state| {
            let Some(resource) = state.resources.get_mut(jid) else {
                return false;
            };
            match (resource.visibility, there) {
                (Visibility::Ending, _) => {}
                (Visibility::Available(node), _) if node != from => return true,
                (_, Some(node)) if node != from => {
                    resource.visibility = Visibility::Available(node)
                }
                _ => {
                    state.resources.remove(jid);
                    put();
                }
            }
            false
        });
        // Local sessions have since seen another node's session, by another link. Only the table
        // can tell whether that one still exists, and it may be stale, so check later.
        if is_doubtful {
            self.check_later(jid);
        }
    }

    /// Records a node failure. Call it while the Raft log is applied. `shown_at` returns the node
    /// on which the table has an available session.
    fn apply_node_down(
        &self,
        node: NodeId,
        gone: &[LostSession],
        shown_at: impl Fn(&Jid) -> Option<NodeId>,
    ) -> PendingUnavailable {
        if self.is_empty() {
            return PendingUnavailable::default();
        }
        self.change(|state| {
            let directed = state.directed.take_for_node(node);
            if state.is_declared_down {
                return PendingUnavailable {
                    available: Vec::new(),
                    directed,
                };
            }
            let is_there = |resource: &Resource| resource.visibility == Visibility::Available(node);
            let of_node = state
                .resources
                .iter()
                .filter(|(_, resource)| is_there(resource));
            let mut lost: Vec<Jid> = of_node.map(|(jid, _)| jid.clone()).collect();
            let were_shown = gone
                .iter()
                .filter(|gone| gone.entry.presence != Presence::None);
            lost.extend(were_shown.map(|gone| gone.entry.jid.clone()));
            PendingUnavailable {
                available: state.end(lost, shown_at),
                directed,
            }
        })
    }

    /// Sends unavailable presence if it is still due, under the lock so that no presence of that
    /// JID overtakes it. `send` gets the sessions that have already received it.
    ///
    /// `there` is the node on which the table now has an available session. That session may have
    /// sent its presence before its node's earlier failure was applied from the log.
    pub fn send_end(
        &self,
        jid: &Jid,
        here: NodeId,
        there: Option<NodeId>,
        send: impl FnOnce(&[SessionNumber]),
    ) {
        self.change(|state| {
            let Some(resource) = state
                .resources
                .get_mut(jid)
                .filter(|resource| !resource.is_available())
            else {
                return;
            };
            if there.is_some() || state.is_declared_down {
                *resource = Resource::available(there.unwrap_or(here));
            } else {
                let known_to = std::mem::take(&mut resource.end_known_to);
                state.resources.remove(jid);
                send(&known_to);
            }
        });
    }

    pub fn set_declared_down(&self, is_away: bool) {
        self.change(|state| state.is_declared_down = is_away);
    }

    /// Records that the session was transferred to another node, which will send its unavailable
    /// presence.
    pub fn set_moved(&self, jid: &Jid, to: NodeId) {
        if !self.is_empty() {
            self.change(|state| {
                if let Some(resource) = state
                    .resources
                    .get_mut(jid)
                    .filter(|resource| resource.is_available())
                {
                    resource.visibility = Visibility::Available(to);
                }
                state.directed.set_moved(jid, to);
            });
        }
    }

    /// Records directed presence that a local session receives.
    pub fn record_directed(&self, session: &Session, stanza: &Stanza, node: NodeId) {
        let Some(from) = &stanza.from else { return };
        match session.record_directed_from(stanza) {
            DirectedChange::Added => self.change(|state| state.directed.add(from, node)),
            DirectedChange::Removed => self.change(|state| state.directed.remove_one(from)),
            DirectedChange::None => {}
        }
    }

    /// Returns whether the JID has no directed presence outstanding on this node.
    fn is_sender_unknown(&self, jid: &Jid) -> bool {
        self.state.lock().directed.is_unknown(jid)
    }

    /// Stops tracking a sender of directed presence that is now a local session, and so sends its
    /// own unavailable presence.
    pub(super) fn forget_directed(&self, jid: &Jid) -> bool {
        !self.is_empty() && self.change(|state| state.directed.forget(jid))
    }

    /// Schedules a check of a JID that the Raft log reports as unavailable.
    pub fn check_later(&self, jid: &Jid) {
        if self.is_empty() {
            return;
        }
        self.change(|state| {
            if state.resources.contains_key(jid) || state.directed.contains(jid) {
                state.checks.add(jid);
            }
        });
        self.check_added.notify_one();
    }

    pub fn check_all_later(&self) {
        self.change(|state| state.checks.add_all());
        self.check_added.notify_one();
    }

    /// Returns the JIDs of these accounts whose check is scheduled.
    pub(super) fn awaiting_check<'a>(
        &self,
        accounts: impl IntoIterator<Item = &'a BareJid>,
    ) -> Vec<Jid> {
        if self.is_empty() {
            return Vec::new();
        }
        let checks = &self.state.lock().checks;
        let jids = accounts.into_iter().flat_map(|it| checks.of_account(it));
        jids.cloned().collect()
    }

    pub(super) fn next_check(&self) -> Option<Instant> {
        self.state.lock().checks.next()
    }

    /// Takes the JIDs whose check is due, or all tracked JIDs.
    pub(super) fn take_due(&self, all: bool) -> Vec<Jid> {
        self.change(|state| match state.checks.take(all) {
            Some(due) => due,
            None => state
                .resources
                .keys()
                .chain(state.directed.addresses())
                .cloned()
                .collect(),
        })
    }

    /// Returns those of `due` for which local sessions are missing unavailable presence. `shown_at`
    /// returns the node on which the table has an available session, and `is_bound` whether it has
    /// any session.
    pub(super) fn check(
        &self,
        due: Vec<Jid>,
        is_bound: impl Fn(&Jid) -> bool,
        shown_at: impl Fn(&Jid) -> Option<NodeId>,
    ) -> PendingUnavailable {
        self.change(|state| {
            let gone = due.iter().filter(|jid| !is_bound(jid));
            let directed = gone
                .filter(|jid| state.directed.forget(jid))
                .cloned()
                .collect();
            let available = if state.is_declared_down {
                Vec::new()
            } else {
                state.end(due, shown_at)
            };
            PendingUnavailable {
                available,
                directed,
            }
        })
    }
}

impl State {
    /// Marks the available JIDs among these as ending, unless the table has another available
    /// session for them. Returns those that need unavailable presence.
    fn end(&mut self, mut jids: Vec<Jid>, shown_at: impl Fn(&Jid) -> Option<NodeId>) -> Vec<Jid> {
        jids.retain(|jid| {
            let resource = self
                .resources
                .get_mut(jid)
                .filter(|resource| resource.is_available());
            let Some(resource) = resource else {
                return false;
            };
            // The other session sends its own presence, if it has not yet. If it fails first,
            // unavailable presence is sent then.
            resource.visibility = shown_at(jid).map_or(Visibility::Ending, Visibility::Available);
            !resource.is_available()
        });
        jids
    }
}

impl Resource {
    fn available(node: NodeId) -> Resource {
        Resource {
            visibility: Visibility::Available(node),
            end_known_to: Vec::new(),
        }
    }

    fn is_available(&self) -> bool {
        self.visibility != Visibility::Ending
    }
}

impl Peers<'_> {
    /// Handles presence from another node's session, and calls `put` if it must be delivered.
    /// `is_end` means that the session becomes unavailable to all its viewers.
    pub(super) fn apply_presence(
        self,
        from: NodeId,
        boot: u64,
        stanza: &Stanza,
        is_end: bool,
        put: impl FnOnce(),
    ) {
        let Some(jid) = stanza.from.as_ref().filter(|jid| jid.is_full()) else {
            return put();
        };
        if self.state().valid_boots.is_of_earlier_boot(from, boot) {
            return;
        }
        let entries = self.router.cluster.find(&jid.bare());
        let entry = entries.iter().find(|entry| entry.jid == *jid);
        match stanza.type_ {
            // Reuse the table's JID if there is one, so that it is allocated only once.
            Type::None => self.state().presence.set_available(
                entry.map_or(jid, |entry| &entry.jid).clone(),
                from,
                put,
            ),
            Type::Unavailable if is_end => {
                let shown = entry.filter(|entry| entry.presence != Presence::None);
                self.state().presence.apply_end(
                    jid,
                    from,
                    shown.map(|entry| entry.session.node),
                    put,
                );
            }
            // The session becomes unavailable only to some of its viewers.
            _ if !entry.is_some_and(|entry| is_available_on_other_node(entry, from)) => put(),
            _ => {}
        }
    }

    /// Returns whether directed presence from another node is still current, and must be delivered.
    pub(super) fn is_current_presence(
        self,
        from: NodeId,
        boot: u64,
        stanza: &Stanza,
        to: &[SessionNumber],
    ) -> bool {
        let Some(jid) = stanza
            .from
            .as_ref()
            .filter(|jid| jid.is_full() && self.router.is_served(jid.domain()))
        else {
            return true;
        };
        match stanza.type_ {
            Type::None | Type::Unavailable
                if self.state().valid_boots.is_of_earlier_boot(from, boot) =>
            {
                false
            }
            Type::Unavailable => {
                let entries = self.router.cluster.find(&jid.bare());
                match entries.iter().find(|entry| entry.jid == *jid) {
                    Some(entry) => !is_available_on_other_node(entry, from),
                    // Unavailable presence was already sent on this node, or none is needed. A
                    // transferred session may have received the available presence on its previous
                    // node.
                    None => {
                        let came = |number| {
                            self.router
                                .session_numbered(number)
                                .is_some_and(|s| s.was_transferred_in())
                        };
                        !self.state().presence.is_sender_unknown(jid)
                            || to.iter().copied().any(came)
                    }
                }
            }
            _ => true,
        }
    }

    /// Returns the unavailable presence due for a failed node. Call it while the Raft log is
    /// applied.
    pub(super) fn ends_of(self, node: NodeId, gone: &[LostSession]) -> PendingUnavailable {
        self.state()
            .presence
            .apply_node_down(node, gone, |jid| self.router.available_on(jid))
    }

    /// Returns whether a session on another node is now available under this session's JID, and
    /// records that it is.
    pub fn record_if_available_elsewhere(self, session: &Session) -> bool {
        match self
            .router
            .available_on(&session.jid)
            .filter(|node| *node != self.router.node)
        {
            // Local sessions get no unavailable presence for this session, so they must get it when
            // that one ends.
            Some(node) => {
                self.record_available_on(&session.jid, node);
                true
            }
            None => self.state().presence.is_available(&session.jid),
        }
    }

    /// Records that local sessions see this JID as available, and that `node` sends its unavailable
    /// presence.
    pub fn record_available_on(self, jid: &Jid, node: NodeId) {
        self.state().presence.set_node(jid, node);
    }

    /// Records that a local session is available with this JID.
    pub(crate) fn record_available_here(self, jid: &Jid) {
        self.state().presence.set_local(jid);
    }

    /// Records directed presence that a local session receives from a sender on `node`.
    pub(crate) fn record_directed(self, session: &Session, stanza: &Stanza, node: NodeId) {
        self.state().presence.record_directed(session, stanza, node);
    }
}

/// Returns whether the JID now belongs to an available session on a node other than `from`.
fn is_available_on_other_node(entry: &Entry, from: NodeId) -> bool {
    entry.session.node != from && entry.presence != Presence::None
}
