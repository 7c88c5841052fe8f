//! Splits a `.list` file into its items, without parsing them or holding the whole file.
//!
//! Each item begins a line with `item(`. Strings contain no raw line breaks, so nothing else does,
//! and a damaged item does not affect the others. A failed write leaves spaces before the next.

use std::io::{self, Read};

use memchr::memmem::Finder;

use crate::lua::MAX_BYTES;

const READ_BYTES: usize = 64 << 10;

pub struct ListFile<R> {
    reader: R,
    finder: Finder<'static>,
    buffer: Vec<u8>,
    /// The offset in `buffer` of the first unread byte, and its line in the file.
    start: usize,
    line: u64,
}

impl<R: Read> ListFile<R> {
    pub fn new(reader: R) -> ListFile<R> {
        ListFile {
            reader,
            finder: Finder::new("item("),
            buffer: Vec::new(),
            start: 0,
            line: 1,
        }
    }

    /// Returns the next item's first line and text. An oversized item is returned in pieces, which
    /// the parser rejects.
    pub fn next_item(&mut self) -> io::Result<Option<(u64, &[u8])>> {
        let length = loop {
            self.consume(self.unread().len() - self.unread().trim_ascii_start().len());
            let unread = self.unread();
            let begins_line =
                |at: &usize| unread[..*at].iter().rfind(|byte| **byte != b' ') == Some(&b'\n');
            if let Some(next) = self.finder.find_iter(unread).find(begins_line) {
                break next;
            }
            if unread.len() > MAX_BYTES || self.fill()? == 0 {
                break self.unread().len();
            }
        };
        Ok((length > 0).then(|| (self.line, self.consume(length))))
    }

    fn unread(&self) -> &[u8] {
        &self.buffer[self.start..]
    }

    fn consume(&mut self, length: usize) -> &[u8] {
        let text = &self.buffer[self.start..][..length];
        self.start += length;
        self.line += memchr::memchr_iter(b'\n', text).count() as u64;
        text
    }

    fn fill(&mut self) -> io::Result<usize> {
        self.buffer.drain(..std::mem::take(&mut self.start));
        // Geometric growth keeps the repeated search for the end of a large item linear.
        let wanted = READ_BYTES.max(self.buffer.len() / 2);
        self.buffer.reserve(wanted);
        self.reader
            .by_ref()
            .take(wanted as u64)
            .read_to_end(&mut self.buffer)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn items_are_split_across_reads_and_padding() {
        for length in READ_BYTES - 40..READ_BYTES {
            let first = format!("item({{\n\t\" item({}\";\n}});", "x".repeat(length));
            let text = format!("\n\n{first}\n   item({{}});\n\n");
            let (mut file, mut items) = (ListFile::new(text.as_bytes()), Vec::new());
            while let Some((line, item)) = file.next_item().unwrap() {
                items.push((line, item.trim_ascii().to_vec()));
            }
            assert!(items == [(3, first.into_bytes()), (6, b"item({});".to_vec())]);
        }
    }
}
