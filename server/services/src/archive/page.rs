//! Builds one page of MAM results: the messages, followed by the page's position in the result set
//! (XEP-0313 sections 4.2 and 4.3).

use std::sync::Arc;

use meerkat_config::Mam;
use meerkat_router::session::Delivery;
use meerkat_router::{Router, StanzaIds, stanza_error};
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{AccountNumber, MessageId, StoredMessage};
use xmpp_core::xml::escape;
use xmpp_core::{Element, Jid, Payload, Stanza, StanzaError, Type, date, ns};

use super::former_ids::IdLookup;
use super::position::Position;
use super::query::{Page, Query, is_with};
use super::room_pages::SharedPage;
use super::rsm::{indexed_set, set};
use super::{ArchiveSource, QueryResponse};

/// The number of messages read from the store per query.
const CHUNK: usize = 50;
/// The size at which a page ends.
const PAGE_BYTES: usize = 1 << 20;
/// The number of scanned messages at which a page ends.
const MAX_SCANNED: usize = 5_000;
/// The maximum count of matches in a query that requests only the count.
const MAX_COUNT: u64 = 10_000;

/// The messages read for a page, in reading order.
#[derive(Default)]
pub(super) struct Found {
    pub messages: Vec<(StoredMessage, Stanza)>,
    /// True if there are no further matches.
    pub complete: bool,
    /// The last message that was scanned.
    last: Option<StoredMessage>,
}

pub async fn query(
    source: &ArchiveSource,
    namespace: &str,
    mut query: Query,
    requester: &Jid,
    settings: &Mam,
    router: &Router,
) -> QueryResponse {
    let owner = source.number;
    let lookup = IdLookup {
        owner: &source.jid,
        number: owner,
        router,
    };
    query.resolve_former_ids(&lookup).await?;
    if !all_archived(owner, &query.referenced_ids, router).await? {
        return Err(StanzaError::item_not_found());
    }
    let max = query
        .page
        .max
        .unwrap_or(settings.default_page as usize)
        .min(settings.max_page as usize);
    let filter = page_filter(&query);
    if max == 0 {
        let count = count(source, &query, router).await?;
        return Ok((
            Vec::new(),
            fin(namespace, count == Some(0), set(None, count)),
        ));
    }
    let is_newest = query.page.end() == PageEnd::Newest && filter == ArchiveFilter::default();
    let is_counted = query.with.is_none() && !query.is_simple && settings.cold.store.is_none();
    let mut newest = None;
    if is_newest && is_counted && max <= CHUNK {
        let page = match &source.room {
            Some(view) => {
                view.pages
                    .newest(owner, view.version, max + 1, router)
                    .await
            }
            None => SharedPage::read(owner, max + 1, router).await,
        };
        newest = Some(page.map_err(|error| stanza_error(&error))?);
    }
    let mut found = read(source, &query, filter, max, newest.as_ref(), router).await?;
    let newest = newest.as_ref().map(|page| &page.stored);
    if query.page.end() == PageEnd::Newest {
        found.messages.reverse();
    }
    let id = |message: &StoredMessage| router.stanza_ids().of(&source.jid, owner, message);
    let edges = found.messages.first().zip(found.messages.last());
    let edges = edges.map(|(first, last)| (id(&first.0), id(&last.0)));
    // If no scanned message matches, the client continues from the last one scanned.
    let stopped = found.last.as_ref().filter(|_| !found.complete).map(id);
    let edges = edges.or_else(|| stopped.clone().zip(stopped));
    let position = Position::find(owner, &query, &found, newest, settings, router).await;
    let Position { index, count } = position.map_err(|error| stanza_error(&error))?;
    if query.flipped {
        found.messages.reverse();
    }
    let fin = fin(namespace, found.complete, indexed_set(edges, index, count));
    // A message that is still in the offline queue is acknowledged with its result, so it is not
    // delivered again (delivery: first-willing-session).
    let is_pending = match newest.and_then(|newest| newest.has_queued) {
        _ if source.room.is_some() || found.messages.is_empty() => false,
        Some(has_queued) => has_queued,
        None => router.store().count_queued(owner).await != Ok(0),
    };
    let messages = found.messages;
    let results = results(
        requester, source, namespace, &query, messages, is_pending, router,
    );
    Ok((results, fin))
}

/// Returns true if all `ids` are in the owner's archive (section 4.1.3).
async fn all_archived(
    owner: AccountNumber,
    ids: &[MessageId],
    router: &Router,
) -> Result<bool, StanzaError> {
    if ids.is_empty() {
        return Ok(true);
    }
    let filter = ArchiveFilter {
        ids: Some(ids.to_vec()),
        ..ArchiveFilter::default()
    };
    let found = router
        .store()
        .count_archived(owner, &filter, ids.len() as u64)
        .await;
    Ok(found.map_err(|error| stanza_error(&error))? == ids.len() as u64)
}

