//! Background jobs that one node runs for all nodes of a store.

pub mod expired_owners;
pub mod expiry_clock;
pub mod lease;
pub mod leased;

use std::time::Duration;

use meerkat_base::time::DAY;

/// The delay before the first run of a daily job, which keeps it out of the busy period after
/// startup.
pub const STARTUP_DELAY: Duration = Duration::from_mins(1);
/// The interval between runs of a daily job.
pub const DAILY_INTERVAL: Duration = Duration::from_millis(DAY);
/// The delay before a failed run is retried.
pub const RETRY_DELAY: Duration = Duration::from_mins(15);
