//! The table of contents of a dump, from its header and one scan.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::Read;
use std::path::Path;

use super::DumpError;
use super::scanner::{RecordScanner, RecordSpan};
use crate::erlang::{Field, parse_text};
use crate::{Location, SourceError};

const BYTE_ORDER_MARK: &[u8] = b"\xef\xbb\xbf";
/// The first bytes of a `disk_log`, which is the format of Mnesia's backups.
const BACKUP_MAGIC: &[u8] = &[1, 2, 3, 4];

pub struct DumpContents {
    pub tables: BTreeMap<String, DumpTable>,
    /// The records that name no table of the header.
    pub strays: DumpTable,
    /// The position of the last table that has records.
    pub last_filled: Option<usize>,
}

#[derive(Default)]
pub struct DumpTable {
    /// The position in the header. A dump has the records of its tables in that order.
    pub position: usize,
    pub field_names: Vec<String>,
    pub first: Option<RecordSpan>,
    pub rows: u64,
}

impl DumpContents {
    pub fn read(file: &File, path: &Path) -> Result<DumpContents, SourceError> {
        let failed = |cause| SourceError::file(path, cause);
        let truncated = |line| SourceError::at(Location::line(path, line), DumpError::Truncated);
        let mut scanner = RecordScanner::new(file, text_offset(file, path)?, 1);
        let mut last_line = scanner
            .advance()
            .map_err(failed)?
            .map_or(1, |span| span.line);
        if scanner.tag() == Some("tables") && !scanner.is_terminated {
            return Err(truncated(last_line));
        }
        let no_header = || SourceError::at(Location::line(path, last_line), DumpError::NoHeader);
        let mut tables = header(&scanner.text).ok_or_else(no_header)?;
        let mut strays = DumpTable::default();
        while let Some(span) = scanner.advance().map_err(failed)? {
            let table = scanner
                .tag()
                .and_then(|tag| tables.get_mut(tag))
                .unwrap_or(&mut strays);
            table.first.get_or_insert(span);
            table.rows += 1;
            last_line = span.line;
        }
        if !scanner.is_terminated {
            return Err(truncated(last_line));
        }
        let filled = tables.values().filter(|table| table.rows > 0);
        let last_filled = filled.map(|table| table.position).max();
        Ok(DumpContents {
            tables,
            strays,
            last_filled,
        })
    }
}

fn text_offset(file: &File, path: &Path) -> Result<u64, SourceError> {
    let mut start = Vec::new();
    let mut reader = file.take(BACKUP_MAGIC.len() as u64);
    reader
        .read_to_end(&mut start)
        .map_err(|cause| SourceError::file(path, cause))?;
    if start == BACKUP_MAGIC {
        return Err(SourceError::at(Location::file(path), DumpError::Binary));
    }
    Ok(if start.starts_with(BYTE_ORDER_MARK) {
        BYTE_ORDER_MARK.len() as u64
    } else {
        0
    })
}

fn header(text: &[u8]) -> Option<BTreeMap<String, DumpTable>> {
    let header = parse_text(text).ok()?;
    let mut tables = BTreeMap::new();
    for (name, properties) in header.record("tables")?.first()?.pairs() {
        let field_names = Field::property(properties, "attributes")?.strings().ok()?;
        let table = DumpTable {
            position: tables.len(),
            field_names,
            ..DumpTable::default()
        };
        tables.insert(name.atom()?.to_owned(), table);
    }
    Some(tables)
}
