//! Errors, with their positions in the source.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::{fmt, io};

use crate::Note;

/// The reason why a configuration cannot be converted.
#[derive(Debug, thiserror::Error)]
pub enum ConvertError {
    /// The file, or one that it includes, cannot be read.
    #[error("cannot read {0}: {1}")]
    Unreadable(PathBuf, #[source] io::Error),
    /// The text is invalid. The second field is the parser's message.
    #[error("{0}: {1}")]
    Syntax(Position, String),
    /// The limit on nesting is exceeded.
    #[error("{0}: values, macros or includes are nested too deeply, or refer to themselves")]
    TooDeep(Position),
    /// The limit on the expanded size is exceeded.
    #[error("{0}: the configuration is too large with its includes and references expanded")]
    TooLarge(Position),
    /// The content does not show which server the file belongs to.
    #[error(
        "{0}: not recognized as a configuration of MongooseIM, ejabberd or Prosody: use --from"
    )]
    UnknownFormat(PathBuf),
    /// The file names no domain.
    #[error(
        "{0}: no domain is configured: specify the server's main configuration file, where its included files exist"
    )]
    NoDomain(PathBuf),
    /// Settings that must not be dropped have no counterpart, or are invalid.
    #[error("{}", .0.iter().map(Note::to_string).collect::<Vec<_>>().join("\n"))]
    Refused(Vec<Note>),
}

/// A line of a source file.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Position {
    /// The file.
    pub file: Arc<Path>,
    /// The line, counted from 1.
    pub line: usize,
}

impl Position {
    pub(crate) fn on_line(&self, line: usize) -> Position {
        Position {
            file: self.file.clone(),
            line,
        }
    }
}

impl fmt::Display for Position {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.file.display(), self.line)
    }
}
