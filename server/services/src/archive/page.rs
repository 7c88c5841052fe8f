//! A page of an archive: its messages one after the other, then where it lies (XEP-0313 sections 4.2, 4.3).

use std::sync::Arc;

use meerkat_config::Mam;
use meerkat_router::session::Delivery;
use meerkat_router::{Router, stanza_error};
use meerkat_storage::archive::{End, Filter};
use meerkat_storage::{AccountNumber, MessageId, Saved};
use xmpp_core::{Element, Jid, Payload, Stanza, StanzaError, Type, date, ns};

use super::query::{Page, Query, Reader, is_with};
use super::rsm::set;
use super::{Answered, Source};

/// Messages read from the store at a time.
const CHUNK: usize = 50;
/// A page ends when it has so many bytes, or when so many messages were looked at for it.
const PAGE_BYTES: usize = 1 << 20;
const LOOKED_AT: usize = 5_000;
/// What matches is counted to here, and only when that is asked for.
const COUNT: u64 = 10_000;

/// What was read for a page, in the order of reading.
#[derive(Default)]
struct Found {
    messages: Vec<(Saved, Stanza)>,
    /// There is nothing more behind it.
    complete: bool,
    /// Where reading stopped.
    last: Option<MessageId>,
}

pub async fn query(
    source: &Source,
    query: &Element,
    asker: &Jid,
    settings: &Mam,
    router: &Router,
) -> Answered {
    let namespace = query.ns();
    let query = Reader {
        source,
        ids: &router.stanza_ids,
        full_text: settings.full_text,
    }
    .read(query)?;
    let owner = source.number;
    if !all_archived(owner, &query.named, router).await? {
        return Err(StanzaError::item_not_found());
    }
    let max = query
        .page
        .max
        .unwrap_or(settings.default_page as usize)
        .min(settings.max_page as usize);
    let filter = on_page(&query);
    if max == 0 {
        let count = count(source, &query, router).await?;
        return Ok((
            Vec::new(),
            fin(namespace, count == Some(0), set(None, count)),
        ));
    }
    let mut found = read(source, &query, filter, max, router).await?;
    if query.page.end() == End::Newest {
        found.messages.reverse();
    }
    let id = |message: &(Saved, Stanza)| router.stanza_ids.encode(owner, message.0.id);
    let edges = found
        .messages
        .first()
        .map(id)
        .zip(found.messages.last().map(id));
    // Where nothing of what was looked at matches, the client goes on from there.
    let stopped = found
        .last
        .filter(|_| !found.complete)
        .map(|id| router.stanza_ids.encode(owner, id));
    let edges = edges.or_else(|| stopped.clone().zip(stopped));
    let whole =
        found.complete && query.page.after.is_none() && query.page.before.flatten().is_none();
    let count = whole.then_some(found.messages.len() as u64);
    if query.flipped {
        found.messages.reverse();
    }
    let fin = fin(namespace, found.complete, set(edges, count));
    Ok((
        results(asker, source, namespace, &query, found.messages, router).await,
        fin,
    ))
}

/// Section 4.1.3.
async fn all_archived(
    owner: AccountNumber,
    ids: &[MessageId],
    router: &Router,
) -> Result<bool, StanzaError> {
    if ids.is_empty() {
        return Ok(true);
    }
    let filter = Filter {
        ids: Some(ids.to_vec()),
        ..Filter::default()
    };
    let found = router
        .store
        .count_archived(owner, &filter, ids.len() as u64)
        .await;
    Ok(found.map_err(|error| stanza_error(&error))? == ids.len() as u64)
}

/// How many match, whatever the page (XEP-0059 section 2.7). With a full address that is known only by
/// reading; nothing is said where there is more to be read than a page may look at.
async fn count(
    source: &Source,
    query: &Query,
    router: &Router,
) -> Result<Option<u64>, StanzaError> {
    if query.with.is_none() {
        let count = router
            .store
            .count_archived(source.number, &query.filter, COUNT)
            .await;
        return count.map(Some).map_err(|error| stanza_error(&error));
    }
    let found = read(source, query, query.filter.clone(), LOOKED_AT, router).await?;
    Ok(found.complete.then_some(found.messages.len() as u64))
}

