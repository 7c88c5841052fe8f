//! Locates a server's configuration, data directory and control socket.

use std::path::{Path, PathBuf};

use meerkat_config::Config;

/// File name of the control socket in the data directory.
pub const SOCKET_NAME: &str = "ctl.sock";

/// The options that locate the configuration and the data directory.
#[derive(Default, Clone, clap::Args)]
pub struct ConfigArgs {
    /// The configuration file [default: the same as the server's]
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    /// The data directory [default: the same as the server's]
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
}

impl ConfigArgs {
    /// Returns the value of `--config`.
    pub fn config_option(&self) -> Option<&Path> {
        self.config.as_deref()
    }

    /// Returns the value of `--data`.
    pub fn data_option(&self) -> Option<&Path> {
        self.data.as_deref()
    }

    /// Returns the data directory that a server with this configuration would use.
    pub fn data_dir(&self, config: &Config) -> PathBuf {
        meerkat_config::data_dir(self.data.as_deref(), &meerkat_config::environment(), config)
    }

    /// Returns the control socket of a server started with these options, or `None` if neither
    /// option is given.
    pub fn socket(&self) -> Option<PathBuf> {
        let named = self.config.is_some() || self.data.is_some();
        let environment = meerkat_config::environment();
        let config = || {
            let file = meerkat_config::config_file(
                self.config.as_deref(),
                self.data.as_deref(),
                &environment,
            );
            crate::config_file::load(file.as_deref(), &environment).unwrap_or_default()
        };
        named.then(|| self.data_dir(&config()).join(SOCKET_NAME))
    }
}
