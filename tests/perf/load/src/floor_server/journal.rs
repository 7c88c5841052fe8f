//! The cheapest durable write: one `pwrite` and one `fdatasync`.

use std::fs::File;
use std::io::{self, Write};
use std::os::unix::fs::FileExt;
use std::path::Path;

use crate::error::{LoadError, Result};

const PAGE_BYTES: usize = 4096;
const JOURNAL_BYTES: usize = 1024 * PAGE_BYTES;

/// A file that is overwritten in a circle, like a write-ahead log after its first checkpoint. Its
/// blocks exist from the start, so a sync has no metadata to commit.
pub struct Journal {
    file: File,
    offset: usize,
}

impl Journal {
    /// Creates the file. Fails if it exists.
    pub fn create(path: &Path) -> Result<Journal> {
        let file = allocate(path)
            .map_err(|error| LoadError::File(format!("{}: {error}", path.display())))?;
        Ok(Journal { file, offset: 0 })
    }

    /// Returns once `bytes` are on disk.
    pub fn save(&mut self, bytes: &[u8]) -> Result<()> {
        if self.offset + bytes.len() > JOURNAL_BYTES {
            self.offset = 0;
        }
        self.file
            .write_all_at(bytes, self.offset as u64)
            .and_then(|()| self.file.sync_data())
            .map_err(|error| LoadError::File(format!("failed to save messages: {error}")))?;
        self.offset += bytes.len();
        Ok(())
    }
}

fn allocate(path: &Path) -> io::Result<File> {
    let mut file = File::create_new(path)?;
    // One large write would fill the page cache with large folios, and each sync would then write
    // a whole folio.
    for _ in 0..JOURNAL_BYTES / PAGE_BYTES {
        file.write_all(&[0; PAGE_BYTES])?;
    }
    file.sync_all()?;
    Ok(file)
}
