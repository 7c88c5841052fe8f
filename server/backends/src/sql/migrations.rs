//! Schema migrations, as each SQL backend lists them. `server/storage/src/schema.rs` explains the
//! version numbers.
//!
//! **Adding a migration.** Add these files to both `server/backends/src/postgres/migrations` and
//! `server/backends/src/sqlite/migrations`:
//!
//! * `00NN.sql` adds tables, indexes, and columns that are nullable or have a default. Nodes of the
//!   previous release keep using the database, and their updates leave new columns unchanged. Do
//!   not rename, drop or narrow anything, and keep the results of the functions that they call. The
//!   file must run whether or not earlier migrations are finished. If one database needs no change,
//!   its file contains only a comment.
//! * `00NN-finish.sql` is optional, and contains the changes that would break the previous release.
//!   Nodes that support the migration use the same SQL before, during and after it. It must also
//!   work if later migrations are already prepared.
//! * Neither file may hold a lock for long. Leave slow work on large tables to a background job
//!   that runs in batches.
//!
//! `server/backends/build.rs` finds the files. Regenerate `priv/` as
//! `docs/development/adding-a-table.md` describes.

use meerkat_storage::{SchemaStatus, StoreError};

/// One schema migration.
pub struct Migration {
    /// `00NN.sql`, applied when a node starts.
    pub adds: &'static str,
    /// `00NN-finish.sql`, or empty. Applied once nodes of older releases have stopped permanently.
    pub finish: &'static str,
}

/// All migrations of a database, in order. A released migration is never changed.
pub struct Migrations(pub &'static [Migration]);

/// The scripts to run in one transaction, and the versions to record with them.
pub struct Pending {
    pub scripts: Vec<&'static str>,
    pub version: u32,
    pub prepared: u32,
}

impl Pending {
    /// Logs the committed change from the schema `found`.
    pub fn log(&self, found: SchemaStatus) {
        let (from, version, prepared) = (found.version, self.version, self.prepared);
        match from {
            0 => tracing::info!(version, "initialised the database schema"),
            _ => tracing::info!(from, version, prepared, "migrated the database schema"),
        }
    }
}

impl Migrations {
    /// Returns the version that the last migration produces.
    pub const fn newest(&self) -> u32 {
        self.0.len() as u32
    }

    /// Returns the status of a database that has recorded these versions.
    pub fn status(&self, version: i64, prepared: i64) -> SchemaStatus {
        let [version, prepared] =
            [version, prepared].map(|version| u32::try_from(version).unwrap_or_default());
        SchemaStatus {
            version,
            prepared: prepared.max(version),
            newest: self.newest(),
        }
    }

    /// Returns the steps that prepare all migrations and finish those up to `finish`, or `None` if
    /// there are none. A new database is finished completely, because no older node uses it.
    pub fn pending(&self, found: SchemaStatus, finish: u32) -> Option<Pending> {
        let version = match found.version {
            0 => self.newest(),
            version => version.max(finish),
        };
        let prepared = found.prepared.max(self.newest());
        let mut scripts = Vec::new();
        for (number, step) in (1..).zip(self.0) {
            if number > found.prepared {
                scripts.push(step.adds);
            }
            if number > found.version && number <= version && !step.finish.is_empty() {
                scripts.push(step.finish);
            }
        }
        let pending = Pending {
            scripts,
            version,
            prepared,
        };
        ((version, prepared) != (found.version, found.prepared)).then_some(pending)
    }

    /// Returns both phases of all migrations, for a new database, which no older node uses.
    pub fn all_sql(&self) -> impl Iterator<Item = &'static str> {
        let scripts = self.0.iter().flat_map(|step| [step.adds, step.finish]);
        scripts.filter(|sql| !sql.is_empty())
    }

    /// Returns the script that creates schema 9, that of the first release.
    #[cfg(all(test, feature = "sqlite"))]
    pub fn released(&self) -> String {
        self.0[..9].iter().map(|step| step.adds).collect()
    }
}

/// Rejects a database whose schema a newer Meerkat has finished. `place` names it in the error.
pub fn refuse_newer(schema: SchemaStatus, place: &str) -> Result<(), StoreError> {
    let SchemaStatus {
        version, newest, ..
    } = schema;
    if !schema.is_too_new() {
        return Ok(());
    }
    Err(StoreError::Unavailable(format!(
        "{place} has schema {version}, created by a newer Meerkat; this release supports schemas up to {newest}: start \
         the newer one, or restore a backup from before the upgrade"
    )))
}

#[cfg(all(test, feature = "sqlite", feature = "postgres"))]
mod tests {
    use sha2::{Digest, Sha256};

    use super::*;
    use crate::{postgres, sqlite};

    /// An applied migration never runs again, so a change would affect only new databases.
    #[test]
    fn released_migrations_are_unchanged() {
        let sum = |steps: &Migrations| hex::encode(Sha256::digest(steps.released()));
        assert_eq!(
            sum(&postgres::STEPS),
            "cf99fe740c2d1a7169dea25ba4f4bac047ca462a4644d158d4684b9053c276b5"
        );
        assert_eq!(
            sum(&sqlite::STEPS),
            "5ea0ba0aed51b3d9ea640594e0692effb175c2a66d97c5562d0daced30ac2b4a"
        );
    }

    #[test]
    fn migrations_after_the_oldest_supported_one_are_only_prepared() {
        let steps = Migrations(&[
            Migration {
                adds: "a1",
                finish: "f1",
            },
            Migration {
                adds: "a2",
                finish: "f2",
            },
            Migration {
                adds: "a3",
                finish: "f3",
            },
        ]);
        let pending = |version, prepared, finish| {
            let pending = steps.pending(steps.status(version, prepared), finish)?;
            let scripts = pending.scripts.join(" ");
            Some(format!(
                "{scripts}: {}/{}",
                pending.version, pending.prepared
            ))
        };
        for (version, prepared, finish, expected) in [
            (0, 0, 2, Some("a1 f1 a2 f2 a3 f3: 3/3")),
            (1, 1, 2, Some("a2 f2 a3: 2/3")),
            (1, 3, 2, Some("f2: 2/3")),
            (2, 2, 2, Some("a3: 2/3")),
            (2, 3, 2, None),
            (2, 4, 3, Some("f3: 3/4")),
            (4, 4, 3, None),
        ] {
            assert_eq!(pending(version, prepared, finish).as_deref(), expected);
        }
    }

    #[test]
    fn both_databases_have_the_same_number_of_migrations() {
        assert_eq!(postgres::STEPS.newest(), sqlite::STEPS.newest());
    }
}
