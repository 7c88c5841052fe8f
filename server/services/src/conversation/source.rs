//! Reads the stanzas of a conversation from an archive or an offline queue, within limits.

use std::time::Duration;

use meerkat_router::Router;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{AccountNumber, MessageId, RemoteJidHash, StoreError, StoredMessage};
use tokio::sync::{Semaphore, SemaphorePermit};
use tokio::time::{Instant, timeout_at};
use xmpp_core::{BareJid, Jid, Stanza};

use super::entry::{Author, Entry, is_only_confirmation, sender_in_room};
use crate::archive::former_ids::IdLookup;

/// Most scans end near their start.
const FIRST_PAGE: usize = 16;
const PAGE: usize = 256;
/// Every scan may read this many stanzas. Beyond them, it is a *deep* scan.
const RECENT_STANZAS: usize = 4_096;
/// The time for all deep scans of one request, including the wait for their turn.
const DEEP_TIMEOUT: Duration = Duration::from_secs(10);

/// A place that stores messages.
#[derive(Clone, Copy)]
pub struct MessageSource<'a> {
    /// The router, which provides the store.
    pub router: &'a Router,
    /// The JID of the account or room.
    pub owner: &'a BareJid,
    /// The owner's account number.
    pub number: AccountNumber,
    /// The kind of place.
    pub kind: SourceKind,
    /// Selects the chat with this JID, or in a room the stanzas of this sender.
    pub with: Option<RemoteJidHash>,
}

/// The kind of a [`MessageSource`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SourceKind {
    /// An account's archive.
    Account,
    /// A room's archive.
    Room,
    /// An account's offline queue, which also holds messages that are not archived.
    OfflineQueue,
}

/// A stored stanza other than a marker or a receipt.
#[derive(Clone)]
pub struct StoredEntry {
    /// The stored form.
    pub saved: StoredMessage,
    /// The parsed form.
    pub stanza: Stanza,
    /// The real JID of the sender, also in a room.
    pub sender: Jid,
    /// The effect on the conversation.
    pub entry: Entry,
    /// The accounts that are known to store it.
    pub owners: Vec<AccountNumber>,
}

/// The cause of an incomplete scan.
#[derive(Debug, thiserror::Error)]
pub enum ScanError {
    /// The store has failed.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The scan has used up its [`ScanBudget`].
    #[error("the archive is too long to search")]
    TooLong,
}

/// The limits of the scans of one request. Only time limits a deep scan, so markers take nothing from
/// a limit on messages.
pub struct ScanBudget<'a> {
    deadline: Instant,
    /// Keeps the deep scans of many requests from occupying all database connections.
    turns: Option<&'a Semaphore>,
    turn: Option<SemaphorePermit<'a>>,
}

/// One pass over a source, which skips markers and receipts.
pub struct Scan<'a> {
    source: MessageSource<'a>,
    filter: ArchiveFilter,
    end: PageEnd,
    page: std::vec::IntoIter<StoredMessage>,
    limit: usize,
    read: usize,
    is_last_page: bool,
    /// The first and the latest stanza that the scan has passed.
    pub passed: Option<(MessageId, MessageId)>,
}

impl<'a> MessageSource<'a> {
    /// Starts a scan from one end. An offline queue can be read only from its oldest message.
    pub fn scan(&self, filter: ArchiveFilter, end: PageEnd) -> Scan<'a> {
        Scan {
            source: *self,
            filter: ArchiveFilter {
                with: self.with,
                ..filter
            },
            end,
            page: Vec::new().into_iter(),
            limit: FIRST_PAGE,
            read: 0,
            is_last_page: false,
            passed: None,
        }
    }

    /// Returns the stanzas at these positions that still exist, oldest first within each 256.
    pub async fn read(&self, positions: &[MessageId]) -> Result<Vec<StoredMessage>, StoreError> {
        let mut found = Vec::new();
        if self.kind == SourceKind::OfflineQueue {
            for &id in positions {
                let before = MessageId(id.0.saturating_sub(1));
                let next = self.router.store().waiting(self.number, before, 1).await?;
                found.extend(next.into_iter().filter(|saved| saved.id == id));
            }
            return Ok(found);
        }
        for ids in positions.chunks(ArchiveFilter::MAX_IDS) {
            let filter = ArchiveFilter {
                ids: Some(ids.to_vec()),
                ..ArchiveFilter::default()
            };
            let store = self.router.store();
            found.extend((store.archived(self.number, &filter, PageEnd::Oldest, ids.len())).await?);
        }
        Ok(found)
    }

    /// Returns the stanza at a position, if it belongs to the selected chat or sender.
    pub async fn at(&self, position: MessageId) -> Result<Option<StoredEntry>, StoreError> {
        let saved = self.read(&[position]).await?.pop();
        Ok(saved.and_then(|saved| self.parse(saved)))
    }

    /// Returns the position that a current or former stanza ID denotes.
    pub async fn position_of(&self, stanza_id: &str) -> Result<Option<MessageId>, StoreError> {
        let lookup = IdLookup {
            owner: self.owner,
            number: self.number,
            router: self.router,
        };
        // A room without an archive numbers its messages beyond the range of the store.
        let is_stored = |position: &MessageId| i64::try_from(position.0).is_ok();
        Ok(lookup.find(stanza_id).await?.filter(is_stored))
    }

    /// Returns the ID by which the owner's clients know a stanza.
    pub fn stanza_id(&self, entry: &Entry) -> String {
        let encode = || self.router.stanza_ids().encode(self.number, entry.id);
        entry.former_id.clone().unwrap_or_else(encode)
    }

    /// Returns `None` for a damaged stanza, and for one outside the selected chat or sender.
    pub fn parse(&self, saved: StoredMessage) -> Option<StoredEntry> {
        let stanza = Stanza::read_trusted(&saved.stanza).ok()?;
        let from = stanza.from.clone().unwrap_or_else(|| self.owner.jid());
        let (author, sender) = if self.kind == SourceKind::Room {
            let sender = sender_in_room(&stanza)?;
            (Author::in_room(&from, &sender), sender)
        } else {
            let is_local = self.router.is_served(from.domain());
            (Author::in_chat(&from, &stanza, is_local), from)
        };
        let mut entry = Entry::of_any(saved.id, saved.time, &stanza, author);
        entry.former_id = self.router.stanza_ids().former_id(self.owner, &saved);
        let stored = StoredEntry {
            saved,
            stanza,
            sender,
            entry,
            owners: vec![self.number],
        };
        let is_selected = |with| with == RemoteJidHash::of(&self.peer_of(&stored));
        self.with.is_none_or(is_selected).then_some(stored)
    }

    /// Returns the JID under which the source lists a stanza: the other party, or the sender in a room.
    pub fn peer_of(&self, stored: &StoredEntry) -> BareJid {
        match (stored.sender.bare(), &stored.stanza.to) {
            (sender, Some(to)) if sender == *self.owner => to.bare(),
            (sender, _) => sender,
        }
    }

    /// Narrows the source to the chat with `peer`, or in a room to that sender.
    pub fn with(self, peer: &BareJid) -> MessageSource<'a> {
        MessageSource {
            with: Some(RemoteJidHash::of(peer)),
            ..self
        }
    }
}

