//! Messages that a link did not take wait here, and are sent when it takes some again. Bounded: those that cannot be
//! made anew are kept as they are; of presence, backlogs and changed accounts only the addresses.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use cluster::NodeId;
use parking_lot::Mutex;
use tokio::sync::Notify;
use xmpp_core::{BareJid, Jid, Kind, Type};

use super::{PeerMessage, PeerRequest};
use crate::Router;
use crate::presence_broadcast::unavailable_from;

/// Peer messages that are kept for a node, and their bytes.
const MESSAGES: usize = 4_096;
const BYTES: usize = 4 * 1024 * 1024;
/// Addresses that wait for a node. More of those that wait, or of changed accounts, mean all of its accounts.
const ADDRESSES: usize = 65_536;
const TRY_AGAIN: Duration = Duration::from_millis(50);

#[derive(Default)]
pub struct RetryQueue {
    by_node: Mutex<BTreeMap<NodeId, NodeQueue>>,
    begun: Notify,
}

#[derive(Default)]
struct NodeQueue {
    messages: VecDeque<Bytes>,
    bytes: usize,
    /// Sessions of this node whose presence there is not what it is here.
    presence: BTreeSet<Jid>,
    /// Something is waiting for these accounts.
    backlogs: BTreeSet<BareJid>,
    /// For all of them.
    all_backlogs: bool,
    /// Accounts of whose changes it was not told, or not all.
    resyncs: BTreeSet<BareJid>,
    /// All of them.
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
        match self.resync_all {
            true => self.resyncs.clear(),
            false => self.resyncs.extend(accounts.iter().cloned()),
        }
    }
}

