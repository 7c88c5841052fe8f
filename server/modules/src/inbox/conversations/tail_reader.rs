//! Reads the stanzas that concern an inbox, backwards from the end of a conversation.
//!
//! Any number of markers and receipts can lie between them. A reader that has passed many stores an
//! *index* of the others, which the next reader follows. It stays valid, because an archive grows only
//! at its end, and a marker stays a marker.

use std::collections::{BTreeMap, HashSet};

use meerkat_services::conversation::reference::Reference;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::records::{decode, encode};
use meerkat_storage::{AccountNumber, MessageId, RemoteJidHash, StoreError, StoredMessage, Write};
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;

use super::rows::Row;
use super::shared_scan::SharedScan;
use super::{Conversations, ReadError};
use crate::inbox::replay::{Event, EventKind};

const INDEXES: &str = "inbox tails";
/// The size of an account's indexes at which all are deleted.
const INDEXES_BYTES: u64 = 4 << 20;
/// The numbers of irrelevant stanzas after which a reader loads the index, stores a new one, and
/// leaves the rest to the next request.
const LOAD_AFTER: usize = 200;
const STORE_AFTER: usize = 1_000;
const PAUSE_AFTER: usize = 50_000;
/// The most relevant stanzas that are read, including edits, notifications and hidden messages.
const MAX_RELEVANT: usize = 5_000;

pub struct TailReader<'a> {
    inbox: &'a Conversations<'a>,
    owner: &'a BareJid,
    archive: AccountNumber,
    /// All stanzas from its `before` on have been read.
    filter: ArchiveFilter,
    pub shared: Option<&'a SharedScan>,
    /// Whether the archive has no earlier stanzas of the conversation.
    pub is_at_start: bool,
    /// The number of messages and corrections that were returned.
    pub messages: usize,
    pub former_ids: BTreeMap<String, MessageId>,
    /// The messages that the account's own markers name. A repeated marker is irrelevant.
    marked: HashSet<String>,
    irrelevant: usize,
    stored: Option<TailIndex>,
    read: TailIndex,
}

/// The relevant stanzas from `oldest` to `newest`, newest first.
#[derive(Default, Serialize, Deserialize)]
struct TailIndex {
    oldest: MessageId,
    newest: MessageId,
    relevant: Vec<MessageId>,
}

