//! A test cluster: nodes that share one store and an in-memory network, and their clients.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use cluster::transport::{MemoryNetwork, NetworkConditions};
use cluster::wire::READS;
use cluster::{
    Disk, EncodedMessage, Member, MemberParts, MemoryDisk, MessageReceiver, NodeAddress, NodeId,
    SessionTable, Settings,
};
use meerkat_base::task::Task;
use meerkat_base::time::Clock;
use meerkat_config::{Config, TlsMode};
use meerkat_net::socket::memory::pair;
use meerkat_router::peers::{PeerReceiver, on_server_runtime};
use meerkat_storage::memory::MemoryStore;
use meerkat_storage::{RosterItem, Store, Subscription, Users, Write};
use meerkat_telemetry::metrics::Metrics;
use tempfile::TempDir;
use xmpp_core::ns;
use xmpp_core::sasl::{ScramHash, ScramSecret};

use super::client::{Client, Stanzas};
use super::{bare, pause};
use crate::{ClusterParts, Node};

const HEADER: &str = "<stream:stream xmlns='jabber:client' xmlns:stream='http://etherx.jabber.org/streams' to='localhost' version='1.0'>";

pub struct Servers {
    pub nodes: Vec<Arc<Node>>,
    pub store: Arc<MemoryStore>,
    pub network: MemoryNetwork,
    members: Vec<Arc<Member>>,
    arrivals: Vec<Arc<CountingReceiver>>,
    _folder: TempDir,
}

/// Counts the peer messages that a node receives.
struct CountingReceiver {
    receiver: Arc<PeerReceiver>,
    count: AtomicUsize,
}

impl MessageReceiver for CountingReceiver {
    fn received(&self, from: NodeId, message: EncodedMessage) {
        self.count.fetch_add(1, Ordering::Relaxed);
        self.receiver.received(from, message);
    }

    fn returned(&self, to: NodeId, messages: Vec<EncodedMessage>) {
        self.receiver.returned(to, messages);
    }
}

impl Servers {
    pub async fn new(count: u32) -> Servers {
        Servers::with(count, |_| {}).await
    }

    pub async fn with(count: u32, configure: impl Fn(&mut Config)) -> Servers {
        Servers::on(count, configure, Arc::clone).await
    }

    /// Starts `count` nodes. `view` returns each node's handle to the shared store.
    pub async fn on(
        count: u32,
        configure: impl Fn(&mut Config),
        view: impl Fn(&Arc<MemoryStore>) -> Arc<MemoryStore>,
    ) -> Servers {
        Servers::start(count, configure, view, |_| READS).await
    }

    /// Starts a cluster whose first node, and so the cluster, is limited to the version `reads`.
    pub async fn mixed(count: u32, reads: u8) -> Servers {
        let reads = |id| if id == NodeId(1) { reads } else { READS };
        Servers::start(count, |_| {}, Arc::clone, reads).await
    }

    async fn start(
        count: u32,
        configure: impl Fn(&mut Config),
        view: impl Fn(&Arc<MemoryStore>) -> Arc<MemoryStore>,
        reads: impl Fn(NodeId) -> u8,
    ) -> Servers {
        let network = MemoryNetwork::new(u64::from(count), NetworkConditions::reliable());
        let store = Arc::new(MemoryStore::new());
        let folder = TempDir::new().expect("a folder");
        let mut nodes = Vec::new();
        let mut members = Vec::<Arc<Member>>::new();
        let mut all_arrivals = Vec::new();
        for id in 1..=count {
            let id = NodeId(id);
            let arrivals = Arc::new(PeerReceiver::default());
            let parts = MemberParts {
                id,
                peer: NodeAddress {
                    name: format!("meerkat@meerkat-{}", id.0),
                    address: String::new(),
                },
                disk: Disk::Memory(MemoryDisk::default()),
                transport: Arc::new(network.transport(id)),
                sender: Arc::new(network.message_sender(id)),
                settings: Settings::default(),
                seed: u64::from(id.0),
                start: 1_000_000,
                table: Arc::new(SessionTable::seeded(1).reading(reads(id))),
                events: on_server_runtime(arrivals.clone()),
            };
            let member = Arc::new(
                network
                    .stalls_of(id)
                    .scope(Member::start(parts))
                    .await
                    .expect("a member"),
            );
            network.attach(id, &member.answers());
            let counting = Arc::new(CountingReceiver {
                receiver: arrivals.clone(),
                count: AtomicUsize::new(0),
            });
            let receives: Arc<dyn MessageReceiver> = counting.clone();
            network.receive(id, &receives);
            match members.first() {
                None => member.create_cluster().await.expect("a cluster of one"),
                Some(_) => assert!(member.join(NodeId(1), Duration::from_secs(10)).await),
            }
            assert!(member.is_up_within(Duration::from_secs(10)).await);
            let among = ClusterParts::of(member.clone(), arrivals.clone());
            let mut config = Config::default();
            config.auth.plain_without_tls = true;
            configure(&mut config);
            let store = view(&store);
            let metrics = Arc::new(Metrics::default());
            let node = Node::build(
                config,
                folder.path(),
                store,
                Clock::runtime(),
                metrics,
                among,
            )
            .await;
            nodes.push(node.expect("a node"));
            members.push(member);
            all_arrivals.push(counting);
        }
        let servers = Servers {
            nodes,
            store,
            network,
            members,
            arrivals: all_arrivals,
            _folder: folder,
        };
        pause(1500).await;
        for name in ["romeo", "juliet"] {
            servers.create_account(name).await;
        }
        servers
    }

