//! Typed access to Lua values, with errors that name the field.

use meerkat_base::time::Millis;
use xmpp_core::{BareJid, Jid};

use crate::lua::{Table, Value};
use crate::{RowError, value};

/// The first second of the year 10000, which XMPP's timestamps cannot express.
const END_SECONDS: f64 = 253_402_300_800.0;

static EMPTY: Table<'static> = Table {
    array: Vec::new(),
    pairs: Vec::new(),
};

/// A value with its name. An absent value is `nil`.
#[derive(Clone, Copy)]
pub struct Field<'a> {
    pub name: &'a str,
    pub value: &'a Value<'a>,
}

impl<'a> Field<'a> {
    pub fn new(name: &'a str, value: &'a Value<'a>) -> Field<'a> {
        Field { name, value }
    }

    /// Returns a field of a table. Other values have only `nil` fields.
    pub fn get(self, name: &'a str) -> Field<'a> {
        self.lookup(name, &name.into())
    }

    /// Returns the value of the key `false`, where tables that are keyed by JID have other data.
    pub fn metadata(self) -> Field<'a> {
        self.lookup("[false]", &Value::Boolean(false))
    }

    /// Applies an accessor, unless the value is `nil` or `false`.
    pub fn optional<T>(
        self,
        read: impl FnOnce(Self) -> Result<T, RowError>,
    ) -> Result<Option<T>, RowError> {
        self.is_true().then(|| read(self)).transpose()
    }

    /// Returns whether a condition in Lua accepts the value.
    pub fn is_true(self) -> bool {
        !matches!(self.value, Value::Nil | Value::Boolean(false))
    }

    pub fn is(self, text: &str) -> bool {
        *self.value == text.into()
    }

    /// Returns the table, which is empty for `nil`.
    pub fn table(self) -> Result<&'a Table<'a>, RowError> {
        match self.value {
            Value::Table(table) => Ok(table),
            Value::Nil => Ok(&EMPTY),
            _ => Err(self.unexpected("a table")),
        }
    }

    /// Returns a table's keys and values, without the array and the metadata.
    pub fn entries(self) -> Result<impl Iterator<Item = (Field<'a>, Field<'a>)>, RowError> {
        let pairs = self.table()?.pairs.iter();
        Ok(pairs
            .filter(|(key, _)| !matches!(key, Value::Boolean(false)))
            .map(move |(key, value)| (Field::new("key", key), Field::new(self.name, value))))
    }

    /// Returns the sorted keys whose values are true, which is how Lua represents a set.
    pub fn set(self) -> Result<Vec<String>, RowError> {
        let members = self.entries()?.filter(|(_, value)| value.is_true());
        let mut keys = members
            .map(|(key, _)| key.string())
            .collect::<Result<Vec<_>, _>>()?;
        keys.sort();
        Ok(keys)
    }

    pub fn text(self) -> Result<&'a str, RowError> {
        value::text(self.name, self.bytes()?)
    }

    pub fn bytes(self) -> Result<&'a [u8], RowError> {
        match self.value {
            Value::String(bytes) => Ok(bytes),
            _ => Err(self.unexpected("a string")),
        }
    }

    /// Returns a string, or a number as text. A whole float has no fraction, as in Lua 5.2.
    pub fn string(self) -> Result<String, RowError> {
        match self.value {
            Value::Integer(number) => Ok(number.to_string()),
            Value::Float(number) => Ok(number.to_string()),
            _ => self.text().map(str::to_owned),
        }
    }

    pub fn jid(self) -> Result<Jid, RowError> {
        value::jid(self.text()?)
    }

    pub fn bare_jid(self) -> Result<BareJid, RowError> {
        value::bare_jid(self.text()?)
    }

    /// Reads seconds since 1970, which have a fraction since Prosody 13.
    pub fn time(self) -> Result<Millis, RowError> {
        let seconds = match self.value {
            Value::Integer(number) => Some(*number as f64),
            Value::Float(number) => Some(*number),
            _ => self.text().ok().and_then(|text| text.parse().ok()),
        };
        seconds
            .filter(|seconds| (0.0..END_SECONDS).contains(seconds))
            .map(|seconds| (seconds * 1e6).round() as Millis / 1000)
            .ok_or_else(|| self.unexpected("a timestamp"))
    }

    pub fn unexpected(self, expected: &'static str) -> RowError {
        match self.value {
            Value::Nil => RowError::missing(self.name),
            _ => RowError::unexpected(self.name, expected),
        }
    }

    fn lookup(self, name: &'a str, key: &Value) -> Field<'a> {
        let value = self.table().ok().and_then(|table| table.get(key));
        Field::new(name, value.unwrap_or(&Value::Nil))
    }
}
