//! The cluster under test: server processes, their database, and the network between them.

use std::net::SocketAddr;
use std::os::unix::process::ExitStatusExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use meerkat_tests::services::postgres::PostgresServer;
use meerkat_tests::speed;
use serde_json::Value;
use tokio::io::copy_bidirectional;
use tokio::net::{TcpListener, TcpStream};
use tokio::time::sleep;

use crate::net::{Net, OUTSIDE, address};

const DATABASE_PORT: u16 = 5432;
const SIGKILL: i32 = 9;

pub struct Nodes {
    pub net: Net,
    pub count: usize,
    folder: PathBuf,
    /// The current server binary, with `meerkatctl` in the same directory. If `released` is set,
    /// all nodes start on that binary instead.
    pub today: PathBuf,
    pub released: Option<PathBuf>,
    /// The binary that each node runs.
    binaries: Vec<PathBuf>,
    processes: Vec<Option<Child>>,
    is_database_available: Arc<AtomicBool>,
    /// `None` if the nodes replicate SQLite.
    postgres: Option<PostgresServer>,
}

impl Nodes {
    pub fn new(
        count: usize,
        folder: &Path,
        today: &Path,
        released: Option<&Path>,
        on_postgres: bool,
    ) -> Nodes {
        let postgres = on_postgres.then(|| PostgresServer::start(""));
        let is_database_available = Arc::new(AtomicBool::new(true));
        let processes = (0..count).map(|_| None).collect();
        let folder = folder.to_owned();
        let today = today.to_owned();
        let released = released.map(Path::to_owned);
        let binaries = vec![released.clone().unwrap_or_else(|| today.clone()); count];
        let net = Net::new(count);
        if let Some(postgres) = &postgres {
            tokio::spawn(lead_to(postgres.port(), is_database_available.clone()));
        }
        Nodes {
            net,
            count,
            folder,
            today,
            released,
            binaries,
            processes,
            is_database_available,
            postgres,
        }
    }

    /// Returns the URL of the PostgreSQL database, if there is one.
    pub fn database(&self) -> Option<String> {
        Some(self.postgres.as_ref()?.url("postgres"))
    }

    /// Makes PostgreSQL unreachable until `heal`.
    pub fn cut_database(&self) {
        self.is_database_available.store(false, Ordering::SeqCst);
    }

    /// Ends all partitions.
    pub fn heal(&self) {
        self.is_database_available.store(true, Ordering::SeqCst);
        self.net.heal();
    }

    /// Makes the node read from its database. A replica first applies all committed writes.
    pub fn read_database(&self, node: usize) -> Result<Value, String> {
        self.control(node, &["mam", "count", "--user", "prober@localhost"])
    }

    /// Suspends or resumes the database with SIGSTOP or SIGCONT.
    pub fn freeze_database(&self, is_frozen: bool) {
        let postgres = self.postgres.as_ref().expect("the fault needs PostgreSQL");
        postgres.signal(if is_frozen { "STOP" } else { "CONT" });
    }

    pub fn data(&self, node: usize) -> PathBuf {
        self.folder.join(format!("node{}", node + 1))
    }

    pub fn client_address(&self, node: usize) -> SocketAddr {
        format!("{}:5222", address(node))
            .parse()
            .expect("invalid socket address")
    }

    pub fn start(&mut self, node: usize) {
        let data = self.data(node);
        std::fs::create_dir_all(&data).expect("failed to create the data directory");
        let config = self.config_file(node);
        std::fs::write(&config, self.config(node)).expect("failed to write the configuration");
        let log = |name: &str| {
            let mut options = std::fs::OpenOptions::new();
            options
                .create(true)
                .append(true)
                .open(self.folder.join(format!("node{}.{name}", node + 1)))
        };
        let mut command = self.net.within(node);
        command
            .arg(&self.binaries[node])
            .arg("--config")
            .arg(&config)
            .stdin(Stdio::null());
        command
            .stdout(log("out").expect("failed to open the log file"))
            .stderr(log("err").expect("failed to open the log file"));
        self.processes[node] = Some(command.spawn().expect("failed to start the server"));
    }

    /// Returns the output of all the node's processes so far.
    pub fn log(&self, node: usize) -> String {
        let read = |name: &str| {
            let file = self.folder.join(format!("node{}.{name}", node + 1));
            std::fs::read_to_string(file).unwrap_or_default()
        };
        [read("out"), read("err")].concat()
    }

    /// Sets the binary that the node runs from its next start.
    pub fn set_binary(&mut self, node: usize, binary: &Path) {
        self.binaries[node] = binary.to_owned();
    }

    fn config_file(&self, node: usize) -> PathBuf {
        self.data(node).join("meerkat.toml")
    }

