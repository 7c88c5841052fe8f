//! Checks that a recent backup exists. A problem is only a warning, because the server works.

use std::path::Path;
use std::time::Duration;

use meerkat_backends::maintenance::backup::daily::DailyBackups;
use meerkat_backends::maintenance::backup::{BackupError, manual};
use meerkat_base::finding::Finding;
use meerkat_base::task::job;
use meerkat_base::time::{Clock, DAY, Millis};
use meerkat_config::{Config, Environment};
use meerkat_node::{Node, backups};

use super::STORE_TIMEOUT;
use super::dns::is_local_name;
use super::machine::backup_disk;

const CHECK: &str = "backup";
const DISK_TIMEOUT: Duration = Duration::from_secs(10);
const HOUR: Millis = DAY / 24;
const DAILY_MAX_AGE: Millis = 2 * DAY;
/// Long enough for a weekly cron job.
const MANUAL_MAX_AGE: Millis = 8 * DAY;
/// The time after a start in which the first attempt may be outstanding.
const FIRST_ATTEMPT_WITHIN: Duration = Duration::from_hours(1);

/// Returns the time of the last backup of any node, if the store has one.
pub(super) async fn last_in_cluster(node: Option<&Node>) -> Option<Millis> {
    let read = tokio::time::timeout(STORE_TIMEOUT, node?.last_backup_in_cluster());
    // The `store` check reports a failure.
    read.await.ok()?.ok()?
}

/// Checks the backups and their disk. That is often a network file system, which may hang.
pub(super) async fn diagnose(
    config: &Config,
    data_dir: &Path,
    node: Option<&Node>,
) -> Vec<Finding> {
    let (config, data_dir) = (config.clone(), data_dir.to_owned());
    let uptime = node.map(|node| node.started.elapsed());
    let in_cluster = last_in_cluster(node).await;
    let checked = tokio::task::spawn_blocking(move || {
        let backups = diagnose_files(&config, &data_dir, uptime, in_cluster);
        Vec::from_iter(backups.into_iter().chain(backup_disk(&config, &data_dir)))
    });
    let findings = tokio::time::timeout(DISK_TIMEOUT, checked).await;
    findings.ok().and_then(Result::ok).unwrap_or_else(|| {
        let seen = "the directory of the backups does not respond";
        vec![Finding::warning(CHECK, seen, "check its file system")]
    })
}

/// Performs blocking I/O. `uptime` is that of the running server. A store in memory has no finding,
/// unless backups are configured.
pub(super) fn diagnose_files(
    config: &Config,
    data_dir: &Path,
    uptime: Option<Duration>,
    in_cluster: Option<Millis>,
) -> Option<Finding> {
    let now = Clock::System.now();
    let unsupported = meerkat_backends::backend(config, data_dir).backup().err();
    Some(match (config.storage.backup.path.as_deref(), unsupported) {
        (Some(_), Some(error)) => Finding::warning(
            CHECK,
            format!("storage.backup.path has no effect: {error}"),
            "remove that key",
        ),
        (Some(directory), None) => diagnose_daily(directory, uptime, now),
        (None, Some(BackupError::UsePgDump)) => diagnose_postgres(data_dir, now),
        (None, Some(_)) => return None,
        (None, None) => diagnose_manual(config, data_dir, in_cluster, now),
    })
}

