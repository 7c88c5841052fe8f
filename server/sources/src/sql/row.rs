//! A row of any database. Each value has its text form, so that readers need not know column types.

use std::str::FromStr;
use std::sync::Arc;

use meerkat_base::time::Millis;
use xmpp_core::date;

use crate::{Location, RowError, value};

/// The maximum length of a key's value in a report.
const QUOTED_BYTES: usize = 100;

/// The names that the rows of a result share.
pub(super) struct Header {
    pub table: String,
    pub columns: Vec<String>,
}

/// A row. Its accessors fail for NULL, and for a column that the result does not have.
#[derive(Clone)]
pub struct Row {
    pub(super) header: Arc<Header>,
    pub(super) cells: Vec<Option<Vec<u8>>>,
}

impl Row {
    pub fn bytes(&self, column: &str) -> Result<&[u8], RowError> {
        self.cell(column).ok_or_else(|| RowError::missing(column))
    }

    pub fn text(&self, column: &str) -> Result<&str, RowError> {
        value::text(column, self.bytes(column)?)
    }

    pub fn integer(&self, column: &str) -> Result<i64, RowError> {
        self.parse(column, "an integer")
    }

    pub fn unsigned(&self, column: &str) -> Result<u64, RowError> {
        self.parse(column, "a non-negative integer")
    }

    pub fn boolean(&self, column: &str) -> Result<bool, RowError> {
        match self.bytes(column)? {
            b"1" | b"t" | b"true" => Ok(true),
            b"0" | b"f" | b"false" => Ok(false),
            _ => Err(RowError::unexpected(column, "a boolean")),
        }
    }

    /// Reads an SQL timestamp. One without a time zone is taken as UTC.
    pub fn time(&self, column: &str) -> Result<Millis, RowError> {
        let text = self.text(column)?.replacen(' ', "T", 1);
        date::parse_utc(&text)
            .or_else(|| date::parse_utc(&format!("{text}Z")))
            .ok_or_else(|| RowError::unexpected(column, "a timestamp"))
    }

    pub fn json(&self, column: &str) -> Result<serde_json::Value, RowError> {
        self.parse(column, "valid JSON")
    }

    /// Applies an accessor, unless the value is NULL or the column is absent.
    pub fn optional<'a, T>(
        &'a self,
        column: &str,
        read: impl FnOnce(&'a Row, &str) -> Result<T, RowError>,
    ) -> Result<Option<T>, RowError> {
        self.cell(column).map(|_| read(self, column)).transpose()
    }

    /// Names the row by those of the key columns that it has.
    pub fn location(&self, key: &[&str]) -> Location {
        self.location_in(&self.header.table, key)
    }

    /// Names the part of the row that comes from a joined table.
    pub fn location_in(&self, table: &str, key: &[&str]) -> Location {
        let describe = |column: &&str| {
            let cell = self.cell(column)?;
            let text = String::from_utf8_lossy(cell.get(..QUOTED_BYTES).unwrap_or(cell));
            Some(format!("{column}={}", text.escape_debug()))
        };
        let parts: Vec<String> = key.iter().filter_map(describe).collect();
        Location::row(table, parts.join(" "))
    }

    pub(super) fn cell(&self, column: &str) -> Option<&[u8]> {
        let index = self.header.columns.iter().position(|name| name == column)?;
        self.cells.get(index)?.as_deref()
    }

    pub(super) fn memory_bytes(&self) -> usize {
        size_of_val(self.cells.as_slice())
            + self.cells.iter().flatten().map(Vec::len).sum::<usize>()
    }

    fn parse<T: FromStr>(&self, column: &str, expected: &'static str) -> Result<T, RowError> {
        let parsed = self.text(column)?.parse();
        parsed.map_err(|_| RowError::unexpected(column, expected))
    }
}
