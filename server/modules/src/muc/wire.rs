//! The protocol between a room and its replicas. Between nodes it is encoded with postcard, which
//! identifies fields and variants by position. Any change here, or in a type used here, requires a
//! new wire version (`cluster/src/wire.rs`).

use std::collections::BTreeSet;
use std::sync::Arc;

use meerkat_base::time::Millis;
use meerkat_router::Router;
use meerkat_services::archive::ArchiveVersion;
use meerkat_storage::idempotency::NewKey;
use meerkat_storage::{AccountNumber, Fence, MessageId};
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Element, Jid, Kind, Stanza, StanzaError, Type};

use super::link::{EstimateSize, Slice, Token};
use super::log::{Mark, Message, RequestId};
use super::occupant::{Occupant, OccupantSession, PresenceDetails};

#[derive(Serialize, Deserialize)]
pub enum RoomPeerMessage {
    ToOwner(ToOwner),
    ToReplica(ToReplica),
}

#[derive(Serialize, Deserialize)]
pub enum ToOwner {
    /// The first slice with a new token attaches the replica.
    Slice(Slice<Item>),
    /// The node has no replica. Sent in reply to a call, or to a slice with this token.
    NoReplica(Option<Token>),
}

#[derive(Serialize, Deserialize)]
pub enum ToReplica {
    /// The room requests the node's replica to attach. With `is_needed`, a node without a replica
    /// creates one.
    AttachRequest {
        is_needed: bool,
    },
    Slice(Slice<Entry>),
    /// No room on the sending node has an attachment with this token.
    Detached(Token),
}

