//! Why a node does not start.

use std::net::SocketAddr;
use std::path::PathBuf;

use meerkat_net::http_client::HttpError;
use meerkat_net::tls::CertificateError;
use meerkat_storage::StoreError;

use crate::membership::OpenError;

/// Each is a sentence that says what to do.
#[derive(Debug)]
pub enum StartError {
    /// The data folder cannot be made or written.
    DataDir {
        folder: PathBuf,
        error: std::io::Error,
    },
    Store(StoreError),
    Modules(Vec<String>),
    Events(String),
    /// A file or a value that a key names cannot be used; the sentence has the key.
    Setting(String),
    Tracing(HttpError),
    Authorities(String),
    /// It cannot be a node of its cluster.
    Cluster(OpenError),
    Certificates(Vec<CertificateError>),
    /// A port cannot be listened on.
    Listen {
        address: SocketAddr,
        key: String,
        error: std::io::Error,
    },
}

impl std::fmt::Display for StartError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            StartError::DataDir { folder, error } => write!(
                f,
                "the data folder {} cannot be used: {error}; name another by --data or general.data_dir",
                folder.display()
            ),
            StartError::Store(error) => error.fmt(f),
            StartError::Modules(errors) => f.write_str(&errors.join("\n")),
            StartError::Events(error) | StartError::Setting(error) => f.write_str(error),
            StartError::Tracing(error) => write!(f, "tracing.ca: {error}"),
            StartError::Authorities(why) => write!(f, "s2s.ca: {why}"),
            StartError::Cluster(error) => error.fmt(f),
            StartError::Certificates(errors) => {
                let lines: Vec<String> = errors.iter().map(|error| error.to_string()).collect();
                f.write_str(&lines.join("\n"))
            }
            StartError::Listen {
                address,
                key,
                error,
            } => {
                write!(f, "cannot listen on {address} ({key}): {error}")
            }
        }
    }
}

impl std::error::Error for StartError {}
