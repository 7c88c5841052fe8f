//! The hooks of the MUC services, and a room's messages as other modules see them.

use std::collections::BTreeSet;
use std::sync::Arc;

use cluster::{NodeId, SessionId};
use meerkat_base::future::{Fut, MaybeReady};
use xmpp_core::{BareJid, Jid, Stanza, StanzaError};

use super::RoutedStanza;
use crate::session::{Delivery, Session};
use crate::{Handled, Router};

/// The MUC services.
pub trait OnRooms: Send + Sync {
    /// Handles a stanza to any JID of a MUC service.
    fn on_stanza<'a>(&'a self, routed: RoutedStanza, router: &'a Arc<Router>) -> Fut<'a, Handled>;
    /// Ends the wait of the markers that the session has sent to a room.
    fn hurry(&self, room: &BareJid, session: &Session, router: &Arc<Router>);
    /// Handles a message from another node. Runs on the link's task, and must not block.
    fn on_peer_message(&self, from: NodeId, message: &[u8], router: &Arc<Router>);
    /// Returns whether a session of this node or of another server has this occupant JID.
    fn is_occupant(&self, session: &Jid, address: &Jid, router: &Router) -> bool;
    /// See [`Router::check_room_reader`].
    fn check_reader<'a>(
        &'a self,
        room: &'a BareJid,
        reader: &'a BareJid,
        router: &'a Router,
    ) -> MaybeReady<'a, Result<(), StanzaError>>;
}

impl Router {
    /// Asks the message filter whether a user may get a room's content without a request to the room,
    /// as in the inbox or a notification. The error is temporary if the filter has not decided.
    pub fn check_room_reader<'a>(
        &'a self,
        room: &'a BareJid,
        reader: &'a BareJid,
    ) -> MaybeReady<'a, Result<(), StanzaError>> {
        match &self.modules().rooms {
            Some(rooms) => rooms.check_reader(room, reader, self),
            None => MaybeReady::Now(Ok(())),
        }
    }
}

/// Learns of the changes to a room that end someone's access.
pub trait OnRoomChange: Send + Sync {
    /// Called in the room's task, after the room was deleted from the store.
    fn on_room_destroyed(&self, room: &BareJid, router: &Router);
    /// Called in the room's task, after the store has lost the membership of these users.
    fn on_members_removed(&self, room: &BareJid, users: &[&BareJid], router: &Arc<Router>);
}

/// Consecutive messages of a room, which all its sessions share.
pub struct RoomBatch<'a> {
    /// The room's JID.
    pub room: &'a BareJid,
    /// The messages, in room order.
    pub deliveries: &'a [Arc<Delivery>],
    /// The real JID of each message's sender.
    pub senders: &'a [&'a Jid],
    /// Whether all occupants may see real JIDs. Otherwise only moderators may.
    pub is_non_anonymous: bool,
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
    /// The users whose notifications must not depend on a sender's real JID.
    pub without_real_jids: BTreeSet<BareJid>,
}

/// A session in a room.
pub struct RoomReader<'a> {
    /// The occupant's session on this node.
    pub session: &'a Arc<Session>,
    /// The occupant JID, `room@service/nick`.
    pub address: &'a Jid,
    /// The occupant ID (XEP-0421).
    pub occupant_id: &'a str,
    /// Whether the occupant is a moderator.
    pub is_moderator: bool,
}
