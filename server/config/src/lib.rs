//! The configuration: keys, defaults, parsing and validation.
//!
//! Each key is declared once, in a `settings!` block such as those of `sections.rs`, `limits.rs`
//! and `modules.rs`, with its name, type, default, range, description and reload behaviour. The
//! parser, the resolved output, the reload diff and the reference file `config/meerkat.toml` are
//! all derived from these declarations.

#![warn(missing_docs)]

pub mod permissions;
mod suggestions;
#[macro_use]
mod schema;
mod acme;
mod admin;
mod bare_names;
mod changes;
mod check;
mod cluster;
mod cold;
mod component;
mod credentials;
mod domain_modules;
mod environment;
mod error;
mod events;
mod files;
mod filter;
mod limits;
mod listen;
mod locate;
mod login;
mod markdown;
mod modules;
mod muc;
mod name_patterns;
mod ports;
mod pubsub;
mod push;
mod reach;
mod read;
pub mod redis_url;
mod removed;
mod render;
mod s2s;
mod s3;
mod scalar;
mod secret_files;
mod sections;
mod service_domains;
mod source;
mod spam;
mod storage;
#[cfg(test)]
mod tests;
mod tracing;
mod turn;
mod url_path;
mod values;
mod web;
mod webhook;
mod webhook_secret;
pub mod words;

use std::ffi::OsString;
use std::path::Path;

pub use acme::*;
pub use admin::*;
pub use bare_names::NameSource;
pub use changes::{Change, diff, reloaded};
pub use cluster::*;
pub use cold::*;
pub use component::*;
pub use credentials::{is_local_host, is_well_known, well_known as well_known_credentials};
pub use domain_modules::*;
pub use error::{ConfigError, ConfigErrorKind, ConfigErrors, Origin};
pub use events::*;
pub use files::{UnreadableFile, named_files, unreadable_files};
pub use filter::*;
pub use limits::{Limits, MemoryBudget};
pub use listen::*;
pub use locate::{config_file, data_dir, default_data_dirs, generated_config_file};
pub use login::*;
pub use markdown::reference_markdown;
pub use modules::*;
pub use muc::*;
pub use name_patterns::{NamePattern, NamePatterns};
pub use ports::*;
pub use pubsub::*;
pub use push::*;
pub use reach::*;
pub use render::{reference_toml, resolved_toml};
pub use s2s::*;
pub use s3::*;
pub use schema::Applies;
pub use secret_files::secret_files;
pub use sections::*;
pub use service_domains::{HostedService, ServiceDomain, ServiceDomains};
pub use spam::*;
pub use storage::*;
pub use tracing::Tracing;
pub use turn::*;
pub use url_path::UrlPath;
pub use values::*;
pub use web::*;
pub use webhook::*;
pub use webhook_secret::WebhookSecret;

/// Returns the process's environment variables in the form that [`load`] and [`parse`] expect.
pub fn environment() -> Vec<(OsString, OsString)> {
    std::env::vars_os().collect()
}

/// Reads the file, if any, applies the environment overrides, and validates the result. Returns all
/// errors at once.
pub fn load(
    file: Option<&Path>,
    environment: &[(OsString, OsString)],
) -> Result<Config, ConfigErrors> {
    let Some(file) = file else {
        return parse("", Path::new(""), environment);
    };
    match std::fs::read(file).and_then(|bytes| {
        meerkat_base::text_encoding::decode(&bytes)
            .map_err(|line| std::io::Error::other(format!("line {line} is not UTF-8")))
    }) {
        Ok(text) => parse(&text, file, environment),
        Err(error) => {
            let denied = permissions::Denied::reading(file)
                .filter(|_| error.kind() == std::io::ErrorKind::PermissionDenied);
            let fault = ConfigErrorKind::Unreadable {
                file: file.display().to_string(),
                reason: match denied {
                    Some(denied) => format!("{error}: {denied}: {}", denied.advice_for_config()),
                    None => error.to_string(),
                },
            };
            Err(ConfigErrors(vec![ConfigError {
                origin: Origin::Default,
                key: String::new(),
                kind: fault,
            }]))
        }
    }
}

/// Like [`load`], but takes the text of the file. `name` is the file name for error messages.
pub fn parse(
    text: &str,
    name: &Path,
    environment: &[(OsString, OsString)],
) -> Result<Config, ConfigErrors> {
    let mut problems = Vec::new();
    let mut tree = source::parse_toml(text, name, &mut problems);
    environment::overlay(&mut tree, environment, &mut problems);

    let mut reader = read::ConfigReader::new(problems);
    let mut config = Config::default();
    reader.section(&mut config, &tree, "");
    // For compatibility with files that predate `self_service`, an explicit `enabled` is its
    // default.
    let is_written = |key| read::is_set(&tree, &["modules", "register", key]);
    if is_written("enabled") && !is_written("self_service") {
        config.modules.register.self_service = config.modules.register.enabled;
    }
    if !read::is_set(&tree, &["storage", "main"]) {
        config.storage.imply_main();
    }
    if !read::is_set(&tree, &["storage", "kafka", "tls"]) {
        config.storage.kafka.tls = config.storage.kafka.ca.is_some();
    }
    for (index, listener) in config.listen.metrics.0.iter_mut().enumerate() {
        listener.port_is_written.0 =
            read::is_set(&tree, &["listen", "metrics", &index.to_string(), "port"]);
    }

    config.removed_keys.0 = reader.removed_keys;

    let mut problems = reader.problems;
    problems.extend(check::check(&config, &tree));
    if problems.is_empty() {
        Ok(config)
    } else {
        Err(ConfigErrors::new(problems))
    }
}
