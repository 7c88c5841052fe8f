//! In-process servers that share a database and a Redis server.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use meerkat_config::{Config, Limit, MainStore, Secret, TlsMode};
use meerkat_node::Node;
use meerkat_tests::client::Client;
pub use meerkat_tests::client::PASSWORD;
use meerkat_tests::in_process::server::connect;
use meerkat_tests::services::postgres::PostgresServer;
use meerkat_tests::services::redis::RedisServer;
use meerkat_tests::wait_until;
use tempfile::TempDir;
use xmpp_core::BareJid;

pub struct Fixture {
    pub nodes: Vec<Arc<Node>>,
    _folders: Vec<TempDir>,
}

impl Fixture {
    pub async fn new(redis: &RedisServer, configure: impl Fn(&mut Config)) -> Fixture {
        let database = PostgresServer::prepared().await;
        let mut fixture = Fixture {
            nodes: Vec::new(),
            _folders: Vec::new(),
        };
        for _ in 0..2 {
            let folder = TempDir::new().expect("a temporary directory");
            let mut config = Config::default();
            config.storage.main = MainStore::Postgres;
            config.storage.postgres.url = Some(Secret::new(database.clone()));
            config.storage.redis.url = Some(Secret::new(redis.url()));
            // These tests check results, however busy the machine is. Timeout tests set their own
            // limits.
            config.storage.redis.timeout_ms = 1_000;
            config.storage.redis.authority =
                (redis.url().starts_with("rediss:")).then(|| redis.authority());
            config.auth.plain_without_tls = true;
            config.auth.scram_iterations = 1;
            config.limits.connections_per_address = Limit::None;
            configure(&mut config);
            fixture
                .nodes
                .push(Node::open(config, folder.path()).await.expect("it starts"));
            fixture._folders.push(folder);
        }
        fixture
    }

    pub async fn create(&self, name: &str) -> BareJid {
        let jid = BareJid::parse(&format!("{name}@localhost")).expect("an address");
        let directory = &self.nodes[0].directory;
        let secrets = directory.prepare_assigned(&jid, PASSWORD).await;
        directory
            .insert(&jid, secrets.expect("an unused name"))
            .await
            .expect("creates");
        jid
    }

    /// Connects to one of the nodes from the given IP address.
    pub fn connect(&self, node: usize, address: &str) -> Client {
        let peer = SocketAddr::new(address.parse().expect("an address"), 50_000);
        connect(&self.nodes[node], peer, TlsMode::None)
    }

    /// Logs in and sends initial presence.
    pub async fn log_in(&self, node: usize, name: &str, resource: &str) -> Client {
        let mut client = self.connect(node, "192.0.2.1");
        client
            .authenticate(name, PASSWORD)
            .await
            .expect("the right password");
        client.bind(resource).await.expect("a session");
        client.must_send("<presence/>").await;
        client
    }

    /// Waits until both nodes use the cache.
    pub async fn is_shared(&self) {
        for node in &self.nodes {
            let shared = node.router.accounts().shared().expect("there is one");
            wait_until!(
                Duration::from_mins(1),
                shared.is_used(),
                "the cache is not used"
            );
        }
    }

    /// Returns the sum of the node's metric samples that start with `begin`.
    pub fn metric(&self, node: usize, begin: &str) -> f64 {
        let text = self.nodes[node].metrics.exposition();
        let lines = text.lines().filter(|line| line.starts_with(begin));
        lines
            .filter_map(|line| line.rsplit_once(' ')?.1.parse::<f64>().ok())
            .sum()
    }
}
