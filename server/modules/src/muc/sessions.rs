//! Session lifecycle hooks, which are forwarded to the rooms that the session follows.

use std::sync::Arc;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use cluster::SessionId;
use meerkat_router::Router;
use meerkat_router::hooks::{MaybeReady, OnAvatar, OnRemote, OnSession};
use meerkat_router::session::Session;
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Stanza};

use super::Rooms;
use super::log::Mark;
use super::occupant::OccupantSession;
use super::remote_rooms::Membership;
use super::replica::{Event, Replica, TransferredFollower};

/// Maximum size of the room state in a session transfer. The session is removed from the rooms that
/// do not fit.
const MAX_TRANSFER_BYTES: usize = 2 << 20;

/// The hash is an item ID that the client chose, and must not inflate presence beyond its limit.
const AVATAR_HASH_BYTES: usize = 128;

/// A session's rooms in a transfer, which are encoded with postcard.
#[derive(Serialize, Deserialize)]
struct TransferredRooms {
    followers: Vec<TransferredFollower>,
    /// `TransferredFollower::notified` of each follower.
    notified: Vec<Option<Mark>>,
    remote_rooms: Vec<(BareJid, Membership)>,
}

impl OnAvatar for Rooms {
    fn on_avatar_change(&self, session: &Session, hash: Option<&str>) {
        let hash = hash
            .filter(|hash| hash.len() <= AVATAR_HASH_BYTES)
            .unwrap_or_default();
        self.each_replica(session, |replica| replica.change_avatar(session, hash));
        self.remote.change_avatar(session, hash);
    }
}

impl OnRemote for Rooms {
    fn on_presence(&self, session: &Session, presence: &Stanza, _: &Arc<Router>) {
        self.remote.record(
            session,
            presence,
            self.config.load().modules.muc.rooms_per_session as usize,
        );
    }
}

impl OnSession for Rooms {
    fn on_unavailable(&self, session: &Session, presence: &Stanza) {
        self.each_replica(session, |replica| replica.leave(session, presence));
    }

    fn on_resume(&self, session: &Arc<Session>, _: &Arc<Router>) {
        self.each_replica(session, Replica::schedule_catch_up);
    }

    fn on_transfer_out(&self, session: &Session) -> Option<String> {
        // Otherwise this node could still add a follower and forward its messages, while the new
        // node, which would have no position for the session, delivers them too.
        let rooms = self.memberships.lock().get(&session.jid.bare()).cloned();
        self.each_replica_of(rooms.unwrap_or_default(), |replica| {
            replica.follow_as_member(session)
        });
        let mut all = Vec::new();
        let mut room_left = MAX_TRANSFER_BYTES;
        self.each_replica(session, |replica| {
            all.extend(replica.transfer_out(session, &mut room_left))
        });
        let rooms = TransferredRooms {
            notified: all.iter().map(|follower| follower.notified).collect(),
            followers: all,
            remote_rooms: self.remote.memberships(session),
        };
        if rooms.followers.is_empty() && rooms.remote_rooms.is_empty() {
            return None;
        }
        Some(STANDARD.encode(postcard::to_vec(&rooms).ok()?))
    }

    fn on_transfer_in(&self, session: &Arc<Session>, known: Option<&str>, router: &Arc<Router>) {
        let bytes = known.and_then(|text| STANDARD.decode(text).ok());
        let Some(Ok(rooms)) = bytes.map(|bytes| postcard::from_bytes::<TransferredRooms>(&bytes))
        else {
            return;
        };
        self.remote.restore(session, rooms.remote_rooms);
        for (mut carried, notified) in rooms.followers.into_iter().zip(rooms.notified) {
            carried.notified = notified;
            let room = carried.own.address.bare();
            self.set_followed(session.id, &room, true);
            self.replica(&mut self.replicas.lock(), &room, router)
                .inbox
                .push(Event::Resume(session.clone(), Box::new(carried)));
        }
    }

    fn on_ended<'a>(&'a self, session: &'a Arc<Session>, _: &'a Arc<Router>) -> MaybeReady<'a, ()> {
        self.each_replica(session, |replica| replica.remove_session(session));
        self.remote.forget(session);
        MaybeReady::Now(())
    }

    fn before_node_down(&self) {
        self.cluster_changed.notify_one();
    }
}

impl Rooms {
    /// Returns the MUC rooms of this server in which a local session is an occupant.
    pub fn joined_by(&self, session: &Session) -> Vec<BareJid> {
        let occupant = OccupantSession::of(session);
        let mut rooms = Vec::new();
        self.each_replica(session, |replica| {
            rooms.extend(replica.address_of(&occupant).map(|jid| jid.bare()));
        });
        rooms.retain(|room| !self.is_light(room));
        rooms
    }

    pub(super) fn set_followed(&self, session: SessionId, room: &BareJid, follows: bool) {
        let mut all = self.followed.lock();
        let rooms = all.entry(session).or_default();
        _ = if follows {
            rooms.insert(room.clone())
        } else {
            rooms.remove(room)
        };
        if rooms.is_empty() {
            all.remove(&session);
        }
    }

    /// Records whether this node's replica of a MUC Light room lists the account as a member.
    pub(super) fn set_member(&self, account: &BareJid, room: &BareJid, is_member: bool) {
        let mut all = self.memberships.lock();
        let rooms = all.entry(account.clone()).or_default();
        rooms.retain(|other| other != room);
        if is_member {
            rooms.push(room.clone());
        } else if rooms.is_empty() {
            all.remove(account);
        }
    }

    /// Returns the number of rooms that a session has joined, excluding this one.
    pub(super) fn other_rooms_of(
        &self,
        occupant_session: &OccupantSession,
        room: &BareJid,
    ) -> usize {
        let all = self.followed.lock();
        let rooms = occupant_session
            .session()
            .and_then(|session| all.get(&session));
        rooms
            .into_iter()
            .flatten()
            .filter(|other| *other != room && !self.is_light(other))
            .count()
    }

    fn each_replica(&self, session: &Session, act: impl FnMut(&mut Replica)) {
        let rooms = self.followed.lock().get(&session.id).cloned();
        self.each_replica_of(rooms.unwrap_or_default(), act);
    }

    pub(super) fn each_replica_of(
        &self,
        rooms: impl IntoIterator<Item = BareJid>,
        mut act: impl FnMut(&mut Replica),
    ) {
        for room in rooms {
            let Some(handle) = self.replicas.lock().get(&room).cloned() else {
                continue;
            };
            let mut replica = handle.state.lock();
            // The session's `Resume` event may still be in the inbox.
            replica.read(&handle.inbox);
            act(&mut replica);
            handle.inbox.wake.notify_one();
        }
    }
}
