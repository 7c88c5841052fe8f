//! An incremental scanner that finds the end of the stream header and of each first-level element.
//! Input may be split anywhere: incomplete input is buffered, within the limits, and scanning
//! resumes when more arrives.
//!
//! Most elements arrive complete, so the fast path parses them directly, which also finds their
//! end. If that fails, the element is scanned, and only this slow path reports errors.

use std::fmt;

use super::chars;
use super::header::{self, StreamScope};
use super::input_buffer::InputBuffer;
use super::lexer::{Lexer, Mark};
use super::tag::tag_name;
use super::{DEPTH_MAX, Frame, Limits, read};
use crate::framing::BOUNDARY;
use crate::ns;
use crate::stream_error::{Exceeded, StreamCondition, StreamError};

/// An incremental parser that turns the bytes of one stream into frames.
pub struct Scanner {
    limits: Limits,
    /// The content namespace that this side expects.
    content: &'static str,
    phase: Phase,
    header_seen: bool,
    /// WebSocket framing: the header and the end are ordinary elements, and [`BOUNDARY`] separates
    /// messages.
    is_framed: bool,
    has_normalized_resource: bool,
    lexer: Lexer,
    input_buffer: InputBuffer,
    /// Offsets of the start tags of the open elements, relative to the start of the frame.
    open: Vec<u32>,
    /// Number of elements started since the last frame.
    elements: usize,
    /// The declarations of the stream header.
    scope: StreamScope,
    /// Buffer for canonical bytes, which are then copied to an allocation of the exact size.
    scratch: Vec<u8>,
    work: u64,
}

/// The scanner's position in the stream.
#[derive(Debug, Clone, PartialEq)]
enum Phase {
    /// Before the header. `fresh` is true until any input arrives, including white space.
    Start {
        fresh: bool,
    },
    /// After the XML declaration.
    Declared,
    /// Inside the stream.
    Open,
    /// The header was `<stream:stream/>`.
    OpenedEmpty,
    /// After the closing tag.
    Closed,
    Failed(Box<StreamError>),
}

const BYTE_ORDER_MARK: char = '\u{FEFF}';

impl Scanner {
    /// Creates a scanner for a client stream.
    pub fn new(limits: Limits) -> Scanner {
        Scanner::with_content(limits, ns::CLIENT)
    }

    /// Creates a scanner for a client stream over WebSocket (RFC 7395).
    pub fn framed(limits: Limits) -> Scanner {
        Scanner {
            is_framed: true,
            phase: Phase::Open,
            ..Scanner::new(limits)
        }
    }

    /// Returns whether the scanner was created by [`Scanner::framed`].
    pub fn is_framed(&self) -> bool {
        self.is_framed
    }

    /// Returns whether the last frame was a presence whose `to` resource was changed by
    /// normalisation. In a MUC room, the nick then differs from the one that the client requested.
    pub fn has_normalized_resource(&self) -> bool {
        self.has_normalized_resource
    }

    /// Creates a scanner for another content namespace, such as `jabber:server` or
    /// `jabber:component:accept`.
    pub fn with_content(limits: Limits, content: &'static str) -> Scanner {
        Scanner {
            limits,
            content,
            phase: Phase::Start { fresh: true },
            header_seen: false,
            is_framed: false,
            has_normalized_resource: false,
            lexer: Lexer::new(),
            input_buffer: InputBuffer::default(),
            open: Vec::new(),
            elements: 0,
            scope: StreamScope::default(),
            scratch: Vec::new(),
            work: 0,
        }
    }

    /// Appends input. All of it is buffered, so drain the frames with `next` before feeding more.
    pub fn feed(&mut self, bytes: &[u8]) {
        if !matches!(self.phase, Phase::Closed | Phase::Failed(_)) {
            self.input_buffer.push(bytes);
        }
    }

    /// Returns the next frame, or `None` if more input is needed. Errors are fatal: later calls
    /// return the same error, and further input is dropped.
    #[allow(clippy::should_implement_trait)]
    pub fn next(&mut self) -> Result<Option<Frame>, StreamError> {
        let result = match &self.phase {
            Phase::Failed(error) => return Err(StreamError::clone(error)),
            Phase::OpenedEmpty => Ok(Some(Frame::Close)),
            _ if self.is_framed => self.scan().and_then(|frame| {
                frame
                    .map(|frame| header::of_framing(frame, &mut self.header_seen))
                    .transpose()
            }),
            _ => self.scan(),
        };
        match &result {
            Ok(None) => {
                self.input_buffer.compact();
                self.scratch = Vec::new();
            }
            Ok(Some(Frame::Close)) => self.end(Phase::Closed),
            Ok(Some(_)) => {}
            Err(error) => self.end(Phase::Failed(Box::new(error.clone()))),
        }
        result
    }

