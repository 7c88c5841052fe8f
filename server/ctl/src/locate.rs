//! Finds the control socket when no option specifies it.

use std::path::PathBuf;

use meerkat_base::path_status::may_exist;
use meerkat_config::Config;
use meerkat_installation::paths::SOCKET_NAME;

/// Returns the socket in the data directory that a server started here would use. If it does not
/// exist, and no variable names that directory, returns the first socket found in the default ones.
pub fn socket() -> PathBuf {
    let environment = meerkat_config::environment();
    let file = meerkat_config::config_file(None, None, &environment);
    // After an error the result is a guess, which `Installation::require_certain` checks.
    let config = meerkat_installation::config_file::load(file.as_deref(), &environment);
    let has_config = config.is_ok();
    let config = config.unwrap_or_else(|_| Config::default());
    let data_dir = meerkat_config::data_dir(None, &environment, &config);
    let socket = data_dir.join(SOCKET_NAME);
    let is_named = is_set("MEERKAT_DATA")
        || is_set("MEERKAT__GENERAL__DATA_DIR")
        || (is_set("MEERKAT_CONFIG") && config.general.data_dir.is_some());
    if is_named || socket.exists() {
        return socket;
    }
    let [system, fallback] = meerkat_config::default_data_dirs();
    let has_own_server =
        has_config && (std::env::var_os("MEERKAT_CONFIG").is_some() || fallback.exists());
    // The package's directory is closed to this user.
    if data_dir == fallback && !has_own_server && may_exist(&system.join(SOCKET_NAME)) {
        return system.join(SOCKET_NAME);
    }
    let mut usual = [system, fallback]
        .into_iter()
        .map(|folder| folder.join(SOCKET_NAME));
    usual.find(|socket| socket.exists()).unwrap_or(socket)
}

/// Returns whether an environment variable has a value.
pub fn is_set(name: &str) -> bool {
    std::env::var_os(name).is_some_and(|value| !value.is_empty())
}
