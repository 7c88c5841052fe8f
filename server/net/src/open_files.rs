//! The open-file limit (`RLIMIT_NOFILE`): raising it, and dividing it between public connections
//! and the server's own needs.

use meerkat_config::Config;
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

/// Descriptors that an idle server has open: listeners, the runtime, the control socket.
const IDLE: u64 = 64;
/// The minimum and maximum number of descriptors reserved for probes, the control socket, peers,
/// files and outgoing connections.
const RESERVE: (u64, u64) = (128, 1_024);
/// The margin below the reserve that counts as exhausted, since usage fluctuates by this much with
/// every request.
const EXHAUSTION_MARGIN: u64 = 16;

/// The limits of this process. `u64::MAX` means unlimited.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Limits {
    /// The limit in effect.
    pub soft: u64,
    /// The maximum to which the process may raise the soft limit.
    pub hard: u64,
}

/// The descriptors that a configuration needs for connections and for the database.
#[derive(Debug, Clone, Copy)]
pub struct Budget {
    connections: u64,
    database: u64,
}

/// Raises the soft limit to the hard one. A failure is harmless: a system call filter may forbid
/// the change.
pub fn raise() {
    let Limits { soft, hard } = Limits::current();
    if soft >= hard {
        return;
    }
    match setrlimit(
        Resource::Nofile,
        Rlimit {
            current: Some(hard),
            maximum: Some(hard),
        },
    ) {
        Ok(()) => tracing::info!(from = soft, to = hard, "raised the open-file limit"),
        Err(error) => tracing::warn!(soft, hard, %error, "failed to raise the open-file limit"),
    }
}

/// Warns if the server will run out of descriptors before it reaches `limits.connections`.
pub fn warn_if_too_low(config: &Config) {
    let budget = Budget::of(config);
    let limit = Limits::current().soft;
    if !budget.fits(limit) {
        tracing::warn!(
            limit,
            connections = budget.capacity(limit),
            "the open-file limit is too low for limits.connections = {}: {}",
            budget.connections,
            budget.advice()
        );
    }
}

impl Limits {
    /// Reads the limits. Prefers /proc, because rustix assumes that no system call filter rejects
    /// `getrlimit`.
    pub fn current() -> Limits {
        Limits::from_proc().unwrap_or_else(|| {
            let Rlimit { current, maximum } = getrlimit(Resource::Nofile);
            Limits {
                soft: current.unwrap_or(u64::MAX),
                hard: maximum.unwrap_or(u64::MAX),
            }
        })
    }

    fn from_proc() -> Option<Limits> {
        let limits = std::fs::read_to_string("/proc/self/limits").ok()?;
        let line = limits
            .lines()
            .find_map(|line| line.strip_prefix("Max open files"))?;
        let mut numbers = line
            .split_whitespace()
            .map(|number| number.parse().unwrap_or(u64::MAX));
        Some(Limits {
            soft: numbers.next()?,
            hard: numbers.next()?,
        })
    }
}

impl Budget {
    /// Computes the budget of a configuration.
    pub fn of(config: &Config) -> Budget {
        Budget {
            connections: config.limits.connections.into(),
            database: config.storage.pool_descriptors().into(),
        }
    }

    /// Returns the lowest descriptor number that a public connection may not use. Higher numbers
    /// are also reserved.
    pub fn ceiling(self, limit: u64) -> u64 {
        let reserve = (limit / 32).clamp(RESERVE.0, RESERVE.1) + self.database;
        limit - reserve.min(limit / 4)
    }

    /// Returns the approximate number of public connections that `limit` allows.
    pub fn capacity(self, limit: u64) -> u64 {
        self.ceiling(limit).saturating_sub(IDLE)
    }

    /// Whether this process has so many files open that it refuses connections, or is about to.
    pub fn is_exhausted(self, limit: u64) -> bool {
        let open = std::fs::read_dir("/proc/self/fd").map_or(0, Iterator::count) as u64;
        open + EXHAUSTION_MARGIN >= self.ceiling(limit)
    }

    /// Whether `limit` is high enough for `limits.connections`.
    pub fn fits(self, limit: u64) -> bool {
        self.capacity(limit) >= self.connections
    }

    /// Returns instructions for raising the limit.
    pub fn advice(self) -> String {
        let needed = self.connections + IDLE + RESERVE.1 + self.database;
        format!(
            "raise the hard limit to {needed} (systemd: LimitNOFILE={needed}; Docker: --ulimit nofile={needed}; Compose: \
             ulimits; Kubernetes: LimitNOFILE of the node's container runtime; a shell: ulimit -Hn), or lower \
             limits.connections"
        )
    }
}