fn diagnose_daily(directory: &Path, uptime: Option<Duration>, now: Millis) -> Finding {
    let shown = directory.display();
    let advice = "check the free space of storage.backup.path, and that the server may write there; it retries within 15 minutes (docs/operate/backup.md)";
    let backups = match DailyBackups::read(directory, now) {
        Ok(backups) => backups,
        Err(error) => {
            let seen = format!("failed to list the daily backups: {error}");
            return Finding::warning(CHECK, seen, advice);
        }
    };
    let latest = backups.latest();
    let seen = match latest {
        Some(latest) => format!(
            "the last of {} in {shown} was taken {}",
            backups.count(),
            describe_age(latest.time, now)
        ),
        None => format!("{shown} has no backup yet"),
    };
    let is_recent = latest.is_some_and(|latest| is_within(DAILY_MAX_AGE, latest.time, now));
    match (uptime, last_error()) {
        (Some(_), Some(error)) => {
            let seen = format!("{seen}, and the last attempt failed: {error}");
            Finding::warning(CHECK, seen, advice)
        }
        _ if is_recent => Finding::ok(CHECK, seen),
        (Some(uptime), None) if latest.is_none() || uptime < FIRST_ATTEMPT_WITHIN => {
            Finding::ok(CHECK, format!("{seen}; the server is about to take one"))
        }
        (Some(_), None) => Finding::warning(CHECK, seen, advice),
        (None, _) if latest.is_none() => Finding::ok(
            CHECK,
            format!("{seen}; the server takes one after its start"),
        ),
        (None, _) => Finding::warning(CHECK, seen, "start the server, which then takes one"),
    }
}

/// Returns the error of this process's last attempt, if it has failed.
fn last_error() -> Option<String> {
    let job = job::all()
        .into_iter()
        .find(|job| job.name == backups::JOB)?;
    let (_, error) = job.history.last_error?;
    (job.history.failures > 0).then_some(error)
}

fn diagnose_manual(
    config: &Config,
    data_dir: &Path,
    in_cluster: Option<Millis>,
    now: Millis,
) -> Finding {
    let times = [manual::time(data_dir), in_cluster].into_iter().flatten();
    let last = times.max_by_key(|time| (is_within(MANUAL_MAX_AGE, *time, now), *time));
    let seen = match last {
        Some(time) => format!("the last backup was taken {}", describe_age(time, now)),
        None => "no backup is scheduled, and none is known".to_owned(),
    };
    let general = &config.general;
    if last.is_some_and(|time| is_within(MANUAL_MAX_AGE, time, now)) {
        Finding::ok(CHECK, seen)
    } else if general.environment != Environment::Production
        || general.hosts.iter().all(|host| is_local_name(host))
    {
        Finding::ok(CHECK, format!("{seen}; a test server needs none"))
    } else {
        let advice = format!(
            "set storage.backup.path for daily backups, or run `meerkatctl db backup` regularly; after a backup with another tool, run `touch {}` (docs/operate/backup.md)",
            manual::file(data_dir).display()
        );
        Finding::warning(CHECK, seen, advice)
    }
}

/// Most databases are backed up by their own operators, so this check needs an opt-in.
fn diagnose_postgres(data_dir: &Path, now: Millis) -> Finding {
    let file = manual::file(data_dir);
    let file = file.display();
    let Some(time) = manual::time(data_dir) else {
        let seen = format!(
            "backups of PostgreSQL are not checked: take them with pg_dump, and run `touch {file}` after each to enable this check"
        );
        return Finding::ok(CHECK, seen);
    };
    let seen = format!("the last backup was taken {}", describe_age(time, now));
    if is_within(MANUAL_MAX_AGE, time, now) {
        return Finding::ok(CHECK, seen);
    }
    let advice = format!(
        "run `touch {file}` after each pg_dump, or delete that file to disable this check (docs/operate/backup.md)"
    );
    Finding::warning(CHECK, seen, advice)
}

/// A time far in the future comes from a wrong clock, and proves nothing.
fn is_within(max_age: Millis, time: Millis, now: Millis) -> bool {
    (now.saturating_sub(max_age)..now + DAY).contains(&time)
}

fn describe_age(time: Millis, now: Millis) -> String {
    let hours = now.saturating_sub(time) / HOUR;
    match hours {
        _ if time >= now + DAY => "at a date in the future".to_owned(),
        0..2 => "within the last two hours".to_owned(),
        2..48 => format!("{hours} hours ago"),
        _ => format!("{} days ago", hours / 24),
    }
}
