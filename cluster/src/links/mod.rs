//! Links between nodes: requests with answers, and peer messages, over TCP and TLS 1.3.
//!
//! Each node calls every other one twice: for its requests, and for its peer messages, so that a flood of
//! peer messages never holds up a heartbeat. Connections are made, proved (`handshake.rs`), kept and made again
//! by themselves; what was under way when one broke goes out again, and arrives once. A link knows
//! nothing of what it carries.

mod accepting;
mod admission;
mod calling;
pub mod certificate;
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
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use ahash::AHashMap;
use bytes::Bytes;
use parking_lot::{Mutex, RwLock};
use tokio::net::TcpListener;
use tokio::runtime::Handle;
use tokio::sync::watch;

use crate::transport::{Answers, Transport, TransportError};
use crate::wire::READS;
use crate::{EncodedMessage, Fut, MessageReceiver, MessageSender, NodeAddress, NodeId};
use accepting::UnprovenConnections;
pub use calling::lookup;
pub(crate) use hello::common_version;
use hello::{Kind, NodeInfo, is_name};
use log_limiter::LogLimiter;
use peer::PeerLink;
pub use proof::Proof;
use proof::Prover;
pub use reason::{ConnectError, LinksError, Reason};
pub use resend_window::ResendBounds;
pub use status::LinkStatus;
use tls::Tls;

/// Sizes and times of links.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Bounds {
    /// Peer messages that wait or are not confirmed, for each node.
    pub outbox: ResendBounds,
    /// A peer that says nothing for so long is not there, though asked.
    pub silence: Duration,
    /// From the first byte until both have proved themselves.
    pub handshake: Duration,
    /// To one address.
    pub connect: Duration,
    /// Between two calls of a node that does not answer: the first, and the longest.
    pub pause: (Duration, Duration),
    /// So many connections may be open that have not proved themselves.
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

pub struct LinksParts {
    /// Absent until this node has one (`set_id`): then it can only probe others.
    pub id: Option<NodeId>,
    /// As in `meerkat@meerkat-0`.
    pub name: String,
    /// When this process began, in microseconds since 1970: no other start of this node has it.
    pub incarnation: u64,
    /// What all nodes of one cluster share. Absent until this node is in one (`set_identity`).
    pub identity: Option<Bytes>,
    /// The version of this program, for people.
    pub software: String,
    /// The cluster's version, as it rises (`SessionTable::watch_version`): who does not read it is refused.
    pub version: watch::Receiver<u8>,
    pub listen: SocketAddr,
    pub proof: Proof,
    /// Where Raft runs: requests and answers are read and written there.
    pub raft: Handle,
    /// Where peer messages are read and written, and unproven connections are examined.
    pub messages: Handle,
    pub bounds: Bounds,
    /// The cookie is one that everybody knows: nobody outside of private networks is called or heard.
    pub only_private_peers: bool,
    /// Addresses of a host that the system's resolver does not know, and is not asked for.
    pub known_addresses: fn(&str) -> Vec<IpAddr>,
}

/// The node that answered a probe.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ProbeReply {
    /// Absent while it is in no cluster.
    pub id: Option<NodeId>,
    pub name: String,
    pub identity: Option<Bytes>,
    /// Ours, when this node probed itself.
    pub incarnation: u64,
    pub software: String,
}

/// The links of this node. To be stopped: what is attached to it holds it, and it holds that.
pub struct Links {
    inner: Arc<Inner>,
    address: SocketAddr,
}

/// Who is given what comes.
#[derive(Clone)]
struct Handlers {
    answers: Arc<dyn Answers>,
    receives: Arc<dyn MessageReceiver>,
}

/// What the tasks of the links share.
struct Inner {
    name: String,
    incarnation: u64,
    software: String,
    version: watch::Receiver<u8>,
    /// This node's id and its cluster, as far as they are known.
    standing: RwLock<(Option<NodeId>, Option<Bytes>)>,
    tls: Tls,
    prover: Prover,
    bounds: Bounds,
    only_private_peers: bool,
    known_addresses: fn(&str) -> Vec<IpAddr>,
    raft: Handle,
    messages: Handle,
    peers: RwLock<AHashMap<NodeId, Arc<PeerLink>>>,
    /// They are refused, and told why.
    removed: Mutex<BTreeSet<NodeId>>,
    handlers: watch::Sender<Option<Handlers>>,
    unproven: UnprovenConnections,
    log_limiter: LogLimiter,
    is_stopped: watch::Sender<bool>,
}

