//! No session receives a message twice, whether live or from the backlog (delivery: never-twice).

use std::collections::BTreeSet;

use super::Play;

pub fn check(play: &Play) {
    for player in play.everybody() {
        let numbers: BTreeSet<u64> = player.got.iter().map(|(number, _)| *number).collect();
        assert_eq!(
            numbers.len(),
            player.got.len(),
            "duplicate delivery to {}: {:?}",
            player.name,
            player.got
        );
    }
}
