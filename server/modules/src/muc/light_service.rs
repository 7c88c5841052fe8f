//! Requests to the MUC Light service itself: listing an account's rooms, its MUC Light
//! block list, and creating a room with a server-generated name.
//!
//! The service has the identity `conference/muclight` instead of `conference/text`, so that Pidgin
//! and Movim do not offer it for XEP-0045 rooms, and refuses a XEP-0045 join. The resource of a JID
//! in a request is ignored, because Smack leaves a room with its full JID.

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;
use meerkat_base::random::random_id;
use meerkat_config::{Config, HostedService};
use meerkat_router::hooks::RoutedStanza;
use meerkat_router::hooks::registry::{Identity, info};
use meerkat_router::{Router, in_doubt, too_large_error};
use meerkat_services::archive::rsm::Page;
use meerkat_storage::records::decode;
use meerkat_storage::rooms::ROOM;
use meerkat_storage::{AccountNumber, StoreError, Write};
use xmpp_core::{BareJid, Element, Jid, StanzaError, Type, ns};

use super::occupant::OccupantSession;
use super::record::{RoomRecord, rooms_of};
use super::wire::{Outcome, Reply};
use super::{Rooms, archive_features, store_unavailable};

/// The namespace of MUC Light, and the prefix of the namespaces of its requests.
pub const LIGHT: &str = "urn:xmpp:muclight:0";
pub const CREATE: &str = "urn:xmpp:muclight:0#create";
const BLOCKING: &str = "urn:xmpp:muclight:0#blocking";
/// The account collection that holds the block list. Its keys are `room JID` and `user JID`.
pub const BLOCKED: &str = "muclight blocking";
const BLOCKED_BYTES: u64 = 64 << 10;
const PAGE: usize = 500;

impl Rooms {
    pub(super) async fn answer_light(
        &self,
        routed: &RoutedStanza,
        service: &BareJid,
        query: &Element,
        occupant_session: OccupantSession,
        router: &Arc<Router>,
    ) -> Outcome {
        let own = || {
            routed
                .sender_account
                .as_ref()
                .map(|account| account.number)
                .ok_or_else(StanzaError::not_allowed)
        };
        match (query.ns(), routed.stanza.type_) {
            (ns::DISCO_INFO, Type::Get) => {
                // Pidgin and Movim assume that every `conference/text` service implements XEP-0045.
                // MUC Light clients check the feature instead.
                let name = router.service_name(meerkat_config::HostedService::MucLight);
                let identity = Identity {
                    category: "conference",
                    type_: "muclight",
                    name: Some(&name),
                };
                let features = [ns::DISCO_INFO, ns::DISCO_ITEMS, ns::RSM, LIGHT];
                let features = [
                    &features[..],
                    archive_features(router.modules().has_archives),
                ]
                .concat();
                Ok(Reply::Element(info(&[identity], &features)))
            }
            (ns::DISCO_ITEMS, Type::Get) => own_rooms(
                service,
                &occupant_session.jid.bare(),
                Page::parse(query, PAGE)?,
                router,
            )
            .await
            .map_err(store_unavailable),
            (BLOCKING, Type::Get) => {
                let blocked = router
                    .store()
                    .items(own()?, BLOCKED)
                    .await
                    .map_err(store_unavailable)?;
                let items = blocked.iter().filter_map(|(key, _)| key.split_once(' '));
                let items = items.map(|(kind, jid)| {
                    Element::new(kind, BLOCKING)
                        .attr("action", "deny")
                        .text(jid)
                });
                Ok(Reply::Element(
                    Element::new("query", BLOCKING).children(items),
                ))
            }
            (BLOCKING, _) => block(own()?, query, router).await,
            (CREATE, Type::Set) => {
                let room = BareJid::new(Some(&random_id()), service.domain());
                let room = room.map_err(|_| StanzaError::jid_malformed())?;
                self.send_checked(
                    routed,
                    &room,
                    occupant_session,
                    routed.stanza.clone().with_to(room.jid()),
                    router,
                )
                .await
            }
            _ => Err(StanzaError::bad_request()),
        }
    }
}

/// Returns the error for a XEP-0045 join, which names the service that the client should use.
pub fn join_refusal(room: &BareJid, config: &Config, router: &Router) -> StanzaError {
    let service = room.domain();
    let muc = router
        .service_domains()
        .find(service)
        .map(|(_, host)| config.service_domain(HostedService::Muc, host));
    let hint = muc
        .filter(|muc| router.has_rooms_at(muc))
        .map_or_default(|muc| format!("; use {muc}"));
    StanzaError::feature_not_implemented().with_text(format!(
        "{service} is a MUC Light service, whose rooms cannot be joined{hint}"
    ))
}

