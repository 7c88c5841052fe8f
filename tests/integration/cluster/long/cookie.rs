//! Changing the cookie (docs/operate/cluster.md, "The cookie").

use meerkat_tests::client::BlockingClient;
use meerkat_tests::process::cluster::{ProcessCluster, stop, until, up};
use meerkat_tests::process::server::ProcessServer;

#[test]
fn the_cookie_changes_with_a_stop_of_all_nodes() {
    let nodes = ProcessCluster::new(73);
    let mut servers = nodes.joined(3);
    servers[0].account("juliet");
    let members = up(&servers[0]);
    servers.iter_mut().for_each(stop);
    for (number, server) in (0..).zip(&mut servers) {
        nodes.run(
            server,
            number,
            &[("CLUSTER_COOKIE", "what all of them know from now on")],
        );
    }
    servers.iter().for_each(ProcessServer::started);
    for server in &servers {
        until(server, |server| up(server) == members);
        BlockingClient::login(server.client_port(), "juliet", "balcony");
    }
}
