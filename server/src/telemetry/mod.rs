//! What the server tells of itself: log lines, metrics, traces, and whether it is well.
//!
//! Nothing here knows a session or a store; they count into `metrics::Metrics` and report to
//! `health::Health`.

pub mod blobs;
pub mod bound;
pub mod cluster;
pub mod events;
#[cfg(test)]
mod exposition_tests;
pub mod health;
pub mod http;
mod instruments;
pub mod labels;
pub mod logging;
#[cfg(test)]
mod manual_tests;
pub mod metrics;
pub mod otlp;
mod page;
pub mod plugins;
mod process;
pub mod pubsub;
pub mod push;
pub mod remote;
pub mod rooms;
pub mod traces;
