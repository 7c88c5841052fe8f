//! Checks the machine: the data directory and its disk, memory, and the open file limit.

use std::fs;
use std::io::ErrorKind;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use meerkat_base::disk_space::DiskSpace;
use meerkat_base::finding::{Finding, Level};
use meerkat_base::memory_pressure::OverloadStage;
use meerkat_base::path_status::may_exist;
use meerkat_config::permissions::{self, Denied};
use meerkat_config::{ColdStore, Config, IgnoredPostgresUrl, UploadStore};
use meerkat_net::open_files::{Budget, Limits};
use meerkat_node::{Node, UnknownLimit};

const MEGABYTE: u64 = 1 << 20;
/// Thresholds below which a check warns or fails.
const DISK_WARNING: u64 = 1024 * MEGABYTE;
const DISK_FAILED: u64 = 64 * MEGABYTE;
const INODES_FAILED: u64 = 1_000;
const MEMORY_WARNING: u64 = 256 * MEGABYTE;
const OPEN_FILES_FAILED: u64 = 256;

pub fn diagnose(config: &Config, data_dir: &Path, is_server: bool) -> Vec<Finding> {
    let ignored = config.storage.ignored_postgres_url(data_dir);
    let mut findings = Vec::from_iter(
        ignored
            .map(|ignored| Finding::warning("store", ignored.cause(), IgnoredPostgresUrl::ADVICE)),
    );
    findings.extend(disks(
        config,
        data_dir,
        permissions::audit(config, data_dir),
    ));
    findings.push(memory().unwrap_or_else(|| {
        let seen = "the free memory is unknown, because /proc/meminfo cannot be read";
        Finding::warning("memory", seen, "check it with the system's own tools")
    }));
    findings.push(open_files(config, is_server));
    findings
}

/// Checks the disks that the server needs.
pub fn disks(config: &Config, data_dir: &Path, denied: Option<Denied>) -> Vec<Finding> {
    let mut findings = disk(data_dir, denied);
    findings.extend(other_disks(config, data_dir));
    findings
}

pub fn disk(data_dir: &Path, denied: Option<Denied>) -> Vec<Finding> {
    let folder = nearest_existing(data_dir);
    if !folder.is_dir() {
        let (wanted, found) = (data_dir.display(), folder.display());
        let seen = format!("{wanted} cannot be created: {found} is not a directory");
        return vec![Finding::failed("disk", seen, "specify another directory")];
    }
    let mut findings = vec![free_space(data_dir, folder)];
    if let Some(denied) = denied {
        findings.push(Finding::failed("disk", denied.to_string(), denied.advice()));
    } else if let Err(error) = try_to_write(folder) {
        let fix = match error.kind() {
            ErrorKind::StorageFull | ErrorKind::QuotaExceeded => "free some space",
            ErrorKind::PermissionDenied => "make the server's user its owner",
            _ => "check its disk",
        };
        findings.push(Finding::failed(
            "disk",
            format!("{} is not writable: {error}", folder.display()),
            format!("{fix}, or specify another directory with --data or general.data_dir"),
        ));
    }
    findings
}

/// Checks the directories of the database, of uploads and of the cold archive, unless they are on the
/// data directory's disk.
fn other_disks(config: &Config, data_dir: &Path) -> Vec<Finding> {
    let database = database_file(config, data_dir);
    let upload = &config.modules.upload;
    let uploads = config.storage.disk.path.as_deref();
    let uploads = uploads.filter(|_| upload.enabled && upload.store == UploadStore::Disk);
    let cold = &config.modules.mam.cold;
    let cold = cold
        .path
        .as_deref()
        .filter(|_| cold.store == Some(ColdStore::Disk));
    let Some(own) = device(data_dir) else {
        return Vec::new();
    };
    let folders = database
        .as_deref()
        .and_then(Path::parent)
        .into_iter()
        .chain(uploads)
        .chain(cold);
    let others = folders.filter(|folder| device(folder) != Some(own));
    others.flat_map(|folder| disk(folder, None)).collect()
}

/// Checks the disk of the daily backups, unless it is the data directory's. The server works without
/// it, and the check `backup` reports a directory that is not writable.
pub(super) fn backup_disk(config: &Config, data_dir: &Path) -> Option<Finding> {
    let directory = config.storage.backup.path.as_deref()?;
    if device(directory)? == device(data_dir)? {
        return None;
    }
    let finding = free_space(directory, nearest_existing(directory));
    let advice =
        "free some space, lower storage.backup.keep, or move storage.backup.path to a larger disk";
    Some(match finding.level {
        Level::Ok => finding,
        Level::Warning | Level::Failed => Finding::warning("disk", finding.seen, advice),
    })
}

fn device(folder: &Path) -> Option<u64> {
    let about = nearest_existing(folder).metadata().ok()?;
    about.is_dir().then(|| about.dev())
}

/// Checks that the database of a running server still has its file.
pub fn deleted_database(config: &Config, data_dir: &Path) -> Option<Finding> {
    let file = database_file(config, data_dir)?;
    if meerkat_backends::backend(config, data_dir).is_file_replaced() {
        return Some(Finding::failed(
            "sqlite",
            format!("{} was replaced while the server uses it", file.display()),
            "the server still writes to the previous file: move that back, or stop the server and restore a backup with `meerkatctl db restore`",
        ));
    }
    if may_exist(&file) {
        return None;
    }
    Some(Finding::failed(
        "sqlite",
        format!(
            "{} was deleted or moved while the server uses it",
            file.display()
        ),
        "move it back, or restore a backup: the next start would create an empty database",
    ))
}

