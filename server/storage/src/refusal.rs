//! The limits that all stores enforce, and constructors for the errors that all of them return.

use xmpp_core::BareJid;

use crate::{AccountNumber, NewMessage, Space, StoreError, StoreLimit};

/// The maximum size of a message's stanza in bytes.
pub const MESSAGE_BYTES: usize = (4 << 20) - 1;
/// The maximum number of accounts that store one message.
pub const MESSAGE_OWNERS: usize = 50;

/// The maximum length of a new item's key, and of a JID on a block list.
///
/// Every store indexes these. A PostgreSQL index entry holds 2,704 bytes, including the owner and
/// the collection. A bare JID has at most 2,047 bytes (RFC 7622 section 3.1).
pub const KEY_BYTES: usize = 2_500;

/// Fails with `Conflict` if `key` is longer than [`KEY_BYTES`].
pub fn check_key(key: &str) -> Result<(), StoreError> {
    if key.len() > KEY_BYTES {
        Err(StoreError::Conflict(format!(
            "a key may have at most {KEY_BYTES} bytes"
        )))
    } else {
        Ok(())
    }
}

impl NewMessage {
    /// Fails with `Full` if the message exceeds [`MESSAGE_BYTES`] or [`MESSAGE_OWNERS`].
    pub fn check(&self) -> Result<(), StoreError> {
        if self.stanza.len() > MESSAGE_BYTES {
            return Err(StoreError::Full(StoreLimit::MessageBytes));
        }
        if self.owners.len() > MESSAGE_OWNERS {
            return Err(StoreError::Full(StoreLimit::MessageOwners));
        }
        Ok(())
    }
}

impl StoreError {
    /// Returns `Unavailable` for an operation after the server has shut down.
    pub fn server_stopped() -> StoreError {
        StoreError::Unavailable("the server has stopped".to_owned())
    }

    /// Returns `Conflict` for a JID that has no account.
    pub fn no_account(jid: &BareJid) -> StoreError {
        StoreError::Conflict(format!("there is no account {jid}"))
    }

    /// Returns `Conflict` for an unknown account number.
    pub fn no_owner(owner: AccountNumber) -> StoreError {
        StoreError::Conflict(format!("there is no account with number {}", owner.0))
    }

    /// Returns `Conflict` for an attempt to create an existing account.
    pub fn account_exists(jid: &BareJid) -> StoreError {
        StoreError::Conflict(format!("the account {jid} exists already"))
    }

    /// Returns `Conflict` for a password that was changed concurrently.
    pub fn password_changed(jid: &BareJid) -> StoreError {
        StoreError::Conflict(format!("the password of the account {jid} has changed"))
    }

    /// Returns `Conflict` for a contact that is not in the roster.
    pub fn no_item(contact: &BareJid) -> StoreError {
        StoreError::Conflict(format!("there is no item {contact} in the roster"))
    }

    /// Returns `Conflict` for a failed compare-and-swap of an item.
    pub fn value_changed(collection: &str, key: &str) -> StoreError {
        StoreError::Conflict(format!(
            "the item {key} of {collection} was changed concurrently"
        ))
    }

    /// Returns `Full` for a roster that has reached its limit.
    pub fn roster_full(limit: u32) -> StoreError {
        StoreError::Full(StoreLimit::RosterItems(limit))
    }

    /// Returns `Full` for a block list that has reached its limit.
    pub fn block_list_full(limit: u32) -> StoreError {
        StoreError::Full(StoreLimit::BlockListEntries(limit))
    }

    /// Returns `Full` for a collection that has reached its size limit.
    pub fn collection_full(limit_bytes: u64) -> StoreError {
        StoreError::Full(StoreLimit::CollectionBytes(limit_bytes))
    }

    /// Returns `Full` for an exhausted upload quota.
    pub fn quota_reached() -> StoreError {
        StoreError::Full(StoreLimit::UploadQuota)
    }

    /// Returns `OutOfSpace` for a disk, database or bucket that cannot hold the data.
    pub fn no_space(description: String) -> StoreError {
        StoreError::OutOfSpace(Space::Device(description))
    }

    /// Returns `Conflict` for an upload without a usable slot.
    pub fn no_slot(name: &str) -> StoreError {
        StoreError::Conflict(format!("there is no upload slot for {name}"))
    }

    /// Returns `Conflict` for a write under an expired or superseded lease.
    pub fn lease_lost(job: &str) -> StoreError {
        StoreError::Conflict(format!(
            "the lease of {job} has expired or is held by another node"
        ))
    }

    /// Returns `Conflict` for a room write with an outdated fencing epoch.
    pub fn stale_fence() -> StoreError {
        StoreError::Conflict("another node has claimed the room".to_owned())
    }

    /// Returns `Conflict` for a cold archive change that was computed from outdated data.
    pub fn cold_changed() -> StoreError {
        StoreError::Conflict("the archives changed while a cold file was being written".to_owned())
    }

    /// Returns `Unavailable` for a store that does not support a cold archive.
    pub fn no_catalogue() -> StoreError {
        StoreError::Unavailable("this store has no cold archive catalogue".to_owned())
    }

    /// Returns `Unavailable` for an operation on a closed store.
    pub fn closed() -> StoreError {
        StoreError::Unavailable("the store is closed".to_owned())
    }
}
