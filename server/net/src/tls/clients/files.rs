//! Reads the CAs and the revocation lists for client certificates.
//!
//! A list that is dated in the future revokes at once, but replaces the previous one only at its
//! date. Without a previous one, logins fail until then. A damaged file, or one with an older list,
//! is refused as a whole.

use std::collections::{HashMap, HashSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use meerkat_base::expiry::{Expiry, ExpiryKind};
use meerkat_config::ClientCertificateSettings;
use rustls::DistinguishedName;
use rustls::pki_types::UnixTime;
use sha2::{Digest, Sha256};

use super::lists::{ListSummary, newest_lists};
use crate::tls::chain::{Defect, Link, Purpose, RevocationError, RevocationList, TrustedCas};
use crate::tls::validity::OWN_CAS;
use crate::tls::{CaFileError, CertificateErrorKind, pem};

/// The limit on the names in a certificate request. TLS allows 64 KiB, and some clients less.
const MAX_HINT_BYTES: usize = 16 * 1024;

/// The reason why the files of `[auth.certificates]` cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum ClientTrustError {
    /// The file of the CAs.
    #[error("auth.certificates.ca: {0}")]
    Ca(#[from] CaFileError),
    /// The file of the revocation lists.
    #[error("auth.certificates.crl: {0}: it {1}")]
    Crl(PathBuf, CrlError),
}

/// The reason why a file of revocation lists cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum CrlError {
    #[error(transparent)]
    File(#[from] CertificateErrorKind),
    #[error("contains no revocation list in PEM or DER, or a damaged one")]
    NoList,
    #[error("has no list with a valid signature of a CA in auth.certificates.ca")]
    OtherKey,
    #[error("has an older list of {0} than the one in use, which could undo revocations")]
    Older(String),
    #[error("has two lists of {0} whose dates contradict their numbers; keep only the current one")]
    Unordered(String),
    #[error(
        "has no list of {0}, which could have revoked another CA in auth.certificates.ca; add the list, or remove {0} there"
    )]
    NoParentList(String),
    #[error("has a list of {0} that is not supported: {1}")]
    Unsupported(String, String),
}

/// One version of the files.
pub struct Authorities {
    pub cas: TrustedCas,
    /// The names of the CAs, for the certificate request.
    pub hints: Arc<[DistinguishedName]>,
    /// Empty without `auth.certificates.crl`.
    pub lists: Vec<RevocationList>,
    /// The newest list of each series.
    pub summaries: Vec<ListSummary>,
    /// The unexpired lists that have left the file. An older version must not take their place.
    removed: Vec<ListSummary>,
    crl_hash: Option<[u8; 32]>,
    /// The Unix time at which a list that is dated in the future takes over.
    outdated_at: i64,
}

impl Authorities {
    /// Returns `None` if no CA is configured, or if the files are those of `known`.
    pub fn read_if_changed(
        settings: &ClientCertificateSettings,
        known: Option<&Authorities>,
    ) -> Result<Option<Authorities>, ClientTrustError> {
        let Some(ca) = &settings.ca else {
            return Ok(None);
        };
        let crl = settings.crl.as_deref();
        Authorities::build(TrustedCas::read(ca)?, crl, known)
            .map_err(|error| ClientTrustError::Crl(crl.unwrap_or(ca).to_owned(), error))
    }

    /// Returns the validity of each list, and of each certificate that has no renewal with the same
    /// name and key. A public bundle counts with its last CA, and with those that have a list.
    pub fn expiries(&self) -> Vec<Expiry> {
        let mut links = Vec::from_iter(self.cas.links());
        links.sort_by_key(|it| it.validity().end);
        let latest = links.into_iter().map(|it| ((it.name(), it.key()), it));
        let latest = latest.collect::<HashMap<_, _>>().into_values();
        let (mut cas, pinned): (Vec<_>, Vec<_>) =
            latest.partition(|it| it.check_ca(Purpose::Client, true) != Err(Defect::NotCa));
        if cas.len() > OWN_CAS {
            let last = cas.iter().max_by_key(|it| (it.validity().end, it.key()));
            let last = last.cloned();
            cas.retain(|ca| {
                last.as_ref() == Some(ca) || self.lists.iter().any(|it| it.has_name_of(ca))
            });
        }
        let lists = self.summaries.iter().filter_map(ListSummary::expiry);
        (lists.chain(cas.iter().chain(&pinned).map(expiry_of))).collect()
    }

