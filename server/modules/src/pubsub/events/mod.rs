//! Event distribution. An event is sent once to every cluster node, together with its audience.
//! Each cluster node delivers it to the interested sessions.
//!
//! The event is also sent to cluster nodes for which the session table lists no recipient. The
//! table may be stale, and a client that has just read its last items would miss the next item.

mod catch_up;
mod event;
mod gaps;
mod listener;
mod order;
mod sessions;

use std::borrow::Cow;
use std::sync::Arc;

use ahash::HashSet;
use cluster::NodeId;
use meerkat_base::time::Millis;
use meerkat_router::Router;
use meerkat_router::account_cache::AccountInfo;
use meerkat_storage::StoreError;
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Jid, ns};

use super::Pubsub;
use super::node::Node;
pub use catch_up::PendingRead;
pub use event::{Event, Notice};
pub use gaps::{Gaps, close_gaps};
pub use order::EventOrder;
pub use sessions::Listeners;

/// With more subscribers than this, each cluster node is sent only the subscribers that have a
/// session on it.
const MAX_UNFILTERED_SUBSCRIBERS: usize = 1_000;

#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Audience {
    /// Accounts whose clients receive the event if they advertise `+notify` for the node (XEP-0163
    /// section 4.2).
    pub contacts: Vec<BareJid>,
    pub subscribers: Vec<Jid>,
    /// Individual resources that the account blocks.
    pub except: Vec<Jid>,
}

#[derive(Serialize, Deserialize)]
pub enum PubsubPeerMessage {
    /// Invalidates the cached last items of an account.
    InvalidateLastItems(BareJid),
    /// Schedules a read for a JID's listeners, from the given service.
    ScheduleRead(Jid, BareJid, PendingRead),
    /// Events since this time were lost.
    CatchUp(Millis),
    /// Removes a remote listener of an account: the resource has gone offline, or the sending
    /// cluster node serves it from now on.
    RemoveRemoteListener(Jid, BareJid),
}

#[derive(Serialize, Deserialize)]
enum Wire<'a> {
    Event(Cow<'a, Event>, Cow<'a, Audience>),
    Other(PubsubPeerMessage),
}

impl Pubsub {
    pub(super) async fn audience(
        &self,
        node: &Node,
        owner: Option<&AccountInfo>,
        router: &Router,
    ) -> Result<Audience, StoreError> {
        let gate = node.access_checker(owner, router.store()).await?;
        let subscribers = self.cache.subscribers(node, router).await?;
        let subscribers = subscribers
            .iter()
            .filter(|jid| gate.rights_of(jid, true).may_read())
            .cloned()
            .collect();
        let Some(owner) = owner else {
            return Ok(Audience {
                subscribers,
                ..Audience::default()
            });
        };
        let contacts = owner
            .contacts()
            .iter()
            .filter(|contact| contact.subscription.from())
            .map(|contact| &contact.jid);
        let contacts = contacts
            .filter(|jid| **jid != owner.jid && gate.rights(&jid.jid(), true, false).may_read());
        let except = owner
            .blocked
            .iter()
            .filter(|jid| jid.is_full() && owner.blocks(jid))
            .cloned()
            .collect();
        Ok(Audience {
            contacts: contacts.chain([&owner.jid]).cloned().collect(),
            subscribers,
            except,
        })
    }

    pub(super) fn announce(
        self: &Arc<Self>,
        event: &Event,
        audience: &Audience,
        router: &Arc<Router>,
    ) {
        for server in other_cluster_nodes(router) {
            let mut audience = Cow::Borrowed(audience);
            if audience.subscribers.len() > MAX_UNFILTERED_SUBSCRIBERS {
                audience
                    .to_mut()
                    .subscribers
                    .retain(|jid| router.peers().nodes_of(&jid.bare()).contains(&server));
            }
            if !send(server, &Wire::Event(Cow::Borrowed(event), audience), router) {
                self.gaps.open(server, event.time);
            }
        }
        self.deliver(event, audience, true, router);
    }

