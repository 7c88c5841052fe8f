//! How far the schema of a database is, and its finish.
//!
//! Servers of two releases may have one database for hours (docs/operate/upgrade.md). So each step of the schema has an
//! additive part, which a starting server makes at once, and what a server of the release before could not live with,
//! which waits until the step is finished.

use std::time::Duration;

use meerkat_base::time::Millis;
use serde::{Deserialize, Serialize};

use crate::StoreFut;

/// The steps of a database's schema, as one binary finds them. With a binary that knows step 10:
///
/// ```text
/// version  prepared
///       0         0   there are no tables yet: the next start makes them, finished
///       9         9   of the release before: the next start prepares 10
///       9        10   prepared: servers that know only 9 may use it as well
///      10        10   finished: they are refused
///      10        11   a newer Meerkat has prepared its own step, and this binary may go on
///      11        11   that is finished: this binary is refused
/// ```
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct SchemaStatus {
    /// The newest step that is finished. Who knows less is refused.
    pub version: u32,
    /// The newest step of which the additive part is made.
    pub prepared: u32,
    /// The newest step that this binary knows.
    pub newest: u32,
}

impl SchemaStatus {
    /// Whether everything that this binary knows is finished, so that no server of an earlier release can come back.
    pub fn is_finished(&self) -> bool {
        self.version >= self.newest
    }

    /// Whether it is prepared for this binary, and an earlier release can still use it.
    pub fn can_be_finished(&self) -> bool {
        !self.is_finished() && self.prepared >= self.newest
    }

    /// Whether it was finished by a newer Meerkat, so that this binary must leave it alone.
    pub fn is_of_newer(&self) -> bool {
        self.version > self.newest
    }
}

/// For an operator, behind the word "schema".
impl std::fmt::Display for SchemaStatus {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let SchemaStatus {
            version,
            prepared,
            newest,
        } = self;
        match self {
            _ if self.is_of_newer() => {
                write!(f, "{version}, of a newer Meerkat; this one knows {newest}")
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

/// When prepared steps are to be finished.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Finish {
    /// At an operator's word.
    Now,
    /// Only where, for so long, nobody has used the database who does not know all of them.
    After(Duration),
}

/// A server that uses the database, as an operator sees it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct SeenServer {
    /// Its host.
    pub name: String,
    /// The newest step that it knows.
    pub knows: u32,
    /// When it was there last.
    pub seen: Millis,
}

/// Upgrades that can be taken back.
pub trait Upgrade: Send + Sync {
    /// How far the schema is now. Another server may finish it at any time.
    fn schema<'a>(&'a self) -> StoreFut<'a, SchemaStatus>;
    /// Finishes what is prepared and known here, and gives how far the schema is then. `Conflict`: an operator asked,
    /// and an older server uses the database. Running servers that know the steps go on working meanwhile.
    fn finish_schema<'a>(&'a self, when: Finish) -> StoreFut<'a, SchemaStatus>;
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_operator_reads_whether_older_servers_may_come_back() {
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
                "11, of a newer Meerkat; this one knows 10",
            ),
        ] {
            assert_eq!(
                (status.is_finished(), status.to_string().as_str()),
                (is_finished, sentence)
            );
        }
    }
}
