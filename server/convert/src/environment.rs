//! The environment variables of the old server, on which its configuration may depend.

use std::collections::BTreeMap;
use std::path::Path;

use crate::{ConvertError, Position, read_text};

/// Environment variables by name.
#[derive(Default)]
pub struct Environment(BTreeMap<String, String>);

impl Environment {
    /// Returns those variables of this process that are valid Unicode.
    pub fn of_process() -> Environment {
        let variables = std::env::vars_os().filter_map(|(name, value)| {
            Some((name.into_string().ok()?, value.into_string().ok()?))
        });
        Environment(variables.collect())
    }

    /// Adds the `NAME=VALUE` lines of a file, as Docker Compose's `env_file` has them.
    pub fn read(&mut self, file: &Path) -> Result<(), ConvertError> {
        let text = read_text(file)?.replace("\r\n", "\n");
        for (index, line) in text.split(['\n', '\r']).map(str::trim).enumerate() {
            if line.is_empty() || line.starts_with('#') {
                continue;
            }
            let (name, value) = parse_line(line).ok_or_else(|| {
                let at = Position {
                    file: file.into(),
                    line: index + 1,
                };
                ConvertError::Syntax(at, "expected NAME=VALUE on one line".into())
            })?;
            self.0.insert(name.to_owned(), value.to_owned());
        }
        Ok(())
    }

    pub(crate) fn get(&self, name: &str) -> Option<&str> {
        self.0.get(name).map(String::as_str)
    }

    /// Returns the variables whose names start with `prefix`, without it.
    pub(crate) fn below<'a>(&'a self, prefix: &'a str) -> impl Iterator<Item = (&'a str, &'a str)> {
        (self.0.iter())
            .filter_map(move |(name, value)| Some((name.strip_prefix(prefix)?, value.as_str())))
    }
}

fn parse_line(line: &str) -> Option<(&str, &str)> {
    let (name, value) = line.trim_prefix("export ").split_once('=')?;
    let value = match value.trim_start().split_at_checked(1) {
        Some((quote @ ("\"" | "'"), quoted)) => {
            let (value, rest) = quoted.split_once(quote)?;
            (rest.is_empty() || rest.trim_start().starts_with('#')).then_some(value)?
        }
        _ => value.split(" #").next()?.trim(),
    };
    let name = name.trim();
    (!name.is_empty() && !name.contains(char::is_whitespace)).then_some((name, value))
}
