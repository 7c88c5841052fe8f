//! Cluster administration from any node: managing the sessions of all nodes, draining and
//! bootstrapping.

use std::process::Command;

use cluster::wire::READS;
use meerkat_tests::client::BlockingClient;
use meerkat_tests::process::cluster::{
    ProcessCluster, kill_and_lose_the_disk, leader, status, until, up,
};
use meerkat_tests::process::server::{CommandOutput, ProcessServer, binaries, run};
use serde_json::{Value, json};

fn state(server: &ProcessServer, of: u8) -> Value {
    let list = server.json(&["cluster", "list"]);
    let nodes = list["cluster"]["list"].as_array().expect("a list");
    nodes
        .iter()
        .find(|node| node["node"] == ProcessCluster::name(of))
        .map_or(Value::Null, |node| node["state"].clone())
}

/// Opens a resumable session. Returns the client and the resumption ID.
fn resumable(server: &ProcessServer, name: &str, resource: &str) -> (BlockingClient, String) {
    let mut client = BlockingClient::login(server.client_port(), name, resource);
    client.send("<enable xmlns='urn:xmpp:sm:3' resume='true'/>");
    let enabled = client.read_until("/>");
    let enabled = if enabled.contains("<enabled") {
        enabled
    } else {
        client.read_until("/>")
    };
    let id = enabled
        .split("id='")
        .nth(1)
        .and_then(|rest| rest.split('\'').next())
        .expect("an id");
    (client, id.to_owned())
}

fn assert_each_node_has_the_programs_version(server: &ProcessServer) {
    let printed = server.ctl(&["--version"]).done();
    let build = printed.trim_start_matches("meerkatctl ").trim_end();
    let text = server.ctl(&["cluster", "list"]).done();
    assert_eq!(
        text.matches(&format!(", version {build}, ")).count(),
        3,
        "{text}"
    );
    let commit = build.split(['(', ')']).nth(1);
    let list = server.json(&["cluster", "list"]);
    for node in list["cluster"]["list"].as_array().expect("a list") {
        assert_eq!(node["version"], env!("CARGO_PKG_VERSION"));
        assert_eq!(node["commit"].as_str(), commit);
    }
}

fn the_cluster_has_the_newest_version(servers: &[ProcessServer]) {
    let output = status(&servers[1]);
    assert_eq!(
        (&output["clusterVersion"], &output["upgradeWaitsFor"]),
        (&json!(READS), &json!([]))
    );
    let mut members: Vec<Value> = output["members"].as_array().expect("a list").clone();
    members.sort_by_key(|member| member["node"].to_string());
    let expected =
        [0, 1, 2].map(|number| json!({ "node": ProcessCluster::name(number), "reads": READS }));
    assert_eq!(members, expected);
    let output = servers[2].ctl(&["cluster", "upgrade"]).done();
    assert_eq!(
        output,
        format!("The cluster version is {READS}, and no member reads a later one\n")
    );
    let output = servers[0].ctl(&["cluster", "status"]).done();
    assert!(
        output.contains(&format!("{READS}, supported by all members\n")),
        "{output}"
    );
}

