//! Meerkat, an XMPP server.

#![warn(missing_docs)]

mod admin;
pub mod allocator;
mod banner;
mod config_file;
pub mod ctl;
pub mod daemon;
mod data_lock;
mod doctor;
mod membership;
pub mod node;
mod paths;
mod setup;

pub use admin::embedded::Operator;
