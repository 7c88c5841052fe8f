//! Links between nodes, which carry requests, responses and peer messages over TCP and TLS 1.3.
//!
//! Each node opens two connections to every other node, one for requests and one for peer messages,
//! so that a flood of peer messages never delays a heartbeat. Connections are established,
//! authenticated (`handshake.rs`) and re-established automatically. Peer messages that were in
//! flight when a connection failed are retransmitted and delivered once. Payloads are opaque to a
//! link.
//!
//! A confirmation costs as much as a peer message, so it travels with the next pong, or after 64
//! KiB. Each message is copied out of the read buffer, which it would otherwise pin from a
//! session's queue. The writer lets every ready task run before it writes, because each write wakes
//! the other node and so costs as much as several messages.

mod accepting;
mod admission;
mod calls;
pub mod certificate;
mod connecting;
mod frame;
mod handshake;
mod hello;
mod log_limiter;
mod peer;
mod proof;
mod reason;
mod receiving;
mod request_client;
mod request_server;
mod resend_window;
mod sending;
mod socket;
mod status;
mod tls;
mod write_queue;

use std::collections::BTreeSet;
use std::net::{IpAddr, SocketAddr};
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use ahash::AHashMap;
use bytes::Bytes;
use parking_lot::{Mutex, RwLock};
use tokio::net::TcpListener;
use tokio::runtime::Handle;
use tokio::sync::watch;
use tokio::task::JoinHandle;
use tokio::time::Instant;

use crate::transport::{Answers, Transport, TransportError};
use crate::{EncodedMessage, Fut, MessageReceiver, MessageSender, NodeAddress, NodeId};
use accepting::UnauthenticatedConnections;
pub use admission::PeerPolicy;
use calls::Calls;
pub use calls::{CALL_MAX_BYTES, CallHandler};
pub use connecting::lookup;
pub use hello::Versions;
pub(crate) use hello::common_version;
use hello::{ConnectionKind, NodeInfo, is_valid_name};
use log_limiter::{LogLimiter, is_private};
use peer::PeerLink;
use proof::Prover;
pub use proof::{ChainPolicy, Proof};
pub use reason::{ConnectError, LinksError, Reason};
pub use resend_window::ResendBounds;
pub use status::LinkStatus;
use tls::Tls;

/// Size limits and timeouts of links.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Bounds {
    /// Limits on the queued and unacknowledged peer messages for each node.
    pub outbox: ResendBounds,
    /// A connection is closed if the peer sends nothing for this long, despite pings.
    pub silence: Duration,
    /// Timeout from the first byte until both peers have authenticated.
    pub handshake: Duration,
    /// TCP connect timeout for each address.
    pub connect: Duration,
    /// Initial and maximum reconnect backoff.
    pub pause: (Duration, Duration),
    /// Maximum number of concurrent unauthenticated connections.
    pub unproven_connections: usize,
}

impl Default for Bounds {
    fn default() -> Bounds {
        Bounds {
            outbox: ResendBounds {
                messages: 64 * 1024,
                bytes: 32 * 1024 * 1024,
            },
            silence: Duration::from_millis(4500),
            handshake: Duration::from_secs(5),
            connect: Duration::from_secs(2),
            pause: (Duration::from_millis(50), Duration::from_secs(1)),
            unproven_connections: 64,
        }
    }
}

/// Arguments of [`Links::start`].
pub struct LinksParts {
    /// This node's id. If `None`, the node can only probe others until [`Links::set_id`] is called.
    pub id: Option<NodeId>,
    /// This node's name, such as `meerkat@meerkat-0`.
    pub name: String,
    /// The start time of this process, in microseconds since the Unix epoch. Must be unique among
    /// the starts of this node.
    pub incarnation: u64,
    /// The cluster identity, shared by all its nodes. `None` until this node belongs to a cluster
    /// ([`Links::set_identity`]).
    pub identity: Option<Bytes>,
    /// The software version, for display.
    pub software: String,
    /// The current cluster version (`SessionTable::watch_version`). Peers that do not support it
    /// are refused.
    pub version: watch::Receiver<u8>,
    /// The versions in which this node serves: `wire::OLDEST..=wire::READS`, except in simulations.
    pub supported: RangeInclusive<u8>,
    /// The address of the cluster port. Port 0 selects a free port.
    pub listen: SocketAddr,
    /// The credentials with which nodes authenticate each other.
    pub proof: Proof,
    /// The Raft runtime, which reads and writes requests and responses.
    pub raft: Handle,
    /// The runtime that reads and writes peer messages, and authenticates incoming connections.
    pub messages: Handle,
    /// Size limits and timeouts.
    pub bounds: Bounds,
    /// Refuses connections to and from public addresses. Set when the cookie is the well-known
    /// default.
    pub only_private_peers: bool,
    /// Resolves a host locally. The system resolver is queried only if this returns no address.
    pub known_addresses: fn(&str) -> Vec<IpAddr>,
}

