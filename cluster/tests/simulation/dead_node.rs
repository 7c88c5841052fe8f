//! The sessions of a crashed node are removed from every other node's table.

use std::time::Duration;

use cluster::{Cluster, NodeId};

use super::sim::{bind, for_seeds, jid};

fn run_node_crash(count: u32, seeds: u64) {
    for_seeds(seeds, count, |mut sim| async move {
        for number in 0..3 * u64::from(count) {
            let on = 1 + (number % u64::from(count)) as u32;
            bind(
                &sim.member(on),
                &jid(&format!("user{number}@example.org/a")),
            )
            .await
            .unwrap();
        }
        let dead = sim.random_node();
        sim.kill(dead).await;
        sim.within(Duration::from_secs(5), "session removal", |sim| {
            sim.members()
                .all(|(_, m)| m.table().sessions_of(NodeId(dead)).is_empty())
        })
        .await;
        for id in sim.ids() {
            assert_eq!(sim.member(id).table().len(), 3 * (count as usize - 1));
            let lost = sim.events(id).lost.lock().clone();
            assert_eq!(
                lost.iter().filter(|g| **g == (NodeId(dead), 3)).count(),
                1,
                "reported once: {lost:?}"
            );
        }
        // The node restarts with a new boot and no sessions.
        sim.start(dead).await;
        let back = sim.member(dead);
        assert!(back.is_up_within(Duration::from_secs(5)).await);
        assert_eq!(back.table().sessions_of(NodeId(dead)).len(), 0);
        assert!(bind(&back, &jid("late@example.org/a")).await.is_some());
        sim.within(
            Duration::from_secs(5),
            "agreement",
            super::sim::Sim::tables_match,
        )
        .await;
        assert!(back.this_node().1.0 > 0);
        sim
    });
}

#[test]
fn crash_removes_sessions_with_three_nodes() {
    run_node_crash(3, 4);
}

#[test]
fn crash_removes_sessions_with_five_nodes() {
    run_node_crash(5, 2);
}

#[test]
fn crash_removes_sessions_with_nine_nodes() {
    run_node_crash(9, 1);
}
