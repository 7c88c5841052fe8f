//! The number of statements that frequent operations cost, as `pg_stat_statements` counts them.

use std::assert_matches;
use std::sync::Arc;

use futures_util::future::join_all;
use meerkat_base::time::Clock;
use meerkat_config::Config;
use meerkat_node::{ClusterParts, Node};
use meerkat_router::Router;
use meerkat_router::session::{ClientConnection, MailboxBounds, Session};
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{AccountNumber, Archive, Store, StoreError, Users, Write, WriteResult};
use meerkat_tests::services::postgres::PostgresServer;
use sqlx::Connection;
use sqlx::postgres::PgConnection;
use tempfile::TempDir;
use xmpp_core::{Jid, Stanza};

use crate::postgres::fixture::{
    bare, create, create_node, eventually, open, publish, save, waiting,
};

/// The number of messages in each measurement.
const MESSAGES: usize = 100;
/// Calls of the statements that read account data or an offline queue, outside functions.
const READS: &str = "SELECT coalesce(sum(calls), 0)::bigint FROM pg_stat_statements
    WHERE query ~ '^SELECT.*FROM (account|roster|item|blocked|waiting)\\M'";
const LOGOUTS: &str = "SELECT coalesce(sum(calls), 0)::bigint FROM pg_stat_statements
    WHERE query LIKE '%SET last\\_logout%'";

/// Starts a server that counts statements, and returns it with a database and a connection to it.
async fn counting_server() -> (PostgresServer, String, PgConnection) {
    let settings = "fsync = off\nshared_preload_libraries = 'pg_stat_statements'";
    let server = PostgresServer::start(settings);
    let url = server.database().await;
    let mut connection = PgConnection::connect(&url).await.expect("connects");
    let create = sqlx::raw_sql(
        "CREATE SCHEMA counts; CREATE EXTENSION pg_stat_statements SCHEMA counts; SET search_path = public, counts",
    );
    create.execute(&mut connection).await.expect("creates");
    (server, url, connection)
}

async fn count(connection: &mut PgConnection, sql: &'static str) -> usize {
    let calls: i64 = sqlx::query_scalar(sql)
        .fetch_one(connection)
        .await
        .expect("counts");
    calls as usize
}

/// Creates the accounts `PREFIX1@localhost` and so on. The first `MESSAGES` have 60 contacts each.
async fn create_accounts(connection: &mut PgConnection, prefix: &str, accounts: usize) {
    let create = "WITH created AS (
            INSERT INTO account (jid, domain, created, roster_epoch)
            SELECT $1 || n || '@localhost', 'localhost', now(), 7 FROM generate_series(1, $2) AS n
            RETURNING number
        )
        INSERT INTO roster (owner, contact, name, groups, subscription, ask, approved, listed, changed)
        SELECT number, 'contact' || n || '@localhost', '', '{}', 'both', false, false, true, 0
        FROM (SELECT number FROM created LIMIT $3) AS first, generate_series(1, 60) AS n";
    let create = sqlx::query(create)
        .bind(prefix)
        .bind(accounts as i64)
        .bind(MESSAGES as i64);
    create.execute(connection).await.expect("creates");
}

/// Binds a session without a connection.
async fn bind(router: &Arc<Router>, number: usize) -> Arc<Session> {
    let jid = Jid::parse(&format!("online{number}@localhost/r")).expect("a JID");
    let account = router.accounts().find(&jid.bare()).get().await;
    let account = account.expect("reads").expect("an account");
    let peer = ClientConnection {
        address: ([127, 0, 0, 1], 0).into(),
        encrypted: true,
        local_origin: None,
        mechanism: "PLAIN",
    };
    let id = router.cluster().next_session();
    let bounds = MailboxBounds::new(64, 1 << 20);
    let session = Session::new(jid, id, account.number, 0, peer, bounds);
    router.local_sessions().insert(session.clone());
    router
        .cluster()
        .open(&session.jid, id)
        .await
        .expect("opens");
    router.refresh_session(&session).await;
    session
}

/// Sends one chat message from each of the first sessions, and returns the number of reads.
async fn reads_for_messages(
    connection: &mut PgConnection,
    router: &Arc<Router>,
    sessions: &[Arc<Session>],
    to: impl Fn(usize) -> String,
) -> usize {
    const SAVED: &str = "SELECT count(*) FROM message";
    let (reads, saved) = (
        count(connection, READS).await,
        count(connection, SAVED).await,
    );
    for (index, session) in sessions[..MESSAGES].iter().enumerate() {
        let (from, to) = (&session.jid, to(index + 1));
        let xml = format!("<message from='{from}' to='{to}' type='chat'><body>hi</body></message>");
        let stanza = Stanza::read_trusted(xml.as_bytes()).expect("a stanza");
        router.submit(session, stanza).await;
    }
    eventually(async || match count(connection, SAVED).await - saved {
        MESSAGES => Ok(()),
        fewer => Err(fewer),
    })
    .await;
    count(connection, READS).await - reads
}

