//! The memory budget, load shedding, and the rate limits of listeners (docs/operate/overload.md).

mod cgroup;
mod flood;
mod rates;
mod refusals;

use std::fs;
use std::io::{Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::time::Duration;

use meerkat_tests::block_until;
use meerkat_tests::process::server::ProcessServer;
use serde_json::Value;

const TIMEOUT: Duration = Duration::from_mins(2);
const CLIENT_HEADER: &str = "<stream:stream xmlns='jabber:client' \
     xmlns:stream='http://etherx.jabber.org/streams' to='localhost' version='1.0'>";
const OVERLOADED: &str = "<resource-constraint xmlns='urn:ietf:params:xml:ns:xmpp-streams'/>";

/// A running server with a configuration file, and its monitoring endpoints.
struct Monitored {
    server: ProcessServer,
    settings: String,
    status: Value,
}

impl Monitored {
    /// Starts a server with these settings. `wrapper` is a command that executes its arguments.
    fn start(settings: &str, variables: &[(&str, &str)], wrapper: &[&str]) -> Monitored {
        let mut monitored = Monitored {
            server: ProcessServer::absent(),
            settings: settings.to_owned(),
            status: Value::Null,
        };
        monitored.run(variables, wrapper);
        monitored
    }

    fn run(&mut self, variables: &[(&str, &str)], wrapper: &[&str]) {
        let server = &mut self.server;
        let file = server.file("meerkat.toml", &self.settings);
        let file = ("MEERKAT_CONFIG", file.to_str().expect("UTF-8"));
        let wrapper = [wrapper, &["env"]].concat();
        server.spawn(server.wrapped(&wrapper, &[variables, &[file]].concat()));
        server.started();
        self.status = server.json(&["status"])["server"]["status"].take();
    }

    /// Sets `limits.memory_bytes`, and waits until the server has applied it.
    fn set_budget(&self, bytes: u64) {
        let settings = format!("limits.memory_bytes = {bytes}\n{}", self.settings);
        self.server.file("meerkat.toml", &settings);
        self.server.ctl(&["server", "reload"]).done();
        self.wait_until("the budget applies", || {
            self.metric("meerkat_memory_budget_bytes") == bytes
        });
    }

    /// Returns the address of a listener, by its list in the server's status.
    fn address(&self, list: &str, index: usize) -> SocketAddr {
        let listener = &self.status[list][index];
        let address = listener.as_str().or(listener["address"].as_str());
        let address: SocketAddr = address.expect("a listener").parse().expect("an address");
        SocketAddr::from(([127, 0, 0, 1], address.port()))
    }

    fn get(&self, path: &str) -> String {
        let address = self.address("metrics", 0);
        let request = format!("GET {path} HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
        exchange(address, &request)
    }

    fn is_ready(&self) -> bool {
        self.get("/readyz").starts_with("HTTP/1.1 200")
    }

    #[track_caller]
    fn metric(&self, series: &str) -> u64 {
        let page = self.get("/metrics");
        let value = page
            .lines()
            .find_map(|line| line.strip_prefix(series)?.strip_prefix(' '));
        value.expect(series).parse().expect("an integer")
    }

    fn shed(&self, action: &str) -> u64 {
        self.metric(&format!(
            "meerkat_overload_shed_total{{action=\"{action}\"}}"
        ))
    }

    /// Returns a size from /proc/PID/status in bytes, such as `VmRSS`.
    fn process_bytes(&self, name: &str) -> u64 {
        let status = fs::read_to_string(format!("/proc/{}/status", self.server.pid()));
        let status = status.expect("a process");
        let line = status.lines().find(|line| line.starts_with(name));
        let size = line
            .expect("the server was killed")
            .split_whitespace()
            .nth(1);
        size.expect("a size").parse::<u64>().expect("KiB") << 10
    }

    #[track_caller]
    fn wait_until(&self, what: &str, condition: impl Fn() -> bool) {
        block_until!(
            TIMEOUT,
            condition(),
            "waiting until {what}:\n{}",
            self.server.ctl(&["status"]).out
        );
    }
}

fn connect(address: SocketAddr) -> TcpStream {
    let stream = TcpStream::connect(address).expect("a connection");
    stream.set_read_timeout(Some(TIMEOUT)).expect("a timeout");
    stream
}

/// Sends a request, and returns everything that the server sends until it closes the connection.
fn exchange(address: SocketAddr, request: &str) -> String {
    exchange_over(connect(address), request)
}

fn exchange_over(mut stream: impl Read + Write, request: &str) -> String {
    let mut answer = String::new();
    stream.write_all(request.as_bytes()).expect("sent");
    stream.read_to_string(&mut answer).expect("an answer");
    answer
}
