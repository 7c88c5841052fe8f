//! The server of a scenario: a node on the memory store, in paused time, with connections in memory.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use meerkat_base::time::Clock;
use meerkat_config::{Config, TlsMode};
use meerkat_net::socket::memory::pair;
use meerkat_storage::memory::Memory;
use meerkat_storage::{RosterItem, Store, Subscription, Users, Write, Written};
use meerkat_telemetry::metrics::Metrics;
use server::node::{ClusterParts, Node};
use tempfile::TempDir;
use xmpp_core::BareJid;
use xmpp_core::sasl::{ScramHash, ScramSecret};

use crate::actor::Connection;
use crate::test_cluster::TestCluster;

/// Everybody's password.
pub const PASSWORD: &str = "secret";

pub struct TestServer {
    /// One server, or several that are one cluster.
    pub nodes: Vec<Arc<Node>>,
    pub store: Arc<Memory>,
    config: Box<Config>,
    clock: Clock,
    folder: TempDir,
    /// Each connection is to another node than the one before.
    connections: AtomicUsize,
    /// The cluster of several of them, which must live as long.
    cluster: Option<TestCluster>,
}

impl TestServer {
    pub async fn new(mut config: Config, nodes: usize) -> Result<TestServer, String> {
        config.auth.plain_without_tls = true;
        let folder = TempDir::new().map_err(|e| format!("no folder for the server: {e}"))?;
        let (store, clock) = (Arc::new(Memory::new()), Clock::runtime());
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

    /// As the processes would that start again: what is not in the store is forgotten.
    pub async fn restart(&mut self) -> Result<(), String> {
        self.store.heal();
        let nodes = self.nodes.len();
        self.nodes.clear();
        self.start(nodes).await
    }

    async fn start(&mut self, nodes: usize) -> Result<(), String> {
        self.cluster = None;
        if nodes < 2 {
            self.nodes.push(self.build(ClusterParts::nobody()).await?);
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
        node.map_err(|error| format!("the server does not start: {error}"))
    }

    /// The one that is asked where one is.
    pub fn node(&self) -> &Arc<Node> {
        &self.nodes[0]
    }

    /// The metrics of all nodes, added up.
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

    /// Time in which what was said has reached its end: it stands still until nobody has anything left to do.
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

    /// Puts an item into a roster, before anybody is there to see it.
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
        let written: Written = self.store.write(write).await.map_err(|e| e.to_string())?;
        self.nodes
            .iter()
            .for_each(|node| node.router.accounts.forget(owner));
        drop(written);
        Ok(())
    }

    /// A connection without a word said.
    pub fn connect(&self, peer: SocketAddr, mode: TlsMode) -> Connection {
        let next = self.connections.fetch_add(1, Ordering::Relaxed) % self.nodes.len();
        self.connect_to(next, peer, mode)
    }

    /// The same, to this node.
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