/// What is sent later in the place of a message that a link did not take.
enum Retry<'a> {
    /// The message itself.
    Resend,
    /// The message itself; without room, a word that all backlogs are to be read.
    Recheck,
    /// The session's presence as it is by then.
    Presence(&'a Jid),
    /// A word that these accounts have changed.
    Resync(&'a [BareJid]),
    /// Nothing.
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
                // Whoever sends a request does without the reply.
                _ => Retry::Refuse,
            },
            // Messages go another way, and a session that was to be transferred stays.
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
    /// Nothing overtakes a message of the same kind that waits for the node.
    pub fn has_items_for(&self, node: NodeId) -> bool {
        self.by_node.lock().contains_key(&node)
    }

    /// The account's backlog is to be looked for by a session on this node.
    pub fn recheck_backlog(&self, node: NodeId, account: &BareJid) {
        self.change(node, |node_queue| {
            match node_queue.backlogs.len() < ADDRESSES {
                true => _ = node_queue.backlogs.insert(account.clone()),
                false => node_queue.all_backlogs = true,
            }
        });
    }

    /// These accounts (where none is named, all) have changed, and the node is not told of it by what went there.
    pub fn resync_accounts(&self, node: NodeId, accounts: &[BareJid]) {
        self.change(node, |node_queue| node_queue.resync(accounts));
    }

    /// All backlogs are to be looked for on this node.
    pub fn recheck_all_backlogs(&self, node: NodeId) {
        self.change(node, |node_queue| node_queue.all_backlogs = true);
    }

    /// False: it cannot be queued, and its sender is to know.
    fn queue_message(&self, node: NodeId, peer_message: &PeerMessage, bytes: Bytes) -> bool {
        match Retry::of(peer_message) {
            Retry::Resend => {
                let is_kept = self.keep(node, bytes);
                if !is_kept {
                    tracing::warn!(
                        node = node.0,
                        "a link has taken nothing for long: a stanza is dropped"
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
                self.change(node, |node_queue| {
                    if node_queue.presence.len() < ADDRESSES {
                        node_queue.presence.insert(from.clone());
                    }
                });
                true
            }
            Retry::Resync(accounts) => {
                self.resync_accounts(node, accounts);
                // Whoever sent a request waits for no reply then.
                !matches!(peer_message, PeerMessage::Request { .. })
            }
            Retry::Refuse => false,
        }
    }

    /// False: there is no room.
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

impl Router {
    /// False: the link does not take it, and it is not queued. Nothing of it has left.
    pub(crate) fn send_or_queue(&self, to: NodeId, peer_message: &PeerMessage) -> bool {
        let bytes = peer_message.encode(self.cluster.version(), self.cluster.this_node().1.0);
        if !self.peers.retry_queue.has_items_for(to)
            && self
                .cluster
                .send(to, cluster::EncodedMessage(bytes.clone()))
                .is_ok()
        {
            return true;
        }
        // Nothing is queued for a node that is gone: its sessions are, too.
        self.cluster.nodes().contains(&to)
            && self
                .peers
                .retry_queue
                .queue_message(to, peer_message, bytes)
    }

    /// Brings as much as the link takes. True when nothing is left.
    async fn drain_retry_queue(self: &Arc<Self>, node: NodeId) -> bool {
        if !self.cluster.nodes().contains(&node) {
            let node_queue = self.peers.retry_queue.by_node.lock().remove(&node);
            let Some(node_queue) = node_queue else {
                return true;
            };
            for peer_message in node_queue.messages {
                if let Ok((_, peer_message)) = PeerMessage::decode(peer_message) {
                    self.recover_message(node, peer_message).await;
                }
            }
            node_queue
                .backlogs
                .iter()
                .for_each(|account| _ = self.send_backlog_of(account));
            return true;
        }
        loop {
            let Some((bytes, peer_message)) = self.next_item(node).await else {
                break;
            };
            if self
                .cluster
                .send(node, cluster::EncodedMessage(bytes))
                .is_err()
            {
                self.put_back(node, peer_message);
                return false;
            }
        }
        let mut by_node = self.peers.retry_queue.by_node.lock();
        let is_drained = by_node.get(&node).is_none_or(NodeQueue::is_empty);
        if is_drained {
            by_node.remove(&node);
        }
        is_drained
    }

    /// The next item, taken out: peer messages in their order before all else.
    async fn next_item(self: &Arc<Self>, node: NodeId) -> Option<(Bytes, RetryItem)> {
        loop {
            let due = {
                let mut by_node = self.peers.retry_queue.by_node.lock();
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
                } else if let Some(account) = node_queue.resyncs.pop_first() {
                    RetryItem::Resync(vec![account])
                } else {
                    return None;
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
                return Some((
                    peer_message.encode(self.cluster.version(), self.cluster.this_node().1.0),
                    due,
                ));
            }
        }
    }

    fn put_back(&self, node: NodeId, due: RetryItem) {
        self.peers.retry_queue.change(node, |node_queue| match due {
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

    /// A session's presence as it is now, for those of the node who see it.
    async fn current_presence(&self, node: NodeId, jid: &Jid) -> Option<PeerMessage> {
        let entries = self.cluster.find(&jid.bare());
        let session = match entries.iter().find(|entry| entry.jid == *jid) {
            // Where it is, it is shown.
            Some(entry) if entry.session.node != self.node => return None,
            Some(entry) => self.sessions.find(entry.session),
            None => None,
        };
        let info = match &session {
            Some(session) => session.info.load_full(),
            None => self.accounts.find(&jid.bare()).get().await.ok().flatten(),
        };
        let presence = session.as_ref().and_then(|session| session.presence());
        let is_end = presence.is_none();
        let stanza = presence.map_or_else(
            || unavailable_from(jid),
            |presence| presence.stanza.as_ref().clone(),
        );
        let to = self.viewers_on(node, jid, info.as_deref());
        (!to.is_empty()).then(|| PeerMessage::Presence {
            stanza: xmpp_core::Stanza { to: None, ..stanza },
            time: self.now(),
            to,
            is_end,
        })
    }

    fn backlog_message(self: &Arc<Self>, node: NodeId, account: &BareJid) -> Option<PeerMessage> {
        match self.first_willing(account) {
            Some(first) if first.node == node => Some(PeerMessage::SendBacklog {
                session: first.number,
            }),
            _ => {
                self.send_backlog_of(account);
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
    /// None: all.
    Resync(Vec<BareJid>),
}

/// Drains the queues as long as there is something in them. Ends when the router is gone.
pub async fn run(router: Weak<Router>) {
    loop {
        let Some(strong) = router.upgrade() else {
            return;
        };
        let nodes: Vec<NodeId> = strong
            .peers
            .retry_queue
            .by_node
            .lock()
            .keys()
            .copied()
            .collect();
        let mut is_drained = true;
        for node in nodes {
            is_drained &= strong.drain_retry_queue(node).await;
        }
        if !is_drained {
            drop(strong);
            tokio::time::sleep(TRY_AGAIN).await;
            continue;
        }
        // The router is not kept while the queues are empty; it looks up now and then whether it is still there.
        let retry_queue = strong.peers.retry_queue.clone();
        drop(strong);
        let _ = tokio::time::timeout(Duration::from_secs(60), retry_queue.begun.notified()).await;
    }
}
