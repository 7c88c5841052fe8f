//! The steps of a database's schema, as its plugin lists them; what they mean is said in `storage/schema.rs`.
//!
//! **How a step is added.** In `server/backends/src/postgres/migrations` and in `server/backends/src/sqlite/migrations`:
//!
//! * `00NN.sql` adds tables, columns that are nullable or have a default, and indexes. Servers of the release before use
//!   the database meanwhile, and their updates leave a new column as it was, with SQL that knows nothing of it: nothing may be renamed, dropped or made narrower, and a function that
//!   they call goes on giving them what it gave. It runs whether or not the steps before it are finished. A database that
//!   has nothing to do says so in a comment.
//! * `00NN-finish.sql`, only where needed, is what they could not live with. Servers that know the step use the database
//!   before, during and after it, with the same SQL; it must also do where later steps are prepared already.
//! * Neither holds a lock for long: what takes its time on a large table is a job's, in slices.
//!
//! Then a line in the table `STEPS` of each plugin's `schema.rs`, and `MEERKAT_WRITE_SCHEMA=1` writes `priv/` anew
//! (`tests/tests/postgres/schema.rs`).

use meerkat_storage::{SchemaStatus, StoreError};

/// The newest version of the release that knew no steps: all before it was applied at once, by whoever came first.
pub const RELEASED: u32 = 9;

/// One step of a schema.
pub struct Step {
    /// `00NN.sql`: made when a server starts.
    pub adds: &'static str,
    /// `00NN-finish.sql`, or nothing: made when older servers are gone for good.
    pub finish: &'static str,
}

/// A database's whole schema.
pub struct Steps {
    /// Up to [`RELEASED`], by version. Never changed.
    pub released: [&'static str; RELEASED as usize],
    /// From the next version on. What was released of it is never changed.
    pub later: &'static [Step],
}

impl Steps {
    pub const fn newest(&self) -> u32 {
        RELEASED + self.later.len() as u32
    }

    /// How far a database is that has these versions noted.
    pub fn status(&self, version: i64, prepared: i64) -> SchemaStatus {
        let [version, prepared] =
            [version, prepared].map(|version| u32::try_from(version).unwrap_or_default());
        SchemaStatus {
            version,
            prepared: prepared.max(version),
            newest: self.newest(),
        }
    }

    /// The step of that version, if it is one, and known.
    pub fn get(&self, version: u32) -> Option<&'static Step> {
        let index = version.checked_sub(RELEASED + 1)?;
        self.later.get(index as usize)
    }

    /// Of the versions behind `found`, what is released.
    pub fn released_after(&self, found: u32) -> impl Iterator<Item = (u32, &'static str)> {
        (1..).zip(self.released).skip(found as usize)
    }

    /// A new database, finished: no older server has it.
    pub fn whole(&self) -> impl Iterator<Item = &'static str> {
        let later = self.later.iter().flat_map(|step| [step.adds, step.finish]);
        self.released
            .into_iter()
            .chain(later)
            .filter(|sql| !sql.is_empty())
    }
}

/// Refuses a database that a newer Meerkat finished. `place` names it.
pub fn refuse_newer(schema: SchemaStatus, place: &str) -> Result<(), StoreError> {
    let SchemaStatus {
        version, newest, ..
    } = schema;
    if !schema.is_of_newer() {
        return Ok(());
    }
    Err(StoreError::Unavailable(format!(
        "{place} has schema {version}, which a newer Meerkat made; this one knows schemas up to {newest}: start \
         the newer one, or put back a backup from before the upgrade"
    )))
}

#[cfg(all(test, feature = "sqlite", feature = "postgres"))]
mod tests {
    use sha2::{Digest, Sha256};

    use super::*;
    use crate::{postgres, sqlite};

    /// What a released server has made is not made again: a change would be in new databases alone.
    #[test]
    fn what_was_released_is_never_changed() {
        let sum = |steps: &Steps| hex::encode(Sha256::digest(steps.released.concat()));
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
    fn both_databases_have_the_same_steps() {
        assert_eq!(postgres::STEPS.newest(), sqlite::STEPS.newest());
    }
}
