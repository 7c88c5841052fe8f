//! `server getLoglevel` and `server setLoglevel`.

use std::fmt;

use meerkat_config::LogLevel;
use serde::{Deserialize, Serialize};

use crate::{Admin, Refusal};

/// Arguments of `setLoglevel`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SetLoglevel {
    /// none, error, warning, info, debug or all
    #[arg(long, value_parser = parse_level)]
    #[serde(with = "as_word")]
    pub level: LogLevel,
}

/// The result of `getLoglevel`. JSON has MongooseIM's name for the level, and the text has the
/// configuration's.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(super) struct CurrentLevel(
    #[serde(with = "as_word")]
    #[cfg_attr(feature = "schemas", schemars(with = "String"))]
    LogLevel,
);

impl fmt::Display for CurrentLevel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.0)
    }
}

pub(super) async fn log_level(admin: &Admin) -> Result<CurrentLevel, Refusal> {
    Ok(CurrentLevel(admin.logging.level()))
}

pub(super) async fn set_log_level(admin: &Admin, level: LogLevel) -> Result<String, Refusal> {
    admin.logging.set_level(level);
    tracing::info!(%level, "operator set the log level");
    Ok(format!("The log level is {level}"))
}

/// Returns `mongooseimctl`'s name for a level. Scripts compare these names.
fn level_name(level: LogLevel) -> &'static str {
    match level {
        LogLevel::None => "NONE",
        LogLevel::Error => "ERROR",
        LogLevel::Warn => "WARNING",
        LogLevel::Info => "INFO",
        LogLevel::Debug => "DEBUG",
        LogLevel::Trace => "ALL",
    }
}

#[derive(Debug, thiserror::Error)]
#[error("valid levels are none, error, warning, info, debug and all")]
struct UnknownLevel;

/// Parses a level name of the configuration or of MongooseIM. A MongooseIM level without an
/// equivalent maps to the next less severe level.
fn parse_level(text: &str) -> Result<LogLevel, UnknownLevel> {
    let level = match text.to_ascii_lowercase().as_str() {
        "none" => LogLevel::None,
        "emergency" | "alert" | "critical" | "error" => LogLevel::Error,
        "warning" | "warn" => LogLevel::Warn,
        "notice" | "info" => LogLevel::Info,
        "debug" => LogLevel::Debug,
        "all" | "trace" => LogLevel::Trace,
        _ => return Err(UnknownLevel),
    };
    Ok(level)
}

mod as_word {
    use serde::{Deserialize, Deserializer, Serializer};

    use super::{LogLevel, level_name, parse_level};

    pub fn serialize<S: Serializer>(level: &LogLevel, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(level_name(*level))
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<LogLevel, D::Error> {
        let text = String::deserialize(deserializer)?;
        parse_level(&text).map_err(serde::de::Error::custom)
    }
}
