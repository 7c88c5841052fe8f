//! The circuit breaker, which keeps a failing filter service from delaying every message.
//!
//! ```text
//!  closed --- five consecutive failures ---> open: one message at a time probes the service
//!     ^----------------- any success ----------'
//! ```

use std::time::Duration;

use tokio::time::Instant;

const FAILURES_TO_OPEN: u32 = 5;
/// The time between a failure and the next probe.
const PROBE_INTERVAL: Duration = Duration::from_secs(1);

#[derive(Default)]
pub struct CircuitBreaker {
    consecutive_failures: u32,
    /// `None` while the breaker is closed.
    next_probe: Option<Instant>,
}

impl CircuitBreaker {
    /// Returns whether a request that ends by `deadline` may be sent. A probe whose outcome is
    /// never recorded does not block later ones.
    pub fn admit(&mut self, now: Instant, deadline: Instant) -> bool {
        match &mut self.next_probe {
            None => true,
            Some(next_probe) if now < *next_probe => false,
            Some(next_probe) => {
                *next_probe = deadline + PROBE_INTERVAL;
                true
            }
        }
    }

    pub fn record_success(&mut self) {
        *self = CircuitBreaker::default();
    }

    pub fn record_failure(&mut self, now: Instant) {
        self.consecutive_failures = self.consecutive_failures.saturating_add(1);
        if self.consecutive_failures >= FAILURES_TO_OPEN {
            self.next_probe = Some(now + PROBE_INTERVAL);
        }
    }

    pub fn is_open(&self) -> bool {
        self.next_probe.is_some()
    }
}
