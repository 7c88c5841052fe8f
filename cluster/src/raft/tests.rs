//! Runs openraft's storage test suite on both logs, and tests the durability of the on-disk log.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::thread::{self, ThreadId};

use openraft::StorageError;
use openraft::storage::{RaftLogReader, RaftLogStorage, RaftSnapshotBuilder, RaftStateMachine};
use openraft::testing::log::{StoreBuilder, Suite};
use parking_lot::Mutex;
use tempfile::TempDir;

use super::log_memory::MemoryLog;
use super::machine::StateMachine;
use super::snapshots::{SnapshotStore, write_snapshot};
use super::{
    ApplyObserver, Entry, LogId, NodeAddress, Proposal, RedbLog, Runtime, SnapshotMeta, Types, Vote,
};
use crate::{
    BATCH_MAX_COMMANDS, Batch, BatchReply, Boot, Command, NodeId, SessionId, SessionTable,
};

struct NoopObserver;

impl ApplyObserver for NoopObserver {
    fn batch(&self, _batch: &Batch, _reply: &BatchReply, _bytes: usize) {}
    fn members(&self, _members: BTreeMap<NodeId, NodeAddress>) {}
    fn before_restore(&self) {}
    fn restored(&self) {}
}

fn machine(store: SnapshotStore) -> StateMachine {
    StateMachine::open(
        Arc::new(SessionTable::default()),
        store,
        Arc::default(),
        Arc::new(NoopObserver),
    )
    .unwrap()
}

struct InMemory;

impl StoreBuilder<Types, MemoryLog, StateMachine, ()> for InMemory {
    async fn build(&self) -> Result<((), MemoryLog, StateMachine), StorageError<Types>> {
        Ok((
            (),
            MemoryLog::default(),
            machine(SnapshotStore::Memory(Arc::default())),
        ))
    }
}

struct OnDisk;

impl StoreBuilder<Types, RedbLog, StateMachine, TempDir> for OnDisk {
    async fn build(&self) -> Result<(TempDir, RedbLog, StateMachine), StorageError<Types>> {
        let folder = TempDir::new().unwrap();
        let log = RedbLog::open(&folder.path().join("raft.redb")).unwrap();
        let machine = machine(SnapshotStore::Folder(folder.path().to_owned()));
        Ok((folder, log, machine))
    }
}

pub(super) fn run<T>(play: impl Future<Output = T>) -> T {
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .worker_threads(1)
        .enable_all()
        .build();
    runtime.unwrap().block_on(Runtime::scope(1, play))
}

#[test]
fn memory_log_passes_the_openraft_suite() {
    run(Suite::test_all(InMemory)).unwrap();
}

#[test]
fn disk_log_passes_the_openraft_suite() {
    run(Suite::test_all(OnDisk)).unwrap();
}

pub(super) fn log_id(index: u64) -> LogId {
    let mut bytes = Vec::new();
    [1, 1, index]
        .iter()
        .for_each(|n| crate::wire::put_number(&mut bytes, *n));
    super::codec::read_log_id(&mut crate::wire::Reader::new(bytes.into())).unwrap()
}

pub(super) fn entry(index: u64, bytes: usize) -> Entry {
    let payload = openraft::EntryPayload::Normal(Proposal(vec![index as u8; bytes].into()));
    Entry {
        log_id: log_id(index),
        payload,
    }
}

pub(super) async fn append(log: &mut RedbLog, entries: Vec<Entry>) {
    use openraft::type_config::TypeConfigExt;
    let (flushed, is_flushed) = Types::oneshot();
    log.append(entries, openraft::storage::IOFlushed::signal(flushed))
        .await
        .unwrap();
    is_flushed.await.unwrap().unwrap();
}

#[test]
fn flushed_state_survives_a_restart() {
    let folder = TempDir::new().unwrap();
    let path = folder.path().join("raft.redb");
    run(async {
        let mut log = RedbLog::open(&path).unwrap();
        log.save_vote(&Vote::new(7, 2)).await.unwrap();
        for index in 0..100 {
            append(&mut log, vec![entry(index, 100)]).await;
        }
        log.save_committed(Some(log_id(90))).await.unwrap();
        log.purge(log_id(49)).await.unwrap();
        log.truncate_after(Some(log_id(95))).await.unwrap();
    });
    run(async {
        let mut log = RedbLog::open(&path).unwrap();
        assert_eq!(log.read_vote().await.unwrap(), Some(Vote::new(7, 2)));
        assert_eq!(log.read_committed().await.unwrap(), Some(log_id(90)));
        let state = log.get_log_state().await.unwrap();
        assert_eq!(
            (state.last_purged_log_id, state.last_log_id),
            (Some(log_id(49)), Some(log_id(95)))
        );
        let entries = log.try_get_log_entries(..).await.unwrap();
        assert_eq!(
            entries.iter().map(|e| e.log_id.index).collect::<Vec<_>>(),
            (50..=95).collect::<Vec<_>>()
        );
    });
}

