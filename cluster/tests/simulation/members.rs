//! Nodes join, leave, restart and catch up.

use std::time::Duration;

use cluster::{Cluster, NodeId, Role};

use super::sim::{Sim, bind, for_seeds, jid};

fn voters(sim: &Sim, id: u32) -> usize {
    sim.member(id)
        .status()
        .nodes
        .iter()
        .filter(|n| n.role != Role::Learner)
        .count()
}

#[test]
fn lagging_node_catches_up_from_a_snapshot() {
    for_seeds(3, 3, |mut sim| async move {
        let ids = sim.ids();
        let leader = sim.leader_of(&ids).unwrap();
        let isolated = *ids.iter().find(|id| **id != leader).unwrap();
        let member = sim.member(leader);
        sim.kill(isolated).await;
        // Write more entries than the log retains after a snapshot.
        for number in 0..400 {
            bind(&member, &jid(&format!("user{number}@example.org/a")))
                .await
                .unwrap();
        }
        member.snapshot().await;
        let limit = Duration::from_secs(5);
        sim.within(limit, "snapshot", |sim| {
            sim.member(leader).status().snapshot > 0
        })
        .await;
        // The purge follows within a second of simulated time.
        tokio::time::sleep(Duration::from_secs(1)).await;
        sim.start(isolated).await;
        sim.within(Duration::from_secs(10), "agreement", |sim| {
            sim.member(isolated).table().len() == 400 && sim.tables_match()
        })
        .await;
        assert_eq!(*sim.events(isolated).snapshots_installed.lock(), 1);
        assert!(
            bind(&sim.member(isolated), &jid("late@example.org/a"))
                .await
                .is_some()
        );
        sim
    });
}

#[test]
fn voter_count_shrinks_as_nodes_are_removed() {
    for_seeds(2, 5, |mut sim| async move {
        let limit = Duration::from_secs(20);
        for (removed, left) in [(5, 3), (4, 3), (3, 1)] {
            let member = sim.member(1);
            assert!(
                member.remove(NodeId(removed), limit).await,
                "{removed} is removed"
            );
            sim.kill(removed).await;
            sim.within(limit, "other voters", |sim| voters(sim, 1) == left)
                .await;
            assert!(
                bind(&member, &jid("romeo@montague.example/orchard"))
                    .await
                    .is_some()
            );
        }
        assert_eq!(sim.member(1).status().nodes.len(), 2);
        sim
    });
}

#[test]
fn lost_voter_is_replaced_by_a_learner() {
    for_seeds(2, 9, |mut sim| async move {
        assert_eq!(voters(&sim, 1), 5);
        let status = sim.member(1).status();
        let voter = status
            .nodes
            .iter()
            .find(|n| n.role == Role::Voter && n.node != NodeId(1))
            .unwrap()
            .node
            .0;
        sim.kill(voter).await;
        let limit = sim.settings.replace_voter_after + Duration::from_secs(10);
        sim.within(limit, "another voter", |sim| {
            let nodes = sim.member(1).status().nodes;
            let is_learner = nodes
                .iter()
                .any(|n| n.node.0 == voter && n.role == Role::Learner);
            is_learner && voters(sim, 1) == 5
        })
        .await;
        sim
    });
}

#[test]
fn cluster_recovers_from_a_full_restart_in_any_order() {
    for_seeds(4, 3, |mut sim| async move {
        let romeo = jid("romeo@montague.example/orchard");
        bind(&sim.member(2), &romeo).await.unwrap();
        for id in sim.ids() {
            sim.kill(id).await;
        }
        let mut order = vec![1, 2, 3];
        order.rotate_left(sim.random_below(3) as usize);
        for id in order {
            sim.start(id).await;
            tokio::time::sleep(Duration::from_millis(sim.random_below(3000))).await;
        }
        for id in sim.ids() {
            assert!(sim.member(id).is_up_within(Duration::from_secs(10)).await);
        }
        sim.within(Duration::from_secs(5), "agreement", Sim::tables_match)
            .await;
        assert!(
            sim.member(1).find(&romeo.bare()).is_empty(),
            "sessions of the old process are removed"
        );
        sim
    });
}

#[test]
fn two_node_cluster_stays_available_after_leader_handover() {
    for_seeds(8, 2, |mut sim| async move {
        for (leaver, survivor) in [(1, 2), (2, 1)] {
            assert!(
                sim.member(leaver)
                    .give_up_leadership(NodeId(survivor))
                    .await
            );
            sim.kill(leaver).await;
            let member = sim.member(survivor);
            assert_eq!(member.status().leader, Some(NodeId(survivor)));
            assert!(
                bind(&member, &jid("romeo@montague.example/orchard"))
                    .await
                    .is_some()
            );
            assert_eq!(
                voters(&sim, survivor),
                1,
                "the remaining node is the only voter"
            );
            sim.start(leaver).await;
            assert!(
                sim.member(leaver)
                    .is_up_within(Duration::from_secs(10))
                    .await
            );
        }
        sim
    });
}

/// A leadership transfer to a dead node does not block the caller, and no node keeps retrying it.
#[test]
fn leader_handover_does_not_wait_for_a_dead_target() {
    for_seeds(8, 3, |mut sim| async move {
        let ids = sim.ids();
        let leader = sim.leader_of(&ids).unwrap();
        let rest: Vec<u32> = ids.into_iter().filter(|id| *id != leader).collect();
        sim.kill(rest[0]).await;
        let started = tokio::time::Instant::now();
        assert!(sim.member(leader).give_up_leadership(NodeId(rest[0])).await);
        assert!(
            started.elapsed() < Duration::from_secs(3),
            "{:?}",
            started.elapsed()
        );
        assert_eq!(sim.member(leader).status().leader, Some(NodeId(rest[1])));
        sim
    });
}

/// Crashes the old leader at a random point of the handover. Once both nodes are up again, there
/// must be exactly one voter.
#[test]
fn interrupted_voter_change_is_completed_after_restart() {
    for_seeds(24, 2, |mut sim| async move {
        let member = sim.member(1);
        let until = Duration::from_micros(sim.random_below(12_000));
        let stepping_down = tokio::spawn(async move { member.give_up_leadership(NodeId(2)).await });
        tokio::time::sleep(until).await;
        sim.kill(1).await;
        stepping_down.abort();
        tokio::time::sleep(Duration::from_millis(sim.random_below(8_000))).await;
        sim.start(1).await;
        sim.within(Duration::from_secs(20), "single voter", |sim| {
            let led_by = sim.leader_of(&[1, 2]);
            led_by.is_some_and(|leader| voters(sim, leader) == 1)
        })
        .await;
        let leader = sim.leader_of(&[1, 2]).unwrap();
        sim.kill(3 - leader).await;
        assert!(
            bind(&sim.member(leader), &jid("romeo@montague.example/orchard"))
                .await
                .is_some()
        );
        sim
    });
}
