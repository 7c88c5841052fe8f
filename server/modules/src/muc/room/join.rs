//! Joining a room (section 7.2), and creating a room by joining it (section 10.1).

use std::sync::Arc;

use aws_lc_rs::constant_time::verify_slices_are_equal;
use meerkat_base::percent;
use meerkat_base::time::Millis;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::refusal::KEY_BYTES;
use meerkat_storage::{MessageId, StoreError};
use meerkat_telemetry::limit::LimitKind;
use xmpp_core::{BareJid, Condition, Element, ErrorType, Jid, Stanza, StanzaError, date};

use super::stored::MemberChanges;
use super::{Room, child_named};
use crate::muc::affiliation::{Affiliation, Role};
use crate::muc::authorship::account_number;
use crate::muc::blocked::BlockedAuthors;
use crate::muc::config::RoomConfig;
use crate::muc::log::{Log, Message};
use crate::muc::occupant::{Occupant, OccupantSession, PresenceDetails};
use crate::muc::outage::Outage;
use crate::muc::record::RoomRecord;
use crate::muc::wire::Joiner;
use crate::muc::wire::Request;
use crate::muc::{nick, occupant_id, store_unavailable};

/// Time after which a new room that its owner has not configured is unlocked with the default
/// configuration (section 10.1.1).
const LOCK_TIMEOUT: Millis = 300_000;
/// Number of admins and owners that may join beyond the occupant limit (section 7.2.9).
const EXTRA_ADMIN_OCCUPANTS: usize = 20;
const MAX_SESSIONS_PER_NICK: usize = 32;
/// Multiple of the history length that is read from the archive, where markers and reactions are
/// interleaved with the messages.
const HISTORY_READ_FACTOR: usize = 4;

impl Room {
    pub(super) async fn join(
        &mut self,
        occupant_session: &OccupantSession,
        address: Jid,
        presence: &Stanza,
        x: &Element,
    ) -> Result<(), StanzaError> {
        self.check_quorum()?;
        let account = occupant_session.jid.bare();
        let is_new = !self.exists();
        if occupant_session.session().is_none() {
            if self.router.is_served(account.domain())
                || occupant_session.jid.as_str().len() > KEY_BYTES
            {
                return Err(StanzaError::not_acceptable()
                    .with_text("only a client session can join a room"));
            }
            self.request_attach(&[self.router.node()], true).await;
        }
        // The operator can make a session of another node join, and that node delivers to it.
        if let Some(node) = occupant_session.node()
            && self.replica_on(node).is_none()
        {
            self.request_attach(&[node], true).await;
            self.replica_on(node)
                .ok_or_else(|| Outage::Replica.error())?;
        }
        if is_new {
            self.create_by_joining(&account).await?;
        }
        let is_rejoin = self.occupant_of(&occupant_session.jid).is_some_and(|own| {
            own.occupant_sessions()
                .any(|known| known == occupant_session)
        });
        if !is_rejoin {
            self.check_entry(&occupant_session.jid, &address)?;
            self.check_newcomer(&occupant_session.jid, &address, x)?;
        }
        let has_password = self.has_password(x);
        if has_password {
            self.record_password_holders(vec![account.clone()]).await?;
        }
        let history = self
            .history_for(&occupant_session.jid, child_named(x, "history"))
            .await;
        // Remove an earlier session with the same JID whose end has not been reported yet.
        if self
            .occupant_of(&occupant_session.jid)
            .is_some_and(|earlier| nick::key_of(&earlier.address) != nick::key_of(&address))
        {
            self.remove_session(&occupant_session.jid, None, PresenceDetails::default());
        }
        if has_password {
            self.sessions_with_password
                .insert(occupant_session.jid.clone());
        }
        let id = self.occupant_id(&account, occupant_id::number_in(x));
        let occupant = self.with_session(&address, occupant_session, presence, &id);
        let codes = [
            (self.record.config.non_anonymous, 100),
            (self.is_logged(), 170),
            (is_new || self.record.locked_until > 0, 201),
        ];
        let mut own = PresenceDetails::confirming(presence, &occupant.address);
        own.codes.splice(
            ..0,
            codes
                .into_iter()
                .filter_map(|(holds, code)| holds.then_some(code)),
        );
        own.extra_child = Some(self.version_element(None, self.record.version));
        let mut before = self.affiliations_since(x, occupant.affiliation);
        before.extend((!self.record.avatar_hashes.is_empty()).then(|| self.avatar_presence()));
        self.put_occupant(
            occupant,
            None,
            Some(Joiner {
                occupant_session: occupant_session.clone(),
                before,
                own,
                history,
            }),
        );
        Ok(())
    }

