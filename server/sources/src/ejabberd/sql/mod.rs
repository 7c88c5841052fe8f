//! Reads ejabberd's tables in PostgreSQL, MySQL or SQLite.

mod archive;
mod owners;
mod pubsub;
mod schema;
mod state;

use archive::ArchiveList;
use schema::{Schema, TABLES};

use super::tables::table_use;
use crate::record::ArchiveSummary;
use crate::sql::Database;
use crate::{
    ArchivePosition, ArchiveRead, ArchiveSink, RecordSink, Source, SourceError, SourcePart,
};

pub struct SqlSource {
    schema: Schema,
    archives: ArchiveList,
}

impl SqlSource {
    /// `domain` is that of the rows that do not record one.
    pub fn new(database: Database, domain: Option<String>) -> Result<SqlSource, SourceError> {
        Ok(SqlSource {
            schema: Schema::check(database, domain)?,
            archives: ArchiveList::default(),
        })
    }
}

impl Source for SqlSource {
    fn description(&self) -> String {
        format!("ejabberd database {}", self.schema.database.location())
    }

    fn estimate(&mut self, part: SourcePart) -> Result<u64, SourceError> {
        let tables = TABLES.iter().filter(|table| table.part == Some(part));
        tables
            .map(|table| self.schema.database.count(table.name))
            .sum()
    }

    fn read(&mut self, part: SourcePart, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
        let schema = &self.schema;
        match part {
            SourcePart::Owners => {
                owners::read_accounts(schema, sink)?;
                owners::read_rooms(schema, sink)
            }
            SourcePart::Uploads => Ok(()),
            SourcePart::State => {
                state::read(schema, sink)?;
                pubsub::read(&schema.database, sink)?;
                schema
                    .database
                    .report_unread(sink, |name| table_use(TABLES, name))
            }
        }
    }

    fn archives(&mut self, sink: &mut dyn RecordSink) -> Result<Vec<ArchiveSummary>, SourceError> {
        self.archives.load(&self.schema, sink)
    }

    fn read_archive(
        &mut self,
        archive: &ArchiveSummary,
        after: Option<&ArchivePosition>,
        sink: &mut ArchiveSink<'_>,
    ) -> Result<ArchiveRead, SourceError> {
        self.archives.read(&self.schema, archive, after, sink)
    }
}
