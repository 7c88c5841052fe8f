//! Reads one archive in pages along the source's index, so that each query is short.

use super::{Database, Parameter, Row};
use crate::record::ArchivedMessage;
use crate::{ArchivePosition, ArchiveRead, ArchiveSink, Loss, RowError, SourceError};

const PAGE_ROWS: u64 = 1000;

/// The rows of one archive.
pub struct ArchiveQuery<'a> {
    pub table: &'a str,
    /// The select list, which includes `order` and `tie_breaker`.
    pub columns: &'a str,
    /// The condition that selects the archive.
    pub owner: &'a str,
    /// The parameters of `owner`.
    pub parameters: &'a [Parameter],
    /// The integer column that orders the archive.
    pub order: &'a str,
    /// A second integer column, if `order` is not unique.
    pub tie_breaker: Option<&'a str>,
}

impl Database {
    /// Implements [`crate::Source::read_archive`].
    pub fn read_archive(
        &self,
        query: &ArchiveQuery<'_>,
        mut after: Option<&ArchivePosition>,
        sink: &mut ArchiveSink<'_>,
        mut convert: impl FnMut(&Row) -> Result<ArchivedMessage, RowError>,
    ) -> Result<ArchiveRead, SourceError> {
        let key = query.key();
        let (mut sql, mut parameters) = match after {
            None => (query.page(""), query.parameters.to_vec()),
            Some(position) => match self.key_at(query, position)? {
                Some(row) => query.page_from(&row, ">=")?,
                None => return Ok(ArchiveRead::Changed),
            },
        };
        loop {
            let page = format!("{sql} {}", self.endpoint.limit_clause(PAGE_ROWS));
            let mut end_of_page = None;
            for (number, row) in (1..).zip(self.query(query.table, &page, &parameters)?) {
                let row = row?;
                match (after.take(), convert(&row)) {
                    (Some(position), Ok(message)) if message.id == position.id => {}
                    (Some(_), _) => return Ok(ArchiveRead::Changed),
                    (None, Ok(message)) => sink(Ok((message, row.location(&key))))?,
                    (None, Err(error)) => sink(Err(Loss::new(
                        "archived messages",
                        error,
                        row.location(&key),
                    )))?,
                }
                end_of_page = (number == PAGE_ROWS).then_some(row);
            }
            (sql, parameters) = match (end_of_page, after) {
                (Some(row), _) => query.page_from(&row, ">")?,
                (None, Some(_)) => return Ok(ArchiveRead::Changed),
                (None, None) => return Ok(ArchiveRead::Complete),
            };
        }
    }

    /// Finds the row that now has the position's number, without reading any message.
    fn key_at(
        &self,
        query: &ArchiveQuery<'_>,
        position: &ArchivePosition,
    ) -> Result<Option<Row>, SourceError> {
        let ArchiveQuery { table, owner, .. } = query;
        let key = query.key().join(", ");
        let sql =
            format!("SELECT {key} FROM {table} WHERE {owner} ORDER BY {key} LIMIT 1 OFFSET ?");
        let offset = i64::try_from(position.rows.saturating_sub(1)).unwrap_or(i64::MAX);
        let mut parameters = query.parameters.to_vec();
        parameters.push(offset.into());
        Ok(self.rows(table, &sql, &parameters)?.pop())
    }
}

impl ArchiveQuery<'_> {
    fn key(&self) -> Vec<&str> {
        [self.order].into_iter().chain(self.tie_breaker).collect()
    }

    fn page(&self, bound: &str) -> String {
        let (columns, table, owner) = (self.columns, self.table, self.owner);
        let key = self.key().join(", ");
        format!("SELECT {columns} FROM {table} WHERE ({owner}) {bound} ORDER BY {key}")
    }

    /// Returns the query for the page that begins at (`>=`) or after (`>`) a row.
    fn page_from(
        &self,
        row: &Row,
        operator: &str,
    ) -> Result<(String, Vec<Parameter>), SourceError> {
        let order = self.order;
        let (bound, columns) = match self.tie_breaker {
            None => (format!("AND {order} {operator} ?"), vec![order]),
            // MySQL uses no index for a comparison of row values.
            Some(tie) => (
                format!("AND {order} >= ? AND ({order} > ? OR {tie} {operator} ?)"),
                vec![order, order, tie],
            ),
        };
        let mut parameters = self.parameters.to_vec();
        for column in columns {
            let unreadable = |error| SourceError::at(row.location(&self.key()), error);
            parameters.push(row.integer(column).map_err(unreadable)?.into());
        }
        Ok((self.page(&bound), parameters))
    }
}
