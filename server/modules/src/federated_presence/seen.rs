//! Tracks the remote JIDs that the sessions of this node consider available.

use std::time::Duration;

use ahash::HashMap;
use cluster::SessionId;
use smallvec::SmallVec;
use tokio::time::Instant;
use xmpp_core::Jid;
use xmpp_core::s2s::Pair;

/// Entry limits per node and per domain pair. Presence beyond them is delivered, but not retracted
/// after an interruption.
const ENTRIES: usize = 262_144;
const ENTRIES_PER_PAIR: usize = ENTRIES / 4;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TrackedPresence {
    /// A remote resource, with the time of its latest presence.
    Available(Instant),
    /// The session itself, as the occupant of a room.
    OwnOccupant,
}

#[derive(Default)]
pub struct PresenceTracker {
    by_pair: HashMap<Pair, Viewers>,
    pairs_of: HashMap<SessionId, SmallVec<Pair, 1>>,
    entries: usize,
}

/// The sessions that have a contact or a room in one remote domain.
struct Viewers {
    sessions: HashMap<SessionId, HashMap<Jid, TrackedPresence>>,
    entries: usize,
    last_presence: Instant,
}

impl PresenceTracker {
    /// Registers the session's interest in a domain pair.
    pub fn join(&mut self, pair: &Pair, session: SessionId) {
        if self.entries >= ENTRIES
            || self
                .by_pair
                .get(pair)
                .is_some_and(|viewers| viewers.sessions.contains_key(&session))
        {
            return;
        }
        let new = || Viewers {
            sessions: HashMap::default(),
            entries: 0,
            last_presence: Instant::now(),
        };
        self.by_pair
            .entry(pair.clone())
            .or_insert_with(new)
            .sessions
            .insert(session, HashMap::default());
        self.pairs_of.entry(session).or_default().push(pair.clone());
        self.entries += 1;
    }

    pub fn insert(&mut self, pair: &Pair, session: SessionId, jid: &Jid, tracked: TrackedPresence) {
        self.join(pair, session);
        let Some(viewers) = self.by_pair.get_mut(pair) else {
            return;
        };
        let Some(seen) = viewers.sessions.get_mut(&session) else {
            return;
        };
        viewers.last_presence = Instant::now();
        let has_room = self.entries < ENTRIES && viewers.entries < ENTRIES_PER_PAIR;
        if (has_room || seen.contains_key(jid)) && seen.insert(jid.clone(), tracked).is_none() {
            viewers.entries += 1;
            self.entries += 1;
        }
    }

    /// Removes and returns the JIDs that match `predicate`.
    pub fn remove(
        &mut self,
        pair: &Pair,
        session: SessionId,
        predicate: impl Fn(&Jid, TrackedPresence) -> bool,
    ) -> Vec<Jid> {
        let Some(viewers) = self.by_pair.get_mut(pair) else {
            return Vec::new();
        };
        let Some(seen) = viewers.sessions.get_mut(&session) else {
            return Vec::new();
        };
        let removed: Vec<Jid> = seen
            .extract_if(|jid, tracked| predicate(jid, *tracked))
            .map(|(jid, _)| jid)
            .collect();
        viewers.entries -= removed.len();
        self.entries -= removed.len();
        removed
    }

    pub fn leave(&mut self, session: SessionId) {
        for pair in self.pairs_of.remove(&session).unwrap_or_default() {
            self.remove(&pair, session, |_, _| true);
            self.entries -= 1;
            let Some(viewers) = self.by_pair.get_mut(&pair) else {
                continue;
            };
            viewers.sessions.remove(&session);
            if viewers.sessions.is_empty() {
                self.by_pair.remove(&pair);
            }
        }
    }

    pub fn sessions(&self, pair: &Pair) -> Vec<SessionId> {
        self.by_pair
            .get(pair)
            .map_or_default(|viewers| viewers.sessions.keys().copied().collect())
    }

    pub fn of_session(&self, session: SessionId) -> impl Iterator<Item = (&Jid, &TrackedPresence)> {
        let pairs = self.pairs_of.get(&session).into_iter().flatten();
        pairs
            .filter_map(move |pair| self.by_pair.get(pair)?.sessions.get(&session))
            .flatten()
    }

    /// Returns the pairs that have available JIDs and have been idle for `silence`, and resets
    /// their idle time.
    pub fn take_idle(&mut self, silence: Duration) -> Vec<Pair> {
        let silent = self.by_pair.iter_mut().filter(|(_, viewers)| {
            viewers.entries > 0 && viewers.last_presence.elapsed() >= silence
        });
        silent
            .map(|(pair, viewers)| {
                viewers.last_presence = Instant::now();
                pair.clone()
            })
            .collect()
    }
}
