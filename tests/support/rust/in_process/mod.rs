//! Nodes in the test's own process, with in-memory connections. They can run on a paused clock.

pub mod cluster;
pub mod members;
pub mod server;