    /// Sends a message to all cluster nodes, including this one.
    pub(super) fn broadcast(self: &Arc<Self>, message: PubsubPeerMessage, router: &Arc<Router>) {
        let message = Wire::Other(message);
        for server in other_cluster_nodes(router)
            .into_iter()
            .filter(|server| !send(*server, &message, router))
        {
            self.gaps.open(server, router.now());
        }
        self.handle(message, router);
    }

    pub(super) fn receive(self: &Arc<Self>, bytes: &[u8], router: &Arc<Router>) {
        match postcard::from_bytes(bytes) {
            Ok(message) => self.handle(message, router),
            Err(error) => tracing::warn!(%error, "failed to decode a PubSub peer message"),
        }
    }

    fn handle(self: &Arc<Self>, message: Wire, router: &Arc<Router>) {
        match message {
            Wire::Event(event, audience) => self.deliver(&event, &audience, false, router),
            Wire::Other(PubsubPeerMessage::InvalidateLastItems(account)) => {
                self.cache.invalidate_last_items(&account)
            }
            Wire::Other(PubsubPeerMessage::CatchUp(since)) => self.gaps.open(router.node(), since),
            Wire::Other(PubsubPeerMessage::RemoveRemoteListener(jid, account)) => {
                self.listeners.remove_remote(&jid, &account)
            }
            Wire::Other(PubsubPeerMessage::ScheduleRead(jid, service, pending)) => {
                let mut listeners = Vec::new();
                match pending {
                    PendingRead::LastItem(_) if router.is_served(jid.domain()) => {
                        listeners = self.listeners.of_subscriber(&jid, router)
                    }
                    _ => self.listeners.each_of(&[jid.bare()], &service, |listener| {
                        listeners.push(listener.clone())
                    }),
                }
                listeners
                    .iter()
                    .for_each(|listener| listener.schedule_read(pending.clone(), self, router));
            }
        }
    }

    /// Delivers an event to the listeners on this cluster node. Only the origin also notifies
    /// subscribers on remote servers and components.
    fn deliver(
        self: &Arc<Self>,
        event: &Event,
        audience: &Audience,
        is_origin: bool,
        router: &Arc<Router>,
    ) {
        self.cache.invalidate_last_items(&event.service);
        // The same lock covers ordering the event and filling the mailboxes (delivery: item-order).
        let mut order = self.order.lock(&event.service);
        let notices = order.admit(event, router.now());
        let mut notified = HashSet::default();
        let mut count = 0;
        for jid in &audience.subscribers {
            if router.is_served(jid.domain()) {
                for listener in self.listeners.of_subscriber(jid, router) {
                    if !audience.except.contains(&listener.jid)
                        && notified.insert(listener.jid.clone())
                    {
                        count += listener.deliver(&notices, None, self, router);
                    }
                }
            } else if notified.insert(jid.clone()) && is_origin {
                notices.iter().for_each(|notice| {
                    router
                        .federation()
                        .notify(notice.delivery.stanza.clone().with_to(jid.clone()))
                });
                count += notices.len();
            }
        }
        let feature = format!("{}+notify", event.name);
        self.listeners
            .each_of(&audience.contacts, &event.service, |listener| {
                let is_notified = !notified.is_empty()
                    && (notified.contains(&listener.jid)
                        || notified.contains(&listener.jid.to_bare()));
                if !is_notified && !audience.except.contains(&listener.jid) {
                    count += listener.deliver(&notices, Some(&feature), self, router);
                }
            });
        drop(order);
        router.metrics().pubsub.events.add(count as u64);
        if event.name == ns::AVATAR_METADATA && !router.sessions_of(&event.service).is_empty() {
            tokio::spawn(
                self.clone()
                    .broadcast_avatar_change(event.service.clone(), router.clone()),
            );
        }
    }
}

fn other_cluster_nodes(router: &Router) -> Vec<NodeId> {
    router
        .cluster()
        .nodes()
        .iter()
        .copied()
        .filter(|server| *server != router.node())
        .collect()
}

fn send(server: NodeId, message: &Wire, router: &Arc<Router>) -> bool {
    postcard::to_allocvec(message)
        .is_ok_and(|bytes| router.peers().send_to_pubsub(server, bytes.into()))
}
