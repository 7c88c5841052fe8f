//! Hooks: the traits through which modules take part in routing, and their results.
//!
//! Modules are called in the order in which `modules/src/lib.rs` lists them.

pub mod ad_hoc;
mod client_features;
mod iq;
pub mod registry;

use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use cluster::{Entry, LostSession, NodeId, SessionId};
use meerkat_base::future::Fut;
use meerkat_base::time::Millis;
use meerkat_config::Component;
use meerkat_storage::{AccountNumber, MessageId, Owner, RemoteJidHash, Role, StoreFut};
use meerkat_telemetry::traces::Span;
use smallvec::SmallVec;
use tokio::sync::mpsc;
use tokio::time::Instant;
use xmpp_core::{BareJid, Jid, Payload, Stanza, StanzaError};

use crate::account_cache::AccountInfo;
use crate::federation::{Destination, Receipt, RouteEvent};
use crate::session::{Delivery, Session};
use crate::{Handled, Router};
pub use client_features::ClientFeatures;
pub use iq::{AnswerIq, Iq, IqResult, RegisterAccount, Registrant, RegistrationState, Target};

/// The result of a hook: usually immediate, and a future only if a store must be queried.
pub enum MaybeReady<'a, T> {
    /// The result is already available.
    Now(T),
    /// The result must be awaited.
    Later(Fut<'a, T>),
}

impl<'a, T> MaybeReady<'a, T> {
    /// Boxes a future as a deferred result.
    pub fn later(future: impl Future<Output = T> + Send + 'a) -> MaybeReady<'a, T> {
        MaybeReady::Later(Box::pin(future))
    }

    /// Returns a future for the result.
    pub fn get(self) -> MaybeReadyFuture<'a, T> {
        MaybeReadyFuture(Some(self))
    }
}

/// The future of an [`MaybeReady`]. Written by hand because every stanza calls every hook: an immediate
/// result compiles to nothing, whereas an `async fn` would cost a call and a state machine.
pub struct MaybeReadyFuture<'a, T>(Option<MaybeReady<'a, T>>);

impl<T: Unpin> Future for MaybeReadyFuture<'_, T> {
    type Output = T;

    #[inline]
    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<T> {
        match self.0.take() {
            Some(MaybeReady::Now(value)) => Poll::Ready(value),
            Some(MaybeReady::Later(mut future)) => {
                let polled = future.as_mut().poll(context);
                if polled.is_pending() {
                    self.0 = Some(MaybeReady::Later(future));
                }
                polled
            }
            // Already completed. Callers do not poll again.
            None => Poll::Pending,
        }
    }
}

/// A hook's decision about a stanza.
#[derive(Debug)]
pub enum Verdict {
    /// Continue with the next hook.
    Pass,
    /// The module has handled the stanza completely. Routing stops.
    Done,
    /// Drop the stanza silently.
    Drop,
    /// Reject the stanza with this error. An error stanza gets no reply (RFC 6120 section 8.3.1).
    Refuse(StanzaError),
}

/// The source of a routed stanza.
pub enum Sender {
    /// A client's session on this node.
    Session(Arc<Session>),
    /// The server itself, on behalf of `stanza.from`.
    Server,
    /// The operator, on behalf of `stanza.from`. The channel receives the error if the stanza is
    /// rejected, and closes when it is handled.
    Operator(mpsc::Sender<StanzaError>),
    /// The stream of another server, or of a component.
    Remote(Receipt),
}

/// A stanza being routed, with the state that hooks add to it.
pub struct RoutedStanza {
    /// The stanza, which hooks may modify.
    pub stanza: Stanza,
    /// The source of the stanza.
    pub sender: Sender,
    /// The sender's account, if it is local.
    pub sender_account: Option<Arc<AccountInfo>>,
    /// The recipient's account, if it is local. Set before the *received* hooks.
    pub recipient: Option<Arc<AccountInfo>>,
    /// The accounts that store the stanza. If empty, it is not saved.
    pub owners: SmallVec<[Owner; 2]>,
    /// The arrival time.
    pub time: Millis,
    /// The arrival time on the monotonic clock, for measuring routing latency.
    pub received_at: Instant,
    /// A resource that a hook has reserved, released when the stanza is handled.
    pub reservation: Option<Box<dyn Send + Sync>>,
    /// The message ID, once the stanza is saved.
    pub saved: Option<MessageId>,
    /// A hook has granted the sender the rights of the recipient (XEP-0356).
    pub is_privileged: bool,
    /// The tracing span, which ends when the stanza is handled.
    pub span: Span,
}

