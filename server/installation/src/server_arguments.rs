//! The command line of `meerkat`. `meerkatctl` prints its manual page and completions.

use std::path::PathBuf;

use clap::{CommandFactory, Parser};
use meerkat_base::build_info::version_text;

const AFTER_HELP: &str = "\
To set up a server for a real domain, run `meerkatctl setup DOMAIN`.
`meerkatctl --help` lists the commands for accounts, backups and everything else.";

/// An XMPP server that saves every message before delivering it. Without arguments, it serves
/// `localhost`.
#[derive(Parser)]
#[command(name = "meerkat", version = version_text(), after_help = AFTER_HELP)]
pub struct Arguments {
    /// The configuration file. Default: `MEERKAT_CONFIG`, or else the first that exists of
    /// /member/meerkat.toml, /etc/meerkat/meerkat.toml and meerkat.toml in the data directory.
    #[arg(long, value_name = "FILE")]
    pub config: Option<PathBuf>,
    /// The data directory, which holds the database, the certificate and the control socket.
    /// Default: `MEERKAT_DATA`, or else `general.data_dir`, /var/lib/meerkat or ./meerkat-data.
    #[arg(long, value_name = "DIR")]
    pub data: Option<PathBuf>,
    /// Check the configuration and exit with 0 if it is valid, or 1 if not. Prints the changed
    /// settings on a terminal, and all settings as TOML otherwise.
    #[arg(long)]
    pub check: bool,
    /// The exit code if the configuration is invalid, so that a service manager does not restart the
    /// server in vain.
    #[arg(long, value_name = "CODE", default_value_t = 1, value_parser = clap::value_parser!(u8).range(1..))]
    pub config_exit_code: u8,
}

/// Returns the command-line definition, for completions and the manual page.
pub fn command() -> clap::Command {
    Arguments::command()
}
