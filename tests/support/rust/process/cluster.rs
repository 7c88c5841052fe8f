//! Cluster nodes on separate loopback addresses, configured only through environment variables,
//! like containers.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use serde_json::Value;

use crate::block_until;
use crate::failing_sync::FailingSync;
use crate::ports::free_port;
use crate::process::server::ProcessServer;
use crate::services::postgres::PostgresServer;

pub const COOKIE: &str = "what all of them know";

/// Replaces the harness's long timeouts, with which an election outlasts a write's timeout.
pub const DEFAULT_TIMEOUTS: [(&str, &str); 4] = [
    ("MEERKAT__CLUSTER__HEARTBEAT_MS", "100"),
    ("MEERKAT__CLUSTER__ELECTION_MIN_MS", "300"),
    ("MEERKAT__CLUSTER__ELECTION_MAX_MS", "600"),
    ("MEERKAT__CLUSTER__NODE_TIMEOUT_MS", "3500"),
];

/// Timeout for a condition that the cluster reaches on its own.
const TIMEOUT: Duration = Duration::from_secs(30);

pub struct ProcessCluster {
    /// The third octet of the nodes' addresses, chosen by each test.
    net: u8,
    /// The cluster port of all nodes.
    port: u16,
    /// The URL of the PostgreSQL database. Empty if the nodes replicate SQLite.
    pub url: String,
    /// Allows one cluster at a time, because elections are unreliable when nodes compete for the
    /// CPU.
    _permit: MutexGuard<'static, ()>,
}

static PERMITS: Mutex<()> = Mutex::new(());

impl ProcessCluster {
    /// Returns a cluster on a new PostgreSQL database.
    pub fn new(net: u8) -> ProcessCluster {
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_all()
            .build()
            .expect("a runtime");
        let mut nodes = ProcessCluster::embedded(net);
        nodes.url = runtime.block_on(PostgresServer::shared().database());
        nodes
    }

    /// Returns a cluster without a database server.
    pub fn embedded(net: u8) -> ProcessCluster {
        let _permit = PERMITS.lock().unwrap_or_else(PoisonError::into_inner);
        ProcessCluster {
            net,
            port: free_port(),
            _permit,
            url: String::new(),
        }
    }

    /// Gives the nodes other addresses, from their next start on.
    pub fn move_to(&mut self, net: u8) {
        self.net = net;
    }

    pub fn name(number: u8) -> String {
        format!("meerkat@meerkat-{number}.meerkat.default.svc.cluster.local")
    }

    /// Returns the cluster address of a node.
    pub fn address(&self, number: u8) -> String {
        format!("127.9.{}.{}:{}", self.net, number + 1, self.port)
    }

    /// Names the primary by its address, because its host name is not in DNS.
    pub fn primary_by_address(&self) -> String {
        format!("meerkat@127.9.{}.1", self.net)
    }

    /// Returns the environment of a StatefulSet pod, plus an explicit address, because the names
    /// are not in DNS.
    pub fn variables(&self, number: u8) -> Vec<(&'static str, String)> {
        let address = self.address(number);
        let name = ProcessCluster::name(number);
        let mut variables = vec![
            ("MEERKAT__CLUSTER__LISTEN", address.clone()),
            ("MEERKAT__CLUSTER__ADVERTISE", address),
            // A reserved port stays closed once the node has stopped listening.
            ("MEERKAT__LISTEN__C2S__0__PORT", free_port().to_string()),
            // Long timeouts, for busy machines.
            ("MEERKAT__CLUSTER__HEARTBEAT_MS", "200".to_owned()),
            ("MEERKAT__CLUSTER__ELECTION_MIN_MS", "1000".to_owned()),
            ("MEERKAT__CLUSTER__ELECTION_MAX_MS", "2000".to_owned()),
            ("MEERKAT__CLUSTER__NODE_TIMEOUT_MS", "6000".to_owned()),
            ("MEERKAT_CLUSTER_BY_HOSTNAME", "true".to_owned()),
            ("MASTER_ORDINAL", "0".to_owned()),
            ("NODE_TYPE", "name".to_owned()),
            ("NODE_HOST", name.trim_start_matches("meerkat@").to_owned()),
            ("CLUSTER_COOKIE", COOKIE.to_owned()),
        ];
        if !self.url.is_empty() {
            variables.push(("MEERKAT__STORAGE__MAIN", "postgres".to_owned()));
            variables.push(("MEERKAT__STORAGE__POSTGRES__URL", self.url.clone()));
        } else if number > 0 {
            // No shared database supplies the primary's address.
            variables.push(("CLUSTER_WITH", self.primary_by_address()));
        }
        variables
    }

