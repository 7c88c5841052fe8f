//! A node that can be killed and started again, with a disk and a database connection of its own.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use cluster::transport::{MemoryMessageSender, MemoryNetwork};
use cluster::{
    EncodedMessage, Member, MemberParts, MemoryDisk, MessageReceiver, MessageSender, NodeId,
};
use meerkat_base::time::Clock;
use meerkat_config::Config;
use meerkat_node::{ClusterParts, Node};
use meerkat_router::peers::PeerReceiver;
use meerkat_storage::StoreError;
use meerkat_storage::memory::MemoryStore;
use meerkat_tests::faulty_store::FaultyStore;
use meerkat_tests::in_process::members;
use meerkat_tests::in_process::server::allow_test_logins;
use tokio::sync::watch;

const JOIN_TIMEOUT: Duration = Duration::from_mins(1);

/// The parts of a node that outlive its processes.
pub struct Machine {
    pub id: NodeId,
    pub disk: MemoryDisk,
    pub clock_error_ms: i64,
    starts: u64,
}

#[derive(Clone)]
pub struct Process {
    pub node: Arc<Node>,
    pub member: Arc<Member>,
    /// The faults of this process's connection to the database.
    database: Arc<MemoryStore>,
    is_dead: watch::Sender<bool>,
    /// The network holds only a weak reference.
    _receiver: Arc<dyn MessageReceiver>,
}

impl Machine {
    pub fn new(id: u32) -> Machine {
        Machine {
            id: NodeId(id),
            disk: MemoryDisk::default(),
            clock_error_ms: 0,
            starts: 0,
        }
    }

    /// Starts a process, and waits until it is up. The first machine creates the cluster.
    pub async fn start(
        &mut self,
        network: &MemoryNetwork,
        store: &Arc<MemoryStore>,
        clock: Clock,
        folder: &Path,
    ) -> Process {
        self.starts += 1;
        let (id, is_dead) = (self.id, watch::Sender::new(false));
        let arrivals = Arc::new(PeerReceiver::default());
        let (disk, start) = (self.disk.clone(), self.starts * 1_000_000);
        let parts = MemberParts {
            sender: Arc::new(MortalSender(network.message_sender(id), is_dead.clone())),
            seed: self.starts * 100 + u64::from(id.0),
            ..members::parts(network, id, disk, start, &arrivals)
        };
        network.forget_stalls(id);
        let member = network.stalls_of(id).scope(Member::start(parts)).await;
        let member = Arc::new(member.expect("the member starts"));
        let receiver: Arc<dyn MessageReceiver> = arrivals.clone();
        network.attach(id, &member.answers());
        network.receive(id, &receiver);
        match (self.starts, id) {
            (1, NodeId(1)) => member.create_cluster().await.expect("a new cluster"),
            (1, _) => assert!(member.join(NodeId(1), JOIN_TIMEOUT).await),
            _ => {}
        }

        let database = Arc::new(MemoryStore::new());
        let store = Arc::new(FaultyStore {
            store: store.clone(),
            faults: database.clone(),
            failover: None,
        });
        let mut config = Config::default();
        allow_test_logins(&mut config);
        config.modules.muc.lock_new_rooms = false;
        let clock = Clock::Runtime {
            start: tokio::time::Instant::now(),
            at: clock.now().saturating_add_signed(self.clock_error_ms),
        };
        let parts = ClusterParts::of(member.clone(), arrivals);
        let node = Node::build(config, folder, store, clock, Arc::default(), parts);
        let node = node.await.expect("a node");
        node.watch_store();
        node.watch_service();
        assert!(member.is_up_within(JOIN_TIMEOUT).await, "{id:?} comes up");
        Process {
            node,
            member,
            database,
            is_dead,
            _receiver: receiver,
        }
    }
}

impl Process {
    /// Its tasks keep running, but reach neither the other nodes, the database nor any client.
    pub async fn kill(&self, network: &MemoryNetwork, id: NodeId) {
        self.set_database(false);
        self.is_dead.send_replace(true);
        network.kill(id);
        self.node.rooms.stop();
        self.node.router.jobs().stop();
        self.member.stop().await;
    }

    pub async fn until_dead(&self) {
        let _ = self.is_dead.subscribe().wait_for(|dead| *dead).await;
    }

    pub fn set_database(&self, is_reachable: bool) {
        let error = || StoreError::Unavailable("the database is unreachable".to_owned());
        if is_reachable && !*self.is_dead.borrow() {
            self.database.heal();
        } else {
            self.database.fail_reads(error());
            self.database.fail_writes(error());
        }
    }
}

/// Sends nothing once its process is dead.
struct MortalSender(MemoryMessageSender, watch::Sender<bool>);

impl MessageSender for MortalSender {
    fn send(&self, to: NodeId, message: EncodedMessage) -> Result<(), EncodedMessage> {
        if *self.1.borrow() {
            return Ok(());
        }
        self.0.send(to, message)
    }

    fn node_down(&self, node: NodeId) {
        self.0.node_down(node);
    }

    fn silent_for(&self, node: NodeId) -> Duration {
        self.0.silent_for(node)
    }
}
