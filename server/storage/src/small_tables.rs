//! Tables that need only a few reads and writes, and therefore no module of their own: so far, the
//! block lists, the former ids of imported messages, and idempotency keys.
//!
//! Every store passes [`SmallTables`] and [`SmallTableWrite`] on as a whole, so a new table here
//! changes no wrapper and no dispatch. See `docs/development/adding-a-table.md`.

use bytes::Bytes;
use meerkat_base::time::Millis;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use xmpp_core::Jid;

use crate::idempotency::KeyHash;
use crate::import::FormerIdHash;
use crate::wrapper::store_trait;
use crate::{AccountNumber, MessageId, Store, StoreError, StoreFut};

store_trait! {
    /// Read access to the small tables.
    #[wrapper(WrapSmallTables, Store, small_tables)]
    pub trait SmallTables {
        /// Returns the block list (XEP-0191), ordered by JID.
        #[forward(Tables)]
        fn blocked(&self, owner: AccountNumber) -> StoreFut<'_, Vec<Jid>>;
        /// Returns the value of an idempotency key. A save can store one, so a replica waits for saves.
        #[forward(Messages)]
        fn idempotency_key(&self, hash: KeyHash) -> StoreFut<'_, Option<Bytes>>;
        /// Returns the first 16 messages of the owner's archive that were imported with this former id.
        /// A store that supports no import has none.
        #[forward(Tables)]
        fn former_ids(
            &self,
            _owner: AccountNumber,
            _hash: FormerIdHash,
        ) -> StoreFut<'_, Vec<MessageId>> {
            Box::pin(std::future::ready(Ok(Vec::new())))
        };
    }
}

/// A change to one of the small tables.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub enum SmallTableWrite {
    /// Adds JIDs to the block list, all or none. `WriteResult::Jids` lists those that are new.
    /// Fails with `Conflict` if a new JID is longer than `refusal::KEY_BYTES`.
    Block {
        /// The account that owns the block list.
        owner: AccountNumber,
        /// The JIDs to block.
        jids: Vec<Jid>,
        /// The maximum number of entries. Exceeding it fails with `Full`.
        limit: u32,
    },
    /// Removes JIDs from the block list. `WriteResult::Jids` lists those that were on it.
    Unblock {
        /// The account that owns the block list.
        owner: AccountNumber,
        /// The JIDs to unblock. If empty, the whole list is cleared.
        jids: Vec<Jid>,
    },
    /// Sets or removes an idempotency key by compare-and-swap. Fails with `KeysUsed` if its value is
    /// not `expected`.
    SwapKey {
        /// The key.
        hash: KeyHash,
        /// The expected value, or `None` if the key must not exist.
        expected: Option<Bytes>,
        /// The new value, or `None` to remove an expected one.
        value: Option<Bytes>,
        /// The time at which a new key expires. An existing one keeps its time.
        expires: Millis,
    },
    /// Deletes expired idempotency keys. `WriteResult::Dropped` has their number.
    ExpireKeys {
        /// Keys that expire before this time are deleted.
        before: Millis,
        /// The maximum number of keys to delete.
        limit: u32,
    },
}

/// An account's rows in one table, for the export of its personal data.
pub struct ExportedRows {
    /// The key in the exported document.
    pub key: &'static str,
    /// One value for each row.
    pub rows: Vec<Value>,
}

/// Returns an account's personal data in the small tables.
pub async fn export(
    tables: &dyn SmallTables,
    owner: AccountNumber,
) -> Result<Vec<ExportedRows>, StoreError> {
    let blocked = tables.blocked(owner).await?;
    Ok(vec![ExportedRows {
        key: "blocked",
        rows: blocked.iter().map(|jid| json!(jid.as_str())).collect(),
    }])
}
