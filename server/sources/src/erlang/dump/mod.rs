//! Reads a Mnesia text dump, one record at a time.
//!
//! ```text
//! {tables,[{passwd,[{record_name,passwd},{attributes,[us,password]}]}]}.
//! {passwd,{<<"romeo">>,<<"example.com">>},
//!         <<"secret">>}.
//! ```

mod contents;
mod index;
mod row;
mod scanner;
mod sort;

use std::fs::File;
use std::io;
use std::path::{Path, PathBuf};

use contents::DumpContents;
pub use index::DumpIndex;
pub use row::{DumpRow, RowFailure};
use scanner::{RecordScanner, RecordSpan};

use super::text::parse_tuple_start;
use super::{Term, parse_text};
use crate::sql::TableUse;
use crate::{Location, Loss, RecordSink, RowError, SourceError, SourceOptions};

const HOW_TO_DUMP: &str =
    "create a text dump with `ejabberdctl dump FILE` or `mongooseimctl mnesia dump --path FILE`";

#[derive(Debug, thiserror::Error)]
enum DumpError {
    #[error("Mnesia's binary backups and database directories are not supported; {HOW_TO_DUMP}")]
    Binary,
    #[error("not a Mnesia dump, which begins with `{{tables,`; {HOW_TO_DUMP}")]
    NoHeader,
    #[error("the file is compressed; decompress it first")]
    Compressed,
    #[error("SQL dumps are not supported; name the database's URL or its SQLite file")]
    SqlDump,
    #[error("a dump is read several times, so it cannot come from a pipe; save it to a file")]
    Pipe,
    #[error("the dump is truncated in the record that begins on this line; create it again")]
    Truncated,
    #[error("the dump changed while it was being read; wait until it is complete")]
    Changed,
    #[error("unknown schema: table {table} has no field `{field}`")]
    MissingField { table: String, field: String },
    #[error("the record does not have the {0} fields of its table")]
    FieldCount(usize),
    #[error("failed to use a temporary file for sorting the dump: {0}")]
    Index(io::Error),
}

type RecordVisitor<'a> = dyn FnMut(RecordSpan, &[u8]) -> Result<(), SourceError> + 'a;

/// An open dump. A table that it does not have is treated as empty.
pub struct Dump {
    path: PathBuf,
    file: File,
    /// The size of the file before its first scan.
    bytes: u64,
    contents: DumpContents,
    temporary_directory: PathBuf,
}

impl Dump {
    /// Scans the whole file, so that a truncated dump fails before anything is imported.
    pub fn open(path: &Path, options: &SourceOptions) -> Result<Dump, SourceError> {
        if Dump::is_mnesia_directory(path) {
            return Err(SourceError::at(Location::file(path), DumpError::Binary));
        }
        options.watch.add_export(path);
        let file = File::open(path).map_err(|cause| SourceError::file(path, cause))?;
        Ok(Dump {
            path: path.to_owned(),
            bytes: file_bytes(&file, path)?,
            contents: DumpContents::read(&file, path)?,
            file,
            temporary_directory: options.temporary_directory.clone(),
        })
    }

    pub fn is_mnesia_directory(path: &Path) -> bool {
        path.join("schema.DAT").exists()
    }

    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Iterates over the names and sizes of the tables.
    pub fn tables(&self) -> impl Iterator<Item = (&str, u64)> {
        self.contents
            .tables
            .iter()
            .map(|(name, table)| (name.as_str(), table.rows))
    }

    pub fn has_table(&self, table: &str) -> bool {
        self.contents.tables.contains_key(table)
    }

    pub fn count(&self, table: &str) -> u64 {
        self.contents
            .tables
            .get(table)
            .map_or(0, |table| table.rows)
    }

    /// Returns whether a table that is dumped after this one has records.
    pub fn has_rows_after(&self, table: &str) -> bool {
        let table = self.contents.tables.get(table);
        self.contents.last_filled > table.map(|table| table.position)
    }

    /// Fails if the table lacks one of the fields.
    pub fn require(&self, table: &str, fields: &[&str]) -> Result<(), SourceError> {
        let names = self.field_names(table);
        let Some(field) = fields
            .iter()
            .find(|field| !names.iter().any(|name| name == *field))
        else {
            return Ok(());
        };
        let (table, field) = (table.to_owned(), field.to_string());
        Err(SourceError::at(
            Location::file(&self.path),
            DumpError::MissingField { table, field },
        ))
    }

