//! Messages from one node's router to another's.
//!
//! A stanza that is for sessions of several nodes goes to each of them once, in one peer message. Peer messages of one
//! node arrive in the order in which they were sent (`cluster::MessageSender`), so the stanzas that a session gets from
//! another node keep their order too.

mod answer;
mod codec;
mod commands;
mod directed_presence;
pub(crate) mod missed_pushes;
mod node_down;
mod node_return;
pub(crate) mod presence_checks;
mod readiness;
mod receive;
mod remote_iqs;
pub(crate) mod remote_presence;
mod request_codec;
mod requests;
mod resync_queue;
pub(crate) mod retry_queue;
mod send;
mod send_fence;
mod server_runtime;
mod session_details;
mod session_transfer;
mod snapshot_codec;
mod state;
mod table_events;
#[cfg(test)]
mod tests;
mod transfer_presence;
mod undelivered;

use std::sync::Arc;
use std::time::Duration;

use cluster::{NodeId, SessionId};
use meerkat_base::time::Millis;
use meerkat_storage::{AccountNumber, MessageId, RosterVersion};
use xmpp_core::{BareJid, Jid, Payload, Stanza};

use crate::block_visibility::VisibilityChange;
use crate::federation::{RouteEvent, Signal};
use crate::session::transfer::SessionSnapshot;
use crate::session::{Delivery, End};
pub use commands::{CommandHandler, NodeCommand};
pub(crate) use missed_pushes::MissedPushes;
pub use readiness::{Drain, DrainState, Readiness};
pub use receive::PeerReceiver;
pub(crate) use requests::PeerInvalidation;
pub use send::{RemoteSessions, SessionLocation};
pub use server_runtime::on_server_runtime;
pub use session_details::{Described, Ended, RemoteDetails, SLICE, SessionDetails};
pub use session_transfer::ReceivedSession;
pub use state::PeerState;

/// How long another node may take to do what its answer stands for.
pub const ANSWERED: Duration = Duration::from_secs(5);

/// The number of a session on the node that a peer message goes to.
pub type Number = u64;

#[derive(Debug)]
pub enum PeerMessage {
    Message(Box<RemoteDelivery>),
    /// A stanza for these sessions, as it is.
    Stanza {
        stanza: Stanza,
        time: Millis,
        to: Vec<Number>,
        audience: Audience,
    },
    /// Presence for these sessions, addressed to each one's bare address. Who blocks its sender is not
    /// shown it.
    Presence {
        stanza: Stanza,
        time: Millis,
        to: Vec<Number>,
        /// Nobody sees the session any more. Not so where only some of those who do are to see it go.
        is_end: bool,
    },
    /// A change of one of the account's lists, for those of its sessions that are interested.
    Push {
        owner: BareJid,
        step: Step,
        payload: Payload,
    },
    /// The session is to be given what waits.
    SendBacklog {
        session: Number,
    },
    /// An entity to which the session directed presence has gone.
    ForgetDirected {
        session: Number,
        to: Jid,
    },
    /// Stanzas of a session that moves to this one.
    TransferPart {
        session: Number,
        part: Vec<Arc<Delivery>>,
    },
    /// A stanza for a session that has moved, for the one that it is now.
    Forwarded {
        session: Number,
        delivery: Arc<Delivery>,
    },
    /// Nothing more is passed on to it.
    ForwardingDone {
        session: Number,
    },
    /// A stanza for the route of this address. This one and the next four are of version 3.
    Routed {
        address: Jid,
        delivery: Arc<Delivery>,
    },
    RouteSignal {
        address: Jid,
        signal: Signal,
    },
    RouteEvent {
        address: Jid,
        event: RouteEvent,
    },
    /// The answer to an IQ that the node itself has sent.
    IqAnswer {
        stanza: Stanza,
    },
    /// Between a room and its replicas. The router does not look into it.
    Rooms(bytes::Bytes),
    /// The same for PubSub.
    Pubsub(bytes::Bytes),
    /// A question, which is answered by `Reply` with the same number.
    Request {
        number: u64,
        request: PeerRequest,
    },
    Reply {
        number: u64,
        reply: PeerReply,
    },
}

