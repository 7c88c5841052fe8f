//! Retracted messages in cold files. A file is not rewritten for a single retraction. Instead, the
//! tombstone is stored as an item of the archive's owner and replaces the message on read.

use std::collections::HashMap;

use bytes::Bytes;

use super::TieredStore;
use crate::rooms::RETRACTED;
use crate::*;

/// The limit for all tombstones of one account.
const COLLECTION_BYTES: u64 = 256 << 20;

/// Looks up the tombstones for a series of messages. Most owners have none, which takes one read
/// per owner to establish.
pub(super) struct Tombstones<'a> {
    store: &'a dyn Store,
    has_any: HashMap<AccountNumber, bool>,
}

impl TieredStore {
    /// Stores the tombstone if `write` is a retraction. This includes messages that are still in
    /// the database, because they may be in the process of being moved.
    pub(super) async fn keep_tombstone(&self, write: &Write) -> Result<(), StoreError> {
        match write {
            Write::Room(RoomWrite::Retract {
                fence,
                id,
                tombstone,
            }) => {
                let items = vec![ItemChange::new(
                    RETRACTED,
                    &id.0.to_string(),
                    Some(tombstone.clone()),
                )];
                self.store
                    .write(Write::Room(RoomWrite::Change {
                        fence: *fence,
                        items,
                    }))
                    .await?;
            }
            Write::Retract {
                id,
                tombstone,
                owners,
            } => {
                for owner in owners {
                    let item = Write::SetItem {
                        owner: *owner,
                        collection: RETRACTED.to_owned(),
                        key: id.0.to_string(),
                        value: tombstone.clone(),
                        limit_bytes: COLLECTION_BYTES,
                    };
                    self.store.write(item).await?;
                }
            }
            _ => {}
        }
        Ok(())
    }

    pub(super) fn tombstones(&self) -> Tombstones<'_> {
        Tombstones {
            store: &*self.store,
            has_any: HashMap::new(),
        }
    }
}

impl Tombstones<'_> {
    pub(super) async fn apply(
        &mut self,
        owner: AccountNumber,
        id: MessageId,
        stanza: &mut Bytes,
    ) -> Result<(), StoreError> {
        let has_any = match self.has_any.get(&owner) {
            Some(has_any) => *has_any,
            None => self
                .store
                .collections(owner)
                .await?
                .iter()
                .any(|name| name == RETRACTED),
        };
        self.has_any.insert(owner, has_any);
        if has_any
            && let Some(tombstone) = self.store.item(owner, RETRACTED, &id.0.to_string()).await?
        {
            *stanza = tombstone;
        }
        Ok(())
    }
}