    async fn create_by_joining(&mut self, owner: &BareJid) -> Result<(), StanzaError> {
        if let Some(destroyed) = &self.record.destroyed
            && !self.is_abandoned()
            && !(destroyed.owners.contains(owner) && self.is_older_than_room(owner).await?)
        {
            let address = destroyed.alternate.as_ref().map(join_uri);
            let gone = StanzaError::new(Condition::Gone).with_text(
                destroyed
                    .reason
                    .as_deref()
                    .unwrap_or("the room was destroyed"),
            );
            return Err(StanzaError { address, ..gone });
        }
        self.check_may_create(owner)?;
        let settings = &self.config().modules.muc;
        let locked_until = if settings.lock_new_rooms {
            self.router.now() + LOCK_TIMEOUT
        } else {
            0
        };
        let mut config = RoomConfig::new(settings);
        config.public &= !self.is_limited(owner);
        let record = RoomRecord {
            config,
            locked_until,
            ..RoomRecord::default()
        };
        self.create(record, self.sole_owner(owner), Some(owner))
            .await
    }

    /// Returns false for a local account that was created after the room, or after its tombstone.
    async fn is_older_than_room(&self, account: &BareJid) -> Result<bool, StanzaError> {
        let number = account_number(account, &self.router).await;
        Ok(number.map_err(store_unavailable)? < Some(self.number()))
    }

    /// Unlocks a new room with its default configuration. Dino and most bots never submit the form
    /// of section 10.1, so the owner's first message, subject or invitation also unlocks the room.
    /// If the write fails, the lock's timeout unlocks it.
    pub(super) async fn unlock(&mut self) {
        if self.record.locked_until > 0 {
            let _ = self.change_record(|record| record.locked_until = 0).await;
        }
    }

    pub(super) async fn create_for_operator(
        &mut self,
        request: &Request,
    ) -> Result<(), StanzaError> {
        let owner = &request.from.jid.bare();
        if self.exists() {
            return self.repeat_creation(owner, request).await;
        }
        let config = RoomConfig {
            persistent: true,
            ..RoomConfig::new(&self.config().modules.muc)
        };
        self.create(
            RoomRecord {
                config,
                ..RoomRecord::default()
            },
            self.sole_owner(owner),
            None,
        )
        .await
    }

    /// The operator names the room itself to create it without an owner.
    fn sole_owner(&self, owner: &BareJid) -> MemberChanges {
        if *owner == self.jid {
            return Vec::new();
        }
        vec![(owner.clone(), self.member_as(owner, Affiliation::Owner))]
    }

    /// Checks the conditions that apply on joining and for as long as the user stays in the room.
    fn check_entry(&self, session: &Jid, address: &Jid) -> Result<(), StanzaError> {
        let account = &session.bare();
        match self.acting_affiliation(session) {
            Affiliation::Owner => {}
            _ if self.record.locked_until > 0 => {
                return Err(StanzaError::item_not_found()
                    .with_text("the room is locked until its owner configures it"));
            }
            Affiliation::Outcast => {
                return Err(self.ban_error(account));
            }
            Affiliation::None if self.is_listed(account) => {
                return Err(StanzaError::forbidden().with_text("your address is on a block list"));
            }
            Affiliation::None if self.record.config.members_only => {
                return Err(
                    StanzaError::registration_required().with_text("the room is for members only")
                );
            }
            _ => {}
        }
        self.check_nick(account, address)
    }

