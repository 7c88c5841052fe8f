//! Machines that are reverted or cloned (delivery: one-history, one-disk, healthy-quorum).

use std::fs;
use std::time::Duration;

use meerkat_tests::block_until;
use meerkat_tests::failing_sync::FailingSync;
use meerkat_tests::process::cluster::{
    ProcessCluster, copy_data, kill, leader, restore_data, status, stop, until, until_reason, up,
};
use meerkat_tests::process::server::ProcessServer;

use crate::cluster::embedded::backups::{assert_serves_upload, upload};
use crate::cluster::embedded::waiting::assert_reported;
use crate::cluster::embedded::{
    DEFAULT_TIMEOUTS, database, save_messages, three_nodes, until_complete,
};
use crate::cluster::operator::bootstrap_stopped;

const LIST_USERS: [&str; 4] = ["account", "listUsers", "--domain", "localhost"];

#[test]
fn node_with_another_history_than_its_reverted_leader_stops_and_keeps_its_file() {
    let nodes = ProcessCluster::embedded(210);
    let mut servers = two_nodes_with_a_reverted_voter(&nodes);
    nodes.run(&mut servers[0], 0, &DEFAULT_TIMEOUTS);
    servers[0].started();
    let romeo = save_messages(&servers[0]);

    nodes.run(&mut servers[1], 1, &DEFAULT_TIMEOUTS);
    until_reason(&servers[1], "has diverged");
    assert_reported(&servers[1], "meerkatctl cluster join NODE --discard");
    assert!(has_bytes(&servers[1], "alice@") && !has_bytes(&servers[1], "romeo@"));

    for server in &servers {
        let output = crate::cluster::embedded::comparing::check(server);
        let text = output.out + &output.error;
        assert!(
            output.code == 1 && text.contains("it has diverged"),
            "{text}"
        );
    }
    let removal = servers[0]
        .ctl(&["cluster", "remove", &ProcessCluster::name(1), "--force"])
        .refused();
    assert!(
        removal.contains("the writes that only its database has"),
        "{removal}"
    );

    let first = ProcessCluster::name(0);
    let refusal = servers[1].ctl(&["cluster", "join", &first]).refused();
    assert!(refusal.contains("--discard"), "{refusal}");
    servers[1]
        .ctl(&["cluster", "join", &first, "--discard"])
        .done();
    romeo.assert_archived_on(&servers[1]);
    assert!(has_bytes(&servers[1], "alice@"));
}

#[test]
fn reverted_voter_does_not_overwrite_a_running_node() {
    let nodes = ProcessCluster::embedded(211);
    let mut servers = two_nodes_with_a_reverted_voter(&nodes);
    nodes.run(&mut servers[1], 1, &DEFAULT_TIMEOUTS);
    until_reason(&servers[1], "no quorum yet");
    nodes.run(&mut servers[0], 0, &DEFAULT_TIMEOUTS);
    until_reason(&servers[0], "meerkatctl cluster bootstrap");

    let refusal = servers[0]
        .ctl(&["cluster", "join", &ProcessCluster::name(1)])
        .refused();
    assert!(refusal.contains("has no quorum"), "{refusal}");
    servers[1].ctl(&["cluster", "bootstrap", "--force"]).done();
    servers[0].started();
    assert!(servers[0].ctl(&LIST_USERS).done().contains("alice"));
}

#[test]
fn node_that_is_reverted_to_when_it_was_alone_yields_to_the_quorum() {
    let nodes = ProcessCluster::embedded(212);
    let mut servers = [
        nodes.start(0),
        ProcessServer::absent(),
        ProcessServer::absent(),
    ];
    servers[0].started();
    let snapshot = copy_data(&servers[0]);
    run_from(&nodes, &mut servers, 1);
    until_complete(&servers);
    let romeo = save_messages(&servers[1]);
    servers.iter_mut().for_each(kill);
    restore_data(&servers[0], &snapshot);
    nodes.run(&mut servers[0], 0, &DEFAULT_TIMEOUTS);
    servers[0].started();
    servers[0].account("bob");
    servers[0].account("juliet");
    let path = upload(&servers[0]);

    run_from(&nodes, &mut servers, 1);
    until(&servers[0], |server| {
        server.data().join("cluster/diverged").exists()
    });
    for server in &servers[1..] {
        server.started();
        romeo.assert_archived_on(server);
        assert!(!has_bytes(server, "bob@"));
    }
    // It must not resume its own history once the others are down.
    servers.iter_mut().for_each(kill);
    nodes.run(&mut servers[0], 0, &[]);
    until_reason(&servers[0], "has diverged");
    servers[0].ctl(&LIST_USERS).refused();
    assert!(crate::cluster::embedded::get(&servers[0], "http", &path).starts_with("HTTP/1.1 503"));
    assert!(has_bytes(&servers[0], "bob@"));
}

