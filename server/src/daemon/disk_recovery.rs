//! Decides whether a replica whose Raft log has failed restarts by itself. Its log takes every
//! write, so a full disk stops it at once, and containers often have no restart policy.

use std::fs::File;
use std::io::{self, ErrorKind, Write};
use std::path::Path;
use std::time::Duration;

/// The free space that a start needs.
const PROBE_BYTES: usize = 16 << 20;
/// Also limits the rate of restarts if the log keeps failing.
const PROBE_INTERVAL: Duration = Duration::from_secs(2);

/// Waits, without a timeout, while the directory's disk is full. Returns any other disk error.
pub async fn until_writable(directory: &Path) -> io::Result<()> {
    let mut is_logged = false;
    loop {
        tokio::time::sleep(PROBE_INTERVAL).await;
        let file = directory.join("space.probe");
        match tokio::task::spawn_blocking(move || probe(&file)).await? {
            Err(error) if is_full(&error) => {
                if !std::mem::replace(&mut is_logged, true) {
                    tracing::error!(
                        path = %directory.display(),
                        "the disk is full: this node restarts once it has free space"
                    );
                }
            }
            result => return result,
        }
    }
}

fn is_full(error: &io::Error) -> bool {
    matches!(
        error.kind(),
        ErrorKind::StorageFull | ErrorKind::QuotaExceeded
    )
}

fn probe(path: &Path) -> io::Result<()> {
    let mut file = File::create(path)?;
    // The space is released when the file is closed, however the process ends.
    std::fs::remove_file(path)?;
    file.write_all(&vec![0; PROBE_BYTES])?;
    file.sync_all()
}
