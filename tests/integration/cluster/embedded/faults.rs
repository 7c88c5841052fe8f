//! Killed nodes, and lost, damaged or outdated copies of the database.

use std::fs;
use std::time::Instant;

use meerkat_tests::client::BlockingClient;
use meerkat_tests::process::cluster::{
    ProcessCluster, copy_data, kill, kill_and_lose_the_disk, leader, restore_data, status, stop,
    until, up,
};
use meerkat_tests::process::server::ProcessServer;

use super::{
    DEFAULT_TIMEOUTS, Sender, database, get, online, save_messages, three_nodes, until_complete,
};
use crate::cluster::operator::bootstrap_stopped;

#[test]
fn killing_the_leader_loses_and_duplicates_no_acknowledged_message() {
    let nodes = ProcessCluster::embedded(111);
    let mut servers = three_nodes(&nodes, &DEFAULT_TIMEOUTS);
    servers[0].account("romeo");
    servers[0].account("juliet");
    let killed = leader(&servers);
    let mut romeo = Sender::login(&servers[(killed + 1) % 3]);
    let mut juliet = online(&servers[(killed + 2) % 3], "juliet");
    romeo.send(20);

    romeo.start_message();
    let killed_at = Instant::now();
    kill(&mut servers[killed]);
    romeo.finish_message();
    // The old leader may have committed the previous message, but not this one.
    romeo.send(1);
    let pause = killed_at.elapsed();
    romeo.send(20);
    println!(
        "saves resumed {pause:?} after the leader was killed; {} of {} messages were accepted",
        romeo.accepted.len(),
        romeo.sent
    );
    romeo.assert_received_by(&mut juliet);

    nodes.run(&mut servers[killed], killed as u8, &DEFAULT_TIMEOUTS);
    until_complete(&servers);
    for server in &servers {
        romeo.assert_archived_on(server);
    }
}

#[test]
fn primary_with_an_empty_disk_joins_the_running_nodes() {
    let nodes = ProcessCluster::embedded(113);
    let mut servers = three_nodes(&nodes, &DEFAULT_TIMEOUTS);
    let before = identity(&servers[0]);
    let mut romeo = save_messages(&servers[1]);
    kill_and_lose_the_disk(&mut servers[0]);
    romeo.send(5);

    nodes.run(&mut servers[0], 0, &DEFAULT_TIMEOUTS);
    until_complete(&servers);
    assert_eq!(identity(&servers[0]), before);
    romeo.assert_received_by(&mut online(&servers[0], "juliet"));
    romeo.assert_archived_on(&servers[0]);
}

fn identity(server: &ProcessServer) -> String {
    let status = status(server);
    status["identity"].as_str().expect("an identity").to_owned()
}

/// Returns the id of the node with this number, if `server` sees it as up.
fn id(server: &ProcessServer, number: u8) -> Option<u64> {
    up(server)
        .into_iter()
        .find(|(_, name)| *name == ProcessCluster::name(number))
        .map(|(id, _)| id)
}

/// Returns the number of copies that the node has installed, in all its runs.
fn copies(server: &ProcessServer) -> usize {
    server
        .log()
        .matches("installed a copy of the database")
        .count()
}

mod long {
    use super::*;

    #[test]
    fn killing_all_nodes_loses_no_acknowledged_message() {
        let nodes = ProcessCluster::embedded(112);
        let mut servers = three_nodes(&nodes, &[]);
        let members = up(&servers[0]);
        let romeo = save_messages(&servers[1]);
        servers.iter().for_each(|server| server.signal("-KILL"));
        for (number, server) in (0..).zip(&mut servers) {
            server.wait();
            nodes.run(server, number, &[]);
        }
        until_complete(&servers);
        romeo.assert_received_by(&mut online(&servers[2], "juliet"));
        for server in &servers {
            assert_eq!(up(server), members);
            romeo.assert_archived_on(server);
        }
    }

    #[test]
    fn replacement_of_a_removed_primary_joins_the_running_nodes() {
        let nodes = ProcessCluster::embedded(129);
        let mut servers = three_nodes(&nodes, &[]);
        let romeo = save_messages(&servers[1]);
        kill(&mut servers[0]);
        until(&servers[1], |server| {
            up(server).len() == 2 && status(server)["quorum"] == true
        });
        let name = ProcessCluster::name(0);
        servers[1].ctl(&["cluster", "remove", &name]).done();
        fs::remove_dir_all(servers[0].data()).expect("the directory exists");

        nodes.run(&mut servers[0], 0, &[]);
        until_complete(&servers);
        romeo.assert_archived_on(&servers[0]);
    }