/// The identity of a node that responded to a probe.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ProbeReply {
    /// The node's id, or `None` if it is not in a cluster.
    pub id: Option<NodeId>,
    /// The node's name.
    pub name: String,
    /// The identity of the node's cluster, or `None` if it is not in a cluster.
    pub identity: Option<Bytes>,
    /// The node's incarnation. Equals the local one if this node probed itself.
    pub incarnation: u64,
    /// The node's software version.
    pub software: String,
    /// The node's cluster version, and those that it supports.
    pub versions: Versions,
}

/// The links of this node. Call [`Links::stop`] when done: the attached handlers and the links form
/// a reference cycle.
pub struct Links {
    inner: Arc<Inner>,
    address: SocketAddr,
}

/// The handlers of incoming requests and peer messages.
#[derive(Clone)]
struct Handlers {
    request_handler: Arc<dyn Answers>,
    message_receiver: Arc<dyn MessageReceiver>,
}

/// State shared by the link tasks.
struct Inner {
    name: String,
    incarnation: u64,
    software: String,
    version: watch::Receiver<u8>,
    supported: RangeInclusive<u8>,
    /// This node's id and cluster identity, once known.
    id_and_cluster: RwLock<(Option<NodeId>, Option<Bytes>)>,
    tls: Tls,
    prover: Prover,
    bounds: Bounds,
    only_private_peers: bool,
    policy: Option<Arc<dyn PeerPolicy>>,
    calls: Calls,
    known_addresses: fn(&str) -> Vec<IpAddr>,
    raft: Handle,
    messages: Handle,
    peers: RwLock<AHashMap<NodeId, Arc<PeerLink>>>,
    /// Removed nodes. Their connections are refused with `Reason::Removed`.
    removed: Mutex<BTreeSet<NodeId>>,
    handlers: watch::Sender<Option<Handlers>>,
    unauthenticated: UnauthenticatedConnections,
    refused_caller: Mutex<Option<(IpAddr, Reason)>>,
    log_limiter: LogLimiter,
    is_stopped: watch::Sender<bool>,
    /// Whether peer messages are acknowledged without a delay.
    is_stopping: watch::Sender<bool>,
    /// The origin of the times at which all connections send their pings.
    started: Instant,
}

impl Links {
    /// Opens the cluster port. Until [`Links::attach`] is called, connections other than probes are
    /// refused with [`Reason::NotReady`].
    pub fn start(parts: LinksParts) -> Result<Arc<Links>, LinksError> {
        Links::start_with_policy(parts, None)
    }

    /// Checks the certificates and the key of a proof as [`Links::start`] does, but opens no port.
    pub fn check_certificates(proof: &Proof) -> Result<(), LinksError> {
        tls::tls(proof).map(drop)
    }

    /// Like [`Links::start`], but a peer that does not present the cluster's identity must also
    /// satisfy `policy`.
    pub fn start_with_policy(
        parts: LinksParts,
        policy: Option<Arc<dyn PeerPolicy>>,
    ) -> Result<Arc<Links>, LinksError> {
        let (listen_on, runtime) = (parts.listen, parts.messages.clone());
        let mut links = Links::new(parts, policy)?;
        let (listener, address) = listen(listen_on, &runtime).map_err(LinksError::Listen)?;
        links.address = address;
        let inner = &links.inner;
        inner.spawn_essential(accepting::accept(inner.clone(), listener));
        Ok(Arc::new(links))
    }

    /// Creates links that open no port, for [`Links::probe`].
    pub fn outgoing(parts: LinksParts) -> Result<Links, LinksError> {
        Links::new(parts, None)
    }

