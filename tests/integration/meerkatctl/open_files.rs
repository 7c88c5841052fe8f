//! The open-file limit: the server raises it, and keeps a reserve of descriptors when connections
//! reach it.

use std::io::{Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::process::Command;
use std::time::Duration;

use meerkat_tests::client::BlockingClient;
use meerkat_tests::process::server::{ProcessServer, run};

const TIMEOUT: Duration = Duration::from_secs(30);
const REFUSING: &str = "refusing new connections: the open-file limit is almost reached";

fn start(limits: &str, variables: &[(&str, &str)]) -> ProcessServer {
    let mut server = ProcessServer::absent();
    server.spawn(server.wrapped(&["prlimit", &format!("--nofile={limits}")], variables));
    server.started();
    server
}

fn connect(address: SocketAddr) -> TcpStream {
    let stream = TcpStream::connect(address).expect("a connection");
    stream.set_read_timeout(Some(TIMEOUT)).expect("a timeout");
    stream
}

/// Sends a request and returns everything that the server sends until it closes the connection.
fn exchange(address: SocketAddr, request: &str) -> String {
    let mut stream = connect(address);
    let mut answer = String::new();
    stream.write_all(request.as_bytes()).expect("sent");
    stream.read_to_string(&mut answer).expect("an answer");
    answer
}

fn get(server: &ProcessServer, path: &str) -> String {
    let log = server.log();
    let port = log
        .split("metrics   http://localhost:")
        .nth(1)
        .and_then(|rest| rest.split('/').next());
    let address = format!("127.0.0.1:{}", port.expect("a metrics port"))
        .parse()
        .expect("an address");
    exchange(
        address,
        &format!("GET {path} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"),
    )
}

fn set_limits(server: &ProcessServer, limits: &str) {
    let mut prlimit = Command::new("prlimit");
    prlimit.args([
        "--pid",
        &server.pid().to_string(),
        &format!("--nofile={limits}"),
    ]);
    run(prlimit, "").done();
}

#[test]
fn a_full_server_refuses_connections_and_answers_probes() {
    let server = start("128:128", &[]);
    assert!(
        server
            .log()
            .contains("the open-file limit is too low for limits.connections"),
        "{}",
        server.log()
    );
    server.account("juliet");
    let address = server.client_port();
    let mut juliet = BlockingClient::login(address, "juliet", "balcony");
    let silent: Vec<TcpStream> = (0..150).map(|_| connect(address)).collect();

    assert!(
        exchange(address, "\x04").contains("<xml-not-well-formed "),
        "the telnet health check is answered"
    );
    assert!(get(&server, "/healthz").starts_with("HTTP/1.1 200"));
    assert!(get(&server, "/readyz").starts_with("HTTP/1.1 200"));
    let metrics = get(&server, "/metrics");
    let refusals = metrics
        .lines()
        .find_map(|line| line.strip_prefix("meerkat_refusals_total{bound=\"open_files\"} "));
    assert!(
        refusals.and_then(|count| count.parse::<u32>().ok()) > Some(50),
        "{refusals:?}"
    );
    let http = server.json(&["status"])["server"]["status"]["http"][0]["address"].take();
    let http = http
        .as_str()
        .expect("an address")
        .parse()
        .expect("an address");
    assert_eq!(exchange(http, ""), "", "every public port refuses");
    assert!(
        server
            .ctl(&["doctor"])
            .out
            .contains("the limit is reached, and new connections are rejected")
    );
    server.account("romeo");
    juliet.send("<message to='romeo@localhost' type='chat'><body>saved</body></message>");
    juliet.appear();
    assert_eq!(
        server.log().matches(REFUSING).count(),
        1,
        "{}",
        server.log()
    );

    for mut stream in silent.into_iter().take(20) {
        stream.write_all(b"\x04").expect("sent");
        stream
            .read_to_end(&mut Vec::new())
            .expect("the server closes it");
    }
    let mut romeo = BlockingClient::login(address, "romeo", "orchard");
    romeo.appear();
    romeo.read_until("saved");
}

#[test]
fn a_listener_recovers_when_no_descriptor_was_left() {
    let server = start("512:512", &[]);
    let address = server.client_port();
    set_limits(&server, "3:512");
    let mut waiting = connect(address);
    server.wait_for_log("failed to accept a connection");
    set_limits(&server, "512:512");
    waiting.write_all(b"\x04").expect("sent");
    let mut answer = String::new();
    waiting.read_to_string(&mut answer).expect("an answer");
    assert!(answer.contains("<xml-not-well-formed "), "{answer}");
    assert_eq!(
        server
            .log()
            .matches("failed to accept a connection")
            .count(),
        1,
        "{}",
        server.log()
    );
}

mod long {
    use super::*;

    #[test]
    fn the_soft_limit_is_raised_to_the_hard_one() {
        let server = start("64:1024", &[("MEERKAT__LIMITS__CONNECTIONS", "500")]);
        let address = server.client_port();
        let _clients: Vec<BlockingClient> = (0..100)
            .map(|_| BlockingClient::connected(address, "localhost"))
            .collect();
        let log = server.log();
        assert!(
            log.contains("raised the open-file limit") && !log.contains("limit is too low"),
            "{log}"
        );
        let report = server.ctl(&["doctor"]).out;
        assert!(
            report.contains("this server can open 1024 files"),
            "{report}"
        );
    }
}
