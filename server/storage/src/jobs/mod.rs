//! Background jobs that one node runs for all nodes of a store.

pub mod expiry_clock;
pub mod lease;

use std::time::Duration;

use meerkat_base::time::DAY;

/// Behind a start others have more to do.
pub const AFTER_START: Duration = Duration::from_secs(60);
pub const EVERY: Duration = Duration::from_millis(DAY);
pub const AFTER_ERROR: Duration = Duration::from_secs(15 * 60);