    fn config(&self, node: usize) -> String {
        let storage = match &self.postgres {
            Some(postgres) => {
                let database = postgres.url("postgres").replace(
                    &format!("127.0.0.1:{}", postgres.port()),
                    &format!("{OUTSIDE}:{DATABASE_PORT}"),
                );
                // Beside other tests, an unoptimized release can take longer than its default of
                // five seconds to connect, and then rejects messages. `speed` keeps the default.
                let timeouts = if self.released.is_some() && !speed::is_checked() {
                    "\nconnect_seconds = 30\nacquire_seconds = 30"
                } else {
                    ""
                };
                format!("main = \"postgres\"\n[storage.postgres]\nurl = {database:?}{timeouts}")
            }
            None => "main = \"sqlite\"".to_owned(),
        };
        // On SQLite, the node whose address sorts before all its seeds creates the cluster.
        let seeds: Vec<String> = (0..self.count)
            .filter(|seed| self.postgres.is_some() || *seed != node)
            .map(|node| format!("{:?}", format!("{}:4369", address(node))))
            .collect();
        format!(
            "[general]\nenvironment = \"development\"\ndata_dir = {:?}\nlog_level = \"info\"\ndrain_seconds = 10\n[auth]\nplain_without_tls = true\nscram_iterations = 4096\n\
             [limits]\noffline_messages = 1000000\n\
             [listen]\nhttp = []\nmetrics = []\n[[listen.c2s]]\nip = \"0.0.0.0\"\nport = 5222\ntls = \"none\"\n\
             [storage]\n{storage}\n\
             [cluster]\nnode = \"meerkat@{}\"\nseeds = [{}]\ncookie = \"the cookie of the chaos\"\n",
            self.data(node).display(),
            address(node),
            seeds.join(", "),
        )
    }

    pub fn is_running(&self, node: usize) -> bool {
        self.processes[node].is_some()
    }

    /// Kills the node with SIGKILL. Returns `false` if it had already exited.
    pub fn kill(&mut self, node: usize) -> bool {
        self.processes[node].take().is_some_and(|mut process| {
            process.kill().expect("failed to kill the server");
            let status = process.wait().expect("failed to wait for the server");
            status.signal() == Some(SIGKILL)
        })
    }

    /// Sends SIGTERM and waits for the node to exit.
    pub async fn stop(&mut self, node: usize) {
        let Some(mut process) = self.processes[node].take() else {
            return;
        };
        signal(process.id(), "TERM");
        for _ in 0..600 {
            if process
                .try_wait()
                .expect("failed to poll the server")
                .is_some()
            {
                return;
            }
            sleep(Duration::from_millis(100)).await;
        }
        process.kill().expect("failed to kill the server");
        process.wait().expect("failed to wait for the server");
        println!("chaos: node {} did not stop within a minute", node + 1);
    }

    /// Returns the node's exit status, or `None` if it does not exit on its own in time.
    pub async fn end(&mut self, node: usize, within: Duration) -> Option<ExitStatus> {
        let started = Instant::now();
        while started.elapsed() < within {
            let process = self.processes[node]
                .as_mut()
                .expect("the node is not running");
            if let Some(status) = process.try_wait().expect("failed to poll the server") {
                self.processes[node] = None;
                return Some(status);
            }
            sleep(Duration::from_millis(100)).await;
        }
        None
    }

    pub fn pause(&self, node: usize, continues: bool) {
        let process = self.processes[node]
            .as_ref()
            .expect("the node is not running");
        signal(process.id(), if continues { "CONT" } else { "STOP" });
    }

    /// Runs `meerkatctl` and returns its JSON output, or `None` on failure.
    pub fn query(&self, node: usize, words: &[&str]) -> Option<Value> {
        self.control(node, words).ok()
    }

    /// Like `ask`, but returns the error. A timeout keeps an unresponsive server from blocking the
    /// test.
    ///
    /// The current `meerkatctl` is also used for servers of the released version, as after a
    /// package upgrade.
    pub fn control(&self, node: usize, words: &[&str]) -> Result<Value, String> {
        let mut command = Command::new("timeout");
        command
            .arg("10")
            .arg(self.today.with_file_name("meerkatctl"));
        command
            .arg("--socket")
            .arg(self.data(node).join("ctl.sock"))
            .args(words)
            .arg("--json");
        let output = command
            .stdin(Stdio::null())
            .output()
            .map_err(|error| error.to_string())?;
        if !output.status.success() {
            return Err(format!(
                "{}: {}{}",
                output.status,
                String::from_utf8_lossy(&output.stderr),
                String::from_utf8_lossy(&output.stdout)
            ));
        }
        serde_json::from_slice(&output.stdout).map_err(|error| error.to_string())
    }

    /// Finalizes the upgrade of the shared database (`meerkatctl db migrate --finish`).
    pub fn finish_upgrade(&self, node: usize) -> Result<(), String> {
        self.database_command(node, &["migrate", "--finish"])
            .map(drop)
    }

    /// Runs a command of the category `db`, which reads the node's configuration.
    pub fn database_command(&self, node: usize, words: &[&str]) -> Result<Value, String> {
        let config = self.config_file(node);
        let data = self.data(node);
        let location = [
            "--config",
            &config.to_string_lossy(),
            "--data",
            &data.to_string_lossy(),
        ];
        self.control(node, &[&["db"][..], words, &location].concat())
    }

