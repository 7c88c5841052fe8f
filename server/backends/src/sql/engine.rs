//! The steps of the shared writes that each database takes in its own way. SQLite batches the roster
//! rows of a whole commit, while PostgreSQL locks and writes them pair by pair.

use bytes::Bytes;
use meerkat_storage::subscription::PartyJid;
use meerkat_storage::{AccountNumber, ItemChange, MessageId, RosterItem, RosterVersion};
use xmpp_core::BareJid;

use super::executor::{SqlTransaction, Statements};

/// A database during one write.
pub trait Engine: Send {
    /// Returns the write's transaction.
    fn sql(&mut self) -> &mut dyn SqlTransaction;
    /// Locks an account, and loads its row for a contact. Fails if the account does not exist.
    fn load_row<'a>(
        &'a mut self,
        owner: AccountNumber,
        contact: &'a BareJid,
    ) -> Statements<'a, RosterRow>;
    /// Announces the pairs that the write will load.
    fn prepare_pairs<'a>(&'a mut self, pairs: &'a [[&'a BareJid; 2]]) -> Statements<'a, ()>;
    /// Locks both parties, and loads the row that each has for the other. A party without a local
    /// account has none.
    fn load_pair<'a>(
        &'a mut self,
        from: &'a PartyJid,
        to: &'a PartyJid,
    ) -> Statements<'a, [Option<RosterRow>; 2]>;
    /// Stores a row that was loaded. If the change is pushed, the roster takes the row's version.
    fn store_row(
        &mut self,
        row: RosterRow,
        contact: BareJid,
        is_pushed: bool,
    ) -> Statements<'_, ()>;
    /// Makes the stored rows visible to statements.
    fn flush_rows(&mut self) -> Statements<'_, ()>;
    /// Sets and removes items of a room.
    fn change_items(&mut self, room: AccountNumber, items: Vec<ItemChange>) -> Statements<'_, ()>;
    /// Replaces the stanza of a message, and drops its words from the search index.
    fn replace_message(&mut self, id: MessageId, stanza: Bytes) -> Statements<'_, ()>;
    /// Reports that the write has removed an account.
    fn account_removed(&mut self, owner: AccountNumber);
}

/// An account with its roster item for one contact.
#[derive(Clone)]
pub struct RosterRow {
    /// The account's number.
    pub owner: AccountNumber,
    /// The account's JID.
    pub jid: BareJid,
    /// The version of its roster.
    pub version: RosterVersion,
    /// The item, if there is one.
    pub item: Option<RosterItem>,
}
