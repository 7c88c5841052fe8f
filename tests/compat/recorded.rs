//! Compares the recorded output of earlier releases with the current output.

use std::path::Path;

use meerkat_tests::process::server::{ProcessServer, tool};
use serde_json::Value;

pub fn text(version: &Path, name: &str) -> String {
    std::fs::read_to_string(version.join(name)).unwrap_or_else(|error| panic!("{name}: {error}"))
}

/// The input of `account importUsers`, as in `tests/compat/write`.
const INPUT: &str = "nurse,localhost,secret\n";

/// Replays every command of a transcript. Returns a description of each response that lacks
/// recorded data.
pub fn replay_commands(
    server: &ProcessServer,
    version: &Path,
    name: &str,
    kept: Kept,
) -> Vec<String> {
    let (config, data) = (version.join("sqlite.toml"), server.data());
    let [config, data] = [&config, &data].map(|path| path.to_str().expect("UTF-8"));
    let mut missing = Vec::new();
    for (command, then) in transcript(version, name) {
        let mut words = Vec::from_iter(command.iter().map(String::as_str));
        words.push("--json");
        // `db` commands read the server's configuration instead of using the control socket.
        let output = if words[0] == "db" {
            words.extend(["--config", config, "--data", data]);
            tool(&words, "")
        } else {
            server.ctl_with_input(&words, INPUT)
        };
        let (out, error) = (&output.out, &output.error);
        let now = serde_json::from_str(out).unwrap_or(Value::Null);
        let lost = lacks(&then, &now, kept);
        missing.extend(lost.map(|lost| format!("{command:?}: {lost}; output: {out}{error}")));
    }
    missing
}

/// Returns each command of a transcript with its response.
pub fn transcript(version: &Path, name: &str) -> Vec<(Vec<String>, Value)> {
    let transcript = text(version, name);
    let lines = Vec::from_iter(transcript.lines());
    let (exchanges @ [_, ..], []) = lines.as_chunks::<2>() else {
        panic!("{name}: expected alternating command and response lines");
    };
    let parse = |[command, response]: &[&str; 2]| -> (Vec<String>, Value) {
        let command = serde_json::from_str(command).expect("a command");
        (command, serde_json::from_str(response).expect("JSON"))
    };
    exchanges.iter().map(parse).collect()
}

/// The parts of a recorded value that must be preserved.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kept {
    /// All values, in the same order.
    Values,
    /// The keys, with the same JSON types.
    Keys,
    /// All values, in any order.
    Members,
}

/// Describes the first part of `then` that is missing or different in `now`. Additions are allowed.
pub fn lacks(then: &Value, now: &Value, kept: Kept) -> Option<String> {
    match (then, now) {
        (Value::Object(then), Value::Object(now)) => then.iter().find_map(|(key, then)| {
            let lost = now
                .get(key)
                .map_or(Some("gone".to_owned()), |now| lacks(then, now, kept));
            lost.map(|lost| format!("{key} {lost}"))
        }),
        (Value::Array(then), Value::Array(now)) => match kept {
            Kept::Values if then.len() != now.len() => {
                Some(format!("has {}, not {}", now.len(), then.len()))
            }
            Kept::Values => then
                .iter()
                .zip(now)
                .find_map(|(then, now)| lacks(then, now, kept)),
            // All elements of a list have the same shape.
            Kept::Keys => match (then.first(), now.first()) {
                (Some(then), Some(now)) => lacks(then, now, kept),
                (Some(_), None) => Some("empty".to_owned()),
                (None, _) => None,
            },
            Kept::Members => {
                let missing = then
                    .iter()
                    .find(|then| now.iter().all(|now| lacks(then, now, kept).is_some()));
                missing.map(|missing| format!("without {missing}"))
            }
        },
        _ if kept == Kept::Keys => {
            let is_same =
                then.is_null() || std::mem::discriminant(then) == std::mem::discriminant(now);
            (!is_same).then(|| format!("{now}, which was {then}"))
        }
        _ => (then != now).then(|| format!("{now}, not {then}")),
    }
}

#[test]
fn comparison_reports_removals_and_allows_additions() {
    let json = |text: &str| serde_json::from_str::<Value>(text).expect("JSON");
    let then = json(r#"{"list":[{"jid":"a","age":1}],"old":null}"#);
    let more = json(r#"{"list":[{"jid":"a","age":1,"new":2}],"old":null,"new":[]}"#);
    let other = json(r#"{"list":[{"jid":"b","age":2},{"jid":"a","age":1}],"old":"x"}"#);
    let renamed = json(r#"{"list":[{"jid":"a","years":1}],"old":null}"#);
    for kept in [Kept::Values, Kept::Keys, Kept::Members] {
        assert_eq!(lacks(&then, &more, kept), None);
        assert!(
            lacks(&then, &renamed, kept).is_some_and(|lost| lost.starts_with("list")),
            "{kept:?}"
        );
    }
    assert_eq!(lacks(&then, &other, Kept::Keys), None);
    assert_eq!(
        lacks(&then, &other, Kept::Values).as_deref(),
        Some("list has 2, not 1")
    );
    assert_eq!(lacks(&then["list"], &other["list"], Kept::Members), None);
    assert!(lacks(&other["list"], &then["list"], Kept::Members).is_some());
    assert_eq!(
        lacks(&json("[1]"), &json("[]"), Kept::Keys).as_deref(),
        Some("empty")
    );
    assert_eq!(
        lacks(&json("1"), &json("\"1\""), Kept::Keys).as_deref(),
        Some("\"1\", which was 1")
    );
}
