//! The catalogue of the cold archive.
//!
//! The cold archive holds old MAM messages that were moved from the store into files. The store
//! keeps the catalogue that locates them. `crate::cold_archive` defines the file format and reads
//! the files.
//!
//! Each file contains all archived messages of one id range, which follows the range of the
//! previous file. All archived messages up to some id (the *reach*) are therefore in files. The
//! store may keep identical copies of them for a while.

use bytes::Bytes;
use meerkat_base::time::Millis;
use serde::{Deserialize, Serialize};

use crate::archive::PageEnd;
use crate::wrapper::store_trait;
use crate::{AccountNumber, Lease, MessageId, Owner, StoreFut};

/// The catalogue entry of a cold file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ColdFile {
    /// The file's number in the catalogue, or 0 if it has not been added yet.
    pub number: u64,
    /// The file's location, a [`BlobLocation`](crate::BlobLocation). Rewriting a file changes its
    /// location.
    pub place: String,
    /// The first id of the file's range, inclusive.
    pub first: MessageId,
    /// The last id of the file's range, inclusive.
    pub last: MessageId,
    /// The earliest message timestamp in the file.
    pub oldest: Millis,
    /// The latest message timestamp in the file.
    pub newest: Millis,
    /// The number of distinct messages.
    pub messages: u64,
    /// The number of entries: one per message and owner.
    pub entries: u64,
    /// The size of the file in bytes.
    pub bytes: u64,
    /// The byte offset of the index in the file.
    pub index_at: u64,
    /// SHA-256 of the file, in hexadecimal.
    pub sum: String,
    /// The number of deletions that have not been applied to the file yet. Rewriting the file
    /// resets it to 0.
    pub stale: u64,
}

/// One owner's entries in a cold file.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ColdPart {
    /// The account whose archive the entries belong to.
    pub owner: AccountNumber,
    /// The owner's first live entry. Entries in the file outside `first..=last` are logically
    /// deleted.
    pub first: MessageId,
    /// The owner's last live entry.
    pub last: MessageId,
    /// The number of live entries.
    pub entries: u64,
}

/// A message that is old enough to be moved to the cold archive.
#[derive(Debug, Clone)]
pub struct ColdCandidate {
    /// The message id.
    pub id: MessageId,
    /// The time at which the message was received.
    pub time: Millis,
    /// The accounts that have the message in their archives. May be empty.
    pub owners: Vec<Owner>,
    /// The serialized stanza.
    pub stanza: Bytes,
}

/// The total size of the cold archive.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct ColdUsage {
    /// The number of files.
    pub files: u64,
    /// The total size of the files in bytes.
    pub bytes: u64,
    /// The number of messages in the files.
    pub messages: u64,
}

/// A change to the catalogue. Every change except [`ColdChange::Trim`] requires the lease of
/// [`Job::Cold`](crate::Job::Cold).
#[derive(Debug, Clone, Serialize, Deserialize)]
pub enum ColdChange {
    /// Schedules a blob for deletion, because it is about to be written or is obsolete. It is not
    /// deleted if a file in the catalogue refers to it.
    Note {
        /// The location of the blob.
        place: String,
        /// The time from which the blob may be deleted.
        due: Millis,
    },
    /// Removes the note of a blob that has been deleted.
    Forget {
        /// The location of the blob.
        place: String,
    },
    /// Adds a file, which from then on supersedes the store's copies of its messages.
    ///
    /// Fails with `Conflict` if the file does not start after the reach, or if a part does not
    /// start at the same entry in the store, which means that entries were deleted in the meantime.
    Add {
        /// The new file.
        file: ColdFile,
        /// The entries of each owner in the file.
        parts: Vec<ColdPart>,
    },
    /// Replaces a file with a rewritten copy that omits the deleted entries. Fails with `Conflict`
    /// if more entries were deleted in the meantime.
    Swap {
        /// The rewritten file, with the number of the original.
        file: ColdFile,
    },
    /// Removes a file and all of its parts from the catalogue.
    Remove {
        /// The number of the file.
        number: u64,
    },
    /// Logically deletes the oldest entries of one owner in a file.
    Trim {
        /// The number of the file.
        number: u64,
        /// The account whose entries are deleted.
        owner: AccountNumber,
        /// The first remaining entry and the number of remaining entries, or `None` if none remain.
        left: Option<(MessageId, u64)>,
    },
}

store_trait! {
    /// The catalogue of the cold archive, with the operations that move messages there.
    #[wrapper(WrapCatalogue)]
    pub trait Catalogue: ColdFiles {
        /// Returns the exclusive upper bound on the ids to move, given that only messages older than
        /// `before` are moved.
        #[forward(Messages)]
        fn cold_cutoff_id<'a>(&'a self, before: Millis) -> StoreFut<'a, MessageId>;
        /// Returns the messages strictly between two ids, ordered by id.
        #[forward(Messages)]
        fn cold_candidates<'a>(
            &'a self,
            after: MessageId,
            below: MessageId,
            limit: usize,
        ) -> StoreFut<'a, Vec<ColdCandidate>>;
        /// Deletes the store's archive entries up to `up_to`, all of which must be in files. Offline
        /// queue entries are kept. Returns the number of entries or partitions deleted.
        #[forward(Write)]
        fn clear_cold<'a>(&'a self, lease: &'a Lease, up_to: MessageId) -> StoreFut<'a, u64>;
    }
}

store_trait! {
    /// Read access to the tables of the catalogue.
    #[wrapper(WrapColdFiles)]
    pub trait ColdFiles {
        /// Returns the id up to which all archived messages are in files.
        #[forward(Messages)]
        fn cold_high_water_mark<'a>(&'a self) -> StoreFut<'a, MessageId>;

        /// Returns the owner's parts that have ids strictly between `after` and `before`, starting from
        /// `end`.
        #[forward(Messages)]
        fn cold_parts<'a>(
            &'a self,
            owner: AccountNumber,
            after: MessageId,
            before: MessageId,
            end: PageEnd,
            limit: usize,
        ) -> StoreFut<'a, Vec<(ColdFile, ColdPart)>>;
        /// Returns the parts of a file, ordered by owner, starting after the owner `after`.
        #[forward(Messages)]
        fn cold_parts_of<'a>(
            &'a self,
            number: u64,
            after: AccountNumber,
            limit: usize,
        ) -> StoreFut<'a, Vec<ColdPart>>;
        /// Returns files in order, starting after the number `after`. If `stale` is true, returns only
        /// files that need rewriting.
        #[forward(Messages)]
        fn cold_files<'a>(
            &'a self,
            after: u64,
            stale: bool,
            limit: usize,
        ) -> StoreFut<'a, Vec<ColdFile>>;
        /// Returns those of `owners` whose first part is in a file with messages older than `before`.
        #[forward(Messages)]
        fn cold_expired_owners<'a>(
            &'a self,
            owners: &'a [AccountNumber],
            before: Millis,
        ) -> StoreFut<'a, Vec<AccountNumber>>;
        /// Returns the total size of the cold archive.
        #[forward(Messages)]
        fn cold_usage<'a>(&'a self) -> StoreFut<'a, ColdUsage>;
        /// Returns the locations of the blobs that are due for deletion at the time `due`.
        #[forward(Messages)]
        fn cold_deletions_due<'a>(&'a self, due: Millis, limit: usize) -> StoreFut<'a, Vec<String>>;
        /// Returns true if an account exists in a domain that is not in `domains`.
        #[forward(Messages)]
        fn has_other_domains<'a>(&'a self, domains: &'a [String]) -> StoreFut<'a, bool>;
    }
}
