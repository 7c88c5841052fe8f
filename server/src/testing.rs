//! A server for the modules' tests: the router over the memory store, all modules, and clients that are sessions whose
//! mailboxes the test reads. No sockets, and time stands still (`start_paused`).

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use arc_swap::ArcSwap;
use cluster::transport::{MemoryNetwork, Weather};
use cluster::wire::READS;
use cluster::{
    Boot, Cluster, Member, MemberParts, MemoryDisk, MessageReceiver, NodeId, SessionTable, SingleNode,
};
use xmpp_core::{BareJid, Jid, Stanza};

use crate::accounts::Accounts;
use crate::clock::Clock;
use crate::config::Config;
use crate::devices::Devices;
use crate::directory::Directory;
use crate::expiry::ExpiryClock;
use crate::invites::Invites;
use crate::membership::on_server_runtime;
use crate::module_registry::ModuleRegistry;
use crate::modules::{self, Parts};
use crate::passwords::Passwords;
use crate::plugins::disk::Disk;
use crate::plugins::memory::Memory;
use crate::push::Push;
use crate::push::gateway::{Gateway, webpush};
use crate::router::peers::PeerReceiver;
use crate::router::{self, Domains, Handled, Router, StanzaIds};
use crate::session::{ClientConnection, End, MailboxBounds, Session};
use crate::socks5::Proxy;
use crate::storage::{AccountNumber, RosterItem, Store, Subscription, Users, Write, Written};
use crate::telemetry::metrics::Metrics;
use crate::uploads::{BlobStores, Uploads};

pub struct TestServer {
    pub router: Arc<Router>,
    pub store: Arc<Memory>,
    pub directory: Arc<Directory>,
    /// The configuration as a reload would replace it.
    pub live: Arc<ArcSwap<Config>>,
}

impl TestServer {
    /// Serves `example.com` and `example.net`.
    pub async fn new() -> TestServer {
        TestServer::with(Config::default(), router::Save::Always).await
    }

    /// With another configuration than the default one.
    pub async fn configured(configure: impl FnOnce(&mut Config)) -> TestServer {
        let mut config = Config::default();
        configure(&mut config);
        TestServer::with(config, router::Save::Always).await
    }

    pub async fn with(config: Config, save: router::Save) -> TestServer {
        TestServer::on(config, save, Arc::new(Memory::new()), Arc::new(SingleNode::new(Boot(1))), |_| {})
            .await
    }

    /// With hooks of the test's own beside those of the modules.
    pub async fn hooked(add: impl FnOnce(&mut ModuleRegistry)) -> TestServer {
        let (store, cluster) = (Arc::new(Memory::new()), Arc::new(SingleNode::new(Boot(1))));
        TestServer::on(Config::default(), router::Save::Always, store, cluster, add).await
    }

    /// One node of several, which share the store.
    async fn on(
        mut config: Config,
        save: router::Save,
        store: Arc<Memory>,
        cluster: Arc<dyn Cluster>,
        add_hooks: impl FnOnce(&mut ModuleRegistry),
    ) -> TestServer {
        // What is taken is gone, for these tests to see; archives have scenarios of their own.
        config.modules.mam.enabled = false;
        // Nobody guesses these passwords, and each round costs time.
        config.auth.scram_iterations = 1;
        let domain = router::Domain { save, strict_iq: false };
        let by_name = ["example.com", "example.net"].map(|name| (name.to_owned(), domain.clone()));
        let domains = Domains {
            default: "example.com".to_owned(),
            by_name: by_name.into_iter().collect(),
            ..Domains::default()
        };
        let router = Router::new(
            store.clone(),
            cluster,
            Clock::runtime(),
            Arc::new(Metrics::default()),
            Default::default(),
            domains,
            StanzaIds::new(&[7; 16]),
            Accounts::new(store.clone(), 1000, None),
        );
        let config = Arc::new(config);
        router.routes.config.store(config.clone());
        let live = Arc::new(ArcSwap::new(config.clone()));
        let directory = Arc::new(Directory::new(&router, Arc::new(Passwords::new(1, 64)), live.clone()));
        let uploads = Uploads::new(
            store.clone(),
            BlobStores::new(Arc::new(Disk::new("/nonexistent")), vec![], &Arc::default()),
            live.clone(),
            Arc::new(ExpiryClock::new(Clock::runtime())),
            &[7; 32],
            directory.removals.clone(),
        );
        let uploads = Arc::new(uploads);
        let gateway =
            Gateway::new(&config.modules.push, &webpush::new_key(), router.clock).expect("no files");
        let parts = Parts {
            devices: Arc::new(Devices::new(&router, directory.clone(), live.clone(), &[7; 32], &[8; 32])),
            invites: Arc::new(Invites::new(&router, live.clone(), uploads.clone())),
            push: Arc::new(Push::new(live.clone(), gateway)),
            proxy: Arc::new(Proxy::new(live.clone(), router.metrics.clone())),
            config,
            live: live.clone(),
            store: store.clone(),
            directory: directory.clone(),
            uploads,
            rooms: crate::muc::Rooms::start(&router, live.clone(), &[7; 32]),
            pubsub: crate::pubsub::Pubsub::start(&router, live.clone()),
            events: None,
        };
        let mut modules = modules::install(&parts).expect("modules that do not contradict each other");
        add_hooks(&mut modules);
        router.set_modules(modules);
        TestServer { router, store, directory, live }
    }

