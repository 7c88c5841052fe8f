//! Tests of the data that every node mirrors, and of the commands between nodes.

use std::cell::RefCell;
use std::sync::Arc;
use std::time::Duration;

use cluster::NodeId;
use meerkat_admin::embedded::Operator;
use meerkat_base::future::Fut;
use meerkat_base::time::Clock;
use meerkat_config::{Config, Secret};
use meerkat_net::tls::Source;
use meerkat_node::{ClusterParts, Node};
use meerkat_router::peers::NodeCommand;
use meerkat_router::shared::Table;
use meerkat_services::admin_tokens;
use meerkat_services::domains::SealedPair;
use meerkat_storage::memory::MemoryStore;
use meerkat_storage::{Failover, Lineage, Store, StoreError};
use meerkat_tests::faulty_store::FaultyStore;
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::sync::watch;
use tokio::time::Instant;
use xmpp_core::Jid;

use crate::nodes::{Servers, pause};

const MIRRORED: [&str; 6] = [
    "domains",
    "invitations",
    "groups",
    "block lists",
    "certificates",
    "bans",
];
const SEAL_KEY: &str = "the seal key of all nodes";
const TIMEOUT: Duration = Duration::from_secs(5);

#[derive(Debug, Clone, Copy)]
enum Fault {
    /// The last node is declared down, so it is sent no announcements.
    Partition,
    /// The announcements do not reach the last node, which stays up.
    BrokenLink,
    /// The last node cannot read what is announced.
    DatabaseOutage,
    /// After an outage, the database has other data, which no node has announced.
    Failover,
}

