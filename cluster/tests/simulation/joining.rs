//! Membership and voters when nodes join concurrently, change address, lose their disk, leave, or
//! force a new cluster.

use std::assert_matches;
use std::time::Duration;

use cluster::{BootstrapError, Cluster, ClusterError, NodeId, Presence, Role, Settings};
use futures_util::FutureExt;
use tokio::time::sleep;

use super::sim::{Sim, bind, for_seeds, for_seeds_with, jid, peer};

const SOON: Duration = Duration::from_secs(10);
const LIMIT: Duration = Duration::from_secs(20);

/// Returns whether every node sees exactly `ids` as members, all up, with `voters` voters.
fn are_members(sim: &Sim, ids: &[u32], voters: usize) -> bool {
    sim.members().all(|(_, member)| {
        let nodes = member.status().nodes;
        let votes = nodes.iter().filter(|n| n.role != Role::Learner).count();
        nodes.iter().map(|n| n.node.0).eq(ids.iter().copied())
            && votes == voters
            && nodes.iter().all(|n| n.is_up)
    })
}

#[test]
fn cluster_cannot_be_created_twice() {
    for_seeds(1, 1, |sim| async move {
        let member = sim.member(1);
        let error = member.create_cluster().await.unwrap_err();
        assert_matches!(error, BootstrapError::AlreadyInitialized(_), "{error}");
        sim
    });
}

#[test]
fn nine_nodes_that_start_at_once_form_one_cluster() {
    for_seeds(6, 1, |mut sim| async move {
        let mut joins = Vec::new();
        for id in 2..=9 {
            let delay = Duration::from_millis(sim.random_below(50));
            sim.start(id).await;
            let member = sim.member(id);
            // Join through any running node, which need not be a member yet.
            let by = NodeId(1 + sim.random_below(u64::from(id) - 1) as u32);
            joins.push(tokio::spawn(async move {
                sleep(delay).await;
                member.join(by, LIMIT).await
            }));
        }
        for join in joins {
            assert!(join.await.unwrap());
        }
        sim.within(LIMIT, "nine members", |sim| {
            are_members(sim, &[1, 2, 3, 4, 5, 6, 7, 8, 9], 5)
        })
        .await;
        sim.within(SOON, "agreement", Sim::tables_match).await;
        sim
    });
}

#[test]
fn membership_records_a_changed_address() {
    for_seeds(4, 3, |mut sim| async move {
        let moved = sim.random_node();
        sim.kill(moved).await;
        sleep(Duration::from_millis(sim.random_below(6000))).await;
        let new = peer(moved, "elsewhere:4369");
        sim.start_as(moved, new.clone()).await;
        sim.within(SOON, "new address", |sim| {
            sim.members().all(|(_, m)| {
                m.status()
                    .nodes
                    .iter()
                    .any(|n| n.node.0 == moved && n.peer == new)
            })
        })
        .await;
        sim.within(SOON, "members", |sim| are_members(sim, &[1, 2, 3], 3))
            .await;
        sim
    });
}

#[test]
fn node_removed_while_down_detects_its_removal() {
    for_seeds(4, 3, |mut sim| async move {
        let isolated = sim.random_node();
        let rest: Vec<u32> = sim.ids().into_iter().filter(|id| *id != isolated).collect();
        sim.kill(isolated).await;
        assert!(sim.member(rest[0]).remove(NodeId(isolated), LIMIT).await);
        sim.start(isolated).await;
        let member = sim.member(isolated);
        assert!(!member.is_removed());
        sim.within(SOON, "removal notice", |sim| {
            sim.member(isolated).status().is_removed
        })
        .await;
        assert_eq!(*sim.events(isolated).removed.lock(), 1, "reported once");
        let refused = member
            .open(
                &jid("romeo@montague.example/orchard"),
                member.next_session(),
            )
            .await;
        assert_eq!(refused, Err(ClusterError::Stopped));
        assert!(
            !member.join(NodeId(rest[0]), LIMIT).await,
            "a removed id can never rejoin"
        );
        assert!(
            bind(&sim.member(rest[1]), &jid("juliet@capulet.example/balcony"))
                .await
                .is_some()
        );
        sim
    });
}

