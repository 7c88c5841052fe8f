//! Errors that prevent a node from starting.

use std::net::SocketAddr;
use std::path::PathBuf;

use meerkat_backends::{AuthenticatorError, EventStreamError};
use meerkat_membership::OpenError;
use meerkat_modules::push::gateway::GatewayError;
use meerkat_net::http_client::HttpError;
use meerkat_net::tls::{CaFileError, CertificateError, ClientTrustError};
use meerkat_router::hooks::registry::ModuleConflict;
use meerkat_storage::StoreError;

/// A start-up error. Its message is meant for the operator.
#[derive(Debug, thiserror::Error)]
pub enum StartError {
    /// The data directory cannot be created or written.
    #[error("failed to use the data directory {}: {source}; specify another with --data or general.data_dir", .folder.display())]
    DataDir {
        /// The path of the data directory.
        folder: PathBuf,
        /// The error from the file system.
        source: std::io::Error,
    },
    /// A store or another storage backend could not be opened or read.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The modules conflict with each other.
    #[error("{}", lines(.0))]
    Modules(Vec<ModuleConflict>),
    /// The thread of the TURN server could not be started.
    #[error("failed to start the TURN server's thread: {0}")]
    TurnThread(std::io::Error),
    /// The event stream could not be opened.
    #[error(transparent)]
    Events(EventStreamError),
    /// The HTTP client of a webhook could not be created.
    #[error("webhook {name}: {source}")]
    Webhook {
        /// The name of the webhook.
        name: String,
        /// The cause.
        source: HttpError,
    },
    /// An authentication backend could not be opened.
    #[error(transparent)]
    Authenticator(AuthenticatorError),
    /// The file with this node's key for FAST tokens could not be read or created.
    #[error("{}: {source}; or set auth.fast.key", .file.display())]
    FastKey {
        /// The path of the key file.
        file: PathBuf,
        /// The error from the file system.
        source: std::io::Error,
    },
    /// The HTTP client for the trace collector could not be created from `tracing.ca`.
    #[error("tracing.ca: {0}")]
    Tracing(#[source] HttpError),
    /// The HTTP client for the message filter could not be created from `modules.filter.ca`.
    #[error("modules.filter.ca: {0}")]
    Filter(#[source] HttpError),
    /// The CA certificates for federation (`s2s.ca`) could not be loaded.
    #[error("s2s.ca: {0}")]
    Authorities(#[source] CaFileError),
    /// The CAs or the revocation lists for client certificates could not be loaded.
    #[error(transparent)]
    ClientTrust(#[from] ClientTrustError),
    /// The push gateway could not be created.
    #[error(transparent)]
    PushGateway(GatewayError),
    /// The node cannot take part in its cluster.
    #[error(transparent)]
    Cluster(OpenError),
    /// TLS certificates could not be loaded.
    #[error("{}", lines(.0))]
    Certificates(Vec<CertificateError>),
    /// A listener could not be bound.
    #[error("cannot listen on {address} ({key}): {source}")]
    Listen {
        /// The address of the listener.
        address: SocketAddr,
        /// The configuration key that sets the port.
        key: String,
        /// The error from the operating system.
        source: std::io::Error,
    },
}

/// Formats errors, one per line.
fn lines(errors: &[impl ToString]) -> String {
    let lines: Vec<String> = errors.iter().map(ToString::to_string).collect();
    lines.join("\n")
}
