//! The error of every store operation. `refusal.rs` has constructors for the common cases.

use crate::InDoubtCommit;
use crate::idempotency::KeyHash;
use crate::refusal::{MESSAGE_BYTES, MESSAGE_OWNERS};

/// The reason why a store operation failed. Except for `InDoubt`, nothing was written, and the
/// sender gets a temporary error (type `wait`).
///
/// A failed commit returns a clone of its error to each write in it. The variants therefore hold a
/// backend's description of a driver error, and not that error itself.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum StoreError {
    /// The store is temporarily unavailable: locked, read-only, unreachable or shutting down.
    #[error("the store is not available: {0}")]
    Unavailable(String),
    /// The write conflicts with the stored state, for example because an account already exists or
    /// does not exist.
    #[error("the store refused: {0}")]
    Conflict(String),
    /// A limit of the account or of the request is reached. Clients may see the description.
    #[error("the store is full: {0}")]
    Full(StoreLimit),
    /// The server has run out of space. The error is temporary, and its description is only for the
    /// operator.
    #[error("the store is full: {0}")]
    OutOfSpace(Space),
    /// The stored data is corrupt.
    #[error("the store is damaged: {0}")]
    Corrupt(String),
    /// The write may have been committed: the sender gets neither an acknowledgement nor an error.
    #[error("the outcome of the write is unknown: {}", .0.reason())]
    InDoubt(InDoubtCommit),
    /// Other requests have stored these idempotency keys.
    #[error("the store refused: {}", self.reason())]
    KeysUsed(Vec<KeyHash>),
}

/// The limit that a [`StoreError::Full`] has reached.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum StoreLimit {
    /// The size of one stanza.
    #[error("a message may have at most {} bytes", MESSAGE_BYTES)]
    MessageBytes,
    /// The number of accounts that store one message.
    #[error("a message may be stored for at most {} accounts", MESSAGE_OWNERS)]
    MessageOwners,
    /// The number of items in a roster.
    #[error("a roster may have at most {0} items")]
    RosterItems(u32),
    /// The number of JIDs on a block list.
    #[error("a block list may have at most {0} entries")]
    BlockListEntries(u32),
    /// The total size of an account's items in one collection.
    #[error("the collection may have at most {0} bytes")]
    CollectionBytes(u64),
    /// The number or total size of an account's uploads.
    #[error("the account has reached its upload quota")]
    UploadQuota,
    /// The number of an account's PubSub nodes.
    #[error("an account may have at most {0} nodes")]
    PubsubNodes(u64),
    /// The total size of an account's PubSub nodes.
    #[error("the nodes of an account may hold at most {0} bytes")]
    PubsubBytes(u64),
    /// The amount of the cold archive that one query may read.
    #[error("the query scans too many old messages: request a shorter time range")]
    ColdScanBytes,
}

/// The space that a [`StoreError::OutOfSpace`] has used up.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Space {
    /// The event outbox.
    #[error("the event outbox is full (outbox.max_bytes)")]
    Outbox,
    /// A disk, database or bucket, with the backend's description.
    #[error("{0}")]
    Device(String),
}

impl StoreError {
    /// Returns the description without the prefix that names the kind of error.
    pub fn reason(&self) -> String {
        match self {
            StoreError::Unavailable(why) | StoreError::Conflict(why) | StoreError::Corrupt(why) => {
                why.clone()
            }
            StoreError::Full(limit) => limit.to_string(),
            StoreError::OutOfSpace(space) => space.to_string(),
            StoreError::InDoubt(doubt) => doubt.reason().to_owned(),
            StoreError::KeysUsed(_) => "another request has the idempotency key".to_owned(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reason_omits_the_kind_of_error() {
        let error = StoreError::roster_full(5);
        assert_eq!(error.reason(), "a roster may have at most 5 items");
        assert_eq!(
            error.to_string(),
            "the store is full: a roster may have at most 5 items"
        );
    }

    /// The error is part of every result on the path of a message.
    #[test]
    fn error_is_small() {
        assert!(size_of::<StoreError>() <= 32);
    }
}
