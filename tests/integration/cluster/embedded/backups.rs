//! The procedures that move a whole database: backup and restore (docs/operate/backup.md), the copy
//! to PostgreSQL (docs/configure/postgres.md), and joining with `--discard`
//! (docs/operate/cluster.md).

use std::fs;
use std::path::Path;

use meerkat_tests::process::cluster::{ProcessCluster, leader, stop, until, up, voters};
use meerkat_tests::process::http::{http_request, slot};
use meerkat_tests::process::server::{CommandOutput, ProcessServer, tool};
use meerkat_tests::services::postgres::PostgresServer;

use super::{get, online, save_messages, three_nodes, until_complete};

const UPLOAD: &str = "Two households";

/// Moves each `NAME.discarded-TIME` to a new directory, under its original name. The suffix of a
/// WAL follows the time.
fn move_discarded_files(from: &Path, to: &Path) {
    fs::create_dir(to).expect("a new directory");
    for entry in fs::read_dir(from).expect("the directory exists") {
        let entry = entry.expect("an entry");
        let name = entry.file_name().into_string().expect("UTF-8");
        if let Some((original, rest)) = name.split_once(".discarded-") {
            let suffix = rest.trim_start_matches(|c: char| c.is_ascii_digit());
            fs::rename(entry.path(), to.join(format!("{original}{suffix}"))).expect("renamed");
        }
    }
}

/// Runs `meerkatctl db` on the server's data directory.
fn db(server: &ProcessServer, arguments: &[&str]) -> CommandOutput {
    let data = server.data();
    tool(&[&["db"], arguments, &["--data", text(&data)]].concat(), "")
}

/// Returns the user names of all accounts, sorted.
fn accounts(server: &ProcessServer) -> Vec<String> {
    let reply = server.json(&["account", "listUsers", "--domain", "localhost"]);
    let jids = reply["account"]["listUsers"].as_array().expect("a list");
    let mut names: Vec<String> = jids
        .iter()
        .map(|jid| jid.as_str().expect("a JID").replace("@localhost", ""))
        .collect();
    names.sort();
    names
}

/// Uploads a file as Juliet, and returns the path of its URL.
pub(super) fn upload(server: &ProcessServer) -> String {
    let (put, path) = slot(server, "prologue.txt", UPLOAD.len() as u64);
    assert_eq!(http_request(server, "PUT", &put, UPLOAD), "201");
    path
}

#[track_caller]
pub(super) fn assert_serves_upload(server: &ProcessServer, path: &str) {
    let response = get(server, "http", path);
    assert!(
        response.starts_with("HTTP/1.1 200") && response.contains(UPLOAD),
        "{response}\n{}",
        server.log()
    );
}

fn text(path: &Path) -> &str {
    path.to_str().expect("UTF-8")
}

mod long {
    use super::*;

    #[test]
    fn backup_of_a_follower_restores_a_cluster_and_a_standalone_server() {
        let nodes = ProcessCluster::embedded(131);
        let mut servers = three_nodes(&nodes, &[]);
        let follower = if leader(&servers) == 2 { 1 } else { 2 };
        let romeo = save_messages(&servers[0]);
        let path = upload(&servers[follower]);
        // A read waits until the follower has applied all earlier writes.
        assert_eq!(accounts(&servers[follower]), ["juliet", "romeo"]);
        let backup = servers[follower].folder().join("backup");
        db(&servers[follower], &["backup", text(&backup)]).done();
        servers[0].account("tybalt");

        servers.iter_mut().for_each(stop);
        for server in &servers[1..] {
            fs::remove_dir_all(server.data()).expect("the directory exists");
        }
        db(&servers[0], &["restore", "--replace", text(&backup)]).done();
        for (number, server) in (0..).zip(&mut servers) {
            nodes.run(server, number, &[]);
        }
        until_complete(&servers);
        let mut juliet = online(&servers[2], "juliet");
        romeo.assert_received_by(&mut juliet);
        for server in &servers {
            assert_eq!(accounts(server), ["juliet", "romeo"]);
            romeo.assert_archived_on(server);
            assert_serves_upload(server, &path);
        }
        // The new cluster accepts writes.
        servers[0].account("nurse");
        let mut nurse = online(&servers[1], "nurse");
        nurse.send("<message to='juliet@localhost' type='chat'><body>Madam!</body></message>");
        juliet.read_until("<body>Madam!</body>");

        let mut standalone = ProcessServer::absent();
        db(&standalone, &["restore", text(&backup)]).done();
        standalone.run(&[]);
        standalone.started();
        assert_eq!(accounts(&standalone), ["juliet", "romeo"]);
        romeo.assert_received_by(&mut online(&standalone, "juliet"));
        romeo.assert_archived_on(&standalone);
        assert_serves_upload(&standalone, &path);
    }

