//! Rejects JIDs that the previous release cannot parse, until the upgrade is finished
//! (CHANGELOG.md, "Upgrading to 0.3").

use meerkat_base::task::Task;
use meerkat_storage::{Capability, Store};
use xmpp_core::jid::LegacyAddresses;

use super::Node;

/// Enforces the restriction, unless the upgrade is known to be finished.
pub(super) async fn enforce_during_upgrade(store: &dyn Store) -> Option<LegacyAddresses> {
    if Capability::CurrentJids.is_in_schema_of(store).await == Ok(true) {
        return None;
    }
    tracing::info!("addresses are limited to Unicode 6.3 until the upgrade is finished");
    Some(LegacyAddresses::enforce())
}

impl Node {
    /// Keeps the restriction until the upgrade is finished, or the node is dropped. A node that is
    /// stopping still has sessions.
    pub(super) fn lift_after_upgrade(&self, legacy: LegacyAddresses) {
        let capabilities = self.router.capabilities().clone();
        let mut stopping = self.stopping.subscribe();
        Task::job("legacy addresses").spawn(async move {
            let dropped = async { while stopping.changed().await.is_ok() {} };
            tokio::select! {
                () = dropped => {}
                () = capabilities.until(Capability::CurrentJids) => {
                    drop(legacy);
                    tracing::info!("addresses are no longer limited to Unicode 6.3");
                }
            }
        });
    }
}
