//! Detects the periods in which this node may have been declared down without knowing it: while it
//! was partitioned, and while its process was stopped.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, AtomicU64, Ordering};
use std::time::Duration;

use meerkat_base::task::{NextStep, StepResult};
use meerkat_base::time::Millis;

use crate::Router;

pub(crate) const CHECK_INTERVAL: Duration = Duration::from_millis(200);
/// The interval while the node has no peers, so that an idle server stays idle.
const ALONE_INTERVAL: Duration = Duration::from_secs(5);
/// A process whose check is this late counts as having been stopped.
const STALL_MILLIS: Millis = 2_000;
/// The consecutive checks without a leader that count as a partition. An election takes fewer.
const CHECKS_WITHOUT_LEADER: u32 = 7;

/// The record of this node's contact with its cluster.
pub(super) struct ClusterContact {
    /// Increases during and after each break in the contact.
    generation: AtomicU32,
    /// The time by which the next check is due. After a stall, a client's input can be read before
    /// that check runs.
    valid_until: AtomicU64,
    /// The number of consecutive checks that found no leader.
    without_leader: AtomicU32,
}

impl Default for ClusterContact {
    fn default() -> ClusterContact {
        ClusterContact {
            generation: AtomicU32::new(0),
            valid_until: AtomicU64::new(Millis::MAX),
            without_leader: AtomicU32::new(0),
        }
    }
}

impl ClusterContact {
    pub(super) fn generation(&self) -> u32 {
        self.generation.load(Ordering::Acquire)
    }

    /// Returns whether there has been no break since `generation`.
    #[inline]
    pub(super) fn is_unbroken(&self, generation: u32, now: Millis) -> bool {
        now <= self.valid_until.load(Ordering::Acquire) && generation == self.generation()
    }

    pub(super) fn is_partitioned(&self) -> bool {
        self.without_leader.load(Ordering::Relaxed) >= CHECKS_WITHOUT_LEADER
    }

    pub(super) fn record_break(&self) {
        self.generation.fetch_add(1, Ordering::AcqRel);
    }
}

/// Checks the contact. A standalone server has none to lose.
pub(crate) async fn check_contact(router: Arc<Router>) -> StepResult {
    let (contact, now) = (&router.access.contact, router.now());
    let has_stalled = now > contact.valid_until.load(Ordering::Acquire);
    let was_partitioned = contact.is_partitioned();
    if router.cluster.hears_leader() {
        if contact.without_leader.swap(0, Ordering::Relaxed) > 0 {
            router.jobs().retry_failed();
        }
    } else if !was_partitioned {
        contact.without_leader.fetch_add(1, Ordering::Relaxed);
    }
    if has_stalled || was_partitioned || contact.is_partitioned() {
        contact.record_break();
    }
    let (valid_until, next) = if router.peers().is_alone() {
        (Millis::MAX, NextStep::After(ALONE_INTERVAL))
    } else {
        (now + STALL_MILLIS, NextStep::Regular)
    };
    contact.valid_until.store(valid_until, Ordering::Release);
    Ok(next)
}
