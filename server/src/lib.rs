//! Meerkat, an XMPP server.

#![warn(missing_docs)]

pub mod daemon;
