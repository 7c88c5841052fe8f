//! Tests the guarantees of links over real sockets and in real time, including under network
//! faults.

mod calls;
mod cuts;
mod hostile;
mod logs;
pub mod mesh;
mod messages;
mod panics;
mod proofs;
mod requests;
