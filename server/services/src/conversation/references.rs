//! An index of the corrections, retractions and reactions in a conversation, by the ID that they name.
//!
//! A page of old messages needs the references that any later stanza makes to them. A stored index
//! would cost writes, so each node builds one in memory from the stanzas that its readers pass. It holds
//! only positions, which are read again on use, so neither a removal nor expiry makes it wrong.

use std::collections::BTreeSet;
use std::sync::Arc;

use ahash::{HashMap, RandomState};
use meerkat_base::size_limited_lru::SizeLimitedLru;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{AccountNumber, MessageId, RemoteJidHash, StoredMessage};
use parking_lot::Mutex;

use super::entry::{Entry, EntryKind};
use super::reference::Reference;
use super::source::{MessageSource, ScanBudget, ScanError, may_contain};

/// The memory for all indexes of a node.
const CACHE_BYTES: usize = 64 << 20;
/// The memory for one reference, including its share of the tree.
const REFERENCE_BYTES: usize = 32;
const MAX_REFERENCES: usize = CACHE_BYTES / REFERENCE_BYTES * 3 / 4;
/// Maximum number of corrections whose earlier version an index remembers.
const MAX_PREDECESSORS: usize = 1_024;

type ConversationKey = (AccountNumber, Option<RemoteJidHash>);

/// The indexes of the conversations that were read most recently.
#[derive(Default)]
pub(super) struct ReferenceIndexes(
    Mutex<SizeLimitedLru<ConversationKey, Arc<ReferenceIndex>, CACHE_BYTES>>,
);

#[derive(Default)]
pub(super) struct ReferenceIndex {
    hasher: RandomState,
    state: Mutex<Indexed>,
}

#[derive(Default)]
struct Indexed {
    /// The index is complete after the first position, up to and including the second.
    range: Option<(MessageId, MessageId)>,
    references: BTreeSet<IndexedReference>,
    /// For a correction, the stanza that it names, or `None` if it is an orphan.
    predecessors: HashMap<MessageId, Option<MessageId>>,
}

/// The hash of the named ID, and the position of the reference.
pub(super) type IndexedReference = (u64, MessageId);

impl ReferenceIndexes {
    pub fn of(&self, source: &MessageSource) -> Arc<ReferenceIndex> {
        let known = self.0.lock().get(&(source.number, source.with));
        known.unwrap_or_default()
    }

    /// Keeps an index, with its current size.
    pub fn keep(&self, source: &MessageSource, index: Arc<ReferenceIndex>) {
        let entries = {
            let state = index.state.lock();
            state.references.len() + state.predecessors.len()
        };
        let key = (source.number, source.with);
        self.0.lock().put(key, index, entries * REFERENCE_BYTES);
    }
}

impl ReferenceIndex {
    /// Returns the index's record of an entry that changes a message.
    pub fn record_of(&self, entry: &Entry) -> Option<IndexedReference> {
        match &entry.kind {
            EntryKind::Reference(Reference::Displayed(_)) => None,
            EntryKind::Reference(reference) => {
                Some((self.hasher.hash_one(reference.target()), entry.id))
            }
            EntryKind::Message | EntryKind::Tombstone => None,
        }
    }

    /// Adds all references after `after`, up to and including `through`, unless that leaves a gap.
    pub fn add(&self, after: MessageId, through: MessageId, references: Vec<IndexedReference>) {
        let mut state = self.state.lock();
        let (start, end) = state.range.unwrap_or((after, through));
        if after <= end && start <= through && state.references.len() < MAX_REFERENCES {
            state.range = Some((start.min(after), end.max(through)));
            state.references.extend(references);
        }
    }

    /// Makes the index complete from `after` to the end of the archive. At the limit, it keeps its
    /// progress for the next request.
    pub async fn complete(
        &self,
        after: MessageId,
        source: &MessageSource<'_>,
        budget: &mut ScanBudget<'_>,
    ) -> Result<(), ScanError> {
        let (start, end) = *self.state.lock().range.get_or_insert((after, after));
        self.extend(end, None, source, budget).await?;
        if after < start {
            self.extend(after, Some(start), source, budget).await?;
        }
        Ok(())
    }

    /// Returns the positions of the references that may name this ID, after a position.
    pub fn naming(&self, id: &str, after: MessageId) -> Vec<MessageId> {
        let hash = self.hasher.hash_one(id);
        let range = (hash, MessageId(after.0 + 1))..=(hash, MessageId(u64::MAX));
        let state = self.state.lock();
        state.references.range(range).map(|it| it.1).collect()
    }

    /// Returns the stanza that a correction is known to name, or `Some(None)` for a known orphan.
    pub fn predecessor(&self, correction: MessageId) -> Option<Option<MessageId>> {
        self.state.lock().predecessors.get(&correction).copied()
    }

    pub fn set_predecessor(&self, correction: MessageId, predecessor: Option<MessageId>) {
        let predecessors = &mut self.state.lock().predecessors;
        if predecessors.len() >= MAX_PREDECESSORS {
            predecessors.clear();
        }
        predecessors.insert(correction, predecessor);
    }

    /// Reads outwards from the indexed range, so that whatever it has read adjoins that range.
    async fn extend(
        &self,
        after: MessageId,
        through: Option<MessageId>,
        source: &MessageSource<'_>,
        budget: &mut ScanBudget<'_>,
    ) -> Result<(), ScanError> {
        let filter = ArchiveFilter {
            after: Some(after),
            before: through.map(|through| MessageId(through.0 + 1)),
            ..ArchiveFilter::default()
        };
        let end = through.map_or(PageEnd::Oldest, |_| PageEnd::Newest);
        let mut scan = source.scan(filter, end);
        let mut references = Vec::new();
        let room = MAX_REFERENCES.saturating_sub(self.state.lock().references.len());
        let outcome = loop {
            match scan.next(budget).await {
                Ok(Some(_)) if references.len() >= room => return Err(ScanError::TooLong),
                Ok(Some(saved)) if may_refer(&saved) => {
                    references.extend(source.parse(saved).and_then(|it| self.record_of(&it.entry)));
                }
                Ok(Some(_)) => {}
                Ok(None) => break Ok(()),
                Err(error) => break Err(error),
            }
        };
        match (through, scan.passed) {
            (Some(through), _) if outcome.is_ok() => self.add(after, through, references),
            (Some(through), Some((_, last))) => self.add(last, through, references),
            (None, Some((_, last))) => self.add(after, last, references),
            (_, None) => {}
        }
        outcome
    }
}

fn may_refer(saved: &StoredMessage) -> bool {
    let names = ["replace", "reactions", "apply-to", "retract"];
    names.iter().any(|name| may_contain(saved, name))
}
