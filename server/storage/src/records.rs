//! JSON items that several nodes can update concurrently, using compare-and-swap.

use bytes::Bytes;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::outbox::ReportEvent;
use crate::{AccountNumber, Store, StoreError, Write};

/// The maximum number of attempts for an update that conflicts with other writers.
const ATTEMPTS: usize = 16;
/// The default limit on the total size of the values in a collection.
pub const COLLECTION_BYTES: u64 = 16 << 20;

/// One collection of one account.
#[derive(Clone, Copy)]
pub struct Collection<'a> {
    /// The store that holds the items.
    pub store: &'a dyn Store,
    /// The account that owns the collection.
    pub owner: AccountNumber,
    /// The name of the collection.
    pub name: &'a str,
}

impl<'a> Collection<'a> {
    /// Selects a collection, without accessing the store.
    pub fn new(store: &'a dyn Store, owner: AccountNumber, name: &'a str) -> Collection<'a> {
        Collection { store, owner, name }
    }

    /// Reads and decodes one item. Returns `None` if it does not exist.
    pub async fn read<T: DeserializeOwned>(self, key: &str) -> Result<Option<T>, StoreError> {
        self.store
            .item(self.owner, self.name, key)
            .await?
            .map(|value| self.decode(key, &value))
            .transpose()
    }

    /// Reads and decodes all items, with their keys.
    pub async fn read_all<T: DeserializeOwned>(self) -> Result<Vec<(String, T)>, StoreError> {
        let items = self.store.items(self.owner, self.name).await?;
        items
            .into_iter()
            .map(|(key, value)| self.decode(&key, &value).map(|item| (key, item)))
            .collect()
    }

    /// Deletes an item. A missing item is not an error.
    pub async fn remove(self, key: &str) -> Result<(), StoreError> {
        self.store
            .write(Write::RemoveItem {
                owner: self.owner,
                collection: self.name.into(),
                key: key.into(),
            })
            .await
            .map(drop)
    }

    /// Updates an item atomically, and returns the result of `change`. `None` stands for a missing
    /// item.
    ///
    /// `change` is called again after a concurrent update. An unchanged item is not written.
    pub async fn update<T: Serialize + DeserializeOwned, R>(
        self,
        key: &str,
        change: impl FnMut(&mut Option<T>) -> R,
    ) -> Result<R, StoreError> {
        self.update_within(COLLECTION_BYTES, key, &[], change).await
    }

    /// Like [`Collection::update`], for an item that is stored only while it differs from its default.
    pub async fn update_or_default<T: Serialize + DeserializeOwned + Default + PartialEq, R>(
        self,
        key: &str,
        mut change: impl FnMut(&mut T) -> R,
    ) -> Result<R, StoreError> {
        let change = |stored: &mut Option<T>| {
            let result = change(stored.get_or_insert_default());
            stored.take_if(|item| *item == T::default());
            result
        };
        self.update(key, change).await
    }

    /// Like [`Collection::update`], with a limit for the collection. If the item changes, the same
    /// transaction adds `events` to the outbox.
    pub async fn update_within<T: Serialize + DeserializeOwned, R>(
        self,
        limit_bytes: u64,
        key: &str,
        events: &[ReportEvent],
        mut change: impl FnMut(&mut Option<T>) -> R,
    ) -> Result<R, StoreError> {
        for _ in 0..ATTEMPTS {
            let expected = self.store.item(self.owner, self.name, key).await?;
            let decode = |value| self.decode(key, value);
            let mut record = expected.as_deref().map(decode).transpose()?;
            let result = change(&mut record);
            let value = record.as_ref().map(encode);
            if value == expected {
                return Ok(result);
            }
            let owner = self.owner;
            let collection = self.name.into();
            let key = key.into();
            let swap = if events.is_empty() {
                Write::SwapItem {
                    owner,
                    collection,
                    key,
                    expected,
                    value,
                    limit_bytes,
                }
            } else {
                Write::SwapItemWithEvents {
                    owner,
                    collection,
                    key,
                    expected,
                    value,
                    limit_bytes,
                    events: events.to_vec(),
                }
            };
            match self.store.write(swap).await {
                Err(StoreError::Conflict(_)) => {}
                written => return written.map(|_| result),
            }
        }
        Err(StoreError::value_changed(self.name, key))
    }

    fn decode<T: DeserializeOwned>(self, key: &str, value: &[u8]) -> Result<T, StoreError> {
        serde_json::from_slice(value).map_err(|error| {
            let name = self.name;
            StoreError::Corrupt(format!(
                "failed to parse the item {key:?} of {name:?}: {error}"
            ))
        })
    }
}

/// Serializes a value as JSON. Panics if it contains a map with non-string keys.
pub fn encode<T: Serialize>(value: &T) -> Bytes {
    serde_json::to_vec(value)
        .expect("all map keys are strings")
        .into()
}

/// Deserializes a JSON item. Fails with `Corrupt` if it is invalid.
pub fn decode<T: DeserializeOwned>(value: &[u8]) -> Result<T, StoreError> {
    serde_json::from_slice(value)
        .map_err(|error| StoreError::Corrupt(format!("failed to parse an item: {error}")))
}
