//! A document during its conversion, which reports records and losses at its location.

use xmpp_core::BareJid;

use super::Field;
use crate::record::Record;
use crate::{Location, Loss, RecordSink, RowError, SourceError};

/// One user's table in a store, and the sink for the records that are made of it.
pub struct Document<'a> {
    /// The user, as Prosody spells it.
    pub user: &'a str,
    pub owner: BareJid,
    pub root: Field<'a>,
    pub location: Location,
    pub sink: &'a mut dyn RecordSink,
    pub(super) subject: &'a str,
}

impl Document<'_> {
    /// Passes on a record, or reports why it is unreadable.
    pub fn emit(&mut self, record: Result<Record, RowError>) -> Result<(), SourceError> {
        self.sink.row(self.subject, self.location.clone(), record)
    }

    /// Converts each entry of a table. Unreadable entries are losses of `subject`.
    pub fn convert_entries<'f, T>(
        &mut self,
        subject: &str,
        table: Field<'f>,
        mut convert: impl FnMut(Field<'f>, Field<'f>) -> Result<T, RowError>,
    ) -> Result<Vec<T>, SourceError> {
        let mut converted = Vec::new();
        let entries = match table.entries() {
            Ok(entries) => entries,
            Err(error) => return self.lose(subject, error).map(|()| converted),
        };
        for (key, value) in entries {
            match convert(key, value) {
                Ok(entry) => converted.push(entry),
                Err(error) => {
                    let key = key.text().unwrap_or("?").escape_debug().to_string();
                    let location = Location::new(format!("{}, key {key:.100}", self.location));
                    self.sink.loss(Loss::new(subject, error, location))?;
                }
            }
        }
        Ok(converted)
    }

    /// Reports a loss that the operator must accept.
    pub fn lose(
        &mut self,
        subject: &str,
        reason: impl std::fmt::Display,
    ) -> Result<(), SourceError> {
        self.sink
            .loss(Loss::new(subject, reason, self.location.clone()))
    }

    /// Reports omitted data, or a difference, that needs no acceptance.
    pub fn skip(&mut self, subject: &str, reason: &str) -> Result<(), SourceError> {
        self.sink
            .transient(Loss::new(subject, reason, self.location.clone()))
    }
}