#[test]
fn empty_node_that_enrolled_with_a_reverted_one_joins_the_quorum() {
    let nodes = ProcessCluster::embedded(237);
    let mut servers = [(); 3].map(|()| ProcessServer::absent());
    nodes.run(&mut servers[0], 0, &[]);
    servers[0].started();
    let snapshot = copy_data(&servers[0]);
    run_from(&nodes, &mut servers, 1);
    until_complete(&servers);
    let romeo = save_messages(&servers[1]);
    servers.iter_mut().for_each(kill);
    restore_data(&servers[0], &snapshot);
    nodes.run(&mut servers[0], 0, &[]);
    servers[0].started();

    // Its slow disk keeps the new node from fetching a copy before the reverted one is gone.
    let (mut new, disk) = (ProcessServer::absent(), FailingSync::new());
    let (seeds, slow) = (format!(r#"["{}"]"#, nodes.address(1)), disk.environment(""));
    let mut variables = Vec::from_iter(slow.iter().map(|(name, value)| (*name, value.as_str())));
    variables.push(("MEERKAT__CLUSTER__SEEDS", &seeds));
    disk.slow_down(Duration::from_millis(200));
    nodes.run(&mut new, 3, &variables);
    let enrollment = new.data().join("cluster/node.json");
    block_until!(Duration::from_mins(1), enrollment.exists(), "{}", new.log());
    kill(&mut servers[0]);
    disk.slow_down(Duration::ZERO);
    run_from(&nodes, &mut servers, 1);
    new.wait_for_log("do not know this node's id");
    until(&new, |new| {
        new.ctl(&["started", "--timeout", "1"]).code == 0
    });
    romeo.assert_archived_on(&new);
}

#[test]
fn database_files_alone_restart_the_cluster() {
    let nodes = ProcessCluster::embedded(213);
    let mut servers = three_nodes(&nodes, &[]);
    let romeo = save_messages(&servers[0]);
    stop(&mut servers[0]);
    let path = upload(&servers[2]);
    stop(&mut servers[1]);
    stop(&mut servers[2]);
    servers.iter().for_each(delete_log);
    run_from(&nodes, &mut servers, 0);
    for server in &servers {
        until_reason(server, "meerkatctl cluster bootstrap --force");
    }
    let listing = servers[0].ctl(&["cluster", "bootstrap"]).refused();
    let is_newest = |number| {
        listing.contains(&format!(
            "{} has the newest data\n",
            ProcessCluster::name(number)
        ))
    };
    assert!(is_newest(1) || is_newest(2), "{listing}");
    servers[2].ctl(&["cluster", "bootstrap", "--force"]).done();
    until_complete(&servers);
    assert_serves_upload(&servers[0], &path);

    servers.iter_mut().for_each(kill);
    delete_log(&servers[2]);
    bootstrap_stopped(&nodes, &servers[2], 2, &[]).refused();
    bootstrap_stopped(&nodes, &servers[2], 2, &["--force"]).done();
    run_from(&nodes, &mut servers, 2);
    servers[2].started();
    romeo.assert_archived_on(&servers[2]);
    assert_serves_upload(&servers[2], &path);
}

#[test]
fn clone_and_recent_snapshot_of_a_follower_leave_the_leader_alone() {
    let nodes = ProcessCluster::embedded(214);
    let mut servers = three_nodes(&nodes, &[]);
    let (first, members) = (leader(&servers), up(&servers[0]));
    let (follower, term) = ((first + 1) % 3, status(&servers[first])["term"].take());
    let mut romeo = save_messages(&servers[first]);

    let mut clone = nodes.start_clone(&servers[follower], follower as u8);
    romeo.send(10);
    assert_eq!(clone.wait(), Some(2), "{}", clone.log());
    assert!(clone.log().contains("give a clone a name of its own"));
    assert_eq!(up(&servers[first]), members);

    let snapshot = copy_data(&servers[follower]);
    romeo.send(10);
    romeo.assert_archived_on(&servers[follower]);
    kill(&mut servers[follower]);
    restore_data(&servers[follower], &snapshot);
    nodes.run(&mut servers[follower], follower as u8, &[]);
    romeo.send(10);
    until_complete(&servers);
    assert_ne!(up(&servers[first]), members, "the node has a new id");
    romeo.assert_archived_on(&servers[follower]);
    assert_eq!(status(&servers[first])["term"], term);
}

#[test]
fn empty_first_node_with_a_wrong_cookie_creates_no_cluster() {
    let nodes = ProcessCluster::embedded(215);
    let mut servers = three_nodes(&nodes, &[]);
    let romeo = save_messages(&servers[1]);
    kill(&mut servers[0]);
    fs::remove_dir_all(servers[0].data()).expect("the directory exists");
    nodes.run(
        &mut servers[0],
        0,
        &[("CLUSTER_COOKIE", "a mistyped cookie")],
    );
    servers[0].wait_for_log("does not create a cluster");
    until(&servers[0], |server| {
        server.ctl(&["doctor"]).out.contains("the cookies differ")
    });

    stop(&mut servers[0]);
    nodes.run(&mut servers[0], 0, &[]);
    until_complete(&servers);
    romeo.assert_archived_on(&servers[0]);
}

/// Both are stopped, and only the second has Alice's account.
fn two_nodes_with_a_reverted_voter(nodes: &ProcessCluster) -> Vec<ProcessServer> {
    let mut servers = nodes.joined(2);
    let snapshot = copy_data(&servers[0]);
    servers[1].account("alice");
    servers.iter_mut().for_each(kill);
    restore_data(&servers[0], &snapshot);
    servers
}

fn run_from(nodes: &ProcessCluster, servers: &mut [ProcessServer], first: usize) {
    for (number, server) in (0..).zip(servers).skip(first) {
        nodes.run(server, number, &[]);
    }
}

fn delete_log(server: &ProcessServer) {
    fs::remove_dir_all(server.data().join("cluster")).expect("the directory exists");
}

/// Searches the database, its WAL, and databases that were set aside.
fn has_bytes(server: &ProcessServer, text: &str) -> bool {
    let prefix = database(server).display().to_string();
    let files = fs::read_dir(server.data()).expect("a directory").flatten();
    let files = files.map(|file| file.path().display().to_string());
    let mut contents = files
        .filter(|file| file.starts_with(&prefix))
        .flat_map(fs::read);
    contents.any(|bytes| memchr::memmem::find(&bytes, text.as_bytes()).is_some())
}