    /// Checks that no other account uses or has reserved the nick (section 7.2.8).
    pub(super) fn check_nick(&self, account: &BareJid, address: &Jid) -> Result<(), StanzaError> {
        let key = nick::key_of(address);
        let holder = self
            .occupants
            .get(&key)
            .map(|occupant| occupant.account())
            .or_else(|| self.reserved.get(&key).cloned());
        if holder.is_none_or(|holder| holder == *account) {
            Ok(())
        } else {
            Err(StanzaError::conflict()
                .with_text("this nick, or one that looks like it, belongs to another user"))
        }
    }

    fn check_newcomer(&self, session: &Jid, address: &Jid, x: &Element) -> Result<(), StanzaError> {
        let is_open = self.record.config.password.is_empty() || self.has_password(x);
        if !is_open && !self.is_server_admin(session) {
            return Err(
                StanzaError::not_authorized().with_text("the room's password is missing or wrong")
            );
        }
        self.check_capacity(&session.bare(), address)
    }

    /// Returns whether the room has a password, and a join's `<x/>` contains it.
    fn has_password(&self, x: &Element) -> bool {
        let expected = self.record.config.password.as_bytes();
        let is_expected =
            |given: &Element| verify_slices_are_equal(given.content().as_bytes(), expected).is_ok();
        !expected.is_empty() && child_named(x, "password").is_some_and(is_expected)
    }

    /// Checks that one more session may join under this nick (section 7.2.9).
    pub(super) fn check_capacity(
        &self,
        account: &BareJid,
        address: &Jid,
    ) -> Result<(), StanzaError> {
        let config = &self.record.config;
        let max = config.occupant_limit(&self.config().modules.muc) as usize;
        let beyond = if self.acting_affiliation(&account.jid()) >= Affiliation::Admin {
            EXTRA_ADMIN_OCCUPANTS
        } else {
            0
        };
        let own = self.occupants.get(&nick::key_of(address));
        if own.map_or(self.occupants.len() >= max + beyond, |own| {
            own.sessions.len() >= MAX_SESSIONS_PER_NICK
        }) {
            self.router.metrics().limit_reached(LimitKind::Occupants);
            return Err(StanzaError::service_unavailable()
                .with_type(ErrorType::Wait)
                .with_text("the room is full"));
        }
        Ok(())
    }

    /// Restores a session that was in the room on its previous owner node or before a network
    /// partition, unless it is no longer allowed in.
    pub(super) fn restore(
        &mut self,
        occupant_session: &OccupantSession,
        presence: &Stanza,
        address: &Jid,
        reported: Option<&Occupant>,
        role: Role,
    ) {
        if self.occupant_sessions.contains_key(&occupant_session.jid)
            || self.check_entry(&occupant_session.jid, address).is_err()
        {
            return;
        }
        let id = reported.map_or_else(
            || self.occupant_id(&occupant_session.jid.bare(), None),
            |reported| reported.id.clone(),
        );
        let mut occupant = self.with_session(address, occupant_session, presence, &id);
        if occupant.sessions.len() == 1
            && reported.is_none_or(|reported| reported.affiliation == occupant.affiliation)
        {
            occupant.role = role;
            occupant.is_visible = reported
                .map_or(self.should_broadcast_presence(role, false), |reported| {
                    reported.is_visible
                });
        }
        if let Some(reported) = reported {
            occupant.sessions.sort_by_key(|(own, _)| {
                reported
                    .occupant_sessions()
                    .position(|known| known.jid == own.jid)
                    .unwrap_or(usize::MAX)
            });
        }
        self.put_occupant(occupant, None, None);
    }

