//! Tracks the newest change that this cluster node has delivered for each item. Events from
//! different cluster nodes can overtake each other. A duplicate, or an event that arrives after a
//! newer one for its item, is dropped (delivery: item-order). Events for different items may be
//! reordered.

use std::hash::Hash;
use std::sync::LazyLock;

use ahash::{HashMap, RandomState};
use meerkat_base::time::Millis;
use parking_lot::{Mutex, MutexGuard};
use xmpp_core::BareJid;

use super::event::{Event, Notice, Subject};

const SHARDS: usize = 16;
/// A shard remembers at least this many entries, and at most twice as many.
const ENTRIES: usize = 28_000;

/// A node number and a sequence number. A re-created node restarts its sequence under a higher node
/// number.
pub type Stamp = (u64, u64);

/// Hashes that identify a change's subject. They are valid only in this process.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Key {
    service: u64,
    /// The hash for [`Subject::AllItems`].
    pub node: u64,
    pub subject: u64,
}

#[derive(Default)]
pub struct EventOrder([Mutex<SeenChanges>; SHARDS]);

#[derive(Default)]
pub struct SeenChanges {
    current: HashMap<u64, Stamp>,
    previous: HashMap<u64, Stamp>,
}

impl Key {
    pub fn new(service: &BareJid, name: &str, subject: &Subject) -> Key {
        let service = hash(service);
        Key {
            service,
            node: hash((service, name, &Subject::AllItems)),
            subject: hash((service, name, subject)),
        }
    }

    /// Returns the key under which the node's newest change is recorded, regardless of subject.
    pub fn newest(self) -> u64 {
        !self.node
    }
}

impl EventOrder {
    pub fn lock(&self, service: &BareJid) -> MutexGuard<'_, SeenChanges> {
        self.0[hash(service) as usize % SHARDS].lock()
    }

    pub fn clear(&self) {
        self.0
            .iter()
            .for_each(|shard| *shard.lock() = SeenChanges::default());
    }

    pub fn has_seen(&self, key: Key, stamp: Stamp) -> bool {
        self.0[key.service as usize % SHARDS].lock().has(key, stamp)
    }

    pub fn has_event_since(&self, service: &BareJid, time: Millis) -> bool {
        self.lock(service).get(hash(service)) >= Some((0, time))
    }
}

impl SeenChanges {
    /// Records an event, and returns the notices for the changes that are not outdated. Duplicates
    /// are included only `with_duplicates`.
    pub fn admit(&mut self, event: &Event, with_duplicates: bool, now: Millis) -> Vec<Notice> {
        let mut notices = Vec::new();
        for change in &event.changes {
            let key = Key::new(&event.service, &event.name, &change.subject);
            // A late purge would remove a newer item.
            let is_overtaken = self.get(key.newest()) > Some(change.stamp);
            let is_dropped = if with_duplicates {
                self.newest_for(key) > Some(change.stamp)
            } else {
                self.has(key, change.stamp)
            };
            if is_dropped || is_overtaken && change.subject == Subject::AllItems {
                continue;
            }
            if self.current.len() >= ENTRIES {
                self.previous = std::mem::take(&mut self.current);
            }
            self.current
                .extend([(key.subject, change.stamp), (key.service, (0, now))]);
            self.current.extend(
                (!is_overtaken && change.subject != Subject::Configuration)
                    .then_some((key.newest(), change.stamp)),
            );
            notices.extend(
                change.message.clone().map(|message| {
                    Notice::new(key, change.stamp, &event.name, message, event.time)
                }),
            );
        }
        notices
    }

    /// Returns whether any change of the event is a duplicate or outdated.
    pub fn has_seen_any(&self, event: &Event) -> bool {
        event.changes.iter().any(|change| {
            let key = Key::new(&event.service, &event.name, &change.subject);
            self.has(key, change.stamp)
        })
    }

    fn has(&self, key: Key, stamp: Stamp) -> bool {
        self.newest_for(key) >= Some(stamp)
    }

    /// Returns the newest change of the key's subject, or of all items of its node.
    fn newest_for(&self, key: Key) -> Option<Stamp> {
        self.get(key.subject).max(self.get(key.node))
    }

    fn get(&self, key: u64) -> Option<Stamp> {
        self.current
            .get(&key)
            .or_else(|| self.previous.get(&key))
            .copied()
    }
}

fn hash(value: impl Hash) -> u64 {
    static HASHER: LazyLock<RandomState> = LazyLock::new(RandomState::new);
    HASHER.hash_one(value)
}

#[cfg(test)]
mod tests {
    use xmpp_core::{Stanza, Type};

    use super::super::event::Change;
    use super::*;

    #[test]
    fn duplicate_and_outdated_events_are_dropped() {
        let mut seen = SeenChanges::default();
        let item = |id: &str| Subject::Item(id.into());
        for (subject, stamp, is_notified, reason) in [
            (item("a"), (1, 4), true, "first event"),
            (item("a"), (1, 4), false, "duplicate"),
            (item("a"), (1, 2), false, "older"),
            (item("b"), (1, 3), true, "another item"),
            (
                Subject::AllItems,
                (1, 1),
                false,
                "a purge that arrives after a newer item",
            ),
            (Subject::AllItems, (1, 9), true, "a purge"),
            (item("c"), (1, 8), false, "purged"),
            (item("a"), (2, 2), true, "the node was re-created"),
        ] {
            let changes = vec![Change {
                subject,
                stamp,
                message: Some(Stanza::message(Type::Headline)),
            }];
            let event = Event {
                service: BareJid::parse("juliet@localhost").expect("valid JID"),
                name: "node".into(),
                time: 0,
                changes,
            };
            assert_eq!(
                seen.admit(&event, false, 0).len(),
                usize::from(is_notified),
                "{reason}"
            );
        }
    }
}
