//! A validating tokenizer. It finds the markup in one pass, and enforces the rules of XML, of
//! namespaces and of RFC 6120 section 11. All returned tokens are well-formed and allowed.
//!
//! Some well-formed names still break recipients. They are reported in `Tokens::hazard`, and in
//! trusted input also repaired (see `repair`).

use std::borrow::Cow;

use memchr::{memchr2, memchr3};
use smallvec::SmallVec;

use super::scope::{NamespaceId, Scope};
use super::tag::{TagReader, Value};
use super::{Hazard, Limits, chars, uri};
use crate::stream_error::{Exceeded, StreamError};

/// The longest name or prefix that libxml2 accepts.
pub const NAME_MAX_BYTES: usize = 50_000;

pub struct Tokens<'a> {
    input: &'a str,
    /// The number of bytes read.
    at: usize,
    pub scope: Scope<'a>,
    pub attributes: SmallVec<Attribute<'a>, 8>,
    /// The first hazard in the tokens so far, unless it was repaired.
    pub hazard: Option<Hazard>,
    limits: Limits,
    /// The open elements, each with its name as written and its local name.
    open: SmallVec<(&'a str, &'a str), 8>,
    elements: usize,
    /// Whether the previous token ended an element, whose declarations are still in scope.
    ended: bool,
    /// Total number of attribute name comparisons.
    work: u64,
}

pub enum Token<'a> {
    /// A start tag. Its attributes, excluding declarations, are in `Tokens::attributes`.
    Start(Start<'a>),
    Text(Text<'a>),
    /// A character reference or one of the five predefined entities.
    Character(char),
    /// The end of the innermost open element, with its local name.
    End(&'a str),
}

pub struct Start<'a> {
    pub name: &'a str,
    pub namespace: NamespaceId,
    /// `<name/>`: no `End` follows.
    pub empty: bool,
}

pub struct Text<'a> {
    pub text: Cow<'a, str>,
    /// Nothing in it needs to be escaped.
    pub plain: bool,
}

pub struct Attribute<'a> {
    /// Empty without a prefix.
    pub prefix: &'a str,
    pub name: &'a str,
    /// The namespace of the prefix; `None` for an unprefixed attribute.
    pub namespace: Option<NamespaceId>,
    pub value: Cow<'a, str>,
    /// Nothing in the value needs to be escaped.
    pub plain: bool,
}

impl Attribute<'_> {
    pub fn is(&self, name: &str) -> bool {
        self.namespace.is_none() && self.name == name
    }

    pub fn is_lang(&self) -> bool {
        self.namespace == Some(NamespaceId::XML) && self.name == "lang"
    }
}

