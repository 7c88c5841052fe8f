//! The limits and errors that both parsers share.

use crate::RowError;

/// The maximum size of one term's encoding, also after decompression.
pub const TERM_BYTES: usize = 32 << 20;
/// The maximum number of values in one term. It limits the memory of a parsed term.
pub const VALUES: usize = 2_000_000;
/// The maximum nesting. Each level of XML takes two.
pub const DEPTH: usize = 400;

/// The reason why bytes are not an Erlang term. It never quotes them.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum TermError {
    /// The input ends within the term.
    #[error("the Erlang term is truncated")]
    Truncated,
    /// The byte at this offset does not continue the term.
    #[error("invalid Erlang term at byte {0}")]
    Syntax(usize),
    /// The external format has a type that stored data never contains.
    #[error("unsupported Erlang type with tag {0}")]
    UnsupportedTag(u8),
    /// The zlib stream is corrupt, or does not have the declared length.
    #[error("the compressed Erlang term is corrupt")]
    Compression,
    /// The term has too many bytes or values.
    #[error("the Erlang term exceeds {TERM_BYTES} bytes or {VALUES} values")]
    TooLarge,
    /// The term is nested too deeply.
    #[error("the Erlang term is nested more than {DEPTH} levels deep")]
    TooDeep,
}

impl From<TermError> for RowError {
    fn from(error: TermError) -> RowError {
        RowError::format(error)
    }
}

/// The number of values that a parser may still create.
pub struct Budget(usize);

impl Budget {
    pub fn for_input(input: &[u8]) -> Result<Budget, TermError> {
        if input.len() > TERM_BYTES {
            return Err(TermError::TooLarge);
        }
        Ok(Budget(VALUES))
    }

    pub fn spend(&mut self, values: usize, depth: usize) -> Result<(), TermError> {
        if depth > DEPTH {
            return Err(TermError::TooDeep);
        }
        self.0 = self.0.checked_sub(values).ok_or(TermError::TooLarge)?;
        Ok(())
    }
}
