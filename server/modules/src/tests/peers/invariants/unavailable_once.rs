//! Every client that saw a session receives its unavailable presence exactly once, however the
//! session ended.

use std::collections::BTreeSet;

use super::Simulation;

pub fn check(play: &Simulation) {
    for viewer in play.all_clients() {
        assert!(
            viewer.unavailable_twice.is_empty(),
            "duplicate unavailable presence for {}: {:?}",
            viewer.name,
            viewer.unavailable_twice
        );
    }
    let connected: BTreeSet<&String> = play.players.iter().map(|player| &player.name).collect();
    for viewer in play.players.iter().filter(|player| player.is_available) {
        let ghosts = viewer
            .seen
            .iter()
            .filter(|(name, seen)| seen.is_some() && !connected.contains(name));
        let ghosts: Vec<_> = ghosts.collect();
        assert!(
            ghosts.is_empty(),
            "ended sessions that {} still sees: {ghosts:?}",
            viewer.name
        );
    }
}
