//! Counts the accounts that each remote sender has approached as a stranger.

use std::num::NonZeroUsize;

use ahash::{HashSet, RandomState};
use lru::LruCache;
use meerkat_base::time::Millis;
use parking_lot::Mutex;
use xmpp_core::BareJid;

const HOUR: Millis = 3_600_000;
/// The number of senders that are counted. The least recently active one is evicted.
const SENDERS: NonZeroUsize = NonZeroUsize::new(16_384).expect("not zero");

/// The start of a sender's hour, and the hashes of its recipients since then.
type Window = (Millis, HashSet<u64>);

pub struct FirstContacts(Mutex<LruCache<BareJid, Window, RandomState>>);

impl Default for FirstContacts {
    fn default() -> FirstContacts {
        // The table is allocated as it fills, because most servers never use it.
        FirstContacts(Mutex::new(LruCache::unbounded_with_hasher(
            RandomState::new(),
        )))
    }
}

impl FirstContacts {
    /// Counts a recipient. Returns false if it is a new one beyond the limit.
    pub fn take(&self, sender: BareJid, recipient: &BareJid, limit: u64, now: Millis) -> bool {
        let mut senders = self.0.lock();
        if senders.len() >= SENDERS.get() && !senders.contains(&sender) {
            senders.pop_lru();
        }
        let window = senders.get_or_insert_mut(sender, || (now, HashSet::default()));
        if window.0 + HOUR <= now {
            *window = (now, HashSet::default());
        }
        let (_, recipients) = window;
        let recipient = recipients.hasher().hash_one(recipient);
        if (recipients.len() as u64) < limit {
            recipients.insert(recipient);
        }
        recipients.contains(&recipient)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn distinct_recipients_are_counted_for_an_hour() {
        let counts = FirstContacts::default();
        let jid = |name| BareJid::new(Some(name), "example.com").unwrap();
        let take = |from, to, now| counts.take(jid(from), &jid(to), 2, now);
        assert!(take("x", "a", 0) && take("x", "b", 1) && take("x", "a", 2));
        assert!(!take("x", "c", HOUR - 1));
        assert!(take("y", "c", HOUR - 1) && take("x", "c", HOUR));
    }
}
