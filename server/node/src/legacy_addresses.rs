//! Rejects JIDs that the previous release cannot parse, until the upgrade is finished
//! (docs/operate/upgrade.md).

use std::sync::{Arc, Weak};
use std::time::Duration;

use meerkat_base::task::Task;
use meerkat_storage::Store;
use xmpp_core::jid::LegacyAddresses;

use super::has_schema;

/// Every release that supports this schema version can parse JIDs with current Unicode, and all
/// JIDs of other servers.
const FIRST_SCHEMA: u32 = 15;
const CHECK_EVERY: Duration = Duration::from_secs(3);

pub(super) async fn enforce_until_upgraded(store: &Arc<dyn Store>) {
    if !has_schema(&**store, FIRST_SCHEMA).await {
        tracing::info!("addresses are limited to Unicode 6.3 until the upgrade is finished");
        Task::job("legacy addresses").spawn(lift_when_upgraded(
            LegacyAddresses::enforce(),
            Arc::downgrade(store),
        ));
    }
}

async fn lift_when_upgraded(legacy: LegacyAddresses, store: Weak<dyn Store>) {
    loop {
        tokio::time::sleep(CHECK_EVERY).await;
        let Some(store) = store.upgrade() else { return };
        if has_schema(&*store, FIRST_SCHEMA).await {
            drop(legacy);
            tracing::info!("addresses are no longer limited to Unicode 6.3");
            return;
        }
    }
}
