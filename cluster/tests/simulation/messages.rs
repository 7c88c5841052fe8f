//! Peer messages between two nodes arrive in order and without duplicates. Messages that did not
//! reach a failed node are returned.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use cluster::{Cluster, EncodedMessage, NodeId};
use tokio::time::sleep;

use super::sim::{FaultLevel, NodeEvent, Sim, for_seeds};

fn message(number: u64) -> EncodedMessage {
    EncodedMessage(number.to_be_bytes().to_vec().into())
}

fn number(message: &EncodedMessage) -> u64 {
    u64::from_be_bytes(message.0[..].try_into().unwrap())
}

/// Sends messages between all nodes during network faults, while a node crashes and restarts.
fn run_with_faults(count: u32, seeds: u64) {
    for_seeds(seeds, count, |mut sim| async move {
        let mut happenings = sim.take_events();
        let ids = sim.ids();
        let mut senders = Vec::new();
        for from in ids.clone() {
            let member = sim.member(from);
            let ids = ids.clone();
            senders.push(tokio::spawn(async move {
                let mut taken = BTreeSet::new();
                for number in 0..400u64 {
                    let to = ids[(number as usize + from as usize) % ids.len()];
                    if to != from && member.send(NodeId(to), message(number)).is_ok() {
                        taken.insert((to, number));
                    }
                    sleep(Duration::from_millis(1 + number * 13 % 40)).await;
                }
                taken
            }));
        }
        // Kill only the last node, so that the surviving senders can account for their messages.
        let killed = *ids.last().unwrap();
        sim.inject_faults(Duration::from_secs(5), FaultLevel::None)
            .await;
        sim.kill(killed).await;
        sleep(Duration::from_millis(sim.random_below(9000))).await;
        sim.start(killed).await;
        sim.inject_faults(Duration::from_secs(5), FaultLevel::None)
            .await;
        let mut taken = BTreeMap::new();
        for (from, sender) in ids.iter().zip(senders) {
            taken.insert(*from, sender.await.unwrap());
        }
        sim.within(Duration::from_secs(10), "agreement", Sim::tables_match)
            .await;
        sleep(Duration::from_secs(10)).await;
        let mut arrived: BTreeMap<(u32, u32), Vec<u64>> = BTreeMap::new();
        let mut back: BTreeSet<(u32, u32, u64)> = BTreeSet::new();
        while let Ok((node, happened)) = happenings.try_recv() {
            match happened {
                NodeEvent::Arrived(from, message) => arrived
                    .entry((from, node))
                    .or_default()
                    .push(number(&message)),
                NodeEvent::MessagesReturned(to, messages) => {
                    back.extend(messages.iter().map(|p| (node, to, number(p))))
                }
                _ => {}
            }
        }
        for ((from, to), numbers) in &arrived {
            assert!(
                numbers.is_sorted_by(|one, next| one < next),
                "{from} to {to}: {numbers:?}"
            );
        }
        for (from, sent) in taken.iter().filter(|(from, _)| **from != killed) {
            for (to, number) in sent {
                let has_arrived = arrived
                    .get(&(*from, *to))
                    .is_some_and(|all| all.binary_search(number).is_ok());
                let is_back = back.contains(&(*from, *to, *number));
                assert!(
                    has_arrived || is_back,
                    "{number} from {from} to {to} is lost"
                );
                assert!(
                    !(has_arrived && is_back),
                    "{number} from {from} to {to} was both delivered and returned"
                );
            }
        }
        assert!(
            arrived.values().map(Vec::len).sum::<usize>() > 100 * count as usize,
            "most arrive"
        );
        sim
    });
}

#[test]
fn messages_are_delivered_or_returned_with_three_nodes() {
    run_with_faults(3, 5);
}

#[test]
fn messages_are_delivered_or_returned_with_five_nodes() {
    run_with_faults(5, 3);
}

#[test]
fn messages_are_delivered_or_returned_with_nine_nodes() {
    run_with_faults(9, 1);
}
