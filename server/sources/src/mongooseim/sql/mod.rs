//! MongooseIM's tables in PostgreSQL and MySQL. Times are in microseconds, except in `last`.

mod account_data;
mod accounts;
mod archive;
mod archive_jid;
mod contacts;
mod pep;
mod pubsub;
mod rooms;
mod schema;

use xmpp_core::{BareJid, Element, Jid};

use self::schema::TABLES;
use crate::erlang::{RowFailure, Term};
use crate::record::{ArchiveSummary, Record};
use crate::sql::{ChildRows, Database, Row};
use crate::{
    ArchivePosition, ArchiveRead, ArchiveSink, Location, Loss, RecordSink, RowError, Source,
    SourceError, SourceOptions, SourcePart, value,
};

/// The columns that identify a row in a report, in any table that has them.
#[rustfmt::skip]
const KEY_COLUMNS: &[&str] = &[
    "id", "user_id", "room_id", "nidx", "domain", "username", "server", "luser", "lserver",
    "owner_jid", "service_user", "service_domain", "node_id", "item_id", "itemid", "jid",
    "remote_bare_jid", "remote_jid", "namespace",
];

pub struct SqlSource {
    database: Database,
    /// The domain of all accounts in a schema before 5.0.
    only_domain: Option<String>,
    has_plain_archive_jids: bool,
}

impl SqlSource {
    pub fn new(database: Database, options: &SourceOptions) -> Result<SqlSource, SourceError> {
        schema::check(&database)?;
        // `rosterusers` cannot tell, because its `server` was an unrelated flag before 5.0.
        let has_domains = database.has_column("users", "server") || !database.has_table("users");
        let only_domain = match options.domains.as_slice() {
            _ if has_domains => None,
            [domain] => Some(domain.clone()),
            _ => return Err(SourceError::DomainRequired(database.location())),
        };
        Ok(SqlSource {
            database,
            only_domain,
            has_plain_archive_jids: options.has_plain_archive_jids,
        })
    }

    /// Returns the account of a row in one of the tables that have a domain only since 5.0.
    fn account(&self, row: &Row) -> Result<BareJid, RowError> {
        match &self.only_domain {
            Some(domain) => value::jid_of(row.text("username")?, domain),
            None => bare_jid(row, "username", "server"),
        }
    }

    fn account_columns(&self) -> &'static str {
        match self.only_domain {
            Some(_) => "username",
            None => "server, username",
        }
    }

    /// Reads a table in which each row is one record.
    fn read_table(
        &self,
        table: &str,
        subject: &str,
        sink: &mut dyn RecordSink,
        mut convert: impl FnMut(&Row) -> Result<Record, RowError>,
    ) -> Result<(), SourceError> {
        self.database
            .scan(table, |row| sink.row(subject, locate(row), convert(row)))
    }

    /// Visits the rows of a table in the order of a column.
    fn read_ordered(
        &self,
        (table, order): (&str, &str),
        subject: &str,
        sink: &mut dyn RecordSink,
        mut visit: impl FnMut(&Row, &mut dyn RecordSink) -> Result<(), RowFailure>,
    ) -> Result<(), SourceError> {
        let sql = format!("SELECT * FROM {table} ORDER BY {order}");
        self.database.for_each(table, &sql, &[], |row| {
            RowFailure::settle(visit(row, sink), subject, || locate(row), sink)
        })
    }
}

impl Source for SqlSource {
    fn description(&self) -> String {
        format!("MongooseIM database {}", self.database.location())
    }

    fn estimate(&mut self, part: SourcePart) -> Result<u64, SourceError> {
        TABLES
            .of(part)
            .map(|table| self.database.count(table))
            .sum()
    }

    fn read(&mut self, part: SourcePart, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
        match part {
            SourcePart::Owners => {
                self.read_domains(sink)?;
                self.read_accounts(sink)?;
                self.read_muc_rooms(sink)?;
                self.read_light_rooms(sink)
            }
            // Uploads are in an S3 bucket, where their URLs keep working.
            SourcePart::Uploads => Ok(()),
            SourcePart::State => {
                self.read_rosters(sink)?;
                self.read_privacy_lists(sink)?;
                self.read_account_data(sink)?;
                let pep_nodes = self.read_pep(sink)?;
                self.read_pubsub(&pep_nodes, sink)?;
                self.database
                    .report_unread(sink, |name| TABLES.classify(name))
            }
        }
    }

    fn archives(&mut self, sink: &mut dyn RecordSink) -> Result<Vec<ArchiveSummary>, SourceError> {
        archive::list(&self.database, sink)
    }

    fn read_archive(
        &mut self,
        archive: &ArchiveSummary,
        after: Option<&ArchivePosition>,
        sink: &mut ArchiveSink<'_>,
    ) -> Result<ArchiveRead, SourceError> {
        archive::read(self, archive, after, sink)
    }
}

fn locate(row: &Row) -> Location {
    row.location(KEY_COLUMNS)
}

fn bare_jid(row: &Row, local: &str, domain: &str) -> Result<BareJid, RowError> {
    value::jid_of(row.text(local)?, row.text(domain)?)
}

fn full_jid(row: &Row, [local, domain, resource]: [&str; 3]) -> Result<Jid, RowError> {
    with_resource(&bare_jid(row, local, domain)?, row.text(resource)?)
}

fn with_resource(jid: &BareJid, resource: &str) -> Result<Jid, RowError> {
    if resource.is_empty() {
        return Ok(jid.jid());
    }
    value::jid(&format!("{jid}/{resource}"))
}

/// Parses XML. Some releases wrote it to text columns in PostgreSQL's notation for binary data.
fn element(row: &Row, column: &str) -> Result<Element, RowError> {
    let bytes = row.bytes(column)?;
    match bytes.strip_prefix(b"\\x").map(hex::decode) {
        Some(Ok(decoded)) => value::element(&decoded),
        _ => value::element(bytes),
    }
}

/// Visits the children of a row. An unusable child is a loss of its own, and its parent is kept.
fn read_children(
    children: &mut ChildRows<'_>,
    parent: i64,
    subject: &str,
    sink: &mut dyn RecordSink,
    mut visit: impl FnMut(&Row) -> Result<(), RowError>,
) -> Result<(), SourceError> {
    while let Some(row) = children.next_of(parent)? {
        if let Err(error) = visit(&row) {
            sink.loss(Loss::new(subject, error, locate(&row)))?;
        }
    }
    Ok(())
}

/// Reads the options of a room or node. Falling back to defaults could make it public.
fn options(row: &Row) -> Result<Term, RowError> {
    match Term::from_json(&row.json("options")?) {
        options @ Term::Map(_) => Ok(options),
        _ => Err(RowError::unexpected("options", "a JSON object")),
    }
}
