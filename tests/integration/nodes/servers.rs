//! A test cluster: nodes that share one store and an in-memory network, and their clients.

use std::sync::Arc;

use cluster::NodeId;
use cluster::transport::{MemoryNetwork, NetworkConditions};
use meerkat_base::time::Clock;
use meerkat_config::{Config, TlsMode};
use meerkat_node::Node;
use meerkat_storage::memory::MemoryStore;
use meerkat_storage::{RosterItem, Store, Subscription, Users, Write};
use meerkat_tests::client::{Client, PASSWORD, requests};
use meerkat_tests::in_process::cluster::InProcessCluster;
use meerkat_tests::in_process::server::{allow_test_logins, connect, create_account};
use tempfile::TempDir;

use super::{Stanzas, bare, pause};

/// A fault of this length covers an election and `cluster.node_timeout_ms`, so its node must go down.
pub const LONG_FAULT_MILLIS: u32 = 7_000;

pub struct Servers {
    pub nodes: Vec<Arc<Node>>,
    pub store: Arc<MemoryStore>,
    pub cluster: InProcessCluster,
    _folder: TempDir,
}

impl Servers {
    pub async fn new(count: u32) -> Servers {
        Servers::with(count, |_| {}).await
    }

    pub async fn with(count: u32, configure: impl Fn(&mut Config)) -> Servers {
        Servers::on(count, configure, |store| store.clone()).await
    }

    /// Starts `count` nodes. `view` returns each node's handle to the shared store.
    pub async fn on(
        count: u32,
        configure: impl Fn(&mut Config),
        view: impl Fn(&Arc<MemoryStore>) -> Arc<dyn Store>,
    ) -> Servers {
        Servers::start(count, &configure, &view).await
    }

    async fn start(
        count: u32,
        configure: &dyn Fn(&mut Config),
        view: &dyn Fn(&Arc<MemoryStore>) -> Arc<dyn Store>,
    ) -> Servers {
        let mut cluster = InProcessCluster::default();
        cluster.network = MemoryNetwork::new(u64::from(count), NetworkConditions::reliable());
        let store = Arc::new(MemoryStore::new());
        let folder = TempDir::new().expect("a folder");
        let mut nodes = Vec::new();
        // Separate clocks would differ by the real time between the nodes' starts.
        let clock = Clock::runtime();
        for _ in 0..count {
            let among = cluster.next().await.expect("a member");
            let mut config = Config::default();
            allow_test_logins(&mut config);
            configure(&mut config);
            let node = Node::build(
                config,
                folder.path(),
                view(&store),
                clock,
                Arc::default(),
                among,
            );
            nodes.push(node.await.expect("a node"));
        }
        let servers = Servers {
            nodes,
            store,
            cluster,
            _folder: folder,
        };
        pause(1500).await;
        for name in ["romeo", "juliet"] {
            servers.create_account(name).await;
        }
        servers
    }

    pub async fn create_account(&self, name: &str) {
        create_account(&*self.store, &bare(name))
            .await
            .expect("an account");
    }

    pub async fn befriend(&self) {
        for (owner, contact) in [("romeo", "juliet"), ("juliet", "romeo")] {
            subscribe(&self.store, owner, contact).await;
        }
    }

    /// Returns whether the next node has declared this one down.
    pub fn is_down(&self, node: usize) -> bool {
        let observer = &self.nodes[(node + 1) % self.nodes.len()];
        !observer
            .router
            .cluster()
            .nodes()
            .contains(&NodeId(node as u32 + 1))
    }

    /// Kills a node abruptly. Its clients must not be used afterwards.
    pub async fn kill(&self, node: usize) {
        self.nodes[node].rooms.stop();
        self.cluster.kill(node).await;
    }

    pub async fn authenticate(&self, node: usize, name: &str) -> Client {
        let mut client = connect(
            &self.nodes[node],
            ([192, 0, 2, 1], 5000).into(),
            TlsMode::None,
        );
        // An injected fault may fail the login. The caller's next request then fails too.
        let _ = client.authenticate(name, PASSWORD).await;
        client
    }

    /// Logs in, enables stream management and sends initial presence. Also returns the resumption
    /// id.
    pub async fn log_in(&self, node: usize, name: &str, resource: &str) -> (Client, String) {
        let mut client = self.authenticate(node, name).await;
        // One write, so that no stanza arrives before the server counts it.
        let (bind, enable) = (requests::bind(resource), requests::enable("resume='true'"));
        client
            .send(&format!("<iq type='set' id='b'>{bind}</iq>{enable}"))
            .await;
        let enabled = client.element("enabled", "error").await.expect("enabled");
        let id = enabled.attribute("id").expect("an id").to_owned();
        client.h = 0;
        client.send("<presence/>").await;
        pause(50).await;
        (client, id)
    }

    /// Resumes a session. The error holds the server's rejection.
    pub async fn resume(
        &self,
        node: usize,
        name: &str,
        id: &str,
        h: u32,
    ) -> Result<Client, Stanzas> {
        let client = self.authenticate(node, name).await;
        self.resume_as(client, id, h).await
    }

    pub async fn resume_as(&self, mut client: Client, id: &str, h: u32) -> Result<Client, Stanzas> {
        client.send(&requests::resume(id, h.into())).await;
        let answer = client.element("resumed", "failed").await;
        client.h = h;
        match answer {
            Some(answer) if answer.name() == "resumed" => Ok(client),
            Some(answer) => Err(vec![answer.to_xml()]),
            None => Err(vec!["no answer".into()]),
        }
    }
}

/// Stores a roster item with a mutual subscription.
pub async fn subscribe(store: &MemoryStore, owner: &str, contact: &str) {
    let account = store
        .account(&bare(owner))
        .await
        .expect("a store")
        .expect("an account");
    let item = RosterItem {
        subscription: Subscription::Both,
        ..RosterItem::new(bare(contact))
    };
    let write = Write::PutRosterItem {
        owner: account.number,
        item,
        limit: 10,
    };
    store.write(write).await.expect("a store");
}
