//! A bounded queue of peer messages that a link did not accept, sent when it has capacity again.
//! Messages that cannot be regenerated are stored whole; for presence, backlogs and account changes
//! only the JIDs are stored.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use cluster::NodeId;
use meerkat_base::task::{NextStep, StepResult};
use parking_lot::Mutex;
use tokio::sync::Notify;
use xmpp_core::{BareJid, Jid, Kind, Type};

use super::undelivered::decode_undelivered;
use super::{PeerMessage, PeerRequest, Peers};
use crate::Router;
use crate::presence_broadcast::unavailable_from;

/// Maximum peer messages queued per node. `BYTES` limits their total size.
const MESSAGES: usize = 4_096;
const BYTES: usize = 4 * 1024 * 1024;
/// Maximum JIDs per set and node. When the set of backlogs or of resyncs overflows, all accounts
/// are covered instead.
const ADDRESSES: usize = 65_536;
const RETRY_INTERVAL: Duration = Duration::from_millis(50);

#[derive(Default)]
pub struct RetryQueue {
    by_node: Mutex<BTreeMap<NodeId, NodeQueue>>,
    pub(super) begun: Arc<Notify>,
}

#[derive(Default)]
struct NodeQueue {
    messages: VecDeque<Bytes>,
    bytes: usize,
    /// Local sessions whose current presence the node has not received.
    presence: BTreeSet<Jid>,
    /// Accounts with pending offline messages.
    backlogs: BTreeSet<BareJid>,
    /// Any account may have pending offline messages.
    all_backlogs: bool,
    /// Accounts whose changes the node missed, wholly or in part.
    resyncs: BTreeSet<BareJid>,
    /// The node may have missed changes of any account.
    resync_all: bool,
}

impl NodeQueue {
    fn is_empty(&self) -> bool {
        let no_messages = self.messages.is_empty() && self.presence.is_empty();
        let no_backlogs = self.backlogs.is_empty() && !self.all_backlogs;
        no_messages && no_backlogs && self.resyncs.is_empty() && !self.resync_all
    }

    fn resync(&mut self, accounts: &[BareJid]) {
        self.resync_all |= accounts.is_empty() || self.resyncs.len() + accounts.len() > ADDRESSES;
        if self.resync_all {
            self.resyncs.clear()
        } else {
            self.resyncs.extend(accounts.iter().cloned())
        }
    }
}

/// The replacement that is sent later for a message that a link did not accept.
enum Retry<'a> {
    /// The message itself.
    Resend,
    /// The message itself or, if the queue is full, a request to recheck all backlogs.
    Recheck,
    /// The session's presence at the time of the retry.
    Presence(&'a Jid),
    /// A request to resync these accounts.
    Resync(&'a [BareJid]),
    /// Nothing: the message is rejected.
    Refuse,
}

impl Retry<'_> {
    fn of(peer_message: &PeerMessage) -> Retry<'_> {
        match peer_message {
            PeerMessage::Presence { stanza, .. } => match &stanza.from {
                Some(from) if from.is_full() => Retry::Presence(from),
                _ => Retry::Resend,
            },
            PeerMessage::Stanza { stanza, .. } => {
                let is_request =
                    stanza.kind == Kind::Iq && matches!(stanza.type_, Type::Get | Type::Set);
                if is_request {
                    Retry::Refuse
                } else {
                    Retry::Resend
                }
            }
            PeerMessage::SendBacklog { .. } => Retry::Recheck,
            PeerMessage::ForgetDirected { .. }
            | PeerMessage::Routed { .. }
            | PeerMessage::RouteSignal { .. }
            | PeerMessage::RouteEvent { .. }
            | PeerMessage::IqAnswer { .. } => Retry::Resend,
            PeerMessage::Push { owner, .. } => Retry::Resync(std::slice::from_ref(owner)),
            PeerMessage::Request { request, .. } => match request {
                PeerRequest::InvalidateAccounts { accounts }
                | PeerRequest::ResyncAccounts { accounts } => Retry::Resync(accounts),
                // The sender of a request tolerates a missing reply.
                _ => Retry::Refuse,
            },
            // Undelivered messages are rerouted, and a session whose transfer fails stays on this
            // node.
            PeerMessage::Message(_)
            | PeerMessage::TransferPart { .. }
            | PeerMessage::Forwarded { .. }
            | PeerMessage::ForwardingDone { .. }
            | PeerMessage::Rooms(_)
            | PeerMessage::Pubsub(_)
            | PeerMessage::Reply { .. } => Retry::Refuse,
        }
    }
}

impl RetryQueue {
    /// Returns whether anything is queued for the node. If so, new messages must not overtake it.
    pub fn has_items_for(&self, node: NodeId) -> bool {
        self.by_node.lock().contains_key(&node)
    }

