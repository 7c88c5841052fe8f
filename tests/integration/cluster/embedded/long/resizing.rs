//! A single server grows into a cluster, and shrinks again.

use std::time::Duration;

use meerkat_tests::client::BlockingClient;
use meerkat_tests::process::cluster::{ProcessCluster, stop, until, up, voters};
use meerkat_tests::process::server::ProcessServer;

use crate::cluster::embedded::{online, save_messages, three_nodes, until_complete};

/// The interval between messages, which keeps their number below the offline message limit.
const MESSAGE_INTERVAL: Duration = Duration::from_millis(100);

#[test]
fn one_node_grows_to_three_and_shrinks_to_one_under_load() {
    let nodes = ProcessCluster::embedded(104);
    let first = nodes.start(0);
    first.started();
    let mut romeo = save_messages(&first);
    std::thread::scope(|scope| {
        let resizing = scope.spawn(|| grow_and_shrink(&nodes, &first));
        while !resizing.is_finished() {
            romeo.send(1);
            std::thread::sleep(MESSAGE_INTERVAL);
        }
    });
    romeo.send(1);
    romeo.assert_received_by(&mut online(&first, "juliet"));
    // These accounts were created on the nodes that have left.
    for name in ["guest1", "guest2"] {
        drop(online(&first, name));
    }
}

fn grow_and_shrink(nodes: &ProcessCluster, first: &ProcessServer) {
    let mut others = [nodes.start(1), nodes.start(2)];
    others.iter().for_each(ProcessServer::started);
    until(first, |server| up(server).len() == 3 && voters(server) == 3);
    for (number, other) in (1_usize..).zip(&mut others) {
        other.account(&format!("guest{number}"));
        other.ctl(&["cluster", "leave"]).done();
        until(first, |server| up(server).len() == 3 - number);
        stop(other);
    }
}

#[test]
fn standalone_server_becomes_the_first_node_once_it_has_a_cookie() {
    let nodes = ProcessCluster::embedded(103);
    let mut first = ProcessServer::start();
    let romeo = save_messages(&first);
    stop(&mut first);

    // An empty variable is treated as unset, which selects the well-known default cookie.
    nodes.run(&mut first, 0, &[("CLUSTER_COOKIE", "")]);
    first.started();
    first.wait_for_log("admits no other node");
    drop(BlockingClient::login(
        first.client_port(),
        "romeo",
        "street",
    ));
    stop(&mut first);

    nodes.run(&mut first, 0, &[]);
    let servers = [first, nodes.start(1), nodes.start(2)];
    until_complete(&servers);
    romeo.assert_received_by(&mut online(&servers[2], "juliet"));
    for server in &servers {
        romeo.assert_archived_on(server);
    }
}

#[test]
fn node_that_has_left_joins_again_on_request() {
    let nodes = ProcessCluster::embedded(140);
    let servers = three_nodes(&nodes, &[]);
    servers[2].ctl(&["cluster", "leave"]).done();
    until(&servers[0], |server| up(server).len() == 2);
    let romeo = save_messages(&servers[0]);

    let primary = nodes.primary_by_address();
    servers[2].ctl(&["cluster", "join", &primary]).done();
    until(&servers[0], |server| up(server).len() == 3);
    until_complete(&servers);
    romeo.assert_received_by(&mut online(&servers[2], "juliet"));
}
