//! Node records, with a per-node session index so that a node failure needs no scan of the table.

use std::collections::BTreeMap;
use std::sync::Arc;

use hashbrown::HashTable;

use super::{ApplyState, SessionTable, account_of, first_willing, shard_of, widened};
use crate::{AccountSessions, Boot, Entry, LostSession, NodeId, Reply};

/// The session table's record of a node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NodeRecord {
    /// The start number from the node's latest `NodeUp`.
    pub start: u64,
    /// The node's latest boot.
    pub boot: Boot,
    /// Number of the last applied batch of this boot.
    pub batch: u64,
    /// Whether the node is up. The record of a node that is down is kept, so that its stale
    /// `NodeUp` is rejected.
    pub is_up: bool,
    /// Whether the node was permanently removed from the cluster.
    pub is_removed: bool,
    /// The newest version that the node has announced since it came up, if that is later than the
    /// cluster version.
    pub reads: Option<u8>,
}

#[derive(Default)]
pub(super) struct Nodes {
    known: BTreeMap<NodeId, Node>,
}

struct Node {
    record: NodeRecord,
    /// The account hash of each session on the node. 32 bits hold the whole hash, so the index
    /// takes 6 to 11 bytes per session.
    accounts: HashTable<u32>,
    /// Number of entries in `accounts` that are claims rather than client sessions.
    claims: usize,
}

impl Nodes {
    pub fn is_up(&self, node: NodeId) -> bool {
        self.known.get(&node).is_some_and(|n| n.record.is_up)
    }

    /// Returns the node's record only if the node is up.
    pub fn up_record_mut(&mut self, node: NodeId) -> Option<&mut NodeRecord> {
        self.known
            .get_mut(&node)
            .map(|n| &mut n.record)
            .filter(|record| record.is_up)
    }

    pub fn all(&self) -> impl Iterator<Item = (NodeId, NodeRecord)> + '_ {
        self.known.iter().map(|(id, node)| (*id, node.record))
    }

    pub fn all_mut(&mut self) -> impl Iterator<Item = &mut NodeRecord> {
        self.known.values_mut().map(|node| &mut node.record)
    }

    pub fn set_reads(&mut self, node: NodeId, reads: u8) {
        if let Some(node) = self.known.get_mut(&node) {
            node.record.reads = Some(reads);
        }
    }

    pub fn insert(&mut self, node: NodeId, record: NodeRecord) {
        self.known.insert(
            node,
            Node {
                record,
                accounts: HashTable::new(),
                claims: 0,
            },
        );
    }

    pub fn add(&mut self, node: NodeId, hash: u64, is_claim: bool) {
        if let Some(node) = self.known.get_mut(&node) {
            node.claims += usize::from(is_claim);
            node.accounts
                .insert_unique(hash, hash as u32, |hash| widened(*hash));
        }
    }

    /// Removes one session from the index, even if the account has several on the node.
    pub fn remove(&mut self, node: NodeId, hash: u64, is_claim: bool) {
        if let Some(node) = self.known.get_mut(&node)
            && let Ok(found) = node.accounts.find_entry(hash, |have| *have == hash as u32)
        {
            found.remove();
            node.claims -= usize::from(is_claim);
        }
    }
}

impl SessionTable {
    /// Returns the record of every node that the table has ever seen, ordered by id.
    pub fn nodes(&self) -> Vec<(NodeId, NodeRecord)> {
        self.order.lock().nodes.all().collect()
    }

    /// Returns the record of a node, whether it is up, down or removed.
    pub fn node(&self, node: NodeId) -> Option<NodeRecord> {
        self.order.lock().nodes.known.get(&node).map(|n| n.record)
    }

    /// Returns the nodes that are up, ordered by id.
    pub fn nodes_up(&self) -> Arc<[NodeId]> {
        self.up.read().clone()
    }

    /// Rebuilds the cached list of nodes that are up. Must be called after every change to that
    /// set.
    pub(super) fn refresh_nodes_up(&self, order: &ApplyState) {
        let up: Vec<NodeId> = order
            .nodes
            .all()
            .filter(|(_, record)| record.is_up)
            .map(|(id, _)| id)
            .collect();
        *self.up.write() = up.into();
    }

    /// Returns the number of client sessions on a node, excluding claims.
    pub fn count_of(&self, node: NodeId) -> usize {
        self.order
            .lock()
            .nodes
            .known
            .get(&node)
            .map_or(0, |n| n.accounts.len() - n.claims)
    }

