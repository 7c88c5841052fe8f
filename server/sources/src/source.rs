//! The interface between a reader and the import.

use std::path::PathBuf;

use serde::{Deserialize, Serialize};

use crate::record::{ArchiveSummary, ArchivedMessage, Record};
use crate::{FileWatch, Location, Loss, RowError, SourceError};

/// Facts about the old installation that its data does not contain, and the resources of a pass.
#[derive(Debug, Clone, Default)]
pub struct SourceOptions {
    /// The domains that the operator named, for a schema without a domain column. Readers do not
    /// filter by them.
    pub domains: Vec<String>,
    /// True if MongooseIM's archive has plain JIDs (`db_jid_format = "mam_jid_rfc"`).
    pub has_plain_archive_jids: bool,
    /// An existing directory for temporary files.
    pub temporary_directory: PathBuf,
    /// Receives the files of the source.
    pub watch: FileWatch,
}

/// A part of a source's data. The import reads one part from all sources before the next.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SourcePart {
    /// [`Record::Domain`], [`Record::Account`] and [`Record::Room`].
    Owners,
    /// [`Record::Upload`].
    Uploads,
    /// All other records, and a loss for each non-empty table that no part reads.
    State,
}

/// The data of another server. Memory use must not grow with the number of messages.
pub trait Source: Send {
    /// Describes the source for the report, without its password.
    fn description(&self) -> String;

    /// Lists the tables of a file that has no end marker, so that the import can detect truncation.
    fn table_sizes(&self) -> Vec<TableSize> {
        Vec::new()
    }

    /// Returns the approximate number of records in a part, for the progress bar.
    fn estimate(&mut self, part: SourcePart) -> Result<u64, SourceError>;

    /// Reads all records of a part.
    fn read(&mut self, part: SourcePart, sink: &mut dyn RecordSink) -> Result<(), SourceError>;

    /// Lists the non-empty archives. `sink` receives only the losses of archives without a valid
    /// owner. The defaults suit a source that cannot hold archives, such as Mnesia in MongooseIM.
    fn archives(&mut self, _sink: &mut dyn RecordSink) -> Result<Vec<ArchiveSummary>, SourceError> {
        Ok(Vec::new())
    }

    /// Reads an archive in the order in which the old server returned it, from its start or after
    /// a position. `sink` is called exactly once for each row. If it returns
    /// [`SourceError::Stopped`], the source must remain usable.
    fn read_archive(
        &mut self,
        _archive: &ArchiveSummary,
        _after: Option<&ArchivePosition>,
        _sink: &mut ArchiveSink<'_>,
    ) -> Result<ArchiveRead, SourceError> {
        Ok(ArchiveRead::Complete)
    }
}

/// The size of a table in a dump.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TableSize {
    /// The table's name.
    pub name: String,
    /// The number of its rows in the file.
    pub rows: u64,
    /// True if the rows of a later table prove that the file was not cut within or before this one.
    pub is_complete: bool,
    /// True if the table seldom shrinks, unlike a queue or a cache.
    pub is_stable: bool,
}

/// Receives each row of an archive: its message and location, or the reason why it is unusable.
pub type ArchiveSink<'a> =
    dyn FnMut(Result<(ArchivedMessage, Location), Loss>) -> Result<(), SourceError> + 'a;

/// The last readable message that an earlier pass took from an archive.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ArchivePosition {
    /// The message's [`ArchivedMessage::id`].
    pub id: String,
    /// The number of rows up to and including the message, readable or not.
    pub rows: u64,
}

/// The outcome of [`Source::read_archive`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ArchiveRead {
    /// All requested rows were read.
    Complete,
    /// The position's message is gone, or the number of rows before it has changed. No row was
    /// read, and the archive must be imported again.
    Changed,
}

/// Receives the records and losses of a source. An error stops the reader.
pub trait RecordSink {
    /// Takes a record.
    fn record(&mut self, record: Record, location: Location) -> Result<(), SourceError>;

    /// Takes a loss, which the operator must accept.
    fn loss(&mut self, loss: Loss) -> Result<(), SourceError>;

    /// Takes a report of data that clients or the server re-create, such as caches, roster versions
    /// and sessions. It is listed, but needs no acceptance.
    fn transient(&mut self, loss: Loss) -> Result<(), SourceError>;

    /// Takes the result of converting one row. `subject` is as in [`Loss::subject`].
    fn row(
        &mut self,
        subject: &str,
        location: Location,
        row: Result<Record, RowError>,
    ) -> Result<(), SourceError> {
        match row {
            Ok(record) => self.record(record, location),
            Err(error) => self.loss(Loss::new(subject, error, location)),
        }
    }
}
