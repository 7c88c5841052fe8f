//! Implementations of the storage traits, and the functions that open them from the configuration.
//! This crate does not depend on sessions or the router.
//!
//! | Service | Opened by | Implemented in |
//! |---|---|---|
//! | Main store | [`backend()`], then [`Backend::open`] | `sqlite`, `replicated`, `postgres`, `sql` |
//! | Uploads and cold archive files | [`open_blobs`], [`open_cold`] | `s3`, `aws` |
//! | Shared cache | [`open_cache`] | `redis` |
//! | Event stream | [`open_events`] | `kafka` |
//! | External authentication | [`open_authenticators`] | `auth` |
//!
//! [`maintenance`] supports the `db` and `doctor` commands. The in-memory store and the blob store
//! on disk need no driver, and are in `meerkat_storage`.
//!
//! `sql` declares every table, and has the reads and writes that SQLite and PostgreSQL share. Each
//! database adds its `Dialect`, its way to load and store roster rows (`Engine`), and its own
//! messages, outbox, leases and node registry.

#![warn(missing_docs)]

mod auth;
#[cfg(feature = "s3")]
mod aws;
mod backend;
#[cfg(any(feature = "sqlite", feature = "postgres"))]
mod batching;
mod blobs;
mod cache;
mod events;
#[cfg(feature = "kafka")]
mod kafka;
pub mod maintenance;
#[cfg(feature = "postgres")]
pub mod postgres;
#[cfg(feature = "redis")]
pub mod redis;
#[cfg(feature = "sqlite")]
pub mod replicated;
#[cfg(feature = "s3")]
pub mod s3;
mod sql;
#[cfg(feature = "sqlite")]
pub mod sqlite;

pub use auth::{AuthenticatorError, Authenticators, open_authenticators};
pub use backend::{Backend, backend, choose_main_store, has_sqlite_data, resolve_paths};
pub use blobs::{open_blobs, open_cold, open_replicated_uploads, uploads_dir};
pub use cache::{check_cache_settings, open_cache};
pub use events::{EventStreamError, open_events, outbox_bounds};
#[cfg(any(feature = "sqlite", feature = "postgres"))]
pub use sql::tables;
