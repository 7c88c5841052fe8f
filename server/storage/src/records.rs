//! Items that are JSON, and that several nodes may change at the same time.

use bytes::Bytes;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::{AccountNumber, Store, StoreError, Write};

/// Of one change, while others come in between.
const ATTEMPTS: usize = 16;
const COLLECTION_BYTES: u64 = 16 << 20;

/// One collection of one account.
#[derive(Clone, Copy)]
pub struct Collection<'a> {
    pub store: &'a dyn Store,
    pub owner: AccountNumber,
    pub name: &'static str,
}

impl Collection<'_> {
    pub async fn read<T: DeserializeOwned>(self, key: &str) -> Result<Option<T>, StoreError> {
        self.store
            .item(self.owner, self.name, key)
            .await?
            .map(|value| decode(&value))
            .transpose()
    }

    pub async fn read_all<T: DeserializeOwned>(self) -> Result<Vec<(String, T)>, StoreError> {
        let items = self.store.items(self.owner, self.name).await?;
        items
            .into_iter()
            .map(|(key, value)| Ok((key, decode(&value)?)))
            .collect()
    }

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

    /// `change` is called again where somebody else was quicker. An item that stays as it is costs no write.
    pub async fn update<T: Serialize + DeserializeOwned, R>(
        self,
        key: &str,
        mut change: impl FnMut(&mut Option<T>) -> R,
    ) -> Result<R, StoreError> {
        for _ in 0..ATTEMPTS {
            let expected = self.store.item(self.owner, self.name, key).await?;
            let mut record = expected.as_deref().map(decode).transpose()?;
            let result = change(&mut record);
            let value = record.as_ref().map(encode);
            if value == expected {
                return Ok(result);
            }
            let owner = self.owner;
            let collection = self.name.into();
            let key = key.into();
            match self
                .store
                .write(Write::SwapItem {
                    owner,
                    collection,
                    key,
                    expected,
                    value,
                    limit_bytes: COLLECTION_BYTES,
                })
                .await
            {
                Err(StoreError::Conflict(_)) => {}
                written => return written.map(|_| result),
            }
        }
        Err(StoreError::another_value(self.name, key))
    }
}

pub fn encode<T: Serialize>(value: &T) -> Bytes {
    serde_json::to_vec(value)
        .expect("all keys are texts")
        .into()
}

pub fn decode<T: DeserializeOwned>(value: &[u8]) -> Result<T, StoreError> {
    serde_json::from_slice(value)
        .map_err(|error| StoreError::Damaged(format!("an item cannot be read: {error}")))
}
