//! Routes: the outgoing paths to remote servers and components (docs/development/design/routes.md).
//!
//! A route consists of an internal account, which stores the queued stanzas, and a claim in the
//! session table, which makes one node their sender. This module finds that node. The sockets
//! belong to `s2s` and `component`.

mod backlog;
pub mod destination;
mod inbound;
pub mod outbound;
mod queue;
mod recent;
mod route;
mod sweep;

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use ahash::HashMap;
use arc_swap::{ArcSwap, Guard};
use cluster::{NodeId, Presence, SessionId};
use futures_util::FutureExt;
use meerkat_config::Config;
use parking_lot::{Mutex, RwLock};
use tokio::sync::{Notify, mpsc};
use xmpp_core::s2s::Pair;
use xmpp_core::{Jid, StanzaError};

use crate::peers::PeerMessage;
use crate::quota::OfflineQuota;
use crate::session::Delivery;
use crate::{Router, retry_later_error};
use destination::choose_instance;
pub use destination::{Destination, route_address};
pub use inbound::{Receipt, RemoteInbound};
use outbound::NewDomains;
pub use queue::QueueSize;
pub use recent::{RecentMessages, fingerprint};
use route::EnqueueError;
pub use route::{Route, Signal};

/// How long a remote occupant stays in our MUC rooms, with its stanzas queued, while its server is
/// unreachable.
pub const REMOTE_OCCUPANT_TIMEOUT: Duration = Duration::from_mins(5);
/// Maximum routes per node.
const MAX_ROUTES: usize = 65_536;
/// How long an ending route waits for its confirmations to be written to the store, which the
/// route's next node reads.
const ACKS_WRITTEN: Duration = Duration::from_secs(2);

/// The part of a router that deals with remote servers and components: it admits, queues and
/// bounces the stanzas for them, and opens and ends their routes.
///
/// It only borrows the router, so it costs nothing to create or to copy.
#[derive(Clone, Copy)]
pub struct Federation<'a> {
    router: &'a Arc<Router>,
}

/// The routes on this node, and their shared state.
#[derive(Default)]
pub(crate) struct Routes {
    /// The current configuration. Replaced on reload.
    config: ArcSwap<Config>,
    /// The open routes, by route address.
    by_address: RwLock<HashMap<Jid, Arc<Route>>>,
    /// Sends each new server route to the code that spawns its task. Unset if federation is
    /// disabled.
    opener: OnceLock<mpsc::Sender<Arc<Route>>>,
    /// The node is draining, and opens no new routes.
    is_closed: AtomicBool,
    /// Triggers a sweep when a node has failed, because the stanzas that it was about to forward
    /// are lost.
    sweep_now: Arc<Notify>,
    /// Counts the stanzas queued for each route, against `s2s.waiting_messages`.
    quota: Arc<OfflineQuota>,
    /// Enforces `s2s.new_domains_per_hour`.
    new_domains: NewDomains,
    /// The last logged policy rejection, so that repeated attempts are logged only once.
    last_refusal: Mutex<Option<String>>,
}

/// A change in a route's state, announced to the modules on every node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RouteEvent {
    /// The route has a stream.
    Opened = 0,
    /// The route has a stream again, after presence was lost.
    Reopened = 1,
    /// The peer has been unreachable for so long that its users must be considered unavailable.
    Lost = 2,
}

impl Routes {
    /// Returns the current configuration, which also lists the components.
    pub(crate) fn config(&self) -> Guard<Arc<Config>> {
        self.config.load()
    }
}

impl<'a> Federation<'a> {
    #[inline]
    pub(crate) fn of(router: &'a Arc<Router>) -> Federation<'a> {
        Federation { router }
    }

    fn state(self) -> &'a Routes {
        &self.router.routes
    }

    /// Returns the configuration that routes use.
    pub fn config(self) -> Guard<Arc<Config>> {
        self.state().config()
    }

    /// Replaces the configuration that routes use.
    pub fn set_config(self, config: Arc<Config>) {
        self.state().config.store(config);
    }

    /// Enables routes to remote servers. The caller must claim, serve and end each route that the
    /// channel yields.
    pub fn enable(self) -> mpsc::Receiver<Arc<Route>> {
        let (opener, opened) = mpsc::channel(MAX_ROUTES);
        let _ = self.state().opener.set(opener);
        opened
    }

    /// Returns whether routes to remote servers are enabled.
    fn is_enabled(self) -> bool {
        self.state().opener.get().is_some()
    }