    /// Returns all sessions of a node, including claims.
    pub fn sessions_of(&self, node: NodeId) -> Vec<Entry> {
        let order = self.order.lock();
        let Some(known) = order.nodes.known.get(&node) else {
            return Vec::new();
        };
        let mut hashes: Vec<u64> = known.accounts.iter().map(|hash| widened(*hash)).collect();
        hashes.sort_unstable();
        hashes.dedup();
        let mut entries = Vec::with_capacity(known.accounts.len());
        for hash in hashes {
            let shard = self.shards[shard_of(hash)].accounts.read();
            let same_hash = shard
                .iter_hash(hash)
                .filter(|s| self.hash(account_of(s)) == hash);
            entries.extend(
                same_hash.flat_map(|s| s.iter().filter(|e| e.session.node == node).cloned()),
            );
        }
        entries
    }

    pub(super) fn node_up(&self, order: &mut ApplyState, node: NodeId, start: u64) -> Reply {
        if let Some(known) = order.nodes.known.get(&node) {
            let record = known.record;
            match () {
                _ if record.start == start && record.is_up => {
                    return Reply::NodeUp {
                        boot: record.boot,
                        gone: Vec::new(),
                    };
                }
                _ if record.start >= start || record.is_removed => return Reply::Unknown,
                _ => {}
            }
        }
        let lost = self.take_sessions(order, node);
        // The start number is a timestamp, so boots keep increasing even if the cluster is
        // re-created with an empty log.
        order.applied = order.applied.max(start);
        let boot = Boot(order.applied);
        // The node may have restarted with a different release, so it must announce its version
        // again.
        let record = NodeRecord {
            start,
            boot,
            batch: 0,
            is_up: true,
            is_removed: false,
            reads: None,
        };
        order.nodes.insert(node, record);
        self.refresh_nodes_up(order);
        Reply::NodeUp { boot, gone: lost }
    }

    pub(super) fn node_down(&self, order: &mut ApplyState, node: NodeId, boot: Boot) -> Reply {
        if order
            .nodes
            .up_record_mut(node)
            .is_none_or(|record| record.boot != boot)
        {
            return Reply::Unknown;
        }
        let lost = self.take_sessions(order, node);
        if let Some(record) = order.nodes.up_record_mut(node) {
            record.is_up = false;
        }
        self.refresh_nodes_up(order);
        Reply::NodeDown { gone: lost }
    }

    pub(super) fn remove_node(&self, order: &mut ApplyState, node: NodeId) -> Reply {
        let lost = self.take_sessions(order, node);
        let record = order.nodes.known.get(&node).map(|known| known.record);
        let never_seen = NodeRecord {
            start: 0,
            boot: Boot(0),
            batch: 0,
            is_up: false,
            is_removed: true,
            reads: None,
        };
        let record = NodeRecord {
            is_up: false,
            is_removed: true,
            reads: None,
            ..record.unwrap_or(never_seen)
        };
        order.nodes.insert(node, record);
        self.refresh_nodes_up(order);
        Reply::NodeDown { gone: lost }
    }

    /// Removes all sessions of a node, account by account, and returns them.
    fn take_sessions(&self, order: &mut ApplyState, node: NodeId) -> Vec<LostSession> {
        let Some(known) = order.nodes.known.get_mut(&node) else {
            return Vec::new();
        };
        known.claims = 0;
        let mut hashes: Vec<u64> = std::mem::take(&mut known.accounts)
            .into_iter()
            .map(widened)
            .collect();
        // Visit each account once, even if it has several sessions on the node.
        hashes.sort_unstable();
        hashes.dedup();
        let mut lost = Vec::with_capacity(hashes.len());
        for hash in hashes {
            let mut shard = self.shards[shard_of(hash)].accounts.write();
            let on_node = |s: &AccountSessions| s.iter().any(|e| e.session.node == node);
            // Several accounts may have the same hash.
            while let Some(found) = shard.find(hash, on_node).cloned() {
                let (removed, kept): (Vec<Entry>, Vec<Entry>) =
                    found.iter().cloned().partition(|e| e.session.node == node);
                let first = first_willing(&found);
                let next = first_willing(&kept);
                let of = |entry: Entry| {
                    let next_willing = next.filter(|_| first == Some(entry.session));
                    LostSession {
                        entry,
                        next_willing,
                    }
                };
                self.sessions
                    .fetch_sub(removed.len(), std::sync::atomic::Ordering::Relaxed);
                self.put(&mut shard, hash, account_of(&found), kept);
                lost.extend(removed.into_iter().map(of));
            }
        }
        lost
    }
}
