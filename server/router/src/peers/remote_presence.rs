//! The presence of other nodes' sessions as it was last shown here, so that each of those is seen to go once: by a peer
//! message of its node, or because that node is gone, or because the session table has nobody at its address any more and
//! the peer message that would tell it was lost.
//!
//! Peer messages and the log come by different ways and in any order. The sessions' own view counts; it is changed under
//! the same lock under which they are shown it. For each full address it is one of three:
//!
//! | event | unseen | available | ending |
//! |---|---|---|---|
//! | its node shows it | available | available there | available: no end is sent |
//! | a session that came from another node saw it there | available | | |
//! | a session of this node shows itself at the address | | unseen | unseen |
//! | its node sends its end | | unseen, and the end is passed on | |
//! | its node is down, or the table has lost it | | ending | |
//! | its end is sent to the sessions here | | | unseen |
//!
//! In the last three rows an address at which the table has another available session stays available, or becomes it
//! again: that session's node sends the end.

use std::sync::atomic::{AtomicUsize, Ordering};

use ahash::{HashMap, HashSet};
use cluster::{Entry, LostSession, NodeId, Presence};
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::Instant;
use xmpp_core::{Jid, Stanza, Type};

use super::Number;
use super::directed_presence::DirectedSenders;
use super::presence_checks::DueChecks;
use crate::Router;
use crate::session::{DirectedChange, Session};

#[derive(Default)]
pub struct RemotePresence {
    state: Mutex<State>,
    /// How much there is in it, so that nobody takes the lock where there is nothing.
    count: AtomicUsize,
    pub(super) check_added: Notify,
}

#[derive(Default)]
struct State {
    resources: HashMap<Jid, Resource>,
    directed: DirectedSenders,
    checks: DueChecks,
    /// This node was declared down: the table does not know its sessions, and nobody is told through it. On the
    /// return everybody who is shown is looked at.
    is_away: bool,
}

/// A full address at which sessions here saw a session of another node.
struct Resource {
    visibility: Visibility,
    /// Sessions that came here and had been told of its end where they were.
    end_known_to: Vec<Number>,
}

/// An address that nobody here sees has no entry.
#[derive(Clone, Copy, PartialEq)]
enum Visibility {
    /// Sessions here see it, and this node sends its end.
    Available(NodeId),
    /// Its end is about to be sent to the sessions here.
    Ending,
}

/// Ends that are still to be sent to the sessions here.
#[derive(Default)]
pub struct Ends {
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

    /// A session of another node shows itself to those here.
    fn set_available(&self, jid: Jid, node: NodeId, put: impl FnOnce()) {
        self.change(|state| {
            state.resources.insert(jid, Resource::available(node));
            put();
        });
    }

    /// A session of this node shows itself.
    pub fn set_local(&self, jid: &Jid) {
        if !self.is_empty() {
            self.change(|state| _ = state.resources.remove(jid));
        }
    }

    /// One who comes here saw this session where it was.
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

    /// One who comes here was told of this end where it was.
    pub(super) fn record_end_known(&self, jid: &Jid, session: Number) {
        if !self.is_empty() {
            self.change(|state| {
                if let Some(resource) = state.resources.get_mut(jid) {
                    resource.end_known_to.push(session);
                }
            });
        }
    }

    /// Those here saw a session of this node, and see another one in its place now.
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

