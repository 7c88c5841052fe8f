//! What every store says in the same words.

use xmpp_core::BareJid;

use crate::{AccountNumber, Draft, StoreError};

/// The longest stanza that a message may have, and the most owners.
pub const MESSAGE_BYTES: usize = (4 << 20) - 1;
pub const MESSAGE_OWNERS: usize = 50;

/// The longest key of a new item, and the longest address on a block list. Every store has an index of them, and that of
/// PostgreSQL takes 2,704 bytes, with the owner and the collection; a bare address has 2,047 at most (RFC 7622 section 3.1).
pub const KEY_BYTES: usize = 2_500;

/// `Conflict` for a key that no store takes.
pub fn check_key(key: &str) -> Result<(), StoreError> {
    match key.len() > KEY_BYTES {
        true => Err(StoreError::Conflict(format!(
            "a key has at most {KEY_BYTES} bytes"
        ))),
        false => Ok(()),
    }
}

impl Draft {
    /// `Full` for a draft that no store takes.
    pub fn check(&self) -> Result<(), StoreError> {
        if self.stanza.len() > MESSAGE_BYTES {
            return Err(StoreError::Full(format!(
                "a message has at most {MESSAGE_BYTES} bytes"
            )));
        }
        if self.owners.len() > MESSAGE_OWNERS {
            return Err(StoreError::Full(format!(
                "a message has at most {MESSAGE_OWNERS} owners"
            )));
        }
        Ok(())
    }
}

impl StoreError {
    pub fn server_stopped() -> StoreError {
        StoreError::Unavailable("the server has stopped".to_owned())
    }

    pub fn no_account(jid: &BareJid) -> StoreError {
        StoreError::Conflict(format!("there is no account {jid}"))
    }

    pub fn no_owner(owner: AccountNumber) -> StoreError {
        StoreError::Conflict(format!("there is no account with number {}", owner.0))
    }

    pub fn account_exists(jid: &BareJid) -> StoreError {
        StoreError::Conflict(format!("the account {jid} exists already"))
    }

    pub fn another_password(jid: &BareJid) -> StoreError {
        StoreError::Conflict(format!("the account {jid} has another password"))
    }

    pub fn no_item(contact: &BareJid) -> StoreError {
        StoreError::Conflict(format!("there is no item {contact} in the roster"))
    }

    pub fn another_value(collection: &str, key: &str) -> StoreError {
        StoreError::Conflict(format!("{key} of {collection} has another value"))
    }

    pub fn roster_full(limit: u32) -> StoreError {
        StoreError::Full(format!("a roster has at most {limit} items"))
    }

    pub fn block_list_full(limit: u32) -> StoreError {
        StoreError::Full(format!("a block list has at most {limit} entries"))
    }

    pub fn collection_full(limit_bytes: u64) -> StoreError {
        StoreError::Full(format!("the collection has at most {limit_bytes} bytes"))
    }

    pub fn quota_reached() -> StoreError {
        StoreError::Full("the account has uploaded as much as it may for now".to_owned())
    }

    pub fn no_slot(name: &str) -> StoreError {
        StoreError::Conflict(format!("there is no slot for {name}"))
    }

    pub fn lease_lost(job: &str) -> StoreError {
        StoreError::Conflict(format!(
            "the lease of {job} is not held any more: another does this now"
        ))
    }

    pub fn fence_passed() -> StoreError {
        StoreError::Conflict("another node has claimed the room".to_owned())
    }

    /// What is in the catalogue of the cold archive is not what the change came from.
    pub fn cold_changed() -> StoreError {
        StoreError::Conflict("the archives changed while a file of them was written".to_owned())
    }

    pub fn no_catalogue() -> StoreError {
        StoreError::Unavailable("this store has no catalogue of a cold archive".to_owned())
    }

    pub fn closed() -> StoreError {
        StoreError::Unavailable("the store is closed".to_owned())
    }
}
