//! A database as the first release made it, where upgrades begin. That release knew schemas up to 9, and refused others.

use std::path::Path;

/// SQL for an empty PostgreSQL database.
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

/// SQL for an empty SQLite file.
pub fn sqlite() -> String {
    // "MkDB", which it looked for.
    let marks = "PRAGMA application_id = 0x4d6b4442; PRAGMA user_version = 9;";
    format!("BEGIN; {} {marks} COMMIT;", migrations("sqlite"))
}

/// They are never changed (`server/backends/src/sql/migrations.rs` has a test for it).
fn migrations(plugin: &str) -> String {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("../server/backends/src")
        .join(plugin);
    let file = |number: u32| folder.join(format!("migrations/{number:04}.sql"));
    (1..=9)
        .map(|number| std::fs::read_to_string(file(number)).expect("a migration"))
        .collect()
}
