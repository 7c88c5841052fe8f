//! Backup and restore for a server that stores its data on a local disk, in SQLite.

mod archive;
mod copying;
mod daily;
mod restore;
mod save;

use std::path::PathBuf;

use super::FileTotals;
use crate::sqlite;

/// The locations of a server's data.
pub(crate) struct LocalData {
    /// The data directory, which holds the certificates and the token key.
    pub(crate) data_dir: PathBuf,
    /// The database file and its settings.
    pub(crate) database: sqlite::Options,
    /// The directory of the uploads on disk.
    pub(crate) uploads: PathBuf,
    /// The directory of the cold archive files on disk.
    pub(crate) cold: PathBuf,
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
