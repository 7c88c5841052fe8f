//! Loads the configuration file, which may also be a `mongooseim.toml`.

use std::ffi::OsString;
use std::path::Path;

use meerkat_config::{Config, ConfigError, ConfigErrorKind, ConfigErrors, Origin};
use meerkat_convert::{Environment, Format, Note, Options};

/// Like [`meerkat_config::load`], but converts MongooseIM's configuration first.
pub fn load(
    file: Option<&Path>,
    environment: &[(OsString, OsString)],
) -> Result<Config, ConfigErrors> {
    load_with_notes(file, environment).map(|(config, _)| config)
}

/// Like [`load`], and also returns the settings that a conversion lost or changed.
pub fn load_with_notes(
    file: Option<&Path>,
    environment: &[(OsString, OsString)],
) -> Result<(Config, Vec<Note>), ConfigErrors> {
    let (Some(file), Some(Ok(text))) = (file, file.map(meerkat_convert::read_text)) else {
        return Ok((meerkat_config::load(file, environment)?, Vec::new()));
    };
    let name = file.display().to_string();
    match Format::detect(&text) {
        None => Ok((meerkat_config::parse(&text, file, environment)?, Vec::new())),
        Some(format @ Format::Mongooseim) => {
            let options = Options {
                environment: Environment::of_process(),
                local_metrics: false,
                // `meerkat --check` does this after it has applied the environment.
                check: None,
            };
            let conversion = format
                .convert(&text, file, &options)
                .map_err(|error| unreadable("MongooseIM's configuration", &error.to_string()))?;
            let name = format!("{name} (converted)");
            let config = meerkat_config::parse(&conversion.toml, Path::new(&name), environment)?;
            Ok((config, conversion.notes))
        }
        Some(format) => {
            let reason = format!(
                "this is {format}'s format; run `meerkatctl config convert {name} > meerkat.toml`"
            );
            Err(unreadable(&name, &reason))
        }
    }
}

/// Logs the notes of [`load_with_notes`], and the keys that it ignored.
pub fn log_notes(config: &Config, notes: &[Note]) {
    let keys = config.removed_keys();
    if !keys.is_empty() {
        tracing::info!(keys = keys.join(", "), "ignored keys that no longer exist");
    }
    for note in notes {
        tracing::warn!("converted from MongooseIM: {note}");
    }
}

/// Returns one error for each line of `reasons`.
fn unreadable(file: &str, reasons: &str) -> ConfigErrors {
    let errors = reasons.lines().map(|reason| ConfigError {
        origin: Origin::Default,
        key: String::new(),
        kind: ConfigErrorKind::Unreadable {
            file: file.to_owned(),
            reason: reason.to_owned(),
        },
    });
    ConfigErrors(errors.collect())
}
