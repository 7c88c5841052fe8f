//! The SQLite store in a child process that is killed at arbitrary points or runs out of disk
//! space.

use std::collections::{BTreeSet, HashSet};
use std::io::{BufRead, BufReader, Lines, Write};
use std::path::Path;
use std::process::{Child, ChildStdin, ChildStdout, Command, Stdio};

use meerkat_backends::sqlite::{Options, Sqlite};
use meerkat_storage::{AccountNumber, MessageId, OfflineQueue, Rosters, Store, Users};
use meerkat_tests::failing_sync::FailingSync;
use sqlx::ConnectOptions;
use sqlx::sqlite::SqliteConnectOptions;
use tempfile::TempDir;
use xmpp_core::BareJid;

const CHILD: &str = env!("CARGO_BIN_EXE_store_child");
const ROUNDS: usize = 20;

/// The children's reports over all rounds. `accounts` covers the latest round only.
#[derive(Default)]
struct Report {
    saved: BTreeSet<u64>,
    taking: BTreeSet<u64>,
    accounts: HashSet<String>,
    roster: u64,
}

/// After a kill at any point, the store has every acknowledged write and reuses no ID. Few of the
/// messages that clients acknowledged are queued again.
#[tokio::test]
async fn a_kill_loses_nothing_that_was_acknowledged() {
    let folder = TempDir::new().expect("a temporary directory");
    let path = folder.path().join("meerkat.db");
    let mut report = Report::default();
    for round in 0..ROUNDS {
        let lines = run_and_kill(&path, 1 + round * round * 10);
        let newest = report.saved.last().copied().unwrap_or(0);
        report.accounts.clear();
        for line in &lines {
            record(&mut report, line, newest);
        }
        let repeated = check(&path, &report).await;
        println!(
            "round {round}: {} lines, {repeated} acknowledged messages are queued again",
            lines.len()
        );
    }
    check_rows(&path).await;
    assert!(
        report.saved.len() > 4096,
        "only {} messages: too few for an indexing batch",
        report.saved.len()
    );
    assert!(report.taking.len() > 1000 && report.accounts.len() > 10 && report.roster > 10);
}

/// Kills the child after `count` lines and returns its output. Lines printed before the kill took
/// effect count as acknowledged too.
fn run_and_kill(path: &Path, count: usize) -> Vec<String> {
    let mut child = Command::new(CHILD)
        .arg(path)
        .arg("run")
        .stdout(Stdio::piped())
        .spawn()
        .expect("starts");
    let stdout = child.stdout.take().expect("piped");
    let mut lines = BufReader::new(stdout).lines();
    let mut received: Vec<String> = lines
        .by_ref()
        .take(count)
        .map(|line| line.expect("text"))
        .collect();
    child.kill().expect("kills");
    received.extend(lines.map_while(Result::ok));
    child.wait().expect("ends");
    assert_eq!(
        received.first().map(String::as_str),
        Some("open"),
        "{received:?}"
    );
    received
}

fn record(report: &mut Report, line: &str, newest: u64) {
    let mut words = line.split(' ');
    let kind = words.next();
    let ids: Vec<u64> = words.clone().filter_map(|word| word.parse().ok()).collect();
    match (kind, words.next()) {
        (Some("saved"), _) => {
            for id in ids {
                assert!(id > newest && report.saved.insert(id), "{id} was reused");
            }
        }
        (Some("taking"), _) => report.taking.extend(ids),
        (Some("roster"), _) => report.roster = ids[0],
        (Some("created"), Some(jid)) => {
            report.accounts.insert(jid.to_owned());
        }
        _ => assert_eq!(line, "open"),
    }
}

/// Opens the store, which checks the whole file, and compares it with the reports. Returns how many
/// acknowledged messages are queued again, after acknowledging them again.
async fn check(path: &Path, report: &Report) -> usize {
    let store = Sqlite::open(Options::new(path))
        .await
        .expect("the store opens");
    let romeo = BareJid::parse("romeo@example.com").expect("an address");
    let romeo = store
        .account(&romeo)
        .await
        .expect("reads")
        .map_or(AccountNumber(0), |account| account.number);
    let waiting = store
        .waiting(romeo, MessageId(0), 1_000_000)
        .await
        .expect("reads");
    assert!(
        waiting
            .iter()
            .all(|message| message.stanza.starts_with(b"message "))
    );
    assert!(waiting.is_sorted_by(|one, next| one.id < next.id));
    assert_eq!(store.count_queued(romeo).await, Ok(waiting.len() as u64));
    let waiting: BTreeSet<u64> = waiting.iter().map(|message| message.id.0).collect();
    let lost: Vec<&u64> = report
        .saved
        .iter()
        .filter(|id| !report.taking.contains(id) && !waiting.contains(id))
        .collect();
    assert!(lost.is_empty(), "{lost:?} were acknowledged, and are lost");
    for jid in &report.accounts {
        let jid = BareJid::parse(jid).expect("an address");
        assert!(
            store.account(&jid).await.expect("reads").is_some(),
            "{jid} was acknowledged, and is lost"
        );
    }
    assert!(store.roster(romeo).await.expect("reads").version.counter >= report.roster);
    let again: Vec<u64> = waiting.intersection(&report.taking).copied().collect();
    for id in &again {
        store.acknowledged(romeo, MessageId(*id));
    }
    store.close().await;
    again.len()
}

