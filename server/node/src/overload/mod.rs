//! Keeps the process within its memory budget (docs/operate/overload.md).
//!
//! ```text
//! budget.rs, cgroup.rs -> stages.rs -> shedding.rs       caches and sessions
//!   measure                 decide  `-> MemoryPressure    listeners, readers, backlogs, archives
//! ```
//!
//! The budget is never derived from physical memory, because the server cannot know how much of it
//! the database and other programs need.
//!
//! The monitor has its own thread, because a flood also delays the runtime's timers.

mod budget;
mod cgroup;
mod shedding;
mod stages;

use std::convert::Infallible;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use meerkat_base::memory_pressure::OverloadStage;
use meerkat_base::task::Task;
use meerkat_config::MemoryBudget;

use super::Node;
use budget::{BudgetSource, Usage};
pub use cgroup::UnknownLimit;
use shedding::Shedder;
use stages::Stages;

/// The fastest growth of memory that the monitor expects. It measures again before memory can
/// reach the critical stage at this rate, so it rarely wakes on a server with room to spare.
const MAX_GROWTH_BYTES_PER_MILLISECOND: u64 = 2 << 20;
const MIN_INTERVAL: Duration = Duration::from_millis(5);
const MAX_INTERVAL: Duration = Duration::from_secs(1);
/// How often freed memory is returned to the system in the critical stage or before a stage rises,
/// and in the other stages.
const URGENT_RELEASE_INTERVAL: Duration = Duration::from_millis(25);
const RELEASE_INTERVAL: Duration = Duration::from_secs(1);

/// A node's memory budget and its use.
pub struct MemoryReport {
    /// The memory that counts against the budget.
    pub used_bytes: u64,
    /// The budget.
    pub budget_bytes: u64,
    /// The load that the node is shedding.
    pub stage: OverloadStage,
}

impl Node {
    /// Starts to enforce the memory budget. The budget is the process's, so only a node that has a
    /// process to itself may call this.
    pub fn enforce_memory_budget(self: &Arc<Self>) {
        let mut monitor = Monitor::default();
        let first_interval = monitor.check(self);
        let node = Arc::downgrade(self);
        Task::essential("memory monitor").spawn(async move {
            // The runtime drops this sender when it shuts down, which ends the thread.
            let (_running, stopped) = mpsc::channel::<Infallible>();
            let run = move || monitor.run(&node, &stopped, first_interval);
            if let Err(error) = tokio::task::spawn_blocking(run).await
                && let Ok(panic) = error.try_into_panic()
            {
                std::panic::resume_unwind(panic);
            }
        });
    }

    /// Returns the latest measurement, or `None` if the node has no memory budget.
    pub fn memory_report(&self) -> Option<MemoryReport> {
        let metrics = &self.metrics.overload;
        let budget_bytes = metrics.budget_bytes.value().unsigned_abs();
        (budget_bytes > 0).then(|| MemoryReport {
            used_bytes: metrics.used_bytes.value().unsigned_abs(),
            budget_bytes,
            stage: self.router.memory_pressure().stage(),
        })
    }

    /// Returns why the budget cannot follow the cgroup's limit, if it is configured to.
    pub fn unknown_memory_limit(&self) -> Option<UnknownLimit> {
        match self.config.load().limits.memory_bytes {
            MemoryBudget::Auto => BudgetSource::default().read_limit().err(),
            MemoryBudget::Bytes(_) | MemoryBudget::None => None,
        }
    }
}

#[derive(Default)]
struct Monitor {
    budget: BudgetSource,
    stages: Stages,
    shedder: Shedder,
    /// When freed memory was last returned to the system.
    released: Option<Instant>,
}

impl Monitor {
    fn run(
        &mut self,
        node: &Weak<Node>,
        stopped: &mpsc::Receiver<Infallible>,
        mut interval: Duration,
    ) {
        while stopped.recv_timeout(interval) == Err(RecvTimeoutError::Timeout)
            && let Some(node) = node.upgrade()
        {
            interval = self.check(&node);
        }
    }

    /// Measures, reports and sheds load. Returns the time until the next check.
    fn check(&mut self, node: &Node) -> Duration {
        let usage = self.measure(node);
        let now = Instant::now();
        let sessions = || node.router.local_sessions().len();
        let stage = self
            .stages
            .update(usage.map_or(0, Usage::percent), sessions, now);
        report(node, usage.unwrap_or_default(), stage);
        let Some(usage) = usage else {
            return MAX_INTERVAL;
        };
        self.shedder.shed(node, stage, usage, now);
        let critical = usage.bytes_at(stages::threshold(OverloadStage::Critical));
        let headroom = critical.saturating_sub(usage.used);
        Duration::from_millis(headroom / MAX_GROWTH_BYTES_PER_MILLISECOND)
            .clamp(MIN_INTERVAL, MAX_INTERVAL)
    }

    /// Measures the memory in use. Near the budget, it first returns freed memory to the system, so
    /// that no load is shed for it.
    fn measure(&mut self, node: &Node) -> Option<Usage> {
        let setting = node.config.load().limits.memory_bytes;
        let sessions = node.router.local_sessions().len();
        let usage = self.budget.measure(setting, sessions)?;
        let current = self.stages.by_memory();
        let reached = stages::reached(usage.percent());
        let interval = if reached > current || current == OverloadStage::Critical {
            URGENT_RELEASE_INTERVAL
        } else if current > OverloadStage::Normal {
            RELEASE_INTERVAL
        } else {
            return Some(usage);
        };
        if self.released.is_some_and(|at| at.elapsed() < interval) {
            return Some(usage);
        }
        // Releasing takes time, in which a flood must not continue.
        if reached == OverloadStage::Critical && current < reached {
            return Some(usage);
        }
        crate::allocator::release_free_memory();
        self.released = Some(Instant::now());
        self.budget.measure(setting, sessions)
    }
}

/// Publishes a measurement and its stage: to the rest of the server, the metrics, the log and
/// `/readyz`.
fn report(node: &Node, usage: Usage, stage: OverloadStage) {
    let metrics = &node.metrics.overload;
    metrics.used_bytes.set(usage.used as i64);
    metrics.budget_bytes.set(usage.budget as i64);
    metrics.stage.set(stage as i64);
    let pressure = node.router.memory_pressure();
    pressure.set_counts_socket_buffers(usage.counts_socket_buffers);
    let before = pressure.stage();
    if stage == before {
        return;
    }
    pressure.set_stage(stage);
    // The condition is registered at the first overload, since `/readyz` needs none before.
    if stage >= OverloadStage::Logins {
        let reason = "close to the memory budget; new logins are refused";
        node.health.condition("memory").bad(reason);
    } else if before >= OverloadStage::Logins {
        node.health.condition("memory").good();
    }
    let Usage { used, budget, .. } = usage;
    let name = stage.as_str();
    if stage > before {
        tracing::warn!(
            stage = name,
            used,
            budget,
            "close to the memory budget: shedding load"
        );
    } else {
        tracing::info!(stage = name, used, budget, "memory pressure has eased");
    }
}
