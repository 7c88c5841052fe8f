//! Databases that can be replaced under a running server, by a failover or a restore
//! (docs/development/design/failover.md).

use std::fmt;
use std::str::FromStr;

use meerkat_base::future::Fut;
use serde::{Deserialize, Serialize};
use tokio::sync::watch;

/// The identity of one database history, and its order relative to other histories
/// (delivery: one-database).
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lineage {
    /// The generation that the last `meerkatctl db accept` created, or 0.
    pub accepted: u64,
    /// PostgreSQL's system identifier, which a primary shares with its physical replicas. 0 if it
    /// is not available.
    pub system: u64,
    /// The object id of the database, which distinguishes it from a copy on the same server.
    pub database: u32,
    /// PostgreSQL's timeline, which every promotion increments. 0 if it is not available.
    pub timeline: u32,
    /// Increases whenever commits may have been lost (delivery: unique-identifiers).
    pub generation: u64,
}

/// The reason why a database is not the one that this node's cluster writes to.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Mismatch {
    /// It predates the last `meerkatctl db accept`.
    #[error("it predates the last `meerkatctl db accept`")]
    Superseded,
    /// It does not reveal its system identifier or its timeline, which are known of the other.
    #[error(
        "its identity cannot be verified, because it does not reveal its system identifier or timeline"
    )]
    Unidentified,
    /// It has a different PostgreSQL system identifier.
    #[error("it is a different database (system identifier {found}, expected {expected})")]
    OtherSystem {
        /// The system identifier of the database.
        found: u64,
        /// The system identifier that the cluster uses.
        expected: u64,
    },
    /// It is a different database on the same server.
    #[error("it is a different database on the same server")]
    OtherDatabase,
    /// It is a former primary, on an earlier timeline.
    #[error("it is an old primary (timeline {found}, expected {expected} or later)")]
    OldTimeline {
        /// The timeline of the database.
        found: u32,
        /// The minimum acceptable timeline.
        expected: u32,
    },
    /// It is an outdated copy: same timeline, but an earlier generation.
    #[error("it is an outdated copy of the database")]
    OldGeneration,
    /// Its schema is below the oldest on which a node serves.
    #[error("it predates the upgrade to this release")]
    OldSchema,
}

/// The part of a store that follows its database through failovers.
pub trait Failover: Send + Sync {
    /// Returns the newest lineage known to this node. The store refuses any database that does not
    /// continue it.
    fn lineage(&self) -> watch::Receiver<Lineage>;
    /// Adopts the lineage that the cluster uses, unless this node's own continues it.
    fn require(&self, lineage: Lineage);
    /// Returns true if a database of that lineage is reachable.
    fn is_connected(&self) -> bool;
    /// Makes the store refuse writes while `is_contested` is true, which means that this database
    /// is a copy of the one that the other nodes use.
    fn set_contested(&self, is_contested: bool);
    /// Returns the generation in use. When it changes, anything cached from the database may be
    /// wrong.
    fn generation(&self) -> watch::Receiver<u64>;
    /// Resolves when [`Store::health`](crate::Store::health) may give another result than before
    /// this call.
    fn health_changed(&self) -> Fut<'static, ()>;
}

impl Lineage {
    /// Succeeds if this is `earlier` or a successor of it.
    pub fn continues(&self, earlier: &Lineage) -> Result<(), Mismatch> {
        if self.accepted != earlier.accepted {
            return if self.accepted > earlier.accepted {
                Ok(())
            } else {
                Err(Mismatch::Superseded)
            };
        }
        if (self.system == 0 && earlier.system != 0)
            || (self.timeline == 0 && earlier.timeline != 0)
        {
            return Err(Mismatch::Unidentified);
        }
        if self.system != earlier.system && earlier.system != 0 {
            return Err(Mismatch::OtherSystem {
                found: self.system,
                expected: earlier.system,
            });
        }
        if self.database != earlier.database {
            return Err(Mismatch::OtherDatabase);
        }
        if self.timeline < earlier.timeline {
            return Err(Mismatch::OldTimeline {
                found: self.timeline,
                expected: earlier.timeline,
            });
        }
        if self.timeline == earlier.timeline && self.generation < earlier.generation {
            return Err(Mismatch::OldGeneration);
        }
        Ok(())
    }

