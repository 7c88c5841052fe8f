use std::assert_matches;
use std::os::unix::fs::PermissionsExt;
use std::os::unix::net::UnixStream;
use std::path::Path;

use meerkat_admin::socket::{ControlSocket, SocketError};

#[tokio::test]
async fn socket_is_owner_only_and_deleted_on_drop() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("ctl.sock");
    let socket = ControlSocket::bind(&path).unwrap();
    assert_eq!(path.metadata().unwrap().permissions().mode() & 0o777, 0o600);
    assert!(matches!(
        ControlSocket::bind(&path),
        Err(SocketError::InUse(_))
    ));
    assert!(UnixStream::connect(&path).is_ok());
    drop(socket);
    assert!(!path.exists());
}

#[tokio::test]
async fn stale_socket_is_replaced() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("ctl.sock");
    drop(std::os::unix::net::UnixListener::bind(&path).unwrap());
    assert!(path.exists());
    let socket = ControlSocket::bind(&path).unwrap();
    assert!(UnixStream::connect(&path).is_ok());

    // Another server has replaced the socket, so dropping ours must not delete the file.
    std::fs::remove_file(&path).unwrap();
    let _other = std::os::unix::net::UnixListener::bind(&path).unwrap();
    drop(socket);
    assert!(path.exists());
}

#[tokio::test]
async fn other_files_are_not_removed() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("ctl.sock");
    std::fs::write(&path, "a diary").unwrap();
    assert!(matches!(
        ControlSocket::bind(&path),
        Err(SocketError::NotASocket(_))
    ));
    assert_eq!(std::fs::read(&path).unwrap(), b"a diary");
}

#[tokio::test]
async fn too_long_path_is_reported() {
    let path = Path::new("/tmp").join("a".repeat(120));
    let error = ControlSocket::bind(&path).err().unwrap();
    assert_matches!(error, SocketError::TooLong(_), "{error}");
}
