//! Finds the stored versions of a message: its original, and its corrections (XEP-0308).
//!
//! No store indexes the IDs that senders choose, because that would cost a write for each message. The
//! search reads the conversation backwards to the original, and from there forwards.

use std::collections::BTreeMap;

use ahash::HashSet;
use bytes::Bytes;
use meerkat_base::future::Fut;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{MessageId, StoreError};

use super::entry::{Author, Entry};
use super::reference::{CORRECTION, is_tombstone};
use super::source::{MessageSource, ScanBudget, SourceKind, StoredEntry, may_contain};
use super::timeline::Timeline;
use super::tombstone::tombstone_payload;

/// Maximum number of stanzas that one search keeps.
const MAX_RELATED: usize = 4_096;
/// Beyond this size, the search keeps the content of only the latest correction.
const CONTENT_BYTES: usize = 8 << 20;
/// With more IDs than this, parsing a stanza is faster than looking for each in its bytes.
const FEW_IDS: usize = 16;

/// A search in all places that may store a message of one conversation.
pub struct VersionSearch<'a, 'b> {
    /// The places, the most likely one first.
    pub sources: &'b [MessageSource<'a>],
    /// The limits. At them, the search returns what it has found.
    pub budget: &'b mut ScanBudget<'a>,
}

/// A message with its corrections.
pub struct MessageHistory {
    /// The oldest correction takes this place if the original has expired.
    pub original: StoredEntry,
    /// The corrections, oldest first.
    pub corrections: Vec<StoredEntry>,
    /// The positions of the versions, and of the later messages that have taken over their IDs.
    pub related: Vec<MessageId>,
    /// Whether the author has given a later message the same ID, which a reference would then mean.
    pub is_id_reused: bool,
}

impl VersionSearch<'_, '_> {
    /// Returns the author's latest version with this ID, of any kind, before a position. If that has
    /// expired, it returns the oldest correction that names the ID.
    pub fn find<'c>(
        &'c mut self,
        author: &'c Author,
        id: &'c str,
        before: Option<MessageId>,
    ) -> Fut<'c, Result<Option<StoredEntry>, StoreError>> {
        Box::pin(async move {
            let is_candidate =
                |it: &StoredEntry| it.entry.is_version() && it.entry.author.is_same(author);
            for source in self.sources {
                if let Some(position) = source.position_of(id).await?
                    && before.is_none_or(|before| position < before)
                    && let Some(found) = source.at(position).await?.filter(is_candidate)
                {
                    return Ok(Some(found));
                }
            }
            let (mut found, mut orphan) = (None::<StoredEntry>, None::<StoredEntry>);
            for source in self.sources {
                let filter = ArchiveFilter {
                    after: found.as_ref().map(|found| found.entry.id),
                    before,
                    ..ArchiveFilter::default()
                };
                let end = match source.kind {
                    SourceKind::OfflineQueue => PageEnd::Oldest,
                    SourceKind::Account | SourceKind::Room => PageEnd::Newest,
                };
                let mut scan = source.scan(filter, end);
                while let Some(saved) = scan.next_within(self.budget).await? {
                    let parsed = may_contain(&saved, id).then(|| source.parse(saved));
                    let Some(version) = parsed.flatten().filter(is_candidate) else {
                        continue;
                    };
                    let is_oldest = |known: &StoredEntry| version.entry.id < known.entry.id;
                    if version.entry.has_id(id) {
                        found = Some(version);
                        if end == PageEnd::Newest {
                            break;
                        }
                    } else if version.entry.corrects() == Some(id)
                        && orphan.as_ref().is_none_or(is_oldest)
                    {
                        orphan = Some(version);
                    }
                }
            }
            Ok(found.or(orphan))
        })
    }

    /// Returns the message of which `version` is a version. Any other stanza is returned alone.
    pub fn history(&mut self, version: StoredEntry) -> Fut<'_, Result<MessageHistory, StoreError>> {
        Box::pin(async move {
            if !version.entry.is_version() {
                return Ok(MessageHistory::of(version));
            }
            let mut related = self.back_to_original(version.clone()).await?;
            self.add_later(&mut related).await?;
            let decode = |id: &str| {
                let mut sources = self.sources.iter();
                sources.find_map(|it| it.router.stanza_ids().decode(it.number, id))
            };
            let timeline = Timeline::of(related.values().map(|it| &it.entry), |_| true, decode);
            let message = timeline.message_at(version.entry.id);
            let own: Vec<_> = (message.iter().flat_map(|it| it.versions()))
                .map(|entry| entry.id)
                .collect();
            let is_id_reused = message.is_some_and(|message| {
                let original = message.original;
                let latest =
                    client_id(original).and_then(|id| timeline.message_named(&original.author, id));
                latest.is_some_and(|latest| latest.original.id != original.id)
            });
            drop(timeline);
            let positions = related.keys().copied().collect();
            let mut versions = own.iter().filter_map(|id| related.remove(id));
            Ok(MessageHistory {
                original: versions.next().unwrap_or(version),
                corrections: versions.collect(),
                related: positions,
                is_id_reused,
            })
        })
    }

    /// Returns a version, its original, and the corrections that link them. Some clients name the
    /// previous correction instead of the original.
    pub(super) async fn back_to_original(
        &mut self,
        version: StoredEntry,
    ) -> Result<BTreeMap<MessageId, StoredEntry>, StoreError> {
        let mut oldest = version.entry.clone();
        let mut bytes = 0;
        let mut chain = BTreeMap::from([(oldest.id, version)]);
        while let Some(id) = oldest.corrects()
            && chain.len() < MAX_RELATED
            && let Some(mut earlier) = self.find(&oldest.author, id, Some(oldest.id)).await?
        {
            let is_orphan = earlier.entry.corrects() == Some(id) && !earlier.entry.has_id(id);
            bytes += earlier.saved.stanza.len();
            if bytes > CONTENT_BYTES && earlier.entry.corrects().is_some() {
                earlier.drop_content();
            }
            oldest = earlier.entry.clone();
            chain.insert(oldest.id, earlier);
            if is_orphan || self.budget.is_spent() {
                break;
            }
        }
        Ok(chain)
    }

    /// Adds the author's later stanzas that name an ID of the message or reuse one, and the owners of
    /// all. The cold archive keeps a tombstone for each owner.
    async fn add_later(
        &mut self,
        related: &mut BTreeMap<MessageId, StoredEntry>,
    ) -> Result<(), StoreError> {
        let Some(original) = related.values().next().map(|it| it.entry.clone()) else {
            return Ok(());
        };
        let sources = self.sources;
        let ids_of = |version: &StoredEntry| -> Vec<String> {
            let entry = &version.entry;
            let own = entry.ids().chain(entry.corrects()).map(str::to_owned);
            own.chain(sources.iter().map(|it| it.stanza_id(entry)))
                .collect()
        };
        let mut ids: HashSet<String> = related.values().flat_map(ids_of).collect();
        let (mut bytes, mut latest) = (0, None);
        for source in sources {
            let filter = ArchiveFilter {
                after: Some(MessageId(original.id.0.saturating_sub(1))),
                ..ArchiveFilter::default()
            };
            let mut scan = source.scan(filter, PageEnd::Oldest);
            while let Some(saved) = scan.next_within(self.budget).await? {
                if let Some(known) = related.get_mut(&saved.id) {
                    if !known.owners.contains(&source.number) {
                        known.owners.push(source.number);
                    }
                    continue;
                }
                let may_relate = related.len() < MAX_RELATED
                    && (ids.len() > FEW_IDS
                        || may_contain(&saved, CORRECTION)
                        || ids.iter().any(|id| may_contain(&saved, id)));
                let parsed = may_relate.then(|| source.parse(saved)).flatten();
                let is_authors = |it: &StoredEntry| it.entry.author.is_same(&original.author);
                let Some(mut later) = parsed.filter(|it| it.entry.is_version() && is_authors(it))
                else {
                    continue;
                };
                if later.entry.corrects().is_some_and(|id| ids.contains(id)) {
                    ids.extend(ids_of(&later));
                    bytes += later.saved.stanza.len();
                    let previous = latest.replace(later.entry.id);
                    if bytes > CONTENT_BYTES
                        && let Some(previous) = previous.and_then(|id| related.get_mut(&id))
                    {
                        previous.drop_content();
                    }
                } else if later.entry.ids().any(|id| ids.contains(id)) {
                    later.drop_content();
                } else {
                    continue;
                }
                related.insert(later.entry.id, later);
            }
        }
        Ok(())
    }
}

