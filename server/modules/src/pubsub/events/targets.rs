//! Sends an event only to the cluster nodes on which the session table lists a recipient.
//!
//! The local table can lack a session that has already read its last items. A sent event is
//! therefore kept until the table is known to be current, and its recipients are looked up again.
//!
//! A skipped cluster node may have cached last items. A publish invalidates them on every cluster
//! node with a lease, and its second lookup follows the confirmations. Without a lease, a cluster
//! node uses only the items of its own sessions' accounts, whose events it always gets.

use std::collections::BTreeMap;
use std::sync::Arc;

use cluster::{AccountSessions, NodeId};
use meerkat_base::task::Task;
use meerkat_base::time::Millis;
use meerkat_router::Router;
use parking_lot::Mutex;
use smallvec::SmallVec;
use tokio::time::Instant;
use xmpp_core::Jid;

use super::{Audience, Event, Occasion, other_cluster_nodes};
use crate::pubsub::Pubsub;

/// Limit on the events that await their second lookup. Further events are sent by a catch-up.
const UNCONFIRMED_BYTES: usize = 32 << 20;
/// Approximate memory for one recipient, and for one change without its payload.
const RECIPIENT_BYTES: usize = 64;
const CHANGE_BYTES: usize = 512;

/// The events that await their second lookup.
#[derive(Default)]
pub struct UnconfirmedEvents(Mutex<Queue>);

#[derive(Default)]
struct Queue {
    events: Vec<SentEvent>,
    /// Includes the events that the task has taken. The task runs while this is not zero.
    bytes: usize,
}

struct SentEvent {
    event: Event,
    audience: Audience,
    first: Sending,
    sent: Instant,
    /// Whether the event changes the last items of an account.
    is_last_item: bool,
}

/// The result of sending an event to its recipients.
pub(super) struct Sending {
    /// The sessions of each recipient at that time.
    sessions: Vec<AccountSessions>,
    /// The cluster nodes whose links were full, and which catch up from the store.
    unreached: Vec<NodeId>,
}

impl Audience {
    /// Returns the contacts, followed by the subscribers.
    fn recipients(&self) -> impl Iterator<Item = Jid> {
        let contacts = self.contacts.iter().map(|contact| contact.jid());
        contacts.chain(self.subscribers.iter().cloned())
    }

    /// Returns whether a recipient is on another server or a component. The session table does not
    /// show which cluster node serves it.
    fn has_remote_recipients(&self, router: &Router) -> bool {
        self.recipients().any(|jid| !router.is_served(jid.domain()))
    }

    /// Looks up the sessions of each recipient, in the order of [`Audience::recipients`].
    fn sessions(&self, router: &Router) -> Vec<AccountSessions> {
        self.recipients()
            .map(|jid| router.cluster().find(&jid.bare()))
            .collect()
    }

    /// Returns the part of the audience for each other cluster node that has one. A recipient is
    /// omitted for the cluster nodes on which `earlier` lists it.
    fn split(
        &self,
        sessions: &[AccountSessions],
        earlier: &[AccountSessions],
        router: &Router,
    ) -> BTreeMap<NodeId, Audience> {
        let mut parts = BTreeMap::new();
        for (index, (jid, sessions)) in self.recipients().zip(sessions).enumerate() {
            let served = earlier.get(index).map(|earlier| servers_of(&jid, earlier));
            for server in servers_of(&jid, sessions) {
                if server == router.node() || served.iter().flatten().any(|s| *s == server) {
                    continue;
                }
                let part = parts.entry(server).or_insert_with(|| Audience {
                    except: self.except.clone(),
                    ..Audience::default()
                });
                if index < self.contacts.len() {
                    part.contacts.push(jid.bare());
                } else {
                    part.subscribers.push(jid.clone());
                }
            }
        }
        parts
    }
}

/// Returns the cluster nodes of a full JID's session, or of all sessions of a bare JID.
fn servers_of(jid: &Jid, sessions: &AccountSessions) -> SmallVec<NodeId, 4> {
    let mut servers = SmallVec::new();
    for entry in sessions.iter() {
        if (jid.is_bare() || entry.jid == *jid) && !servers.contains(&entry.session.node) {
            servers.push(entry.session.node);
        }
    }
    servers
}