/// Returns the JID in a `<user/>` or `<room/>`. Smack sends a full JID, whose resource MongooseIM
/// ignores.
pub fn item_jid(item: &Element) -> Option<BareJid> {
    Some(Jid::parse(item.content().trim()).ok()?.bare())
}

/// Returns false if the account has blocked the room or the user who is adding it.
pub async fn may_be_added(
    account: &BareJid,
    room: &BareJid,
    by: &BareJid,
    router: &Router,
) -> Result<bool, StoreError> {
    let Some(account) = router.accounts().find(account).get().await? else {
        return Ok(true);
    };
    let keys = [format!("room {room}"), format!("user {by}")];
    Ok(!account.blocks(&by.jid())
        && router
            .store()
            .items(account.number, BLOCKED)
            .await?
            .iter()
            .all(|(key, _)| !keys.contains(key)))
}

async fn own_rooms(
    service: &BareJid,
    account: &BareJid,
    page: Page,
    router: &Router,
) -> Result<Reply, StoreError> {
    let rooms = rooms_of(router.store(), account)
        .await?
        .into_iter()
        .filter(|(_, room, _)| room.domain() == service.domain());
    let mut rooms: Vec<_> = rooms
        .map(|(number, room, _)| (room.to_string(), (number, room)))
        .collect();
    rooms.sort();
    let has_set = page.is_requested || rooms.len() > page.max;
    let (rooms, set) = page.select(rooms);
    let mut query = Element::new("query", ns::DISCO_ITEMS);
    for (number, room) in rooms {
        let Some(record) = router.store().item(number, ROOM, "").await? else {
            continue;
        };
        let record: RoomRecord = decode(&record)?;
        let item = Element::new("item", ns::DISCO_ITEMS).attr("jid", room.as_str());
        query.push(
            item.attr_opt("name", record.fields.get("roomname"))
                .attr("version", record.version_text(number)),
        );
    }
    Ok(Reply::Element(query.children(has_set.then_some(set))))
}

/// Updates the block list. The whole request is validated first, so that a rejected request changes
/// nothing.
async fn block(owner: AccountNumber, query: &Element, router: &Router) -> Outcome {
    let change = |item: &Element| {
        let key = format!("{} {}", item.name(), item_jid(item)?);
        match (item.name(), item.attribute("action")?) {
            ("room" | "user", action @ ("deny" | "allow")) => Some((key, action == "deny")),
            _ => None,
        }
    };
    let changes: Option<BTreeMap<String, bool>> = query.elements().map(change).collect();
    let changes = changes.ok_or_else(|| {
        StanzaError::bad_request()
            .with_text("each item must be a room or user with the action deny or allow")
    })?;
    let (denied, allowed): (Vec<_>, Vec<_>) =
        changes.iter().partition(|(_, is_denied)| **is_denied);
    let stored = router
        .store()
        .items(owner, BLOCKED)
        .await
        .map_err(store_unavailable)?;
    let kept = stored
        .iter()
        .map(|(key, _)| key)
        .filter(|key| !changes.contains_key(*key));
    let bytes: usize = kept
        .chain(denied.iter().map(|(key, _)| *key))
        .map(String::len)
        .sum();
    if bytes as u64 > BLOCKED_BYTES {
        return Err(too_large_error("the block list", BLOCKED_BYTES));
    }
    // Apply removals first, because they free up quota for the additions.
    let writes: Vec<Write> = allowed
        .into_iter()
        .chain(denied)
        .map(|(key, is_denied)| {
            let collection = BLOCKED.to_owned();
            let key = key.clone();
            if *is_denied {
                Write::SetItem {
                    owner,
                    collection,
                    key,
                    value: Bytes::new(),
                    limit_bytes: BLOCKED_BYTES,
                }
            } else {
                Write::RemoveItem {
                    owner,
                    collection,
                    key,
                }
            }
        })
        .collect();
    for write in writes {
        router
            .store()
            .write(write)
            .await
            .map_err(|error| match error {
                StoreError::Full(reached) => {
                    StanzaError::not_acceptable().with_text(reached.to_string())
                }
                StoreError::InDoubt(_) => in_doubt(),
                other => store_unavailable(other),
            })?;
    }
    Ok(Reply::Done)
}
