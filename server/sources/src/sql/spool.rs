//! Buffers a query's result: in memory if it is small, and otherwise in an unnamed file.
//!
//! Each value is its length as a native `usize`, followed by its bytes.

use std::borrow::Cow;
use std::io::{self, BufReader, BufWriter, Read, Seek, Write};
use std::path::Path;
use std::sync::Arc;

use sqlx::Column;
use tempfile::SpooledTempFile;

use super::error::SqlError;
use super::row::{Header, Row};

const MAX_MEMORY_BYTES: usize = 4 << 20;
/// The length that stands for NULL.
const NULL: usize = usize::MAX;

/// The text form of a value, or `None` for NULL.
pub type Cell<'a> = Option<Cow<'a, [u8]>>;
/// A driver's function that returns the value at an index.
pub type CellReader<R> = fn(&R, usize) -> sqlx::Result<Cell<'_>>;

pub struct Spool {
    file: BufWriter<SpooledTempFile>,
    columns: Vec<String>,
    rows: u64,
}

impl Spool {
    pub fn new(directory: &Path) -> Spool {
        Spool {
            file: BufWriter::new(SpooledTempFile::new_in(MAX_MEMORY_BYTES, directory)),
            columns: Vec::new(),
            rows: 0,
        }
    }

    pub fn push<R: sqlx::Row>(&mut self, row: &R, read: CellReader<R>) -> Result<(), SqlError> {
        if self.rows == 0 {
            let names = row.columns().iter().map(|column| column.name().to_owned());
            self.columns = names.collect();
        }
        for index in 0..self.columns.len() {
            let cell = read(row, index)?;
            let length = cell.as_ref().map_or(NULL, |bytes| bytes.len());
            self.file.write_all(&length.to_ne_bytes())?;
            self.file.write_all(&cell.unwrap_or_default())?;
        }
        self.rows += 1;
        Ok(())
    }

    pub fn into_rows(self, table: String) -> io::Result<impl Iterator<Item = io::Result<Row>>> {
        let mut file = BufReader::new(self.file.into_inner()?);
        file.rewind()?;
        let columns = self.columns;
        let header = Arc::new(Header { table, columns });
        Ok((0..self.rows).map(move |_| {
            let cells = header.columns.iter().map(|_| read_cell(&mut file));
            Ok(Row {
                cells: cells.collect::<io::Result<_>>()?,
                header: header.clone(),
            })
        }))
    }
}

fn read_cell(file: &mut impl Read) -> io::Result<Option<Vec<u8>>> {
    let mut length = [0; size_of::<usize>()];
    file.read_exact(&mut length)?;
    let mut bytes = match usize::from_ne_bytes(length) {
        NULL => return Ok(None),
        length => vec![0; length],
    };
    file.read_exact(&mut bytes)?;
    Ok(Some(bytes))
}
