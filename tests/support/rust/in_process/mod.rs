//! Nodes in the test's own process, with in-memory connections. They can run on a paused clock.

pub mod cluster;
mod members;
pub mod server;
