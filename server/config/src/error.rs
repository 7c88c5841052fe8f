//! Configuration errors and their source locations.

use std::fmt;
use std::path::Path;
use std::sync::Arc;

/// All errors of a configuration: those of the file in line order, then those of environment
/// variables.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub struct ConfigErrors(pub Vec<ConfigError>);

impl ConfigErrors {
    /// Sorts the errors by origin. On a line with a syntax error, other errors are dropped.
    pub(crate) fn new(mut problems: Vec<ConfigError>) -> ConfigErrors {
        let is_syntax =
            |problem: &ConfigError| matches!(problem.kind, ConfigErrorKind::Syntax { .. });
        let broken: Vec<Origin> = problems
            .iter()
            .filter(|problem| is_syntax(problem))
            .map(|problem| problem.origin.clone())
            .collect();
        problems.retain(|problem| is_syntax(problem) || !broken.contains(&problem.origin));
        problems.sort_by(|one, other| one.origin.cmp(&other.origin));
        ConfigErrors(problems)
    }
}

impl fmt::Display for ConfigErrors {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, problem) in self.0.iter().enumerate() {
            if index > 0 {
                f.write_str("\n")?;
            }
            write!(f, "{problem}")?;
        }
        Ok(())
    }
}

/// A configuration error with its location.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub struct ConfigError {
    /// The source location of the value.
    pub origin: Origin,
    /// The full key, such as `listen.c2s[1].port`. Empty if the error concerns no key.
    pub key: String,
    /// The kind of error.
    pub kind: ConfigErrorKind,
}

impl fmt::Display for ConfigError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.origin {
            Origin::File { name, line: 0 } => write!(f, "{}: ", name.display())?,
            Origin::File { name, line } => write!(f, "{}:{line}: ", name.display())?,
            Origin::Variable(name) => write!(f, "{name}: ")?,
            Origin::Default => {}
        }
        if !self.key.is_empty() {
            write!(f, "{}: ", self.key)?;
        }
        write!(f, "{}", self.kind)
    }
}

/// The source location of a value.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Origin {
    /// A configuration file.
    File {
        /// The path of the file.
        name: Arc<Path>,
        /// The line, counted from 1, or 0 for the file as a whole.
        line: usize,
    },
    /// The environment variable of this name.
    Variable(String),
    /// The value is the default.
    Default,
}

/// The kind of a configuration error.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ConfigErrorKind {
    /// The configuration file, or the file that a variable names, cannot be read.
    #[error("cannot read {file}: {reason}")]
    Unreadable {
        /// The path of the file.
        file: String,
        /// The I/O error.
        reason: String,
    },
    /// The text is not valid TOML.
    #[error("not TOML: {reason}")]
    Syntax {
        /// The parser's message.
        reason: String,
    },
    /// The key does not exist, and no known key is similar.
    #[error("unknown key")]
    UnknownKey,
    /// The key does not exist, but a similar one does.
    #[error("unknown key; the nearest known key is {nearest}")]
    MisspelledKey {
        /// The most similar known key.
        nearest: String,
    },
    /// The key no longer exists, and its value switched a protection off.
    #[error("no longer exists, because {rule}; delete it")]
    RemovedKey {
        /// The behavior that always applies.
        rule: &'static str,
    },
    /// The setting selects a backend that this binary was built without.
    #[error("this binary was built without it; build with `--features {feature}`")]
    NotCompiled {
        /// The Cargo feature that provides the backend.
        feature: &'static str,
    },
    /// An optional key is unset, but another setting requires it.
    #[error("is needed for {by}")]
    RequiredBy {
        /// The setting that requires the key.
        by: &'static str,
    },
    /// The value has the wrong type.
    #[error("must be {wanted}, not {found}")]
    WrongType {
        /// A description of the expected type.
        wanted: String,
        /// A description of the actual type.
        found: &'static str,
    },
    /// The value has the right type, but is invalid.
    #[error("must be {wanted}")]
    Malformed {
        /// A description of the valid values.
        wanted: &'static str,
    },
    /// A number is out of range.
    #[error("must be from {min} to {max}, not {found}")]
    OutOfRange {
        /// The value as written.
        found: String,
        /// The minimum, inclusive.
        min: u64,
        /// The maximum, inclusive.
        max: u64,
    },
    /// A string is not one of the allowed values.
    #[error(
        "\"{found}\" is not one of \"{}\"; the nearest is \"{nearest}\"", .words.join("\", \"")
    )]
    UnknownWord {
        /// The value as written.
        found: String,
        /// The allowed values.
        words: Vec<&'static str>,
        /// The most similar allowed value.
        nearest: &'static str,
    },
    /// A required key of a table is missing.
    #[error("is required but not set")]
    Missing,
    /// A list or string must not be empty.
    #[error("must not be empty")]
    Empty,
    /// A value that must be unique occurs twice.
    #[error("\"{name}\" is given twice, first at {first}")]
    Duplicate {
        /// The duplicate value.
        name: String,
        /// The key of its first occurrence.
        first: String,
    },
    /// A domain or a URL path has another purpose.
    #[error("\"{name}\" is already used by {by}")]
    InUse {
        /// The domain or the path.
        name: String,
        /// A description of its other user.
        by: String,
    },
    /// Two listeners use the same port.
    #[error("port {port} is given twice, first at {first}")]
    DuplicatePort {
        /// The port.
        port: u16,
        /// The key of the first listener.
        first: String,
    },
    /// A domain is not in `general.hosts`.
    #[error("\"{host}\" is not one of general.hosts; the nearest is \"{nearest}\"")]
    UnknownHost {
        /// The domain as written.
        host: String,
        /// The most similar served domain.
        nearest: String,
    },
    /// A limit is lower than another limit that it must accommodate.
    #[error("must not be less than {other}, which is {value}")]
    LessThan {
        /// The key of the other limit.
        other: &'static str,
        /// The value of the other limit.
        value: u64,
    },
    /// A number exceeds another limit.
    #[error("must not be more than {other}, which is {value}")]
    MoreThan {
        /// A description of the other limit.
        other: &'static str,
        /// The value of the other limit.
        value: u64,
    },
    /// An index is past the end of a list.
    #[error("the list has {entries} entries, counted from 0")]
    NoSuchEntry {
        /// The length of the list.
        entries: usize,
    },
    /// A variable and its `_FILE` form are both set.
    #[error("{other} is set too; set only one of them")]
    BothForms {
        /// The name of the variable without `_FILE`.
        other: String,
    },
    /// A service that is not local has a default or well-known password.
    #[error(
        "has a well-known password for a service that is not local: change the password; \
         general.environment = \"development\" allows it"
    )]
    WellKnownPassword,
    /// The variable's text is not UTF-8.
    #[error("is not UTF-8")]
    NotUnicode,
}
