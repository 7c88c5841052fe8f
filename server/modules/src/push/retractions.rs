//! Keeps the text of retracted messages (XEP-0424) out of notifications that have not been sent
//! yet.
//!
//! Such a text can be in a room's round, in a pending notification, or in a notification that
//! awaits a retry. It is therefore removed just before sending. The check is per conversation, so
//! at worst a notification lacks the text of another message.

use std::num::NonZeroUsize;

use lru::LruCache;
use meerkat_base::time::Millis;
use meerkat_router::Router;
use meerkat_services::conversation::reference::may_be_retraction;
use parking_lot::Mutex;
use xmpp_core::{BareJid, Stanza};

use super::summary::Notification;

/// Number of senders and rooms whose last retraction is remembered.
const PEERS: NonZeroUsize = NonZeroUsize::new(16_384).expect("not zero");

pub struct Retractions(Mutex<LruCache<BareJid, Millis>>);

impl Default for Retractions {
    fn default() -> Retractions {
        let mut peers = LruCache::unbounded();
        // Unlike `new`, this allocates nothing in advance.
        peers.resize(PEERS);
        Retractions(Mutex::new(peers))
    }
}

impl Retractions {
    /// Records the time of a retraction. Does nothing unless the message may be one.
    pub fn record(&self, message: &Stanza, now: Millis) {
        if let Some(from) = message.from.as_ref().filter(|_| may_be_retraction(message)) {
            self.0.lock().put(from.bare(), now);
        }
    }

    pub fn remove_text(&self, notification: &mut Notification, router: &Router) {
        if notification.body.is_none() {
            return;
        }
        let (from, since) = (notification.from.bare(), notification.time);
        // The router also knows the removals that no retraction on this node has announced.
        if router.removals().has_any_from(from.as_str(), since)
            || self.0.lock().peek(&from).is_some_and(|time| *time >= since)
        {
            notification.body = None;
        }
    }
}
