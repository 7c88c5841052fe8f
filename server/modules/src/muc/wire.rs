//! What a room and its replicas say to each other. Between nodes it is written by postcard, which knows fields and variants
//! by their places: any change here, or in a type that is named here, needs a new wire version (`cluster/src/wire.rs`).

use std::sync::Arc;

use meerkat_base::time::Millis;
use meerkat_router::Router;
use meerkat_storage::{AccountNumber, Fence, MessageId};
use serde::{Deserialize, Serialize};
use xmpp_core::{Element, Jid, Kind, Stanza, StanzaError, Type};

use super::link::{Slice, Token, Weighed};
use super::log::{Mark, Message, RequestId};
use super::occupant::{Note, Occupant, Seat};

#[derive(Serialize, Deserialize)]
pub enum PeerMessage {
    ToOwner(ToOwner),
    ToReplica(ToReplica),
}

#[derive(Serialize, Deserialize)]
pub enum ToOwner {
    /// The first slice of a token attaches the replica.
    Slice(Slice<Item>),
    /// The node has no replica: the answer to a call, or to a slice of this token.
    Absent(Option<Token>),
}

#[derive(Serialize, Deserialize)]
pub enum ToReplica {
    /// The room asks the node's replica to attach. With `is_needed` a node without one makes one.
    Call {
        is_needed: bool,
    },
    Slice(Slice<Entry>),
    /// No room here knows the token.
    Detached(Token),
}

