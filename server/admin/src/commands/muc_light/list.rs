//! Lists and counts MUC Light rooms. The store is read in batches, so memory use is constant.

use std::collections::BTreeMap;

use meerkat_config::HostedService;
use meerkat_modules::muc::record::{RoomCursor, RoomRecord};
use meerkat_storage::AccountNumber;
use meerkat_storage::rooms::AFFILIATION;
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;

use super::room::{NAME, SUBJECT};
use super::{LightUser, check_service, find_user};
use crate::commands::muc::target::room_jid;
use crate::commands::shared::args;
use crate::commands::shared::page::{PageArgs, PageSender};
use crate::commands::shared::text::display_fields;
use crate::{Admin, ItemSender, Refusal};

/// The number of an account's affiliations that one query reads.
const AFFILIATIONS_PER_QUERY: usize = 1_000;
/// The number of rooms whose members one query counts.
const ROOMS_PER_QUERY: usize = 200;

/// The rooms that `listRooms` and `countRooms` select.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub struct RoomFilter {
    /// The MUC Light service, such as muclight.example.com
    #[arg(long, value_name = "DOMAIN")]
    muc_domain: String,
    /// Only rooms whose ID or name contains this text, ignoring case
    #[arg(long)]
    filter: Option<String>,
}

/// An entry of `listRooms`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub(super) struct LightRoomEntry {
    jid: String,
    name: String,
    subject: String,
    /// The number of members, including the owner.
    users_number: usize,
}

display_fields!(LightRoomEntry: jid, users_number as "members", name, subject);

pub(super) async fn of_service(
    admin: &Admin,
    rooms: RoomFilter,
    page: PageArgs,
    items: ItemSender<'_, LightRoomEntry>,
) -> Result<(), Refusal> {
    let (service, text) = rooms.parse(admin)?;
    let store = admin.node.router.store();
    let mut records = RoomCursor::of(store, &service);
    if let Some(after) = &page.after {
        records = records.after(&room_jid(after)?);
    }
    let mut items = PageSender::new(&page, items);
    // One room after the page shows whether there is a next page.
    let mut wanted = page.limit.map_or(usize::MAX, |limit| limit as usize + 1);
    loop {
        let mut batch = Vec::new();
        while batch.len() < wanted.min(ROOMS_PER_QUERY)
            && let Some((number, jid, record)) = records.next().await?
        {
            if contains(&jid, &record, &text) {
                batch.push((number, jid, record));
            }
        }
        if batch.is_empty() {
            return Ok(());
        }
        wanted -= batch.len();
        let numbers: Vec<_> = batch.iter().map(|(number, ..)| *number).collect();
        let members = BTreeMap::from_iter(store.collection_lengths(&numbers, AFFILIATION).await?);
        for (number, jid, record) in batch {
            let entry = describe(&jid, record, members.get(&number).copied().unwrap_or(0));
            items.send(entry.jid.clone(), entry).await?;
        }
    }
}

fn describe(jid: &BareJid, mut record: RoomRecord, members: u64) -> LightRoomEntry {
    LightRoomEntry {
        jid: jid.to_string(),
        name: record.fields.remove(NAME).unwrap_or_default(),
        subject: record.fields.remove(SUBJECT).unwrap_or_default(),
        users_number: members as usize,
    }
}

pub(super) async fn count(admin: &Admin, rooms: RoomFilter) -> Result<u64, Refusal> {
    let (service, text) = rooms.parse(admin)?;
    let store = admin.node.router.store();
    // Each room is an account of the service, and a deleted MUC Light room leaves no tombstone.
    if text.is_empty() {
        return Ok(store.count_accounts(&service).await?);
    }
    let mut records = RoomCursor::of(store, &service);
    let mut count = 0;
    while let Some((_, jid, record)) = records.next().await? {
        count += u64::from(contains(&jid, &record, &text));
    }
    Ok(count)
}

pub(super) async fn of_user(
    admin: &Admin,
    user: LightUser,
    mut items: ItemSender<'_, String>,
) -> Result<(), Refusal> {
    let account = find_user(admin, &user.user).await?.jid;
    let store = admin.node.router.store();
    let services = admin.node.router.service_domains();
    let mut after = Some(AccountNumber(0));
    while let Some(last) = after {
        let reading = store.affiliations_of(&account, last, AFFILIATIONS_PER_QUERY);
        let rooms = reading.await?;
        after = rooms.get(AFFILIATIONS_PER_QUERY - 1).map(|room| room.0);
        for (_, room, _) in rooms {
            if services.is(room.domain(), HostedService::MucLight) {
                items.send(room.to_string()).await?;
            }
        }
    }
    Ok(())
}

impl RoomFilter {
    /// Returns the service's domain, and the text to search for in lower case.
    fn parse(self, admin: &Admin) -> Result<(String, String), Refusal> {
        let service = args::domain(&self.muc_domain)?;
        check_service(admin, &service)?;
        Ok((service, self.filter.unwrap_or_default().to_lowercase()))
    }
}

/// Returns whether the room's ID or name contains a text that is in lower case.
fn contains(room: &BareJid, record: &RoomRecord, text: &str) -> bool {
    let name = record.fields.get(NAME);
    room.local().unwrap_or_default().contains(text)
        || name.is_some_and(|name| name.to_lowercase().contains(text))
}
