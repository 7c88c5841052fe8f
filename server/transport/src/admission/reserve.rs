//! Reserves file descriptors for probes, the control socket, the database and cluster peers by
//! refusing public connections.
//!
//! The kernel always allocates the lowest free descriptor. The number of an accepted socket
//! therefore shows how full the table is, whatever filled it, and nothing has to be counted.

use std::os::fd::AsRawFd;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use meerkat_base::rate_limit::window::RateLimit;
use meerkat_net::open_files::{Budget, Limits};
use meerkat_telemetry::limit::LimitKind;
use meerkat_telemetry::metrics::Metrics;
use parking_lot::Mutex;

const LOG_EVERY: Duration = Duration::from_mins(1);
/// An operator can raise the limit of a running server with prlimit(1).
const READ_LIMIT_EVERY: Duration = Duration::from_secs(1);

/// The file descriptor check that all public listeners share.
pub struct Reserve {
    budget: Budget,
    limit: AtomicU64,
    metrics: Arc<Metrics>,
    limit_reads: Mutex<RateLimit>,
    log_lines: Mutex<RateLimit>,
}

impl Reserve {
    /// Creates the reserve from the process's current open-file limit.
    pub fn new(budget: Budget, metrics: Arc<Metrics>) -> Reserve {
        Reserve {
            budget,
            limit: AtomicU64::new(Limits::current().soft),
            metrics,
            limit_reads: Mutex::new(RateLimit::per(READ_LIMIT_EVERY)),
            log_lines: Mutex::new(RateLimit::per(LOG_EVERY)),
        }
    }

    /// Returns whether a new socket may stay open. A refusal is counted and logged.
    pub fn admits(&self, socket: &impl AsRawFd, port: u16) -> bool {
        let descriptor = u64::from(socket.as_raw_fd().unsigned_abs());
        if descriptor < self.budget.ceiling(self.limit.load(Ordering::Relaxed)) {
            return true;
        }
        if self.limit_reads.lock().take(0u8, 1) {
            self.limit.store(Limits::current().soft, Ordering::Relaxed);
        }
        let limit = self.limit.load(Ordering::Relaxed);
        if descriptor < self.budget.ceiling(limit) {
            return true;
        }
        self.metrics.limit_reached(LimitKind::OpenFiles);
        if self.log_lines.lock().take(0u8, 1) {
            tracing::warn!(
                limit,
                port,
                "refusing new connections: the open-file limit is almost reached"
            );
        }
        false
    }
}