    /// Returns true if this follows `earlier` without a promotion or a `db accept`: the same server
    /// was restarted, or a physical copy of it was started.
    pub fn is_restart_of(&self, earlier: &Lineage) -> bool {
        self.generation > earlier.generation
            && Lineage {
                generation: earlier.generation,
                ..*self
            } == *earlier
    }

    /// Returns the newest of the lineages that nodes have announced, given in the order of their
    /// announcements. Of two unrelated lineages the first wins, so that a misconfigured node cannot
    /// switch the cluster to its database.
    pub fn newest(announced: impl Iterator<Item = Lineage>) -> Option<Lineage> {
        announced.reduce(|newest, next| {
            if next.continues(&newest).is_ok() {
                next
            } else {
                newest
            }
        })
    }
}

/// `ACCEPTED-SYSTEM-DATABASE-TIMELINE-GENERATION`, as nodes announce it to each other.
impl fmt::Display for Lineage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{}-{}-{}-{}-{}",
            self.accepted, self.system, self.database, self.timeline, self.generation
        )
    }
}

impl FromStr for Lineage {
    type Err = std::num::ParseIntError;

    fn from_str(text: &str) -> Result<Lineage, Self::Err> {
        let mut parts = text.split('-');
        let mut next = || parts.next().unwrap_or_default();
        Ok(Lineage {
            accepted: next().parse()?,
            system: next().parse()?,
            database: next().parse()?,
            timeline: next().parse()?,
            generation: next().parse()?,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const KNOWN: Lineage = Lineage {
        accepted: 5,
        system: 77,
        database: 3,
        timeline: 2,
        generation: 10,
    };

    #[test]
    fn unknown_identity_is_not_another_identity() {
        for unknown in [
            Lineage { system: 0, ..KNOWN },
            Lineage {
                timeline: 0,
                ..KNOWN
            },
        ] {
            assert_eq!(unknown.continues(&KNOWN), Err(Mismatch::Unidentified));
            assert_eq!(KNOWN.continues(&unknown), Ok(()));
            assert_eq!(unknown.continues(&unknown), Ok(()));
        }
    }

    #[test]
    fn only_successors_continue_a_lineage() {
        for (found, expected) in [
            (KNOWN, Ok(())),
            (
                Lineage {
                    generation: 11,
                    ..KNOWN
                },
                Ok(()),
            ),
            (
                Lineage {
                    timeline: 3,
                    generation: 0,
                    ..KNOWN
                },
                Ok(()),
            ),
            (
                Lineage {
                    accepted: 6,
                    system: 88,
                    database: 4,
                    timeline: 1,
                    generation: 6,
                },
                Ok(()),
            ),
            (
                Lineage {
                    generation: 9,
                    ..KNOWN
                },
                Err(Mismatch::OldGeneration),
            ),
            (
                Lineage {
                    timeline: 1,
                    generation: 99,
                    ..KNOWN
                },
                Err(Mismatch::OldTimeline {
                    found: 1,
                    expected: 2,
                }),
            ),
            (
                Lineage {
                    system: 88,
                    ..KNOWN
                },
                Err(Mismatch::OtherSystem {
                    found: 88,
                    expected: 77,
                }),
            ),
            (
                Lineage {
                    database: 4,
                    ..KNOWN
                },
                Err(Mismatch::OtherDatabase),
            ),
            (
                Lineage {
                    accepted: 0,
                    timeline: 9,
                    ..KNOWN
                },
                Err(Mismatch::Superseded),
            ),
        ] {
            assert_eq!(found.continues(&KNOWN), expected, "{found}");
            assert_eq!(found.to_string().parse(), Ok(found));
        }
    }

    #[test]
    fn an_unrelated_lineage_does_not_displace_the_established_one() {
        let unrelated = Lineage {
            system: 88,
            timeline: 9,
            generation: 99,
            ..KNOWN
        };
        let promoted = Lineage {
            timeline: 3,
            ..KNOWN
        };
        assert_eq!(
            Lineage::newest([KNOWN, unrelated, promoted, KNOWN].into_iter()),
            Some(promoted)
        );
    }
}