    fn new(parts: LinksParts, policy: Option<Arc<dyn PeerPolicy>>) -> Result<Links, LinksError> {
        if !is_valid_name(&parts.name) {
            return Err(LinksError::Name);
        }
        if matches!(&parts.proof, Proof::Cookie(cookie) if cookie.is_empty()) {
            return Err(LinksError::NoCookie);
        }
        let tls = tls::tls(&parts.proof)?;
        let prover = Prover::new(&parts.proof);
        let inner = Arc::new(Inner {
            name: parts.name,
            incarnation: parts.incarnation,
            software: parts.software,
            version: parts.version,
            supported: parts.supported,
            id_and_cluster: RwLock::new((parts.id, parts.identity)),
            tls,
            prover,
            bounds: parts.bounds,
            only_private_peers: parts.only_private_peers,
            policy,
            calls: Calls::default(),
            known_addresses: parts.known_addresses,
            raft: parts.raft,
            messages: parts.messages,
            peers: RwLock::default(),
            removed: Mutex::default(),
            handlers: watch::Sender::new(None),
            unauthenticated: UnauthenticatedConnections::default(),
            refused_caller: Mutex::default(),
            log_limiter: LogLimiter::default(),
            is_stopped: watch::Sender::new(false),
            is_stopping: watch::Sender::new(false),
            started: Instant::now(),
        });
        let address = parts.listen;
        Ok(Links { inner, address })
    }

    /// Returns the listening address, including the assigned port if port 0 was requested.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Sets the handlers, and starts serving requests and receiving peer messages.
    pub fn attach(&self, answers: Arc<dyn Answers>, receives: Arc<dyn MessageReceiver>) {
        self.inner.handlers.send_replace(Some(Handlers {
            request_handler: answers,
            message_receiver: receives,
        }));
    }

    /// Sets this node's id, which it needs for any connection other than a probe.
    pub fn set_id(&self, id: NodeId) {
        self.inner.id_and_cluster.write().0 = Some(id);
    }

    /// Sets the cluster identity. Peers with a different identity are refused.
    pub fn set_identity(&self, identity: Bytes) {
        self.inner.id_and_cluster.write().1 = Some(identity);
    }

    /// Identifies the node that listens at `HOST:PORT`.
    pub async fn probe(&self, address: &str, limit: Duration) -> Result<ProbeReply, ConnectError> {
        let inner = self.inner.clone();
        let address = address.to_owned();
        let probing = async move {
            connecting::connect(&inner, &address, ConnectionKind::Probe, None, limit)
                .await
                .map(|m| m.node_info)
        };
        let node_info = self.inner.messages.spawn(probing).await;
        let node_info =
            node_info.map_err(|_| ConnectError::Unreachable("the links are stopped".into()))??;
        let NodeInfo {
            id,
            name,
            cluster: identity,
            incarnation,
            software,
            versions,
        } = node_info;
        Ok(ProbeReply {
            id,
            name,
            identity,
            incarnation,
            software,
            versions,
        })
    }

    /// Connects to the node at this address, which takes precedence over those that
    /// [`Transport::know`] supplies later. Raft repeats the address with which a member joined.
    pub fn relocate(&self, node: NodeId, peer: &NodeAddress) {
        self.dial(node, peer, true);
    }

    fn dial(&self, node: NodeId, peer: &NodeAddress, is_relocation: bool) {
        // A member with this node's name is its predecessor, whose address now leads to this node.
        if self.inner.id() == Some(node) || peer.name == self.inner.name {
            return;
        }
        let peer_link = self.inner.peer_or_insert(node);
        peer_link.address.send_if_modified(|address| {
            let was_relocated = peer_link
                .is_relocated
                .fetch_or(is_relocation, Ordering::AcqRel);
            let is_overridden = was_relocated && !is_relocation && address.is_some();
            let is_change = !is_overridden && address.as_ref() != Some(peer);
            if is_change {
                *address = Some(peer.clone());
            }
            is_change
        });
        if !peer_link.is_dialing.swap(true, Ordering::AcqRel) {
            let generation = peer_link.generation.fetch_add(1, Ordering::AcqRel) + 1;
            let own = self.inner.clone();
            let maintain = |kind| {
                connecting::maintain_connection(own.clone(), peer_link.clone(), kind, generation)
            };
            self.inner
                .spawn(&self.inner.raft, maintain(ConnectionKind::Raft));
            self.inner
                .spawn_essential(maintain(ConnectionKind::Messages));
        }
    }

