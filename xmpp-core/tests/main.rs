//! The integration tests of this crate. `tests/run` runs each module as a job of its own.

mod properties;
mod stream;
mod transcripts;
mod unicode;
