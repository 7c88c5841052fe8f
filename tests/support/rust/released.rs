//! The database of the first release, as the starting point for upgrade tests. That release
//! supports schema versions up to 9 and rejects others.

use std::path::Path;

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
        migrations("postgres")
    )
}

/// Returns SQL that creates the schema in an empty SQLite file.
pub fn sqlite() -> String {
    // The application ID is "MkDB", which that release checks.
    let marks = "PRAGMA application_id = 0x4d6b4442; PRAGMA user_version = 9;";
    format!("BEGIN; {} {marks} COMMIT;", migrations("sqlite"))
}

/// Returns migrations 1 to 9. Released migrations never change (a test in
/// `server/backends/src/sql/migrations.rs` checks this).
fn migrations(backend: &str) -> String {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("../server/backends/src")
        .join(backend);
    let file = |number: u32| folder.join(format!("migrations/{number:04}.sql"));
    (1..=9)
        .map(|number| std::fs::read_to_string(file(number)).expect("failed to read a migration"))
        .collect()
}
