//! Writes a backup, while the server may be running.

use std::collections::HashSet;
use std::io::Write;
use std::path::{Path, PathBuf};

use meerkat_storage::{BlobKind, BlobLocation, disk};

use super::copying::{self, ScratchDir, Transfer, UnfinishedDir, copy_dir, copy_file};
use super::{LocalData, archive};
use crate::maintenance::backup::{
    BackupContents, BackupError, COLD, CopyError, DATABASE, Destination, FileTotals, TLS, UPLOADS,
};
use crate::sqlite::{self, backup as database};

impl LocalData {
    /// Implements `Backup::save`.
    pub(crate) async fn save(
        &self,
        destination: Destination<'_>,
        with_files: bool,
    ) -> Result<BackupContents, BackupError> {
        match destination {
            Destination::Directory(folder) => self.save_directory(folder, with_files).await,
            Destination::Archive(out) => self.save_archive(out, with_files).await,
        }
    }

    async fn save_directory(
        &self,
        folder: &Path,
        with_files: bool,
    ) -> Result<BackupContents, BackupError> {
        // A trailing slash would put the suffix of the unfinished directory inside it.
        let folder: PathBuf = folder.components().collect();
        let backup = UnfinishedDir::create(&folder)?;
        let (mut contents, uploads) = self
            .snapshot(backup.path(), with_files, Transfer::Copy)
            .await?;
        let to = backup.path().join(UPLOADS);
        contents.uploads = copy_blobs(&uploads, &self.uploads, &to, Transfer::Copy)?;
        backup.finish(&folder)?;
        Ok(contents)
    }

    /// Stages the copy of the database beside the original, which is the only writable location in
    /// a read-only container.
    async fn save_archive(
        &self,
        out: &mut dyn Write,
        with_files: bool,
    ) -> Result<BackupContents, BackupError> {
        // Fails before any directory is created if there is no database.
        sqlite::tools::schema_status(&self.database).await?;
        let staging = sqlite::suffixed(&self.database.path, ".backup.unfinished");
        let staging = ScratchDir::create(&staging)?;
        let (mut contents, uploads) = self
            .snapshot(staging.path(), with_files, Transfer::Link)
            .await?;
        let mut archive = archive::Writer::new(out);
        for file in copying::files_below(staging.path())? {
            archive.append(&file, file.strip_prefix(staging.path()).unwrap_or(&file))?;
        }
        drop(staging);
        contents.uploads = each_blob(&uploads, |path| {
            archive.append(&self.uploads.join(path), &Path::new(UPLOADS).join(path))
        })?;
        archive.finish()?;
        Ok(contents)
    }

    /// Copies everything but the uploads into a directory, and returns the uploads that the copy
    /// refers to.
    pub(super) async fn snapshot(
        &self,
        folder: &Path,
        with_files: bool,
        transfer: Transfer,
    ) -> Result<(BackupContents, Vec<BlobLocation>), BackupError> {
        let cold_to = folder.join(COLD);
        if with_files {
            // Copy cold files first: a file that is rewritten during the database copy is deleted,
            // but the copy may still refer to it.
            let cold = database::places(&self.database).await?.cold;
            copy_blobs(&cold, &self.cold, &cold_to, transfer)?;
        }
        let copy = sqlite::Options::new(folder.join(DATABASE));
        database::copy(&self.database, &copy.path).await?;
        let mut contents = BackupContents {
            accounts: database::accounts(&copy).await?,
            bytes: copying::finish_file(&copy.path)?,
            uploads: FileTotals::default(),
            cold: FileTotals::default(),
            tls: FileTotals::default(),
        };
        if !with_files {
            return Ok((contents, Vec::new()));
        }
        let places = database::places(&copy).await?;
        contents.cold = copy_blobs(&places.cold, &self.cold, &cold_to, transfer)?;
        if contents.cold.gone > 0 {
            return Err(BackupError::ColdFileMissing(self.cold.clone()));
        }
        remove_unreferenced(&places.cold, &cold_to)?;
        contents.tls = copy_dir(&self.data_dir.join(TLS), &folder.join(TLS), Transfer::Copy)?;
        Ok((contents, places.uploads))
    }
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
pub(super) fn each_blob<E>(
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
