//! Blocking, read-only access to PostgreSQL, MySQL and SQLite.
//!
//! Queries use `?` for parameters and double quotes for identifiers. A result is buffered before
//! its first row is returned. A slow import therefore holds no long lock in the old server's database,
//! and queries can be nested.

mod archive;
mod children;
mod connection;
mod error;
#[cfg(feature = "mysql")]
mod mysql;
#[cfg(feature = "mysql")]
mod mysql_tls;
#[cfg(feature = "mysql")]
mod mysql_url;
#[cfg(feature = "postgres")]
mod postgres;
mod row;
mod schema;
mod snapshot;
mod spool;
mod sqlite;
#[cfg(test)]
mod tests;
mod unread;

use std::cell::Cell;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use tokio::runtime::{Builder, Runtime};

pub use archive::ArchiveQuery;
pub use children::ChildRows;
use connection::{Connection, Endpoint};
use error::SqlError;
pub use row::Row;
use schema::Relation;
use spool::Spool;
pub use sqlite::is_sqlite;
pub use unread::TableUse;

use crate::{Location, SourceError, SourceOptions};

/// The limit for the rows that a reader holds in memory together.
const MAX_GROUP_MIB: usize = 256;

/// The value of a `?` in a query.
#[derive(Debug, Clone)]
pub enum Parameter {
    Integer(i64),
    Text(String),
}

/// Returns a description of each part of a source's URL that has no effect.
#[cfg_attr(not(feature = "postgres"), expect(unused_variables))]
pub fn url_warnings(source: &str) -> Vec<String> {
    #[cfg(feature = "postgres")]
    if let Ok(url) = postgres::parse_url(source) {
        let address = postgres::address(&url);
        let describe = |warning| format!("the URL of {address} {warning}");
        return url.warnings.iter().map(describe).collect();
    }
    Vec::new()
}

/// Includes a malformed URL with a password, which the error for a missing file would quote.
fn is_url(source: &str) -> bool {
    let user = source.rsplit_once('@').map_or("", |(user, _)| user);
    let is_similar = user.contains(':') || source.to_ascii_lowercase().contains("password=");
    #[cfg(feature = "postgres")]
    let is_similar = is_similar || meerkat_pgconnect::is_connection_string(source);
    source.contains("://") || (is_similar && !Path::new(source).exists())
}

/// A database. It has its own runtime, so async code must neither use nor drop it.
pub struct Database {
    location: Location,
    endpoint: Endpoint,
    /// `None` before the first query, and after a failed one.
    connection: Cell<Option<Connection>>,
    schema: BTreeMap<String, Relation>,
    temporary_directory: PathBuf,
    runtime: Runtime,
}

impl Database {
    /// Returns `None` if `source` is neither a URL nor an SQLite file.
    pub fn open(source: &str, options: &SourceOptions) -> Result<Option<Database>, SourceError> {
        let path = Path::new(source);
        if is_url(source) {
            let invalid = |error| SourceError::at(Location::new("source database"), error);
            let (endpoint, address) = Endpoint::from_url(source).map_err(invalid)?;
            return Database::connect(endpoint, Location::new(address), options).map(Some);
        }
        if !is_sqlite(path).map_err(|error| SourceError::file(path, error))? {
            return Ok(None);
        }
        // The copy is unlinked once it is open, so that an interrupted pass leaves no file behind.
        let (file, _copy) = sqlite::options(path, options)
            .map_err(|error| SourceError::at(Location::file(path), error))?;
        let endpoint = Endpoint::Sqlite(Box::new(file));
        Database::connect(endpoint, Location::file(path), options).map(Some)
    }

    fn connect(
        endpoint: Endpoint,
        location: Location,
        options: &SourceOptions,
    ) -> Result<Database, SourceError> {
        let runtime = Builder::new_current_thread().enable_all().build();
        let mut database = Database {
            runtime: runtime.map_err(|error| SourceError::at(location.clone(), error))?,
            location,
            endpoint,
            connection: Cell::new(None),
            schema: BTreeMap::new(),
            temporary_directory: options.temporary_directory.clone(),
        };
        let loaded = database.load_schema();
        loaded.map_err(|error| SourceError::at(database.location(), error))?;
        Ok(database)
    }

    /// Returns the file's path, or the URL without credentials.
    pub fn location(&self) -> Location {
        self.location.clone()
    }

