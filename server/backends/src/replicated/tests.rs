//! One log applied to two files gives equal results, and the log's format is stable.

use std::assert_matches;
use std::collections::BTreeMap;
use std::os::unix::fs::FileExt;
use std::path::Path;
use std::sync::Arc;

use bytes::Bytes;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::outbox::{OutboxGate, OutboxLimits, WhenFull};
use meerkat_storage::*;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use rusqlite::params;
use xmpp_core::BareJid;

use super::applier::unhashed;
use super::codec::{
    DecodeError, EncodedBatch, decode, encode_change, encode_save, may_have_changes,
};
use crate::sqlite::replica::digest::{Demand, Snapshot};
use crate::sqlite::replica::entry::{
    BatchId, ChangeOutcome, EntryOutcome, FencedSave, LogEntry, ReplicatedChange, WriteBatch,
};
use crate::sqlite::replica::{FirstNode, Rewrite};
use crate::sqlite::{Options, Sqlite, backup};

const ACCOUNTS: u64 = 6;
const START: u64 = 1_800_000_000_000;

fn jid(number: u64) -> BareJid {
    BareJid::parse(&format!("user{number}@example.com")).expect("a JID")
}

fn options(path: &Path, bulk_rows: usize) -> Options {
    Options {
        is_replica: true,
        bulk_rows,
        ..Options::new(path)
    }
}

async fn first_copy(options: Options) -> Sqlite {
    let file = Sqlite::open(options).await.expect("opens");
    let first = FirstNode {
        identity: "identity".into(),
        name: "meerkat@one".into(),
        address: "one:4369".into(),
    };
    let created = file.rewrite(Rewrite::CreateCluster(first)).await;
    assert_eq!(created, Ok(true));
    file
}

fn write(write: Write) -> ReplicatedChange {
    ReplicatedChange::Write(Box::new(write))
}

fn create(number: u64) -> ReplicatedChange {
    write(Write::CreateAccount {
        jid: jid(number),
        secrets: Vec::new(),
        time: START,
        roster_epoch: number,
    })
}

fn entry(index: u64, changes: Vec<ReplicatedChange>) -> LogEntry {
    let id = BatchId {
        node: 1,
        start: 1,
        number: index,
    };
    let batch = WriteBatch {
        id,
        time: START + index * 100,
        has_events: true,
        changes,
        ..WriteBatch::default()
    };
    LogEntry {
        mark: unhashed(index),
        batch,
    }
}

fn message(random: &mut StdRng, time: u64) -> NewMessage {
    let owner = Owner {
        account: AccountNumber(random.random_range(1..=ACCOUNTS)),
        role: Role {
            waits: true,
            archived: random.random(),
            sent: false,
        },
        peer: RemoteJidHash(random.random_range(0..3)),
    };
    NewMessage {
        // The clocks of nodes differ, so times are not in the order of the ids.
        time: time - random.random_range(0..1_000),
        owners: [owner].into_iter().collect(),
        stanza: format!("<message id='{}'/>", random.random::<u32>()).into(),
    }
}

fn change(random: &mut StdRng, time: u64) -> ReplicatedChange {
    let number = random.random_range(1..=ACCOUNTS);
    let owner = AccountNumber(number);
    let job = Job::Retention;
    let purge = Write::PurgeArchive {
        owner,
        before: time - random.random_range(0..3_000),
        limit: random.random_range(1..10),
    };
    match random.random_range(0..7) {
        0 => write(purge),
        1 => write(Write::WithLease {
            lease: Lease {
                job,
                epoch: random.random_range(1..4),
            },
            write: Box::new(purge),
        }),
        2 => ReplicatedChange::Lease {
            job,
            holder: format!("holder {}", number % 2),
            millis: 4_000,
        },
        3 => ReplicatedChange::ClaimRooms(vec![jid(number), jid(99)]),
        4 => write(Write::DiscardEvents {
            bytes: 100,
            before: time - 5_000,
            limit: 3,
        }),
        5 => write(Write::SetBan {
            jid: jid(number),
            reason: Some("spam".into()),
        }),
        _ => write(Write::Retract {
            id: MessageId(random.random_range(1..300)),
            tombstone: Bytes::from_static(b"<message/>"),
            owners: vec![owner],
        }),
    }
}

