//! Joins a table to its parent table in one pass, instead of with a query for each parent.

use std::iter::Peekable;

use super::{Database, Row};
use crate::{Location, Loss, RecordSink, SourceError};

type Rows<'a> = Box<dyn Iterator<Item = Result<Row, SourceError>> + 'a>;

/// The rows of a table by their parent's ID. Parents must be visited in ascending order.
pub struct ChildRows<'a> {
    table: &'a str,
    parent_column: &'a str,
    rows: Peekable<Rows<'a>>,
    orphans: u64,
}

impl Database {
    /// `order` begins with the column that has the parent's ID.
    pub fn children<'a>(
        &'a self,
        table: &'a str,
        order: &'a str,
    ) -> Result<ChildRows<'a>, SourceError> {
        let sql = format!("SELECT * FROM {table} ORDER BY {order}");
        let rows = self.has_table(table).then(|| self.query(table, &sql, &[]));
        let rows: Rows<'a> = Box::new(rows.transpose()?.into_iter().flatten());
        Ok(ChildRows {
            table,
            parent_column: order.split(',').next().unwrap_or(order),
            rows: rows.peekable(),
            orphans: 0,
        })
    }
}

impl ChildRows<'_> {
    /// Returns the next child of a parent.
    pub fn next_of(&mut self, parent: i64) -> Result<Option<Row>, SourceError> {
        let parent_of = |row: &Row| row.integer(self.parent_column).ok();
        let is_due = |row: &Result<Row, _>| row.as_ref().ok().and_then(parent_of) <= Some(parent);
        while let Some(row) = self.rows.next_if(is_due).transpose()? {
            if parent_of(&row) == Some(parent) {
                return Ok(Some(row));
            }
            self.orphans += 1;
        }
        Ok(None)
    }

    /// Discards the children of a parent.
    pub fn skip(&mut self, parent: i64) -> Result<(), SourceError> {
        while self.next_of(parent)?.is_some() {}
        Ok(())
    }

    /// Reports the rows that no parent took.
    pub fn finish(self, subject: &str, sink: &mut dyn RecordSink) -> Result<(), SourceError> {
        let orphans = self.orphans + self.rows.count() as u64;
        if orphans == 0 {
            return Ok(());
        }
        let reason = format!(
            "`{}` refers to a missing or unusable row",
            self.parent_column
        );
        sink.loss(Loss::new(subject, reason, Location::table(self.table)).times(orphans))
    }
}