    /// Counts the rows of a table. An absent table has none, as in the methods below.
    pub fn count(&self, table: &str) -> Result<u64, SourceError> {
        let sql = format!("SELECT COUNT(*) AS total FROM {}", quote(table));
        let row = self.rows(table, &sql, &[])?.pop();
        let total = row.map_or(Ok(0), |row| row.unsigned("total"));
        total.map_err(|error| SourceError::at(Location::table(table), error))
    }

    /// Visits all rows of a table, in no particular order.
    pub fn scan(
        &self,
        table: &str,
        visit: impl FnMut(&Row) -> Result<(), SourceError>,
    ) -> Result<(), SourceError> {
        let sql = format!("SELECT * FROM {}", quote(table));
        self.for_each(table, &sql, &[], visit)
    }

    /// Visits the rows of a query, whose main table is `table`.
    pub fn for_each(
        &self,
        table: &str,
        sql: &str,
        parameters: &[Parameter],
        mut visit: impl FnMut(&Row) -> Result<(), SourceError>,
    ) -> Result<(), SourceError> {
        if !self.has_table(table) {
            return Ok(());
        }
        self.query(table, sql, parameters)?
            .try_for_each(|row| visit(&row?))
    }

    /// Visits each run of consecutive rows that have equal values in the `key` columns.
    pub fn for_each_group(
        &self,
        table: &str,
        sql: &str,
        parameters: &[Parameter],
        key: &[&str],
        mut visit: impl FnMut(&[Row]) -> Result<(), SourceError>,
    ) -> Result<(), SourceError> {
        let (mut group, mut bytes) = (Vec::new(), 0);
        self.for_each(table, sql, parameters, |row| {
            let differs = |first: &Row| key.iter().any(|name| first.cell(name) != row.cell(name));
            if group.first().is_some_and(differs) {
                visit(&group)?;
                group.clear();
                bytes = 0;
            }
            bytes += row.memory_bytes();
            if bytes > MAX_GROUP_MIB << 20 {
                return Err(self.failure(table, SqlError::TooLarge(MAX_GROUP_MIB)));
            }
            group.push(row.clone());
            Ok(())
        })?;
        if group.is_empty() {
            return Ok(());
        }
        visit(&group)
    }

    /// Returns a small result.
    pub fn rows(
        &self,
        table: &str,
        sql: &str,
        parameters: &[Parameter],
    ) -> Result<Vec<Row>, SourceError> {
        let mut rows = Vec::new();
        self.for_each_group(table, sql, parameters, &[], |all| {
            rows.extend_from_slice(all);
            Ok(())
        })?;
        Ok(rows)
    }

    fn query<'a>(
        &'a self,
        table: &'a str,
        sql: &str,
        parameters: &[Parameter],
    ) -> Result<impl Iterator<Item = Result<Row, SourceError>> + use<'a>, SourceError> {
        let spool = match self.fetch(sql, parameters) {
            // Servers and proxies close connections that were idle while another source was read.
            // Some send an error first, as does a standby that cancels a query.
            Err(SqlError::Query(_)) if !matches!(self.endpoint, Endpoint::Sqlite(_)) => {
                self.fetch(sql, parameters)
            }
            fetched => fetched,
        };
        let rows = spool.and_then(|spool| Ok(spool.into_rows(table.to_owned())?));
        let rows = rows.map_err(|error| self.failure(table, error))?;
        Ok(rows.map(move |row| row.map_err(|error| self.failure(table, error.into()))))
    }

    fn fetch(&self, sql: &str, parameters: &[Parameter]) -> Result<Spool, SqlError> {
        let mut connection = match self.connection.take() {
            Some(connection) => connection,
            None => self.runtime.block_on(self.endpoint.connect())?,
        };
        let spool = Spool::new(&self.temporary_directory);
        let fetching = self.endpoint.fetch(&mut connection, sql, parameters, spool);
        let spool = self.runtime.block_on(fetching)?;
        self.connection.set(Some(connection));
        Ok(spool)
    }

    fn failure(&self, table: &str, error: SqlError) -> SourceError {
        let location = Location::new(format!("{}, table {table}", self.location));
        SourceError::at(location, error)
    }
}

impl From<i64> for Parameter {
    fn from(number: i64) -> Parameter {
        Parameter::Integer(number)
    }
}

impl From<&str> for Parameter {
    fn from(text: &str) -> Parameter {
        Parameter::Text(text.to_owned())
    }
}

impl From<&String> for Parameter {
    fn from(text: &String) -> Parameter {
        Parameter::Text(text.clone())
    }
}

fn quote(name: &str) -> String {
    format!("\"{}\"", name.replace('"', "\"\""))
}
