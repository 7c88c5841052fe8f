//! Gives the files that root creates in an offline command to the server's user.

use std::os::unix::fs::{MetadataExt, lchown};
use std::path::{Path, PathBuf};
use std::{fs, io};

use super::CopyError;

/// When running as root, recursively changes the ownership of new files to the owner of the
/// data directory, which is the user that the server runs as.
pub fn chown_like(data_dir: &Path, path: &Path) -> Result<(), CopyError> {
    // Only root may change a file's owner. In Kubernetes the directory belongs to root, and the
    // server has group write access.
    if !rustix::process::geteuid().is_root() {
        return Ok(());
    }
    let (Ok(made), Ok(owner)) = (path.symlink_metadata(), data_dir.metadata()) else {
        return Ok(());
    };
    if (made.uid(), made.gid()) != (owner.uid(), owner.gid()) {
        lchown(path, Some(owner.uid()), Some(owner.gid())).map_err(at(path))?;
    }
    let inner = if made.is_dir() {
        entries(path)?
    } else {
        Vec::new()
    };
    inner.iter().try_for_each(|path| chown_like(data_dir, path))
}

/// Lists a directory. A missing directory counts as empty.
pub fn entries(folder: &Path) -> Result<Vec<PathBuf>, CopyError> {
    let entries = match fs::read_dir(folder) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
        entries => entries.map_err(at(folder))?,
    };
    entries
        .map(|entry| Ok(entry.map_err(at(folder))?.path()))
        .collect()
}

pub fn at(path: &Path) -> impl Fn(io::Error) -> CopyError {
    |error| CopyError::File {
        path: path.to_owned(),
        error,
    }
}
