//! Node records, with a per-node session index so that a node failure needs no scan of the table.

use std::collections::BTreeMap;
use std::sync::Arc;

use ahash::RandomState;

use super::{
    AccountHash, Accounts, ApplyState, SegmentedTable, SessionTable, account_of, first_willing,
    hash_account,
};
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

#[derive(Clone, Default)]
pub(super) struct Nodes {
    known: BTreeMap<NodeId, Node>,
}

#[derive(Clone)]
struct Node {
    record: NodeRecord,
    accounts: SessionIndex,
    /// Number of entries in `accounts` that are claims rather than client sessions.
    claims: usize,
}

/// The account hash of each session on a node. It takes 6 to 11 bytes per session.
#[derive(Clone, Default)]
pub(super) struct SessionIndex(SegmentedTable<AccountHash, 512>);

impl SessionIndex {
    /// Returns each hash once, even if its account has several sessions on the node.
    pub fn distinct(&self) -> Vec<AccountHash> {
        let mut hashes: Vec<AccountHash> = self.0.iter().copied().collect();
        hashes.sort_unstable();
        hashes.dedup();
        hashes
    }
}

impl Nodes {
    pub fn record(&self, node: NodeId) -> Option<NodeRecord> {
        self.known.get(&node).map(|n| n.record)
    }

    /// Returns a copy of the node's index, which is cheap and can be read without a lock.
    pub fn index(&self, node: NodeId) -> SessionIndex {
        let known = self.known.get(&node);
        known.map_or_default(|n| n.accounts.clone())
    }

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

    /// Sets the record of a node that has no sessions.
    pub fn insert(&mut self, node: NodeId, record: NodeRecord) {
        self.known.insert(
            node,
            Node {
                record,
                accounts: SessionIndex::default(),
                claims: 0,
            },
        );
    }

    pub fn add(&mut self, node: NodeId, hash: AccountHash, is_claim: bool) {
        if let Some(node) = self.known.get_mut(&node) {
            node.claims += usize::from(is_claim);
            node.accounts.0.insert(hash, hash, |hash| *hash);
        }
    }

    /// Removes one session from the index, even if the account has several on the node.
    pub fn remove(&mut self, node: NodeId, hash: AccountHash, is_claim: bool) {
        if let Some(node) = self.known.get_mut(&node)
            && node.accounts.0.remove(hash, |have| *have == hash)
        {
            node.claims -= usize::from(is_claim);
        }
    }
}

impl SessionTable {
    /// Returns the record of every node that the table has ever seen, ordered by id.
    pub fn nodes(&self) -> Vec<(NodeId, NodeRecord)> {
        self.nodes.lock().all().collect()
    }

    /// Returns the record of a node, whether it is up, down or removed.
    pub fn node(&self, node: NodeId) -> Option<NodeRecord> {
        self.nodes.lock().record(node)
    }

    /// Returns the nodes that are up, ordered by id.
    pub fn nodes_up(&self) -> Arc<[NodeId]> {
        self.up.read().clone()
    }

    /// Rebuilds the cached list of nodes that are up. Must be called after every change to that
    /// set, before `nodes` is unlocked.
    pub(super) fn refresh_nodes_up(&self, nodes: &Nodes) {
        let up: Vec<NodeId> = nodes
            .all()
            .filter(|(_, record)| record.is_up)
            .map(|(id, _)| id)
            .collect();
        *self.up.write() = up.into();
    }

    /// Returns the number of client sessions on a node, excluding claims.
    pub fn count_of(&self, node: NodeId) -> usize {
        self.nodes
            .lock()
            .known
            .get(&node)
            .map_or(0, |n| n.accounts.0.len() - n.claims)
    }

    /// Returns all sessions of a node, including claims. Commands are not blocked, so a session
    /// that starts or ends meanwhile may or may not be included.
    pub fn sessions_of(&self, node: NodeId) -> Vec<Entry> {
        let index = self.nodes.lock().index(node);
        let mut entries = Vec::with_capacity(index.0.len());
        for hash in index.distinct() {
            let shard = self.shards[hash.shard()].accounts.read();
            let all = accounts_with_hash(&shard, hash, &self.hasher).flat_map(|s| s.iter());
            entries.extend(all.filter(|e| e.session.node == node).cloned());
        }
        entries
    }

    pub(super) fn node_up(&self, order: &mut ApplyState, node: NodeId, start: u64) -> Reply {
        if let Some(record) = self.node(node) {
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
        let gone = self.reset_node(node, record);
        Reply::NodeUp { boot, gone }
    }

    pub(super) fn node_down(&self, node: NodeId, boot: Boot) -> Reply {
        let Some(mut record) = self.node(node).filter(|r| r.is_up && r.boot == boot) else {
            return Reply::Unknown;
        };
        record.is_up = false;
        let gone = self.reset_node(node, record);
        Reply::NodeDown { gone }
    }

    pub(super) fn remove_node(&self, node: NodeId) -> Reply {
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
            ..self.node(node).unwrap_or(never_seen)
        };
        let gone = self.reset_node(node, record);
        Reply::NodeDown { gone }
    }

    /// Removes and returns all sessions of a node, and then sets its record. A reader that sees the
    /// new record therefore finds none of the sessions.
    fn reset_node(&self, node: NodeId, record: NodeRecord) -> Vec<LostSession> {
        let index = self.nodes.lock().index(node);
        let lost = self.take_sessions(node, &index);
        let mut nodes = self.nodes.lock();
        nodes.insert(node, record);
        self.refresh_nodes_up(&nodes);
        lost
    }

    /// Removes all sessions of a node from the shards, account by account, and returns them.
    fn take_sessions(&self, node: NodeId, index: &SessionIndex) -> Vec<LostSession> {
        let mut lost = Vec::with_capacity(index.0.len());
        for hash in index.distinct() {
            let mut shard = self.shards[hash.shard()].accounts.write();
            // Several accounts may have the same hash.
            let accounts: Vec<AccountSessions> = accounts_with_hash(&shard, hash, &self.hasher)
                .filter(|s| s.iter().any(|e| e.session.node == node))
                .cloned()
                .collect();
            for found in accounts {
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

/// Returns the accounts of a shard that have exactly this hash.
pub(super) fn accounts_with_hash<'a>(
    shard: &'a Accounts,
    hash: AccountHash,
    hasher: &'a RandomState,
) -> impl Iterator<Item = &'a AccountSessions> {
    let candidates = shard.candidates(hash);
    candidates.filter(move |sessions| hash_account(hasher, account_of(sessions)) == hash)
}
