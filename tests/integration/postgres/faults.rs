//! A database that starts late, stops, restarts, hangs, terminates connections, or rejects writes.
//!
//! A message reported as saved is stored exactly once. A message reported as not saved is not
//! stored.

use std::assert_matches;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use meerkat_backends::postgres::Postgres;
use meerkat_storage::in_doubt::Outcome;
use meerkat_storage::{AccountNumber, OfflineQueue, Store, StoreError, Users, Write};
use meerkat_tests::services::postgres::PostgresServer;
use meerkat_tests::speed;
use meerkat_tests::wait_until;
use sqlx::Connection;
use sqlx::postgres::PgConnection;

use crate::postgres::fixture::{bare, create, open, open_with_short_timeouts, save, waiting};

/// Terminates all of the store's connections at irregular intervals, whatever they are doing.
#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn killed_connections_cause_no_loss_or_duplicates() {
    let server = PostgresServer::shared();
    let url = server.database().await;
    let store = open(&url).await;
    let load = Load::start(&store, 8).await;
    let mut killer = PgConnection::connect(&url).await.expect("connects");
    let mut killed = 0;
    for round in 0..60 {
        tokio::time::sleep(Duration::from_millis(20 + round * 37 % 200)).await;
        // A commit, and a poll of the primary, are attempted eight times. On a slow machine every
        // attempt would be killed, which correctly counts as an outage.
        if round % 4 == 3 {
            load.saves(1).await;
            until_primary_is_polled(&mut killer).await;
        }
        let ended: i64 = sqlx::query_scalar(
            "SELECT count(*) FILTER (WHERE pg_terminate_backend(pid)) FROM pg_stat_activity
             WHERE datname = current_database() AND application_name = 'meerkat'",
        )
        .fetch_one(&mut killer)
        .await
        .expect("kills");
        killed += ended;
    }
    let report = load.stop().await;
    println!("{killed} connections killed, {report}");
    assert!(killed > 20, "{killed} connections");
    report.check(&store).await;
    assert!(report.saved.len() > 20, "{report}");
    assert!(
        report.refused.is_empty(),
        "the store should reconnect: {report}"
    );
}

/// Waits until the store's monitor has a connection on which it has completed a poll.
async fn until_primary_is_polled(connection: &mut PgConnection) {
    let sql = "SELECT EXISTS (SELECT FROM pg_stat_activity
        WHERE datname = current_database() AND application_name = 'meerkat' AND state = 'idle'
            AND query LIKE '%FROM lineage%')";
    wait_until!(
        Duration::from_secs(30),
        sqlx::query_scalar::<_, bool>(sql)
            .fetch_one(&mut *connection)
            .await
            .expect("reads"),
        "the primary is not polled"
    );
}

fn resumed_after(started: Instant) -> String {
    format!("resumed {:?}", started.elapsed())
}

async fn control(server: &Arc<PostgresServer>, word: &'static str) {
    let server = server.clone();
    tokio::task::spawn_blocking(move || server.control(word))
        .await
        .expect("it does");
}

fn is_suspended(pid: &i32) -> bool {
    let status = std::fs::read_to_string(format!("/proc/{pid}/status"));
    status.is_ok_and(|status| status.contains("(stopped)"))
}

fn signal(pids: &[i32], name: &str) {
    for pid in pids {
        let sent = std::process::Command::new("kill")
            .args([format!("-{name}"), pid.to_string()])
            .status();
        // The backend of a name check lives only for a moment.
        let has_exited = !std::path::Path::new(&format!("/proc/{pid}")).exists();
        assert!(sent.expect("kill starts").success() || has_exited);
    }
}

/// Senders that save messages continuously and record the results.
struct Load {
    owner: AccountNumber,
    saved: Arc<AtomicUsize>,
    over: Arc<AtomicBool>,
    senders: tokio::task::JoinSet<Report>,
}

#[derive(Default)]
struct Report {
    owner: Option<AccountNumber>,
    saved: BTreeSet<String>,
    refused: BTreeSet<String>,
    /// The errors of the refused messages.
    reasons: BTreeSet<String>,
    /// Accounts reported as created, which must exist afterwards.
    accounts: BTreeSet<String>,
}

impl Load {
    async fn start(store: &Arc<Postgres>, senders: usize) -> Load {
        let owner = create(store, "owner@example.com").await.expect("creates");
        let saved = Arc::<AtomicUsize>::default();
        let over = Arc::<AtomicBool>::default();
        let mut load = Load {
            owner,
            saved,
            over,
            senders: tokio::task::JoinSet::new(),
        };
        for sender in 0..senders {
            load.senders.spawn(send(
                store.clone(),
                owner,
                sender,
                load.saved.clone(),
                load.over.clone(),
            ));
        }
        load
    }

    /// Waits until `more` further messages are saved, so that a fault happens under load even on a
    /// slow machine.
    async fn saves(&self, more: usize) {
        let wanted = self.saved.load(Ordering::SeqCst) + more;
        wait_until!(
            Duration::from_secs(30),
            self.saved.load(Ordering::SeqCst) >= wanted,
            "nothing is saved"
        );
    }

