//! Everybody was shown last what each session of a contact says of itself now.

use super::{Play, status};

pub fn check(play: &Play) {
    for viewer in play.players.iter().filter(|player| player.is_available) {
        for other in play
            .players
            .iter()
            .filter(|player| player.name != viewer.name)
        {
            let shown = other
                .client
                .session
                .presence()
                .map(|presence| status(&presence.stanza));
            let seen = viewer.seen.get(&other.name).cloned().flatten();
            assert_eq!(seen, shown, "{} as {} sees it", other.name, viewer.name);
        }
    }
}
