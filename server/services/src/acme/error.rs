//! Errors of certificate orders.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::{fmt, io};

use instant_acme::Problem;
use meerkat_net::http_client::HttpError;
use meerkat_storage::StoreError;

/// RFC 8555 section 6.7.
const PROBLEM_PREFIX: &str = "urn:ietf:params:acme:error:";
/// The length limit for the CA's descriptions, which are stored and logged.
const MAX_DETAIL_CHARS: usize = 500;

/// The reason why a certificate was not issued or cannot be loaded.
#[derive(Debug)]
pub enum AcmeError {
    /// ACME is disabled, or the domain does not get its certificate from it.
    NotManaged(String),
    /// The server runs in a cluster, and `tls.seal_key` is not set.
    NoSealKey,
    /// The file with the generated seal key cannot be read or created.
    SealFile {
        /// The path of the file.
        file: PathBuf,
        /// The underlying error.
        error: io::Error,
    },
    /// The stored private key was sealed with another `tls.seal_key`.
    WrongSealKey,
    /// The domain has no A or AAAA record, so HTTP-01 cannot succeed.
    Unresolved(String),
    /// These names were refused or failed validation, each with the reason.
    Rejected(BTreeMap<String, String>),
    /// The CA refused a request.
    Refused(Problem),
    /// The CA is unreachable, or its response is not valid ACME.
    Transport(String),
    /// The named operation timed out.
    Timeout(&'static str),
    /// Generating or sealing a key, or creating a signing request, failed.
    Crypto(String),
    /// The issued chain cannot be used.
    BadCertificate(String),
    /// The node that placed the order stopped.
    Interrupted,
    /// The store failed.
    Store(StoreError),
}

impl AcmeError {
    /// Returns the type of the CA's problem document, such as `badNonce`.
    pub(super) fn problem_type(&self) -> Option<&str> {
        let AcmeError::Refused(problem) = self else {
            return None;
        };
        problem.r#type.as_deref()?.strip_prefix(PROBLEM_PREFIX)
    }
}

/// Formats the CA's description and the problem type on one line.
pub(super) fn describe(kind: Option<&str>, detail: Option<&str>) -> String {
    let printable = |text: &str| -> String {
        text.chars()
            .map(|char| if char.is_control() { ' ' } else { char })
            .take(MAX_DETAIL_CHARS)
            .collect()
    };
    let kind = kind.unwrap_or("unknown error");
    let kind = printable(kind.strip_prefix(PROBLEM_PREFIX).unwrap_or(kind));
    detail.map_or_else(
        || kind.clone(),
        |detail| format!("{} ({kind})", printable(detail)),
    )
}

impl fmt::Display for AcmeError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            AcmeError::NotManaged(domain) => write!(
                f,
                "{domain} does not get its certificate by ACME: tls.acme is disabled, the domain is not served or not \
                 public, or it has a certificate from a file"
            ),
            AcmeError::NoSealKey => {
                f.write_str("ACME in a cluster needs tls.seal_key: set it to one long random text on all nodes")
            }
            AcmeError::SealFile { file, error } => {
                write!(f, "failed to read or create {}: {error}; or set tls.seal_key", file.display())
            }
            AcmeError::WrongSealKey => f.write_str(
                "the private key was sealed with another tls.seal_key: restore that setting, or replace the key with \
                 `meerkatctl certificate renew DOMAIN --new-key`",
            ),
            AcmeError::Unresolved(name) => write!(f, "{name} has no A or AAAA record"),
            AcmeError::Rejected(names) => {
                let reasons: Vec<_> = names.iter().map(|(name, reason)| format!("{name}: {reason}")).collect();
                write!(f, "validation failed for {}", reasons.join("; "))
            }
            AcmeError::Refused(problem) => {
                write!(f, "the CA refused: {}", describe(problem.r#type.as_deref(), problem.detail.as_deref()))
            }
            AcmeError::Transport(why) => write!(f, "the request to the CA failed: {why}"),
            AcmeError::Timeout(what) => write!(f, "timed out waiting for {what}"),
            AcmeError::Crypto(why) => write!(f, "failed to create a key or a signing request: {why}"),
            AcmeError::BadCertificate(why) => write!(f, "the issued certificate cannot be used: {why}"),
            AcmeError::Interrupted => f.write_str("the previous order was interrupted"),
            AcmeError::Store(error) => error.fmt(f),
        }
    }
}

impl std::error::Error for AcmeError {}

impl From<instant_acme::Error> for AcmeError {
    fn from(error: instant_acme::Error) -> AcmeError {
        match error {
            instant_acme::Error::Api(problem) => AcmeError::Refused(problem),
            instant_acme::Error::Timeout(_) => AcmeError::Timeout("the CA"),
            instant_acme::Error::Json(error) => AcmeError::Transport(format!(
                "the answer is not ACME ({error}); check tls.acme.directory"
            )),
            other => AcmeError::Transport(other.to_string()),
        }
    }
}

impl From<HttpError> for AcmeError {
    fn from(error: HttpError) -> AcmeError {
        AcmeError::Transport(error.to_string())
    }
}

impl From<rcgen::Error> for AcmeError {
    fn from(error: rcgen::Error) -> AcmeError {
        AcmeError::Crypto(error.to_string())
    }
}

impl From<StoreError> for AcmeError {
    fn from(error: StoreError) -> AcmeError {
        AcmeError::Store(error)
    }
}
