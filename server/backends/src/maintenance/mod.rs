//! Operations on a database outside a running server: status, migration, diagnosis, backup and
//! copy.

#[cfg(feature = "sqlite")]
pub mod backup;
#[cfg(all(feature = "sqlite", feature = "postgres"))]
pub mod copy;
pub mod diagnose;
pub mod status;
