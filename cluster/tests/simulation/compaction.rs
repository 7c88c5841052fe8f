//! Snapshots become rarer as the table grows, and a node that was down briefly needs none.

use std::collections::BTreeSet;
use std::time::Duration;

use cluster::{Member, Settings};
use tokio::time::sleep;

use super::sim::{Sim, bind, for_seeds_with, jid};

fn small_log() -> Settings {
    Settings {
        snapshot_after_bytes: 64 * 1024,
        ..Settings::default()
    }
}

/// Binds a session that takes about 1 KB, both in the log and in a snapshot.
async fn bind_large(member: &Member, number: usize) {
    let jid = jid(&format!("user{number}@example.org/{}", "a".repeat(1000)));
    bind(member, &jid).await.unwrap();
}

#[test]
fn snapshot_is_taken_when_the_log_has_outgrown_the_last_one() {
    for_seeds_with(small_log(), 1, 1, |sim| async move {
        let member = sim.member(1);
        let mut indexes = BTreeSet::new();
        for number in 0..900 {
            bind_large(&member, number).await;
            sleep(Duration::from_millis(40)).await;
            indexes.insert(member.status().snapshot);
        }
        indexes.remove(&0);
        assert_eq!(indexes.len(), 4, "at 64, 128, 256 and 512 KiB: {indexes:?}");
        sim
    });
}

/// Kills a follower, has the leader take a snapshot several hundred entries later, and restarts the
/// follower after `downtime`. Checks how many snapshots it needs to catch up.
fn run_restart(downtime: Duration, snapshots: u32) {
    for_seeds_with(small_log(), 1, 3, |mut sim| async move {
        let ids = sim.ids();
        let leader = sim.leader_of(&ids).unwrap();
        let follower = *ids.iter().find(|id| **id != leader).unwrap();
        let member = sim.member(leader);
        for number in 0..40 {
            bind_large(&member, number).await;
        }
        sim.kill(follower).await;
        let missed_from = member.status().last_log;
        while member.status().snapshot == 0 {
            bind(&member, &jid("juliet@example.org/a")).await.unwrap();
            sleep(Duration::from_millis(5)).await;
        }
        assert!(member.status().snapshot > missed_from + 300);
        sleep(downtime).await;
        sim.start(follower).await;
        sim.within(Duration::from_secs(10), "agreement", Sim::is_converged)
            .await;
        assert_eq!(*sim.events(follower).snapshots_installed.lock(), snapshots);
        sim
    });
}

#[test]
fn node_that_returns_within_a_minute_catches_up_from_the_log() {
    run_restart(Duration::from_secs(45), 0);
}

#[test]
fn log_is_purged_after_a_minute() {
    run_restart(Duration::from_secs(65), 1);
}