async fn check_reads_per_message(sessions: usize) {
    let (_server, url, mut connection) = counting_server().await;
    let store = open(&url).await;
    create_accounts(&mut connection, "online", sessions).await;
    create_accounts(&mut connection, "offline", MESSAGES).await;
    let folder = TempDir::new().expect("a directory");
    let node = Node::build(
        Config::default(),
        folder.path(),
        store,
        Clock::runtime(),
        Arc::default(),
        ClusterParts::single_node(),
    );
    let node = node.await.expect("starts");
    let router = &node.router;
    let before = count(&mut connection, READS).await;
    let mut bound = Vec::new();
    for first in (1..=sessions).step_by(50) {
        bound.extend(join_all((first..first + 50).map(|number| bind(router, number))).await);
    }
    assert_eq!(count(&mut connection, READS).await - before, sessions);

    let online = |number: usize| format!("online{}@localhost/r", sessions + 1 - number);
    assert_eq!(
        reads_for_messages(&mut connection, router, &bound, online).await,
        0
    );
    // These recipients are not cached, and the limit of their offline queues is checked.
    let offline = |number| format!("offline{number}@localhost");
    assert_eq!(
        reads_for_messages(&mut connection, router, &bound, offline).await,
        MESSAGES
    );
    assert!(reads_for_messages(&mut connection, router, &bound, offline).await <= MESSAGES);
}

#[tokio::test]
async fn concurrent_logouts_share_statements_and_each_gets_its_result() {
    let (_server, url, mut connection) = counting_server().await;
    let store = open(&url).await;
    create_accounts(&mut connection, "user", 1_000).await;
    let accounts = store
        .accounts("localhost", None, 1_000)
        .await
        .expect("reads");
    let first = accounts[0].number;
    let mut logouts: Vec<_> = accounts
        .iter()
        .map(|account| (account.number, ""))
        .collect();
    logouts.insert(1, (first, "again"));
    logouts.push((AccountNumber(u64::MAX >> 1), ""));
    let log_out = |(owner, status): (AccountNumber, &str)| {
        store.write(Write::SetLastLogout {
            owner,
            time: 5,
            status: status.to_owned(),
        })
    };
    let mut results = join_all(logouts.into_iter().map(log_out)).await;

    assert_matches!(results.pop(), Some(Err(StoreError::Conflict(_))));
    assert!(
        results
            .iter()
            .all(|result| *result == Ok(WriteResult::Done))
    );
    let statements = count(&mut connection, LOGOUTS).await;
    assert!((2..=4).contains(&statements), "{statements}");
    assert_eq!(
        store.last_logout(first).await,
        Ok(Some((5, "again".to_owned())))
    );
    let recorded = "SELECT count(last_logout) FROM account";
    assert_eq!(count(&mut connection, recorded).await, 1_000);
}

#[tokio::test]
async fn frequent_store_calls_take_one_statement() {
    // The pattern leaves out the statements of new connections and of background jobs.
    const CALLS: &str = "SELECT sum(calls)::bigint FROM pg_stat_statements
        WHERE query ~ '^BEGIN|^COMMIT|meerkat_(note|save|try_save)|pubsub_|FROM (waiting|message|archive|part)'
            AND query !~ 'pg_stat_statements'";
    let (_server, url, mut connection) = counting_server().await;
    let store = open(&url).await;
    let romeo = create(&store, "romeo@example.com").await.expect("creates");
    let at = create_node(&store, romeo, "positions").await;
    let mut before = count(&mut connection, CALLS).await;
    let mut expect = async |name: &str, statements: usize| {
        let after = count(&mut connection, CALLS).await;
        assert_eq!(after - before, statements, "{name}");
        before = after;
    };

    for (id, bytes) in [("a", 9), ("b", 9), ("c", 9), ("a", 9), ("a", 20), ("a", 1)] {
        publish(&store, &at, id, bytes).await.expect("publishes");
        expect("publish", 1).await;
    }
    save(&store, &[romeo], "hi").await.expect("saves");
    expect("save", 1).await;
    assert_eq!(waiting(&store, romeo).await.len(), 1);
    expect("offline queue", 1).await;
    // Nearby start times share the search for their first ID.
    for (start, statements) in [(None, 1), (Some(3_600_001), 2), (Some(3_600_002), 1)] {
        let filter = ArchiveFilter {
            start,
            ..ArchiveFilter::default()
        };
        let page = store.archived(romeo, &filter, PageEnd::Newest, 20);
        page.await.expect("reads");
        expect("archive page", statements).await;
    }
    let logout = Write::SetLastLogout {
        owner: romeo,
        time: 5,
        status: String::new(),
    };
    store.write(logout).await.expect("writes");
    expect("logout", 1).await;
}

/// The account cache relies on this to notice servers that do not send it invalidations.
#[tokio::test]
async fn write_counts_show_which_server_has_written() {
    let url = PostgresServer::prepared().await;
    let (one, other) = (open(&url).await, open(&url).await);
    assert_ne!(one.writer_id(), other.writer_id());
    let romeo = create(&one, "romeo@example.com").await.expect("creates");
    let before = other.write_counts().await.expect("reads");
    assert_eq!(Vec::from_iter(before.keys()), [&one.writer_id()]);

    save(&one, &[romeo], "hi").await.expect("saves");
    one.health().await.expect("probes");
    assert_eq!(other.write_counts().await.as_ref(), Ok(&before));

    let jid = bare("romeo@example.com");
    one.write(Write::SetBan { jid, reason: None })
        .await
        .expect("writes");
    assert_ne!(other.write_counts().await.expect("reads"), before);
}

mod long {
    use super::*;

    #[tokio::test]
    async fn message_costs_at_most_one_read_beside_10_000_sessions() {
        check_reads_per_message(10_000).await;
    }

    #[tokio::test]
    async fn message_costs_at_most_one_read_beside_1_000_sessions() {
        check_reads_per_message(1_000).await;
    }
}
