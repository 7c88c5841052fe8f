//! Redis for tests, in a temporary directory and on a reserved port. It is stopped when the test
//! process exits for any reason. Tests can also use the server shared by the whole test run.

pub mod sentinel;

use std::io::{BufRead, BufReader, Write};
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdin, Command, Stdio};
use std::sync::Mutex;
use std::time::{Duration, Instant};

use tempfile::TempDir;

use crate::block_until;
use crate::ports::free_port;
use crate::services::postgres::certificate;
use crate::services::shared;

const PROGRAM: &str = "/usr/bin/redis-server";
const ADDRESS: &str = "127.0.0.1";
const PASSWORD: &str = "secret";
/// Startup timeout.
const TIMEOUT: Duration = Duration::from_secs(30);

/// The script that runs the server until the script's stdin closes.
const KEEPER: &str = include_str!("../../../../runner/services/redis.sh");

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// Without TLS and without a password.
    Plain,
    /// With TLS and a password.
    Secure,
    /// Same as `Secure`. Intended for a server that saves a snapshot to disk on request.
    Copying,
}

pub struct RedisServer {
    port: u16,
    kind: Kind,
    password: &'static str,
    /// The configuration file, for a Sentinel.
    sentinel_file: Option<PathBuf>,
    /// The port of the cluster bus, for a node of a Redis Cluster.
    bus_port: Option<u16>,
    /// This test's database number on the shared server.
    database: u32,
    folder: PathBuf,
    /// `None` for the shared server.
    own_folder: Option<TempDir>,
    process: Mutex<Option<Process>>,
}

struct Process {
    keeper: Child,
    input: Option<ChildStdin>,
    id: u32,
}

impl RedisServer {
    /// Returns a handle to the shared server, with a database for this test alone. The server uses
    /// TLS and a password, and the test must not stop it.
    pub fn shared() -> RedisServer {
        let Some(port) = shared::service("REDIS") else {
            return RedisServer::start(Kind::Secure);
        };
        let authority = shared::authority();
        let mut server = RedisServer {
            port: port.parse().expect("invalid port"),
            kind: Kind::Secure,
            password: PASSWORD,
            sentinel_file: None,
            bus_port: None,
            database: 0,
            folder: authority
                .parent()
                .expect("the CA path has no parent")
                .to_owned(),
            own_folder: None,
            process: Mutex::new(None),
        };
        server.database = server
            .query(&["INCR", "databases"])
            .parse()
            .expect("invalid database number");
        server
    }

    pub fn start(kind: Kind) -> RedisServer {
        let server = RedisServer::stopped(kind, false);
        server.start_again();
        server
    }

    fn stopped(kind: Kind, cluster: bool) -> RedisServer {
        assert!(
            Path::new(PROGRAM).exists(),
            "{PROGRAM} not found: apt-get install redis-server (tests/run does it)"
        );
        let folder = TempDir::new().expect("failed to create a directory");
        let (certificate, key) = certificate(folder.path(), ADDRESS);
        std::fs::write(folder.path().join("certificate.pem"), certificate)
            .expect("failed to write the certificate");
        std::fs::write(folder.path().join("key.pem"), key).expect("failed to write the key");
        RedisServer {
            port: free_port(),
            kind,
            password: PASSWORD,
            sentinel_file: None,
            bus_port: cluster.then(free_port),
            database: 0,
            folder: folder.path().to_owned(),
            own_folder: Some(folder),
            process: Mutex::new(None),
        }
    }

    /// Restarts the server after `stop`. Its data is lost unless it saved a snapshot.
    pub fn start_again(&self) {
        let folder = &self.folder;
        let mut command = Command::new("bash");
        command
            .args(["-c", KEEPER, "keeper", PROGRAM])
            .env("LOG", folder.join("log"));
        if let Some(file) = &self.sentinel_file {
            command.arg(file).arg("--sentinel");
        }
        command.arg("--dir").arg(folder);
        command.args([
            "--bind",
            ADDRESS,
            "--protected-mode",
            "no",
            "--save",
            "",
            "--appendonly",
            "no",
        ]);
        let port = self.port.to_string();
        if self.is_secure() {
            command.args([
                "--port",
                "0",
                "--tls-port",
                &port,
                "--tls-auth-clients",
                "no",
            ]);
            for (option, file) in [
                ("cert", "certificate"),
                ("key", "key"),
                ("ca-cert", "authority"),
            ] {
                command
                    .arg(format!("--tls-{option}-file"))
                    .arg(folder.join(format!("{file}.pem")));
            }
            command.args(["--requirepass", self.password]);
        } else {
            command.args(["--port", &port]);
        }
        if let Some(bus_port) = self.bus_port {
            command.args(["--cluster-enabled", "yes", "--cluster-node-timeout", "2000"]);
            command.args(["--cluster-port", &bus_port.to_string()]);
            command.args(["--tls-cluster", if self.is_secure() { "yes" } else { "no" }]);
        }
        command.stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut keeper = command.spawn().expect("failed to run bash");
        let input = keeper.stdin.take();
        let mut line = String::new();
        BufReader::new(keeper.stdout.take().expect("stdout is piped"))
            .read_line(&mut line)
            .expect("failed to read the process ID");
        let id = line.trim().parse().expect("invalid process ID");
        *self.process.lock().expect("lock poisoned") = Some(Process { keeper, input, id });
        block_until!(
            TIMEOUT,
            self.query(&["PING"]) == "PONG",
            "Redis failed to start: {}",
            self.log()
        );
    }

