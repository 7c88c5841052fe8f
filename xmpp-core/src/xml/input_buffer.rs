//! The buffer of a stream's unprocessed input, with the scan position. UTF-8 is validated once, on
//! arrival, even if a character is split across reads.

use crate::stream_error::{StreamCondition, StreamError};

#[derive(Default)]
pub struct InputBuffer {
    text: String,
    /// Offset of the frame being scanned. Earlier text has been processed.
    frame_at: usize,
    /// Offset up to which the text has been scanned.
    scanned: usize,
    /// The start of an incomplete character or, after an error, all bytes received since.
    tail: Vec<u8>,
    /// The encoding error that prevents appending to `text`.
    broken: Option<Box<StreamError>>,
}

/// Accessors.
impl InputBuffer {
    /// Returns the scanned part of the current frame.
    pub fn frame(&self) -> &str {
        self.text
            .get(self.frame_at..self.scanned)
            .unwrap_or_default()
    }

    /// Returns at most `max` bytes, starting at the current frame.
    pub fn frame_on(&self, max: usize) -> &str {
        let text = self.text.get(self.frame_at..).unwrap_or_default();
        &text[..text.floor_char_boundary(max)]
    }

    pub fn unscanned(&self) -> &str {
        self.text.get(self.scanned..).unwrap_or_default()
    }

    pub fn all_is_scanned(&self) -> bool {
        self.scanned == self.text.len()
    }

    /// Returns the bytes after the text: an incomplete character, or invalid UTF-8.
    pub fn tail(&self) -> &[u8] {
        &self.tail
    }

    /// Returns the error if invalid UTF-8 follows the text.
    pub fn broken(&self) -> Option<&StreamError> {
        self.broken.as_deref()
    }

    /// Returns the allocated memory in bytes.
    pub fn memory(&self) -> usize {
        self.text.capacity() + self.tail.capacity()
    }
}

/// Mutation.
impl InputBuffer {
    pub fn push(&mut self, bytes: &[u8]) {
        if self.tail.is_empty() {
            return self.append(bytes);
        }
        self.tail.extend_from_slice(bytes);
        if self.broken.is_none() {
            let tail = std::mem::take(&mut self.tail);
            self.append(&tail);
        }
    }

    pub fn scan(&mut self, length: usize) {
        self.scanned += length;
    }

    /// Starts the next frame at the scan position.
    pub fn end_frame(&mut self) {
        self.frame_at = self.scanned;
    }

    /// Moves the scan position back to the start of the frame.
    pub fn rewind(&mut self) {
        self.scanned = self.frame_at;
    }

    /// Drops processed text. An incomplete frame is moved to the front, once, and unneeded memory
    /// is freed.
    pub fn compact(&mut self) {
        if self.frame_at == self.text.len() {
            self.text = String::new();
        } else if self.frame_at > 0 {
            self.text = self.text.split_off(self.frame_at);
        }
        self.scanned -= self.frame_at;
        self.frame_at = 0;
    }

    /// Takes all bytes from the start of the current frame, leaving the buffer empty.
    pub fn take_rest(&mut self) -> Vec<u8> {
        let mut rest = self.text.split_off(self.frame_at).into_bytes();
        rest.append(&mut self.tail);
        *self = InputBuffer::default();
        rest
    }

    fn append(&mut self, bytes: &[u8]) {
        let error = match str::from_utf8(bytes) {
            Ok(text) => return self.text.push_str(text),
            Err(error) => error,
        };
        let (valid, rest) = bytes.split_at(error.valid_up_to());
        self.text
            .push_str(str::from_utf8(valid).unwrap_or_default());
        self.tail = rest.to_vec();
        self.broken = error.error_len().map(|_| Box::new(not_utf8(rest)));
    }
}

/// Returns the error for invalid UTF-8, which is `unsupported-encoding` (RFC 6120
/// section 4.9.3.22). An encoded surrogate is `not-well-formed` instead, because XML excludes these
/// characters.
pub fn not_utf8(rest: &[u8]) -> StreamError {
    match rest {
        [0xED, 0xA0..=0xBF, ..] => StreamError::not_well_formed("a surrogate"),
        _ => StreamError::new(StreamCondition::UnsupportedEncoding).with_text("this is not UTF-8"),
    }
}