    #[test]
    fn node_without_a_quorum_reports_the_others_as_down() {
        let nodes = ProcessCluster::embedded(130);
        let mut servers = three_nodes(&nodes, &DEFAULT_TIMEOUTS);
        servers[..2].iter_mut().for_each(kill);
        until(&servers[2], |server| status(server)["nodesUp"] == 1);
        let running = servers[2].ctl(&["mnesia", "running_db_nodes"]).done();
        assert_eq!(running.matches("meerkat@").count(), 1, "{running}");
        until(&servers[2], |server| {
            let report = server.ctl(&["doctor"]).out;
            report.contains("this node has no quorum")
        });
    }

    #[test]
    fn waiting_node_reports_the_reason_and_can_be_stopped() {
        let nodes = ProcessCluster::embedded(131);
        let mut server = nodes.start(1);
        until(&server, |server| server.socket().exists());
        let refusal = server.ctl(&["status"]).refused();
        assert!(refusal.contains("no member has responded"), "{refusal}");
        server.ctl(&["stop"]).done();
        assert_eq!(server.wait(), Some(0), "{}", server.log());
    }

    #[test]
    fn node_too_far_behind_fetches_a_copy() {
        let nodes = ProcessCluster::embedded(114);
        let short_log = [("MEERKAT__CLUSTER__LOG_KEEP_BYTES", "65536")];
        let mut servers = three_nodes(&nodes, &short_log);
        let mut romeo = save_messages(&servers[0]);
        stop(&mut servers[2]);
        until(&servers[0], |server| up(server).len() == 2);
        let before = copies(&servers[2]);

        // No command waits for a purge, so the log outgrows its limit several times. The last 256
        // entries are always kept.
        servers[0].account("nurse");
        let mut nurse = BlockingClient::login(servers[0].client_port(), "nurse", "kitchen");
        let text = "x".repeat(2_048);
        for _ in 0..4 {
            for _ in 0..150 {
                nurse.send(&format!(
                    "<message to='romeo@localhost' type='chat'><body>{text}</body></message>\
                     <iq type='get' id='p' to='localhost'><ping xmlns='urn:xmpp:ping'/></iq>"
                ));
                nurse.read_until("id='p'");
            }
            romeo.send(1);
            for server in &servers[..2] {
                let applied = status(server)["applied"].as_u64().expect("an index");
                server.ctl(&["cluster", "snapshot"]).done();
                until(server, |server| {
                    status(server)["snapshot"].as_u64() >= Some(applied)
                });
            }
        }

        nodes.run(&mut servers[2], 2, &short_log);
        until_complete(&servers);
        until(&servers[2], |server| copies(server) > before);
        romeo.assert_archived_on(&servers[2]);
        drop(online(&servers[2], "nurse"));
    }

    #[test]
    fn node_with_a_corrupt_or_missing_database_fetches_a_copy() {
        let nodes = ProcessCluster::embedded(115);
        let mut servers = three_nodes(&nodes, &[]);
        let mut romeo = save_messages(&servers[0]);
        for is_missing in [false, true] {
            stop(&mut servers[2]);
            let before = copies(&servers[2]);
            let file = database(&servers[2]);
            // A WAL could hide the damage. A clean shutdown may or may not leave one.
            for extension in ["db-wal", "db-shm"] {
                let _ = fs::remove_file(file.with_extension(extension));
            }
            if is_missing {
                fs::remove_file(&file).expect("the database exists");
            } else {
                let mut bytes = fs::read(&file).expect("the database exists");
                // Keep the 100-byte file header, so that the file still looks like a database.
                bytes[100..].fill(0xa5);
                fs::write(&file, bytes).expect("the database is writable");
            }
            romeo.send(5);

            nodes.run(&mut servers[2], 2, &[]);
            until_complete(&servers);
            until(&servers[2], |server| copies(server) > before);
            romeo.assert_archived_on(&servers[2]);
        }
    }

    #[test]
    fn younger_of_two_clusters_is_not_ready() {
        let nodes = ProcessCluster::embedded(116);
        let mut servers = three_nodes(&nodes, &[]);
        let older = identity(&servers[1]);
        let romeo = save_messages(&servers[1]);
        servers[1..].iter_mut().for_each(kill);
        kill_and_lose_the_disk(&mut servers[0]);

        // No member calls the primary, so it creates a second cluster.
        nodes.run(&mut servers[0], 0, &[]);
        servers[0].started();
        let younger = identity(&servers[0]);
        assert_ne!(younger, older);
        servers[0].account("tybalt");

        for (number, server) in (1..).zip(&mut servers[1..]) {
            nodes.run(server, number, &[]);
        }
        until(&servers[0], |server| {
            let response = get(server, "metrics", "/readyz");
            response.starts_with("HTTP/1.1 503") && response.contains("another cluster")
        });
        for server in &servers[1..] {
            server.started();
            until(server, |server| {
                get(server, "metrics", "/readyz").starts_with("HTTP/1.1 200")
            });
            assert_eq!(identity(server), older);
            romeo.assert_archived_on(server);
        }
        super::super::waiting::assert_reported(&servers[0], "belongs to another cluster");
        // The younger cluster keeps its data until the operator decides.
        assert_eq!(identity(&servers[0]), younger);
        let users = ["account", "listUsers", "--domain", "localhost"];
        assert!(servers[0].ctl(&users).done().contains("tybalt"));
        assert!(!servers[1].ctl(&users).done().contains("tybalt"));
    }

