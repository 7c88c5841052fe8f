//! Recovery when nodes lose their disks but the database survives
//! (docs/operate/disaster-recovery.md).

use meerkat_tests::client::BlockingClient;
use meerkat_tests::failing_sync::FailingSync;
use meerkat_tests::process::cluster::{ProcessCluster, kill_and_lose_the_disk, status, until, up};
use meerkat_tests::process::server::ProcessServer;

mod long {
    use super::*;

    #[test]
    fn cluster_is_recreated_when_all_nodes_return_without_disks() {
        let nodes = ProcessCluster::new(41);
        let mut servers = nodes.joined(3);
        servers[0].account("juliet");
        let before = status(&servers[0])["identity"].clone();
        servers.iter_mut().for_each(kill_and_lose_the_disk);
        for (number, server) in (0..).zip(&mut servers) {
            nodes.run(server, number, &[]);
        }
        for server in &servers {
            server.started();
            until(server, |server| up(server).len() == 3);
            assert_ne!(status(server)["identity"], before);
        }
        drop(BlockingClient::login(
            servers[2].client_port(),
            "juliet",
            "balcony",
        ));
    }

    /// The other nodes might still return with their disks, so an operator must decide.
    #[test]
    fn single_node_returning_without_a_disk_needs_a_manual_bootstrap() {
        let nodes = ProcessCluster::new(42);
        let mut servers = nodes.joined(2);
        servers[0].account("juliet");
        servers.iter_mut().for_each(kill_and_lose_the_disk);
        nodes.run(&mut servers[1], 1, &[]);
        let waiting = |output: &str| {
            output.contains(&ProcessCluster::name(0))
                && output.contains("`meerkatctl cluster bootstrap`")
        };
        until(&servers[1], |server| {
            waiting(&server.ctl(&["started", "--timeout", "1"]).error)
        });
        let output = servers[1].ctl(&["cluster", "bootstrap"]).refused();
        assert!(
            output.contains(&ProcessCluster::name(0)) && output.contains("--force"),
            "{output}"
        );
        servers[1].ctl(&["cluster", "bootstrap", "--force"]).done();
        assert_eq!(
            servers[1].json(&["status"])["server"]["status"]["ready"],
            true
        );
        drop(BlockingClient::login(
            servers[1].client_port(),
            "juliet",
            "balcony",
        ));
        nodes.run(&mut servers[0], 0, &[]);
        servers[0].started();
        until(&servers[0], |server| up(server).len() == 2);
    }

    /// Only one of two nodes is a voter. If that node is lost, `cluster status` on the other explains
    /// how to recover.
    #[test]
    fn survivor_of_two_nodes_accepts_logins_again() {
        let mut advised = 0;
        for lost in 0..2 {
            let nodes = ProcessCluster::new(48 + lost);
            let mut servers = nodes.joined(2);
            servers[0].account("juliet");
            kill_and_lose_the_disk(&mut servers[usize::from(lost)]);
            let left = &servers[usize::from(1 - lost)];
            until(left, |server| {
                status(server)["quorum"] == false || status(server)["nodesUp"] == 1
            });
            if status(left)["quorum"] == false {
                let output = left.ctl(&["cluster", "status"]).done();
                assert!(
                    output.contains(&format!("restart {};", ProcessCluster::name(lost))),
                    "{output}"
                );
                assert!(
                    output.contains("`meerkatctl cluster bootstrap --force`"),
                    "{output}"
                );
                left.ctl(&["cluster", "bootstrap", "--force"]).done();
                advised += 1;
            }
            until(left, |server| {
                server.ctl(&["started", "--timeout", "1"]).code == 0
                    && status(server)["quorum"] == true
            });
            drop(BlockingClient::login(
                left.client_port(),
                "juliet",
                "balcony",
            ));
        }
        assert_eq!(advised, 1);
    }

    /// A single I/O error stops Raft on the node, which must not keep serving clients without it.
    #[test]
    fn a_node_whose_log_fails_exits_and_rejoins() {
        let nodes = ProcessCluster::new(44);
        let disk = FailingSync::new();
        let mut servers = nodes.joined(2);
        let mut third = ProcessServer::absent();
        nodes.run_with_failing_log(&mut third, 2, &disk);
        third.started();
        disk.fail();
        // A new session causes a write to the Raft log.
        servers[0].account("juliet");
        drop(BlockingClient::login(
            servers[0].client_port(),
            "juliet",
            "balcony",
        ));
        assert_eq!(third.wait(), Some(1), "{}", third.log());
        assert!(
            disk.has_failed()
                && third
                    .log()
                    .contains("has stopped taking part in the cluster")
        );
        nodes.run(&mut third, 2, &[]);
        third.started();
        servers.push(third);
        servers
            .iter()
            .for_each(|server| until(server, |server| up(server).len() == 3));
    }

    #[test]
    fn bootstrap_is_refused_while_a_node_with_its_disk_is_reachable() {
        let nodes = ProcessCluster::new(43);
        let mut servers = nodes.joined(3);
        servers[1..].iter_mut().for_each(kill_and_lose_the_disk);
        until(&servers[0], |server| status(server)["quorum"] == false);
        nodes.run(&mut servers[1], 1, &[]);
        until(&servers[1], |server| server.socket().exists());
        let output = servers[1]
            .ctl(&["cluster", "bootstrap", "--force"])
            .refused();
        assert_eq!(
            output,
            format!(
                "{} is responding and still has its disk: re-create the cluster on that node instead",
                ProcessCluster::name(0)
            )
        );
    }
}
