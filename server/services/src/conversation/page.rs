//! A page of a conversation as people see it, with every later change to its messages applied.
//!
//! ```text
//!  earlier stanzas        the window: stanzas up to a page of messages        later stanzas
//!  is a correction  <---  [ message  marker  correction  message  ... ]  ---> the index finds their
//!  an orphan?                                                                 references
//! ```

use std::collections::{BTreeMap, BTreeSet};

use ahash::HashSet;
use meerkat_base::future::Fut;
use meerkat_storage::MessageId;
use meerkat_storage::archive::{ArchiveFilter, PageEnd, search_terms};
use tokio::sync::Semaphore;
use xmpp_core::{BareJid, ns};

use super::content::MessageContent;
use super::entry::{Author, Entry, EntryKind};
use super::reference::Reference;
use super::references::{ReferenceIndex, ReferenceIndexes};
use super::source::{MessageSource, ScanBudget, ScanError, SourceKind, StoredEntry, may_contain};
use super::timeline::{Message, Timeline};
use super::versions::VersionSearch;

/// A window ends early at this size, which only large messages or floods of references reach.
const WINDOW_BYTES: usize = 8 << 20;
/// Beyond this size, a page omits the oldest of the later references.
const PAGE_BYTES: usize = 32 << 20;
/// Maximum length of a chain of later corrections, each of which names the previous one.
const MAX_ROUNDS: usize = 128;

/// The state that a node keeps for reading conversations.
pub struct ConversationPages {
    indexes: ReferenceIndexes,
    deep_scans: Semaphore,
}

/// The part of a conversation that a reader wants.
pub struct PageRequest<'a> {
    /// The chat or the room.
    pub source: MessageSource<'a>,
    /// The page is next to this position, and excludes it.
    pub cursor: Option<MessageId>,
    /// `Newest` reads backwards, and `Oldest` forwards.
    pub end: PageEnd,
    /// The maximum number of messages.
    pub limit: usize,
    /// Selects the messages whose current text has all words of this text.
    pub text: Option<String>,
    /// Returns true for a stanza that the reader must not see.
    pub is_hidden: &'a (dyn Fn(&StoredEntry) -> bool + Sync),
}

/// A page of messages. It can be shorter than the limit although more follow.
pub struct MessagePage {
    /// The messages, oldest first.
    pub messages: Vec<ShownMessage>,
    /// The cursor that continues in the same direction, or `None` at the end.
    pub next: Option<MessageId>,
}

/// A message with its changes.
pub struct ShownMessage {
    /// The first version, or its tombstone.
    pub original: StoredEntry,
    /// The latest correction, unless the message is removed.
    pub correction: Option<StoredEntry>,
    /// The latest reaction of each author, unless the message is removed.
    pub reactions: Vec<StoredEntry>,
    /// Whether the message was retracted or moderated.
    pub is_removed: bool,
}

struct PageBuilder<'a> {
    request: &'a PageRequest<'a>,
    index: &'a ReferenceIndex,
    budget: ScanBudget<'a>,
    stanzas: BTreeMap<MessageId, StoredEntry>,
    bytes: usize,
    /// The positions at which a message of this page can be: those of the window's versions.
    window: BTreeSet<MessageId>,
    orphans: BTreeSet<MessageId>,
    next: Option<MessageId>,
}

/// An ID that a later reference names, and that a message before that reference may have taken over.
struct NamedId {
    id: String,
    /// `None` for a reaction, which may name anyone's message.
    author: Option<Author>,
    /// The source that has the stanzas of that author.
    sender: BareJid,
    after: MessageId,
    before: MessageId,
}

impl Default for ConversationPages {
    fn default() -> ConversationPages {
        ConversationPages {
            indexes: ReferenceIndexes::default(),
            deep_scans: Semaphore::new(2),
        }
    }
}

impl ConversationPages {
    /// Returns the limits for a search of an operator or a backend.
    pub fn budget(&self) -> ScanBudget<'_> {
        ScanBudget::deep(&self.deep_scans)
    }

    /// Reads a page. [`ScanError::TooLong`] means that the index is incomplete; the next request
    /// continues it.
    pub fn read<'a>(
        &'a self,
        request: &'a PageRequest<'a>,
    ) -> Fut<'a, Result<MessagePage, ScanError>> {
        Box::pin(async move {
            let index = self.indexes.of(&request.source);
            let builder = PageBuilder {
                request,
                index: &index,
                budget: self.budget(),
                stanzas: BTreeMap::new(),
                bytes: 0,
                window: BTreeSet::new(),
                orphans: BTreeSet::new(),
                next: None,
            };
            let page = builder.build().await;
            self.indexes.keep(&request.source, index);
            page
        })
    }
}