#[test]
fn large_purge_is_spread_over_transactions_and_leaves_no_gap() {
    let folder = TempDir::new().unwrap();
    let open = || RedbLog::open(&folder.path().join("raft.redb")).unwrap();
    // Returns the first and the last index, which must agree with the log's state.
    let extent = async |log: &mut RedbLog| {
        let state = log.get_log_state().await.unwrap();
        let first = state.last_purged_log_id.unwrap().index + 1;
        let last = state.last_log_id.unwrap().index;
        let entries = log.try_get_log_entries(..).await.unwrap();
        assert!(entries.iter().map(|e| e.log_id.index).eq(first..=last));
        (first, last)
    };
    run(async {
        let mut log = open();
        append(&mut log, (0..40).map(|i| entry(i, 100_000)).collect()).await;
        log.purge(log_id(29)).await.unwrap();
        assert_eq!(extent(&mut log).await, (30, 39));
        // The log may be closed at any step of the purge.
        drop(log);
        let mut log = open();
        assert!(extent(&mut log).await.0 <= 30);

        // Each transaction deletes at least one entry.
        log.purge(log_id(34)).await.unwrap();
        for index in 40..80 {
            append(&mut log, vec![entry(index, 100)]).await;
        }
        drop(log);
        let mut log = open();
        assert_eq!(extent(&mut log).await, (35, 79));

        // A snapshot from the leader ends beyond the log.
        log.purge(log_id(70)).await.unwrap();
        log.purge(log_id(199)).await.unwrap();
        append(&mut log, vec![entry(200, 100)]).await;
        drop(log);
        assert_eq!(extent(&mut open()).await, (200, 200));
    });
}

#[test]
fn stored_commit_index_never_exceeds_the_local_log() {
    let folder = TempDir::new().unwrap();
    let path = folder.path().join("raft.redb");
    run(async {
        let mut log = RedbLog::open(&path).unwrap();
        append(&mut log, vec![entry(0, 100), entry(1, 100)]).await;
        log.save_committed(Some(log_id(1))).await.unwrap();
        append(&mut log, vec![entry(2, 100)]).await;
        log.save_committed(Some(log_id(9))).await.unwrap();
        // Simulate a power failure after this transaction.
        append(&mut log, vec![entry(3, 100)]).await;
    });
    run(async {
        let mut log = RedbLog::open(&path).unwrap();
        assert_eq!(log.read_committed().await.unwrap(), Some(log_id(1)));
        assert_eq!(
            log.get_log_state().await.unwrap().last_log_id,
            Some(log_id(3))
        );
    });
}

#[test]
fn entries_beyond_the_cache_are_read_from_disk_in_batches() {
    let folder = TempDir::new().unwrap();
    run(async {
        let mut log = RedbLog::open(&folder.path().join("raft.redb")).unwrap();
        for index in 0..60 {
            append(&mut log, vec![entry(index, 500 * 1024)]).await;
        }
        let all = log.try_get_log_entries(..).await.unwrap();
        assert_eq!(
            all.iter().map(|e| e.log_id.index).collect::<Vec<_>>(),
            (0..60).collect::<Vec<_>>()
        );
        let mut next = 0;
        while next < 60 {
            let part = log.limited_get_log_entries(next, 60).await.unwrap();
            assert!(
                (1..=5).contains(&part.len()),
                "{} entries of half a MiB from {next}",
                part.len()
            );
            for entry in part {
                assert_eq!(entry.log_id.index, next);
                next += 1;
            }
        }
    });
}

#[test]
fn error_names_the_corrupt_file() {
    let folder = TempDir::new().unwrap();
    let path = folder.path().join("raft.redb");
    std::fs::write(&path, b"this is not a database, whatever its name says").unwrap();
    let error = RedbLog::open(&path)
        .err()
        .map(|error| error.to_string())
        .unwrap();
    assert!(error.contains("raft.redb"), "{error}");

    let snapshot = folder.path().join("snapshot");
    std::fs::write(&snapshot, b"MKRS\x01nonsense that goes on for a while").unwrap();
    let store = SnapshotStore::Folder(folder.path().to_owned());
    let opened = StateMachine::open(
        Arc::new(SessionTable::default()),
        store,
        Arc::default(),
        Arc::new(NoopObserver),
    );
    let error = opened.err().map(|error| error.to_string()).unwrap();
    assert!(error.contains("snapshot"), "{error}");
}

