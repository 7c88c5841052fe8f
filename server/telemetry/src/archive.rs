//! Metrics of archive queries (MAM).

use std::fmt;

use meerkat_config::words;
use prometheus_client::registry::Unit;

use crate::instruments::{Counter, Histogram, Per};
use crate::labels::label;
use crate::metrics::buckets::DURATIONS;
use crate::page::Page;

words! {
    /// The owner of a queried archive.
    pub enum ArchiveOwner {
        User = "user",
        Room = "room",
    }
}

words! {
    /// The kind of an archive query.
    pub enum QueryKind {
        /// A page of messages, or their count.
        Page = "page",
        /// A page of a full-text search.
        Search = "search",
        /// The first and the last message.
        Metadata = "metadata",
    }
}

words! {
    /// The outcome of an archive query.
    pub enum QueryResult {
        Success = "success",
        /// The request was malformed, or referred to an unknown message.
        Invalid = "invalid",
        /// A rate limit or the memory budget refused the query.
        Limited = "limited",
        /// The store failed.
        Failed = "failed",
    }
}

label!(
    ArchiveOwner,
    "archive",
    ArchiveOwner::ALL,
    ArchiveOwner::as_str
);
label!(QueryKind, "kind", QueryKind::ALL, QueryKind::as_str);
label!(QueryResult, "result", QueryResult::ALL, QueryResult::as_str);

/// The number, duration and results of archive queries.
#[derive(Debug)]
pub struct ArchiveMetrics {
    /// Queries, by archive, kind and outcome.
    pub queries: Per<((ArchiveOwner, QueryKind), QueryResult), Counter>,
    /// The duration of the queries that succeeded or failed in the store.
    pub duration: Per<(ArchiveOwner, QueryKind), Histogram>,
    /// The messages that queries returned.
    pub messages: Per<ArchiveOwner, Counter>,
}

impl Default for ArchiveMetrics {
    fn default() -> Self {
        ArchiveMetrics {
            queries: Per::default(),
            duration: Per::histograms(DURATIONS),
            messages: Per::default(),
        }
    }
}

impl ArchiveMetrics {
    pub(crate) fn write_metrics(&self, page: &mut Page) -> fmt::Result {
        page.counters(
            "meerkat_mam_queries",
            "Archive queries, by archive, kind and result.",
            &self.queries,
        )?;
        page.histograms_of(
            "meerkat_mam_query_duration",
            "Time to read the results of an archive query, without sending them.",
            Some(Unit::Seconds),
            &self.duration,
            |_| true,
        )?;
        page.counters(
            "meerkat_mam_messages",
            "Messages returned by archive queries.",
            &self.messages,
        )
    }
}
