//! The current `meerkatctl` against servers of the previous and of a later release, which a mock
//! socket plays.

use std::io::{BufRead, BufReader, Write};
use std::os::unix::net::UnixListener;

use meerkat_tests::process::server::{CommandOutput, tool};
use meerkat_tests::released;
use serde_json::{Value, json};

use crate::compat::recorded::transcript;

/// Commands whose recorded output is not simply the server's response.
const COMPOSED_BY_THE_TOOL: [&str; 4] = ["db", "importUsers", "exportData", "stop"];

#[test]
fn results_of_the_previous_release_are_printed_as_text() {
    for (words, output) in transcript(&released::previous(), "replies.txt") {
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        let Some(result) = only_value(&output["data"]).and_then(only_value) else {
            continue;
        };
        if words.iter().any(|word| COMPOSED_BY_THE_TOOL.contains(word)) {
            continue;
        }
        let response: Vec<Value> = match result.as_array() {
            Some(items) if !words.starts_with(&["session", "kickUser"]) => {
                let lines = items.iter().map(|item| json!({ "item": item }));
                lines.chain([json!({ "end": items.len() })]).collect()
            }
            _ => vec![json!({ "done": result })],
        };
        // `meerkatctl` prints JSON if a result does not fit its type.
        let printed = with_response(&words, &response);
        assert!(
            printed.code <= 1 && !printed.out.contains("{\""),
            "{words:?}: {}{}",
            printed.out,
            printed.error
        );
    }
}

#[test]
fn unknown_fields_of_a_later_release_stay_in_json() {
    let result = json!({ "bytes": 2, "files": 1, "later": [null] });
    let response = [json!({ "done": result })];
    assert_eq!(
        with_response(&["upload", "usage"], &response).done(),
        "1 files, 2 bytes\n"
    );
    assert_eq!(
        with_response(&["upload", "usage", "--json"], &response).done(),
        format!("{}\n", json!({ "data": { "upload": { "usage": result } } }))
    );
}

#[test]
fn check_in_an_unknown_format_does_not_pass() {
    let output = with_response(&["mam", "verify"], &[json!({ "done": { "later": 1 } })]);
    assert_eq!(output.code, 1, "{}", output.error);
    assert_eq!(output.out, "{\"later\":1}\n");
}

fn only_value(object: &Value) -> Option<&Value> {
    object.as_object()?.values().next()
}

/// Runs `meerkatctl` against a socket that sends these lines in response to the first request.
fn with_response(words: &[&str], response: &[Value]) -> CommandOutput {
    let folder = tempfile::tempdir().expect("a directory");
    let socket = folder.path().join("ctl.sock");
    let listener = UnixListener::bind(&socket).expect("a socket");
    let response: String = response.iter().map(|line| format!("{line}\n")).collect();
    std::thread::spawn(move || {
        let mut stream = BufReader::new(listener.accept().expect("a connection").0);
        stream.read_line(&mut String::new()).expect("a request");
        stream
            .get_mut()
            .write_all(response.as_bytes())
            .expect("sent");
    });
    let socket = socket.to_str().expect("UTF-8");
    tool(&[words, &["--socket", socket]].concat(), "")
}