impl<'a> ScanBudget<'a> {
    /// Allows deep scans, each time `turns` has a permit.
    pub fn deep(turns: &'a Semaphore) -> ScanBudget<'a> {
        ScanBudget {
            deadline: Instant::now() + DEEP_TIMEOUT,
            turns: Some(turns),
            turn: None,
        }
    }

    /// Allows no deep scans, for a caller that others wait for.
    pub fn recent() -> ScanBudget<'a> {
        ScanBudget {
            deadline: Instant::now() + DEEP_TIMEOUT,
            turns: None,
            turn: None,
        }
    }

    /// Returns whether the time is up.
    pub fn is_spent(&self) -> bool {
        Instant::now() >= self.deadline
    }

    async fn allow_deep_page(&mut self) -> Result<(), ScanError> {
        if let Some(turns) = self.turns.filter(|_| self.turn.is_none()) {
            let turn = timeout_at(self.deadline, turns.acquire()).await;
            self.turn = turn.ok().and_then(Result::ok);
        }
        if self.turn.is_none() || self.is_spent() {
            return Err(ScanError::TooLong);
        }
        Ok(())
    }
}

impl Scan<'_> {
    /// Returns the next stanza, or `None` at the end.
    pub async fn next(
        &mut self,
        budget: &mut ScanBudget<'_>,
    ) -> Result<Option<StoredMessage>, ScanError> {
        loop {
            for saved in self.page.by_ref() {
                let first = self.passed.map_or(saved.id, |(first, _)| first);
                self.passed = Some((first, saved.id));
                if !is_only_confirmation(&saved.stanza) {
                    return Ok(Some(saved));
                }
            }
            if self.is_last_page {
                return Ok(None);
            }
            if self.read >= RECENT_STANZAS {
                budget.allow_deep_page().await?;
            }
            self.read_page().await?;
        }
    }

    /// Like [`Scan::next`], but also returns `None` when the budget is spent.
    pub async fn next_within(
        &mut self,
        budget: &mut ScanBudget<'_>,
    ) -> Result<Option<StoredMessage>, StoreError> {
        match self.next(budget).await {
            Ok(next) => Ok(next),
            Err(ScanError::TooLong) => Ok(None),
            Err(ScanError::Store(error)) => Err(error),
        }
    }

    async fn read_page(&mut self) -> Result<(), StoreError> {
        let (store, owner, filter) = (self.source.router.store(), self.source.number, &self.filter);
        let mut page = if self.source.kind == SourceKind::OfflineQueue {
            let after = filter.after.unwrap_or_default();
            let mut page = store.waiting(owner, after, self.limit).await?;
            page.retain(|saved| filter.before.is_none_or(|before| saved.id < before));
            page
        } else {
            store.archived(owner, filter, self.end, self.limit).await?
        };
        if self.end == PageEnd::Newest {
            page.reverse();
            self.filter.before = page.last().map(|saved| saved.id);
        } else {
            self.filter.after = page.last().map(|saved| saved.id);
        }
        self.is_last_page = page.len() < self.limit;
        self.read += page.len();
        self.limit = (self.limit * 4).min(PAGE);
        self.page = page.into_iter();
        Ok(())
    }
}

/// Rules most stanzas out without parsing them. It compares only a part of `text` that XML does not
/// escape.
pub fn may_contain(saved: &StoredMessage, text: &str) -> bool {
    let parts = text.split(|c: char| !c.is_ascii_alphanumeric() && c != '-');
    let part = parts.max_by_key(|part| part.len()).unwrap_or_default();
    memchr::memmem::find(&saved.stanza, part.as_bytes()).is_some()
}
