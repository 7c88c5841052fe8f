//! Saves lock only their owners, and each owner's IDs increase in commit order
//! (delivery: commit-order).

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use meerkat_backends::postgres::{Postgres, diagnose};
use meerkat_base::finding::Level;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{AccountNumber, Archive, MessageId, NewMessage, Owner, Role, Store};
use meerkat_tests::services::postgres::PostgresServer;
use meerkat_tests::speed;
use meerkat_tests::writers::Writers;
use sqlx::postgres::PgConnection;
use sqlx::{AssertSqlSafe, Connection};
use tokio::task::{JoinHandle, JoinSet};

use crate::postgres::fixture::{bare, create, eventually, open, options, read_on, save, waiting};

const ROMEO: AccountNumber = AccountNumber(1);
const JULIET: AccountNumber = AccountNumber(2);
const NURSE: AccountNumber = AccountNumber(3);
const ALL: [AccountNumber; 3] = [ROMEO, JULIET, NURSE];

const SLOW: &str = "<message><body>slow</body></message>";
/// The first arguments of a save: `SLOW`, archived and pending for Romeo.
const MESSAGE_FOR_ROMEO: &str = "pg_backend_pid(), 'slow', 1, '{1}',
    ARRAY['<message><body>slow</body></message>']::bytea[], ARRAY['{1}'], '{1}', '{1}', '{3}', '{0}'";

/// A database with the three accounts, and a connection that plays a node whose commit is slow.
struct Database {
    url: String,
    store: Arc<Postgres>,
    slow: PgConnection,
}

impl Database {
    async fn new() -> Database {
        Database::at(PostgresServer::prepared().await).await
    }

    async fn at(url: String) -> Database {
        let store = open(&url).await;
        for (name, number) in ["romeo", "juliet", "nurse"].into_iter().zip(ALL) {
            let jid = format!("{name}@example.com");
            assert_eq!(create(&store, &jid).await, Ok(number));
        }
        let slow = PgConnection::connect(&url).await.expect("connects");
        Database { url, store, slow }
    }

    async fn execute(&mut self, sql: &str) {
        let run = sqlx::raw_sql(AssertSqlSafe(sql.to_owned())).execute(&mut self.slow);
        run.await.expect("valid SQL");
    }

    async fn begin_save_for_romeo(&mut self) {
        let rest = "'{}', '{}', 1::bigint << 60, 0, '{1}', false";
        self.execute(&format!(
            "BEGIN; SELECT meerkat_save_batch({MESSAGE_FOR_ROMEO}, {rest})"
        ))
        .await;
    }

    async fn until_blocked(&mut self, transactions: i64) {
        let count = "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND NOT granted
            AND database = (SELECT oid FROM pg_database WHERE datname = current_database())";
        eventually(async || {
            let blocked = sqlx::query_scalar(count).fetch_one(&mut self.slow).await;
            let blocked: i64 = blocked.expect("reads");
            (blocked >= transactions).then_some(()).ok_or(blocked)
        })
        .await;
    }

