//! The errors of the commands that run without a server.

use std::io;
use std::path::PathBuf;

use meerkat_backends::maintenance::backup::BackupError;
use meerkat_config::permissions::Denied;
use meerkat_config::{ConfigErrors, NodeName};
use meerkat_installation::data_lock::InUse;
use meerkat_membership::{ActionError, OpenError};
use meerkat_storage::StoreError;

/// The reason why a `db` command, or `cluster bootstrap` for a stopped server, failed.
#[derive(Debug, thiserror::Error)]
pub enum DatabaseError {
    /// The async runtime could not be started.
    #[error(transparent)]
    Runtime(io::Error),
    /// The configuration is invalid.
    #[error(transparent)]
    Config(#[from] ConfigErrors),
    /// The database is unavailable, or refused the operation.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// A backup or restore failed.
    #[error(transparent)]
    Backup(#[from] BackupError),
    /// A server is using the data directory.
    #[error(transparent)]
    InUse(#[from] InUse),
    /// The directory with the cluster state could not be deleted.
    #[error("failed to delete {path}: {source}")]
    DeleteClusterState { path: PathBuf, source: io::Error },
    /// The cluster settings are invalid, or the other nodes run an unsupported release.
    #[error(transparent)]
    Plan(#[from] OpenError),
    /// The main store belongs to a single node.
    #[error("{node} does not use a shared database, so it has no cluster")]
    NotShared { node: NodeName },
    /// The cluster could not be re-created.
    #[error(transparent)]
    Bootstrap(#[from] ActionError),
    /// Another error, with the file permissions that probably caused it.
    #[error("{source}\n{denied}: {}", .denied.advice())]
    Denied {
        source: Box<DatabaseError>,
        denied: Denied,
    },
}

impl DatabaseError {
    /// Adds an explanation of file permissions, unless the error already has one.
    pub fn explained_by(self, denied: Option<Denied>) -> DatabaseError {
        // A backup error has its explanation on a second line of its message.
        let is_explained = self.to_string().contains('\n');
        match denied {
            Some(denied) if !is_explained => DatabaseError::Denied {
                source: Box::new(self),
                denied,
            },
            _ => self,
        }
    }
}
