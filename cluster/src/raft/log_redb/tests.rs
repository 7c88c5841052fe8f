//! Tests the journal on copies of an open log's files, which are what a crash leaves behind.

use std::fs;
use std::ops::Range;

use tempfile::TempDir;

use super::*;
use crate::raft::history::sealing::seal;
use crate::raft::tests::{append, entry, log_id, run};

const BLOCK: usize = 4096;

type Fault<'a> = &'a dyn Fn(&Files);

struct Files(TempDir);

impl Files {
    fn new() -> Files {
        Files(TempDir::new().unwrap())
    }

    fn log(&self) -> PathBuf {
        self.0.path().join("raft.redb")
    }

    fn journal(&self) -> PathBuf {
        journal::path_of(&self.log())
    }

    fn open(&self) -> RedbLog {
        RedbLog::open(&self.log()).unwrap()
    }

    fn after_crash(&self) -> Files {
        let copy = Files::new();
        fs::copy(self.log(), copy.log()).unwrap();
        fs::copy(self.journal(), copy.journal()).unwrap();
        copy
    }

    fn flip_journal_bit(&self, offset: usize) {
        let mut bytes = fs::read(self.journal()).unwrap();
        bytes[offset] ^= 1;
        fs::write(self.journal(), bytes).unwrap();
    }

    async fn entries(&self) -> Vec<Entry> {
        self.open().try_get_log_entries(..).await.unwrap()
    }
}

fn sealed(index: u64, bytes: usize) -> Entry {
    let mut entry = entry(index, bytes);
    seal(&mut entry, Some(1), 0);
    entry
}

fn small(indexes: Range<u64>) -> Vec<Entry> {
    indexes.map(|index| sealed(index, 100)).collect()
}

async fn append_each(log: &mut RedbLog, entries: Vec<Entry>) {
    for entry in entries {
        append(log, vec![entry]).await;
    }
}

#[test]
fn small_appends_write_only_the_journal_and_survive_a_crash() {
    run(async {
        let files = Files::new();
        let mut log = files.open();
        append_each(&mut log, small(0..1)).await;
        let before = fs::read(files.log()).unwrap();
        append_each(&mut log, small(1..10)).await;
        log.save_committed(Some(log_id(8))).await.unwrap();
        append_each(&mut log, small(10..11)).await;
        log.save_committed(Some(log_id(20))).await.unwrap();
        append_each(&mut log, small(11..12)).await;
        assert!(fs::read(files.log()).unwrap() == before);

        let crashed = files.after_crash();
        assert_eq!(crashed.entries().await, small(0..12));
        let committed = crashed.open().read_committed().await.unwrap();
        assert_eq!(committed, Some(log_id(8)));
    });
}

#[test]
fn crash_loses_nothing_whatever_the_sizes_and_however_often_the_journal_is_reused() {
    run(async {
        let files = Files::new();
        let mut log = files.open();
        let bytes = |index: u64| match index % 97 {
            96 => 100_000,
            _ => (index as usize * 7919) % 30_000,
        };
        let entries: Vec<Entry> = (0..200).map(|index| sealed(index, bytes(index))).collect();
        for (index, entry) in entries.iter().enumerate() {
            append(&mut log, vec![entry.clone()]).await;
            if index % 33 == 32 {
                assert!(files.after_crash().entries().await == entries[..=index]);
            }
        }
        assert!(log.try_get_log_entries(..).await.unwrap() == entries);
    });
}

#[test]
fn truncated_entries_do_not_return_from_the_journal() {
    run(async {
        let files = Files::new();
        let mut log = files.open();
        append_each(&mut log, small(0..10)).await;
        log.truncate_after(Some(log_id(4))).await.unwrap();
        assert_eq!(files.after_crash().entries().await, small(0..5));
        append(&mut log, vec![sealed(5, 7)]).await;
        let expected = [small(0..5), vec![sealed(5, 7)]].concat();
        assert_eq!(files.after_crash().entries().await, expected);
    });
}

#[test]
fn purges_leave_no_gap_before_the_journal() {
    run(async {
        let files = Files::new();
        let mut log = files.open();
        append_each(&mut log, small(0..10)).await;
        log.purge(log_id(5)).await.unwrap();
        append_each(&mut log, small(10..13)).await;
        assert_eq!(files.after_crash().entries().await, small(6..13));

        // A snapshot from the leader ends beyond the log.
        log.purge(log_id(99)).await.unwrap();
        append_each(&mut log, small(100..103)).await;
        assert_eq!(files.after_crash().entries().await, small(100..103));
    });
}

/// The entry that raises the cluster version may never be committed.
#[test]
fn entries_that_an_earlier_release_reads_bypass_an_existing_journal() {
    run(async {
        let files = Files::new();
        let mut log = files.open();
        append_each(&mut log, vec![entry(0, 100), sealed(1, 100)]).await;
        log.truncate_after(Some(log_id(0))).await.unwrap();
        append_each(&mut log, vec![entry(1, 100), entry(2, 100)]).await;
        let journal = fs::read(files.journal()).unwrap();
        assert!(journal.iter().all(|byte| *byte == 0));
    });
}

#[test]
fn incomplete_last_record_is_dropped() {
    run(async {
        let files = Files::new();
        let mut log = files.open();
        append_each(&mut log, small(0..4)).await;
        let crashed = files.after_crash();
        crashed.flip_journal_bit(2 * BLOCK + 50);
        assert_eq!(crashed.entries().await, small(0..3));
    });
}

#[test]
fn loss_of_acknowledged_entries_is_reported_as_damage() {
    run(async {
        let files = Files::new();
        let mut log = files.open();
        append_each(&mut log, small(0..4)).await;
        let older = files.after_crash();
        log.save_vote(&Vote::new(2, 1)).await.unwrap();
        append_each(&mut log, small(4..7)).await;

        let faults: [(&str, Fault); 5] = [
            ("byte 0 is corrupt", &|files| files.flip_journal_bit(3)),
            ("byte 4096 is corrupt", &|files| {
                files.flip_journal_bit(BLOCK + 50)
            }),
            ("missing", &|files| {
                fs::remove_file(files.journal()).unwrap()
            }),
            ("truncated", &|files| {
                fs::write(files.journal(), "").unwrap()
            }),
            ("has lost entries", &|files| {
                fs::copy(older.log(), files.log()).unwrap();
            }),
        ];
        for (expected, fault) in faults {
            let crashed = files.after_crash();
            fault(&crashed);
            // The failed attempt must not make the next one succeed.
            assert!(RedbLog::open(&crashed.log()).is_err());
            let damage = find_damage(&crashed.log()).unwrap_or_default();
            assert!(
                damage.contains("raft.journal") && damage.contains(expected),
                "{damage}"
            );
        }
    });
}

/// An earlier release reads only the redb file.
#[test]
fn journal_exists_only_while_a_log_with_sealed_entries_is_open() {
    run(async {
        let files = Files::new();
        let mut log = files.open();
        append_each(&mut log, vec![entry(0, 100), entry(1, 100)]).await;
        assert!(!files.journal().exists());
        append_each(&mut log, small(2..5)).await;
        assert!(files.journal().exists());
        drop(log);
        assert!(!files.journal().exists());
        assert_eq!(files.entries().await[2..], small(2..5));
    });
}
