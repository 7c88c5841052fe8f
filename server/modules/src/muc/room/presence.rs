//! Adding, updating and removing occupants (sections 7.6, 7.7, 7.14 and 11).

use std::sync::Arc;

use meerkat_storage::AccountNumber;
use tokio::time::Instant;
use xmpp_core::{BareJid, Condition, Jid, Kind, Stanza, StanzaError};

use super::{Actor, Room, Voice};
use crate::muc::affiliation::{Affiliation, Role};
use crate::muc::nick;
use crate::muc::occupant::{Occupant, OccupantSession, PresenceDetails, without_forged};
use crate::muc::wire::{Entry, Joiner, Outcome, Reply};

/// Number of presence changes per session that are broadcast immediately within ten seconds. Beyond
/// that, only the newest is broadcast, once per second.
pub(super) const PRESENCE_BURST: u32 = 20;
/// Maximum payload size of an unavailable presence. A larger payload is not relayed.
const MAX_LEAVE_PAYLOAD_BYTES: usize = 2_048;

impl Room {
    /// Returns the occupant for this nick, with the given session added as its newest.
    pub(super) fn with_session(
        &self,
        address: &Jid,
        occupant_session: &OccupantSession,
        presence: &Stanza,
        id: &str,
    ) -> Occupant {
        let mut occupant = match self.occupants.get(&nick::key_of(address)) {
            Some(known) => Occupant::clone(known),
            None => self.new_occupant(address.clone(), &occupant_session.jid, id),
        };
        // The web client may have taken the nick first.
        if self.is_server_admin(&occupant_session.jid) {
            (occupant.affiliation, occupant.role) = (Affiliation::Owner, Role::Moderator);
        }
        occupant
            .sessions
            .retain(|(other, _)| other.jid != occupant_session.jid);
        occupant
            .sessions
            .push((occupant_session.clone(), without_forged(presence)));
        occupant
    }

    /// Returns a new occupant that has no session yet.
    pub(super) fn new_occupant(&self, address: Jid, session: &Jid, id: &str) -> Occupant {
        let (account, affiliation) = (&session.bare(), self.acting_affiliation(session));
        let role = match self.voices.get(account) {
            Some(Voice::Revoked) => Role::Visitor,
            Some(Voice::Granted(holder)) if holder == id => Role::Participant,
            _ => affiliation.default_role(self.record.config.moderated),
        };
        Occupant {
            address,
            id: id.to_owned(),
            affiliation,
            role,
            is_visible: self.should_broadcast_presence(role, false),
            sessions: Default::default(),
            hats: self.hats_of(account),
            cache: Default::default(),
        }
    }

    /// Returns an account's occupant ID (XEP-0421). It is stable for the lifetime of the room, and
    /// differs between rooms. `number` is given if the ID is numbered.
    pub(super) fn occupant_id(&self, account: &BareJid, number: Option<AccountNumber>) -> String {
        self.rooms.occupant_ids.of(self.number(), account, number)
    }

    pub(super) fn should_broadcast_presence(&self, role: Role, was_visible: bool) -> bool {
        let is_listed = was_visible
            || role == Role::Moderator
            || self.occupants.len() < self.config().modules.muc.visible_occupants as usize;
        is_listed && self.record.config.broadcast.contains(&role)
    }

    /// Adds or replaces an occupant, and broadcasts its presence.
    pub(super) fn put_occupant(
        &mut self,
        occupant: Occupant,
        note: Option<PresenceDetails>,
        mut joiner: Option<Joiner>,
    ) {
        let key = nick::key_of(&occupant.address);
        let occupant = Arc::new(occupant);
        let note = note.map(Box::new);
        for occupant_session in occupant.occupant_sessions() {
            self.occupant_sessions
                .insert(occupant_session.jid.clone(), key.clone());
            self.changed_remote_occupants.extend(
                occupant_session
                    .session()
                    .is_none()
                    .then(|| occupant_session.jid.clone()),
            );
        }
        self.router.metrics().rooms.occupants.add(
            self.occupants
                .insert(key, occupant.clone())
                .is_none()
                .into(),
        );
        let replica = joiner
            .as_ref()
            .map(|joiner| self.serving_node(&joiner.occupant_session));
        self.publish_each(|node| {
            let joiner = joiner.take_if(|_| replica == Some(node)).map(Box::new);
            Some(Entry::Present {
                occupant: occupant.clone(),
                note: note.clone(),
                joiner,
            })
        });
    }

