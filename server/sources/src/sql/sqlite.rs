//! SQLite files.

use std::borrow::Cow;
use std::fs::File;
use std::io::{self, Read};
use std::path::Path;
use std::time::Duration;

use sqlx::Row;
use sqlx::sqlite::{SqliteConnectOptions, SqliteRow};

use super::spool::Cell;

/// Views are omitted, because one that refers to a dropped table would fail the query.
pub const COLUMNS: &str = "SELECT t.name AS relation, c.name AS attribute, 0 AS is_view \
    FROM sqlite_master t, pragma_table_info(t.name) c \
    WHERE t.type = 'table' AND t.name NOT GLOB 'sqlite_*'";

const MAGIC: &[u8] = b"SQLite format 3\0";
/// The offset of the header's read version, which is 2 in WAL mode.
const READ_VERSION: usize = 19;
const BUSY_TIMEOUT: Duration = Duration::from_secs(15);

/// Returns `None` if the path is not an SQLite database.
pub fn options(path: &Path) -> io::Result<Option<SqliteConnectOptions>> {
    if !path.is_file() {
        return Ok(None);
    }
    let mut header = Vec::new();
    let mut file = File::open(path)?.take(READ_VERSION as u64 + 1);
    file.read_to_end(&mut header)?;
    if !header.starts_with(MAGIC) {
        return Ok(None);
    }
    let path = path.canonicalize()?;
    let mut log = path.clone().into_os_string();
    log.push("-wal");
    // No process has a WAL database open if it has no log. A normal reader would create the log
    // and leave it behind, and the old server might then lack the permission to write to it.
    let is_closed = header.get(READ_VERSION) == Some(&2) && !Path::new(&log).exists();
    let options = SqliteConnectOptions::new().filename(path).read_only(true);
    Ok(Some(
        options.immutable(is_closed).busy_timeout(BUSY_TIMEOUT),
    ))
}

pub fn cell(row: &SqliteRow, index: usize) -> sqlx::Result<Cell<'_>> {
    // SQLite converts numbers to text itself.
    let bytes: Option<&[u8]> = row.try_get_unchecked(index)?;
    Ok(bytes.map(Cow::Borrowed))
}