impl Pubsub {
    /// Sends an event to the other cluster nodes that have recipients, each with its part of the
    /// audience.
    pub(super) fn send_to_recipients(
        &self,
        event: &Event,
        audience: &Audience,
        occasion: Occasion,
        router: &Arc<Router>,
    ) -> Sending {
        let sessions = audience.sessions(router);
        let mut parts = audience.split(&sessions, &[], router);
        if audience.has_remote_recipients(router) {
            let mut remote = audience.clone();
            remote
                .contacts
                .retain(|jid| !router.is_served(jid.domain()));
            remote
                .subscribers
                .retain(|jid| !router.is_served(jid.domain()));
            for server in other_cluster_nodes(router) {
                let part = parts.entry(server).or_default();
                part.contacts.extend_from_slice(&remote.contacts);
                part.subscribers.extend_from_slice(&remote.subscribers);
                part.except.clone_from(&remote.except);
            }
        }
        let mut unreached = Vec::new();
        for (server, part) in parts {
            if !self.send_event(server, event, part, occasion, router) {
                unreached.push(server);
            }
        }
        Sending {
            sessions,
            unreached,
        }
    }

    /// Keeps a sent event for its second lookup.
    pub(super) fn confirm_later(
        self: &Arc<Self>,
        event: Event,
        audience: Audience,
        first: Sending,
        is_last_item: bool,
        router: &Arc<Router>,
    ) {
        let sent = SentEvent {
            event,
            audience,
            first,
            sent: Instant::now(),
            is_last_item,
        };
        let mut queue = self.unconfirmed.0.lock();
        if queue.bytes > UNCONFIRMED_BYTES {
            drop(queue);
            return self.open_gap_everywhere(sent.event.time, router);
        }
        if queue.bytes == 0 {
            Task::essential("PubSub confirmations")
                .spawn(self.clone().confirm_events(router.clone()));
        }
        queue.bytes += sent.bytes();
        queue.events.push(sent);
    }

    async fn confirm_events(self: Arc<Self>, router: Arc<Router>) {
        loop {
            let mut events = std::mem::take(&mut self.unconfirmed.0.lock().events);
            if events.iter().any(|sent| sent.is_last_item) && router.peers().has_lease_holders() {
                // Until now, a new session may have got the previous item from a cache.
                router.peers().until_all_have_read().await;
                let replacing = events.iter_mut().filter(|sent| sent.is_last_item);
                replacing.for_each(|sent| sent.sent = Instant::now());
            }
            if let Some(newest) = events.iter().map(|sent| sent.sent).max() {
                router.peers().until_table_includes(newest).await;
            }
            let bytes: usize = events.iter().map(SentEvent::bytes).sum();
            for sent in events {
                self.send_to_new_recipients(&sent, &router);
                tokio::task::coop::consume_budget().await;
            }
            let mut queue = self.unconfirmed.0.lock();
            queue.bytes -= bytes;
            if queue.bytes == 0 {
                return;
            }
        }
    }

    fn send_to_new_recipients(&self, sent: &SentEvent, router: &Arc<Router>) {
        let sessions = sent.audience.sessions(router);
        let age = sent.sent.elapsed().as_millis() as Millis;
        let mut parts = sent.audience.split(&sessions, &sent.first.sessions, router);
        // Such a node would count the event as seen, and its catch-up would skip the others.
        parts.retain(|server, _| !sent.first.unreached.contains(server));
        for (server, part) in parts {
            let occasion = Occasion::Late { age };
            self.send_event(server, &sent.event, part, occasion, router);
        }
    }
}

impl UnconfirmedEvents {
    pub fn is_empty(&self) -> bool {
        self.0.lock().bytes == 0
    }
}

impl SentEvent {
    /// Returns the approximate size in memory, which is never zero.
    fn bytes(&self) -> usize {
        let changes = self.event.changes.iter();
        let payloads = changes.flat_map(|change| &change.message);
        size_of::<SentEvent>()
            + self.first.sessions.len() * RECIPIENT_BYTES
            + self.event.changes.len() * CHANGE_BYTES
            + payloads
                .map(|message| message.payload.len_bytes())
                .sum::<usize>()
    }
}
