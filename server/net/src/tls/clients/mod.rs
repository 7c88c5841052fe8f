//! The certificates of XMPP clients (XEP-0178). The handshake only proves that a client has the
//! private key. The chain is validated at its login, and again while its session lasts.

mod certificate;
mod diagnose;
mod files;
mod lists;
mod request;

use std::collections::{HashSet, VecDeque};
use std::sync::Arc;

use arc_swap::ArcSwapOption;
use meerkat_base::expiry::Expiry;
use meerkat_config::{CertificateField, ClientCertificateSettings};
use parking_lot::Mutex;
use rustls::pki_types::UnixTime;
use xmpp_core::BareJid;

use super::TrustError;
use super::chain::{Chain, Coverage, Purpose, RevocationError};
pub use certificate::ClientCertificate;
pub use diagnose::diagnose_client_trust;
use files::Authorities;
pub use files::ClientTrustError;
use lists::Series;

/// The number of certificates without a list that `doctor` reports.
const MAX_UNCOVERED: usize = 5;

/// The CAs and revocation lists of `[auth.certificates]`. The system's CAs are never used.
#[derive(Default)]
pub struct ClientTrust {
    loaded: ArcSwapOption<Authorities>,
    /// Serializes the loads, so that an older list never replaces a newer one.
    loading: Mutex<()>,
    /// The partial lists that have covered a client. Only a client's certificate can show `doctor`
    /// that the distribution points match.
    covered: Mutex<HashSet<Series>>,
    /// The latest certificates that no list has covered, encoded. `doctor` checks them again.
    uncovered: Mutex<VecDeque<String>>,
}

/// The reason why a client's certificate is refused. It completes "the client certificate".
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ClientRejection {
    /// It is revoked, or `auth.certificates.crl` cannot show that it is not.
    #[error(transparent)]
    Revocation(#[from] RevocationError),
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
        matches!(self, ClientRejection::Revocation(it) if *it != RevocationError::Revoked)
    }
}

impl ClientTrust {
    /// Reads the files, and returns whether they have changed. After an error, the earlier ones
    /// stay in use. Performs blocking I/O.
    pub fn load(&self, settings: &ClientCertificateSettings) -> Result<bool, ClientTrustError> {
        let _turn = self.loading.lock();
        let known = self.loaded.load_full();
        let Some(new) = Authorities::read_if_changed(settings, known.as_deref())? else {
            return Ok(false);
        };
        let is_loaded = |series: &Series| new.summaries.iter().any(|it| it.series == *series);
        self.covered.lock().retain(is_loaded);
        let now = UnixTime::now().as_secs() as i64;
        for list in new.summaries.iter().filter(|it| it.issued > now) {
            let (ca, seconds_ahead) = (&list.series.issuer, list.issued - now);
            tracing::warn!(%ca, seconds_ahead, "the only revocation list of a CA is dated in the future");
        }
        self.loaded.store(Some(Arc::new(new)));
        Ok(true)
    }

    /// Returns the validity periods of the CAs and lists in use.
    pub fn expiries(&self) -> Vec<Expiry> {
        (self.loaded.load().as_ref()).map_or_else(Vec::new, |it| it.expiries())
    }

    /// Checks a certificate for a login.
    pub fn check_login(&self, certificate: &ClientCertificate) -> Result<(), ClientRejection> {
        self.with_chain(certificate, |chain, loaded| {
            if loaded.lists.is_empty() {
                return Ok(());
            }
            let now = UnixTime::now().as_secs() as i64;
            let checked = chain.check_revocation(&loaded.lists, Coverage::Chain, now);
            match checked {
                Ok(()) => self.record_covered(chain, loaded),
                Err(RevocationError::OtherScope { .. }) => self.record_uncovered(certificate),
                Err(_) => {}
            }
            Ok(checked?)
        })
    }

    /// Checks that the certificate's CAs may certify an account that it names.
    pub fn check_account(
        &self,
        certificate: &ClientCertificate,
        account: &BareJid,
    ) -> Result<(), ClientRejection> {
        self.with_chain(certificate, |chain, _| Ok(chain.check_account(account)?))
    }

    /// Returns whether the certificate's common name also fits one of these domains other than
    /// the account's, and its CAs may certify that.
    pub fn fits_other_domain<'a>(
        &self,
        certificate: &ClientCertificate,
        account: &BareJid,
        domains: impl Iterator<Item = &'a str>,
    ) -> bool {
        let others = domains.filter(|domain| *domain != account.domain());
        let mut others =
            others.flat_map(|domain| certificate.accounts(CertificateField::CommonName, domain));
        let mut is_shared = true;
        let _ = self.with_chain(certificate, |chain, _| {
            is_shared = others.any(|other| chain.check_account(&other).is_ok());
            Ok(())
        });
        is_shared
    }

    /// Returns whether a session must end. An expired or missing list ends none.
    pub fn has_ended(&self, certificate: &ClientCertificate) -> bool {
        let checked = self.check_login(certificate);
        checked.is_err_and(|reason| !reason.is_temporary())
    }

    /// Like [`ClientTrust::has_ended`], for the result of [`ClientCertificate::encode`]. Another
    /// node may have accepted it, so a node without CAs checks only its expiry.
    pub fn has_stored_ended(&self, encoded: &str) -> bool {
        let has_authorities = self.loaded.load().is_some();
        ClientCertificate::decode(encoded)
            .is_none_or(|it| it.has_expired() || (has_authorities && self.has_ended(&it)))
    }

    fn with_chain(
        &self,
        certificate: &ClientCertificate,
        check: impl FnOnce(&Chain<'_>, &Authorities) -> Result<(), ClientRejection>,
    ) -> Result<(), ClientRejection> {
        let loaded = self.loaded.load_full();
        let loaded = loaded.ok_or_else(|| certificate.untrusted())?;
        let (leaf, others) = (&certificate.leaf, &certificate.intermediates);
        let chain = (loaded.cas).verify(leaf, others, Purpose::Client, UnixTime::now())?;
        certificate.set_chain_end(chain.expires());
        check(&chain, &loaded)
    }

    fn record_covered(&self, chain: &Chain<'_>, loaded: &Authorities) {
        let partial = loaded.lists.iter().filter(|it| !it.scope.points.is_empty());
        for list in partial.filter(|it| chain.is_covered_by(it)) {
            let all = loaded.summaries.iter().map(|it| &it.series);
            let own = all.filter(|it| {
                (&it.issuer, &it.scope) == (&list.issuer_name, &list.scope)
                    && it.signer.as_ref().is_some_and(|key| chain.has_ca(key))
            });
            self.covered.lock().extend(own.cloned());
        }
    }

    fn record_uncovered(&self, certificate: &ClientCertificate) {
        let (encoded, mut latest) = (certificate.encode(), self.uncovered.lock());
        latest.retain(|it| *it != encoded);
        latest.push_front(encoded);
        latest.truncate(MAX_UNCOVERED);
    }
}