    /// The account's number; it is made if it is not there.
    pub async fn account(&self, jid: &str) -> AccountNumber {
        let jid = bare(jid);
        if let Some(account) = self.store.account(&jid).await.expect("a store") {
            return account.number;
        }
        let write =
            Write::CreateAccount { jid: jid.clone(), secrets: Vec::new(), time: 0, roster_epoch: 0xe };
        let change = self.router.accounts.begin(std::slice::from_ref(&jid)).await;
        let written = self.store.write(write).await;
        change.end(&written, &[]).await;
        match written.expect("a store") {
            Written::Account(number) => number,
            other => panic!("{other:?}"),
        }
    }

    /// A bound session, which has said nothing yet. Its account is made if it is not there.
    pub async fn bind(&self, jid: &str) -> Client {
        self.try_bind(jid).await.expect("a table")
    }

    /// None: there is no majority of nodes.
    pub async fn try_bind(&self, jid: &str) -> Option<Client> {
        let account = self.account(Jid::parse(jid).expect("an address").bare_str()).await;
        let session = session(jid, &*self.router.cluster, account);
        self.router.sessions.insert(session.clone());
        let Ok(opened) = self.router.cluster.open(&session.jid, session.id).await else {
            self.router.sessions.remove(session.id);
            return None;
        };
        if let Some(old) = opened.replaced {
            self.router.end_session(old, End::Replaced, Duration::from_millis(300)).await;
        }
        for (_, hook) in &self.router.modules().session {
            hook.on_bound(&session, &self.router).get().await;
        }
        Some(Client { session, router: self.router.clone() })
    }

    /// A session that is available and interested in its roster; what it was told so far is gone.
    pub async fn login(&self, jid: &str) -> Client {
        let mut client = self.bind(jid).await;
        client.send("<iq type='get' id='roster'><query xmlns='jabber:iq:roster'/></iq>").await;
        client.send("<presence/>").await;
        client.received().await;
        client
    }

    /// Each sees the other's presence.
    pub async fn befriend(&self, one: &str, other: &str) {
        self.put_item(one, other, Subscription::Both).await;
        self.put_item(other, one, Subscription::Both).await;
    }

    pub async fn put_item(&self, owner: &str, contact: &str, subscription: Subscription) {
        let number = self.account(owner).await;
        let item = RosterItem { subscription, ..RosterItem::new(bare(contact)) };
        let write = Write::PutRosterItem { owner: number, item, limit: 10_000 };
        self.router.change_rosters(&[bare(owner)], write).await.expect("a roster");
    }
}

/// Several nodes over one store: the members of a cluster on a network in memory, with a router each. Time
/// passes only where everybody waits, so that a second of theirs costs nothing.
pub struct TestCluster {
    pub nodes: Vec<TestServer>,
    pub members: Vec<Arc<Member>>,
    pub network: MemoryNetwork,
    pub store: Arc<Memory>,
    /// The links hold them by weak references.
    pub arrivals: Vec<Arc<PeerReceiver>>,
    disks: Vec<MemoryDisk>,
    config: Config,
    save: router::Save,
    starts: u64,
    /// The newest version of the cluster that nodes read which are started from now on.
    pub reads: u8,
}

impl TestCluster {
    pub async fn new(count: u32) -> TestCluster {
        TestCluster::configured(count, router::Save::Always, |_| {}).await
    }

    pub async fn seeded(count: u32, seed: u64) -> TestCluster {
        let network = MemoryNetwork::new(seed, Weather::calm());
        TestCluster::on(network, count, router::Save::Always, |_| {}, READS).await
    }