    /// Stops connecting to the node, and returns its queued peer messages through
    /// [`MessageReceiver::returned`].
    pub fn forget(&self, node: NodeId) {
        if let Some(peer_link) = self.inner.find_peer(node) {
            peer_link.address.send_replace(None);
            peer_link.is_dialing.store(false, Ordering::Release);
        }
        self.node_down(node);
    }

    /// Like [`Links::forget`], but also refuses the node's connections with [`Reason::Removed`].
    /// Must not be called from [`MessageReceiver::received`], which runs under a lock that this
    /// method takes.
    pub fn removed(&self, node: NodeId) {
        self.inner.removed.lock().insert(node);
        self.forget(node);
        if let Some(peer_link) = self.inner.find_peer(node) {
            let (requests, messages) = peer_link.receive_window.lock().end();
            peer_link.raft_in.send_replace(requests);
            peer_link.messages_in.send_replace(messages);
        }
    }

    /// Returns the status of the links to each peer, ordered by node id.
    pub fn status(&self) -> Vec<LinkStatus> {
        let peer_links: Vec<_> = self.inner.peers.read().values().cloned().collect();
        let mut all: Vec<_> = peer_links
            .iter()
            .map(|peer_link| peer_link.status())
            .collect();
        all.sort_by_key(|status| status.node);
        all
    }

    /// Returns the last caller since the previous call that failed to authenticate, but may be a
    /// member of a cluster.
    pub fn take_refused_caller(&self) -> Option<(IpAddr, Reason)> {
        self.inner.refused_caller.lock().take()
    }

    /// Returns the number of connections that have not authenticated yet.
    pub fn unproven(&self) -> usize {
        self.inner.unauthenticated.count()
    }

    /// Acknowledges peer messages without a delay from now on. Call it before [`Links::stop`], or the
    /// other nodes treat the latest ones as undelivered.
    pub fn prepare_stop(&self) {
        self.inner.is_stopping.send_replace(true);
    }

    /// Closes all links and releases the attached handlers. Queued data is discarded.
    pub fn stop(&self) {
        self.inner.is_stopped.send_replace(true);
        self.inner.handlers.send_replace(None);
        self.inner.calls.handler.write().take();
    }
}

impl Drop for Links {
    fn drop(&mut self) {
        self.stop();
    }
}

impl Transport for Links {
    fn request(
        &self,
        to: NodeId,
        request: Bytes,
        limit: Duration,
    ) -> Fut<'static, Result<Bytes, TransportError>> {
        match self
            .inner
            .find_peer(to)
            .filter(|peer_link| peer_link.address.borrow().is_some())
        {
            Some(peer_link) => Box::pin(request_client::send_request(peer_link, request, limit)),
            None => Box::pin(std::future::ready(Err(TransportError::Unreachable))),
        }
    }

    fn notify(&self, to: NodeId, request: Bytes) {
        if let Some(peer_link) = self.inner.find_peer(to) {
            peer_link.requests.notify(&request);
        }
    }

    fn know(&self, node: NodeId, peer: &NodeAddress) {
        self.dial(node, peer, false);
    }

    /// Stops connecting to a node that has left. Its incoming connections are still accepted,
    /// because it may not have learned of its removal yet.
    fn forget(&self, node: NodeId) {
        Links::forget(self, node);
    }

    fn closed_for(&self, node: NodeId) -> Option<Duration> {
        self.inner.find_peer(node)?.closed_for()
    }
}

impl MessageSender for Links {
    fn send(&self, to: NodeId, message: EncodedMessage) -> Result<(), EncodedMessage> {
        let peer_links = self.inner.peers.read();
        match peer_links.get(&to) {
            Some(peer_link) if peer_link.is_dialing.load(Ordering::Acquire) => {
                peer_link.outbox.push(message)
            }
            _ => Err(message),
        }
    }