fn database_file(config: &Config, data_dir: &Path) -> Option<PathBuf> {
    let is_file = meerkat_backends::backend(config, data_dir).is_local_file();
    is_file.then(|| config.storage.sqlite_path(data_dir))
}

/// A directory that does not exist yet will be created on the disk of its nearest ancestor.
fn nearest_existing(path: &Path) -> &Path {
    // The last ancestor of a relative path is empty, and stands for the working directory.
    let existing = path.ancestors().find(|folder| folder.exists());
    existing.unwrap_or(Path::new("."))
}

fn free_space(data_dir: &Path, folder: &Path) -> Finding {
    let disk = match DiskSpace::of(folder) {
        Ok(disk) => disk,
        Err(error) => {
            return Finding::warning(
                "disk",
                format!("{}: {error}", folder.display()),
                "check the data directory's disk",
            );
        }
    };
    let (free, all) = (disk.free_bytes, disk.total_bytes);
    let (inodes, all_inodes) = (disk.free_inodes, disk.total_inodes);
    let percent = |part: u64, of: u64| (part * 100).checked_div(of).unwrap_or(100);
    let seen = format!(
        "{}: {} MiB free ({} %){}",
        data_dir.display(),
        free / MEGABYTE,
        percent(free, all),
        if all_inodes == 0 {
            String::new()
        } else {
            format!(", {inodes} inodes free ({} %)", percent(inodes, all_inodes))
        }
    );
    let advice = "free some space, or move the data directory (general.data_dir) to a larger disk: on a full disk no messages are saved, and senders get a temporary error";
    let few_inodes = all_inodes > 0 && inodes < INODES_FAILED;
    if free < DISK_FAILED || few_inodes {
        Finding::failed("disk", seen, advice)
    } else if free < DISK_WARNING
        || percent(free, all) < 5
        || (all_inodes > 0 && percent(inodes, all_inodes) < 5)
    {
        Finding::warning("disk", seen, advice)
    } else {
        Finding::ok("disk", seen)
    }
}

fn try_to_write(folder: &Path) -> std::io::Result<()> {
    let file: PathBuf = folder.join(format!(".doctor-{}", std::process::id()));
    let written = fs::write(&file, b"Does it take this?\n");
    // Removal fails if the file was never created.
    let _ = fs::remove_file(&file);
    written
}

fn memory() -> Option<Finding> {
    let text = fs::read_to_string("/proc/meminfo").ok()?;
    let bytes = |name: &str| -> Option<u64> {
        let line = text.lines().find_map(|line| line.strip_prefix(name))?;
        Some(line.split_whitespace().next()?.parse::<u64>().ok()? << 10)
    };
    let free = bytes("MemAvailable:")?;
    let all = bytes("MemTotal:")?;
    let seen = format!("{} of {} MiB are free", free / MEGABYTE, all / MEGABYTE);
    Some(if free < MEMORY_WARNING {
        Finding::warning(
            "memory",
            seen,
            "an idle session uses about 3 to 11 KB: add memory, or lower limits.connections",
        )
    } else {
        Finding::ok("memory", seen)
    })
}

/// Checks the memory budget of a running server.
pub fn memory_budget(node: &Node) -> Option<Finding> {
    const CHECK: &str = "memory budget";
    let Some(report) = node.memory_report() else {
        let cause = node.unknown_memory_limit()?;
        let seen = format!("there is no budget, because the memory limit is unknown: {cause}");
        return Some(Finding::warning(CHECK, seen, UnknownLimit::ADVICE));
    };
    let (used, budget) = (report.used_bytes / MEGABYTE, report.budget_bytes / MEGABYTE);
    let seen = format!("{used} of {budget} MiB are in use");
    let advice = "raise the memory limit or limits.memory_bytes, move other programs out of the server's cgroup, or add a node (docs/operate/overload.md)";
    Some(match report.stage {
        OverloadStage::Normal => Finding::ok(CHECK, seen),
        OverloadStage::Caches | OverloadStage::Hibernating => {
            Finding::warning(CHECK, format!("{seen}, and load is being shed"), advice)
        }
        OverloadStage::Logins | OverloadStage::Critical => {
            Finding::failed(CHECK, format!("{seen}, and new logins are refused"), advice)
        }
    })
}

fn open_files(config: &Config, is_server: bool) -> Finding {
    let budget = Budget::of(config);
    let Limits { soft, hard } = Limits::current();
    // The server raises its soft limit to the hard limit at start-up.
    let (subject, limit) = if is_server {
        ("this server", soft)
    } else {
        ("a server started from this shell", hard)
    };
    let seen = format!(
        "{subject} can open {limit} files, enough for about {} connections; limits.connections = {}",
        budget.capacity(limit),
        config.limits.connections
    );
    if is_server && budget.is_exhausted(limit) {
        Finding::failed(
            "limits",
            format!("{seen}; the limit is reached, and new connections are rejected"),
            budget.advice(),
        )
    } else if limit < OPEN_FILES_FAILED {
        Finding::failed("limits", seen, budget.advice())
    } else if budget.fits(limit) {
        Finding::ok("limits", seen)
    } else {
        Finding::warning("limits", seen, budget.advice())
    }
}
