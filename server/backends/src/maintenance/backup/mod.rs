//! A backup of a server that keeps everything on its own disk: the database at one moment, and the files that belong to
//! it.
//!
//! ```text
//! FOLDER.unfinished/           until all of it is on the disk
//! FOLDER/meerkat.db
//! FOLDER/uploads/a5/a5f0...    as the server has them, but for what is in S3
//! FOLDER/cold/a5/a5f0...
//! FOLDER/tls/                  what the server signed itself
//! ```

mod archive;
mod copying;
mod restore;

use std::collections::HashSet;
use std::io::Write;
use std::path::{Path, PathBuf};

use meerkat_config::Config;
use meerkat_storage::{BlobKind, BlobPlace, StoreError, disk};
use serde::Serialize;

use crate::sqlite::{self, backup as database};
use crate::{cold_folder, sqlite_options, uploads_folder};
pub use archive::ArchiveError;
pub use copying::CopyError;
use copying::{Scratch, Transfer, Unfinished, copy_file, copy_folder};
pub use restore::{Source, restore};

const DATABASE: &str = "meerkat.db";
const UPLOADS: &str = "uploads";
const COLD: &str = "cold";
const TLS: &str = "tls";

/// Why there is no backup, or why one was not put back.
#[derive(Debug)]
pub enum BackupError {
    Copy(CopyError),
    Archive(ArchiveError),
    Store(StoreError),
    /// A file of the cold archive, which has messages that nothing else has.
    ColdFileGone(PathBuf),
    /// The folder that was named has no database.
    NoBackup(PathBuf),
    /// There are data where the backup's are to be.
    HasData(PathBuf),
}

/// What is in a backup.
#[derive(Debug, Serialize)]
pub struct Contents {
    pub accounts: u64,
    /// Of the database.
    pub bytes: u64,
    pub uploads: Files,
    pub cold: Files,
    pub tls: Files,
}

#[derive(Debug, Default, Clone, Copy, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Files {
    pub files: u64,
    pub bytes: u64,
    /// Those that are in the bucket of `storage.s3`.
    pub in_s3: u64,
    /// Uploads that went while the others were copied, or were not there.
    pub gone: u64,
}

/// Copies a server's data into a new folder, whether or not it runs. Without `files` only the database.
pub async fn save(
    config: &Config,
    data_dir: &Path,
    folder: &Path,
    files: bool,
) -> Result<Contents, BackupError> {
    // Without a trailing slash, which would put the suffix of the unfinished directory inside it.
    let folder: PathBuf = folder.components().collect();
    let backup = Unfinished::create(&folder)?;
    let (mut contents, uploads) =
        snapshot(config, data_dir, backup.path(), files, Transfer::Copy).await?;
    let (from, to) = (
        uploads_folder(config, data_dir),
        backup.path().join(UPLOADS),
    );
    contents.uploads = copy_blobs(&uploads, &from, &to, Transfer::Copy)?;
    backup.finish(&folder)?;
    Ok(contents)
}

/// Like `save`, but writes a tar archive. The copy of the database is staged beside the original, which is the only
/// writable place in a read-only container.
pub async fn stream(
    config: &Config,
    data_dir: &Path,
    out: &mut dyn Write,
    files: bool,
) -> Result<Contents, BackupError> {
    let sqlite = sqlite_options(config, data_dir);
    // Fails before any directory is created if there is no database.
    sqlite::tools::schema_status(&sqlite).await?;
    let staging = Scratch::create(&sqlite::suffixed(&sqlite.path, ".backup.unfinished"))?;
    let (mut contents, uploads) =
        snapshot(config, data_dir, staging.path(), files, Transfer::Link).await?;
    let mut archive = archive::Writer::new(out);
    for file in copying::files_below(staging.path())? {
        archive.append(&file, file.strip_prefix(staging.path()).unwrap_or(&file))?;
    }
    drop(staging);
    let from = uploads_folder(config, data_dir);
    contents.uploads = each_blob(&uploads, |path| {
        archive.append(&from.join(path), &Path::new(UPLOADS).join(path))
    })?;
    archive.finish()?;
    Ok(contents)
}

/// Copies everything but the uploads into a directory, and returns the uploads that the copy refers to.
async fn snapshot(
    config: &Config,
    data_dir: &Path,
    folder: &Path,
    files: bool,
    transfer: Transfer,
) -> Result<(Contents, Vec<BlobPlace>), BackupError> {
    let sqlite = sqlite_options(config, data_dir);
    let (cold_from, cold_to) = (cold_folder(config, data_dir), folder.join(COLD));
    if files {
        // One that is written anew goes while the database is copied, whose copy may still name it.
        copy_blobs(
            &database::places(&sqlite).await?.cold,
            &cold_from,
            &cold_to,
            transfer,
        )?;
    }
    let copy = sqlite::Options::new(folder.join(DATABASE));
    database::copy(&sqlite, &copy.path).await?;
    let mut contents = Contents {
        accounts: database::accounts(&copy).await?,
        bytes: copying::finish_file(&copy.path)?,
        uploads: Files::default(),
        cold: Files::default(),
        tls: Files::default(),
    };
    if !files {
        return Ok((contents, Vec::new()));
    }
    let places = database::places(&copy).await?;
    contents.cold = copy_blobs(&places.cold, &cold_from, &cold_to, transfer)?;
    if contents.cold.gone > 0 {
        return Err(BackupError::ColdFileGone(cold_from));
    }
    remove_others(&places.cold, &cold_to)?;
    contents.tls = copy_folder(&data_dir.join(TLS), &folder.join(TLS), Transfer::Copy)?;
    Ok((contents, places.uploads))
}

/// Copies those that are not there yet.
fn copy_blobs(
    places: &[BlobPlace],
    from: &Path,
    to: &Path,
    transfer: Transfer,
) -> Result<Files, CopyError> {
    each_blob(places, |path| {
        copy_file(&from.join(path), &to.join(path), transfer)
    })
}

/// Calls `save` with the relative path of each blob on disk. It returns the size, or `None` for a missing file.
fn each_blob<E>(
    places: &[BlobPlace],
    mut save: impl FnMut(&Path) -> Result<Option<u64>, E>,
) -> Result<Files, E> {
    let mut saved = Files::default();
    for place in places {
        match place.kind == BlobKind::Disk {
            true => saved.count(save(&disk::path_of(&place.name))?),
            false => saved.in_s3 += 1,
        }
    }
    Ok(saved)
}

/// Removes what was copied before it was known whether the database names it.
fn remove_others(places: &[BlobPlace], folder: &Path) -> Result<(), BackupError> {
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

impl Files {
    /// Counts a file by its size, or a missing one.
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
            // It names the file, of which there are several here.
            BackupError::Store(error) => f.write_str(error.reason()),
            BackupError::ColdFileGone(folder) => write!(
                f,
                "a file of the cold archive is not in {}: `meerkatctl mam cold verify` says which, or try again if \
                 archives are being purged",
                folder.display()
            ),
            BackupError::NoBackup(folder) => {
                write!(f, "{} is no backup: it has no {DATABASE}", folder.display())
            }
            BackupError::HasData(path) => write!(
                f,
                "{} is there already, and nothing is written over data: add --replace, or name another folder by --data",
                path.display()
            ),
        }
    }
}
