//! `server restart` and `server stop`.

use std::path::PathBuf;

use meerkat_config::Config;
use meerkat_node::preflight;

use crate::{Admin, Code, Refusal};

pub(super) async fn restart(admin: &Admin) -> Result<String, Refusal> {
    let loaded = meerkat_installation::config_file::load(
        admin.config_file().as_deref(),
        &meerkat_config::environment(),
    );
    let config =
        loaded.map_err(|problems| Refusal::new(Code::BadConfiguration, problems.to_string()))?;
    check_readable(&config)?;
    let environment = meerkat_config::environment();
    let data_dir = meerkat_config::data_dir(admin.data_option.as_deref(), &environment, &config);
    let ports = preflight::check_ports(&config, &data_dir, &admin.node, &admin.listening);
    ports.map_err(|error| Refusal::new(Code::BadConfiguration, error.to_string()))?;
    check_contents(config, data_dir).await?;
    admin.node.request_restart();
    Ok("The server is restarting".to_owned())
}

/// Fails if the configuration names a file that the next start could not read. For `--check` that
/// is only a warning, but this process has the same user and file system as its successor.
fn check_readable(config: &Config) -> Result<(), Refusal> {
    let unreadable = meerkat_config::unreadable_files(config);
    if unreadable.is_empty() {
        return Ok(());
    }
    let reasons: Vec<String> = unreadable.iter().map(ToString::to_string).collect();
    Err(Refusal::new(Code::BadConfiguration, reasons.join("\n")))
}

/// Fails if the configuration names a file that the next start could not parse.
async fn check_contents(config: Config, data_dir: PathBuf) -> Result<(), Refusal> {
    let check = tokio::task::spawn_blocking(move || {
        preflight::check_file_contents(config, &data_dir)
            .map_err(|error| Refusal::new(Code::BadConfiguration, error.to_string()))
    });
    check
        .await
        .map_err(|error| Refusal::new(Code::Unavailable, error.to_string()))?
}

/// `Admin::run` stops the node after this command: see `stops_server`.
pub(super) async fn stop() -> Result<String, Refusal> {
    Ok("The server is stopping".to_owned())
}

pub(super) fn config_file(admin: &Admin) -> PathBuf {
    let data = admin.data_option.as_deref();
    let environment = meerkat_config::environment();
    let file = admin.config_file();
    let file = file.unwrap_or_else(|| meerkat_config::generated_config_file(data, &environment));
    std::path::absolute(&file).unwrap_or(file)
}
