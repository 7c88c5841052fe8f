//! Claiming a room and writing its state to the store. A change is committed, then applied, then
//! broadcast, then answered.

use std::sync::Arc;

use ahash::HashMap;
use meerkat_base::random::is_random_id;
use meerkat_base::task::Task;
use meerkat_services::archive::ArchiveVersion;
use meerkat_storage::outbox::RoomEvent;
use meerkat_storage::records::{decode, encode};
use meerkat_storage::rooms::{AFFILIATION, GUEST, ROOM};
use meerkat_storage::{
    ClaimedRoom, Fence, ItemChange, RoomWrite, Store, StoreError, Write, WriteResult,
};
use meerkat_telemetry::limit::LimitKind;
use tokio::sync::{mpsc, oneshot};
use xmpp_core::{BareJid, Jid, StanzaError};

use super::{Room, Tenure};
use crate::muc::affiliation::Affiliation;
use crate::muc::log::{Log, Mark};
use crate::muc::occupant::OccupantSession;
use crate::muc::record::{Member, RemoteOccupant, RoomRecord};
use crate::muc::{nick, store_unavailable, temporary_error};

/// Maximum number of rooms claimed in one batch.
const CLAIM_BATCH_SIZE: usize = 1_024;

type Claimed = Result<Option<ClaimedRoom>, StoreError>;

/// JIDs with their new entries. An entry without an affiliation, a hat or a nick is removed.
pub type MemberChanges = Vec<(BareJid, Member)>;

/// Batches the claims of many rooms. After a node failure, thousands of rooms are claimed at once.
pub struct Claims(mpsc::Sender<(BareJid, oneshot::Sender<Claimed>)>);

impl Claims {
    pub fn start(store: Arc<dyn Store>) -> Claims {
        let (sender, mut requests) =
            mpsc::channel::<(BareJid, oneshot::Sender<Claimed>)>(16 * CLAIM_BATCH_SIZE);
        Task::job("room claims").spawn(async move {
            let mut batch = Vec::new();
            while requests.recv_many(&mut batch, CLAIM_BATCH_SIZE).await > 0 {
                let rooms: Vec<BareJid> = batch.iter().map(|(room, _)| room.clone()).collect();
                let by_room = |all: Vec<ClaimedRoom>| {
                    all.into_iter()
                        .map(|room| (room.jid.clone(), room))
                        .collect()
                };
                let mut claimed: Result<HashMap<_, _>, _> =
                    store.claim_rooms(&rooms).await.map(by_room);
                for (room, answer) in batch.drain(..) {
                    let _ = answer.send(
                        claimed
                            .as_mut()
                            .map(|all| all.remove(&room))
                            .map_err(|error| error.clone()),
                    );
                }
            }
        });
        Claims(sender)
    }

    async fn claim(&self, room: &BareJid) -> Claimed {
        let (answer, answered) = oneshot::channel();
        let _ = self.0.send((room.clone(), answer)).await;
        answered.await.map_err(|_| StoreError::closed())?
    }
}

impl Room {
    pub(super) async fn claim(&mut self) -> Result<(), StoreError> {
        let claimed = self.rooms.claims.claim(&self.jid).await?;
        // An account without a room record belongs to a user, from a time when this domain hosted
        // user accounts.
        if let Some(claimed) = claimed.filter(|claimed| {
            claimed
                .items
                .iter()
                .any(|(collection, ..)| collection == ROOM)
        }) {
            let mut remote_occupants = Vec::new();
            for (collection, key, value) in &claimed.items {
                match (collection.as_str(), Jid::parse(key)) {
                    (ROOM, _) => self.record = decode(value)?,
                    (AFFILIATION, Ok(jid)) => self.set_member(jid.bare(), decode(value)?),
                    (GUEST, Ok(jid)) => remote_occupants.push((
                        OccupantSession::new(jid, None),
                        decode::<RemoteOccupant>(value)?,
                    )),
                    _ => {}
                }
            }
            self.fence = Some(claimed.fence);
            self.log = Log::starting_after(Mark::of(claimed.newest));
            remote_occupants
                .iter()
                .for_each(|(occupant_session, remote_occupant)| {
                    self.restore(
                        occupant_session,
                        &remote_occupant.presence,
                        &remote_occupant.address,
                        None,
                        remote_occupant.role,
                    )
                });
            self.changed_remote_occupants = remote_occupants
                .into_iter()
                .map(|(occupant_session, _)| occupant_session.jid)
                .filter(|remote_occupant| !self.occupant_sessions.contains_key(remote_occupant))
                .collect();
        }
        if self.is_light {
            self.attach_member_nodes(&[]).await;
        }
        self.receive();
        if self.check_tenure() {
            self.tenure = Tenure::Held;
            self.take_over();
        }
        Ok(())
    }

