//! Erlang terms in text and in the external format, and Mnesia's text dumps.
//!
//! The parsers only build data, and have limits on size and depth. This module knows nothing about
//! the tables of a particular server.

mod dump;
mod external;
mod field;
mod limits;
mod quoted;
mod term;
#[cfg(test)]
mod tests;
mod text;
mod xmlel;

pub(crate) use dump::{Dump, DumpIndex, DumpRow, RowFailure};
pub use external::parse_external;
pub(crate) use field::Field;
pub use limits::TermError;
pub use term::Term;
pub use text::parse_text;
