//! Backup and restore: a consistent snapshot of the database, and the files that it refers to.
//!
//! ```text
//! DIR.unfinished/           the name until the backup is complete and synced
//! DIR/meerkat.db
//! DIR/uploads/a5/a5f0...    the server's layout; objects in S3 are not copied
//! DIR/cold/a5/a5f0...
//! DIR/tls/                  self-signed certificates
//! ```

pub mod daily;
mod error;
#[cfg(feature = "sqlite")]
mod local;
pub mod manual;
mod ownership;

use std::io::{Read, Write};
use std::path::Path;

use futures_util::future::LocalBoxFuture;
use serde::Serialize;

use super::status::AccessChanges;
pub use error::{ArchiveError, BackupError, CopyError};
#[cfg(feature = "sqlite")]
pub(crate) use local::LocalData;
pub use ownership::chown_like;

const DATABASE: &str = "meerkat.db";
const UPLOADS: &str = "uploads";
const COLD: &str = "cold";
const TLS: &str = "tls";
const CREATED: &str = "created.txt";
/// The copy of the configuration file in a daily backup. A restore does not install it.
pub const CONFIGURATION: &str = "meerkat.toml";

/// The backup operations of a main store. They block their thread on file I/O, so a server must
/// not run them on its runtime.
pub trait Backup {
    /// Writes a backup. The server may be running. Without `with_files`, the backup has only the
    /// database.
    fn save<'a>(
        &'a self,
        destination: Destination<'a>,
        with_files: bool,
    ) -> LocalBoxFuture<'a, Result<BackupContents, BackupError>>;

    /// Writes today's backup unless it exists, and deletes the surplus ones. Returns the contents of
    /// a new backup.
    fn run_daily<'a>(
        &'a self,
        run: &'a daily::DailyRun<'a>,
    ) -> LocalBoxFuture<'a, Result<Option<BackupContents>, BackupError>>;

    /// Restores a backup while the server is stopped. With `replace`, an existing database is
    /// renamed and existing files are kept. Without it, existing data is an error. Unless it is
    /// `exact`, the access that has ended since the backup stays ended.
    fn restore<'a>(
        &'a self,
        source: Source<'a>,
        replace: bool,
        exact: bool,
    ) -> LocalBoxFuture<'a, Result<Restored, BackupError>>;
}

/// The contents of a restored backup, and its changes unless the restore was exact.
pub type Restored = (BackupContents, Option<AccessChanges>);

/// The place to write a backup to.
pub enum Destination<'a> {
    /// A directory that does not exist yet.
    Directory(&'a Path),
    /// A stream, which receives a tar archive of the same layout.
    Archive(&'a mut dyn Write),
}

/// The backup to restore from.
pub enum Source<'a> {
    /// A backup directory.
    Directory(&'a Path),
    /// A tar archive of a backup directory.
    Archive(&'a mut dyn Read),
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