    pub(super) fn check_may_create(&self, creator: &BareJid) -> Result<(), StanzaError> {
        let config = self.config();
        let muc = &config.modules.muc;
        let is_permitted = muc.users_manage_rooms
            && (self.is_light || config.may_create_room(creator, self.jid.domain()));
        if !is_permitted || muc.rooms_per_day == 0 || !self.router.is_ours(creator.domain()) {
            return Err(StanzaError::not_allowed()
                .with_text("the room does not exist, and you may not create rooms here"));
        }
        // Every user can let the MUC Light service choose a name (section 5.1), so such a name
        // bypasses nothing.
        let name = self.jid.local().unwrap_or_default();
        let is_generated = self.is_light && is_random_id(name);
        if !is_generated && !muc.name_patterns.allows(name) {
            // XEP-0045 section 10.1.1.
            return Err(StanzaError::not_allowed().with_text(
                "the room does not exist, and this server does not allow that name for a new room",
            ));
        }
        Ok(())
    }

    fn count_creation(&self, creator: &BareJid) -> Result<(), StanzaError> {
        let max = self.config().modules.muc.rooms_per_day;
        if !self.rooms.creations.lock().take(creator, max) {
            self.router.metrics().limit_reached(LimitKind::RoomsPerDay);
            return Err(temporary_error(&format!(
                "an account may create at most {max} rooms per day"
            )));
        }
        Ok(())
    }

    /// Creates the room, replacing the tombstone of a destroyed one. Only a request that passes all
    /// checks counts against its creator's daily limit.
    pub(super) async fn create(
        &mut self,
        record: RoomRecord,
        members: MemberChanges,
        creator: Option<&BareJid>,
    ) -> Result<(), StanzaError> {
        self.check_quorum()?;
        self.check_affiliation_limit(&members)?;
        if !self.jid.is_strict() {
            return Err(StanzaError::jid_malformed()
                .with_text("the room's name contains a character that is not allowed"));
        }
        let store = self.router.shared_store();
        let variant = BareJid::new(
            self.jid.local().map(nick::key).as_deref(),
            self.jid.domain(),
        );
        if let Some(variant) = variant.ok().filter(|variant| *variant != self.jid)
            && store
                .account(&variant)
                .await
                .map_err(store_unavailable)?
                .is_some()
        {
            return Err(StanzaError::not_allowed().with_text(format!(
                "the name is too similar to that of the room {variant}"
            )));
        }
        creator.map_or(Ok(()), |creator| self.count_creation(creator))?;
        self.remove().await?;
        let create = RoomWrite::Create {
            jid: self.jid.clone(),
            time: self.router.now(),
            items: items(&record, &members),
        };
        let events = self.creation_events(&record, &members);
        let room = match store.write(Write::for_room(create, events)).await {
            Ok(WriteResult::Account(room)) => room,
            Err(conflict @ StoreError::Conflict(_)) => {
                let secrets = store.secrets(&self.jid).await.map_err(store_unavailable)?;
                return Err(
                    if secrets.is_some_and(|secrets| !secrets.by_hash.is_empty()) {
                        StanzaError::not_allowed().with_text("this JID belongs to a user account")
                    } else {
                        self.handle_store_error(conflict)
                    },
                );
            }
            Err(error) => return Err(self.handle_store_error(error)),
            other => return Err(store_unavailable(other)),
        };
        self.fence = Some(Fence { room, epoch: 0 });
        self.record = record;
        self.history = Some(Log::default());
        members
            .into_iter()
            .for_each(|(jid, member)| self.set_member(jid, member));
        self.publish_state();
        Ok(())
    }

