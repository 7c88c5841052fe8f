//! The stored idempotency keys of admin commands (delivery: api-retry).
//!
//! A key is saved in the transaction of its message, so a crash cannot separate the two, and a send
//! needs no further commit. Other commands use [`SmallTableWrite::SwapKey`].

use bytes::Bytes;
use meerkat_base::time::Millis;
use serde::{Deserialize, Serialize};

use crate::{SmallTableWrite, Store, StoreError, Write, WriteResult};

/// The number of expired keys that one write deletes.
const EXPIRY_BATCH: u32 = 500;

/// A hash of a key and its caller. It has 63 bits, so that it fits a signed column.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub struct KeyHash(pub u64);

/// A key that must not be stored yet.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewKey {
    /// Identifies the key.
    pub hash: KeyHash,
    /// The time after which the key may be deleted.
    pub expires: Millis,
    /// Describes the request and its result. The store does not interpret it.
    pub value: Bytes,
}

impl NewKey {
    /// Returns the write that stores the key without a message. It fails with `KeysUsed` if the key
    /// exists.
    pub fn into_write(self) -> Write {
        Write::SmallTable(SmallTableWrite::SwapKey {
            hash: self.hash,
            expected: None,
            value: Some(self.value),
            expires: self.expires,
        })
    }
}

/// Deletes the keys that expired before `now`.
pub async fn remove_expired(store: &dyn Store, now: Millis) -> Result<(), StoreError> {
    let write = Write::SmallTable(SmallTableWrite::ExpireKeys {
        before: now,
        limit: EXPIRY_BATCH,
    });
    while store.write(write.clone()).await? != WriteResult::Dropped(0) {}
    Ok(())
}
