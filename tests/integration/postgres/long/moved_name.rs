//! The database's only name moves while the old primary and the connections to it keep working
//! (delivery: one-database).

use std::assert_matches;
use std::time::Duration;

use futures_util::future::join_all;
use meerkat_backends::postgres::{Postgres, tools};
use meerkat_storage::{AccountNumber, Failover, Job, Leases, Store, StoreError, Users};
use meerkat_tests::proxy::Proxy;
use meerkat_tests::services::pgbouncer::PgBouncer;
use meerkat_tests::services::postgres::{PostgresServer, ReplicatedPair};
use meerkat_tests::wait::TIMEOUT;
use meerkat_tests::{speed, wait_until};
use sqlx::Connection;
use sqlx::postgres::PgConnection;
use tokio::time::{Instant, timeout};

use crate::postgres::fixture::{bare, create, eventually, options, save, waiting};
use crate::postgres::rollback::Node;

const MESSAGES: &str = "SELECT count(*) FROM message";
/// A login at a full pooler ends only with this timeout.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn idle_node_follows_and_reports_stranded_writes_in_time() {
    let split = Split::start().await;
    split.save("stranded").await.expect("saves");
    let moved = Instant::now();
    split.move_to_new().await;
    speed::assert_under("the move", moved.elapsed(), Duration::from_secs(5));
    split.save("kept").await.expect("saves");
    assert_eq!(split.bodies().await, ["kept"]);
    assert_eq!(count(&split.old, MESSAGES).await, 1);
    assert_eq!(split.node.rollbacks(), 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn writes_in_progress_are_not_acknowledged_by_the_old_primary() {
    let split = Split::start().await;
    let store = &split.store;
    let mut blocker = connect(&split.old.url("postgres")).await.expect("connects");
    let lock = sqlx::raw_sql("BEGIN; LOCK committed, lease IN EXCLUSIVE MODE");
    lock.execute(&mut blocker).await.expect("locks");
    let moving = async {
        let blocked = "SELECT count(*) FROM pg_locks WHERE NOT granted";
        wait_until!(
            TIMEOUT,
            count(&split.old, blocked).await >= 3,
            "the writes are not blocked"
        );
        split.name.redirect(&[split.new.port()]);
        // These reads make the pool grow.
        let romeo = bare("romeo@example.com");
        for read in join_all((0..20).map(|_| store.account(&romeo))).await {
            read.expect("reads");
        }
        blocker.close().await.expect("unlocks");
    };
    let (saved, created, leased, ()) = tokio::join!(
        Box::pin(split.save("in progress")),
        Box::pin(create(store, "juliet@example.com")),
        store.lease(Job::Cold, "mover", Duration::from_mins(1)),
        Box::pin(moving),
    );
    created.expect("creates");
    leased.expect("asks").expect("it is free");
    // A slow machine may not finish the lookup in time.
    assert_matches!(saved, Ok(()) | Err(StoreError::InDoubt(_)));
    assert_eq!(count(&split.new, MESSAGES).await, i64::from(saved.is_ok()));
    for written in [
        "SELECT count(*) FROM account WHERE jid = 'juliet@example.com'",
        "SELECT count(*) FROM lease WHERE holder = 'mover'",
    ] {
        assert_eq!(count(&split.new, written).await, 1, "{written}");
    }
    assert_eq!(split.node.rollbacks(), 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn name_that_alternates_or_moves_back_never_leads_to_the_old_primary() {
    let split = Split::start().await;
    let both = [split.old.port(), split.new.port()];
    split.name.redirect(&both);
    split.until_timeline(2).await;
    eventually(async || split.store.health().await).await;
    split.keeps_saving().await;
    split.name.redirect(&[split.old.port()]);
    split.keeps_saving().await;

    split.new.control("stop");
    split.until_old_primary_is_refused().await;
    split.new.control("start");
    split.name.redirect(&both);
    eventually(async || split.save("after the restart").await).await;
    assert_eq!(count(&split.old, MESSAGES).await, 0);
    assert_eq!(split.node.rollbacks(), 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn failed_switch_does_not_lead_back_to_the_old_primary() {
    let split = Split::start().await;
    let hide = "ALTER FUNCTION meerkat_adopt RENAME TO hidden";
    split.new.execute("postgres", hide).await;
    split.name.redirect(&[split.new.port()]);
    wait_until!(
        TIMEOUT,
        !split.failover().is_connected(),
        "the node stays on the old primary"
    );
    split.name.redirect(&[split.old.port()]);
    split.until_old_primary_is_refused().await;

    let restore = "ALTER FUNCTION hidden RENAME TO meerkat_adopt";
    split.new.execute("postgres", restore).await;
    split.move_to_new().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn accepted_old_primary_outranks_the_newer_timeline() {
    let split = Split::start().await;
    split.move_to_new().await;
    split.name.redirect(&[split.old.port()]);
    tools::accept(&options(&split.old.url("postgres")))
        .await
        .expect("accepts");
    split.until_timeline(1).await;
    eventually(async || split.store.health().await).await;
    split.name.redirect(&[split.new.port()]);
    split.keeps_saving().await;
    assert_eq!(count(&split.new, MESSAGES).await, 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn name_is_not_followed_to_a_copy_or_before_the_promotion() {
    let split = Split::start().await;
    let (copy, standby) = (split.old.copy(), split.old.standby());
    for server in [&copy, &standby] {
        split.name.redirect(&[server.port()]);
        split.keeps_saving().await;
    }
    assert_eq!(count(&copy, MESSAGES).await, 0);
    standby.control("promote");
    split.until_timeline(2).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn database_without_free_connections_is_used_until_its_name_moves() {
    let old = PostgresServer::start("fsync = off\nmax_connections = 20");
    let (port, url) = (old.port(), old.url("postgres"));
    let split = Split::behind(ReplicatedPair::of(old).await, port).await;
    let _others = take_all_connections(&url).await;
    split.keeps_saving().await;
    split.move_to_new().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn pooler_without_free_connections_is_used_until_its_name_moves() {
    let databases = ReplicatedPair::start().await;
    let old = PgBouncer::before(&databases.primary);
    let new = PgBouncer::before(&databases.standby);
    let split = Split::behind(databases, old.port()).await;
    let _others = take_all_connections(&old.url("postgres")).await;
    split.keeps_saving().await;
    split.name.redirect(&[new.port()]);
    split.until_timeline(2).await;
    split.save("kept").await.expect("saves");
    assert_eq!(split.bodies().await, ["kept"]);
}

/// Two writable primaries, and a store whose database name still leads to the old one.
struct Split {
    store: Postgres,
    node: Node,
    romeo: AccountNumber,
    name: Proxy,
    old: PostgresServer,
    new: PostgresServer,
}

impl Split {
    async fn start() -> Split {
        let databases = ReplicatedPair::start().await;
        let port = databases.primary.port();
        Split::behind(databases, port).await
    }

    /// `port` is that of the primary, or of its pooler.
    async fn behind(databases: ReplicatedPair, port: u16) -> Split {
        let name = Proxy::start(databases.primary.port());
        name.redirect(&[port]);
        let node = Node::new();
        let mut options = node.options(&name.url(&databases.primary.url("postgres")));
        options.connect_timeout = CONNECT_TIMEOUT;
        let store = Postgres::open(options).await.expect("opens");
        let romeo = create(&store, "romeo@example.com").await.expect("creates");
        databases.promote_standby().await;
        Split {
            store,
            node,
            romeo,
            name,
            old: databases.primary,
            new: databases.standby,
        }
    }

    fn failover(&self) -> &dyn Failover {
        self.store.parts().failover.expect("it supports failover")
    }

    async fn save(&self, body: &str) -> Result<(), StoreError> {
        save(&self.store, &[self.romeo], body).await.map(drop)
    }

    async fn bodies(&self) -> Vec<String> {
        waiting(&self.store, self.romeo).await.into_keys().collect()
    }

    async fn move_to_new(&self) {
        self.name.redirect(&[self.new.port()]);
        self.until_timeline(2).await;
    }

    async fn until_timeline(&self, timeline: u32) {
        let mut lineage = self.failover().lineage();
        let reached = lineage.wait_for(|lineage| lineage.timeline == timeline);
        let is_reached = timeout(TIMEOUT, reached).await.is_ok();
        assert!(is_reached, "the node is not on timeline {timeline}");
    }

    async fn until_old_primary_is_refused(&self) {
        eventually(async || match self.store.health().await {
            Err(error) if error.to_string().contains("it is an old primary") => Ok(()),
            other => Err(other),
        })
        .await;
        assert!(self.save("refused").await.is_err());
    }

    /// Checks that all saves succeed until the node has opened two more connections, and so has
    /// acted on the first.
    async fn keeps_saving(&self) {
        let before = self.name.forwarded();
        let save_and_count = async || {
            self.save("steady").await.expect("saves");
            self.name.forwarded() - before
        };
        wait_until!(
            TIMEOUT,
            save_and_count().await >= 2,
            "the node does not check the name"
        );
    }
}

async fn take_all_connections(url: &str) -> Vec<PgConnection> {
    let mut taken = Vec::new();
    while let Ok(Ok(connection)) = timeout(CONNECT_TIMEOUT, connect(url)).await {
        taken.push(connection);
    }
    taken
}

/// Runs a statement, because a pooler assigns a server connection only then.
async fn connect(url: &str) -> Result<PgConnection, sqlx::Error> {
    let mut connection = PgConnection::connect(url).await?;
    sqlx::raw_sql("SELECT 1").execute(&mut connection).await?;
    Ok(connection)
}

async fn count(server: &PostgresServer, sql: &'static str) -> i64 {
    let mut connection = connect(&server.url("postgres")).await.expect("connects");
    let counted = sqlx::query_scalar(sql).fetch_one(&mut connection).await;
    counted.expect("counts")
}
