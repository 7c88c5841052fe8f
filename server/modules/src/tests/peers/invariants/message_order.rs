//! Live messages from one session reach another in order. Messages from the backlog are exempt.

use std::collections::BTreeMap;

use super::Simulation;

pub fn check(play: &Simulation) {
    for player in play.all_clients() {
        let mut last: BTreeMap<&str, u64> = BTreeMap::new();
        for (number, _) in player.received.iter().filter(|(_, is_live)| *is_live) {
            let sender = player.senders[number].as_str();
            let before = last.insert(sender, *number);
            assert!(
                before.is_none_or(|before| before < *number),
                "{}: {number} arrived out of order",
                player.name
            );
        }
    }
}