/// Drains the third node while it has a resumable session, and resumes that session on another
/// node.
fn drains_and_stops(
    nodes: &ProcessCluster,
    servers: &mut [ProcessServer],
    orchard: BlockingClient,
    id: &str,
) {
    let port = servers[2].client_port();
    std::thread::scope(|scope| {
        let draining = scope.spawn(|| servers[2].json(&["cluster", "drain"]));
        assert!(orchard.rest().contains("<system-shutdown"));
        until(&servers[0], |server| state(server, 2) != "up");
        let mut resumed = BlockingClient::authenticated(servers[0].client_port(), "romeo");
        resumed.send(&format!(
            "<resume xmlns='urn:xmpp:sm:3' previd='{id}' h='0'/>"
        ));
        resumed.read_until("<resumed");
        let drained = draining.join().expect("the drain finishes");
        let drained = &drained["cluster"]["drain"];
        assert_eq!(
            (&drained["sessions"], &drained["fetched"], &drained["left"]),
            (&json!(1), &json!(1), &json!(0))
        );
    });
    assert!(
        std::net::TcpStream::connect(port).is_err(),
        "a drained node accepts no connections"
    );
    let output = servers[2].ctl(&["started", "--timeout", "1"]);
    assert!(
        output.code == 1 && output.error.contains("this node is drained"),
        "{}",
        output.error
    );
    for server in servers.iter() {
        until(server, |server| state(server, 2) == "drained");
    }
    assert_ne!(status(&servers[2])["leader"], ProcessCluster::name(2));
    let output = servers[2].ctl(&["cluster", "drain", "--stop"]).done();
    assert!(output.ends_with("The server has stopped\n"), "{output}");
    assert_eq!(servers[2].wait(), Some(0), "{}", servers[2].log());
    servers[leader(&servers[..2])].wait_for_log("node has stopped, declared down");
    nodes.run(&mut servers[2], 2, &[]);
    servers[2].started();
    until(&servers[0], |server| state(server, 2) == "up");
}

/// Runs `cluster bootstrap` for a stopped node, with that node's environment.
pub fn bootstrap_stopped(
    nodes: &ProcessCluster,
    server: &ProcessServer,
    number: u8,
    more: &[&str],
) -> CommandOutput {
    let mut command = Command::new(&binaries().tool);
    command
        .args(["cluster", "bootstrap", "--data"])
        .arg(server.data())
        .args(more);
    command
        .env_remove("MEERKAT_CTL")
        .envs(nodes.variables(number));
    run(command, "")
}

mod long {
    use super::*;

    #[test]
    fn bootstrap_recreates_the_cluster_after_most_disks_are_lost() {
        let nodes = ProcessCluster::new(32);
        let mut servers = nodes.joined(3);
        for name in ["juliet", "romeo"] {
            servers[0].account(name);
        }
        let mut romeo = BlockingClient::login(servers[0].client_port(), "romeo", "orchard");
        romeo.send("<message to='juliet@localhost' type='chat'><body>wait for me</body></message><iq type='get' id='p' to='localhost'><ping xmlns='urn:xmpp:ping'/></iq>");
        romeo.read_until("id='p'");
        until(&servers[0], |server| status(server)["voters"] == 3);
        let output = servers[0]
            .ctl(&["cluster", "bootstrap", "--force"])
            .refused();
        assert!(
            output.starts_with("the cluster has quorum and "),
            "{output}"
        );
        drop(romeo);

        let (left, lost) = servers.split_at_mut(1);
        let left = &mut left[0];
        let before = status(left)["identity"].clone();
        lost.iter_mut().for_each(kill_and_lose_the_disk);
        until(left, |server| status(server)["quorum"] == false);
        let output = left.ctl(&["cluster", "bootstrap"]).refused();
        assert!(
            output.contains("--force")
                && output.contains(&ProcessCluster::name(1))
                && output.contains(&ProcessCluster::name(2)),
            "{output}"
        );
        let output = left.ctl(&["cluster", "bootstrap", "--force"]).done();
        assert!(
            output.contains("is restarting to re-create the cluster as its only member"),
            "{output}"
        );
        until(left, |server| {
            server
                .log()
                .contains("re-created the cluster with this node as its only member")
        });
        left.started();
        until(left, |server| up(server).len() == 1);
        assert_eq!(status(left)["nodes"], 1);
        assert_ne!(status(left)["identity"], before);
        let mut juliet = BlockingClient::login(left.client_port(), "juliet", "balcony");
        juliet.appear();
        juliet.read_until("wait for me");
        for (number, server) in (1..).zip(lost.iter_mut()) {
            nodes.run(server, number, &[]);
            server.started();
        }
        for server in lost.iter() {
            until(server, |server| up(server).len() == 3);
        }

        // Repeat the recovery with a stopped server.
        lost.iter_mut().for_each(kill_and_lose_the_disk);
        left.signal("-KILL");
        left.wait();
        let output = bootstrap_stopped(&nodes, left, 0, &[]).refused();
        assert!(output.contains("--force"), "{output}");
        let output = bootstrap_stopped(&nodes, left, 0, &["--force"]).done();
        assert!(
            output.contains("has re-created the cluster as its only member"),
            "{output}"
        );
        nodes.run(left, 0, &[]);
        left.started();
        assert_eq!(up(left).len(), 1);
        nodes.run(&mut lost[1], 2, &[]);
        lost[1].started();
        until(&lost[1], |server| up(server).len() == 2);
        let mut juliet = BlockingClient::login(lost[1].client_port(), "juliet", "balcony");
        juliet.appear();
    }

