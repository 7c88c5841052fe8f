//! Errors of certificate orders.

use std::collections::BTreeMap;
use std::io;
use std::net::IpAddr;
use std::path::PathBuf;

use instant_acme::Problem;
use meerkat_base::time::Millis;
use meerkat_net::http_client::HttpError;
use meerkat_storage::StoreError;

/// RFC 8555 section 6.7.
const PROBLEM_PREFIX: &str = "urn:ietf:params:acme:error:";
/// The length limit for the CA's descriptions, which are stored and logged.
const MAX_DETAIL_CHARS: usize = 500;

/// The reason why a certificate was not issued or cannot be loaded.
#[derive(Debug, thiserror::Error)]
pub enum AcmeError {
    /// ACME is disabled, or the domain does not get its certificate from it.
    #[error(
        "{0} does not get its certificate by ACME: tls.acme is disabled, the domain is not served \
         or not public, or it has a certificate from a file"
    )]
    NotManaged(String),
    /// The server runs in a cluster, and `tls.seal_key` is not set.
    #[error("ACME in a cluster needs tls.seal_key: set it to one long random text on all nodes")]
    NoSealKey,
    /// The file with the generated seal key cannot be read or created.
    #[error("failed to read or create {file}: {error}; or set tls.seal_key")]
    SealFile {
        /// The path of the file.
        file: PathBuf,
        /// The underlying error.
        error: io::Error,
    },
    /// The stored private key was sealed with another `tls.seal_key`.
    #[error(
        "the private key was sealed with another tls.seal_key: restore that setting, or replace \
         the key with `meerkatctl certificate renew DOMAIN --new-key`"
    )]
    WrongSealKey,
    /// The domain has no A or AAAA record, so HTTP-01 cannot succeed.
    #[error("{0} has no A or AAAA record")]
    Unresolved(String),
    /// A probe found another web server at an address of a name that has never been validated.
    #[error(
        "{name} resolves to {address}, where another web server answers ACME challenges (HTTP status {status}): \
         correct the DNS record or the forwarding of port 80, or order anyway with `meerkatctl certificate renew`"
    )]
    OtherServer {
        /// The name to validate.
        name: String,
        /// One of its addresses.
        address: IpAddr,
        /// The status of the response.
        status: u16,
    },
    /// Another validation could exceed the CA's rate limit.
    #[error(
        "four validations of {name} failed within an hour, and a fifth would reach the CA's rate limit; \
         the last error: {reason}"
    )]
    TooManyFailures {
        /// The name to validate.
        name: String,
        /// The reason of the last failure.
        reason: String,
        /// The time from which another validation is allowed.
        until: Millis,
    },
    /// The CA registers only accounts that are bound to one of its customers.
    #[error(
        "the CA requires external account binding: set tls.acme.eab_key_id and tls.acme.eab_hmac_key to the values \
         from your account there"
    )]
    BindingRequired,
    /// These names were refused or failed validation, each with the reason.
    #[error("validation failed for {}", list_reasons(.0))]
    Rejected(BTreeMap<String, String>),
    /// The CA refused a request.
    #[error("the CA refused: {}", describe(.0.r#type.as_deref(), .0.detail.as_deref()))]
    Refused(Problem),
    /// The CA is unreachable, or its response is not valid ACME.
    #[error("the request to the CA failed: {0}")]
    Transport(String),
    /// The named operation timed out.
    #[error("timed out waiting for {0}")]
    Timeout(&'static str),
    /// Generating or sealing a key, or creating a signing request, failed.
    #[error("failed to create a key or a signing request: {0}")]
    Crypto(String),
    /// The issued chain cannot be used.
    #[error("the issued certificate cannot be used: {0}")]
    BadCertificate(String),
    /// The node that placed the order stopped.
    #[error("the previous order was interrupted")]
    Interrupted,
    /// The store failed.
    #[error(transparent)]
    Store(#[from] StoreError),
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
    let kind = printable(kind.trim_prefix(PROBLEM_PREFIX));
    detail.map_or_else(
        || kind.clone(),
        |detail| format!("{} ({kind})", printable(detail)),
    )
}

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

fn list_reasons(rejected: &BTreeMap<String, String>) -> String {
    let reasons: Vec<_> = rejected
        .iter()
        .map(|(name, reason)| format!("{name}: {reason}"))
        .collect();
    reasons.join("; ")
}
