//! Upgrades. A quorum raises the cluster version to the oldest in which its nodes serve, and beyond
//! that only when all members support it. No node ever receives data in a version that it does not
//! support. Rolling upgrades are simulated from version 1.

use std::time::Duration;

use cluster::wire::{OLDEST, READS};
use cluster::{Cluster, NodeId, UpgradeError};
use tokio::time::{Instant, sleep};

use super::sim::{FaultLevel, Sim, bind, for_seeds, for_seeds_at_version_1, jid, peer};

const SOON: Duration = Duration::from_secs(10);
const LIMIT: Duration = Duration::from_secs(20);

/// Restarts a node with a release that supports versions up to `reads`.
async fn restart_with_version(sim: &mut Sim, id: u32, reads: u8) {
    sim.kill(id).await;
    sleep(Duration::from_millis(sim.random_below(5000))).await;
    sim.supported = 1..=reads;
    sim.start(id).await;
    assert!(sim.member(id).is_up_within(LIMIT).await, "{id}");
}

/// Returns the newest version that each member supports, as reported by the node `queried`.
fn reads(sim: &Sim, queried: u32) -> Vec<u8> {
    sim.member(queried)
        .status()
        .nodes
        .iter()
        .map(|node| node.reads)
        .collect()
}

fn are_all_at(sim: &Sim, version: u8) -> bool {
    sim.members()
        .all(|(_, member)| member.version() == version && !member.status().is_dead)
}

/// Returns the nodes that block an upgrade, as reported by the node `queried`.
async fn upgrade_blockers(sim: &Sim, queried: u32) -> Vec<u32> {
    match sim.member(queried).upgrade(SOON).await {
        Err(UpgradeError::KeptBy(nodes)) => nodes.iter().map(|node| node.node.0).collect(),
        other => panic!("{other:?}"),
    }
}

async fn bind_everywhere(sim: &Sim, description: &str) {
    for id in sim.ids() {
        let address = jid(&format!("user{id}@example.org/{description}"));
        assert!(
            bind(&sim.member(id), &address).await.is_some(),
            "{description} on {id}"
        );
    }
}

#[test]
fn quorum_raises_an_outdated_version_and_keeps_the_old_node_out() {
    for_seeds_at_version_1(8, 3, |mut sim| async move {
        bind_everywhere(&sim, "before").await;
        let (all, lost) = (sim.ids(), sim.random_node());
        if sim.random_below(2) == 0 {
            sim.member(all[0]).snapshot().await;
        }
        for id in &all {
            sim.kill(*id).await;
        }
        sim.supported = OLDEST..=READS;
        let rest = Vec::from_iter(all.into_iter().filter(|id| *id != lost));
        sim.start(rest[0]).await;
        assert!(!sim.member(rest[0]).is_up_within(SOON).await);
        assert_eq!(sim.member(rest[0]).status().version, 1);
        sim.start(rest[1]).await;
        for id in &rest {
            assert!(sim.member(*id).is_up_within(LIMIT).await);
            assert_eq!(sim.member(*id).status().version, OLDEST);
        }

        sim.supported = 1..=1;
        sim.start(lost).await;
        assert!(!sim.member(lost).is_up_within(SOON).await);
        let address = jid("romeo@montague.example/orchard");
        assert!(bind(&sim.member(rest[0]), &address).await.is_some());

        sim.kill(lost).await;
        sim.supported = OLDEST..=READS;
        sim.start(lost).await;
        assert!(sim.member(lost).is_up_within(LIMIT).await);
        sim.within(SOON, "agreement", Sim::tables_match).await;
        sim
    });
}

#[test]
fn node_stays_out_of_a_running_cluster_until_its_version_is_raised() {
    for_seeds_at_version_1(6, 3, |mut sim| async move {
        for id in sim.ids() {
            restart_with_version(&mut sim, id, OLDEST).await;
        }
        let new = sim.random_node();
        let rest = Vec::from_iter(sim.ids().into_iter().filter(|id| *id != new));
        sim.within(SOON, "version announcement", |sim| {
            reads(sim, rest[0]) == [OLDEST; 3]
        })
        .await;
        sim.kill(new).await;
        sim.supported = OLDEST..=READS;
        sim.start(new).await;
        assert!(!sim.member(new).is_up_within(SOON).await);
        assert!(sim.members().all(|(_, it)| it.status().version == 1));

        assert_eq!(sim.member(rest[0]).upgrade(SOON).await, Ok(OLDEST));
        assert!(sim.member(new).is_up_within(LIMIT).await);
        bind_everywhere(&sim, "later").await;
        sim
    });
}

