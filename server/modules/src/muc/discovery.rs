//! Requests to the `conference.DOMAIN` service itself: service discovery (XEP-0045 sections 6.2 and
//! 6.3) and channel search (XEP-0433). They read the store directly and do not load any room.

use meerkat_router::Router;
use meerkat_router::hooks::registry::{Identity, info};
use meerkat_services::archive::rsm::{self, Page};
use meerkat_storage::archive::search_terms;
use meerkat_storage::records::decode;
use meerkat_storage::rooms::LISTING;
use xmpp_core::forms::{self, Submitted, boolean_field, field, option, text_field, value};
use xmpp_core::{BareJid, Element, ErrorType, Jid, StanzaError, ns};

use super::record::Listing;
use super::{archive_features, store_unavailable};

pub const STABLE_ID: &str = "http://jabber.org/protocol/muc#stable_id";
const BY_ADDRESS: &str = "{urn:xmpp:channel-search:0:order}address";
const PAGE: usize = 250;
/// Smaller than `PAGE`, because search results include descriptions.
const SEARCH_PAGE: usize = 50;
/// Rooms read from the store per query.
const CHUNK: usize = 1_000;
/// Maximum number of rooms scanned for one request.
const MAX_SCANNED_ROOMS: usize = 20_000;

pub async fn answer(
    domain: &str,
    reader: &Jid,
    query: &Element,
    router: &Router,
) -> Result<Element, StanzaError> {
    match query.ns() {
        ns::DISCO_INFO | ns::DISCO_ITEMS if query.attribute("node").is_some() => {
            Err(StanzaError::item_not_found())
        }
        ns::DISCO_INFO => {
            let features = [
                ns::DISCO_INFO,
                ns::DISCO_ITEMS,
                ns::MUC,
                STABLE_ID,
                ns::RSM,
                ns::CHANNEL_SEARCH,
                ns::OCCUPANT_ID,
                ns::PING,
                ns::VCARD,
            ];
            let features = [
                &features[..],
                archive_features(router.modules().has_archives),
            ]
            .concat();
            Ok(info(
                &[Identity {
                    category: "conference",
                    type_: "text",
                    name: Some(&router.service_name(meerkat_config::HostedService::Muc)),
                }],
                &features,
            ))
        }
        ns::DISCO_ITEMS => {
            let item = |room: &BareJid, listing: Listing| {
                let name = if listing.name.is_empty() {
                    room.local()?
                } else {
                    &listing.name
                };
                Some(
                    Element::new("item", ns::DISCO_ITEMS)
                        .attr("jid", room.as_str())
                        .attr("name", name),
                )
            };
            Ok(Element::new("query", ns::DISCO_ITEMS)
                .children(list(domain, reader, Page::parse(query, PAGE)?, item, router).await?))
        }
        ns::CHANNEL_SEARCH => match Submitted::within(query) {
            Some(form) => {
                search(
                    domain,
                    reader,
                    form,
                    Page::parse(query, SEARCH_PAGE)?,
                    router,
                )
                .await
            }
            None => Ok(Element::new("search", ns::CHANNEL_SEARCH).child(search_form())),
        },
        _ => Err(StanzaError::service_unavailable()),
    }
}

/// Returns the items of a page, followed by a `<set/>` if the client requested paging or there are
/// more results.
async fn list(
    domain: &str,
    reader: &Jid,
    page: Page,
    item: impl Fn(&BareJid, Listing) -> Option<Element>,
    router: &Router,
) -> Result<Vec<Element>, StanzaError> {
    let mut found = Vec::new();
    let mut last = page.after.clone().unwrap_or_default();
    let mut scanned = 0;
    let needs_all = page.before.is_some() || page.max == 0;
    let has_ended = loop {
        let chunk = router
            .store()
            .rooms(domain, LISTING, &last, CHUNK)
            .await
            .map_err(store_unavailable)?;
        for (_, room, listing) in &chunk {
            last = room.to_string();
            if router.needs_affiliation(reader, &room.jid()) {
                continue;
            }
            found.extend(
                decode(listing)
                    .ok()
                    .and_then(|listing| Some((last.clone(), item(room, listing)?))),
            );
        }
        scanned += CHUNK;
        if chunk.len() < CHUNK
            || scanned >= MAX_SCANNED_ROOMS
            || (!needs_all && found.len() > page.index.saturating_add(page.max))
        {
            break chunk.len() < CHUNK;
        }
    };
    let count = found.len();
    let (mut items, mut set) = page.select(found);
    if !has_ended || page.after.is_some() {
        // Neither the count nor the index is known. If nothing matched, the client continues from
        // where the scan stopped.
        let edge = |name| {
            set.find(name, ns::RSM)
                .map(Element::content)
                .or((!has_ended).then(|| last.clone()))
        };
        set = rsm::set(edge("first").zip(edge("last")), None);
    }
    items.extend((page.is_requested || !has_ended || items.len() < count).then_some(set));
    Ok(items)
}