/// Counts the matches across all pages (XEP-0059 section 2.7). A filter on a full JID requires
/// reading the messages, and yields `None` if that exceeds the scan limit of a page.
async fn count(
    source: &ArchiveSource,
    query: &Query,
    router: &Router,
) -> Result<Option<u64>, StanzaError> {
    if query.with.is_none() {
        let count = router
            .store()
            .count_archived(source.number, &query.filter, MAX_COUNT)
            .await;
        return count.map(Some).map_err(|error| stanza_error(&error));
    }
    let found = read(
        source,
        query,
        query.filter.clone(),
        MAX_SCANNED,
        None,
        router,
    )
    .await?;
    Ok(found.complete.then_some(found.messages.len() as u64))
}

/// Returns the query's filter, restricted to the id range of the page.
fn page_filter(query: &Query) -> ArchiveFilter {
    let Page { after, before, .. } = &query.page;
    ArchiveFilter {
        after: query.filter.after.max(*after),
        before: query
            .filter
            .before
            .into_iter()
            .chain(before.flatten())
            .min(),
        ..query.filter.clone()
    }
}

/// Reads up to `max` matches. `newest` is the first chunk, if it was read with the limit `max + 1`.
async fn read(
    source: &ArchiveSource,
    query: &Query,
    mut filter: ArchiveFilter,
    max: usize,
    newest: Option<&SharedPage>,
    router: &Router,
) -> Result<Found, StanzaError> {
    let mut found = Found::default();
    let mut bytes = 0;
    let mut scanned = 0;
    let end = query.page.end();
    loop {
        // Read one extra message to find out whether more follow.
        let wanted = max + 1 - found.messages.len();
        let (mut page, limit) = match newest.filter(|_| scanned == 0) {
            Some(newest) => (newest.stored.messages.clone(), wanted),
            None => {
                let limit = CHUNK.min(wanted);
                let page = router
                    .store()
                    .archived(source.number, &filter, end, limit)
                    .await;
                (page.map_err(|error| stanza_error(&error))?, limit)
            }
        };
        let has_more = page.len() == limit;
        scanned += page.len();
        if end == PageEnd::Newest {
            page.reverse();
        }
        for message in page {
            if found.messages.len() == max || bytes >= PAGE_BYTES {
                return Ok(found);
            }
            found.last = Some(message.clone());
            let parsed = newest.map_or_else(
                || Stanza::read_trusted(&message.stanza),
                |page| page.parse(&message),
            );
            let stanza = match parsed {
                Ok(stanza) => stanza,
                Err(error) => {
                    tracing::error!(jid = %source.jid, id = message.id.0, ?error, "failed to parse an archived message");
                    continue;
                }
            };
            let matches = |with| is_with(with, &stanza.from, &stanza.to, &source.jid);
            let mut room = source.room.iter();
            let is_hidden = room.any(|room| (room.is_hidden)(&stanza));
            if !is_hidden && query.with.as_ref().is_none_or(matches) {
                bytes += message.stanza.len();
                found.messages.push((message, stanza));
            }
        }
        if !has_more {
            found.complete = true;
            return Ok(found);
        }
        if scanned >= MAX_SCANNED {
            return Ok(found);
        }
        let last = found.last.as_ref().map(|message| message.id);
        match end {
            PageEnd::Oldest => filter.after = last,
            PageEnd::Newest => filter.before = last,
        }
    }
}

/// Wraps each message in its own result stanza.
fn results(
    requester: &Jid,
    source: &ArchiveSource,
    namespace: &str,
    query: &Query,
    messages: Vec<(StoredMessage, Stanza)>,
    is_pending: bool,
    router: &Router,
) -> Vec<Arc<Delivery>> {
    let results = messages.into_iter().map(|(message, mut stanza)| {
        source
            .room
            .iter()
            .for_each(|room| (room.strip)(&mut stanza, room.sees_real_jids));
        let id = router.stanza_ids().of(&source.jid, source.number, &message);
        if router.stanza_ids().is_imported(message.id) {
            StanzaIds::replace(&mut stanza, &source.jid, None);
        }
        let result = Stanza::message(Type::None)
            .with_from(source.jid.jid())
            .with_to(requester.clone());
        let result = Stanza {
            payload: wrapped(namespace, query, &id, message.time, &stanza),
            ..result
        };
        Arc::new(Delivery::result(
            result,
            router.now(),
            is_pending.then_some(message.id),
        ))
    });
    results.collect()
}

fn wrapped(namespace: &str, query: &Query, id: &str, time: u64, stanza: &Stanza) -> Payload {
    let mut xml = Vec::with_capacity(stanza.payload.len_bytes() + 600);
    xml.extend_from_slice(b"<result");
    escape::attribute("xmlns", namespace, &mut xml);
    if let Some(queryid) = query.queryid.as_deref() {
        escape::attribute("queryid", queryid, &mut xml);
    }
    escape::attribute("id", id, &mut xml);
    xml.extend_from_slice(b"><forwarded xmlns='urn:xmpp:forward:0'><delay xmlns='urn:xmpp:delay'");
    escape::attribute("stamp", &date::format_utc(time), &mut xml);
    xml.extend_from_slice(b"/>");
    stanza.write_in(ns::CLIENT, &mut xml);
    xml.extend_from_slice(b"</forwarded></result>");
    Payload::from_raw(xml)
}

/// Builds the `<fin/>` element (section 4.3.1).
fn fin(namespace: &str, complete: bool, set: Element) -> Element {
    Element::new("fin", namespace)
        .attr_opt("complete", complete.then_some("true"))
        .child(set)
}
