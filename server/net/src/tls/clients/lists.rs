//! Parses revocation lists (RFC 5280 section 5), and finds the CA that has signed each.

use std::cmp::{Ordering, Reverse};
use std::collections::HashMap;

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
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Series {
    pub issuer: String,
    signer: Option<Vec<u8>>,
    scope: Option<Vec<u8>>,
}

#[derive(Clone)]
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
            let (signed, signature) = (parsed.tbs_cert_list.as_ref(), &parsed.signature_value.data);
            let signer = keys
                .iter()
                .copied()
                .find(|key| has_signed(key, signed, signature));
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
    let (mut numbers, mut newest) = (HashMap::new(), Vec::new());
    for list in lists {
        let ListSummary { series, number, .. } = list.summary();
        match numbers.get(&series) {
            Some(latest) if number > *latest => return Err(CrlError::Unordered(series.issuer)),
            Some(_) => {}
            None => {
                numbers.insert(series, number);
                newest.push(list);
            }
        }
    }
    Ok(newest)
}

pub fn key_of<'a>(authority: &'a X509Certificate) -> &'a [u8] {
    &authority.public_key().subject_public_key.data
}

pub fn has_issued(parent: &X509Certificate, child: &X509Certificate) -> bool {
    let (signed, signature) = (child.tbs_certificate.as_ref(), &child.signature_value.data);
    child.issuer() == parent.subject()
        && child.issuer() != child.subject()
        && has_signed(key_of(parent), signed, signature)
}

fn has_signed(key: &[u8], signed: &[u8], signature: &[u8]) -> bool {
    let algorithms =
        rustls::crypto::aws_lc_rs::default_provider().signature_verification_algorithms;
    algorithms
        .all
        .iter()
        .any(|it| it.verify_signature(key, signed, signature).is_ok())
}
