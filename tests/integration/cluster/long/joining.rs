//! Joining in any order, the node list on each node, and restarts.

use std::fs;
use std::time::{Duration, Instant};

use meerkat_tests::client::BlockingClient;
use meerkat_tests::process::cluster::{ProcessCluster, lines, stop, until, up};
use meerkat_tests::process::server::ProcessServer;
use meerkat_tests::speed;

/// Returns the exact list of all three nodes that node `own` should print.
fn list(own: u8) -> String {
    let mut numbers: Vec<u8> = [2, 1, 0]
        .into_iter()
        .filter(|number| *number != own)
        .collect();
    numbers.push(own);
    let names: Vec<String> = numbers
        .into_iter()
        .map(|number| format!("'{}'", ProcessCluster::name(number)))
        .collect();
    format!("[{}]\n", names.join(",\n "))
}

/// Asserts that the node lists all three nodes, itself last. The others are ordered by ID, newest
/// first, which varies between runs, so the lines are compared as a set.
#[track_caller]
fn is_list_of_three(server: &ProcessServer, own: u8) {
    let output = server.ctl(&["mnesia", "running_db_nodes"]).done();
    let sorted = |text: &str| {
        let mut names: Vec<&str> = text.trim_matches(['[', ']', '\n']).split(",\n ").collect();
        names.sort_unstable();
        names.join(" ")
    };
    assert_eq!(sorted(&output), sorted(&list(own)));
    assert!(
        output.ends_with(&format!("'{}']\n", ProcessCluster::name(own))),
        "{output}"
    );
    assert_eq!(output.len(), list(own).len(), "{output}");
}

#[test]
fn three_nodes_join_in_any_order_and_keep_their_ids_across_restarts() {
    let nodes = ProcessCluster::new(1);
    // Start the primary last: the others wait for it.
    let mut servers: Vec<ProcessServer> = [2, 1]
        .into_iter()
        .map(|number| nodes.start(number))
        .collect();
    until(&servers[0], |server| server.socket().exists());
    assert_eq!(
        servers[0].ctl(&["started", "--timeout", "1"]).code,
        1,
        "a node is not ready before it has joined"
    );
    servers.push(nodes.start(0));
    servers.reverse();
    for (number, server) in (0..).zip(&servers) {
        server.started();
        until(server, |server| up(server).len() == 3);
        is_list_of_three(server, number);
    }
    let primary = ProcessCluster::name(0);
    let two = ProcessCluster::name(2);
    let output = lines(&servers[0]);
    assert_eq!(
        output,
        [
            format!("Meerkat cluster primary node {primary}"),
            format!("Clustered {primary} with {primary}")
        ]
    );
    let output = lines(&servers[2]);
    assert_eq!(output[0], format!("Meerkat node {two} joining {primary}"));
    assert!(
        output[1].starts_with(&format!("Clustered {two} with meerkat@meerkat-")),
        "{output:?}"
    );

    // A session on one node is visible on all nodes.
    servers[0].account("juliet");
    let client = BlockingClient::login(servers[1].client_port(), "juliet", "balcony");
    for server in &servers {
        until(server, |server| {
            let sessions = server.json(&["cluster", "sessions"]);
            let session = &sessions["cluster"]["sessions"][0];
            session["user"] == "juliet@localhost/balcony"
                && session["node"] == ProcessCluster::name(1)
        });
    }
    drop(client);

    // The nodes keep their IDs when all of them restart in a different order.
    let before = up(&servers[0]);
    servers.iter_mut().for_each(stop);
    for (number, server) in [2, 0, 1].into_iter().zip([2, 0, 1]) {
        let server: &mut ProcessServer = &mut servers[server];
        nodes.run(server, number, &[]);
    }
    for (number, server) in (0..).zip(&servers) {
        server.started();
        until(server, |server| up(server) == before);
        is_list_of_three(server, number);
        let already = format!(
            "Meerkat node {} already clustered",
            ProcessCluster::name(number)
        );
        assert_eq!(lines(server).last(), Some(&already));
    }
    let status = servers[1].json(&["status"]);
    assert_eq!(status["server"]["status"]["cluster"]["nodesUp"], 3);
}

/// `meerkatctl cluster certificate` creates certificates that authenticate nodes without a cookie.
#[test]
fn nodes_with_certificates_from_one_ca_form_a_cluster() {
    let nodes = ProcessCluster::new(4);
    let folder = tempfile::TempDir::new().expect("a directory");
    let path = folder.path().to_str().expect("UTF-8");
    let mut servers = Vec::new();
    for number in 0..2 {
        let name = ProcessCluster::name(number);
        let created =
            ProcessServer::absent().ctl(&["cluster", "certificate", &name, "--folder", path]);
        assert!(
            created
                .done()
                .contains(&format!("{}.crt", name.trim_start_matches("meerkat@")))
        );
        let mut server = ProcessServer::absent();
        let file =
            |suffix: &str| format!("{path}/{}.{suffix}", name.trim_start_matches("meerkat@"));
        let more = [
            ("CLUSTER_COOKIE", ""),
            ("MEERKAT__CLUSTER__CA", &*format!("{path}/ca.crt")),
            ("MEERKAT__CLUSTER__CERTIFICATE", &*file("crt")),
            ("MEERKAT__CLUSTER__KEY", &*file("key")),
        ];
        nodes.run(&mut server, number, &more);
        servers.push(server);
    }
    servers.iter().for_each(ProcessServer::started);
    servers
        .iter()
        .for_each(|server| until(server, |server| up(server).len() == 2));
}

