//! The admin commands, with one file per `meerkatctl` category.

pub mod account;
pub mod certificate;
pub mod cluster;
pub mod cold;
pub mod device;
pub mod domain;
pub mod events;
pub mod export;
pub mod invite;
pub mod mam;
pub mod muc;
pub mod pubsub;
pub mod report;
pub mod roster;
pub mod s2s;
pub mod server;
pub mod session;
pub mod stanza;
pub mod upload;
