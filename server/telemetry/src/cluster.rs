//! Cluster metrics, from this node's point of view. A standalone server is the leader of a one-node
//! cluster.

use std::fmt;
use std::sync::atomic::{AtomicI64, Ordering};

use parking_lot::Mutex;
use prometheus_client::registry::Unit;

use crate::page::Page;

/// The latest cluster status, for the metrics page.
#[derive(Debug, Default)]
pub struct ClusterMetrics {
    reading: Mutex<ClusterReading>,
    clock_offset_ms: AtomicI64,
}

/// The cluster status at one point in time.
#[derive(Debug, Clone, Copy, Default)]
pub struct ClusterReading {
    /// The number of nodes in the cluster.
    pub nodes: u64,
    /// The number of nodes that are up.
    pub nodes_up: u64,
    /// Whether this node has joined its cluster.
    pub is_joined: bool,
    /// Whether this node is in contact with a quorum and its leader.
    pub has_quorum: bool,
    /// Whether this node is the leader.
    pub is_leader: bool,
    /// Whether this node has closed its clients' streams because it cannot serve them.
    pub is_out_of_service: bool,
    /// Milliseconds by which this node is behind the committed log.
    pub lag_ms: u64,
    /// The current Raft term.
    pub term: u64,
    /// The index of the last entry in this node's log.
    pub log: u64,
    /// The index of the last applied entry.
    pub applied: u64,
    /// The index of the last entry in this node's snapshot.
    pub snapshot: u64,
    /// The number of leader changes that this node has observed.
    pub leader_changes: u64,
    /// The number of new terms that this node has observed.
    pub elections: u64,
    /// The totals of this node's links.
    pub links: LinkTotals,
}

/// Totals over all links to other nodes. Counters start when the process starts.
#[derive(Debug, Clone, Copy, Default)]
pub struct LinkTotals {
    /// The number of nodes to which both links are up.
    pub up: u64,
    /// Messages that are queued or unacknowledged.
    pub queued_messages: u64,
    /// The total size of the queued and unacknowledged messages.
    pub queued_bytes: u64,
    /// Messages sent.
    pub sent: u64,
    /// Messages that other nodes acknowledged.
    pub confirmed: u64,
    /// Messages received.
    pub received: u64,
    /// Messages retransmitted after a link failure.
    pub resent: u64,
    /// Messages returned as undeliverable because their node was down.
    pub returned: u64,
}

impl ClusterMetrics {
    /// Replaces the status.
    pub fn set(&self, seen: ClusterReading) {
        *self.reading.lock() = seen;
    }

    /// Records by how much this node's clock is ahead of the median of all nodes' clocks.
    pub fn set_clock_offset(&self, milliseconds: i64) {
        self.clock_offset_ms.store(milliseconds, Ordering::Relaxed);
    }

    pub(crate) fn write_metrics(&self, page: &mut Page) -> fmt::Result {
        let seen = *self.reading.lock();
        let number = |count: u64| i64::try_from(count).unwrap_or(i64::MAX);
        let gauges = [
            ("meerkat_cluster_nodes", "Nodes in the cluster.", seen.nodes),
            (
                "meerkat_cluster_nodes_up",
                "Nodes in the cluster that are up.",
                seen.nodes_up,
            ),
            (
                "meerkat_cluster_joined",
                "1 if this node has joined its cluster.",
                seen.is_joined.into(),
            ),
            (
                "meerkat_cluster_quorum",
                "1 if this node is in contact with a quorum and its leader, so that clients can log in.",
                seen.has_quorum.into(),
            ),
            (
                "meerkat_cluster_leader",
                "1 if this node is the Raft leader.",
                seen.is_leader.into(),
            ),
            (
                "meerkat_cluster_out_of_service",
                "1 if this node refuses clients because of its links, its lag or its database.",
                seen.is_out_of_service.into(),
            ),
            ("meerkat_cluster_term", "Current Raft term.", seen.term),
            (
                "meerkat_cluster_log_index",
                "Index of the last entry in this node's Raft log.",
                seen.log,
            ),
            (
                "meerkat_cluster_applied_index",
                "Index of the last Raft log entry that this node has applied.",
                seen.applied,
            ),
            (
                "meerkat_cluster_snapshot_index",
                "Index of the last Raft log entry in this node's snapshot.",
                seen.snapshot,
            ),
            (
                "meerkat_cluster_links_up",
                "Nodes to which both links of this node are up.",
                seen.links.up,
            ),
            (
                "meerkat_cluster_queued_parcels",
                "Messages to other nodes that are queued or unacknowledged.",
                seen.links.queued_messages,
            ),
        ];
        for (name, help, value) in gauges {
            page.gauge(name, help, None, number(value))?;
        }
        let help = "Size of the messages to other nodes that are queued or unacknowledged.";
        page.gauge(
            "meerkat_cluster_queued",
            help,
            Some(Unit::Bytes),
            number(seen.links.queued_bytes),
        )?;
        let times = [
            (
                "meerkat_cluster_lag",
                "Time by which this node is behind the committed Raft log.",
                number(seen.lag_ms),
            ),
            (
                "meerkat_cluster_clock_offset",
                "Time by which this node's clock is ahead of the median of all nodes' clocks.",
                self.clock_offset_ms.load(Ordering::Relaxed),
            ),
        ];
        for (name, help, milliseconds) in times {
            let seconds = milliseconds as f64 / 1000.0;
            page.gauge(name, help, Some(Unit::Seconds), seconds)?;
        }
        let counters = [
            (
                "meerkat_cluster_elections",
                "New Raft terms observed by this node. Frequent elections indicate a slow network or disk.",
                seen.elections,
            ),
            (
                "meerkat_cluster_leader_changes",
                "Leader changes observed by this node.",
                seen.leader_changes,
            ),
            (
                "meerkat_cluster_parcels_sent",
                "Messages sent to other nodes.",
                seen.links.sent,
            ),
            (
                "meerkat_cluster_parcels_confirmed",
                "Messages acknowledged by other nodes.",
                seen.links.confirmed,
            ),
            (
                "meerkat_cluster_parcels_received",
                "Messages received from other nodes.",
                seen.links.received,
            ),
            (
                "meerkat_cluster_parcels_resent",
                "Messages retransmitted after a link failure.",
                seen.links.resent,
            ),
            (
                "meerkat_cluster_parcels_came_back",
                "Messages returned as undeliverable because their node was down.",
                seen.links.returned,
            ),
        ];
        for (name, help, value) in counters {
            page.counter(name, help, None, value)?;
        }
        Ok(())
    }
}
