//! An external merge sort of fixed-size entries, in temporary files that have no name.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::fs::File;
use std::io::{self, BufReader, BufWriter, Read, Write};
use std::ops::Range;
use std::path::Path;

use super::scanner::FileCursor;

/// Entries are compared word by word.
pub type SortEntry = [u64; 5];

const ENTRY_BYTES: u64 = size_of::<SortEntry>() as u64;
const READ_AHEAD_ENTRIES: u64 = 256;

pub struct Sorter<'a> {
    directory: &'a Path,
    /// The maximum number of entries in memory.
    run_entries: usize,
    pending: Vec<SortEntry>,
    /// The sorted runs, one after the other, and the numbers of the entries in each.
    file: BufWriter<File>,
    runs: Vec<Range<u64>>,
}

impl<'a> Sorter<'a> {
    pub fn new(directory: &'a Path, run_entries: usize) -> io::Result<Sorter<'a>> {
        Ok(Sorter {
            directory,
            run_entries,
            pending: Vec::new(),
            file: BufWriter::new(tempfile::tempfile_in(directory)?),
            runs: Vec::new(),
        })
    }

    pub fn push(&mut self, entry: SortEntry) -> io::Result<()> {
        if self.pending.len() == self.run_entries {
            self.write_run()?;
        }
        self.pending.push(entry);
        Ok(())
    }

    /// Returns a file with all entries in ascending order.
    pub fn finish(mut self) -> io::Result<File> {
        self.write_run()?;
        let file = self.file.into_inner()?;
        let mut runs: Vec<_> = self
            .runs
            .into_iter()
            .map(|run| entries(&file, run))
            .collect();
        let mut heads = BinaryHeap::new();
        for (number, run) in runs.iter_mut().enumerate() {
            heads.extend(
                run.next()
                    .transpose()?
                    .map(|entry| Reverse((entry, number))),
            );
        }
        let mut merged = BufWriter::new(tempfile::tempfile_in(self.directory)?);
        while let Some(Reverse((entry, number))) = heads.pop() {
            write(&mut merged, entry)?;
            let next = runs[number].next().transpose()?;
            heads.extend(next.map(|entry| Reverse((entry, number))));
        }
        Ok(merged.into_inner()?)
    }

    fn write_run(&mut self) -> io::Result<()> {
        let start = self.runs.last().map_or(0, |run| run.end);
        self.runs.push(start..start + self.pending.len() as u64);
        self.pending.sort_unstable();
        self.pending
            .drain(..)
            .try_for_each(|entry| write(&mut self.file, entry))
    }
}

/// Reads the entries with these numbers.
pub fn entries(file: &File, numbers: Range<u64>) -> impl Iterator<Item = io::Result<SortEntry>> {
    let offset = numbers.start * ENTRY_BYTES;
    let buffered = (numbers.end - numbers.start).min(READ_AHEAD_ENTRIES) * ENTRY_BYTES;
    let mut reader = BufReader::with_capacity(buffered as usize, FileCursor { file, offset });
    numbers.map(move |_| {
        let mut words = [[0; 8]; 5];
        reader.read_exact(words.as_flattened_mut())?;
        Ok(words.map(u64::from_ne_bytes))
    })
}

fn write(out: &mut impl Write, entry: SortEntry) -> io::Result<()> {
    out.write_all(entry.map(u64::to_ne_bytes).as_flattened())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn merges_any_number_of_runs() {
        let directory = std::env::temp_dir();
        for count in [0, 1, 7, 8, 1000] {
            let mut expected: Vec<_> = (0..count)
                .map(|n| [n % 3, n * 7919 % 101, n, 0, 0])
                .collect();
            let mut sorter = Sorter::new(&directory, 7).unwrap();
            expected
                .iter()
                .for_each(|entry| sorter.push(*entry).unwrap());
            let file = sorter.finish().unwrap();
            let sorted: Vec<_> = entries(&file, 0..count).map(Result::unwrap).collect();
            expected.sort();
            assert_eq!(sorted, expected);
        }
    }
}