    /// Kills the server, simulating a crash.
    pub fn stop(&self) {
        assert!(
            self.own_folder.is_some(),
            "a test must not stop the shared server"
        );
        *self.process.lock().expect("lock poisoned") = None;
    }

    /// Suspends the server, so that it accepts connections but does not respond.
    pub fn pause(&self) {
        self.signal("-STOP");
    }

    pub fn resume(&self) {
        self.signal("-CONT");
    }

    fn signal(&self, signal: &str) {
        let id = self.pid().to_string();
        assert!(
            Command::new("kill")
                .args([signal, &id])
                .status()
                .expect("failed to run kill")
                .success()
        );
    }

    pub fn flush(&self) {
        assert_eq!(self.query(&["FLUSHDB"]), "OK");
    }

    /// Returns all keys, fields and values, one per line.
    pub fn everything(&self) -> String {
        let script = "local all = {}
            for _, key in ipairs(redis.call('KEYS', '*')) do
                all[#all + 1] = key
                for _, text in ipairs(redis.call('HGETALL', key)) do all[#all + 1] = text end
            end
            return all";
        self.query(&["EVAL", script, "0"])
    }

    /// Runs a command with `redis-cli` and returns its output.
    pub fn query(&self, words: &[&str]) -> String {
        let output = self
            .cli()
            .args(words)
            .output()
            .expect("failed to run redis-cli");
        String::from_utf8_lossy(&output.stdout).trim().to_owned()
    }

    fn cli(&self) -> Command {
        let mut cli = Command::new("redis-cli");
        cli.args([
            "-h",
            ADDRESS,
            "-p",
            &self.port.to_string(),
            "-n",
            &self.database.to_string(),
        ]);
        if self.is_secure() {
            cli.args([
                "--no-auth-warning",
                "-a",
                self.password,
                "--tls",
                "--cacert",
            ])
            .arg(self.authority());
        }
        cli
    }

    fn log(&self) -> String {
        std::fs::read_to_string(self.folder.join("log")).unwrap_or_default()
    }

    fn is_secure(&self) -> bool {
        self.kind != Kind::Plain
    }

    /// Returns the server's process ID.
    pub fn pid(&self) -> u32 {
        let process = self.process.lock().expect("lock poisoned");
        process.as_ref().expect("the server is not running").id
    }

    /// Returns the value for `storage.redis.url`.
    pub fn url(&self) -> String {
        let (scheme, userinfo) = if self.is_secure() {
            ("rediss", format!(":{}@", self.password))
        } else {
            ("redis", String::new())
        };
        let database = if self.database == 0 {
            String::new()
        } else {
            format!("/{}", self.database)
        };
        format!("{scheme}://{userinfo}{ADDRESS}:{}{database}", self.port)
    }

    /// Returns the path of the CA certificate.
    pub fn authority(&self) -> std::path::PathBuf {
        self.folder.join("authority.pem")
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        // Closing stdin makes the keeper exit.
        if let Some(mut input) = self.input.take() {
            let _ = input.write_all(b"\n");
        }
        let _ = self.keeper.wait();
    }
}

/// A Redis Cluster of three primaries.
pub struct RedisCluster {
    pub servers: Vec<RedisServer>,
}

impl RedisCluster {
    pub fn start() -> RedisCluster {
        let servers: Vec<RedisServer> = (0..3)
            .map(|_| RedisServer::stopped(Kind::Plain, true))
            .collect();
        servers.iter().for_each(RedisServer::start_again);
        let addresses = servers
            .iter()
            .map(|server| format!("{ADDRESS}:{}", server.port));
        // `redis-cli` would wait forever if the cluster failed to form.
        let mut create = Command::new("timeout");
        create
            .args(["60", "redis-cli", "--cluster", "create"])
            .args(addresses)
            .arg("--cluster-yes");
        let output = create.output().expect("failed to run redis-cli");
        assert!(
            output.status.success(),
            "{}",
            String::from_utf8_lossy(&output.stdout)
        );
        let started = Instant::now();
        while !servers.iter().all(|server| {
            server
                .query(&["CLUSTER", "INFO"])
                .contains("cluster_state:ok")
        }) {
            assert!(
                started.elapsed() < TIMEOUT,
                "timed out waiting for the Redis Cluster to form"
            );
            std::thread::sleep(Duration::from_millis(50));
        }
        RedisCluster { servers }
    }

    /// Returns a URL with only two of the servers, so that the client must discover the third.
    pub fn url(&self) -> String {
        let addresses = self
            .servers
            .iter()
            .take(2)
            .map(|server| format!("{ADDRESS}:{}", server.port));
        format!("redis://{}", addresses.collect::<Vec<_>>().join(","))
    }
}