#[test]
fn running_node_detects_its_removal_and_loses_its_sessions() {
    for_seeds(4, 3, |mut sim| async move {
        let victim = sim.random_node();
        let target = sim.random_node();
        let romeo = jid("romeo@montague.example/orchard");
        bind(&sim.member(victim), &romeo).await.unwrap();
        assert!(sim.member(target).remove(NodeId(victim), LIMIT).await);
        sim.within(SOON, "removal notice", |sim| {
            sim.member(victim).is_removed()
        })
        .await;
        sim.kill(victim).await;
        let rest = sim.ids();
        sim.within(SOON, "members", |sim| are_members(sim, &rest, 1))
            .await;
        assert!(sim.member(rest[0]).find(&romeo.bare()).is_empty());
        assert!(!sim.member(rest[0]).nodes().contains(&NodeId(victim)));
        sim
    });
}

#[test]
fn node_can_leave_during_its_promotion_to_voter() {
    for_seeds(12, 2, |mut sim| async move {
        sim.start(3).await;
        assert!(sim.member(3).join(NodeId(1), LIMIT).await);
        assert!(sim.member(3).is_up_within(SOON).await);
        // Slow disks stretch the promotion of the third node, so that the removal falls before,
        // during or after it.
        [1, 2, 3]
            .into_iter()
            .for_each(|id| sim.disk(id).set_flush_delay(Duration::from_millis(60)));
        sleep(Duration::from_millis(sim.random_below(600))).await;
        assert!(sim.member(3).remove(NodeId(3), LIMIT).await);
        sim.kill(3).await;
        sim.within(SOON, "members", |sim| are_members(sim, &[1, 2], 1))
            .await;
        sim
    });
}

#[test]
fn leader_can_leave_a_two_node_cluster() {
    for_seeds(4, 2, |sim| async move {
        let ids = sim.ids();
        let leader = sim.leader_of(&ids).unwrap();
        let other = *ids.iter().find(|id| **id != leader).unwrap();
        assert!(sim.member(leader).remove(NodeId(leader), LIMIT).await);
        sim.within(SOON, "removal notice", |sim| {
            sim.member(leader).is_removed()
        })
        .await;
        assert!(
            bind(&sim.member(other), &jid("romeo@montague.example/orchard"))
                .await
                .is_some()
        );
        assert_eq!(sim.member(other).status().nodes.len(), 1);
        assert!(
            !sim.member(other)
                .remove(NodeId(other), Duration::from_secs(2))
                .await,
            "the last member cannot be removed"
        );
        sim
    });
}

#[test]
fn node_with_a_wiped_disk_rejoins_with_a_new_id() {
    for_seeds(4, 3, |mut sim| async move {
        let wiped = sim.random_node();
        let rest: Vec<u32> = sim.ids().into_iter().filter(|id| *id != wiped).collect();
        sim.kill(wiped).await;
        sleep(Duration::from_millis(sim.random_below(8000))).await;
        sim.start_as(10, peer(wiped, "")).await;
        assert!(sim.member(10).join(NodeId(rest[0]), LIMIT).await);
        let all = [rest[0], rest[1], 10];
        sim.within(LIMIT, "members", |sim| are_members(sim, &all, 3))
            .await;
        assert!(sim.member(10).is_up_within(SOON).await);
        sim.within(SOON, "agreement", Sim::tables_match).await;
        assert!(
            sim.member(10)
                .table()
                .node(NodeId(wiped))
                .is_some_and(|seen| seen.is_removed)
        );
        sim
    });
}

