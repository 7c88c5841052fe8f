//! Reads the records of a table by group and in order, although a dump has no order.
//!
//! Only the positions of the records are sorted, on disk. Memory grows with the number of groups.

use std::collections::BTreeMap;
use std::fs::File;
use std::io;
use std::ops::Range;
use std::os::unix::fs::FileExt;

use super::scanner::RecordSpan;
use super::sort::{self, Sorter};
use super::{Dump, DumpRow, RowFailure};
use crate::{Location, Loss, RecordSink, RowError, SourceError};

/// The number of entries that are sorted in memory, in 10 MiB.
const RUN_ENTRIES: usize = 1 << 18;

/// A record's group, and its rank in the group. Records of equal rank keep the order of the file.
type SortKey = (String, u64);

/// A record, or the location and error of a damaged one.
pub type IndexedRow<'a> = Result<DumpRow<'a>, (Location, RowError)>;

pub struct DumpIndex {
    table: String,
    file: File,
    /// The numbers of each group's entries in the file.
    groups: BTreeMap<String, Range<u64>>,
}

impl DumpIndex {
    pub fn size_of(&self, group: &str) -> u64 {
        self.groups
            .get(group)
            .map_or(0, |range| range.end - range.start)
    }

    /// Iterates over the names and sizes of the groups.
    pub fn groups(&self) -> impl Iterator<Item = (&str, u64)> {
        self.groups
            .iter()
            .map(|(name, range)| (name.as_str(), range.end - range.start))
    }
}

impl Dump {
    /// Sorts a table. A record without a key is reported as a loss of `subject`.
    pub fn index(
        &self,
        table: &str,
        subject: &str,
        sink: &mut dyn RecordSink,
        key: impl FnMut(&DumpRow<'_>) -> Result<SortKey, RowError>,
    ) -> Result<DumpIndex, SourceError> {
        self.index_by(table, &[], subject, sink, key)
    }

    /// Like [`Dump::index`], but parses each record only up to the last of `key_fields`.
    pub fn index_by(
        &self,
        table: &str,
        key_fields: &[&str],
        subject: &str,
        sink: &mut dyn RecordSink,
        mut key: impl FnMut(&DumpRow<'_>) -> Result<SortKey, RowError>,
    ) -> Result<DumpIndex, SourceError> {
        let failed = |cause| self.temporary_file_error(cause);
        let names = self.field_names(table);
        let last_field = names
            .iter()
            .rposition(|name| key_fields.contains(&name.as_str()));
        let mut sorter = Sorter::new(&self.temporary_directory, RUN_ENTRIES).map_err(failed)?;
        let mut groups = GroupCounter::default();
        self.scan(table, &mut |span, text| match self
            .parse(names, last_field, span.line, text)
            .and_then(|row| key(&row))
        {
            Ok((group, rank)) => {
                let RecordSpan {
                    offset,
                    bytes,
                    line,
                } = span;
                sorter
                    .push([groups.add(group), rank, offset, bytes, line])
                    .map_err(failed)
            }
            Err(error) => sink.loss(Loss::new(subject, error, self.line(span.line))),
        })?;
        Ok(DumpIndex {
            table: table.to_owned(),
            file: sorter.finish().map_err(failed)?,
            groups: groups.into_ranges(),
        })
    }

    /// Iterates over the records of a group, without reading the first `skipped` ones.
    pub fn group<'a>(
        &'a self,
        index: &'a DumpIndex,
        group: &str,
        skipped: u64,
    ) -> impl Iterator<Item = Result<IndexedRow<'a>, SourceError>> + use<'a> {
        let Range { start, end } = index.groups.get(group).cloned().unwrap_or_default();
        let start = start.saturating_add(skipped).min(end);
        let names = self.field_names(&index.table);
        let mut text = Vec::new();
        sort::entries(&index.file, start..end).map(move |entry| {
            let [_, _, offset, bytes, line] =
                entry.map_err(|cause| self.temporary_file_error(cause))?;
            text.resize(bytes as usize, 0);
            self.file
                .read_exact_at(&mut text, offset)
                .map_err(|cause| self.read_error(cause))?;
            let row = self.parse(names, None, line, &text);
            Ok(row.map_err(|error| (self.line(line), error)))
        })
    }

    /// Like [`Dump::read`], for one group.
    pub fn read_group(
        &self,
        index: &DumpIndex,
        group: &str,
        subject: &str,
        sink: &mut dyn RecordSink,
        mut convert: impl FnMut(&DumpRow<'_>, &mut dyn RecordSink) -> Result<(), RowFailure>,
    ) -> Result<(), SourceError> {
        self.group(index, group, 0).try_for_each(|row| match row? {
            Ok(row) => RowFailure::settle(convert(&row, sink), subject, || row.location(), sink),
            Err((location, error)) => sink.loss(Loss::new(subject, error, location)),
        })
    }

    /// Like [`Dump::read`], in the order of `key`.
    pub fn read_sorted(
        &self,
        table: &str,
        subject: &str,
        sink: &mut dyn RecordSink,
        key: impl FnMut(&DumpRow<'_>) -> Result<SortKey, RowError>,
        mut convert: impl FnMut(&DumpRow<'_>, &mut dyn RecordSink) -> Result<(), RowFailure>,
    ) -> Result<(), SourceError> {
        let index = self.index(table, subject, sink, key)?;
        for (group, _) in index.groups() {
            self.read_group(&index, group, subject, sink, &mut convert)?;
        }
        Ok(())
    }

    fn temporary_file_error(&self, cause: io::Error) -> SourceError {
        SourceError::at(
            Location::file(&self.temporary_directory),
            super::DumpError::Index(cause),
        )
    }
}

/// Numbers the groups in the order in which they appear, and counts their records.
#[derive(Default)]
struct GroupCounter {
    numbers: BTreeMap<String, usize>,
    sizes: Vec<u64>,
}

impl GroupCounter {
    /// Counts a record, and returns the number of its group.
    fn add(&mut self, group: String) -> u64 {
        let number = *self.numbers.entry(group).or_insert(self.sizes.len());
        self.sizes.resize(self.numbers.len(), 0);
        self.sizes[number] += 1;
        number as u64
    }

    fn into_ranges(self) -> BTreeMap<String, Range<u64>> {
        let mut starts = vec![0];
        for (number, size) in self.sizes.iter().enumerate() {
            starts.push(starts[number] + size);
        }
        let groups = self.numbers.into_iter();
        groups
            .map(|(name, number)| (name, starts[number]..starts[number + 1]))
            .collect()
    }
}
