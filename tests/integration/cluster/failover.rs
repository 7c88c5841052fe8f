//! Nodes that lose their database or find the wrong one (delivery: unanswered-commit,
//! one-database).

use meerkat_tests::client::BlockingClient;
use meerkat_tests::process::cluster::{ProcessCluster, stop, until, up};
use meerkat_tests::process::server::ProcessServer;
use meerkat_tests::proxy::{Fault, Proxy, Route};
use meerkat_tests::services::postgres::{PostgresServer, ReplicatedPair};

const URL: &str = "MEERKAT__STORAGE__POSTGRES__URL";

fn until_logged(server: &ProcessServer, text: &str) {
    until(server, |server| server.log().contains(text));
}

fn managed(server: &ProcessServer, name: &str, resource: &str) -> BlockingClient {
    let mut client = BlockingClient::login(server.client_port(), name, resource);
    client.send("<enable xmlns='urn:xmpp:sm:3' resume='true'/>");
    client.read_until("<enabled");
    client
}

fn message(body: &str) -> String {
    format!(
        "<message to='juliet@localhost' type='chat'><body>{body}</body>\
         <origin-id xmlns='urn:xmpp:sid:0' id='{}'/></message><r xmlns='urn:xmpp:sm:3'/>",
        body.len()
    )
}

/// The session of the retry has ended by the time the first node recovers.
fn retry_on_another_node(nodes: ProcessCluster, fault: Fault) {
    let port = PostgresServer::shared().port();
    let proxy = Proxy::start(port);
    let healthy = nodes.start(0);
    let mut cut_off = ProcessServer::absent();
    nodes.run(&mut cut_off, 1, &[(URL, &proxy.url(&nodes.url))]);
    [&healthy, &cut_off]
        .into_iter()
        .for_each(ProcessServer::started);
    ["juliet", "romeo"]
        .iter()
        .for_each(|name| healthy.account(name));

    let mut romeo = managed(&cut_off, "romeo", "first");
    romeo.send(&message("first"));
    romeo.read_until("h='1'");
    proxy.arm("unanswered", fault, Some(Route::Closed));
    romeo.send(&message("unanswered"));
    let final_error = romeo.rest();
    assert!(
        !final_error.contains("h='2'") && !final_error.contains("type='error'"),
        "{final_error}"
    );

    let mut romeo = managed(&healthy, "romeo", "second");
    romeo.send(&message("unanswered"));
    romeo.read_until("h='1'");
    romeo.send("</stream:stream>");
    romeo.rest();
    // These happen in either order. If the database returned between them, the node could report
    // that it is ready, and go out of service afterwards.
    until_logged(&cut_off, "the outcome of a commit is unknown");
    until_logged(&cut_off, "this node is out of service");
    proxy.route(Route::To(port));
    until_logged(&cut_off, "resolved an in-doubt commit");
    cut_off.started();
    let mut romeo = managed(&cut_off, "romeo", "third");
    romeo.send(&message("the end"));
    romeo.read_until("h='1'");

    let mut juliet = BlockingClient::login(cut_off.client_port(), "juliet", "balcony");
    juliet.appear();
    assert_eq!(
        juliet.read_until("the end").matches("unanswered").count(),
        1,
        "in the offline queue"
    );
    for mut client in [juliet, romeo] {
        client.send("<iq type='set' id='archive'><query xmlns='urn:xmpp:mam:2'/></iq>");
        assert_eq!(
            client.read_until("<fin").matches("unanswered").count(),
            1,
            "in the archive"
        );
    }
}

mod long {
    use super::*;

    #[test]
    fn a_save_that_never_arrived_is_not_repeated_after_its_retry() {
        retry_on_another_node(ProcessCluster::new(63), Fault::Delay);
    }

