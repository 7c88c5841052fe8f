//! Keeps a removed message (XEP-0424, XEP-0425) from being sent out of a queue
//! (delivery: removed-stays-removed).
//!
//! The store replaces its own copy with a tombstone. The other copies are in queues on any node, so
//! every node remembers the recent removals, and a stanza is compared with them when it leaves its
//! queue. A stanza that is newer than the node's last removal needs no comparison.

pub mod queued_events;
mod recent;
pub mod tombstone;

use std::sync::Arc;
use std::time::Duration;

use cluster::NodeId;
use futures_util::future::join_all;
use meerkat_base::future::Fut;
use meerkat_base::task::Task;
use meerkat_base::time::Millis;
use meerkat_storage::MessageId;
use serde::{Deserialize, Serialize};
use tokio::sync::oneshot;
use xmpp_core::backoff::Backoff;
use xmpp_core::{BareJid, Element, Kind, Stanza, Type, ns};

use crate::Router;
use crate::peers::NodeCommand;
use crate::session::Delivery;
pub use recent::RecentRemovals;

const RECORD_REMOVAL: NodeCommand<Removal, bool> = NodeCommand::new("recordRemoval");
const ANNOUNCE_TIMEOUT: Duration = Duration::from_secs(1);
/// The retries last about a minute. A node that is unreachable for longer closes its sessions.
const RETRY: Backoff = Backoff::new(Duration::from_secs(1), Duration::from_secs(16));
const MAX_RETRIES: u32 = 7;

/// Dropped when each other node has answered or timed out once.
type Answered = Option<oneshot::Sender<()>>;

/// The versions of one removed message.
#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Removal {
    /// The bare JID in the message's `from`, which is the room for a room's message.
    from: BareJid,
    ids: Vec<MessageId>,
    /// The IDs that the sender assigned, as [`qualified_id`]. They identify a copy without a stanza ID.
    sender_ids: Vec<String>,
    /// The tombstone's `<retracted/>`, as XML.
    retracted: String,
    time: Millis,
}

impl Removal {
    /// Begins the removal of a message from this account or room, without any version.
    pub fn new(from: BareJid, retracted: &Element, router: &Router) -> Removal {
        Removal {
            from,
            ids: Vec::new(),
            sender_ids: Vec::new(),
            retracted: retracted.to_xml(),
            time: router.now(),
        }
    }

    /// Describes the removal of one version by its tombstone. Returns `None` for any other stanza.
    pub fn of(id: MessageId, tombstone: &Stanza, router: &Router) -> Option<Removal> {
        let retracted = tombstone.payload.get("retracted", ns::RETRACTION)?;
        let mut removal = Removal::new(tombstone.from.as_ref()?.bare(), &retracted, router);
        removal.add_version(id, tombstone);
        Some(removal)
    }

    /// Adds the original or a correction. The stanza may lack its content.
    pub fn add_version(&mut self, id: MessageId, stanza: &Stanza) {
        self.ids.push(id);
        let own = stanza.id.as_deref();
        let origin = (stanza.payload).attribute_of("origin-id", ns::STANZA_ID, "id");
        if let Some(id) = origin.as_deref().or(own) {
            self.add_unsaved(stanza, id);
        }
    }

    /// Adds the unsaved messages that have or correct this ID, and that have the sender and the
    /// recipient of `stanza`.
    pub fn add_unsaved(&mut self, stanza: &Stanza, id: &str) {
        self.sender_ids.extend(qualified_id(stanza, id));
    }
}

/// Combines a sender's ID with the stanza's sender and recipient, within which it is unique.
fn qualified_id(stanza: &Stanza, id: &str) -> Option<String> {
    let from = stanza.from.as_ref()?;
    let occupant = (stanza.payload).attribute_of("occupant-id", ns::OCCUPANT_ID, "id");
    let is_groupchat = stanza.type_ == Type::Groupchat;
    // All occupants of a room have the same bare JID.
    let sender = if is_groupchat || occupant.is_some() || stanza.payload.has_ns(ns::MUC_USER) {
        from.as_str()
    } else {
        from.bare_str()
    };
    let to = stanza.to.as_ref().filter(|_| !is_groupchat).unwrap_or(from);
    // XML cannot contain the separator.
    Some([sender, &occupant.unwrap_or_default(), to.bare_str(), id].join("\0"))
}

