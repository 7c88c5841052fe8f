//! Lists and changes an account's push registrations (XEP-0357).

use std::sync::Arc;

use meerkat_router::Router;
use meerkat_storage::push::{Extensions, PushRecord, Registration};
use meerkat_storage::{AccountNumber, StoreError, WriteResult};
use parking_lot::Mutex;
use xmpp_core::{BareJid, Jid};

use crate::access::web_logins;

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

/// A push registration, as its user and the operator see it.
pub struct PushSummary {
    /// The ID with which it is revoked, if it belongs to no known device.
    pub id: String,
    /// The JID of the push service.
    pub service: Jid,
    /// The resource of the session that enabled it.
    pub resource: String,
}

/// Lists an account's registrations.
pub async fn list(router: &Router, owner: AccountNumber) -> Result<Vec<PushSummary>, StoreError> {
    let record = PushRecord::read(router.store(), owner).await?;
    let summary = |registration: Registration| PushSummary {
        id: id_of(&registration),
        service: registration.service,
        resource: registration.device.resource,
    };
    Ok(record.registrations.into_iter().map(summary).collect())
}

/// Removes the registration with this ID. Returns false if there is none.
pub async fn revoke(
    router: &Arc<Router>,
    jid: &BareJid,
    owner: AccountNumber,
    id: &str,
) -> Result<bool, StoreError> {
    let all = list(router, owner).await?;
    let Some(registration) = all.iter().find(|known| known.id == id) else {
        return Ok(false);
    };
    web_logins::revoke(router, owner, &registration.resource).await?;
    let remove = |record: &mut PushRecord| record.remove(|known| id_of(known) == id);
    change(router, jid, owner, &remove).await?;
    tracing::info!(%jid, id, "a push registration was revoked");
    Ok(true)
}

fn id_of(registration: &Registration) -> String {
    format!("push/{:016x}", registration.device.registration)
}
