//! What clients can do, as their entity capabilities say (XEP-0115, XEP-0390): verified, shared by all sessions
//! that announce the same, bounded. `modules/caps/mod.rs` fills it; who wants to know reads [`Capabilities::of`].

use std::num::NonZeroUsize;
use std::sync::Arc;

use ahash::{HashMap, RandomState};
use cluster::SessionId;
use lru::LruCache;
use meerkat_router::hooks::ClientFeatures;
use meerkat_router::session::Session;
use parking_lot::Mutex;

/// A disco answer that is longer is not kept: those of today's clients have 3 000 bytes.
pub const INFO_MAX_BYTES: usize = 16 * 1024;

/// Two plain locks, held for a look-up each.
pub struct Capabilities {
    /// Verified, by the name of the hash function and its value.
    known: Mutex<LruCache<Arc<str>, Arc<ClientFeatures>, RandomState>>,
    /// What each session of this node said last.
    sessions: Mutex<HashMap<SessionId, Said>>,
}

struct Said {
    key: Arc<str>,
    /// Once it is known. A session keeps what it can do while the cache forgets.
    info: Option<Arc<ClientFeatures>>,
}

/// What is to be done about a presence's capabilities.
#[derive(Debug, PartialEq, Eq)]
pub enum Heard {
    /// Nothing: known, or said before by this session.
    Settled,
    /// Nobody has verified them yet.
    New,
}

impl Capabilities {
    /// Remembers at most `capacity` kinds of clients, besides those that are here.
    pub fn new(capacity: usize) -> Capabilities {
        let capacity = NonZeroUsize::new(capacity).unwrap_or(NonZeroUsize::MIN);
        Capabilities {
            known: Mutex::new(LruCache::with_hasher(capacity, RandomState::new())),
            sessions: Mutex::default(),
        }
    }

    /// What the session's client can do; `None` while that is not known.
    pub fn of(&self, session: SessionId) -> Option<Arc<ClientFeatures>> {
        let mut sessions = self.sessions.lock();
        let said = sessions.get_mut(&session)?;
        if said.info.is_none() {
            said.info = self.find(&said.key);
        }
        said.info.clone()
    }

    /// How many kinds of clients are remembered.
    pub fn capacity(&self) -> usize {
        self.known.lock().cap().get()
    }

    pub fn find(&self, key: &str) -> Option<Arc<ClientFeatures>> {
        self.known.lock().get(key).cloned()
    }

    /// A session announces its capabilities.
    pub fn hear(&self, session: &Session, key: &Arc<str>) -> Heard {
        let mut sessions = self.sessions.lock();
        if sessions
            .get(&session.id)
            .is_some_and(|said| said.key == *key)
            || session.ended().is_some()
        {
            return Heard::Settled;
        }
        let info = self.find(key);
        let heard = if info.is_some() {
            Heard::Settled
        } else {
            Heard::New
        };
        sessions.insert(
            session.id,
            Said {
                key: key.clone(),
                info,
            },
        );
        heard
    }

    /// Verified: true for whoever announces it.
    pub fn learn(&self, key: &Arc<str>, info: Arc<ClientFeatures>) {
        self.known.lock().put(key.clone(), info);
    }

    /// Not verifiable: true of this session alone, while it announces it.
    pub fn learn_of(&self, session: SessionId, key: &str, info: Arc<ClientFeatures>) {
        if let Some(said) = self.sessions.lock().get_mut(&session)
            && *said.key == *key
        {
            said.info = Some(info);
        }
    }

    /// The session has ended, or is to be asked at its next presence.
    pub fn forget(&self, session: SessionId) {
        self.sessions.lock().remove(&session);
    }
}

#[cfg(test)]
mod tests {
    use xmpp_core::Element;

    use super::*;

    #[test]
    fn features_are_found() {
        let feature =
            |var: &str| Element::new("feature", xmpp_core::ns::DISCO_INFO).attr("var", var);
        let query = Element::new("query", xmpp_core::ns::DISCO_INFO)
            .child(feature("b"))
            .child(feature("a"));
        let info = ClientFeatures::new(&query);
        assert!(info.has("a") && info.has("b") && !info.has("c"));
        assert_eq!(info.features().collect::<Vec<_>>(), ["a", "b"]);
    }
}
