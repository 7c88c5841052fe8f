//! Runs the TURN server, and keeps it informed of the other nodes' addresses.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use meerkat_base::task::RuntimeThread;
use meerkat_services::turn::Turn;
use meerkat_transport::turn::Relay;

use super::Node;
use super::commands::REPORT_RELAY;

const REPORT_INTERVAL: Duration = Duration::from_secs(5);
const REPORT_TIMEOUT: Duration = Duration::from_secs(3);

impl Node {
    /// Keeps the relay's thread running until the node stops. Calls continue during a drain.
    pub(super) async fn run_turn(
        self: Arc<Self>,
        turn: Arc<Turn>,
        relay: Arc<Relay>,
        _thread: RuntimeThread,
    ) {
        tokio::select! {
            () = self.until_stop_requested() => {}
            () = Box::pin(relay.maintain()) => {}
            () = Box::pin(self.follow_other_relays(&turn, &relay)) => {}
        }
    }

    async fn follow_other_relays(&self, turn: &Turn, relay: &Relay) {
        loop {
            let answers = REPORT_RELAY
                .run_on_all(&self.router, &(), REPORT_TIMEOUT)
                .await;
            let reports = answers
                .into_iter()
                .filter_map(|(node, it)| Some((node, it?)));
            // A node that is down keeps its address, and its other services may still run.
            let mut known = BTreeMap::clone(&turn.other_nodes.load());
            let members = self.membership.names();
            known.retain(|node, _| members.iter().any(|(member, _)| member == node));
            for (node, report) in reports.filter(|(node, _)| *node != self.router.node()) {
                if let Some(report) = report {
                    known.insert(node, report);
                } else if let Some(disabled) = known.get_mut(&node) {
                    disabled.host.clear();
                    disabled.addresses.relay.clear();
                }
            }
            turn.other_nodes.store(Arc::new(known));
            relay.apply_settings();
            tokio::time::sleep(REPORT_INTERVAL).await;
        }
    }
}
