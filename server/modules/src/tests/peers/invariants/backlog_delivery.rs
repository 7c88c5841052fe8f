//! No account with an available session has undelivered messages (delivery: nobody-left-waiting).

use super::Simulation;

pub fn check(play: &Simulation) {
    for (number, to) in &play.saved {
        let is_online = play
            .players
            .iter()
            .any(|player| player.is_of(to) && player.is_available);
        let is_left = is_online && !play.has_arrived(*number, to);
        assert!(!is_left, "{to} is online but has not received {number}");
    }
}
