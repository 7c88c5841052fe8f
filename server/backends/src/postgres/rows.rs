//! Database row types and their conversion to storage types.

use meerkat_storage::*;
use xmpp_core::BareJid;

use super::failure::ErrorContext;

/// id, time, archived, stanza.
pub type SavedRow = (i64, i64, bool, Vec<u8>);

pub fn contact(text: &str, named: &ErrorContext) -> Result<BareJid, StoreError> {
    BareJid::parse(text).map_err(|error| named.damaged(format!("invalid JID {text:?}: {error}")))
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
