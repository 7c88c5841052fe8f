//! Uploads survive the departure of nodes, and a forced bootstrap (delivery: handover, one-disk).

use std::fs;

use meerkat_tests::process::cluster::{ProcessCluster, status, stop, until, up};
use meerkat_tests::process::http::http_request;
use meerkat_tests::process::server::ProcessServer;

use crate::cluster::embedded::backups::{assert_serves_upload, upload};
use crate::cluster::embedded::{get, save_messages, three_nodes};

#[test]
fn shrinking_to_one_node_keeps_all_uploads() {
    let nodes = ProcessCluster::embedded(185);
    let mut servers = three_nodes(&nodes, &[]);
    let romeo = save_messages(&servers[0]);
    let paths = upload_everywhere(&servers);
    servers[1..].iter().for_each(lose_uploads);
    servers[0].ctl(&["cluster", "drain", "--leave"]).done();
    stop(&mut servers[0]);
    lose_uploads(&servers[2]);
    servers[2]
        .ctl(&["remove_from_cluster", &ProcessCluster::name(1)])
        .done();
    stop(&mut servers[1]);
    for path in &paths {
        assert_serves_upload(&servers[2], path);
    }
    romeo.assert_archived_on(&servers[2]);
}

#[test]
fn one_node_remains_with_all_uploads_if_all_leave_at_once() {
    let nodes = ProcessCluster::embedded(186);
    let servers = three_nodes(&nodes, &[]);
    let romeo = save_messages(&servers[0]);
    let paths = upload_everywhere(&servers);
    servers[..2].iter().for_each(lose_uploads);
    let outputs = std::thread::scope(|scope| {
        let leaving = servers
            .each_ref()
            .map(|server| scope.spawn(move || server.ctl(&["cluster", "leave"])));
        leaving.map(|thread| thread.join().expect("a result"))
    });
    let refused: Vec<usize> = (0..3).filter(|at| outputs[*at].code != 0).collect();
    let errors = outputs.map(|output| output.error);
    assert_eq!(refused.len(), 1, "{errors:?}");
    assert!(
        errors[refused[0]].contains("is the only node"),
        "{errors:?}"
    );
    let last = &servers[refused[0]];
    assert_eq!(stored_files(last), paths.len());
    romeo.assert_archived_on(last);
}

#[test]
fn failed_handover_keeps_the_node_until_its_data_is_discarded() {
    let nodes = ProcessCluster::embedded(187);
    let servers = nodes.joined(2);
    servers[0].account("juliet");
    upload_everywhere(&servers);
    lose_uploads(&servers[0]);
    fs::write(servers[0].data().join("uploads"), "not a directory").expect("a write");

    let error = servers[1].ctl(&["cluster", "leave", "--force"]).refused();
    for part in ["remains a member", "--discard-data", "loses 2 files"] {
        assert!(error.contains(part), "{error}");
    }
    assert_eq!(up(&servers[0]).len(), 2);
    servers[1].account("nurse");
    let output = servers[1]
        .ctl(&["cluster", "leave", "--discard-data"])
        .done();
    assert!(output.contains("loses 2 files"), "{output}");
    until(&servers[0], |server| status(server)["nodes"] == 1);
}

#[test]
fn stopped_node_with_the_only_copies_is_removed_only_on_request() {
    let nodes = ProcessCluster::embedded(188);
    let mut servers = nodes.joined(2);
    servers[0].account("juliet");
    upload_everywhere(&servers);
    servers.iter_mut().rev().for_each(stop);
    lose_uploads(&servers[0]);
    nodes.run(&mut servers[0], 0, &[]);
    let first = &servers[0];
    first.started();
    until(first, |server| {
        up(server).len() == 1 && status(server)["missingUploads"] == 2
    });
    let metrics = get(first, "metrics", "/metrics");
    assert!(
        metrics.contains("meerkat_replica_missing_uploads 2"),
        "{metrics}"
    );

    let name = ProcessCluster::name(1);
    let error = first
        .ctl(&["cluster", "remove", "--force", &name])
        .refused();
    assert!(
        error.contains("it is down") && error.contains("loses 2 files"),
        "{error}"
    );
    let output = first
        .ctl(&["cluster", "remove", "--discard-data", &name])
        .done();
    assert!(output.contains("loses 2 files"), "{output}");
}

#[test]
fn recreated_cluster_keeps_its_uploads_and_recovers_those_of_a_returning_node() {
    let nodes = ProcessCluster::embedded(189);
    let mut servers = nodes.joined(2);
    servers[0].account("juliet");
    let recovered = upload(&servers[1]);
    lose_uploads(&servers[1]);
    let kept = upload(&servers[1]);
    servers[0].signal("-KILL");
    servers[0].wait();
    until(&servers[1], |server| status(server)["quorum"] == false);
    servers[1].ctl(&["cluster", "bootstrap", "--force"]).done();
    servers[1].wait_for_log("re-created the cluster with this node as its only member");
    servers[1].started();
    assert_serves_upload(&servers[1], &kept);
    assert_eq!(http_request(&servers[1], "GET", &recovered, ""), "503");

    fs::remove_dir_all(servers[0].data().join("cluster")).expect("the directory exists");
    nodes.run(&mut servers[0], 0, &[]);
    servers[0].started();
    until(&servers[1], |server| {
        http_request(server, "GET", &recovered, "") == "200"
    });
    assert_serves_upload(&servers[1], &recovered);
}

/// Uploads a file on each node, and waits for all copies. The wait is shorter than the pause
/// between two passes, so it also shows that new files are distributed at once.
fn upload_everywhere(servers: &[ProcessServer]) -> Vec<String> {
    let paths: Vec<String> = servers.iter().map(upload).collect();
    for server in servers {
        until(server, |server| stored_files(server) == paths.len());
    }
    paths
}

fn stored_files(server: &ProcessServer) -> usize {
    let uploads = server.data().join("uploads");
    let shelves =
        (0..=u8::MAX).filter_map(|shelf| fs::read_dir(uploads.join(format!("{shelf:02x}"))).ok());
    shelves.map(Iterator::count).sum()
}

fn lose_uploads(server: &ProcessServer) {
    fs::remove_dir_all(server.data().join("uploads")).expect("the directory exists");
}