/// The log is purged up to the newer snapshot, so the node could never restart from the older one.
#[test]
fn locally_built_snapshot_does_not_replace_a_newer_installed_one() {
    let folder = TempDir::new().unwrap();
    for store in [
        SnapshotStore::Memory(Arc::default()),
        SnapshotStore::Folder(folder.path().to_owned()),
    ] {
        run(async {
            let snapshot = |index| {
                let meta = SnapshotMeta {
                    last_log_id: Some(log_id(index)),
                    ..SnapshotMeta::default()
                };
                let mut writer = store.begin("snapshot.test").unwrap();
                write_snapshot(
                    &mut writer,
                    &meta,
                    &Default::default(),
                    &SessionTable::default().freeze(),
                )
                .unwrap();
                (meta, writer.finish().unwrap())
            };
            store.make_current(&snapshot(5).1).unwrap();
            let mut machine = machine(store.clone());
            let mut builder = machine.get_snapshot_builder().await;
            let (meta, newer) = snapshot(9);
            machine.install_snapshot(&meta, newer).await.unwrap();
            let built = builder.build_snapshot().await.unwrap();
            assert_eq!(built.meta.last_log_id, Some(log_id(5)));
            let current = machine.get_current_snapshot().await.unwrap().unwrap();
            assert_eq!(current.meta.last_log_id, Some(log_id(9)));
        });
        let (last, _) = run(async { machine(store).applied_state().await }).unwrap();
        assert_eq!(last, Some(log_id(9)));
    }
}

/// Records the thread of each call that may have to handle many sessions.
#[derive(Default)]
struct ThreadRecorder(Mutex<Vec<ThreadId>>);

impl ThreadRecorder {
    fn record(&self) {
        self.0.lock().push(thread::current().id());
    }

    /// Returns for each call since the last time whether it ran on the current thread.
    fn take_inline(&self) -> Vec<bool> {
        let is_current = |id| id == thread::current().id();
        self.0.lock().drain(..).map(is_current).collect()
    }
}

impl ApplyObserver for ThreadRecorder {
    fn batch(&self, _batch: &Batch, _reply: &BatchReply, _bytes: usize) {
        self.record();
    }

    fn members(&self, _members: BTreeMap<NodeId, NodeAddress>) {}

    fn before_restore(&self) {
        self.record();
    }

    fn restored(&self) {
        self.record();
    }
}

/// Applies one log entry for each list of commands, in a single call.
async fn apply(machine: &mut StateMachine, batches: Vec<Vec<Command>>) {
    let entries = batches.into_iter().zip(1..).map(|(commands, index)| {
        let batch = Batch {
            node: NodeId(1),
            boot: Boot(0),
            number: 0,
            commands,
        };
        let entry = Entry {
            log_id: log_id(index),
            payload: openraft::EntryPayload::Normal(Proposal(batch.encode(crate::wire::FIRST))),
        };
        Ok((entry, None))
    });
    let entries = futures_util::stream::iter(entries);
    machine.apply(entries).await.unwrap();
}

fn open_command() -> Command {
    Command::Open {
        jid: xmpp_core::Jid::parse("juliet@example.com/balcony").unwrap(),
        session: SessionId {
            node: NodeId(1),
            number: 1,
        },
    }
}

#[test]
fn work_that_grows_with_the_table_runs_off_the_raft_thread() {
    let folder = TempDir::new().unwrap();
    let store = SnapshotStore::Folder(folder.path().to_owned());
    let threads = Arc::new(ThreadRecorder::default());
    let mut machine =
        StateMachine::open(Arc::default(), store, Arc::default(), threads.clone()).unwrap();
    run(async {
        let (node, boot) = (NodeId(1), Boot(1));
        let commands = [
            Command::NodeUp { node, start: 1 },
            open_command(),
            Command::NodeDown { node, boot },
            Command::Remove { node },
        ];
        apply(&mut machine, commands.map(|one| vec![one]).into()).await;
        assert_eq!(threads.take_inline(), [false, true, false, false]);

        let mut builder = machine.get_snapshot_builder().await;
        builder.build_snapshot().await.unwrap();
        let current = machine.get_current_snapshot().await.unwrap().unwrap();
        let installed = machine.install_snapshot(&current.meta, current.snapshot);
        installed.await.unwrap();
        assert_eq!(threads.take_inline(), [false, false]);
    });
}

#[tokio::test]
async fn other_tasks_run_between_full_batches() {
    let store = SnapshotStore::Memory(Arc::default());
    let threads = Arc::new(ThreadRecorder::default());
    let mut machine =
        StateMachine::open(Arc::default(), store, Arc::default(), threads.clone()).unwrap();
    let batches = vec![vec![open_command(); BATCH_MAX_COMMANDS]; 3];
    let mut applying = std::pin::pin!(apply(&mut machine, batches));
    for is_last in [false, false, true] {
        let is_done = futures_util::FutureExt::now_or_never(&mut applying).is_some();
        assert_eq!((threads.take_inline().len(), is_done), (1, is_last));
    }
}
