//! The stored form of block lists. A node starts from it, so a list applies while its service is
//! down.

use std::collections::{BTreeMap, BTreeSet, HashSet};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use meerkat_base::time::Millis;
use meerkat_config::SpamList;
use meerkat_router::Router;
use meerkat_router::shared::Table;
use meerkat_storage::StoreError;
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;

use super::entries::{Entry, ListError, MAX_ENTRIES, entry_of};

/// The operator's list, by JID.
static OWN: Table<OwnEntry> = Table::new("spam", "own spam entry");
/// The entries of the services' lists, by `KEY SHARD`: big-endian numbers in base64.
static SHARDS: Table<String> = Table::new("spam", "spam list");
/// The state of each list, by its key.
pub static HEADS: Table<ListHead> = Table::new("spam", "spam list head");
/// The key of the operator's list.
pub const OWN_KEY: &str = "own";
/// One event rewrites one shard of a list.
const SHARD_COUNT: Entry = 16;

/// An entry of the operator's list.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct OwnEntry {
    /// True for an exception, false for a block.
    pub allow: bool,
    /// True for a block that also holds for the users and rooms that know the sender.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub hard: bool,
    /// The time at which it was added.
    pub time: Millis,
}

/// The state of a stored list.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct ListHead {
    /// Changes after the entries have, so that a node reads them only then.
    pub version: u64,
    /// The time of the last complete fetch.
    pub fetched: Option<Millis>,
    /// The error of the last fetch.
    pub error: Option<String>,
    /// True from the deletion of the PubSub node, which ends the subscription, to the next fetch.
    #[serde(default)]
    pub deleted: bool,
}

/// Access to the stored lists.
#[derive(Clone, Copy)]
pub struct StoredLists<'a>(pub &'a Router);

impl StoredLists<'_> {
    /// Changes a list's head, and gives it a new version.
    pub async fn renew(self, key: &str, change: impl Fn(&mut ListHead)) -> Result<(), StoreError> {
        let renew = |stored: &mut Option<ListHead>| {
            let head = stored.get_or_insert_default();
            change(head);
            // A counter would repeat after a restore.
            head.version = rand::random::<u32>().into();
        };
        HEADS.update(self.0, key, renew).await
    }

    /// Returns the operator's list.
    pub async fn own(self) -> Result<BTreeMap<BareJid, OwnEntry>, StoreError> {
        let all = OWN.read_all(self.0.store()).await?.into_iter();
        let parse = |(jid, entry): (String, _)| Some((BareJid::parse(&jid).ok()?, entry));
        Ok(all.filter_map(parse).collect())
    }

    /// Sets or removes an entry of the operator's list, and returns the earlier one.
    pub async fn set_own(
        self,
        jid: &BareJid,
        entry: Option<OwnEntry>,
    ) -> Result<Option<OwnEntry>, StoreError> {
        let earlier = OWN.replace(self.0, jid.as_str(), entry.as_ref()).await?;
        self.renew(OWN_KEY, |_| {}).await?;
        Ok(earlier)
    }

    /// Returns an entry of the operator's list.
    pub async fn own_entry(self, jid: &BareJid) -> Result<Option<OwnEntry>, StoreError> {
        OWN.read(self.0.store(), jid.as_str()).await
    }

    /// Returns the entries of a service's list.
    pub async fn entries(self, key: &str) -> Result<HashSet<Entry>, StoreError> {
        let mut entries = HashSet::new();
        for shard in 0..SHARD_COUNT {
            let name = format!("{key} {shard}");
            entries.extend(decode(&SHARDS.read(self.0.store(), &name).await?));
        }
        Ok(entries)
    }

    /// Adds and removes entries. Others stay, such as those that another node adds meanwhile. The
    /// caller must then [`renew`](StoredLists::renew) the list.
    pub async fn change(
        self,
        key: &str,
        added: &HashSet<Entry>,
        removed: &HashSet<Entry>,
    ) -> Result<(), ListError> {
        // Hashes are spread evenly, so this limits the list without reading all of it.
        const SHARD_ENTRIES: usize = MAX_ENTRIES / SHARD_COUNT as usize * 11 / 10;
        let shards: BTreeSet<Entry> = added.union(removed).map(|it| it % SHARD_COUNT).collect();
        for shard in shards {
            let change = |stored: &mut Option<String>| {
                let mut entries = decode(stored);
                entries.retain(|entry| !removed.contains(entry));
                entries.extend(added.iter().filter(|entry| *entry % SHARD_COUNT == shard));
                if entries.len() > SHARD_ENTRIES {
                    return Err(ListError::TooLarge);
                }
                let bytes: Vec<u8> = entries.into_iter().flat_map(Entry::to_be_bytes).collect();
                *stored = (!bytes.is_empty()).then(|| STANDARD.encode(bytes));
                Ok(())
            };
            let name = format!("{key} {shard}");
            SHARDS.update(self.0, &name, change).await??;
        }
        Ok(())
    }

    /// Deletes a service's list.
    pub async fn remove(self, key: &str) -> Result<(), StoreError> {
        for shard in 0..SHARD_COUNT {
            let name = format!("{key} {shard}");
            SHARDS.remove(self.0.store(), &name).await?;
        }
        HEADS.remove(self.0.store(), key).await
    }
}

/// Returns the key under which a list is stored.
pub fn key_of(list: &SpamList) -> String {
    format!("{:032x}", entry_of(&list.name()))
}

fn decode(shard: &Option<String>) -> BTreeSet<Entry> {
    let bytes = shard.as_ref().and_then(|text| STANDARD.decode(text).ok());
    let bytes = bytes.unwrap_or_default();
    let entries = bytes.as_chunks().0.iter();
    entries.map(|entry| Entry::from_be_bytes(*entry)).collect()
}
