//! How long users wait under partial failures (delivery: served-or-closed, invisible-restart), on
//! whole nodes and the simulated clock. `world.rs` checks the promises ten times a second, and that
//! presence and room occupants converge after each fault. `SCENARIO_LOG=info` adds the nodes' log to
//! the transcript of a seed.

mod faults;
mod process;
mod user;
mod world;

use std::time::Duration;

use cluster::Cluster;

use super::for_each_seed;
use faults::Fault;
use user::Action;
use world::{Database, World};

const FAULTS_PER_SEED: usize = 3;

const fn seconds(count: u64) -> Duration {
    Duration::from_secs(count)
}

#[tokio::test(start_paused = true)]
async fn quiet_cluster_serves_logins_across_regions() {
    let mut world = World::new(3, Database::Replicated, 1).await;
    world.set_network(Duration::from_millis(150), 0);
    let term = |world: &World| world.process(0).unwrap().member.status().term;
    let first_term = term(&world);
    world.idle(seconds(12)).await;
    for (index, user) in world.users.iter().enumerate() {
        user.act(Action::LogInAgain(Some(index % 3)));
    }
    let are_back = |world: &World| world.total(|seen| seen.sessions) == 12;
    assert!(world.until("logins", are_back).await < seconds(2));
    world.chat(seconds(5), true).await;
    world.converge().await;
    assert_eq!(
        (term(&world), world.total(|seen| seen.closed)),
        (first_term, 0)
    );
}

#[tokio::test(start_paused = true)]
async fn broken_link_between_followers_takes_one_out_of_service_until_it_works() {
    let mut world = World::new(3, Database::Shared, 1).await;
    world.inject(Fault::CutLink(1, 2), Duration::ZERO).await;
    for (sender, recipient) in [(1, Some(2)), (2, Some(1)), (1, None), (2, None)] {
        world.send(sender, recipient);
    }
    world.chat(seconds(20), false).await;
    assert_eq!(world.out_of_service(), [2]);
    let unmet = world.process(2).unwrap().node.health.report();
    assert!(
        unmet.contains("service: this node has no working link"),
        "{unmet}"
    );
    assert_eq!(world.total(|seen| seen.closed), 2, "only that node's users");
    world.heal().await;
    world.converge().await;
}

#[tokio::test(start_paused = true)]
async fn isolated_node_acknowledges_no_message_that_stays_undelivered() {
    let mut world = World::new(3, Database::Shared, 1).await;
    world.inject(Fault::Isolate(1), Duration::ZERO).await;
    while world.out_of_service().is_empty() {
        world.send(1, Some(0));
        world.idle(Duration::from_millis(100)).await;
    }
    world.idle(seconds(15)).await;
}

/// The links return one after another, as real ones do.
#[tokio::test(start_paused = true)]
async fn sessions_survive_a_loss_of_the_quorum() {
    let mut world = World::new(3, Database::Replicated, 1).await;
    world.inject(Fault::LoseQuorum, Duration::ZERO).await;
    world.idle(seconds(12)).await;
    assert_eq!(world.out_of_service(), [0, 1, 2]);
    world.heal().await;
    world.inject(Fault::Isolate(2), Duration::ZERO).await;
    world.idle(seconds(1)).await;
    world.heal().await;
    world.converge().await;
    assert_eq!(world.total(|seen| seen.sessions), 6);
}

#[tokio::test(start_paused = true)]
async fn last_node_keeps_its_clients_if_it_has_the_database() {
    let mut world = World::new(3, Database::Shared, 1).await;
    world.is_excused = true;
    world.kill(0, true).await;
    world.kill(1, false).await;
    world.idle(seconds(15)).await;
    let number = world.send(2, Some(5));
    let has_arrived = |world: &World| world.users[5].seen.lock().received.contains(&number);
    world.until("the message", has_arrived).await;
    assert_eq!(world.users[2].seen.lock().closed, 0);
}

#[tokio::test(start_paused = true)]
async fn leader_is_elected_although_votes_wait_for_slow_disks() {
    let mut world = World::new(3, Database::Shared, 1).await;
    let all_slow = Fault::AllDisksSlow(Duration::from_millis(400));
    world.inject(all_slow, Duration::ZERO).await;
    world.kill(0, false).await;
    let has_moved = |world: &World| world.total(|seen| seen.sessions) == 8;
    assert!(world.until("new logins", has_moved).await < seconds(10));
}

#[tokio::test(start_paused = true)]
async fn links_are_measured_with_the_offset_of_each_clock() {
    let mut world = World::new(3, Database::Shared, 1).await;
    world.kill(2, false).await;
    world.machines[2].clock_error_ms = -3_600_000;
    world.heal().await;
    world.set_network(Duration::from_millis(80), 0);
    world.idle(seconds(6)).await;
    let links = world.process(0).unwrap().node.measure_links().await;
    assert_eq!(links.len(), 2);
    for (link, offset) in links.iter().zip([0, -3_600_000]) {
        assert!(
            link.clock_offset_ms.unwrap().abs_diff(offset) < 10,
            "{link}"
        );
        assert!(
            (70.0..90.0).contains(&link.round_trip_ms.unwrap()),
            "{link}"
        );
    }
    let metrics = world.process(2).unwrap().node.metrics.text();
    let gauge = "\nmeerkat_cluster_clock_offset_seconds ";
    let (_, value) = metrics.split_once(gauge).unwrap();
    let offset: f64 = value.lines().next().unwrap().parse().unwrap();
    assert!((offset + 3_600.0).abs() < 0.1, "{offset}");
}

