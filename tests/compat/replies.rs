//! The output of the previous release that scripts read: the JSON of `meerkatctl`, and the HTTP
//! endpoints.

use std::collections::BTreeSet;
use std::io::{Read, Write};
use std::net::TcpStream;

use meerkat_tests::client::BlockingClient;
use meerkat_tests::process::server::ProcessServer;
use meerkat_tests::released;

use crate::compat::recorded::{Kept, replay_commands, text};

/// Starts the current server with the configuration of the recording.
fn start() -> ProcessServer {
    let config = released::previous().join("sqlite.toml");
    ProcessServer::start_with(&[("MEERKAT_CONFIG", config.to_str().expect("UTF-8"))])
}

#[test]
fn json_output_keeps_its_keys() {
    let server = start();
    server.account("juliet");
    let port = server.client_port();
    let _sessions =
        ["balcony", "chamber"].map(|resource| BlockingClient::login(port, "juliet", resource));
    let missing = replay_commands(&server, &released::previous(), "replies.txt", Kept::Keys);
    assert_eq!(missing, [""; 0]);
}

#[test]
fn metrics_and_http_paths_still_exist() {
    let version = released::previous();
    let server = start();
    let (_, page) = get(&address(&server, "metrics"), "/metrics");
    let now = metrics(&page);
    let then = text(&version, "metrics.txt");
    let missing: Vec<&str> = then
        .lines()
        .filter(|metric| !now.contains(*metric))
        .collect();
    assert_eq!(missing, [""; 0]);

    let paths = text(&version, "paths.txt");
    assert!(!paths.is_empty());
    for line in paths.lines() {
        let [port, path, status, kind] = line.split(' ').collect::<Vec<_>>()[..] else {
            panic!("{line}")
        };
        let (head, _) = get(&address(&server, port), path);
        let head = head.to_lowercase();
        assert!(
            head.starts_with(&format!("http/1.1 {status} ")),
            "{line}: {head}"
        );
        assert!(
            head.contains(&format!("content-type: {kind}")),
            "{line}: {head}"
        );
    }
}

/// Returns the address of the first `http` or `metrics` listener.
pub fn address(server: &ProcessServer, port: &str) -> String {
    let first = server.json(&["status"])["server"]["status"][port][0].take();
    first
        .as_str()
        .or_else(|| first["address"].as_str())
        .expect("an address")
        .to_owned()
}

/// Sends a GET request and returns the response's head and body.
pub fn get(address: &str, path: &str) -> (String, String) {
    get_with_headers(address, path, "")
}

/// Like `get`, with further header lines, each of which ends with CRLF.
pub fn get_with_headers(address: &str, path: &str, headers: &str) -> (String, String) {
    let mut stream = TcpStream::connect(address).expect("a connection");
    let request =
        format!("GET {path} HTTP/1.1\r\nHost: localhost\r\n{headers}Connection: close\r\n\r\n");
    stream.write_all(request.as_bytes()).expect("sent");
    let mut answer = String::new();
    stream.read_to_string(&mut answer).expect("an answer");
    let (head, body) = answer.split_once("\r\n\r\n").expect("a head");
    (head.to_owned(), body.to_owned())
}

/// Returns each metric name, alone, with each label, and with each label value. The form without a
/// value is for labels whose values are specific to one server.
fn metrics(page: &str) -> BTreeSet<String> {
    let samples = page
        .lines()
        .filter(|line| !line.starts_with('#'))
        .filter_map(|line| line.rsplit_once(' '));
    let mut found = BTreeSet::new();
    for (sample, _) in samples {
        let (name, labels) = sample.split_once('{').unwrap_or((sample, ""));
        found.insert(name.to_owned());
        for (label, value) in labels
            .trim_end_matches('}')
            .split("\",")
            .filter_map(|label| label.split_once("=\""))
        {
            found.insert(format!("{name} {label}"));
            found.insert(format!("{name} {label}={}", value.trim_end_matches('"')));
        }
    }
    found
}
