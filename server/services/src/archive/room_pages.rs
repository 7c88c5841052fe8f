//! The newest page of each room's archive, which all of its members request.
//!
//! A room's task reports each of its writes here before it announces it. That keeps a page exact
//! only while this node is the database's only writer, so the nodes of a cluster cache none.

use std::sync::{Arc, OnceLock};

use bytes::Bytes;
use meerkat_base::time::Millis;
use meerkat_router::Router;
use meerkat_storage::archive::NewestPage;
use meerkat_storage::{AccountNumber, MessageId, StoreError, StoredMessage};
use parking_lot::Mutex;
use tokio::time::Instant;
use xmpp_core::{Stanza, StreamError};

use super::position::COUNT_LIMIT;
use crate::size_limited_lru::SizeLimitedLru;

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

/// Keeps the cache empty until it is dropped.
#[must_use]
pub struct Deletion {
    _count: Arc<()>,
}

#[derive(Default)]
struct State {
    entries: SizeLimitedLru<AccountNumber, Entry, TOTAL_BYTES>,
    last_ticket: u64,
}

#[derive(Clone)]
enum Entry {
    /// The read with this ticket is in progress. A write removes the entry, and so discards it.
    Reading(u64),
    /// A page of at most `limit` messages, whose read began at `since`.
    Cached {
        page: SharedPage,
        limit: usize,
        since: Instant,
    },
}

impl RoomPages {
    /// Adds the messages that a room has saved under these IDs, each as its time and stanza.
    pub fn append(&self, room: AccountNumber, ids: &[MessageId], saved: &[(Millis, Bytes)]) {
        let mut state = self.state.lock();
        let Some(Entry::Cached {
            mut page,
            limit,
            since,
        }) = state.entries.remove(&room)
        else {
            return;
        };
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
                keep_newest(&mut page, limit);
            }
        }
        state.insert(room, Entry::Cached { page, limit, since });
    }

    /// Drops a room's page. Call it after any other write of the room, and after a claim.
    pub fn forget(&self, room: AccountNumber) {
        self.state.lock().entries.remove(&room);
    }

    /// Suspends the cache while messages are deleted without the knowledge of their rooms.
    pub fn begin_deletion(&self) -> Deletion {
        let deletion = Deletion {
            _count: self.deletions.clone(),
        };
        self.clear();
        deletion
    }

    /// Drops all pages.
    pub fn clear(&self) {
        self.state.lock().entries = SizeLimitedLru::default();
    }

    /// Returns the newest `limit` messages of a room, from memory if possible.
    pub(super) async fn newest(
        &self,
        room: AccountNumber,
        limit: usize,
        router: &Router,
    ) -> Result<SharedPage, StoreError> {
        if let Some((page, since)) = self.find(room, limit)
            && router.is_only_writer_since(since)
        {
            return Ok(page);
        }
        let since = Instant::now();
        let ticket = self.begin_read(room, router.is_only_writer_since(since));
        let mut page = SharedPage::read(room, limit, router).await?;
        if let Some(ticket) = ticket {
            let count = page.stored.messages.len();
            page.parsed.resize_with(count, Arc::default);
            let page = page.clone();
            self.end_read(room, ticket, Entry::Cached { page, limit, since });
        }
        Ok(page)
    }

    fn find(&self, room: AccountNumber, wanted: usize) -> Option<(SharedPage, Instant)> {
        match self.state.lock().entries.get_mut(&room)? {
            Entry::Cached { page, limit, since } if *limit >= wanted => {
                let mut page = page.clone();
                keep_newest(&mut page, wanted);
                Some((page, *since))
            }
            _ => None,
        }
    }

    /// Returns a ticket if the result of the read may be cached.
    fn begin_read(&self, room: AccountNumber, is_only_writer: bool) -> Option<u64> {
        let mut state = self.state.lock();
        if !is_only_writer || Arc::strong_count(&self.deletions) > 1 {
            state.entries.remove(&room);
            return None;
        }
        state.last_ticket += 1;
        let ticket = state.last_ticket;
        state.insert(room, Entry::Reading(ticket));
        Some(ticket)
    }

    fn end_read(&self, room: AccountNumber, ticket: u64, entry: Entry) {
        let mut state = self.state.lock();
        if matches!(state.entries.get_mut(&room), Some(Entry::Reading(own)) if *own == ticket) {
            state.insert(room, entry);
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

    /// Parses a message, at most once if it is in this page and the page is cached.
    pub fn parse(&self, message: &StoredMessage) -> Result<Stanza, StreamError> {
        let at = (self.stored.messages).binary_search_by_key(&message.id, |it| it.id);
        let Some(parsed) = at.ok().and_then(|at| self.parsed.get(at)) else {
            return Stanza::read(&message.stanza);
        };
        match parsed.get() {
            Some(stanza) => Ok(stanza.clone()),
            None => Stanza::read(&message.stanza).inspect(|stanza| _ = parsed.set(stanza.clone())),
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
    fn bytes(&self) -> usize {
        let Entry::Cached { page, .. } = self else {
            return OVERHEAD_BYTES;
        };
        let stanzas: usize = page.stored.messages.iter().map(|it| it.stanza.len()).sum();
        2 * stanzas + OVERHEAD_BYTES * (1 + page.stored.messages.len())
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

    /// Caches an empty page, and calls `meanwhile` during its read.
    fn read(pages: &RoomPages, meanwhile: fn(&RoomPages)) {
        let ticket = pages.begin_read(ROOM, true).expect("no deletion");
        meanwhile(pages);
        let (page, limit, since) = (SharedPage::default(), 2, Instant::now());
        pages.end_read(ROOM, ticket, Entry::Cached { page, limit, since });
    }

    fn save(pages: &RoomPages, id: u64, bytes: usize) {
        pages.append(ROOM, &[MessageId(id)], &[(0, vec![0u8; bytes].into())]);
    }

    #[test]
    fn page_follows_the_saves_within_its_limits() {
        let pages = RoomPages::default();
        read(&pages, |_| {});
        for id in [1, 2, 3, 3] {
            save(&pages, id, 1);
        }
        let (page, _) = pages.find(ROOM, 1).expect("a page");
        assert_eq!(
            (page.stored.messages[0].id, page.stored.earlier),
            (MessageId(3), 2)
        );
        assert!(pages.find(ROOM, 3).is_none());
        save(&pages, 4, PAGE_BYTES);
        assert!(pages.find(ROOM, 1).is_none());
    }

    #[test]
    fn read_that_overlaps_a_write_is_not_cached() {
        let pages = RoomPages::default();
        let writes: [fn(&RoomPages); 3] = [
            |pages| save(pages, 1, 1),
            |pages| pages.forget(ROOM),
            |pages| drop(pages.begin_deletion()),
        ];
        for write in writes {
            read(&pages, write);
            assert!(pages.find(ROOM, 1).is_none());
        }
        let _deletion = pages.begin_deletion();
        assert!(pages.begin_read(ROOM, true).is_none());
    }
}
