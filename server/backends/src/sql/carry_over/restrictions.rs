//! Carries over the bans in rooms and the reach levels of groups. Rooms and groups are otherwise
//! restored as they are in the backup.

use meerkat_storage::records::{decode, encode};
use meerkat_storage::rooms::{AFFILIATION, ROOM};
use meerkat_storage::{Account, StoreError};
use serde_json::{Map, Value, json};

use super::{RestoredDatabase, SharedTable, items, owner_of};
use crate::sql::executor::SqlReads;

const GROUPS: SharedTable = ("groups", "domain groups", "reach levels of groups");
/// The account number of a member that has only the group's level, and no contacts or room.
const ONLY_LEVEL: u64 = 0;

impl RestoredDatabase<'_> {
    pub(super) async fn copy_room_bans(
        &self,
        replaced: &SqlReads,
        room: Account,
    ) -> Result<(), StoreError> {
        let old = items(self.reads, &room.jid, &[ROOM, AFFILIATION]).await?;
        let mut new = old.clone();
        let mut light_bans = Map::new();
        for (key, value) in items(replaced, &room.jid, &[ROOM, AFFILIATION]).await? {
            let later = decode::<Value>(&value)?;
            if key.0 == AFFILIATION && later["affiliation"] == "outcast" {
                new.insert(key, value);
            } else if let Some(banned) = later["banned"].as_object() {
                light_bans.clone_from(banned);
            }
        }
        // MUC Light has no outcasts: its record lists the bans.
        for (user, ban) in light_bans {
            if let Some(stored) = new.get_mut(&(ROOM.to_owned(), String::new())) {
                let mut record = decode::<Value>(stored)?;
                if record["banned"][&user] != ban {
                    record["banned"][&user] = ban;
                    *stored = encode(&record);
                }
            }
            new.remove(&(AFFILIATION.to_owned(), user));
        }
        if !self.replace_items(&room.jid, &old, &new).await?.is_empty() {
            self.note("bans in rooms".to_owned(), room.jid.as_str());
        }
        Ok(())
    }

    pub(super) async fn copy_reach_levels(&self, replaced: &SqlReads) -> Result<(), StoreError> {
        let owner = owner_of(GROUPS);
        let old = items(self.reads, &owner, &[GROUPS.1]).await?;
        let mut new = old.clone();
        for (key, later) in items(replaced, &owner, &[GROUPS.1]).await? {
            let later = decode::<Value>(&later)?;
            let restored = old.get(&key).map(|stored| decode(stored)).transpose()?;
            let restored = restored.unwrap_or_else(|| json!({"revision": 0, "groups": {}}));
            let revision = restored["revision"].as_u64().unwrap_or_default() + 1;
            let mut all = restored.clone();
            for (name, group) in later["groups"].as_object().into_iter().flatten() {
                if !group["reach"].is_null() {
                    limit(&mut all["groups"][name], group, revision);
                }
            }
            if all != restored {
                all["revision"] = revision.into();
                self.note(GROUPS.2.to_owned(), &key.1);
                new.insert(key, encode(&all));
            }
        }
        self.replace_items(&owner, &old, &new).await.map(drop)
    }
}

/// Gives a restored group, which is created if necessary, the level and the members of `later`.
fn limit(group: &mut Value, later: &Value, revision: u64) {
    if group.is_null() {
        *group = json!({
            "id": revision, "everyone": later["everyone"], "members": {}, "shownTo": [], "room": null,
        });
    }
    group["reach"] = later["reach"].clone();
    for (member, _) in later["members"].as_object().into_iter().flatten() {
        if group["members"][member].is_null() {
            group["members"][member] = ONLY_LEVEL.into();
        }
    }
}
