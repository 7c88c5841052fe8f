//! A server's installation: its command line, its configuration file and its data directory. Both
//! programs use it, whether or not the server runs.

pub mod config_file;
pub mod config_warnings;
pub mod container;
pub mod data_lock;
pub mod file_modes;
pub mod paths;
pub mod restart_failure;
pub mod server_arguments;
pub mod setup;
