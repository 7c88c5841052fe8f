//! The harness of the Rust tests: servers, the XMPP client, external services, waiting, and the
//! scenario language (docs/development/testing.md).

pub mod client;
pub mod failing_sync;
mod faulty_store;
pub mod files;
pub mod in_process;
pub mod ports;
pub mod process;
pub mod proxy;
pub mod pubsub;
pub mod released;
pub mod replicas;
pub mod scenario;
pub mod services;
pub mod speed;
pub mod wait;
pub mod writers;
pub mod xml;
