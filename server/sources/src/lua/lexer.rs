//! Splits Lua source into tokens (Lua 5.4 manual, section 3.1).

use std::borrow::Cow;

use super::{BYTE_ORDER_MARK, LuaError, LuaErrorKind, literals};

/// The remaining operators. Each precedes its own prefixes.
const OPERATORS: [&str; 28] = [
    "(", ")", ",", "...", "..", "==", "~=", "<=", ">=", "<<", ">>", "//", "::", "+", "-", "*", "/",
    "%", "^", "#", "&", "~", "|", "<", ">", "=", ":", ".",
];

/// A token of Lua.
#[derive(Debug, Clone, PartialEq)]
pub enum Token<'a> {
    /// An identifier or a keyword.
    Name(&'a str),
    /// A short or long string, with its escapes resolved. It need not be UTF-8.
    String(Cow<'a, [u8]>),
    /// An integer. A minus sign is a token of its own.
    Integer(i64),
    /// A floating-point number.
    Float(f64),
    /// An operator or a punctuation mark.
    Symbol(&'static str),
}

/// Reads tokens, and skips whitespace and comments. A clone serves as lookahead.
#[derive(Debug, Clone)]
pub struct Lexer<'a> {
    source: &'a [u8],
    rest: &'a [u8],
    /// The offset of the last token. Lines are counted only on request.
    token_start: usize,
}

impl<'a> Lexer<'a> {
    /// Starts at the beginning of `source`, after a byte order mark.
    pub fn new(source: &'a [u8]) -> Lexer<'a> {
        Lexer {
            source,
            rest: source.trim_prefix(BYTE_ORDER_MARK),
            token_start: 0,
        }
    }

    /// Returns the next token, or `None` at the end of the source.
    pub fn next_token(&mut self) -> Result<Option<Token<'a>>, LuaError> {
        self.read_token().map_err(|kind| self.error(kind))
    }

    /// Returns the line on which the last token begins. The first line is 1.
    pub fn line(&self) -> u64 {
        1 + memchr::memchr_iter(b'\n', &self.source[..self.token_start]).count() as u64
    }

    pub(super) fn error(&self, kind: LuaErrorKind) -> LuaError {
        let line = self.line();
        LuaError { line, kind }
    }

    fn read_token(&mut self) -> Result<Option<Token<'a>>, LuaErrorKind> {
        self.skip_whitespace_and_comments()?;
        let (token, rest) = match self.rest {
            [] => return Ok(None),
            [quote @ (b'"' | b'\''), rest @ ..] => literals::short_string(rest, *quote)?,
            [b'[', b'[' | b'=', ..] => literals::long_string(self.rest)?,
            [b'[', rest @ ..] => (Token::Symbol("["), rest),
            [b']', rest @ ..] => (Token::Symbol("]"), rest),
            [b'{', rest @ ..] => (Token::Symbol("{"), rest),
            [b'}', rest @ ..] => (Token::Symbol("}"), rest),
            [b';', rest @ ..] => (Token::Symbol(";"), rest),
            [b'=', b' ', rest @ ..] => (Token::Symbol("="), rest),
            [b'0'..=b'9', ..] | [b'.', b'0'..=b'9', ..] => literals::number(self.rest)?,
            [b'a'..=b'z' | b'A'..=b'Z' | b'_', ..] => name(self.rest),
            [0, ..] => return Err(LuaErrorKind::NulBytes),
            _ => operator(self.rest)?,
        };
        self.rest = rest;
        Ok(Some(token))
    }

    fn skip_whitespace_and_comments(&mut self) -> Result<(), LuaErrorKind> {
        loop {
            while let [b' ' | b'\t'..=b'\r', rest @ ..] = self.rest {
                self.rest = rest;
            }
            self.token_start = self.source.len() - self.rest.len();
            let [b'-', b'-', comment @ ..] = self.rest else {
                return Ok(());
            };
            self.rest = if literals::long_bracket_level(comment).is_some() {
                literals::long_string(comment)?.1
            } else {
                &comment[memchr::memchr2(b'\n', b'\r', comment).unwrap_or(comment.len())..]
            };
        }
    }
}

fn name(input: &[u8]) -> (Token<'_>, &[u8]) {
    let (name, rest) =
        literals::split_ascii(input, |byte| byte.is_ascii_alphanumeric() || byte == b'_');
    (Token::Name(name), rest)
}

fn operator(input: &[u8]) -> literals::Lexed<'_> {
    OPERATORS
        .into_iter()
        .find_map(|text| Some((Token::Symbol(text), input.strip_prefix(text.as_bytes())?)))
        .ok_or(LuaErrorKind::InvalidCharacter)
}
