//! Exchanges the generated key of login tokens with the other nodes.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use meerkat_router::peers::{GeneratedKey, NodeCommand};

use super::Node;

/// The interval at which a node that joins looks for the others. Its first clients need their key.
const JOINING_INTERVAL: Duration = Duration::from_millis(100);
/// The interval at which a member looks for nodes that have returned or have been upgraded.
const MEMBER_INTERVAL: Duration = Duration::from_secs(5);

impl Node {
    /// Exchanges keys once with each node that comes up. A node of an earlier release fails the
    /// command, and is asked again.
    pub(super) async fn share_token_key(self: Arc<Self>) {
        let (key, own) = (self.devices.token_key(), self.router.node());
        let mut exchanged = BTreeSet::from([own]);
        while !self.is_stopping() {
            let nodes = self.router.cluster().nodes();
            exchanged.retain(|node| *node == own || nodes.contains(node));
            for node in nodes.iter() {
                let Some(offered) = key.shared().filter(|_| !exchanged.contains(node)) else {
                    continue;
                };
                let command = NodeCommand::ExchangeTokenKey(offered);
                let reply = self.command_on::<Option<GeneratedKey>>(*node, command);
                if let Some(theirs) = reply.await {
                    exchanged.insert(*node);
                    theirs.into_iter().for_each(|theirs| key.adopt(theirs));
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
