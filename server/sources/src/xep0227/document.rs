//! A cursor over an XML file of any size, which holds at most one element in memory.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Read, Seek, SeekFrom};
use std::path::Path;
use std::sync::Arc;

use quick_xml::Reader;
use quick_xml::events::{BytesStart, Event};
use xmpp_core::Element;

use super::{LEGACY_NAMESPACE, NAMESPACE};
use crate::{Location, RowError, SourceError, value};

const MAX_ELEMENT_BYTES: usize = 16 << 20;
/// No stanza of 512 KiB, Prosody's default limit, is this deep. A message that is too deep for
/// Meerkat is therefore a loss, and does not stop the import.
const MAX_DEPTH: usize = 100_000;

#[derive(Debug, thiserror::Error)]
enum DocumentError {
    #[error("the file is truncated: it ends inside an element")]
    Truncated,
    #[error("the file contains no XML element")]
    Empty,
    #[error("the file has more than one root element")]
    SecondRoot,
    #[error("the file is in UTF-16; convert it to UTF-8")]
    Utf16,
    #[error("an element is larger than {MAX_ELEMENT_BYTES} bytes")]
    TooLarge,
    #[error("elements are nested more than {MAX_DEPTH} levels deep")]
    TooDeep,
}

/// The namespace declarations in effect, as attribute names and escaped values.
type Scope = Arc<BTreeMap<String, String>>;

/// The position of an element, at which its file can be opened again.
#[derive(Clone)]
pub struct Bookmark {
    pub path: Arc<Path>,
    offset: u64,
    line: u64,
    inherited: Scope,
}

impl Bookmark {
    pub fn start_of(path: &Path) -> Bookmark {
        Bookmark {
            path: path.into(),
            offset: 0,
            line: 1,
            inherited: Scope::default(),
        }
    }

    pub fn location(&self) -> Location {
        Location::line(&self.path, self.line)
    }
}

/// A start tag. The caller must read or skip its element before it continues with a sibling.
pub struct Tag {
    /// The element without its children.
    pub head: Element,
    pub bookmark: Bookmark,
    /// The tag's name and attributes, with all namespace declarations in effect.
    text: String,
    scope: Scope,
}

pub struct Document {
    path: Arc<Path>,
    reader: Reader<Input>,
    buffer: Vec<u8>,
}

impl Document {
    /// Opens a file, and reads the start tag at the bookmark.
    pub fn open(at: &Bookmark) -> Result<(Document, Tag), SourceError> {
        let input = Input::open(at).map_err(|error| SourceError::file(&at.path, error))?;
        let mut reader = Reader::from_reader(input);
        reader.config_mut().expand_empty_elements = true;
        let mut document = Document {
            path: at.path.clone(),
            reader,
            buffer: Vec::new(),
        };
        match document.next_tag(&at.inherited)? {
            Step::Start(tag) => Ok((document, *tag)),
            _ => Err(document.error(DocumentError::Empty)),
        }
    }

    /// Returns the next child of `parent`, or `None` at its end tag.
    pub fn next_child(&mut self, parent: &Tag) -> Result<Option<Tag>, SourceError> {
        match self.next_tag(&parent.scope)? {
            Step::Start(tag) => Ok(Some(*tag)),
            Step::End => Ok(None),
            Step::Eof => Err(self.error(DocumentError::Truncated)),
        }
    }

    /// Returns the next top-level element of a file that may have several.
    pub fn next_root(&mut self) -> Result<Option<Tag>, SourceError> {
        match self.next_tag(&Scope::default())? {
            Step::Start(tag) => Ok(Some(*tag)),
            // The parser rejects an end tag without a start tag.
            Step::End | Step::Eof => Ok(None),
        }
    }

    /// Checks that no element follows the root.
    pub fn finish(mut self) -> Result<(), SourceError> {
        match self.next_tag(&Scope::default())? {
            Step::Eof => Ok(()),
            _ => Err(self.error(DocumentError::SecondRoot)),
        }
    }

    /// Skips the rest of the current element, and returns the number of its children.
    pub fn skip(&mut self) -> Result<u64, SourceError> {
        self.visit_rest(|_| ())
    }

    /// Reads the element that `tag` starts. After the inner error, reading can continue.
    pub fn element(&mut self, tag: &Tag) -> Result<Result<Element, RowError>, SourceError> {
        let mut xml = format!("<{}>", tag.text);
        self.visit_rest(|event| match event {
            _ if xml.len() > MAX_ELEMENT_BYTES => {}
            Event::Start(start) => xml.extend(["<", start, ">"]),
            Event::End(end) => xml.extend(["</", end, ">"]),
            Event::Text(text) => xml.push_str(text),
            Event::CData(text) => xml.extend(["<![CDATA[", text, "]]>"]),
            Event::GeneralRef(name) => xml.extend(["&", name, ";"]),
            // A file may have comments and processing instructions, but a stanza may not.
            _ => {}
        })?;
        if xml.len() > MAX_ELEMENT_BYTES {
            return Ok(Err(RowError::format(DocumentError::TooLarge)));
        }
        Ok(value::element(xml.as_bytes()))
    }