impl Links {
    /// Opens the port. Until something is attached, whoever calls for more than a probe is asked to come again.
    pub fn start(parts: LinksParts) -> Result<Arc<Links>, LinksError> {
        if !is_name(&parts.name) {
            return Err(LinksError::Name);
        }
        if matches!(&parts.proof, Proof::Cookie(cookie) if cookie.is_empty()) {
            return Err(LinksError::NoCookie);
        }
        let (tls, prover) = (tls::tls(&parts.proof)?, Prover::new(&parts.proof));
        let (listener, address) = listen(&parts).map_err(LinksError::Listen)?;
        let inner = Arc::new(Inner {
            name: parts.name,
            incarnation: parts.incarnation,
            software: parts.software,
            version: parts.version,
            standing: RwLock::new((parts.id, parts.identity)),
            tls,
            prover,
            bounds: parts.bounds,
            only_private_peers: parts.only_private_peers,
            known_addresses: parts.known_addresses,
            raft: parts.raft,
            messages: parts.messages,
            peers: RwLock::default(),
            removed: Mutex::default(),
            handlers: watch::Sender::new(None),
            unproven: UnprovenConnections::default(),
            log_limiter: LogLimiter::default(),
            is_stopped: watch::Sender::new(false),
        });
        inner.spawn(&inner.messages, accepting::accept(inner.clone(), listener));
        Ok(Arc::new(Links { inner, address }))
    }

    /// Where it listens, with the port that was chosen if none was given.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// From now on requests are answered and peer messages are taken.
    pub fn attach(&self, answers: Arc<dyn Answers>, receives: Arc<dyn MessageReceiver>) {
        self.inner
            .handlers
            .send_replace(Some(Handlers { answers, receives }));
    }

    pub fn set_id(&self, id: NodeId) {
        self.inner.standing.write().0 = Some(id);
    }

    pub fn set_identity(&self, identity: Bytes) {
        self.inner.standing.write().1 = Some(identity);
    }

    /// Asks who answers at `HOST:PORT`.
    pub async fn probe(&self, address: &str, limit: Duration) -> Result<ProbeReply, ConnectError> {
        let (inner, address) = (self.inner.clone(), address.to_owned());
        let probing = async move {
            calling::call(&inner, &address, Kind::Probe, None, limit)
                .await
                .map(|m| m.speaker)
        };
        let speaker = self.inner.messages.spawn(probing).await;
        let speaker =
            speaker.map_err(|_| ConnectError::Unreachable("the links are stopped".into()))??;
        let NodeInfo {
            id,
            name,
            cluster: identity,
            incarnation,
            software,
            ..
        } = speaker;
        Ok(ProbeReply {
            id,
            name,
            identity,
            incarnation,
            software,
        })
    }

    /// The node is called no more, and everything that waited for it comes back.
    pub fn forget(&self, node: NodeId) {
        if let Some(peer_link) = self.inner.known(node) {
            peer_link.place.send_replace(None);
            peer_link.is_called.store(false, Ordering::Release);
        }
        self.node_down(node);
    }

    /// As `forget`, and when it calls it is told that it was removed. Not to be called from `arrived`.
    pub fn removed(&self, node: NodeId) {
        self.inner.removed.lock().insert(node);
        self.forget(node);
        if let Some(peer_link) = self.inner.known(node) {
            let (requests, messages) = peer_link.arrivals.lock().end();
            peer_link.raft_in.send_replace(requests);
            peer_link.messages_in.send_replace(messages);
        }
    }

    pub fn status(&self) -> Vec<LinkStatus> {
        let peer_links: Vec<_> = self.inner.peers.read().values().cloned().collect();
        let mut all: Vec<_> = peer_links
            .iter()
            .map(|peer_link| peer_link.status())
            .collect();
        all.sort_by_key(|status| status.node);
        all
    }

    /// Connections that have not proved themselves.
    pub fn unproven(&self) -> usize {
        self.inner.unproven.count()
    }

    /// Ends every link, and lets go of what was attached. What waited to be sent is lost.
    pub fn stop(&self) {
        self.inner.is_stopped.send_replace(true);
        self.inner.handlers.send_replace(None);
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
            .known(to)
            .filter(|peer_link| peer_link.place.borrow().is_some())
        {
            Some(peer_link) => Box::pin(request_client::ask(peer_link, request, limit)),
            None => Box::pin(std::future::ready(Err(TransportError::Unreachable))),
        }
    }

