//! Errors in the push gateway's keys, and in the WebPush subscriptions that clients register.

use std::io;
use std::path::PathBuf;

use aws_lc_rs::error::KeyRejected;
use meerkat_net::http_client::HttpError;
use meerkat_net::tls::CertificateErrorKind;

/// The reason why the gateway cannot be created.
#[derive(Debug, thiserror::Error)]
pub enum GatewayError {
    /// The file with the APNs key or the FCM service account cannot be used.
    #[error("modules.push.{key}: {file}: {source}")]
    KeyFile {
        /// The configuration key, relative to `modules.push`.
        key: &'static str,
        /// The path of the file.
        file: PathBuf,
        /// The cause.
        source: KeyFileError,
    },
    /// No HTTPS client can be created from the configured CA file.
    #[error("modules.push.ca: {0}")]
    Ca(#[source] HttpError),
    /// The VAPID key in the database is not a P-256 key.
    #[error("the stored WebPush key is invalid: {0}")]
    VapidKey(#[source] KeyRejected),
}

/// The reason why the file with an APNs key or an FCM service account cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum KeyFileError {
    /// The file cannot be read.
    #[error(transparent)]
    Unreadable(#[from] io::Error),
    /// This line has an unknown encoding.
    #[error("line {0} is not UTF-8")]
    Encoding(usize),
    /// The text contains no usable private key in PEM.
    #[error("it {0}")]
    Pem(#[from] CertificateErrorKind),
    /// The key is in PKCS #1 or SEC 1 format.
    #[error("the key is not PKCS #8; convert it with `openssl pkcs8 -topk8 -nocrypt`")]
    NotPkcs8,
    /// The APNs key cannot sign with ES256.
    #[error("not a P-256 key")]
    NotP256,
    /// The FCM file is not JSON, or lacks a required field.
    #[error("not a valid service account file: {0}")]
    ServiceAccount(#[from] serde_json::Error),
    /// The service account's key cannot sign with RS256.
    #[error("private_key is not an RSA key")]
    NotRsa,
}

/// The reason why a WebPush subscription is rejected. The message is sent to the client.
#[derive(Debug, thiserror::Error)]
pub enum SubscriptionError {
    /// The endpoint is not an HTTPS URL, or its authority has user information or escapes.
    #[error("the endpoint must be a URL that begins with https://")]
    NotHttps,
    /// The endpoint is in a private network, which the configuration does not allow.
    #[error("the endpoint has no public address")]
    PrivateAddress,
    /// The port is below 1024 and is not 443.
    #[error("the endpoint's port is reserved for another protocol")]
    ReservedPort,
    /// The encryption keys are malformed.
    #[error("p256dh must be a P-256 point and auth must be 16 bytes, both in base64url")]
    BadKeys,
}
