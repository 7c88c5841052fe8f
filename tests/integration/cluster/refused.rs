//! A node whose join is rejected logs the reason once and exits with code 2.

use crate::crowd::{Crowd, lines, stop, until, up};
use crate::server::Server;

#[test]
fn a_wrong_cookie_is_refused_in_both_logs() {
    let crowd = Crowd::new(21);
    let servers = crowd.joined(1);
    let mut wrong = Server::absent();
    crowd.run(&mut wrong, 1, &[("CLUSTER_COOKIE", "sesame")]);
    assert_eq!(wrong.wait(), Some(2), "{}", wrong.log());
    let (name, primary) = (Crowd::name(1), Crowd::name(0));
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
            !log.contains("sesame") && !log.contains(crate::crowd::COOKIE),
            "{log}"
        );
    }
    assert!(
        !wrong.data().join("cluster/node.json").exists(),
        "a failed join leaves no marker"
    );

    crowd.run(&mut wrong, 1, &[]);
    wrong.started();
    until(&servers[0], |server| up(server).len() == 2);
}

#[test]
fn with_sqlite_the_primary_runs_alone_and_cannot_be_joined() {
    let crowd = Crowd::new(22);
    let sqlite = [("MEERKAT__STORAGE__MAIN", "sqlite")];
    let mut primary = Server::absent();
    crowd.run(&mut primary, 0, &sqlite);
    primary.started();
    let (name, own) = (Crowd::name(1), Crowd::name(0));
    assert_eq!(
        lines(&primary),
        [
            format!("Meerkat cluster primary node {own}"),
            format!("Clustered {own} with {own}")
        ]
    );
    let said = primary
        .ctl(&["join_cluster", "-f", "meerkat@elsewhere"])
        .refused();
    assert!(
        said.contains("each node would keep its own accounts"),
        "{said}"
    );
    primary.started();
    let mut other = Server::absent();
    crowd.run(&mut other, 1, &sqlite);
    assert_eq!(other.wait(), Some(2), "{}", other.log());
    assert_eq!(
        lines(&other),
        [format!("Failed clustering {name} with {own}")]
    );
    let log = other.log();
    for said in [
        "each node would keep its own accounts",
        "storage.postgres.url",
        "meerkatctl db copy",
    ] {
        assert!(log.contains(said), "{log}");
    }
}

#[test]
fn two_nodes_cannot_have_one_name() {
    let crowd = Crowd::new(23);
    let servers = crowd.joined(2);
    let mut twin = Server::absent();
    let elsewhere = &*crowd.address(98);
    crowd.run(
        &mut twin,
        1,
        &[
            ("MEERKAT__CLUSTER__LISTEN", elsewhere),
            ("MEERKAT__CLUSTER__ADVERTISE", elsewhere),
        ],
    );
    assert_eq!(twin.wait(), Some(2), "{}", twin.log());
    assert_eq!(
        lines(&twin),
        [format!(
            "Failed clustering {} with {}",
            Crowd::name(1),
            Crowd::name(0)
        )]
    );
    assert!(
        twin.log().contains("node names must be unique"),
        "{}",
        twin.log()
    );
    assert_eq!(up(&servers[0]).len(), 2);
}

#[test]
fn standalone_server_survives_a_failed_join() {
    let crowd = Crowd::new(24);
    let servers = crowd.joined(1);
    let mut single = Server::absent();
    let (name, primary) = (Crowd::name(1), Crowd::name(0));
    let by_itself = ("MEERKAT_CLUSTER_BY_HOSTNAME", "false");
    let wrong = ("CLUSTER_COOKIE", "sesame");
    crowd.run(
        &mut single,
        1,
        &[by_itself, wrong, ("JOIN_CLUSTER", "false")],
    );
    single.started();
    let said = single.ctl(&["join_cluster", "-f", &primary]).refused();
    assert!(said.contains("JOIN_CLUSTER=false"), "{said}");
    stop(&mut single);

    // An empty variable is treated as unset.
    crowd.run(&mut single, 1, &[by_itself, wrong, ("CLUSTER_WITH", "")]);
    single.started();
    let said = single
        .ctl(&["join_cluster", "-f", "meerkat@127.9.24.77"])
        .refused();
    let expected = format!(
        "meerkat@127.9.24.77 is not responding at {}",
        crowd.address(76)
    );
    assert!(said.starts_with(&expected), "{said}");
    single.started();
    single.ctl(&["join_cluster", "-f", &primary]).done();
    assert_eq!(single.wait(), Some(2), "{}", single.log());
    assert_eq!(
        lines(&single).last(),
        Some(&format!("Failed clustering {name} with {primary}"))
    );

    // The server is still standalone.
    crowd.run(&mut single, 1, &[by_itself, wrong]);
    single.started();
    assert_eq!(
        single.json(&["cluster", "status"])["cluster"]["status"]["state"],
        "alone"
    );
    stop(&mut single);
    crowd.run(&mut single, 1, &[by_itself, ("CLUSTER_WITH", "")]);
    single.started();
    single.ctl(&["join_cluster", "-f", &primary]).done();
    until(&servers[0], |server| up(server).len() == 2);
}