impl PeerMessage {
    /// The accounts of whose change it tells; where none is named, all.
    fn change(&self) -> Option<Vec<BareJid>> {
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

/// A message behind its save, for all the sessions of its sender's and its recipient's account on a node:
/// those that are to get it, and those whom the modules give copies.
#[derive(Debug)]
pub struct RemoteDelivery {
    /// As it was sent, without the stanza-ids of the archives.
    pub sent: Stanza,
    pub time: Millis,
    /// None: to its recipient it never came.
    pub recipient: Option<BareJid>,
    pub saved: Option<MessageId>,
    /// Its recipient is shown the id that it has in this account's archive.
    pub shows_id_of: Option<AccountNumber>,
    pub in_senders_archive: Option<(AccountNumber, MessageId)>,
    pub sender: Option<(SessionId, Jid)>,
    /// Everybody who is given the original, on whatever node.
    pub given: Vec<SessionId>,
}

/// From where to where a push leads.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Step {
    /// To this version of the roster, from the one before it.
    Roster(RosterVersion),
    /// Between block lists with these digests.
    Blocks { from: u64, to: u64 },
}

/// Which of the addressed sessions get a stanza.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Audience {
    All,
    /// Those that are interested in the roster, and do not block its sender.
    Interested,
    /// Those that do not block its sender.
    NotBlocking,
    /// Those that directed presence to its sender: an IQ under the strict switch.
    Directed,
}

#[derive(Debug, Clone)]
pub enum PeerRequest {
    /// The caches of these accounts are old, and their sessions are to have the accounts as they are now.
    InvalidateAccounts { accounts: Vec<BareJid> },
    /// News of these accounts did not come; where none is named, of anybody.
    ResyncAccounts { accounts: Vec<BareJid> },
    /// Show what the sessions of `from` say of themselves, or that they are gone, to those of `to`.
    ShowPresence {
        from: BareJid,
        to: BareJid,
        available: bool,
    },
    /// Show the viewer, who has become available, the presence of the contacts' sessions.
    ShowContacts {
        viewer: SessionId,
        jid: Jid,
        contacts: Vec<BareJid>,
    },
    /// The presence of the account's sessions, or of one, as a prober sees it.
    Presences {
        to: Jid,
        from: Jid,
        subscribed: bool,
    },
    /// Which saved messages do the account's sessions hold?
    Unacknowledged { account: BareJid },
    /// The account's block list has changed.
    ChangeVisibility(VisibilityChange),
    /// All backlogs are to be looked for once more.
    RecheckBacklogs,
    /// Hand over the session with this stream-management id, if there is one of the account, to go on as `to`
    /// on the asker's node. `TransferPart` messages come before the answer.
    TransferSession {
        sm_id: String,
        account: BareJid,
        h: u32,
        to: SessionId,
    },
    /// Does the session that is to be handed over, to go on as this one, still have somebody who waits for it?
    IsTransferWanted { session: Number },
    /// Answered once nothing more is sent from there to what was `from`.
    WaitUntilMoved { jid: Jid, from: SessionId },
    /// End the session of the account that has hibernated longest.
    EndOldestHibernating { account: BareJid },
    /// End the session; answered once that is done.
    EndSession {
        session: Number,
        why: End,
        reason: Option<String>,
    },
    /// The details of these sessions.
    DescribeSessions { sessions: Vec<Number> },
    /// Does it take clients, and hear a leader?
    Readiness,
    /// A `NodeCommand`, for the node's `CommandHandler`; of version 3.
    Command(String),
}

#[derive(Debug)]
pub enum PeerReply {
    Done,
    Unacknowledged(Vec<MessageId>),
    Stanzas(Vec<Stanza>),
    Transferred(Box<SessionSnapshot>),
    /// The session is not there. These may have it, or nobody.
    MayBeAt(Vec<NodeId>),
    /// Those of the sessions that are there.
    Described(Vec<SessionDetails>),
    Readiness(Readiness),
    Command(String),
    /// The question could not be read, or not be answered.
    Failed,
}
