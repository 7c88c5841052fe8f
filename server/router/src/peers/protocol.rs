//! The messages that routers exchange. `codec.rs` and `request_codec.rs` define their encoding.

use std::sync::Arc;

use cluster::{Boot, NodeId, SessionId};
use meerkat_base::time::Millis;
use meerkat_storage::{AccountNumber, MessageId, RosterVersion};
use xmpp_core::{BareJid, Jid, Payload, Stanza};

use super::{Readiness, SessionDetails};
use crate::block_visibility::VisibilityChange;
use crate::federation::{RouteEvent, Signal};
use crate::session::transfer::SessionSnapshot;
use crate::session::{Delivery, End};

/// The number of a session on the receiving node.
pub type SessionNumber = u64;

/// A message from one node's router to another's.
#[derive(Debug)]
pub enum PeerMessage {
    /// A routed message, for delivery and carbons.
    Message(Box<RemoteDelivery>),
    /// A stanza to deliver unchanged to these sessions.
    Stanza {
        /// The stanza.
        stanza: Stanza,
        /// When the stanza arrived at the server.
        time: Millis,
        /// The recipient sessions.
        to: Vec<SessionNumber>,
        /// The filter that the receiving node applies to them.
        audience: Audience,
    },
    /// Presence for these sessions, to be addressed to each one's bare JID. Sessions that block the
    /// sender do not receive it.
    Presence {
        /// The presence stanza. The receiving node sets its `to`.
        stanza: Stanza,
        /// When the presence was broadcast.
        time: Millis,
        /// The recipient sessions.
        to: Vec<SessionNumber>,
        /// Whether the sender becomes unavailable to all its viewers, rather than only to some.
        is_end: bool,
    },
    /// A roster or block list push for the account's interested sessions.
    Push {
        /// The account whose list changed.
        owner: BareJid,
        /// The state transition that the push represents.
        step: PushTransition,
        /// The child of the push IQ.
        payload: Payload,
    },
    /// Deliver the account's offline messages to a session.
    SendBacklog {
        /// The session that receives them.
        session: SessionNumber,
    },
    /// An entity to which the session sent directed presence has become unavailable.
    ForgetDirected {
        /// The session that sent the directed presence.
        session: SessionNumber,
        /// The entity to remove from its list.
        to: Jid,
    },
    /// A batch of queued stanzas of a session that is being transferred to the receiving node.
    TransferPart {
        /// The session's new number.
        session: SessionNumber,
        /// The stanzas, in order.
        part: Vec<Arc<Delivery>>,
    },
    /// A stanza that arrived at a transferred session's previous node.
    Forwarded {
        /// The session's new number.
        session: SessionNumber,
        /// The stanza.
        delivery: Arc<Delivery>,
    },
    /// The previous node has finished forwarding stanzas for a transferred session.
    ForwardingDone {
        /// The session's new number.
        session: SessionNumber,
    },
    /// A stanza for a route.
    Routed {
        /// The route's address.
        address: Jid,
        /// The stanza.
        delivery: Arc<Delivery>,
    },
    /// A signal for a route on the receiving node.
    RouteSignal {
        /// The route's address.
        address: Jid,
        /// The signal to set.
        signal: Signal,
    },
    /// A route's change of state, for the receiving node's modules.
    RouteEvent {
        /// The route's address.
        address: Jid,
        /// The change.
        event: RouteEvent,
    },
    /// The reply to an IQ that the receiving node itself sent.
    IqAnswer {
        /// The IQ result or error.
        stanza: Stanza,
    },
    /// A message between a MUC room and its replicas. Opaque to the router.
    Rooms(bytes::Bytes),
    /// A message between the PubSub services. Opaque to the router.
    Pubsub(bytes::Bytes),
    /// A request, which is answered by a `Reply` with the same number.
    Request {
        /// The request's ID on the sending node.
        number: u64,
        /// The request.
        request: PeerRequest,
    },
    /// The reply to a `Request`.
    Reply {
        /// The number of the request.
        number: u64,
        /// The result.
        reply: PeerReply,
    },
}

impl PeerMessage {
    /// Returns the accounts whose change this message announces, if any. An empty list means all.
    pub(super) fn change(&self) -> Option<Vec<BareJid>> {
        match self {
            PeerMessage::Push { owner, .. } => Some(vec![owner.clone()]),
            PeerMessage::Request {
                request:
                    PeerRequest::InvalidateAccounts { accounts }
                    | PeerRequest::ResyncAccounts { accounts },
                ..
            } => Some(accounts.clone()),
            _ => None,
        }
    }
}

/// A message after its save, for all sessions of the sender and the recipient on one node: those
/// that receive the original, and those that get carbons.
#[derive(Debug)]
pub struct RemoteDelivery {
    /// The message as sent, without the archives' stanza IDs.
    pub sent: Stanza,
    /// When the message arrived at the server.
    pub time: Millis,
    /// The recipient's account. `None` if the message was not delivered to it.
    pub recipient: Option<BareJid>,
    /// The message ID, if the message was saved for its recipient.
    pub saved: Option<MessageId>,
    /// The recipient's account number, if its copy carries a stanza ID.
    pub shows_id_of: Option<AccountNumber>,
    /// The sender's account number and the message ID, if the message is in the sender's archive.
    pub in_senders_archive: Option<(AccountNumber, MessageId)>,
    /// The sending session and its JID, if the sender is local.
    pub sender: Option<(SessionId, Jid)>,
    /// All sessions that receive the original, on any node.
    pub delivered_to: Vec<SessionId>,
}

