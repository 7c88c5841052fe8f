//! Backward compatibility (CONTRIBUTING.md). Each directory in `tests/compat` holds what
//! `tests/compat/write` has recorded with one release's own programs: its data and, for the previous
//! release, its interfaces.

mod admin_data;
mod app_data;
mod imported_data;
mod killed_cluster;
mod names;
mod other_servers;
mod recorded;
mod replies;
mod schemas;
mod shared_data;
mod stored_data;
mod unfinished_upgrade;
