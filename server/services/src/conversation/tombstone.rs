//! The tombstone that replaces a removed one-to-one message (XEP-0424 section 4).

use std::collections::{BTreeMap, HashSet};
use std::sync::Arc;

use meerkat_router::removal::Removal;
use meerkat_router::removal::tombstone::stored_elements;
use meerkat_router::{Router, StanzaIds};
use meerkat_storage::{MessageId, StoreError, Write};
use xmpp_core::{BareJid, Element, Jid, Payload, Stanza, StanzaError, ns};

use super::reference::{Reference, is_tombstone};
use super::source::StoredEntry;

/// Replaces versions with tombstones that have the mark `retracted`. Then it recalls the copies that
/// are on their way to clients and backends.
pub async fn erase(
    versions: &BTreeMap<MessageId, StoredEntry>,
    retracted: &Element,
    mut removal: Removal,
    router: &Arc<Router>,
) -> Result<(), StoreError> {
    for (&id, version) in versions {
        // The recall is repeated for a tombstone, because an earlier attempt may have ended before it.
        removal.add_version(id, &version.stanza);
        if is_tombstone(&version.stanza) {
            continue;
        }
        let payload = tombstone_payload(&version.stanza, router.stanza_ids().is_imported(id));
        let tombstone = Stanza {
            payload: payload.with(retracted),
            ..version.stanza.clone()
        };
        let mut bytes = Vec::new();
        tombstone.write(&mut bytes);
        let write = Write::Retract {
            id,
            tombstone: bytes.into(),
            owners: version.owners.clone(),
        };
        router.store().write(write).await?;
    }
    router.recall(removal).await;
    Ok(())
}

/// Returns the error for a correction of a removed message, which would bring it back in some clients
/// (delivery: removed-stays-removed).
pub fn removed_error() -> StanzaError {
    StanzaError::forbidden().with_text("the message was removed, and cannot be corrected")
}

/// Returns the payload of a tombstone: only the elements that identify the message.
pub fn tombstone_payload(stanza: &Stanza, is_imported: bool) -> Payload {
    let former = is_imported
        .then(|| former_ids(stanza))
        .into_iter()
        .flatten();
    let reference = Reference::of(stanza).and_then(|reference| reference.remainder());
    let kept = stored_elements(stanza).chain(reference).chain(former);
    Payload::from_elements(&Vec::from_iter(kept))
}

/// Returns the stanza IDs by either party, one of which owns the imported message.
fn former_ids(stanza: &Stanza) -> impl Iterator<Item = Element> {
    let parties = [&stanza.from, &stanza.to].into_iter().flatten();
    let parties: HashSet<BareJid> = parties.map(Jid::bare).collect();
    parties.into_iter().filter_map(|by| {
        let element = Element::new("stanza-id", ns::STANZA_ID).attr("by", by.as_str());
        Some(element.attr("id", StanzaIds::find(stanza, &by)?))
    })
}
