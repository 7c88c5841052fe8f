//! Multi-User Chat (XEP-0045) and MUC Light (docs/development/design/rooms.md).
//!
//! ```text
//!  inbound.rs --> replica/ --- requests ---> room/ on the owner node: decides, saves
//!  mailboxes <--- replica/ <--- entries ----'
//! ```
//!
//! A room has one task on its owner node, and a replica on each node that uses it. This file routes
//! requests and peer messages to those tasks.

pub mod affiliation;
mod approval;
pub mod author;
mod authorship;
pub(crate) mod blocked;
mod config;
mod discovery;
pub mod import;
mod imported_message;
mod inbound;
mod light_service;
mod link;
pub(crate) mod log;
mod maintenance;
pub mod management;
pub mod nick;
mod occupant;
mod occupant_id;
pub mod operator;
mod outage;
pub mod reach;
pub mod record;
pub mod related;
mod relay;
mod remote_rooms;
mod replica;
mod room;
pub(crate) mod service;
mod sessions;
mod wire;

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

use ahash::{HashMap, HashSet};
use arc_swap::ArcSwap;
use cluster::{NodeId, SessionId};
use meerkat_base::rate_limit::window::RateLimit;
use meerkat_base::topic::Topic;
use meerkat_config::{Config, HostedService, ServiceDomains};
use meerkat_router::{Router, retry_later_error};
use meerkat_services::archive::{ArchiveQueries, RoomPages};
use meerkat_services::spam::SpamLists;
use parking_lot::Mutex;
use tokio::sync::{Notify, Semaphore, oneshot};
use tokio::time::Instant;
use xmpp_core::{BareJid, StanzaError, ns};

pub use imported_message::ImportedRoom;
use link::Inbox;
use maintenance::ClusterLayout;
use occupant::OccupantSession;
pub use occupant_id::OccupantIds;
use outage::Outage;
use remote_rooms::RemoteRooms;
use replica::{Event, ReplicaHandle, Waiter};
use room::Claims;
use wire::{Action, Outcome, Request, RoomPeerMessage, ToOwner, ToReplica};

use crate::filter::MessageFilter;

/// How long an empty room stays in memory after its last use.
const IDLE_TIMEOUT: Duration = Duration::from_mins(1);
/// Maximum number of replicas on one node.
const MAX_REPLICAS: usize = 500_000;
/// Maximum number of relayed IQs that await an occupant's reply.
const MAX_RELAYED_IQS: usize = 16_384;

type RoomInbox = Inbox<(NodeId, ToOwner)>;

/// The room tasks and replicas on one node.
pub struct Rooms {
    this: Weak<Rooms>,
    config: Arc<ArcSwap<Config>>,
    /// Distinguishes MUC rooms from MUC Light rooms.
    service_domains: ServiceDomains,
    occupant_ids: OccupantIds,
    filter: Option<Arc<MessageFilter>>,
    /// Inboxes of the rooms that this node owns. Here and in `replicas`, messages are enqueued
    /// while the map is locked, so that none is left with a task that has exited.
    owned: Mutex<HashMap<BareJid, Arc<RoomInbox>>>,
    replicas: Mutex<HashMap<BareJid, Arc<ReplicaHandle>>>,
    /// The rooms that each session follows.
    followed: Mutex<HashMap<SessionId, HashSet<BareJid>>>,
    /// The MUC Light rooms whose replicas on this node list each account as a member. A session
    /// transfer needs them, because a session follows such a room only after its first delivery.
    memberships: Mutex<HashMap<BareJid, Vec<BareJid>>>,
    remote: RemoteRooms,
    claims: Claims,
    creations: Mutex<RateLimit>,
    messages: Mutex<RateLimit>,
    archive_queries: ArchiveQueries,
    /// One permit for the long searches of retractions.
    deep_scans: Semaphore,
    /// The newest pages of the archives. Code that deletes archived messages must suspend them.
    pub pages: Arc<RoomPages>,
    relays: Arc<Semaphore>,
    /// Wakes the cluster watcher in `muc/maintenance.rs` immediately.
    cluster_changed: Arc<Notify>,
    /// The cluster as last seen, and when it last changed or a room last detached all its replicas.
    layout: Mutex<(Option<ClusterLayout>, Instant)>,
    /// Set when this node has had no contact with a leader for so long that other nodes may own its
    /// rooms.
    is_partitioned: AtomicBool,
    is_stopped: AtomicBool,
    /// Number of times that all rooms had to be reloaded from the store.
    reloads: AtomicU64,
    spam: Arc<SpamLists>,
    /// Number of times that all rooms had to review their occupants.
    reviews: AtomicU64,
}