/// Checks that no crash has left a message without an entry, or an entry without its message.
async fn check_rows(path: &Path) {
    let store = Sqlite::open(Options::new(path))
        .await
        .expect("the store opens");
    // Each health check is a commit, followed by one batch of maintenance.
    for _ in 0..100 {
        store.health().await.expect("writes");
    }
    store.close().await;
    let mut connection = SqliteConnectOptions::new()
        .filename(path)
        .connect()
        .await
        .expect("connects");
    for (description, sql) in [
        ("ranges to delete", "SELECT length(dead) FROM progress"),
        (
            "messages without an entry",
            "SELECT count(*) FROM message WHERE id <= (SELECT indexed FROM progress)
             AND id NOT IN (SELECT id FROM waiting)",
        ),
        (
            "entries without a message",
            "SELECT count(*) FROM waiting WHERE id NOT IN (SELECT id FROM message)",
        ),
    ] {
        let count: i64 = sqlx::query_scalar(sql)
            .fetch_one(&mut connection)
            .await
            .expect("valid SQL");
        assert_eq!(count, 0, "{description}");
    }
}

/// Fills and frees a 2 MB disk while the store runs on it.
#[test]
fn full_disk_rejects_writes_until_space_is_freed() {
    let folder = TempDir::new().expect("a temporary directory");
    let Some(mut child) = ChildProcess::on_small_disk(folder.path()) else {
        meerkat_tests::skip("no permission to mount a disk");
        return;
    };
    assert_eq!(child.query("create romeo@example.com"), "account 1");
    assert_eq!(child.query("save 1 10 1000"), "saved Some(1) Some(10)");
    let ballast = folder.path().join("ballast").display().to_string();
    assert_eq!(child.query(&format!("fill {ballast}")), "done");
    let mut saved = 10;
    let refused = loop {
        let answer = child.query("save 1 10 1000");
        if answer.starts_with("error") {
            break answer;
        }
        saved += 10;
    };
    assert!(
        refused.starts_with("error full") && refused.contains("meerkat.db"),
        "{refused}"
    );
    assert_eq!(child.query("count 1"), format!("count {saved}"));
    assert!(
        child
            .query("create juliet@example.com")
            .starts_with("error full")
    );

    assert_eq!(child.query(&format!("remove {ballast}")), "done Ok(())");
    assert!(child.query("save 1 10 1000").starts_with("saved"));
    assert_eq!(child.query("count 1"), format!("count {}", saved + 10));
    assert_eq!(child.query("create juliet@example.com"), "account 2");
}

/// Data may be lost after a failed sync, even if the next sync succeeds. The WAL may then have a
/// hole, and recovery after a power failure would stop there.
#[test]
fn failed_sync_forces_a_checkpoint_before_the_next_acknowledgement() {
    let folder = TempDir::new().expect("a temporary directory");
    let disk = FailingSync::new();
    let path = folder.path().join("meerkat.db");
    let mut command = Command::new(CHILD);
    command
        .arg(&path)
        .arg("talk")
        .envs(disk.environment("-wal"));
    let mut child = ChildProcess::to(&mut command).expect("opens");
    assert_eq!(child.query("create romeo@example.com"), "account 1");
    assert_eq!(child.query("save 1 10 1000"), "saved Some(1) Some(10)");
    // The WAL gets a new salt whenever it is reset
    // (https://www.sqlite.org/fileformat2.html#walformat).
    let salt = || std::fs::read(path.with_extension("db-wal")).expect("a log")[16..24].to_vec();
    let before = salt();
    disk.fail();
    assert!(
        child
            .query("save 1 10 1000")
            .starts_with("error unavailable")
    );
    assert!(disk.has_failed());
    assert!(child.query("save 1 10 1000").starts_with("saved"));
    assert_ne!(salt(), before, "the WAL was reset");
    assert_eq!(child.query("count 1"), "count 20");
}