#[test]
fn version_can_be_raised_after_the_last_node_is_upgraded() {
    for_seeds_at_version_1(8, 3, |mut sim| async move {
        let mut order = sim.ids();
        let mut left = sim.ids();
        order.rotate_left(sim.random_below(3) as usize);
        for id in order {
            restart_with_version(&mut sim, id, READS).await;
            left.retain(|old| *old != id);
            bind_everywhere(&sim, "mixed").await;
            if sim.random_below(2) == 0 {
                let ids = sim.ids();
                let leader = sim.leader_of(&ids).unwrap();
                sim.member(leader).snapshot().await;
            }
            if !left.is_empty() {
                let expected: Vec<u8> = sim
                    .ids()
                    .iter()
                    .map(|id| if left.contains(id) { 1 } else { READS })
                    .collect();
                sim.within(SOON, "version announcement", |sim| {
                    reads(sim, id) == expected
                })
                .await;
                assert_eq!(upgrade_blockers(&sim, id).await, left);
                assert!(are_all_at(&sim, 1));
            }
        }
        let node = sim.random_node();
        sim.within(SOON, "version announcement", |sim| {
            reads(sim, node) == [READS; 3]
        })
        .await;
        assert!(are_all_at(&sim, 1), "no upgrade was requested yet");
        assert_eq!(sim.member(node).upgrade(SOON).await, Ok(READS));
        sim.within(SOON, "version", |sim| are_all_at(sim, READS))
            .await;
        assert_eq!(
            sim.member(node).upgrade(SOON).await,
            Err(UpgradeError::Newest)
        );
        bind_everywhere(&sim, "later").await;
        sim.within(SOON, "agreement", Sim::tables_match).await;
        sim
    });
}

/// The last announcement counts. It is kept in the logs, and in the snapshots that replace them.
#[test]
fn down_member_counts_with_its_last_announced_version() {
    for_seeds_at_version_1(6, 3, |mut sim| async move {
        for id in sim.ids() {
            restart_with_version(&mut sim, id, READS).await;
        }
        sim.within(SOON, "version announcement", |sim| {
            sim.ids().iter().all(|id| reads(sim, *id) == [READS; 3])
        })
        .await;
        let isolated = sim.random_node();
        sim.kill(isolated).await;
        let rest = sim.ids();
        for id in &rest {
            sim.member(*id).snapshot().await;
        }
        sim.within(SOON, "snapshots", |sim| {
            sim.members().all(|(_, m)| m.status().snapshot > 0)
        })
        .await;
        for id in &rest {
            sim.kill(*id).await;
        }
        for id in &rest {
            sim.start(*id).await;
        }
        assert!(
            sim.member(rest[0]).is_up_within(SOON).await
                && sim.member(rest[1]).is_up_within(SOON).await
        );
        sim.within(SOON, "version announcement", |sim| {
            reads(sim, rest[0]) == [READS; 3]
        })
        .await;
        assert_eq!(sim.member(rest[0]).upgrade(SOON).await, Ok(READS));
        sim.start(isolated).await;
        assert!(sim.member(isolated).is_up_within(SOON).await);
        sim.within(SOON, "version", |sim| are_all_at(sim, READS))
            .await;
        sim.within(SOON, "agreement", Sim::tables_match).await;
        sim
    });
}

#[test]
fn down_node_with_old_release_blocks_the_upgrade_until_removed() {
    for_seeds_at_version_1(4, 4, |mut sim| async move {
        let isolated = sim.random_node();
        let rest: Vec<u32> = sim.ids().into_iter().filter(|id| *id != isolated).collect();
        for id in &rest {
            restart_with_version(&mut sim, *id, READS).await;
        }
        sim.kill(isolated).await;
        let node = rest[sim.random_below(3) as usize];
        sim.within(SOON, "version announcement", |sim| {
            reads(sim, node).iter().filter(|r| **r == READS).count() == 3
        })
        .await;
        assert_eq!(upgrade_blockers(&sim, node).await, [isolated]);
        assert!(sim.member(node).remove(NodeId(isolated), LIMIT).await);
        sim.within(SOON, "members", |sim| reads(sim, node) == [READS; 3])
            .await;
        assert_eq!(sim.member(node).upgrade(SOON).await, Ok(READS));
        sim.within(SOON, "version", |sim| are_all_at(sim, READS))
            .await;
        sim
    });
}

