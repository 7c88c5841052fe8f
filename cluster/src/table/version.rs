//! The cluster version, in which all data exchanged between nodes and stored on their disks is
//! encoded (`wire.rs`).
//!
//! A log without an upgrade entry is at version 1. Each node announces in the log the newest version
//! that it supports, and the leader raises the cluster version (`member/upgrade.rs`).

use std::ops::RangeInclusive;
use std::sync::atomic::{AtomicU8, Ordering};

use tokio::sync::watch;

use super::SessionTable;
use crate::links::Versions;
use crate::wire::{FIRST, OLDEST, READS};
use crate::{Batch, NodeId, Reply};

pub(super) struct Version {
    /// The versions in which this node serves.
    supported: RangeInclusive<u8>,
    /// The current cluster version. Lock-free, because it is read for every peer message.
    current: AtomicU8,
    /// The same value, for tasks that wait for an upgrade.
    changes: watch::Sender<u8>,
}

impl Default for Version {
    fn default() -> Version {
        Version {
            supported: OLDEST..=READS,
            current: AtomicU8::new(FIRST),
            changes: watch::Sender::new(FIRST),
        }
    }
}

impl SessionTable {
    /// Replaces the versions in which this node serves, to simulate another release.
    pub fn supporting(mut self, versions: RangeInclusive<u8>) -> SessionTable {
        self.version.supported = versions;
        self
    }

    /// Returns the cluster version as of the last applied log entry.
    pub fn version(&self) -> u8 {
        self.version.current.load(Ordering::Acquire)
    }

    /// Returns the newest version that this node supports.
    pub fn reads(&self) -> u8 {
        *self.version.supported.end()
    }

    /// Returns the oldest version in which this node serves.
    pub(crate) fn oldest(&self) -> u8 {
        *self.version.supported.start()
    }

    /// Returns the version in which the application encodes its data. The links admit only nodes that
    /// read it, even while this node is starting or joining and has not applied the upgrade entry.
    pub(crate) fn application_version(&self) -> u8 {
        self.version().max(self.oldest())
    }

    /// Returns the versions that this node presents to others.
    pub fn versions(&self) -> Versions {
        Versions {
            writes: self.version(),
            reads: self.reads(),
            oldest: self.oldest(),
        }
    }

    /// Returns a receiver that is notified when the cluster version is raised.
    pub fn watch_version(&self) -> watch::Receiver<u8> {
        self.version.changes.subscribe()
    }

    /// Returns the newest version that a member has announced since it last came up, or the cluster
    /// version if it has announced none.
    pub fn reads_of(&self, node: NodeId) -> u8 {
        self.node(node)
            .and_then(|seen| seen.reads)
            .unwrap_or(self.version())
    }

    pub(super) fn record_announcement(&self, batch: &Batch) {
        if let Some(reads) = batch.announced_version()
            && let Some(seen) = self.nodes.lock().up_record_mut(batch.node)
        {
            seen.reads = Some(reads).filter(|reads| *reads > self.version());
        }
    }

    pub(super) fn upgrade(&self, version: u8) -> Reply {
        // A duplicate command may arrive after an upgrade to a later version.
        let version = version.max(self.version());
        let mut nodes = self.nodes.lock();
        self.set_version(version);
        nodes
            .all_mut()
            .for_each(|seen| seen.reads = seen.reads.filter(|reads| *reads > version));
        Reply::Upgraded
    }

    /// Sets the cluster version. The caller must hold the `order` lock.
    pub(super) fn set_version(&self, version: u8) {
        self.version.current.store(version, Ordering::Release);
        self.version
            .changes
            .send_if_modified(|now| std::mem::replace(now, version) != version);
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;
    use crate::{BatchReply, Boot, Command, SnapshotError};

    fn node_up(table: &SessionTable, node: u32, start: u64) {
        let up = Command::NodeUp {
            node: NodeId(node),
            start,
        };
        assert_matches!(table.apply(up), Reply::NodeUp { .. });
    }

    fn announce(table: &SessionTable, node: u32, reads: u8) {
        assert_eq!(
            table.apply_batch(&Batch::version_announcement(NodeId(node), reads)),
            BatchReply::Applied(Vec::new())
        );
    }

    fn snapshot_bytes(table: &SessionTable) -> Vec<u8> {
        let mut bytes = Vec::new();
        table.freeze().write(&mut bytes).unwrap();
        bytes
    }

    fn read(table: SessionTable, mut bytes: &[u8]) -> SessionTable {
        table.restore(&mut bytes).unwrap();
        table
    }

    fn reads(table: &SessionTable) -> [u8; 3] {
        [1, 2, 3].map(|node| table.reads_of(NodeId(node)))
    }

    #[test]
    fn announced_version_is_kept_until_the_node_restarts() {
        let table = SessionTable::default();
        [1, 2, 3]
            .into_iter()
            .for_each(|node| node_up(&table, node, 10));
        announce(&table, 2, 2);
        announce(&table, 3, 3);
        table.apply(Command::NodeDown {
            node: NodeId(3),
            boot: table.node(NodeId(3)).unwrap().boot,
        });
        assert_eq!((table.version(), reads(&table)), (1, [1, 2, 3]));

        let bytes = snapshot_bytes(&table);
        assert_eq!(reads(&read(SessionTable::default(), &bytes)), [1, 2, 3]);

        node_up(&table, 2, 20);
        assert_eq!(
            reads(&table),
            [1, 1, 3],
            "the node restarted with the older release"
        );
    }

    #[test]
    fn cluster_version_never_decreases() {
        let table = SessionTable::default();
        [1, 2, 3]
            .into_iter()
            .for_each(|node| node_up(&table, node, 10));
        announce(&table, 1, 2);
        announce(&table, 3, 3);
        let mut watched = table.watch_version();
        assert_eq!(
            table.apply(Command::Upgrade { version: 2 }),
            Reply::Upgraded
        );
        assert!(watched.has_changed().unwrap() && *watched.borrow_and_update() == 2);
        table.apply(Command::Upgrade { version: 1 });
        assert_eq!(
            (table.version(), watched.has_changed().unwrap()),
            (2, false)
        );
        assert_eq!(
            reads(&table),
            [2, 2, 3],
            "every member supports the cluster version"
        );

        let bytes = snapshot_bytes(&table);
        assert_eq!(&bytes[..5], b"MKST\x02");
        let again = read(SessionTable::default(), &bytes);
        assert_eq!(
            (again.version(), reads(&again), again.nodes()),
            (2, [2, 2, 3], table.nodes())
        );
        let old = SessionTable::default().supporting(1..=1);
        let refused = old.restore(&mut &bytes[..]).unwrap_err();
        assert_matches!(refused, SnapshotError::TooNew(_), "{refused}");
        assert_eq!((old.version(), old.nodes().len()), (1, 0));
        assert_eq!(again.node(NodeId(1)).map(|seen| seen.boot), Some(Boot(10)));
    }
}
