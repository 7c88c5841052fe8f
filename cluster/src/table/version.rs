//! The cluster's version: in which everything is written that goes between its nodes and onto their disks (`wire.rs`).
//!
//! It is the lowest that all members read. A log that says nothing of it is one of version 1. Each node says in the log
//! which version it reads, and the leader raises the cluster's when all of them read it (`member/upgrade.rs`).

use std::sync::atomic::{AtomicU8, Ordering};

use tokio::sync::watch;

use super::{Order, SessionTable};
use crate::wire::{FIRST, READS};
use crate::{Batch, NodeId, Reply};

pub(super) struct Version {
    /// The newest that this server reads.
    reads: u8,
    /// Asked for each peer message, and so without a lock.
    now: AtomicU8,
    /// The same, for those who wait for a later one.
    rises: watch::Sender<u8>,
}

impl Default for Version {
    fn default() -> Version {
        Version {
            reads: READS,
            now: AtomicU8::new(FIRST),
            rises: watch::Sender::new(FIRST),
        }
    }
}

impl SessionTable {
    /// The table of a server that reads no later version: for a simulation of an earlier release.
    pub fn reading(mut self, version: u8) -> SessionTable {
        self.version.reads = version;
        self
    }

    /// The cluster's version, as far as the log was applied.
    pub fn version(&self) -> u8 {
        self.version.now.load(Ordering::Acquire)
    }

    /// The newest version that this server reads.
    pub fn reads(&self) -> u8 {
        self.version.reads
    }

    /// Wakes when the version rises.
    pub fn watch_version(&self) -> watch::Receiver<u8> {
        self.version.rises.subscribe()
    }

    /// The newest version that a member reads, by what it said when it came last: the cluster's, if it said nothing.
    pub fn reads_of(&self, node: NodeId) -> u8 {
        self.node(node)
            .and_then(|seen| seen.reads)
            .unwrap_or(self.version())
    }

    /// Whether what nodes say of what they read is understood: a server of version 1 passes over it.
    pub(super) fn hears_versions(&self) -> bool {
        self.version.reads > FIRST
    }

    pub(super) fn hear_version(&self, order: &mut Order, batch: &Batch) {
        if let (true, Some(reads)) = (self.hears_versions(), batch.told_version())
            && let Some(seen) = order.nodes.seen_mut(batch.node)
        {
            seen.reads = Some(reads).filter(|reads| *reads > self.version());
        }
    }

    pub(super) fn upgrade(&self, order: &mut Order, version: u8) -> Reply {
        // One that was asked for twice may come behind a later one.
        let version = version.max(self.version());
        self.set_version(version);
        order
            .nodes
            .all_mut()
            .for_each(|seen| seen.reads = seen.reads.filter(|reads| *reads > version));
        Reply::Upgraded
    }

    /// To be called by those who apply commands.
    pub(super) fn set_version(&self, version: u8) {
        self.version.now.store(version, Ordering::Release);
        self.version
            .rises
            .send_if_modified(|now| std::mem::replace(now, version) != version);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{BatchReply, Boot, Command, SnapshotError};

    fn come(table: &SessionTable, node: u32, start: u64) {
        let up = Command::NodeUp {
            node: NodeId(node),
            start,
        };
        assert!(matches!(table.apply(up), Reply::NodeUp { .. }));
    }

    fn tell(table: &SessionTable, node: u32, reads: u8) {
        assert_eq!(
            table.apply_batch(&Batch::telling(NodeId(node), reads)),
            BatchReply::Applied(Vec::new())
        );
    }

    fn packed(table: &SessionTable) -> Vec<u8> {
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
    fn what_a_node_reads_is_known_until_another_server_comes_in_its_place() {
        let table = SessionTable::default();
        [1, 2, 3]
            .into_iter()
            .for_each(|node| come(&table, node, 10));
        let silent = packed(&table);
        tell(&table, 2, 2);
        tell(&table, 3, 3);
        table.apply(Command::NodeDown {
            node: NodeId(3),
            boot: table.node(NodeId(3)).unwrap().boot,
        });
        assert_eq!((table.version(), reads(&table)), (1, [1, 2, 3]));

        // A snapshot has it; a server of version 1 reads the same bytes, without that, and writes them so.
        let bytes = packed(&table);
        assert_eq!(reads(&read(SessionTable::default(), &bytes)), [1, 2, 3]);
        let old = read(SessionTable::default().reading(1), &bytes);
        assert_eq!((reads(&old), packed(&old).len()), ([1, 1, 1], silent.len()));
        tell(&old, 1, 2);
        assert_eq!(reads(&old), [1, 1, 1]);

        come(&table, 2, 20);
        assert_eq!(
            reads(&table),
            [1, 1, 3],
            "the server of before was started again"
        );
    }

    #[test]
    fn the_version_rises_and_never_falls() {
        let table = SessionTable::default();
        [1, 2, 3]
            .into_iter()
            .for_each(|node| come(&table, node, 10));
        tell(&table, 1, 2);
        tell(&table, 3, 3);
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
            "every member reads the cluster's version"
        );

        let bytes = packed(&table);
        assert_eq!(&bytes[..5], b"MKST\x02");
        let again = read(SessionTable::default(), &bytes);
        assert_eq!(
            (again.version(), reads(&again), again.nodes()),
            (2, [2, 2, 3], table.nodes())
        );
        let old = SessionTable::default().reading(1);
        let refused = old.restore(&mut &bytes[..]).unwrap_err();
        assert!(matches!(refused, SnapshotError::TooNew(_)), "{refused}");
        assert_eq!((old.version(), old.nodes().len()), (1, 0));
        assert_eq!(again.node(NodeId(1)).map(|seen| seen.boot), Some(Boot(10)));
    }
}
