//! A node's data directory is rolled back together with its machine or volume
//! (docs/operate/disaster-recovery.md).

use std::process::Command;

use meerkat_tests::client::BlockingClient;
use meerkat_tests::process::cluster::{
    ProcessCluster, copy_data, kill, restore_data, stop, until, up,
};
use meerkat_tests::process::server::ProcessServer;

fn id(server: &ProcessServer, number: u8) -> Option<u64> {
    up(server)
        .into_iter()
        .find(|(_, name)| *name == ProcessCluster::name(number))
        .map(|(id, _)| id)
}

mod long {
    use super::*;

    /// The snapshot is too recent for the position in the database to reveal it.
    #[test]
    fn node_whose_log_differs_from_its_reverted_leaders_rejoins_with_a_new_id() {
        let nodes = ProcessCluster::new(216);
        let mut servers = nodes.joined(2);
        let before = id(&servers[0], 1);
        let log_in = |server: &ProcessServer| {
            BlockingClient::login(server.client_port(), "juliet", "balcony")
        };
        servers[0].account("juliet");
        let snapshot = copy_data(&servers[0]);
        let _session = log_in(&servers[1]);
        kill(&mut servers[0]);
        restore_data(&servers[0], &snapshot);

        nodes.run(&mut servers[0], 0, &[]);
        servers[0].started();
        until(&servers[0], |server| id(server, 1) > before);
        assert!(servers[1].log().contains("has diverged"));
        servers[1].started();
        drop(log_in(&servers[1]));
    }

    #[test]
    fn clone_exits_and_leaves_its_original_a_member() {
        let nodes = ProcessCluster::new(217);
        let servers = nodes.joined(2);
        let mut clone = nodes.start_clone(&servers[1], 1);
        assert_eq!(clone.wait(), Some(2), "{}", clone.log());
        assert!(clone.log().contains(&nodes.address(1)));
        assert_eq!(up(&servers[0]).len(), 2);
    }

    #[test]
    fn node_with_a_rolled_back_log_rejoins_with_a_new_id() {
        let nodes = ProcessCluster::new(46);
        let mut servers = nodes.joined(3);
        let before = id(&servers[0], 2).expect("the node is up");
        servers[0].account("juliet");
        stop(&mut servers[2]);
        let folder = servers[2].data().join("cluster");
        let backup = servers[2].folder().join("backup");
        assert!(
            Command::new("cp")
                .arg("-a")
                .args([&folder, &backup])
                .status()
                .expect("cp starts")
                .success()
        );

        nodes.run(&mut servers[2], 2, &[]);
        servers[2].started();
        // A restart alone changes nothing.
        until(&servers[2], |server| id(server, 2) == Some(before));
        for _ in 0..50 {
            drop(BlockingClient::login(
                servers[2].client_port(),
                "juliet",
                "balcony",
            ));
        }
        stop(&mut servers[2]);
        std::fs::remove_dir_all(&folder).expect("the directory exists");
        std::fs::rename(&backup, &folder).expect("the backup exists");

        nodes.run(&mut servers[2], 2, &[]);
        servers[2].started();
        assert!(
            servers[2].log().contains("was restored from a backup"),
            "{}",
            servers[2].log()
        );
        for server in &servers {
            until(server, |server| {
                up(server).len() == 3 && id(server, 2).is_some_and(|now| now > before)
            });
        }
        drop(BlockingClient::login(
            servers[2].client_port(),
            "juliet",
            "balcony",
        ));
    }
}
