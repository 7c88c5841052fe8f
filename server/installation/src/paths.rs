//! Locates a server's configuration, data directory and control socket.

use std::path::{Path, PathBuf};

use meerkat_config::{Config, ConfigErrors};

/// File name of the control socket in the data directory.
pub const SOCKET_NAME: &str = "ctl.sock";
/// The log of a server without a service manager, in its data directory.
pub const LOG_NAME: &str = "meerkat.log";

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

    /// Sets `--config`.
    pub fn set_config(&mut self, file: PathBuf) {
        self.config = Some(file);
    }

    /// Sets `--data`.
    pub fn set_data(&mut self, directory: PathBuf) {
        self.data = Some(directory);
    }

    /// Returns the configuration file of a server started with these options.
    pub fn config_file(&self) -> Option<PathBuf> {
        let environment = meerkat_config::environment();
        meerkat_config::config_file(self.config_option(), self.data_option(), &environment)
    }

    /// Loads that file, and applies this process's environment.
    pub fn load(&self) -> Result<Config, ConfigErrors> {
        crate::config_file::load(
            self.config_file().as_deref(),
            &meerkat_config::environment(),
        )
    }

    /// Returns the data directory that a server with this configuration would use.
    pub fn data_dir(&self, config: &Config) -> PathBuf {
        meerkat_config::data_dir(self.data.as_deref(), &meerkat_config::environment(), config)
    }

    /// Returns the control socket of a server started with these options, or `None` if neither
    /// option is given. It is only a guess if the configuration has errors.
    pub fn socket(&self) -> Option<PathBuf> {
        let named = self.config.is_some() || self.data.is_some();
        named.then(|| {
            self.data_dir(&self.load().unwrap_or_default())
                .join(SOCKET_NAME)
        })
    }
}
