//! The removals that a node remembers, in two generations.
//!
//! When the current generation is full, the previous one is forgotten, and every session replaces
//! the removed messages in its queues. A session therefore applies each removal before it is
//! forgotten, however long it hibernates.

use std::hash::Hash;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use ahash::{HashMap, RandomState};
use meerkat_base::time::Millis;
use meerkat_storage::MessageId;
use parking_lot::RwLock;
use tokio::sync::Semaphore;
use xmpp_core::{Element, ns};

use super::Removal;

/// A message without corrections has up to three keys.
const GENERATION_KEYS: usize = 32_768;
/// A larger `<retracted/>` loses its attributes and children.
const RETRACTED_BYTES: usize = 1_024;
/// Maximum number of removals that are being sent again to nodes that have not answered.
const MAX_RETRIED: usize = 1_024;

/// The recently removed messages of all nodes.
pub struct RecentRemovals {
    /// The time of the last removal plus one, or 0 if there was none.
    end: AtomicU64,
    /// The current and the previous generation, by the hash of a [`Key`]. No other lock is taken
    /// while this one is held.
    generations: RwLock<[HashMap<u64, Removed>; 2]>,
    hasher: RandomState,
    pub(super) retries: Semaphore,
}

#[derive(Hash)]
pub(super) enum Key<'a> {
    /// Any message from this bare JID.
    From(&'a str),
    /// The message from this bare JID that has this ID.
    Id(&'a str, MessageId),
    /// A qualified ID that a sender assigned.
    SenderId(&'a str),
}

#[derive(Clone)]
struct Removed {
    time: Millis,
    retracted: Arc<str>,
}

impl Default for RecentRemovals {
    fn default() -> RecentRemovals {
        RecentRemovals {
            end: AtomicU64::new(0),
            generations: RwLock::default(),
            hasher: RandomState::new(),
            retries: Semaphore::new(MAX_RETRIED),
        }
    }
}

impl RecentRemovals {
    /// Returns whether any message was removed at this time or later.
    #[inline]
    pub(super) fn has_any_since(&self, time: Millis) -> bool {
        time < self.end.load(Ordering::Acquire)
    }

    /// Returns whether a message from this bare JID was removed at this time or later.
    pub fn has_any_from(&self, from: &str, since: Millis) -> bool {
        self.has_any_since(since) && self.get(&Key::From(from), since).is_some()
    }

    /// Returns the `<retracted/>` of a message that was removed at this time or later.
    pub(super) fn find(&self, key: &Key, since: Millis) -> Option<Element> {
        let retracted = Element::parse_trusted(self.get(key, since)?.as_bytes());
        Some(retracted.unwrap_or_else(|_| Element::new("retracted", ns::RETRACTION)))
    }

    fn get(&self, key: &Key, since: Millis) -> Option<Arc<str>> {
        let (hash, generations) = (self.hasher.hash_one(key), self.generations.read());
        let removed = generations.iter().find_map(|it| it.get(&hash))?;
        (removed.time >= since).then(|| removed.retracted.clone())
    }

    /// Returns true if a new generation has begun.
    pub(super) fn insert(&self, removal: &Removal, now: Millis) -> bool {
        let is_small = removal.retracted.len() <= RETRACTED_BYTES;
        let removed = Removed {
            // The message has its time from either node's clock.
            time: removal.time.max(now),
            retracted: if is_small { &*removal.retracted } else { "" }.into(),
        };
        let from = removal.from.as_str();
        let ids = removal.ids.iter().map(|id| Key::Id(from, *id));
        let sender_ids = removal.sender_ids.iter().map(|id| Key::SenderId(id));
        let keys = ids.chain(sender_ids).chain([Key::From(from)]);
        let hashes: Vec<u64> = keys.map(|key| self.hasher.hash_one(key)).collect();
        let mut generations = self.generations.write();
        let [current, previous] = &mut *generations;
        for hash in hashes {
            let known = current.entry(hash).or_insert_with(|| removed.clone());
            if known.time <= removed.time {
                *known = removed.clone();
            }
        }
        self.end.fetch_max(removed.time + 1, Ordering::Release);
        let is_full = current.len() >= GENERATION_KEYS;
        if is_full {
            *previous = std::mem::take(current);
        }
        is_full
    }
}
