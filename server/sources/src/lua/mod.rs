//! A lexer for Lua, and a parser for the Lua data that Prosody stores. Nothing is executed.

mod lexer;
mod literals;
mod parser;
#[cfg(test)]
mod tests;
mod value;

pub use lexer::{Lexer, Token};
pub use parser::{parse_data, parse_item};
pub use value::{Table, Value};

/// Some editors begin a file with this mark, which Lua skips.
pub(crate) const BYTE_ORDER_MARK: &[u8] = b"\xef\xbb\xbf";
/// The maximum size of a data file or of one list item.
pub const MAX_BYTES: usize = 32 << 20;
/// The maximum number of keys and values in it, which limits the memory of the result.
const MAX_VALUES: usize = 1_000_000;
/// Prosody's serializer refuses to nest tables more deeply.
const MAX_DEPTH: usize = 127;

/// A syntax error. It quotes no input, which can contain passwords.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {kind}")]
pub struct LuaError {
    /// The line on which the offending token begins. The first line is 1.
    pub line: u64,
    /// The cause.
    pub kind: LuaErrorKind,
}

/// The cause of a [`LuaError`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum LuaErrorKind {
    /// The input ends inside a value, string or comment.
    #[error("unexpected end of the Lua text; it may be truncated")]
    Truncated,
    /// A short string contains a line break.
    #[error("unfinished Lua string")]
    UnfinishedString,
    /// A backslash is followed by no valid escape.
    #[error("invalid escape sequence in a Lua string")]
    InvalidEscape,
    /// A numeral is malformed.
    #[error("invalid Lua number")]
    InvalidNumber,
    /// No token begins with a byte.
    #[error("invalid character in Lua text")]
    InvalidCharacter,
    /// The file system extended the file, but did not write the data.
    #[error("NUL bytes in place of Lua text; a crash may have lost a write")]
    NulBytes,
    /// A required token is absent.
    #[error("expected `{0}` in Lua data")]
    Expected(&'static str),
    /// A value would have to be computed.
    #[error("expected a constant; Lua code is not executed")]
    NotConstant,
    /// The value is followed by more than semicolons.
    #[error("unexpected text after the Lua value")]
    TrailingInput,
    /// The depth limit is exceeded.
    #[error("Lua tables are nested more than {MAX_DEPTH} levels deep")]
    TooDeep,
    /// A size limit is exceeded.
    #[error("the Lua data has more than {MAX_BYTES} bytes or {MAX_VALUES} values")]
    TooLarge,
}