    fn visit_rest(&mut self, mut visit: impl FnMut(&Event)) -> Result<u64, SourceError> {
        let (mut depth, mut children) = (1, 0);
        while depth > 0 {
            let event = self.event()?;
            visit(&event);
            match event {
                Event::Start(_) if depth == MAX_DEPTH => {
                    return Err(self.error(DocumentError::TooDeep));
                }
                Event::Start(_) => {
                    children += u64::from(depth == 1);
                    depth += 1;
                }
                Event::End(_) => depth -= 1,
                Event::Eof => return Err(self.error(DocumentError::Truncated)),
                _ => {}
            }
        }
        Ok(children)
    }

    fn next_tag(&mut self, inherited: &Scope) -> Result<Step, SourceError> {
        loop {
            let bookmark = Bookmark {
                path: self.path.clone(),
                offset: self.reader.get_ref().first_offset + self.reader.buffer_position(),
                line: self.reader.get_ref().line,
                inherited: inherited.clone(),
            };
            match self.event()? {
                Event::Start(start) => {
                    let tag = Tag::new(&start, bookmark).map_err(|error| self.error(error))?;
                    return Ok(Step::Start(Box::new(tag)));
                }
                Event::End(_) => return Ok(Step::End),
                Event::Eof => return Ok(Step::Eof),
                _ => {}
            }
        }
    }

    fn event(&mut self) -> Result<Event<'_>, SourceError> {
        self.buffer.clear();
        self.reader.get_mut().event_bytes = 0;
        let event = self.reader.read_event_into(&mut self.buffer);
        let line = self.reader.get_ref().line;
        event.map_err(|error| SourceError::at(Location::line(&self.path, line), error))
    }

    fn error(&self, cause: impl std::error::Error + Send + Sync + 'static) -> SourceError {
        let location = Location::line(&self.path, self.reader.get_ref().line);
        SourceError::at(location, cause)
    }
}

enum Step {
    Start(Box<Tag>),
    End,
    Eof,
}

impl Tag {
    fn new(start: &BytesStart, bookmark: Bookmark) -> Result<Tag, RowError> {
        let mut scope = bookmark.inherited.clone();
        let mut text = start.name().0.to_owned();
        for attribute in start.attributes() {
            let attribute = attribute.map_err(RowError::format)?;
            let (name, escaped) = (attribute.key.0, attribute.value.replace('\'', "&apos;"));
            if name == "xmlns" || name.starts_with("xmlns:") {
                Arc::make_mut(&mut scope).insert(name.to_owned(), escaped);
            } else {
                text.extend([" ", name, "='", &escaped, "'"]);
            }
        }
        // Prosody writes stanzas without `xmlns`, so they inherit the format's own namespace. All
        // elements in that namespace are therefore read as `jabber:client`.
        for (name, uri) in scope.iter() {
            let is_own = uri == NAMESPACE || uri == LEGACY_NAMESPACE;
            let uri = if is_own { xmpp_core::ns::CLIENT } else { uri };
            text.extend([" ", name, "='", uri, "'"]);
        }
        Ok(Tag {
            head: value::element(format!("<{text}/>").as_bytes())?,
            bookmark,
            text,
            scope,
        })
    }
}

/// A file that counts its lines, and limits the size of one parser event.
struct Input {
    file: BufReader<File>,
    first_offset: u64,
    line: u64,
    event_bytes: usize,
}

impl Input {
    fn open(at: &Bookmark) -> io::Result<Input> {
        let mut file = BufReader::new(File::open(&at.path)?);
        file.seek(SeekFrom::Start(at.offset))?;
        let byte_order_mark = match file.fill_buf()? {
            [0xef, 0xbb, 0xbf, ..] => 3,
            [0xff, 0xfe, ..] | [0xfe, 0xff, ..] => {
                return Err(io::Error::other(DocumentError::Utf16));
            }
            _ => 0,
        };
        file.consume(byte_order_mark);
        Ok(Input {
            file,
            first_offset: at.offset + byte_order_mark as u64,
            line: at.line,
            event_bytes: 0,
        })
    }
}

impl Read for Input {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        let length = self.fill_buf()?.read(into)?;
        self.consume(length);
        Ok(length)
    }
}

impl BufRead for Input {
    fn fill_buf(&mut self) -> io::Result<&[u8]> {
        if self.event_bytes > MAX_ELEMENT_BYTES {
            return Err(io::Error::other(DocumentError::TooLarge));
        }
        self.file.fill_buf()
    }

    fn consume(&mut self, length: usize) {
        let consumed = self.file.buffer().get(..length).unwrap_or_default();
        self.line += memchr::memchr_iter(b'\n', consumed).count() as u64;
        self.event_bytes += length;
        self.file.consume(length);
    }
}