/// What matches, within the bounds of the page.
fn on_page(query: &Query) -> Filter {
    let Page { after, before, .. } = &query.page;
    Filter {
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

async fn read(
    source: &Source,
    query: &Query,
    mut filter: Filter,
    max: usize,
    router: &Router,
) -> Result<Found, StanzaError> {
    let mut found = Found::default();
    let (mut bytes, mut looked_at) = (0, 0);
    let end = query.page.end();
    loop {
        // One more than wanted says whether there is more.
        let limit = CHUNK.min(max + 1 - found.messages.len());
        let page = router
            .store
            .archived(source.number, &filter, end, limit)
            .await;
        let mut page = page.map_err(|error| stanza_error(&error))?;
        let there_is_more = page.len() == limit;
        looked_at += page.len();
        if end == End::Newest {
            page.reverse();
        }
        for message in page {
            if found.messages.len() == max || bytes >= PAGE_BYTES {
                return Ok(found);
            }
            found.last = Some(message.id);
            let stanza = match Stanza::read(&message.stanza) {
                Ok(stanza) => stanza,
                Err(error) => {
                    tracing::error!(jid = %source.jid, id = message.id.0, ?error, "an archived message cannot be read");
                    continue;
                }
            };
            let matches = |with| is_with(with, &stanza.from, &stanza.to, &source.jid);
            if query.with.as_ref().is_none_or(matches) {
                bytes += message.stanza.len();
                found.messages.push((message, stanza));
            }
        }
        if !there_is_more {
            found.complete = true;
            return Ok(found);
        }
        if looked_at >= LOOKED_AT {
            return Ok(found);
        }
        match end {
            End::Oldest => filter.after = found.last,
            End::Newest => filter.before = found.last,
        }
    }
}

/// The messages as results, each a stanza of its own.
async fn results(
    asker: &Jid,
    source: &Source,
    namespace: &str,
    query: &Query,
    messages: Vec<(Saved, Stanza)>,
    router: &Router,
) -> Vec<Arc<Delivery>> {
    // What still waits for the account is taken with its result, and not given a second time
    // (delivery: first-willing-session).
    let waits = source.room.is_none()
        && router
            .store
            .count_waiting(source.number)
            .await
            .map_or(true, |count| count > 0);
    let results = messages.into_iter().map(|(message, mut stanza)| {
        source
            .room
            .iter()
            .for_each(|room| (room.strip)(&mut stanza, room.sees_real_jids));
        let id = router.stanza_ids.encode(source.number, message.id);
        let result = Stanza::message(Type::None)
            .with_from(source.jid.jid())
            .with_to(asker.clone());
        let result = Stanza {
            payload: wrapped(namespace, query, &id, message.time, &stanza),
            ..result
        };
        Arc::new(Delivery::result(
            result,
            router.now(),
            waits.then_some(message.id),
        ))
    });
    results.collect()
}

fn wrapped(namespace: &str, query: &Query, id: &str, time: u64, stanza: &Stanza) -> Payload {
    let attributes = Element::new("result", namespace)
        .attr_opt("queryid", query.queryid.as_deref())
        .attr("id", id);
    let delay = Element::new("delay", ns::DELAY).attr("stamp", date::format_utc(time));
    let forwarded = Element::new("forwarded", ns::FORWARD).child(delay);
    let (result, forwarded) = (attributes.to_xml(), forwarded.to_xml());
    let mut xml = Vec::with_capacity(stanza.payload.len_bytes() + 600);
    // The one is empty and ends with its tag, the other ends with its own.
    xml.extend_from_slice(result.trim_end_matches("/>").as_bytes());
    xml.extend_from_slice(b">");
    xml.extend_from_slice(forwarded.trim_end_matches("</forwarded>").as_bytes());
    stanza.write_in(ns::CLIENT, &mut xml);
    xml.extend_from_slice(b"</forwarded></result>");
    let mut payload = Payload::empty();
    payload.push_raw(&xml);
    payload
}

/// Section 4.3.1.
fn fin(namespace: &str, complete: bool, set: Element) -> Element {
    Element::new("fin", namespace)
        .attr_opt("complete", complete.then_some("true"))
        .child(set)
}