    /// A node sends a session's end. Not where those here see another session at its address, or nobody.
    /// `there`: where the table has an available session.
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
        // They were shown another node's session since, by another link. Whether that is there the table says, which may
        // be behind now.
        if is_doubtful {
            self.check_later(jid);
        }
    }

    /// To be called where the log is applied. `shown_at`: where the table has an available session.
    fn apply_node_down(
        &self,
        node: NodeId,
        gone: &[LostSession],
        shown_at: impl Fn(&Jid) -> Option<NodeId>,
    ) -> Ends {
        if self.is_empty() {
            return Ends::default();
        }
        self.change(|state| {
            let directed = state.directed.take_of(node);
            if state.is_away {
                return Ends {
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
            Ends {
                available: state.end(lost, shown_at),
                directed,
            }
        })
    }

    /// Sends an end, if it is still to be sent; nothing of the address overtakes it. `there`: where the table has an
    /// available session by now. It may have shown itself before its node's earlier end was read in the log.
    /// `send` is given the sessions that know of it already.
    pub fn send_end(
        &self,
        jid: &Jid,
        here: NodeId,
        there: Option<NodeId>,
        send: impl FnOnce(&[Number]),
    ) {
        self.change(|state| {
            let Some(resource) = state
                .resources
                .get_mut(jid)
                .filter(|resource| !resource.is_available())
            else {
                return;
            };
            if there.is_some() || state.is_away {
                *resource = Resource::available(there.unwrap_or(here));
            } else {
                let known_to = std::mem::take(&mut resource.end_known_to);
                state.resources.remove(jid);
                send(&known_to);
            }
        });
    }

    pub fn set_away(&self, is_away: bool) {
        self.change(|state| state.is_away = is_away);
    }

    /// The session goes on on another node, which sends its end.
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

    /// Presence that was directed to a session here.
    pub fn record_directed(&self, session: &Session, stanza: &Stanza, node: NodeId) {
        let Some(from) = &stanza.from else { return };
        match session.record_directed_from(stanza) {
            DirectedChange::Added => self.change(|state| state.directed.add(from, node)),
            DirectedChange::Removed => self.change(|state| state.directed.remove_one(from)),
            DirectedChange::None => {}
        }
    }

    /// Has the end of its directed presence been sent here, or was there never any?
    fn is_sender_unknown(&self, jid: &Jid) -> bool {
        self.state.lock().directed.is_unknown(jid)
    }

    /// A session that directed presence to those here is one of this node now, and tells of its end as such.
    pub(super) fn forget_directed(&self, jid: &Jid) -> bool {
        !self.is_empty() && self.change(|state| state.directed.forget(jid))
    }

    /// The log says that a session of the address is gone.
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

    pub(super) fn next_check(&self) -> Option<Instant> {
        self.state.lock().checks.next()
    }

    /// The addresses whose check is due, or all.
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

    /// Of these addresses, the ends that the sessions here were not told. `shown_at`: where the table has an available
    /// session; `is_bound`: whether it has any.
    pub(super) fn check(
        &self,
        due: Vec<Jid>,
        is_bound: impl Fn(&Jid) -> bool,
        shown_at: impl Fn(&Jid) -> Option<NodeId>,
    ) -> Ends {
        self.change(|state| {
            let gone = due.iter().filter(|jid| !is_bound(jid));
            let directed = gone
                .filter(|jid| state.directed.forget(jid))
                .cloned()
                .collect();
            let available = if state.is_away {
                Vec::new()
            } else {
                state.end(due, shown_at)
            };
            Ends {
                available,
                directed,
            }
        })
    }
}

impl State {
    /// Of these, whoever is seen here is seen no more, unless the table has another session at the address. Gives those
    /// whose end is to be sent.
    fn end(&mut self, mut jids: Vec<Jid>, shown_at: impl Fn(&Jid) -> Option<NodeId>) -> Vec<Jid> {
        jids.retain(|jid| {
            let resource = self
                .resources
                .get_mut(jid)
                .filter(|resource| resource.is_available());
            let Some(resource) = resource else {
                return false;
            };
            // Another session shows itself, if that has not come yet; if it does not live to do that, it is seen to go.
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

impl Router {
    /// Presence of another node's session for those here. `is_end`: for all of them who see it.
    pub(super) fn apply_presence(
        &self,
        from: NodeId,
        boot: u64,
        stanza: &Stanza,
        is_end: bool,
        put: impl FnOnce(),
    ) {
        let Some(jid) = stanza.from.as_ref().filter(|jid| jid.is_full()) else {
            return put();
        };
        if self.peers.valid_boots.is_of_earlier_boot(from, boot) {
            return;
        }
        let entries = self.cluster.find(&jid.bare());
        let entry = entries.iter().find(|entry| entry.jid == *jid);
        match stanza.type_ {
            // The table's address is taken where there is one, so that it is in memory once.
            Type::None => self.peers.presence.set_available(
                entry.map_or(jid, |entry| &entry.jid).clone(),
                from,
                put,
            ),
            Type::Unavailable if is_end => {
                let shown = entry.filter(|entry| entry.presence != Presence::None);
                self.peers.presence.apply_end(
                    jid,
                    from,
                    shown.map(|entry| entry.session.node),
                    put,
                );
            }
            // Those who see it no more, and others still do.
            _ if !entry.is_some_and(|entry| is_anothers(entry, from)) => put(),
            _ => {}
        }
    }

    /// Presence that was directed to sessions here.
    pub(super) fn is_current_presence(
        &self,
        from: NodeId,
        boot: u64,
        stanza: &Stanza,
        to: &[Number],
    ) -> bool {
        let Some(jid) = stanza
            .from
            .as_ref()
            .filter(|jid| jid.is_full() && self.is_served(jid.domain()))
        else {
            return true;
        };
        match stanza.type_ {
            Type::None | Type::Unavailable
                if self.peers.valid_boots.is_of_earlier_boot(from, boot) =>
            {
                false
            }
            Type::Unavailable => {
                let entries = self.cluster.find(&jid.bare());
                match entries.iter().find(|entry| entry.jid == *jid) {
                    Some(entry) => !is_anothers(entry, from),
                    // It has been told here, or there is nothing to be told. A session that came from elsewhere may
                    // have been sent it there.
                    None => {
                        let came = |number| {
                            self.session_numbered(number)
                                .is_some_and(|s| s.was_transferred_in())
                        };
                        !self.peers.presence.is_sender_unknown(jid) || to.iter().copied().any(came)
                    }
                }
            }
            _ => true,
        }
    }

    /// To be called where the log is applied.
    pub(super) fn ends_of(&self, node: NodeId, gone: &[LostSession]) -> Ends {
        self.peers
            .presence
            .apply_node_down(node, gone, |jid| self.shown_at(jid))
    }
}

/// The end of a session whose address another node's has by now, which shows itself.
fn is_anothers(entry: &Entry, from: NodeId) -> bool {
    entry.session.node != from && entry.presence != Presence::None
}