    #[test]
    fn a_node_that_finds_only_the_old_primary_is_not_ready() {
        let mut nodes = ProcessCluster::new(62);
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_all()
            .build()
            .expect("a runtime");
        let databases = runtime.block_on(ReplicatedPair::start());
        nodes.url = databases.url();
        let mut servers = nodes.joined(3);
        // This node misses the failover, and learns of it only from the cluster.
        stop(&mut servers[2]);
        runtime.block_on(databases.stop_replication());
        databases.fail_over();
        servers[..2]
            .iter()
            .for_each(|server| until_logged(server, "timeline=2"));
        databases.primary.control("start");

        nodes.run(
            &mut servers[2],
            2,
            &[(URL, &databases.primary.url("postgres"))],
        );
        until_logged(
            &servers[2],
            "it is an old primary (timeline 1, expected 2 or later)",
        );
        let started = servers[2].ctl(&["started", "--timeout", "1"]);
        assert!(
            started.code != 0 && started.error.contains("old primary"),
            "{}{}",
            started.out,
            started.error
        );
        stop(&mut servers[2]);

        nodes.run(&mut servers[2], 2, &[]);
        servers[2].started();
        until(&servers[2], |server| up(server).len() == 3);
        servers[2].account("juliet");
        drop(BlockingClient::login(
            servers[0].client_port(),
            "juliet",
            "balcony",
        ));
    }

    /// Each node has its own proxy, as it has its own DNS cache.
    #[test]
    fn all_nodes_leave_the_old_primary_when_the_name_moves_for_one() {
        let nodes = ProcessCluster::new(180);
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_all()
            .build()
            .expect("a runtime");
        let databases = runtime.block_on(ReplicatedPair::start());
        let [(first, first_name), (second, second_name)] = [0, 1].map(|number| {
            let name = Proxy::start(databases.primary.port());
            let url = name.url(&databases.primary.url("postgres"));
            let mut server = ProcessServer::absent();
            nodes.run(&mut server, number, &[(URL, &url)]);
            (server, name)
        });
        first.started();
        second.started();
        first.account("juliet");
        first.account("romeo");
        let mut romeo = managed(&second, "romeo", "first");
        runtime.block_on(databases.promote_standby());
        romeo.send(&message("stranded"));
        romeo.read_until("h='1'");

        first_name.redirect(&[databases.standby.port()]);
        until_logged(&second, "it is an old primary (timeline 1, expected 2");
        second_name.redirect(&[databases.standby.port()]);
        until_logged(&second, "the database went back in time");
        second.started();
        let mut romeo = managed(&second, "romeo", "second");
        romeo.send(&message("the end"));
        assert!(!romeo.read_until("h='1'").contains("type='error'"));

        let mut juliet = BlockingClient::login(first.client_port(), "juliet", "balcony");
        juliet.appear();
        assert!(!juliet.read_until("the end").contains("stranded"));
    }

    #[test]
    fn a_node_that_starts_on_a_physical_copy_does_not_switch_the_cluster_to_it() {
        let mut nodes = ProcessCluster::new(64);
        let original = PostgresServer::start("fsync = off");
        nodes.url = original.url("postgres");
        let mut servers = nodes.joined(3);
        stop(&mut servers[2]);
        let copy = original.copy();

        nodes.run(&mut servers[2], 2, &[(URL, &copy.url("postgres"))]);
        until_logged(&servers[2], "may be a copy");
        let started = servers[2].ctl(&["started", "--timeout", "1"]);
        assert!(
            started.code != 0 && started.error.contains("may be a copy"),
            "{}{}",
            started.out,
            started.error
        );
        servers[0].account("juliet");
        drop(BlockingClient::login(
            servers[1].client_port(),
            "juliet",
            "balcony",
        ));

        stop(&mut servers[2]);
        std::fs::remove_file(servers[2].data().join("database.json")).expect("it exists");
        original.control("stop");
        original.control("start");
        nodes.run(&mut servers[2], 2, &[]);
        servers[2].started();
        until(&servers[2], |server| up(server).len() == 3);
        let mut juliet = managed(&servers[2], "juliet", "balcony");
        juliet.send(&message("saved"));
        assert!(!juliet.read_until("h='1'").contains("type='error'"));
    }

    #[test]
    fn a_retry_that_another_node_acknowledged_is_kept_once() {
        retry_on_another_node(ProcessCluster::new(61), Fault::SwallowReply);
    }
}
