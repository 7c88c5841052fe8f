//! Writes today's backup, and deletes the old ones.
//!
//! Uploads and cold files never change, so they are hard links to those of the previous backup.
//! They are never links to the server's own files, whose damage would then reach every backup.

use std::fs::{self, File, TryLockError};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use meerkat_base::disk_space::DiskSpace;
use meerkat_storage::{BlobKind, BlobLocation, disk};
use xmpp_core::date::format_utc;

use super::LocalData;
use super::copying::{self, ScratchDir, Transfer, at};
use super::save::each_blob;
use crate::maintenance::backup::daily::{DailyBackups, DailyRun, UNFINISHED, name_at};
use crate::maintenance::backup::{
    BackupContents, BackupError, COLD, CONFIGURATION, CREATED, CopyError, DATABASE, FileTotals,
    UPLOADS,
};
use crate::sqlite::{self, backup as database, suffixed};

/// A backup leaves this share of its disk free, but need not leave more than `RESERVE_MAX_BYTES`.
const RESERVE_PERCENT: u64 = 5;
const RESERVE_MAX_BYTES: u64 = 1 << 30;
const CANCELLATION_POLL: Duration = Duration::from_millis(50);

impl LocalData {
    /// Implements `Backup::run_daily`.
    pub(crate) async fn run_daily(
        &self,
        run: &DailyRun<'_>,
    ) -> Result<Option<BackupContents>, BackupError> {
        copying::create_dir(run.directory)?;
        let _lock = lock(run.directory)?;
        // After `keep` has been lowered, this makes room for the new backup.
        delete_surplus(run)?;
        let backups = DailyBackups::read(run.directory, run.now)?;
        if !backups.is_backup_due() {
            return Ok(None);
        }
        let previous = backups.latest().map(|latest| latest.path.as_path());
        if let Some(previous) = previous {
            self.require_accounts(previous).await?;
        }
        let contents = tokio::select! {
            saved = self.save_today(run, previous) => saved?,
            () = until_cancelled(run.is_cancelled) => return Err(CopyError::Cancelled.into()),
        };
        delete_surplus(run)?;
        Ok(Some(contents))
    }

    /// A server whose data directory is lost, or not mounted, starts with an empty database.
    async fn require_accounts(&self, previous: &Path) -> Result<(), BackupError> {
        if database::accounts(&self.database).await? > 0 {
            return Ok(());
        }
        match database::accounts(&sqlite::Options::new(previous.join(DATABASE))).await {
            Ok(0) => Ok(()),
            Ok(_) | Err(_) => Err(BackupError::NoAccounts(previous.to_owned())),
        }
    }

    async fn save_today(
        &self,
        run: &DailyRun<'_>,
        previous: Option<&Path>,
    ) -> Result<BackupContents, BackupError> {
        let finished = run.directory.join(name_at(run.now));
        if finished.symlink_metadata().is_ok() {
            return Err(CopyError::Exists(finished).into());
        }
        let scratch = ScratchDir::create(&run.directory.join(UNFINISHED))?;
        let folder = scratch.path().join("new");
        copying::create_dir(&folder)?;
        // Some file systems have no hard links, and need the space for full copies.
        let probe = scratch.path().join(CREATED);
        let previous = previous.filter(|it| fs::hard_link(it.join(CREATED), &probe).is_ok());
        let blobs = |name: &str, live| Blobs {
            live,
            previous: previous.map(|previous| previous.join(name)),
            new: folder.join(name),
            is_cancelled: run.is_cancelled,
        };
        let (uploads, cold) = (blobs(UPLOADS, &self.uploads), blobs(COLD, &self.cold));

        let current = database::places(&self.database).await?;
        let files = uploads.bytes_to_copy(&current.uploads) + cold.bytes_to_copy(&current.cold);
        let database = ["", "-wal"].map(|suffix| size(&suffixed(&self.database.path, suffix)));
        let needed = files + database.into_iter().flatten().sum::<u64>();
        require_space(run.directory, needed)?;

        cold.save(&current.cold)?;
        let (mut contents, places) = self.snapshot(&folder, true, Transfer::Copy).await?;
        contents.uploads = uploads.save(&places)?;
        if let Some(text) = run.configuration {
            copying::write_file(&mut text.as_bytes(), &folder.join(CONFIGURATION))?;
        }
        let time = format_utc(run.now) + "\n";
        copying::write_file(&mut time.as_bytes(), &folder.join(CREATED))?;
        copying::sync_dirs(&folder)?;
        copying::rename(&folder, &finished)?;
        Ok(contents)
    }
}

