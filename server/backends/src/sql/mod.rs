//! The statements, row types and migration rules that SQLite and PostgreSQL share.

#[cfg(any(feature = "sqlite", feature = "postgres"))]
pub mod cold;
#[cfg(any(feature = "sqlite", feature = "postgres"))]
pub mod migrations;
#[cfg(any(feature = "sqlite", feature = "postgres"))]
pub mod pubsub;
