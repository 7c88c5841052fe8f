//! Listeners and connections: clients (`c2s`), federation (`s2s`), components, HTTP, SOCKS5 and
//! TURN.
//!
//! This crate turns bytes into stanzas for the router, and the router's stanzas into bytes. It does
//! not depend on the modules.
//!
//! | Module | Contents |
//! |---|---|
//! | `listener`, `admission` | Accepting connections; limits on connections and failed logins |
//! | `shared_port` | A port for both clients and HTTPS |
//! | `c2s` | Client streams: negotiation, a session's reader and writer, BOSH sessions |
//! | `s2s` | Federation streams: DNS, certificates, dialback, and the task of a route |
//! | `component`, `exchange` | Component streams; the stanza exchange that they share with `s2s` |
//! | `http` | Uploads, host-meta, the site's pages, and the WebSocket and BOSH endpoints |
//! | `socks5` | The file transfer proxy |
//! | `turn` | The STUN and TURN server, on its own thread |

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
