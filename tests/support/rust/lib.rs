//! Shared test support: an in-process server, XMPP test clients, external services, and the
//! scenario language.

pub mod actor;
pub mod aws;
pub mod client;
pub mod failing_sync;
mod faulty_store;
pub mod files;
pub mod http_mock;
pub mod kafka;
mod keeper;
pub mod names;
pub mod pgbouncer;
pub mod ports;
pub mod postgres;
pub mod proxy;
pub mod pubsub;
pub mod redis;
pub mod released;
pub mod replicas;
pub mod s3;
pub mod scenario;
mod shared;
pub mod speed;
pub mod test_cluster;
pub mod test_server;
pub mod writers;
pub mod xml;
