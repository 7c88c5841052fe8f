//! Metrics of the memory budget and of load shedding.

use std::fmt;

use meerkat_config::words;
use prometheus_client::registry::Unit;

use crate::instruments::{Counter, Gauge, Per};
use crate::labels::label;
use crate::page::Page;

words! {
    /// A way in which the server sheds load.
    pub enum ShedAction {
        /// The caches were dropped.
        Caches = "caches",
        /// A hibernating session was ended.
        Hibernating = "hibernating",
        /// A connection was refused or closed before it had logged in.
        Login = "login",
        /// A session was ended for the output that its client had not taken.
        SlowReader = "slow_reader",
        /// A session, a stream or a BOSH request was ended for the input that it had buffered.
        LargeSender = "large_sender",
    }
}

label!(ShedAction, "action", ShedAction::ALL, ShedAction::as_str);

/// The memory budget, its use, and the load that was shed.
#[derive(Debug, Default)]
pub struct OverloadMetrics {
    /// The budget in bytes, or 0 if there is none.
    pub budget_bytes: Gauge,
    /// The latest measurement of the memory that counts against the budget.
    pub used_bytes: Gauge,
    /// The number of the overload stage.
    pub stage: Gauge,
    /// Shed load, by action.
    pub shed: Per<ShedAction, Counter>,
}

impl OverloadMetrics {
    pub(crate) fn write_metrics(&self, page: &mut Page) -> fmt::Result {
        page.gauge(
            "meerkat_memory_budget",
            "The memory budget, or 0 if there is none.",
            Some(Unit::Bytes),
            self.budget_bytes.value(),
        )?;
        page.gauge(
            "meerkat_memory_used",
            "Memory that counts against the budget, or 0 if there is no budget.",
            Some(Unit::Bytes),
            self.used_bytes.value(),
        )?;
        page.gauge(
            "meerkat_overload_stage",
            "The stage of load shedding: 0 normal, 1 caches, 2 hibernating, 3 logins, 4 critical.",
            None,
            self.stage.value(),
        )?;
        page.counters(
            "meerkat_overload_shed",
            "Cache flushes, refused logins, and sessions or streams ended to stay within the memory budget.",
            &self.shed,
        )
    }
}
