//! The cached decisions on `room_join`. A client joins its rooms one after the other at each login,
//! and would otherwise wait for the service each time.

use std::time::Duration;

use meerkat_base::size_limited_lru::SizeLimitedLru;
use parking_lot::Mutex;
use sha2::{Digest, Sha256};
use tokio::time::Instant;
use xmpp_core::StanzaError;

use super::{Requester, RoomJoin};

/// The size of each of the two caches, which is enough for about 50,000 decisions.
const CACHE_BYTES: usize = 16 << 20;

type Key = [u8; 32];
type Decisions = Mutex<SizeLimitedLru<Key, CachedDecision, CACHE_BYTES>>;

/// Two caches, so that external requesters cannot evict the decisions for local accounts.
#[derive(Default)]
pub struct JoinCache {
    local: Decisions,
    external: Decisions,
}

#[derive(Clone)]
struct CachedDecision {
    outcome: Result<(), StanzaError>,
    expires: Instant,
}

impl JoinCache {
    pub fn get(&self, requester: &Requester, join: &RoomJoin) -> Option<Result<(), StanzaError>> {
        let key = key(requester, join);
        let cached = self.decisions(requester).lock().get(&key)?;
        (Instant::now() < cached.expires).then_some(cached.outcome)
    }

    pub fn put(
        &self,
        requester: &Requester,
        join: &RoomJoin,
        outcome: Result<(), StanzaError>,
        lifetime: Duration,
    ) {
        let reason = outcome.as_ref().err().and_then(|it| it.text.as_deref());
        let bytes = size_of::<CachedDecision>() + reason.map_or(0, str::len);
        let (key, expires) = (key(requester, join), Instant::now() + lifetime);
        let cached = CachedDecision { outcome, expires };
        self.decisions(requester).lock().put(key, cached, bytes);
    }

    fn decisions(&self, requester: &Requester) -> &Decisions {
        if requester.is_external() {
            &self.external
        } else {
            &self.local
        }
    }
}

/// Hashes the account, the room and the password, so that keys have one size and hold no password.
fn key(requester: &Requester, join: &RoomJoin) -> Key {
    let mut hash = Sha256::new();
    if let Requester::Account(_, Some(number)) = requester {
        hash.update(number.0.to_be_bytes());
    }
    let names = [join.from.bare_str(), join.room.as_str()];
    for part in names.into_iter().chain(join.password) {
        // XML cannot contain the separator.
        hash.update([0]);
        hash.update(part);
    }
    hash.finalize().into()
}
