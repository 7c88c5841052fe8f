//! The table of contents of a dump, from its header and one scan.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{ErrorKind, Read};
use std::path::Path;

use super::DumpError;
use super::scanner::{FileCursor, RecordScanner, RecordSpan};
use crate::erlang::{Field, parse_text};
use crate::{Location, SourceError};

const BYTE_ORDER_MARK: &[u8] = b"\xef\xbb\xbf";
/// The number of bytes by which other formats are recognized.
const MAGIC_BYTES: u64 = 8;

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
    let mut reader = FileCursor { file, offset: 0 }.take(MAGIC_BYTES);
    let unsupported = match reader.read_to_end(&mut start) {
        Ok(_) => other_format(&start),
        Err(cause) if cause.kind() == ErrorKind::NotSeekable => Some(DumpError::Pipe),
        Err(cause) => return Err(SourceError::file(path, cause)),
    };
    if let Some(cause) = unsupported {
        return Err(SourceError::at(Location::file(path), cause));
    }
    Ok(if start.starts_with(BYTE_ORDER_MARK) {
        BYTE_ORDER_MARK.len() as u64
    } else {
        0
    })
}

/// Recognizes the backups that operators are likely to have at hand.
fn other_format(start: &[u8]) -> Option<DumpError> {
    let has_magic = |magics: &[&[u8]]| magics.iter().any(|magic| start.starts_with(magic));
    // Mnesia's backups are in the format of `disk_log`.
    if has_magic(&[b"\x01\x02\x03\x04"]) {
        return Some(DumpError::Binary);
    }
    // These are gzip, bzip2, xz, Zstandard and ZIP.
    if has_magic(&[b"\x1f\x8b", b"BZh", b"\xfd7zXZ", b"\x28\xb5\x2f\xfd", b"PK"]) {
        return Some(DumpError::Compressed);
    }
    has_magic(&[b"--", b"/*", b"PGDMP", b"PRAGMA"]).then_some(DumpError::SqlDump)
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