    /// Starts a save, and waits until it is blocked.
    async fn blocked_save(&mut self, owners: &[AccountNumber]) -> JoinHandle<MessageId> {
        let (store, owners) = (self.store.clone(), owners.to_vec());
        let saving =
            tokio::spawn(async move { save(&store, &owners, "blocked").await.expect("saves") });
        self.until_blocked(1).await;
        saving
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn paging_readers_of_busy_owners_miss_nothing() {
    assert_eq!(missed_by_paging_readers(Database::new().await).await, 0);
}

/// Shows that the previous test can fail.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn paging_readers_miss_entries_without_the_locks() {
    let mut database = Database::new().await;
    let unlock = "CREATE OR REPLACE FUNCTION meerkat_lock_owners(of_owners bigint[]) RETURNS void
        LANGUAGE plpgsql AS 'BEGIN END'";
    database.execute(unlock).await;
    assert!(missed_by_paging_readers(database).await > 0);
}

/// Four nodes save for overlapping pairs of owners, listed in both orders, while each owner's queue
/// is read after the last ID seen.
async fn missed_by_paging_readers(mut database: Database) -> usize {
    const NODES: usize = 4;
    const SAVES: usize = 30;
    // The pause lies between the assignment of an ID and its commit.
    let pause = "CREATE FUNCTION pause() RETURNS trigger LANGUAGE plpgsql
            AS 'BEGIN PERFORM pg_sleep(random() * 0.008); RETURN NULL; END';
        CREATE TRIGGER pause AFTER INSERT ON waiting FOR EACH STATEMENT EXECUTE FUNCTION pause()";
    database.execute(pause).await;
    let opening = (0..NODES).map(|_| open(&database.url));
    let nodes = futures_util::future::join_all(opening).await;
    let is_written = Arc::new(AtomicBool::new(false));
    let read = |owner| read_on(database.store.clone(), owner, is_written.clone());
    let readers: JoinSet<usize> = ALL.into_iter().map(read).collect();
    let write = |(node, store): (usize, Arc<Postgres>)| async move {
        for turn in node..node + SAVES {
            let owners = [ALL[turn % 3], ALL[(turn + 1 + node % 2) % 3]];
            save(&store, &owners, "busy").await.expect("saves");
        }
    };
    let writers: JoinSet<()> = nodes.into_iter().enumerate().map(write).collect();
    writers.join_all().await;
    is_written.store(true, Ordering::SeqCst);
    2 * NODES * SAVES - readers.join_all().await.into_iter().sum::<usize>()
}

#[tokio::test]
async fn a_slow_commit_delays_only_its_owners() {
    let mut database = Database::new().await;
    database.begin_save_for_romeo().await;
    let store = database.store.clone();
    save(&store, &[JULIET], "free").await.expect("saves");
    store.barrier(JULIET).await.expect("passes");
    store.health().await.expect("is writable");
    let room = [bare("nurse@example.com")];
    store.claim_rooms(&room).await.expect("claims");

    let blocked = database.blocked_save(&[JULIET, ROMEO]).await;
    database.execute("COMMIT").await;
    let later = blocked.await.expect("saves");
    assert!(waiting(&store, ROMEO).await[SLOW] < later);
}

#[tokio::test]
async fn a_claim_waits_for_the_saves_of_its_room() {
    let mut database = Database::new().await;
    database.begin_save_for_romeo().await;
    let store = database.store.clone();
    let claim = tokio::spawn(async move { store.claim_rooms(&[bare("romeo@example.com")]).await });
    database.until_blocked(1).await;
    database.execute("COMMIT").await;
    assert_eq!(claim.await.expect("ends").expect("claims").len(), 1);
}

/// The blocked save has not locked Juliet yet, but a check for her retry must find it
/// (delivery: client-retry).
#[tokio::test]
async fn a_barrier_waits_for_a_save_that_is_blocked_by_another_owner() {
    let mut database = Database::new().await;
    let other = open(&database.url).await;
    database.begin_save_for_romeo().await;
    let _blocked = database.blocked_save(&[ROMEO, JULIET]).await;
    let check = tokio::spawn(async move {
        other.barrier(JULIET).await.expect("passes");
        waiting(&other, JULIET).await
    });
    database.until_blocked(2).await;
    database.execute("COMMIT").await;
    assert!(check.await.expect("reads").contains_key("blocked"));
}

/// A save that waited with the barrier would hold no lock, so another node's barrier would miss it
/// (delivery: client-retry).
#[tokio::test]
async fn a_save_does_not_wait_with_a_barrier_of_its_batch() {
    let mut database = Database::new().await;
    // A blocked save holds this lock, and every barrier waits for it.
    let lock = "BEGIN; SELECT pg_advisory_xact_lock_shared(19819, 6)";
    database.execute(lock).await;
    let store = database.store.clone();
    let saving = async {
        save(&store, &[JULIET], "free").await.expect("saves");
        database.until_blocked(1).await;
        database.execute("COMMIT").await;
    };
    // Both are queued before the writer runs, because the runtime has one thread.
    let both = futures_util::future::join(saving, store.barrier(NURSE));
    let ended = tokio::time::timeout(Duration::from_secs(30), both).await;
    let ((), passed) = ended.expect("the save does not wait for the barrier");
    passed.expect("passes");
}

/// The slow commit may be the last one of a node that has crashed.
#[tokio::test]
async fn the_push_scan_waits_for_a_slow_commit() {
    let mut database = Database::new().await;
    database.begin_save_for_romeo().await;
    let store = database.store.clone();
    let scan = tokio::spawn(async move { store.push_candidates(AccountNumber(0), 60_000).await });
    database.until_blocked(1).await;
    database.execute("COMMIT").await;
    scan.await.expect("ends").expect("scans");
}

#[tokio::test]
async fn the_full_text_index_does_not_pass_a_slow_commit() {
    let mut database = Database::new().await;
    let mut options = options(&database.url);
    options.full_text = true;
    let indexing = Arc::new(Postgres::open(options).await.expect("opens"));
    database.begin_save_for_romeo().await;
    let role = Role {
        archived: true,
        ..Role::QUEUED
    };
    let later = NewMessage {
        time: 1,
        owners: [Owner {
            role,
            ..Owner::queued(JULIET)
        }]
        .into_iter()
        .collect(),
        stanza: "<message><body>slow</body></message>".into(),
    };
    database.store.save(vec![later]).await.expect("saves");
    let search = |owner| {
        let store = indexing.clone();
        tokio::spawn(async move {
            let filter = ArchiveFilter {
                text: Some("slow".to_owned()),
                ..ArchiveFilter::default()
            };
            let found = store.archived(owner, &filter, PageEnd::Oldest, 10).await;
            found.expect("searches").len()
        })
    };
    let early = search(JULIET);
    database.until_blocked(1).await;
    database.execute("COMMIT").await;
    assert_eq!(early.await.expect("ends"), 1);
    assert_eq!(search(ROMEO).await.expect("ends"), 1);
}

#[tokio::test]
async fn a_batch_larger_than_a_block_of_ids_shares_none_with_the_next() {
    let mut database = Database::new().await;
    let message = NewMessage {
        time: 1,
        owners: [Owner::queued(ROMEO)].into_iter().collect(),
        stanza: "<message/>".into(),
    };
    // With the sequence ahead of the clock, consecutive saves get adjacent ids.
    let ahead = "SELECT setval('message_id', meerkat_now() + (60000::bigint << 20))";
    database.execute(ahead).await;
    let mut last = MessageId(0);
    for count in [4096, 4097, 1] {
        let saved = database.store.save(vec![message.clone(); count]).await;
        let ids = saved.expect("saves");
        assert!(ids[0] > last);
        last = ids[count - 1];
    }
}

/// Together they commit ten times as often as one node.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn fifty_nodes_commit_in_time() {
    let writers = Writers::start(50, Duration::from_millis(20)).await;
    let one = writers.commit_rate(1, Duration::from_secs(1)).await;
    let fifty = writers.commit_rate(50, Duration::from_secs(3)).await;
    let factor = if speed::is_checked() { 10.0 } else { 0.0 };
    assert!(fifty > factor * one, "{fifty:.0} and {one:.0} commits/s");
}

