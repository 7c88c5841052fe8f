//! Rosters and pending subscription requests.

pub mod read;
pub mod write;

use meerkat_storage::{RosterItem, RosterVersion, Subscription};

use super::value::{InvalidRow, SqlRow};

/// The columns that [`item`] reads.
pub const ITEM: &str = "roster.contact, name, groups, subscription, ask, approved, request, listed";

/// Reads a roster's epoch and counter.
pub fn version(row: &mut SqlRow) -> Result<RosterVersion, InvalidRow> {
    Ok(RosterVersion {
        epoch: row.number()?,
        counter: row.number()?,
    })
}

/// Reads the last columns of a row. Returns `None` if an outer join found no item.
pub fn item(row: &mut SqlRow) -> Result<Option<RosterItem>, InvalidRow> {
    let Some(contact) = row.optional(SqlRow::bare_jid)? else {
        return Ok(None);
    };
    Ok(Some(RosterItem {
        name: row.text()?,
        groups: row
            .texts()
            .ok_or_else(|| InvalidRow::Groups(contact.clone()))?,
        subscription: Subscription::from_stored(&row.text()?),
        ask: row.boolean()?,
        approved: row.boolean()?,
        request: row.optional(SqlRow::blob)?,
        listed: row.boolean()?,
        contact,
    }))
}
