//! SQLite files.

use std::borrow::Cow;
use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::time::Duration;

use percent_encoding::{NON_ALPHANUMERIC, percent_encode};
use sqlx::Row;
use sqlx::sqlite::{SqliteConnectOptions, SqliteRow};

use super::spool::Cell;
use crate::FileWatch;

/// Views are omitted, because one that refers to a dropped table would fail the query.
pub const COLUMNS: &str = "SELECT t.name AS relation, c.name AS attribute, 0 AS is_view \
    FROM sqlite_master t, pragma_table_info(t.name) c \
    WHERE t.type = 'table' AND t.name NOT GLOB 'sqlite_*'";

const MAGIC: &[u8] = b"SQLite format 3\0";
/// The offset of the header's read version, which is 2 in WAL mode.
const READ_VERSION: usize = 19;
const BUSY_TIMEOUT: Duration = Duration::from_secs(15);

/// Returns `None` if the path is not an SQLite database.
pub fn options(path: &Path, watch: &FileWatch) -> io::Result<Option<SqliteConnectOptions>> {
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
    watch.add_live_data(&path, 0);
    watch.add_live_data(&with_suffix(&path, "-wal"), 0);
    let uri = read_only_uri(&path, header.get(READ_VERSION) == Some(&2));
    let options = SqliteConnectOptions::new().filename(uri).read_only(true);
    Ok(Some(options.busy_timeout(BUSY_TIMEOUT)))
}

pub fn cell(row: &SqliteRow, index: usize) -> sqlx::Result<Cell<'_>> {
    // SQLite converts numbers to text itself.
    let bytes: Option<&[u8]> = row.try_get_unchecked(index)?;
    Ok(bytes.map(Cow::Borrowed))
}

/// In WAL mode, even a read-only connection creates the log and writes to its index. The old server
/// might then lack the permission to write to them.
fn read_only_uri(path: &Path, is_wal: bool) -> String {
    let [has_log, has_index] = ["-wal", "-shm"].map(|suffix| with_suffix(path, suffix).exists());
    let parameter = match (has_log, has_index) {
        // No process has a WAL database open if it has no log.
        (false, _) if is_wal => "?immutable=1",
        (true, true) => "?readonly_shm=1",
        _ => "",
    };
    let path = percent_encode(path.as_os_str().as_encoded_bytes(), NON_ALPHANUMERIC);
    format!("file:{path}{parameter}")
}

fn with_suffix(path: &Path, suffix: &str) -> PathBuf {
    let mut path = path.to_owned();
    path.as_mut_os_string().push(suffix);
    path
}
