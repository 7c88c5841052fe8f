//! A node whose disk is reverted never mixes two histories, and never stops a quorum.

use std::assert_matches;
use std::time::Duration;

use cluster::{Cluster, MemoryDisk, NodeId};
use tokio::time::sleep;

use super::sim::{Sim, bind, for_seeds, jid};

const LIMIT: Duration = Duration::from_secs(20);

#[test]
fn learner_neither_follows_nor_writes_to_its_reverted_leader() {
    for_seeds(4, 2, |mut sim| async move {
        sim.kill(1).await;
        let snapshot = sim.disk(1).duplicate();
        sim.start(1).await;
        bind_many(&sim, 2, "alice", 3).await;
        sim.partition(&[1], &[2]);
        revert(&mut sim, 1, snapshot).await;
        let is_purged = sim.random_below(2) == 0;
        bind_many(&sim, 1, "bob", if is_purged { 300 } else { 10 }).await;
        sim.member(1).snapshot().await;
        sleep(Duration::from_secs(1)).await;
        let before = sim.tables()[&2].clone();

        sim.network.heal();
        assert_eq!(
            bind(&sim.member(2), &jid("carol@example.org/a")).await,
            None
        );
        let conflicts = sim.member(2).conflicts();
        assert_matches!(conflicts[..], [one] if one.node == NodeId(1) && one.quorum.is_some());
        assert!(!sim.member(2).status().has_quorum);
        assert_eq!(sim.tables()[&2], before);
        bind_many(&sim, 1, "dave", 1).await;
        assert!(!sim.tables()[&1].contains("carol"));
        sim
    });
}

#[test]
fn reverted_follower_catches_up_under_the_same_leader() {
    for_seeds(4, 3, |mut sim| async move {
        let leader = sim.leader_of(&sim.ids()).unwrap();
        let follower = leader % 3 + 1;
        let snapshot = sim.disk(follower).duplicate();
        bind_many(&sim, follower, "alice", 5).await;
        let term = sim.member(leader).status().term;
        revert(&mut sim, follower, snapshot).await;
        bind_many(&sim, follower, "bob", 1).await;
        sim.within(LIMIT, "agreement", Sim::is_converged).await;
        assert_eq!(sim.member(leader).status().term, term);
        sim
    });
}

#[test]
fn reverted_majority_elects_no_node_that_lacks_known_commits() {
    for_seeds(4, 3, |mut sim| async move {
        let snapshots = [1, 2].map(|id| (id, sim.disk(id).duplicate()));
        bind_many(&sim, 3, "alice", 5).await;
        sim.partition(&[1, 2], &[3]);
        for (id, snapshot) in snapshots {
            revert(&mut sim, id, snapshot).await;
        }
        sim.member(1)
            .compare_history(NodeId(3), &sim.member(3).history());
        sleep(Duration::from_secs(5)).await;
        assert_eq!(sim.member(1).node_ahead(), Some(NodeId(3)));

        sim.network.heal();
        sim.within(LIMIT, "agreement", Sim::is_converged).await;
        assert_eq!(
            sim.member(1).find(&jid("alice@example.org").bare()).len(),
            5
        );
        sim
    });
}

#[test]
fn node_that_has_missed_many_elections_is_no_conflict() {
    for_seeds(2, 3, |mut sim| async move {
        sim.kill(3).await;
        for leader in [2, 1, 2, 1, 2] {
            assert!(sim.member(1).transfer_leader(NodeId(leader), LIMIT).await);
            bind_many(&sim, leader, "alice", 1).await;
        }
        sim.start(3).await;
        bind_many(&sim, 3, "bob", 1).await;
        assert!(
            sim.members()
                .all(|(_, member)| member.conflicts().is_empty())
        );
        sim
    });
}

async fn revert(sim: &mut Sim, id: u32, snapshot: MemoryDisk) {
    sim.kill(id).await;
    sim.replace_disk(id, snapshot);
    sim.start(id).await;
}

async fn bind_many(sim: &Sim, id: u32, user: &str, count: u32) {
    let member = sim.member(id);
    assert!(member.is_up_within(LIMIT).await);
    for number in 0..count {
        let jid = jid(&format!("{user}@example.org/{number}"));
        assert!(bind(&member, &jid).await.is_some(), "{jid}");
    }
}
