//! What both programs know about a server's installation, whether or not the server runs: its
//! command line, its configuration file and its data directory.

pub mod config_file;
pub mod data_lock;
pub mod paths;
pub mod server_arguments;
pub mod setup;