    /// Deletes the room and its archive. The caller must notify the occupants.
    pub(super) async fn remove(&mut self) -> Result<(), StanzaError> {
        self.remove_with_reason(None, None).await
    }

    /// Like [`Room::remove`], with the owner's reason and alternate venue for the event.
    pub(super) async fn remove_with_reason(
        &mut self,
        reason: Option<&str>,
        alternate: Option<&Jid>,
    ) -> Result<(), StanzaError> {
        if self.fence.is_some() {
            let jid = self.jid.clone();
            let events = self.removal_events(reason, alternate);
            self.write_with_events(|fence| RoomWrite::Remove { fence, jid }, events)
                .await?;
            (self.fence, self.record, self.members, self.reserved) = Default::default();
            (
                self.log,
                self.history,
                self.recent,
                self.voices,
                self.applicants,
                self.invitations,
            ) = Default::default();
            for hook in &self.router.modules().room_change {
                hook.on_room_destroyed(&self.jid, &self.router);
            }
        }
        Ok(())
    }

    pub(super) async fn change_record(
        &mut self,
        change: impl FnOnce(&mut RoomRecord),
    ) -> Result<(), StanzaError> {
        let mut record = self.record.clone();
        change(&mut record);
        self.commit(record, &[], None).await
    }

    pub(super) async fn commit(
        &mut self,
        record: RoomRecord,
        members: &[(BareJid, Member)],
        more: Option<ItemChange>,
    ) -> Result<(), StanzaError> {
        self.check_affiliation_limit(members)?;
        let items = items(&record, members).into_iter().chain(more).collect();
        let events = self.change_events(&record, members);
        self.write_with_events(|fence| RoomWrite::Change { fence, items }, events)
            .await?;
        self.record = record;
        members
            .iter()
            .for_each(|(jid, member)| self.set_member(jid.clone(), member.clone()));
        Ok(())
    }

    /// Returns the entry that a JID would have with this affiliation.
    pub(super) fn member_as(&self, jid: &BareJid, affiliation: Affiliation) -> Member {
        let known = self.members.get(jid);
        Member {
            affiliation,
            nick: known
                .and_then(|known| known.nick.clone())
                .filter(|_| affiliation >= Affiliation::Member),
            reason: known
                .filter(|known| known.affiliation == affiliation)
                .and_then(|known| known.reason.clone()),
            hats: known
                .filter(|_| affiliation != Affiliation::Outcast)
                .map_or_default(|known| known.hats.clone()),
            offline: known
                .and_then(|known| known.offline)
                .filter(|_| affiliation >= Affiliation::Member),
            changed: known.map_or(0, |known| known.changed),
            since: known
                .filter(|known| known.is_subscribed())
                .map_or(self.log.newest().saved, |known| known.since),
            password_version: self.password_version_of(jid),
            until: known
                .filter(|known| known.affiliation == affiliation)
                .and_then(|known| known.until),
        }
    }