    /// Returns one node's view of the cluster: each member's name, role, state and session count.
    pub fn list(&self, node: usize) -> Option<Vec<Seen>> {
        let list = self.query(node, &["cluster", "list"])?;
        let nodes = list.pointer("/data/cluster/list")?.as_array()?;
        let text = |node: &Value, key: &str| {
            node.get(key)
                .and_then(Value::as_str)
                .unwrap_or_default()
                .to_owned()
        };
        let mut seen: Vec<Seen> = nodes
            .iter()
            .map(|node| Seen {
                node: text(node, "node"),
                role: text(node, "role"),
                state: text(node, "state"),
                sessions: node.get("sessions").and_then(Value::as_u64).unwrap_or(0),
            })
            .collect();
        seen.sort();
        Some(seen)
    }

    /// Returns whether `observer` lists `node` as down.
    pub fn sees_down(&self, observer: usize, node: usize) -> bool {
        let name = format!("meerkat@{}", address(node));
        let is_down = |seen: &Seen| seen.node == name && seen.state == "down";
        self.list(observer)
            .is_some_and(|list| list.iter().any(is_down))
    }

    /// Waits until a running node reports a leader and another voter, and returns the roles. An
    /// election may be in progress, and can be slow on a busy machine.
    pub async fn roles(&self) -> Option<Roles> {
        for _ in 0..300 {
            let running = (0..self.count).filter(|node| self.is_running(*node));
            if let Some(roles) = running
                .filter_map(|node| self.list(node))
                .find_map(|list| self.roles_in(&list))
            {
                return Some(roles);
            }
            sleep(Duration::from_millis(100)).await;
        }
        None
    }

    fn roles_in(&self, list: &[Seen]) -> Option<Roles> {
        let with = |role: &str| {
            let seen = list
                .iter()
                .find(|seen| seen.role == role && seen.state == "up")?;
            (0..self.count).find(|node| seen.node.ends_with(&format!("@{}", address(*node))))
        };
        Some(Roles {
            leader: with("leader")?,
            follower: with(if self.count == 1 { "leader" } else { "voter" })?,
            learner: with("learner"),
        })
    }

    /// Waits until all running nodes report the same membership, with all of them up. Returns the
    /// elapsed seconds, or their last views on timeout.
    pub async fn agree(&self, within: Duration) -> Result<f64, String> {
        let started = Instant::now();
        loop {
            let running: Vec<usize> = (0..self.count)
                .filter(|node| self.is_running(*node))
                .collect();
            let lists: Vec<Option<Vec<Seen>>> =
                running.iter().map(|node| self.list(*node)).collect();
            let is_complete = |list: &Vec<Seen>| {
                list.iter().filter(|seen| seen.state == "up").count() == running.len()
            };
            let first = lists.first().cloned().flatten();
            if first.as_ref().is_some_and(is_complete) && lists.iter().all(|list| *list == first) {
                return Ok(started.elapsed().as_secs_f64());
            }
            if started.elapsed() > within {
                return Err(format!("{lists:?}"));
            }
            sleep(Duration::from_millis(100)).await;
        }
    }
}

impl Drop for Nodes {
    fn drop(&mut self) {
        (0..self.count).for_each(|node| _ = self.kill(node));
    }
}

/// One node of each role. All come from a single membership list, so that no node has two roles,
/// unless it is the only one.
pub struct Roles {
    pub leader: usize,
    pub follower: usize,
    pub learner: Option<usize>,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Seen {
    pub node: String,
    pub role: String,
    pub state: String,
    pub sessions: u64,
}

fn signal(process: u32, name: &str) {
    let sent = Command::new("kill")
        .arg(format!("-{name}"))
        .arg(process.to_string())
        .status();
    assert!(sent.is_ok_and(|status| status.success()), "SIG{name}");
}

/// Proxies the nodes' connections to the database, which listens only on loopback. While `is_available`
/// is false, both open and new connections are closed.
async fn lead_to(port: u16, is_available: Arc<AtomicBool>) {
    let listener = TcpListener::bind((OUTSIDE, DATABASE_PORT)).await;
    let listener = match listener {
        Ok(listener) => listener,
        Err(error) => panic!("{OUTSIDE}:{DATABASE_PORT}: {error}"),
    };
    while let Ok((mut client, _)) = listener.accept().await {
        let is_available = is_available.clone();
        tokio::spawn(async move {
            if !is_available.load(Ordering::SeqCst) {
                return;
            }
            let Ok(mut server) = TcpStream::connect(("127.0.0.1", port)).await else {
                return;
            };
            let _ = client
                .set_nodelay(true)
                .and_then(|()| server.set_nodelay(true));
            tokio::select! {
                _ = copy_bidirectional(&mut client, &mut server) => {}
                () = until_unavailable(&is_available) => {}
            }
        });
    }
}

async fn until_unavailable(is_available: &AtomicBool) {
    while is_available.load(Ordering::SeqCst) {
        sleep(Duration::from_millis(20)).await;
    }
}