    /// Returns the discussion history (sections 7.2.13 and 7.2.14). An unavailable store does not
    /// prevent the join.
    async fn history_for(&mut self, reader: &Jid, limits: Option<&Element>) -> Vec<Stanza> {
        let number = |name| limits?.attribute(name)?.trim().parse::<u64>().ok();
        let count = number("maxstanzas").unwrap_or(u64::MAX);
        let mut characters = number("maxchars").unwrap_or(u64::MAX);
        let since = limits.and_then(|limits| date::parse_clamped(limits.attribute("since")?));
        let since = since.max(number("seconds").map(|seconds| {
            self.router
                .now()
                .saturating_sub(seconds.saturating_mul(1_000))
        }));
        if self.history.is_none() && count > 0 && characters > 0 {
            self.read_history().await;
        }
        if count == 0 || characters == 0 || self.drop_purged_history().await.is_err() {
            return Vec::new();
        }
        let account = reader.bare();
        let mut blocked = None;
        if self.router.is_served(account.domain()) {
            let Ok(info) = self.router.accounts().find(&account).get().await else {
                return Vec::new();
            };
            let sees_real_jids = self.record.config.non_anonymous
                || self.affiliation_of(&account) >= Affiliation::Admin;
            blocked = BlockedAuthors::of(info, reader, sees_real_jids);
        }
        let messages = self
            .history
            .iter()
            .flat_map(|history| &history.messages)
            .rev();
        let newest = messages
            .filter(|message| {
                blocked
                    .as_ref()
                    .is_none_or(|blocked| !blocked.hides(message))
            })
            .take(count as usize)
            .take_while(|message| Some(message.time) >= since)
            .map(|message| message.delayed(&self.jid));
        let fits = |stanza: &Stanza| {
            let mut xml = Vec::new();
            stanza.write_to(&self.jid.jid(), &mut xml);
            characters
                .checked_sub(String::from_utf8_lossy(&xml).chars().count() as u64)
                .map(|left| characters = left)
                .is_some()
        };
        let mut history: Vec<Stanza> = newest.take_while(fits).collect();
        history.reverse();
        history
    }

    /// Drops the messages that a purge or retention has deleted from the archive. Both bypass the
    /// room, and delete the oldest messages first.
    async fn drop_purged_history(&mut self) -> Result<(), StoreError> {
        let pages = &self.rooms.pages;
        let is_empty = self.history.iter().all(|it| it.messages.is_empty());
        if is_empty
            || !self.is_archived()
            || !pages.may_have_deleted_since(self.history_checked, &self.router)
        {
            return Ok(());
        }
        let (start, all) = (pages.read_start(), ArchiveFilter::default());
        let store = self.router.store();
        let oldest = store
            .archived(self.number(), &all, PageEnd::Oldest, 1)
            .await?;
        self.history_checked = start;
        if let Some(history) = &mut self.history {
            history.drop_saved_before(oldest.first().map_or(MessageId(u64::MAX), |it| it.id));
        }
        Ok(())
    }

    async fn read_history(&mut self) {
        let mut messages: Vec<_> = self.log.messages.iter().cloned().collect();
        if self.is_archived() {
            let limit = self.record.config.history as usize * HISTORY_READ_FACTOR;
            let Ok(saved) = self
                .router
                .store()
                .archived(
                    self.number(),
                    &ArchiveFilter::default(),
                    PageEnd::Newest,
                    limit,
                )
                .await
            else {
                return;
            };
            messages = saved
                .iter()
                .filter_map(|saved| Message::read(saved, self.number(), &self.router))
                .map(Arc::new)
                .collect();
        }
        self.history = Some(Log::default());
        messages
            .iter()
            .for_each(|message| self.add_to_history(message));
    }
}

/// Returns the `xmpp:` URI for joining a room (RFC 5122 section 2.2). Room names such as `#help` or
/// `why?` contain characters that are reserved in URIs.
fn join_uri(room: &Jid) -> String {
    let local = room
        .local()
        .map_or_default(|local| percent::encode(local) + "@");
    let nick = room
        .resource()
        .map_or_default(|nick| format!("/{}", percent::encode(nick)));
    format!("xmpp:{local}{}{nick}?join", room.domain())
}