#[test]
fn only_surviving_disk_can_force_a_new_cluster() {
    for_seeds(4, 3, |mut sim| async move {
        for number in 0..30 {
            let on = sim.random_node();
            bind(
                &sim.member(on),
                &jid(&format!("user{number}@example.org/a")),
            )
            .await
            .unwrap();
        }
        let left = sim.random_node();
        let boot = sim.member(1).table().nodes().iter().map(|n| n.1.boot).max();
        let lost: Vec<u32> = sim.ids().into_iter().filter(|id| *id != left).collect();
        if sim.random_below(2) == 0 {
            sim.member(left).snapshot().await;
            sleep(Duration::from_secs(1)).await;
        }
        for id in sim.ids() {
            sim.kill(id).await;
        }
        let disk = || cluster::Disk::Memory(Default::default());
        assert!(
            !cluster::force_new_cluster(disk(), NodeId(left), peer(left, ""))
                .await
                .unwrap(),
            "an empty disk cannot form a cluster"
        );
        let disk = cluster::Disk::Memory(sim.disk(left));
        assert!(
            cluster::force_new_cluster(disk, NodeId(left), peer(left, ""))
                .await
                .unwrap()
        );
        sim.start(left).await;
        let member = sim.member(left);
        assert!(member.is_up_within(SOON).await);
        assert!(member.table().is_empty(), "old sessions are removed");
        assert!(Some(member.this_node().1) > boot, "boots keep increasing");
        assert!(
            bind(&member, &jid("romeo@montague.example/orchard"))
                .await
                .is_some()
        );
        // A node that restarts with an old disk finds that it was removed. It rejoins with an empty
        // disk.
        sim.start(lost[0]).await;
        sim.within(SOON, "removal notice", |sim| {
            sim.member(lost[0]).is_removed()
        })
        .await;
        sim.kill(lost[0]).await;
        sim.start_as(10, peer(lost[0], "")).await;
        assert!(sim.member(10).join(NodeId(left), LIMIT).await);
        sim.within(LIMIT, "members", |sim| are_members(sim, &[left, 10], 1))
            .await;
        sim
    });
}

#[test]
fn leadership_is_transferred_to_the_requested_node() {
    for_seeds(4, 5, |mut sim| async move {
        for _ in 0..3 {
            let to = sim.random_node();
            let target = sim.random_node();
            assert!(sim.member(target).transfer_leader(NodeId(to), SOON).await);
            let ids = sim.ids();
            sim.within(SOON, "leader", |sim| sim.leader_of(&ids) == Some(to))
                .await;
            assert!(
                bind(&sim.member(target), &jid("romeo@montague.example/orchard"))
                    .await
                    .is_some()
            );
        }
        assert!(
            !sim.member(1)
                .transfer_leader(NodeId(77), Duration::from_secs(1))
                .await,
            "a non-member cannot become leader"
        );
        sim
    });
}

#[test]
fn configured_voter_count_is_respected() {
    let settings = Settings {
        voters: Some(3),
        ..Settings::default()
    };
    for_seeds_with(settings, 2, 5, |sim| async move {
        sleep(SOON).await;
        assert!(are_members(&sim, &[1, 2, 3, 4, 5], 3));
        sim
    });
}

/// Overflows the proposer's queue while there is no quorum. Presence changes and closes must not be
/// lost.
#[test]
fn overflowing_presence_and_close_commands_are_applied_later() {
    for_seeds(2, 3, |sim| async move {
        let ids = sim.ids();
        let leader = sim.leader_of(&ids).unwrap();
        let alone = *ids.iter().find(|id| **id != leader).unwrap();
        let rest: Vec<u32> = ids.into_iter().filter(|id| *id != alone).collect();
        let survivor = jid("romeo@montague.example/orchard");
        let ends = jid("juliet@capulet.example/balcony");
        let member = sim.member(alone);
        let one = bind(&member, &survivor).await.unwrap();
        let two = bind(&member, &ends).await.unwrap();
        sim.partition(&[alone], &rest);
        let filler = member.next_session();
        let mut waiting = Vec::new();
        for _ in 0..20_000 {
            let mut target = member.presence(&survivor, filler, Presence::Present);
            if (&mut target).now_or_never().is_none() {
                waiting.push(target);
            }
        }
        assert!(waiting.len() < 20_000, "the queue is bounded");
        assert_eq!(
            member.presence(&survivor, one, Presence::Present).await,
            Err(ClusterError::NoQuorum)
        );
        assert_eq!(
            member.presence(&survivor, one, Presence::Willing).await,
            Err(ClusterError::NoQuorum)
        );
        assert_eq!(member.close(&ends, two).await, Err(ClusterError::NoQuorum));
        assert_eq!(bind(&member, &ends).await, None, "a bind is refused");
        drop(waiting);
        sim.network.heal();
        sim.within(SOON, "agreement", |sim| {
            let found = sim.member(leader).find(&survivor.bare());
            found.len() == 1
                && (found[0].session, found[0].presence) == (one, Presence::Willing)
                && sim.member(leader).find(&ends.bare()).is_empty()
                && sim.tables_match()
        })
        .await;
        sim
    });
}