fn random_log(seed: u64) -> Vec<LogEntry> {
    let random = &mut StdRng::seed_from_u64(seed);
    let mut log = vec![entry(1, (1..=ACCOUNTS).map(create).collect())];
    for index in 2..120 {
        let time = START + index * 100;
        let changes = (0..random.random_range(0..3) / 2).map(|_| change(random, time));
        let mut next = entry(index, changes.collect());
        let room = AccountNumber(1);
        let epoch = random.random_range(0..2);
        next.batch.saves.push(FencedSave {
            keys: Vec::new(),
            fence: random.random_bool(0.1).then_some(Fence { room, epoch }),
            drafts: (0..3).map(|_| message(random, time)).collect(),
        });
        for _ in 0..random.random_range(0..3) {
            let id = MessageId(random.random_range(1..index * 3));
            let owners = (1..=ACCOUNTS).map(|owner| (AccountNumber(owner), id));
            next.batch.acknowledged.extend(owners);
        }
        log.push(next);
    }
    log
}

async fn apply(file: &Sqlite, entries: &[LogEntry]) -> Vec<EntryOutcome> {
    file.apply_entries(entries.into()).await.expect("applies")
}

/// Returns the answers to the reads that the log affects.
async fn contents(file: &Sqlite) -> Vec<String> {
    let outbox = file.outbox(OutboxPosition(0), u64::MAX, 1_000).await;
    let mut answers = vec![format!("{outbox:?}")];
    for owner in (1..=ACCOUNTS).map(AccountNumber) {
        let everything = ArchiveFilter::default();
        let archived = file.archived(owner, &everything, PageEnd::Oldest, 1_000);
        answers.push(format!("{:?}", archived.await.expect("reads")));
        let queued = file.waiting(owner, MessageId(0), 1_000).await;
        answers.push(format!("{:?}", queued.expect("reads")));
        answers.push(format!("{:?}", file.account(&jid(owner.0)).await));
    }
    answers
}

async fn snapshot(path: &Path) -> Snapshot {
    let taken = Snapshot::take(&Options::new(path)).await;
    taken.expect("a snapshot")
}

/// Omits the table with the time at which each file became a first copy.
async fn digests(snapshot: Snapshot) -> BTreeMap<String, String> {
    let mut digest = snapshot.digest(Demand::default()).await.expect("scans");
    digest.tables.remove("replica_node");
    digest.tables
}

#[tokio::test]
async fn digests_depend_only_on_the_position_of_their_snapshot() {
    let folder = tempfile::tempdir().expect("a directory");
    let [lazy_path, eager_path] = ["lazy.db", "eager.db"].map(|name| folder.path().join(name));
    let lazy = first_copy(options(&lazy_path, 8_192)).await;
    let eager = first_copy(options(&eager_path, 7)).await;
    let mut log = random_log(1);
    let removal = write(Write::RemoveAccount { jid: jid(2) });
    log[59].batch.changes.push(removal);
    for entries in log.chunks(10) {
        let earlier = snapshot(&eager_path).await;
        let expected = digests(snapshot(&lazy_path).await).await;
        for entry in entries.chunks(1) {
            apply(&lazy, entry).await;
            apply(&eager, entry).await;
        }
        assert_eq!(digests(earlier).await, expected);
    }
    lazy.close().await;
    eager.close().await;
}

#[tokio::test]
async fn a_note_has_the_same_effect_after_a_restart() {
    let folder = tempfile::tempdir().expect("a directory");
    let settings = options(&folder.path().join("a.db"), 8_192);
    let file = first_copy(settings.clone()).await;
    let owner = AccountNumber(1);
    // Messages 1 and 3 surround the note, which acknowledges both, and is then retracted.
    let retract = write(Write::Retract {
        id: MessageId(2),
        tombstone: Bytes::from_static(b"<message/>"),
        owners: vec![owner],
    });
    let mut log = [entry(1, vec![create(1)]), entry(2, vec![retract])];
    log[0].batch.acknowledged = vec![(owner, MessageId(1)), (owner, MessageId(3))];
    for entry in &mut log {
        let draft = NewMessage {
            time: START,
            owners: [Owner::queued(owner)].into_iter().collect(),
            stanza: Bytes::from_static(b"<m/>"),
        };
        entry.batch.saves.push(FencedSave {
            keys: Vec::new(),
            fence: None,
            drafts: vec![draft],
        });
    }
    apply(&file, &log).await;
    let expected = contents(&file).await;
    file.close().await;
    let file = Sqlite::open(settings).await.expect("opens");
    assert_eq!(contents(&file).await, expected);
    file.close().await;
}