    /// Stores the changed remote occupants, which no replica would report to the next owner node. A
    /// failed write is retried later.
    pub(super) async fn store_remote_occupants(&mut self) {
        let item = |jid: &Jid| {
            let remote_occupant = self.occupant_of(jid).and_then(|occupant| {
                let (_, presence) = occupant
                    .sessions
                    .iter()
                    .find(|(occupant_session, _)| occupant_session.jid == *jid)?;
                Some(RemoteOccupant {
                    address: occupant.address.clone(),
                    role: occupant.role,
                    presence: presence.clone(),
                })
            });
            ItemChange::new(GUEST, jid.as_str(), remote_occupant.as_ref().map(encode))
        };
        let items: Vec<_> = self.changed_remote_occupants.iter().map(item).collect();
        if items.is_empty()
            || !self.exists()
            || self
                .write(|fence| RoomWrite::Change { fence, items })
                .await
                .is_ok()
        {
            self.changed_remote_occupants.clear();
        }
    }

    pub(super) async fn write(
        &mut self,
        write: impl FnOnce(Fence) -> RoomWrite,
    ) -> Result<(), StanzaError> {
        self.write_with_events(write, Vec::new()).await
    }

    async fn write_with_events(
        &mut self,
        write: impl FnOnce(Fence) -> RoomWrite,
        events: Vec<RoomEvent>,
    ) -> Result<(), StanzaError> {
        let fence = self.fence.ok_or_else(StanzaError::item_not_found)?;
        let write = Write::for_room(write(fence), events);
        let written = self.router.store().write(write).await;
        self.archive_version = ArchiveVersion::new(&self.router);
        written
            .map(drop)
            .map_err(|error| self.handle_store_error(error))
    }

    /// Converts a store error into a stanza error. After a conflict or an in-doubt commit, the
    /// store may be ahead of this task, so the task exits without replying. The next task claims
    /// the room, which fences that commit, and receives the request again.
    pub(super) fn handle_store_error(&mut self, error: StoreError) -> StanzaError {
        if let StoreError::Conflict(_) | StoreError::InDoubt(_) = &error {
            tracing::info!(room = %self.jid, reason = error.reason(), "releasing a room: its stored state may have changed");
            self.tenure = Tenure::Ended;
        }
        store_unavailable(error)
    }

    /// Registrations are counted separately, because strangers must not use up the room's bans.
    pub(super) fn check_affiliation_limit(
        &self,
        changes: &[(BareJid, Member)],
    ) -> Result<(), StanzaError> {
        let max = self.config().modules.muc.affiliations;
        for (is_registered, name) in [(false, "affiliations"), (true, "registrations")] {
            let counts =
                |member: &Member| is_kept(member) && member.is_registered() == is_registered;
            let added = changes
                .iter()
                .filter(|(jid, member)| {
                    counts(member) && !self.members.get(jid).is_some_and(counts)
                })
                .count();
            let known = self.members.values().filter(|member| counts(member));
            if added > 0
                && self.members.len() + added > max as usize
                && known.count() + added > max as usize
            {
                self.router.metrics().limit_reached(LimitKind::Affiliations);
                return Err(StanzaError::not_acceptable()
                    .with_text(format!("a room may have at most {max} {name}")));
            }
        }
        Ok(())
    }

    fn set_member(&mut self, jid: BareJid, member: Member) {
        self.next_ban_end = self.next_ban_end.into_iter().chain(member.until).min();
        if let Some(nick) = self.members.remove(&jid).and_then(|before| before.nick) {
            self.reserved.remove(&nick::key(&nick));
        }
        if is_kept(&member) {
            self.reserved.extend(
                member
                    .nick
                    .as_ref()
                    .map(|nick| (nick::key(nick), jid.clone())),
            );
            self.members.insert(jid, member);
        }
    }
}

pub fn is_kept(member: &Member) -> bool {
    member.affiliation != Affiliation::None || !member.hats.is_empty() || member.nick.is_some()
}

fn items(record: &RoomRecord, members: &[(BareJid, Member)]) -> Vec<ItemChange> {
    let members = members.iter().map(|(jid, member)| {
        ItemChange::new(
            AFFILIATION,
            jid.as_str(),
            is_kept(member).then(|| encode(member)),
        )
    });
    record.items().into_iter().chain(members).collect()
}
