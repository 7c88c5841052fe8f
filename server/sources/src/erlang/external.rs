//! Parses the output of `term_to_binary` (ERTS User's Guide, "External Term Format").
//!
//! | Bytes | Meaning |
//! |---|---|
//! | 131, tag, data | a term |
//! | 131, 80, size (4 bytes), zlib stream | the same tag and data, compressed |

use flate2::{Decompress, FlushDecompress, Status};

use super::limits::{Budget, TERM_BYTES};
use super::term::from_latin1;
use super::{Term, TermError};

const VERSION: u8 = 131;
const NEW_FLOAT: u8 = 70;
const COMPRESSED: u8 = 80;
const SMALL_INTEGER: u8 = 97;
const INTEGER: u8 = 98;
const ATOM: u8 = 100;
const SMALL_TUPLE: u8 = 104;
const LARGE_TUPLE: u8 = 105;
const NIL: u8 = 106;
const STRING: u8 = 107;
const LIST: u8 = 108;
const BINARY: u8 = 109;
const SMALL_BIG: u8 = 110;
const SMALL_ATOM: u8 = 115;
const MAP: u8 = 116;
const ATOM_UTF8: u8 = 118;
const SMALL_ATOM_UTF8: u8 = 119;

/// Parses one term, which may be compressed.
pub fn parse_external(input: &[u8]) -> Result<Term, TermError> {
    match input {
        [VERSION, COMPRESSED, compressed @ ..] => parse_tagged(&inflate(compressed)?),
        [VERSION, tagged @ ..] => parse_tagged(tagged),
        [] => Err(TermError::Truncated),
        _ => Err(TermError::Syntax(0)),
    }
}

fn inflate(input: &[u8]) -> Result<Vec<u8>, TermError> {
    let (size, stream) = input.split_first_chunk().ok_or(TermError::Truncated)?;
    let size = u32::from_be_bytes(*size) as usize;
    if size > TERM_BYTES {
        return Err(TermError::TooLarge);
    }
    // The decompressor never grows the buffer.
    let mut out = Vec::with_capacity(size);
    match Decompress::new(true).decompress_vec(stream, &mut out, FlushDecompress::Finish) {
        Ok(Status::StreamEnd) if out.len() == size => Ok(out),
        _ => Err(TermError::Compression),
    }
}

fn parse_tagged(input: &[u8]) -> Result<Term, TermError> {
    let mut parser = ExternalParser {
        input,
        offset: 0,
        budget: Budget::for_input(input)?,
    };
    let term = parser.term(0)?;
    if parser.offset < input.len() {
        return Err(TermError::Syntax(parser.offset));
    }
    Ok(term)
}

struct ExternalParser<'a> {
    input: &'a [u8],
    offset: usize,
    budget: Budget,
}

impl<'a> ExternalParser<'a> {
    fn term(&mut self, depth: usize) -> Result<Term, TermError> {
        self.budget.spend(1, depth)?;
        match self.array()? {
            [SMALL_TUPLE] => self.elements::<1>(depth + 1).map(Term::Tuple),
            [LARGE_TUPLE] => self.elements::<4>(depth + 1).map(Term::Tuple),
            [LIST] => self.list(depth + 1),
            [MAP] => self.map(depth + 1),
            [tag] => self.leaf(tag, depth),
        }
    }

    fn leaf(&mut self, tag: u8, depth: usize) -> Result<Term, TermError> {
        Ok(match tag {
            BINARY => Term::Binary(self.sized::<4>()?.to_vec()),
            NIL => Term::List(Vec::new()),
            ATOM => Term::Atom(from_latin1(self.sized::<2>()?)),
            SMALL_ATOM => Term::Atom(from_latin1(self.sized::<1>()?)),
            ATOM_UTF8 => self.utf8_atom::<2>()?,
            SMALL_ATOM_UTF8 => self.utf8_atom::<1>()?,
            SMALL_INTEGER => Term::Integer(u8::from_be_bytes(self.array()?).into()),
            INTEGER => Term::Integer(i32::from_be_bytes(self.array()?).into()),
            SMALL_BIG => self.big_integer()?,
            NEW_FLOAT => Term::Float(f64::from_be_bytes(self.array()?)),
            STRING => {
                let bytes = self.sized::<2>()?;
                self.budget.spend(bytes.len(), depth)?;
                Term::string(bytes)
            }
            _ => return Err(TermError::UnsupportedTag(tag)),
        })
    }

    fn elements<const N: usize>(&mut self, depth: usize) -> Result<Vec<Term>, TermError> {
        // The declared length is not trusted, so nothing is allocated in advance.
        let mut items = Vec::new();
        for _ in 0..self.length::<N>()? {
            items.push(self.term(depth)?);
        }
        Ok(items)
    }

    fn list(&mut self, depth: usize) -> Result<Term, TermError> {
        let items = self.elements::<4>(depth)?;
        Ok(Term::list_with_tail(items, self.term(depth)?))
    }

    fn map(&mut self, depth: usize) -> Result<Term, TermError> {
        let mut entries = Vec::new();
        for _ in 0..self.length::<4>()? {
            entries.push((self.term(depth)?, self.term(depth)?));
        }
        Ok(Term::Map(entries))
    }

    fn utf8_atom<const N: usize>(&mut self) -> Result<Term, TermError> {
        let error = TermError::Syntax(self.offset);
        let name = str::from_utf8(self.sized::<N>()?).map_err(|_| error)?;
        Ok(Term::Atom(name.to_owned()))
    }

    fn big_integer(&mut self) -> Result<Term, TermError> {
        let error = TermError::Syntax(self.offset);
        let [length, sign] = self.array()?;
        let mut digits = self.take(length.into())?.iter().rev();
        let value = digits.try_fold(0i128, |sum, digit| {
            sum.checked_mul(256)?.checked_add((*digit).into())
        });
        let value = value.ok_or(error)?;
        Ok(Term::Integer(if sign == 0 { value } else { -value }))
    }

    /// Takes a length of `N` bytes, and then that many bytes.
    fn sized<const N: usize>(&mut self) -> Result<&'a [u8], TermError> {
        let length = self.length::<N>()?;
        self.take(length)
    }

    fn length<const N: usize>(&mut self) -> Result<usize, TermError> {
        let bytes = self.take(N)?.iter();
        Ok(bytes.fold(0, |sum, byte| (sum << 8) | usize::from(*byte)))
    }

    fn array<const N: usize>(&mut self) -> Result<[u8; N], TermError> {
        self.take(N)?.try_into().map_err(|_| TermError::Truncated)
    }

    fn take(&mut self, count: usize) -> Result<&'a [u8], TermError> {
        let taken = self.input[self.offset..]
            .get(..count)
            .ok_or(TermError::Truncated)?;
        self.offset += count;
        Ok(taken)
    }
}