/// The directories of one kind of file.
struct Blobs<'a> {
    live: &'a Path,
    previous: Option<PathBuf>,
    new: PathBuf,
    is_cancelled: &'a AtomicBool,
}

impl Blobs<'_> {
    /// Returns the total size of the files that the previous backup lacks.
    fn bytes_to_copy(&self, places: &[BlobLocation]) -> u64 {
        let on_disk = places.iter().filter(|place| place.kind == BlobKind::Disk);
        let sizes = on_disk.filter_map(|place| {
            let path = disk::path_of(&place.name);
            let saved = self.previous.as_ref().and_then(|it| size(&it.join(&path)));
            size(&self.live.join(&path)).filter(|bytes| Some(*bytes) != saved)
        });
        sizes.sum()
    }

    fn save(&self, places: &[BlobLocation]) -> Result<FileTotals, CopyError> {
        each_blob(places, |path| {
            if self.is_cancelled.load(Ordering::Relaxed) {
                return Err(CopyError::Cancelled);
            }
            let to = self.new.join(path);
            if let Some(previous) = &self.previous {
                to.parent().map_or(Ok(()), copying::create_dir)?;
                // The copy below replaces a link that is missing, or has the wrong size.
                let _ = fs::hard_link(previous.join(path), &to);
            }
            copying::copy_file(&self.live.join(path), &to, Transfer::Copy)
        })
    }
}

/// Excludes another node that has the same directory. NFS can lock only a file.
fn lock(directory: &Path) -> Result<File, CopyError> {
    let path = directory.join(".lock");
    let mut options = File::options();
    options.write(true).create(true).truncate(false).mode(0o600);
    let file = options.open(&path).map_err(at(&path))?;
    match file.try_lock() {
        Err(TryLockError::WouldBlock) => Err(CopyError::InUse(directory.to_owned())),
        // A file system without locks can still take the backups of one server.
        Ok(()) | Err(TryLockError::Error(_)) => Ok(file),
    }
}

/// Deletes the old backups, and the leftovers of an interrupted run.
fn delete_surplus(run: &DailyRun<'_>) -> Result<(), CopyError> {
    let scratch = ScratchDir::create(&run.directory.join(UNFINISHED))?;
    let deleted = scratch.path().join("old");
    for backup in DailyBackups::read(run.directory, run.now)?.surplus(run.keep) {
        // A partly deleted backup must not look complete.
        fs::rename(&backup.path, &deleted).map_err(at(&backup.path))?;
        fs::remove_dir_all(&deleted).map_err(at(&deleted))?;
    }
    Ok(())
}

fn require_space(directory: &Path, needed: u64) -> Result<(), BackupError> {
    let disk = DiskSpace::of(directory).map_err(at(directory))?;
    let (free, all) = (disk.free_bytes, disk.total_bytes);
    let reserve = (all / 100 * RESERVE_PERCENT).min(RESERVE_MAX_BYTES);
    // Some network file systems report no size.
    if all == 0 || needed.saturating_add(reserve) <= free {
        return Ok(());
    }
    Err(BackupError::NoSpace {
        directory: directory.to_owned(),
        needed,
        reserve,
        free,
    })
}

fn size(file: &Path) -> Option<u64> {
    file.metadata().ok().map(|metadata| metadata.len())
}

async fn until_cancelled(is_cancelled: &AtomicBool) {
    while !is_cancelled.load(Ordering::Relaxed) {
        tokio::time::sleep(CANCELLATION_POLL).await;
    }
}