    /// Takes the input after the last frame, which arrived too early or belongs to another stream.
    pub fn take_rest(&mut self) -> Vec<u8> {
        self.forget_frame();
        self.input_buffer.take_rest()
    }

    /// Restarts the stream after the last frame, as after SASL. A header is expected next, and
    /// buffered input belongs to the new stream.
    ///
    /// Do not call `next` between the old stream's last element and this call, or the new stream's
    /// bytes are parsed as part of the old one.
    pub fn reset(&mut self) {
        self.forget_frame();
        self.phase = if self.is_framed {
            Phase::Open
        } else {
            Phase::Start { fresh: true }
        };
        self.header_seen = false;
        self.scope = StreamScope::default();
    }

    /// Returns whether the scanner holds no buffer memory.
    pub fn is_idle(&self) -> bool {
        self.memory() == 0
    }

    /// Returns the memory held for incomplete input, in bytes.
    pub fn memory(&self) -> usize {
        self.input_buffer.memory()
            + self.scratch.capacity()
            + self.open.capacity() * size_of::<u32>()
    }

    /// Returns whether a valid stream header was received. Errors before the header are reported
    /// differently.
    pub fn header_seen(&self) -> bool {
        self.header_seen
    }

    /// Changes the limits for further input, for example after authentication.
    pub fn set_limits(&mut self, limits: Limits) {
        self.limits = limits;
    }

    /// Fails if a stanza that was converted from a [`Frame::Element`] is too big to forward.
    pub fn check_size(&self, stanza: &crate::Stanza) -> Result<(), StreamError> {
        let mut xml = Vec::new();
        stanza.write(&mut xml);
        if xml.len() > self.limits.canonical_bytes() {
            return Err(StreamError::exceeded(Exceeded::Bytes));
        }
        Ok(())
    }

    /// Returns the work done so far, for comparison with the input size: bytes examined plus name
    /// comparisons.
    pub fn work(&self) -> u64 {
        self.work
    }

    fn scan(&mut self) -> Result<Option<Frame>, StreamError> {
        while !self.input_buffer.all_is_scanned() {
            if self.is_between_frames() {
                if !self.frame_begins()? {
                    continue;
                }
                if let Some(frame) = self.read_whole() {
                    return Ok(Some(frame));
                }
            }
            let mark = self.lex()?;
            if let Some(frame) = self.handle_mark(mark)? {
                return Ok(Some(frame));
            }
        }
        self.check_tail().map(|()| None)
    }

    fn is_between_frames(&self) -> bool {
        self.open.is_empty() && self.lexer.in_text()
    }

    /// The fast path: parses the element at the scan position. Returns `None` if it is incomplete
    /// or invalid.
    fn read_whole(&mut self) -> Option<Frame> {
        if self.phase != Phase::Open {
            return None;
        }
        let text = self.input_buffer.frame_on(self.limits.stanza_bytes);
        let scope = self.scope.scope(self.content).ok()?;
        match read::frame(text, scope, self.content, self.limits, &mut self.scratch) {
            Ok(read) => {
                self.input_buffer.scan(read.length);
                self.work += read.work;
                self.has_normalized_resource = read.has_normalized_resource;
                self.next_frame();
                Some(read.frame)
            }
            Err(_) => {
                self.work += text.len() as u64;
                None
            }
        }
    }

    /// Checks the bytes after the text: an incomplete character, or invalid UTF-8.
    fn check_tail(&self) -> Result<(), StreamError> {
        if self.header_seen || !self.is_between_frames() {
            return self.input_buffer.broken().cloned().map_or(Ok(()), Err);
        }
        match self.input_buffer.tail().first() {
            // The beginning of a byte order mark.
            None | Some(0xEF) if self.input_buffer.broken().is_none() => Ok(()),
            // A UTF-16 byte order mark, of either endianness.
            Some(0xFE | 0xFF) if self.phase == Phase::Start { fresh: true } => {
                Err(StreamCondition::UnsupportedEncoding.into())
            }
            _ => Err(self.text_between_frames()),
        }
    }

