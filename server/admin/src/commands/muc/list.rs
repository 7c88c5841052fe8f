//! Lists and counts rooms. Both read the store in batches, so their memory use is constant.

use std::collections::BTreeSet;

use meerkat_modules::muc::operator::{StoredRoom, administered_by};
use meerkat_modules::muc::record::{RoomCursor, RoomRecord};
use meerkat_storage::AccountNumber;
use meerkat_storage::rooms::GUEST;
use serde::{Deserialize, Serialize};
use xmpp_core::forms::Submitted;
use xmpp_core::{BareJid, Element, Jid, ns};

use super::target::{Target, check_service, room_jid};
use crate::commands::shared::page::{PageArgs, PageSender};
use crate::commands::shared::text::display_fields;
use crate::commands::shared::{args, as_user};
use crate::{Admin, Code, ItemSender, Refusal};

/// The number of rooms whose affiliations or remote occupants one query reads.
const ROOMS_PER_QUERY: usize = 200;

/// Arguments of `listRooms`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub struct ListRooms {
    /// List only the rooms of this MUC service
    #[arg(long, value_name = "DOMAIN")]
    muc_domain: Option<String>,
    /// Omit the rooms that are hidden from this user, and count the occupants of the others
    #[arg(long, value_name = "JID", requires = "muc_domain")]
    from: Option<String>,
    /// Only rooms whose ID or title contains this text, ignoring case
    #[arg(long)]
    filter: Option<String>,
    /// Count the occupants of each room
    #[arg(long, requires = "muc_domain")]
    #[serde(default)]
    count_occupants: bool,
    /// Skip this number of rooms, which takes longer than continuing with `after`
    #[arg(long)]
    index: Option<u32>,
    #[command(flatten)]
    #[serde(flatten)]
    page: PageArgs,
}

/// An entry of `listRooms`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub(super) struct RoomEntry {
    jid: String,
    title: String,
    private: bool,
    persistent: bool,
    /// The cluster node that owns the room.
    node: Option<String>,
    /// The number of occupants. It is present only with the argument `from` or `countOccupants`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    users_number: Option<usize>,
}

display_fields!(RoomEntry: jid, node, persistent, private, users_number as "occupants", title);

pub(super) async fn list(
    admin: &Admin,
    arguments: ListRooms,
    items: ItemSender<'_, RoomEntry>,
) -> Result<(), Refusal> {
    if let Some(user) = &admin.user {
        return list_public(admin, user, arguments, items).await;
    }
    let router = &admin.node.router;
    let names = admin.node.membership.names();
    let viewer = arguments.from.as_deref().map(args::address).transpose()?;
    let after = arguments.page.after.as_deref();
    let mut after = after.map(room_jid).transpose()?;
    let mut to_skip = arguments.index.unwrap_or(0);
    let text = arguments.filter.unwrap_or_default().to_lowercase();
    let mut items = PageSender::new(&arguments.page, items);
    for domain in services(admin, arguments.muc_domain.as_deref(), after.as_ref())? {
        let mut records = RoomCursor::of(router.store(), &domain);
        if let Some(after) = after.take() {
            records = records.after(&after);
        }
        while let Some(batch) = next_batch(&mut records, &text, &mut to_skip).await? {
            let view = if viewer.is_some() || arguments.count_occupants {
                Some(UserView::read(admin, viewer.as_ref().map(Jid::bare), &batch).await?)
            } else {
                None
            };
            for (jid, stored) in batch {
                let record = &stored.record;
                let owner = router.cluster().owner_node(&jid);
                let node = names.iter().find(|(id, _)| *id == owner);
                let mut entry = RoomEntry {
                    jid: jid.to_string(),
                    title: title(record).to_owned(),
                    private: !record.config.public,
                    persistent: record.config.persistent,
                    node: node.map(|(_, name)| name.clone()),
                    users_number: None,
                };
                if let Some(view) = &view {
                    let room = Target { admin, jid };
                    entry.users_number = view.count_occupants(&room, &stored).await?;
                }
                // A hidden room counts towards the limit, so that `index` can advance by `limit`.
                let has_space = match (&viewer, entry.users_number) {
                    (Some(_), None) => items.advance(entry.jid),
                    _ => items.send(entry.jid.clone(), entry).await?,
                };
                if !has_space {
                    return Ok(());
                }
            }
        }
    }
    Ok(())
}

pub fn title(record: &RoomRecord) -> &str {
    record.fields.get("roomname").unwrap_or(&record.config.name)
}

/// Returns the next rooms that match `text` and are neither destroyed nor skipped, or `None` after
/// the last.
async fn next_batch(
    records: &mut RoomCursor<'_>,
    text: &str,
    to_skip: &mut u32,
) -> Result<Option<Vec<(BareJid, StoredRoom)>>, Refusal> {
    let mut batch = Vec::new();
    while batch.len() < ROOMS_PER_QUERY
        && let Some((number, jid, record)) = records.next().await?
    {
        let is_match = jid.local().unwrap_or_default().contains(text)
            || title(&record).to_lowercase().contains(text);
        if record.destroyed.is_some() || !is_match {
            continue;
        }
        if *to_skip > 0 {
            *to_skip -= 1;
            continue;
        }
        batch.push((jid, StoredRoom { number, record }));
    }
    Ok((!batch.is_empty()).then_some(batch))
}

