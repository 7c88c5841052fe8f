//! Redis: the cache itself (`cache.rs`), and servers that share Redis and PostgreSQL
//! (`together.rs`, `faults.rs`).

mod cache;
mod client;
mod faults;
mod fixture;
mod sentinel;
mod together;
