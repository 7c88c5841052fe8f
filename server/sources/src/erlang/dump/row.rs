//! One record of a dump, and the ways in which converting a row fails.

use std::path::Path;

use crate::erlang::{Field, Term};
use crate::{Location, Loss, RecordSink, RowError, SourceError};

/// A record, whose fields are looked up by name because releases differ.
pub struct DumpRow<'a> {
    pub(super) path: &'a Path,
    pub(super) line: u64,
    pub(super) names: &'a [String],
    /// The tag, and then the fields.
    pub(super) terms: Vec<Term>,
}

impl DumpRow<'_> {
    pub fn field(&self, name: &str) -> Result<Field<'_>, RowError> {
        let mut fields = self.names.iter().zip(self.terms.iter().skip(1));
        let found = fields.find(|(known, _)| *known == name);
        let (name, term) = found.ok_or_else(|| RowError::missing(name))?;
        Ok(Field::new(name, term))
    }

    /// Returns `None` if the table has no such field, or if its value is `undefined`.
    pub fn optional(&self, name: &str) -> Option<Field<'_>> {
        self.field(name)
            .ok()
            .filter(|field| !field.term.is_atom("undefined"))
    }

    pub fn location(&self) -> Location {
        Location::line(self.path, self.line)
    }
}

/// The error of a function that both converts a row and passes it to a sink.
#[derive(Debug, thiserror::Error)]
pub enum RowFailure {
    /// The row is a loss, and reading continues.
    #[error(transparent)]
    Row(#[from] RowError),
    /// Reading stops.
    #[error(transparent)]
    Source(#[from] SourceError),
}

impl RowFailure {
    /// Reports an unusable row as a loss, and returns only the errors that stop the reader.
    pub fn settle(
        result: Result<(), RowFailure>,
        subject: &str,
        location: impl FnOnce() -> Location,
        sink: &mut dyn RecordSink,
    ) -> Result<(), SourceError> {
        match result {
            Ok(()) => Ok(()),
            Err(RowFailure::Row(error)) => sink.loss(Loss::new(subject, error, location())),
            Err(RowFailure::Source(error)) => Err(error),
        }
    }
}
