//! Reads stored room data for the operator's commands, without loading a room. Changes go through
//! [`Rooms::command`](super::Rooms::command) or the router instead.

use std::collections::BTreeSet;
use std::sync::Arc;

use meerkat_config::Muc;
use meerkat_router::account_cache::AccountInfo;
use meerkat_storage::records::decode;
use meerkat_storage::rooms::{AFFILIATION, ROOM};
use meerkat_storage::{AccountNumber, Store, StoreError, StoredMessage};
use xmpp_core::forms::Submitted;
use xmpp_core::{BareJid, Element, Stanza, StanzaError, StreamError};

use super::affiliation::Affiliation;
use super::blocked::BlockedAuthors;
use super::config::{RoomConfig, TEXT_BYTES, check_length};
use super::light_service::BLOCKED;
pub use super::light_service::LIGHT;
use super::log;
use super::management::{Restriction, Restrictions};
use super::record::{Member, RoomRecord};

/// The attribute of an operator's `<destroy/>` that suppresses the room's tombstone.
pub const NO_TOMBSTONE: &str = "no-tombstone";

/// The attribute of an operator's `<moderate/>` that limits it to the messages of one account.
pub const ONLY_SENDER: &str = "sender";

/// A room as the store has it. A room commits each change before it replies, so this includes all
/// confirmed changes, whichever node owns the room.
pub struct StoredRoom {
    /// The account number under which the room's data is stored.
    pub number: AccountNumber,
    /// The room's configuration and state.
    pub record: RoomRecord,
}

impl StoredRoom {
    /// Returns `None` if the room does not exist or was destroyed.
    pub async fn read(store: &dyn Store, room: &BareJid) -> Result<Option<StoredRoom>, StoreError> {
        let Some(account) = store.account(room).await? else {
            return Ok(None);
        };
        let number = account.number;
        let Some(value) = store.item(number, ROOM, "").await? else {
            return Ok(None);
        };
        let record: RoomRecord = decode(&value)?;
        let exists = record.destroyed.is_none();
        Ok(exists.then_some(StoredRoom { number, record }))
    }

    /// Like [`StoredRoom::read`], but a later room with the same JID does not count.
    pub async fn read_numbered(
        store: &dyn Store,
        room: &BareJid,
        number: AccountNumber,
    ) -> Result<Option<StoredRoom>, StoreError> {
        let stored = StoredRoom::read(store, room).await?;
        Ok(stored.filter(|stored| stored.number == number))
    }

    /// Returns the affiliation that the room lists for exactly this JID.
    pub async fn affiliation_of(
        &self,
        store: &dyn Store,
        user: &BareJid,
    ) -> Result<Affiliation, StoreError> {
        match store.item(self.number, AFFILIATION, user.as_str()).await? {
            Some(value) => Ok(decode::<Member>(&value)?.affiliation),
            None => Ok(Affiliation::None),
        }
    }

    /// Returns the bans, including expired ones that the room has not removed yet.
    pub async fn bans(&self, store: &dyn Store) -> Result<Restrictions, StoreError> {
        let mut bans = self.record.banned.clone();
        for (jid, value) in store.items(self.number, AFFILIATION).await? {
            let Member {
                affiliation,
                until,
                reason,
                ..
            } = decode(&value)?;
            if affiliation == Affiliation::Outcast
                && let Ok(jid) = BareJid::parse(&jid)
            {
                bans.insert(jid, Restriction { until, reason });
            }
        }
        Ok(bans)
    }

    /// Returns the members, admins and owners, ordered by JID.
    pub async fn members(
        &self,
        store: &dyn Store,
    ) -> Result<Vec<(String, Affiliation)>, StoreError> {
        let mut members = Vec::new();
        for (jid, value) in store.items(self.number, AFFILIATION).await? {
            let affiliation = decode::<Member>(&value)?.affiliation;
            members.extend((affiliation >= Affiliation::Member).then_some((jid, affiliation)));
        }
        members.sort();
        Ok(members)
    }
}

/// Returns those of the rooms that list exactly this JID as an admin or an owner.
pub async fn administered_by(
    store: &dyn Store,
    rooms: &[AccountNumber],
    user: &BareJid,
) -> Result<BTreeSet<AccountNumber>, StoreError> {
    let reading = store.item_of_each(rooms, AFFILIATION, user.as_str());
    let mut administered = BTreeSet::new();
    for (room, value) in reading.await? {
        if decode::<Member>(&value)?.affiliation >= Affiliation::Admin {
            administered.insert(room);
        }
    }
    Ok(administered)
}

/// Returns a message of a room's archive as a MAM query does. A moderator `sees_real_jids`.
pub fn read_archived(saved: &StoredMessage, sees_real_jids: bool) -> Result<Stanza, StreamError> {
    let mut stanza = Stanza::read_trusted(&saved.stanza)?;
    log::strip(&mut stanza, sees_real_jids);
    Ok(stanza)
}

/// Returns whether a user has blocked the author of a stanza in a room's archive.
pub fn is_blocked_by(reader: &Arc<AccountInfo>, archived: &Stanza, sees_real_jids: bool) -> bool {
    let blocked = BlockedAuthors::of(Some(reader.clone()), &reader.jid.jid(), sees_real_jids);
    blocked.is_some_and(|blocked| blocked.hides_stored(archived))
}

/// Returns an account's MUC Light block list, as pairs of `room` or `user` and a JID.
pub async fn light_block_list(
    store: &dyn Store,
    account: AccountNumber,
) -> Result<Vec<(String, String)>, StoreError> {
    let blocked = store.items(account, BLOCKED).await?;
    let entries = blocked.iter().filter_map(|(key, _)| key.split_once(' '));
    Ok(entries
        .map(|(kind, jid)| (kind.to_owned(), jid.to_owned()))
        .collect())
}

/// Returns the configuration form of a new room, without its lists of admins and owners.
pub fn new_room_form(settings: &Muc) -> Element {
    RoomConfig::new(settings).form()
}

/// Checks that a new room would accept a submitted configuration form.
pub fn check_new_room_form(settings: &Muc, form: &Element) -> Result<(), StanzaError> {
    RoomConfig::new(settings)
        .with_form(Submitted(form))
        .map(drop)
}

/// Checks that a room would accept this text as its subject.
pub fn check_subject(subject: &str) -> Result<(), StanzaError> {
    check_length("a subject", subject.to_owned(), TEXT_BYTES).map(drop)
}
