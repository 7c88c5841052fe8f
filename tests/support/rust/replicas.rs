//! The nodes of a replicated store in one process, with Raft on an in-memory network and disk.

use std::collections::HashMap;
use std::path::Path;
use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use cluster::transport::{MemoryNetwork, NetworkConditions};
use cluster::{
    Disk, Member, MemberParts, MemoryDisk, NoEvents, NodeAddress, NodeId, Role, SessionTable,
    Settings,
};
use meerkat_backends::replicated::ReplicatedStore;
use meerkat_backends::sqlite::Options;
use meerkat_storage::replica::{PeerCallHandler, PeerCalls, PeerService, Replica, ReplicaParts};
use meerkat_storage::{Store, StoreError, StoreFut};
use parking_lot::Mutex;
use tempfile::TempDir;
use tokio::time::timeout;

use crate::wait_until;

pub const IDENTITY: &str = "00aa";
const LOG_KEEP_BYTES: u64 = 256 * 1024 * 1024;
/// Timeout that is long enough for a busy machine.
const TIMEOUT: Duration = Duration::from_mins(1);

/// A cluster whose files and Raft logs survive restarts.
pub struct Replicas {
    /// The newest cluster version that the nodes support, from their next start on.
    pub reads: u8,
    running: Vec<RunningNode>,
    disks: Vec<NodeDisk>,
    /// The index of the node that tests use, modulo the number of nodes.
    current: usize,
    starts: u64,
}

struct NodeDisk {
    /// `None` until the node has joined.
    id: Option<NodeId>,
    folder: TempDir,
    log: MemoryDisk,
}

struct RunningNode {
    id: NodeId,
    store: Arc<dyn Store>,
    member: Arc<Member>,
}

impl Replicas {
    pub fn new(count: usize) -> Replicas {
        let disk = |_| NodeDisk {
            id: None,
            folder: TempDir::new().expect("a temporary directory"),
            log: MemoryDisk::default(),
        };
        Replicas {
            reads: cluster::wire::READS,
            running: Vec::new(),
            disks: (0..count).map(disk).collect(),
            // The second node starts as a follower, with a fetched copy.
            current: 1,
            starts: 0,
        }
    }

    /// Returns the store of the current node.
    pub fn store(&self) -> Arc<dyn Store> {
        self.store_at(self.current)
    }

    /// Returns the store of another node, unless there is only one.
    pub fn other_store(&self) -> Arc<dyn Store> {
        self.store_at(self.current + 1)
    }

    /// Returns the directory of the first node.
    pub fn folder(&self) -> &Path {
        self.disks[0].folder.path()
    }

    /// Makes the next node the current one.
    pub fn rotate(&mut self) {
        self.current += 1;
    }

    /// Forms the cluster, or restarts all its nodes. `options` receives each node's directory.
    pub async fn start(&mut self, options: impl Fn(&Path) -> Options) {
        Box::pin(self.launch(options)).await;
        let is_complete = |node: &RunningNode| {
            let nodes = node.member.status().nodes.into_iter();
            let voters = nodes.filter(|seen| seen.is_up && seen.role != Role::Learner);
            voters.count() == self.running.len()
        };
        wait_until!(
            TIMEOUT,
            self.running.iter().all(is_complete),
            "a node is down or does not vote"
        );
    }

    /// Like `start`, but does not wait until the nodes are up.
    pub async fn launch(&mut self, options: impl Fn(&Path) -> Options) {
        self.stop().await;
        self.starts += 1;
        let network = Network {
            raft: MemoryNetwork::new(self.starts, NetworkConditions::reliable()),
            handlers: Handlers::default(),
            start: self.starts * 1_000_000,
            reads: self.reads,
        };
        for (index, disk) in self.disks.iter_mut().enumerate() {
            let opened = ReplicatedStore::open(options(disk.folder.path())).await;
            let store: Arc<dyn Store> = opened.expect("the store opens");
            let peer = NodeAddress {
                name: format!("meerkat@meerkat-{index}"),
                address: format!("meerkat-{index}:4369"),
            };
            let node = match disk.id {
                Some(id) => {
                    let node = network.start_member(id, peer, &disk.log, store).await;
                    network.start_replica(&node);
                    node
                }
                None => {
                    let first = self.running.first();
                    network.add_node(first, peer, &disk.log, store).await
                }
            };
            disk.id = Some(node.id);
            self.running.push(node);
        }
        for node in &self.running {
            node.until_ready().await;
        }
    }

    /// Closes the stores first, because their last writes need a quorum.
    async fn stop(&mut self) {
        // A read makes each node catch up, so that all close at the same position, whichever one the
        // test uses next. It fails on a store that the test has closed already.
        for node in &self.running {
            let _ = node.store.health().await;
        }
        for node in &self.running {
            node.store.close().await;
        }
        for node in std::mem::take(&mut self.running) {
            node.member.stop().await;
        }
    }

    /// Returns the store of a node. The index wraps around.
    pub fn store_at(&self, index: usize) -> Arc<dyn Store> {
        self.running[index % self.running.len()].store.clone()
    }

