//! Tracks local users in rooms of other servers and components. The server resends a user's
//! presence to those rooms when the avatar changes, because clients that rely on XEP-0398 do not.

use std::sync::{Arc, Weak};

use ahash::HashMap;
use cluster::SessionId;
use meerkat_router::Router;
use meerkat_router::account_cache::privacy::Traffic;
use meerkat_router::session::Session;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Stanza, Type, ns};

use super::inbound::PRESENCE_BYTES;
use super::link::EstimateSize;
use super::occupant::{avatar_hash, has_status, replace_avatar, without_forged};

/// The status code that marks self-presence (XEP-0045 section 7.2.2).
const SELF_PRESENCE: u16 = 110;

pub struct RemoteRooms {
    router: Weak<Router>,
    joined: Mutex<HashMap<SessionId, HashMap<BareJid, Membership>>>,
}

#[derive(Clone, Serialize, Deserialize)]
pub struct Membership {
    /// The session's presence as the room last reflected it, addressed to the occupant JID.
    presence: Stanza,
    /// Whether the empty `<photo/>` was set by the server, and therefore is not an opt-out by the
    /// client.
    was_cleared: bool,
}

impl RemoteRooms {
    pub fn new(router: &Arc<Router>) -> RemoteRooms {
        RemoteRooms {
            router: Arc::downgrade(router),
            joined: Mutex::default(),
        }
    }

    /// Records a join or leave. Only the room's self-presence proves a join: presence resent to a
    /// room that refused the user could count as a new join.
    pub fn record(&self, session: &Session, presence: &Stanza, most_rooms: usize) {
        let Some(address) = presence
            .from
            .as_ref()
            .filter(|_| has_status(presence, SELF_PRESENCE))
        else {
            return;
        };
        let room = address.bare();
        // The room may assign a different nick from the one to which the presence was directed.
        let was_requested = || {
            session.has_directed(address)
                || session
                    .directed()
                    .iter()
                    .any(|to| to.bare_str() == room.as_str())
        };
        let is_joined =
            presence.type_ == Type::None && presence.bytes() <= PRESENCE_BYTES && was_requested();
        let mut all = self.joined.lock();
        let rooms = all.entry(session.id).or_default();
        let before = rooms.remove(&room);
        if is_joined && rooms.len() < most_rooms && session.ended().is_none() {
            let mut presence = without_forged(presence)
                .with_from(session.jid.clone())
                .with_to(address.clone());
            presence.payload.retain(|child| child.ns != ns::DELAY);
            let was_cleared = before.is_some_and(|before| before.was_cleared)
                && avatar_hash(&presence).as_deref() == Some("");
            rooms.insert(
                room,
                Membership {
                    presence,
                    was_cleared,
                },
            );
        }
        if rooms.is_empty() {
            all.remove(&session.id);
        }
    }

    pub fn change_avatar(&self, session: &Session, hash: &str) {
        let (Some(router), Some(account)) = (self.router.upgrade(), session.info.load_full())
        else {
            return;
        };
        // The session may have left a room that has not confirmed it yet.
        let directed = session.directed();
        let mut updates = Vec::new();
        for (room, membership) in self
            .joined
            .lock()
            .get_mut(&session.id)
            .into_iter()
            .flatten()
        {
            if directed.iter().any(|to| to.bare_str() == room.as_str())
                && !account.denies(session.jid.resource(), Traffic::PresenceOut, &room.jid())
                && replace_avatar(&mut membership.presence, hash, membership.was_cleared)
            {
                membership.was_cleared = hash.is_empty();
                updates.push(membership.presence.clone());
            }
        }
        updates
            .into_iter()
            .for_each(|presence| router.federation().notify(presence));
    }

    /// Returns the rooms of a session that is transferred to another node.
    pub fn memberships(&self, session: &Session) -> Vec<(BareJid, Membership)> {
        let rooms = self.joined.lock().get(&session.id).cloned();
        rooms.into_iter().flatten().collect()
    }

    /// Records the rooms of a session that has come from another node.
    pub fn restore(&self, session: &Session, rooms: Vec<(BareJid, Membership)>) {
        if !rooms.is_empty() {
            let mut all = self.joined.lock();
            all.entry(session.id).or_default().extend(rooms);
        }
    }

    pub fn forget(&self, session: &Session) {
        self.joined.lock().remove(&session.id);
    }
}
