//! The table `archive_msg`, which holds the archives of accounts and of rooms.

use crate::ejabberd::message::{ARCHIVED_MESSAGES, StoredMessage, without_domain_archives};
use crate::ejabberd::unlisted;
use crate::erlang::{Dump, DumpIndex, DumpRow, Field};
use crate::record::{ArchiveKind, ArchiveSummary, ArchivedMessage};
use crate::{
    ArchivePosition, ArchiveRead, ArchiveSink, Location, Loss, RecordSink, RowError, SourceError,
    value,
};

/// The messages by owner and time.
pub struct ArchiveIndex {
    index: DumpIndex,
    /// The stored JID of each owner, by [`ArchiveSummary::handle`].
    owners: Vec<String>,
}

impl ArchiveIndex {
    pub fn build(dump: &Dump, sink: &mut dyn RecordSink) -> Result<ArchiveIndex, SourceError> {
        let key = ["us", "timestamp"];
        let index = dump.index_by("archive_msg", &key, ARCHIVED_MESSAGES, sink, |row| {
            Ok((
                row.field("us")?.jid_text()?,
                row.field("timestamp")?.microseconds()?,
            ))
        })?;
        let owners = index.groups().map(|(owner, _)| owner.to_owned()).collect();
        Ok(ArchiveIndex { index, owners })
    }

    pub fn summaries(
        &self,
        dump: &Dump,
        sink: &mut dyn RecordSink,
    ) -> Result<Vec<ArchiveSummary>, SourceError> {
        let mut summaries = Vec::new();
        for (handle, (owner, messages)) in (0..).zip(self.index.groups()) {
            let (kind, location) = self.kind_of(dump, owner)?;
            match value::bare_jid(owner) {
                Ok(owner) => summaries.push(ArchiveSummary {
                    owner,
                    kind,
                    messages,
                    location,
                    handle,
                }),
                Err(error) => {
                    sink.loss(Loss::new(ARCHIVED_MESSAGES, error, location).times(messages))?
                }
            }
        }
        without_domain_archives(summaries, sink)
    }

    pub fn read(
        &self,
        dump: &Dump,
        archive: &ArchiveSummary,
        after: Option<&ArchivePosition>,
        sink: &mut ArchiveSink<'_>,
    ) -> Result<ArchiveRead, SourceError> {
        let owner = self
            .owners
            .get(archive.handle as usize)
            .ok_or_else(|| unlisted(archive))?;
        let skipped = after.map_or(0, |position| position.rows.saturating_sub(1));
        let mut rows = dump.group(&self.index, owner, skipped);
        if let Some(position) = after {
            let last = rows.next().transpose()?.and_then(Result::ok);
            let id = last.and_then(|row| row.optional("id")?.string().ok());
            if id.as_ref() != Some(&position.id) {
                return Ok(ArchiveRead::Changed);
            }
        }
        for row in rows {
            let converted = row?.and_then(|row| match message(&row, archive) {
                Ok(message) => Ok((message, row.location())),
                Err(error) => Err((row.location(), error)),
            });
            sink(
                converted
                    .map_err(|(location, error)| Loss::new(ARCHIVED_MESSAGES, error, location)),
            )?;
        }
        Ok(ArchiveRead::Complete)
    }

    /// Takes the kind and the location of an archive from its first readable record.
    fn kind_of(&self, dump: &Dump, owner: &str) -> Result<(ArchiveKind, Location), SourceError> {
        for row in dump.group(&self.index, owner, 0) {
            let Ok(row) = row? else { continue };
            match row.optional("type").and_then(|kind| kind.term.atom()) {
                Some("groupchat") => return Ok((ArchiveKind::Room, row.location())),
                Some("chat") => return Ok((ArchiveKind::Account, row.location())),
                _ => {}
            }
        }
        Ok((ArchiveKind::Account, Location::file(dump.path())))
    }
}

fn message(row: &DumpRow<'_>, archive: &ArchiveSummary) -> Result<ArchivedMessage, RowError> {
    let peer = row
        .optional("peer")
        .map_or(Ok(String::new()), Field::jid_text)?;
    let nick = row.field("nick")?.text()?;
    let stored = StoredMessage {
        id: row.field("id")?.string()?,
        microseconds: row.field("timestamp")?.microseconds()?,
        stanza: row.field("packet")?.element()?,
        peer: &peer,
        nick: &nick,
    };
    stored.into_archived(archive)
}