impl<'a> Tokens<'a> {
    pub fn new(input: &'a str, scope: Scope<'a>, limits: Limits) -> Tokens<'a> {
        Tokens {
            input,
            at: 0,
            scope,
            attributes: SmallVec::new(),
            hazard: None,
            limits,
            open: SmallVec::new(),
            elements: 0,
            ended: false,
            work: 0,
        }
    }

    /// Returns the next token, or `None` at the end of the input, even inside an element.
    pub fn next(&mut self) -> Result<Option<Token<'a>>, StreamError> {
        if std::mem::take(&mut self.ended) {
            self.scope.leave();
        }
        let rest = self.input.get(self.at..).unwrap_or_default();
        let token = match rest.as_bytes() {
            [] => return Ok(None),
            [b'<', b'/', ..] => self.end(&rest[2..]),
            [b'<', b'!' | b'?', ..] => self.cdata(rest),
            [b'<', ..] => self.start(&rest[1..]),
            [b'&', ..] => self.character(&rest[1..]),
            _ => self.text(rest),
        };
        token.map(Some)
    }

    /// Returns the number of bytes read plus the comparisons made.
    pub fn work(&self) -> u64 {
        self.position() as u64 + self.work + self.scope.work()
    }

    /// Returns the size to which the input may grow when it is serialized.
    ///
    /// Trusted input has a limit too, because a long namespace that is repeated for each use of its
    /// prefix grows quadratically. Escaping enlarges text at most sixfold.
    pub fn max_output_bytes(&self) -> usize {
        match self.limits.canonical_bytes() {
            usize::MAX => 8 * self.input.len() + (1 << 20),
            limit => limit,
        }
    }

    /// Returns the number of bytes read.
    pub fn position(&self) -> usize {
        self.at
    }

    /// Reads up to the next markup or reference. For plain text, one pass both validates it and
    /// finds its end.
    fn text(&mut self, rest: &'a str) -> Result<Token<'a>, StreamError> {
        let plain = chars::plain_text(rest);
        let after = &rest.as_bytes()[plain..];
        if matches!(after, [] | [b'<' | b'&', ..]) {
            self.at += plain;
            return Ok(Token::Text(Text {
                text: Cow::Borrowed(&rest[..plain]),
                plain: true,
            }));
        }
        let end = plain + memchr2(b'<', b'&', after).unwrap_or(after.len());
        self.at += end;
        text(&rest[..end], true).map(Token::Text)
    }

    /// Reads a reference, after its `&`.
    fn character(&mut self, rest: &'a str) -> Result<Token<'a>, StreamError> {
        let end = memchr3(b';', b'&', b'<', rest.as_bytes());
        let end = end.filter(|end| rest.as_bytes()[*end] == b';');
        let end = end.ok_or_else(invalid_markup)?;
        self.at += end + "&;".len();
        reference(&rest[..end]).map(Token::Character)
    }

    /// Reads markup that starts with `<!` or `<?`, of which only CDATA is allowed.
    #[cold]
    fn cdata(&mut self, rest: &'a str) -> Result<Token<'a>, StreamError> {
        if let Some(content) = rest.strip_prefix("<![CDATA[") {
            let (content, _) = content.split_once("]]>").ok_or_else(invalid_markup)?;
            self.at += content.len() + "<![CDATA[]]>".len();
            return text(content, false).map(Token::Text);
        }
        Err(match rest.as_bytes() {
            [_, b'?', ..] => StreamError::restricted_xml("processing instructions are not allowed"),
            [_, _, b'-', b'-', ..] => StreamError::restricted_xml("comments are not allowed"),
            [_, _, b'D' | b'd', ..] => StreamError::restricted_xml("a DTD is not allowed"),
            _ => invalid_markup(),
        })
    }

    /// Reads a start tag, after its `<`.
    fn start(&mut self, rest: &'a str) -> Result<Token<'a>, StreamError> {
        self.elements += 1;
        if self.elements > self.limits.elements {
            return Err(StreamError::exceeded(Exceeded::Elements));
        }
        if self.open.len() >= self.limits.depth.min(super::DEPTH_MAX) {
            return Err(StreamError::exceeded(Exceeded::Depth));
        }
        let mut tag = TagReader::new(rest);
        let mut name = tag.name()?;
        let written = &rest[..tag.position()];
        if name.local.len() > NAME_MAX_BYTES && self.report(Hazard::LongName) {
            name.local = &name.local[..name.local.floor_char_boundary(NAME_MAX_BYTES)];
        }
        self.scope.enter();
        self.read_attributes(&mut tag)?;
        let empty = match rest.as_bytes()[tag.position()..] {
            [b'>', ..] => false,
            [b'/', b'>', ..] => true,
            _ => return Err(invalid_markup()),
        };
        self.at += tag.position() + "<>".len() + usize::from(empty);
        // The element's own declarations are in force for its own name.
        let namespace = match name.prefix {
            "" => self.scope.default_namespace(),
            "xml" => {
                return Err(StreamError::not_well_formed(
                    "an element with the prefix 'xml'",
                ));
            }
            prefix => self.scope.resolve(prefix)?,
        };
        if !empty {
            self.open.push((written, name.local));
        }
        self.ended = empty;
        Ok(Token::Start(Start {
            name: name.local,
            namespace,
            empty,
        }))
    }

    /// Reads an end tag, after its `</`.
    fn end(&mut self, rest: &'a str) -> Result<Token<'a>, StreamError> {
        let (written, local) = self.open.pop().ok_or_else(invalid_markup)?;
        let after = rest.as_bytes().strip_prefix(written.as_bytes());
        let after = after.ok_or_else(invalid_markup)?;
        let spaces = after.iter().take_while(|byte| chars::is_space(**byte));
        let spaces = spaces.count();
        if after.get(spaces) != Some(&b'>') {
            return Err(invalid_markup());
        }
        self.at += written.len() + spaces + "</>".len();
        self.ended = true;
        Ok(Token::End(local))
    }

    /// Separates declarations from attributes, and resolves prefixes once all declarations are
    /// known.
    fn read_attributes(&mut self, tag: &mut TagReader<'a>) -> Result<(), StreamError> {
        self.attributes.clear();
        let mut count = 0;
        while let Some((name, value)) = tag.attribute()? {
            count += 1;
            if count > self.limits.attributes {
                return Err(StreamError::exceeded(Exceeded::Attributes));
            }
            match (name.prefix, name.local) {
                ("", "xmlns") => self.declare("", value)?,
                ("xmlns", prefix) => self.declare(prefix, value)?,
                // A stream is one document, in which libxml2 rejects a repeated ID.
                ("xml", "id") if self.report(Hazard::XmlId) => {}
                (prefix, name)
                    if prefix.len().max(name.len()) > NAME_MAX_BYTES
                        && self.report(Hazard::LongName) => {}
                (prefix, name) => {
                    let Value { text: value, plain } = value;
                    self.attributes.push(Attribute {
                        prefix,
                        name,
                        namespace: None,
                        value,
                        plain,
                    });
                }
            }
        }
        for at in 0..self.attributes.len() {
            let (before, rest) = self.attributes.split_at_mut(at);
            let Some(attribute) = rest.first_mut() else {
                break;
            };
            if !attribute.prefix.is_empty() {
                attribute.namespace = Some(self.scope.resolve(attribute.prefix)?);
            }
            self.work += at as u64;
            if before
                .iter()
                .any(|other| same_attribute(&self.scope, other, attribute))
            {
                return Err(StreamError::not_well_formed("a duplicate attribute"));
            }
        }
        Ok(())
    }

    fn declare(&mut self, prefix: &'a str, mut name: Value<'a>) -> Result<(), StreamError> {
        if !uri::is_valid(name.text.as_bytes()) && self.report(Hazard::Namespace) {
            name.text = Cow::Owned(uri::repair(&name.text));
        }
        self.scope.declare(prefix, name)
    }

    /// Records a hazard, or returns true if the input is trusted: the caller then repairs it.
    #[cold]
    fn report(&mut self, hazard: Hazard) -> bool {
        let is_trusted = self.limits == Limits::TRUSTED;
        if !is_trusted {
            self.hazard.get_or_insert(hazard);
        }
        is_trusted
    }
}

#[cold]
fn invalid_markup() -> StreamError {
    StreamError::not_well_formed("markup that is not well-formed")
}

/// Returns whether two attributes have the same local name and namespace, which Namespaces in XML
/// 1.0 section 6.3 forbids.
fn same_attribute(scope: &Scope, left: &Attribute, right: &Attribute) -> bool {
    left.name == right.name
        && match (left.namespace, right.namespace) {
            (None, None) => true,
            (Some(left), Some(right)) => scope.same(left, right),
            _ => false,
        }
}

/// Checks text and normalises its line ends (XML 1.0 section 2.11). `]]>` is not allowed outside of
/// CDATA.
fn text(raw: &str, outside: bool) -> Result<Text<'_>, StreamError> {
    let plain = chars::plain_text(raw);
    if plain == raw.len() {
        return Ok(Text {
            text: Cow::Borrowed(raw),
            plain: true,
        });
    }
    if outside && raw.contains("]]>") {
        return Err(StreamError::not_well_formed("']]>' in text"));
    }
    for character in raw[plain..].chars() {
        legal(character)?;
    }
    let text = if raw.contains('\r') {
        Cow::Owned(raw.replace("\r\n", "\n").replace('\r', "\n"))
    } else {
        Cow::Borrowed(raw)
    };
    Ok(Text { text, plain: false })
}

/// Returns the character if XML allows it, and an error otherwise.
pub fn legal(character: char) -> Result<char, StreamError> {
    if chars::is_char(character) {
        Ok(character)
    } else {
        Err(StreamError::not_well_formed(
            "a character that XML does not allow",
        ))
    }
}

/// Resolves a reference, given the text between `&` and `;`.
pub fn reference(name: &str) -> Result<char, StreamError> {
    match name {
        "lt" => return Ok('<'),
        "gt" => return Ok('>'),
        "amp" => return Ok('&'),
        "apos" => return Ok('\''),
        "quot" => return Ok('"'),
        _ => {}
    }
    let Some(number) = name.strip_prefix('#') else {
        return if name.split(':').all(chars::is_name) {
            Err(StreamError::restricted_xml(
                "only predefined entities are allowed",
            ))
        } else {
            Err(StreamError::not_well_formed("an invalid reference"))
        };
    };
    let (digits, radix) = match number.strip_prefix('x') {
        Some(digits) => (digits, 16),
        None => (number, 10),
    };
    // `from_str_radix` would accept a sign.
    let is_number = !digits.is_empty() && digits.chars().all(|digit| digit.is_digit(radix));
    is_number
        .then(|| u32::from_str_radix(digits, radix).ok())
        .flatten()
        .and_then(char::from_u32)
        .filter(|character| chars::is_char(*character))
        .ok_or_else(|| StreamError::not_well_formed("a character reference to no character"))
}
