//! The hooks that observe a message after its delivery, and the message as they see it.

use std::sync::Arc;

use cluster::{Entry, SessionId};
use meerkat_base::time::Millis;
use meerkat_storage::{AccountNumber, MessageId};
use xmpp_core::{BareJid, Jid, Stanza};

use super::{OwnCopies, RoomBatch, RoomMessage, RoomReader};
use crate::Router;
use crate::account_cache::AccountInfo;
use crate::session::{Delivery, Session};

/// Called once per message, whether or not a session took it, before the next message is delivered.
/// Synchronous: it never accesses a store.
pub trait OnDelivered: Send + Sync {
    /// Called after the message was put into this node's mailboxes.
    fn on_delivered(&self, delivered: &Delivered<'_>, router: &Arc<Router>);

    /// Called for a stanza that concerns these accounts, but for which no node calls
    /// `on_delivered`: a private MUC message, a subscription request, or a stanza forwarded to this
    /// node for a session that has since ended.
    fn on_unattended(
        &self,
        _: &Stanza,
        _saved: Option<MessageId>,
        _accounts: &[BareJid],
        _: &Arc<Router>,
    ) {
    }

    /// Called on a room's task when the room has accepted a message that may concern absent
    /// members.
    fn on_room_message(&self, _: &RoomMessage<'_>, _: &Arc<Router>) {}

    /// Called before a room delivers messages to its sessions on this node. The hook may replace
    /// one message per session with a separate copy, to track whether the session acknowledges it.
    fn on_room_delivery(
        &self,
        _: &RoomBatch<'_>,
        _: &mut dyn Iterator<Item = RoomReader<'_>>,
        _: &mut OwnCopies,
        _: &Arc<Router>,
    ) {
    }

    /// Like `on_room_delivery`, for a private message. Returns the replacement copy, if any.
    fn on_private_delivery(
        &self,
        _: &Arc<Session>,
        _: &Delivery,
        _: &Arc<Router>,
    ) -> Option<Arc<Delivery>> {
        None
    }
}

/// Called for a message that no session took, after it was saved.
pub trait OnOffline: Send + Sync {
    /// Handles the undelivered message. Must not block.
    fn on_offline(&self, message: &Delivery, router: &Arc<Router>);
}

/// A message that was delivered to the sessions of this node.
pub struct Delivered<'a> {
    /// The stanza as delivered, including the recipient's stanza ID.
    pub stanza: &'a Stanza,
    /// The stanza as sent.
    pub sent: &'a Stanza,
    /// The message ID, if the message was saved for its recipient.
    pub saved: Option<MessageId>,
    /// The arrival time.
    pub time: Millis,
    /// The recipient's account and sessions.
    pub recipient: RecipientSide<'a>,
    /// The sender's account and sessions.
    pub sender: SenderSide<'a>,
    /// The delivery to the recipient's sessions. `None` if only the sender's own sessions get a
    /// copy.
    pub original: Option<&'a Arc<Delivery>>,
    /// The sessions that received the original, on any node.
    pub delivered_to: &'a [DeliveredSession],
    /// Whether the message entered the cluster on this node. Every node with sessions of the sender
    /// or the recipient calls the hooks for its own sessions.
    pub entered_here: bool,
}

/// The account that a message was addressed to. Empty if it is not local, or does not receive the
/// message.
#[derive(Default)]
pub struct RecipientSide<'a> {
    /// The account's bare JID.
    pub account: Option<&'a BareJid>,
    /// The account's sessions on all nodes.
    pub sessions: &'a [Entry],
    /// The account's number, if it stores the message.
    pub owner: Option<AccountNumber>,
    /// Whether the account's copy carries the message's stanza ID.
    pub shows_id: bool,
    /// The account, if it has devices registered for push notifications.
    pub with_push: Option<&'a AccountInfo>,
}

/// The account that sent a message. Empty if it is not local.
#[derive(Default)]
pub struct SenderSide<'a> {
    /// The sending session, on any node.
    pub session: Option<(SessionId, &'a Jid)>,
    /// All sessions of the account.
    pub sessions: &'a [Entry],
    /// The account's number and the message ID, if the message is in the account's archive.
    pub in_archive: Option<(AccountNumber, MessageId)>,
}

impl<'a> Delivered<'a> {
    /// Describes a message that entered on this node, and that no session has received yet.
    pub fn new(stanza: &'a Stanza, time: Millis) -> Delivered<'a> {
        Delivered {
            stanza,
            sent: stanza,
            saved: None,
            time,
            recipient: RecipientSide::default(),
            sender: SenderSide::default(),
            original: None,
            delivered_to: &[],
            entered_here: true,
        }
    }
}

/// A session that received a message.
#[derive(Debug, Clone)]
pub struct DeliveredSession {
    /// The session's ID, which includes its node.
    pub session: SessionId,
    /// The session's full JID.
    pub jid: Jid,
}

impl DeliveredSession {
    /// Creates the value from a session table entry.
    pub fn of(entry: &Entry) -> DeliveredSession {
        DeliveredSession {
            session: entry.session,
            jid: entry.jid.clone(),
        }
    }
}