    /// Returns all routes on this node.
    pub fn routes(self) -> Vec<Arc<Route>> {
        self.state().by_address.read().values().cloned().collect()
    }

    /// Returns the route with this address, if it is open on this node.
    fn local_route(self, address: &Jid) -> Option<Arc<Route>> {
        self.state().by_address.read().get(address).cloned()
    }

    /// Signals all routes on this node to end, and prevents new ones from opening.
    pub fn close(self) {
        self.state().is_closed.store(true, Ordering::SeqCst);
        self.end_routes();
    }

    /// Signals all routes on this node to end.
    pub fn end_routes(self) {
        self.routes()
            .iter()
            .for_each(|route| route.signal(Signal::End));
    }

    /// Drops this node's routes without ending them, as a crash does. For tests.
    #[doc(hidden)]
    pub fn forget_routes(self) {
        self.state().by_address.write().clear();
    }

    /// Adds the route for one connection of a component. Returns `None` if the node is draining.
    pub fn add_instance(self, address: Jid, session: SessionId) -> Option<Arc<Route>> {
        let mut all = self.state().by_address.write();
        let route = Route::new(address, session, &self.config().s2s)?;
        (!self.state().is_closed.load(Ordering::SeqCst))
            .then(|| all.entry(route.address.clone()).or_insert(route).clone())
    }

    /// Passes a stanza to the route with this address, on any node. A bare address denotes a
    /// component.
    fn dispatch(self, address: &Jid, delivery: &Arc<Delivery>) -> Result<(), StanzaError> {
        let chosen;
        let address = if address.is_full() {
            address
        } else {
            chosen = self
                .instance_for(address, delivery)
                .ok_or_else(component_unavailable_error)?;
            &chosen
        };
        if let Some(put) = self
            .local_route(address)
            .and_then(|route| self.put_into(&route, delivery))
        {
            return put;
        }
        let node = self.node_of_route(address);
        let is_taken = if node == self.router.node {
            match self
                .open_route(address)
                .and_then(|route| self.put_into(&route, delivery))
            {
                Some(put) => return put,
                None => false,
            }
        } else {
            self.router.peers().send_or_queue(
                node,
                &PeerMessage::Routed {
                    address: address.clone(),
                    delivery: delivery.clone(),
                },
            )
        };
        if is_taken {
            Ok(())
        } else {
            Err(retry_later_error().with_text("no cluster node can currently send this stanza"))
        }
    }

    /// Accepts a stanza forwarded by another node or by a route that ended. If a session table was
    /// stale, claiming the route resolves the conflict.
    pub(crate) fn receive_routed(
        self,
        address: &Jid,
        delivery: &Arc<Delivery>,
    ) -> Result<(), StanzaError> {
        let route = self
            .local_route(address)
            .or_else(|| self.open_route(address));
        route
            .and_then(|route| self.put_into(&route, delivery))
            .unwrap_or_else(|| self.send(delivery))
    }

    /// Puts a stanza into a route. Returns `None` if the route has ended.
    fn put_into(self, route: &Route, delivery: &Arc<Delivery>) -> Option<Result<(), StanzaError>> {
        Some(match route.put(delivery) {
            Ok(()) => Ok(()),
            Err(EnqueueError::Ended) => return None,
            Err(EnqueueError::Unreachable(error)) => Err(error),
            Err(EnqueueError::Full(bound)) => {
                self.router.metrics.limit_reached(bound);
                Err(retry_later_error().with_text("too many stanzas are queued for that domain"))
            }
        })
    }

    fn instance_for(self, account: &Jid, delivery: &Delivery) -> Option<Jid> {
        let several = self
            .config()
            .component(delivery.stanza.to.as_ref()?.domain())?
            .several;
        let instances = self.router.cluster.find(&account.bare());
        choose_instance(&instances, several, &delivery.stanza, delivery.time)
            .map(|entry| entry.jid.clone())
    }

    /// Returns the node that has claimed a route, or else the node that should open it. All routes
    /// to one domain open on the same node.
    fn node_of_route(self, address: &Jid) -> NodeId {
        match self
            .router
            .cluster
            .find(&address.bare())
            .iter()
            .find(|entry| entry.jid == *address)
        {
            Some(entry) => entry.session.node,
            None => match Destination::of(address) {
                Some(Destination::Server(pair)) => {
                    self.router.cluster.owner_node(&pair.theirs.bare())
                }
                _ => self.router.node,
            },
        }
    }