    async fn stop(self) -> Report {
        self.over.store(true, Ordering::SeqCst);
        let mut all = Report {
            owner: Some(self.owner),
            ..Report::default()
        };
        for report in self.senders.join_all().await {
            all.saved.extend(report.saved);
            all.refused.extend(report.refused);
            all.reasons.extend(report.reasons);
            all.accounts.extend(report.accounts);
        }
        all
    }
}

async fn send(
    store: Arc<Postgres>,
    owner: AccountNumber,
    sender: usize,
    saved: Arc<AtomicUsize>,
    over: Arc<AtomicBool>,
) -> Report {
    let mut report = Report::default();
    for number in 0.. {
        if over.load(Ordering::SeqCst) {
            break;
        }
        let body = format!("{sender}.{number}");
        match save(&store, &[owner], &body).await {
            Ok(_) => {
                saved.fetch_add(1, Ordering::SeqCst);
                report.saved.insert(body)
            }
            Err(StoreError::Unavailable(reason)) => {
                report.reasons.insert(reason);
                report.refused.insert(body)
            }
            Err(StoreError::InDoubt(doubt)) => match doubt.outcome().await {
                Outcome::Committed(_) => report.saved.insert(body),
                Outcome::Aborted => report.refused.insert(body),
                Outcome::Unknown => panic!("{body} was not resolved"),
            },
            Err(error) => panic!("{error:?}"),
        };
        let jid = format!("user{sender}-{number}@example.com");
        match create(&store, &jid).await {
            Ok(_) => drop(report.accounts.insert(jid)),
            Err(StoreError::Unavailable(_) | StoreError::InDoubt(_)) => {
                tokio::time::sleep(Duration::from_millis(20)).await;
            }
            Err(error) => panic!("{error:?}"),
        }
    }
    report
}

impl Report {
    async fn check(&self, store: &Postgres) {
        let owner = self.owner.expect("set");
        let pending = waiting(store, owner).await;
        let lost: Vec<&String> = self
            .saved
            .iter()
            .filter(|body| !pending.contains_key(*body))
            .collect();
        assert!(lost.is_empty(), "{lost:?} were acknowledged, and are lost");
        let kept: Vec<&String> = self
            .refused
            .iter()
            .filter(|body| pending.contains_key(*body))
            .collect();
        assert!(kept.is_empty(), "{kept:?} were rejected, but are stored");
        for jid in &self.accounts {
            assert!(
                store.account(&bare(jid)).await.expect("reads").is_some(),
                "{jid} is lost"
            );
        }
        store.count_queued(owner).await.expect("counts");
        store
            .write(Write::RemoveAccount {
                jid: bare("owner@example.com"),
            })
            .await
            .expect("removes");
    }
}

impl std::fmt::Display for Report {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let saved = self.saved.len();
        let refused = self.refused.len();
        let accounts = self.accounts.len();
        write!(
            f,
            "{saved} messages saved, {refused} refused {:?}, {accounts} accounts created",
            self.reasons
        )
    }
}

