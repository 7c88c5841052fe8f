//! Allocates the write-ahead log (WAL) ahead of its use.
//!
//! SQLite deletes the WAL when it closes, and the next one grows with every commit until its first
//! checkpoint. Syncing a file that has grown also writes its metadata, which costs half as much
//! again. Once a server commits steadily, the WAL is therefore filled with zeros, which SQLite
//! ignores: it reads a log only up to the first invalid frame.

use std::fs::OpenOptions;
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use tokio::task::JoinHandle;

use super::wal::{CHECKPOINT_PAGES, PAGE_BYTES};

/// The size that the WAL usually reaches before it restarts.
pub const ALLOCATED_BYTES: u64 = CHECKPOINT_PAGES as u64 * 5 / 4 * PAGE_BYTES as u64;
/// The pages between syncs. A commit's sync also writes whatever is dirty here.
const PAGES_PER_SYNC: usize = 64;

/// The allocation in progress, if any.
#[derive(Default)]
pub struct WalSpace(Option<JoinHandle<()>>);

impl WalSpace {
    /// Extends the file in the background, if it is short.
    pub fn allocate(&mut self, wal: PathBuf) {
        let is_running = self.0.as_ref().is_some_and(|task| !task.is_finished());
        if is_running
            || !wal
                .metadata()
                .is_ok_and(|file| file.len() < ALLOCATED_BYTES)
        {
            return;
        }
        self.0 = Some(tokio::task::spawn_blocking(move || {
            // Commits work without this, and report a full or failing disk themselves.
            if let Err(error) = append_zeros(&wal) {
                tracing::debug!(%error, "failed to allocate the WAL");
            }
        }));
    }

    /// Waits for the allocation in progress.
    pub async fn finish(&mut self) {
        if let Some(task) = self.0.take() {
            let _ = task.await;
        }
    }
}

/// Appending is atomic, so it never overwrites a frame that SQLite writes meanwhile. SQLite holds
/// no POSIX lock on the WAL that closing this descriptor would release.
fn append_zeros(wal: &Path) -> io::Result<()> {
    let mut file = OpenOptions::new().append(true).open(wal)?;
    while file.metadata()?.len() < ALLOCATED_BYTES {
        // A larger write would create a large folio in the page cache, which is slower to sync.
        for _ in 0..PAGES_PER_SYNC {
            file.write_all(&[0; PAGE_BYTES])?;
        }
        file.sync_data()?;
    }
    Ok(())
}
