//! The migration status of a database's schema.
//!
//! Nodes of two releases may share a database for hours (docs/operate/upgrade.md), so each
//! migration has two phases. A starting node immediately applies the additive part, which
//! *prepares* the migration. Changes that would break the previous release are deferred until the
//! migration is *finished*.

#![expect(clippy::disallowed_methods, reason = "wrappers forward the call")]

use std::time::Duration;

use meerkat_base::time::Millis;
use serde::{Deserialize, Serialize};

use crate::wrapper::store_trait;
use crate::{StoreFut, WriterId};

/// The oldest schema on which a node serves: the newest of the previous release. Opening a database
/// finishes all migrations up to it.
pub const OLDEST: u32 = 23;

/// The migration status of a database, as seen by this binary. For a binary whose newest migration
/// is 24:
///
/// ```text
/// version  prepared
///       0         0   no tables yet: the next start creates them, finished
///      21        21   outdated: the next start finishes 23, and prepares 24
///      23        23   previous release: the next start prepares 24
///      23        24   prepared: nodes that support only 23 can still use the database
///      24        24   finished: those nodes are refused
///      24        25   a newer Meerkat has prepared its migration; this binary can continue
///      25        25   that migration is finished: this binary is refused
/// ```
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SchemaStatus {
    /// The newest finished migration. A binary that does not support it is refused.
    pub version: u32,
    /// The newest migration whose additive part has been applied.
    pub prepared: u32,
    /// The newest migration that this binary supports.
    pub newest: u32,
}

impl SchemaStatus {
    /// Returns true if the database has tables, but its schema is below [`OLDEST`].
    pub fn is_outdated(&self) -> bool {
        (1..OLDEST).contains(&self.version)
    }

    /// Returns true if all migrations of this binary are finished, so that a rollback to an earlier
    /// release is impossible.
    pub fn is_finished(&self) -> bool {
        self.version >= self.newest
    }

    /// Returns true if the schema is prepared for this binary but still usable by an earlier
    /// release.
    pub fn can_be_finished(&self) -> bool {
        !self.is_finished() && self.prepared >= self.newest
    }

    /// Returns true if a newer Meerkat has finished a migration, so that this binary must not use
    /// the database.
    pub fn is_too_new(&self) -> bool {
        self.version > self.newest
    }
}

/// Formats the status for an operator, to follow the word "schema".
impl std::fmt::Display for SchemaStatus {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let SchemaStatus {
            version,
            prepared,
            newest,
        } = self;
        match self {
            _ if self.is_too_new() => {
                write!(
                    f,
                    "{version}, of a newer Meerkat; this one supports {newest}"
                )
            }
            _ if prepared < newest => write!(f, "{version}; {newest} is the newest"),
            _ if self.can_be_finished() => {
                write!(
                    f,
                    "{version}; {prepared} is prepared, and not finished: older servers may use it too"
                )
            }
            _ if prepared > newest => {
                write!(f, "{version}; a newer Meerkat has prepared {prepared}")
            }
            _ => write!(f, "{version}, the newest"),
        }
    }
}

/// The condition for finishing prepared migrations.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Finish {
    /// Immediately, at an operator's request.
    Now,
    /// Only if no node that lacks one of the migrations has used the database for this long.
    After(Duration),
    /// Not yet, because a node of an earlier release has another copy of this database. Restarts
    /// the period of [`Finish::After`].
    Later,
}

/// A node that uses the database, for display to the operator.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct DatabaseClient {
    /// The node's process.
    #[serde(skip)]
    pub id: WriterId,
    /// The node's host name.
    pub name: String,
    /// The newest migration that the node supports.
    pub knows: u32,
    /// The time at which the node was last seen.
    pub seen: Millis,
}

store_trait! {
    /// Schema upgrades that can be rolled back until they are finished.
    #[wrapper(WrapUpgrade)]
    pub trait Upgrade {
        /// Returns the current migration status. Another node may finish a migration at any time.
        /// Features check a [`Capability`](crate::Capability) instead.
        #[forward(Local)]
        fn schema<'a>(&'a self) -> StoreFut<'a, SchemaStatus>;
        /// Finishes the prepared migrations that this binary supports, and returns the resulting
        /// status. Running nodes that support them are not interrupted.
        ///
        /// With [`Finish::Now`], fails with `Conflict` if a node of an older release is using the
        /// database.
        #[forward(Local)]
        fn finish_schema<'a>(&'a self, when: Finish) -> StoreFut<'a, SchemaStatus>;
        /// Returns the servers that have recently written to the database or checked its health,
        /// including this one. Returns none if only one process can open the database.
        #[forward(Local)]
        fn servers<'a>(&'a self) -> StoreFut<'a, Vec<DatabaseClient>>;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn status_shows_whether_older_releases_can_use_the_database() {
        let of = |version, prepared| SchemaStatus {
            version,
            prepared,
            newest: 10,
        };
        for (status, is_finished, sentence) in [
            (of(9, 9), false, "9; 10 is the newest"),
            (
                of(9, 10),
                false,
                "9; 10 is prepared, and not finished: older servers may use it too",
            ),
            (
                of(9, 11),
                false,
                "9; 11 is prepared, and not finished: older servers may use it too",
            ),
            (of(10, 10), true, "10, the newest"),
            (of(10, 11), true, "10; a newer Meerkat has prepared 11"),
            (
                of(11, 11),
                true,
                "11, of a newer Meerkat; this one supports 10",
            ),
        ] {
            assert_eq!(
                (status.is_finished(), status.to_string().as_str()),
                (is_finished, sentence)
            );
        }
    }
}