/// An item from a replica to the room: first the report, then requests.
#[derive(Serialize, Deserialize)]
pub enum Item {
    Joined(OccupantSession, #[serde(with = "shared")] Arc<Occupant>),
    /// A recent message of a room without an archive.
    Message(#[serde(with = "shared")] Arc<Message>),
    /// The end of the report: the replica's position, and the mark before its first recent message.
    Reported(Option<Position>, Mark),
    Request(Box<Request>),
    Ping,
    /// The replica no longer needs the room.
    Idle,
    /// A request with its [`Request::key`].
    KeyedRequest(Box<Request>, Box<NewKey>),
}

/// An entry from the room to a replica: first a snapshot that ends with `Synced`, then every event,
/// in the same order for all replicas.
#[derive(Clone, Serialize, Deserialize)]
pub enum Entry {
    State(#[serde(with = "shared")] Arc<RoomState>),
    Present {
        #[serde(with = "shared")]
        occupant: Arc<Occupant>,
        note: Option<Box<PresenceDetails>>,
        joiner: Option<Box<Joiner>>,
    },
    /// The listed sessions have left the room, unless the note contains their new nick.
    Left {
        #[serde(with = "shared")]
        occupant: Arc<Occupant>,
        note: Box<PresenceDetails>,
    },
    Message(#[serde(with = "shared")] Arc<Message>),
    /// A tombstone that replaces the message with the same mark.
    Retracted(#[serde(with = "shared")] Arc<Message>),
    /// A stanza that is not replayed to followers that catch up.
    Notice(Audience, Box<Stanza>),
    Direct(Box<Direct>),
    /// The end of the snapshot. `floor` is the mark before its first message. Followers that the
    /// replica has yet to create begin at `start`.
    Synced {
        floor: Mark,
        start: Option<Box<Position>>,
    },
    /// The outcome of the replica's oldest pending request.
    Decided(Box<Outcome>),
    Pong,
    Detached,
    /// Part of a MUC Light snapshot: the newest messages, which were published before the node was
    /// known to need them. Each is given as its age and the position before it, oldest first.
    Unconfirmed(Vec<(Millis, Mark)>),
}

#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Audience {
    All,
    /// The occupants that may read the affiliation lists.
    ListReaders,
}

/// A stanza for specific sessions. A bare JID stands for all sessions of a MUC Light member.
#[derive(Clone, Serialize, Deserialize)]
pub struct Direct {
    pub to: Vec<Jid>,
    pub stanza: Stanza,
    /// The message's ID in the recipient's account.
    pub saved: Option<MessageId>,
    /// Set for a private message, whose request may be processed twice.
    pub request: Option<RequestId>,
}

/// A joining session, and the stanzas that it receives before and after the occupants' presence.
#[derive(Clone, Serialize, Deserialize)]
pub struct Joiner {
    pub occupant_session: OccupantSession,
    pub before: Vec<Stanza>,
    pub own: PresenceDetails,
    pub history: Vec<Stanza>,
}

/// The part of a room's record that replicas need.
#[derive(Serialize, Deserialize)]
pub struct RoomState {
    pub fence: Fence,
    pub is_non_anonymous: bool,
    pub is_archived: bool,
    pub history: u32,
    /// Incremented on each configuration change.
    pub config_version: u64,
    /// The subject message that a joining session receives.
    pub subject: Stanza,
}

/// A summary of everything delivered to a follower. It is valid on every node and across changes of
/// the owner node.
#[derive(Clone, Serialize, Deserialize)]
pub struct Position {
    pub mark: Mark,
    /// The sorted JIDs of the visible occupants, each with a hash of its presence.
    #[serde(with = "shared")]
    pub occupants: Arc<Vec<(Jid, u64)>>,
    #[serde(with = "shared")]
    pub state: Arc<RoomState>,
}

#[derive(Clone, Serialize, Deserialize)]
pub struct Request {
    pub id: RequestId,
    pub from: OccupantSession,
    pub time: Millis,
    /// Whether the request was sent before, by its replica or its client, and may have been
    /// executed.
    pub is_retry: bool,
    pub action: Action,
    /// The idempotency key of an ordinary groupchat message from an API (delivery: api-retry).
    #[serde(skip)]
    pub key: Option<Box<NewKey>>,
}

#[derive(Clone, Serialize, Deserialize)]
pub enum Action {
    Stanza(Stanza),
    /// A stanza from the operator, with owner privileges.
    ///
    /// Two kinds come from the server itself. A presence carries the requester's new avatar hash,
    /// and is addressed to the room's bare JID. A message with a direct invitation (XEP-0249)
    /// reports that the requester has invited another user.
    Command(Stanza),
    /// The operator creates the room, with the requester as its owner.
    Create,
    /// The session was resumed on the requesting node after a transfer.
    Resume,
    /// The session can no longer be served.
    Drop,
    /// The requester's account is being removed.
    RemoveAccount,
    /// Only loads the room. A loaded room deletes itself if it has expired.
    Load,
    /// The last node is shutting down.
    Shutdown,
    /// A stanza that the room executes only if it has none of these effects.
    Unapproved(Box<(Stanza, Effects)>),
}

/// The effects of a stanza that need the filter's approval (`approval.rs`).
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Effects {
    pub creates: bool,
    /// A session that is not in the room joins it, or gets its content in another way.
    pub enters: bool,
    /// The users who are invited or become members.
    pub invites: BTreeSet<BareJid>,
}

pub type Outcome = Result<Reply, StanzaError>;

#[derive(Clone, Serialize, Deserialize)]
pub enum Reply {
    Done,
    Element(Element),
    /// The presence came from a session that is not in the room, which must be notified of that
    /// (XEP-0045 section 7.2.18).
    NotJoined,
    /// Never sent. It keeps the numbers of the later variants.
    Unused,
    /// The IQ must be relayed with these JIDs.
    Relay {
        from: Jid,
        to: Jid,
    },
    Resumed(#[serde(with = "shared")] Arc<Occupant>),
    /// The reply to [`Action::Unapproved`] if its stanza would have these effects.
    NeedsApproval(Effects),
    /// The requester may read the archive. Its own node runs the query, and may use a cached page
    /// of this version.
    VersionedArchive {
        room: AccountNumber,
        sees_real_jids: bool,
        version: ArchiveVersion,
    },
}

impl Effects {
    pub fn is_empty(&self) -> bool {
        !self.creates && !self.enters && self.invites.is_empty()
    }
}

impl Request {
    pub fn new(from: OccupantSession, action: Action, router: &Router) -> Request {
        let id = router.cluster().next_session();
        Request {
            id: (id.node.0, id.number),
            from,
            time: router.now(),
            is_retry: false,
            action,
            key: None,
        }
    }

    /// Returns the item that carries the request to its room.
    pub fn to_item(&self) -> Item {
        let mut request = Box::new(self.clone());
        match request.key.take() {
            None => Item::Request(request),
            Some(key) => Item::KeyedRequest(request, key),
        }
    }

    /// Returns whether a temporary error could cause the sender to repeat an action that was
    /// already executed (delivery: unanswered-commit). Presence and queries are idempotent.
    pub fn may_have_taken_effect(&self) -> bool {
        let stanza = match &self.action {
            Action::Stanza(stanza) | Action::Command(stanza) => stanza,
            Action::Unapproved(unapproved) => &unapproved.0,
            _ => return false,
        };
        self.is_retry && (stanza.kind == Kind::Message || stanza.type_ == Type::Set)
    }
}

impl RoomState {
    /// Returns the status codes for a change from `before` to this state (XEP-0045 section 10.2.1).
    /// Replicas do not have the room's `enablelogging` setting, so the caller passes its old and
    /// new value.
    pub fn codes_since(&self, before: &RoomState, [was_logged, is_logged]: [bool; 2]) -> Vec<u16> {
        let changes = [
            (self.config_version != before.config_version, 104),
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

/// Approximate size of a stanza or entry without its payloads.
const HEADER_BYTES: usize = 200;

impl EstimateSize for Stanza {
    fn bytes(&self) -> usize {
        HEADER_BYTES
            + self.id.as_deref().map_or(0, str::len)
            + self.lang.as_deref().map_or(0, str::len)
            + self.payload.len_bytes()
    }
}

impl EstimateSize for Occupant {
    fn bytes(&self) -> usize {
        self.sessions
            .iter()
            .map(|(_, presence)| presence.bytes())
            .sum()
    }
}

impl EstimateSize for Request {
    fn bytes(&self) -> usize {
        match &self.action {
            Action::Stanza(stanza) | Action::Command(stanza) => stanza.bytes(),
            Action::Unapproved(unapproved) => unapproved.0.bytes() + unapproved.1.bytes(),
            _ => HEADER_BYTES,
        }
    }
}

impl EstimateSize for Effects {
    fn bytes(&self) -> usize {
        self.invites.iter().map(|jid| jid.as_str().len()).sum()
    }
}

impl EstimateSize for Item {
    fn bytes(&self) -> usize {
        match self {
            Item::Joined(_, occupant) => occupant.bytes(),
            Item::Message(message) => message.stanza.bytes(),
            Item::Request(request) | Item::KeyedRequest(request, _) => request.bytes(),
            Item::Reported(..) | Item::Ping | Item::Idle => HEADER_BYTES,
        }
    }
}

impl EstimateSize for Entry {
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
                Ok(Reply::NeedsApproval(effects)) => HEADER_BYTES + effects.bytes(),
                _ => HEADER_BYTES,
            },
            Entry::State(state) => state.subject.bytes(),
            Entry::Unconfirmed(positions) => HEADER_BYTES + size_of_val(positions.as_slice()),
            Entry::Synced { .. } | Entry::Pong | Entry::Detached => HEADER_BYTES,
        }
    }
}

/// Serializes an `Arc` as its content. On the same node, a room and its replica share the
/// allocation.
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
