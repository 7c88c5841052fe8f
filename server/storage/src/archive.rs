//! Queries on MAM archives (XEP-0313).
//!
//! An archive is ordered by message id, and its ids increase in commit order. A reader that
//! continues after the last id it has seen therefore misses no message.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::num::NonZeroUsize;

use ahash::RandomState;
use lru::LruCache;
use meerkat_base::time::Millis;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::canonical_combining_class;
use xmpp_core::BareJid;

use crate::wrapper::store_trait;
use crate::{AccountNumber, EntryKind, Lease, MessageId, StoreError, StoreFut, StoredMessage};

/// A hash of the other party's bare JID, as stored in an archive's index.
///
/// The index has one entry per message and owner, so it stores a number instead of the JID. The
/// hash function must never change. Collisions are about as likely as with 64 random bits.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Default, Serialize, Deserialize,
)]
pub struct RemoteJidHash(pub u64);

/// The capacity of the per-thread hash cache. All messages of a conversation have the same two
/// JIDs.
const HASH_CACHE_CAPACITY: NonZeroUsize = NonZeroUsize::new(1024).unwrap();

thread_local! {
    static PEERS: RefCell<LruCache<BareJid, RemoteJidHash, RandomState>> =
        RefCell::new(LruCache::with_hasher(HASH_CACHE_CAPACITY, RandomState::new()));
}

impl RemoteJidHash {
    /// Returns the hash of `jid`: the first 64 bits of its SHA-256 digest.
    pub fn of(jid: &BareJid) -> RemoteJidHash {
        PEERS.with_borrow_mut(|peers| *peers.get_or_insert_ref(jid, || RemoteJidHash::hash_of(jid)))
    }

    fn hash_of(jid: &BareJid) -> RemoteJidHash {
        let digest = Sha256::digest(jid.as_str().as_bytes());
        RemoteJidHash(
            digest
                .iter()
                .take(8)
                .fold(0, |number, byte| number << 8 | u64::from(*byte)),
        )
    }
}

/// The conditions of an archive query. A message must meet all conditions that are set.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct ArchiveFilter {
    /// Matches messages from or to this JID.
    pub with: Option<RemoteJidHash>,
    /// Matches messages from or to any of these JIDs, in one pass over the owner's archive. It must not
    /// be combined with `with`, `ids` or `text`.
    pub with_any: Option<Vec<RemoteJidHash>>,
    /// Matches messages saved at or after this time.
    pub start: Option<Millis>,
    /// Matches messages saved at or before this time.
    pub end: Option<Millis>,
    /// Matches messages with a greater id.
    pub after: Option<MessageId>,
    /// Matches messages with a smaller id.
    pub before: Option<MessageId>,
    /// Matches only these ids, of which there are at most [`ArchiveFilter::MAX_IDS`].
    pub ids: Option<Vec<MessageId>>,
    /// If true, matches only messages that the owner sent.
    pub sent: bool,
    /// Matches messages whose body contains all [`search_terms`] of this text, in any order. A
    /// store need not support this unless full-text search is enabled.
    pub text: Option<String>,
}

/// Splits a text into search terms: runs of letters and digits, in lower case and without
/// diacritics.
pub fn search_terms(text: &str) -> impl Iterator<Item = String> {
    let words = text.split(|c: char| !c.is_alphanumeric() && canonical_combining_class(c) == 0);
    let plain = |word: &str| -> String {
        if word.is_ascii() {
            return word.to_ascii_lowercase();
        }
        word.to_lowercase()
            .nfd()
            .filter(|c| canonical_combining_class(*c) == 0)
            .nfc()
            .collect()
    };
    words.map(plain).filter(|word| !word.is_empty())
}

impl ArchiveFilter {
    /// The maximum length of [`ArchiveFilter::ids`].
    pub const MAX_IDS: usize = 256;

    /// Returns whether a message from or to this JID can match.
    pub fn admits(&self, peer: RemoteJidHash) -> bool {
        self.with.is_none_or(|with| with == peer)
            && self.with_any.as_ref().is_none_or(|any| any.contains(&peer))
    }
}

/// The end of the result set from which a page is taken. The page is ordered by id in both cases.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PageEnd {
    /// The first matching messages.
    Oldest,
    /// The last matching messages.
    Newest,
}

/// The end of an archive, which apps request at every start.
#[derive(Debug, Clone, Default)]
pub struct NewestPage {
    /// The newest messages, ordered by id.
    pub messages: Vec<StoredMessage>,
    /// The number of messages before them, as far as they were counted.
    pub earlier: u64,
    /// Whether the owner has offline messages, if the same statement could find that out.
    pub has_queued: Option<bool>,
}

impl NewestPage {
    /// Completes a page with separate reads. It must hold or count all messages from `before` on.
    /// For the limits, see [`Archive::newest_page`].
    pub async fn complete<A: Archive + ?Sized>(
        mut self,
        archive: &A,
        owner: AccountNumber,
        before: Option<MessageId>,
        limit: usize,
        count_limit: u64,
    ) -> Result<NewestPage, StoreError> {
        let mut filter = ArchiveFilter {
            before,
            ..ArchiveFilter::default()
        };
        let missing = limit - self.messages.len();
        if missing > 0 {
            let mut older = archive
                .archived(owner, &filter, PageEnd::Newest, missing)
                .await?;
            filter.before = older.first().map(|message| message.id);
            older.append(&mut self.messages);
            self.messages = older;
        }
        if self.messages.len() == limit && self.earlier < count_limit {
            let uncounted = count_limit - self.earlier;
            self.earlier += archive.count_archived(owner, &filter, uncounted).await?;
        }
        Ok(self)
    }
}

