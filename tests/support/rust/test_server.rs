//! The server for scenarios: nodes with the memory store, paused time and in-memory connections.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use meerkat_base::time::Clock;
use meerkat_config::{Config, TlsMode};
use meerkat_net::socket::memory::pair;
use meerkat_storage::memory::MemoryStore;
use meerkat_storage::{RosterItem, Store, Subscription, Users, Write, WriteResult};
use meerkat_telemetry::metrics::Metrics;
use server::node::{ClusterParts, Node};
use tempfile::TempDir;
use xmpp_core::BareJid;
use xmpp_core::sasl::{ScramHash, ScramSecret};

use crate::actor::Connection;
use crate::test_cluster::TestCluster;

/// The password of every test account.
pub const PASSWORD: &str = "secret";

pub struct TestServer {
    /// A single node, or the nodes of a cluster.
    pub nodes: Vec<Arc<Node>>,
    pub store: Arc<MemoryStore>,
    config: Box<Config>,
    clock: Clock,
    folder: TempDir,
    /// Counts connections, to distribute them round-robin over the nodes.
    connections: AtomicUsize,
    /// The cluster, if there are several nodes. It must live as long as they do.
    cluster: Option<TestCluster>,
}

impl TestServer {
    pub async fn new(mut config: Config, nodes: usize) -> Result<TestServer, String> {
        config.auth.plain_without_tls = true;
        let folder =
            TempDir::new().map_err(|e| format!("failed to create the data directory: {e}"))?;
        let store = Arc::new(MemoryStore::new());
        let clock = Clock::runtime();
        let connections = AtomicUsize::new(0);
        let mut server = TestServer {
            nodes: Vec::new(),
            store,
            config: Box::new(config),
            clock,
            folder,
            connections,
            cluster: None,
        };
        server.start(nodes).await?;
        Ok(server)
    }

    /// Simulates a process restart: all state outside the store is lost.
    pub async fn restart(&mut self) -> Result<(), String> {
        self.store.heal();
        let nodes = self.nodes.len();
        self.nodes.clear();
        self.start(nodes).await
    }

    async fn start(&mut self, nodes: usize) -> Result<(), String> {
        self.cluster = None;
        if nodes < 2 {
            self.nodes
                .push(self.build(ClusterParts::single_node()).await?);
            return Ok(());
        }
        let mut cluster = TestCluster::default();
        for _ in 0..nodes {
            let among = cluster.next().await?;
            self.nodes.push(self.build(among).await?);
        }
        cluster.settle().await?;
        self.cluster = Some(cluster);
        Ok(())
    }

    async fn build(&self, among: ClusterParts) -> Result<Arc<Node>, String> {
        let store: Arc<dyn Store> = self.store.clone();
        let metrics = Arc::new(Metrics::default());
        let node = Node::build(
            Config::clone(&self.config),
            self.folder.path(),
            store,
            self.clock,
            metrics,
            among,
        )
        .await;
        node.map_err(|error| format!("failed to start the server: {error}"))
    }

    /// Returns the first node, for callers that need only one.
    pub fn node(&self) -> &Arc<Node> {
        &self.nodes[0]
    }

    /// Returns the metrics, summed over all nodes.
    pub fn counters(&self) -> String {
        let mut series: BTreeMap<String, f64> = BTreeMap::new();
        for page in self.nodes.iter().map(|node| node.metrics.text()) {
            for line in page.lines().filter(|line| !line.starts_with('#')) {
                if let Some((name, value)) = line.rsplit_once(' ')
                    && let Ok(value) = value.parse::<f64>()
                {
                    *series.entry(name.to_owned()).or_default() += value;
                }
            }
        }
        series
            .iter()
            .map(|(name, value)| format!("{name} {value}\n"))
            .collect()
    }

    /// Returns how long to sleep for sent stanzas to be fully processed. Paused time advances only
    /// when all tasks are idle.
    pub fn step(&self) -> Duration {
        if self.nodes.len() > 1 {
            Duration::from_millis(100)
        } else {
            Duration::from_millis(1)
        }
    }

    pub async fn create_account(&self, jid: &BareJid) -> Result<(), String> {
        let secret = |hash| ScramSecret::derive(hash, PASSWORD, b"a salt of 16 byt", 1);
        let secrets = [ScramHash::Sha1, ScramHash::Sha256, ScramHash::Sha512].map(secret);
        let secrets: Result<Vec<ScramSecret>, _> = secrets.into_iter().collect();
        let secrets = secrets.map_err(|e| format!("{e:?}"))?;
        let write = Write::CreateAccount {
            jid: jid.clone(),
            secrets,
            time: 1,
            roster_epoch: 7,
        };
        self.store
            .write(write)
            .await
            .map(drop)
            .map_err(|e| e.to_string())
    }

    /// Writes a roster item directly to the store. Call it before any session exists.
    pub async fn put_contact(
        &self,
        owner: &BareJid,
        contact: &BareJid,
        subscription: Subscription,
    ) -> Result<(), String> {
        let account = self.store.account(owner).await.map_err(|e| e.to_string())?;
        let account = account.ok_or_else(|| format!("{owner} has no account"))?;
        let item = RosterItem {
            subscription,
            ..RosterItem::new(contact.clone())
        };
        let write = Write::PutRosterItem {
            owner: account.number,
            item,
            limit: u32::MAX,
        };
        let written: WriteResult = self.store.write(write).await.map_err(|e| e.to_string())?;
        self.nodes
            .iter()
            .for_each(|node| node.router.accounts().invalidate(owner));
        drop(written);
        Ok(())
    }

    /// Opens a connection to the next node, without sending anything.
    pub fn connect(&self, peer: SocketAddr, mode: TlsMode) -> Connection {
        let next = self.connections.fetch_add(1, Ordering::Relaxed) % self.nodes.len();
        self.connect_to(next, peer, mode)
    }

    /// Like `connect`, but to a specific node.
    pub fn connect_to(&self, node: usize, peer: SocketAddr, mode: TlsMode) -> Connection {
        let (server, client) = pair(peer);
        tokio::spawn(
            self.nodes[node]
                .c2s
                .clone()
                .serve_memory_socket(server, mode),
        );
        Connection::new(client)
    }
}
