//! Metrics of groups.

use std::fmt;

use crate::instruments::{Counter, Gauge};
use crate::page::Page;

/// The progress of the job that applies groups to accounts.
#[derive(Debug, Default)]
pub struct GroupMetrics {
    /// Domains whose groups have changes that are not applied yet.
    pub pending_domains: Gauge,
    /// Roster items that were written or removed.
    pub roster_changes: Counter,
}

impl GroupMetrics {
    pub(crate) fn write_metrics(&self, page: &mut Page) -> fmt::Result {
        page.gauge(
            "meerkat_groups_pending_domains",
            "Domains whose groups have changes that are not applied to all accounts yet.",
            None,
            self.pending_domains.value(),
        )?;
        page.counter(
            "meerkat_groups_roster_changes",
            "Roster items that this node has written or removed for groups.",
            None,
            self.roster_changes.value(),
        )
    }
}