/// The oldest or the newest id of several archives, by owner. Empty archives are omitted.
pub type ArchiveEnds = BTreeMap<AccountNumber, MessageId>;

store_trait! {
    /// Read access to MAM archives, and their maintenance.
    #[wrapper(WrapArchive)]
    pub trait Archive {
        /// Returns up to `limit` matching messages from the owner's archive. The archive of a deleted
        /// account is empty.
        #[forward(Messages)]
        fn archived<'a>(
            &'a self,
            owner: AccountNumber,
            filter: &'a ArchiveFilter,
            end: PageEnd,
            limit: usize,
        ) -> StoreFut<'a, Vec<StoredMessage>>;
        /// Counts the matching messages, up to `at_most`.
        #[forward(Messages)]
        fn count_archived<'a>(
            &'a self,
            owner: AccountNumber,
            filter: &'a ArchiveFilter,
            at_most: u64,
        ) -> StoreFut<'a, u64>;
        /// Returns the owner's newest `limit` messages, and counts up to `count_limit` earlier ones.
        /// `limit` must be positive.
        #[forward(Messages)]
        fn newest_page<'a>(
            &'a self,
            owner: AccountNumber,
            limit: usize,
            count_limit: u64,
        ) -> StoreFut<'a, NewestPage> {
            Box::pin(NewestPage::default().complete(self, owner, None, limit, count_limit))
        };
        /// Returns one end of the archives of existing accounts.
        #[forward(Messages)]
        fn archive_ends<'a>(
            &'a self,
            owners: &'a [AccountNumber],
            end: PageEnd,
        ) -> StoreFut<'a, ArchiveEnds> {
            Box::pin(async move {
                let (mut ends, all) = (ArchiveEnds::new(), ArchiveFilter::default());
                for &owner in owners {
                    let page = self.archived(owner, &all, end, 1).await?;
                    ends.extend(page.first().map(|message| (owner, message.id)));
                }
                Ok(ends)
            })
        };
        /// Returns those of `owners` whose oldest entry of this kind is older than `before`, in any
        /// order. The result may include others, and repetitions.
        #[forward(Messages)]
        fn expired_owners<'a>(
            &'a self,
            kind: EntryKind,
            owners: &'a [AccountNumber],
            before: Millis,
        ) -> StoreFut<'a, Vec<AccountNumber>>;
        /// Checks every message and archive entry for consistency, in batches, while the store is in
        /// use. This can take minutes.
        #[forward(Messages)]
        fn verify_archives<'a>(&'a self) -> StoreFut<'a, ArchiveCheckReport>;
        /// Returns the length in days of the partition that [`Archive::maintain_archives`] drops next.
        /// Returns `None` if the store has no partitions, and deletes messages only in batches.
        #[forward(Local)]
        fn oldest_partition_days<'a>(&'a self) -> StoreFut<'a, Option<u64>> {
            Box::pin(std::future::ready(Ok(None)))
        };
        /// Maintains the partitions or files that hold the archives, if the store has any. Runs under
        /// the lease of a job.
        #[forward(Local)]
        fn maintain_archives<'a>(
            &'a self,
            _lease: &'a Lease,
            _keep: &'a RetentionPolicy,
        ) -> StoreFut<'a, MaintenanceReport> {
            Box::pin(std::future::ready(Ok(MaintenanceReport::default())))
        };
    }
}

/// The retention policy of the served domains.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct RetentionPolicy {
    /// All served domains. The archives of other domains do not expire.
    pub domains: Vec<String>,
    /// Messages older than this have expired in every domain. `None` if a domain keeps messages
    /// indefinitely.
    pub before: Option<Millis>,
}

/// The result of [`Archive::maintain_archives`].
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct MaintenanceReport {
    /// The partitions that were created in advance.
    pub created: Vec<String>,
    /// The partitions and cold files that were dropped.
    pub dropped: Vec<String>,
    /// The number of messages from dropped partitions that were kept because they are still in an
    /// offline queue.
    pub still_queued: u64,
}

/// The result of a consistency check of all messages and entries.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ArchiveCheckReport {
    /// The number of stored messages.
    pub messages: u64,
    /// The number of archive entries.
    pub archived: u64,
    /// The number of offline queue entries.
    pub waiting: u64,
    /// Error: entries whose message is missing.
    pub without_message: u64,
    /// Error: messages that no entry refers to and that are not scheduled for deletion.
    pub without_entry: u64,
    /// Error: entries whose owner is not listed in the message, is listed with a different role or
    /// peer, or cannot be found through the message.
    pub not_named: u64,
    /// Error: messages whose stanza, owners or timestamp cannot be parsed.
    pub unreadable: u64,
    /// Error: ids that were assigned twice, or that exceed the next id to be assigned.
    pub wrong_ids: u64,
    /// Messages whose timestamp precedes that of the previous message by more than
    /// [`MAX_TIME_SKEW`]. This is not an error, but a query by time may miss them.
    pub out_of_order: u64,
}

impl ArchiveCheckReport {
    /// Returns the total number of errors found.
    pub fn faults(&self) -> u64 {
        self.without_message
            + self.without_entry
            + self.not_named
            + self.unreadable
            + self.wrong_ids
    }
}

/// The maximum commit delay or backward clock step that a query by time tolerates without missing a
/// message.
pub const MAX_TIME_SKEW: Millis = 10 * 60 * 1000;
