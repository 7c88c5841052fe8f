//! All nodes have the same session table, and it lists exactly the live sessions.

use super::{ACCOUNTS, Simulation, account};
use crate::testing::bare;

pub fn check(play: &Simulation) {
    for account in (0..ACCOUNTS).map(account) {
        let first = play.cluster.nodes[0].router.cluster().find(&bare(&account));
        for node in &play.cluster.nodes {
            assert_eq!(
                node.router.cluster().find(&bare(&account)),
                first,
                "tables agree"
            );
        }
        let alive = play.players.iter().filter(|player| player.is_of(&account));
        let mut alive: Vec<_> = alive.map(|player| player.client.session.id).collect();
        let mut known: Vec<_> = first.iter().map(|entry| entry.session).collect();
        alive.sort();
        known.sort();
        assert_eq!(alive, known, "the sessions of {account}");
    }
}
