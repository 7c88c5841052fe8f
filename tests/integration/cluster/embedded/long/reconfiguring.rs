//! Nodes that return with another address, name or cookie, or from an earlier cluster.

use std::fs;

use meerkat_tests::process::cluster::{ProcessCluster, leader, status, stop, until, up};
use meerkat_tests::process::server::ProcessServer;

use crate::cluster::embedded::{get, save_messages, three_nodes, until_complete};

#[test]
fn cluster_forms_again_after_all_addresses_have_changed() {
    let mut nodes = ProcessCluster::embedded(143);
    let mut servers = three_nodes(&nodes, &[]);
    let romeo = save_messages(&servers[0]);
    let members = up(&servers[0]);
    servers.iter_mut().for_each(stop);

    // Only the primary's new address is configured, and the primary starts last.
    nodes.move_to(144);
    for number in [2, 1, 0] {
        nodes.run(&mut servers[usize::from(number)], number, &[]);
    }
    until_complete(&servers);
    assert_eq!(up(&servers[1]), members);
    let list = servers[1].ctl(&["--json", "cluster", "list"]).done();
    for number in 0..3 {
        assert!(list.contains(&nodes.address(number)), "{list}");
    }

    // A new leader must not return to the addresses in the Raft log.
    let former = leader(&servers);
    servers[former].signal("-KILL");
    servers[former].wait();
    let survivor = &servers[(former + 1) % 3];
    until(survivor, |server| up(server).len() == 2);
    romeo.assert_archived_on(survivor);
    let report = survivor.ctl(&["doctor"]).out;
    let warning = format!("{} is down", ProcessCluster::name(former as u8));
    assert!(report.contains(&warning), "{report}");
}

#[test]
fn renamed_node_replaces_its_previous_identity() {
    let nodes = ProcessCluster::embedded(145);
    let mut servers = three_nodes(&nodes, &[]);
    let romeo = save_messages(&servers[0]);
    stop(&mut servers[2]);

    nodes.run(&mut servers[2], 2, &[("NODE_NAME", "renamed")]);
    until_complete(&servers);
    until(&servers[0], |server| status(server)["nodes"] == 3);
    romeo.assert_archived_on(&servers[2]);
}

#[test]
fn empty_first_node_that_its_seeds_refuse_creates_no_cluster() {
    let nodes = ProcessCluster::embedded(146);
    let seeds = format!(r#"["{}", "{}"]"#, nodes.address(0), nodes.address(1));
    let start = |number: u8, cookie: &str| {
        let (name, address) = (ProcessCluster::name(number), nodes.address(number));
        let mut server = ProcessServer::absent();
        server.run(&[
            ("MEERKAT__CLUSTER__NODE", &name),
            ("MEERKAT__CLUSTER__LISTEN", &address),
            ("MEERKAT__CLUSTER__ADVERTISE", &address),
            ("MEERKAT__CLUSTER__SEEDS", &seeds),
            ("MEERKAT__CLUSTER__COOKIE", cookie),
        ]);
        server
    };
    let (mut first, second) = (start(0, "the right cookie"), start(1, "the right cookie"));
    second.started();
    stop(&mut first);

    let mut replacement = start(0, "a mistyped cookie");
    replacement.wait_for_log("Failed clustering");
    assert_eq!(replacement.wait(), Some(2), "{}", replacement.log());
    assert!(replacement.log().contains("the cookies differ"));
}

#[test]
fn node_of_a_replaced_cluster_leaves_the_new_cluster_ready() {
    let nodes = ProcessCluster::embedded(147);
    let mut servers = three_nodes(&nodes, &[]);
    servers.iter_mut().for_each(stop);
    for (number, server) in (0..).zip(&mut servers[..2]) {
        fs::remove_dir_all(server.data()).expect("the directory exists");
        nodes.run(server, number, &[]);
    }
    servers[1].started();

    nodes.run(&mut servers[2], 2, &[]);
    for server in &servers[..2] {
        server.wait_for_log("belongs to an older cluster without a quorum");
        let response = get(server, "metrics", "/readyz");
        assert!(response.starts_with("HTTP/1.1 200"), "{response}");
    }
}