    #[test]
    fn last_node_is_copied_to_postgres_only_after_a_clean_stop() {
        let mut nodes = ProcessCluster::embedded(132);
        let mut servers = nodes.joined(2);
        let romeo = save_messages(&servers[1]);
        let path = upload(&servers[0]);
        servers[1].ctl(&["cluster", "leave"]).done();
        until(&servers[0], |server| {
            up(server).len() == 1 && voters(server) == 1
        });
        stop(&mut servers[1]);
        servers[0].account("nurse");

        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_all()
            .build()
            .expect("a runtime");
        let url = runtime.block_on(PostgresServer::shared().database());
        let config = servers[0].file("copy.toml", &format!("[storage.postgres]\nurl = '{url}'\n"));
        let config = text(&config);
        let copy = [
            "copy", "--from", "sqlite", "--to", "postgres", "--config", config,
        ];

        servers[0].signal("-KILL");
        servers[0].wait();
        let refusal = db(&servers[0], &copy).refused();
        assert!(
            refusal.contains("may lack writes of its cluster")
                && refusal.contains("start it, wait until it is ready, and stop it again"),
            "{refusal}"
        );

        nodes.run(&mut servers[0], 0, &[]);
        servers[0].started();
        stop(&mut servers[0]);
        // The command reports its progress on standard error.
        let copied = db(&servers[0], &copy);
        assert_eq!(copied.code, 0, "{}", copied.error);

        nodes.url = url;
        let uploads = servers[0].data().join("uploads");
        let shared_uploads = [("MEERKAT__STORAGE__DISK__PATH", text(&uploads))];
        for (number, server) in (0..).zip(&mut servers) {
            db(server, &["forgetCluster"]).done();
            nodes.run(server, number, &shared_uploads);
        }
        for server in &servers {
            server.started();
            until(server, |server| up(server).len() == 2);
        }
        romeo.assert_received_by(&mut online(&servers[1], "juliet"));
        for server in &servers {
            assert_eq!(accounts(server), ["juliet", "nurse", "romeo"]);
            romeo.assert_archived_on(server);
            assert_serves_upload(server, &path);
        }
    }

    #[test]
    fn server_with_accounts_joins_only_with_discard_and_keeps_its_data_aside() {
        let nodes = ProcessCluster::embedded(133);
        let primary = nodes.start(0);
        // This server has the cluster's cookie and port, but no setting that makes it a node.
        let standalone = [
            ("CLUSTER_WITH", ""),
            ("MEERKAT_CLUSTER_BY_HOSTNAME", "false"),
        ];
        let mut other = ProcessServer::absent();
        nodes.run(&mut other, 1, &standalone);
        primary.started();
        primary.account("nurse");
        other.started();
        let romeo = save_messages(&other);
        let path = upload(&other);

        let target = nodes.primary_by_address();
        let refusal = other.ctl(&["cluster", "join", &target]).refused();
        assert!(refusal.contains("again with --discard"), "{refusal}");
        assert_eq!(accounts(&other), ["juliet", "romeo"]);
        assert_eq!(up(&primary).len(), 1);

        let (key_file, own_key) = (other.data().join("fast.key"), "ab".repeat(32));
        std::fs::write(&key_file, &own_key).unwrap();
        other.ctl(&["cluster", "join", &target, "--discard"]).done();
        // Only the restarted process logs this.
        other.wait_for_log("kept this node's previous database");
        other.started();
        for server in [&primary, &other] {
            until(server, |server| up(server).len() == 2);
            assert_eq!(accounts(server), ["nurse"]);
        }
        // The cluster must not adopt the token key of the discarded database.
        assert_ne!(std::fs::read_to_string(&key_file).ok(), Some(own_key));
        let response = get(&other, "http", &path);
        assert!(response.starts_with("HTTP/1.1 404"), "{response}");

        let mut recovered = ProcessServer::absent();
        move_discarded_files(&other.data(), &recovered.data());
        recovered.run(&[]);
        recovered.started();
        assert_eq!(accounts(&recovered), ["juliet", "romeo"]);
        romeo.assert_received_by(&mut online(&recovered, "juliet"));
        romeo.assert_archived_on(&recovered);
        assert_serves_upload(&recovered, &path);
    }
}
