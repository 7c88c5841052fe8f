//! Meerkat, an XMPP server.

pub mod accounts;
pub mod admin;
pub mod c2s;
pub mod capabilities;
pub mod clock;
pub mod cold;
pub mod config;
pub mod ctl;
pub mod database;
pub mod directory;
pub mod doctor;
pub mod events;
pub mod expiry;
pub mod http;
pub mod http_client;
pub mod job_lease;
pub mod kubernetes;
pub mod membership;
pub mod module_registry;
pub mod modules;
pub mod node;
pub mod passwords;
pub mod plugins;
pub mod process;
pub mod retention;
pub mod router;
mod saved_text;
pub mod session;
pub mod storage;
pub mod telemetry;
#[cfg(test)]
pub mod testing;
pub mod tls;
pub mod uploads;
