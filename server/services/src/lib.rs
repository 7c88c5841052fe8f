//! State that modules, transports and the admin interface share: accounts, devices, invitations,
//! uploads, archives, events and ACME.
//!
//! Services use the router and the storage traits. They depend on no module, listener or backend.

#![warn(missing_docs)]

pub mod access;
pub mod accounts;
pub mod acme;
pub mod admin_tokens;
pub mod api_credentials;
pub mod archive;
pub mod bytestreams;
pub mod conversation;
pub mod devices;
pub mod display_name;
pub mod domains;
pub mod events;
pub mod groups;
pub mod invites;
pub mod last_logout;
pub mod offline_retention;
pub mod qr_code;
pub mod reports;
mod sealed;
pub mod self_service;
pub mod spam;
pub mod turn;
pub mod uploads;
pub mod xmpp_uri;
