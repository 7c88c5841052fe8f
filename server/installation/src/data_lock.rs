//! Locks offline commands out of the data directory of a server that is starting and has no control
//! socket yet.
//!
//! The lock is on the directory itself. On a file system without locks, only the control socket
//! check applies.

use std::fs::{DirBuilder, File, TryLockError};
use std::io;
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};

/// A lock on the data directory. It is released on drop, or when the process exits or re-executes.
#[must_use]
pub struct DataLock {
    _directory: Option<File>,
}

#[derive(Debug, thiserror::Error)]
#[error("a server is starting or running in {0}: stop it, or wait until it has started")]
pub struct InUse(PathBuf);

impl DataLock {
    /// Takes a shared lock, waiting for any offline command to finish. A second server is rejected
    /// by the store and the ports, which give better errors.
    pub fn for_server(data_dir: &Path) -> DataLock {
        // Only an existing directory can be locked. The node reports a failure to create it.
        let _ = create_data_dir(data_dir);
        DataLock {
            _directory: File::open(data_dir)
                .ok()
                .filter(|directory| directory.lock_shared().is_ok()),
        }
    }

    pub fn for_offline_command(data_dir: &Path) -> Result<DataLock, InUse> {
        let directory = File::open(data_dir).ok();
        match directory.as_ref().map(File::try_lock) {
            Some(Err(TryLockError::WouldBlock)) => Err(InUse(data_dir.to_owned())),
            _ => Ok(DataLock {
                _directory: directory,
            }),
        }
    }
}

/// Creates the data directory, accessible only to its owner, unless it exists.
pub fn create_data_dir(data_dir: &Path) -> io::Result<()> {
    DirBuilder::new()
        .recursive(true)
        .mode(0o700)
        .create(data_dir)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn first_start_excludes_offline_commands() {
        let parent = tempfile::tempdir().unwrap();
        let data_dir = parent.path().join("new");
        let _server = DataLock::for_server(&data_dir);
        create_data_dir(&data_dir).unwrap();
        assert!(DataLock::for_offline_command(&data_dir).is_err());
    }
}
