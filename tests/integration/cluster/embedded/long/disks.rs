//! Power loss, full disks and I/O errors. Each node has its own file system, so these tests are
//! skipped without permission to mount one.

use std::fs;
use std::io::{Read, Write};
use std::os::unix::fs::symlink;
use std::process::Command;
use std::time::Instant;

use meerkat_tests::client::BlockingClient;
use meerkat_tests::failing_sync::FailingSync;
use meerkat_tests::process::cluster::{ProcessCluster, leader, status, until};
use meerkat_tests::process::server::ProcessServer;

use crate::cluster::embedded::inspection::audit_archives;
use crate::cluster::embedded::loop_disk::LoopDisk;
use crate::cluster::embedded::{
    DEFAULT_TIMEOUTS, Sender, TIMEOUT, body, get, save_messages, three_nodes, until_complete,
};

/// The number of acknowledged messages after which the power fails.
const BEFORE_POWER_LOSS: u32 = 200;
/// The number of unacknowledged messages that the client keeps in flight until then.
const IN_FLIGHT: u32 = 16;

#[test]
fn power_loss_on_all_nodes_loses_no_acknowledged_message() {
    let Some(mut cluster) = DiskCluster::start(121, OnDisk::DataDirectory) else {
        return;
    };
    let romeo = save_messages(&cluster.servers[1]);
    let (mut sent, mut accepted) = (romeo.sent, romeo.accepted);
    let first = sent + 1;
    let mut stream = romeo.client.into_stream();
    let mut received = Vec::new();
    loop {
        let handled = last_acknowledged(&received).unwrap_or(first - 1);
        while sent < handled + IN_FLIGHT {
            sent += 1;
            let message = format!(
                "<message to='juliet@localhost' type='chat'>{}</message><r xmlns='urn:xmpp:sm:3'/>",
                body(sent)
            );
            stream.write_all(message.as_bytes()).expect("sent");
        }
        if handled >= BEFORE_POWER_LOSS {
            break;
        }
        let mut buffer = [0; 4096];
        let read = stream.read(&mut buffer).expect("an acknowledgement");
        assert_ne!(read, 0, "{}", cluster.servers[1].log());
        received.extend_from_slice(&buffer[..read]);
    }
    cluster.cut_power();
    // The acknowledgements that were under way count too. The stream may end with a reset.
    let _ = stream.read_to_end(&mut received);
    let text = String::from_utf8_lossy(&received);
    assert!(!text.contains("type='error'"), "{text}");
    accepted.extend(first..=last_acknowledged(&received).expect("an acknowledgement"));

    cluster.disks.iter().for_each(LoopDisk::reconnect);
    for node in 0..3 {
        cluster.run(node);
    }
    until_complete(&cluster.servers);
    cluster.servers[0].account("nurse");
    audit_archives(&cluster.servers, sent, &accepted);
}

#[test]
fn follower_with_a_full_disk_restarts_once_it_has_space() {
    restarts_once_it_has_space(Role::Follower);
}

#[test]
fn leader_with_a_full_disk_restarts_once_it_has_space() {
    restarts_once_it_has_space(Role::Leader);
}

#[test]
fn follower_with_io_errors_exits_and_recovers() {
    exits_and_recovers(Role::Follower);
}

#[test]
fn leader_with_io_errors_exits_and_recovers() {
    exits_and_recovers(Role::Leader);
}

#[test]
fn follower_with_a_full_database_disk_recovers_without_a_restart() {
    recovers_without_a_restart(Role::Follower);
}

#[test]
fn leader_with_a_full_database_disk_steps_down_and_recovers_without_a_restart() {
    recovers_without_a_restart(Role::Leader);
}

#[test]
fn log_that_fails_while_the_node_rejoins_causes_a_restart() {
    let nodes = ProcessCluster::embedded(142);
    let mut servers = three_nodes(&nodes, &[]);
    let romeo = save_messages(&servers[0]);
    for server in &mut servers {
        server.signal("-KILL");
        server.wait();
    }

    // The first node has no quorum, so it is still rejoining when it next writes to its log.
    let disk = FailingSync::new();
    nodes.run_with_failing_log(&mut servers[0], 0, &disk);
    until(&servers[0], |server| starts(server) == 2);
    disk.fail();
    nodes.run(&mut servers[1], 1, &[]);
    nodes.run(&mut servers[2], 2, &[]);
    until(&servers[0], |server| starts(server) == 3);
    assert!(disk.has_failed());
    until_complete(&servers);
    romeo.assert_archived_on(&servers[0]);
}