impl Rooms {
    /// Creates the MUC state of this node and starts its background tasks.
    pub fn start(
        router: &Arc<Router>,
        config: Arc<ArcSwap<Config>>,
        filter: Option<Arc<MessageFilter>>,
        occupant_ids: OccupantIds,
        spam: Arc<SpamLists>,
    ) -> Arc<Rooms> {
        let service_domains = ServiceDomains::new(&config.load());
        let rooms = Arc::new_cyclic(|this| Rooms {
            this: this.clone(),
            service_domains,
            config,
            occupant_ids,
            filter,
            owned: Mutex::default(),
            replicas: Mutex::default(),
            followed: Mutex::default(),
            memberships: Default::default(),
            remote: RemoteRooms::new(router),
            claims: Claims::start(router.shared_store()),
            creations: RateLimit::per(Duration::from_hours(24)).into(),
            messages: RateLimit::per(Duration::from_secs(1)).into(),
            archive_queries: ArchiveQueries::default(),
            deep_scans: Semaphore::new(1),
            pages: Arc::default(),
            relays: Arc::new(Semaphore::new(MAX_RELAYED_IQS)),
            cluster_changed: Arc::default(),
            layout: Mutex::new((None, Instant::now())),
            is_partitioned: AtomicBool::new(false),
            is_stopped: AtomicBool::new(false),
            reloads: AtomicU64::new(0),
            spam,
            reviews: AtomicU64::new(0),
        });
        maintenance::watch_cluster(&rooms, router);
        rooms
    }

    /// Returns whether it is certain, without loading a MUC room, that no local user occupies it.
    /// Only a single node can know this, because each occupant needs a replica on its own node.
    pub fn is_known_idle(&self, room: &BareJid, router: &Router) -> bool {
        let is_alone = router
            .cluster()
            .nodes()
            .iter()
            .all(|node| *node == router.node());
        is_alone && !self.is_light(room) && !self.replicas.lock().contains_key(room)
    }

    fn is_light(&self, room: &BareJid) -> bool {
        if let Some((service, _)) = self.service_domains.find(room.domain()) {
            return service == HostedService::MucLight;
        }
        // The removal of an account also loads its rooms at a disabled service.
        let config = self.config.load();
        let mut hosts = config.general.hosts.iter();
        hosts.any(|host| config.service_domain(HostedService::MucLight, host) == room.domain())
    }

    fn shared(&self) -> Arc<Rooms> {
        self.this
            .upgrade()
            .expect("the caller holds a strong reference")
    }

    fn is_partitioned(&self) -> bool {
        self.is_partitioned.load(Ordering::Relaxed)
    }

    fn reloads(&self) -> u64 {
        self.reloads.load(Ordering::Relaxed)
    }

    fn reviews(&self) -> u64 {
        self.reviews.load(Ordering::Relaxed)
    }

    /// Returns whether changes to rooms are recorded as events.
    fn has_events(&self) -> bool {
        self.config.load().wants_events(Topic::Room)
    }

    fn is_stopped(&self) -> bool {
        self.is_stopped.load(Ordering::Relaxed)
    }

    /// Submits a request to the room. The waiter receives an outcome within twenty seconds.
    fn submit(&self, room: &BareJid, request: Request, waiter: Waiter, router: &Arc<Router>) {
        let mut replicas = self.replicas.lock();
        let refusal = match () {
            _ if self.is_stopped() => "the server is shutting down",
            _ if replicas.len() >= MAX_REPLICAS && !replicas.contains_key(room) => {
                "too many rooms are in use"
            }
            _ => {
                return self
                    .replica(&mut replicas, room, router)
                    .inbox
                    .push(Event::Request(request, waiter));
            }
        };
        drop(replicas);
        waiter.finish(Err(temporary_error(refusal)), router);
    }

    async fn send_request(
        &self,
        room: &BareJid,
        from: OccupantSession,
        action: Action,
        router: &Arc<Router>,
    ) -> Outcome {
        self.submit_and_wait(room, Request::new(from, action, router), router)
            .await
    }

    async fn submit_and_wait(
        &self,
        room: &BareJid,
        request: Request,
        router: &Arc<Router>,
    ) -> Outcome {
        let (waiter, outcome) = oneshot::channel();
        self.submit(room, request, Waiter::Task(waiter), router);
        outcome
            .await
            .unwrap_or_else(|_| Err(temporary_error("the server is shutting down")))
    }

