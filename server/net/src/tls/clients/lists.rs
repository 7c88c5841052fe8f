//! Parses revocation lists (RFC 5280 section 5), and finds the CA that has signed each.

use std::cmp::{Ordering, Reverse};
use std::collections::HashSet;

use x509_parser::num_bigint::BigUint;
use x509_parser::oid_registry::OID_X509_EXT_ISSUER_DISTRIBUTION_POINT;
use x509_parser::prelude::{CertificateRevocationList, X509Certificate};

use super::files::CrlError;

pub struct List<'a> {
    pub der: &'a [u8],
    pub parsed: CertificateRevocationList<'a>,
    /// The public key of its CA. `None` for an intermediate CA that only the clients send.
    pub signer: Option<&'a [u8]>,
}

/// Identifies the lists that replace each other (RFC 5280 section 5.2.3).
#[derive(PartialEq, Eq, Hash)]
pub struct Series {
    pub issuer: String,
    signer: Option<Vec<u8>>,
    scope: Option<Vec<u8>>,
}

pub struct ListSummary {
    pub series: Series,
    number: Option<BigUint>,
    /// `thisUpdate` and `nextUpdate`, in Unix seconds.
    pub issued: i64,
    pub expires: i64,
}

impl ListSummary {
    /// Time and number must agree, because a CA may correct its clock or reset its counter.
    pub fn supersedes(&self, other: &ListSummary) -> bool {
        let orders = [
            self.issued.cmp(&other.issued),
            self.number.cmp(&other.number),
        ];
        self.series == other.series
            && orders.contains(&Ordering::Greater)
            && !orders.contains(&Ordering::Less)
    }
}

impl List<'_> {
    pub fn summary(&self) -> ListSummary {
        ListSummary {
            series: self.series(),
            number: self.parsed.crl_number().cloned(),
            issued: self.parsed.last_update().timestamp(),
            expires: self.parsed.next_update().map_or(0, |time| time.timestamp()),
        }
    }

    fn series(&self) -> Series {
        let content = &self.parsed.tbs_cert_list;
        let scope = content.find_extension(&OID_X509_EXT_ISSUER_DISTRIBUTION_POINT);
        Series {
            issuer: content.issuer.to_string(),
            signer: self.signer.map(<[u8]>::to_vec),
            scope: scope.map(|it| it.value.to_vec()),
        }
    }

    pub fn revokes(&self, authority: &X509Certificate) -> bool {
        let mut entries = self.parsed.iter_revoked_certificates();
        authority.issuer() == self.parsed.issuer()
            && authority.issuer() != authority.subject()
            && entries.any(|entry| entry.raw_serial() == authority.raw_serial())
    }
}

/// Returns the newest list of each series, because an operator may append each new list. Skips a
/// list that has the name of a known CA, but is signed with another key.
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
    lists.retain(|list| seen.insert(list.series()));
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
