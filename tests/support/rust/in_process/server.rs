//! A server of one or more nodes, on the memory store or on replicas.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use cluster::transport::MemoryNetwork;
use meerkat_admin::embedded::Operator;
use meerkat_backends::sqlite::Options;
use meerkat_base::time::Clock;
use meerkat_config::{Config, TlsMode};
use meerkat_net::socket::memory::pair;
use meerkat_net::tls::ClientCertificate;
use meerkat_node::{ClusterParts, Node};
use meerkat_storage::memory::MemoryStore;
use meerkat_storage::{RosterItem, Store, Subscription, Write, WriteResult};
use meerkat_telemetry::metrics::Metrics;
use serde_json::Value;
use sqlx::sqlite::SqliteConnectOptions;
use sqlx::{ConnectOptions, Connection as _};
use tempfile::TempDir;
use tokio::task::JoinSet;
use xmpp_core::BareJid;
use xmpp_core::sasl::{ScramHash, ScramSecret, TlsInfo};

use crate::client::{Client, PASSWORD};
use crate::faulty_store::FaultyStore;
use crate::in_process::cluster::InProcessCluster;
use crate::replicas::Replicas;

/// The file name of each replica's database.
const DATABASE: &str = "meerkat.db";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StoreKind {
    /// All nodes share one memory store.
    Memory,
    /// Each node has a replica on SQLite.
    Replicated,
}

pub struct InProcessServer {
    /// A single node, or the nodes of a cluster.
    pub nodes: Vec<Arc<Node>>,
    /// The memory store. If there are replicas, it only holds the injected faults.
    pub store: Arc<MemoryStore>,
    /// The replicas have a Raft group of their own, separate from that of `cluster`.
    replicas: Option<Replicas>,
    stopping: JoinSet<()>,
    config: Box<Config>,
    clock: Clock,
    folder: TempDir,
    /// Counts connections, to distribute them round-robin over the nodes.
    connections: AtomicUsize,
    /// The cluster, if there are several nodes. It must live as long as they do.
    cluster: Option<InProcessCluster>,
    /// One for each node. They are created at the first command, because they add ad-hoc commands.
    operators: OnceLock<Vec<Operator>>,
}

impl InProcessServer {
    pub async fn new(config: Config, nodes: usize) -> Result<InProcessServer, String> {
        Box::pin(InProcessServer::on(StoreKind::Memory, config, nodes)).await
    }

    pub async fn on(
        kind: StoreKind,
        config: Config,
        nodes: usize,
    ) -> Result<InProcessServer, String> {
        Box::pin(InProcessServer::with_clock(
            kind,
            config,
            nodes,
            Clock::runtime(),
        ))
        .await
    }

    pub async fn with_clock(
        kind: StoreKind,
        mut config: Config,
        nodes: usize,
        clock: Clock,
    ) -> Result<InProcessServer, String> {
        allow_test_logins(&mut config);
        let folder =
            TempDir::new().map_err(|e| format!("failed to create the data directory: {e}"))?;
        let store = Arc::new(MemoryStore::new());
        let connections = AtomicUsize::new(0);
        let mut server = InProcessServer {
            nodes: Vec::new(),
            store,
            replicas: (kind == StoreKind::Replicated).then(|| Replicas::new(nodes)),
            stopping: JoinSet::new(),
            config: Box::new(config),
            clock,
            folder,
            connections,
            cluster: None,
            operators: OnceLock::new(),
        };
        server.start(nodes).await?;
        Ok(server)
    }

    /// Begins a graceful shutdown of all nodes.
    pub fn begin_stop(&mut self) {
        for node in self.nodes.clone() {
            self.stopping.spawn(async move {
                node.stop().await;
            });
        }
    }

    /// Simulates a process restart: all state outside the store is lost.
    pub async fn restart(&mut self) -> Result<(), String> {
        // A node locks its database file until its shutdown is complete.
        std::mem::take(&mut self.stopping).join_all().await;
        self.store.heal();
        let nodes = self.nodes.len();
        self.nodes.clear();
        self.operators.take();
        self.start(nodes).await
    }

    async fn start(&mut self, nodes: usize) -> Result<(), String> {
        self.cluster = None;
        if let Some(replicas) = &mut self.replicas {
            Box::pin(replicas.start(|folder| Options {
                full_text: true,
                ..Options::new(folder.join(DATABASE))
            }))
            .await;
        }
        if nodes < 2 {
            self.nodes
                .push(self.build(ClusterParts::single_node()).await?);
            return Ok(());
        }
        let mut cluster = InProcessCluster::default();
        for _ in 0..nodes {
            let among = cluster.next().await?;
            self.nodes.push(self.build(among).await?);
        }
        cluster.settle().await?;
        self.cluster = Some(cluster);
        Ok(())
    }

