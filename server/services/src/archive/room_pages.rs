//! The newest page of each room's archive, which all of its members request.
//!
//! The room permits each query, and names the version of its archive. A page is used only for that
//! version, and only while the node's caches are exact, because retention and purges bypass the room.

use std::sync::{Arc, OnceLock};

use bytes::Bytes;
use meerkat_base::size_limited_lru::SizeLimitedLru;
use meerkat_base::time::Millis;
use meerkat_router::Router;
use meerkat_storage::archive::NewestPage;
use meerkat_storage::{AccountNumber, MessageId, StoreError, StoredMessage};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio::time::Instant;
use xmpp_core::{Stanza, StreamError};

use super::position::COUNT_LIMIT;

const TOTAL_BYTES: usize = 64 << 20;
const PAGE_BYTES: usize = 512 << 10;
/// The memory that an entry or a message needs besides the stored and the parsed payload.
const OVERHEAD_BYTES: usize = 512;

/// An LRU cache of pages, limited in bytes.
#[derive(Default)]
pub struct RoomPages {
    state: Mutex<State>,
    /// Shared with each [`Deletion`].
    deletions: Arc<()>,
}

/// The end of an archive. Its copies share the parsed form of each message.
#[derive(Clone, Default)]
pub(super) struct SharedPage {
    pub stored: NewestPage,
    /// One for each message of a cached page. Empty otherwise, because the page is used once.
    parsed: Vec<Arc<OnceLock<Stanza>>>,
}

/// Identifies the content of a room's archive.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ArchiveVersion {
    /// A node and a number that is unique on it. Any write other than a save replaces them.
    revision: (u32, u64),
    /// The last message that was saved in this revision.
    newest: MessageId,
}

/// Keeps the cache empty until it is dropped. The other nodes then distrust theirs.
#[must_use]
pub struct Deletion {
    _count: Arc<()>,
    router: Option<Arc<Router>>,
}

/// The moment before a read of an archive, for [`RoomPages::may_have_deleted_since`].
#[derive(Clone, Copy)]
pub struct ReadStart {
    time: Instant,
    clearings: Option<u64>,
}

#[derive(Default)]
struct State {
    entries: SizeLimitedLru<AccountNumber, Entry, TOTAL_BYTES>,
    /// How often the cache was cleared. A read that overlaps that is not cached.
    clearings: u64,
}

/// A page of at most `limit` messages, whose read began at `since`.
#[derive(Clone)]
struct Entry {
    page: SharedPage,
    version: ArchiveVersion,
    limit: usize,
    since: Instant,
}

impl ArchiveVersion {
    /// Returns a version that no page has.
    pub fn new(router: &Router) -> ArchiveVersion {
        let unique = router.cluster().next_session();
        ArchiveVersion {
            revision: (unique.node.0, unique.number),
            newest: MessageId(0),
        }
    }
}

impl RoomPages {
    /// Adds the messages that a room has saved under these IDs, each as its time and stanza, and
    /// advances its version.
    pub fn append(
        &self,
        room: AccountNumber,
        version: &mut ArchiveVersion,
        ids: &[MessageId],
        saved: &[(Millis, Bytes)],
    ) {
        let before = *version;
        version.newest = ids.last().copied().unwrap_or(before.newest);
        let mut state = self.state.lock();
        let Some(mut entry) = state
            .entries
            .remove(&room)
            .filter(|it| it.version == before)
        else {
            return;
        };
        let page = &mut entry.page;
        for (id, (time, stanza)) in ids.iter().zip(saved) {
            // The page may have been read after the commit.
            if page.stored.messages.last().is_none_or(|last| last.id < *id) {
                page.stored.messages.push(StoredMessage {
                    id: *id,
                    time: *time,
                    archived: true,
                    // The original may have spare capacity, which is not counted.
                    stanza: Bytes::copy_from_slice(stanza),
                });
                page.parsed.push(Arc::default());
                keep_newest(page, entry.limit);
            }
        }
        entry.version = *version;
        state.insert(room, entry);
    }