impl Router {
    /// Recalls a removed message from the queues of all nodes, and from the outbox.
    pub fn recall(self: &Arc<Self>, removal: Removal) -> Fut<'_, ()> {
        Box::pin(async move {
            let (answered, answers) = oneshot::channel();
            self.begin_recall(removal, Some(answered)).await;
            let _ = answers.await;
        })
    }

    /// Like [`Router::recall`], but does not wait for the other nodes.
    pub fn recall_without_waiting(self: &Arc<Self>, removal: Removal) -> Fut<'_, ()> {
        Box::pin(self.begin_recall(removal, None))
    }

    async fn begin_recall(self: &Arc<Self>, removal: Removal, answered: Answered) {
        self.record_removal(&removal);
        if !self.peers().is_alone() {
            Task::isolated("removal").spawn(announce(self.clone(), removal.clone(), answered));
        }
        if let Err(error) = queued_events::mark_removed(self, &removal.ids).await {
            tracing::warn!(%error, "failed to remove a message from queued events");
        }
    }

    /// Recalls a removed message from the queues of this node only.
    pub fn record_removal(&self, removal: &Removal) {
        if self.removals.insert(removal, self.now()) {
            for session in self.sessions.all() {
                let control = &session.control;
                control.signal(&session, |signals| signals.replace_removed = true);
            }
        }
    }

    /// Returns the removals that this node remembers.
    pub fn removals(&self) -> &RecentRemovals {
        &self.removals
    }

    /// Returns the delivery that takes the place of a removed message, or of a copy of one.
    #[inline]
    pub fn replacement_for(&self, delivery: &Arc<Delivery>) -> Option<Arc<Delivery>> {
        if delivery.stanza.kind != Kind::Message || !self.removals.has_any_since(delivery.time) {
            return None;
        }
        let stanza = tombstone::replace(delivery, &self.removals, &self.stanza_ids)?;
        Some(Arc::new(Delivery::replacing(delivery, stanza)))
    }

    /// Replaces a delivery with its tombstone if its message was removed.
    #[inline]
    pub fn replace_if_removed(&self, delivery: &mut Arc<Delivery>) {
        if let Some(replacement) = self.replacement_for(delivery) {
            *delivery = replacement;
        }
    }
}

pub(crate) fn handle_announcements(router: &Arc<Router>) {
    RECORD_REMOVAL.handle(router, router, |router, _, removal| async move {
        router.record_removal(&removal);
        true
    });
}

/// Sends a removal to the other nodes.
async fn announce(router: Arc<Router>, removal: Removal, answered: Answered) {
    let mut nodes = router.peers().command_recipients();
    nodes.retain(|node| *node != router.node);
    nodes = send_to(nodes, &removal, &router).await;
    drop(answered);
    let Ok(_permit) = router.removals.retries.try_acquire() else {
        return;
    };
    for failures in 1..=MAX_RETRIES {
        if nodes.is_empty() {
            return;
        }
        tokio::time::sleep(RETRY.delay_after(failures)).await;
        nodes = send_to(nodes, &removal, &router).await;
    }
}

/// Returns the nodes that have not confirmed the removal.
async fn send_to(nodes: Vec<NodeId>, removal: &Removal, router: &Arc<Router>) -> Vec<NodeId> {
    let mut requests = Vec::new();
    for node in &nodes {
        requests.push(RECORD_REMOVAL.run_on(router, *node, removal, ANNOUNCE_TIMEOUT));
    }
    let replies = nodes.into_iter().zip(join_all(requests).await);
    replies
        .filter_map(|(node, reply)| reply.is_none().then_some(node))
        .collect()
}
