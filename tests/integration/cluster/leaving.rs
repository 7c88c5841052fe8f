//! Nodes that leave or are removed, and how they rejoin.

use std::time::{Duration, Instant};

use meerkat_tests::client::{BlockingClient, ClientError};
use meerkat_tests::process::cluster::{ProcessCluster, leader, stop, until, up, voters};
use meerkat_tests::process::server::ProcessServer;
use meerkat_tests::speed;

fn names(server: &ProcessServer) -> Vec<String> {
    up(server).into_iter().map(|(_, name)| name).collect()
}

mod long {
    use super::*;

    #[test]
    fn a_node_leaves_and_joins_again_as_a_new_one() {
        let cluster = ProcessCluster::new(11);
        let servers = cluster.joined(3);
        let before = up(&servers[0]);
        let output = servers[2].ctl(&["leave_cluster", "-f"]).done();
        assert_eq!(
            output,
            format!("{} has left the cluster\n", ProcessCluster::name(2))
        );
        for server in &servers[..2] {
            until(server, |server| up(server).len() == 2);
        }
        let output = servers[2].ctl(&["started", "--timeout", "1"]);
        assert!(
            output.code == 1 && output.error.contains("has left the cluster"),
            "{}",
            output.error
        );
        // A client tries the next address only if its stream does not open.
        until(&servers[2], |server| {
            let login = BlockingClient::try_login(server.client_port(), "juliet", "balcony");
            matches!(login, Err(ClientError::Closed | ClientError::Io(_)))
        });

        servers[2]
            .ctl(&["join_cluster", "-f", &ProcessCluster::name(0)])
            .done();
        until(&servers[2], |server| {
            server.ctl(&["started", "--timeout", "1"]).code == 0
        });
        for server in &servers {
            until(server, |server| up(server).len() == 3);
        }
        let id = |nodes: &[(u64, String)]| {
            nodes
                .iter()
                .find(|(_, name)| *name == ProcessCluster::name(2))
                .map(|(id, _)| *id)
        };
        assert!(id(&up(&servers[0])) > id(&before), "the node has a new ID");
    }

    #[test]
    fn node_removed_while_down_detects_it_and_stays_out() {
        let nodes = ProcessCluster::new(12);
        let mut servers = nodes.joined(3);
        let output = servers[0].ctl(&["cluster", "remove", &ProcessCluster::name(2)]);
        assert!(
            output.code == 1 && output.error.contains("is up"),
            "{}",
            output.error
        );
        stop(&mut servers[2]);
        let output = servers[0]
            .ctl(&["remove_from_cluster", "-f", &ProcessCluster::name(2)])
            .done();
        assert_eq!(
            output,
            format!("{} was removed from the cluster\n", ProcessCluster::name(2))
        );
        for server in &servers[..2] {
            until(server, |server| {
                names(server) == [ProcessCluster::name(0), ProcessCluster::name(1)]
                    || names(server).len() == 2
            });
        }
        nodes.run(&mut servers[2], 2, &[]);
        until(&servers[2], |server| server.socket().exists());
        let output = servers[2].ctl(&["started", "--timeout", "2"]);
        assert!(
            output.code == 1 && output.error.contains("was removed from the cluster"),
            "{}",
            output.error
        );
        assert_eq!(
            servers[2].json(&["cluster", "status"])["cluster"]["status"]["state"],
            "out"
        );
        assert_eq!(up(&servers[0]).len(), 2);
        let output = servers[0].ctl(&["cluster", "remove", "meerkat@nowhere"]);
        assert_eq!(
            (output.code, output.error.as_str()),
            (1, "there is no node meerkat@nowhere in the cluster\n")
        );

        servers[2]
            .ctl(&["cluster", "join", &ProcessCluster::name(1)])
            .done();
        until(&servers[2], |server| {
            server.ctl(&["started", "--timeout", "1"]).code == 0
        });
        for server in &servers {
            until(server, |server| up(server).len() == 3);
        }
    }

    /// The leader is stopped before the cluster has detected that another node is down. It does not
    /// wait for that node, and its clients receive a stream error.
    #[test]
    fn a_leader_that_stops_after_another_node_exits_in_time() {
        let nodes = ProcessCluster::new(15);
        let mut servers = nodes.joined(3);
        servers[0].account("juliet");
        until(&servers[0], |server| voters(server) == 3);
        let second = leader(&servers);
        let first = if second == 0 { 1 } else { 0 };
        let client = BlockingClient::login(servers[second].client_port(), "juliet", "balcony");
        stop(&mut servers[first]);
        let started = Instant::now();
        servers[second].signal("-TERM");
        assert!(client.rest().contains("<system-shutdown"));
        assert_eq!(servers[second].wait(), Some(0), "{}", servers[second].log());
        speed::assert_under("the stop", started.elapsed(), Duration::from_secs(15));
    }

    #[test]
    fn node_removal_requires_a_quorum() {
        let nodes = ProcessCluster::new(16);
        let mut servers = nodes.joined(3);
        until(&servers[0], |server| voters(server) == 3);
        for server in &mut servers[1..] {
            server.signal("-KILL");
            server.wait();
        }
        until(&servers[0], |server| {
            server.json(&["cluster", "status"])["cluster"]["status"]["quorum"] == false
        });
        let output = servers[0]
            .ctl(&["cluster", "remove", "--force", &ProcessCluster::name(2)])
            .refused();
        assert!(output.starts_with("the cluster has no quorum"), "{output}");
        for number in [1, 2] {
            nodes.run(&mut servers[usize::from(number)], number, &[]);
        }
        for server in &servers {
            server.started();
            until(server, |server| up(server).len() == 3);
        }
    }

    #[test]
    fn leader_transfers_leadership_and_leaves() {
        let nodes = ProcessCluster::new(13);
        let servers = nodes.joined(3);
        let at = leader(&servers);
        // The third node becomes a voter shortly after it joins.
        until(&servers[at], |server| voters(server) == 3);
        let unknown = servers[at].ctl(&["cluster", "transfer-leader", "meerkat@unknown"]);
        assert_eq!(
            unknown.refused(),
            "there is no node meerkat@unknown in the cluster"
        );
        let output = servers[at].ctl(&["cluster", "transfer-leader"]).done();
        assert!(output.ends_with(" is the leader\n"), "{output}");
        assert!(
            !output.starts_with(&ProcessCluster::name(at as u8)),
            "{output}"
        );
        let second = (at + 1) % 3;
        until(&servers[second], |_| leader(&servers) != at);
        servers[at].ctl(&["cluster", "leave"]).done();
        until(&servers[second], |server| up(server).len() == 2);
    }

    #[test]
    fn either_of_two_nodes_accepts_logins_while_the_other_is_stopped() {
        let nodes = ProcessCluster::new(14);
        let mut servers = nodes.joined(2);
        servers[0].account("juliet");
        for _ in 0..2 {
            let leaver = leader(&servers);
            stop(&mut servers[leaver]);
            let survivor = &servers[1 - leaver];
            let output = survivor.ctl(&["cluster", "list"]).done();
            assert!(
                output.contains(&format!(
                    "{}  leader",
                    ProcessCluster::name(1 - leaver as u8)
                )),
                "{output}"
            );
            drop(BlockingClient::login(
                survivor.client_port(),
                "juliet",
                "balcony",
            ));
            nodes.run(&mut servers[leaver], leaver as u8, &[]);
            servers[leaver].started();
            until(&servers[1 - leaver], |server| up(server).len() == 2);
        }
    }
}