    /// Suspends the cache while messages are deleted without the knowledge of their rooms.
    pub fn begin_deletion(&self, router: &Arc<Router>) -> Deletion {
        let deletion = Deletion {
            _count: self.deletions.clone(),
            router: Some(router.clone()),
        };
        self.clear();
        deletion
    }

    /// Returns the current moment, for data that is about to be read and cached elsewhere.
    pub fn read_start(&self) -> ReadStart {
        let (time, clearings) = (Instant::now(), self.begin_read());
        ReadStart { time, clearings }
    }

    /// Returns false if no node has purged or expired a message since that moment.
    pub fn may_have_deleted_since(&self, start: ReadStart, router: &Router) -> bool {
        let clearings = self.state.lock().clearings;
        start.clearings != Some(clearings) || !router.is_exact_since(start.time)
    }

    /// Drops all pages.
    pub fn clear(&self) {
        let mut state = self.state.lock();
        state.entries = SizeLimitedLru::default();
        state.clearings += 1;
    }

    /// Returns the newest `limit` messages of a room, from memory if possible.
    pub(super) async fn newest(
        &self,
        room: AccountNumber,
        version: ArchiveVersion,
        limit: usize,
        router: &Router,
    ) -> Result<SharedPage, StoreError> {
        let earlier = self.state.lock().entries.get(&room);
        if let Some(entry) = &earlier
            && let Some(page) = entry.page_for(version, limit)
            && router.is_exact_since(entry.since)
        {
            return Ok(page);
        }
        let (since, clearings) = (Instant::now(), self.begin_read());
        let mut page = SharedPage::read(room, limit, router).await?;
        if clearings.is_some() && router.is_exact_since(since) {
            page.share_parsed(earlier.map_or_default(|entry| entry.page));
            let page = page.clone();
            let entry = Entry {
                page,
                version,
                limit,
                since,
            };
            self.end_read(room, clearings, entry);
        }
        Ok(page)
    }

    /// Returns `None` if the result of the read must not be cached.
    fn begin_read(&self) -> Option<u64> {
        let state = self.state.lock();
        (Arc::strong_count(&self.deletions) == 1).then_some(state.clearings)
    }

    fn end_read(&self, room: AccountNumber, clearings: Option<u64>, entry: Entry) {
        let mut state = self.state.lock();
        if clearings == Some(state.clearings) {
            state.insert(room, entry);
        }
    }
}

impl Deletion {
    /// Ends the deletion. If it has deleted anything, waits until no node uses an earlier page.
    pub async fn end(mut self, has_deleted: bool) {
        if let Some(router) = self.router.take().filter(|_| has_deleted) {
            router.peers().revoke_all_leases().await;
        }
    }
}

impl Drop for Deletion {
    fn drop(&mut self) {
        if let Some(router) = &self.router {
            drop(router.peers().revoke_all_leases());
        }
    }
}

impl SharedPage {
    /// Reads the owner's newest `limit` messages from the store.
    pub async fn read(
        owner: AccountNumber,
        limit: usize,
        router: &Router,
    ) -> Result<SharedPage, StoreError> {
        let stored = router
            .store()
            .newest_page(owner, limit, COUNT_LIMIT)
            .await?;
        let parsed = Vec::new();
        Ok(SharedPage { stored, parsed })
    }

    /// Prepares the page for the cache. The messages that `earlier` has too are not parsed again.
    fn share_parsed(&mut self, earlier: SharedPage) {
        let known = |message: &StoredMessage| {
            let mut earlier = earlier.stored.messages.iter().zip(&earlier.parsed);
            let same = earlier.find(|(it, _)| it.id == message.id && it.stanza == message.stanza);
            same.map_or_else(Arc::default, |(_, parsed)| parsed.clone())
        };
        self.parsed = self.stored.messages.iter().map(known).collect();
    }

