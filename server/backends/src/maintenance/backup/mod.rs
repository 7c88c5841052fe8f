//! Backup and restore for a server that stores its data on a local disk: a consistent snapshot of
//! the SQLite database, and the files that it refers to.
//!
//! ```text
//! DIR.unfinished/           the name until the backup is complete and synced
//! DIR/meerkat.db
//! DIR/uploads/a5/a5f0...    the server's layout; objects in S3 are not copied
//! DIR/cold/a5/a5f0...
//! DIR/tls/                  self-signed certificates
//! ```

mod archive;
mod copying;
mod restore;

use std::collections::HashSet;
use std::io::Write;
use std::path::{Path, PathBuf};

use meerkat_config::Config;
use meerkat_storage::{BlobKind, BlobLocation, StoreError, disk};
use serde::Serialize;

use crate::sqlite::{self, backup as database};
use crate::{cold_dir, sqlite_options, uploads_dir};
pub use archive::ArchiveError;
pub use copying::CopyError;
use copying::{ScratchDir, Transfer, UnfinishedDir, copy_dir, copy_file};
pub use restore::{Source, restore};

const DATABASE: &str = "meerkat.db";
const UPLOADS: &str = "uploads";
const COLD: &str = "cold";
const TLS: &str = "tls";

/// The reason why a backup or restore failed.
#[derive(Debug)]
pub enum BackupError {
    /// Copying a file or directory failed.
    Copy(CopyError),
    /// Writing or extracting the tar archive failed.
    Archive(ArchiveError),
    /// The database could not be read, copied or validated.
    Store(StoreError),
    /// A cold archive file is missing from this directory. It holds the only copy of its messages.
    ColdFileMissing(PathBuf),
    /// The given directory or archive contains no database.
    NoBackup(PathBuf),
    /// The destination of the restore already contains data.
    HasData(PathBuf),
}

/// A summary of a backup's contents.
#[derive(Debug, Serialize)]
pub struct BackupContents {
    /// The number of accounts in the database.
    pub accounts: u64,
    /// The size of the database file.
    pub bytes: u64,
    /// Uploaded files (XEP-0363).
    pub uploads: FileTotals,
    /// Files of the cold archive.
    pub cold: FileTotals,
    /// Files of the TLS directory.
    pub tls: FileTotals,
}

/// Totals for one kind of file in a backup.
#[derive(Debug, Default, Clone, Copy, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct FileTotals {
    /// The number of files copied.
    pub files: u64,
    /// The total size of the copied files.
    pub bytes: u64,
    /// The number of files that are in the `storage.s3` bucket, and were not copied.
    pub in_s3: u64,
    /// The number of uploads that were missing, or were deleted during the backup.
    pub gone: u64,
}

/// Copies a server's data into a new directory. The server may be running. If `files` is false,
/// copies only the database.
pub async fn save(
    config: &Config,
    data_dir: &Path,
    folder: &Path,
    files: bool,
) -> Result<BackupContents, BackupError> {
    // Without a trailing slash, which would put the suffix of the unfinished directory inside it.
    let folder: PathBuf = folder.components().collect();
    let backup = UnfinishedDir::create(&folder)?;
    let (mut contents, uploads) =
        snapshot(config, data_dir, backup.path(), files, Transfer::Copy).await?;
    let from = uploads_dir(config, data_dir);
    let to = backup.path().join(UPLOADS);
    contents.uploads = copy_blobs(&uploads, &from, &to, Transfer::Copy)?;
    backup.finish(&folder)?;
    Ok(contents)
}

/// Writes a backup as a tar archive; otherwise like `save`. The copy of the database is staged
/// beside the original, which is the only writable location in a read-only container.
pub async fn stream(
    config: &Config,
    data_dir: &Path,
    out: &mut dyn Write,
    files: bool,
) -> Result<BackupContents, BackupError> {
    let sqlite = sqlite_options(config, data_dir);
    // Fails before any directory is created if there is no database.
    sqlite::tools::schema_status(&sqlite).await?;
    let staging = ScratchDir::create(&sqlite::suffixed(&sqlite.path, ".backup.unfinished"))?;
    let (mut contents, uploads) =
        snapshot(config, data_dir, staging.path(), files, Transfer::Link).await?;
    let mut archive = archive::Writer::new(out);
    for file in copying::files_below(staging.path())? {
        archive.append(&file, file.strip_prefix(staging.path()).unwrap_or(&file))?;
    }
    drop(staging);
    let from = uploads_dir(config, data_dir);
    contents.uploads = each_blob(&uploads, |path| {
        archive.append(&from.join(path), &Path::new(UPLOADS).join(path))
    })?;
    archive.finish()?;
    Ok(contents)
}

