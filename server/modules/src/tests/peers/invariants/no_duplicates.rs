//! No session receives a message twice, whether live or from the backlog (delivery: never-twice).

use std::collections::BTreeSet;

use super::Simulation;

pub fn check(play: &Simulation) {
    for player in play.all_clients() {
        let numbers: BTreeSet<u64> = player.received.iter().map(|(number, _)| *number).collect();
        assert_eq!(
            numbers.len(),
            player.received.len(),
            "duplicate delivery to {}: {:?}",
            player.name,
            player.received
        );
    }
}
