//! The circuit breaker, which keeps a failing filter service from delaying every message.
//!
//! ```text
//!  closed --- five consecutive failures of three senders ---> open: single messages are probes
//!     ^----------------------------- any success ---------------'
//! ```
//!
//! A user may find a message on which a healthy service fails. Such a user must be able neither to
//! open the breaker for all others, nor to keep it open by taking every probe.
//!
//! The last three senders whose messages failed therefore probe separately from all others, and the
//! statuses 400, 413 and 422 do not count as failures. While fewer than three accounts send
//! messages, the breaker stays closed. External requesters have a breaker of their own, in which a
//! domain or an IP address counts as one sender.

use std::collections::VecDeque;
use std::time::Duration;

use tokio::time::Instant;

use super::Requester;

const FAILURES_TO_OPEN: u32 = 5;
const SENDERS_TO_OPEN: usize = 3;
/// The time between a failure and the next probe.
const PROBE_INTERVAL: Duration = Duration::from_secs(1);

#[derive(Default)]
pub struct CircuitBreaker {
    consecutive_failures: u32,
    /// The last distinct senders among those failures, at most `SENDERS_TO_OPEN`.
    failed_senders: VecDeque<Requester>,
    /// `None` while the breaker is closed.
    next_probes: Option<NextProbes>,
}

/// The earliest times of the next probes.
struct NextProbes {
    of_failed_senders: Instant,
    of_others: Instant,
}

impl CircuitBreaker {
    /// Returns whether a request that ends by `deadline` may be sent. A probe whose outcome is
    /// never recorded does not block later ones.
    pub fn admit(&mut self, sender: &Requester, now: Instant, deadline: Instant) -> bool {
        match self.next_probe(sender) {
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

    pub fn record_failure(&mut self, sender: &Requester, now: Instant) {
        let next = now + PROBE_INTERVAL;
        if let Some(next_probe) = self.next_probe(sender) {
            *next_probe = next;
        }
        self.consecutive_failures = self.consecutive_failures.saturating_add(1);
        if !self.failed_senders.contains(sender) {
            if self.failed_senders.len() == SENDERS_TO_OPEN {
                self.failed_senders.pop_front();
            }
            self.failed_senders.push_back(sender.clone());
        }
        if self.consecutive_failures >= FAILURES_TO_OPEN
            && self.failed_senders.len() == SENDERS_TO_OPEN
        {
            self.next_probes.get_or_insert(NextProbes {
                of_failed_senders: next,
                of_others: next,
            });
        }
    }

    pub fn is_open(&self) -> bool {
        self.next_probes.is_some()
    }

    fn next_probe(&mut self, sender: &Requester) -> Option<&mut Instant> {
        let probes = self.next_probes.as_mut()?;
        Some(if self.failed_senders.contains(sender) {
            &mut probes.of_failed_senders
        } else {
            &mut probes.of_others
        })
    }
}
