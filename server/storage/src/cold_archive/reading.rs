//! Queries on cold files. A query reads each file's index and then only the blocks that may match.

use std::sync::Arc;

use meerkat_base::time::Millis;
use xmpp_core::{Stanza, ns};

use super::TieredStore;
use super::cache::CachedPart;
use super::format::{Entry, Index};
use crate::archive::{ArchiveFilter, PageEnd, search_terms};
use crate::*;

/// The number of parts read from the catalogue per query.
const PARTS: usize = 32;
/// The maximum number of bytes that one query may decompress. Beyond it, the client gets an error
/// that asks for a shorter time range.
const MAX_SCAN_BYTES: usize = 64 << 20;
/// The maximum number of attempts for a query whose file is rewritten concurrently.
const ATTEMPTS: usize = 4;

/// The likely reason why a file is missing, to append to the error.
pub(super) fn missing_hint(place: &str) -> &'static str {
    match BlobLocation::parse(place).map(|place| place.kind) {
        Some(BlobKind::Disk) => {
            "; in a cluster, all nodes must share the directory modules.mam.cold.path"
        }
        _ => "",
    }
}

/// The reason why a query failed.
enum QueryError {
    /// The file is missing. It may have been rewritten to a new location.
    FileMissing(String),
    Failed(StoreError),
}

impl From<StoreError> for QueryError {
    fn from(error: StoreError) -> QueryError {
        QueryError::Failed(error)
    }
}

impl TieredStore {
    /// Returns up to `limit` matching entries of the owner, taken from `end` and ordered by id.
    pub(super) async fn page(
        &self,
        owner: AccountNumber,
        filter: &ArchiveFilter,
        end: PageEnd,
        limit: usize,
    ) -> Result<Vec<StoredMessage>, StoreError> {
        let mut attempt = 1;
        loop {
            let mut page = Vec::new();
            let mut take = |entry: &Entry| {
                page.push(StoredMessage {
                    id: entry.id,
                    time: entry.time,
                    archived: true,
                    stanza: entry.stanza.clone(),
                });
                page.len() < limit
            };
            let asked = match limit {
                0 => Ok(()),
                _ => self.visit(owner, filter, end, &mut take).await,
            };
            match asked {
                Ok(()) if end == PageEnd::Oldest => return Ok(page),
                Ok(()) => {
                    page.reverse();
                    return Ok(page);
                }
                Err(QueryError::FileMissing(_)) if attempt < ATTEMPTS => attempt += 1,
                Err(stopped) => return Err(stopped.error()),
            }
        }
    }

    /// Counts the matching entries, up to `at_most`.
    pub(super) async fn count(
        &self,
        owner: AccountNumber,
        filter: &ArchiveFilter,
        at_most: u64,
    ) -> Result<u64, StoreError> {
        if *filter == ArchiveFilter::default() {
            return self.count_all(owner, at_most).await;
        }
        let mut attempt = 1;
        loop {
            let mut count = 0;
            let mut take = |_: &Entry| {
                count += 1;
                count < at_most
            };
            match self.visit(owner, filter, PageEnd::Oldest, &mut take).await {
                Ok(()) => return Ok(count.min(at_most)),
                Err(QueryError::FileMissing(_)) if attempt < ATTEMPTS => attempt += 1,
                Err(stopped) => return Err(stopped.error()),
            }
        }
    }

    /// Counts all entries of the owner from the catalogue, without reading any file.
    async fn count_all(&self, owner: AccountNumber, at_most: u64) -> Result<u64, StoreError> {
        let mut after = MessageId(0);
        let mut count = 0;
        while count < at_most {
            let ever = MessageId(u64::MAX);
            let parts = self
                .files()?
                .cold_parts(owner, after, ever, PageEnd::Oldest, PARTS)
                .await?;
            let Some((_, last)) = parts.last() else { break };
            after = last.last;
            count += parts.iter().map(|(_, part)| part.entries).sum::<u64>();
        }
        Ok(count.min(at_most))
    }

    /// Passes each matching entry to `take`, until it returns false.
    async fn visit(
        &self,
        owner: AccountNumber,
        filter: &ArchiveFilter,
        end: PageEnd,
        take: &mut (dyn FnMut(&Entry) -> bool + Send),
    ) -> Result<(), QueryError> {
        let ids = || filter.ids.iter().flatten();
        if filter.ids.as_ref().is_some_and(Vec::is_empty) {
            return Ok(());
        }
        let least = ids().min().map_or(0, |id| id.0.saturating_sub(1));
        let most = ids().max().map_or(u64::MAX, |id| id.0.saturating_add(1));
        let mut after = filter.after.map_or(0, |id| id.0).max(least);
        let mut before = filter.before.map_or(u64::MAX, |id| id.0).min(most);
        let mut looked_at = 0;
        loop {
            let low = MessageId(after);
            let high = MessageId(before);
            let parts = self
                .files()?
                .cold_parts(owner, low, high, end, PARTS)
                .await?;
            let Some(furthest) = parts.last().map(|(_, part)| *part) else {
                return Ok(());
            };
            for (file, part) in &parts {
                let first = MessageId(part.first.0.max(after.saturating_add(1)));
                let last = MessageId(part.last.0.min(before.saturating_sub(1)));
                let of = FileQuery {
                    owner,
                    first,
                    last,
                    filter,
                    end,
                };
                if first <= last && !self.visit_part(file, &of, &mut looked_at, take).await? {
                    return Ok(());
                }
            }
            match end {
                PageEnd::Oldest => after = furthest.last.0,
                PageEnd::Newest => before = furthest.first.0,
            }
        }
    }

