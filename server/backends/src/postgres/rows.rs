//! Database row types and their conversion to storage types.

use bytes::Bytes;
use meerkat_storage::*;
use sqlx::postgres::PgRow;
use sqlx::{FromRow, Row};
use xmpp_core::BareJid;

use super::failure::ErrorContext;

/// contact, name, groups, subscription, ask, approved, request, listed.
pub type ItemRow = (
    String,
    String,
    Vec<String>,
    String,
    bool,
    bool,
    Option<Vec<u8>>,
    bool,
);
/// number, jid, created, banned.
pub type AccountRow = (i64, String, i64, Option<String>);
/// id, time, archived, stanza.
pub type SavedRow = (i64, i64, bool, Vec<u8>);

pub fn item(row: ItemRow, named: &ErrorContext) -> Result<RosterItem, StoreError> {
    let (jid, name, groups, subscription, ask, approved, request, listed) = row;
    let subscription = Subscription::from_stored(&subscription);
    let contact = contact(&jid, named)?;
    let request = request.map(Bytes::from);
    Ok(RosterItem {
        contact,
        name,
        groups,
        subscription,
        ask,
        approved,
        request,
        listed,
    })
}

pub fn contact(text: &str, named: &ErrorContext) -> Result<BareJid, StoreError> {
    BareJid::parse_stored(text)
        .map_err(|error| named.damaged(format!("invalid JID {text:?}: {error}")))
}

pub fn account(row: AccountRow, named: &ErrorContext) -> Result<Account, StoreError> {
    let (number, jid, created, banned) = row;
    let jid = contact(&jid, named)?;
    Ok(Account {
        number: AccountNumber(number as u64),
        jid,
        created: created as u64,
        banned,
    })
}

pub fn saved(row: SavedRow) -> StoredMessage {
    let (id, time, archived, stanza) = row;
    StoredMessage {
        id: MessageId(id as u64),
        time: time as u64,
        archived,
        stanza: stanza.into(),
    }
}

/// An account's roster version with at most one contact.
pub struct RosterRow {
    version: RosterVersion,
    pub forgotten: i64,
    contact: Option<ItemRow>,
    pub listed: Option<bool>,
    pub changed: Option<i64>,
}

impl RosterRow {
    pub fn version(&self) -> RosterVersion {
        self.version
    }

    pub fn item(self, named: &ErrorContext) -> Result<Option<RosterItem>, StoreError> {
        self.contact.map(|row| item(row, named)).transpose()
    }
}

impl<'r> FromRow<'r, PgRow> for RosterRow {
    fn from_row(row: &'r PgRow) -> Result<RosterRow, sqlx::Error> {
        let epoch: i64 = row.try_get(0)?;
        let counter: i64 = row.try_get(1)?;
        let contact: Option<String> = row.try_get(3)?;
        let contact = match contact {
            None => None,
            Some(contact) => Some((
                contact,
                row.try_get(4)?,
                row.try_get(5)?,
                row.try_get(6)?,
                row.try_get(7)?,
                row.try_get(8)?,
                row.try_get(9)?,
                row.try_get(10)?,
            )),
        };
        Ok(RosterRow {
            version: RosterVersion {
                epoch: epoch as u64,
                counter: counter as u64,
            },
            forgotten: row.try_get(2)?,
            contact,
            listed: row.try_get(10)?,
            changed: row.try_get(11)?,
        })
    }
}

/// An account with its roster row for one contact.
pub struct SideRow {
    pub number: i64,
    pub jid: String,
    pub roster: RosterRow,
}

impl<'r> FromRow<'r, PgRow> for SideRow {
    fn from_row(row: &'r PgRow) -> Result<SideRow, sqlx::Error> {
        Ok(SideRow {
            number: row.try_get(12)?,
            jid: row.try_get(13)?,
            roster: RosterRow::from_row(row)?,
        })
    }
}
