//! The integration tests. They are one program, because each program links the whole server.
//!
//! `tests/run` runs each module as a job of its own, but `cargo test` runs all in one process. No
//! test may therefore change process-wide state, such as the environment or the global logger.

mod access;
mod admin;
mod availability;
mod boundaries;
mod cluster;
mod cold;
#[path = "../compat/mod.rs"]
mod compat;
mod diagnostics;
mod kafka;
mod meerkatctl;
mod nodes;
mod outages;
mod ports;
mod postgres;
mod redis;
mod repo;
mod scenarios_fail;
mod store_faults;
mod stores;
mod units;
mod uploads;
