//! Detection of messages that a remote domain resends after a broken stream (delivery: sent-again).

use std::collections::VecDeque;
use std::hash::{BuildHasher, Hash, Hasher};
use std::sync::LazyLock;

use ahash::{HashMap, RandomState};
use parking_lot::Mutex;
use xmpp_core::{Stanza, ns};

use crate::storable::is_queued;

/// Fingerprints kept per domain. Exceeds the number of stanzas that this server's own streams leave
/// unconfirmed.
const MESSAGES: usize = 1_536;

/// The fingerprints of the latest messages from one remote domain.
#[derive(Default)]
pub struct RecentMessages(Mutex<Recent>);

#[derive(Default)]
struct Recent {
    /// The stream on which each fingerprint was last received.
    streams: HashMap<u64, u64>,
    order: VecDeque<u64>,
    is_fresh: bool,
}

impl RecentMessages {
    pub(super) fn record(&self, fingerprint: u64, stream: u64) {
        let recent = &mut *self.0.lock();
        recent.is_fresh = true;
        if recent.streams.insert(fingerprint, stream).is_none() {
            recent.order.push_back(fingerprint);
        }
        if recent.order.len() > MESSAGES {
            recent
                .order
                .pop_front()
                .map(|oldest| recent.streams.remove(&oldest));
        }
    }

    /// Returns whether the message was received on a different stream. A repetition within one
    /// stream is a new message, because clients reuse IDs.
    pub(super) fn seen_on_other_stream(&self, fingerprint: u64, stream: u64) -> bool {
        self.0
            .lock()
            .streams
            .get(&fingerprint)
            .is_some_and(|other| *other != stream)
    }

    /// Removes the fingerprints of a stream that was closed cleanly, since none of its messages
    /// will be resent.
    pub fn forget_stream(&self, stream: u64) {
        let Recent { streams, order, .. } = &mut *self.0.lock();
        streams.retain(|_, of| *of != stream);
        order.retain(|fingerprint| streams.contains_key(fingerprint));
    }

    /// Clears all fingerprints and returns `true`, unless a message has arrived since the previous
    /// call.
    pub fn forget_if_idle(&self) -> bool {
        let mut recent = self.0.lock();
        let is_idle = !std::mem::take(&mut recent.is_fresh);
        if is_idle {
            *recent = Recent::default();
        }
        is_idle
    }
}

/// Returns a hash that is equal for a message and its retransmission, which has an additional
/// `<delay/>`. Returns `None` if the message has no ID, or may legitimately arrive twice, as MUC
/// history does.
pub fn fingerprint(stanza: &Stanza) -> Option<u64> {
    static HASHER: LazyLock<RandomState> = LazyLock::new(RandomState::new);
    let id = stanza.id.as_ref().filter(|_| is_queued(stanza))?;
    let mut hasher = HASHER.build_hasher();
    (&stanza.from, &stanza.to, id).hash(&mut hasher);
    stanza
        .payload
        .children()
        .filter(|child| child.ns != ns::DELAY)
        .for_each(|child| child.raw().hash(&mut hasher));
    Some(hasher.finish())
}
