//! Parameters and result rows, independent of the driver.

use bytes::Bytes;
use meerkat_base::time::Millis;
use xmpp_core::date::parse_utc;
use xmpp_core::{BareJid, Jid, JidError};

/// A parameter or a result column.
///
/// PostgreSQL fixes the types of a statement's parameters at its first use, so a NULL parameter
/// must have the type of the value that it stands for.
#[derive(Clone)]
pub enum SqlValue {
    /// Any NULL in a result. As a parameter, it stands for a number or a time.
    Null,
    /// A NULL parameter that stands for text.
    NullText,
    /// A NULL parameter that stands for a blob.
    NullBlob,
    /// An integer. Parameters saturate at `i64::MAX`. In a result, booleans are 0 and 1.
    Number(u64),
    /// An integer parameter that uses all 64 bits.
    Signed(i64),
    /// A boolean parameter.
    Boolean(bool),
    /// A parameter for [`Dialect::to_time`](super::executor::Dialect::to_time).
    Time(Millis),
    /// UTF-8 text.
    Text(String),
    /// An array of texts. SQLite stores it as JSON, and returns it as `Text`.
    #[cfg_attr(not(feature = "postgres"), allow(dead_code))]
    Texts(Vec<String>),
    /// Binary data.
    Blob(Bytes),
}

/// Returns a text parameter.
pub fn text(text: impl ToString) -> SqlValue {
    SqlValue::Text(text.to_string())
}

/// Returns a parameter that is a JSON array, for the dialect's `one_of` and `table_of`.
pub fn list(texts: &[impl serde::Serialize]) -> SqlValue {
    SqlValue::Text(serde_json::to_string(texts).expect("the values are texts or numbers"))
}

/// A result row, whose columns are read in order. Except with [`SqlRow::optional`], NULL reads as 0
/// or as empty, as outer joins require.
#[derive(Default)]
pub struct SqlRow(pub std::vec::IntoIter<SqlValue>);

impl SqlRow {
    /// Reads an integer.
    pub fn number(&mut self) -> Result<u64, InvalidRow> {
        match self.0.next() {
            Some(SqlValue::Number(number)) => Ok(number),
            Some(SqlValue::Null) => Ok(0),
            other => Err(unexpected("an integer", other)),
        }
    }

    /// Reads a boolean.
    pub fn boolean(&mut self) -> Result<bool, InvalidRow> {
        Ok(self.number()? != 0)
    }

    /// Reads text.
    pub fn text(&mut self) -> Result<String, InvalidRow> {
        match self.0.next() {
            Some(SqlValue::Text(text)) => Ok(text),
            Some(SqlValue::Null) => Ok(String::new()),
            other => Err(unexpected("text", other)),
        }
    }

    /// Reads an array of texts. Returns `None` if the column is anything else.
    pub fn texts(&mut self) -> Option<Vec<String>> {
        match self.0.next()? {
            SqlValue::Texts(texts) => Some(texts),
            SqlValue::Text(json) => serde_json::from_str(&json).ok(),
            SqlValue::Null => Some(Vec::new()),
            _ => None,
        }
    }

    /// Reads binary data.
    pub fn blob(&mut self) -> Result<Bytes, InvalidRow> {
        match self.0.next() {
            Some(SqlValue::Blob(bytes)) => Ok(bytes),
            Some(SqlValue::Null) => Ok(Bytes::new()),
            other => Err(unexpected("a blob", other)),
        }
    }

    /// Reads a time that was selected with the dialect's `from_time`.
    pub fn time(&mut self) -> Result<Millis, InvalidRow> {
        match self.0.next() {
            Some(SqlValue::Number(millis)) => Ok(millis),
            Some(SqlValue::Text(text)) => parse_utc(&text).ok_or(InvalidRow::Time(text)),
            Some(SqlValue::Null) => Ok(0),
            other => Err(unexpected("a time", other)),
        }
    }

