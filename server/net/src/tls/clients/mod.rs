//! The certificates of XMPP clients (XEP-0178). The handshake only proves that a client has the
//! private key. The chain is validated at its login, and again while its session lasts.

mod certificate;
mod files;
mod lists;
mod request;

use std::sync::Arc;

use arc_swap::ArcSwapOption;
use meerkat_base::finding::Finding;
use meerkat_config::ClientCertificateSettings;
use parking_lot::Mutex;
use rustls::CertificateError;
use rustls::pki_types::UnixTime;
use rustls::server::danger::ClientCertVerifier;

use super::TrustError;
use super::trust::day;
pub use certificate::ClientCertificate;
use files::Authorities;
pub use files::ClientTrustError;

/// The CAs and revocation lists of `[auth.certificates]`. The system's CAs are never used.
#[derive(Default)]
pub struct ClientTrust {
    loaded: ArcSwapOption<Authorities>,
    /// Serializes the loads, so that an older list never replaces a newer one.
    loading: Mutex<()>,
}

/// The reason why a client's certificate is refused. It completes "the client certificate".
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ClientRejection {
    /// A CRL lists the certificate or its CA.
    #[error("is revoked")]
    Revoked,
    /// Newer revocations may be missing.
    #[error("cannot be checked, because a revocation list in auth.certificates.crl has expired")]
    ListExpired,
    /// Each CA in the chain needs a CRL.
    #[error("cannot be checked, because auth.certificates.crl has no valid list of one of its CAs")]
    ListMissing,
    /// It is that of a server, for example.
    #[error("is not for client authentication (extendedKeyUsage)")]
    WrongPurpose,
    /// `openssl` creates such a certificate if it gets no extensions.
    #[error(
        "has X.509 version 1; issue it with an extension, such as extendedKeyUsage = clientAuth"
    )]
    Version1,
    /// A reason that applies to all certificates.
    #[error(transparent)]
    Other(#[from] TrustError),
}

impl ClientRejection {
    /// Returns whether the cause is on the server, so that the client should try again.
    pub fn is_temporary(&self) -> bool {
        matches!(
            self,
            ClientRejection::ListExpired | ClientRejection::ListMissing
        )
    }
}

impl ClientTrust {
    /// Reads the files, and returns whether they have changed. After an error, the earlier ones
    /// stay in use. Performs blocking I/O.
    pub fn load(&self, settings: &ClientCertificateSettings) -> Result<bool, ClientTrustError> {
        let _turn = self.loading.lock();
        let changed = Authorities::read_if_changed(settings, self.loaded.load().as_deref())?;
        let stored = changed.map(|new| self.loaded.store(Some(Arc::new(new))));
        Ok(stored.is_some())
    }

    /// Checks a certificate for a login.
    pub fn check_login(&self, certificate: &ClientCertificate) -> Result<(), ClientRejection> {
        self.check(certificate, true)
    }

    /// Returns whether a session must end. An expired or missing list ends none.
    pub fn has_ended(&self, certificate: &ClientCertificate) -> bool {
        let checked = self.check(certificate, false);
        checked.is_err_and(|reason| !reason.is_temporary())
    }

    /// Like [`ClientTrust::has_ended`], for the result of [`ClientCertificate::encode`]. Another
    /// node may have accepted it, so a node without CAs checks only its expiry.
    pub fn has_stored_ended(&self, encoded: &str) -> bool {
        let has_authorities = self.loaded.load().is_some();
        ClientCertificate::decode(encoded)
            .is_none_or(|it| it.has_expired() || (has_authorities && self.has_ended(&it)))
    }

    fn check(
        &self,
        certificate: &ClientCertificate,
        is_login: bool,
    ) -> Result<(), ClientRejection> {
        let loaded = self.loaded.load();
        let verifiers = loaded.iter().flat_map(|it| &it.verifiers);
        let outcomes = verifiers.map(|it| {
            Self::verify(
                certificate,
                if is_login { &*it.strict } else { &*it.lenient },
            )
        });
        // The verifier with the key of the certificate's CA gets furthest.
        let furthest = outcomes.min_by_key(|outcome| match outcome {
            Ok(()) | Err(ClientRejection::Revoked) => 0,
            Err(ClientRejection::Other(_)) => 2,
            Err(_) => 1,
        });
        furthest.unwrap_or_else(|| Err(certificate.untrusted().into()))
    }