    #[test]
    fn restored_data_directory_joins_as_a_new_node() {
        let nodes = ProcessCluster::embedded(117);
        let mut servers = three_nodes(&nodes, &[]);
        let before = id(&servers[0], 2).expect("the node is up");
        let mut romeo = save_messages(&servers[0]);
        stop(&mut servers[2]);
        let backup = copy_data(&servers[2]);

        nodes.run(&mut servers[2], 2, &[]);
        until_complete(&servers);
        assert_eq!(id(&servers[2], 2), Some(before), "a restart keeps the id");
        romeo.send(50);
        romeo.assert_archived_on(&servers[2]);
        stop(&mut servers[2]);
        restore_data(&servers[2], &backup);

        nodes.run(&mut servers[2], 2, &[]);
        until(&servers[0], |server| {
            id(server, 2).is_some_and(|now| now > before)
        });
        until_complete(&servers);
        romeo.assert_archived_on(&servers[2]);
    }

    #[test]
    fn restored_node_that_starts_alone_restarts_before_it_votes() {
        let nodes = ProcessCluster::embedded(119);
        let mut servers = three_nodes(&nodes, &[]);
        let mut romeo = save_messages(&servers[0]);
        stop(&mut servers[2]);
        let backup = copy_data(&servers[2]);
        nodes.run(&mut servers[2], 2, &[]);
        until_complete(&servers);
        romeo.send(50);
        servers.iter_mut().rev().for_each(stop);
        restore_data(&servers[2], &backup);

        nodes.run(&mut servers[2], 2, &[]);
        until(&servers[2], |server| {
            server.ctl(&["cluster", "status"]).out.contains("quorum")
        });
        nodes.run(&mut servers[1], 1, &[]);
        servers[2].wait_for_log("so this node restarts");

        nodes.run(&mut servers[0], 0, &[]);
        until_complete(&servers);
        romeo.assert_archived_on(&servers[2]);
    }

    #[test]
    fn node_cannot_leave_if_the_others_would_have_no_quorum() {
        let nodes = ProcessCluster::embedded(120);
        let mut servers = three_nodes(&nodes, &[]);
        let mut romeo = save_messages(&servers[0]);
        kill(&mut servers[2]);
        until(&servers[1], |server| up(server).len() == 2);
        let output = servers[1].ctl(&["cluster", "leave"]).refused();
        assert!(output.contains("would have no quorum"), "{output}");
        romeo.send(1);
    }

    #[test]
    fn forced_bootstrap_keeps_the_data_of_the_surviving_node() {
        let nodes = ProcessCluster::embedded(118);
        let mut servers = three_nodes(&nodes, &[]);
        let first = identity(&servers[0]);
        let romeo = save_messages(&servers[0]);
        servers[1..].iter_mut().for_each(kill_and_lose_the_disk);
        until(&servers[0], |server| status(server)["quorum"] == false);
        let output = servers[0].ctl(&["cluster", "bootstrap"]).refused();
        assert!(output.contains("--force"), "{output}");
        servers[0].ctl(&["cluster", "bootstrap", "--force"]).done();
        servers[0].wait_for_log("re-created the cluster with this node as its only member");
        servers[0].started();
        let second = identity(&servers[0]);
        assert_ne!(second, first);
        romeo.assert_received_by(&mut online(&servers[0], "juliet"));
        for (number, server) in (1..).zip(&mut servers[1..]) {
            nodes.run(server, number, &[]);
        }
        until_complete(&servers);
        romeo.assert_archived_on(&servers[2]);

        // Repeat the recovery with a killed server, whose file may be behind its log.
        servers[0].account("nurse");
        kill(&mut servers[0]);
        servers[1..].iter_mut().for_each(kill_and_lose_the_disk);
        bootstrap_stopped(&nodes, &servers[0], 0, &["--force"]).done();
        for (number, server) in (0..).zip(&mut servers) {
            nodes.run(server, number, &[]);
        }
        until_complete(&servers);
        assert_ne!(identity(&servers[1]), second);
        drop(online(&servers[1], "nurse"));
        romeo.assert_archived_on(&servers[1]);
    }
}
