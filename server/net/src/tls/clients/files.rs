//! Reads the CAs and the revocation lists for client certificates.

use std::collections::HashMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use meerkat_config::ClientCertificateSettings;
use rustls::RootCertStore;
use rustls::pki_types::{CertificateDer, UnixTime};
use rustls::server::WebPkiClientVerifier;
use rustls::server::danger::ClientCertVerifier;
use sha2::{Digest, Sha256};
use x509_parser::prelude::{X509Certificate, parse_x509_certificate};

use super::lists::{List, ListSummary, has_issued, key_of, newest_lists};
use crate::tls::trust::read_ca_file;
use crate::tls::{CaFileError, CertificateErrorKind, pem};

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
    #[error("has a list of version 1; with `openssl ca`, set `crlnumber` in its configuration")]
    Version1,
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
    #[error("has a list that is not supported, such as a delta CRL: {0}")]
    Unsupported(#[from] rustls::server::VerifierBuilderError),
}

/// One version of the files.
pub struct Authorities {
    /// rustls selects a list by its CA's name alone. A CA that has renewed its key under the same
    /// name therefore needs a further verifier. The first one has all names.
    pub verifiers: Vec<Verifier>,
    /// The names of the CAs that have no list.
    pub unlisted: Vec<String>,
    pub lists: Vec<ListSummary>,
    /// The unexpired lists that have left the file. An older version must not take their place.
    removed: Vec<ListSummary>,
    certificates: Vec<CertificateDer<'static>>,
    crl_hash: Option<[u8; 32]>,
}

pub struct Verifier {
    /// Refuses a certificate whose revocation status is unknown or out of date.
    pub strict: Arc<dyn ClientCertVerifier>,
    pub lenient: Arc<dyn ClientCertVerifier>,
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
        let (_, certificates) = read_ca_file(ca)?;
        let crl = settings.crl.as_deref();
        Authorities::build(&certificates, crl, known)
            .map_err(|error| ClientTrustError::Crl(crl.unwrap_or(ca).to_owned(), error))
    }

    fn build(
        certificates: &[CertificateDer<'static>],
        crl: Option<&Path>,
        known: Option<&Authorities>,
    ) -> Result<Option<Authorities>, CrlError> {
        let file = crl.map(pem::read_bundle).transpose()?;
        let crl_hash = file.as_ref().map(|bytes| Sha256::digest(bytes).into());
        if known.is_some_and(|it| it.certificates == certificates && it.crl_hash == crl_hash) {
            return Ok(None);
        }
        let all = Vec::from_iter(
            certificates
                .iter()
                .filter_map(|der| Some(parse_x509_certificate(der).ok()?.1)),
        );
        let ders = file.map(decode_lists).transpose()?;
        let lists = ders
            .as_ref()
            .map_or(Ok(Vec::new()), |ders| newest_lists(ders, &all))?;
        let summaries = Vec::from_iter(lists.iter().map(List::summary));
        let (mut removed, now) = (Vec::new(), UnixTime::now().as_secs() as i64);
        for used in known
            .iter()
            .flat_map(|it| it.lists.iter().chain(&it.removed))
        {
            if summaries.iter().any(|new| used.supersedes(new)) {
                return Err(CrlError::Older(used.series.issuer.clone()));
            }
            if used.expires > now && summaries.iter().all(|new| new.series != used.series) {
                removed.push(used.clone());
            }
        }
        let trusted = without_revoked(&all, &lists);
        let unlisted = without_list(&trusted, &lists)?;
        let (mut verifiers, mut left) = (Vec::new(), trusted.clone());
        while !left.is_empty() {
            let mut keys = HashMap::new();
            let distinct = left.extract_if(.., |&mut it| {
                *keys.entry(it.subject().as_raw()).or_insert(key_of(it)) == key_of(it)
            });
            verifiers.push(Verifier::new(&Vec::from_iter(distinct), &lists)?);
        }
        Ok(Some(Authorities {
            verifiers,
            unlisted,
            lists: summaries,
            removed,
            certificates: certificates.to_vec(),
            crl_hash,
        }))
    }
}

impl Verifier {
    fn new(authorities: &[&X509Certificate], lists: &[List]) -> Result<Verifier, CrlError> {
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(authorities.iter().map(|it| it.as_raw().into()));
        let mut own_first = Vec::from_iter(lists);
        own_first.sort_by_key(|list| authorities.iter().all(|it| list.signer != Some(key_of(it))));
        let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
        let builder = WebPkiClientVerifier::builder_with_provider(Arc::new(roots), provider)
            .with_crls(own_first.iter().map(|list| list.der.to_vec().into()));
        Ok(Verifier {
            strict: builder.clone().enforce_revocation_expiration().build()?,
            lenient: builder.allow_unknown_revocation_status().build()?,
        })
    }
}

/// A CA publishes its list in DER (RFC 5280 section 4.2.1.13).
fn decode_lists(file: Vec<u8>) -> Result<Vec<Vec<u8>>, CrlError> {
    let ders = pem::decode_all(&file, "X509 CRL")?;
    Ok(if ders.is_empty() { vec![file] } else { ders })
}

/// Returns the names of the CAs that have no list. Fails if logins would work below one of them,
/// because rustls ends a chain at the first trusted CA.
fn without_list(trusted: &[&X509Certificate], lists: &[List]) -> Result<Vec<String>, CrlError> {
    let (listed, unlisted): (Vec<&X509Certificate>, Vec<_>) = trusted
        .iter()
        .copied()
        .partition(|it| lists.iter().any(|list| list.signer == Some(key_of(it))));
    let names = unlisted.iter().map(|parent| {
        let name = parent.subject().to_string();
        if listed.iter().any(|child| has_issued(parent, child)) {
            return Err(CrlError::NoParentList(name));
        }
        Ok(name)
    });
    names.collect()
}

/// Removes the revoked intermediate CAs, and those below them. rustls never checks a trusted one.
fn without_revoked<'a>(
    all: &'a [X509Certificate<'a>],
    lists: &[List],
) -> Vec<&'a X509Certificate<'a>> {
    let (mut revoked, mut trusted): (Vec<_>, Vec<_>) = all
        .iter()
        .partition(|it| lists.iter().any(|list| list.revokes(it)));
    while let Some(parent) = revoked.pop() {
        revoked.extend(trusted.extract_if(.., |it| {
            it.issuer() == parent.subject() && it.issuer() != it.subject()
        }));
    }
    trusted
}
