//! Restores a backup. Everything is checked in a staging directory before the data directory
//! changes.

use std::path::{Path, PathBuf};

use meerkat_base::path_status::may_exist;
use meerkat_config::permissions::TOKEN_KEY_FILE;

use super::copying::{self, ScratchDir, Transfer, chown_like, copy_dir, is_empty, sync_dirs};
use super::{LocalData, archive};
use crate::maintenance::backup::{
    BackupContents, BackupError, COLD, CopyError, DATABASE, FileTotals, Restored, Source, TLS,
    UPLOADS,
};
use crate::sqlite::{self, backup as database, suffixed};

/// The suffixes of a database and its logs. The log of one database must never be left beside
/// another.
const DATABASE_FILES: [&str; 4] = ["", "-wal", "-journal", "-shm"];
const REPLACED: &str = ".replaced";
/// A file in the TLS directory. It decrypts private keys in the database, so it is replaced
/// together with the database.
const SEAL_KEY: &str = "seal.key";

/// The server's locations for the parts of a backup.
struct Target<'a> {
    data_dir: &'a Path,
    database: PathBuf,
    /// The destination of each directory, by its name in the backup.
    folders: [(&'static str, PathBuf); 3],
    replace: bool,
    /// The replaced database, unless the restore is exact.
    carried_from: Option<&'a sqlite::Options>,
}

impl LocalData {
    /// Implements `Backup::restore`.
    pub(crate) async fn restore(
        &self,
        source: Source<'_>,
        replace: bool,
        exact: bool,
    ) -> Result<Restored, BackupError> {
        let data_dir = self.data_dir.as_path();
        let target = Target {
            data_dir,
            database: self.database.path.clone(),
            folders: [
                (UPLOADS, self.uploads.clone()),
                (COLD, self.cold.clone()),
                (TLS, data_dir.join(TLS)),
            ],
            replace,
            carried_from: (!exact).then_some(&self.database),
        };
        if let Source::Directory(folder) = &source
            && !folder
                .join(DATABASE)
                .try_exists()
                .map_err(copying::at(folder))?
        {
            return Err(BackupError::NoBackup(folder.to_path_buf()));
        }
        let lock_file = suffixed(&target.database, ".lock");
        let had_lock_file = lock_file.exists();
        let _lock = sqlite::lock_for_tool(&target.database)?;
        chown_like(data_dir, &lock_file)?;
        let restored = target.restore(source).await;
        if restored.is_err() && !had_lock_file {
            copying::remove(&lock_file)?;
        }
        restored
    }
}

impl Target<'_> {
    /// Restores the database last, because a server uses none of the other files without it.
    async fn restore(&self, source: Source<'_>) -> Result<Restored, BackupError> {
        let mut database_files = DATABASE_FILES
            .iter()
            .map(|suffix| suffixed(&self.database, suffix));
        if let Some(file) = database_files.find(|file| !self.replace && may_exist(file)) {
            return Err(BackupError::HasData(file));
        }
        let staging = ScratchDir::create(&suffixed(&self.database, ".restored.unfinished"))?;
        let (folder, transfer) = match source {
            Source::Directory(folder) => (folder.to_owned(), Transfer::Copy),
            Source::Archive(input) => {
                let folder = staging.path().join("archive");
                archive::extract(input, &folder)?;
                if !folder.join(DATABASE).exists() {
                    return Err(BackupError::NoBackup("the archive".into()));
                }
                (folder, Transfer::Link)
            }
        };
        let folders = self.dirs_to_restore(&folder)?;
        let from = sqlite::Options::new(folder.join(DATABASE));
        database::validate(&from).await?;
        let copy = sqlite::Options::new(staging.path().join(DATABASE));
        database::copy(&from, &copy.path).await?;
        database::prepare_restored(&copy.path).await?;
        let accounts = database::accounts(&copy).await?;
        let access = match self.carried_from {
            Some(replaced) => Some(database::carry_over(replaced, &copy.path).await?),
            None => None,
        };
        let bytes = copying::finish_file(&copy.path)?;
        let [uploads, cold, tls] = self.copy_files(&folders, transfer).inspect_err(|_| {
            let new = folders.iter().flatten().filter(|folder| folder.was_empty);
            new.for_each(|folder| copying::clear(&folder.to));
        })?;
        chown_like(self.data_dir, &copy.path)?;
        if self.replace {
            self.set_database_aside()?;
            self.replace_seal_key(&folder.join(TLS).join(SEAL_KEY))?;
        }
        copying::rename(&copy.path, &self.database)?;
        let contents = BackupContents {
            accounts,
            bytes,
            uploads,
            cold,
            tls,
        };
        Ok((contents, access))
    }

    fn dirs_to_restore(&self, backup: &Path) -> Result<[Option<RestoredDir>; 3], BackupError> {
        let mut folders = [None, None, None];
        for (folder, (name, to)) in folders.iter_mut().zip(&self.folders) {
            let from = backup.join(name);
            if !may_exist(&from) {
                continue;
            }
            let was_empty = is_empty(to)?;
            if !was_empty && !self.replace {
                return Err(BackupError::HasData(to.clone()));
            }
            // Uploads and cold files never change, so they can be merged. A key and its certificate
            // cannot.
            if was_empty || *name != TLS {
                *folder = Some(RestoredDir {
                    from,
                    to: to.clone(),
                    was_empty,
                });
            }
        }
        Ok(folders)
    }

    fn copy_files(
        &self,
        folders: &[Option<RestoredDir>; 3],
        transfer: Transfer,
    ) -> Result<[FileTotals; 3], CopyError> {
        let mut copied = [FileTotals::default(); 3];
        for (files, folder) in copied.iter_mut().zip(folders) {
            let Some(RestoredDir { from, to, .. }) = folder else {
                continue;
            };
            *files = copy_dir(from, to, transfer)?;
            sync_dirs(to)?;
            chown_like(self.data_dir, to)?;
        }
        Ok(copied)
    }

    fn replace_seal_key(&self, from: &Path) -> Result<(), CopyError> {
        let to = self.data_dir.join(TLS).join(SEAL_KEY);
        if !may_exist(from) || std::fs::read(from).ok() == std::fs::read(&to).ok() {
            return Ok(());
        }
        if to.exists() {
            copying::rename(&to, &suffixed(&to, REPLACED))?;
        }
        copying::copy_file(from, &to, Transfer::Copy)?;
        sync_dirs(&self.data_dir.join(TLS))?;
        chown_like(self.data_dir, &to)
    }

    /// Renames the existing database and token key. Keeps only one previous copy, because a
    /// container has no shell with which to delete older ones.
    fn set_database_aside(&self) -> Result<(), CopyError> {
        let aside = suffixed(&self.database, REPLACED);
        if self.database.exists() {
            DATABASE_FILES
                .iter()
                .try_for_each(|suffix| copying::remove(&suffixed(&aside, suffix)))?;
        }
        let files = DATABASE_FILES
            .map(|suffix| (suffixed(&self.database, suffix), suffixed(&aside, suffix)));
        // A restored database may contain revoked tokens, which the old key would make valid again.
        let key = self.data_dir.join(TOKEN_KEY_FILE);
        let all = files
            .into_iter()
            .chain([(key.clone(), suffixed(&key, REPLACED))]);
        all.filter(|(from, _)| from.exists())
            .try_for_each(|(from, to)| copying::rename(&from, &to))
    }
}

/// A directory of the backup, and its destination.
struct RestoredDir {
    from: PathBuf,
    to: PathBuf,
    was_empty: bool,
}