    #[test]
    fn sessions_of_all_nodes_are_listed_kicked_and_drained() {
        let nodes = ProcessCluster::new(31);
        let mut servers = [nodes.start(0), nodes.start(1), ProcessServer::absent()];
        // A stop during the push module's scan after the start would count as a crash.
        let without_push = [("MEERKAT__MODULES__PUSH__ENABLED", "false")];
        nodes.run(&mut servers[2], 2, &without_push);
        servers.iter().for_each(ProcessServer::started);
        for server in &servers {
            until(server, |server| up(server).len() == 3);
        }
        servers[0].account("juliet");
        servers[0].account("romeo");
        let mut balcony = BlockingClient::login(servers[0].client_port(), "juliet", "balcony");
        balcony.appear();
        let chamber = BlockingClient::login(servers[1].client_port(), "juliet", "chamber");
        let (orchard, id) = resumable(&servers[2], "romeo", "orchard");
        for server in &servers {
            until(server, |server| {
                server.ctl(&["session", "countSessions"]).out == "3\n"
            });
        }
        servers
            .iter()
            .for_each(assert_each_node_has_the_programs_version);
        the_cluster_has_the_newest_version(&servers);
        let listed = servers[1].json(&["session", "listSessions"]);
        let listed = listed["session"]["listSessions"]
            .as_array()
            .expect("a list");
        let visible: Vec<(&Value, &Value, &Value, &Value, &Value)> = listed
            .iter()
            .map(|s| (&s["user"], &s["node"], &s["own"], &s["ip"], &s["priority"]))
            .collect();
        let name_of = |number| json!(ProcessCluster::name(number));
        let null = Value::Null;
        let loopback = json!("127.0.0.1");
        assert_eq!(
            visible,
            [
                (
                    &json!("juliet@localhost/balcony"),
                    &name_of(0),
                    &json!(false),
                    &loopback,
                    &json!(0)
                ),
                (
                    &json!("juliet@localhost/chamber"),
                    &name_of(1),
                    &json!(true),
                    &loopback,
                    &null
                ),
                (
                    &json!("romeo@localhost/orchard"),
                    &name_of(2),
                    &json!(false),
                    &loopback,
                    &null
                ),
            ]
        );
        let lines = servers[1].ctl(&["session", "listSessions"]).done();
        assert!(
            lines
                .lines()
                .next()
                .is_some_and(|line| line.ends_with(&format!(", on {}", ProcessCluster::name(0)))),
            "{lines}"
        );

        // Kick a session on another node. The command returns once the session is closed.
        let kick = [
            "session",
            "kickUserSession",
            "--user",
            "juliet@localhost/balcony",
            "--reason",
            "late",
        ];
        assert_eq!(
            servers[1].ctl(&kick).done(),
            "The session juliet@localhost/balcony was closed\n"
        );
        assert!(balcony.rest().contains(">late</text>"));
        for server in &servers {
            until(server, |server| {
                server.ctl(&["session", "countSessions"]).out == "2\n"
            });
        }
        let kick = ["session", "kickUser", "--user", "juliet@localhost"];
        assert_eq!(
            servers[2].ctl(&kick).done(),
            "The session juliet@localhost/chamber was closed\n"
        );
        chamber.rest();

        drains_and_stops(&nodes, &mut servers, orchard, &id);
    }
}
