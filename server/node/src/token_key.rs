//! Exchanges the generated key of login tokens with the other nodes.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use meerkat_router::peers::{GeneratedKey, NodeCommand};
use meerkat_storage::Capability;

use super::Node;

/// The interval at which a node that joins looks for the others. Its first clients need their key.
const JOINING_INTERVAL: Duration = Duration::from_millis(100);
/// The interval at which a member looks for nodes that have returned.
const MEMBER_INTERVAL: Duration = Duration::from_secs(5);

impl Node {
    /// Exchanges keys once with each node that comes up, as soon as the upgrade is finished.
    pub(super) async fn share_token_key(self: Arc<Self>) {
        tokio::select! {
            () = self.until_stop_requested() => return,
            () = self.router.capabilities().until(Capability::SharedTokenKey) => {}
        }
        let (key, own) = (self.devices.token_key(), self.router.node());
        // This ends the use of a well-known cookie, also in a cluster of one node.
        key.share(None).await;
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
                let command = NodeCommand::ExchangeTokenKey(offered);
                let reply = self.command_on::<Option<GeneratedKey>>(*node, command);
                if let Some(theirs) = reply.await {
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
