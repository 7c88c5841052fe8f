//! The tests of plain `cargo test` that span several crates. They need no root, service or download,
//! and start no other program (tests/README.md).

mod admin;
mod repo;
mod scenarios_fail;
// Public, because only `tests/integration` uses some of its fixtures.
#[path = "../stores/mod.rs"]
pub mod stores;
mod units;

/// Runs each test of a module on the stores that need neither a cluster nor PostgreSQL.
#[macro_export]
macro_rules! on_every_store {
    ($($test:ident),* $(,)?) => {
        $crate::on_store!(on_memory, Fixture::memory(), $($test),*);
        $crate::on_store!(on_sqlite, Fixture::sqlite().await, $($test),*);
    };
}
