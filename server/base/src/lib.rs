//! Small utilities that the other server crates share: time, futures, tasks, randomness, rate
//! limiters and text encodings.
//!
//! This crate does not depend on the configuration, storage or XMPP.

#![warn(missing_docs)]

pub mod atomic_file;
pub mod build_info;
pub mod disk_space;
pub mod expiry;
pub mod finding;
pub mod future;
pub mod key_file;
pub mod media_type;
pub mod memory_pressure;
pub mod path_status;
pub mod percent;
pub mod random;
pub mod rate_limit;
pub mod refresh;
pub mod size;
pub mod size_limited_lru;
pub mod string_enum;
pub mod task;
#[doc(hidden)]
pub mod testing;
pub mod text_encoding;
pub mod time;
pub mod topic;