    /// Queues a backlog read for the account's session on `node`.
    pub fn recheck_backlog(&self, node: NodeId, account: &BareJid) {
        self.change(node, |node_queue| {
            if node_queue.backlogs.len() < ADDRESSES {
                _ = node_queue.backlogs.insert(account.clone())
            } else {
                node_queue.all_backlogs = true
            }
        });
    }

    /// Queues a resync of accounts whose changes `node` missed. An empty list means all accounts.
    pub fn resync_accounts(&self, node: NodeId, accounts: &[BareJid]) {
        self.change(node, |node_queue| node_queue.resync(accounts));
    }

    /// Queues the presence that a local session has when the link accepts it.
    pub fn resend_presence(&self, node: NodeId, jid: &Jid) {
        self.change(node, |node_queue| {
            if node_queue.presence.len() < ADDRESSES {
                node_queue.presence.insert(jid.clone());
            }
        });
    }

    /// Queues a recheck of all backlogs on `node`.
    pub fn recheck_all_backlogs(&self, node: NodeId) {
        self.change(node, |node_queue| node_queue.all_backlogs = true);
    }

    /// Queues a message or its replacement. Returns `false` if the sender must handle the failure.
    fn queue_message(&self, node: NodeId, peer_message: &PeerMessage, bytes: Bytes) -> bool {
        match Retry::of(peer_message) {
            Retry::Resend => {
                let is_kept = self.keep(node, bytes);
                if !is_kept {
                    tracing::warn!(
                        node = node.0,
                        "retry queue for a stalled link is full: dropping a stanza"
                    );
                }
                is_kept
            }
            Retry::Recheck => {
                if !self.keep(node, bytes) {
                    self.recheck_all_backlogs(node);
                }
                true
            }
            Retry::Presence(from) => {
                self.resend_presence(node, from);
                true
            }
            Retry::Resync(accounts) => {
                self.resync_accounts(node, accounts);
                // Report failure for a request, so that its sender does not wait for a reply.
                !matches!(peer_message, PeerMessage::Request { .. })
            }
            Retry::Refuse => false,
        }
    }

    /// Queues an encoded message. Returns `false` if the queue is full.
    fn keep(&self, node: NodeId, bytes: Bytes) -> bool {
        let mut is_kept = false;
        self.change(node, |node_queue| {
            is_kept =
                node_queue.messages.len() < MESSAGES && node_queue.bytes + bytes.len() <= BYTES;
            if is_kept {
                node_queue.bytes += bytes.len();
                node_queue.messages.push_back(bytes);
            }
        });
        is_kept
    }

    fn change(&self, node: NodeId, change: impl FnOnce(&mut NodeQueue)) {
        change(self.by_node.lock().entry(node).or_default());
        self.begun.notify_one();
    }
}