    fn verify(
        certificate: &ClientCertificate,
        verifier: &dyn ClientCertVerifier,
    ) -> Result<(), ClientRejection> {
        let (leaf, others) = (&certificate.leaf, &certificate.intermediates);
        let error = match verifier.verify_client_cert(leaf, others, UnixTime::now()) {
            Ok(_) => return Ok(()),
            Err(rustls::Error::InvalidCertificate(error)) => error,
            Err(rustls::Error::InvalidCertRevocationList(_)) => {
                return Err(ClientRejection::ListMissing);
            }
            Err(error) => return Err(TrustError::Invalid(error.to_string()).into()),
        };
        Err(match error {
            CertificateError::Revoked => ClientRejection::Revoked,
            CertificateError::ExpiredRevocationListContext { .. } => ClientRejection::ListExpired,
            CertificateError::UnknownRevocationStatus => ClientRejection::ListMissing,
            CertificateError::InvalidPurposeContext { .. } => ClientRejection::WrongPurpose,
            CertificateError::UnknownIssuer | CertificateError::BadSignature => {
                certificate.untrusted().into()
            }
            CertificateError::ExpiredContext { not_after, .. } => {
                TrustError::Expired(not_after.as_secs() as i64).into()
            }
            CertificateError::NotValidYetContext { not_before, .. } => {
                TrustError::NotYetValid(not_before.as_secs() as i64).into()
            }
            error => TrustError::Invalid(error.to_string()).into(),
        })
    }
}

/// Checks the files of `[auth.certificates]`, for `doctor`, as a reload of the `running` node
/// would. `now` is in Unix seconds.
pub fn diagnose_client_trust(
    settings: &ClientCertificateSettings,
    running: Option<&ClientTrust>,
    now: i64,
) -> Vec<Finding> {
    const CHECK: &str = "client certificates";
    const DAY: i64 = 86_400;
    const RENEW: &str = "put the CA's current list into auth.certificates.crl";
    let known = running.and_then(|trust| trust.loaded.load_full());
    let changed = Authorities::read_if_changed(settings, known.as_deref());
    let loaded = match changed.map(|new| new.map(Arc::new).or(known)) {
        Ok(Some(loaded)) if settings.ca.is_some() => loaded,
        Ok(_) => return Vec::new(),
        Err(error) => {
            let advice = "correct this file; a running server keeps using its earlier content";
            return vec![Finding::failed(CHECK, error.to_string(), advice)];
        }
    };
    if settings.crl.is_none() {
        let seen = "there is no revocation list, so a lost certificate works until it expires";
        return vec![Finding::warning(CHECK, seen, "set auth.certificates.crl")];
    }
    let lists = loaded.lists.iter().map(|list| {
        let (name, date) = (
            format!("the revocation list of {}", list.series.issuer),
            day(list.expires),
        );
        let notice = ((list.expires - list.issued) / 4).clamp(3 * DAY, 7 * DAY);
        match list.expires - now {
            ..=0 => Finding::failed(
                CHECK,
                format!("{name} expired on {date}, so logins fail"),
                RENEW,
            ),
            left if left < notice => Finding::warning(
                CHECK,
                format!("{name} expires on {date}; logins then fail"),
                RENEW,
            ),
            _ => Finding::ok(CHECK, format!("{name} is valid until {date}")),
        }
    });
    let unlisted = loaded.unlisted.iter().map(|name| {
        let seen = format!(
            "{name} has no revocation list, so the certificates that it has issued are refused"
        );
        Finding::warning(CHECK, seen, RENEW)
    });
    lists.chain(unlisted).collect()
}
