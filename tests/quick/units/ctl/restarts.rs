//! The commands that wait for a restarting server, against scripted responses.

use std::io::{BufRead, BufReader, Write};
use std::os::unix::net::UnixListener;
use std::path::PathBuf;
use std::time::Duration;

use meerkat_admin::socket::protocol::{COPY_IN_PROGRESS, Line};
use meerkat_admin::{Code, Refusal};
use meerkat_ctl::joining::JoinWatch;
use meerkat_ctl::json::ResultPath;
use meerkat_ctl::lifecycle;
use meerkat_installation::restart_failure::RestartFailure;
use tempfile::TempDir;

/// Answers each connection with the next response, and returns the socket.
fn serve(folder: &TempDir, responses: Vec<Line>) -> PathBuf {
    let socket = folder.path().join("ctl.sock");
    let listener = UnixListener::bind(&socket).unwrap();
    std::thread::spawn(move || {
        for response in responses {
            let mut stream = BufReader::new(listener.accept().unwrap().0);
            stream.read_line(&mut String::new()).unwrap();
            let line = serde_json::to_string(&response).unwrap();
            writeln!(stream.get_mut(), "{line}").unwrap();
        }
    });
    socket
}

fn ready(node: &str, status_code: &str) -> Line {
    let cluster = serde_json::json!({
        "node": node, "state": "up", "quorum": true, "voters": 1, "nodes": 1, "nodesUp": 1,
        "term": 1, "log": 1, "applied": 1, "snapshot": 0, "leaderChanges": 0, "elections": 0,
        "queuedParcels": 0, "queuedBytes": 0, "members": [], "upgradeWaitsFor": [], "lagMs": 0,
        "links": [],
    });
    Line::Done(serde_json::json!({
        "statusCode": status_code, "message": "", "version": "", "node": node,
        "pid": std::process::id(), "uptime": 0, "hosts": [], "dataDir": "", "configFile": "",
        "store": "", "database": "", "clients": [], "http": [], "servers": [], "components": [],
        "admin": [], "metrics": [], "sessions": 0, "ready": true, "conditions": [],
        "cluster": cluster,
    }))
}

fn starting(reason: &str) -> Line {
    Line::Refused(Refusal::new(Code::Unavailable, reason))
}

#[test]
fn started_waits_through_a_restart() {
    let folder = TempDir::new().unwrap();
    let responses = vec![
        ready("old", "STOPPING"),
        starting("no quorum"),
        ready("new", "RUNNING"),
    ];
    let socket = serve(&folder, responses);
    let path = ResultPath::new("server", "started");
    let mut out: Vec<u8> = Vec::new();
    assert!(lifecycle::started(&socket, 30, false, &path, &mut out).is_ok());
    assert_eq!(out, b"The server new is ready\n");
}

#[test]
fn only_a_copy_in_progress_extends_the_wait_for_a_join() {
    let folder = TempDir::new().unwrap();
    let responses = vec![
        ready("old", "RUNNING"),
        starting(COPY_IN_PROGRESS),
        starting(COPY_IN_PROGRESS),
        starting("the disk is full"),
    ];
    let socket = serve(&folder, responses);
    let waited = JoinWatch::new(&socket).until_ready(Duration::ZERO);
    let error = waited.unwrap_err().to_string();
    assert!(error.starts_with("timed out: the disk is full"), "{error}");
}

#[test]
fn only_a_new_exit_fails_a_join_even_if_the_server_is_back() {
    let folder = TempDir::new().unwrap();
    let socket = serve(&folder, (0..3).map(|_| ready("node", "RUNNING")).collect());
    RestartFailure::record(folder.path(), "an earlier error").unwrap();
    let watch = JoinWatch::new(&socket);
    assert_eq!(watch.until_ready(Duration::ZERO).unwrap(), "node");

    RestartFailure::record(folder.path(), "the cookies differ").unwrap();
    let error = watch.until_ready(Duration::ZERO).unwrap_err().to_string();
    assert_eq!(error, "the server has exited: the cookies differ");
}

#[test]
fn started_reports_the_previous_error_if_the_last_poll_times_out() {
    let folder = TempDir::new().unwrap();
    let socket = folder.path().join("ctl.sock");
    let listener = UnixListener::bind(&socket).unwrap();
    std::thread::spawn(move || {
        let mut kept = Vec::new();
        for (number, stream) in listener.incoming().enumerate() {
            let mut stream = BufReader::new(stream.unwrap());
            stream.read_line(&mut String::new()).unwrap();
            if number == 0 {
                let refusal = Refusal::new(Code::Unavailable, "it has left the cluster");
                let line = serde_json::to_string(&Line::Refused(refusal)).unwrap();
                writeln!(stream.get_mut(), "{line}").unwrap();
            }
            kept.push(stream);
        }
    });
    let path = ResultPath::new("server", "started");
    let failure = lifecycle::started(&socket, 1, false, &path, &mut Vec::new())
        .err()
        .unwrap();
    assert_eq!(failure.to_string(), "it has left the cluster");
}
