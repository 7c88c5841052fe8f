//! Event distribution. An event is sent once to each cluster node that has recipients, together
//! with that node's part of the audience (`targets.rs`). Each cluster node delivers it to the
//! interested sessions.

mod catch_up;
mod event;
mod gaps;
mod listener;
mod order;
mod recovery;
mod sessions;
mod targets;

use std::borrow::Cow;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use ahash::HashSet;
use cluster::NodeId;
use meerkat_base::task::Task;
use meerkat_base::time::Millis;
use meerkat_router::Router;
use meerkat_router::account_cache::AccountInfo;
use meerkat_storage::StoreError;
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Jid, ns};

use super::Pubsub;
use super::node::Node;
use super::reach::NodeReach;
pub use catch_up::PendingRead;
pub use event::{Event, Notice};
pub use gaps::{Gaps, close_gaps};
use listener::{MARGIN, Selection};
pub use order::EventOrder;
pub use sessions::Listeners;
pub use targets::UnconfirmedEvents;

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
    Event(Cow<'a, Event>, Audience),
    Other(PubsubPeerMessage),
    /// An event that the receiver may already have.
    Repeat(Cow<'a, Event>, Audience, Occasion),
}

/// The reason why an event is delivered.
#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
enum Occasion {
    /// The change has just been committed.
    Commit,
    /// The recipients were missing from the origin's session table when it sent the event, `age`
    /// milliseconds ago. An age does not depend on the difference between two clocks.
    Late { age: Millis },
    /// A catch-up has read the item from the store.
    CatchUp,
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
        let service = node.at.service.jid();
        let reaches = |jid: &Jid| router.reaches(&service, jid, owner);
        let mut subscribers: Vec<Jid> = subscribers
            .iter()
            .filter(|jid| gate.rights_of(jid, true).may_read() && reaches(jid))
            .cloned()
            .collect();
        if let Some(reach) = NodeReach::of(node, router) {
            for jid in std::mem::take(&mut subscribers) {
                if !reach.excludes(&jid).await? {
                    subscribers.push(jid);
                }
            }
        }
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
        let contacts = contacts.filter(|contact| {
            let jid = contact.jid();
            **contact != owner.jid && gate.rights(&jid, true, false).may_read() && reaches(&jid)
        });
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

    /// Returns whether events go only to the cluster nodes with recipients, so that this one may not
    /// have seen an event. That remains so after the other cluster nodes have left.
    pub(super) fn targets_events(&self, router: &Arc<Router>) -> bool {
        if self.is_targeting.load(Ordering::Relaxed) {
            return true;
        }
        let is_targeting = !router.peers().is_alone();
        if is_targeting {
            self.is_targeting.store(true, Ordering::Relaxed);
        }
        is_targeting
    }

    pub(super) fn announce(
        self: &Arc<Self>,
        node: &Node,
        event: Event,
        audience: Audience,
        router: &Arc<Router>,
    ) {
        if self.targets_events(router) && !router.peers().is_alone() {
            let first = self.send_to_recipients(&event, &audience, Occasion::Commit, router);
            self.deliver(&event, &audience, Occasion::Commit, true, router);
            let is_last_item = node.is_in_last_items();
            return self.confirm_later(event, audience, first, is_last_item, router);
        }
        self.deliver(&event, &audience, Occasion::Commit, true, router);
    }

    /// Sends an event to a cluster node. Returns false if the link is full, in which case that
    /// node catches up later.
    fn send_event(
        &self,
        server: NodeId,
        event: &Event,
        audience: Audience,
        occasion: Occasion,
        router: &Arc<Router>,
    ) -> bool {
        let message = match occasion {
            Occasion::Commit => Wire::Event(Cow::Borrowed(event), audience),
            _ => Wire::Repeat(Cow::Borrowed(event), audience, occasion),
        };
        let is_sent = send(server, &message, router);
        if !is_sent {
            self.gaps.open(server, event.time);
        }
        is_sent
    }

    /// Sends a message to all cluster nodes, including this one.
    pub(super) fn broadcast(self: &Arc<Self>, message: PubsubPeerMessage, router: &Arc<Router>) {
        let message = Wire::Other(message);
        for server in other_cluster_nodes(router)
            .into_iter()
            .filter(|server| !send(*server, &message, router))
        {
            self.gaps.open(server, router.now());
            router.peers().revoke_lease(server);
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
            Wire::Event(event, audience) => {
                self.deliver(&event, &audience, Occasion::Commit, false, router)
            }
            Wire::Repeat(event, audience, occasion) => {
                self.deliver(&event, &audience, occasion, false, router)
            }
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
        occasion: Occasion,
        is_origin: bool,
        router: &Arc<Router>,
    ) {
        // On the origin, the commit or the recovery has done this if it was necessary.
        if !is_origin || occasion != Occasion::Commit {
            self.cache.invalidate_last_items(&event.service);
            if event.name == ns::DISPLAYED {
                self.cache.positions.forget(&event.service);
            }
        }
        // The same lock covers ordering the event and filling the mailboxes (delivery: item-order).
        let mut order = self.order.lock(&event.service);
        let is_seen = occasion != Occasion::Commit && order.has_seen_any(event);
        let notices = order.admit(event, occasion != Occasion::Commit, router.now());
        let selection = self.selection(event, occasion, is_seen, router);
        let mut notified = HashSet::default();
        let mut count = 0;
        for jid in &audience.subscribers {
            if router.is_served(jid.domain()) {
                for listener in self.listeners.of_subscriber(jid, router) {
                    if !audience.except.contains(&listener.jid)
                        && notified.insert(listener.jid.clone())
                    {
                        count += listener.deliver(&notices, None, &selection, self, router);
                    }
                }
            } else if notified.insert(jid.clone()) && is_origin && !is_seen {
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
                    count += listener.deliver(&notices, Some(&feature), &selection, self, router);
                }
            });
        drop(order);
        router.metrics().pubsub.events.add(count as u64);
        if event.name == ns::AVATAR_METADATA && !router.local_sessions_of(&event.service).is_empty()
        {
            Task::isolated("avatar change").spawn(
                self.clone()
                    .broadcast_avatar_change(event.service.clone(), router.clone()),
            );
        }
    }

    /// Returns which listeners of the audience an event is due to. `is_seen` means that this
    /// cluster node has delivered the event before, perhaps to a part of its listeners.
    fn selection(
        &self,
        event: &Event,
        occasion: Occasion,
        is_seen: bool,
        router: &Arc<Router>,
    ) -> Selection {
        // A cluster node stops publishing when it has had no contact with a leader for this long.
        let table_lag = || Millis::from(self.config.load().cluster.node_timeout_ms) + MARGIN;
        Selection {
            // A session that was opened after the commit has read the item, or was offline for it.
            opened_until: match occasion {
                Occasion::Commit => Millis::MAX,
                Occasion::Late { age } => router.now().saturating_sub(age),
                Occasion::CatchUp => event.time + gaps::MAX_COMMIT_DELAY,
            },
            new_since: if self.targets_events(router) {
                event.time.saturating_sub(table_lag())
            } else {
                Millis::MAX
            },
            is_only_for_new: is_seen && occasion == Occasion::CatchUp,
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
    postcard::to_vec(message).is_ok_and(|bytes| router.peers().send_to_pubsub(server, bytes.into()))
}
