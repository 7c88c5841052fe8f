//! Splits a `.list` file into its items, without parsing them or holding the whole file.
//!
//! Prosody appends each item as `item({`, a line for each field, and `});`. A failed write leaves
//! spaces. A crash leaves NUL bytes or a part of an item, which the next item follows on the same
//! line. The file is therefore split at both ends of each item, so that damage costs no complete
//! item. Strings contain no raw line breaks or NUL bytes, so their text cannot cause a split.

use std::io::{self, Read};

use crate::lua::{BYTE_ORDER_MARK, MAX_BYTES};

const READ_BYTES: usize = 64 << 10;

pub struct ListFile<R> {
    reader: R,
    buffer: Vec<u8>,
    /// The offset in `buffer` of the first unread byte, and its line in the file.
    start: usize,
    line: u64,
}

impl<R: Read> ListFile<R> {
    pub fn new(reader: R) -> ListFile<R> {
        ListFile {
            reader,
            buffer: Vec::new(),
            start: 0,
            line: 1,
        }
    }

    /// Returns the first line and the text of the next item, or of the damage between two items. An
    /// oversized item is returned in pieces, which the parser rejects.
    pub fn next_item(&mut self) -> io::Result<Option<(u64, &[u8])>> {
        let length = loop {
            self.consume(self.unread().len() - self.unread().trim_ascii_start().len());
            let unread = self.unread();
            if let Some(boundary) = first_boundary(unread) {
                break boundary;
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

/// Finds the end of the first item or the start of the next, whichever comes first.
fn first_boundary(text: &[u8]) -> Option<usize> {
    memchr::memchr2_iter(b'(', b')', text).find_map(|at| match text.split_at(at) {
        ([.., b'}'], [b')', b';', b'\n' | b'\r' | 0, ..]) => Some(at + 2),
        (before, [b'(', after @ ..]) => {
            let before = before.strip_suffix(b"item")?;
            let is_first = before.is_empty() || before == BYTE_ORDER_MARK;
            let previous = before.iter().rfind(|byte| **byte != b' ');
            let is_start = matches!(previous, Some(b'\n' | b'\r' | 0))
                || matches!(after, [b'{', b'\n' | b'\r', ..]);
            (is_start && !is_first).then_some(before.len())
        }
        _ => None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const ITEM: &str = "item({\n\t\"item({ });\";\n\t[\"when\"] = (1/0);\n});\n";

    /// Returns the numbers of readable and of damaged pieces.
    fn count_pieces(text: &str) -> (usize, usize) {
        let (mut file, mut counts) = (ListFile::new(text.as_bytes()), (0, 0));
        while let Some((_, item)) = file.next_item().unwrap() {
            match crate::lua::parse_item(item) {
                Ok(_) => counts.0 += 1,
                Err(_) => counts.1 += 1,
            }
        }
        counts
    }

    #[test]
    fn a_crash_costs_no_complete_item() {
        for at in 1..ITEM.len() - 2 {
            let (head, tail) = ITEM.split_at(at);
            for damage in [
                head,
                &"\0".repeat(at),
                &format!("{head}\0"),
                &format!("\0{tail}"),
            ] {
                for (after, complete) in [("", 1), (ITEM, 2)] {
                    let (readable, damaged) = count_pieces(&format!("{ITEM}{damage}{after}"));
                    assert!(readable == complete && damaged > 0, "{damage:?}");
                }
            }
        }
    }

    #[test]
    fn a_byte_order_mark_and_other_line_breaks_are_no_damage() {
        for line_break in ["\n", "\r\n", "\r"] {
            let text = format!("\u{feff}{ITEM}{ITEM}").replace('\n', line_break);
            assert_eq!(count_pieces(&text), (2, 0));
        }
    }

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
