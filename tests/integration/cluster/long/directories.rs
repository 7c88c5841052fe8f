//! Nodes that store uploads and the cold archive on disk, with and without a shared directory.

use std::path::Path;

use meerkat_tests::process::cluster::{ProcessCluster, kill_and_lose_the_disk, stop, until, up};
use meerkat_tests::process::findings::finding;
use meerkat_tests::process::http::{http_request, slot};
use meerkat_tests::process::server::ProcessServer;

const COLD_ON_DISK: (&str, &str) = ("MEERKAT__MODULES__MAM__COLD__STORE", "disk");

fn run_with(nodes: &ProcessCluster, server: &mut ProcessServer, number: u8, uploads: &Path) {
    nodes.run(
        server,
        number,
        &[(
            "MEERKAT__STORAGE__DISK__PATH",
            uploads.to_str().expect("UTF-8"),
        )],
    );
    server.started();
}

#[test]
fn separate_directories_are_reported() {
    let nodes = ProcessCluster::new(71);
    let mut servers = [ProcessServer::absent(), ProcessServer::absent()];
    for (number, server) in (0..).zip(&mut servers) {
        nodes.run(server, number, &[COLD_ON_DISK]);
    }
    servers.iter().for_each(ProcessServer::started);
    for (server, other) in servers.iter().zip([1, 0]) {
        for directory in ["uploads", "cold"] {
            let warning = format!(
                "{directory} is not shared with {}",
                ProcessCluster::name(other)
            );
            until(server, |server| server.log().contains(&warning));
        }
    }
    let [first, second] = &servers;
    for check in ["shared uploads", "shared archive"] {
        assert!(finding(first, check).starts_with("FAILED "));
    }
    let refused = second.ctl(&["upload", "test"]).refused();
    assert!(
        refused.contains("is not shared with") && refused.contains("storage.disk.path"),
        "{refused}"
    );

    first.account("juliet");
    let (put, get) = slot(first, "a.txt", 6);
    assert_eq!(http_request(first, "PUT", &put, "tototo"), "201");
    assert_eq!(http_request(second, "GET", &get, ""), "503");
    let log = second.log();
    assert!(
        log.contains("the nodes do not share this directory") && !log.contains("damaged"),
        "{log}"
    );

    // The file would be lost with the first node (delivery: handover).
    let removal = second.ctl(&["remove_from_cluster", &ProcessCluster::name(0)]);
    for error in [
        removal.refused(),
        first.ctl(&["cluster", "leave"]).refused(),
    ] {
        assert!(error.contains("loses 1 file of 6 bytes"), "{error}");
    }
    second.ctl(&["cluster", "leave"]).done();
}

#[test]
fn a_shared_directory_stays_shared_until_a_node_gets_a_copy() {
    let nodes = ProcessCluster::new(72);
    let folder = tempfile::TempDir::new().expect("a directory");
    let shared = folder.path().join("shared");
    let copy = folder.path().join("copy");
    let mut first = ProcessServer::absent();
    let mut second = ProcessServer::absent();
    run_with(&nodes, &mut first, 0, &shared);
    let sees = |server: &ProcessServer, text: &str| {
        until(server, |server| {
            up(server).len() == 2 && finding(server, "shared uploads").contains(text)
        });
    };
    // Like a node that is starting, this one publishes no marker.
    nodes.run(
        &mut second,
        1,
        &[("MEERKAT__MODULES__UPLOAD__ENABLED", "false")],
    );
    second.started();
    sees(
        &first,
        &format!("not compared with {}", ProcessCluster::name(1)),
    );
    first.ctl(&["upload", "test"]).done();

    stop(&mut second);
    run_with(&nodes, &mut second, 1, &shared);
    sees(
        &first,
        &format!("is shared with {}", ProcessCluster::name(1)),
    );

    kill_and_lose_the_disk(&mut second);
    run_with(&nodes, &mut second, 1, &shared);
    sees(
        &second,
        &format!("is shared with {}", ProcessCluster::name(0)),
    );
    sees(
        &first,
        &format!("is shared with {}", ProcessCluster::name(1)),
    );
    second.ctl(&["upload", "test"]).done();
    until(&second, |_| {
        std::fs::read_dir(shared.join(".nodes"))
            .expect("markers")
            .count()
            == 2
    });
    assert!(
        ![&first, &second]
            .iter()
            .any(|server| server.log().contains("is not shared"))
    );

    stop(&mut second);
    assert!(
        std::process::Command::new("cp")
            .arg("-r")
            .args([&shared, &copy])
            .status()
            .expect("cp runs")
            .success()
    );
    run_with(&nodes, &mut second, 1, &copy);
    sees(
        &first,
        &format!("is not shared with {}", ProcessCluster::name(1)),
    );
}
