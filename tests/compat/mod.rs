//! Backward compatibility with earlier releases (CONTRIBUTING.md). Each directory in `tests/compat`
//! holds one version's data files, database dump and command output. `tests/compat/write` recorded
//! them with that version's own binaries.

mod admin_data;
mod app_data;
mod imported_data;
mod killed_cluster;
mod names;
mod other_servers;
mod recorded;
mod replies;
mod shared_data;
mod stored_data;
mod unfinished_upgrade;
