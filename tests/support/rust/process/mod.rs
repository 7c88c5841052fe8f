//! The real binaries as child processes, in real time.

pub mod cluster;
pub mod findings;
pub mod http;
pub mod server;