    /// Advances to the next mark. Input beyond the limit is not examined, so the error does not
    /// depend on how the input is split.
    fn lex(&mut self) -> Result<Mark, StreamError> {
        let open = self.phase == Phase::Open;
        let limit = if open {
            self.limits.stanza_bytes
        } else {
            self.limits.header_bytes
        };
        let bytes = self.input_buffer.frame_on(limit).as_bytes();
        let from = self.input_buffer.frame().len();
        let mut at = from;
        let mark = self.lexer.run(bytes, &mut at, self.limits.attributes);
        // A peer that starts with control characters is not an XMPP client. Fail without waiting
        // for the end of the tag.
        let control = |byte: &u8| *byte < b' ' && !chars::is_space(*byte);
        if !open && bytes.get(from..at).unwrap_or_default().iter().any(control) {
            return Err(StreamError::not_well_formed("a control character"));
        }
        if self.is_framed && bytes.get(from..at).unwrap_or_default().contains(&BOUNDARY) {
            return Err(StreamError::not_well_formed(
                "a message ends within an element",
            ));
        }
        self.input_buffer.scan(at - from);
        self.work += (at - from) as u64;
        if mark == Mark::Nothing && !self.input_buffer.all_is_scanned() {
            return Err(if open {
                StreamError::exceeded(Exceeded::Bytes)
            } else {
                StreamError::stanza_too_big("the stream header is too big")
            });
        }
        Ok(mark)
    }

    /// Skips white space and returns whether `<` is next. Dropping white space (RFC 6120
    /// section 11.7) means that keepalives use no memory. Before the header, it may be left over
    /// from the previous stream.
    fn frame_begins(&mut self) -> Result<bool, StreamError> {
        let text = self.input_buffer.unscanned();
        let spaces = text
            .bytes()
            .take_while(|byte| chars::is_space(*byte) || (self.is_framed && *byte == BOUNDARY))
            .count();
        let next = text.as_bytes().get(spaces).copied();
        // A byte order mark is valid only as the very first character.
        let mark = if text.starts_with(BYTE_ORDER_MARK) {
            BYTE_ORDER_MARK.len_utf8()
        } else {
            0
        };
        if let Phase::Start { fresh } = &mut self.phase
            && std::mem::take(fresh)
            && mark > 0
        {
            self.skip(mark);
            return Ok(false);
        }
        self.skip(spaces);
        match next {
            Some(b'<') => Ok(true),
            None => Ok(false),
            Some(_) => Err(self.text_between_frames()),
        }
    }

    fn skip(&mut self, length: usize) {
        self.input_buffer.scan(length);
        self.input_buffer.end_frame();
        self.work += length as u64;
    }

    /// Returns the error for text between stanzas, for which RFC 6120 has no specific condition.
    /// Before the header, text is not well-formed.
    fn text_between_frames(&self) -> StreamError {
        match self.phase {
            Phase::Open => {
                StreamError::new(StreamCondition::BadFormat).with_text("text between stanzas")
            }
            _ => StreamError::not_well_formed("no stream header"),
        }
    }

    fn handle_mark(&mut self, mark: Mark) -> Result<Option<Frame>, StreamError> {
        match mark {
            Mark::Nothing => Ok(None),
            Mark::TooManyAttributes => Err(StreamError::exceeded(Exceeded::Attributes)),
            Mark::StartTagEnds { empty } if self.phase == Phase::Open => self.start_tag(empty),
            Mark::StartTagEnds { empty } => self.header(empty).map(Some),
            Mark::EndTagBegins if self.phase == Phase::Open => Ok(None),
            Mark::EndTagEnds => self.end_tag(),
            Mark::CDataBegins if !self.open.is_empty() => Ok(None),
            Mark::CDataBegins => Err(self.text_between_frames()),
            Mark::QuestionBegins if matches!(self.phase, Phase::Start { .. }) => Ok(None),
            Mark::QuestionBegins if self.is_framed && self.open.is_empty() => Ok(None),
            Mark::DeclarationEnds => self.declaration(),
            Mark::QuestionBegins | Mark::Restricted => Err(StreamError::restricted_xml(
                "comments, processing instructions and DTDs are not allowed",
            )),
            Mark::EndTagBegins | Mark::Malformed => {
                Err(StreamError::not_well_formed("invalid markup"))
            }
        }
    }