fn search_form() -> Element {
    forms::form("form", "urn:xmpp:channel-search:0:search-params")
        .child(text_field("q", "Search for", ""))
        .child(boolean_field("all", "List all rooms", false))
        .child(boolean_field("sinname", "Search in the name", true))
        .child(boolean_field(
            "sindescription",
            "Search in the description",
            true,
        ))
        .child(boolean_field("sinaddress", "Search in the address", true))
        .child(
            field("list-single", "key", "Sort by")
                .child(value(BY_ADDRESS))
                .child(option(BY_ADDRESS)),
        )
}

async fn search(
    domain: &str,
    reader: &Jid,
    form: Submitted<'_>,
    page: Page,
    router: &Router,
) -> Result<Element, StanzaError> {
    let refuse = |error: StanzaError, name, text| {
        Err(error
            .with_extra(Element::new(name, "urn:xmpp:channel-search:0:error"))
            .with_text(text))
    };
    if form
        .parse::<String>("key")?
        .is_some_and(|key| key != BY_ADDRESS)
    {
        return refuse(
            StanzaError::feature_not_implemented().with_type(ErrorType::Modify),
            "invalid-sort-key",
            "rooms can only be sorted by address",
        );
    }
    let text = form.parse::<String>("q")?;
    let wanted: Vec<String> = search_terms(text.as_deref().unwrap_or_default())
        .take(32)
        .collect();
    let bad = StanzaError::bad_request();
    match (&text, form.boolean("all")?.unwrap_or(false)) {
        (Some(_), true) => {
            return refuse(
                bad,
                "conflicting-fields",
                "specify either q or all, not both",
            );
        }
        (None, false) => {
            return refuse(
                bad.with_type(ErrorType::Cancel),
                "no-search-conditions",
                "specify either q or all",
            );
        }
        (Some(_), false) if wanted.is_empty() => {
            return refuse(
                bad,
                "invalid-search-terms",
                "q must contain a letter or digit",
            );
        }
        _ => {}
    }
    // An empty field has its default, which is true.
    let flag = |var| form.read(var, forms::parse_boolean);
    let searched = [
        flag("sinname")?,
        flag("sindescription")?,
        flag("sinaddress")?.or(flag("sinaddr")?),
    ];
    let item = |room: &BareJid, listing: Listing| {
        let texts = [&listing.name, &listing.description, room.as_str()]
            .into_iter()
            .zip(searched);
        let known: Vec<String> = texts
            .filter(|(_, is_searched)| *is_searched != Some(false))
            .flat_map(|(text, _)| search_terms(text))
            .collect();
        wanted
            .iter()
            .all(|word| known.iter().any(|known| known.contains(word)))
            .then(|| search_result_item(room, &listing))
    };
    Ok(Element::new("result", ns::CHANNEL_SEARCH)
        .children(list(domain, reader, page, item, router).await?))
}

fn search_result_item(room: &BareJid, listing: &Listing) -> Element {
    let anonymity = if listing.is_non_anonymous {
        "{urn:xmpp:channel-search:0:anonymity}none"
    } else {
        "muc_semianonymous"
    };
    let fields = [
        ("name", &*listing.name),
        ("description", &listing.description),
        ("language", &listing.language),
        ("service-type", "xep-0045"),
        ("is-open", if listing.is_open { "true" } else { "" }),
        ("anonymity-mode", anonymity),
    ];
    let fields = fields.into_iter().filter(|(_, text)| !text.is_empty());
    Element::new("item", ns::CHANNEL_SEARCH)
        .attr("address", room.as_str())
        .children(fields.map(|(name, text)| Element::new(name, ns::CHANNEL_SEARCH).text(text)))
}
