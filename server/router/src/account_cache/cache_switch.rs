//! The cluster-wide switch that enables the shared account cache. Nodes agree on its state through
//! the database, which all of them must reach anyway.
//!
//! The stored value is either `on` (with an epoch and the cache's identity) or `off`. It is changed
//! only by compare-and-swap, so concurrent changes cannot overwrite each other.
//!
//! ```text
//!              a node failed to invalidate an entry,
//!              or the cache's identity changed
//!     ON  ------------------------------------------------>  OFF --.
//!   (epoch) <---------------------------------------------         | renewed by a node that
//!              not renewed for QUIET; the cache is cleared <-------' still cannot reach the cache
//!              first, and a new epoch starts
//! ```
//!
//! * Each node reads the value every `POLL`, and uses the cache only within `TRUST` of the start of
//!   a read that returned `on`.
//! * Therefore no node uses the cache `SETTLE` after the value was set to `off`.
//! * The node that set it to `off` can rely on that state for `HOLD` from the start of its write,
//!   because other nodes wait for `QUIET` from when they first read it.
//! * Two `on` states are always separated by an `off` state that lasts longer than `TRUST`, so an
//!   epoch read within `TRUST` is the only one that any node can be using.
//!
//! The nodes' clocks only need to run at roughly the same rate.
//!
//! Under Sentinel, the identity is the primary's run ID and its replication ID, which changes at
//! every promotion. While nodes are connected to different primaries, at most one identity is `on`,
//! and a node that is connected to the other sets `off` before it commits a change. Correctness
//! thus does not depend on how soon a node learns of a failover.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use meerkat_base::task::{JobRunner, NextStep, StepResult};
use meerkat_storage::cache::{CacheError, CacheIdentity, Token};
use meerkat_storage::{Cache, Store, StoreError, Write};
use parking_lot::Mutex;
use tokio::time::Instant;

const POLL: Duration = Duration::from_millis(100);
const TRUST: Duration = Duration::from_millis(400);
const SETTLE: Duration = Duration::from_millis(500);
const HOLD: Duration = Duration::from_secs(2);
const RENEW: Duration = Duration::from_millis(500);
const QUIET: Duration = Duration::from_secs(3);

const COLLECTION: &str = "cache";
const KEY: &str = "agreement";

pub struct CacheSwitch {
    store: Arc<dyn Store>,
    cache: Arc<dyn Cache>,
    seen: Mutex<Option<SwitchReading>>,
    /// This node's hold on the `off` state. Locked while the hold is acquired or renewed.
    held: tokio::sync::Mutex<Option<Held>>,
    jobs: JobRunner,
}

/// A period in which the cache is enabled, and the identity of that cache.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Epoch {
    pub token: Token,
    pub identity: CacheIdentity,
}

/// The result of the latest read of the switch.
#[derive(Debug, Clone)]
struct SwitchReading {
    raw: Option<Bytes>,
    state: SwitchState,
    /// When the read started.
    at: Instant,
    /// When this exact value was first read.
    since: Instant,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum SwitchState {
    On(Epoch),
    Off,
}

/// A hold: the switch has been off continuously since `from`, and stays off until `until`.
#[derive(Debug, Clone, Copy)]
struct Held {
    from: Instant,
    until: Instant,
    renewed: Instant,
}

/// Proof that no node uses the cache. Identifies the hold by its start time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SwitchedOff(Instant);

impl CacheSwitch {
    /// Creates the switch, which is polled and maintained until it is dropped.
    pub fn start(store: Arc<dyn Store>, cache: Arc<dyn Cache>) -> Arc<CacheSwitch> {
        let switch = Arc::new(CacheSwitch {
            store,
            cache,
            seen: Mutex::default(),
            held: tokio::sync::Mutex::default(),
            jobs: JobRunner::default(),
        });
        let job = switch
            .jobs
            .job("shared cache switch")
            .every(POLL)
            .at_start();
        job.spawn(&switch, CacheSwitch::poll);
        switch
    }

    /// Returns the current epoch, or `None` if the cache must not be used.
    pub fn epoch(&self) -> Option<Epoch> {
        match self.seen.lock().as_ref()? {
            SwitchReading {
                state: SwitchState::On(epoch),
                at,
                ..
            } if at.elapsed() < TRUST => Some(*epoch),
            _ => None,
        }
    }

    /// Reads the current epoch from the database.
    pub async fn epoch_now(&self) -> Result<Option<Epoch>, StoreError> {
        match self.read().await?.state {
            SwitchState::On(epoch) => Ok(Some(epoch)),
            SwitchState::Off => Ok(None),
        }
    }

    /// Disables the cache on all nodes for a while, and waits until that has taken effect. A change
    /// committed between this call and a successful `still_holds` cannot be hidden by a stale
    /// entry.
    pub async fn hold(&self) -> Result<SwitchedOff, StoreError> {
        let mut held = self.held.lock().await;
        let from = match *held {
            Some(held) if Instant::now() + RENEW < held.until => held.from,
            _ => self.renew(&mut held).await?.from,
        };
        drop(held);
        tokio::time::sleep_until(from + SETTLE).await;
        Ok(SwitchedOff(from))
    }

    /// Returns whether this node has a hold that `hold` would not need to renew.
    pub async fn holds(&self) -> bool {
        let held = self.held.lock().await;
        held.is_some_and(|held| Instant::now() + RENEW < held.until)
    }

