//! The errors that stop an import, and those that concern only one row.

use std::error::Error;
use std::io;
use std::path::{Path, PathBuf};

use crate::Location;

type Cause = Box<dyn Error + Send + Sync>;

/// The reason why a source cannot be read any further.
#[derive(Debug, thiserror::Error)]
pub enum SourceError {
    /// A file or directory is missing or unreadable.
    #[error("failed to read {}: {cause}", path.display())]
    File {
        /// The file or directory.
        path: PathBuf,
        /// The operating system's error.
        cause: io::Error,
    },
    /// The source is unreachable, truncated, or has an unknown format.
    #[error("{location}: {cause}")]
    Unreadable {
        /// The place at which reading failed.
        location: Location,
        /// The error of the format's reader.
        cause: Cause,
    },
    /// The source does not record the domain of its accounts.
    #[error("{0} does not record the domain of its accounts; name exactly one with --domain")]
    DomainRequired(Location),
    /// A file, or the list of a directory's entries, is not as it was when the pass began.
    #[error(
        "{} changed or disappeared during the pass, so data may be missing; check that the source \
         is complete and that nothing writes to it, then run the pass again",
        .0.display()
    )]
    Changed(PathBuf),
    /// The sink needs no more records.
    #[error("reading was stopped")]
    Stopped,
}

impl SourceError {
    pub(crate) fn file(path: &Path, cause: io::Error) -> SourceError {
        let path = path.to_owned();
        SourceError::File { path, cause }
    }

    pub(crate) fn at(location: Location, cause: impl Error + Send + Sync + 'static) -> SourceError {
        let cause = Box::new(cause);
        SourceError::Unreadable { location, cause }
    }
}

/// The reason why one row or item is unusable. It is reported as a loss, and reading continues.
#[derive(Debug, thiserror::Error)]
pub enum RowError {
    /// A required column, field or attribute is absent or NULL.
    #[error("`{0}` is missing")]
    Missing(String),
    /// A value is not valid UTF-8.
    #[error("`{0}` is not valid UTF-8")]
    NotUtf8(String),
    /// A value has the wrong type or an unknown code.
    #[error("`{field}` is not {expected}")]
    Unexpected {
        /// The column, field or attribute.
        field: String,
        /// The expected value with its article, such as "a timestamp".
        expected: &'static str,
    },
    /// Meerkat's address rules reject a JID.
    #[error("{text:?} is not a valid JID: {cause}")]
    Jid {
        /// The beginning of the rejected text.
        text: String,
        /// The rule that it violates.
        cause: xmpp_core::JidError,
    },
    /// A full JID stands where Meerkat supports only bare ones, as in a roster.
    #[error("{0} has a resource, but a bare JID is required")]
    HasResource(xmpp_core::Jid),
    /// Stored XML is not well-formed.
    #[error("invalid XML: {0}")]
    Xml(Box<xmpp_core::StreamError>),
    /// The error of a format's own parser.
    #[error("{0}")]
    Format(Cause),
}

impl RowError {
    pub(crate) fn missing(field: &str) -> RowError {
        RowError::Missing(field.to_owned())
    }

    pub(crate) fn unexpected(field: &str, expected: &'static str) -> RowError {
        let field = field.to_owned();
        RowError::Unexpected { field, expected }
    }

    pub(crate) fn format(cause: impl Error + Send + Sync + 'static) -> RowError {
        RowError::Format(Box::new(cause))
    }
}