    fn know(&self, node: NodeId, peer: &NodeAddress) {
        if self.inner.id() == Some(node) {
            return;
        }
        let peer_link = self.inner.peer(node);
        peer_link.place.send_if_modified(|place| {
            let is_news = place.as_ref() != Some(peer);
            *place = Some(peer.clone());
            is_news
        });
        if !peer_link.is_called.swap(true, Ordering::AcqRel) {
            let round = peer_link.round.fetch_add(1, Ordering::AcqRel) + 1;
            let own = self.inner.clone();
            let keep = |kind| calling::keep(own.clone(), peer_link.clone(), kind, round);
            self.inner.spawn(&self.inner.raft, keep(Kind::Raft));
            self.inner.spawn(&self.inner.messages, keep(Kind::Messages));
        }
    }

    /// A node that left is called no more. Whoever calls from there is still heard: it may not know yet.
    fn forget(&self, node: NodeId) {
        Links::forget(self, node);
    }
}

impl MessageSender for Links {
    fn send(&self, to: NodeId, message: EncodedMessage) -> Result<(), EncodedMessage> {
        let peer_links = self.inner.peers.read();
        match peer_links.get(&to) {
            Some(peer_link) if peer_link.is_called.load(Ordering::Acquire) => {
                peer_link.outbox.push(message)
            }
            _ => Err(message),
        }
    }

    fn node_down(&self, node: NodeId) {
        let Some(peer_link) = self.inner.known(node) else {
            return;
        };
        let messages = peer_link.outbox.take_back();
        if !peer_link.is_message_link_up.load(Ordering::Relaxed) {
            peer_link.outbox.forget_receiver();
        }
        if let (false, Some(ears)) = (messages.is_empty(), self.inner.handlers()) {
            // Not here: the log is being applied.
            self.inner
                .messages
                .spawn(async move { ears.receives.returned(node, messages) });
        }
    }
}

impl Inner {
    fn id(&self) -> Option<NodeId> {
        self.standing.read().0
    }

    fn speaker(&self) -> NodeInfo {
        let (id, cluster) = self.standing.read().clone();
        NodeInfo {
            versions: self.versions(),
            name: self.name.clone(),
            incarnation: self.incarnation,
            software: self.software.clone(),
            id,
            cluster,
        }
    }

    /// What this node writes, and the newest that it reads.
    fn versions(&self) -> (u8, u8) {
        (*self.version.borrow(), READS)
    }

    /// Ends a conversation with a node that reads no later version than this one, when the cluster's becomes one.
    async fn until_later_than(&self, reads: u8) -> std::io::Error {
        // What `wait_for` returns locks the value: it is dropped here.
        let has_risen = self
            .version
            .clone()
            .wait_for(|version| *version > reads)
            .await
            .is_ok();
        match has_risen {
            true => std::io::Error::other("it does not read the version that the cluster has now"),
            // Nobody is there any more who could raise it.
            false => std::future::pending().await,
        }
    }

    fn known(&self, node: NodeId) -> Option<Arc<PeerLink>> {
        self.peers.read().get(&node).cloned()
    }

    fn peer(&self, node: NodeId) -> Arc<PeerLink> {
        if let Some(peer_link) = self.known(node) {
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

    /// Runs until it ends or the links are stopped.
    fn spawn(&self, runtime: &Handle, task: impl Future<Output = ()> + Send + 'static) {
        let mut is_stopped = self.is_stopped.subscribe();
        // What `wait_for` returns locks the value, and `select!` would keep it while it drops the task: with the task
        // may go the last that has these links, whose end writes the value.
        let stopped = async move {
            let _ = is_stopped.wait_for(|is_stopped| *is_stopped).await;
        };
        runtime.spawn(async move {
            tokio::select! {
                () = stopped => {}
                () = task => {}
            }
        });
    }
}

fn listen(parts: &LinksParts) -> std::io::Result<(TcpListener, SocketAddr)> {
    let listener = std::net::TcpListener::bind(parts.listen)?;
    listener.set_nonblocking(true)?;
    let address = listener.local_addr()?;
    let _guard = parts.messages.enter();
    Ok((TcpListener::from_std(listener)?, address))
}
