//! A bounded cache of verified entity capabilities (XEP-0115, XEP-0390), shared by all sessions
//! that announce the same hash. `caps/mod.rs` fills it, and [`Capabilities::session_features`]
//! reads it.

use std::num::NonZeroUsize;
use std::sync::Arc;

use ahash::{HashMap, RandomState};
use cluster::SessionId;
use lru::LruCache;
use meerkat_router::hooks::ClientFeatures;
use meerkat_router::session::Session;
use parking_lot::Mutex;

/// Size limit for a cached disco#info result. Current clients send about 3,000 bytes.
pub const INFO_MAX_BYTES: usize = 16 * 1024;

/// The capabilities cache. Both locks are synchronous, and are held for one lookup only.
pub struct Capabilities {
    /// Verified capabilities, keyed by hash function name and hash value.
    known: Mutex<LruCache<Arc<str>, Arc<ClientFeatures>, RandomState>>,
    /// The latest announcement of each session on this node.
    sessions: Mutex<HashMap<SessionId, SessionCaps>>,
}

struct SessionCaps {
    key: Arc<str>,
    /// The features, once known. The session keeps them even if the cache evicts them.
    info: Option<Arc<ClientFeatures>>,
}

/// Whether announced capabilities need a disco#info query.
#[derive(Debug, PartialEq, Eq)]
pub enum CapsStatus {
    /// No query is needed: the hash is known, or this session has announced it before.
    Known,
    /// The hash has not been verified yet.
    Unverified,
}

impl Capabilities {
    /// Creates a cache for `capacity` hashes. Connected sessions keep theirs beyond that limit.
    pub fn new(capacity: usize) -> Capabilities {
        let capacity = NonZeroUsize::new(capacity).unwrap_or(NonZeroUsize::MIN);
        Capabilities {
            known: Mutex::new(LruCache::with_hasher(capacity, RandomState::new())),
            sessions: Mutex::default(),
        }
    }

    /// Returns the features of the session's client, or `None` if they are not known yet.
    pub fn session_features(&self, session: SessionId) -> Option<Arc<ClientFeatures>> {
        let mut sessions = self.sessions.lock();
        let session_caps = sessions.get_mut(&session)?;
        if session_caps.info.is_none() {
            session_caps.info = self.find(&session_caps.key);
        }
        session_caps.info.clone()
    }

    /// Returns the maximum number of cached hashes.
    pub fn capacity(&self) -> usize {
        self.known.lock().cap().get()
    }

    pub fn find(&self, key: &str) -> Option<Arc<ClientFeatures>> {
        self.known.lock().get(key).cloned()
    }

    /// Records the hash that a session announces.
    pub fn record_announcement(&self, session: &Session, key: &Arc<str>) -> CapsStatus {
        let mut sessions = self.sessions.lock();
        if sessions
            .get(&session.id)
            .is_some_and(|session_caps| session_caps.key == *key)
            || session.ended().is_some()
        {
            return CapsStatus::Known;
        }
        let info = self.find(key);
        let status = if info.is_some() {
            CapsStatus::Known
        } else {
            CapsStatus::Unverified
        };
        sessions.insert(
            session.id,
            SessionCaps {
                key: key.clone(),
                info,
            },
        );
        status
    }

    /// Caches verified features, which apply to every entity that announces `key`.
    pub fn insert_verified(&self, key: &Arc<str>, info: Arc<ClientFeatures>) {
        self.known.lock().put(key.clone(), info);
    }

    /// Records unverifiable features. They apply only to this session, and only while it announces
    /// `key`.
    pub fn insert_for_session(&self, session: SessionId, key: &str, info: Arc<ClientFeatures>) {
        if let Some(session_caps) = self.sessions.lock().get_mut(&session)
            && *session_caps.key == *key
        {
            session_caps.info = Some(info);
        }
    }

    /// Removes the session's entry, because it has ended or must be queried at its next presence.
    pub fn remove_session(&self, session: SessionId) {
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
