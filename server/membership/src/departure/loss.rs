//! Describes to the operator why a handover failed, and what a departure without one loses.

use std::fmt;

use meerkat_storage::StoreError;
use meerkat_storage::replicated_blobs::FileList;

use crate::ActionError;

/// The data that no remaining node is known to have.
#[derive(Debug, Default)]
pub struct Loss {
    pub files: FileList,
    pub has_database: bool,
    /// Whether the node's database is known to differ from those that remain.
    pub has_other_data: bool,
}

/// The reason why a node's data is not on the remaining nodes. Each `String` is a node's name.
#[derive(Debug, thiserror::Error)]
pub enum HandoverError {
    #[error(
        "it is down, and may have the only copy of some uploads; start it, and run `meerkatctl cluster leave` there"
    )]
    Down,
    #[error(
        "its database differs from those that would remain; `meerkatctl db check` and its own status say what to do"
    )]
    Differs,
    #[error(
        "it does not share its directory of uploads or of the cold archive; copy its files into a \
         directory that all nodes share, and restart them with it"
    )]
    Unshared,
    #[error("copying the uploads failed on {0} ({1}); repair or stop that node, and try again")]
    Uploads(String, StoreError),
    #[error(
        "{0} has not confirmed a usable copy of the database ({1}); repair or stop that node, and try again"
    )]
    Database(String, StoreError),
    #[error("{0} has not applied the latest writes; try again when it has caught up")]
    Lagging(String),
    #[error(
        "no other node took over as the leader; check `meerkatctl cluster list`, and try again"
    )]
    Leadership,
    #[error("{0}; check `meerkatctl cluster status`, and try again")]
    Store(#[from] StoreError),
}

impl HandoverError {
    pub(super) fn refuse(self, name: &str, loss: Loss) -> ActionError {
        ActionError::HandoverFailed {
            name: name.to_owned(),
            cause: Box::new(self),
            loss,
        }
    }
}

impl Loss {
    pub(super) fn is_empty(&self) -> bool {
        self.files.is_empty() && !self.has_database && !self.has_other_data
    }
}

impl fmt::Display for Loss {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let database = if self.has_other_data {
            "the writes that only its database has"
        } else {
            "the only confirmed copy of the current database"
        };
        match (
            self.has_database || self.has_other_data,
            self.files.is_empty(),
        ) {
            (false, true) => f.write_str("no known data"),
            (false, false) => write!(f, "{}", self.files),
            (true, true) => f.write_str(database),
            (true, false) => write!(f, "{database}, and {}", self.files),
        }
    }
}
