//! Finds the control socket when no option specifies it.

use std::path::PathBuf;

use meerkat_config::Config;
use meerkat_installation::paths::SOCKET_NAME;

/// Returns the socket in the data directory that a server started here would use. If it does not
/// exist, returns the first socket found in the default data directories.
pub fn socket() -> PathBuf {
    let environment = meerkat_config::environment();
    let file = meerkat_config::config_file(None, None, &environment);
    // Use the defaults if the configuration is invalid or unreadable for this user. The server may
    // still be running.
    let config = meerkat_installation::config_file::load(file.as_deref(), &environment)
        .unwrap_or_else(|_| Config::default());
    let socket = meerkat_config::data_dir(None, &environment, &config).join(SOCKET_NAME);
    if socket.exists() {
        return socket;
    }
    let mut usual = meerkat_config::default_data_dirs()
        .into_iter()
        .map(|folder| folder.join(SOCKET_NAME));
    usual.find(|socket| socket.exists()).unwrap_or(socket)
}