impl RoutedStanza {
    /// Wraps a stanza that arrived at `time`, with no accounts or owners set.
    pub fn new(stanza: Stanza, sender: Sender, time: Millis) -> RoutedStanza {
        RoutedStanza {
            stanza,
            sender,
            sender_account: None,
            recipient: None,
            owners: SmallVec::new(),
            time,
            received_at: Instant::now(),
            reservation: None,
            saved: None,
            is_privileged: false,
            span: Span::default(),
        }
    }

    /// Returns the account's entry in `owners`, adding one if necessary.
    pub fn owner(&mut self, account: AccountNumber) -> &mut Owner {
        let at = match self
            .owners
            .iter()
            .position(|owner| owner.account == account)
        {
            Some(at) => at,
            None => {
                self.owners.push(Owner {
                    account,
                    role: Role::default(),
                    peer: RemoteJidHash::default(),
                });
                self.owners.len() - 1
            }
        };
        &mut self.owners[at]
    }

    /// Returns the recipient's entry in `owners`, if the recipient queues or archives the message.
    pub fn recipient_owner(&self) -> Option<&Owner> {
        let recipient = self.recipient.as_ref()?.number;
        self.owners
            .iter()
            .find(|owner| owner.account == recipient && (owner.role.waits || owner.role.archived))
    }

    /// Returns the sender's account number and the message ID, once the message is in the sender's
    /// archive.
    pub fn in_senders_archive(&self) -> Option<(AccountNumber, MessageId)> {
        let sender = self.sender_account.as_ref()?.number;
        let own = self
            .owners
            .iter()
            .find(|owner| owner.account == sender && owner.role.sent)?;
        self.saved.map(|id| (own.account, id))
    }

    /// Returns the sending session and its JID. A stanza sent on an account's behalf, as by the
    /// operator, gets a placeholder ID, so that all of the account's sessions receive a copy.
    pub fn sent_by(&self) -> Option<(SessionId, &Jid)> {
        const NONE: SessionId = SessionId {
            node: NodeId(0),
            number: u64::MAX,
        };
        match &self.sender {
            Sender::Session(session) => Some((session.id, &session.jid)),
            Sender::Server | Sender::Operator(_) | Sender::Remote(_) => self
                .sender_account
                .as_ref()
                .and(self.stanza.from.as_ref())
                .map(|jid| (NONE, jid)),
        }
    }

    /// Creates an unsaved delivery of the stanza, for a mailbox.
    pub fn delivery(&self) -> Arc<Delivery> {
        Arc::new(Delivery::new(self.stanza.clone(), self.time).traced(self.span.context()))
    }

    /// Returns whether no earlier stanza of the same sender is still in the commit queue.
    pub fn is_in_order(&self) -> bool {
        match &self.sender {
            Sender::Session(session) => session.inbound.is_empty(),
            Sender::Remote(receipt) => receipt.is_in_order(),
            Sender::Server | Sender::Operator(_) => true,
        }
    }

    /// Returns the route address of the component connection that sent the stanza, if any.
    pub fn instance(&self) -> Option<&Jid> {
        match &self.sender {
            Sender::Remote(receipt) => receipt.inbound.instance.as_ref(),
            _ => None,
        }
    }

    /// Returns the sender's session, if a local client sent the stanza.
    pub fn session(&self) -> Option<&Arc<Session>> {
        match &self.sender {
            Sender::Session(session) => Some(session),
            Sender::Server | Sender::Operator(_) | Sender::Remote(_) => None,
        }
    }
}

/// Called once per stanza from a local sender, on the node where the stanza entered.
pub trait OnSent: Send + Sync {
    /// Inspects or modifies the stanza, and decides whether routing continues.
    fn on_sent<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict>;
}

/// Called once per stanza to a served domain, on the node where the stanza entered, after the
/// *sent* hooks.
pub trait OnReceived: Send + Sync {
    /// Inspects or modifies the stanza before it is saved, and decides whether routing continues.
    fn on_received<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        router: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict>;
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

/// Consecutive messages of a room, which all its sessions share.
pub struct RoomBatch<'a> {
    /// The room's JID.
    pub room: &'a BareJid,
    /// The messages, in room order.
    pub deliveries: &'a [Arc<Delivery>],
}

