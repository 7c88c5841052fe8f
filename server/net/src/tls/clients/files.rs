//! Reads the CAs and the revocation lists (RFC 5280 section 5) for client certificates.

use std::cmp::Reverse;
use std::collections::HashSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use meerkat_config::ClientCertificateSettings;
use rustls::RootCertStore;
use rustls::pki_types::CertificateRevocationListDer;
use rustls::server::WebPkiClientVerifier;
use rustls::server::danger::ClientCertVerifier;
use sha2::{Digest, Sha256};
use x509_parser::asn1_rs::FromDer;
use x509_parser::oid_registry::OID_X509_EXT_ISSUER_DISTRIBUTION_POINT;
use x509_parser::x509::X509Name;

use crate::tls::{CaFileError, CertificateErrorKind, pem, read_roots};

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
    #[error("has a list that is not supported, such as a delta CRL: {0}")]
    Unsupported(#[from] rustls::server::VerifierBuilderError),
}

/// One version of the files.
pub struct Authorities {
    /// Refuses a certificate whose revocation status is unknown or out of date.
    pub strict: Arc<dyn ClientCertVerifier>,
    pub lenient: Arc<dyn ClientCertVerifier>,
    /// The names of the CAs.
    pub names: Vec<String>,
    pub lists: Vec<ListSummary>,
    roots: Arc<RootCertStore>,
    crl_hash: Option<[u8; 32]>,
}

pub struct ListSummary {
    pub issuer: String,
    /// `nextUpdate`, in Unix seconds.
    pub expires: i64,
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
        Authorities::build(Arc::new(read_roots(ca)?), crl, known)
            .map_err(|error| ClientTrustError::Crl(crl.unwrap_or(ca).to_owned(), error))
    }

    fn build(
        roots: Arc<RootCertStore>,
        crl: Option<&Path>,
        known: Option<&Authorities>,
    ) -> Result<Option<Authorities>, CrlError> {
        let file = crl.map(pem::read_bundle).transpose()?;
        let crl_hash = file.as_ref().map(|bytes| Sha256::digest(bytes).into());
        if known.is_some_and(|it| it.roots.roots == roots.roots && it.crl_hash == crl_hash) {
            return Ok(None);
        }
        let (ders, lists): (Vec<_>, _) =
            (file.map(newest_lists).transpose()?.into_iter().flatten()).unzip();
        let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
        let builder = WebPkiClientVerifier::builder_with_provider(roots.clone(), provider);
        let builder = builder.with_crls(ders);
        let names = (roots.subjects().iter())
            .filter_map(|name| Some(X509Name::from_der(name.as_ref()).ok()?.1.to_string()))
            .collect();
        Ok(Some(Authorities {
            strict: builder.clone().enforce_revocation_expiration().build()?,
            lenient: builder.allow_unknown_revocation_status().build()?,
            names,
            lists,
            roots,
            crl_hash,
        }))
    }
}

/// Parses a file. Of several lists with one issuer and scope it keeps the newest, because an
/// operator may append each new list.
fn newest_lists(
    file: Vec<u8>,
) -> Result<Vec<(CertificateRevocationListDer<'static>, ListSummary)>, CrlError> {
    let mut ders = pem::decode_all(&file, "X509 CRL")?;
    if ders.is_empty() {
        // A CA publishes its list in DER (RFC 5280 section 4.2.1.13).
        ders.push(file);
    }
    let mut parsed = Vec::new();
    for der in &ders {
        let mut rest = &der[..];
        loop {
            let (after, list) = x509_parser::parse_x509_crl(rest).map_err(|_| CrlError::NoList)?;
            list.version().ok_or(CrlError::Version1)?;
            parsed.push((&rest[..rest.len() - after.len()], list));
            rest = after;
            if rest.trim_ascii().is_empty() {
                break;
            }
        }
    }
    parsed.sort_by_key(|(_, it)| Reverse((it.last_update().timestamp(), it.crl_number().cloned())));
    let mut seen = HashSet::new();
    let newest = parsed.iter().filter(|(_, list)| {
        let scope = list
            .tbs_cert_list
            .find_extension(&OID_X509_EXT_ISSUER_DISTRIBUTION_POINT);
        seen.insert((list.issuer().to_string(), scope.map(|it| it.value.to_vec())))
    });
    let summarized = newest.map(|(der, list)| {
        let issuer = list.issuer().to_string();
        let expires = list.next_update().map_or(0, |time| time.timestamp());
        (der.to_vec().into(), ListSummary { issuer, expires })
    });
    Ok(summarized.collect())
}