mod long {
    use super::*;

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn open_waits_for_a_database_that_starts_late() {
        let server = PostgresServer::stopped("");
        let url = server.url("postgres");
        let opening = tokio::spawn(async move { open(&url).await });
        tokio::time::sleep(Duration::from_millis(500)).await;
        assert!(!opening.is_finished());
        server.control("start");
        let store = tokio::time::timeout(Duration::from_secs(20), opening)
            .await
            .expect("in time")
            .expect("opens");
        create(&store, "romeo@example.com").await.expect("creates");
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 4)]
    async fn database_restart_loses_nothing_and_is_overcome_in_time() {
        let server = Arc::new(PostgresServer::start(""));
        let store = open_with_short_timeouts(&server.url("postgres")).await;
        let load = Load::start(&store, 8).await;
        for word in ["stop", "kill"] {
            load.saves(30).await;
            control(&server, word).await;
            // Longer than the store tries to look up the outcome of a commit.
            tokio::time::sleep(Duration::from_secs(7)).await;
            let started = Instant::now();
            let refused = save(&store, &[load.owner], "while it is away").await;
            assert_matches!(refused, Err(StoreError::Unavailable(_)));
            speed::assert_under("the refusal", started.elapsed(), Duration::from_secs(1));
            let report = refused
                .map_err(|error| error.to_string())
                .expect_err("see above");
            assert!(
                report.contains(&format!(
                    "127.0.0.1:{} (storage.postgres.url)",
                    server.port()
                )),
                "{report}"
            );
            assert_matches!(store.health().await, Err(StoreError::Unavailable(_)));
            control(&server, "start").await;
            let started = Instant::now();
            wait_until!(
                Duration::from_mins(1),
                store.health().await.is_ok()
                    && save(&store, &[load.owner], &resumed_after(started))
                        .await
                        .is_ok(),
                "the store does not recover"
            );
            speed::assert_under("the recovery", started.elapsed(), Duration::from_secs(10));
        }
        let report = load.stop().await;
        println!("{report}");
        report.check(&store).await;
        assert!(
            report.saved.len() > 50 && !report.refused.is_empty(),
            "{report}"
        );
    }

    /// Suspends the connections' backend processes at arbitrary points and resumes them later. A commit
    /// that was looked up and not found must not take effect afterwards.
    #[tokio::test(flavor = "multi_thread", worker_threads = 4)]
    async fn hung_connections_cause_no_loss_or_duplicates() {
        let server = PostgresServer::start("");
        let url = server.url("postgres");
        let store = open_with_short_timeouts(&url).await;
        let load = Load::start(&store, 4).await;
        let mut watcher = PgConnection::connect(&url).await.expect("connects");
        for _ in 0..3 {
            load.saves(20).await;
            let pids: Vec<i32> = sqlx::query_scalar(
                "SELECT pid FROM pg_stat_activity WHERE application_name = 'meerkat'",
            )
            .fetch_all(&mut watcher)
            .await
            .expect("reads");
            signal(&pids, "STOP");
            tokio::time::sleep(Duration::from_millis(5500)).await;
            assert!(pids.iter().any(is_suspended), "no backend hangs: {pids:?}");
            signal(&pids, "CONT");
            tokio::time::sleep(Duration::from_millis(500)).await;
        }
        let report = load.stop().await;
        println!("{report}");
        report.check(&store).await;
        assert!(report.saved.len() > 50, "{report}");
    }

    /// The disk of the tables fills up. The write-ahead log is on another disk.
    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn full_disk_rejects_writes_until_space_is_freed() {
        let folder = tempfile::TempDir::new().expect("a temporary directory");
        let Some(server) = PostgresServer::with_small_disk(folder.path(), 24) else {
            meerkat_tests::skip("no permission to mount a disk");
            return;
        };
        let tablespace = format!(
            "CREATE TABLESPACE small LOCATION '{}'",
            folder.path().display()
        );
        server.execute("postgres", &tablespace).await;
        server
            .execute("postgres", "CREATE DATABASE meerkat TABLESPACE small")
            .await;
        server
            .execute(
                "meerkat",
                "CREATE TABLE ballast AS SELECT md5(n::text) FROM generate_series(1, 60000) AS n",
            )
            .await;
        let store = open(&server.url("meerkat")).await;
        let romeo = create(&store, "romeo@example.com").await.expect("creates");
        let mut saved = BTreeSet::new();
        let refused = loop {
            // Compressible data would never fill the disk.
            let body: String = (0..4000u64)
                .map(|n| format!("{:x}", (n + saved.len() as u64).pow(5)))
                .collect();
            match save(&store, &[romeo], &body).await {
                Ok(_) => saved.insert(body),
                Err(refused) => break refused,
            };
            assert!(saved.len() < 2000, "the disk is never full");
        };
        let StoreError::OutOfSpace(meerkat_storage::Space::Device(report)) = refused else {
            panic!("{refused:?}")
        };
        assert!(
            report.contains("no disk space is left") && report.contains("storage.postgres.url"),
            "{report}"
        );
        assert_eq!(
            waiting(&store, romeo)
                .await
                .into_keys()
                .collect::<BTreeSet<_>>(),
            saved
        );

        server.execute("meerkat", "DROP TABLE ballast").await;
        save(&store, &[romeo], "after").await.expect("saves");
        assert_eq!(waiting(&store, romeo).await.len(), saved.len() + 1);
    }

    /// After a failover the old primary may come back as a replica.
    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn read_only_database_rejects_writes_and_recovers() {
        let server = PostgresServer::start("");
        let store = open(&server.url("postgres")).await;
        let romeo = create(&store, "romeo@example.com").await.expect("creates");
        save(&store, &[romeo], "before").await.expect("saves");
        server
            .execute(
                "postgres",
                "ALTER SYSTEM SET default_transaction_read_only = on",
            )
            .await;
        server.execute("postgres", "SELECT pg_reload_conf()").await;
        tokio::time::sleep(Duration::from_millis(500)).await;
        for refused in [
            save(&store, &[romeo], "meanwhile").await.map(|_| ()),
            create(&store, "juliet@example.com").await.map(|_| ()),
            store.health().await,
        ] {
            let Err(StoreError::Unavailable(report)) = refused else {
                panic!("{refused:?}")
            };
            assert!(report.contains("read-only"), "{report}");
        }
        server.execute("postgres", "ALTER SYSTEM RESET ALL").await;
        server.execute("postgres", "SELECT pg_reload_conf()").await;
        wait_until!(
            Duration::from_secs(30),
            store.health().await.is_ok(),
            "the primary is still read-only"
        );
        save(&store, &[romeo], "after").await.expect("saves");
        create(&store, "juliet@example.com").await.expect("creates");
        assert_eq!(
            waiting(&store, romeo).await.keys().collect::<Vec<_>>(),
            ["after", "before"]
        );
    }
}