/// From a replica: its report, and then requests.
#[derive(Serialize, Deserialize)]
pub enum Item {
    Seated(Seat, #[serde(with = "shared")] Arc<Occupant>),
    /// A recent message of a room without an archive.
    Message(#[serde(with = "shared")] Arc<Message>),
    /// The end of the report: how far the replica has come, and the mark before its first recent message.
    Reported(Option<Position>, Mark),
    Request(Box<Request>),
    Ping,
    /// It has no use for the room any more.
    Idle,
}

/// From the room: a snapshot that ends with `Synced`, and then all that happens, in one order for all replicas.
#[derive(Clone, Serialize, Deserialize)]
pub enum Entry {
    State(#[serde(with = "shared")] Arc<RoomState>),
    Present {
        #[serde(with = "shared")]
        occupant: Arc<Occupant>,
        note: Option<Box<Note>>,
        joiner: Option<Box<Joiner>>,
    },
    /// The sessions that it names are out, unless the note has their new nick.
    Left {
        #[serde(with = "shared")]
        occupant: Arc<Occupant>,
        note: Box<Note>,
    },
    Message(#[serde(with = "shared")] Arc<Message>),
    /// A tombstone for the message of the same mark.
    Retracted(#[serde(with = "shared")] Arc<Message>),
    /// A stanza that nobody has to catch up on.
    Notice(Audience, Box<Stanza>),
    Direct(Box<Direct>),
    /// `floor` is the mark before the snapshot's first message. Followers that the replica is yet to make begin at `start`.
    Synced {
        floor: Mark,
        start: Option<Box<Position>>,
    },
    /// Of the replica's oldest request.
    Decided(Box<Outcome>),
    Pong,
    Detached,
}

#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Audience {
    All,
    /// Those who may read the lists of affiliations.
    ListReaders,
}

/// A stanza for some sessions; a bare address stands for all of a member of MUC Light.
#[derive(Clone, Serialize, Deserialize)]
pub struct Direct {
    pub to: Vec<Jid>,
    pub stanza: Stanza,
    /// Its id with the recipient's account.
    pub saved: Option<MessageId>,
    /// Of a private message, whose request may be decided twice.
    pub request: Option<RequestId>,
}

/// A session that begins to follow, and what it gets around the occupants' presence.
#[derive(Clone, Serialize, Deserialize)]
pub struct Joiner {
    pub seat: Seat,
    pub before: Vec<Stanza>,
    pub own: Note,
    pub history: Vec<Stanza>,
}

/// As much of a room's record as its replicas need.
#[derive(Serialize, Deserialize)]
pub struct RoomState {
    pub fence: Fence,
    pub is_non_anonymous: bool,
    pub is_archived: bool,
    pub history: u32,
    /// Counts changes of the configuration.
    pub configured: u64,
    /// As a joiner gets it.
    pub subject: Stanza,
}

/// All that a follower has been given, in terms that hold on every node and under every owner node.
#[derive(Clone, Serialize, Deserialize)]
pub struct Position {
    pub mark: Mark,
    /// The addresses of the visible occupants in their order, each with a hash of its presence.
    #[serde(with = "shared")]
    pub occupants: Arc<Vec<(Jid, u64)>>,
    #[serde(with = "shared")]
    pub state: Arc<RoomState>,
}

#[derive(Clone, Serialize, Deserialize)]
pub struct Request {
    pub id: RequestId,
    pub from: Seat,
    pub time: Millis,
    /// It was sent before, by its replica or by its client, and may have been carried out.
    pub is_repeated: bool,
    pub action: Action,
}

#[derive(Clone, Serialize, Deserialize)]
pub enum Action {
    Stanza(Stanza),
    /// The operator's, with the rights of an owner. A presence is the server's own: it carries the requester's new avatar
    /// hash, and is addressed to the room's bare JID, so that earlier releases ignore it. So is a message with a direct
    /// invitation (XEP-0249), which the requester has sent to another user.
    Command(Stanza),
    /// The operator makes the room, with the requester as its owner.
    Create,
    /// The session has come to this node from another.
    Resume,
    /// The session cannot be served any more.
    Drop,
    /// The requester's account is being removed.
    Forget,
    /// Nothing: a room that is awake removes itself when its time is over.
    Wake,
    /// The last node stops.
    Shutdown,
}

pub type Outcome = Result<Reply, StanzaError>;

#[derive(Clone, Serialize, Deserialize)]
pub enum Reply {
    Done,
    Element(Element),
    /// Presence of a session that is not in the room, and is to be told so (XEP-0045 section 7.2.18).
    NotIn,
    /// The requester may read the archive, which its own node does for it.
    Archive {
        room: AccountNumber,
        sees_real_jids: bool,
    },
    /// The IQ is to be passed on with these addresses.
    Relay {
        from: Jid,
        to: Jid,
    },
    Resumed(#[serde(with = "shared")] Arc<Occupant>),
}

impl Request {
    pub fn new(from: Seat, action: Action, router: &Router) -> Request {
        let id = router.cluster.next_session();
        Request {
            id: (id.node.0, id.number),
            from,
            time: router.now(),
            is_repeated: false,
            action,
        }
    }

    /// Whether a temporary error could make its sender do the same twice (delivery: unanswered-commit). Presence and
    /// queries are idempotent.
    pub fn may_have_taken_effect(&self) -> bool {
        let (Action::Stanza(stanza) | Action::Command(stanza)) = &self.action else {
            return false;
        };
        self.is_repeated && (stanza.kind == Kind::Message || stanza.type_ == Type::Set)
    }
}

impl RoomState {
    /// The status codes for a change from that state to this (XEP-0045 section 10.2.1). Replicas do not know the room's
    /// `enablelogging`, so the caller passes its old and its new value.
    pub fn codes_since(&self, before: &RoomState, [was_logged, is_logged]: [bool; 2]) -> Vec<u16> {
        let changes = [
            (self.configured != before.configured, 104),
            (is_logged != was_logged, if is_logged { 170 } else { 171 }),
            (
                self.is_non_anonymous != before.is_non_anonymous,
                if self.is_non_anonymous { 172 } else { 173 },
            ),
        ];
        changes
            .into_iter()
            .filter_map(|(has_changed, code)| has_changed.then_some(code))
            .collect()
    }
}

/// About the bytes of anything besides the payloads in it.
const HEADER_BYTES: usize = 200;

impl Weighed for Stanza {
    fn bytes(&self) -> usize {
        HEADER_BYTES
            + self.id.as_deref().map_or(0, str::len)
            + self.lang.as_deref().map_or(0, str::len)
            + self.payload.len_bytes()
    }
}

impl Weighed for Occupant {
    fn bytes(&self) -> usize {
        self.sessions
            .iter()
            .map(|(_, presence)| presence.bytes())
            .sum()
    }
}

impl Weighed for Request {
    fn bytes(&self) -> usize {
        match &self.action {
            Action::Stanza(stanza) | Action::Command(stanza) => stanza.bytes(),
            _ => HEADER_BYTES,
        }
    }
}

impl Weighed for Item {
    fn bytes(&self) -> usize {
        match self {
            Item::Seated(_, occupant) => occupant.bytes(),
            Item::Message(message) => message.stanza.bytes(),
            Item::Request(request) => request.bytes(),
            Item::Reported(..) | Item::Ping | Item::Idle => HEADER_BYTES,
        }
    }
}

impl Weighed for Entry {
    fn bytes(&self) -> usize {
        match self {
            Entry::Present {
                occupant,
                joiner: Some(joiner),
                ..
            } => {
                occupant.bytes()
                    + joiner
                        .before
                        .iter()
                        .chain(&joiner.history)
                        .map(Stanza::bytes)
                        .sum::<usize>()
            }
            Entry::Present { occupant, .. } | Entry::Left { occupant, .. } => occupant.bytes(),
            Entry::Message(message) | Entry::Retracted(message) => message.stanza.bytes(),
            Entry::Notice(_, stanza) => stanza.bytes(),
            Entry::Direct(direct) => {
                direct.stanza.bytes() + direct.to.iter().map(|to| to.as_str().len()).sum::<usize>()
            }
            Entry::Decided(outcome) => match &**outcome {
                Ok(Reply::Element(element)) => element.to_xml().len(),
                _ => HEADER_BYTES,
            },
            Entry::State(state) => state.subject.bytes(),
            Entry::Synced { .. } | Entry::Pong | Entry::Detached => HEADER_BYTES,
        }
    }
}

/// An `Arc` as its content: within a node a room and its replica share it.
pub mod shared {
    use std::sync::Arc;

    use serde::{Deserialize, Deserializer, Serialize, Serializer};

    pub fn serialize<T: Serialize, S: Serializer>(
        value: &Arc<T>,
        serializer: S,
    ) -> Result<S::Ok, S::Error> {
        T::serialize(value, serializer)
    }

    pub fn deserialize<'de, T: Deserialize<'de>, D: Deserializer<'de>>(
        deserializer: D,
    ) -> Result<Arc<T>, D::Error> {
        T::deserialize(deserializer).map(Arc::new)
    }
}
