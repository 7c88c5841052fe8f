//! Errors of the load tool.

use std::fmt;
use std::io;

/// An error that ends a session, a step or the whole run.
#[derive(Debug)]
pub enum LoadError {
    /// A socket could not be opened, read or written.
    Socket(io::Error),
    /// The server closed the stream unexpectedly.
    Closed,
    /// The named step timed out.
    Timeout(&'static str),
    /// The server ended the stream with this `<stream:error/>`.
    Stream(String),
    /// The input cannot be split into stanzas, for this reason.
    Framing(&'static str),
    /// The server rejected the named step.
    Refused { step: &'static str, answer: String },
    /// The server does not offer a feature that the options require.
    NotOffered(String),
    /// The server's SCRAM message is invalid, for this reason.
    Scram(&'static str),
    /// The options are invalid or cannot be satisfied, for this reason.
    Options(String),
    /// The named file or `/proc` entry cannot be read.
    File(String),
    /// The `--hook` program failed, for this reason.
    Hook(String),
}

pub type Result<T> = std::result::Result<T, LoadError>;

impl fmt::Display for LoadError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            LoadError::Socket(error) => write!(f, "socket: {error}"),
            LoadError::Closed => f.write_str("the server closed the stream"),
            LoadError::Timeout(step) => write!(f, "timed out: {step}"),
            LoadError::Stream(text) => write!(f, "stream error: {text}"),
            LoadError::Framing(reason) => write!(f, "malformed stream: {reason}"),
            LoadError::Refused { step, answer } => write!(f, "{step} refused: {answer}"),
            LoadError::NotOffered(feature) => write!(f, "the server does not offer {feature}"),
            LoadError::Scram(reason) => write!(f, "SCRAM: {reason}"),
            LoadError::Options(reason) => write!(f, "options: {reason}"),
            LoadError::File(reason) => write!(f, "file: {reason}"),
            LoadError::Hook(reason) => write!(f, "hook: {reason}"),
        }
    }
}

impl From<io::Error> for LoadError {
    fn from(error: io::Error) -> Self {
        LoadError::Socket(error)
    }
}
