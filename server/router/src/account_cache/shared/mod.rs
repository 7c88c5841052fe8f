//! The account cache that nodes share, and the protocol that keeps it from serving stale data.
//!
//! A reader first queries the cache with the version that it holds locally. On a miss the cache
//! returns a version; the reader loads the account from the database and puts it *with that
//! version*. A change has three steps: **begin** (deletes the value and blocks caching until the
//! end), the commit, and **end** (deletes the value and invalidates all earlier versions). Only
//! then is the change announced. The possible races and failures are:
//!
//! | Race or failure | Outcome |
//! |---|---|
//! | read old, commit, end, put old | the put has an invalid version |
//! | read old, put old, commit, end | the end deletes the value |
//! | look (old, not committed), commit, end, use | the lookup preceded the announcement |
//! | the changing node dies after begin | nothing is cached until the open change expires |
//! | the cache is flushed at any time | all versions are missing, and therefore invalid |
//! | a command arrives after its timeout | a put is tied to its version; begin and end only delete |
//! | the commit gets no reply, and may apply late | begin is repeated, and nothing is cached until the commit can no longer apply |
//! | begin cannot be delivered | the cache is disabled before the commit (`CacheSwitch::hold`) |
//! | end cannot be delivered | the cache is disabled before the announcement (`CacheSwitch::hold`) |
//! | the cache recovers from that | it is cleared, and a new epoch starts |
//! | the cache restarts from an old snapshot, or fails over | its identity differs, so it is not used |
//! | the switch cannot be read from the database | the cache is not used |

use std::sync::Arc;
use std::time::Duration;

use aws_lc_rs::hmac;
use futures_util::future::join_all;
use meerkat_base::task::Task;
use meerkat_storage::cache::{Lookup, Token};
use meerkat_storage::{Cache, Store};
use tokio::sync::Semaphore;
use tokio::time::Instant;
use xmpp_core::BareJid;

use super::cache_switch::{CacheSwitch, Epoch, SwitchedOff};
use super::{AccountInfo, record};

/// How long a change retries a slow cache before it disables the cache on all nodes.
const RETRY_TIMEOUT: Duration = Duration::from_millis(250);
/// Delay between attempts to reach the cache or the database.
const PAUSE: Duration = Duration::from_millis(10);
/// Minimum time for which an account is not cached after an unfinished change: the changing node
/// died, or the commit got no reply.
const BEGUN_LIFETIME: Duration = Duration::from_mins(1);
/// Delay between attempts to repeat the begin of a change whose commit got no reply.
const RETRY: Duration = Duration::from_millis(500);
/// Maximum number of unanswered changes whose repeated begin has not reached the cache yet.
const MAX_UNANSWERED: usize = 1_000;
/// How long an entry may outlive its nominal lifetime because its put was delayed.
const SLACK: Duration = Duration::from_secs(30);

/// This node's client of the shared account cache.
pub struct SharedAccounts {
    cache: Arc<dyn Cache>,
    switch: Arc<CacheSwitch>,
    /// The HMAC key with which JIDs are hashed into cache keys.
    key: hmac::Key,
    lifetime: Duration,
    /// Lifetime of an open change. By then the database has aborted any hung statement, and any
    /// transaction whose client has disconnected.
    begun_lifetime: Duration,
    max_record_bytes: usize,
    unanswered: Arc<Semaphore>,
}

/// The version of an account in the shared cache, as held by a node.
#[derive(Debug, Clone, Copy)]
pub struct Stamp {
    epoch: Epoch,
    version: Token,
}

/// The result of a lookup in the shared cache.
pub enum SharedLookup {
    /// The caller's version is current.
    Unchanged,
    /// A hit: the account (`None` if it does not exist) and its version.
    Hit(Option<AccountInfo>, Stamp),
    /// A miss. The caller may read the database and put the result with this stamp.
    Miss(Stamp),
    /// The caller must read the database, and must not cache the result.
    Bypass,
}

/// A change that has been begun but not ended.
pub struct OpenChange {
    change: Token,
    keys: Vec<String>,
    /// Set if the begin did not reach the cache, so that the cache was disabled instead.
    hold: Option<SwitchedOff>,
}

impl SharedAccounts {
    /// Creates the client, and spawns the task that polls the cache switch.
    ///
    /// `secret` is the key for hashing JIDs, `lifetime` the lifetime of entries, and
    /// `statement_limit` the database's statement timeout. Records larger than `largest_bytes` are
    /// not stored.
    pub fn new(
        store: Arc<dyn Store>,
        cache: Arc<dyn Cache>,
        secret: &[u8],
        lifetime: Duration,
        statement_limit: Duration,
        largest_bytes: usize,
    ) -> Arc<SharedAccounts> {
        let switch = CacheSwitch::start(store, cache.clone());
        let key = hmac::Key::new(hmac::HMAC_SHA256, secret);
        let begun_lifetime = BEGUN_LIFETIME.max(statement_limit * 2);
        let unanswered = Arc::new(Semaphore::new(MAX_UNANSWERED));
        Arc::new(SharedAccounts {
            cache,
            switch,
            key,
            lifetime,
            begun_lifetime,
            max_record_bytes: largest_bytes,
            unanswered,
        })
    }

    /// Returns whether the cache is currently in use.
    pub fn is_used(&self) -> bool {
        self.switch
            .epoch()
            .is_some_and(|epoch| self.cache.identity() == Some(epoch.identity))
    }

