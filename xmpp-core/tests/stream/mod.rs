//! Transcripts of client streams against `xmpp_core::stream`. Each is played as written and again
//! byte by byte, with the same expected result.

mod driver;
mod garbage;
mod headers;
mod login;
mod resource;
mod scram;
