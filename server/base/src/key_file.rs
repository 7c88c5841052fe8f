//! Secrets that a server generates and keeps in its data directory.

use std::fs::File;
use std::io::{self, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;
use std::time::SystemTime;

use crate::random::random_id;

/// Reads a secret from a file. Generates it if the file does not exist, or if a crash has left the
/// file empty.
pub fn read_or_create(file: &Path) -> io::Result<String> {
    let mut opened = File::options()
        .read(true)
        .append(true)
        .create(true)
        .mode(0o600)
        .open(file)?;
    let mut key = io::read_to_string(&opened)?.trim().to_owned();
    if key.is_empty() {
        key = random_id() + &random_id();
        opened.write_all(key.as_bytes())?;
        opened.sync_all()?;
    }
    Ok(key)
}

/// Replaces a secret atomically, and sets its file's modification time.
pub fn replace(file: &Path, key: &str, modified: SystemTime) -> io::Result<()> {
    let temporary = file.with_extension("key.new");
    let mut opened = File::options()
        .write(true)
        .create(true)
        .truncate(true)
        .mode(0o600)
        .open(&temporary)?;
    opened.write_all(key.as_bytes())?;
    opened.set_modified(modified)?;
    opened.sync_all()?;
    std::fs::rename(temporary, file)
}
