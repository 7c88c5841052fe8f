//! A small XMPP client: enough to log in, send, receive, and acknowledge.
//!
//! It assumes well-formed XML from the server, never blocks on one session, and allocates nothing
//! per message.

pub mod caps;
pub mod dialer;
mod fast;
pub mod inbox;
pub mod login;
pub mod pep;
pub mod register;
pub mod scan;
pub mod scram;
pub mod session;
pub mod tls;
mod websocket;
pub mod wire;