impl MessageHistory {
    /// Returns the history of a message that has no corrections.
    pub fn of(original: StoredEntry) -> MessageHistory {
        MessageHistory {
            related: vec![original.entry.id],
            original,
            corrections: Vec::new(),
            is_id_reused: false,
        }
    }

    /// Returns the original and its corrections.
    pub fn versions(&self) -> impl Iterator<Item = &StoredEntry> {
        std::iter::once(&self.original).chain(&self.corrections)
    }

    /// Returns the latest version.
    pub fn latest(&self) -> &StoredEntry {
        self.corrections.last().unwrap_or(&self.original)
    }

    /// Returns whether the message was removed. A later correction does not restore it.
    pub fn is_removed(&self) -> bool {
        is_tombstone(&self.original.stanza)
    }

    /// Returns whether all versions are tombstones.
    pub fn is_erased(&self) -> bool {
        self.versions().all(|it| is_tombstone(&it.stanza))
    }

    /// Returns the ID by which clients know the original (XEP-0308 section 4).
    pub fn client_id(&self) -> Option<String> {
        client_id(&self.original.entry).map(str::to_owned)
    }
}

fn client_id(original: &Entry) -> Option<&str> {
    let own = || original.sender_ids.first().map(String::as_str);
    original.corrects().or_else(own)
}

impl StoredEntry {
    /// Returns the `id` attribute, or an empty string.
    pub fn id(&self) -> &str {
        self.stanza.id.as_deref().unwrap_or_default()
    }

    /// Keeps only what a tombstone needs.
    fn drop_content(&mut self) {
        if !is_tombstone(&self.stanza) {
            self.stanza.payload = tombstone_payload(&self.stanza, self.entry.former_id.is_some());
            self.saved.stanza = Bytes::new();
        }
    }
}
