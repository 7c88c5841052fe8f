//! The tests that need a service, the real binaries or a simulated cluster. They are one program,
//! because each program links the whole server.
//!
//! `tests/run` runs each module as a job of its own, but Cargo runs all in one process. No test
//! may therefore change process-wide state, such as the environment or the global logger.

mod access;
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
mod store_faults;
mod stores;
mod uploads;