#[tokio::test(start_paused = true)]
async fn shared_data_is_current_within_five_seconds_after_a_fault() {
    for fault in [
        Fault::Partition,
        Fault::BrokenLink,
        Fault::DatabaseOutage,
        Fault::Failover,
    ] {
        let started = Instant::now();
        let (servers, database, connection) = start().await;
        let (network, last) = (&servers.cluster.network, &servers.nodes[2]);
        let folder = TempDir::new().unwrap();
        let mut changer = servers.nodes[1].clone();
        let revoked = create_token(&Operator::new(changer.clone()), "former").await;
        assert!(last.tokens.find(&revoked).await.unwrap().is_some());
        match fault {
            Fault::Partition => {
                network.partition(&[NodeId(1), NodeId(2)], &[NodeId(3)]);
                while changer.router.cluster().nodes().contains(&NodeId(3)) {
                    pause(100).await;
                }
            }
            Fault::BrokenLink => network.cut(NodeId(2), NodeId(3)),
            Fault::DatabaseOutage => connection.fail_reads(outage()),
            Fault::Failover => {
                connection.fail_reads(outage());
                changer = standalone_node(&servers, &folder).await;
            }
        }
        let token = Box::pin(change_everything(&changer)).await;
        if let Fault::Failover = fault {
            database.generation.send_modify(|it| *it += 1);
        }
        // Long enough for the retries to reach their longest delay.
        pause(10_000).await;
        assert_eq!(known_changes(&changer), MIRRORED, "{fault:?}");
        // The announcement of a ban has its end, so it needs no read.
        let announced = matches!(fault, Fault::DatabaseOutage).then_some("bans");
        let known = known_changes(last);
        assert_eq!(known, announced.as_slice(), "{fault:?} had no effect");

        network.heal();
        connection.heal();
        pause(5_000).await;
        // The copies are in memory.
        connection.fail_reads(outage());
        for node in &servers.nodes {
            assert_eq!(known_changes(node), MIRRORED, "{fault:?}");
        }
        connection.heal();
        // Tokens are read on demand, once the copy is five seconds old.
        assert_eq!(last.tokens.find(&revoked).await, Ok(None), "{fault:?}");
        assert!(
            last.tokens.find(&token).await.unwrap().is_some(),
            "{fault:?}"
        );
        assert!(
            started.elapsed().as_secs() < 60,
            "the poll may have hidden {fault:?}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn poll_finds_a_change_that_was_never_announced() {
    let (servers, ..) = start().await;
    let domains = Table::<Value>::new("domains", "domain");
    let domain = json!({"state": "enabled", "changed": 1});
    let router = &servers.nodes[0].router;
    domains
        .replace(router, "mantua.example", Some(&domain))
        .await
        .unwrap();
    pause(50_000).await;
    assert!(!router.is_served("mantua.example"));
    pause(11_000).await;
    for node in &servers.nodes {
        assert!(node.router.is_served("mantua.example"));
    }
}

#[tokio::test(start_paused = true)]
async fn token_ends_at_its_revocation_or_after_five_seconds_without_a_read() {
    let (servers, _, connection) = start().await;
    let (operator, tokens) = (
        Operator::new(servers.nodes[0].clone()),
        &servers.nodes[2].tokens,
    );
    let token = create_token(&operator, "backend").await;
    connection.fail_reads(outage());
    assert!(tokens.find(&token).await.unwrap().is_some());
    pause(5_001).await;
    assert_eq!(tokens.find(&token).await, Err(outage()));

    connection.heal();
    assert!(tokens.find(&token).await.unwrap().is_some());
    run(&operator, "token/revoke", json!({"name": "backend"})).await;
    assert_eq!(tokens.find(&token).await, Ok(None));
}

#[tokio::test(start_paused = true)]
async fn node_starts_with_a_damaged_token_or_timed_ban() {
    let (servers, ..) = start().await;
    for (owner, name) in [("admin-tokens", "admin tokens"), ("bans", "timed ban")] {
        let table = Table::<u8>::new(owner, name);
        let stored = table.replace(&servers.nodes[0].router, "damaged", Some(&1));
        stored.await.unwrap();
    }
    let folder = TempDir::new().unwrap();
    let node = standalone_node(&servers, &folder).await;
    assert!(node.tokens.find("unknown").await.is_err());
}

#[tokio::test(start_paused = true)]
async fn requests_for_a_token_share_their_reads() {
    let (servers, _, connection) = start().await;
    let tokens = &servers.nodes[2].tokens;
    connection.delay_reads(Duration::from_secs(1));
    for is_failing in [false, true] {
        if is_failing {
            connection.fail_reads(outage());
        }
        let started = Instant::now();
        let find = || tokens.find_new("unknown");
        let found = tokio::join!(find(), find(), find(), find());
        assert_eq!([found.0.is_err(), found.3.is_err()], [is_failing; 2]);
        // A request cannot use the result of a read that began before it, but it can use its error.
        assert_eq!(started.elapsed().as_secs(), if is_failing { 1 } else { 2 });
    }
}

/// The commands as the previous release sends them.
#[tokio::test(start_paused = true)]
async fn commands_of_the_previous_release_are_answered() {
    let servers = Servers::new(2).await;
    let router = &servers.nodes[0].router;
    for name in [
        "readDomains",
        "readInvites",
        "readSpamLists",
        "readCertificates",
        "reportRelay",
        "reportCounters",
    ] {
        let reply = NodeCommand::<(), Value>::new(name).run_on(router, NodeId(2), &(), TIMEOUT);
        assert!(reply.await.is_some(), "{name}");
    }
    let (juliet, stranger) = ("juliet@localhost", "tybalt@remote.example");
    for (name, arguments, expected) in [
        ("reportStreams", json!(null), json!([])),
        ("closeStreams", json!("remote.example"), json!(0)),
        ("readGroups", json!("localhost"), json!(true)),
        ("applyGroups", json!(juliet), json!(true)),
        (
            "hasApproached",
            json!({"account": juliet, "peer": stranger}),
            json!(false),
        ),
        ("verifySessions", json!(juliet), json!(true)),
        ("expectBanEnd", json!(1), json!(true)),
        (
            "findStatus",
            json!({"sessions": [7], "status": "away"}),
            json!([]),
        ),
        (
            "setPresence",
            json!([7, {"isAvailable": true}]),
            json!("gone"),
        ),
        (
            "readLog",
            json!({"severity": "info", "text": "", "limit": 0}),
            json!([]),
        ),
        ("reportJoinedRooms", json!(7), json!([])),
        (
            "boshRequest",
            json!({"from": 1, "number": 7, "body": "", "is_encrypted": true}),
            json!(true),
        ),
        ("boshAnswer", json!({"number": 7, "body": ""}), json!(true)),
        (
            "activateBytestream",
            json!({"hash": "00", "requester": juliet}),
            json!("Unknown"),
        ),
    ] {
        let reply =
            NodeCommand::<_, Value>::new(name).run_on(router, NodeId(2), &arguments, TIMEOUT);
        assert_eq!(reply.await, Some(expected), "{name}");
    }
    let key = json!({"created": 1, "secret": "an older key"});
    let exchange = NodeCommand::<_, Value>::new("exchangeTokenKey");
    assert!(
        exchange
            .run_on(router, NodeId(2), &key, TIMEOUT)
            .await
            .is_some()
    );
    let unknown = NodeCommand::<(), Value>::new("ofALaterRelease");
    assert_eq!(unknown.run_on(router, NodeId(2), &(), TIMEOUT).await, None);
}

/// Starts three nodes on one database. Also returns the faults of the last node's connection.
async fn start() -> (Servers, Arc<Database>, Arc<MemoryStore>) {
    let (database, last) = (Arc::new(Database::default()), RefCell::default());
    let connect = |store: &Arc<MemoryStore>| -> Arc<dyn Store> {
        let faults = Arc::new(MemoryStore::new());
        last.replace(faults.clone());
        Arc::new(FaultyStore {
            store: store.clone(),
            faults,
            failover: Some(database.clone()),
        })
    };
    let servers = Servers::on(3, configure, connect).await;
    (servers, database, last.into_inner())
}

/// Starts a node that uses the cluster's database, but is no member.
async fn standalone_node(servers: &Servers, folder: &TempDir) -> Arc<Node> {
    let mut config = Config::default();
    configure(&mut config);
    let (store, alone) = (servers.store.clone(), ClusterParts::single_node());
    let (path, clock) = (folder.path(), Clock::runtime());
    let node = Node::build(config, path, store, clock, Arc::default(), alone);
    node.await.unwrap()
}

fn configure(config: &mut Config) {
    config.general.hosts.push("verona.example".parse().unwrap());
    config.modules.invites.enabled = true;
    config.tls.seal_key = Some(Secret::new(SEAL_KEY));
    // A node that does not listen orders no certificates.
    config.tls.acme.enabled = true;
    config.tls.acme.directory = "https://127.0.0.1:1/".parse().unwrap();
}

/// Changes each kind of shared data. Returns the hash of the new API token.
async fn change_everything(node: &Arc<Node>) -> String {
    let operator = Operator::new(node.clone());
    let group =
        json!({"domain": "localhost", "name": "Children", "everyone": true, "reach": "domain"});
    let ban = json!({"user": "romeo@localhost", "reason": "a duel", "seconds": 3_600});
    let (token, ..) = tokio::join!(
        create_token(&operator, "backend"),
        run(&operator, "token/revoke", json!({"name": "former"})),
        run(&operator, "domain/add", json!({"domain": "mantua.example"})),
        run(&operator, "invite/create", json!({"domain": "localhost"})),
        run(&operator, "group/create", group),
        run(&operator, "spam/block", json!({"jid": "spam.example"})),
        run(&operator, "account/banUser", ban),
        issue_certificate(node),
    );
    token
}

/// Returns the changes of `change_everything` that have an effect on this node.
fn known_changes(node: &Node) -> Vec<&'static str> {
    let (router, spammer) = (&node.router, Jid::parse("spam.example").unwrap());
    let certificates = node.tls.certificates();
    let is_known = [
        router.is_served("mantua.example"),
        node.invites.has_open_registration(router.now()),
        router.is_reach_limited(),
        node.spam.lists.standing(&spammer, router).is_listed(),
        certificates.iter().any(|it| it.source == Source::Acme),
        node.directory.next_ban_end().is_some(),
    ];
    let known = MIRRORED.into_iter().zip(is_known).filter(|it| it.1);
    known.map(|it| it.0).collect()
}

async fn create_token(operator: &Operator, name: &str) -> String {
    let created = run(
        operator,
        "token/create",
        json!({"name": name, "role": "monitor"}),
    )
    .await;
    admin_tokens::hash(created["token"].as_str().unwrap())
}

/// Stores and announces a certificate, as a completed order does.
async fn issue_certificate(node: &Node) {
    let issued = rcgen::generate_simple_self_signed(["verona.example".to_owned()]).unwrap();
    let (chain, key) = (issued.cert.pem(), issued.signing_key.serialize_pem());
    let pair = json!(SealedPair::seal(&chain, &key, &Secret::new(SEAL_KEY)));
    let record = json!({"chain": chain, "key": pair["sealedKey"]});
    let records = Table::<Value>::new("acme", "certificate");
    records
        .replace(&node.router, "verona.example", Some(&record))
        .await
        .unwrap();
    node.acme.announce().await;
}

async fn run(operator: &Operator, name: &str, arguments: Value) -> Value {
    let result = Box::pin(operator.run(name, arguments)).await;
    result.unwrap_or_else(|refusal| panic!("{name}: {refusal}"))
}

fn outage() -> StoreError {
    StoreError::Unavailable("the connection is broken".to_owned())
}

/// A database that all nodes accept, and whose generation a test changes.
#[derive(Default)]
struct Database {
    lineage: watch::Sender<Lineage>,
    generation: watch::Sender<u64>,
}

impl Failover for Database {
    fn lineage(&self) -> watch::Receiver<Lineage> {
        self.lineage.subscribe()
    }

    fn require(&self, _: Lineage) {}

    fn is_connected(&self) -> bool {
        true
    }

    fn set_contested(&self, _: bool) {}

    fn generation(&self) -> watch::Receiver<u64> {
        self.generation.subscribe()
    }

    fn health_changed(&self) -> Fut<'static, ()> {
        Box::pin(std::future::pending())
    }
}
