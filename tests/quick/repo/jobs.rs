//! Background jobs run on the `JobRunner` (ARCHITECTURE.md, "Cross-cutting rules").

use std::collections::BTreeSet;
use std::fs;

use crate::repo::layers::{code, source_files};
use crate::repo::root;

/// The jobs that have their own loop, because they serve a socket, a queue or a connection. Each
/// has the paths below `server` in which it records its errors. `name` is a listener's variable.
#[rustfmt::skip]
const OWN_LOOPS: &[(&str, &[&str])] = &[
    // Listeners
    ("name", &["transport/src/listener.rs"]),
    ("admin listener", &[]),
    ("control socket", &[]),
    ("HTTP listener", &[]),
    ("metrics listener", &[]),
    ("TURN", &[]),
    // Writers, and other readers of a queue
    ("acknowledgement writer", &["backends/src/postgres/maintenance.rs"]),
    ("audit log", &["admin/src/audit"]),
    ("commit queue", &[]),
    ("events", &["services/src/events"]),
    ("logout writer", &["backends/src/postgres/logouts.rs"]),
    ("PostgreSQL writer", &["backends/src/postgres/writer.rs"]),
    ("replication", &["backends/src/replicated/applier.rs", "backends/src/replicated/copies"]),
    ("room claims", &[]),
    ("route opener", &[]),
    ("SQLite writer", &["backends/src/sqlite/writer"]),
    ("trace export", &["telemetry/src/otlp.rs"]),
    // Protocols, whose states are not steps that repeat
    ("copy verification", &["backends/src/replicated/comparison"]),
    ("database monitor", &["backends/src/postgres/primary/selection.rs"]),
    ("membership", &["membership/src/joining.rs"]),
    ("ACME", &["services/src/acme"]),
    ("token key", &[]),
];

#[test]
fn only_the_listed_jobs_have_their_own_loop() {
    let server = root().join("server");
    let (mut spawned, mut recording) = (BTreeSet::new(), Vec::new());
    for file in source_files(&server) {
        let path = file.strip_prefix(&server).expect("a file of the server");
        if path.starts_with("base/src/task") {
            continue;
        }
        let mut listed_paths = OWN_LOOPS.iter().flat_map(|(_, paths)| *paths);
        let may_record = listed_paths.any(|listed| path.starts_with(listed));
        let text = fs::read_to_string(&file).expect("a source file");
        for (number, line) in code(&text) {
            spawned.extend(spawned_job(line).map(str::to_owned));
            if !may_record && line.contains("job::record_") {
                recording.push(format!("{}:{number}", path.display()));
            }
        }
    }
    let listed = BTreeSet::from_iter(OWN_LOOPS.iter().map(|(name, _)| (*name).to_owned()));
    let unlisted = Vec::from_iter(spawned.difference(&listed));
    assert!(unlisted.is_empty(), "use a `JobRunner` for {unlisted:?}");
    let gone = Vec::from_iter(listed.difference(&spawned));
    assert!(gone.is_empty(), "remove {gone:?} from `OWN_LOOPS`");
    assert!(
        recording.is_empty(),
        "return the error from the step, and the runner records it: {recording:?}"
    );
}

/// Returns the argument of `Task::job`, without its quotes.
fn spawned_job(line: &str) -> Option<&str> {
    let (_, rest) = line.split_once("Task::job(")?;
    Some(rest.split(')').next()?.trim_matches('"'))
}
