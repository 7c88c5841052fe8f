//! The last presence that each client received from a contact's session is that session's current
//! presence.

use super::{Simulation, status};

pub fn check(play: &Simulation) {
    for viewer in play.players.iter().filter(|player| player.is_available) {
        for other in play
            .players
            .iter()
            .filter(|player| player.name != viewer.name)
        {
            let visible = other
                .client
                .session
                .presence()
                .map(|presence| status(&presence.stanza));
            let seen = viewer.seen.get(&other.name).cloned().flatten();
            assert_eq!(seen, visible, "{} as {} sees it", other.name, viewer.name);
        }
    }
}
