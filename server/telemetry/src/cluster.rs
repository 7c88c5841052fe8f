//! What is counted of the cluster, as this node sees it. A node alone is one of one, and leads.

use std::fmt;

use parking_lot::Mutex;
use prometheus_client::registry::Unit;

use crate::page::Page;

#[derive(Debug, Default)]
pub struct ClusterMetrics(Mutex<ClusterReading>);

/// What was seen at one time.
#[derive(Debug, Clone, Copy, Default)]
pub struct ClusterReading {
    pub nodes: u64,
    pub nodes_up: u64,
    pub is_joined: bool,
    pub has_quorum: bool,
    pub leads: bool,
    pub term: u64,
    pub log: u64,
    pub applied: u64,
    pub snapshot: u64,
    pub leader_changes: u64,
    pub elections: u64,
    pub links: Links,
}

/// All links of this node together.
#[derive(Debug, Clone, Copy, Default)]
pub struct Links {
    pub up: u64,
    pub queued_messages: u64,
    pub queued_bytes: u64,
    /// Since this process began.
    pub sent: u64,
    pub confirmed: u64,
    pub received: u64,
    pub resent: u64,
    pub came_back: u64,
}

impl ClusterMetrics {
    pub fn set(&self, seen: ClusterReading) {
        *self.0.lock() = seen;
    }

    pub(crate) fn write_metrics(&self, page: &mut Page) -> fmt::Result {
        let seen = *self.0.lock();
        let number = |count: u64| i64::try_from(count).unwrap_or(i64::MAX);
        let gauges = [
            ("meerkat_cluster_nodes", "Nodes of the cluster.", seen.nodes),
            (
                "meerkat_cluster_nodes_up",
                "Nodes of the cluster that are up.",
                seen.nodes_up,
            ),
            (
                "meerkat_cluster_joined",
                "1 once this node takes part in its cluster.",
                seen.is_joined.into(),
            ),
            (
                "meerkat_cluster_quorum",
                "1 while a majority and its leader are heard, so that clients can log in.",
                seen.has_quorum.into(),
            ),
            (
                "meerkat_cluster_leader",
                "1 while this node leads.",
                seen.leads.into(),
            ),
            (
                "meerkat_cluster_term",
                "The term of the cluster's log.",
                seen.term,
            ),
            (
                "meerkat_cluster_log_index",
                "The last entry of this node's log.",
                seen.log,
            ),
            (
                "meerkat_cluster_applied_index",
                "The last entry that this node has applied.",
                seen.applied,
            ),
            (
                "meerkat_cluster_snapshot_index",
                "The last entry in this node's snapshot.",
                seen.snapshot,
            ),
            (
                "meerkat_cluster_links_up",
                "Nodes to which this one has both of its links.",
                seen.links.up,
            ),
            (
                "meerkat_cluster_queued_parcels",
                "Messages that wait for other nodes or are not confirmed by them.",
                seen.links.queued_messages,
            ),
        ];
        for (name, help, value) in gauges {
            page.gauge(name, help, None, number(value))?;
        }
        let help = "What waits for other nodes or is not confirmed by them.";
        page.gauge(
            "meerkat_cluster_queued",
            help,
            Some(Unit::Bytes),
            number(seen.links.queued_bytes),
        )?;
        let counters = [
            (
                "meerkat_cluster_elections",
                "Terms that this node saw begin; many of them: the network or a disk is too slow.",
                seen.elections,
            ),
            (
                "meerkat_cluster_leader_changes",
                "Other leaders that this node has seen.",
                seen.leader_changes,
            ),
            (
                "meerkat_cluster_parcels_sent",
                "Messages sent to other nodes.",
                seen.links.sent,
            ),
            (
                "meerkat_cluster_parcels_confirmed",
                "Messages that other nodes confirmed.",
                seen.links.confirmed,
            ),
            (
                "meerkat_cluster_parcels_received",
                "Messages from other nodes.",
                seen.links.received,
            ),
            (
                "meerkat_cluster_parcels_resent",
                "Messages sent again after a link broke.",
                seen.links.resent,
            ),
            (
                "meerkat_cluster_parcels_came_back",
                "Messages that came back, because their node was gone.",
                seen.links.came_back,
            ),
        ];
        for (name, help, value) in counters {
            page.counter(name, help, None, value)?;
        }
        Ok(())
    }
}