    fn node_down(&self, node: NodeId) {
        let Some(peer_link) = self.inner.find_peer(node) else {
            return;
        };
        let messages = peer_link.outbox.drain_all();
        if !peer_link.is_message_link_up.load(Ordering::Relaxed) {
            peer_link.outbox.forget_receiver();
        }
        if let (false, Some(handlers)) = (messages.is_empty(), self.inner.handlers()) {
            // Run the callback in a separate task: the caller is applying the Raft log.
            self.inner
                .messages
                .spawn(async move { handlers.message_receiver.returned(node, messages) });
        }
    }

    fn silent_for(&self, node: NodeId) -> Duration {
        let peer_link = self.inner.find_peer(node);
        peer_link.map_or(Duration::ZERO, |peer_link| peer_link.silent_for())
    }
}

impl Inner {
    fn id(&self) -> Option<NodeId> {
        self.id_and_cluster.read().0
    }

    fn allows(&self, address: IpAddr) -> bool {
        !self.only_private_peers || is_private(address)
    }

    fn node_info(&self) -> NodeInfo {
        let (id, cluster) = self.id_and_cluster.read().clone();
        NodeInfo {
            versions: self.versions(),
            name: self.name.clone(),
            incarnation: self.incarnation,
            software: self.software.clone(),
            id,
            cluster,
        }
    }

    fn versions(&self) -> Versions {
        Versions {
            writes: *self.version.borrow(),
            reads: *self.supported.end(),
            oldest: *self.supported.start(),
        }
    }

    /// Waits until the cluster version exceeds `reads`, the newest version that a peer supports,
    /// and returns the error that closes the connection.
    async fn until_version_exceeds(&self, reads: u8) -> std::io::Error {
        // The guard that `wait_for` returns locks the value, so drop it within this statement.
        let has_increased = self
            .version
            .clone()
            .wait_for(|version| *version > reads)
            .await
            .is_ok();
        if has_increased {
            std::io::Error::other("the peer does not support the new cluster version")
        } else {
            // The sender was dropped, so the version cannot change.
            std::future::pending().await
        }
    }

    fn find_peer(&self, node: NodeId) -> Option<Arc<PeerLink>> {
        self.peers.read().get(&node).cloned()
    }

    fn peer_or_insert(&self, node: NodeId) -> Arc<PeerLink> {
        if let Some(peer_link) = self.find_peer(node) {
            return peer_link;
        }
        let mut peer_links = self.peers.write();
        peer_links
            .entry(node)
            .or_insert_with(|| Arc::new(PeerLink::new(node, &self.bounds)))
            .clone()
    }

    fn handlers(&self) -> Option<Handlers> {
        self.handlers.borrow().clone()
    }

    async fn until_attached(&self) {
        let _ = self.handlers.subscribe().wait_for(Option::is_some).await;
    }

    /// Spawns a task that runs until it completes or the links are stopped.
    fn spawn(
        &self,
        runtime: &Handle,
        task: impl Future<Output = ()> + Send + 'static,
    ) -> JoinHandle<()> {
        let mut is_stopped = self.is_stopped.subscribe();
        // Drop the guard that `wait_for` returns. It locks the value, and `select!` would hold it
        // while dropping the task. The task may own the last reference to these links, whose `Drop`
        // writes the value and would deadlock.
        let stopped = async move {
            let _ = is_stopped.wait_for(|is_stopped| *is_stopped).await;
        };
        runtime.spawn(async move {
            tokio::select! {
                () = stopped => {}
                () = task => {}
            }
        })
    }

    /// Spawns a task of the message runtime that nothing would restart. Its panic is repeated on
    /// the Raft runtime, so that the application needs to supervise only that thread.
    fn spawn_essential(&self, task: impl Future<Output = ()> + Send + 'static) {
        let task = self.spawn(&self.messages, task);
        self.raft.spawn(async move {
            if let Err(error) = task.await {
                assert!(!error.is_panic(), "a cluster link failed: {error}");
            }
        });
    }
}

fn listen(address: SocketAddr, runtime: &Handle) -> std::io::Result<(TcpListener, SocketAddr)> {
    let listener = std::net::TcpListener::bind(address)?;
    listener.set_nonblocking(true)?;
    let address = listener.local_addr()?;
    let _guard = runtime.enter();
    Ok((TcpListener::from_std(listener)?, address))
}
