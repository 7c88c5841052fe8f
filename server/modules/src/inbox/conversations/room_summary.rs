//! Stores the state of an account's rooms in one item, so that a list reads only the archives that
//! have changed. Each entry records its inputs, so it does not matter which node writes last.

use std::collections::BTreeMap;

use futures_util::future::try_join;
use meerkat_storage::records::{decode, encode};
use meerkat_storage::schema::ACCESS_RECORDS_SCHEMA;
use meerkat_storage::{AccountNumber, MessageId, StoreError};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use super::Conversations;
use super::activity::Activity;
use super::summary::{SUMMARY, UnsavedWork};
use crate::inbox::read_position::ReadPosition;
use crate::muc::record::ReadableRoom;

const KEY: &str = "rooms";

#[derive(Default, Serialize, Deserialize)]
struct RoomSummary {
    /// A digest of the block list and the privacy lists, which hide messages.
    filters: String,
    rooms: BTreeMap<AccountNumber, (Inputs, Activity)>,
}

/// The other data that a room's [`Activity`] depends on.
#[derive(PartialEq, Serialize, Deserialize)]
struct Inputs {
    bounds: [MessageId; 2],
    since: MessageId,
    applies_blocks: bool,
    position: ReadPosition,
}

impl Conversations<'_> {
    /// Returns the state of each room. `rooms` must be all rooms of the account.
    pub(super) async fn summarize_rooms(
        &self,
        rooms: &[(ReadableRoom, ReadPosition)],
    ) -> Result<Vec<Activity>, StoreError> {
        let store = self.router.store();
        let numbers: Vec<_> = rooms.iter().map(|(room, _)| room.number).collect();
        // The bounds are read before the archives, so a concurrent message invalidates its entry.
        let stored = store.item(self.account.number, SUMMARY, KEY);
        let (stored, bounds) = try_join(stored, store.archive_bounds(&numbers)).await?;
        let mut stored: RoomSummary = stored
            .and_then(|value| decode(&value).ok())
            .unwrap_or_default();
        let mut summary = RoomSummary {
            filters: self.filter_digest(),
            rooms: BTreeMap::new(),
        };
        let mut unsaved = UnsavedWork::default();
        let mut all = Vec::new();
        for (room, position) in rooms {
            let Some(bounds) = bounds.of(room.number) else {
                all.push(Activity::default());
                continue;
            };
            let inputs = Inputs {
                bounds,
                since: room.since,
                applies_blocks: room.applies_blocks,
                position: *position,
            };
            let activity = match stored.rooms.remove(&room.number) {
                Some((known, activity)) if known == inputs && stored.filters == summary.filters => {
                    activity
                }
                _ => {
                    unsaved.add_replay();
                    self.activity_in(room, *position).await?
                }
            };
            summary.rooms.insert(room.number, (inputs, activity));
            all.push(activity);
        }
        if !stored.rooms.is_empty() {
            unsaved.add_deletion();
        }
        if unsaved.justifies_writing(summary.rooms.len())
            && store.schema().await?.version >= ACCESS_RECORDS_SCHEMA
        {
            self.write(SUMMARY, KEY, &summary).await?;
        }
        Ok(all)
    }

    fn filter_digest(&self) -> String {
        let account = self.account;
        // A privacy rule can depend on subscriptions.
        let privacy = account
            .privacy
            .as_deref()
            .map(|lists| (lists, account.roster));
        hex::encode(Sha256::digest(encode(&(&*account.blocked, privacy))))
    }
}
