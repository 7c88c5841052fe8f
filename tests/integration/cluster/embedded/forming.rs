//! Nodes with empty disks form one cluster, and a node with its own accounts is refused.

use meerkat_tests::client::BlockingClient;
use meerkat_tests::process::cluster::{ProcessCluster, lines, stop, up};
use meerkat_tests::process::http::{http_request, slot};
use meerkat_tests::process::server::ProcessServer;

use super::{body, get, online, save_messages, three_nodes};

fn room_spans_the_nodes(servers: &[ProcessServer]) {
    let enter = |server: &ProcessServer, name: &str| {
        let mut client = BlockingClient::login(server.client_port(), name, "hall");
        client.send(&format!(
            "<presence to='hall@conference.localhost/{name}'>\
             <x xmlns='http://jabber.org/protocol/muc'/></presence>"
        ));
        client
    };
    let mut romeo = enter(&servers[0], "romeo");
    romeo.read_until("<subject");
    romeo.send(
        "<iq type='set' id='unlock' to='hall@conference.localhost'>\
         <query xmlns='http://jabber.org/protocol/muc#owner'>\
         <x xmlns='jabber:x:data' type='submit'/></query></iq>",
    );
    romeo.read_until("id='unlock'");
    let mut juliet = enter(&servers[1], "juliet");
    juliet.read_until("<subject");
    romeo.send(
        "<message to='hall@conference.localhost' type='groupchat'><body>Welcome</body></message>",
    );
    juliet.read_until("<body>Welcome</body>");

    // A later occupant receives the message as history.
    servers[2].account("nurse");
    enter(&servers[2], "nurse").read_until("<body>Welcome</body>");
}

fn upload_is_served_by_every_node(servers: &[ProcessServer]) {
    let (put, path) = slot(&servers[1], "a.txt", 6);
    assert_eq!(http_request(&servers[1], "PUT", &put, "tototo"), "201");
    for server in servers {
        let response = get(server, "http", &path);
        assert!(
            response.starts_with("HTTP/1.1 200") && response.contains("tototo"),
            "{response}\n{}",
            server.log()
        );
    }
}

mod long {
    use super::*;

    #[test]
    fn node_with_its_own_accounts_is_refused_and_keeps_them() {
        let nodes = ProcessCluster::embedded(102);
        let primary = nodes.start(0);
        let mut other = ProcessServer::start();
        let romeo = save_messages(&other);
        stop(&mut other);
        primary.started();

        nodes.run(&mut other, 1, &[]);
        other.wait_for_log("has its own accounts");
        assert_eq!(other.wait(), Some(2), "{}", other.log());
        assert_eq!(up(&primary).len(), 1);

        other.run(&[]);
        other.started();
        romeo.assert_received_by(&mut online(&other, "juliet"));
        romeo.assert_archived_on(&other);
    }

    #[test]
    fn three_nodes_share_accounts_messages_rooms_and_uploads() {
        let nodes = ProcessCluster::embedded(101);
        let servers = three_nodes(&nodes, &[]);
        for (number, server) in (0..).zip(&servers) {
            let clustered = format!("Clustered {} with ", ProcessCluster::name(number));
            assert!(
                lines(server)
                    .iter()
                    .any(|line| line.starts_with(&clustered)),
                "{}",
                server.log()
            );
            let listed = server.ctl(&["mnesia", "running_db_nodes"]).done();
            for name in [0, 1, 2].map(ProcessCluster::name) {
                assert_eq!(listed.matches(&name).count(), 1, "{listed}");
            }
        }

        let mut romeo = save_messages(&servers[1]);
        for server in &servers {
            drop(BlockingClient::login(
                server.client_port(),
                "romeo",
                "street",
            ));
        }
        let mut juliet = online(&servers[2], "juliet");
        let offline = juliet.read_until(&body(romeo.sent));
        romeo.send(5);
        let live = juliet.read_until(&body(romeo.sent));
        romeo.assert_delivered(&(offline + &live));
        for server in &servers {
            romeo.assert_archived_on(server);
        }

        room_spans_the_nodes(&servers);
        upload_is_served_by_every_node(&servers);
    }
}
