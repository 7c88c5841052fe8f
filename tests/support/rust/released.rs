//! The list of releases, and the database of the first one as the starting point for upgrade tests.
//! That release supports schema versions up to 9 and rejects others.

use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};

/// Returns the directory with the recordings of each release, oldest first.
pub fn all() -> impl Iterator<Item = PathBuf> {
    releases().map(|(_, directory)| directory)
}

/// Returns the directory of the previous release. Only it has recorded interfaces besides its data.
pub fn previous() -> PathBuf {
    all().last().expect("a release")
}

/// Returns the directory of the release with this name.
pub fn recorded(name: &str) -> PathBuf {
    let found = releases().find(|(found, _)| *found == name);
    found.expect("a release").1
}

fn releases() -> impl Iterator<Item = (&'static str, PathBuf)> {
    let directory = Path::new(env!("CARGO_MANIFEST_DIR")).join("compat");
    include_str!("../../compat/releases.txt")
        .lines()
        .filter(|line| !line.starts_with('#'))
        .map(|line| line.split_once(' ').expect("a name and a commit"))
        .map(move |(name, commit)| (name, directory.join(commit)))
}

/// Returns SQL that creates the schema in an empty PostgreSQL database.
pub fn postgres() -> String {
    format!(
        "BEGIN;
         CREATE TABLE meerkat_schema (
             one boolean PRIMARY KEY CHECK (one), version integer NOT NULL, changed timestamptz NOT NULL
         );
         {}
         INSERT INTO meerkat_schema (one, version, changed) VALUES (true, 9, now());
         COMMIT;",
        migrations("postgres", 1..=9)
    )
}

/// Returns SQL that creates the schema in an empty SQLite file.
pub fn sqlite() -> String {
    // The application ID is "MkDB", which that release checks.
    let marks = "PRAGMA application_id = 0x4d6b4442; PRAGMA user_version = 9;";
    format!("BEGIN; {} {marks} COMMIT;", migrations("sqlite", 1..=9))
}

/// Returns the SQL of both phases of these migrations. Released migrations never change (a test in
/// `server/backends/src/sql/migrations.rs` checks this).
pub fn migrations(backend: &str, numbers: RangeInclusive<u32>) -> String {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("../server/backends/src")
        .join(backend);
    let read = |name: String| std::fs::read_to_string(folder.join("migrations").join(name));
    numbers
        .flat_map(|number| {
            let adds = read(format!("{number:04}.sql")).expect("a migration");
            // Few migrations have a second phase.
            [
                adds,
                read(format!("{number:04}-finish.sql")).unwrap_or_default(),
            ]
        })
        .collect()
}
