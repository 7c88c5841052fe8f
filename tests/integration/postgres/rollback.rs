//! A failover to a standby that lags behind (delivery: unique-identifiers, one-database).

use std::assert_matches;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use meerkat_backends::postgres::diagnose::examine;
use meerkat_backends::postgres::{Options, Postgres, tools};
use meerkat_base::finding::{Finding, Level};
use meerkat_storage::{
    AccountNumber, Job, Leases, QueueFull, RosterVersion, Rosters, Store, StoreError,
    StoreObserver, Write, WriteResult,
};
use meerkat_tests::pubsub::populated_node;
use meerkat_tests::services::postgres::{PostgresServer, ReplicatedPair};
use tempfile::TempDir;

use crate::postgres::fixture::{
    bare, create, eventually, open, options, save, short_timeouts, waiting,
};

#[derive(Debug, Default)]
struct Rollbacks(AtomicUsize);

impl StoreObserver for Rollbacks {
    fn committed(&self, _: usize, _: Duration) {}
    fn failed(&self, _: &StoreError) {}
    fn queue_full(&self, _: QueueFull) {}
    fn rolled_back(&self) {
        self.0.fetch_add(1, Ordering::SeqCst);
    }
}

/// A node that can be restarted.
pub(super) struct Node {
    folder: TempDir,
    rollbacks: Arc<Rollbacks>,
}

impl Node {
    pub(super) fn new() -> Node {
        Node {
            folder: TempDir::new().expect("a temporary directory"),
            rollbacks: Arc::default(),
        }
    }

    pub(super) fn options(&self, url: &str) -> Options {
        let mut options = options(url);
        options.context.watch = self.rollbacks.clone();
        options.state_file = Some(self.folder.path().join("database.json"));
        options
    }

    async fn open(&self, url: &str) -> Postgres {
        let opening =
            tokio::time::timeout(Duration::from_secs(30), Postgres::open(self.options(url)));
        opening
            .await
            .expect("the database is accepted")
            .expect("the store opens")
    }

    pub(super) fn rollbacks(&self) -> usize {
        self.rollbacks.0.load(Ordering::SeqCst)
    }
}

