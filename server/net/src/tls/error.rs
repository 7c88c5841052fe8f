//! Certificate and handshake errors.

use std::path::PathBuf;
use std::{fmt, io};

/// A certificate or key that cannot be used. Its text names the configuration key, the file and the
/// reason.
#[derive(Debug)]
pub struct CertificateError {
    /// The full configuration key, such as `tls.certificates[0].key`.
    pub key: String,
    /// The affected file.
    pub file: PathBuf,
    /// The cause.
    pub kind: CertificateErrorKind,
}

impl std::error::Error for CertificateError {}

impl fmt::Display for CertificateError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {} {}", self.key, self.file.display(), self.kind)
    }
}

/// The cause of a certificate error. Its text completes a sentence that starts with the file name.
#[derive(Debug)]
pub enum CertificateErrorKind {
    /// The file does not exist or cannot be read.
    Unreadable(io::Error),
    /// The self-signed certificate cannot be written.
    Unwritable(io::Error),
    /// The file is larger than this many bytes.
    TooLarge(u64),
    /// The file is DER or PKCS #12 instead of PEM.
    Binary,
    /// A PEM section contains certificates in an unsupported format.
    Unsupported {
        /// The section's label, such as `PKCS7`.
        label: String,
        /// The line of its BEGIN marker.
        line: usize,
        /// The command that converts the format.
        converter: &'static str,
    },
    /// The key belongs to the certificate at this position of the chain, counted from 1.
    WrongOrder(usize),
    /// A PEM section is truncated or corrupt.
    NotPem(String),
    /// The file contains no PEM certificate.
    NoCertificate,
    /// The file contains no PEM private key.
    NoKey,
    /// The key is protected by a passphrase.
    EncryptedKey,
    /// The certificate's DER encoding is invalid.
    BadCertificate(String),
    /// The key is corrupt, or its type is not supported for TLS.
    BadKey(String),
    /// The key is valid, but does not match the certificate.
    KeyMismatch {
        /// The certificate's file.
        certificate: PathBuf,
    },
    /// The certificate would replace the only one of a served domain, without covering that domain.
    DropsDomain {
        /// The served domain.
        domain: String,
        /// The names in the new certificate.
        names: Vec<String>,
    },
    /// Generating a self-signed certificate for the served domains failed.
    NotSigned(String),
}

impl fmt::Display for CertificateErrorKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        use CertificateErrorKind::*;
        match self {
            Unreadable(error) => write!(f, "cannot be read: {error}"),
            Unwritable(error) => write!(f, "cannot be written: {error}"),
            TooLarge(limit) => write!(f, "is larger than {limit} bytes"),
            Binary => write!(
                f,
                "is binary (DER or PKCS #12); convert it to PEM with openssl"
            ),
            Unsupported {
                label,
                line,
                converter,
            } => {
                write!(
                    f,
                    "has an unsupported {label} section at line {line}; convert it with `{converter}`"
                )
            }
            WrongOrder(position) => {
                write!(
                    f,
                    "has the server's certificate at position {position}; put it first, before its chain"
                )
            }
            NotPem(reason) => write!(f, "is not PEM: {reason}"),
            NoCertificate => write!(f, "holds no certificate in PEM"),
            NoKey => write!(f, "holds no private key in PEM"),
            EncryptedKey => write!(f, "holds a key with a passphrase; remove the passphrase"),
            BadCertificate(reason) => {
                write!(f, "holds a certificate that cannot be used: {reason}")
            }
            BadKey(reason) => write!(f, "holds a private key that cannot be used: {reason}"),
            KeyMismatch { certificate } => {
                write!(
                    f,
                    "holds a key that does not belong to the certificate in {}",
                    certificate.display()
                )
            }
            DropsDomain { domain, names } => {
                write!(
                    f,
                    "is for {}, and would leave {domain} without a certificate",
                    names.join(", ")
                )
            }
            NotSigned(reason) => write!(f, "cannot be generated: {reason}"),
        }
    }
}

/// The reason why a TLS handshake failed.
#[derive(Debug)]
pub enum AcceptError {
    /// The handshake timed out.
    TimedOut,
    /// The client closed the connection during the handshake.
    Closed,
    /// The TCP connection failed.
    Io(io::Error),
    /// The data was not TLS, or the two sides have no parameters in common. An alert was sent to
    /// the client.
    Refused(rustls::Error),
}

impl AcceptError {
    /// Returns a short name for the kind of error, for metrics.
    pub fn kind(&self) -> &'static str {
        match self {
            AcceptError::TimedOut => "timeout",
            AcceptError::Closed => "closed",
            AcceptError::Io(_) => "io",
            AcceptError::Refused(_) => "refused",
        }
    }
}

impl std::error::Error for AcceptError {}

impl fmt::Display for AcceptError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            AcceptError::TimedOut => write!(f, "the TLS handshake timed out"),
            AcceptError::Closed => write!(
                f,
                "the client closed the connection during the TLS handshake"
            ),
            AcceptError::Io(error) => {
                write!(f, "the connection failed during the TLS handshake: {error}")
            }
            AcceptError::Refused(error) => write!(f, "the TLS handshake failed: {error}"),
        }
    }
}

/// Extracts the rustls error, which arrives wrapped in an I/O error.
impl From<io::Error> for AcceptError {
    fn from(error: io::Error) -> Self {
        if error.kind() == io::ErrorKind::UnexpectedEof {
            return AcceptError::Closed;
        }
        match error.downcast::<rustls::Error>() {
            Ok(error) => AcceptError::Refused(error),
            Err(error) => AcceptError::Io(error),
        }
    }
}