#[tokio::test]
async fn one_log_gives_equal_results_in_files_with_other_settings_and_histories() {
    for seed in 0..3 {
        let folder = tempfile::tempdir().expect("a directory");
        let log = random_log(seed);
        let steady = first_copy(options(&folder.path().join("steady.db"), 8_192)).await;
        let mut expected = Vec::new();
        for entry in log.chunks(1) {
            expected.extend(apply(&steady, entry).await);
        }

        let limits = OutboxLimits {
            max_bytes: 1,
            when_full: WhenFull::Wait,
        };
        let mut settings = options(&folder.path().join("0.db"), 7);
        settings.outbox = Some(Arc::new(OutboxGate::new(limits)));
        let mut other = first_copy(settings.clone()).await;
        let mut outcomes = Vec::new();
        for (part, entries) in log.chunks(30).enumerate() {
            for entries in entries.chunk_by(|_, next| !next.reads_archives()) {
                outcomes.extend(apply(&other, entries).await);
            }
            // Like a crash, a copy loses what is only in memory.
            let copy = folder.path().join(format!("{}.db", part + 1));
            backup::copy(&settings, &copy).await.expect("copies");
            other.close().await;
            settings.path = copy;
            other = Sqlite::open(settings.clone()).await.expect("opens");
        }

        assert_eq!(outcomes, expected, "seed {seed}");
        assert_eq!(contents(&other).await, contents(&steady).await);
        assert_eq!(other.replica_state(), steady.replica_state());
        other.close().await;
        steady.close().await;
    }
}

#[tokio::test]
async fn a_repeated_or_cancelled_batch_is_skipped() {
    let folder = tempfile::tempdir().expect("a directory");
    let file = first_copy(options(&folder.path().join("a.db"), 8)).await;
    let at = |index, entry: LogEntry| LogEntry {
        mark: unhashed(index),
        ..entry
    };
    let log = [
        entry(1, vec![create(1)]),
        at(2, entry(1, vec![create(1)])),
        entry(3, Vec::new()),
        at(4, entry(2, vec![create(2)])),
    ];
    let outcomes = apply(&file, &log).await;
    let skipped = outcomes.iter().map(|of| *of == EntryOutcome::Skipped);
    assert_eq!(skipped.collect::<Vec<_>>(), [false, true, false, true]);
    assert_eq!(file.count_accounts("example.com").await, Ok(1));
    assert_eq!(
        file.replica_state().map(|state| state.applied.index),
        Some(4)
    );
    file.close().await;
}

#[tokio::test]
async fn an_sql_error_of_one_write_does_not_stop_the_log() {
    let folder = tempfile::tempdir().expect("a directory");
    let settings = options(&folder.path().join("a.db"), 8);
    let file = first_copy(settings.clone()).await;
    let trigger =
        "CREATE TRIGGER rejects BEFORE INSERT ON account WHEN new.jid = 'user2@example.com'
        BEGIN SELECT raise(ABORT, 'rejected'); END";
    let connection = settings.connect().expect("connects");
    let created = connection.script(trigger);
    created.expect("creates the trigger");
    let outcomes = apply(&file, &[entry(1, (1..=3).map(create).collect())]).await;
    let [EntryOutcome::Applied { changes, .. }] = &outcomes[..] else {
        panic!("{outcomes:?}");
    };
    let account = |number| {
        Ok(ChangeOutcome::Written(WriteResult::Account(AccountNumber(
            number,
        ))))
    };
    assert_eq!((&changes[0], &changes[2]), (&account(1), &account(2)));
    assert_matches!(changes[1], Err(StoreError::Conflict(_)));
    file.close().await;
}

