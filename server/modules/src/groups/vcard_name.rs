//! Puts an account's name from the directory into its vCard, unless its user has chosen one.

use bytes::Bytes;
use meerkat_services::groups::grants::GivenNames;
use meerkat_storage::{AccountNumber, Store, StoreError, Write};
use xmpp_core::{Element, ns};

use crate::vcard::{COLLECTION, KEY};

/// Returns the write that sets `FN`, if one is needed, and adds the name to `given`. The write
/// fails if the user changes the vCard first.
pub async fn compare(
    owner: AccountNumber,
    wanted: &str,
    given: &mut GivenNames,
    store: &dyn Store,
) -> Result<Option<Write>, StoreError> {
    if wanted.is_empty() && given.is_empty() {
        return Ok(None);
    }
    let expected = store.item(owner, COLLECTION, KEY).await?;
    let empty = || Ok(Element::new("vCard", ns::VCARD));
    // Reading the vCard reports one that is corrupt.
    let Ok(mut card) = expected
        .as_deref()
        .map_or_else(empty, Element::parse_trusted)
    else {
        return Ok(None);
    };
    let present = card.find("FN", ns::VCARD).map(Element::content);
    if !given.announce(present.unwrap_or_default().trim(), wanted) {
        return Ok(None);
    }
    card.remove("FN", ns::VCARD);
    let name = (!wanted.is_empty()).then(|| Element::new("FN", ns::VCARD).text(wanted));
    Ok(Some(Write::SwapItem {
        owner,
        collection: COLLECTION.into(),
        key: KEY.into(),
        expected,
        value: Some(Bytes::from(card.children(name).to_xml())),
        // A vCard at its size limit must not stop the pass.
        limit_bytes: u32::MAX.into(),
    }))
}
