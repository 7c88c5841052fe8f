//! Nodes on addresses of their own of this machine, told who they are as containers are: by their environment alone.

use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use meerkat_tests::ports::free_port;
use meerkat_tests::postgres::PostgresServer;
use serde_json::Value;

use crate::server::Server;

pub const COOKIE: &str = "what all of them know";

/// How long something may take that happens by itself.
const PATIENCE: Duration = Duration::from_secs(30);

pub struct Crowd {
    /// The third number of their addresses: each test has its own.
    net: u8,
    /// The cluster port of all its nodes.
    port: u16,
    pub url: String,
    /// One crowd at a time: elections are won by who has a processor to run on.
    _turn: MutexGuard<'static, ()>,
}

static TURN: Mutex<()> = Mutex::new(());

impl Crowd {
    pub fn new(net: u8) -> Crowd {
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_all()
            .build()
            .expect("a runtime");
        let _turn = TURN.lock().unwrap_or_else(PoisonError::into_inner);
        Crowd {
            net,
            port: free_port(),
            _turn,
            url: runtime.block_on(PostgresServer::shared().database()),
        }
    }

    pub fn name(number: u8) -> String {
        format!("meerkat@meerkat-{number}.meerkat.default.svc.cluster.local")
    }

    /// The cluster address of a node.
    pub fn address(&self, number: u8) -> String {
        format!("127.9.{}.{}:{}", self.net, number + 1, self.port)
    }

    /// As a pod of a StatefulSet would be told, but for the address: no DNS knows these names.
    pub fn variables(&self, number: u8) -> Vec<(&'static str, String)> {
        let address = self.address(number);
        let name = Crowd::name(number);
        vec![
            ("MEERKAT__STORAGE__MAIN", "postgres".to_owned()),
            ("MEERKAT__STORAGE__POSTGRES__URL", self.url.clone()),
            ("MEERKAT__CLUSTER__LISTEN", address.clone()),
            ("MEERKAT__CLUSTER__ADVERTISE", address),
            // A reserved port stays closed once the node has stopped listening.
            ("MEERKAT__LISTEN__C2S__0__PORT", free_port().to_string()),
            // For machines that have other things to do.
            ("MEERKAT__CLUSTER__HEARTBEAT_MS", "200".to_owned()),
            ("MEERKAT__CLUSTER__ELECTION_MIN_MS", "1000".to_owned()),
            ("MEERKAT__CLUSTER__ELECTION_MAX_MS", "2000".to_owned()),
            ("MEERKAT__CLUSTER__NODE_TIMEOUT_MS", "6000".to_owned()),
            ("MEERKAT_CLUSTER_BY_HOSTNAME", "true".to_owned()),
            ("MASTER_ORDINAL", "0".to_owned()),
            ("NODE_TYPE", "name".to_owned()),
            ("NODE_HOST", name.trim_start_matches("meerkat@").to_owned()),
            ("CLUSTER_COOKIE", COOKIE.to_owned()),
        ]
    }

    /// Starts it in this folder, and does not wait.
    pub fn run(&self, server: &mut Server, number: u8, more: &[(&'static str, &str)]) {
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

    pub fn start(&self, number: u8) -> Server {
        let mut server = Server::absent();
        self.run(&mut server, number, &[]);
        server
    }

    /// So many nodes that are one cluster.
    pub fn joined(&self, count: u8) -> Vec<Server> {
        let servers: Vec<Server> = (0..count).map(|number| self.start(number)).collect();
        servers.iter().for_each(Server::started);
        servers
            .iter()
            .for_each(|server| until(server, |server| up(server).len() == usize::from(count)));
        servers
    }
}

/// Stops it, and waits for its end.
pub fn stop(server: &mut Server) {
    server.signal("-TERM");
    assert_eq!(server.wait(), Some(0), "{}", server.log());
}

/// Id and name of the nodes that are up, as this one knows them.
pub fn up(server: &Server) -> Vec<(u64, String)> {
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

pub fn status(server: &Server) -> Value {
    server.json(&["cluster", "status"])["cluster"]["status"].take()
}

pub fn voters(server: &Server) -> u64 {
    status(server)["voters"].as_u64().expect("a number")
}

/// Which of them leads, once one does.
pub fn leader(servers: &[Server]) -> usize {
    until(&servers[0], |server| status(server)["leader"].is_string());
    let name = status(&servers[0])["leader"].take();
    (0..servers.len())
        .find(|number| name == Crowd::name(*number as u8))
        .expect("one of them leads")
}

/// Its process ends from one moment to the next, and its data folder is gone.
pub fn kill_and_lose_the_disk(server: &mut Server) {
    server.signal("-KILL");
    server.wait();
    std::fs::remove_dir_all(server.data()).expect("it is there");
}

/// Waits until it is so.
#[track_caller]
pub fn until(server: &Server, is_so: impl Fn(&Server) -> bool) {
    let begun = Instant::now();
    while !is_so(server) {
        let list = || server.ctl(&["cluster", "list"]).out;
        assert!(
            begun.elapsed() < PATIENCE,
            "it does not come to it:\n{}\n{}",
            list(),
            server.log()
        );
        std::thread::sleep(Duration::from_millis(50));
    }
}

/// The lines for whoever reads a container's output.
pub fn lines(server: &Server) -> Vec<String> {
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
