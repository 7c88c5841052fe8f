//! The current server continues a release's cluster on SQLite, whose nodes were killed
//! (`tests/compat/killed_cluster.py`).

use meerkat_tests::ports::free_port;
use meerkat_tests::process::server::ProcessServer;
use meerkat_tests::released;

use crate::compat::stored_data::launch;

/// Juliet's offline messages. The second and third node have most of them only in their logs.
const LETTERS: usize = 25;

#[test]
fn killed_cluster_applies_its_log_and_serves() {
    let recorded = Vec::from_iter(released::all().filter(|it| it.join("node1.tar.gz").is_file()));
    assert!(!recorded.is_empty());
    for version in recorded {
        let port = free_port();
        let addresses = [1, 2, 3].map(|host| format!("127.9.97.{host}:{port}"));
        let seeds = addresses.join(",");
        let node = |number: usize| {
            let variables = [
                ("MEERKAT__CLUSTER__LISTEN", &*addresses[number - 1]),
                ("MEERKAT__CLUSTER__ADVERTISE", &*addresses[number - 1]),
                ("MEERKAT__CLUSTER__SEEDS", &*seeds),
            ];
            launch(&version, &format!("node{number}"), &variables)
        };
        let quorum = [node(2), node(3)];
        quorum.iter().for_each(has_all_letters);

        let former_leader = node(1);
        has_all_letters(&former_leader);
        former_leader.account("nurse");
        let users = quorum[0].json(&["account", "countUsers", "--domain", "localhost"]);
        assert_eq!(users["account"]["countUsers"], 3);
    }
}

fn has_all_letters(server: &ProcessServer) {
    server.started();
    let export = server.json(&["account", "exportData", "--user", "juliet@localhost"]);
    let offline = export["account"]["exportData"]["waiting"].as_array();
    let offline = offline.expect("a list");
    assert_eq!(offline.len(), LETTERS);
    for (number, message) in (1..).zip(offline) {
        let letter = format!("Letter {number}.");
        assert!(message.to_string().contains(&letter), "{message}");
    }
}
