//! Redis: the cache itself (`cache.rs`), and servers that share Redis and PostgreSQL
//! (`multi_node.rs`, `faults.rs`).

mod cache;
mod fixture;
mod long;
mod multi_node;
mod sentinel;
