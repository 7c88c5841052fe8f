//! Hides the difference between the two schemas. The new one has the column `server_host`, and the
//! old one needs a database for each domain.

use xmpp_core::{BareJid, Element};

use crate::ejabberd::EjabberdError;
use crate::ejabberd::tables::ImportedTable as Table;
use crate::erlang::RowFailure;
use crate::sql::{Database, Row};
use crate::{Location, RecordSink, RowError, SourceError, value};

pub const TABLES: &[Table] = &[
    Table::owners("users", &["username", "password", "serverkey", "salt"]),
    Table::owners("muc_room", &["name", "host", "opts"]),
    Table::state("rosterusers", &["username", "jid", "subscription", "ask"]),
    Table::state("privacy_list", &["username", "name", "id"]),
    Table::state("vcard", &["username", "vcard"]),
    Table::state("private_storage", &["username", "data"]),
    Table::state("last", &["username", "seconds", "state"]),
    Table::state("archive_prefs", &["username", "def", "always", "never"]),
    Table::state("spool", &["username", "xml", "seq"]),
    Table::state("push_session", &["username", "service", "node", "xml"]),
    Table::state("sr_group", &["name", "opts"]),
    Table::state("pubsub_node", &["host", "node", "nodeid"]),
    Table::state("pubsub_item", &["nodeid", "modification", "payload"]),
    Table::other("pubsub_node_option", &["nodeid", "name", "val"]),
    Table::other("pubsub_state", &["nodeid", "jid", "affiliation"]),
    Table::other("rostergroups", &["username", "jid", "grp"]),
    Table::other("privacy_default_list", &["username", "name"]),
    Table::other("privacy_list_data", &["id", "t", "value", "action", "ord"]),
    Table::other("sr_user", &["jid", "grp"]),
    Table::other("muc_registered", &["jid", "host", "nick"]),
    Table::other("archive", &["username", "timestamp", "id", "xml", "nick"]),
];

/// The tables that are usable only together. For example, a private node would become readable
/// without its options, and an outcast would be admitted without its state.
const TABLE_GROUPS: [&[&str]; 4] = [
    &["rosterusers", "rostergroups"],
    &["privacy_list", "privacy_list_data", "privacy_default_list"],
    &["sr_group", "sr_user"],
    &[
        "pubsub_node",
        "pubsub_node_option",
        "pubsub_state",
        "pubsub_item",
    ],
];

/// The columns that identify a row, in the tables that have them.
const KEY_COLUMNS: [&str; 9] = [
    "server_host",
    "username",
    "host",
    "name",
    "jid",
    "namespace",
    "seq",
    "nodeid",
    "itemid",
];

pub struct Schema {
    pub database: Database,
    domain: Option<String>,
}

impl Schema {
    pub fn check(database: Database, domain: Option<String>) -> Result<Schema, SourceError> {
        let present = || TABLES.iter().filter(|table| database.has_table(table.name));
        if present().next().is_none() {
            return Err(SourceError::at(
                database.location(),
                EjabberdError::NoTables,
            ));
        }
        present().try_for_each(|table| database.require(table.name, table.columns))?;
        for group in TABLE_GROUPS {
            if group.iter().any(|table| database.has_table(table)) {
                group
                    .iter()
                    .try_for_each(|table| database.require(table, &[]))?;
            }
        }
        let lacks_domain = |table: &Table| {
            table.columns.contains(&"username") && !database.has_column(table.name, "server_host")
        };
        if domain.is_none() && present().any(lacks_domain) {
            return Err(SourceError::DomainRequired(database.location()));
        }
        Ok(Schema { database, domain })
    }

    /// Returns the columns that name an account, in the order of the table's index.
    pub fn owner_columns(&self, table: &str) -> &'static [&'static str] {
        if self.database.has_column(table, "server_host") {
            &["server_host", "username"]
        } else {
            &["username"]
        }
    }

    pub fn domain<'a>(&'a self, row: &'a Row) -> Result<&'a str, RowError> {
        let stored = row
            .optional("server_host", Row::text)?
            .filter(|domain| !domain.is_empty());
        stored
            .or(self.domain.as_deref())
            .ok_or_else(|| RowError::missing("server_host"))
    }

    pub fn owner(&self, row: &Row) -> Result<BareJid, RowError> {
        value::jid_of(row.text("username")?, self.domain(row)?)
    }

    /// Converts each row of a table. An unusable row is reported as a loss of `subject`.
    pub fn read(
        &self,
        table: &str,
        subject: &str,
        sink: &mut dyn RecordSink,
        mut convert: impl FnMut(&Row, &mut dyn RecordSink) -> Result<(), RowFailure>,
    ) -> Result<(), SourceError> {
        self.database.scan(table, |row| {
            RowFailure::settle(convert(row, sink), subject, || locate(row), sink)
        })
    }
}

pub fn locate(row: &Row) -> Location {
    row.location(&KEY_COLUMNS)
}

/// Reads a column that is empty or NULL if there is no element.
pub fn optional_element(row: &Row, column: &str) -> Result<Option<Element>, RowError> {
    let xml = row
        .optional(column, Row::bytes)?
        .filter(|xml| !xml.is_empty());
    xml.map(value::element).transpose()
}