    /// Parses a message, at most once if it is in this page and the page is cached.
    pub fn parse(&self, message: &StoredMessage) -> Result<Stanza, StreamError> {
        let at = (self.stored.messages).binary_search_by_key(&message.id, |it| it.id);
        let Some(parsed) = at.ok().and_then(|at| self.parsed.get(at)) else {
            return Stanza::read_trusted(&message.stanza);
        };
        match parsed.get() {
            Some(stanza) => Ok(stanza.clone()),
            None => Stanza::read_trusted(&message.stanza)
                .inspect(|stanza| _ = parsed.set(stanza.clone())),
        }
    }
}

impl State {
    fn insert(&mut self, room: AccountNumber, entry: Entry) {
        match entry.bytes() {
            bytes @ ..=PAGE_BYTES => self.entries.put(room, entry, bytes),
            _ => drop(self.entries.remove(&room)),
        }
    }
}

impl Entry {
    fn page_for(&self, version: ArchiveVersion, limit: usize) -> Option<SharedPage> {
        let mut page =
            (self.version == version && self.limit >= limit).then(|| self.page.clone())?;
        keep_newest(&mut page, limit);
        Some(page)
    }

    fn bytes(&self) -> usize {
        let messages = &self.page.stored.messages;
        let stanzas: usize = messages.iter().map(|it| it.stanza.len()).sum();
        2 * stanzas + OVERHEAD_BYTES * (1 + messages.len())
    }
}

fn keep_newest(page: &mut SharedPage, limit: usize) {
    let surplus = page.stored.messages.len().saturating_sub(limit);
    page.stored.messages.drain(..surplus);
    page.parsed.drain(..surplus);
    page.stored.earlier += surplus as u64;
}

#[cfg(test)]
mod tests {
    use super::*;

    const ROOM: AccountNumber = AccountNumber(7);

    const FIRST: ArchiveVersion = ArchiveVersion {
        revision: (1, 1),
        newest: MessageId(0),
    };

    /// Caches an empty page, and calls `meanwhile` during its read.
    fn read(pages: &RoomPages, meanwhile: impl FnOnce()) {
        let clearings = pages.begin_read();
        meanwhile();
        let (page, version, limit, since) = (SharedPage::default(), FIRST, 2, Instant::now());
        pages.end_read(
            ROOM,
            clearings,
            Entry {
                page,
                version,
                limit,
                since,
            },
        );
    }

    fn save(pages: &RoomPages, version: &mut ArchiveVersion, id: u64, bytes: usize) {
        pages.append(
            ROOM,
            version,
            &[MessageId(id)],
            &[(0, vec![0u8; bytes].into())],
        );
    }

    fn find(pages: &RoomPages, version: ArchiveVersion, limit: usize) -> Option<SharedPage> {
        pages
            .state
            .lock()
            .entries
            .get(&ROOM)?
            .page_for(version, limit)
    }

    #[test]
    fn page_follows_the_saves_within_its_limits() {
        let (pages, mut version) = (RoomPages::default(), FIRST);
        read(&pages, || {});
        for id in [1, 2, 3, 3] {
            save(&pages, &mut version, id, 1);
        }
        let page = find(&pages, version, 1).expect("a page");
        assert_eq!(
            (page.stored.messages[0].id, page.stored.earlier),
            (MessageId(3), 2)
        );
        assert!(find(&pages, version, 3).is_none() && find(&pages, FIRST, 1).is_none());
        save(&pages, &mut version, 4, PAGE_BYTES);
        assert!(find(&pages, version, 1).is_none());
    }

    #[test]
    fn read_that_overlaps_a_write_is_not_used() {
        let (pages, mut version) = (RoomPages::default(), FIRST);
        read(&pages, || pages.clear());
        assert!(find(&pages, version, 1).is_none());
        read(&pages, || save(&pages, &mut version, 1, 1));
        save(&pages, &mut version, 2, 1);
        assert!(find(&pages, version, 1).is_none());
        let _deletion = pages.deletions.clone();
        assert!(pages.begin_read().is_none());
    }
}