impl Peers<'_> {
    /// Sends a peer message, or queues it if the link is busy. Returns `false` if it was neither
    /// sent nor queued.
    pub(crate) fn send_or_queue(self, to: NodeId, peer_message: &PeerMessage) -> bool {
        let bytes = self.encode(peer_message);
        if !self.state().retry_queue.has_items_for(to)
            && self
                .router
                .cluster
                .send(to, cluster::EncodedMessage(bytes.clone()))
                .is_ok()
        {
            return true;
        }
        // Nothing is queued for a failed node, because its sessions have ended too.
        self.router.cluster.nodes().contains(&to)
            && self
                .state()
                .retry_queue
                .queue_message(to, peer_message, bytes)
    }

    /// Sends as much of the node's queue as the link accepts. Returns whether the queue is now
    /// empty.
    async fn drain_retry_queue(self, node: NodeId) -> bool {
        if !self.router.cluster.nodes().contains(&node) {
            let node_queue = self.state().retry_queue.by_node.lock().remove(&node);
            let Some(node_queue) = node_queue else {
                return true;
            };
            let peer_messages = node_queue.messages.into_iter();
            let peer_messages = peer_messages.filter_map(decode_undelivered);
            self.recover_batch(node, peer_messages, node_queue.backlogs)
                .await;
            return true;
        }
        loop {
            let Some((bytes, peer_message)) = self.next_item(node).await else {
                break;
            };
            if self
                .router
                .cluster
                .send(node, cluster::EncodedMessage(bytes))
                .is_err()
            {
                self.put_back(node, peer_message);
                return false;
            }
        }
        let mut by_node = self.state().retry_queue.by_node.lock();
        let is_drained = by_node.get(&node).is_none_or(NodeQueue::is_empty);
        if is_drained {
            by_node.remove(&node);
        }
        is_drained
    }

    /// Removes and encodes the next item. Whole peer messages come first, in order.
    async fn next_item(self, node: NodeId) -> Option<(Bytes, RetryItem)> {
        loop {
            let due = {
                let mut by_node = self.state().retry_queue.by_node.lock();
                let node_queue = by_node.get_mut(&node)?;
                if let Some(bytes) = node_queue.messages.pop_front() {
                    node_queue.bytes -= bytes.len();
                    return Some((bytes.clone(), RetryItem::Message(bytes)));
                }
                if let Some(jid) = node_queue.presence.pop_first() {
                    RetryItem::Presence(jid)
                } else if let Some(account) = node_queue.backlogs.pop_first() {
                    RetryItem::Backlog(account)
                } else if std::mem::take(&mut node_queue.all_backlogs) {
                    RetryItem::AllBacklogs
                } else if std::mem::take(&mut node_queue.resync_all) {
                    RetryItem::Resync(Vec::new())
                } else {
                    RetryItem::Resync(vec![node_queue.resyncs.pop_first()?])
                }
            };
            let peer_message = match &due {
                RetryItem::Message(_) => None,
                RetryItem::Presence(jid) => self.current_presence(node, jid).await,
                RetryItem::Backlog(account) => self.backlog_message(node, account),
                RetryItem::AllBacklogs => Some(PeerMessage::Request {
                    number: u64::MAX,
                    request: PeerRequest::RecheckBacklogs,
                }),
                RetryItem::Resync(accounts) => {
                    let ask = PeerRequest::ResyncAccounts {
                        accounts: accounts.clone(),
                    };
                    Some(PeerMessage::Request {
                        number: u64::MAX,
                        request: ask,
                    })
                }
            };
            if let Some(peer_message) = peer_message {
                return Some((self.encode(&peer_message), due));
            }
        }
    }

    fn put_back(self, node: NodeId, due: RetryItem) {
        self.state()
            .retry_queue
            .change(node, |node_queue| match due {
                RetryItem::Message(bytes) => {
                    node_queue.bytes += bytes.len();
                    node_queue.messages.push_front(bytes);
                }
                RetryItem::Presence(jid) => _ = node_queue.presence.insert(jid),
                RetryItem::Backlog(account) => _ = node_queue.backlogs.insert(account),
                RetryItem::AllBacklogs => node_queue.all_backlogs = true,
                RetryItem::Resync(accounts) => node_queue.resync(&accounts),
            });
    }

    /// Builds a message with a session's current presence, for its viewers on `node`.
    async fn current_presence(self, node: NodeId, jid: &Jid) -> Option<PeerMessage> {
        let entries = self.router.cluster.find(&jid.bare());
        let session = match entries.iter().find(|entry| entry.jid == *jid) {
            // The JID now belongs to a session on another node, which sends its own presence.
            Some(entry) if entry.session.node != self.router.node => return None,
            Some(entry) => self.router.sessions.find(entry.session),
            None => None,
        };
        let info = match &session {
            Some(session) => session.info.load_full(),
            None => self
                .router
                .accounts
                .find(&jid.bare())
                .get()
                .await
                .ok()
                .flatten(),
        };
        let presence = session.as_ref().and_then(|session| session.presence());
        let is_end = presence.is_none();
        let stanza = presence.map_or_else(
            || unavailable_from(jid),
            |presence| presence.stanza.as_ref().clone(),
        );
        let to = self.router.viewers_on(node, jid, info.as_deref());
        (!to.is_empty()).then(|| PeerMessage::Presence {
            stanza: xmpp_core::Stanza { to: None, ..stanza },
            time: self.router.now(),
            to,
            is_end,
        })
    }

    fn backlog_message(self, node: NodeId, account: &BareJid) -> Option<PeerMessage> {
        match self.router.first_willing(account) {
            Some(first) if first.node == node => Some(PeerMessage::SendBacklog {
                session: first.number,
            }),
            _ => {
                self.router.send_backlog_of(account);
                None
            }
        }
    }
}

enum RetryItem {
    Message(Bytes),
    Presence(Jid),
    Backlog(BareJid),
    AllBacklogs,
    /// Resync these accounts. Empty means all.
    Resync(Vec<BareJid>),
}

/// Drains the retry queues until the router is dropped.
pub async fn drain(router: Arc<Router>) -> StepResult {
    let queues = &router.peers.retry_queue.by_node;
    let nodes: Vec<NodeId> = queues.lock().keys().copied().collect();
    let mut next = NextStep::Regular;
    for node in nodes {
        if !router.peers().drain_retry_queue(node).await {
            next = NextStep::Pause(RETRY_INTERVAL);
        }
    }
    Ok(next)
}
