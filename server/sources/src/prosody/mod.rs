//! Reads Prosody 0.11 to 13, from its data directory and from SQLite, PostgreSQL or MySQL.
//!
//! `storage` presents files and SQL alike, and the other modules convert the stores to records.

mod account_data;
mod accounts;
mod archives;
mod element;
mod field;
mod nodes;
mod rooms;
mod storage;
mod unread;
mod uploads;

use archives::ArchiveHandle;
use storage::{Host, Installation, Shape, Store};

use crate::record::ArchiveSummary;
use crate::{
    ArchivePosition, ArchiveRead, ArchiveSink, RecordSink, Source, SourceError, SourceOptions,
    SourcePart,
};

/// Opens the data directories, SQLite files and database URLs of one installation. They form one
/// source, because a store in one of them can refer to data in another.
pub fn open(locations: &[String], options: &SourceOptions) -> Result<Box<dyn Source>, SourceError> {
    Ok(Box::new(Prosody {
        installation: Installation::open(locations, options)?,
        archives: Vec::new(),
    }))
}

struct Prosody {
    installation: Installation,
    archives: Vec<ArchiveHandle>,
}

impl Source for Prosody {
    fn description(&self) -> String {
        format!("Prosody in {}", self.installation.description())
    }

    fn estimate(&mut self, part: SourcePart) -> Result<u64, SourceError> {
        let hosts = self.installation.hosts();
        let stores = hosts.iter().flat_map(|host| host.stores.values());
        stores.map(|store| estimate(store, part)).sum()
    }

    fn read(&mut self, part: SourcePart, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
        let hosts = self.installation.hosts();
        match part {
            SourcePart::Owners => {
                hosts
                    .iter()
                    .try_for_each(|host| accounts::read(host, sink))?;
                hosts.iter().try_for_each(|host| rooms::read(host, sink))
            }
            SourcePart::Uploads => uploads::read(&self.installation, sink),
            SourcePart::State => {
                hosts.iter().try_for_each(|host| read_state(host, sink))?;
                self.installation.report_unread(sink)
            }
        }
    }

    fn archives(&mut self, sink: &mut dyn RecordSink) -> Result<Vec<ArchiveSummary>, SourceError> {
        let mut summaries = Vec::new();
        for host in &self.installation.hosts() {
            summaries.extend(archives::list(host, &mut self.archives, sink)?);
        }
        Ok(summaries)
    }

    fn read_archive(
        &mut self,
        archive: &ArchiveSummary,
        after: Option<&ArchivePosition>,
        sink: &mut ArchiveSink<'_>,
    ) -> Result<ArchiveRead, SourceError> {
        let handle = &self.archives[archive.handle as usize];
        let host = self.installation.host(&handle.host);
        let store = &host.stores[&(Shape::Lists, handle.store.to_owned())];
        host.read_archive(store, &handle.user, after, sink, |item| {
            handle.convert(archive, item)
        })
    }
}

fn read_state(host: &Host, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
    accounts::read_bans(host, sink)?;
    accounts::read_activity(host, sink)?;
    nodes::read(host, sink)?;
    account_data::read(host, sink)?;
    archives::read_offline_messages(host, sink)?;
    unread::report(host, sink)
}

fn estimate(store: &Store, part: SourcePart) -> Result<u64, SourceError> {
    match (store.name.as_str(), part) {
        ("accounts" | "config", SourcePart::Owners) => Ok(store.users.len() as u64),
        ("uploads" | "http_upload", SourcePart::Uploads)
        | ("offline" | "roster", SourcePart::State) => {
            store.users.keys().map(|user| store.estimate(user)).sum()
        }
        ("accounts" | "config" | "uploads" | "archive" | "archive2" | "muc_log", _) => Ok(0),
        (_, SourcePart::State) => Ok(store.size()),
        _ => Ok(0),
    }
}