    pub async fn create_account(&self, name: &str) {
        let hashes = [ScramHash::Sha1, ScramHash::Sha256, ScramHash::Sha512];
        let secrets = hashes.map(|hash| {
            ScramSecret::derive(hash, "secret", b"a salt of 16 byt", 1).expect("a secret")
        });
        let write = Write::CreateAccount {
            jid: bare(name),
            secrets: secrets.to_vec(),
            time: 1,
            roster_epoch: 7,
        };
        self.store.write(write).await.expect("a store");
    }

    pub async fn befriend(&self) {
        for (owner, contact) in [("romeo", "juliet"), ("juliet", "romeo")] {
            let account = self
                .store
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
            self.store.write(write).await.expect("a store");
        }
    }

    /// Returns the nodes that have received peer messages since the last call, each with its count.
    pub fn take_peer_messages(&self) -> Vec<(usize, usize)> {
        let counts = self.arrivals.iter();
        let counts = counts.map(|receiver| receiver.count.swap(0, Ordering::Relaxed));
        counts.enumerate().filter(|(_, count)| *count > 0).collect()
    }

    /// Kills a node abruptly. Its clients must not be used afterwards.
    pub async fn kill(&self, node: usize) {
        self.network.kill(NodeId(node as u32 + 1));
        self.nodes[node].rooms.stop();
        self.members[node].stop().await;
    }

    pub async fn authenticate(&self, node: usize, name: &str) -> Client {
        let (server, client) = pair(([192, 0, 2, 1], 5000).into());
        Task::isolated("test").spawn(
            self.nodes[node]
                .c2s
                .clone()
                .serve_memory_socket(server, TlsMode::None),
        );
        let mut client = Client::new(client);
        let plain = BASE64.encode(format!("\0{name}\0secret"));
        client
            .say(&format!(
                "{HEADER}<auth xmlns='{}' mechanism='PLAIN'>{plain}</auth>",
                ns::SASL
            ))
            .await;
        client.element("success", "failure").await;
        client.begin_stream();
        client.say(HEADER).await;
        client
    }

    /// Logs in, enables stream management and sends initial presence. Also returns the resumption
    /// id.
    pub async fn log_in(&self, node: usize, name: &str, resource: &str) -> (Client, String) {
        let mut client = self.authenticate(node, name).await;
        let bind = ns::BIND;
        client
            .say(&format!("<iq type='set' id='b'><bind xmlns='{bind}'><resource>{resource}</resource></bind></iq><enable xmlns='{}' resume='true'/>", ns::SM))
            .await;
        let enabled = client.element("enabled", "error").await.expect("enabled");
        let id = enabled.attribute("id").expect("an id").to_owned();
        client.h = 0;
        client.say("<presence/>").await;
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
        client
            .say(&format!(
                "<resume xmlns='{}' previd='{id}' h='{h}'/>",
                ns::SM
            ))
            .await;
        let answer = client.element("resumed", "failed").await;
        client.h = h;
        match answer {
            Some(answer) if answer.name() == "resumed" => Ok(client),
            Some(answer) => Err(vec![answer.to_xml()]),
            None => Err(vec!["no answer".into()]),
        }
    }
}
