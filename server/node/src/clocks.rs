//! Measures the round trip to each other node, and the offset of its clock. Timestamps come from the
//! clock of the node that receives a message, so a wrong clock reorders conversations in clients.

use std::future::ready;
use std::sync::Arc;
use std::time::Duration;

use cluster::NodeId;
use futures_util::future::join_all;
use meerkat_base::task::{JobBuilder, NextStep, StepResult, Worker};
use meerkat_base::time::Millis;
use meerkat_membership::LinkReport;
use meerkat_router::peers::NodeCommand;
use tokio::time::Instant;

use super::Node;

/// The largest difference between two nodes' clocks that needs no attention.
pub const TOLERATED_OFFSET_MS: u64 = 1_000;

const REPORT_CLOCK: NodeCommand<(), Millis> = NodeCommand::new("reportClock");
const REPLY_TIMEOUT: Duration = Duration::from_secs(1);
/// The first comparison waits until the node has joined.
const FIRST_DELAY: Duration = Duration::from_secs(5);
const INTERVAL: Duration = Duration::from_secs(15);

impl Node {
    /// Measures the links to the other nodes that are up.
    pub async fn measure_links(&self) -> Vec<LinkReport> {
        let nodes = self.router.cluster().nodes();
        let others = nodes.iter().filter(|node| **node != self.router.node());
        join_all(others.map(|node| self.measure_link(*node))).await
    }

    async fn measure_link(&self, node: NodeId) -> LinkReport {
        let (sent, begun) = (self.router.now(), Instant::now());
        let theirs = REPORT_CLOCK.run_on(&self.router, node, &(), REPLY_TIMEOUT);
        let theirs = theirs.await;
        let round_trip = begun.elapsed();
        // RFC 5905 section 8: the reply was made after half of the round trip.
        let own = sent + round_trip.as_millis() as u64 / 2;
        LinkReport {
            node: self.name_of(node),
            round_trip_ms: theirs.map(|_| round_trip.as_micros() as f64 / 1000.0),
            clock_offset_ms: theirs.map(|theirs| theirs as i64 - own as i64),
        }
    }

    pub(super) fn handle_clock_requests(self: &Arc<Self>) {
        REPORT_CLOCK.handle(&self.router, self, |_, router, ()| ready(router.now()));
    }

    pub(super) fn compare_clocks(self: &Arc<Self>, job: JobBuilder) {
        let job = job.every(INTERVAL).first_after(FIRST_DELAY);
        job.spawn_worker(self, Comparison::default());
    }
}

#[derive(Default)]
struct Comparison {
    /// The nodes whose offset has been logged.
    logged: Vec<String>,
}

impl Worker<Node> for Comparison {
    async fn step(&mut self, node: &Arc<Node>) -> StepResult {
        let mut links = node.measure_links().await;
        let offsets = links.iter().filter_map(|link| link.clock_offset_ms);
        let own_offset = offset_from_the_rest(offsets.collect());
        node.metrics.cluster.set_clock_offset(own_offset);
        links.retain(|link| link.has_offset_above(TOLERATED_OFFSET_MS));
        for link in links
            .iter()
            .filter(|link| !self.logged.contains(&link.node))
        {
            let (node, offset_ms) = (&link.node, link.clock_offset_ms);
            tracing::warn!(
                node,
                offset_ms,
                "another node's clock differs from this one's"
            );
        }
        self.logged = links.into_iter().map(|link| link.node).collect();
        Ok(NextStep::Regular)
    }
}

/// Returns this clock's offset from the median of all, given the other clocks' offsets from it.
fn offset_from_the_rest(mut offsets: Vec<i64>) -> i64 {
    offsets.push(0);
    offsets.sort_unstable();
    let middle = [(offsets.len() - 1) / 2, offsets.len() / 2].map(|at| offsets[at]);
    -middle[0].midpoint(middle[1])
}

#[cfg(test)]
mod tests {
    use super::offset_from_the_rest;

    #[test]
    fn only_the_node_that_differs_from_most_has_an_offset() {
        assert_eq!(offset_from_the_rest(vec![]), 0);
        assert_eq!(offset_from_the_rest(vec![2, -60_000]), 0);
        assert_eq!(offset_from_the_rest(vec![60_000, 60_002]), -60_000);
        assert_eq!(offset_from_the_rest(vec![60_000]), -30_000);
    }
}
