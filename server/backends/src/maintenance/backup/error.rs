//! The errors of backup and restore.

use std::io;
use std::path::{Path, PathBuf};

use meerkat_base::size;
use meerkat_config::permissions::{Denied, explain};
use meerkat_storage::StoreError;

use super::{COLD, DATABASE, TLS, UPLOADS};

/// The reason why a backup or restore failed.
#[derive(Debug, thiserror::Error)]
pub enum BackupError {
    /// The main store is PostgreSQL, which has its own backup tools.
    #[error(
        "the main store is PostgreSQL: use pg_dump and pg_restore (docs/operate/backup.md); for a \
         backup of SQLite, set storage.main = \"sqlite\""
    )]
    UsePgDump,
    /// The main store is in memory.
    #[error("storage.main = \"memory\" has no persistent data to back up or restore")]
    NotPersistent,
    /// Copying a file or directory failed.
    #[error(transparent)]
    Copy(#[from] CopyError),
    /// Writing or extracting the tar archive failed.
    #[error(transparent)]
    Archive(#[from] ArchiveError),
    /// A database could not be read, copied or validated. The message names the file instead of
    /// "the store", because a backup involves several databases.
    #[error("{}", .0.reason())]
    Store(#[from] StoreError),
    /// A cold archive file is missing from this directory. It holds the only copy of its messages.
    #[error(
        "a file of the cold archive is missing from {0}: run `meerkatctl mam cold verify` to \
         identify it, or try again if archives are being purged"
    )]
    ColdFileMissing(PathBuf),
    /// A daily backup would leave too little of its disk free.
    #[error(
        "the backup needs {} and must leave {} free, but {directory} has only {}",
        size::format(*.needed),
        size::format(*.reserve),
        size::format(*.free)
    )]
    NoSpace {
        /// The directory of the backups.
        directory: PathBuf,
        /// The most bytes that the backup would write.
        needed: u64,
        /// The bytes that must remain free.
        reserve: u64,
        /// The bytes that are free.
        free: u64,
    },
    /// The database seems to be lost, and its backups would displace the good ones.
    #[error(
        "the database has no accounts, unlike the backup {0}: restore that backup, or rename the \
         earlier ones if the accounts were deleted on purpose"
    )]
    NoAccounts(PathBuf),
    /// The given directory or archive contains no database.
    #[error("{0} is not a backup: it contains no {DATABASE}")]
    NoBackup(PathBuf),
    /// The destination of the restore already contains data.
    #[error(
        "{0} already exists and will not be overwritten: add --replace, or choose another \
         directory with --data"
    )]
    HasData(PathBuf),
}

/// An error while writing or extracting a tar archive.
#[derive(Debug, thiserror::Error)]
pub enum ArchiveError {
    /// A local file could not be read or written.
    #[error(transparent)]
    File(#[from] CopyError),
    /// The archive could not be written to the output.
    #[error("failed to write the archive, which is incomplete: {0}")]
    Write(#[source] io::Error),
    /// The input cannot be read, or is not a tar archive. The cause is escaped, because it may
    /// quote the input.
    #[error(
        "the input is not an uncompressed tar archive, or is damaged ({}); nothing was changed",
        .0.to_string().escape_debug()
    )]
    Read(#[source] io::Error),
    /// The input ended before the archive's end marker.
    #[error(
        "the archive is empty or truncated (`docker run` and `kubectl run` need -i); nothing was \
         changed"
    )]
    Truncated,
    /// An entry that `db backup` does not write: a link, a device, or a path outside the backup's
    /// layout.
    #[error(
        "the archive contains {0:?}, but a backup has only {DATABASE} and regular files in \
         {UPLOADS}/, {COLD}/ and {TLS}/; nothing was changed"
    )]
    UnexpectedEntry(PathBuf),
}

/// An error while copying files for a backup or restore.
#[derive(Debug, thiserror::Error)]
pub enum CopyError {
    /// The destination exists, and is never overwritten.
    #[error("{0} already exists and will not be overwritten: choose another path")]
    Exists(PathBuf),
    /// The temporary directory exists: another command is running, or was interrupted.
    #[error(
        "{0} is being written by another command, or was left by an interrupted one: in that \
         case, delete it"
    )]
    Unfinished(PathBuf),
    /// Another backup or restore holds the lock on the working directory.
    #[error("another backup or restore is using {0}: try again when it has finished")]
    InUse(PathBuf),
    /// The server is stopping.
    #[error("the backup was cancelled")]
    Cancelled,
    /// A file system operation failed.
    #[error("{}", describe_file_error(.path, .error))]
    File {
        /// The affected file or directory.
        path: PathBuf,
        /// The operating system's error.
        #[source]
        error: io::Error,
    },
}

/// Describes a file system error, with advice if permissions are its cause.
fn describe_file_error(path: &Path, error: &io::Error) -> String {
    let denied = match error.kind() {
        io::ErrorKind::PermissionDenied | io::ErrorKind::ReadOnlyFilesystem => {
            Denied::writing(path)
        }
        _ => None,
    };
    explain(&format!("{}: {error}", path.display()), denied)
}
