//! The current server continues each release's cluster of three killed nodes
//! (`tests/compat/killed_cluster.py`).

use std::path::{Path, PathBuf};
use std::time::Duration;

use cluster::wire::READS;
use meerkat_tests::client::BlockingClient;
use meerkat_tests::ports::free_port;
use meerkat_tests::process::server::ProcessServer;
use meerkat_tests::{block_until, released};

use crate::compat::recorded::{Kept, replay_commands};
use crate::compat::stored_data::launch;

/// The former leader. On SQLite, only its copy has all writes.
const LEADER: usize = 1;
/// The number of Juliet's offline messages.
const LETTERS: usize = 25;

#[test]
fn killed_cluster_of_the_previous_release_continues_without_its_leader() {
    on_sqlite([released::previous()].into_iter(), Some(LEADER));
}

fn on_sqlite(versions: impl Iterator<Item = PathBuf>, lost: Option<usize>) {
    for version in versions.filter(|version| !is_on_postgres(version)) {
        let nodes = continues(&version, lost, &[]);
        nodes[0].ctl(&["server", "compareCopies"]).done();
    }
}

/// Releases 0.1 and 0.2 have no replicated SQLite.
fn is_on_postgres(version: &Path) -> bool {
    version.join("cluster.sql").is_file()
}

/// Returns all three nodes. The `lost` one starts only after the others have served without it.
fn continues(version: &Path, lost: Option<usize>, store: &[(&str, &str)]) -> Vec<ProcessServer> {
    let port = free_port();
    let addresses = [1, 2, 3].map(|host| format!("127.9.97.{host}:{port}"));
    let seeds = addresses.join(",");
    let start = |number: usize| {
        let variables = [
            ("MEERKAT__CLUSTER__LISTEN", &*addresses[number - 1]),
            ("MEERKAT__CLUSTER__ADVERTISE", &*addresses[number - 1]),
            ("MEERKAT__CLUSTER__SEEDS", &*seeds),
        ];
        launch(
            version,
            &format!("node{number}"),
            &[&variables[..], store].concat(),
        )
    };
    let mut nodes = Vec::from_iter((1..=3).filter(|number| lost != Some(*number)).map(start));
    for node in &nodes {
        has_all_data(node, version);
    }

    // The log has a session with this resource.
    drop(BlockingClient::login(
        nodes[0].client_port(),
        "romeo",
        "orchard",
    ));
    let romeo = ["--user", "romeo@localhost", "--password", "another secret"];
    nodes[1].json(&[&["account", "changeUserPassword"][..], &romeo].concat());

    if let Some(number) = lost {
        let node = start(number);
        has_all_data(&node, version);
        nodes.push(node);
    }
    for node in &nodes {
        block_until!(
            Duration::from_mins(1),
            node.ctl(&[&["account", "checkPassword"][..], &romeo].concat())
                .code
                == 0,
            "a node lacks the new password:\n{}",
            node.log()
        );
        let status = &node.json(&["cluster", "status"])["cluster"]["status"];
        assert_eq!(status["nodes"], 3, "{status}");
        assert_eq!(status["clusterVersion"], READS, "{status}");
    }

    let mut juliet = BlockingClient::login(nodes[2].client_port(), "juliet", "balcony");
    juliet.send("<presence/>");
    for number in 1..=LETTERS {
        juliet.read_until(&format!("Letter {number}."));
    }
    nodes
}

fn has_all_data(node: &ProcessServer, version: &Path) {
    node.started();
    let export = node.json(&["account", "exportData", "--user", "juliet@localhost"]);
    let offline = export["account"]["exportData"]["waiting"].as_array();
    assert_eq!(
        offline.map(Vec::len),
        Some(LETTERS),
        "{}",
        version.display()
    );
    // The log of 0.5.0 has only the messages.
    if version.join("cluster.txt").is_file() {
        let missing = replay_commands(node, version, "cluster.txt", Kept::Values);
        assert_eq!(missing, [""; 0], "{}", version.display());
    }
}

mod long {
    use meerkat_tests::released;
    use meerkat_tests::services::postgres::PostgresServer;

    use super::{LEADER, continues, is_on_postgres, on_sqlite};

    #[test]
    fn killed_cluster_on_sqlite_continues_with_all_nodes() {
        on_sqlite(released::all(), None);
    }

    #[test]
    fn older_killed_cluster_on_sqlite_continues_without_its_leader() {
        let older = released::all().filter(|it| *it != released::previous());
        on_sqlite(older, Some(LEADER));
    }

    #[test]
    fn killed_cluster_on_sqlite_continues_without_a_follower() {
        on_sqlite(released::all(), Some(3));
    }

    #[test]
    fn killed_cluster_on_postgres_continues_with_all_nodes() {
        on_postgres(None);
    }

    #[test]
    fn killed_cluster_on_postgres_continues_without_its_leader() {
        on_postgres(Some(LEADER));
    }

    fn on_postgres(lost: Option<usize>) {
        let runtime = tokio::runtime::Runtime::new().expect("a runtime");
        let recorded = Vec::from_iter(released::all().filter(|it| is_on_postgres(it)));
        assert!(!recorded.is_empty());
        for version in recorded {
            let url = runtime.block_on(PostgresServer::shared().database());
            PostgresServer::restore(&url, &version.join("cluster.sql"));
            continues(
                &version,
                lost,
                &[("MEERKAT__STORAGE__POSTGRES__URL", &*url)],
            );
        }
    }
}
