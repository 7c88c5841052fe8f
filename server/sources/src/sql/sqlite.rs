//! SQLite files.

use std::borrow::Cow;
use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::time::Duration;

use percent_encoding::{NON_ALPHANUMERIC, percent_encode};
use sqlx::Row;
use sqlx::sqlite::{SqliteConnectOptions, SqliteRow};
use tempfile::TempPath;

use super::error::SqlError;
use super::snapshot;
use super::spool::Cell;
use crate::SourceOptions;

/// Views are omitted, because one that refers to a dropped table would fail the query.
pub const COLUMNS: &str = "SELECT t.name AS relation, c.name AS attribute, 0 AS is_view \
    FROM sqlite_master t, pragma_table_info(t.name) c \
    WHERE t.type = 'table' AND t.name NOT GLOB 'sqlite_*'";

const MAGIC: &[u8] = b"SQLite format 3\0";
/// The offset of the header's read version, which is 2 in WAL mode.
const READ_VERSION: usize = 19;
const BUSY_TIMEOUT: Duration = Duration::from_secs(15);
const SNAPSHOT_TIMEOUT: Duration = Duration::from_secs(30);

/// Returns whether a path is an SQLite database.
pub fn is_sqlite(path: &Path) -> io::Result<bool> {
    Ok(path.is_file() && header(path)?.starts_with(MAGIC))
}

/// Returns options that never block the old server, and the temporary copy that they may refer to.
pub fn options(
    path: &Path,
    source: &SourceOptions,
) -> Result<(SqliteConnectOptions, Option<TempPath>), SqlError> {
    let path = path.canonicalize().map_err(SqlError::File)?;
    source.watch.add_live_data(&path, 0);
    source.watch.add_live_data(&with_suffix(&path, "-wal"), 0);
    if header(&path).map_err(SqlError::File)?.get(READ_VERSION) == Some(&2) {
        return Ok((read_only(&path, wal_parameter(&path)), None));
    }
    if source.watch.is_server_stopped() {
        // If the server runs by mistake, its writes succeed, and the watch fails the pass.
        return Ok((read_only(&path, "?nolock=1"), None));
    }
    let copy = snapshot::create(&path, &source.temporary_directory, SNAPSHOT_TIMEOUT)?;
    Ok((read_only(&copy, "?immutable=1"), Some(copy)))
}

pub fn cell(row: &SqliteRow, index: usize) -> sqlx::Result<Cell<'_>> {
    // SQLite converts numbers to text itself.
    let bytes: Option<&[u8]> = row.try_get_unchecked(index)?;
    Ok(bytes.map(Cow::Borrowed))
}

/// In WAL mode, even a read-only connection creates the log and writes to its index. The old server
/// might then lack the permission to write to them.
fn wal_parameter(path: &Path) -> &'static str {
    let [has_log, has_index] = ["-wal", "-shm"].map(|suffix| with_suffix(path, suffix).exists());
    match (has_log, has_index) {
        // No process has a WAL database open if it has no log.
        (false, _) => "?immutable=1",
        (true, true) => "?readonly_shm=1",
        (true, false) => "",
    }
}

fn read_only(path: &Path, parameter: &str) -> SqliteConnectOptions {
    let path = percent_encode(path.as_os_str().as_encoded_bytes(), NON_ALPHANUMERIC);
    SqliteConnectOptions::new()
        .filename(format!("file:{path}{parameter}"))
        .read_only(true)
        .busy_timeout(BUSY_TIMEOUT)
}

fn header(path: &Path) -> io::Result<Vec<u8>> {
    let mut header = Vec::new();
    let mut file = File::open(path)?.take(READ_VERSION as u64 + 1);
    file.read_to_end(&mut header)?;
    Ok(header)
}

pub fn with_suffix(path: &Path, suffix: &str) -> PathBuf {
    let mut path = path.to_owned();
    path.as_mut_os_string().push(suffix);
    path
}
