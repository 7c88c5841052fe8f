//! Wall-clock time. In scenario tests it follows Tokio's paused clock.

use std::time::{SystemTime, UNIX_EPOCH};

use tokio::time::Instant;

/// Milliseconds since 1970-01-01T00:00:00Z.
pub type Millis = u64;

/// One day in milliseconds.
pub const DAY: Millis = 24 * 60 * 60 * 1000;

/// A source of wall-clock time.
#[derive(Debug, Clone, Copy)]
pub enum Clock {
    /// The operating system's clock.
    System,
    /// A clock that advances with Tokio's clock, which tests can pause.
    Runtime {
        /// The instant at which the clock was created.
        start: Instant,
        /// The wall-clock time at `start`.
        at: Millis,
    },
}

impl Clock {
    /// Returns the current time.
    pub fn now(&self) -> Millis {
        match self {
            Clock::System => since_epoch(),
            Clock::Runtime { start, at } => at + start.elapsed().as_millis() as u64,
        }
    }

    /// Creates a clock that starts at the system time and advances with Tokio's clock.
    pub fn runtime() -> Clock {
        Clock::Runtime {
            start: Instant::now(),
            at: since_epoch(),
        }
    }
}

fn since_epoch() -> Millis {
    SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .map(|d| d.as_millis() as u64)
        .unwrap_or(0)
}
