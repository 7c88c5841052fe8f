//! The tests that only the long form runs.

mod deletion;
mod races;
