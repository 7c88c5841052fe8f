//! Changes of an account's push registrations (XEP-0357).

use std::sync::Arc;

use meerkat_router::Router;
use meerkat_storage::push::{Extensions, PushRecord};
use meerkat_storage::{AccountNumber, StoreError, WriteResult};
use parking_lot::Mutex;
use xmpp_core::BareJid;

/// Changes an account's registrations, and refreshes the account cache on all nodes.
pub async fn change(
    router: &Arc<Router>,
    jid: &BareJid,
    owner: AccountNumber,
    change: &(dyn Fn(&mut PushRecord) + Sync),
) -> Result<(), StoreError> {
    let pending_change = router.accounts().begin(std::slice::from_ref(jid)).await;
    let removed = Mutex::new(Vec::new());
    let change = |record: &mut PushRecord| {
        let mut ids: Vec<u64> = record
            .registrations
            .iter()
            .map(|known| known.device.registration)
            .collect();
        change(record);
        ids.retain(|id| {
            record
                .registrations
                .iter()
                .all(|known| known.device.registration != *id)
        });
        *removed.lock() = ids;
    };
    let written = PushRecord::update(router.store(), owner, &change)
        .await
        .map(|()| WriteResult::Done);
    pending_change.end(&written, &[]).await;
    router.refresh_account(jid).await;
    written?;
    for id in removed.into_inner() {
        // An error here is harmless, because extensions without a registration are never read.
        let _ = Extensions::default().write(router.store(), owner, id).await;
    }
    Ok(())
}
