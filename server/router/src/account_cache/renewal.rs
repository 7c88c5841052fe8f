//! Decides whether a cached account may be used for longer than a minute.
//!
//! An invalidation is lost if its writer crashes, is partitioned, or is not a member of this
//! cluster. `peers/invalidation_audit.rs` regularly checks for all of these. An expired entry is
//! renewed, without a read, if every check since it was read has passed. A lost invalidation thus
//! has an effect for at most `LIFETIME`: `MAX_AUDIT_AGE` until renewals stop, and `EXTENSION` after
//! the last one.

use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::time::Instant;

/// The lifetime of an entry that is not renewed.
pub const LIFETIME: Duration = Duration::from_mins(1);
/// The interval between audits.
pub const AUDIT_INTERVAL: Duration = Duration::from_secs(10);
/// Entries are renewed only for this long after the start of an audit that passed.
const MAX_AUDIT_AGE: Duration = Duration::from_secs(25);
const EXTENSION: Duration = LIFETIME.saturating_sub(MAX_AUDIT_AGE);
/// An entry is read again after this many seconds. This limits the effect of changes that no audit
/// can see, such as an operator's own SQL.
const MAX_AGE_SECONDS: u32 = 3_600;
/// How long a write can still be committed after its caller has stopped waiting for it, plus the
/// time for the other nodes' audits to see it.
const SETTLING: Duration = Duration::from_mins(2);

/// Whole seconds since the cache was created: a quarter of the size of an `Instant`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Second(u32);

pub struct Renewal {
    created: Instant,
    /// A synchronous mutex. An entry takes it once per renewal.
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    /// The start of the last completed audit.
    audited: Option<Instant>,
    /// Entries read up to this time may have missed an invalidation.
    last_loss: Option<Second>,
    /// The number of this node's writes that may be committed without an invalidation.
    unsettled_writes: usize,
    /// The time until which an earlier such write may be committed.
    settled: Option<Second>,
    /// Data that was read up to this time is not exact (`exact.rs`).
    distrusted: Option<Instant>,
}

/// Stops renewals on all nodes while it exists, and for `SETTLING` afterwards.
pub struct UnsettledWrite(Arc<Renewal>);

impl Default for Renewal {
    fn default() -> Renewal {
        Renewal {
            created: Instant::now(),
            state: Mutex::default(),
        }
    }
}

impl Renewal {
    pub fn second(&self, time: Instant) -> Second {
        Second(time.duration_since(self.created).as_secs() as u32)
    }

    pub fn start_of(&self, second: Second) -> Instant {
        self.created + Duration::from_secs(second.0.into())
    }

    /// Returns the new expiry time of an entry that was read at `read`, if it may be renewed.
    pub fn extend(&self, read: Second, now: Instant) -> Option<Instant> {
        let state = self.state.lock();
        let is_current = state.is_audited(now)
            && state.unsettled_writes == 0
            && state.last_loss.max(state.settled) < Some(read)
            && self.second(now).0 - read.0 < MAX_AGE_SECONDS;
        is_current.then(|| now + EXTENSION)
    }

    /// Records the result of an audit that began at `begun`.
    pub fn record_audit(&self, begun: Instant, has_passed: bool) {
        let now = Instant::now();
        let mut state = self.state.lock();
        // After a gap, a writer may have settled again without this node having seen it unsettled.
        let has_gap = state.audited.is_some() && !state.is_audited(now);
        if !has_passed || has_gap {
            state.last_loss = Some(self.second(now));
        }
        state.audited = Some(begun);
    }

    /// Records that the entries read so far may have missed an invalidation.
    pub fn record_loss(&self) {
        self.state.lock().last_loss = Some(self.second(Instant::now()));
    }

    /// Records that writes up to this time may not be followed by their invalidations.
    pub fn distrust_until(&self, time: Instant) {
        let mut state = self.state.lock();
        state.distrusted = state.distrusted.max(Some(time));
    }

    /// Returns whether every commit since this time was made by a node of this cluster, which saw
    /// it end. Only audits can show that for a database that `is_shared`.
    pub fn is_trusted_since(&self, since: Instant, is_shared: bool) -> bool {
        let (state, now) = (self.state.lock(), Instant::now());
        (!is_shared || state.is_audited(now))
            && state.distrusted < Some(since)
            && state.unsettled_writes == 0
            && state.settled < Some(self.second(since))
            && now.duration_since(since).as_secs() < u64::from(MAX_AGE_SECONDS)
    }

    /// Records a write of this node whose outcome is not known when its invalidations are due.
    pub fn unsettled_write(self: &Arc<Self>) -> UnsettledWrite {
        self.state.lock().unsettled_writes += 1;
        UnsettledWrite(self.clone())
    }

    /// Returns whether each write of this node since this time has had its invalidations.
    pub fn is_settled_since(&self, since: Instant) -> bool {
        let state = self.state.lock();
        state.unsettled_writes == 0 && state.settled < Some(self.second(since))
    }
}

impl State {
    fn is_audited(&self, now: Instant) -> bool {
        self.audited
            .is_some_and(|audited| now < audited + MAX_AUDIT_AGE)
    }
}

impl Drop for UnsettledWrite {
    fn drop(&mut self) {
        let mut state = self.0.state.lock();
        state.unsettled_writes -= 1;
        state.settled = Some(self.0.second(Instant::now() + SETTLING));
    }
}