    fn start_tag(&mut self, empty: bool) -> Result<Option<Frame>, StreamError> {
        self.elements += 1;
        if self.elements > self.limits.elements {
            return Err(StreamError::exceeded(Exceeded::Elements));
        }
        if self.open.len() >= self.limits.depth.min(DEPTH_MAX) {
            return Err(StreamError::exceeded(Exceeded::Depth));
        }
        match (empty, self.open.is_empty()) {
            (true, true) => return self.element().map(Some),
            (true, false) => return Ok(None),
            (false, true) => self.refuse_second_header()?,
            (false, false) => {}
        }
        self.open.push(self.lexer.tag_at as u32);
        Ok(None)
    }

    /// Checks an end tag's name immediately. Otherwise a missing end tag would be detected only
    /// when the stream ends.
    fn end_tag(&mut self) -> Result<Option<Frame>, StreamError> {
        let frame = self.input_buffer.frame();
        let tag = frame.get(self.lexer.tag_at..).unwrap_or_default();
        let name = tag.strip_circumfix("</", '>').unwrap_or_default();
        let name = name.trim_end_matches(chars::SPACE);
        let opened_as = match self.open.last() {
            Some(at) => tag_name(frame.get(*at as usize..).unwrap_or_default(), name.len()),
            None => self.scope.name(),
        };
        if name != opened_as {
            return Err(StreamError::not_well_formed(
                "an end tag without its start tag",
            ));
        }
        self.work += name.len() as u64;
        match self.open.pop() {
            None => Ok(Some(Frame::Close)),
            Some(_) if self.open.is_empty() => self.element().map(Some),
            Some(_) => Ok(None),
        }
    }

    /// Rejects a nested `<stream:stream>` at its opening tag, since the element would never end.
    fn refuse_second_header(&self) -> Result<(), StreamError> {
        let tag = self.input_buffer.frame();
        if !tag_name(tag, 0).ends_with("stream") {
            return Ok(());
        }
        if header::is_header(tag, self.scope.scope(self.content)?)? {
            Err(read::second_header())
        } else {
            Ok(())
        }
    }

    fn declaration(&mut self) -> Result<Option<Frame>, StreamError> {
        header::check_declaration(self.input_buffer.frame())?;
        self.next_frame();
        if !self.is_framed {
            self.phase = Phase::Declared;
        }
        Ok(None)
    }

    fn header(&mut self, empty: bool) -> Result<Frame, StreamError> {
        let (header, scope) = header::read(self.input_buffer.frame(), self.content, self.limits)?;
        self.scope = scope;
        self.next_frame();
        self.header_seen = true;
        self.phase = if empty {
            Phase::OpenedEmpty
        } else {
            Phase::Open
        };
        Ok(Frame::Header(header))
    }

    fn element(&mut self) -> Result<Frame, StreamError> {
        let scope = self.scope.scope(self.content)?;
        let text = self.input_buffer.frame();
        let read = read::frame(text, scope, self.content, self.limits, &mut self.scratch)?;
        if read.length != text.len() {
            return Err(StreamError::not_well_formed(
                "markup that is not well-formed",
            ));
        }
        self.work += read.work;
        self.has_normalized_resource = read.has_normalized_resource;
        self.next_frame();
        Ok(read.frame)
    }

    fn next_frame(&mut self) {
        self.input_buffer.end_frame();
        self.open = Vec::new();
        self.elements = 0;
    }

    /// Discards the scan state of an incomplete frame, so that its bytes are scanned again.
    fn forget_frame(&mut self) {
        self.input_buffer.rewind();
        self.next_frame();
        self.lexer = Lexer::new();
        self.scratch = Vec::new();
    }

    fn end(&mut self, phase: Phase) {
        self.forget_frame();
        self.input_buffer = InputBuffer::default();
        self.phase = phase;
    }
}

/// Omits the buffer, to keep passwords and messages out of logs.
impl fmt::Debug for Scanner {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Scanner")
            .field("phase", &self.phase)
            .field("memory", &self.memory())
            .finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests;