/// For each session, the index of a message in a [`RoomBatch`] and its replacement.
pub type OwnCopies = ahash::HashMap<SessionId, (usize, Arc<Delivery>)>;

/// A message to all occupants of a room.
pub struct RoomMessage<'a> {
    /// The room's JID.
    pub room: &'a BareJid,
    /// The groupchat message.
    pub stanza: &'a Stanza,
    /// The sender's real JID.
    pub sender: &'a Jid,
    /// The members and occupants that the message mentions explicitly.
    pub mentioned: &'a [BareJid],
    /// Changes with the room's affiliations and configuration.
    pub version: u64,
    /// Copies the room's lists. That takes time in a large room, so the result should be reused.
    pub members: &'a dyn Fn() -> RoomMembers,
}

/// The lists of a room that determine who gets push notifications.
pub struct RoomMembers {
    /// The members who want to be notified of every message, each with its reserved nick.
    pub notified: Vec<(BareJid, Option<String>)>,
    /// The sessions that are in the room.
    pub joined: Vec<Jid>,
}

/// A session in a room.
pub struct RoomReader<'a> {
    /// The occupant's session on this node.
    pub session: &'a Arc<Session>,
    /// The occupant JID, `room@service/nick`.
    pub address: &'a Jid,
    /// The occupant ID (XEP-0421).
    pub occupant_id: &'a str,
}

/// Called for a message that no session took, after it was saved.
pub trait OnOffline: Send + Sync {
    /// Handles the undelivered message. Must not block.
    fn on_offline(&self, message: &Delivery, router: &Arc<Router>);
}

/// Events that concern remote servers and components. Synchronous.
pub trait OnRemote: Send + Sync {
    /// Called when a component has connected to this node. `instance` is the address of that
    /// connection's route.
    fn on_component(&self, _component: &Component, _instance: &Jid, _router: &Arc<Router>) {}

    /// Called on every node when a route on any node changes state.
    fn on_route(&self, _destination: &Destination, _event: RouteEvent, _router: &Arc<Router>) {}

    /// Called when a session on this node receives presence from a domain that is not served.
    fn on_presence(&self, _session: &Session, _presence: &Stanza, _router: &Arc<Router>) {}

    /// Called when presence from an account's remote contact has entered on this node and passed
    /// the *received* hooks.
    fn on_contact_presence(
        &self,
        _contact: &Jid,
        _account: &BareJid,
        _presence: &Stanza,
        _router: &Arc<Router>,
    ) {
    }

    /// Called when the capabilities that a remote contact advertised to an account have been
    /// verified.
    fn on_capabilities(
        &self,
        _contact: &Jid,
        _account: &BareJid,
        _info: &Arc<ClientFeatures>,
        _router: &Arc<Router>,
    ) {
    }

    /// Called when a roster has changed, on the node that changed it.
    fn on_roster_push(
        &self,
        _owner: &BareJid,
        _query: &dyn Fn() -> Payload,
        _router: &Arc<Router>,
    ) {
    }
}

/// The MUC services.
pub trait OnRooms: Send + Sync {
    /// Handles a stanza to any JID of a MUC service.
    fn on_stanza<'a>(&'a self, routed: RoutedStanza, router: &'a Arc<Router>) -> Fut<'a, Handled>;
    /// Handles a message from another node. Runs on the link's task, and must not block.
    fn on_peer_message(&self, from: NodeId, message: &[u8], router: &Arc<Router>);
}

/// The PubSub service.
pub trait OnPubsub: Send + Sync {
    /// Handles a message from another cluster node. Runs on the link's task, and must not block.
    fn on_peer_message(&self, message: &[u8], router: &Arc<Router>);
    /// Called when `viewer` has been granted a subscription to the account's presence.
    fn on_presence_granted(&self, account: &BareJid, viewer: &BareJid, router: &Arc<Router>);
}

/// PEP reports avatar changes to the modules that show a session's presence outside the roster.
pub trait OnAvatar: Send + Sync {
    /// Called for each local session of the account. `hash` is `None` if the account has no public
    /// avatar.
    fn on_avatar_change(&self, session: &Session, hash: Option<&str>);
}