    pub fn replica_at(&self, index: usize) -> &dyn Replica {
        self.running[index % self.running.len()].replica()
    }

    pub fn member_at(&self, index: usize) -> &Member {
        &self.running[index % self.running.len()].member
    }

    pub fn folder_at(&self, index: usize) -> &Path {
        self.disks[index % self.disks.len()].folder.path()
    }
}

impl RunningNode {
    fn replica(&self) -> &dyn Replica {
        self.store.replica().expect("a replicated store")
    }

    async fn until_ready(&self) {
        let replica = self.replica();
        let ready = timeout(TIMEOUT, replica.until_ready()).await;
        assert!(ready.is_ok(), "{:?}: {:?}", self.id, replica.status());
        replica.end_startup();
    }
}

type Handlers = Arc<Mutex<HashMap<(NodeId, PeerService), Weak<dyn PeerCallHandler>>>>;

/// The connections between the nodes, from one start of the cluster to the next.
struct Network {
    raft: MemoryNetwork,
    handlers: Handlers,
    /// The start number of all members.
    start: u64,
    reads: u8,
}

impl Network {
    /// Starts a new node, which joins through `first`, or creates the cluster if there is none.
    async fn add_node(
        &self,
        first: Option<&RunningNode>,
        peer: NodeAddress,
        log: &MemoryDisk,
        store: Arc<dyn Store>,
    ) -> RunningNode {
        let id = match first {
            Some(first) => {
                let id = first.store.register_node(&peer.name, &peer.address).await;
                NodeId(id.expect("the node gets an id"))
            }
            None => {
                let replica = store.replica().expect("a replicated store");
                let id = replica.create_cluster(IDENTITY, &peer.name, &peer.address);
                id.await.expect("the file becomes the first copy")
            }
        };
        let node = self.start_member(id, peer, log, store).await;
        match first {
            Some(first) => assert!(node.member.join(first.id, TIMEOUT).await, "{id:?} joins"),
            None => node.member.create_cluster().await.expect("Raft starts"),
        }
        self.start_replica(&node);
        node.until_ready().await;
        node
    }

    async fn start_member(
        &self,
        id: NodeId,
        peer: NodeAddress,
        log: &MemoryDisk,
        store: Arc<dyn Store>,
    ) -> RunningNode {
        let parts = MemberParts {
            id,
            peer,
            disk: Disk::Memory(log.clone()),
            transport: Arc::new(self.raft.transport(id)),
            sender: Arc::new(self.raft.message_sender(id)),
            // These tests check results, however busy the machine is.
            settings: Settings {
                node_timeout: TIMEOUT,
                quorum_wait: TIMEOUT,
                replace_voter_after: TIMEOUT,
                ..Settings::default()
            },
            seed: self.start + u64::from(id.0),
            start: self.start,
            table: Arc::new(SessionTable::default().supporting(self.reads..=self.reads)),
            events: Arc::new(NoEvents),
        };
        let started = Member::start_with_records(parts, LOG_KEEP_BYTES).await;
        let member = Arc::new(started.expect("the member starts"));
        self.raft.attach(id, &member.answers());
        RunningNode { id, store, member }
    }

    fn start_replica(&self, node: &RunningNode) {
        node.replica().start(ReplicaParts {
            node: node.id,
            identity: IDENTITY.to_owned(),
            log: node.member.records(),
            calls: Arc::new(MemoryCalls {
                id: node.id,
                member: Arc::downgrade(&node.member),
                handlers: self.handlers.clone(),
            }),
        });
    }
}

/// One node's requests, which call the handlers of the other nodes directly.
struct MemoryCalls {
    id: NodeId,
    member: Weak<Member>,
    handlers: Handlers,
}

impl PeerCalls for MemoryCalls {
    fn peers(&self) -> Vec<NodeId> {
        let Some(member) = self.member.upgrade() else {
            return Vec::new();
        };
        let status = member.status();
        let mut peers: Vec<NodeId> = status
            .nodes
            .iter()
            .filter(|seen| seen.is_up && seen.node != self.id)
            .map(|seen| seen.node)
            .collect();
        peers.sort_by_key(|node| Some(*node) == status.leader);
        peers
    }

    fn call(
        &self,
        node: NodeId,
        service: PeerService,
        request: Bytes,
        limit: Duration,
    ) -> StoreFut<'_, Bytes> {
        let handlers = self.handlers.lock();
        let handler = handlers.get(&(node, service)).and_then(Weak::upgrade);
        Box::pin(async move {
            let Some(handler) = handler else {
                let reason = format!("{node:?} has no handler for {service:?}");
                return Err(StoreError::Unavailable(reason));
            };
            match timeout(limit, handler.answer(request)).await {
                Ok(response) => {
                    response.map_err(|error| StoreError::Unavailable(error.to_string()))
                }
                Err(elapsed) => Err(StoreError::Unavailable(elapsed.to_string())),
            }
        })
    }

    fn serve(&self, service: PeerService, handler: Weak<dyn PeerCallHandler>) {
        self.handlers.lock().insert((self.id, service), handler);
    }
}
