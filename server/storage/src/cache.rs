//! A cache shared by all nodes.
//!
//! At any moment the cache may be unavailable, slow, flushed, replaced or restored from an old
//! copy. Its users must keep their entries consistent despite that (`account_cache/shared/mod.rs`
//! in the router, `admission/shared.rs` in the transport). Losing the cache loses no data.

use std::time::Duration;

use bytes::Bytes;
use meerkat_base::future::Fut;
use meerkat_base::string_enum;

/// The future of a cache operation.
pub type CacheFut<'a, T> = Fut<'a, Result<T, CacheError>>;

/// The reason why a cache operation failed or was not confirmed in time.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CacheError {
    /// There is no connection, or requests are briefly suspended after a timeout.
    #[error("the cache is unavailable")]
    Unavailable,
    /// The request timed out. It may still be executed at any later time.
    #[error("the cache did not answer in time")]
    Timeout,
    /// The cache returned an error, or the connection broke.
    #[error("the cache failed: {0}")]
    Failed(String),
}

/// The identity of a cache instance. It changes whenever the contents may have changed without a
/// request, for example after a restart or a failover.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CacheIdentity(pub u64);

/// A random number that identifies a version of a value, a change in progress, or an epoch. Tokens
/// are never reused.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Token(pub u64);

/// The result of a cache lookup.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Lookup {
    /// The cached version is the one that the caller already has.
    Unchanged,
    /// The cached value and its version.
    Value(Token, Bytes),
    /// A cache miss. The caller may now read the value from its source and store it with this
    /// token.
    Absent(Token),
    /// A change is in progress. The caller must read the value from its source and must not store
    /// it.
    Changing,
}

/// An operation on the failed-login counter of one member of a group. The group is a source address
/// whose members are accounts, or an account whose members are source addresses.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Attempt {
    /// Reads the counts without changing them.
    Check,
    /// Records a failure of the member.
    Failed,
    /// Clears the failures of the member.
    Succeeded,
}

/// The key and the parameters of a failed-login counter.
#[derive(Debug, Clone)]
pub struct FailureCounter {
    /// The key of the group.
    pub group: String,
    /// The key of the member within the group.
    pub member: String,
    /// The time window in which failures count.
    pub window: Duration,
    /// The maximum number of one member's failures that count towards the group.
    pub share: u64,
}

/// The numbers of failures within the time window.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct FailureCounts {
    /// The failures of the member.
    pub member: u64,
    /// The part of the member's failures that counts towards the group.
    pub share: u64,
    /// The failures that count towards the group, summed over all members.
    pub group: u64,
}

/// A shared cache. Operations complete within the cache's timeout.
///
/// An operation that takes an [`CacheIdentity`] fails with [`CacheError::Unavailable`] if the
/// connected cache has a different one.
pub trait Cache: Send + Sync {
    /// Returns the identity of the connected cache, or `None` if it is not responding.
    fn identity(&self) -> Option<CacheIdentity>;

    /// Looks up a key. A value stored in a different `epoch` counts as absent. `known` is the
    /// version that the caller already has.
    fn lookup<'a>(
        &'a self,
        of: CacheIdentity,
        epoch: Token,
        key: &'a str,
        known: Option<Token>,
    ) -> CacheFut<'a, Lookup>;
    /// Stores a value, unless the key has changed since `Look::Absent` returned `token`. If `value`
    /// is `None`, the value is too large and only its version is stored.
    fn put<'a>(
        &'a self,
        of: CacheIdentity,
        epoch: Token,
        key: &'a str,
        token: Token,
        value: Option<Bytes>,
        lifetime: Duration,
    ) -> CacheFut<'a, ()>;
    /// Starts a change: deletes the value, and stores none under the key until `end_change` is
    /// called or `lifetime` has passed.
    fn begin_change<'a>(
        &'a self,
        of: CacheIdentity,
        key: &'a str,
        change: Token,
        lifetime: Duration,
    ) -> CacheFut<'a, ()>;
    /// Finishes a change: deletes the value, and rejects later puts of values that were read
    /// before.
    fn end_change<'a>(&'a self, of: CacheIdentity, key: &'a str, change: Token)
    -> CacheFut<'a, ()>;
    /// Deletes all values. The timeout does not apply.
    fn clear<'a>(&'a self, of: CacheIdentity) -> CacheFut<'a, ()>;

    /// Applies `attempt` to a failed-login counter and returns the counts.
    fn failures<'a>(
        &'a self,
        of: &'a FailureCounter,
        attempt: Attempt,
    ) -> CacheFut<'a, FailureCounts>;
}

string_enum! {
    /// The type of a cache operation, as a metric label.
    pub enum CacheAction {
        Look = "look",
        Put = "put",
        Begin = "begin",
        End = "end",
        Clear = "clear",
        Failures = "failures",
    }
}

string_enum! {
    /// The outcome of a cache operation, as a metric label.
    pub enum CacheOutcome {
        /// The value was cached: either it was returned, or the caller's version is current.
        Hit = "hit",
        Miss = "miss",
        Done = "done",
        Away = "away",
        Slow = "slow",
        Error = "error",
    }
}

/// An observer of cache operations, for metrics.
pub trait CacheObserver: crate::StoreObserver {
    /// Records one operation and its outcome.
    fn record(&self, action: CacheAction, outcome: CacheOutcome);
}

impl CacheObserver for crate::NoopObserver {
    fn record(&self, _: CacheAction, _: CacheOutcome) {}
}

impl CacheOutcome {
    /// Classifies a result. Every success maps to `Done`.
    pub fn of<T>(result: &Result<T, CacheError>) -> CacheOutcome {
        match result {
            Ok(_) => CacheOutcome::Done,
            Err(CacheError::Unavailable) => CacheOutcome::Away,
            Err(CacheError::Timeout) => CacheOutcome::Slow,
            Err(CacheError::Failed(_)) => CacheOutcome::Error,
        }
    }
}
