//! The command line of `meerkat`. `meerkatctl` prints its manual page and completions.

use std::path::PathBuf;

use clap::{CommandFactory, Parser};

/// An XMPP server that saves every message before delivering it. Without arguments, it serves
/// `localhost`.
#[derive(Parser)]
#[command(name = "meerkat", version)]
pub struct Arguments {
    /// The configuration file.
    #[arg(long, value_name = "FILE")]
    pub config: Option<PathBuf>,
    /// The data directory, which holds the database, the certificate and the control socket.
    #[arg(long, value_name = "DIR")]
    pub data: Option<PathBuf>,
    /// Check the configuration and exit with 0 if it is valid, or 1 if not. Prints the changed
    /// settings on a terminal, and all settings as TOML otherwise.
    #[arg(long)]
    pub check: bool,
}

/// Returns the command-line definition, for completions and the manual page.
pub fn command() -> clap::Command {
    Arguments::command()
}
