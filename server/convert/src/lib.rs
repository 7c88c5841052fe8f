//! Converts the configuration of MongooseIM, ejabberd or Prosody into Meerkat's.
//!
//! Each syntax is parsed into one kind of tree, whose nodes record whether they were read. The
//! module of a server maps its tree to a draft of our settings. Afterwards every unread node is
//! reported, so a key cannot be dropped silently. `defaults` covers what no key of the source
//! mentions.

#![warn(missing_docs)]

mod access;
mod defaults;
mod draft;
mod ejabberd;
mod environment;
mod error;
mod files;
mod mongooseim;
mod note;
mod prosody;
#[cfg(test)]
mod tests;
mod tree;
mod unread;

use std::fmt;
use std::path::Path;

pub use environment::Environment;
pub use error::{ConvertError, Position};
pub use files::read_text;
pub use note::{Consequence, Note};

/// A server whose configuration can be converted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Format {
    /// `mongooseim.toml`.
    Mongooseim,
    /// `ejabberd.yml`.
    Ejabberd,
    /// `prosody.cfg.lua`.
    Prosody,
}

/// The inputs of a conversion besides the file.
#[derive(Default)]
pub struct Options {
    /// The old server's environment variables.
    pub environment: Environment,
    /// Bind the metrics, which have no authentication, to loopback.
    pub local_metrics: bool,
    /// The check of the result, whose warnings become notes that need action.
    pub check: Option<Check>,
}

/// Returns the warnings about a valid configuration, each as "KEY: PROBLEM".
pub type Check = fn(&meerkat_config::Config) -> Vec<String>;

/// A converted configuration.
#[derive(Debug)]
pub struct Conversion {
    /// A valid configuration file, with the notes as comments.
    pub toml: String,
    /// The settings that are lost, or that behave differently, sorted by consequence.
    pub notes: Vec<Note>,
    /// Shell commands for the settings that Meerkat keeps in its database.
    pub commands: Vec<String>,
}

impl Format {
    /// Recognizes a configuration by its content. Returns `None` for Meerkat's own.
    pub fn detect(text: &str) -> Option<Format> {
        let (table, errors) = toml::de::DeTable::parse_recoverable(text);
        let general = table.get_ref().get("general");
        // MongooseIM requires this key since version 5.0, and Meerkat does not have it.
        let has_domain =
            general.is_some_and(|general| general.get_ref().get("default_server_domain").is_some());
        let has_rules = ["acl", "access", "shaper"]
            .into_iter()
            .all(|name| table.get_ref().get(name).is_some());
        if has_domain || (general.is_some() && has_rules) {
            return Some(Format::Mongooseim);
        }
        let has_line = |starts: &[&str]| {
            text.split(['\n', '\r']).any(|line| {
                starts
                    .iter()
                    .any(|start| line.trim_start().starts_with(start))
            })
        };
        if errors.is_empty() || general.is_some() {
            None
        } else if has_line(&["VirtualHost", "modules_enabled", "Include"])
            || (text.contains(" VirtualHost") && !text.contains("hosts"))
        {
            Some(Format::Prosody)
        } else {
            // Generated YAML may be JSON.
            let is_generated = text.contains("\"hosts\":");
            (is_generated || has_line(&["hosts:", "listen:", "include_config_file:"]))
                .then_some(Format::Ejabberd)
        }
    }

    /// Converts `text`, the content of `file`. Includes and certificates are found relative to
    /// `file`.
    pub fn convert(
        self,
        text: &str,
        file: &Path,
        options: &Options,
    ) -> Result<Conversion, ConvertError> {
        let convert = match self {
            Format::Mongooseim => mongooseim::convert,
            Format::Ejabberd => ejabberd::convert,
            Format::Prosody => prosody::convert,
        };
        let mut draft = convert(text, file, &options.environment)?;
        draft.place_metrics(options.local_metrics);
        draft.finish(self, file, options.check)
    }
}

impl fmt::Display for Format {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Format::Mongooseim => "MongooseIM",
            Format::Ejabberd => "ejabberd",
            Format::Prosody => "Prosody",
        })
    }
}
