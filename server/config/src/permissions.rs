//! Explains why this process cannot use the data directory: the owner and mode of the path, and the
//! user of the process.

use std::fmt;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use rustix::fs::{Access, access};
use rustix::io::Errno;
use rustix::process::{getegid, geteuid};

use crate::Config;

/// The file in the data directory that holds the generated key of login tokens.
pub const TOKEN_KEY_FILE: &str = "fast.key";
/// The file in a Raft log's directory that holds the log. The crate `cluster` creates it.
pub const RAFT_LOG_FILE: &str = "raft.redb";
/// The file beside it that holds the newest entries.
pub const RAFT_JOURNAL_FILE: &str = "raft.journal";

/// The entries of the data directory that the server writes, besides those that the configuration
/// can move.
const WRITTEN: [&str; 3] = ["cluster", "cluster/node.json", "tls"];
/// The entries that the server only reads.
const READ: [&str; 4] = [
    TOKEN_KEY_FILE,
    "database.json",
    "tls/self-signed.crt",
    "tls/self-signed.key",
];

/// A file or directory that this process may not use.
#[derive(Debug, PartialEq, Eq)]
pub struct Denied {
    path: PathBuf,
    owner: u32,
    group: u32,
    mode: u32,
    cause: Cause,
}

#[derive(Debug, PartialEq, Eq)]
enum Cause {
    NotReadable,
    NotWritable,
    ReadOnlyFileSystem,
}

/// Returns the first path of the server's data that this process may not use.
pub fn audit(config: &Config, data_dir: &Path) -> Option<Denied> {
    let [system, fallback] = crate::default_data_dirs();
    if let Some(denied) = Denied::writing(data_dir) {
        // The fallback is only chosen when the system's directory is not writable, so that is the
        // one to fix.
        let skipped = (data_dir == fallback && system.exists()).then(|| Denied::writing(&system));
        return skipped.flatten().or(Some(denied));
    }
    let or_default =
        |path: &Option<PathBuf>, name: &str| path.clone().unwrap_or_else(|| data_dir.join(name));
    let mut written = Vec::from(WRITTEN.map(|name| data_dir.join(name)));
    let logs = std::fs::read_dir(data_dir.join("cluster"))
        .into_iter()
        .flatten()
        .flatten();
    for log in logs.map(|log| log.path()) {
        written.push(log.clone());
        written.extend([RAFT_LOG_FILE, RAFT_JOURNAL_FILE].map(|name| log.join(name)));
    }
    written.push(or_default(&config.storage.disk.path, "uploads"));
    written.push(or_default(&config.modules.mam.cold.path, "cold"));
    if config.storage.main == crate::MainStore::Sqlite {
        let database = config.storage.sqlite_path(data_dir);
        written.extend(database.parent().map(Path::to_owned));
        written.extend(
            ["", ".lock", "-wal", "-shm"]
                .map(|suffix| PathBuf::from(format!("{}{suffix}", database.display()))),
        );
    }
    let unwritable = written.iter().find_map(|path| Denied::writing(path));
    unwritable.or_else(|| {
        READ.iter()
            .find_map(|name| Denied::of(&data_dir.join(name), Cause::NotReadable))
    })
}

/// Formats an error message, followed by an explanation if permissions are a likely cause.
pub fn explain(error: &dyn fmt::Display, denied: Option<Denied>) -> String {
    match denied {
        Some(denied) => format!("{error}\n{denied}: {}", denied.advice()),
        None => error.to_string(),
    }
}

impl Denied {
    /// Checks a path, or the directory in which it would be created.
    pub fn writing(path: &Path) -> Option<Denied> {
        Denied::of_nearest(path, Cause::NotWritable)
    }

    /// Checks a file, or the directory that hides it.
    pub fn reading(path: &Path) -> Option<Denied> {
        Denied::of_nearest(path, Cause::NotReadable)
    }

    fn of_nearest(path: &Path, cause: Cause) -> Option<Denied> {
        let path = std::path::absolute(path).ok()?;
        Denied::of(path.ancestors().find(|path| path.exists())?, cause)
    }

    fn of(path: &Path, cause: Cause) -> Option<Denied> {
        let metadata = path.metadata().ok()?;
        let mut wanted = Access::READ_OK;
        wanted.set(Access::WRITE_OK, cause == Cause::NotWritable);
        wanted.set(Access::EXEC_OK, metadata.is_dir());
        let cause = if access(path, wanted).err()? == Errno::ROFS {
            Cause::ReadOnlyFileSystem
        } else {
            cause
        };
        let owner = metadata.uid();
        let group = metadata.gid();
        let mode = metadata.mode() & 0o7777;
        Some(Denied {
            path: path.to_owned(),
            owner,
            group,
            mode,
            cause,
        })
    }

    /// Returns the recommended fix for a configuration file. Any other closed directory around one
    /// is the data directory.
    pub(crate) fn advice_for_config(&self) -> String {
        if self.path.is_dir() && !self.path.starts_with("/etc") {
            self.advice()
        } else {
            "run with sudo, or give this user's group access".to_owned()
        }
    }

    /// Returns the recommended fix.
    pub fn advice(&self) -> String {
        let path = self.path.display();
        let user = geteuid().as_raw();
        let group = getegid().as_raw();
        match self.cause {
            Cause::ReadOnlyFileSystem => {
                "mount a writable volume there (systemd: ReadWritePaths=), or choose another directory"
                    .to_owned()
            }
            _ if self.owner == user => format!("change the mode of {path} with `chmod u+rwX`"),
            _ => format!(
                "run as the owner, or give the directory that Meerkat uses to this user (`chown -R {user}:{group}`; in \
                 Kubernetes set securityContext.fsGroup), or choose another directory"
            ),
        }
    }
}

impl fmt::Display for Denied {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let consequence = match self.cause {
            Cause::NotReadable => "which cannot read it",
            Cause::NotWritable => "which cannot write to it",
            Cause::ReadOnlyFileSystem => "but the file system is read-only",
        };
        write!(
            f,
            "{} belongs to user {} and group {} with mode {:04o}, and this process runs as user {} with group {}, \
             {consequence}",
            self.path.display(),
            named("/etc/passwd", self.owner),
            named("/etc/group", self.group),
            self.mode,
            named("/etc/passwd", geteuid().as_raw()),
            named("/etc/group", getegid().as_raw()),
        )
    }
}

/// Returns the name of a local user.
pub fn user_name(id: u32) -> Option<String> {
    name_in("/etc/passwd", id)
}

fn name_in(file: &str, id: u32) -> Option<String> {
    let entries = std::fs::read_to_string(file).ok()?;
    let id = id.to_string();
    let entry = entries
        .lines()
        .find(|line| line.split(':').nth(2) == Some(id.as_str()))?;
    entry.split(':').next().map(str::to_owned)
}

/// Returns `NAME (ID)`, or only the ID if the file has no entry for it, as is common in containers.
fn named(file: &str, id: u32) -> String {
    match name_in(file, id) {
        Some(name) => format!("{name} ({id})"),
        None => id.to_string(),
    }
}
