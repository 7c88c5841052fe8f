//! Reads the output of `ejabberdctl dump`.

mod archive;
mod completeness;
mod owners;
mod state;

use archive::ArchiveIndex;

use super::tables::{ImportedTable as Table, table_use};
use super::unlisted;
use crate::erlang::Dump;
use crate::jabberd::{self, node};
use crate::record::ArchiveSummary;
use crate::{
    ArchivePosition, ArchiveRead, ArchiveSink, Location, RecordSink, Source, SourceError,
    SourcePart, TableSize,
};

const TABLES: &[Table] = &[
    Table::owners("passwd", &["us", "password"]),
    Table::owners("muc_room", &["name_host", "opts"]),
    Table::state("roster", &["us", "jid", "subscription", "ask"]),
    Table::state("privacy", &["us", "default", "lists"]),
    Table::state("vcard", &["us", "vcard"]),
    Table::state("private_storage", &["usns", "xml"]),
    Table::state("last_activity", &["us", "timestamp", "status"]),
    Table::state("archive_prefs", &["us", "default", "always", "never"]),
    Table::state("offline_msg", &["us", "timestamp", "from", "to", "packet"]),
    Table::state("push_session", &["us", "service", "node", "xml"]),
    Table::state("sr_group", &["group_host", "opts"]),
    Table::state("pubsub_node", &["nodeid", "id", "options"]),
    Table::state("pubsub_item", &["itemid", "modification", "payload"]),
    Table::other("pubsub_state", &["stateid", "affiliation", "subscriptions"]),
    Table::other("sr_user", &["us", "group_host"]),
    Table::other("muc_registered", &["us_host", "nick"]),
    Table::other("archive_msg", &["us", "id", "timestamp", "packet", "type"]),
];

pub struct DumpSource {
    dump: Dump,
    /// Set by [`Source::archives`].
    archives: Option<ArchiveIndex>,
}

impl DumpSource {
    pub fn new(dump: Dump) -> Result<DumpSource, SourceError> {
        for table in TABLES.iter().filter(|table| dump.has_table(table.name)) {
            dump.require(table.name, table.columns)?;
        }
        completeness::check(&dump)
            .map_err(|cause| SourceError::at(Location::file(dump.path()), cause))?;
        Ok(DumpSource {
            dump,
            archives: None,
        })
    }
}

impl Source for DumpSource {
    fn description(&self) -> String {
        format!("ejabberd Mnesia dump {}", self.dump.path().display())
    }

    fn table_sizes(&self) -> Vec<TableSize> {
        jabberd::table_sizes(&self.dump)
    }

    fn estimate(&mut self, part: SourcePart) -> Result<u64, SourceError> {
        let tables = TABLES.iter().filter(|table| table.part == Some(part));
        Ok(tables.map(|table| self.dump.count(table.name)).sum())
    }

    fn read(&mut self, part: SourcePart, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
        match part {
            SourcePart::Owners => {
                owners::read_accounts(&self.dump, sink)?;
                owners::read_rooms(&self.dump, sink)
            }
            SourcePart::Uploads => Ok(()),
            SourcePart::State => {
                state::read(&self.dump, sink)?;
                node::read_dump(&self.dump, sink)?;
                self.dump
                    .report_unread(sink, |name| table_use(TABLES, name))
            }
        }
    }

    fn archives(&mut self, sink: &mut dyn RecordSink) -> Result<Vec<ArchiveSummary>, SourceError> {
        let index = self.archives.insert(ArchiveIndex::build(&self.dump, sink)?);
        index.summaries(&self.dump, sink)
    }

    fn read_archive(
        &mut self,
        archive: &ArchiveSummary,
        after: Option<&ArchivePosition>,
        sink: &mut ArchiveSink<'_>,
    ) -> Result<ArchiveRead, SourceError> {
        let index = self.archives.as_ref().ok_or_else(|| unlisted(archive))?;
        index.read(&self.dump, archive, after, sink)
    }
}