    async fn build(&self, among: ClusterParts) -> Result<Arc<Node>, String> {
        let store = self.store_at(self.nodes.len());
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

    fn store_at(&self, node: usize) -> Arc<dyn Store> {
        match &self.replicas {
            Some(replicas) => Arc::new(FaultyStore {
                store: replicas.store_at(node),
                faults: self.store.clone(),
                failover: None,
            }),
            None => self.store.clone(),
        }
    }

    /// Checks the number of stored messages. SQLite deletes rows later and in batches, so a replica
    /// may have more.
    pub async fn holds(&self, count: usize) -> Result<(), String> {
        let holds = match &self.replicas {
            Some(replicas) => {
                let rows = Box::pin(count_messages(replicas)).await;
                (rows.map_err(|e| e.to_string())? as usize).min(count)
            }
            None => self.store.count_messages(),
        };
        if holds != count {
            return Err(format!("expected: {count} messages\ngot:      {holds}"));
        }
        Ok(())
    }

    /// Returns the first node, for callers that need only one.
    pub fn node(&self) -> &Arc<Node> {
        &self.nodes[0]
    }

    /// Runs a command of the HTTP API, such as `account/banUser`, on a node. The error is the JSON
    /// of the refusal.
    pub async fn command(&self, node: usize, name: &str, arguments: Value) -> Result<Value, Value> {
        Box::pin(self.operator(node).run(name, arguments)).await
    }

    /// Returns the front end for the commands of a node.
    pub fn operator(&self, node: usize) -> &Operator {
        let create = || self.nodes.iter().cloned().map(Operator::new).collect();
        &self.operators.get_or_init(create)[node]
    }

    /// Returns the network between the nodes, or `None` for a single node. The node with the index
    /// 0 has the ID 1.
    pub fn network(&self) -> Option<&MemoryNetwork> {
        self.cluster.as_ref().map(|cluster| &cluster.network)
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
        create_account(&*self.store_at(0), jid).await
    }

    /// Writes a roster item directly to the store. Call it before any session exists.
    pub async fn put_contact(
        &self,
        owner: &BareJid,
        contact: &BareJid,
        subscription: Subscription,
    ) -> Result<(), String> {
        let store = self.store_at(0);
        let account = store.account(owner).await.map_err(|e| e.to_string())?;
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
        let written: WriteResult = store.write(write).await.map_err(|e| e.to_string())?;
        self.nodes
            .iter()
            .for_each(|node| node.router.accounts().invalidate(owner));
        drop(written);
        Ok(())
    }

    /// Opens a connection to the next node, without sending anything.
    pub fn connect(&self, peer: SocketAddr, mode: TlsMode) -> Client {
        // Scenarios rely on the first and the third connection sharing a node.
        let entry_nodes = self.nodes.len().min(2);
        let next = self.connections.fetch_add(1, Ordering::Relaxed) % entry_nodes;
        self.connect_to(next, peer, mode)
    }

    /// Like `connect`, but to a specific node.
    pub fn connect_to(&self, node: usize, peer: SocketAddr, mode: TlsMode) -> Client {
        connect(&self.nodes[node], peer, mode)
    }

    /// Like `connect_to`, but through a proxy that ends TLS, because SASL2 requires encryption.
    pub fn connect_encrypted(&self, node: usize, peer: SocketAddr) -> Client {
        self.connect_with_certificate(node, peer, None)
    }

    /// Like `connect_encrypted`, for a client that has proved the key of this certificate.
    pub fn connect_with_certificate(
        &self,
        node: usize,
        peer: SocketAddr,
        certificate: Option<ClientCertificate>,
    ) -> Client {
        let (server, client) = pair(peer);
        let c2s = self.nodes[node].c2s.clone();
        let tls = Some(TlsInfo::of_proxy());
        tokio::spawn(c2s.serve_memory_socket_with(server, TlsMode::None, tls, certificate));
        Client::in_memory(client)
    }
}

/// Enables PLAIN without TLS, and makes the credentials of `create_account` sufficient. Otherwise
/// each first login replaces them, and that hashing takes most of a short test's time.
pub fn allow_test_logins(config: &mut Config) {
    config.auth.plain_without_tls = true;
    config.auth.scram_iterations = 1;
}

/// Creates an account with [`PASSWORD`].
pub async fn create_account(store: &dyn Store, jid: &BareJid) -> Result<(), String> {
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
    store
        .write(write)
        .await
        .map(drop)
        .map_err(|e| e.to_string())
}

/// Opens a connection from `peer` to a node, without sending anything.
pub fn connect(node: &Node, peer: SocketAddr, mode: TlsMode) -> Client {
    let (server, client) = pair(peer);
    tokio::spawn(node.c2s.clone().serve_memory_socket(server, mode));
    Client::in_memory(client)
}

async fn count_messages(replicas: &Replicas) -> Result<i64, sqlx::Error> {
    let file = SqliteConnectOptions::new()
        .filename(replicas.folder().join(DATABASE))
        .read_only(true);
    let mut connection = file.connect().await?;
    let rows: i64 = sqlx::query_scalar("SELECT count(*) FROM message")
        .fetch_one(&mut connection)
        .await?;
    connection.close().await?;
    Ok(rows)
}