    /// Removes the sessions listed in `leaving`, and the occupant if it has no session left.
    pub(super) fn remove_sessions(&mut self, mut leaving: Occupant, note: PresenceDetails) {
        let Some(before) = self.occupants.remove(&nick::key_of(&leaving.address)) else {
            return;
        };
        self.router.metrics().rooms.occupants.add(-1);
        for occupant_session in leaving.occupant_sessions() {
            self.occupant_sessions.remove(&occupant_session.jid);
            self.postponed.remove(&occupant_session.jid);
            self.cleared_avatars.remove(&occupant_session.jid);
            if note.new_nick.is_none() {
                self.sessions_with_password.remove(&occupant_session.jid);
            }
            self.changed_remote_occupants.extend(
                occupant_session
                    .session()
                    .is_none()
                    .then(|| occupant_session.jid.clone()),
            );
        }
        let mut staying = Occupant::clone(&before);
        staying.sessions.retain(|(occupant_session, _)| {
            self.occupant_sessions.contains_key(&occupant_session.jid)
        });
        leaving.is_visible &= staying.sessions.is_empty();
        self.publish(Entry::Left {
            occupant: Arc::new(leaving),
            note: Box::new(note),
        });
        self.empty_since = Instant::now();
        if !staying.sessions.is_empty() {
            self.put_occupant(staying, None, None);
        }
    }

    /// Removes one session, and relays its unavailable presence if it sent one.
    pub(super) fn remove_session(
        &mut self,
        session: &Jid,
        presence: Option<&Stanza>,
        note: PresenceDetails,
    ) {
        let Some(mut leaving) = self
            .occupant_of(session)
            .map(|occupant| Occupant::clone(occupant))
        else {
            return;
        };
        leaving
            .sessions
            .retain(|(occupant_session, _)| occupant_session.jid == *session);
        if let Some(presence) =
            presence.filter(|presence| presence.payload.len_bytes() <= MAX_LEAVE_PAYLOAD_BYTES)
        {
            leaving.sessions[0].1 = without_forged(presence);
        }
        self.remove_sessions(leaving, note);
    }

    /// Removes all occupants. Each is notified only of its own removal (sections 10.9 and 11.2).
    pub(super) fn remove_all_occupants(&mut self, note: PresenceDetails) {
        let all: Vec<_> = self.occupants.values().cloned().collect();
        for occupant in &all {
            let affiliation = self.affiliation_of(&occupant.account());
            self.remove_sessions(
                Occupant {
                    is_visible: false,
                    affiliation,
                    ..Occupant::clone(occupant)
                },
                note.clone(),
            );
        }
        // Update the replicas' views. No follower is left to receive these presences.
        all.into_iter()
            .filter(|occupant| occupant.is_visible)
            .for_each(|occupant| {
                self.publish(Entry::Left {
                    occupant,
                    note: Box::default(),
                })
            });
    }

    pub(super) async fn leave(&mut self, actor: &Actor, presence: &Stanza) {
        if actor.occupant.is_none() {
            return;
        }
        // A locked room is deleted when its owner leaves. The `<destroy/>` of section 10.1.3 is
        // omitted, because it makes Smack's `leave` hang.
        self.remove_session(
            &actor.jid,
            Some(presence),
            PresenceDetails::answering(presence),
        );
        if self.is_abandoned() && self.awaited_nodes.is_empty() && !self.rooms.is_partitioned() {
            // If this fails, `tidy` removes the room later.
            let _ = self.remove().await;
        }
    }

    /// Removes an occupant after an error that shows that it is unreachable, or that a stanza for a
    /// remote occupant was lost (section 18.1.2).
    pub(super) fn handle_bounce(&mut self, actor: &Actor, stanza: &Stanza) {
        use Condition::*;
        let is_unreachable = |error: StanzaError| {
            matches!(
                error.condition,
                Gone | ItemNotFound
                    | RecipientUnavailable
                    | Redirect
                    | RemoteServerNotFound
                    | RemoteServerTimeout
                    | ServiceUnavailable
                    | ResourceConstraint
            )
        };
        // The remote server rejected one stanza, usually because of its sender's nick. The remote
        // occupant is still reachable.
        let is_rejected = |error: StanzaError| matches!(error.condition, BadRequest | JidMalformed);
        let is_presence_lost =
            stanza.kind == Kind::Presence && !stanza.error().is_some_and(is_rejected);
        if actor.occupant.is_some()
            && (is_presence_lost || stanza.error().is_some_and(is_unreachable))
        {
            self.remove_session(&actor.jid, None, PresenceDetails::with_code(333));
        }
    }