    /// Visits the matching entries of one file. Returns false if `take` has stopped the query.
    async fn visit_part(
        &self,
        file: &ColdFile,
        of: &FileQuery<'_>,
        looked_at: &mut usize,
        take: &mut (dyn FnMut(&Entry) -> bool + Send),
    ) -> Result<bool, QueryError> {
        if !of.may_be_in(file.oldest, file.newest) {
            return Ok(true);
        }
        let index = self.index(file).await?;
        let blocks = index
            .blocks_of(of.owner, of.first, of.last)
            .filter(|(_, block)| {
                let has_any = |any: &Vec<_>| any.iter().any(|peer| block.has_peer(*peer));
                of.may_be_in(block.oldest, block.newest)
                    && of.filter.with.is_none_or(|peer| block.has_peer(peer))
                    && of.filter.with_any.as_ref().is_none_or(has_any)
            });
        let mut numbers: Vec<usize> = blocks.map(|(number, _)| number).collect();
        if of.end == PageEnd::Newest {
            numbers.reverse();
        }
        for number in numbers {
            let entries = self.block(file, &index, number).await?;
            *looked_at += entries
                .iter()
                .map(|entry| entry.stanza.len() + ENTRY_BYTES)
                .sum::<usize>();
            let is_enough = match of.end {
                PageEnd::Oldest => entries
                    .iter()
                    .filter(|entry| of.matches(entry))
                    .any(|entry| !take(entry)),
                PageEnd::Newest => entries
                    .iter()
                    .rev()
                    .filter(|entry| of.matches(entry))
                    .any(|entry| !take(entry)),
            };
            if is_enough {
                return Ok(false);
            }
            if *looked_at > MAX_SCAN_BYTES {
                return Err(StoreError::Full(StoreLimit::ColdScanBytes).into());
            }
        }
        Ok(true)
    }

    async fn index(&self, file: &ColdFile) -> Result<Arc<Index>, QueryError> {
        if let Some(CachedPart::Index(index)) = self.blocks.find(&file.place, None) {
            return Ok(index);
        }
        let bytes = self.fetch(&file.place, file.index_at, file.bytes).await?;
        let bytes = bytes.ok_or_else(|| QueryError::FileMissing(file.place.clone()))?;
        let index = Index::read(&bytes, file.index_at).map_err(|why| self.damaged(file, &why))?;
        let index = Arc::new(index);
        let size = index.blocks.len() * BLOCK_BYTES;
        self.blocks
            .put(&file.place, None, CachedPart::Index(index.clone()), size);
        Ok(index)
    }

    async fn block(
        &self,
        file: &ColdFile,
        index: &Index,
        number: usize,
    ) -> Result<Arc<Vec<Entry>>, QueryError> {
        if let Some(CachedPart::Block(entries)) = self.blocks.find(&file.place, Some(number)) {
            return Ok(entries);
        }
        let Some(block) = index.blocks.get(number) else {
            return Ok(Arc::default());
        };
        let bytes = self
            .fetch(&file.place, block.offset, block.offset + block.length)
            .await?;
        let bytes = bytes.ok_or_else(|| QueryError::FileMissing(file.place.clone()))?;
        let entries = Arc::new(block.read(&bytes).map_err(|why| self.damaged(file, &why))?);
        let size = entries
            .iter()
            .map(|entry| entry.stanza.len() + ENTRY_BYTES)
            .sum();
        self.blocks.put(
            &file.place,
            Some(number),
            CachedPart::Block(entries.clone()),
            size,
        );
        Ok(entries)
    }
}

/// The estimated memory use of an entry, excluding its stanza.
const ENTRY_BYTES: usize = 80;
/// The estimated memory use of a block's record in an index, including some peers.
const BLOCK_BYTES: usize = 256;

/// A query restricted to one file.
struct FileQuery<'a> {
    owner: AccountNumber,
    first: MessageId,
    last: MessageId,
    filter: &'a ArchiveFilter,
    end: PageEnd,
}

impl FileQuery<'_> {
    fn may_be_in(&self, oldest: Millis, newest: Millis) -> bool {
        self.filter.start.is_none_or(|start| newest >= start)
            && self.filter.end.is_none_or(|end| oldest <= end)
    }

    fn matches(&self, entry: &Entry) -> bool {
        let ArchiveFilter {
            start,
            end,
            ids,
            sent,
            text,
            ..
        } = self.filter;
        entry.owner == self.owner
            && (self.first..=self.last).contains(&entry.id)
            && self.filter.admits(entry.peer)
            && start.is_none_or(|start| entry.time >= start)
            && end.is_none_or(|end| entry.time <= end)
            && ids.as_ref().is_none_or(|ids| ids.contains(&entry.id))
            && (entry.sent || !sent)
            && text
                .as_ref()
                .is_none_or(|text| body_matches(&entry.stanza, text))
    }
}

/// Returns true if the stanza's bodies contain all [`search_terms`] of `text`.
fn body_matches(stanza: &[u8], text: &str) -> bool {
    let Ok(stanza) = Stanza::read_trusted(stanza) else {
        return false;
    };
    let bodies = stanza
        .payload
        .children()
        .filter(|child| child.name == "body" && child.ns == ns::CLIENT);
    let bodies: Vec<String> = bodies.map(|child| child.element().content()).collect();
    let said: Vec<String> = bodies.iter().flat_map(|body| search_terms(body)).collect();
    search_terms(text).next().is_some() && search_terms(text).all(|word| said.contains(&word))
}

impl QueryError {
    fn error(self) -> StoreError {
        match self {
            QueryError::FileMissing(place) => StoreError::Unavailable(format!(
                "the cold file {place} is missing{}",
                missing_hint(&place)
            )),
            QueryError::Failed(error) => error,
        }
    }
}
