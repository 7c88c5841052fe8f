//! The time of the last backup that the operator has taken, for `doctor`. It is the modification
//! time of an empty file, so that a script for another backup tool can set it with `touch`.

use std::path::{Path, PathBuf};
use std::time::UNIX_EPOCH;

use meerkat_base::atomic_file;
use meerkat_base::time::Millis;

use super::ownership::at;
use super::{CopyError, chown_like};

/// Returns the file that has the time.
pub fn file(data_dir: &Path) -> PathBuf {
    data_dir.join("last-backup")
}

/// Records that a backup has just been completed.
pub fn record(data_dir: &Path) -> Result<(), CopyError> {
    let file = file(data_dir);
    // Unlike opening it, replacing it follows no link that the server's user has left for root.
    atomic_file::write(&file, b"", 0o600).map_err(at(&file))?;
    chown_like(data_dir, &file)
}

/// Returns the recorded time. Blocks.
pub fn time(data_dir: &Path) -> Option<Millis> {
    let modified = file(data_dir).metadata().ok()?.modified().ok()?;
    Some(modified.duration_since(UNIX_EPOCH).ok()?.as_millis() as Millis)
}