/// Counts the start-up banners in the server's output.
fn starts(server: &ProcessServer) -> usize {
    server.log().matches("/healthz, /readyz").count()
}

#[test]
fn log_that_fails_again_after_a_restart_ends_the_process() {
    let nodes = ProcessCluster::embedded(141);
    let disk = FailingSync::new();
    let mut server = ProcessServer::absent();
    nodes.run_with_failing_log(&mut server, 0, &disk);
    for start in 1..=2 {
        until(&server, |server| starts(server) == start);
        disk.fail();
        // The write makes the node sync its log. Its result is unknown.
        let name = format!("user{start}");
        let register = [
            "account",
            "registerUser",
            "--domain",
            "localhost",
            "--username",
            &name,
        ];
        server.ctl_with_input(&register, "secret\n");
    }
    until(&server, has_exited);
    assert_eq!(server.wait(), Some(1), "{}", server.log());
}

/// The disk of the whole data directory fills up, so the Raft log fails.
fn restarts_once_it_has_space(role: Role) {
    let Some(cluster) = DiskCluster::start(125, OnDisk::DataDirectory) else {
        return;
    };
    let faulty = cluster.node_with(role);
    let mut load = Load::start(&cluster.servers[(faulty + 1) % 3]);
    cluster.disks[faulty].fill();
    load.send_until_logged(&cluster.servers[faulty], "has stopped taking part");
    cluster.servers[faulty].wait_for_log("this node restarts once it has free space");
    let refusal = cluster.servers[faulty]
        .ctl(&["cluster", "status"])
        .refused();
    assert!(refusal.contains("waiting for free space"), "{refusal}");
    let report = cluster.servers[faulty].ctl(&["doctor"]).out;
    assert!(report.contains("waiting for free space"), "{report}");
    assert!(report.contains("FAILED   disk "), "{report}");
    assert!(!report.contains("another program"), "{report}");
    load.romeo.send(20);
    cluster.servers[(faulty + 2) % 3].account("tybalt");

    cluster.disks[faulty].free();
    cluster.assert_recovers(faulty, load.romeo);
}

/// The disk of the whole data directory returns errors.
fn exits_and_recovers(role: Role) {
    let Some(mut cluster) = DiskCluster::start(126, OnDisk::DataDirectory) else {
        return;
    };
    let faulty = cluster.node_with(role);
    let mut load = Load::start(&cluster.servers[(faulty + 1) % 3]);
    cluster.disks[faulty].disconnect();
    load.send_until_logged(&cluster.servers[faulty], "has stopped taking part");
    until(&cluster.servers[faulty], has_exited);
    let code = cluster.servers[faulty].wait();
    let log = cluster.servers[faulty].log();
    assert_eq!(code, Some(1), "{log}");
    load.romeo.send(20);
    cluster.servers[(faulty + 2) % 3].account("tybalt");

    cluster.disks[faulty].reconnect();
    cluster.run(faulty);
    cluster.assert_recovers(faulty, load.romeo);
    assert!(
        log.contains("check that disk, and start the node again"),
        "the node did not log what to do:\n{log}"
    );
}

/// The disk of the database is full, but that of the Raft log is not.
fn recovers_without_a_restart(role: Role) {
    let Some(cluster) = DiskCluster::start(127, OnDisk::Database) else {
        return;
    };
    let faulty = cluster.node_with(role);
    let healthy = &cluster.servers[(faulty + 1) % 3];
    let mut load = Load::start(healthy);
    cluster.disks[faulty].fill();
    load.send_until_logged(
        &cluster.servers[faulty],
        "failed to apply the cluster's writes",
    );
    until(&cluster.servers[faulty], |server| {
        let response = get(server, "metrics", "/readyz");
        response.starts_with("HTTP/1.1 503") && response.contains("free space on its disk")
    });
    load.romeo.send(20);
    let name = ProcessCluster::name(faulty as u8);
    until(healthy, |server| {
        let status = status(server);
        status["leader"].as_str().is_some_and(|now| now != name)
    });
    load.romeo.send(1);
    cluster.servers[(faulty + 2) % 3].account("tybalt");

    cluster.disks[faulty].free();
    until(&cluster.servers[faulty], |server| {
        get(server, "metrics", "/readyz").starts_with("HTTP/1.1 200")
    });
    cluster.assert_recovers(faulty, load.romeo);
}

#[derive(Clone, Copy)]
enum Role {
    Leader,
    Follower,
}

/// The part of a node's data that is on its `LoopDisk`.
#[derive(Clone, Copy, PartialEq)]
enum OnDisk {
    DataDirectory,
    Database,
}