    /// Of nodes that read no later version of the cluster than this one.
    pub async fn reading(count: u32, reads: u8) -> TestCluster {
        let network = MemoryNetwork::new(u64::from(count), Weather::calm());
        TestCluster::on(network, count, router::Save::Always, |_| {}, reads).await
    }

    pub async fn configured(count: u32, save: router::Save, configure: impl Fn(&mut Config)) -> TestCluster {
        TestCluster::on(MemoryNetwork::new(u64::from(count), Weather::calm()), count, save, configure, READS)
            .await
    }

    async fn on(
        network: MemoryNetwork,
        count: u32,
        save: router::Save,
        configure: impl Fn(&mut Config),
        reads: u8,
    ) -> TestCluster {
        let mut config = Config::default();
        configure(&mut config);
        let mut cluster = TestCluster {
            nodes: Vec::new(),
            members: Vec::new(),
            network,
            store: Arc::new(Memory::new()),
            arrivals: Vec::new(),
            disks: (0..count).map(|_| MemoryDisk::default()).collect(),
            config,
            save,
            starts: 0,
            reads,
        };
        for id in 1..=count {
            let (member, arrivals) = cluster.member(NodeId(id)).await;
            match cluster.members.first() {
                None => member.bootstrap().await.expect("a cluster of one"),
                Some(first) => {
                    let by = first.this_node().0;
                    assert!(member.join(by, Duration::from_secs(10)).await, "{id} joins");
                }
            }
            assert!(member.is_up_within(Duration::from_secs(10)).await, "{id} is up");
            let server = cluster.server(&member, &arrivals).await;
            cluster.nodes.push(server);
            cluster.members.push(member);
            cluster.arrivals.push(arrivals);
        }
        cluster.settle().await;
        cluster
    }

    async fn server(&self, member: &Arc<Member>, arrivals: &PeerReceiver) -> TestServer {
        let server =
            TestServer::on(self.config.clone(), self.save, self.store.clone(), member.clone(), |_| {}).await;
        arrivals.attach(&server.router);
        server
    }

    /// From one moment to the next. Its clients are no longer to be used.
    pub async fn kill(&self, node: usize) {
        self.network.kill(node_id(node));
        self.members[node].stop().await;
    }

    /// A new process in the place of one that was killed, with its disk.
    pub async fn restart(&mut self, node: usize) {
        let (member, arrivals) = self.member(node_id(node)).await;
        self.nodes[node] = self.server(&member, &arrivals).await;
        self.members[node] = member;
        self.arrivals[node] = arrivals;
    }

    /// Nothing passes between these nodes and the others.
    pub fn cut_off(&self, side: &[usize]) {
        let all = 0..self.nodes.len();
        let (side, other): (Vec<NodeId>, Vec<NodeId>) = (
            side.iter().map(|node| node_id(*node)).collect(),
            all.filter(|node| !side.contains(node)).map(node_id).collect(),
        );
        self.network.partition(&side, &other);
    }

    /// So long that a silent node has been declared down, and what that means is done.
    pub async fn until_missed(&self) {
        tokio::time::sleep(Duration::from_secs(8)).await;
    }

    async fn member(&mut self, id: NodeId) -> (Arc<Member>, Arc<PeerReceiver>) {
        self.starts += 1;
        let arrivals = Arc::new(PeerReceiver::default());
        let parts = MemberParts {
            id,
            peer: cluster::NodeAddress { name: format!("meerkat@meerkat-{}", id.0), address: String::new() },
            disk: cluster::Disk::Memory(self.disks[id.0 as usize - 1].clone()),
            transport: Arc::new(self.network.transport(id)),
            sender: Arc::new(self.network.message_sender(id)),
            settings: cluster::Settings::default(),
            seed: u64::from(id.0),
            start: self.starts * 1_000_000_000,
            table: Arc::new(SessionTable::seeded(1).reading(self.reads)),
            events: on_server_runtime(arrivals.clone()),
        };
        let member = Arc::new(Member::start(parts).await.expect("a member"));
        self.network.attach(id, &member.answers());
        let receives: Arc<dyn MessageReceiver> = arrivals.clone();
        self.network.receive(id, &receives);
        (member, arrivals)
    }

    /// So long that everything that was begun has come to its end on every node.
    pub async fn settle(&self) {
        tokio::time::sleep(Duration::from_millis(1500)).await;
    }

