//! Certificate and handshake errors.

use std::io;
use std::path::PathBuf;

/// A certificate or key that cannot be used. Its text names the configuration key, the file and the
/// reason.
#[derive(Debug, thiserror::Error)]
#[error("{key}: {file} {kind}")]
pub struct CertificateError {
    /// The full configuration key, such as `tls.certificates[0].key`.
    pub key: String,
    /// The affected file.
    pub file: PathBuf,
    /// The cause.
    pub kind: CertificateErrorKind,
}

/// The cause of a certificate error. Its text completes a sentence that starts with the file name.
#[derive(Debug, thiserror::Error)]
pub enum CertificateErrorKind {
    /// The file does not exist or cannot be read.
    #[error("cannot be read: {0}")]
    Unreadable(io::Error),
    /// The self-signed certificate cannot be written.
    #[error("cannot be written: {0}")]
    Unwritable(io::Error),
    /// The file is larger than this many bytes.
    #[error("is larger than {0} bytes")]
    TooLarge(u64),
    /// The file is DER or PKCS #12 instead of PEM.
    #[error("is binary (DER or PKCS #12); convert it to PEM with openssl")]
    Binary,
    /// A PEM section contains certificates in an unsupported format.
    #[error("has an unsupported {label} section; convert it with `{converter}`")]
    Unsupported {
        /// The section's label, such as `PKCS7`.
        label: &'static str,
        /// The command that converts the format.
        converter: &'static str,
    },
    /// The key belongs to the certificate at this position of the chain, counted from 1.
    #[error("has the server's certificate at position {0}; put it first, before its chain")]
    WrongOrder(usize),
    /// A PEM section is truncated or corrupt.
    #[error("is not PEM: {0}")]
    NotPem(String),
    /// The file contains no PEM certificate.
    #[error("holds no certificate in PEM")]
    NoCertificate,
    /// The file contains no PEM private key.
    #[error("holds no private key in PEM")]
    NoKey,
    /// The key is protected by a passphrase.
    #[error("holds a key with a passphrase; remove the passphrase")]
    EncryptedKey,
    /// The certificate's DER encoding is invalid.
    #[error("holds a certificate that cannot be used: {0}")]
    BadCertificate(String),
    /// The key is corrupt, or its type is not supported for TLS.
    #[error("holds a private key that cannot be used: {0}")]
    BadKey(String),
    /// The key is valid, but does not match the certificate.
    #[error("holds a key that does not belong to the certificate in {certificate}")]
    KeyMismatch {
        /// The certificate's file.
        certificate: PathBuf,
    },
    /// The certificate would replace the only one of a served domain, without covering that domain.
    #[error("is for {}, and would leave {domain} without a certificate", .names.join(", "))]
    DropsDomain {
        /// The served domain.
        domain: String,
        /// The names in the new certificate.
        names: Vec<String>,
    },
    /// Generating a self-signed certificate for the served domains failed.
    #[error("cannot be generated: {0}")]
    NotSigned(String),
}

/// The reason why a file of trusted CA certificates cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum CaFileError {
    /// The file cannot be read, or contains no certificates in PEM.
    #[error("{file}: it {source}")]
    Pem {
        /// The path of the file.
        file: PathBuf,
        /// The cause.
        source: CertificateErrorKind,
    },
    /// A certificate is malformed.
    #[error("{file}: its certificate {position} cannot be used: it is not an X.509 certificate")]
    Certificate {
        /// The path of the file.
        file: PathBuf,
        /// The position of the certificate in the file, counted from 1.
        position: usize,
    },
}

/// The reason why a TLS handshake failed.
#[derive(Debug, thiserror::Error)]
pub enum AcceptError {
    /// The handshake timed out.
    #[error("the TLS handshake timed out")]
    TimedOut,
    /// The client closed the connection during the handshake.
    #[error("the client closed the connection during the TLS handshake")]
    Closed,
    /// The TCP connection failed.
    #[error("the connection failed during the TLS handshake: {0}")]
    Io(io::Error),
    /// The data was not TLS, or the two sides have no parameters in common. An alert was sent to
    /// the client.
    #[error("the TLS handshake failed: {0}")]
    Refused(rustls::Error),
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
