//! Splits a dump into records without parsing them.
//!
//! `~p` escapes line breaks in strings and indents continuation lines. A record therefore ends with
//! the first line that ends with a full stop, and a damaged record does not affect the next one.

use std::fs::File;
use std::io::{self, BufRead, BufReader, Read};
use std::os::unix::fs::FileExt;

use crate::erlang::limits::TERM_BYTES;

const BUFFER_BYTES: usize = 256 << 10;

/// The place of a record in the dump.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct RecordSpan {
    pub offset: u64,
    pub bytes: u64,
    pub line: u64,
}

/// Reads a file from an offset, independently of its other readers.
pub struct FileCursor<'a> {
    pub file: &'a File,
    pub offset: u64,
}

impl Read for FileCursor<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.file.read_at(buffer, self.offset)?;
        self.offset += count as u64;
        Ok(count)
    }
}

pub struct RecordScanner<'a> {
    reader: BufReader<FileCursor<'a>>,
    offset: u64,
    line: u64,
    /// The current record. An oversized one is cut off just above the parser's limit.
    pub text: Vec<u8>,
    /// True if the last line that is not blank ended with a full stop.
    pub is_terminated: bool,
}

impl<'a> RecordScanner<'a> {
    pub fn new(file: &'a File, offset: u64, line: u64) -> RecordScanner<'a> {
        RecordScanner {
            reader: BufReader::with_capacity(BUFFER_BYTES, FileCursor { file, offset }),
            offset,
            line,
            text: Vec::new(),
            is_terminated: true,
        }
    }

    /// Moves to the next record, and returns `None` at the end of the file.
    pub fn advance(&mut self) -> io::Result<Option<RecordSpan>> {
        while self.peek()?.is_some() {
            let (offset, line, was_terminated) = (self.offset, self.line, self.is_terminated);
            self.text.clear();
            self.append_line()?;
            if matches!(self.text.trim_ascii_start(), [] | [b'%', ..]) {
                self.is_terminated = was_terminated;
                continue;
            }
            while !self.is_terminated && self.peek()?.is_some_and(|byte| byte != b'{') {
                self.append_line()?;
            }
            // A dump that was cut after a full stop within a string is still truncated.
            self.is_terminated &=
                self.text.len() > TERM_BYTES || self.text.trim_ascii_end().ends_with(b"}.");
            let bytes = self.text.len() as u64;
            return Ok(Some(RecordSpan {
                offset,
                bytes,
                line,
            }));
        }
        Ok(None)
    }

    /// Returns the first element of the current record, which is the name of its table.
    pub fn tag(&self) -> Option<&str> {
        let fields = self.text.trim_ascii_start().strip_prefix(b"{")?;
        let tag = fields[..memchr::memchr(b',', fields)?].trim_ascii();
        Some(str::from_utf8(tag).ok()?.trim_matches('\''))
    }

    fn peek(&mut self) -> io::Result<Option<u8>> {
        Ok(self.reader.fill_buf()?.first().copied())
    }

    fn append_line(&mut self) -> io::Result<()> {
        self.line += 1;
        loop {
            let buffer = self.reader.fill_buf()?;
            let end = memchr::memchr(b'\n', buffer);
            let count = end.map_or(buffer.len(), |end| end + 1);
            if let Some(last) = buffer[..count].trim_ascii_end().last() {
                self.is_terminated = *last == b'.';
            }
            if self.text.len() <= TERM_BYTES {
                self.text.extend_from_slice(&buffer[..count]);
            }
            self.reader.consume(count);
            self.offset += count as u64;
            if end.is_some() || count == 0 {
                return Ok(());
            }
        }
    }
}
