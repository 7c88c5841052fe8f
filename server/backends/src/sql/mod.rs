//! The tables, statements and migration rules that SQLite and PostgreSQL share.
//!
//! Each area declares its tables ([`tables`]) next to its statements. The statements run on an
//! executor that each database implements ([`executor`]), so nothing here depends on a driver.

#![cfg(any(feature = "sqlite", feature = "postgres"))]

pub mod accounts;
mod apply;
pub mod carry_over;
pub mod cold;
mod credentials;
pub mod engine;
pub mod executor;
mod files;
pub mod import;
pub mod items;
pub mod logouts;
pub mod migrations;
pub mod pubsub;
mod rooms;
pub mod rosters;
pub mod routing;
pub mod small_tables;
pub mod tables;
mod users;
pub mod value;

pub use apply::apply;