    /// Looks up an account. `known` is the version that the caller has cached locally.
    pub async fn lookup(&self, jid: &BareJid, known: Option<Stamp>) -> SharedLookup {
        let Some(epoch) = self.switch.epoch() else {
            return SharedLookup::Bypass;
        };
        let known = known
            .filter(|known| known.epoch == epoch)
            .map(|known| known.version);
        let looked = self
            .cache
            .lookup(epoch.identity, epoch.token, &self.key(jid), known)
            .await;
        // The result is valid only within its epoch.
        if self.switch.epoch() != Some(epoch) {
            return SharedLookup::Bypass;
        }
        match looked {
            Ok(Lookup::Unchanged) => SharedLookup::Unchanged,
            Ok(Lookup::Value(version, record)) => match record::read(jid, &record) {
                Some(info) => SharedLookup::Hit(info, Stamp { epoch, version }),
                None => SharedLookup::Bypass,
            },
            Ok(Lookup::Absent(version)) => SharedLookup::Miss(Stamp { epoch, version }),
            Ok(Lookup::Changing) | Err(_) => SharedLookup::Bypass,
        }
    }

    /// Caches an account that was read from the database after `SharedLookup::Miss` returned
    /// `stamp`.
    pub async fn put(&self, jid: &BareJid, info: Option<&AccountInfo>, stamp: Stamp) {
        let Stamp { epoch, version } = stamp;
        let record =
            Some(record::write(jid, info)).filter(|record| record.len() <= self.max_record_bytes);
        let key = self.key(jid);
        let put = self.cache.put(
            epoch.identity,
            epoch.token,
            &key,
            version,
            record,
            self.lifetime,
        );
        // A failed put only causes another database read.
        let _ = put.await;
    }

    /// Begins a change of these accounts. Call it before the commit.
    pub async fn begin(&self, accounts: &[BareJid]) -> OpenChange {
        let keys: Vec<String> = accounts.iter().map(|jid| self.key(jid)).collect();
        let change = Token(rand::random());
        let mut begun = OpenChange {
            change,
            keys,
            hold: None,
        };
        // While this node holds the cache disabled, the cache need not be notified.
        if self.switch.holds().await || !with_retries(|| self.send_begin(&begun)).await {
            // If the database is unreachable, the change itself will fail too.
            begun.hold = self.switch.hold().await.ok();
        }
        begun
    }

    /// Ends a change that was or may have been committed. Call it before the change is announced.
    /// `more` lists further accounts that the commit turned out to change.
    pub async fn end(&self, mut begun: OpenChange, more: &[BareJid]) {
        if let Some(hold) = begun.hold
            && self.switch.still_holds(hold).await
        {
            return;
        }
        begun.keys.extend(more.iter().map(|jid| self.key(jid)));
        begun.keys.sort_unstable();
        begun.keys.dedup();
        if begun.keys.is_empty() {
            return;
        }
        let give_up = Instant::now() + self.lifetime + SLACK;
        if with_retries(|| self.send_end(&begun)).await {
            return;
        }
        while !self.send_end(&begun).await && self.switch.hold().await.is_err() {
            if Instant::now() > give_up {
                tracing::error!(
                    "cache invalidation timed out: Redis and the database are unreachable"
                );
                return;
            }
            tokio::time::sleep(PAUSE).await;
        }
    }

    /// Handles a change whose commit got no reply and may still apply. Its accounts must not be
    /// cached until that is no longer possible. The write may have outlasted the open change, so
    /// the begin is repeated. The cache stays disabled until that succeeds.
    pub fn unanswered(self: &Arc<Self>, begun: OpenChange) {
        let Ok(place) = self.unanswered.clone().try_acquire_owned() else {
            tracing::error!(
                "too many unanswered account changes: the shared cache may be temporarily stale"
            );
            return;
        };
        let this = self.clone();
        Task::isolated("cache invalidation").spawn(async move {
            let _place = place;
            let give_up = Instant::now() + this.begun_lifetime;
            while !with_retries(|| this.send_begin(&begun)).await && Instant::now() < give_up {
                let _ = this.switch.hold().await;
                tokio::time::sleep(RETRY).await;
            }
        });
    }

    async fn send_begin(&self, begun: &OpenChange) -> bool {
        let Some(identity) = self.cache.identity() else {
            return false;
        };
        let begin = async |key: &String| {
            self.cache
                .begin_change(identity, key, begun.change, self.begun_lifetime)
                .await
                .is_ok()
        };
        all(begun.keys.iter().map(begin)).await
    }

    /// Sends the end to the cache, and verifies that no other cache is the enabled one.
    async fn send_end(&self, begun: &OpenChange) -> bool {
        let Some(identity) = self.cache.identity() else {
            return false;
        };
        let end = async |key: &String| {
            self.cache
                .end_change(identity, key, begun.change)
                .await
                .is_ok()
        };
        if !all(begun.keys.iter().map(end)).await {
            return false;
        }
        match self.switch.epoch() {
            Some(epoch) => epoch.identity == identity,
            None => match self.switch.epoch_now().await {
                Ok(Some(epoch)) => epoch.identity == identity,
                // The cache is disabled, so any later put was read after the commit.
                Ok(None) => true,
                Err(_) => false,
            },
        }
    }

    fn key(&self, jid: &BareJid) -> String {
        let tag = hmac::sign(&self.key, jid.as_str().as_bytes());
        hex::encode(&tag.as_ref()[..16])
    }
}

/// Runs the futures concurrently, and returns whether all of them yielded `true`.
async fn all(asked: impl Iterator<Item = impl Future<Output = bool>>) -> bool {
    join_all(asked).await.into_iter().all(|is| is)
}

/// Retries an idempotent command for up to `RETRY_TIMEOUT`. Returns whether it succeeded.
async fn with_retries<F: Future<Output = bool>>(say: impl Fn() -> F) -> bool {
    let began = Instant::now();
    while !say().await {
        if began.elapsed() > RETRY_TIMEOUT {
            return false;
        }
        tokio::time::sleep(PAUSE).await;
    }
    true
}

#[cfg(test)]
mod tests;
