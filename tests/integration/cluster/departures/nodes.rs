//! Five nodes in this process, and sessions that have no connection, so that thousands are cheap.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use ::meerkat_node::Node;
use cluster::{NodeId, Presence};
use meerkat_base::time::Clock;
use meerkat_router::Router;
use meerkat_router::session::{ClientConnection, MailboxBounds, OwnPresence, Session};
use meerkat_storage::push::{PushDevice, PushRecord, Registration};
use meerkat_storage::{AccountNumber, MessageId, NewMessage, Owner, Store, Write, WriteResult};
use meerkat_tests::in_process::cluster::InProcessCluster;
use meerkat_tests::wait_until;
use tempfile::TempDir;
use tokio::time::sleep;
use xmpp_core::{BareJid, Jid, Stanza};

/// Five nodes keep a quorum when two have left.
pub const NODES: usize = 5;
/// Longer than a node waits before it looks for lost push notifications.
pub const SETTLED: Duration = Duration::from_secs(3);
/// Shorter than the time after which a node repeats an unanswered push notification.
const TIMEOUT: Duration = Duration::from_secs(25);
const CONFIG: &str = "[listen]\nc2s = []\ns2s = []\ncomponent = []\nhttp = []\nmetrics = []";
const SERVICE: &str = "service@localhost/push";

pub struct Nodes {
    pub cluster: InProcessCluster,
    /// In the order in which they started. The second one never leaves.
    nodes: Vec<Arc<Node>>,
    _folder: TempDir,
}

impl Nodes {
    /// Starts a node on each store.
    pub async fn start(stores: Vec<Arc<dyn Store>>, clock: Clock) -> Nodes {
        // Fails harmlessly if another test has installed the provider.
        let _ = rustls::crypto::aws_lc_rs::default_provider().install_default();
        let folder = TempDir::new().expect("a temporary directory");
        let mut cluster = InProcessCluster::default();
        let mut nodes = Vec::new();
        for store in stores {
            let parts = cluster.next().await.expect("a member");
            let config = meerkat_config::parse(CONFIG, Path::new("meerkat.toml"), &[]);
            let config = config.expect("a configuration");
            let node = Node::build(config, folder.path(), store, clock, Arc::default(), parts);
            let node = node.await.expect("a node");
            node.listen().expect("its jobs start");
            nodes.push(node);
        }
        cluster.settle().await.expect("a cluster");
        // The first scan for lost notifications may be followed by one for the last join.
        sleep(2 * SETTLED).await;
        Nodes {
            cluster,
            nodes,
            _folder: folder,
        }
    }

    /// Returns the router of the node that has the sessions.
    pub fn survivor(&self) -> &Arc<Router> {
        &self.nodes[1].router
    }

    /// Stops a node in an orderly way, without waiting for the others to notice.
    pub async fn stop(&self, node: usize) {
        self.nodes[node].stop().await;
        self.cluster.kill(node).await;
    }

    /// Sends only the notice of an orderly stop.
    pub async fn announce_stop(&self, node: usize) {
        self.nodes[node].router.peers().announce_stop().await;
    }

    pub async fn until_down(&self, node: usize) {
        let is_down = || !self.survivor().cluster().nodes().contains(&id(node));
        until("the node is declared down", || is_down().then_some(())).await;
    }

    pub async fn create(&self, name: &str) -> AccountNumber {
        let write = Write::CreateAccount {
            jid: BareJid::new(Some(name), "localhost").expect("a JID"),
            secrets: Vec::new(),
            time: 1,
            roster_epoch: 1,
        };
        match self.survivor().store().write(write).await {
            Ok(WriteResult::Account(number)) => number,
            other => panic!("expected an account, got {other:?}"),
        }
    }

    /// Creates an account whose offline phone has enabled the push service.
    pub async fn create_with_push(&self, name: &str) -> AccountNumber {
        let account = self.create(name).await;
        let enable = |record: &mut PushRecord| {
            record.registrations.push(Registration {
                device: PushDevice {
                    registration: 1,
                    resource: "phone".to_owned(),
                },
                service: Jid::parse(SERVICE).expect("a JID"),
                node: Some(name.to_owned()),
                options: None,
                woken: MessageId(0),
                rejected_since: None,
                credential: None,
                certificate: None,
                password_stamp: None,
            })
        };
        let enabled = PushRecord::update(self.survivor().store(), account, &enable).await;
        enabled.expect("writes");
        account
    }

    /// Adds an available session to the survivor, without the store reads of a login.
    pub async fn add_session(&self, jid: &str, account: AccountNumber) -> Arc<Session> {
        let router = self.survivor();
        let cluster = router.cluster();
        let connection = ClientConnection {
            address: ([127, 0, 0, 1], 0).into(),
            encrypted: true,
            local_origin: None,
            mechanism: "PLAIN",
        };
        let jid = Jid::parse(jid).expect("a JID");
        let bounds = MailboxBounds::new(64, 1 << 20);
        let session = Session::new(jid, cluster.next_session(), account, 0, connection, bounds);
        router.local_sessions().insert(session.clone());
        let (jid, id) = (&session.jid, session.id);
        cluster.open(jid, id).await.expect("binds");
        let willing = cluster.presence(jid, id, Presence::Willing).await;
        willing.expect("becomes available");
        let stanza = Arc::new(Stanza::read_trusted(b"<presence/>").expect("a stanza"));
        session.set_presence(Some(OwnPresence {
            stanza,
            priority: 0,
        }));
        session
    }

    /// Creates an account with a session on the survivor.
    pub async fn log_in(&self, jid: &str) -> Arc<Session> {
        let (name, _) = jid.split_once('@').expect("a JID");
        let session = self.add_session(jid, self.create(name).await).await;
        let router = self.survivor();
        for (_, hook) in &router.modules().session {
            hook.on_bound(&session, router).get().await;
        }
        session
    }

    /// Connects the push service, which answers nothing.
    pub async fn push_service(&self) -> Arc<Session> {
        self.log_in(SERVICE).await
    }

    /// Sends a message that enters the cluster on this node.
    pub async fn send(&self, node: usize, to: &str) {
        let stanza = Stanza::read_trusted(message(to).as_bytes()).expect("a stanza");
        let sent = self.nodes[node].router.submit_as_operator(stanza).await;
        sent.expect("saves");
    }

    /// Saves a message and notifies no session, as a node does that crashes after its commit.
    pub async fn save_unannounced(&self, owner: AccountNumber, to: &str) {
        let draft = NewMessage {
            time: self.survivor().now(),
            owners: [Owner::queued(owner)].into_iter().collect(),
            stanza: message(to).into(),
        };
        let saved = self.survivor().store().save(vec![draft]).await;
        saved.expect("saves");
    }
}

pub fn id(node: usize) -> NodeId {
    NodeId(node as u32 + 1)
}

fn message(to: &str) -> String {
    format!("<message from='localhost' to='{to}' type='chat'><body>hello</body></message>")
}

/// Waits for the session's next stanza, and asserts that it contains `text`.
pub async fn receives(session: &Session, text: &str) {
    let delivery = until(text, || session.take()).await;
    let mut xml = Vec::new();
    delivery.stanza.write(&mut xml);
    let xml = String::from_utf8_lossy(&xml);
    assert!(xml.contains(text), "{xml}");
}

async fn until<T>(what: &str, mut poll: impl FnMut() -> Option<T>) -> T {
    wait_until!(TIMEOUT, poll(), "{what}")
}