#[tokio::test]
async fn a_full_disk_applies_nothing_and_the_entry_succeeds_later() {
    let folder = tempfile::tempdir().expect("a directory");
    let path = folder.path().join("a.db");
    let file = first_copy(options(&path, 8)).await;
    apply(&file, &[entry(1, vec![create(1)])]).await;
    file.close().await;
    let mut large = entry(2, vec![create(2)]);
    let draft = NewMessage {
        time: START,
        owners: [Owner::queued(AccountNumber(1))].into_iter().collect(),
        stanza: vec![b' '; 1 << 20].into(),
    };
    large.batch.saves.push(FencedSave {
        keys: Vec::new(),
        fence: None,
        drafts: vec![draft],
    });

    let full = Options {
        max_bytes: Some(path.metadata().expect("exists").len() + 65_536),
        ..options(&path, 8)
    };
    let file = Sqlite::open(full).await.expect("opens");
    let failed = file.apply_entries([large.clone()].into()).await;
    assert_matches!(failed, Err(StoreError::OutOfSpace(_)));
    assert_eq!(
        file.replica_state().map(|state| state.applied.index),
        Some(1)
    );
    file.close().await;

    let file = Sqlite::open(options(&path, 8)).await.expect("opens");
    let expected = EntryOutcome::Applied {
        changes: vec![Ok(ChangeOutcome::Written(WriteResult::Account(
            AccountNumber(2),
        )))],
        saves: vec![Ok(vec![MessageId(1)])],
    };
    assert_eq!(apply(&file, &[large]).await, [expected]);
    file.close().await;
}

/// Overwrites the root page of a table, which may be in use.
async fn damage_table(path: &Path, table: &str) {
    let connection = Options::new(path).connect().expect("opens");
    let sql =
        "SELECT (rootpage - 1) * page_size FROM sqlite_schema, pragma_page_size WHERE name = ?";
    let offset = connection
        .one::<i64>(sql, params![table])
        .expect("the table exists");
    // A change and a checkpoint make other connections read the page from the file again.
    let sql = "UPDATE replica SET syncs = syncs + 1; PRAGMA wal_checkpoint(TRUNCATE)";
    let checkpoint = connection.script(sql);
    checkpoint.expect("checkpoints");
    connection.close().expect("closes");
    let file = std::fs::File::options().write(true).open(path);
    let written = file.expect("opens").write_all_at(&[0xa5; 8], offset as u64);
    written.expect("writes");
}

#[tokio::test]
async fn a_damaged_page_stops_applying_unless_the_file_is_the_only_copy() {
    for is_only_copy in [true, false] {
        let folder = tempfile::tempdir().expect("a directory");
        let path = folder.path().join("a.db");
        let file = first_copy(options(&path, 8)).await;
        if !is_only_copy {
            let (name, address) = ("meerkat@two".into(), "two:4369".into());
            apply(
                &file,
                &[entry(
                    1,
                    vec![ReplicatedChange::RegisterNode { name, address }],
                )],
            )
            .await;
        }
        damage_table(&path, "replica_lease").await;
        let lease = ReplicatedChange::Lease {
            job: Job::Retention,
            holder: "holder".into(),
            millis: 1,
        };
        let applied = file
            .apply_entries([entry(2, vec![lease, create(1)])].into())
            .await;
        if is_only_copy {
            assert!(applied.expect("applies")[0].damage().is_some());
            assert_eq!(file.count_accounts("example.com").await, Ok(1));
        } else {
            assert_matches!(applied, Err(StoreError::Corrupt(_)));
        }
        file.close().await;
    }
}

#[tokio::test]
async fn a_damaged_index_on_the_only_copy_rejects_only_the_changes_that_read_it() {
    let folder = tempfile::tempdir().expect("a directory");
    let path = folder.path().join("a.db");
    let file = first_copy(options(&path, 1_000)).await;
    let random = &mut StdRng::seed_from_u64(1);
    let mut saving = entry(1, (1..=ACCOUNTS).map(create).collect());
    let drafts: Vec<NewMessage> = (0..8).map(|_| message(random, START)).collect();
    let owner = drafts[0].owners[0].account;
    saving.batch.saves.push(FencedSave {
        keys: Vec::new(),
        fence: None,
        drafts,
    });
    apply(&file, &[saving]).await;
    damage_table(&path, "waiting").await;

    let purge = write(Write::PurgeArchive {
        owner,
        before: START + 1,
        limit: 8,
    });
    let purging = entry(2, vec![purge, create(ACCOUNTS + 1)]);
    let applied = file.apply_entries([purging].into()).await;
    assert!(applied.expect("applies")[0].damage().is_some());
    assert_eq!(file.count_accounts("example.com").await, Ok(ACCOUNTS + 1));

    // The tail is now old enough to be indexed after an acknowledgement.
    let mut acknowledging = entry(3, Vec::new());
    acknowledging.batch.time += 2 * meerkat_base::time::DAY;
    acknowledging.batch.acknowledged.push((owner, MessageId(1)));
    let applied = file.apply_entries([acknowledging].into()).await;
    assert!(applied.expect("applies")[0].damage().is_none());
    file.close().await;
}