/// Allocates one value from every counter. Returns the values by name, and the roster version.
async fn take_identifiers(
    store: &Postgres,
    owner: AccountNumber,
    name: &str,
) -> ([(&'static str, u64); 7], RosterVersion) {
    let romeo = bare("romeo@example.com");
    let contact = format!("{name}@example.com");
    let account = create(store, &contact).await.expect("creates");
    let message = save(store, &[owner], name).await.expect("saves");
    let Ok(WriteResult::Nodes(nodes)) = store.write(populated_node(&romeo, owner, name)).await
    else {
        panic!("no PubSub node")
    };
    let room = store.claim_rooms(&[romeo]).await.expect("claims").remove(0);
    let lease = store
        .lease(Job::Cold, name, Duration::from_mins(1))
        .await
        .expect("asks")
        .expect("it is free");
    let contact = bare(&contact);
    let groups = vec![];
    let item = Write::SetRosterItem {
        owner,
        contact,
        name: String::new(),
        groups,
        limit: 10,
    };
    let Ok(WriteResult::Item(_, roster)) = store.write(item).await else {
        panic!("no roster item")
    };
    let identifiers = [
        ("account", account.0),
        ("message", message.0),
        ("PubSub node", nodes[0].at.number),
        ("PubSub node version", nodes[0].at.version),
        ("PubSub sequence", nodes[0].counters.sequence),
        ("room epoch", room.fence.epoch),
        ("lease epoch", lease.epoch),
    ];
    (identifiers, roster)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_identifier_is_reused_after_a_failover_that_lost_commits() {
    let databases = ReplicatedPair::start().await;
    let node = Node::new();
    let store = node.open(&databases.url()).await;
    let romeo = create(&store, "romeo@example.com").await.expect("creates");
    databases.stop_replication().await;
    // PostgreSQL logs 32 values of a sequence in advance.
    for number in 0..40 {
        create(&store, &format!("lost{number}@example.com"))
            .await
            .expect("creates");
    }
    let (lost, lost_roster) = take_identifiers(&store, romeo, "lost").await;
    databases.fail_over();
    eventually(async || store.health().await).await;

    let (new, new_roster) = take_identifiers(&store, romeo, "new").await;
    for ((name, lost), (_, new)) in lost.into_iter().zip(new) {
        assert!(new > lost, "{name}: {new} after {lost}");
    }
    assert_ne!(new_roster, lost_roster);
    assert!(
        store
            .roster_since(romeo, lost_roster)
            .await
            .expect("reads")
            .is_none()
    );
    assert!(
        store
            .roster_since(romeo, new_roster)
            .await
            .expect("reads")
            .is_some_and(|since| since.is_empty())
    );
    assert_eq!(
        waiting(&store, romeo).await.into_keys().collect::<Vec<_>>(),
        ["new"]
    );
    assert_eq!(node.rollbacks(), 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_copy_on_the_same_server_is_refused() {
    let node = Node::new();
    node.open(&PostgresServer::prepared().await)
        .await
        .close()
        .await;
    let findings = examine(&node.options(&PostgresServer::prepared().await)).await;
    assert!(
        findings[0]
            .seen
            .contains("a different database on the same server"),
        "{findings:?}"
    );
}

mod long {
    use super::*;

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn an_unrelated_database_is_used_only_after_it_was_accepted() {
        let other = PostgresServer::start("");
        let node = Node::new();
        node.open(&PostgresServer::prepared().await)
            .await
            .close()
            .await;
        let url = other.url("postgres");
        let opening =
            tokio::time::timeout(Duration::from_secs(2), Postgres::open(node.options(&url)));
        assert!(opening.await.is_err(), "the store opened");
        tools::accept(&options(&url)).await.expect("accepts");
        create(&node.open(&url).await, "romeo@example.com")
            .await
            .expect("creates");
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn a_restart_does_not_move_a_node_to_an_unpromoted_copy() {
        let original = PostgresServer::start("fsync = off");
        let node = Node::new();
        let idle = Node::new();
        let store = node.open(&original.url("postgres")).await;
        let romeo = create(&store, "romeo@example.com").await.expect("creates");
        let copy = original.copy();
        save(&store, &[romeo], "acknowledged").await.expect("saves");
        store.close().await;

        // The copy is the first host, for a starting node and for `db accept`.
        let url = copy.url_with(&original);
        let store = node.open(&url).await;
        let idle = idle.open(&original.url_with(&copy)).await;
        let refusal = tools::accept(&options(&url))
            .await
            .expect_err("it is ambiguous");
        assert!(
            refusal.to_string().contains("are writable primaries"),
            "{refusal}"
        );
        idle.health().await.expect("probes");

        original.control("stop");
        for store in [&store, &idle] {
            eventually(async || match store.health().await {
                Err(error) if error.to_string().contains("an outdated copy") => Ok(()),
                other => Err(other),
            })
            .await;
        }
        original.control("start");
        for store in [&store, &idle] {
            eventually(async || store.health().await).await;
            assert_eq!(
                waiting(store, romeo).await.into_keys().collect::<Vec<_>>(),
                ["acknowledged"]
            );
        }
        assert_eq!(node.rollbacks(), 0);
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn writes_without_a_synchronous_standby_do_not_exhaust_connections() {
        let databases = ReplicatedPair::start().await;
        databases.make_synchronous().await;
        // The migration must not run under the short timeout.
        open(&databases.url()).await.close().await;
        let mut options = short_timeouts(&databases.url());
        options.statement_timeout = Duration::from_millis(500);
        let store = Postgres::open(options).await.expect("opens");
        let create_four = async |round: u32| {
            let names = [0, 1, 2, 3].map(|number| format!("user{round}.{number}@example.com"));
            futures_util::future::join_all(names.iter().map(|name| create(&store, name))).await
        };
        databases.standby.control("stop");

        let first = create_four(1).await;
        assert!(
            first
                .iter()
                .all(|created| matches!(created, Err(StoreError::InDoubt(_)))),
            "{first:?}"
        );
        let second = create_four(2).await;
        assert!(
            second
                .iter()
                .all(|created| matches!(created, Err(StoreError::Unavailable(_)))),
            "{second:?}"
        );
        databases.standby.control("start");
        eventually(async || create(&store, "juliet@example.com").await).await;
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn a_failover_that_loses_nothing_is_no_rollback() {
        let databases = ReplicatedPair::start().await;
        let node = Node::new();
        let store = node.open(&databases.url()).await;
        let romeo = create(&store, "romeo@example.com").await.expect("creates");
        save(&store, &[romeo], "replicated").await.expect("saves");
        databases.stop_replication().await;
        databases.fail_over();
        eventually(async || store.health().await).await;
        assert_eq!(
            (waiting(&store, romeo).await.len(), node.rollbacks()),
            (1, 0)
        );
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn a_restarted_node_detects_the_rollback_and_skips_the_old_primary() {
        let databases = ReplicatedPair::start().await;
        let node = Node::new();
        let store = node.open(&databases.url()).await;
        let romeo = create(&store, "romeo@example.com").await.expect("creates");
        databases.stop_replication().await;
        save(&store, &[romeo], "lost").await.expect("saves");
        store.close().await;
        databases.fail_over();
        node.open(&databases.url()).await.close().await;
        assert_eq!(node.rollbacks(), 1);

        databases.primary.control("start");
        let store = node.open(&databases.url()).await;
        assert!(
            waiting(&store, romeo).await.is_empty(),
            "it reads from the old primary"
        );
        databases.standby.control("stop");
        eventually(async || match store.health().await {
            Err(error)
                if error
                    .to_string()
                    .contains("it is an old primary (timeline 1, expected 2") =>
            {
                Ok(())
            }
            other => Err(other),
        })
        .await;
        assert_matches!(
            save(&store, &[romeo], "refused").await,
            Err(StoreError::Unavailable(_))
        );

        tools::accept(&options(&databases.primary.url("postgres")))
            .await
            .expect("accepts");
        eventually(async || store.health().await).await;
        assert_eq!(
            waiting(&store, romeo).await.into_keys().collect::<Vec<_>>(),
            ["lost"]
        );
    }

    /// Both are on the same timeline.
    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn a_second_promoted_standby_is_refused() {
        let databases = ReplicatedPair::start().await;
        let node = Node::new();
        node.open(&databases.url()).await.close().await;
        databases.stop_replication().await;
        let second = databases.primary.standby();
        databases.fail_over();
        second.control("promote");
        node.open(&databases.url()).await.close().await;
        let findings = examine(&node.options(&second.url("postgres"))).await;
        assert!(
            findings[0].seen.contains("an outdated copy"),
            "{findings:?}"
        );
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn doctor_reports_the_replication_mode() {
        let databases = ReplicatedPair::start().await;
        Node::new().open(&databases.url()).await.close().await;
        let mode = async |level: Level, mode: &str| {
            let findings = examine(&options(&databases.url())).await;
            let is_reported =
                |found: &Finding| found.level == level && found.seen.starts_with(mode);
            if findings.iter().any(is_reported) {
                Ok(())
            } else {
                Err(findings)
            }
        };
        mode(Level::Warning, "asynchronous")
            .await
            .expect("reported");
        databases.make_synchronous().await;
        mode(Level::Ok, "synchronous").await.expect("reported");
        databases.standby.control("stop");
        eventually(async || mode(Level::Failed, "synchronous").await).await;
    }
}