pub(super) async fn count(admin: &Admin, domain: String) -> Result<u64, Refusal> {
    let domain = args::domain(&domain)?;
    check_service(admin, &domain)?;
    if let Some(user) = &admin.user {
        let page = discover(admin, user, &domain, Some(0), None).await?;
        let set = page.find("set", ns::RSM);
        let count = set.and_then(|set| set.find("count", ns::RSM)?.content().parse().ok());
        let too_many =
            || Refusal::new(Code::Limit, format!("{domain} has too many rooms to count"));
        return count.ok_or_else(too_many);
    }
    // The store's count of accounts would include the tombstones of destroyed rooms.
    let mut records = RoomCursor::of(admin.node.router.store(), &domain);
    let mut count = 0;
    while let Some((_, _, record)) = records.next().await? {
        count += u64::from(record.destroyed.is_none());
    }
    Ok(count)
}

/// Lists one page of the rooms that service discovery shows to a user.
async fn list_public(
    admin: &Admin,
    user: &BareJid,
    arguments: ListRooms,
    mut items: ItemSender<'_, RoomEntry>,
) -> Result<(), Refusal> {
    let domain = args::domain(&arguments.muc_domain.unwrap_or_default())?;
    check_service(admin, &domain)?;
    let page = discover(admin, user, &domain, arguments.page.limit, arguments.index).await?;
    let rooms: Vec<&Element> = page
        .elements()
        .filter(|item| item.name() == "item")
        .collect();
    for item in rooms {
        let jid = room_jid(item.attribute("jid").unwrap_or_default())?;
        let info =
            match as_user::get(admin, user, &jid, Element::new("query", ns::DISCO_INFO)).await {
                Err(refusal) if refusal.is_temporary() => return Err(refusal),
                // The room may have been destroyed since, or the user may have blocked it.
                info => info.ok(),
            };
        let occupants = info
            .as_ref()
            .and_then(|info| Submitted::within(info)?.text("muc#roominfo_occupants"));
        let is_persistent = |feature: &Element| feature.attribute("var") == Some("muc_persistent");
        let entry = RoomEntry {
            jid: jid.to_string(),
            title: item.attribute("name").unwrap_or_default().to_owned(),
            private: false,
            persistent: info.is_some_and(|info| info.elements().any(is_persistent)),
            node: None,
            users_number: occupants.and_then(|count| count.parse().ok()),
        };
        items.send(entry).await?;
    }
    Ok(())
}

/// Requests a page of a service's public rooms (XEP-0045 section 6.3).
async fn discover(
    admin: &Admin,
    user: &BareJid,
    service: &str,
    max: Option<u32>,
    index: Option<u32>,
) -> Result<Element, Refusal> {
    let number = |name, value: Option<u32>| {
        value.map(|value| Element::new(name, ns::RSM).text(&value.to_string()))
    };
    let set = Element::new("set", ns::RSM)
        .children(number("max", max))
        .children(number("index", index));
    let query = Element::new("query", ns::DISCO_ITEMS).child(set);
    as_user::get(admin, user, &args::contact(service)?, query).await
}

/// Returns the services to list, beginning with that of the room `after`.
fn services(
    admin: &Admin,
    only: Option<&str>,
    after: Option<&BareJid>,
) -> Result<Vec<String>, Refusal> {
    let config = admin.node.config();
    let mut domains: Vec<String> = match only.map(args::domain).transpose()? {
        Some(domain) => check_service(admin, &domain).map(|()| vec![domain])?,
        None => {
            let hosts = config.general.hosts.iter();
            hosts.flat_map(|host| config.room_domains(host)).collect()
        }
    };
    let Some(after) = after else {
        return Ok(domains);
    };
    match domains.iter().position(|domain| domain == after.domain()) {
        Some(start) => Ok(domains.split_off(start)),
        None => {
            let why = format!("the argument after, {after}, is not a room of a listed service");
            Err(Refusal::new(Code::BadRequest, why))
        }
    }
}

/// The stored data that determines how a batch of rooms appears to one user.
struct UserView {
    /// `None` for an operator, who sees all rooms.
    user: Option<BareJid>,
    administered: BTreeSet<AccountNumber>,
    with_remote_occupants: BTreeSet<AccountNumber>,
}

impl UserView {
    async fn read(
        admin: &Admin,
        user: Option<BareJid>,
        rooms: &[(BareJid, StoredRoom)],
    ) -> Result<UserView, Refusal> {
        let store = admin.node.router.store();
        let numbers: Vec<_> = rooms.iter().map(|(_, room)| room.number).collect();
        let remote = store.collection_lengths(&numbers, GUEST).await?;
        let administered = match &user {
            Some(user) => administered_by(store, &numbers, user).await?,
            None => numbers.into_iter().collect(),
        };
        Ok(UserView {
            user,
            administered,
            with_remote_occupants: remote.into_iter().map(|(room, _)| room).collect(),
        })
    }

    /// Returns the number of occupants, or `None` if the room is hidden from the user. As in
    /// MongooseIM, a hidden room is shown to its admins, owners and occupants.
    async fn count_occupants(
        &self,
        room: &Target<'_>,
        stored: &StoredRoom,
    ) -> Result<Option<usize>, Refusal> {
        let (node, config) = (&room.admin.node, &stored.record.config);
        let is_visible = config.public || self.administered.contains(&stored.number);
        // Loading a room costs a write to the store.
        if config.persistent
            && !self.with_remote_occupants.contains(&stored.number)
            && node.rooms.is_known_idle(&room.jid, &node.router)
        {
            return Ok(is_visible.then_some(0));
        }
        let occupants = match room.occupants().await {
            // The room was destroyed after its record was read.
            Err(refusal) if refusal.code == Code::NotFound => return Ok(None),
            other => other?,
        };
        let mut jids = occupants.iter().map(|occupant| &occupant.jid);
        let user = self.user.as_ref().map(|user| user.as_str());
        let is_occupant = jids.any(|jid| jid.split('/').next() == user);
        Ok((is_visible || is_occupant).then_some(occupants.len()))
    }
}