/// Only checkpoints sync the main database file, and they run concurrently with commits.
#[test]
fn failed_checkpoint_loses_no_acknowledged_write() {
    let folder = TempDir::new().expect("a temporary directory");
    let disk = FailingSync::new();
    let path = folder.path().join("meerkat.db");
    let mut command = Command::new(CHILD);
    command
        .arg(&path)
        .arg("talk")
        .envs(disk.environment("meerkat.db"));
    let mut child = ChildProcess::to(&mut command).expect("opens");
    assert_eq!(child.query("create romeo@example.com"), "account 1");
    disk.fail();
    let mut saved = 0;
    while !disk.has_failed() {
        assert!(saved < 2000, "there was no checkpoint");
        assert!(child.query("save 1 10 100000").starts_with("saved"));
        saved += 10;
    }
    // The next commit checkpoints the WAL first, which may fail while a reader is active.
    for _ in 0..3 {
        assert!(child.query("save 1 10 1000").starts_with("saved"));
    }
    assert_eq!(child.query("count 1"), format!("count {}", saved + 30));
    drop(child);
    let mut child =
        ChildProcess::to(Command::new(CHILD).arg(&path).arg("talk")).expect("opens again");
    assert_eq!(child.query("count 1"), format!("count {}", saved + 30));
}

/// File permissions do not apply to root, so under root the child runs as another user.
#[test]
fn a_file_that_cannot_be_written_is_refused_with_its_name() {
    use std::os::unix::fs::PermissionsExt;
    use std::os::unix::process::CommandExt;
    let folder = TempDir::new().expect("a temporary directory");
    let path = folder.path().join("meerkat.db");
    let mut child = ChildProcess::to(Command::new(CHILD).arg(&path).arg("talk")).expect("opens");
    assert_eq!(child.query("create romeo@example.com"), "account 1");
    drop(child);
    let permit = |path: &Path, mode| {
        std::fs::set_permissions(path, std::fs::Permissions::from_mode(mode)).expect("sets");
    };
    permit(folder.path(), 0o777);
    permit(&path, 0o444);
    permit(&folder.path().join("meerkat.db.lock"), 0o666);

    // Run a copy, because other users may have no access to the build directory.
    let copy = folder.path().join("child");
    // If this process wrote it, another test's child could inherit the descriptor (ETXTBSY).
    let copied = Command::new("cp").arg(CHILD).arg(&copy).status();
    assert!(copied.expect("cp starts").success());
    let mut command = Command::new(&copy);
    command.arg(&path).arg("talk");
    if std::fs::metadata("/proc/self")
        .is_ok_and(|this| std::os::unix::fs::MetadataExt::uid(&this) == 0)
    {
        command.uid(65_534).gid(65_534);
    }
    let refused = ChildProcess::to(&mut command)
        .err()
        .expect("it does not open");
    assert!(
        refused.starts_with("error unavailable") && refused.contains("meerkat.db"),
        "{refused}"
    );
}

/// A child process that executes commands from its standard input.
struct ChildProcess {
    child: Child,
    stdin: Option<ChildStdin>,
    lines: Lines<BufReader<ChildStdout>>,
}

impl ChildProcess {
    /// Starts the child. If it fails to open its store, returns the line that it printed instead.
    fn to(command: &mut Command) -> Result<ChildProcess, String> {
        let mut child = command
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .expect("starts");
        let stdin = child.stdin.take();
        let stdout = child.stdout.take().expect("piped");
        let mut child_process = ChildProcess {
            child,
            stdin,
            lines: BufReader::new(stdout).lines(),
        };
        match child_process.record() {
            line if line == "open" => Ok(child_process),
            other => Err(other),
        }
    }

    /// Starts the child in its own mount namespace, with a small tmpfs mounted on `folder`.
    fn on_small_disk(folder: &Path) -> Option<ChildProcess> {
        let script = format!(
            "mount -t tmpfs -o size=2m tmpfs {0} && exec {CHILD} {0}/meerkat.db talk",
            folder.display()
        );
        [&["-m"][..], &["-r", "-m"]]
            .into_iter()
            .find_map(|namespaces| {
                let mut unshare = Command::new("unshare");
                ChildProcess::to(
                    unshare
                        .args(namespaces)
                        .args(["sh", "-c", &script])
                        .stderr(Stdio::null()),
                )
                .ok()
            })
    }

    fn query(&mut self, line: &str) -> String {
        let stdin = self.stdin.as_mut().expect("piped");
        stdin
            .write_all(format!("{line}\n").as_bytes())
            .expect("it listens");
        self.record()
    }

    /// Returns the child's next line, or an empty string if it has exited.
    fn record(&mut self) -> String {
        self.lines.next().and_then(Result::ok).unwrap_or_default()
    }
}

impl Drop for ChildProcess {
    fn drop(&mut self) {
        // The child exits at the end of its input.
        self.stdin = None;
        let _ = self.child.wait();
    }
}
