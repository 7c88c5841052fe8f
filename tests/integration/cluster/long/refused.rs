//! A node whose join is rejected logs the reason once and exits with code 2.

use meerkat_tests::process::cluster::{ProcessCluster, lines, stop, until, up};
use meerkat_tests::process::server::ProcessServer;

#[test]
fn a_wrong_cookie_is_refused_in_both_logs() {
    let nodes = ProcessCluster::new(21);
    let servers = nodes.joined(1);
    let mut wrong = ProcessServer::absent();
    nodes.run(&mut wrong, 1, &[("CLUSTER_COOKIE", "sesame")]);
    assert_eq!(wrong.wait(), Some(2), "{}", wrong.log());
    let name = ProcessCluster::name(1);
    let primary = ProcessCluster::name(0);
    assert_eq!(
        lines(&wrong),
        [
            format!("Meerkat node {name} joining {primary}"),
            format!("Failed clustering {name} with {primary}")
        ]
    );
    for server in [&wrong, &servers[0]] {
        let log = server.log();
        assert!(log.contains("cookie"), "{log}");
        assert!(
            !log.contains("sesame") && !log.contains(meerkat_tests::process::cluster::COOKIE),
            "{log}"
        );
    }
    assert!(
        !wrong.data().join("cluster/node.json").exists(),
        "a failed join leaves no marker"
    );

    nodes.run(&mut wrong, 1, &[]);
    wrong.started();
    until(&servers[0], |server| up(server).len() == 2);
}

#[test]
fn with_the_memory_store_the_primary_runs_alone_and_cannot_be_joined() {
    let nodes = ProcessCluster::new(22);
    let memory = [("MEERKAT__STORAGE__MAIN", "memory")];
    let mut primary = ProcessServer::absent();
    nodes.run(&mut primary, 0, &memory);
    primary.started();
    let name = ProcessCluster::name(1);
    let own = ProcessCluster::name(0);
    assert_eq!(
        lines(&primary),
        [
            format!("Meerkat cluster primary node {own}"),
            format!("Clustered {own} with {own}")
        ]
    );
    let output = primary
        .ctl(&["join_cluster", "-f", "meerkat@elsewhere"])
        .refused();
    assert!(
        output.contains("storage.main is not a shared store"),
        "{output}"
    );
    primary.started();
    let mut other = ProcessServer::absent();
    nodes.run(&mut other, 1, &memory);
    assert_eq!(other.wait(), Some(2), "{}", other.log());
    assert_eq!(
        lines(&other),
        [format!("Failed clustering {name} with {own}")]
    );
    let log = other.log();
    assert!(log.contains("storage.main is not a shared store"), "{log}");
}

#[test]
fn two_nodes_cannot_have_one_name() {
    let nodes = ProcessCluster::new(23);
    let servers = nodes.joined(2);
    let mut namesake_row = ProcessServer::absent();
    let elsewhere = &*nodes.address(98);
    nodes.run(
        &mut namesake_row,
        1,
        &[
            ("MEERKAT__CLUSTER__LISTEN", elsewhere),
            ("MEERKAT__CLUSTER__ADVERTISE", elsewhere),
        ],
    );
    assert_eq!(namesake_row.wait(), Some(2), "{}", namesake_row.log());
    assert_eq!(
        lines(&namesake_row),
        [format!(
            "Failed clustering {} with {}",
            ProcessCluster::name(1),
            ProcessCluster::name(0)
        )]
    );
    assert!(
        namesake_row.log().contains("node names must be unique"),
        "{}",
        namesake_row.log()
    );
    assert_eq!(up(&servers[0]).len(), 2);
}

#[test]
fn standalone_server_survives_a_failed_join() {
    let nodes = ProcessCluster::new(24);
    let servers = nodes.joined(1);
    let mut single = ProcessServer::absent();
    let name = ProcessCluster::name(1);
    let primary = ProcessCluster::name(0);
    let standalone = ("MEERKAT_CLUSTER_BY_HOSTNAME", "false");
    let wrong = ("CLUSTER_COOKIE", "sesame");
    nodes.run(
        &mut single,
        1,
        &[standalone, wrong, ("JOIN_CLUSTER", "false")],
    );
    single.started();
    let output = single.ctl(&["join_cluster", "-f", &primary]).refused();
    assert!(output.contains("JOIN_CLUSTER=false"), "{output}");
    stop(&mut single);

    // An empty variable is treated as unset.
    nodes.run(&mut single, 1, &[standalone, wrong, ("CLUSTER_WITH", "")]);
    single.started();
    let output = single
        .ctl(&["join_cluster", "-f", "meerkat@127.9.24.77"])
        .refused();
    let expected = format!(
        "meerkat@127.9.24.77 is not responding at {}",
        nodes.address(76)
    );
    assert!(output.starts_with(&expected), "{output}");
    single.started();
    let output = single.ctl(&["join_cluster", "-f", &primary]).refused();
    assert!(output.contains("the cookies differ"), "{output}");
    assert_eq!(single.wait(), Some(2), "{}", single.log());
    assert_eq!(
        lines(&single).last(),
        Some(&format!("Failed clustering {name} with {primary}"))
    );

    // The server is still standalone.
    nodes.run(&mut single, 1, &[standalone, wrong]);
    single.started();
    assert_eq!(
        single.json(&["cluster", "status"])["cluster"]["status"]["state"],
        "alone"
    );
    stop(&mut single);
    nodes.run(&mut single, 1, &[standalone, ("CLUSTER_WITH", "")]);
    single.started();
    single.ctl(&["join_cluster", "-f", &primary]).done();
    assert_eq!(up(&single).len(), 2);
    until(&servers[0], |server| up(server).len() == 2);
}
