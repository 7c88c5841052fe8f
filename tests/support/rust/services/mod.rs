//! The external services that a server uses: real ones, and mocks.

pub mod aws;
pub mod http_mock;
#[cfg(feature = "full")]
pub mod kafka;
mod keeper;
pub mod names;
pub mod pgbouncer;
pub mod postgres;
pub mod redis;
pub mod s3;
mod shared;