    pub(super) fn update_presence(&mut self, session: &Jid, presence: &Stanza) {
        if !self.postponed.contains_key(session) && self.presence_rate.take(session, PRESENCE_BURST)
        {
            self.apply_presence(session, presence)
        } else {
            _ = self.postponed.insert(session.clone(), presence.clone())
        }
    }

    pub(super) fn apply_presence(&mut self, session: &Jid, presence: &Stanza) {
        let Some(own) = self.occupant_of(session) else {
            return;
        };
        let Some(occupant_session) = own
            .occupant_sessions()
            .find(|occupant_session| occupant_session.jid == *session)
        else {
            return;
        };
        let note = Some(PresenceDetails::confirming(presence, &own.address))
            .filter(|note| note.id.is_some() || !note.codes.is_empty());
        self.put_occupant(
            self.with_session(&own.address, occupant_session, presence, &own.id),
            note,
            None,
        );
    }

    /// Changes the nick of one session. If the new nick is only another spelling of the current
    /// one, all sessions that share it are renamed.
    pub(super) fn change_nick(
        &mut self,
        occupant_session: &OccupantSession,
        own: &Occupant,
        address: Jid,
        presence: &Stanza,
    ) -> Result<(), StanzaError> {
        self.check_quorum()?;
        self.check_nick(&own.account(), &address)?;
        // The change needs no extra capacity only if the session is the sole user of both nicks.
        let key = nick::key_of(&address);
        if key != nick::key_of(&own.address)
            && (own.sessions.len() > 1 || self.occupants.contains_key(&key))
        {
            self.check_capacity(&own.account(), &address)?;
        }
        let mut leaving = own.clone();
        let mut renamed = self.with_session(&address, occupant_session, presence, &own.id);
        if renamed.address == own.address {
            renamed.address = address.clone();
        } else {
            leaving
                .sessions
                .retain(|(other, _)| other == occupant_session);
        }
        if renamed.sessions.len() == 1 {
            renamed.role = own.role;
            renamed.is_visible = own.is_visible;
        }
        self.remove_sessions(
            leaving,
            PresenceDetails {
                new_nick: Some(renamed.nick().to_owned()),
                ..PresenceDetails::with_code(303)
            },
        );
        let note = PresenceDetails::confirming(presence, &renamed.address);
        self.put_occupant(renamed, Some(note), None);
        Ok(())
    }

    /// Returns whether the client has joined on a new session since it resumed this one, whose
    /// request a link has delayed.
    pub(super) async fn has_successor(&self, resumed: &OccupantSession) -> bool {
        let known = self.occupant_of(&resumed.jid).and_then(|occupant| {
            let mut sessions = occupant.occupant_sessions();
            sessions
                .find(|it| it.jid == resumed.jid && *it != resumed)?
                .session()
        });
        let peers = self.router.peers();
        let is_current = || known.is_some_and(|known| peers.is_at(&resumed.jid, known));
        // A table that lags lists the session as it was before its transfer.
        is_current() && peers.catch_up_with_table().await && is_current()
    }

    /// Replaces an occupant session after it was resumed on another node. No presence is broadcast.
    pub(super) fn resume(&mut self, occupant_session: &OccupantSession) -> Outcome {
        let account = occupant_session.jid.bare();
        let Some(occupant) = self
            .occupant_sessions
            .get(&occupant_session.jid)
            .and_then(|key| self.occupants.get_mut(key))
        else {
            let member = self
                .light_member(&account)
                .filter(|_| self.members.contains_key(&account));
            return member
                .map(Reply::Resumed)
                .ok_or_else(StanzaError::not_acceptable);
        };
        let sessions = &mut Arc::make_mut(occupant).sessions;
        sessions
            .iter_mut()
            .filter(|(old, _)| old.jid == occupant_session.jid)
            .for_each(|(old, _)| old.clone_from(occupant_session));
        Ok(Reply::Resumed(occupant.clone()))
    }
}