/// Deletes data held outside an account's own rows, so that a new account with the same name does
/// not inherit it.
pub trait OnAccountRemoval: Send + Sync {
    /// Called before the account is removed. An error aborts the removal.
    fn on_account_removal<'a>(
        &'a self,
        account: &'a BareJid,
        router: &'a Arc<Router>,
    ) -> StoreFut<'a, ()>;

    /// Called after the account has been removed.
    fn on_account_removed(&self, _account: &BareJid, _router: &Arc<Router>) {}
}

/// The lifecycle events of a session.
pub trait OnSession: Send + Sync {
    /// Called after resource binding, before the client gets the result.
    fn on_bound<'a>(
        &'a self,
        _session: &'a Arc<Session>,
        _router: &'a Arc<Router>,
    ) -> MaybeReady<'a, ()> {
        MaybeReady::Now(())
    }
    /// Called when the session has become available: its initial presence, or its first after
    /// unavailable presence, has been broadcast.
    fn on_available<'a>(
        &'a self,
        _session: &'a Arc<Session>,
        _router: &'a Arc<Router>,
    ) -> MaybeReady<'a, ()> {
        MaybeReady::Now(())
    }
    /// Called when a roster or block list push for the session is late or lost. The hook must send
    /// the client the missing changes.
    fn on_missed_push<'a>(
        &'a self,
        _session: &'a Arc<Session>,
        _router: &'a Arc<Router>,
    ) -> MaybeReady<'a, ()> {
        MaybeReady::Now(())
    }
    /// Called when the session has broadcast this unavailable presence, or ends.
    fn on_unavailable(&self, _session: &Session, _presence: &Stanza) {}

    /// Called when the client's capabilities have been verified. The session may not be available
    /// yet.
    fn on_capabilities(&self, _session: &Arc<Session>, _router: &Arc<Router>) {}

    /// Called when the session has lost its connection and can be resumed.
    fn on_hibernate(&self, _session: &Session) {}

    /// Returns the hibernation time that the module requests, in seconds. It applies if it exceeds
    /// `c2s.resume_seconds`.
    fn hibernation_seconds(&self, _session: &Session) -> Option<u32> {
        None
    }

    /// Called when a hibernating session will end unless it is resumed soon: its time is running
    /// out, or its queue is filling up.
    fn on_hibernation_ending(&self, _session: &Session, _router: &Arc<Router>) {}

    /// Called when an IQ is queued for a hibernating session.
    fn on_iq_held(&self, _session: &Session, _iq: &Stanza, _router: &Arc<Router>) {}

    /// Called when the session has been resumed on a new connection.
    fn on_resume(&self, _session: &Arc<Session>, _router: &Arc<Router>) {}

    /// Called on every surviving node with the sessions of a failed node, where no hook ran for
    /// them.
    fn on_node_down<'a>(
        &'a self,
        _gone: &'a [LostSession],
        _router: &'a Arc<Router>,
    ) -> MaybeReady<'a, ()> {
        MaybeReady::Now(())
    }

    /// Called when the session is transferred to another node. Returns the module's state, for
    /// `on_transfer_in` on that node.
    fn on_transfer_out(&self, _session: &Session) -> Option<String> {
        None
    }
    /// Called when the session continues on this node, with the state that the module returned on
    /// the previous node. No other entity is notified of a transfer.
    fn on_transfer_in(&self, _session: &Arc<Session>, _known: Option<&str>, _router: &Arc<Router>) {
    }
    /// Called when the session has ended permanently but is still in the session table. A session
    /// that takes over its JID waits for this, so that the old session's stanzas precede the new
    /// one's (RFC 6120 section 7.7.2.2).
    fn on_ending<'a>(
        &'a self,
        _session: &'a Arc<Session>,
        _router: &'a Arc<Router>,
    ) -> MaybeReady<'a, ()> {
        MaybeReady::Now(())
    }
    /// Called when the session has ended permanently and left the session table, before its queues
    /// are processed. Also called after a transfer, when the table lists the session on its new
    /// node.
    fn on_ended<'a>(
        &'a self,
        _session: &'a Arc<Session>,
        _router: &'a Arc<Router>,
    ) -> MaybeReady<'a, ()> {
        MaybeReady::Now(())
    }
}
