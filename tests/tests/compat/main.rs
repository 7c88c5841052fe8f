//! What users of an earlier version have, they keep (CONTRIBUTING.md). Each folder of `tests/compat` is what one version left on
//! its disks and in its database, and what it said of that and of itself: its own programs wrote it, by `tests/compat/write`.

mod app_data;
mod kept;
mod log_filters;
mod names;
mod replies;
mod then;
mod unfinished_upgrade;

#[path = "../meerkatctl/client.rs"]
#[allow(dead_code, reason = "another suite needs more of it")]
mod client;
#[path = "../meerkatctl/server.rs"]
#[allow(dead_code, reason = "another suite needs more of it")]
mod server;
