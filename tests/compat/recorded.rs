//! Compares the recorded output of earlier releases with the current output.

use std::path::{Path, PathBuf};

use meerkat_tests::process::server::{CommandOutput, ProcessServer, tool};
use meerkat_tests::released::releases;
use serde_json::Value;

/// Returns the directories of all recorded versions.
pub fn versions() -> Vec<PathBuf> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("compat");
    let entries = std::fs::read_dir(folder)
        .expect("the directory exists")
        .flatten()
        .map(|entry| entry.path());
    let versions: Vec<PathBuf> = entries
        .filter(|path| path.join("help.txt").is_file())
        .collect();
    assert!(!versions.is_empty(), "no version is recorded");
    versions
}

/// Returns whether `tests/compat/releases.txt` lists the version. The others are snapshots between
/// two releases.
pub fn is_release(version: &Path) -> bool {
    releases().any(|(_, commit)| version.ends_with(commit))
}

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
    compare(&run_commands(server, version, name), version, name, kept)
}

/// Returns the lines of a transcript, in which commands and responses alternate.
pub fn transcript(version: &Path, name: &str) -> Vec<Value> {
    let transcript = text(version, name);
    let lines: Vec<Value> = transcript
        .lines()
        .map(|line| serde_json::from_str(line).expect("a line of JSON"))
        .collect();
    assert!(
        !lines.is_empty() && lines.len().is_multiple_of(2),
        "{name}: expected alternating command and response lines"
    );
    lines
}

pub fn run_commands(server: &ProcessServer, version: &Path, name: &str) -> Vec<CommandOutput> {
    let config = version.join("sqlite.toml");
    let mut outputs = Vec::new();
    for exchange in transcript(version, name).chunks(2) {
        let words = exchange[0]
            .as_array()
            .expect("a command")
            .iter()
            .map(|word| word.as_str().expect("a word"));
        let words: Vec<&str> = words.collect();
        // `db` commands read the server's configuration instead of using the control socket.
        let output = if words[0] == "db" {
            let config = config.to_string_lossy();
            let data = server.data();
            tool(
                &[
                    &words[..],
                    &[
                        "--json",
                        "--config",
                        &config,
                        "--data",
                        &data.to_string_lossy(),
                    ],
                ]
                .concat(),
                "",
            )
        } else {
            server.ctl_with_input(&[&words[..], &["--json"]].concat(), INPUT)
        };
        outputs.push(output);
    }
    outputs
}

/// Returns a description of each output that lacks data of the transcript's response.
pub fn compare(outputs: &[CommandOutput], version: &Path, name: &str, kept: Kept) -> Vec<String> {
    let mut missing = Vec::new();
    for (exchange, output) in transcript(version, name).chunks(2).zip(outputs) {
        let now = serde_json::from_str(&output.out).unwrap_or(Value::Null);
        let lost = lacks(&exchange[1], &now, kept);
        missing.extend(lost.map(|lost| {
            format!(
                "{}: {lost}; output: {}{}",
                exchange[0], output.out, output.error
            )
        }));
    }
    missing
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
fn every_release_is_recorded() {
    let recorded = versions().into_iter().filter(|version| is_release(version));
    assert_eq!(recorded.count(), releases().count());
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
