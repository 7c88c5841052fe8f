//! The last logout of an account, as its contacts may see it (XEP-0012; RFC 6121 section 4.3.2).
//!
//! The logout of an invisible session (XEP-0126) is stored like any other, because the operator
//! finds inactive accounts by it. An item then keeps the earlier logout for the contacts.

use meerkat_base::time::Millis;
use meerkat_router::Router;
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::account_cache::privacy::Traffic;
use meerkat_storage::records::Collection;
use meerkat_storage::{AccountNumber, Store, StoreError};
use serde::{Deserialize, Serialize};
use xmpp_core::Jid;

const COLLECTION: &str = "visible logout";

/// The time and the status text of a logout.
pub type Logout = (Millis, String);

#[derive(Serialize, Deserialize)]
struct VisibleLogout {
    /// The time of the hidden logout. The item is obsolete once another logout is stored.
    replaces: Millis,
    shown: Option<Logout>,
}

/// Returns the last logout that a subscriber may know of. It gets none if the default list hides the
/// account's presence from it.
pub async fn shown_to(
    viewer: &Jid,
    account: &AccountInfo,
    store: &dyn Store,
) -> Result<Option<Logout>, StoreError> {
    if account.denies(None, Traffic::PresenceOut, viewer) {
        return Ok(None);
    }
    visible(account.number, store).await
}

/// Hides the logout that is about to be stored with this time.
pub async fn hide(owner: AccountNumber, time: Millis, router: &Router) -> Result<(), StoreError> {
    let store = router.store();
    let shown = visible(owner, store).await?;
    let replace = |item: &mut Option<VisibleLogout>| {
        *item = Some(VisibleLogout {
            replaces: time,
            shown: shown.clone(),
        })
    };
    collection(owner, store).update("", replace).await
}

async fn visible(owner: AccountNumber, store: &dyn Store) -> Result<Option<Logout>, StoreError> {
    let Some(last) = store.last_logout(owner).await? else {
        return Ok(None);
    };
    let item: Option<VisibleLogout> = collection(owner, store).read("").await?;
    Ok(match item {
        Some(item) if item.replaces == last.0 => item.shown,
        _ => Some(last),
    })
}

fn collection(owner: AccountNumber, store: &dyn Store) -> Collection<'_> {
    Collection::new(store, owner, COLLECTION)
}
