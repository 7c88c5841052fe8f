//! Parses terms as `io:format` prints them with `~p` or `~w`. Expressions are not evaluated.

use super::limits::Budget;
use super::term::from_latin1;
use super::{Term, TermError, quoted};

/// Parses one term, with or without a final full stop.
pub fn parse_text(input: &[u8]) -> Result<Term, TermError> {
    let mut parser = TextParser::new(input)?;
    let term = parser.term(0)?;
    parser.accept(b".");
    match parser.peek() {
        None => Ok(term),
        Some(_) => Err(parser.error()),
    }
}

/// Parses only the first `count` elements of a tuple.
pub fn parse_tuple_start(input: &[u8], count: usize) -> Result<Vec<Term>, TermError> {
    let mut parser = TextParser::new(input)?;
    let element = |index| {
        parser.require(if index == 0 { b"{" } else { b"," })?;
        parser.term(1)
    };
    (0..count).map(element).collect()
}

struct TextParser<'a> {
    rest: &'a [u8],
    input_bytes: usize,
    budget: Budget,
}

impl<'a> TextParser<'a> {
    fn new(input: &'a [u8]) -> Result<TextParser<'a>, TermError> {
        Ok(TextParser {
            rest: input,
            input_bytes: input.len(),
            budget: Budget::for_input(input)?,
        })
    }

    fn term(&mut self, depth: usize) -> Result<Term, TermError> {
        self.budget.spend(1, depth)?;
        match self.peek() {
            Some(b'<') if self.accept(b"<<") => self.binary(),
            Some(b'#') if self.accept(b"#{") => self.map(depth + 1),
            Some(b'{') => self.tuple(depth + 1),
            Some(b'[') => self.list(depth + 1),
            Some(b'"') => self.string(depth),
            Some(b'\'') => self.quoted_atom(),
            Some(b'a'..=b'z' | 0xdf..) => Ok(self.atom()),
            Some(b'-' | b'0'..=b'9') => self.number(),
            Some(b'<' | b'#') => self.opaque(),
            _ => Err(self.error()),
        }
    }

    fn tuple(&mut self, depth: usize) -> Result<Term, TermError> {
        self.require(b"{")?;
        let items = self.elements(depth)?;
        self.require(b"}")?;
        Ok(Term::Tuple(items))
    }

    fn list(&mut self, depth: usize) -> Result<Term, TermError> {
        self.require(b"[")?;
        let items = self.elements(depth)?;
        let list = if self.accept(b"|") {
            Term::list_with_tail(items, self.term(depth)?)
        } else {
            Term::List(items)
        };
        self.require(b"]")?;
        Ok(list)
    }

    fn elements(&mut self, depth: usize) -> Result<Vec<Term>, TermError> {
        let mut items = Vec::new();
        let mut has_more = !matches!(self.peek(), Some(b'}' | b']'));
        while has_more {
            items.push(self.term(depth)?);
            has_more = self.accept(b",");
        }
        Ok(items)
    }

    fn map(&mut self, depth: usize) -> Result<Term, TermError> {
        let mut entries = Vec::new();
        let mut has_more = self.peek() != Some(b'}');
        while has_more {
            let key = self.term(depth)?;
            self.require(b"=>")?;
            entries.push((key, self.term(depth)?));
            has_more = self.accept(b",");
        }
        self.require(b"}")?;
        Ok(Term::Map(entries))
    }

    fn binary(&mut self) -> Result<Term, TermError> {
        let mut bytes = Vec::new();
        let mut has_more = self.peek() != Some(b'>');
        while has_more {
            self.segment(&mut bytes).ok_or_else(|| self.error())?;
            has_more = self.accept(b",");
        }
        self.require(b">>")?;
        Ok(Term::Binary(bytes))
    }

    fn segment(&mut self, out: &mut Vec<u8>) -> Option<()> {
        if self.peek()? != b'"' {
            let digits = self.take_while(|byte| byte.is_ascii_digit());
            out.push(str::from_utf8(digits).ok()?.parse().ok()?);
            return Some(());
        }
        let text = self.quoted()?;
        if self.accept(b"/utf8") {
            out.extend_from_slice(quoted::unicode(text)?.as_bytes());
            return Some(());
        }
        quoted::append_bytes(text, out)
    }

    fn string(&mut self, depth: usize) -> Result<Term, TermError> {
        let mut bytes = Vec::new();
        let appended = self
            .quoted()
            .and_then(|text| quoted::append_bytes(text, &mut bytes));
        appended.ok_or_else(|| self.error())?;
        self.budget.spend(bytes.len(), depth)?;
        Ok(Term::string(&bytes))
    }

    fn quoted_atom(&mut self) -> Result<Term, TermError> {
        let name = self.quoted().and_then(quoted::unicode);
        name.map(Term::Atom).ok_or_else(|| self.error())
    }

    /// Takes the text between two quotes. Without a closing quote, it takes the whole input.
    fn quoted(&mut self) -> Option<&'a [u8]> {
        let (quote, text) = std::mem::take(&mut self.rest).split_first()?;
        let end = quoted::end(text, *quote)?;
        self.rest = &text[end + 1..];
        Some(&text[..end])
    }

    fn atom(&mut self) -> Term {
        let is_letter =
            |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'@' | 0xc0..);
        Term::Atom(from_latin1(self.take_while(is_letter)))
    }

    fn number(&mut self) -> Result<Term, TermError> {
        let (start, error) = (self.rest, self.error());
        self.take_while(|byte| matches!(byte, b'-' | b'0'..=b'9'));
        let is_float = matches!(self.rest, [b'.', b'0'..=b'9', ..]);
        if is_float {
            self.require(b".")?;
            self.take_while(|byte| matches!(byte, b'0'..=b'9' | b'e' | b'E' | b'+' | b'-'));
        }
        let text = str::from_utf8(&start[..start.len() - self.rest.len()]).unwrap_or_default();
        if is_float {
            text.parse().map(Term::Float).map_err(|_| error)
        } else {
            text.parse().map(Term::Integer).map_err(|_| error)
        }
    }

    /// Skips a value such as `<0.81.0>` or `#Ref<0.1.2.3>`.
    fn opaque(&mut self) -> Result<Term, TermError> {
        self.take_while(|byte| byte == b'#' || byte.is_ascii_alphabetic());
        self.require(b"<")?;
        self.take_while(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'.' | b'_'));
        self.require(b">")?;
        Ok(Term::Opaque)
    }

    /// Skips white space, and returns the next byte.
    fn peek(&mut self) -> Option<u8> {
        self.rest = self.rest.trim_ascii_start();
        self.rest.first().copied()
    }

    fn accept<const N: usize>(&mut self, token: &[u8; N]) -> bool {
        self.peek();
        let is_next = self.rest.first_chunk() == Some(token);
        if is_next {
            self.rest = &self.rest[N..];
        }
        is_next
    }

    fn require<const N: usize>(&mut self, token: &[u8; N]) -> Result<(), TermError> {
        if self.accept(token) {
            Ok(())
        } else {
            Err(self.error())
        }
    }

    fn take_while(&mut self, is_wanted: impl Fn(u8) -> bool) -> &'a [u8] {
        let end = self.rest.iter().position(|byte| !is_wanted(*byte));
        let (taken, rest) = self.rest.split_at(end.unwrap_or(self.rest.len()));
        self.rest = rest;
        taken
    }

    fn error(&self) -> TermError {
        match self.rest.len() {
            0 => TermError::Truncated,
            remaining => TermError::Syntax(self.input_bytes - remaining),
        }
    }
}