    /// Starts a node in the directory of `server`, without waiting for it to be ready.
    pub fn run(&self, server: &mut ProcessServer, number: u8, more: &[(&'static str, &str)]) {
        let mut variables = self.variables(number);
        for (name, value) in more {
            variables.retain(|(other, _)| other != name);
            variables.push((name, (*value).to_owned()));
        }
        let variables: Vec<(&str, &str)> = variables
            .iter()
            .map(|(name, value)| (*name, value.as_str()))
            .collect();
        server.run(&variables);
    }

    /// Starts a node in which `disk` can make a sync of the Raft log fail.
    pub fn run_with_failing_log(&self, server: &mut ProcessServer, number: u8, disk: &FailingSync) {
        let environment = disk.environment("/raft.*");
        let environment = environment
            .each_ref()
            .map(|(name, value)| (*name, value.as_str()));
        self.run(server, number, &environment);
    }

    pub fn start(&self, number: u8) -> ProcessServer {
        let mut server = ProcessServer::absent();
        self.run(&mut server, number, &[]);
        server
    }

    /// Starts a copy of a running node at another address.
    pub fn start_clone(&self, original: &ProcessServer, number: u8) -> ProcessServer {
        let mut clone = ProcessServer::absent();
        std::fs::rename(copy_data(original), clone.data()).expect("the copy exists");
        let address = self.address(number + 100);
        let moved = ["MEERKAT__CLUSTER__LISTEN", "MEERKAT__CLUSTER__ADVERTISE"];
        self.run(
            &mut clone,
            number,
            &moved.map(|name| (name, address.as_str())),
        );
        clone
    }

    /// Starts `count` nodes and waits until they form one cluster.
    pub fn joined(&self, count: u8) -> Vec<ProcessServer> {
        let servers: Vec<ProcessServer> = (0..count).map(|number| self.start(number)).collect();
        servers.iter().for_each(ProcessServer::started);
        servers
            .iter()
            .for_each(|server| until(server, |server| up(server).len() == usize::from(count)));
        servers
    }
}

/// Stops a node and waits for it to exit.
pub fn stop(server: &mut ProcessServer) {
    server.signal("-TERM");
    assert_eq!(server.wait(), Some(0), "{}", server.log());
}

pub fn kill(server: &mut ProcessServer) {
    server.signal("-KILL");
    server.wait();
}

/// Takes a snapshot of the data directory. A running server is paused meanwhile.
pub fn copy_data(server: &ProcessServer) -> PathBuf {
    let (data, backup) = (server.data(), server.folder().join("backup"));
    let is_running = std::os::unix::net::UnixStream::connect(server.socket()).is_ok();
    let signal = |name| is_running.then(|| server.signal(name));
    signal("-STOP");
    let copied = Command::new("cp").arg("-a").args([&data, &backup]).status();
    signal("-CONT");
    assert!(copied.expect("cp starts").success());
    backup
}

pub fn restore_data(server: &ProcessServer, backup: &Path) {
    std::fs::remove_dir_all(server.data()).expect("the directory exists");
    std::fs::rename(backup, server.data()).expect("the backup exists");
}

/// Waits until `cluster status` works, and gives this reason why the node does not serve.
#[track_caller]
pub fn until_reason(server: &ProcessServer, text: &str) {
    until(server, |server| {
        server.ctl(&["cluster", "status"]).out.contains(text)
    });
}

/// Returns the IDs and names of the nodes that are up, as seen by `server`.
pub fn up(server: &ProcessServer) -> Vec<(u64, String)> {
    let list = server.json(&["cluster", "list"]);
    let nodes = list["cluster"]["list"].as_array().expect("a list").iter();
    let nodes = nodes.filter(|node| node["state"] == "up");
    nodes
        .map(|node| {
            (
                node["id"].as_u64().expect("an id"),
                node["node"].as_str().expect("a name").to_owned(),
            )
        })
        .collect()
}

pub fn status(server: &ProcessServer) -> Value {
    server.json(&["cluster", "status"])["cluster"]["status"].take()
}

pub fn voters(server: &ProcessServer) -> u64 {
    status(server)["voters"].as_u64().expect("a number")
}

/// Waits until there is a leader, and returns its index.
pub fn leader(servers: &[ProcessServer]) -> usize {
    until(&servers[0], |server| status(server)["leader"].is_string());
    let name = status(&servers[0])["leader"].take();
    (0..servers.len())
        .find(|number| name == ProcessCluster::name(*number as u8))
        .expect("one of the nodes is the leader")
}

/// Kills the node and deletes its data directory.
pub fn kill_and_lose_the_disk(server: &mut ProcessServer) {
    kill(server);
    std::fs::remove_dir_all(server.data()).expect("the directory exists");
}

/// Waits until the condition holds.
#[track_caller]
pub fn until(server: &ProcessServer, is_so: impl Fn(&ProcessServer) -> bool) {
    block_until!(
        TIMEOUT,
        is_so(server),
        "the condition does not hold:\n{}\n{}",
        server.ctl(&["cluster", "list"]).out,
        server.log()
    );
}

/// Returns the cluster startup lines, which MongooseIM's containers also print.
pub fn lines(server: &ProcessServer) -> Vec<String> {
    let starts = [
        "Meerkat cluster primary node ",
        "Clustered ",
        "Meerkat node ",
        "Failed clustering ",
    ];
    let log = server.log();
    let lines = log
        .lines()
        .filter(|line| starts.iter().any(|start| line.starts_with(start)));
    lines.map(str::to_owned).collect()
}
