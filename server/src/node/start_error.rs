//! Errors that prevent a node from starting.

use std::net::SocketAddr;
use std::path::PathBuf;

use meerkat_modules::push::gateway::GatewayError;
use meerkat_net::http_client::HttpError;
use meerkat_net::tls::{CaFileError, CertificateError};
use meerkat_storage::StoreError;

use crate::membership::OpenError;

/// A start-up error. Its message is meant for the operator.
#[derive(Debug)]
pub enum StartError {
    /// The data directory cannot be created or written.
    DataDir {
        /// The path of the data directory.
        folder: PathBuf,
        /// The error from the file system.
        error: std::io::Error,
    },
    /// A store or another storage backend could not be opened or read.
    Store(StoreError),
    /// The modules could not be installed, with one message per error.
    Modules(Vec<String>),
    /// The event stream could not be opened.
    Events(String),
    /// A configured file or value is unusable. The message names the configuration key.
    Setting(String),
    /// The HTTP client for the trace collector could not be created from `tracing.ca`.
    Tracing(HttpError),
    /// The CA certificates for federation (`s2s.ca`) could not be loaded.
    Authorities(CaFileError),
    /// The push gateway could not be created.
    PushGateway(GatewayError),
    /// The node cannot take part in its cluster.
    Cluster(OpenError),
    /// TLS certificates could not be loaded.
    Certificates(Vec<CertificateError>),
    /// A listener could not be bound.
    Listen {
        /// The address of the listener.
        address: SocketAddr,
        /// The configuration key that sets the port.
        key: String,
        /// The error from the operating system.
        error: std::io::Error,
    },
}

impl std::fmt::Display for StartError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            StartError::DataDir { folder, error } => write!(
                f,
                "failed to use the data directory {}: {error}; specify another with --data or general.data_dir",
                folder.display()
            ),
            StartError::Store(error) => error.fmt(f),
            StartError::Modules(errors) => f.write_str(&errors.join("\n")),
            StartError::Events(error) | StartError::Setting(error) => f.write_str(error),
            StartError::Tracing(error) => write!(f, "tracing.ca: {error}"),
            StartError::Authorities(why) => write!(f, "s2s.ca: {why}"),
            StartError::PushGateway(error) => error.fmt(f),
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