    /// A client of this node, counted from 0, available and interested in its roster.
    pub async fn login(&self, node: usize, jid: &str) -> Client {
        let mut client = self.nodes[node].login(jid).await;
        self.settle().await;
        client.received().await;
        client
    }
}

/// The nodes of a `TestCluster` are counted from 0.
fn node_id(node: usize) -> NodeId {
    NodeId(node as u32 + 1)
}

pub struct Client {
    pub session: Arc<Session>,
    router: Arc<Router>,
}

impl Client {
    /// As its connection would: with its own address as `from`.
    pub async fn send(&self, xml: &str) -> Handled {
        let mut stanza = Stanza::read(xml.as_bytes()).expect(xml);
        stanza.from = Some(self.session.jid.clone());
        let handled = self.router.submit(&self.session, stanza).await;
        if handled == Handled::Now {
            self.session.inbound.handled_now();
        }
        handled
    }

    /// Everything it was given since it was asked last, taken by this.
    pub async fn stanzas(&mut self) -> Vec<Stanza> {
        settle().await;
        let mut stanzas = Vec::new();
        while let Some(delivery) = self.session.take() {
            self.session.unqueued(&delivery);
            delivery.acknowledge();
            if let Some(id) = delivery.saved
                && self.session.release(id)
            {
                self.router.store.acknowledged(self.session.account, id);
            }
            stanzas.push(delivery.stanza.clone());
        }
        stanzas
    }

    /// The same as text, without the numbers of pushes.
    pub async fn received(&mut self) -> Vec<String> {
        self.stanzas().await.iter().map(text).collect()
    }

    /// Sends an IQ with this child, and gives what its answer has inside, or type and condition of the
    /// error. Its envelope is checked.
    pub async fn ask(&mut self, type_: &str, to: Option<&str>, child: &str) -> String {
        let to_attribute = to.map(|to| format!(" to='{to}'")).unwrap_or_default();
        self.send(&format!("<iq id='asked' type='{type_}'{to_attribute}>{child}</iq>")).await;
        let stanzas = self.stanzas().await;
        let [answer] = stanzas.as_slice() else { panic!("not one answer to {child}: {stanzas:?}") };
        assert_eq!(answer.id.as_deref(), Some("asked"));
        assert_eq!(answer.to.as_ref(), Some(&self.session.jid));
        assert_eq!(answer.from.as_ref().map(Jid::as_str), to);
        match answer.error() {
            Some(error) => format!("{} {}", error.type_.as_str(), error.condition.as_str()),
            None => String::from_utf8_lossy(answer.payload.bytes()).into_owned(),
        }
    }

    /// Another hand on the same session.
    pub fn again(&self) -> Client {
        Client { session: self.session.clone(), router: self.router.clone() }
    }

    /// Its connection is gone, for good.
    pub async fn end(self) {
        self.session.end(End::Lost);
        let left = std::iter::from_fn(|| self.session.take()).collect();
        self.router.close_session(&self.session, End::Lost, left).await;
    }
}

/// Time does not pass as long as a task has something to do: here all have done it.
pub async fn settle() {
    tokio::time::sleep(Duration::from_millis(1)).await;
}

pub fn text(stanza: &Stanza) -> String {
    let mut stanza = stanza.clone();
    if stanza.id.as_deref().is_some_and(|id| id.starts_with("push-")) {
        stanza.id = Some("push".into());
    }
    let mut xml = Vec::new();
    stanza.write(&mut xml);
    String::from_utf8(xml).expect("text")
}

/// A session of no server.
pub fn bare_session(jid: &str) -> Arc<Session> {
    session(jid, &SingleNode::new(Boot(1)), AccountNumber(1))
}

fn session(jid: &str, cluster: &dyn Cluster, account: AccountNumber) -> Arc<Session> {
    let jid = Jid::parse(jid).expect("an address");
    let address = ([127, 0, 0, 1], 0).into();
    let peer = ClientConnection { address, encrypted: true, mechanism: "PLAIN" };
    Session::new(jid, cluster.next_session(), account, 0, peer, MailboxBounds::new(4096, 1 << 20))
}

pub fn bare(jid: &str) -> BareJid {
    BareJid::parse(jid).expect("a bare address")
}

/// Where a test writes a file of the repository anew: `tests/run` works on a copy, and says where the checkout is.
pub fn in_checkout(file: &str) -> PathBuf {
    let checkout = std::env::var_os("MEERKAT_CHECKOUT").map(PathBuf::from);
    checkout.unwrap_or_else(|| Path::new(env!("CARGO_MANIFEST_DIR")).join("..")).join(file)
}
