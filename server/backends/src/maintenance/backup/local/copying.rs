//! Atomic and durable copying of files and directories.

use std::fs::{self, DirBuilder, File, OpenOptions, Permissions, TryLockError};
use std::io::{self, Read};
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt, PermissionsExt};
use std::path::{Path, PathBuf};

use meerkat_base::path_status::may_be_file;

use crate::maintenance::backup::ownership::entries;
pub use crate::maintenance::backup::ownership::{at, chown_like};
use crate::maintenance::backup::{CopyError, FileTotals};
use crate::sqlite::backup::SYNC_BYTES;
use crate::sqlite::suffixed;

/// The method of transferring a file to its destination.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Transfer {
    Copy,
    /// A hard link where the file system allows it. This is safe because one of the two names is
    /// temporary.
    Link,
}

/// A working directory that is deleted on drop. If a command is killed, the next one cleans up.
pub struct ScratchDir {
    folder: UnfinishedDir,
    _lock: File,
}

impl ScratchDir {
    pub fn create(path: &Path) -> Result<ScratchDir, CopyError> {
        create_dir(path)?;
        let lock = File::open(path).map_err(at(path))?;
        match lock.try_lock() {
            Err(TryLockError::WouldBlock) => return Err(CopyError::InUse(path.to_owned())),
            // NFS cannot lock a directory. Two commands at once then fail on each other's files.
            Ok(()) | Err(TryLockError::Error(_)) => {}
        }
        for left in entries(path)? {
            let removed = if left.is_dir() {
                fs::remove_dir_all(&left)
            } else {
                fs::remove_file(&left)
            };
            removed.map_err(at(&left))?;
        }
        Ok(ScratchDir {
            folder: UnfinishedDir(path.to_owned()),
            _lock: lock,
        })
    }

    pub fn path(&self) -> &Path {
        self.folder.path()
    }
}

/// A directory that has a temporary name until it is complete. It is deleted on drop unless
/// `finish` was called.
pub struct UnfinishedDir(PathBuf);

impl UnfinishedDir {
    pub fn create(finished: &Path) -> Result<UnfinishedDir, CopyError> {
        if finished.symlink_metadata().is_ok() {
            return Err(CopyError::Exists(finished.to_owned()));
        }
        finished.parent().map_or(Ok(()), create_dir)?;
        let path = suffixed(finished, ".unfinished");
        match DirBuilder::new().mode(0o700).create(&path) {
            Ok(()) => Ok(UnfinishedDir(path)),
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {
                Err(CopyError::Unfinished(path))
            }
            Err(error) => Err(CopyError::File { path, error }),
        }
    }

    pub fn path(&self) -> &Path {
        &self.0
    }

    pub fn finish(self, finished: &Path) -> Result<(), CopyError> {
        sync_dirs(&self.0)?;
        rename(&self.0, finished)
    }
}

impl Drop for UnfinishedDir {
    fn drop(&mut self) {
        // After `finish` the path does not exist. If removal fails, the next command reports the
        // leftover directory.
        let _ = fs::remove_dir_all(&self.0);
    }
}

/// Copies a file and returns its size, or `None` if neither file exists. An existing file of the
/// right size is kept, because blobs never change.
pub fn copy_file(from: &Path, to: &Path, transfer: Transfer) -> Result<Option<u64>, CopyError> {
    let copied = to.metadata().ok().map(|file| file.len());
    let Some(mut source) = open(from)? else {
        return Ok(copied);
    };
    let bytes = source.metadata().map_err(at(from))?.len();
    if copied == Some(bytes) {
        return Ok(copied);
    }
    // A killed command may have left a partial copy.
    remove(to)?;
    to.parent().map_or(Ok(()), create_dir)?;
    if transfer == Transfer::Link && fs::hard_link(from, to).is_ok() {
        return Ok(Some(bytes));
    }
    write_file(&mut source, to).map(Some)
}

/// Opens a file, or returns `None` if it does not exist.
pub fn open(path: &Path) -> Result<Option<File>, CopyError> {
    match File::open(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        file => file.map(Some).map_err(at(path)),
    }
}

/// Creates a file and its parents, and returns its size.
pub fn write_file(source: &mut impl Read, to: &Path) -> Result<u64, CopyError> {
    to.parent().map_or(Ok(()), create_dir)?;
    let mut target = OpenOptions::new()
        .write(true)
        .create_new(true)
        .mode(0o600)
        .open(to)
        .map_err(at(to))?;
    let mut bytes = 0;
    loop {
        // Syncing a large file all at once would stall the commits of a running server.
        let copied =
            io::copy(&mut source.by_ref().take(SYNC_BYTES), &mut target).map_err(at(to))?;
        target.sync_all().map_err(at(to))?;
        bytes += copied;
        if copied < SYNC_BYTES {
            return Ok(bytes);
        }
    }
}

/// Creates a private directory and its parents, unless it exists.
pub fn create_dir(folder: &Path) -> Result<(), CopyError> {
    DirBuilder::new()
        .recursive(true)
        .mode(0o700)
        .create(folder)
        .map_err(at(folder))
}

/// Recursively copies all files of a directory, if it exists.
pub fn copy_dir(from: &Path, to: &Path, transfer: Transfer) -> Result<FileTotals, CopyError> {
    let mut copied = FileTotals::default();
    for file in files_below(from)? {
        let below = file.strip_prefix(from).unwrap_or(&file);
        copied.count(copy_file(&file, &to.join(below), transfer)?);
    }
    Ok(copied)
}

/// Makes a file that was written elsewhere private (mode 0600), syncs it, and returns its size in
/// bytes.
pub fn finish_file(path: &Path) -> Result<u64, CopyError> {
    let file = File::open(path).map_err(at(path))?;
    file.set_permissions(Permissions::from_mode(0o600))
        .map_err(at(path))?;
    file.sync_all().map_err(at(path))?;
    Ok(file.metadata().map_err(at(path))?.len())
}

/// Renames a file or directory durably.
pub fn rename(from: &Path, to: &Path) -> Result<(), CopyError> {
    fs::rename(from, to).map_err(at(to))?;
    let folder = to
        .parent()
        .filter(|folder| !folder.as_os_str().is_empty())
        .unwrap_or(Path::new("."));
    File::open(folder)
        .and_then(|folder| folder.sync_all())
        .map_err(at(folder))
}

/// Removes a file. A missing file is not an error.
pub fn remove(file: &Path) -> Result<(), CopyError> {
    match fs::remove_file(file) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        removed => removed.map_err(at(file)),
    }
}

/// Removes a partial copy after an error. Failures are ignored, so that the original error is
/// reported.
pub fn clear(folder: &Path) {
    let _ = fs::remove_dir_all(folder);
}

pub fn is_empty(folder: &Path) -> Result<bool, CopyError> {
    entries(folder).map(|entries| entries.is_empty())
}

/// Recursively syncs directories, which makes the names of their files durable.
pub fn sync_dirs(folder: &Path) -> Result<(), CopyError> {
    if !folder.is_dir() {
        return Ok(());
    }
    for inner in entries(folder)?.iter().filter(|entry| entry.is_dir()) {
        sync_dirs(inner)?;
    }
    File::open(folder)
        .and_then(|folder| folder.sync_all())
        .map_err(at(folder))
}

pub fn files_below(folder: &Path) -> Result<Vec<PathBuf>, CopyError> {
    let mut files = Vec::new();
    for entry in entries(folder)? {
        if entry.is_dir() {
            files.extend(files_below(&entry)?);
        } else if may_be_file(&entry) {
            files.push(entry);
        }
    }
    Ok(files)
}