#[tokio::test]
async fn a_batch_that_exceeds_the_lock_table_takes_the_global_lock_and_doctor_warns() {
    let server =
        PostgresServer::start("fsync = off\nmax_connections = 20\nmax_locks_per_transaction = 32");
    let mut database = Database::at(server.url("postgres")).await;
    database.begin_save_for_romeo().await;
    let messages = (2..2_000).map(AccountNumber).map(|owner| NewMessage {
        time: 1,
        owners: [Owner::queued(owner)].into_iter().collect(),
        stanza: "many".into(),
    });
    let (store, messages) = (database.store.clone(), messages.collect());
    let saving = tokio::spawn(async move { store.save(messages).await });
    database.until_blocked(1).await;
    database.execute("COMMIT").await;
    saving.await.expect("ends").expect("saves");
    assert!(waiting(&database.store, NURSE).await.contains_key("many"));

    let findings = diagnose::examine(&options(&database.url)).await;
    let finding = findings
        .iter()
        .find(|finding| {
            finding
                .seen
                .contains("each running node can lock 160 accounts")
        })
        .expect("doctor warns");
    assert_eq!(finding.level, Level::Warning);
    let advice = finding.advice.as_deref().unwrap_or_default();
    assert!(
        advice.contains("max_locks_per_transaction = 256"),
        "{advice}"
    );
}