    fn build(
        cas: TrustedCas,
        crl: Option<&Path>,
        known: Option<&Authorities>,
    ) -> Result<Option<Authorities>, CrlError> {
        let file = crl.map(pem::read_bundle).transpose()?;
        let crl_hash = file.as_ref().map(|bytes| Sha256::digest(bytes).into());
        let now = UnixTime::now().as_secs() as i64;
        if known.is_some_and(|it| it.cas == cas && it.crl_hash == crl_hash && now < it.outdated_at)
        {
            return Ok(None);
        }
        let all = Vec::from_iter(cas.links());
        let in_use = known.map_or(&[][..], |it| &it.lists);
        let (lists, summaries) = match file {
            Some(file) => newest_lists(&decode_lists(file)?, &all, in_use, now)?,
            None => Default::default(),
        };
        let mut removed = Vec::new();
        for used in known
            .iter()
            .flat_map(|it| it.summaries.iter().chain(&it.removed))
            .filter(|it| it.issued <= now)
        {
            if summaries.iter().any(|new| used.supersedes(new)) {
                return Err(CrlError::Older(used.series.issuer.clone()));
            }
            if used.expires.is_none_or(|end| end > now)
                && summaries.iter().all(|new| new.series != used.series)
            {
                removed.push(used.clone());
            }
        }
        check_parents(&cas, &lists, now)?;
        let early = lists.iter().map(|it| it.issued).filter(|it| *it > now);
        Ok(Some(Authorities {
            outdated_at: early.min().unwrap_or(i64::MAX),
            hints: hints(&all),
            cas,
            lists,
            summaries,
            removed,
            crl_hash,
        }))
    }
}

pub fn expiry_of(link: &Link<'_>) -> Expiry {
    Expiry {
        kind: ExpiryKind::Ca,
        name: format!("auth.certificates.ca: {}", link.name()),
        validity: link.validity(),
    }
}

/// A CA publishes its list in DER (RFC 5280 section 4.2.1.13).
fn decode_lists(file: Vec<u8>) -> Result<Vec<Vec<u8>>, CrlError> {
    let ders = pem::decode_all(&file, "X509 CRL")?;
    Ok(if ders.is_empty() { vec![file] } else { ders })
}

/// Fails if a CA has a list but its parent has none. That is usually a failed download, after which
/// the previous lists serve better than refusing all logins.
fn check_parents(cas: &TrustedCas, lists: &[RevocationList], now: i64) -> Result<(), CrlError> {
    let in_force = cas.links().filter(|it| {
        it.check_validity(now).is_ok()
            && it.check_ca(Purpose::Client, true).is_ok()
            && cas.check_entry(it, lists, now) != Err(RevocationError::Revoked)
    });
    let (listed, unlisted): (Vec<_>, Vec<_>) =
        in_force.partition(|ca| lists.iter().any(|list| list.is_signed_by(ca)));
    let has_child = |parent: &&Link<'_>| listed.iter().any(|it| parent.has_issued(it) == Ok(true));
    match unlisted.iter().find(has_child) {
        Some(parent) => Err(CrlError::NoParentList(parent.name())),
        None => Ok(()),
    }
}

/// A client selects its certificate by the issuer, also if that certificate is pinned. Without
/// names, it may send any (RFC 5246 section 7.4.4).
fn hints(all: &[Link<'_>]) -> Arc<[DistinguishedName]> {
    let names = all
        .iter()
        .map(|it| match it.check_ca(Purpose::Client, true) {
            Ok(()) => it.x509.subject().as_raw(),
            Err(_) => it.x509.issuer().as_raw(),
        });
    let mut seen = HashSet::new();
    let distinct = Vec::from_iter(names.filter(|name| seen.insert(*name)));
    if distinct.iter().map(|name| name.len() + 2).sum::<usize>() > MAX_HINT_BYTES {
        return Arc::default();
    }
    distinct.iter().map(|name| name.to_vec().into()).collect()
}
