//! Reports the tables that have rows which no reader imports.

use super::Database;
use crate::{Location, Loss, RecordSink, SourceError};

/// A reader's treatment of a table. The texts are the subject and the reason of the report.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TableUse {
    /// The table is imported, or derived from one that is.
    Read,
    /// Clients or the server re-create the data.
    Transient(&'static str, &'static str),
    /// Meerkat has no counterpart of the data.
    Lost(&'static str, &'static str),
    /// The reader does not know the table.
    Unknown,
}

impl TableUse {
    pub fn report(
        self,
        location: Location,
        count: u64,
        sink: &mut dyn RecordSink,
    ) -> Result<(), SourceError> {
        if count == 0 {
            return Ok(());
        }
        let loss = |subject: &str, reason: &str| Loss::new(subject, reason, location).times(count);
        match self {
            TableUse::Read => Ok(()),
            TableUse::Transient(subject, reason) => sink.transient(loss(subject, reason)),
            TableUse::Lost(subject, reason) => sink.loss(loss(subject, reason)),
            TableUse::Unknown => sink.loss(loss(
                "rows of unknown tables",
                "the table is not part of a known schema",
            )),
        }
    }
}

impl Database {
    pub fn report_unread(
        &self,
        sink: &mut dyn RecordSink,
        classify: impl Fn(&str) -> TableUse,
    ) -> Result<(), SourceError> {
        for table in self.tables() {
            let usage = classify(table);
            if usage != TableUse::Read {
                usage.report(Location::table(table), self.count(table)?, sink)?;
            }
        }
        Ok(())
    }
}