impl<'a> PageBuilder<'a> {
    async fn build(mut self) -> Result<MessagePage, ScanError> {
        let mut complete_to = self.read_window().await?;
        if self.request.text.is_some() {
            self.add_originals().await?;
            complete_to = self.stanzas.keys().next().copied();
        }
        self.find_orphans().await?;
        if let Some(after) = complete_to.filter(|_| !self.window.is_empty()) {
            let source = &self.request.source;
            self.index.complete(after, source, &mut self.budget).await?;
            self.add_later_references(after).await?;
        }
        Ok(self.finish())
    }

    /// Reads the stanzas from the cursor on. Returns the position after which the conversation has
    /// unread stanzas, or `None` if the window includes its end.
    async fn read_window(&mut self) -> Result<Option<MessageId>, ScanError> {
        let request = self.request;
        let is_backwards = request.end == PageEnd::Newest;
        let filter = ArchiveFilter {
            before: request.cursor.filter(|_| is_backwards),
            after: request.cursor.filter(|_| !is_backwards),
            text: request.text.clone(),
            ..ArchiveFilter::default()
        };
        let mut scan = request.source.scan(filter, request.end);
        let (mut references, mut messages, mut last_message) = (Vec::new(), 0, None);
        self.next = loop {
            let saved = match scan.next(&mut self.budget).await {
                Ok(Some(saved)) => saved,
                Ok(None) => break None,
                Err(ScanError::TooLong) => break scan.passed.map(|(_, last)| last),
                Err(error) => return Err(error),
            };
            let Some(stored) = request.source.parse(saved) else {
                continue;
            };
            references.extend(self.index.record_of(&stored.entry));
            if !self.is_visible(&stored) {
                continue;
            }
            let (position, is_version) = (stored.entry.id, stored.entry.is_version());
            if is_version && (stored.entry.corrects().is_none() || request.text.is_some()) {
                if messages == request.limit {
                    // A later reference may name its IDs instead of those of an earlier message.
                    self.keep(stored);
                    break last_message;
                }
                (messages, last_message) = (messages + 1, Some(position));
            }
            self.window.extend(is_version.then_some(position));
            self.keep(stored);
            if self.bytes > WINDOW_BYTES {
                break Some(position);
            }
        };
        if let Some(next) = self.next {
            let is_inside = |it: &MessageId| {
                if is_backwards {
                    *it >= next
                } else {
                    *it <= next
                }
            };
            self.window.retain(is_inside);
        }
        let Some((first, last)) = scan.passed.filter(|_| request.text.is_none()) else {
            return Ok(None);
        };
        if is_backwards {
            self.index.add(MessageId(last.0 - 1), first, references);
            Ok(request.cursor.map(|_| first))
        } else {
            self.index.add(MessageId(first.0 - 1), last, references);
            Ok(self.next.map(|_| last))
        }
    }

    /// Adds the originals of the corrections that a search has found.
    async fn add_originals(&mut self) -> Result<(), ScanError> {
        let found = self.window.iter().filter_map(|id| self.stanzas.get(id));
        let corrections = found.filter(|it| it.entry.corrects().is_some());
        for correction in corrections.cloned().collect::<Vec<_>>() {
            let mut search = VersionSearch {
                sources: &[self.source_of(&correction)],
                budget: &mut self.budget,
            };
            for (_, version) in search.back_to_original(correction).await? {
                self.keep(version);
            }
        }
        Ok(())
    }

    /// Decides which corrections without an original among the stanzas count as messages.
    async fn find_orphans(&mut self) -> Result<(), ScanError> {
        let is_search = self.request.text.is_some();
        let mut unresolved: Vec<&Entry> = self.timeline().unresolved;
        unresolved.retain(|entry| is_search || self.window.contains(&entry.id));
        let positions: Vec<_> = unresolved.iter().map(|entry| entry.id).collect();
        let mut checked = HashSet::default();
        for position in positions {
            let Some(correction) = self.stanzas.get(&position).cloned() else {
                continue;
            };
            let id = correction.entry.corrects().unwrap_or_default();
            if checked.insert((correction.sender.bare(), id.to_owned()))
                && !self.has_predecessor(&correction, id).await?
            {
                self.orphans.insert(position);
            }
        }
        Ok(())
    }

    /// Returns whether the archive has the stanza that a correction names, or an earlier correction.
    async fn has_predecessor(
        &mut self,
        correction: &StoredEntry,
        id: &str,
    ) -> Result<bool, ScanError> {
        let (source, entry) = (&self.request.source, &correction.entry);
        match self.index.predecessor(entry.id) {
            Some(None) => return Ok(false),
            Some(Some(known)) if source.at(known).await?.is_some() => return Ok(true),
            _ if self.budget.is_spent() => return Err(ScanError::TooLong),
            _ => {}
        }
        let mut search = VersionSearch {
            sources: &[self.source_of(correction)],
            budget: &mut self.budget,
        };
        let own = search.find(&entry.author, id, Some(entry.id)).await?;
        let found = match own {
            Some(own) => Some(own.entry.id),
            None => find_anyones(source, id, entry.id).await?,
        };
        self.index.set_predecessor(entry.id, found);
        Ok(found.is_some())
    }

