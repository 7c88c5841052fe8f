//! Whoever saw a session is told once that it has gone, whichever way it went.

use std::collections::BTreeSet;

use super::Play;

pub fn check(play: &Play) {
    for viewer in play.everybody() {
        assert!(
            viewer.gone_twice.is_empty(),
            "gone twice for {}: {:?}",
            viewer.name,
            viewer.gone_twice
        );
    }
    let here: BTreeSet<&String> = play.players.iter().map(|player| &player.name).collect();
    for viewer in play.players.iter().filter(|player| player.is_available) {
        let ghosts = viewer
            .seen
            .iter()
            .filter(|(name, seen)| seen.is_some() && !here.contains(name));
        let ghosts: Vec<_> = ghosts.collect();
        assert!(
            ghosts.is_empty(),
            "ghosts that {} sees: {ghosts:?}",
            viewer.name
        );
    }
}
