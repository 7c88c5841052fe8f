//! Parses revocation lists (RFC 5280 section 5), and finds the CA that has signed each.

use std::cmp::Reverse;
use std::collections::HashSet;

use x509_parser::oid_registry::OID_X509_EXT_ISSUER_DISTRIBUTION_POINT;
use x509_parser::prelude::{CertificateRevocationList, X509Certificate};

use super::files::CrlError;

pub struct List<'a> {
    pub der: &'a [u8],
    pub parsed: CertificateRevocationList<'a>,
    /// The public key of its CA. `None` for an intermediate CA that only the clients send.
    pub signer: Option<&'a [u8]>,
}

impl List<'_> {
    pub fn revokes(&self, authority: &X509Certificate) -> bool {
        let mut entries = self.parsed.iter_revoked_certificates();
        authority.issuer() == self.parsed.issuer()
            && authority.issuer() != authority.subject()
            && entries.any(|entry| entry.raw_serial() == authority.raw_serial())
    }
}

/// Of several lists with one CA and scope, only the newest is returned, because an operator may
/// append each new list. A list with the name of a known CA but with another key is left out.
pub fn newest_lists<'a>(
    ders: &'a [Vec<u8>],
    authorities: &'a [X509Certificate],
) -> Result<Vec<List<'a>>, CrlError> {
    let mut lists = Vec::new();
    for der in ders {
        let mut rest = &der[..];
        loop {
            let (after, parsed) =
                x509_parser::parse_x509_crl(rest).map_err(|_| CrlError::NoList)?;
            parsed.version().ok_or(CrlError::Version1)?;
            let namesakes = authorities
                .iter()
                .filter(|it| it.subject() == parsed.issuer());
            let keys = Vec::from_iter(namesakes.map(key_of));
            let signer = keys.iter().copied().find(|key| has_signed(key, &parsed));
            if signer.is_some() || keys.is_empty() {
                lists.push(List {
                    der: &rest[..rest.len() - after.len()],
                    parsed,
                    signer,
                });
            }
            rest = after;
            if rest.trim_ascii().is_empty() {
                break;
            }
        }
    }
    // Without any list, rustls would check no revocation.
    if lists.is_empty() {
        return Err(CrlError::OtherKey);
    }
    lists.sort_by_key(|it| {
        Reverse((
            it.parsed.last_update().timestamp(),
            it.parsed.crl_number().cloned(),
        ))
    });
    let mut seen = HashSet::new();
    lists.retain(|List { parsed, signer, .. }| {
        let scope = parsed
            .tbs_cert_list
            .find_extension(&OID_X509_EXT_ISSUER_DISTRIBUTION_POINT);
        seen.insert((
            parsed.issuer().to_string(),
            *signer,
            scope.map(|it| it.value.to_vec()),
        ))
    });
    Ok(lists)
}

pub fn key_of<'a>(authority: &'a X509Certificate) -> &'a [u8] {
    &authority.public_key().subject_public_key.data
}

fn has_signed(key: &[u8], list: &CertificateRevocationList) -> bool {
    let (signed, signature) = (list.tbs_cert_list.as_ref(), &list.signature_value.data);
    let algorithms =
        rustls::crypto::aws_lc_rs::default_provider().signature_verification_algorithms;
    algorithms
        .all
        .iter()
        .any(|it| it.verify_signature(key, signed, signature).is_ok())
}