    pub async fn still_holds(&self, hold: SwitchedOff) -> bool {
        let held = self.held.lock().await;
        held.is_some_and(|held| held.from == hold.0 && Instant::now() < held.until)
    }

    async fn renew(&self, held: &mut Option<Held>) -> Result<Held, StoreError> {
        loop {
            let began = Instant::now();
            let seen = self.read().await?;
            if !self.swap(seen.raw, encode(SwitchState::Off)).await? {
                continue;
            }
            let done = Instant::now();
            // If the previous hold has lapsed, the switch may have been on in between.
            let before = held.filter(|held| done < held.until);
            let from = before.map_or(done, |held| held.from);
            let renewed = Held {
                from,
                until: began + HOLD,
                renewed: began,
            };
            *held = Some(renewed);
            return Ok(renewed);
        }
    }

    async fn poll(self: Arc<Self>) -> StepResult {
        let cache_error = self.poll_once().await.inspect_err(
            |error| tracing::debug!(%error, "failed to poll the shared cache switch"),
        )?;
        NextStep::Regular.despite(cache_error)
    }

    /// Returns the error of the cache, if it could not be cleared.
    async fn poll_once(&self) -> Result<Option<CacheError>, StoreError> {
        let seen = self.read().await?;
        let identity = self.cache.identity();
        match (seen.state, identity) {
            // The cache was restarted or replaced, so its contents cannot be trusted.
            (SwitchState::On(epoch), Some(identity)) if epoch.identity != identity => {
                tracing::info!("shared cache was restarted or replaced, disabling it");
                self.swap(seen.raw, encode(SwitchState::Off)).await?;
            }
            (SwitchState::On(_), _) => {}
            (SwitchState::Off, Some(identity))
                if seen.raw.is_some() && seen.since.elapsed() >= QUIET =>
            {
                if let Err(error) = self.cache.clear(identity).await {
                    tracing::debug!(%error, "failed to clear the shared cache");
                    return Ok(Some(error));
                }
                self.switch_on(seen.raw, identity).await?;
            }
            (SwitchState::Off, Some(_)) if seen.raw.is_some() => {}
            // No value is stored yet: this is the first node.
            (SwitchState::Off, Some(_)) => _ = self.swap(None, encode(SwitchState::Off)).await?,
            (SwitchState::Off, None) => self.extend_hold().await?,
        }
        Ok(None)
    }

    /// Renews this node's hold, if it has one, while the cache is unreachable.
    async fn extend_hold(&self) -> Result<(), StoreError> {
        let mut held = self.held.lock().await;
        match *held {
            Some(was) if Instant::now() < was.until && was.renewed.elapsed() >= RENEW => {
                self.renew(&mut held).await.map(drop)
            }
            _ => Ok(()),
        }
    }

    async fn switch_on(
        &self,
        raw: Option<Bytes>,
        identity: CacheIdentity,
    ) -> Result<(), StoreError> {
        let epoch = Epoch {
            token: Token(rand::random()),
            identity,
        };
        if self.swap(raw, encode(SwitchState::On(epoch))).await? {
            tracing::info!("shared cache enabled");
        }
        Ok(())
    }

    async fn read(&self) -> Result<SwitchReading, StoreError> {
        let at = Instant::now();
        let raw = self.store.shared_item(COLLECTION, KEY).await?;
        let since = Instant::now();
        let mut last = self.seen.lock();
        let since = last
            .as_ref()
            .filter(|last| last.raw == raw)
            .map_or(since, |last| last.since.min(since));
        let seen = SwitchReading {
            state: raw.as_deref().and_then(decode).unwrap_or(SwitchState::Off),
            raw,
            at,
            since,
        };
        // If two reads are concurrent, the one that started later is newer.
        if last.as_ref().is_none_or(|last| last.at <= at) {
            *last = Some(seen.clone());
        }
        Ok(seen)
    }

    /// Compares and swaps the stored value. Returns `false` if it was not `expected`.
    async fn swap(&self, expected: Option<Bytes>, value: Bytes) -> Result<bool, StoreError> {
        let collection = COLLECTION.to_owned();
        let key = KEY.to_owned();
        match self
            .store
            .write(Write::SwapSharedItem {
                collection,
                key,
                expected,
                value,
            })
            .await
        {
            Ok(_) => Ok(true),
            Err(StoreError::Conflict(_)) => Ok(false),
            Err(error) => Err(error),
        }
    }
}

/// Encodes the state as `on EPOCH IDENTITY` or `off NUMBER`. Every encoded value is unique.
fn encode(said: SwitchState) -> Bytes {
    let text = match said {
        SwitchState::On(epoch) => format!("on {:x} {:x}", epoch.token.0, epoch.identity.0),
        SwitchState::Off => format!("off {:x}", rand::random::<u64>()),
    };
    Bytes::from(text)
}

/// Decodes the state. An unknown state was written by a newer release, and is treated as off.
fn decode(raw: &[u8]) -> Option<SwitchState> {
    let text = std::str::from_utf8(raw).ok()?;
    let mut words = text.split(' ');
    let number =
        |words: &mut std::str::Split<'_, char>| u64::from_str_radix(words.next()?, 16).ok();
    match words.next()? {
        "on" => {
            let token = Token(number(&mut words)?);
            Some(SwitchState::On(Epoch {
                token,
                identity: CacheIdentity(number(&mut words)?),
            }))
        }
        _ => Some(SwitchState::Off),
    }
}