/// Three nodes with a disk each. The order of the fields stops the nodes before their disks are
/// unmounted.
struct DiskCluster {
    servers: [ProcessServer; 3],
    disks: [LoopDisk; 3],
    on_disk: OnDisk,
    nodes: ProcessCluster,
}

impl DiskCluster {
    /// Waits until all nodes are voters. Returns `None` if the test must be skipped.
    fn start(net: u8, on_disk: OnDisk) -> Option<DiskCluster> {
        let nodes = ProcessCluster::embedded(net);
        let [Some(first), Some(second), Some(third)] = [(); 3].map(|()| LoopDisk::new()) else {
            meerkat_tests::skip("no permission to mount a disk");
            return None;
        };
        let mut cluster = DiskCluster {
            servers: [(); 3].map(|()| ProcessServer::absent()),
            disks: [first, second, third],
            on_disk,
            nodes,
        };
        for node in 0..3 {
            if on_disk == OnDisk::DataDirectory {
                let data = cluster.servers[node].data();
                symlink(cluster.disks[node].directory(), data).expect("a link");
            }
            cluster.run(node);
        }
        until_complete(&cluster.servers);
        Some(cluster)
    }

    fn run(&mut self, node: usize) {
        let file = self.disks[node].directory().join("meerkat.db");
        let mut more = DEFAULT_TIMEOUTS.to_vec();
        if self.on_disk == OnDisk::Database {
            let file = file.to_str().expect("UTF-8");
            more.push(("MEERKAT__STORAGE__SQLITE__PATH", file));
        }
        self.nodes.run(&mut self.servers[node], node as u8, &more);
    }

    fn node_with(&self, role: Role) -> usize {
        match role {
            Role::Leader => leader(&self.servers),
            Role::Follower => (leader(&self.servers) + 1) % 3,
        }
    }

    /// Kills all nodes at once, and discards the data that they have not synced.
    fn cut_power(&mut self) {
        let pids = self.servers.iter().map(|server| server.pid().to_string());
        let killed = Command::new("kill").arg("-KILL").args(pids).status();
        assert!(killed.expect("kill runs").success());
        for server in &mut self.servers {
            server.wait();
        }
        self.disks.iter().for_each(LoopDisk::disconnect);
    }

    /// Asserts that the repaired node has Tybalt's account and all messages, and can write.
    fn assert_recovers(&self, repaired: usize, mut romeo: Sender) {
        until_complete(&self.servers);
        romeo.send(10);
        let server = &self.servers[repaired];
        drop(BlockingClient::login(
            server.client_port(),
            "tybalt",
            "street",
        ));
        server.account("mercutio");
        audit_archives(&self.servers, romeo.sent, &romeo.accepted);
    }
}

/// Two sessions on a healthy node. Romeo's messages are counted. The nurse's are large, so that
/// the files soon outgrow the space that they already have.
struct Load {
    romeo: Sender,
    nurse: BlockingClient,
}

impl Load {
    fn start(server: &ProcessServer) -> Load {
        let romeo = save_messages(server);
        server.account("nurse");
        let nurse = BlockingClient::login(server.client_port(), "nurse", "kitchen");
        Load { romeo, nurse }
    }

    #[track_caller]
    fn send_until_logged(&mut self, server: &ProcessServer, text: &str) {
        let padding = "x".repeat(65_536);
        let started = Instant::now();
        while !server.log().contains(text) {
            assert!(
                started.elapsed() < TIMEOUT,
                "{text} is not in {}",
                server.log()
            );
            self.romeo.send(1);
            self.nurse.send(&format!(
                "<message to='romeo@localhost' type='chat'><body>{padding}</body></message>\
                 <iq type='get' id='p' to='localhost'><ping xmlns='urn:xmpp:ping'/></iq>"
            ));
            self.nurse.read_until("id='p'");
        }
    }
}

/// Returns the count in the last complete Stream Management acknowledgement (XEP-0198).
fn last_acknowledged(received: &[u8]) -> Option<u32> {
    let text = String::from_utf8_lossy(received);
    let counts = text.split(" h='").skip(1);
    counts
        .filter_map(|rest| rest.split_once('\'')?.0.parse::<u32>().ok())
        .max()
}

/// Returns whether the process is a zombie. Unlike `ProcessServer::wait`, this does not block.
fn has_exited(server: &ProcessServer) -> bool {
    let status = fs::read_to_string(format!("/proc/{}/status", server.pid()));
    status.expect("the process exists").contains("(zombie)")
}