/// The state transition that a push represents.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PushTransition {
    /// From the previous roster version to this one.
    Roster(RosterVersion),
    /// From one block list to another.
    Blocks {
        /// The digest of the previous block list.
        from: u64,
        /// The digest of the new block list.
        to: u64,
    },
}

/// Which of the addressed sessions receive a stanza.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Audience {
    /// Every addressed session.
    All,
    /// Sessions that are interested in the roster and do not block the sender.
    Interested,
    /// Sessions that do not block the sender.
    NotBlocking,
    /// Sessions that sent directed presence to the sender. Used for IQs under `strict_iq`.
    Directed,
}

/// A request to another node.
#[derive(Debug, Clone)]
pub enum PeerRequest {
    /// Invalidate these cached accounts, and refresh their sessions.
    InvalidateAccounts {
        /// The accounts that changed.
        accounts: Vec<BareJid>,
    },
    /// Reload accounts whose invalidations or messages were lost, and send what their sessions have
    /// missed.
    ResyncAccounts {
        /// The accounts to reload. Empty means all.
        accounts: Vec<BareJid>,
    },
    /// Confirm that the invalidations of all account changes were sent.
    ConfirmInvalidations {
        /// The requesting node.
        to: NodeId,
    },
    /// Requests a lease (`cache_leases.rs`). The reply is `Done` if it continues the previous one.
    Lease {
        /// The node that is to hold the lease.
        to: NodeId,
    },
    /// Send the presence of one account's sessions to another account.
    ShowPresence {
        /// The account whose presence is sent.
        from: BareJid,
        /// The account that receives it.
        to: BareJid,
        /// `true` for the current presence, `false` for unavailable presence.
        available: bool,
    },
    /// Send the presence of the contacts' sessions to a viewer that has become available.
    ShowContacts {
        /// The viewer's session.
        viewer: SessionId,
        /// The viewer's full JID.
        jid: Jid,
        /// The contacts that have sessions on the receiving node.
        contacts: Vec<BareJid>,
    },
    /// Return the presence that answers a probe.
    Presences {
        /// The probed account or session.
        to: Jid,
        /// The sender of the probe.
        from: Jid,
        /// Whether the sender has a presence subscription.
        subscribed: bool,
    },
    /// Return the saved messages that the account's sessions have not acknowledged.
    Unacknowledged {
        /// The account to report on.
        account: BareJid,
    },
    /// Apply a block list change to the presence of the account's sessions.
    ChangeVisibility(VisibilityChange),
    /// Read the backlogs of all accounts again.
    RecheckBacklogs,
    /// Hand over a session for resumption on the requesting node. `TransferPart` messages precede
    /// the reply.
    TransferSession {
        /// The stream management ID that the client presented.
        sm_id: String,
        /// The authenticated account, to which the session must belong.
        account: BareJid,
        /// The client's count of handled stanzas. `None` in a handover.
        h: Option<u32>,
        /// The session's new ID on the requesting node.
        to: SessionId,
    },
    /// Check that a client is still waiting for a transfer.
    IsTransferWanted {
        /// The session's new number.
        session: SessionNumber,
    },
    /// Reply once the receiving node sends nothing more to a transferred session's old ID.
    WaitUntilMoved {
        /// The session's full JID.
        jid: Jid,
        /// The session's old ID.
        from: SessionId,
    },
    /// End the account's session that has hibernated longest.
    EndOldestHibernating {
        /// The account that is at its session limit.
        account: BareJid,
    },
    /// End a session, and reply when it has ended.
    EndSession {
        /// The session to end.
        session: SessionNumber,
        /// The cause.
        why: End,
        /// The operator's text for the client, if the session is kicked.
        reason: Option<String>,
    },
    /// Return the details of these sessions.
    DescribeSessions {
        /// The sessions, at most `DESCRIBE_BATCH_SIZE`.
        sessions: Vec<SessionNumber>,
    },
    /// Return whether the node accepts clients and is in contact with a leader.
    Readiness,
    /// A `NodeCommand` as JSON.
    Command(String),
    /// Reply once the receiving node sends nothing more to the sessions of a stopping node.
    Stopping {
        /// The stopping node.
        node: NodeId,
    },
    /// Continue the work that the modules of a stopping node have not finished.
    HandOver {
        /// The accounts that the work concerns.
        accounts: Vec<BareJid>,
    },
    /// Record that a node stops, and has forwarded every message that it saved.
    Stopped {
        /// The stopping node.
        node: NodeId,
        /// Its current boot.
        boot: Boot,
    },
}

/// The reply to a [`PeerRequest`].
#[derive(Debug)]
pub enum PeerReply {
    /// The request was carried out.
    Done,
    /// The ID under which the node writes to the database. Confirms its invalidations.
    Writer(meerkat_storage::WriterId),
    /// The lease is granted, but covers nothing that was read before.
    NewLease,
    /// The IDs of the unacknowledged messages.
    Unacknowledged(Vec<MessageId>),
    /// The presence stanzas that answer a probe.
    Stanzas(Vec<Stanza>),
    /// The snapshot of the session that is handed over.
    Transferred(Box<SessionSnapshot>),
    /// The session is not on this node. It may be on one of these. As the reply to `ShowContacts`, it
    /// lists no node, and means that a contact's session may have been transferred.
    MayBeAt(Vec<NodeId>),
    /// The details of those requested sessions that exist.
    Described(Vec<SessionDetails>),
    /// The node's readiness.
    Readiness(Readiness),
    /// The JSON result of a command.
    Command(String),
    /// The request could not be parsed or carried out.
    Failed,
}