/// Without the message, the join would hang with no explanation on either node.
#[test]
fn unresolvable_address_is_reported_on_both_nodes() {
    let nodes = ProcessCluster::new(45);
    let first = nodes.start(0);
    first.started();
    let mut second = ProcessServer::absent();
    nodes.run(
        &mut second,
        1,
        &[("MEERKAT__CLUSTER__ADVERTISE", "meerkat-1.invalid:4369")],
    );
    let expected = "failed to resolve meerkat-1.invalid:4369";
    for server in [&first, &second] {
        until(server, |server| server.log().contains(expected));
    }
    assert!(first.ctl(&["cluster", "list"]).done().contains(expected));
}

/// Seeds that have not joined yet get no join request, because each would add a timeout.
#[test]
fn only_joined_seed_is_found_in_time() {
    let nodes = ProcessCluster::new(5);
    let seeds = [1, 2, 3, 0].map(|number| nodes.address(number)).join(",");
    let mut servers: Vec<ProcessServer> = (0..4).map(|_| ProcessServer::absent()).collect();
    for number in 1..4 {
        nodes.run(
            &mut servers[usize::from(number)],
            number,
            &[("MEERKAT__CLUSTER__SEEDS", &seeds)],
        );
    }
    servers[1..]
        .iter()
        .for_each(|server| until(server, |server| server.socket().exists()));
    let started = Instant::now();
    nodes.run(&mut servers[0], 0, &[]);
    servers.iter().for_each(ProcessServer::started);
    speed::assert_under("joining", started.elapsed(), Duration::from_secs(20));
}

#[test]
fn a_node_that_lost_its_disk_rejoins_with_a_new_id() {
    let cluster = ProcessCluster::new(2);
    let mut servers = cluster.joined(3);
    let id = |server: &ProcessServer, number: u8| {
        let nodes = up(server);
        nodes
            .iter()
            .find(|(_, name)| *name == ProcessCluster::name(number))
            .map(|(id, _)| *id)
    };
    let before = id(&servers[0], 2).expect("the node is up");
    stop(&mut servers[2]);
    fs::remove_dir_all(servers[2].data()).expect("the directory exists");
    cluster.run(&mut servers[2], 2, &[]);
    servers[2].started();
    for server in &servers {
        until(server, |server| {
            id(server, 2).is_some_and(|now| now > before)
        });
        until(server, |server| {
            !server
                .ctl(&["cluster", "list"])
                .out
                .contains(&format!("id {before},"))
        });
    }
}

#[test]
fn standalone_server_becomes_the_first_node_of_a_cluster() {
    let nodes = ProcessCluster::new(3);
    let mut first = ProcessServer::absent();
    nodes.run(
        &mut first,
        0,
        &[("MEERKAT_CLUSTER_BY_HOSTNAME", ""), ("CLUSTER_COOKIE", "")],
    );
    first.started();
    first.account("romeo");
    let own = ProcessCluster::name(0);
    assert_eq!(
        first.ctl(&["mnesia", "running_db_nodes"]).done(),
        format!("['{own}']\n")
    );
    assert_eq!(lines(&first), [""; 0]);
    stop(&mut first);
    nodes.run(&mut first, 0, &[]);
    first.started();
    let second = nodes.start(1);
    second.started();
    until(&second, |server| up(server).len() == 2);
    drop(BlockingClient::login(
        second.client_port(),
        "romeo",
        "orchard",
    ));
}

/// Follows the documentation of MongooseIM's container image.
#[test]
fn node_with_joining_disabled_accepts_nodes_that_join_it() {
    let nodes = ProcessCluster::new(47);
    let mut first = ProcessServer::absent();
    let mut second = ProcessServer::absent();
    let one = ProcessCluster::name(0);
    let two = ProcessCluster::name(1);
    nodes.run(&mut first, 0, &[("JOIN_CLUSTER", "false")]);
    first.started();
    assert_eq!(
        lines(&first),
        [
            format!("Meerkat cluster primary node {one}"),
            format!("Clustered {one} with {one}")
        ]
    );
    nodes.run(&mut second, 1, &[("CLUSTER_WITH", &one)]);
    second.started();
    for server in [&first, &second] {
        until(server, |server| up(server).len() == 2);
    }
    assert_eq!(
        first.ctl(&["mnesia", "running_db_nodes"]).done(),
        format!("['{two}',\n '{one}']\n")
    );
    assert_eq!(
        second.ctl(&["mnesia", "running_db_nodes"]).done(),
        format!("['{one}',\n '{two}']\n")
    );
    // If a cluster already exists, the node stays outside it and logs that.
    let mut third = ProcessServer::absent();
    nodes.run(&mut third, 2, &[("JOIN_CLUSTER", "false")]);
    third.started();
    assert!(
        third.log().contains("runs outside that cluster"),
        "{}",
        third.log()
    );
    assert_eq!(up(&first).len(), 2);

    second.ctl(&["cluster", "leave"]).done();
    assert_eq!(
        second.ctl(&["mnesia", "running_db_nodes"]).done(),
        format!("['{two}']\n")
    );
    assert_eq!(
        second.json(&["cluster", "list"])["cluster"]["list"]
            .as_array()
            .map(Vec::len),
        Some(1)
    );
    until(&first, |server| up(server).len() == 1);
}
