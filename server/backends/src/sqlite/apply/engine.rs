//! SQLite's steps of the shared writes (`sql/engine.rs`).

use bytes::Bytes;
use meerkat_storage::subscription::PartyJid;
use meerkat_storage::{AccountNumber, ItemChange, MessageId, StoreError};
use rusqlite::params;
use xmpp_core::BareJid;

use super::messages;
use super::working_set::RosterWorkingSet;
use crate::sql::engine::{Engine, RosterRow};
use crate::sql::executor::{Failure, SqlTransaction, Statements};
use crate::sqlite::connection::Connection;
use crate::sqlite::failure::{ErrorContext, SqliteError};

pub struct SqliteEngine<'a> {
    pub connection: &'a mut Connection,
    pub context: &'a ErrorContext,
    pub rosters: &'a mut RosterWorkingSet,
    /// Receives the accounts that the write removes.
    pub removed: &'a mut Vec<AccountNumber>,
}

impl Engine for SqliteEngine<'_> {
    fn sql(&mut self) -> &mut dyn SqlTransaction {
        self.connection
    }

    fn load_row<'a>(
        &'a mut self,
        owner: AccountNumber,
        contact: &'a BareJid,
    ) -> Statements<'a, RosterRow> {
        Box::pin(async move {
            let jid = self
                .rosters
                .load_own(self.connection, self.context, owner, contact)?;
            let row = self.rosters.row(&jid, contact)?;
            Ok(row.ok_or_else(|| StoreError::no_account(&jid))?)
        })
    }

    fn prepare_pairs<'a>(&'a mut self, pairs: &'a [[&'a BareJid; 2]]) -> Statements<'a, ()> {
        Box::pin(async move {
            let loaded = RosterWorkingSet::of(self.connection, self.context, pairs);
            *self.rosters = loaded.map_err(Failure::driver)?;
            Ok(())
        })
    }

    fn load_pair<'a>(
        &'a mut self,
        from: &'a PartyJid,
        to: &'a PartyJid,
    ) -> Statements<'a, [Option<RosterRow>; 2]> {
        Box::pin(async move {
            let row = |party: &PartyJid, other: &PartyJid| {
                if party.is_local {
                    self.rosters.row(&party.jid, &other.jid)
                } else {
                    Ok(None)
                }
            };
            Ok([row(from, to)?, row(to, from)?])
        })
    }

    fn store_row(
        &mut self,
        row: RosterRow,
        contact: BareJid,
        is_pushed: bool,
    ) -> Statements<'_, ()> {
        self.rosters.put(row, contact, is_pushed);
        Box::pin(std::future::ready(Ok(())))
    }

    fn flush_rows(&mut self) -> Statements<'_, ()> {
        Box::pin(async move {
            let written = self.rosters.write_back(self.connection);
            written.map_err(Failure::driver)
        })
    }

    fn change_items(&mut self, room: AccountNumber, items: Vec<ItemChange>) -> Statements<'_, ()> {
        Box::pin(async move { change_items(self.connection, room, items).map_err(Failure::driver) })
    }

    fn replace_message(&mut self, id: MessageId, stanza: Bytes) -> Statements<'_, ()> {
        Box::pin(
            async move { messages::replace(self.connection, id, &stanza).map_err(Failure::driver) },
        )
    }

    fn account_removed(&mut self, owner: AccountNumber) {
        self.removed.push(owner);
    }
}

fn change_items(
    connection: &Connection,
    room: AccountNumber,
    items: Vec<ItemChange>,
) -> Result<(), SqliteError> {
    for ItemChange {
        collection,
        key,
        value,
    } in items
    {
        let sql = match value {
            Some(_) => {
                "INSERT OR REPLACE INTO item (owner, collection, key, value) VALUES (?, ?, ?, ?)"
            }
            None => "DELETE FROM item WHERE owner = ? AND collection = ? AND key = ?",
        };
        connection.execute(
            sql,
            params![room.0 as i64, collection, key, value.as_deref()],
        )?;
    }
    Ok(())
}
