//! The control socket: a Unix socket that only its owner can open. Each running server has one.

mod connection;
pub mod protocol;
mod starting;

use std::io;
use std::os::unix::fs::{FileTypeExt, MetadataExt, PermissionsExt};
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use meerkat_base::task::Task;
use socket2::{Domain, SockAddr, Socket, Type};
use tokio::net::UnixListener;
use tokio::sync::Semaphore;

use super::Admin;
pub use starting::{StartingServer, StartupWait};

/// The listen backlog.
const BACKLOG: i32 = 64;
/// Maximum number of concurrent control connections. Further connections get a `busy` error.
const MAX_CONNECTIONS: usize = 32;
/// Timeout of a request to a starting node. It covers the checks of `doctor`.
const STARTING_TIMEOUT: Duration = Duration::from_secs(90);

/// The listening socket. Dropping it deletes the socket file.
pub struct ControlSocket {
    listener: UnixListener,
    file: OwnedFile,
}

/// An error in creating the control socket. Its message explains how to fix it.
#[derive(Debug, thiserror::Error)]
pub enum SocketError {
    /// Another server is listening on the path.
    #[error(
        "a server is already listening on {0}: stop it, or use --data to give this server another data directory"
    )]
    InUse(PathBuf),
    /// The path exists and is not a socket.
    #[error("{0} is the path of the control socket, but another file exists there: move that file")]
    NotASocket(PathBuf),
    /// The path is too long for a Unix socket address.
    #[error(
        "{0} is too long for the control socket (107 bytes at most): choose a data directory with a shorter path"
    )]
    TooLong(PathBuf),
    /// A system call failed.
    #[error("failed to create the control socket {0}: {1}")]
    Io(PathBuf, #[source] io::Error),
}

impl ControlSocket {
    /// Listens on `path`, replacing the stale socket of a dead server.
    pub fn bind(path: &Path) -> Result<ControlSocket, SocketError> {
        let failed = |error| SocketError::Io(path.to_owned(), error);
        let address = SockAddr::unix(path).map_err(|_| SocketError::TooLong(path.to_owned()))?;
        remove_stale_socket(path)?;
        let socket = Socket::new(Domain::UNIX, Type::STREAM, None).map_err(failed)?;
        socket.bind(&address).map_err(failed)?;
        let file = OwnedFile::new(path).map_err(failed)?;
        // Set the mode before listening, so that no other user can ever connect, whatever the
        // umask.
        std::fs::set_permissions(path, PermissionsExt::from_mode(0o600)).map_err(failed)?;
        socket.listen(BACKLOG).map_err(failed)?;
        socket.set_nonblocking(true).map_err(failed)?;
        let listener: std::os::unix::net::UnixListener = socket.into();
        Ok(ControlSocket {
            listener: UnixListener::from_std(listener).map_err(failed)?,
            file,
        })
    }

    /// Returns the path of the socket file.
    pub fn path(&self) -> &Path {
        &self.file.path
    }

    /// Tells operators what a starting node is waiting for. Returns when one requests a stop.
    pub async fn serve_starting(self, server: StartingServer<'_>) {
        // These are not tasks, so that `doctor` cannot probe a port while the node binds it.
        let mut requests = FuturesUnordered::new();
        loop {
            let has_room = requests.len() < MAX_CONNECTIONS;
            tokio::select! {
                accepted = self.listener.accept(), if has_room => match accepted {
                    Ok((stream, _)) => {
                        let serving = connection::serve_starting(&server, stream);
                        requests.push(tokio::time::timeout(STARTING_TIMEOUT, serving));
                    }
                    Err(_) => tokio::time::sleep(Duration::from_secs(1)).await,
                },
                Some(served) = requests.next() => {
                    if matches!(served, Ok(Ok(true))) {
                        return;
                    }
                }
            }
        }
    }

    /// Serves the control socket until the future is dropped.
    pub async fn serve(self, admin: Arc<Admin>) {
        let permits = Arc::new(Semaphore::new(MAX_CONNECTIONS));
        loop {
            let stream = match self.listener.accept().await {
                Ok((stream, _)) => stream,
                Err(error) => {
                    tracing::warn!(%error, "failed to accept a connection on the control socket");
                    tokio::time::sleep(Duration::from_secs(1)).await;
                    continue;
                }
            };
            let admin = admin.clone();
            let permit = permits.clone().try_acquire_owned();
            Task::isolated("control connection").spawn(async move {
                let served = match permit {
                    Ok(_permit) => connection::serve(admin, stream).await,
                    Err(_) => connection::refuse(stream).await,
                };
                if let Err(error) = served {
                    tracing::debug!(%error, "control socket connection failed");
                }
            });
        }
    }
}

/// Removes a stale socket, which no process listens on.
fn remove_stale_socket(path: &Path) -> Result<(), SocketError> {
    let metadata = match path.symlink_metadata() {
        Ok(metadata) => metadata,
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
        Err(error) => return Err(SocketError::Io(path.to_owned(), error)),
    };
    if !metadata.file_type().is_socket() {
        return Err(SocketError::NotASocket(path.to_owned()));
    }
    match UnixStream::connect(path) {
        Err(error) if error.kind() == io::ErrorKind::ConnectionRefused => {
            std::fs::remove_file(path).map_err(|error| SocketError::Io(path.to_owned(), error))
        }
        Ok(_) => Err(SocketError::InUse(path.to_owned())),
        Err(error) => Err(SocketError::Io(path.to_owned(), error)),
    }
}

/// A file that this process created, identified by its inode. It is deleted on drop, unless another
/// process has replaced it.
struct OwnedFile {
    path: PathBuf,
    inode: u64,
}

impl OwnedFile {
    fn new(path: &Path) -> io::Result<OwnedFile> {
        Ok(OwnedFile {
            path: path.to_owned(),
            inode: path.symlink_metadata()?.ino(),
        })
    }
}

impl Drop for OwnedFile {
    fn drop(&mut self) {
        if self
            .path
            .symlink_metadata()
            .is_ok_and(|metadata| metadata.ino() == self.inode)
        {
            let _ = std::fs::remove_file(&self.path);
        }
    }
}
