//! Keeps offline commands out of the data directory of a server that is starting, and has no control socket yet.
//!
//! The lock is on the directory itself. Where a file system has no locks, the check of the control socket remains.

use std::fmt;
use std::fs::{File, TryLockError};
use std::path::{Path, PathBuf};

/// Released when it is dropped, or when the process exits or re-executes.
#[must_use]
pub struct DataLock {
    _directory: Option<File>,
}

#[derive(Debug)]
pub struct InUse(PathBuf);

impl DataLock {
    /// Waits for an offline command to finish. The store and the ports keep a second server out, with better errors.
    pub fn for_server(data_dir: &Path) -> DataLock {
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

impl fmt::Display for InUse {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "a server is starting or running in {}: stop it, or wait until it has started",
            self.0.display()
        )
    }
}

impl std::error::Error for InUse {}