    /// Returns the room's replica on this node, and starts it if necessary.
    fn replica<'a>(
        &self,
        all: &'a mut HashMap<BareJid, Arc<ReplicaHandle>>,
        room: &BareJid,
        router: &Arc<Router>,
    ) -> &'a Arc<ReplicaHandle> {
        if all.is_empty() {
            self.cluster_changed.notify_one();
        }
        all.entry(room.clone())
            .or_insert_with(|| replica::spawn(self.shared(), router.clone(), room.clone()))
    }

    /// Sends a peer message. Returns the message if the link to the node does not accept it.
    fn send(
        &self,
        node: NodeId,
        room: &BareJid,
        message: RoomPeerMessage,
        router: &Arc<Router>,
    ) -> Option<RoomPeerMessage> {
        if node == router.node() {
            self.receive(node, room, message, router);
            return None;
        }
        let is_taken = postcard::to_vec(&(room, &message))
            .is_ok_and(|bytes| router.peers().send_to_rooms(node, bytes.into()));
        (!is_taken).then_some(message)
    }

    fn receive(
        &self,
        from: NodeId,
        room: &BareJid,
        message: RoomPeerMessage,
        router: &Arc<Router>,
    ) {
        let answer = match message {
            RoomPeerMessage::ToOwner(message) => self
                .receive_as_owner(from, room, message, router)
                .map(RoomPeerMessage::ToReplica),
            RoomPeerMessage::ToReplica(message) => self
                .receive_as_replica(from, room, message, router)
                .map(RoomPeerMessage::ToOwner),
        };
        if let Some(answer) = answer {
            self.send(from, room, answer, router);
        }
    }

    fn receive_as_owner(
        &self,
        from: NodeId,
        room: &BareJid,
        message: ToOwner,
        router: &Arc<Router>,
    ) -> Option<ToReplica> {
        let mut owned = self.owned.lock();
        if let ToOwner::Slice(slice) = &message
            && slice.number == 0
            && !is_up(from, router)
        {
            return Some(ToReplica::Detached(slice.token));
        }
        if !owned.contains_key(room) {
            let ToOwner::Slice(slice) = &message else {
                return None;
            };
            if slice.number > 0
                || self.is_stopped()
                || router.cluster().owner_node(room) != router.node()
            {
                return Some(ToReplica::Detached(slice.token));
            }
            if owned.is_empty() {
                self.cluster_changed.notify_one();
            }
            owned.insert(
                room.clone(),
                room::spawn(self.shared(), router.clone(), room.clone()),
            );
        }
        owned[room].try_push((from, message));
        None
    }

    fn receive_as_replica(
        &self,
        from: NodeId,
        room: &BareJid,
        message: ToReplica,
        router: &Arc<Router>,
    ) -> Option<ToOwner> {
        let mut replicas = self.replicas.lock();
        match &message {
            ToReplica::AttachRequest { .. } if !is_up(from, router) => return None,
            _ if replicas.contains_key(room) => {}
            ToReplica::AttachRequest { is_needed: true } if !self.is_stopped() => {}
            ToReplica::AttachRequest { .. } => return Some(ToOwner::NoReplica(None)),
            ToReplica::Slice(slice) => return Some(ToOwner::NoReplica(Some(slice.token))),
            ToReplica::Detached(_) => return None,
        }
        self.replica(&mut replicas, room, router)
            .inbox
            .try_push(Event::Owner(from, message));
        None
    }
}

/// Returns whether the node is up. After a network partition a node may send messages before it
/// learns that it was declared down. They are not accepted until it is up again.
fn is_up(node: NodeId, router: &Router) -> bool {
    router.cluster().nodes().contains(&node)
}

/// Returns the MAM features. Clients look for them on the service as well as on each room, and
/// ejabberd and MongooseIM list them there.
fn archive_features(has_archive: bool) -> &'static [&'static str] {
    if has_archive {
        &[ns::MAM, meerkat_services::archive::MAM_1, ns::MAM_EXTENDED]
    } else {
        &[]
    }
}

/// Returns a temporary error with a text. A plain [`retry_later_error`] error would stall an
/// inbound server-to-server stream, which defers and retries the stanza.
fn temporary_error(reason: &str) -> StanzaError {
    retry_later_error().with_text(reason)
}

fn store_unavailable<E>(_: E) -> StanzaError {
    Outage::Store.error()
}