    /// Converts each record of a table. An unusable record is reported as a loss of `subject`.
    pub fn read(
        &self,
        table: &str,
        subject: &str,
        sink: &mut dyn RecordSink,
        mut convert: impl FnMut(&DumpRow<'_>, &mut dyn RecordSink) -> Result<(), RowFailure>,
    ) -> Result<(), SourceError> {
        let names = self.field_names(table);
        self.scan(table, &mut |span, text| {
            let row = self
                .parse(names, None, span.line, text)
                .map_err(RowFailure::Row);
            let result = row.and_then(|row| convert(&row, sink));
            RowFailure::settle(result, subject, || self.line(span.line), sink)
        })
    }

    /// Visits the readable records of a table whose damaged ones are already reported.
    pub fn reread(
        &self,
        table: &str,
        mut visit: impl FnMut(&DumpRow<'_>) -> Result<(), SourceError>,
    ) -> Result<(), SourceError> {
        let names = self.field_names(table);
        self.scan(table, &mut |span, text| {
            let row = self.parse(names, None, span.line, text);
            row.map_or(Ok(()), |row| visit(&row))
        })
    }

    /// Reports the non-empty tables that are not imported, and the records without a table.
    pub fn report_unread(
        &self,
        sink: &mut dyn RecordSink,
        table_use: impl Fn(&str) -> TableUse,
    ) -> Result<(), SourceError> {
        for (name, rows) in self.tables().filter(|(_, rows)| *rows > 0) {
            let location = Location::new(format!("{}, table {name}", self.path.display()));
            table_use(name).report(location, rows, sink)?;
        }
        let strays = &self.contents.strays;
        let Some(first) = strays.first else {
            return Ok(());
        };
        let reason = "the record belongs to no table that the dump declares";
        sink.loss(Loss::new("damaged records", reason, self.line(first.line)).times(strays.rows))
    }

    fn scan(&self, name: &str, visit: &mut RecordVisitor<'_>) -> Result<(), SourceError> {
        // The node continues to write after the command that started the dump has timed out.
        if file_bytes(&self.file, &self.path)? != self.bytes {
            return Err(self.changed());
        }
        let Some(first) = self.contents.tables.get(name).and_then(|table| table.first) else {
            return Ok(());
        };
        let mut scanner = RecordScanner::new(&self.file, first.offset, first.line);
        let mut remaining = self.count(name);
        while remaining > 0 {
            let span = scanner.advance().map_err(|cause| self.read_error(cause))?;
            let span = span.ok_or_else(|| self.changed())?;
            if scanner.tag() == Some(name) {
                remaining -= 1;
                visit(span, &scanner.text)?;
            }
        }
        Ok(())
    }

    /// Parses a record up to the field with the index `last_field`, or all of it.
    fn parse<'a>(
        &'a self,
        names: &'a [String],
        last_field: Option<usize>,
        line: u64,
        text: &[u8],
    ) -> Result<DumpRow<'a>, RowError> {
        let terms = match last_field {
            Some(index) => parse_tuple_start(text, index + 2)?,
            None => match parse_text(text)? {
                Term::Tuple(terms) if terms.len() == names.len() + 1 => terms,
                _ => return Err(RowError::format(DumpError::FieldCount(names.len()))),
            },
        };
        Ok(DumpRow {
            path: &self.path,
            line,
            names,
            terms,
        })
    }

    fn field_names(&self, table: &str) -> &[String] {
        self.contents
            .tables
            .get(table)
            .map_or(&[], |table| &table.field_names)
    }

    fn line(&self, line: u64) -> Location {
        Location::line(&self.path, line)
    }

    fn changed(&self) -> SourceError {
        SourceError::at(Location::file(&self.path), DumpError::Changed)
    }

    fn read_error(&self, cause: io::Error) -> SourceError {
        match cause.kind() {
            io::ErrorKind::UnexpectedEof => self.changed(),
            _ => SourceError::file(&self.path, cause),
        }
    }
}

fn file_bytes(file: &File, path: &Path) -> Result<u64, SourceError> {
    let size = file.metadata().map(|metadata| metadata.len());
    size.map_err(|cause| SourceError::file(path, cause))
}
