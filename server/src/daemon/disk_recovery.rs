//! Decides whether a replica whose Raft log has failed restarts by itself. Its log takes every
//! write, so a full disk stops it at once, and containers often have no restart policy.

use std::fs::File;
use std::io::{self, ErrorKind, Write};
use std::path::Path;
use std::time::Duration;

use meerkat_admin::socket::{ControlSocket, StartingServer};
use meerkat_installation::paths::SOCKET_NAME;
use meerkat_membership::ClusterDirectory;

/// The environment variable that is `true` in a process that such a restart has started.
pub const MARKER: &str = "MEERKAT_RESTARTED_AFTER_LOG_FAILURE";
/// A log that fails again within this time, on a disk with free space, has a persistent fault.
const STABLE_AFTER: Duration = Duration::from_mins(5);
/// The free space that a start needs.
const PROBE_BYTES: usize = 16 << 20;
const PROBE_INTERVAL: Duration = Duration::from_secs(2);

pub enum Recovery {
    Restart,
    StopRequested,
    /// The disk needs an operator, so the process exits.
    Failed,
}

/// Waits, without a timeout, while the log's disk is full. `uptime` is that of this process.
pub async fn wait(server: StartingServer<'_>, uptime: Duration) -> Recovery {
    let is_repeated = uptime < STABLE_AFTER && std::env::var(MARKER).is_ok_and(|set| set == "true");
    let directory = ClusterDirectory::of(server.data_dir);
    tokio::select! {
        writable = until_writable(directory.path()) => match writable {
            Ok(was_full) if was_full || !is_repeated => Recovery::Restart,
            _ => Recovery::Failed,
        },
        () = until_stop_requested(server) => Recovery::StopRequested,
    }
}

/// Serves the control socket, if the disk has room to create it.
async fn until_stop_requested(server: StartingServer<'_>) {
    let Ok(socket) = ControlSocket::bind(&server.data_dir.join(SOCKET_NAME)) else {
        return std::future::pending().await;
    };
    socket.serve_starting(server).await;
}

/// Returns whether the directory's disk was full at first, or any other disk error.
async fn until_writable(directory: &Path) -> io::Result<bool> {
    let mut was_full = false;
    loop {
        let file = directory.join("space.probe");
        match tokio::task::spawn_blocking(move || probe(&file)).await? {
            Err(error) if is_full(&error) => {
                if !std::mem::replace(&mut was_full, true) {
                    tracing::error!(
                        path = %directory.display(),
                        "the disk is full: this node restarts once it has free space"
                    );
                }
            }
            result => return result.map(|()| was_full),
        }
        tokio::time::sleep(PROBE_INTERVAL).await;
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