/// Copies everything but the uploads into a directory, and returns the uploads that the copy refers
/// to.
async fn snapshot(
    config: &Config,
    data_dir: &Path,
    folder: &Path,
    files: bool,
    transfer: Transfer,
) -> Result<(BackupContents, Vec<BlobLocation>), BackupError> {
    let sqlite = sqlite_options(config, data_dir);
    let cold_from = cold_dir(config, data_dir);
    let cold_to = folder.join(COLD);
    if files {
        // Copy cold files first: a file that is rewritten during the database copy is deleted, but
        // the copy may still refer to it.
        copy_blobs(
            &database::places(&sqlite).await?.cold,
            &cold_from,
            &cold_to,
            transfer,
        )?;
    }
    let copy = sqlite::Options::new(folder.join(DATABASE));
    database::copy(&sqlite, &copy.path).await?;
    let mut contents = BackupContents {
        accounts: database::accounts(&copy).await?,
        bytes: copying::finish_file(&copy.path)?,
        uploads: FileTotals::default(),
        cold: FileTotals::default(),
        tls: FileTotals::default(),
    };
    if !files {
        return Ok((contents, Vec::new()));
    }
    let places = database::places(&copy).await?;
    contents.cold = copy_blobs(&places.cold, &cold_from, &cold_to, transfer)?;
    if contents.cold.gone > 0 {
        return Err(BackupError::ColdFileMissing(cold_from));
    }
    remove_unreferenced(&places.cold, &cold_to)?;
    contents.tls = copy_dir(&data_dir.join(TLS), &folder.join(TLS), Transfer::Copy)?;
    Ok((contents, places.uploads))
}

/// Copies the blobs that are not yet in the destination.
fn copy_blobs(
    places: &[BlobLocation],
    from: &Path,
    to: &Path,
    transfer: Transfer,
) -> Result<FileTotals, CopyError> {
    each_blob(places, |path| {
        copy_file(&from.join(path), &to.join(path), transfer)
    })
}

/// Calls `save` with the relative path of each blob on disk. `save` returns the size, or `None` for
/// a missing file.
fn each_blob<E>(
    places: &[BlobLocation],
    mut save: impl FnMut(&Path) -> Result<Option<u64>, E>,
) -> Result<FileTotals, E> {
    let mut saved = FileTotals::default();
    for place in places {
        if place.kind == BlobKind::Disk {
            saved.count(save(&disk::path_of(&place.name))?)
        } else {
            saved.in_s3 += 1
        }
    }
    Ok(saved)
}

/// Removes files that were copied in advance, but that the database copy does not refer to.
fn remove_unreferenced(places: &[BlobLocation], folder: &Path) -> Result<(), BackupError> {
    let named: HashSet<PathBuf> = places
        .iter()
        .map(|place| folder.join(disk::path_of(&place.name)))
        .collect();
    for file in copying::files_below(folder)? {
        if !named.contains(&file) {
            copying::remove(&file)?;
        }
    }
    Ok(())
}

impl FileTotals {
    /// Counts a file of the given size, or a missing file for `None`.
    fn count(&mut self, bytes: Option<u64>) {
        match bytes {
            Some(bytes) => {
                self.files += 1;
                self.bytes += bytes;
            }
            None => self.gone += 1,
        }
    }
}

impl From<StoreError> for BackupError {
    fn from(error: StoreError) -> BackupError {
        BackupError::Store(error)
    }
}

impl From<ArchiveError> for BackupError {
    fn from(error: ArchiveError) -> BackupError {
        BackupError::Archive(error)
    }
}

impl From<CopyError> for BackupError {
    fn from(error: CopyError) -> BackupError {
        BackupError::Copy(error)
    }
}

impl std::fmt::Display for BackupError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            BackupError::Copy(error) => write!(f, "{error}"),
            BackupError::Archive(error) => write!(f, "{error}"),
            // The reason names the affected file; a backup involves several.
            BackupError::Store(error) => f.write_str(&error.reason()),
            BackupError::ColdFileMissing(folder) => write!(
                f,
                "a file of the cold archive is missing from {}: run `meerkatctl mam cold verify` to identify it, or try again if \
                 archives are being purged",
                folder.display()
            ),
            BackupError::NoBackup(folder) => {
                write!(
                    f,
                    "{} is not a backup: it contains no {DATABASE}",
                    folder.display()
                )
            }
            BackupError::HasData(path) => write!(
                f,
                "{} already exists and will not be overwritten: add --replace, or choose another directory with --data",
                path.display()
            ),
        }
    }
}
