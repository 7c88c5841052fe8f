//! Copies an SQLite file that is in use, without locking it.
//!
//! With a rollback journal, a reader's lock blocks all writes, and so does SQLite's backup API.
//! ejabberd does not retry a blocked write, so it would lose messages.

use std::fs::File;
use std::io::{self, Read};
use std::os::unix::fs::FileExt;
use std::path::Path;
use std::thread;
use std::time::{Duration, Instant, SystemTime};

use tempfile::{NamedTempFile, TempPath};

use super::error::SqlError;
use super::sqlite::with_suffix;

/// The offset of the header's counter, which each commit increments.
const CHANGE_COUNTER: u64 = 24;
/// The amount that is copied between two checks for a write.
const CHUNK_BYTES: u64 = 8 << 20;
const RETRY_INTERVAL: Duration = Duration::from_millis(20);

/// Copies the file into `directory` between two transactions. No attempt starts after `timeout`.
pub fn create(path: &Path, directory: &Path, timeout: Duration) -> Result<TempPath, SqlError> {
    let deadline = Instant::now() + timeout;
    loop {
        match try_copy(path, directory).map_err(SqlError::Snapshot)? {
            Some(copy) => return Ok(copy),
            None if Instant::now() >= deadline => return Err(SqlError::Busy),
            None => thread::sleep(RETRY_INTERVAL),
        }
    }
}

/// Returns `None` if a transaction overlapped with the copy.
fn try_copy(path: &Path, directory: &Path) -> io::Result<Option<TempPath>> {
    let source = File::open(path)?;
    let initial = version(&source)?;
    let mut copy = NamedTempFile::new_in(directory)?;
    let mut is_complete = false;
    // The journal is checked first: a transaction that no longer has one has changed the version.
    while !has_journal(path)? && version(&source)? == initial {
        if is_complete {
            return Ok(Some(copy.into_temp_path()));
        }
        is_complete = io::copy(&mut (&source).take(CHUNK_BYTES), copy.as_file_mut())? == 0;
    }
    Ok(None)
}

/// The time reveals a transaction that wrote pages and was then rolled back.
fn version(file: &File) -> io::Result<([u8; 4], SystemTime)> {
    let mut counter = [0; 4];
    file.read_exact_at(&mut counter, CHANGE_COUNTER)?;
    Ok((counter, file.metadata()?.modified()?))
}

/// SQLite modifies the file only while the journal has a header. Some modes keep an unused journal.
fn has_journal(path: &Path) -> io::Result<bool> {
    let mut first = [0];
    match File::open(with_suffix(path, "-journal")) {
        Ok(mut journal) => Ok(journal.read(&mut first)? == 1 && first != [0]),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(false),
        Err(error) => Err(error),
    }
}
