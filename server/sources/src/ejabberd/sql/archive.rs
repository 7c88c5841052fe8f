//! The table `archive`. The ID that clients know is the column `timestamp`, and not `id`.

use super::schema::{Schema, locate};
use crate::ejabberd::message::{ARCHIVED_MESSAGES, StoredMessage, without_domain_archives};
use crate::ejabberd::{compressed, unlisted};
use crate::record::{ArchiveKind, ArchiveSummary, ArchivedMessage};
use crate::sql::{ArchiveQuery, Parameter, Row};
use crate::{
    ArchivePosition, ArchiveRead, ArchiveSink, Loss, RecordSink, RowError, SourceError, value,
};

const TABLE: &str = "archive";

#[derive(Default)]
pub struct ArchiveList {
    /// The stored values of the owner's columns, by [`ArchiveSummary::handle`].
    keys: Vec<Vec<Parameter>>,
}

impl ArchiveList {
    pub fn load(
        &mut self,
        schema: &Schema,
        sink: &mut dyn RecordSink,
    ) -> Result<Vec<ArchiveSummary>, SourceError> {
        let key = schema.owner_columns(TABLE).join(", ");
        let sql =
            format!("SELECT {key}, COUNT(*) AS total FROM {TABLE} GROUP BY {key} ORDER BY {key}");
        let mut summaries = Vec::new();
        schema.database.for_each(TABLE, &sql, &[], |row| {
            let messages = row.unsigned("total").unwrap_or(1);
            match self.add(schema, row, messages) {
                Ok(summary) => summaries.push(summary),
                Err(error) => {
                    sink.loss(Loss::new(ARCHIVED_MESSAGES, error, locate(row)).times(messages))?
                }
            }
            Ok(())
        })?;
        without_domain_archives(summaries, sink)
    }

    pub fn read(
        &self,
        schema: &Schema,
        archive: &ArchiveSummary,
        after: Option<&ArchivePosition>,
        sink: &mut ArchiveSink<'_>,
    ) -> Result<ArchiveRead, SourceError> {
        let owner = schema.owner_columns(TABLE).join(" = ? AND ") + " = ?";
        let query = ArchiveQuery {
            table: TABLE,
            columns: "timestamp, id, peer, nick, xml",
            owner: &owner,
            parameters: self
                .keys
                .get(archive.handle as usize)
                .ok_or_else(|| unlisted(archive))?,
            order: "timestamp",
            tie_breaker: Some("id"),
        };
        schema
            .database
            .read_archive(&query, after, sink, |row| message(row, archive))
    }

    fn add(
        &mut self,
        schema: &Schema,
        row: &Row,
        messages: u64,
    ) -> Result<ArchiveSummary, RowError> {
        let (owner, kind) = match row.text("username")? {
            room if room.contains('@') => (value::bare_jid(room)?, ArchiveKind::Room),
            _ => (schema.owner(row)?, ArchiveKind::Account),
        };
        let handle = self.keys.len() as u64;
        let columns = schema.owner_columns(TABLE).iter();
        let key = columns.map(|column| row.text(column).map(Parameter::from));
        self.keys.push(key.collect::<Result<_, _>>()?);
        Ok(ArchiveSummary {
            owner,
            kind,
            messages,
            location: locate(row),
            handle,
        })
    }
}

fn message(row: &Row, archive: &ArchiveSummary) -> Result<ArchivedMessage, RowError> {
    let peer = row.text("peer")?;
    let stanza = match row.bytes("xml")? {
        [compressed::MARKER, rest @ ..] => {
            compressed::decompress(rest, archive.owner.as_str(), peer)?
        }
        xml => value::element(value::text("xml", xml)?.as_bytes())?,
    };
    let microseconds = row.unsigned("timestamp")?;
    let stored = StoredMessage {
        id: microseconds.to_string(),
        microseconds,
        stanza,
        peer,
        nick: row.optional("nick", Row::text)?.unwrap_or_default(),
    };
    stored.into_archived(archive)
}
