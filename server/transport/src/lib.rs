//! Listeners and connections: clients (`c2s`), federation (`s2s`), components, HTTP, SOCKS5 and
//! TURN.
//!
//! This crate turns bytes into stanzas for the router, and the router's stanzas into bytes. It does
//! not depend on the modules.

#![warn(missing_docs)]

pub mod admission;
pub mod c2s;
pub mod component;
mod exchange;
pub mod http;
pub mod listener;
mod overload;
pub mod s2s;
pub mod shared_port;
pub mod socks5;
pub mod turn;