#[tokio::test]
async fn a_standalone_server_opens_a_replica_only_after_its_sole_member_has_stopped() {
    let folder = tempfile::tempdir().expect("a directory");
    let path = folder.path().join("a.db");
    let file = first_copy(options(&path, 8)).await;
    apply(&file, &[entry(1, vec![create(1)])]).await;
    file.close().await;
    let refused = Sqlite::open(Options::new(&path)).await.err();
    assert!(refused.is_some_and(|error| error.reason().contains("belongs to a cluster")));

    let file = Sqlite::open(options(&path, 8)).await.expect("opens");
    assert_eq!(file.rewrite(Rewrite::Close).await, Ok(true));
    file.close().await;
    let file = Sqlite::open(Options::new(&path)).await.expect("opens");
    assert_eq!(file.replica_state(), None);
    assert_eq!(file.count_accounts("example.com").await, Ok(1));
    file.close().await;
}

fn sample_record() -> Bytes {
    let draft = NewMessage {
        time: 5,
        owners: [Owner::queued(AccountNumber(6))].into_iter().collect(),
        stanza: Bytes::from_static(b"<m/>"),
    };
    // The last variants of their enums, so that inserting another before them changes the bytes.
    let changes = [
        write(Write::Retract {
            id: MessageId(7),
            tombstone: Bytes::from_static(b"t"),
            owners: vec![AccountNumber(8)],
        }),
        ReplicatedChange::UpdateNode {
            id: 9,
            address: "a".into(),
            state: NodeState::Removed,
        },
    ];
    let batch = EncodedBatch {
        id: BatchId {
            node: 1,
            start: 2,
            number: 3,
        },
        time: 4,
        has_events: true,
        has_compact_rows: false,
        changes: &changes.map(|change| encode_change(&change).expect("encodes")),
        saves: &[encode_save(None, &[draft], &[])],
        acknowledged: &[(AccountNumber(10), MessageId(11))],
    };
    batch.to_record()
}

#[test]
fn the_record_format_is_stable() {
    let record = sample_record();
    let expected =
        "01 01020304 01 02 07 001a0701740108 05 0709016102 01 00 01 05 01060100 043c6d2f3e 01 0a0b";
    assert_eq!(
        hex::encode(&record[..record.len() - 4]),
        expected.replace(' ', "")
    );
    let batch = decode(&record).expect("decodes");
    assert_eq!(batch.saves[0].drafts[0].stanza, "<m/>");
    assert_eq!(batch.acknowledged, [(AccountNumber(10), MessageId(11))]);
}

#[test]
fn header_shows_whether_a_record_has_changes() {
    let batch = decode(&sample_record()).expect("decodes");
    let only_messages = EncodedBatch {
        id: batch.id,
        time: batch.time,
        has_events: true,
        has_compact_rows: true,
        changes: &[],
        saves: &[encode_save(None, &batch.saves[0].drafts, &[])],
        acknowledged: &batch.acknowledged,
    };
    assert!(!may_have_changes(&only_messages.to_record()));
    assert_eq!(only_messages.to_record()[5], 3, "the flags");
    assert!(
        decode(&only_messages.to_record()).is_ok_and(|it| it.has_compact_rows && it.has_events)
    );
    assert!(may_have_changes(&sample_record()));
    assert!(may_have_changes(&sample_record().slice(..3)));
}

#[test]
fn every_flipped_bit_of_a_record_is_detected() {
    let record = sample_record();
    for bit in 0..record.len() * 8 {
        let mut flipped = record.to_vec();
        flipped[bit / 8] ^= 1 << (bit % 8);
        assert_eq!(decode(&flipped.into()).err(), Some(DecodeError::Checksum));
    }
}