    /// Returns this node's route to a remote server, opening it if necessary.
    pub fn open_route(self, address: &Jid) -> Option<Arc<Route>> {
        let routes = self.state();
        let mut all = routes.by_address.write();
        if let Some(route) = all.get(address) {
            return Some(route.clone());
        }
        if all.len() >= MAX_ROUTES || routes.is_closed.load(Ordering::SeqCst) {
            return None;
        }
        let route = Route::new(
            address.clone(),
            self.router.cluster.next_session(),
            &routes.config.load().s2s,
        );
        let route = route.filter(|route| matches!(route.destination, Destination::Server(_)))?;
        route.queue(queue::Queue::reread);
        routes.opener.get()?.try_send(route.clone()).ok()?;
        all.insert(address.clone(), route.clone());
        Some(route)
    }

    /// Sends a signal to the route for this pair of domains, on any node.
    pub fn signal_pair(self, pair: &Pair, signal: Signal) {
        if let Some(address) = route_address(pair.ours.as_str(), pair.theirs.as_str()) {
            self.signal_route(&address, signal);
        }
    }

    pub(crate) fn signal_route(self, address: &Jid, signal: Signal) {
        match self.node_of_route(address) {
            node if node == self.router.node => self.receive_signal(address, signal),
            node => {
                _ = self.router.peers().send_or_queue(
                    node,
                    &PeerMessage::RouteSignal {
                        address: address.clone(),
                        signal,
                    },
                )
            }
        }
    }

    pub(crate) fn receive_signal(self, address: &Jid, signal: Signal) {
        let opens = matches!(signal, Signal::Recheck | Signal::Resync);
        let route = if opens {
            self.open_route(address)
        } else {
            self.local_route(address)
        };
        route.iter().for_each(|route| route.signal(signal));
    }

    /// Publishes to all nodes whether the route sends stanzas as they arrive. If not, each new
    /// message is first counted against the queue limit.
    pub fn set_flowing(self, route: &Route, is_flowing: bool) {
        let presence = if is_flowing {
            Presence::Willing
        } else {
            Presence::Present
        };
        // Do not await the result: the command is applied regardless, and a route must not stall
        // without a quorum.
        let _ = self
            .router
            .cluster
            .presence(&route.address, route.session, presence)
            .now_or_never();
    }

    /// Announces a route event to the modules on all nodes.
    pub fn announce_route(self, route: &Route, event: RouteEvent) {
        let message = PeerMessage::RouteEvent {
            address: route.address.clone(),
            event,
        };
        for node in self
            .router
            .cluster
            .nodes()
            .iter()
            .filter(|node| **node != self.router.node)
        {
            self.router.peers().send_or_queue(*node, &message);
        }
        self.receive_route_event(&route.address, event);
    }

    pub(crate) fn receive_route_event(self, address: &Jid, event: RouteEvent) {
        if let Some(destination) = Destination::of(address) {
            self.router
                .modules()
                .remote
                .iter()
                .for_each(|(_, hook)| hook.on_route(&destination, event, self.router));
        }
    }

    /// Releases the route's claim, and forwards the stanzas that remain in its queue.
    pub async fn end_route(self, route: &Route) {
        let written = async {
            while route
                .account
                .get()
                .is_some_and(|account| !self.router.store.unwritten_acks(*account).is_empty())
            {
                tokio::time::sleep(Duration::from_millis(20)).await;
            }
        };
        let _ = tokio::time::timeout(ACKS_WRITTEN, written).await;
        // Without a quorum the command is applied later.
        let _ = self
            .router
            .cluster
            .close(&route.address, route.session)
            .await;
        let left = {
            let mut all = self.state().by_address.write();
            all.remove(&route.address);
            route.end()
        };
        if let Destination::Component(_) = route.destination {
            let others = self.router.cluster.find(&route.address.bare());
            others
                .iter()
                .for_each(|other| self.signal_route(&other.jid, Signal::Recheck));
        }
        for signal in [Signal::Recheck, Signal::Resync]
            .into_iter()
            .filter(|signal| route.has_signal(*signal))
        {
            self.signal_route(&route.address, signal);
        }
        for delivery in left {
            if let Err(error) = self.send(&delivery) {
                self.bounce_unsaved(&delivery, &error).await;
            }
        }
    }
}

/// Returns the error for a stanza to a component that is not connected.
pub fn component_unavailable_error() -> StanzaError {
    StanzaError::service_unavailable().with_text("the component is not connected")
}
