//! No message comes twice into one session, live or out of what waited (delivery: never-twice).

use std::collections::BTreeSet;

use super::Play;

pub fn check(play: &Play) {
    for player in play.everybody() {
        let numbers: BTreeSet<u64> = player.got.iter().map(|(number, _)| *number).collect();
        assert_eq!(
            numbers.len(),
            player.got.len(),
            "twice into {}: {:?}",
            player.name,
            player.got
        );
    }
}
