//! Stores the state of an account's rooms in one item, so that a list reads only the archives that
//! have changed. Each entry records its inputs, so it does not matter which node writes last.

use std::collections::{BTreeMap, BTreeSet};

use futures_util::future::try_join;
use meerkat_base::time::Millis;
use meerkat_storage::archive::{ArchiveEnds, PageEnd};
use meerkat_storage::records::{decode, encode};
use meerkat_storage::{AccountNumber, MessageId, StoreError};
use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::xxh3_64;

use super::activity::Activity;
use super::summary::{SUMMARY, UnsavedWork};
use super::tail::{Tail, TailState};
use super::{Conversations, ReadError};
use crate::inbox::read_position::ReadPosition;
use crate::muc::record::{ROOMS_PER_ACCOUNT, ReadableRoom};

const KEY: &str = "rooms";

#[derive(Default, Serialize, Deserialize)]
pub struct RoomSummary {
    /// A digest of the block list and the privacy lists, which hide messages.
    filters: u64,
    rooms: BTreeMap<AccountNumber, Entry>,
    /// The current ends of the archives of all rooms in which the account has an affiliation.
    #[serde(skip)]
    newest: ArchiveEnds,
    #[serde(skip)]
    unsaved: UnsavedWork,
}

#[derive(Clone, Copy, Serialize, Deserialize)]
#[serde(from = "StoredEntry", into = "StoredEntry")]
struct Entry {
    /// The last stanza that the entry includes.
    through: MessageId,
    /// A digest of the other data that the state depends on.
    inputs: u64,
    state: TailState,
}

/// A room's current entry, and the work that it took.
pub struct RoomUpdate(Entry, UnsavedWork);

/// An [`Entry`] without field names, because each request parses all entries.
type StoredEntry = (MessageId, u64, bool, StoredActivity);
type StoredActivity = (MessageId, Millis, u64, Option<MessageId>);

impl From<StoredEntry> for Entry {
    fn from((through, inputs, is_last_provisional, activity): StoredEntry) -> Entry {
        let (last, time, unread, correction) = activity;
        let activity = Activity {
            last,
            time,
            unread,
            correction,
            ..Activity::default()
        };
        let state = TailState {
            activity,
            is_last_provisional,
        };
        Entry {
            through,
            inputs,
            state,
        }
    }
}

impl From<Entry> for StoredEntry {
    fn from(entry: Entry) -> StoredEntry {
        let (state, activity) = (entry.state, entry.state.activity);
        let activity = (
            activity.last,
            activity.time,
            activity.unread,
            activity.correction,
        );
        (
            entry.through,
            entry.inputs,
            state.is_last_provisional,
            activity,
        )
    }
}

impl RoomSummary {
    /// Returns each room that has messages, with its newest stanza, and its last message unless that
    /// may have changed.
    pub fn ends(&self) -> impl Iterator<Item = (AccountNumber, MessageId, Option<MessageId>)> {
        self.newest.iter().map(|(room, newest)| {
            let is_current =
                |entry: &&Entry| entry.through == *newest && !entry.state.is_last_provisional;
            let current = self.rooms.get(room).filter(is_current);
            (*room, *newest, current.map(|it| it.state.activity.last))
        })
    }

    pub fn apply(&mut self, room: AccountNumber, RoomUpdate(entry, work): RoomUpdate) -> Activity {
        self.rooms.insert(room, entry);
        self.unsaved.add(work);
        entry.state.activity
    }

    /// Deletes the entries of those `checked` rooms that are not `readable`.
    pub fn forget_unreadable(&mut self, checked: &[AccountNumber], readable: &[ReadableRoom]) {
        let readable: BTreeSet<_> = readable.iter().map(|room| room.number).collect();
        for room in checked {
            if !readable.contains(room) && self.rooms.remove(room).is_some() {
                self.unsaved.add_deletion();
            }
        }
    }
}

impl Conversations<'_> {
    /// Reads the stored summary, without the rooms that the account has left.
    pub(super) async fn room_summary(&self) -> Result<RoomSummary, StoreError> {
        let store = self.router.store();
        let (stored, rooms) = try_join(
            store.item(self.account.number, SUMMARY, KEY),
            store.affiliated_rooms(&self.account.jid, ROOMS_PER_ACCOUNT),
        )
        .await?;
        let mut summary: RoomSummary = stored
            .and_then(|value| decode(&value).ok())
            .unwrap_or_default();
        let newest = store.archive_ends(&rooms, PageEnd::Newest).await?;
        let (filters, entries) = (self.filter_digest(), summary.rooms.len());
        summary
            .rooms
            .retain(|room, _| summary.filters == filters && newest.contains_key(room));
        if summary.rooms.len() < entries {
            summary.unsaved.add_deletion();
        }
        Ok(RoomSummary {
            filters,
            newest,
            ..summary
        })
    }

    /// Returns the state of a room whose archive starts at `oldest`.
    pub(super) async fn summarize_room(
        &self,
        summary: &RoomSummary,
        room: &ReadableRoom,
        oldest: Option<MessageId>,
        position: ReadPosition,
    ) -> Result<RoomUpdate, ReadError> {
        let through = summary
            .newest
            .get(&room.number)
            .copied()
            .unwrap_or_default();
        let inputs = digest(&(oldest, room.since, room.applies_blocks, position));
        let known = summary.rooms.get(&room.number).copied();
        let mut work = UnsavedWork::default();
        let continued = match known.filter(|entry| entry.inputs == inputs) {
            Some(entry) if entry.through == through => return Ok(RoomUpdate(entry, work)),
            Some(entry) => {
                work.add_query();
                self.continue_room(room, position, entry.state, entry.through, through)
                    .await?
            }
            None => None,
        };
        let state = match continued {
            Some(state) => state,
            None => {
                work.add_replay();
                let tail = Tail::of_room(room, Some(through));
                self.replay_state(tail, position).await?.0
            }
        };
        let entry = Entry {
            through,
            inputs,
            state,
        };
        Ok(RoomUpdate(entry, work))
    }

    pub(super) async fn store_room_summary(&self, summary: &RoomSummary) -> Result<(), StoreError> {
        if summary.unsaved.justifies_writing(summary.rooms.len()) {
            self.write_summary(KEY, summary, &summary.unsaved).await?;
        }
        Ok(())
    }

    fn filter_digest(&self) -> u64 {
        let account = self.account;
        // A privacy rule can depend on subscriptions.
        let privacy = account
            .privacy
            .as_deref()
            .map(|lists| (lists, account.roster));
        digest(&(&*account.blocked, privacy))
    }
}

fn digest(inputs: &impl Serialize) -> u64 {
    xxh3_64(&encode(inputs))
}
