//! The last messages of one other domain, to know one that it sends again after a stream broke (delivery: sent-again).

use std::collections::VecDeque;
use std::hash::{BuildHasher, Hash, Hasher};
use std::sync::LazyLock;

use ahash::{HashMap, RandomState};
use parking_lot::Mutex;
use xmpp_core::{Stanza, ns};

use crate::storable::is_queued;

/// More than a stream of this server leaves unconfirmed.
const MESSAGES: usize = 1_536;

#[derive(Default)]
pub struct RecentMessages(Mutex<Recent>);

#[derive(Default)]
struct Recent {
    /// The stream on which each fingerprint came last.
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

    /// Within one stream the same again is a new message: clients reuse ids.
    pub(super) fn came_on_another(&self, fingerprint: u64, stream: u64) -> bool {
        self.0
            .lock()
            .streams
            .get(&fingerprint)
            .is_some_and(|other| *other != stream)
    }

    /// A stream was closed in good order: nothing of it comes again.
    pub fn forget_stream(&self, stream: u64) {
        let Recent { streams, order, .. } = &mut *self.0.lock();
        streams.retain(|_, of| *of != stream);
        order.retain(|fingerprint| streams.contains_key(fingerprint));
    }

    /// Forgets all, and says so, unless a message has come since this was called last.
    pub fn forget_if_idle(&self) -> bool {
        let mut recent = self.0.lock();
        let is_idle = !std::mem::take(&mut recent.is_fresh);
        if is_idle {
            *recent = Recent::default();
        }
        is_idle
    }
}

/// The same for a message and for its repetition, which has a `<delay/>` more. `None`: it has no id, or is of a kind that
/// may well come twice, as a room's history does.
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