impl<'a> TailReader<'a> {
    /// Starts at `through`, or at the end. `archive` is the account's own for a chat with `peer`.
    pub fn new(
        inbox: &'a Conversations<'a>,
        peer: &'a BareJid,
        archive: AccountNumber,
        through: Option<MessageId>,
    ) -> TailReader<'a> {
        let is_chat = archive == inbox.account.number;
        TailReader {
            inbox,
            owner: if is_chat { &inbox.account.jid } else { peer },
            archive,
            filter: ArchiveFilter {
                with: is_chat.then(|| RemoteJidHash::of(peer)),
                before: through.map(|through| MessageId(through.0 + 1)),
                ..ArchiveFilter::default()
            },
            shared: None,
            is_at_start: false,
            messages: 0,
            former_ids: BTreeMap::new(),
            marked: HashSet::new(),
            irrelevant: 0,
            stored: None,
            read: TailIndex::default(),
        }
    }

    pub fn has_more(&self) -> bool {
        !self.is_at_start && self.read.relevant.len() < MAX_RELEVANT
    }

    /// Returns whether all stanzas after `id` have been read.
    pub fn has_reached(&self, id: MessageId) -> bool {
        self.is_at_start || self.filter.before.is_some_and(|before| before <= id)
    }

    /// Reads up to `limit` earlier stanzas, and returns the relevant ones, oldest first.
    pub async fn next(&mut self, limit: usize) -> Result<Vec<Row>, ReadError> {
        if self.irrelevant >= PAUSE_AFTER {
            self.finish().await?;
            return Err(ReadError::Unfinished);
        }
        if self.irrelevant >= LOAD_AFTER && self.stored.is_none() {
            let (store, key) = (self.inbox.router.store(), self.key());
            let value = store.item(self.inbox.account.number, INDEXES, &key).await?;
            let index = value.and_then(|value| decode(&value).ok());
            self.stored = Some(index.unwrap_or_default());
        }
        let mut rows = Vec::new();
        for saved in self.page(limit).await?.iter().rev() {
            self.read.newest = self.read.newest.max(saved.id);
            let row = self.inbox.row(saved, self.archive);
            match &row {
                Row::Irrelevant => self.irrelevant += 1,
                Row::Shown(event) if !self.note(event) => self.irrelevant += 1,
                _ => {
                    let former = self.inbox.router.stanza_ids().former_id(self.owner, saved);
                    self.former_ids.extend(former.map(|id| (id, saved.id)));
                    self.read.relevant.push(saved.id);
                    rows.push(row);
                }
            }
        }
        rows.reverse();
        Ok(rows)
    }

    /// Stores the index, if that spares the next reader enough.
    pub async fn finish(&mut self) -> Result<(), StoreError> {
        if self.irrelevant < STORE_AFTER {
            return Ok(());
        }
        self.read.oldest = self.filter.before.unwrap_or_default();
        let write = Write::SetItem {
            owner: self.inbox.account.number,
            collection: INDEXES.to_owned(),
            key: self.key(),
            value: encode(&self.read),
            limit_bytes: INDEXES_BYTES,
        };
        match self.inbox.router.store().write(write).await {
            Err(StoreError::Full(_)) => self.inbox.delete_tail_indexes().await,
            written => written.map(drop),
        }
    }

    async fn page(&mut self, limit: usize) -> Result<Vec<StoredMessage>, StoreError> {
        let before = self.filter.before.unwrap_or(MessageId(u64::MAX));
        let mut filter = self.filter.clone();
        let (store, end) = (self.inbox.router.store(), PageEnd::Newest);
        match self.stored.as_ref().filter(|index| before > index.oldest) {
            Some(index) if before.0 - 1 <= index.newest.0 => {
                let earlier = index.relevant.iter().copied().filter(|id| *id < before);
                let ids: Vec<_> = earlier.take(limit).collect();
                let oldest = ids.get(limit - 1).copied();
                self.filter.before = oldest.or(Some(index.oldest));
                if ids.is_empty() {
                    return Ok(Vec::new());
                }
                filter.ids = Some(ids);
                return store.archived(self.archive, &filter, end, limit).await;
            }
            Some(index) => filter.after = Some(index.newest).filter(|id| id.0 > 0),
            None => {}
        }
        let shared = match (self.shared, filter.with, filter.after) {
            (Some(scan), Some(peer), None) => scan.page(self.inbox, peer, before, limit).await?,
            _ => None,
        };
        let page = match shared {
            Some(page) => page,
            None => store.archived(self.archive, &filter, end, limit).await?,
        };
        self.filter.before = match filter.after {
            Some(indexed) if page.len() < limit => Some(MessageId(indexed.0 + 1)),
            _ => page.first().map(|oldest| oldest.id).or(filter.before),
        };
        self.is_at_start = page.len() < limit && filter.after.is_none();
        Ok(page)
    }

    /// Counts an event. Returns false if a later one has the same effect.
    fn note(&mut self, event: &Event) -> bool {
        match &event.kind {
            EventKind::Reference(Reference::Displayed(id)) => {
                return !event.is_own || self.marked.insert(id.clone());
            }
            EventKind::Notice => {}
            _ => self.messages += usize::from(event.entry.is_version()),
        }
        true
    }

    fn key(&self) -> String {
        let number = self.filter.with.map_or(self.archive.0, |peer| peer.0);
        number.to_string()
    }
}

impl Conversations<'_> {
    /// Deletes all indexes, so that none outlives its conversation.
    pub(super) async fn delete_tail_indexes(&self) -> Result<(), StoreError> {
        let (store, owner) = (self.router.store(), self.account.number);
        for (key, _) in store.items(owner, INDEXES).await? {
            let removal = Write::RemoveItem {
                owner,
                collection: INDEXES.to_owned(),
                key,
            };
            store.write(removal).await?;
        }
        Ok(())
    }
}
