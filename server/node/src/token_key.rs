//! Exchanges the generated key of login tokens with the other nodes.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use meerkat_router::peers::NodeCommand;
use meerkat_services::devices::GeneratedKey;

use super::Node;

/// The interval at which a node that joins looks for the others. Its first clients need their key.
const JOINING_INTERVAL: Duration = Duration::from_millis(100);
/// The interval at which a member looks for nodes that have returned.
const MEMBER_INTERVAL: Duration = Duration::from_secs(5);

/// Adopts the offered key if it is older than the node's own, and returns the result.
const EXCHANGE_KEY: NodeCommand<GeneratedKey, Option<GeneratedKey>> =
    NodeCommand::new("exchangeTokenKey");

impl Node {
    pub(super) fn handle_key_exchanges(&self) {
        EXCHANGE_KEY.handle(
            &self.router,
            &self.devices,
            |devices, _, theirs| async move { devices.token_key().share(Some(theirs)).await },
        );
    }

    /// Exchanges keys once with each node that comes up.
    pub(super) async fn share_token_key(self: Arc<Self>) {
        let (key, own) = (self.devices.token_key(), self.router.node());
        let mut exchanged = BTreeSet::from([own]);
        while !self.is_stopping() {
            let nodes = self.router.cluster().nodes();
            exchanged.retain(|node| *node == own || nodes.contains(node));
            for node in nodes.iter() {
                if exchanged.contains(node) {
                    continue;
                }
                let Some(offered) = key.share(None).await else {
                    return;
                };
                if let Some(theirs) = self.command_on(*node, EXCHANGE_KEY, &offered).await {
                    exchanged.insert(*node);
                    key.share(theirs).await;
                }
            }
            let is_member = nodes.contains(&own) && self.router.cluster().hears_leader();
            let interval = if is_member {
                MEMBER_INTERVAL
            } else {
                JOINING_INTERVAL
            };
            tokio::time::sleep(interval).await;
        }
    }
}
