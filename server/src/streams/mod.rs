//! The parts that connections of clients, servers and components have in common: ports, admission, sockets. Servers and
//! components share the exchange of stanzas, too.

pub mod admission;
pub mod bosh_socket;
pub mod bucket;
pub mod buffers;
pub mod exchange;
pub mod listener;
pub mod memory_socket;
pub mod proxy_protocol;
pub mod reserve;
pub mod sender;
pub mod socket;
pub mod websocket;
pub mod xml_stream;
