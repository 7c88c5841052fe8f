//! A node that restarts after it was declared down comes up once, and stays up.

use std::time::Duration;

use cluster::{Cluster, NodeId, NodeRecord};
use tokio::time::sleep;

use super::sim::{Sim, bind, for_seeds, jid};

const LIMIT: Duration = Duration::from_secs(10);

#[test]
fn restarted_node_keeps_its_first_boot() {
    for_seeds(8, 3, |mut sim| async move {
        let (leader, node) = crash_follower(&mut sim).await;
        let first = restart(&mut sim, leader, node).await;
        let member = sim.member(node);
        assert!(member.is_up_within(LIMIT).await);
        assert!(bind(&member, &jid("romeo@example.org/a")).await.is_some());

        sleep(2 * sim.settings.node_timeout).await;
        assert_eq!(member.this_node().1, first.boot);
        assert_eq!(sim.member(leader).table().count_of(NodeId(node)), 1);
        sim
    });
}

#[test]
fn new_boot_gets_a_full_timeout_before_it_is_declared_down() {
    for_seeds(4, 3, |mut sim| async move {
        let (leader, node) = crash_follower(&mut sim).await;
        // The node can propose its `NodeUp`, but receives no heartbeats.
        for other in sim.ids() {
            sim.network.cut_one_way(NodeId(other), NodeId(node));
        }
        restart(&mut sim, leader, node).await;

        let is_down = |sim: &Sim| !record(sim, leader, node).is_up;
        let up_for = sim.within(LIMIT, "second failure", is_down).await;
        // The test sees the boot up to one polling interval after the leader does.
        let expected = sim.settings.node_timeout - Duration::from_millis(20);
        assert!(up_for >= expected, "declared down after {up_for:?}");

        sim.network.heal();
        sim.within(LIMIT, "agreement", Sim::is_converged).await;
        sim
    });
}

/// Kills a follower, and waits until it is declared down. Returns the leader and that follower.
async fn crash_follower(sim: &mut Sim) -> (u32, u32) {
    // Let the follower flush its log, so that it restarts as a member that knows the leader.
    sleep(Duration::from_secs(1)).await;
    let leader = sim.leader_of(&sim.ids()).unwrap();
    let node = leader % 3 + 1;
    sim.kill(node).await;
    sim.within(LIMIT, "failure", |sim| !record(sim, leader, node).is_up)
        .await;
    (leader, node)
}

/// Starts the node, and returns its record as soon as the leader has it as up.
async fn restart(sim: &mut Sim, leader: u32, node: u32) -> NodeRecord {
    sim.start(node).await;
    sim.within(LIMIT, "new boot", |sim| record(sim, leader, node).is_up)
        .await;
    record(sim, leader, node)
}

fn record(sim: &Sim, on: u32, node: u32) -> NodeRecord {
    sim.member(on).table().node(NodeId(node)).unwrap()
}