    /// Reads a JID.
    pub fn jid(&mut self) -> Result<Jid, InvalidRow> {
        let text = self.text()?;
        Jid::parse(&text).map_err(|source| InvalidRow::Jid { text, source })
    }

    /// Reads a bare JID.
    pub fn bare_jid(&mut self) -> Result<BareJid, InvalidRow> {
        bare_jid(&self.text()?)
    }

    /// Reads a column with `read`, or returns `None` if it is NULL.
    pub fn optional<T>(
        &mut self,
        read: fn(&mut SqlRow) -> Result<T, InvalidRow>,
    ) -> Result<Option<T>, InvalidRow> {
        if let [SqlValue::Null, ..] = self.0.as_slice() {
            self.0.next();
            return Ok(None);
        }
        read(self).map(Some)
    }
}

/// Parses a stored bare JID.
pub fn bare_jid(text: &str) -> Result<BareJid, InvalidRow> {
    BareJid::parse(text).map_err(|source| InvalidRow::Jid {
        text: text.to_owned(),
        source,
    })
}

/// The reason why a result cannot be converted to a storage type.
#[derive(Debug, thiserror::Error)]
pub enum InvalidRow {
    /// A column is missing or has another type.
    #[error("invalid row: expected {expected}, found {found}")]
    Type {
        /// The type that was read.
        expected: &'static str,
        /// The type that the column has.
        found: &'static str,
    },
    /// A stored JID does not parse.
    #[error("invalid JID {text:?}: {source}")]
    Jid {
        /// The stored text.
        text: String,
        /// The parser's error.
        source: JidError,
    },
    /// A stored time does not parse.
    #[error("invalid time {0:?}")]
    Time(String),
    /// SCRAM credentials are incomplete, or name an unknown hash function.
    #[error("stored SCRAM credentials are corrupt")]
    Credentials,
    /// The groups of this contact are not an array of texts.
    #[error("the roster groups of {0} are corrupt")]
    Groups(BareJid),
    /// A statement that always returns a row returned none.
    #[error("a statement returned no row")]
    Missing,
}

fn unexpected(expected: &'static str, found: Option<SqlValue>) -> InvalidRow {
    let found = match found {
        None => "no column",
        Some(SqlValue::Null | SqlValue::NullText | SqlValue::NullBlob) => "NULL",
        Some(SqlValue::Number(_) | SqlValue::Signed(_)) => "an integer",
        Some(SqlValue::Texts(_)) => "an array",
        Some(SqlValue::Boolean(_)) => "a boolean",
        Some(SqlValue::Time(_)) => "a time",
        Some(SqlValue::Text(_)) => "text",
        Some(SqlValue::Blob(_)) => "a blob",
    };
    InvalidRow::Type { expected, found }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn row(value: SqlValue) -> SqlRow {
        SqlRow(vec![value].into_iter())
    }

    #[test]
    fn a_missing_or_mistyped_column_is_an_error() {
        let error = row(text("seven")).number().unwrap_err().to_string();
        assert!(error.contains("expected an integer, found text"), "{error}");
        assert!(row(SqlValue::Number(7)).text().is_err());
        assert!(row(text("<item/>")).blob().is_err());
        assert!(row(text("yesterday")).time().is_err());
        assert!(SqlRow::default().number().is_err());
    }

    #[test]
    fn null_reads_as_zero_or_empty() {
        assert_eq!(row(SqlValue::Null).number().unwrap(), 0);
        assert_eq!(row(SqlValue::Null).text().unwrap(), "");
        assert_eq!(row(SqlValue::Null).blob().unwrap(), Bytes::new());
    }

    #[test]
    fn an_optional_column_distinguishes_null_from_zero() {
        let mut row = SqlRow(vec![SqlValue::Null, SqlValue::Number(0)].into_iter());
        assert_eq!(row.optional(SqlRow::number).unwrap(), None);
        assert_eq!(row.optional(SqlRow::number).unwrap(), Some(0));
    }
}
