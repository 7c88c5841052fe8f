//! Observability: logging, metrics, traces and health checks.
//!
//! This crate does not call sessions or stores. They record into `metrics::Metrics` and report to
//! `health::Health`.

#![warn(missing_docs)]

pub mod archive;
mod backends;
pub mod backups;
pub mod blobs;
pub mod cluster;
pub mod events;
pub mod federation;
pub mod filter;
pub mod groups;
pub mod health;
pub mod http;
mod instruments;
pub mod labels;
pub mod limit;
pub mod logging;
pub mod metrics;
pub mod otlp;
pub mod overload;
mod page;
mod process;
mod pubsub;
pub mod push;
pub mod renewals;
pub mod replica;
mod rooms;
pub mod spam;
#[cfg(test)]
mod tests;
pub mod traces;
pub mod turn;
pub mod webhooks;