mod long {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn presence_converges_if_a_node_returns_before_its_database() {
        for moves in [false, true] {
            let mut world = World::new(3, Database::Shared, 1).await;
            world.inject(Fault::Isolate(2), Duration::ZERO).await;
            let is_down = |world: &World| world.process(0).unwrap().member.nodes().len() == 2;
            world.until("the node to be declared down", is_down).await;
            world.inject(Fault::LoseDatabase(2), Duration::ZERO).await;
            world.network.heal();
            world.idle(seconds(if moves { 8 } else { 1 })).await;
            world.heal().await;
            world.converge().await;
        }
    }

    #[tokio::test(start_paused = true)]
    async fn isolated_node_closes_its_clients() {
        for database in [Database::Shared, Database::Replicated] {
            let mut world = World::new(3, database, 1).await;
            world.inject(Fault::Isolate(0), Duration::ZERO).await;
            world.idle(seconds(2)).await;
            world.send(1, Some(0));
            world.idle(seconds(8)).await;
            assert_eq!(world.out_of_service(), [0], "{database:?}");
            world.heal().await;
            world.converge().await;
        }
    }

    #[tokio::test(start_paused = true)]
    async fn users_and_rooms_recover_from_a_crash_in_about_a_second() {
        for (victim, limit_ms) in [(1, 1_000), (2, 1_000), (0, 2_000)] {
            let mut world = World::new(3, Database::Replicated, 1).await;
            let sender = (victim + 1) % 3;
            world.users[victim].act(Action::Sleep(Duration::from_millis(300)));
            world.idle(Duration::from_millis(100)).await;
            let pending = world.send(sender, Some(victim));
            world.idle(Duration::from_millis(100)).await;
            world.kill(victim, false).await;
            let post = world.send(sender, None);
            let has = |user: usize, number| {
                move |world: &World| world.users[user].seen.lock().received.contains(&number)
            };
            let resumed = world.until("the message", has(victim, pending)).await;
            let posted = resumed + world.until("the room", has(sender, post)).await;
            println!("node {victim}: the message after {resumed:?}, the room after {posted:?}");
            let limit = Duration::from_millis(limit_ms);
            assert!(resumed <= limit && posted <= limit + Duration::from_millis(500));
        }
    }

    #[test]
    fn users_are_served_under_random_faults() {
        for_each_seed(async |seed| {
            let database = [Database::Shared, Database::Replicated][seed as usize % 2];
            let nodes = if seed % 5 == 4 { 5 } else { 3 };
            let mut world = World::new(nodes, database, seed).await;
            for _ in 0..FAULTS_PER_SEED {
                let round_trip = Duration::from_millis(world.random.one_of(&[1, 1, 20, 80, 150]));
                let lost_per_mille = world.random.one_of(&[0, 0, 10]);
                let quiet = seconds(world.random.one_of(&[0, 0, 12]));
                let time = seconds(world.random.one_of(&[2, 4, 8, 15, 35]));
                let fault = world.random_fault();
                println!(
                    "{:?}: {database:?}, round trip {round_trip:?}, {lost_per_mille} per mille lost, \
                     quiet for {quiet:?}, {fault:?} for {time:?}, leader {}",
                    world.elapsed(),
                    world.leader(),
                );
                // Here a node reports its database from a probe, which may have met the previous fault.
                if let Fault::None | Fault::RollingRestart = fault {
                    world.idle(seconds(10)).await;
                    world.converge().await;
                }
                world.set_network(round_trip, lost_per_mille);
                world.idle(quiet).await;
                let closed = world.total(|seen| seen.closed);
                world.inject(fault, time).await;
                world.chat(time, true).await;
                if world.random.below(2) == 0 {
                    world.greet_a_newcomer().await;
                }
                if let Fault::None = fault {
                    assert_eq!(world.total(|seen| seen.closed), closed, "without a fault");
                }
                world.heal().await;
                // The sync in progress and the next one stay slow, and must not meet the next fault.
                if let Fault::SlowDisk(_, sync) = fault {
                    world.idle(2 * sync).await;
                }
                world.converge().await;
            }
        });
    }

    #[tokio::test(start_paused = true)]
    async fn slow_node_is_taken_out_only_while_the_others_are_a_healthy_quorum() {
        let mut world = World::new(3, Database::Shared, 1).await;
        let slow = |index| Fault::SlowDisk(index, seconds(9));
        world.inject(slow(1), Duration::ZERO).await;
        world.chat(seconds(15), true).await;
        assert_eq!(world.out_of_service(), [1]);
        world.heal().await;
        world.converge().await;

        let all_slow = Fault::AllDisksSlow(Duration::from_millis(1_200));
        world.inject(all_slow, Duration::ZERO).await;
        for _ in 0..15 {
            world.chat(seconds(1), true).await;
            assert_eq!(world.out_of_service(), [0; 0]);
        }
        world.heal().await;
        world.converge().await;
    }

    #[tokio::test(start_paused = true)]
    async fn node_without_the_database_is_taken_out_unless_all_lack_it() {
        let mut world = World::new(3, Database::Shared, 1).await;
        world.inject(Fault::LoseWholeDatabase, Duration::ZERO).await;
        world.idle(seconds(12)).await;
        world.heal().await;
        world.converge().await;
        assert_eq!(world.total(|seen| seen.closed), 0);
        world.inject(Fault::LoseDatabase(1), Duration::ZERO).await;
        let is_out = |world: &World| world.out_of_service() == [1];
        assert!(world.until("the exclusion", is_out).await < seconds(10));
        world.heal().await;
        world.converge().await;
    }
}
