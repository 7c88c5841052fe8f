//! The directory of the daily backups (`storage.backup.path`).
//!
//! ```text
//! PATH/meerkat-2027-01-08/               an ordinary backup; the date is in UTC
//! PATH/meerkat-2027-01-08/created.txt    its time, which also marks it as a daily backup
//! PATH/meerkat-2027-01-08/meerkat.toml   the configuration, unless it has secrets
//! PATH/.unfinished/                      a backup that is being written, or deleted
//! PATH/.lock
//! ```
//!
//! An entry without both the name and the mark belongs to the operator, and is never touched.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicBool;

use meerkat_base::time::{DAY, Millis};
use xmpp_core::date::{format_utc, parse_utc};

use super::ownership::entries;
use super::{CREATED, CopyError};

const PREFIX: &str = "meerkat-";
pub(super) const UNFINISHED: &str = ".unfinished";

/// One run of the daily job.
pub struct DailyRun<'a> {
    /// The directory of the backups. It is created if necessary.
    pub directory: &'a Path,
    /// The number of backups to keep.
    pub keep: usize,
    /// The current time.
    pub now: Millis,
    /// The text of the configuration file, if the backup may contain it.
    pub configuration: Option<&'a str>,
    /// Setting this ends the run soon, without a new backup.
    pub is_cancelled: &'a AtomicBool,
}

/// A complete daily backup.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DailyBackup {
    /// Its directory.
    pub path: PathBuf,
    /// The time at which it was started.
    pub time: Millis,
}

/// The daily backups of a directory, as of one time.
pub struct DailyBackups {
    /// From the oldest to the newest.
    all: Vec<DailyBackup>,
    has_leftovers: bool,
    now: Millis,
}

impl DailyBackups {
    /// Lists the backups. A missing directory has none. Blocks.
    pub fn read(directory: &Path, now: Millis) -> Result<DailyBackups, CopyError> {
        let entries = entries(directory)?;
        let has_leftovers = entries.iter().any(|entry| entry.ends_with(UNFINISHED));
        let mut all = Vec::from_iter(entries.into_iter().filter_map(recognize));
        // A backup of a later day was made while the clock was wrong. As the newest one, it would
        // outlast the retention.
        all.sort_by_key(|backup| (backup.time / DAY <= now / DAY, backup.time));
        Ok(DailyBackups {
            all,
            has_leftovers,
            now,
        })
    }

    /// Returns the newest backup. Its time is in the future only if that of all others is.
    pub fn latest(&self) -> Option<&DailyBackup> {
        self.all.last()
    }

    /// Returns the number of backups.
    pub fn count(&self) -> usize {
        self.all.len()
    }

    /// Returns whether today has no backup yet. Unlike an interval, a date does not drift into the
    /// hours in which the machine is off.
    pub fn is_backup_due(&self) -> bool {
        let latest = self.latest();
        latest.is_none_or(|latest| latest.time / DAY != self.now / DAY)
    }

    /// Returns whether a run would create or delete something.
    pub fn needs_run(&self, keep: usize) -> bool {
        self.is_backup_due() || self.has_leftovers || !self.surplus(keep).is_empty()
    }

    /// Returns the backups beyond the newest `keep`.
    pub(super) fn surplus(&self, keep: usize) -> &[DailyBackup] {
        &self.all[..self.all.len().saturating_sub(keep.max(1))]
    }
}

/// Returns the name of the backup that is started at this time.
pub(super) fn name_at(time: Millis) -> String {
    format!("{PREFIX}{}", &format_utc(time)[.."YYYY-MM-DD".len()])
}

fn recognize(path: PathBuf) -> Option<DailyBackup> {
    let name = path.file_name()?.to_str()?;
    if !name.starts_with(PREFIX) || path.is_symlink() {
        return None;
    }
    let time = parse_utc(fs::read_to_string(path.join(CREATED)).ok()?.trim())?;
    (name == name_at(time)).then_some(DailyBackup { path, time })
}
