//! This node's state for remote domains: their streams, their rate limits, and their recent
//! connection history.

use std::num::NonZeroUsize;
use std::sync::Arc;
use std::time::Duration;

use ahash::HashMap;
use lru::LruCache;
use meerkat_base::rate_limit::token_bucket::{Rate, TokenBucket};
use meerkat_base::time::Millis;
use meerkat_router::federation::RecentMessages;
use parking_lot::Mutex;
use tokio::time::Instant;
use xmpp_core::Jid;

use super::handle::StreamHandle;

/// Maximum number of domains with current or recent streams, and of domains with a history.
const DOMAINS: usize = 65_536;
const HISTORIES: NonZeroUsize = NonZeroUsize::new(8_192).unwrap();
/// How long, and for how many domains, `s2s list` shows a failure after its route has ended.
const FAILURE_LISTED_FOR: Duration = Duration::from_hours(24);
const LISTED_FAILURES: usize = 1_000;
/// How long a broken stream can be resumed.
pub const RESUMABLE: Duration = Duration::from_mins(1);

pub struct RemoteDomains {
    live: Mutex<HashMap<Jid, RemoteDomain>>,
    histories: Mutex<LruCache<Jid, History>>,
}

struct RemoteDomain {
    streams: Vec<Arc<StreamHandle>>,
    /// The last broken stream that can be resumed.
    broken: Option<BrokenStream>,
    shared: DomainState,
}

struct BrokenStream {
    stream: Arc<StreamHandle>,
    since: Instant,
}

/// The state that all streams of a domain share.
#[derive(Clone)]
pub struct DomainState {
    pub bucket: Arc<Mutex<TokenBucket>>,
    pub recent: Arc<RecentMessages>,
}

#[derive(Default, Clone)]
pub struct History {
    pub reached: Option<Millis>,
    pub dialback_until: Option<Instant>,
    /// The error of the last outgoing attempt, if it failed, and the reason why the last incoming
    /// stream was refused.
    pub last_error: Option<String>,
    pub last_refusal: Option<String>,
    /// The time of the last outgoing attempt that failed.
    pub failed: Option<Instant>,
}

impl Default for RemoteDomains {
    fn default() -> RemoteDomains {
        RemoteDomains {
            live: Mutex::default(),
            histories: Mutex::new(LruCache::new(HISTORIES)),
        }
    }
}

impl RemoteDomains {
    /// Registers a stream. Returns `None` if it is incoming and the limit on streams or domains is
    /// reached.
    pub fn add(
        &self,
        theirs: &Jid,
        stream: &Arc<StreamHandle>,
        settings: &meerkat_config::S2s,
    ) -> Option<DomainState> {
        let mut live = self.live.lock();
        if stream.is_incoming && live.len() >= DOMAINS && !live.contains_key(theirs) {
            return None;
        }
        let domain = live.entry(theirs.clone()).or_insert_with(|| {
            let shared = DomainState {
                bucket: Arc::new(Mutex::new(TokenBucket::new(None))),
                recent: Arc::default(),
            };
            RemoteDomain {
                streams: Vec::new(),
                broken: None,
                shared,
            }
        });
        if !domain
            .streams
            .iter()
            .any(|other| Arc::ptr_eq(other, stream))
        {
            if stream.is_incoming
                && domain
                    .streams
                    .iter()
                    .filter(|other| other.is_incoming)
                    .count()
                    >= settings.streams as usize
            {
                return None;
            }
            domain.streams.push(stream.clone());
        }
        domain
            .shared
            .bucket
            .lock()
            .set_rate(settings.bytes_per_second.at_most().map(|per_second| Rate {
                per_second,
                burst: settings.burst_bytes,
            }));
        Some(domain.shared.clone())
    }

    pub fn remove(&self, theirs: &Jid, stream: &Arc<StreamHandle>, is_resumable: bool) {
        if let Some(domain) = self.live.lock().get_mut(theirs) {
            domain.streams.retain(|other| !Arc::ptr_eq(other, stream));
            if is_resumable {
                domain.broken = Some(BrokenStream {
                    stream: stream.clone(),
                    since: Instant::now(),
                });
            }
        }
    }

    /// Returns the stream with this resumption id, and invalidates the id. The stream may have
    /// broken without this side noticing.
    pub fn take_resumable(&self, theirs: &Jid, id: &str) -> Option<Arc<StreamHandle>> {
        let mut live = self.live.lock();
        let domain = live.get_mut(theirs)?;
        let broken = domain
            .broken
            .iter()
            .filter(|broken| broken.since.elapsed() < RESUMABLE)
            .map(|broken| &broken.stream);
        let mut streams = domain.streams.iter().chain(broken);
        streams
            .find(|stream| {
                stream
                    .state
                    .lock()
                    .resume_id
                    .take_if(|own| own == id)
                    .is_some()
            })
            .cloned()
    }

    /// Returns the domains whose last outgoing attempt has failed recently, with their histories.
    pub fn recent_failures(&self) -> Vec<(Jid, History)> {
        let is_recent = |failed: Instant| failed.elapsed() < FAILURE_LISTED_FOR;
        let histories = self.histories.lock();
        histories
            .iter()
            .filter(|(_, history)| {
                history.last_error.is_some() && history.failed.is_some_and(is_recent)
            })
            .take(LISTED_FAILURES)
            .map(|(theirs, history)| (theirs.clone(), history.clone()))
            .collect()
    }

    pub fn streams_of(&self, theirs: &Jid) -> Vec<Arc<StreamHandle>> {
        self.live
            .lock()
            .get(theirs)
            .map_or_default(|domain| domain.streams.clone())
    }

    /// Returns all streams. A stream that serves several domains is listed once for each.
    pub fn streams(&self) -> Vec<(Jid, Arc<StreamHandle>)> {
        let live = self.live.lock();
        live.iter()
            .flat_map(|(theirs, domain)| {
                domain
                    .streams
                    .iter()
                    .map(|stream| (theirs.clone(), stream.clone()))
            })
            .collect()
    }

    pub fn history<T>(&self, theirs: &Jid, with: impl FnOnce(&mut History) -> T) -> T {
        with(
            self.histories
                .lock()
                .get_or_insert_mut_ref(theirs, History::default),
        )
    }

    /// Removes the domains that have no stream, and have sent no message since the last call.
    pub fn forget_idle(&self) {
        self.live.lock().retain(|_, domain| {
            domain
                .broken
                .take_if(|broken| broken.since.elapsed() >= RESUMABLE);
            !domain.shared.recent.forget_if_idle()
                || !domain.streams.is_empty()
                || domain.broken.is_some()
        });
    }
}