    /// Adds the references after a position that name the page's messages.
    async fn add_later_references(&mut self, after: MessageId) -> Result<(), ScanError> {
        let source = &self.request.source;
        let mut asked = BTreeSet::new();
        for _ in 0..MAX_ROUNDS {
            let mut versions = self.shown_versions();
            versions.retain(|version| asked.insert(version.id));
            let mut named = BTreeMap::<MessageId, Vec<&Entry>>::new();
            for version in &versions {
                let stanza_id = source.stanza_id(version);
                for id in version
                    .ids()
                    .chain(version.corrects())
                    .chain([stanza_id.as_str()])
                {
                    for position in self.index.naming(id, after.max(version.id)) {
                        named.entry(position).or_default().push(version);
                    }
                }
            }
            if named.is_empty() {
                break;
            }
            let mut ids = Vec::new();
            let positions: Vec<_> = named.keys().rev().copied().collect();
            for positions in positions.chunks(ArchiveFilter::MAX_IDS) {
                if self.bytes > PAGE_BYTES {
                    break;
                }
                for saved in source.read(positions).await? {
                    let targets = named.get(&saved.id).map_or(&[][..], Vec::as_slice);
                    ids.extend(
                        source
                            .parse(saved)
                            .and_then(|it| self.add_reference(it, targets, after)),
                    );
                }
            }
            self.add_takeovers(ids).await?;
        }
        Ok(())
    }

    /// Returns the versions of the window's messages that a later reference can still change.
    fn shown_versions(&self) -> Vec<Entry> {
        let timeline = self.timeline();
        let shown = timeline.messages.iter().filter(|message| {
            !message.is_removed && message.versions().any(|it| self.window.contains(&it.id))
        });
        shown.flat_map(Message::versions).cloned().collect()
    }

    /// Keeps a later reference if it can apply to one of `targets`. Returns the ID that it names, unless
    /// that is a stanza ID, which no other message can take over.
    fn add_reference(
        &mut self,
        stored: StoredEntry,
        targets: &[&Entry],
        after: MessageId,
    ) -> Option<NamedId> {
        let entry = &stored.entry;
        let EntryKind::Reference(reference) = &entry.kind else {
            return None;
        };
        let author = (!matches!(reference, Reference::Reaction(_))).then_some(&entry.author);
        let mut targets = targets.iter();
        let target = targets.rfind(|it| author.is_none_or(|author| it.author.is_same(author)))?;
        if !self.is_visible(&stored) {
            return None;
        }
        let id = reference.target();
        let named = (self.request.source.stanza_id(target) != id).then(|| NamedId {
            id: id.to_owned(),
            author: author.cloned(),
            sender: stored.sender.bare(),
            after: after.max(target.id),
            before: entry.id,
        });
        self.keep(stored);
        named
    }

    /// Adds the messages that have reused these IDs before the references to them.
    async fn add_takeovers(&mut self, named: Vec<NamedId>) -> Result<(), ScanError> {
        let source = self.request.source;
        let mut by_sender = BTreeMap::<_, Vec<NamedId>>::new();
        for one in named {
            let is_narrow = source.kind == SourceKind::Room && one.author.is_some();
            let ids = by_sender
                .entry(is_narrow.then(|| one.sender.clone()))
                .or_default();
            let is_same = |it: &&mut NamedId| it.id == one.id && it.sender == one.sender;
            match ids
                .iter_mut()
                .find(|it| is_same(it) && it.author.is_some() == one.author.is_some())
            {
                Some(known) => {
                    known.after = known.after.min(one.after);
                    known.before = known.before.max(one.before);
                }
                None => ids.push(one),
            }
        }
        for (sender, mut open) in by_sender {
            let source = sender.map_or(source, |sender| source.with(&sender));
            let filter = ArchiveFilter {
                after: open.iter().map(|it| it.after).min(),
                before: open.iter().map(|it| it.before).max(),
                ..ArchiveFilter::default()
            };
            let mut scan = source.scan(filter, PageEnd::Oldest);
            while !open.is_empty()
                && let Some(saved) = scan.next_within(&mut self.budget).await?
            {
                open.retain(|it| saved.id < it.before);
                let may_reuse = open.iter().any(|it| may_contain(&saved, &it.id));
                let Some(stored) = may_reuse.then(|| source.parse(saved)).flatten() else {
                    continue;
                };
                let entry = &stored.entry;
                let reuses = |it: &NamedId| {
                    entry.id > it.after
                        && entry.has_id(&it.id)
                        && it
                            .author
                            .as_ref()
                            .is_none_or(|one| one.is_same(&entry.author))
                };
                if entry.is_version() && self.is_visible(&stored) && open.iter().any(reuses) {
                    // A correction may repeat the ID of its own original.
                    open.retain(|it| !reuses(it) || entry.corrects() == Some(&it.id));
                    if entry.corrects().is_some_and(|id| !entry.has_id(id)) {
                        // Its original need not be among the stanzas.
                        self.orphans.insert(entry.id);
                    }
                    self.keep(stored);
                }
            }
        }
        Ok(())
    }

