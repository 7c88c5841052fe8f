//! Helps people find a command: the overview in `--help`, and suggestions after a wrong guess.

pub mod overview;
pub mod suggestions;