#[test]
fn downgraded_node_is_refused_until_it_is_upgraded_again() {
    for_seeds_at_version_1(6, 3, |mut sim| async move {
        for id in sim.ids() {
            restart_with_version(&mut sim, id, READS).await;
        }
        let back = sim.random_node();
        let rest: Vec<u32> = sim.ids().into_iter().filter(|id| *id != back).collect();
        sim.within(SOON, "version announcement", |sim| {
            reads(sim, rest[0]) == [READS; 3]
        })
        .await;
        sim.kill(back).await;
        assert_eq!(sim.member(rest[0]).upgrade(SOON).await, Ok(READS));
        sim.supported = 1..=1;
        sim.start(back).await;
        assert!(!sim.member(back).is_up_within(SOON).await);
        assert!(
            !sim.member(back).status().is_dead,
            "the node received no data in an unsupported version"
        );
        assert!(
            bind(&sim.member(rest[1]), &jid("romeo@montague.example/orchard"))
                .await
                .is_some()
        );
        restart_with_version(&mut sim, back, READS).await;
        sim.within(SOON, "version", |sim| are_all_at(sim, READS))
            .await;
        sim.within(SOON, "agreement", Sim::tables_match).await;
        sim
    });
}

/// Nodes crash during network faults and restart with the next release. The version is then raised,
/// and more faults follow.
#[test]
fn upgrade_under_faults_converges_on_the_later_version() {
    for_seeds_at_version_1(6, 3, |mut sim| async move {
        sim.supported = 1..=READS;
        sim.inject_faults(Duration::from_secs(10), FaultLevel::Kills)
            .await;
        for id in sim.ids() {
            if sim.member(id).table().reads() < READS {
                restart_with_version(&mut sim, id, READS).await;
            }
        }
        let node = sim.random_node();
        sim.within(LIMIT, "version announcement", |sim| {
            reads(sim, node) == [READS; 3]
        })
        .await;
        assert_eq!(sim.member(node).upgrade(LIMIT).await, Ok(READS));
        sim.inject_faults(Duration::from_secs(5), FaultLevel::Kills)
            .await;
        sim.within(LIMIT, "version", |sim| are_all_at(sim, READS))
            .await;
        sim.within(SOON, "agreement", Sim::is_converged).await;
        for id in sim.ids() {
            let address = jid(&format!("user{id}@example.org/later"));
            let started = Instant::now();
            // A link may stay stalled for a few more seconds, during which clients must retry.
            while bind(&sim.member(id), &address).await.is_none() {
                assert!(started.elapsed() < LIMIT, "later on {id}");
            }
        }
        sim
    });
}

#[test]
fn the_version_survives_snapshots_restarts_and_a_forced_new_cluster() {
    for_seeds(4, 3, |mut sim| async move {
        assert!(
            are_all_at(&sim, READS),
            "a new cluster starts at the newest version"
        );
        let left = sim.random_node();
        if sim.random_below(2) == 0 {
            sim.member(left).snapshot().await;
            sim.within(SOON, "snapshot", |sim| {
                sim.member(left).status().snapshot > 0
            })
            .await;
        }
        for id in sim.ids() {
            sim.kill(id).await;
        }
        let disk = cluster::Disk::Memory(sim.disk(left));
        assert!(
            cluster::force_new_cluster(disk, NodeId(left), peer(left, ""))
                .await
                .unwrap()
        );
        sim.start(left).await;
        assert!(sim.member(left).is_up_within(SOON).await);
        assert_eq!(sim.member(left).version(), READS);
        sim.start_as(10, peer(10, "")).await;
        assert!(sim.member(10).join(NodeId(left), LIMIT).await);
        sim.within(SOON, "version", |sim| are_all_at(sim, READS))
            .await;
        sim
    });
}