    fn finish(self) -> MessagePage {
        let is_search = self.request.text.is_some();
        let timeline = self.timeline();
        // A search finds a message at the version that has its current text.
        let position_of = |message: &Message| match message.shown_correction() {
            Some(correction) if is_search => correction.id,
            _ => message.original.id,
        };
        let mut shown: Vec<&Message> = timeline.messages.iter().collect();
        shown.retain(|it| self.window.contains(&position_of(it)) && !(is_search && it.is_removed));
        shown.retain(|it| self.has_words(position_of(it)));
        shown.sort_by_key(|message| position_of(message));
        let (excess, mut next) = (shown.len().saturating_sub(self.request.limit), self.next);
        if excess > 0 && self.request.end == PageEnd::Newest {
            shown.drain(..excess);
            next = shown.first().map(|oldest| position_of(oldest));
        } else if excess > 0 {
            shown.truncate(self.request.limit);
            next = shown.last().map(|newest| position_of(newest));
        }
        let stored = |entry: &Entry| self.stanzas.get(&entry.id).cloned();
        let show = |message: &Message| {
            let reactions = message.reactions.iter().filter(|_| !message.is_removed);
            Some(ShownMessage {
                original: stored(message.original)?,
                correction: message.shown_correction().and_then(stored),
                reactions: reactions.copied().filter_map(stored).collect(),
                is_removed: message.is_removed,
            })
        };
        let messages = shown.into_iter().filter_map(show).collect();
        MessagePage { messages, next }
    }

    /// The store's index also has the words of fallbacks, such as a reply's quotation.
    fn has_words(&self, position: MessageId) -> bool {
        let Some((text, stored)) = self.request.text.as_ref().zip(self.stanzas.get(&position))
        else {
            return true;
        };
        let body = MessageContent::of(&stored.stanza).body.unwrap_or_default();
        let words: HashSet<String> = search_terms(&body).collect();
        search_terms(text).all(|word| words.contains(&word))
    }

    fn timeline(&self) -> Timeline<'_> {
        let source = &self.request.source;
        Timeline::of(
            self.stanzas.values().map(|stored| &stored.entry),
            |correction| self.orphans.contains(&correction.id),
            |id| source.router.stanza_ids().decode(source.number, id),
        )
    }

    fn is_visible(&self, stored: &StoredEntry) -> bool {
        let is_marker = matches!(
            stored.entry.kind,
            EntryKind::Reference(Reference::Displayed(_))
        );
        // Another kind of fastening must not replace its author's reaction.
        let is_reaction = matches!(
            stored.entry.kind,
            EntryKind::Reference(Reference::Reaction(_))
        );
        let is_fastening = is_reaction && !stored.stanza.payload.has_ns(ns::REACTIONS);
        stored.entry.is_shown() && !is_marker && !is_fastening && !(self.request.is_hidden)(stored)
    }

    fn keep(&mut self, stored: StoredEntry) {
        self.bytes += stored.saved.stanza.len();
        self.stanzas.entry(stored.entry.id).or_insert(stored);
    }

    /// Returns the narrowest source that has the stanzas of this stanza's author.
    fn source_of(&self, stored: &StoredEntry) -> MessageSource<'a> {
        let source = self.request.source;
        source.with(&source.peer_of(stored))
    }
}

/// Returns the position of a recent message with this ID, by any author. A correction of another
/// author's message has no effect.
async fn find_anyones(
    source: &MessageSource<'_>,
    id: &str,
    before: MessageId,
) -> Result<Option<MessageId>, ScanError> {
    if let Some(position) = source.position_of(id).await? {
        return Ok(source.at(position).await?.map(|_| position));
    }
    let filter = ArchiveFilter {
        before: Some(before),
        ..ArchiveFilter::default()
    };
    let (mut scan, mut budget) = (source.scan(filter, PageEnd::Newest), ScanBudget::recent());
    while let Some(saved) = scan.next_within(&mut budget).await? {
        if may_contain(&saved, id)
            && let Some(StoredEntry { entry, .. }) = source.parse(saved)
            && entry.is_version()
            && entry.has_id(id)
        {
            return Ok(Some(entry.id));
        }
    }
    Ok(None)
}
