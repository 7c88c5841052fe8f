//! Verifies a chain against the certificates of an operator's CA file (RFC 5280 section 6), with
//! the rules of `openssl verify`.
//!
//! docs/configure/trusted-cas.md lists the differences from OpenSSL, and `test_chains.py` compares
//! the two. No library accepts those chains and also builds with only Rust and a C compiler:
//!
//! * `openssl` needs the system's headers, or Perl for `vendored`. Its feature `aws-lc` needs bindgen
//!   with libclang, and a C++ compiler. `aws-lc-sys` alone offers only unsafe calls.
//! * webpki takes each trusted certificate for a CA that never expires. It refuses constraints on
//!   email addresses, URIs and directory names, critical policies, and revocation lists of version 1.
//!   It therefore verifies only against the system's CAs.
//! * `pkix-path` also ignores the expiry and usage of a trusted certificate, and reads no list of
//!   version 1. `x509-validator` has no revocation and no constraints on email addresses.
//!   `synta-x509-verification` refuses version 1, and ignores a missing or expired list.

mod constraints;
mod defect;
mod link;
mod names;
mod revocation;
mod server;
mod signature;

use std::collections::{HashMap, HashSet};
use std::path::Path;

use rustls::pki_types::{CertificateDer, UnixTime};
use xmpp_core::BareJid;

use super::{CaFileError, TrustError, pem};
use constraints::Constraints;
pub(super) use defect::Defect;
pub(super) use link::Link;
use names::Name;
pub(super) use revocation::Scope;
pub use revocation::{Coverage, RevocationError, RevocationList};
pub use server::{ServerRejection, ServerVerifier, name_mismatch};
pub(super) use server::{explain, has_name};
pub(super) use signature::is_weak;

/// The number of a peer's further certificates that are considered, which limits the signatures
/// that it can make this node verify.
const MAX_INTERMEDIATES: usize = 10;

/// The certificates of a CA file: CAs, and pinned certificates that are valid only for themselves.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct TrustedCas {
    certificates: Vec<CertificateDer<'static>>,
    /// The positions in `certificates`, so that a handshake parses only the ones that it needs.
    by_subject: HashMap<Name, Vec<usize>>,
}

/// The side of a TLS connection that has presented a chain.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    /// A TLS client.
    Client,
    /// A TLS server.
    Server,
}

/// A verified chain, from the peer's certificate up to a trusted one. Its revocation status and the
/// peer's name are still unchecked.
pub struct Chain<'a> {
    links: Vec<Link<'a>>,
}

impl TrustedCas {
    /// Reads a PEM file. An expired or unfit certificate is no error: it fails only its own chains.
    pub fn read(file: &Path) -> Result<TrustedCas, CaFileError> {
        let certificates = pem::read_certificates(file).map_err(|source| CaFileError::Pem {
            file: file.into(),
            source,
        })?;
        match certificates.iter().position(|it| Link::parse(it).is_err()) {
            Some(index) => Err(CaFileError::Certificate {
                file: file.into(),
                position: index + 1,
            }),
            None => Ok(TrustedCas::new(certificates)),
        }
    }

    /// Trusts these certificates, except malformed ones.
    pub fn new(mut certificates: Vec<CertificateDer<'static>>) -> TrustedCas {
        let mut seen = HashSet::new();
        certificates.retain(|der| seen.insert(der.to_vec()));
        let mut by_subject = HashMap::<_, Vec<_>>::new();
        for (index, der) in certificates.iter().enumerate() {
            if let Ok(link) = Link::parse(der) {
                by_subject.entry(link.subject).or_default().push(index);
            }
        }
        TrustedCas {
            certificates,
            by_subject,
        }
    }

    /// Verifies the signatures, validity periods, usages and constraints of a peer's chain,
    /// including those of the trusted certificates in it.
    pub fn verify<'a>(
        &'a self,
        leaf: &'a [u8],
        intermediates: &'a [CertificateDer<'a>],
        purpose: Purpose,
        now: UnixTime,
    ) -> Result<Chain<'a>, TrustError> {
        let (leaf, now) = (Link::parse(leaf)?, now.as_secs() as i64);
        match leaf.check_validity(now) {
            Err(Defect::Expired(time)) => return Err(TrustError::Expired(time)),
            Err(Defect::NotYetValid(time)) => return Err(TrustError::NotYetValid(time)),
            _ => {}
        }
        let links = match self.build(leaf.clone(), intermediates, now) {
            Err(_) if self.contains(&leaf) => vec![leaf],
            links => links?,
        };
        let chain = Chain { links };
        chain.check(purpose, now)?;
        Ok(chain)
    }

    pub(super) fn links(&self) -> impl Iterator<Item = Link<'_>> {
        (self.certificates.iter()).filter_map(|der| Link::parse(der).ok())
    }

    /// Checks one of its certificates as a CA, with those above it. The error completes a sentence
    /// about that certificate.
    pub(super) fn check_ca(&self, ca: &Link<'_>, purpose: Purpose, now: i64) -> Result<(), String> {
        let links = self.above(ca, now).links;
        for (depth, link) in links.iter().enumerate() {
            let checked = (link.check_validity(now).and(link.check_extensions()))
                .and(link.check_ca(purpose, depth + 1 == links.len()))
                .and(Constraints::of(link).map(drop))
                .and(link.check_path_length(links[..depth].iter()));
            checked.map_err(|defect| match depth {
                0 => defect.to_string(),
                _ => format!("is below {}, which {defect}", link.name()),
            })?;
        }
        Ok(())
    }

    /// Checks the revocation status of one of its CAs. The last one of a chain needs no list.
    pub(super) fn check_entry(
        &self,
        ca: &Link<'_>,
        lists: &[RevocationList],
        now: i64,
    ) -> Result<(), RevocationError> {
        let chain = self.above(ca, now);
        match chain.check_revocation(lists, Coverage::Chain, now) {
            Err(error) if chain.links.len() > 1 || error == RevocationError::Revoked => Err(error),
            _ => Ok(()),
        }
    }

    fn above<'a>(&'a self, ca: &Link<'a>, now: i64) -> Chain<'a> {
        let links = self.build(ca.clone(), &[], now);
        Chain {
            links: links.unwrap_or_else(|_| vec![ca.clone()]),
        }
    }

    /// Finds the issuers of `leaf`. Like OpenSSL, it prefers those of the file, and never tries a
    /// second path. The chain goes as far up in the file as it can, so that a root's limits apply
    /// to the intermediate CAs beside it.
    fn build<'a>(
        &'a self,
        leaf: Link<'a>,
        intermediates: &'a [CertificateDer<'a>],
        now: i64,
    ) -> Result<Vec<Link<'a>>, TrustError> {
        if leaf.is_self_signed() {
            return Err(TrustError::SelfSigned);
        }
        let sent = intermediates.iter().take(MAX_INTERMEDIATES);
        let sent = Vec::from_iter(sent.filter_map(|der| Link::parse(der).ok()));
        let mut failure = TrustError::UnknownAuthority(leaf.issuer_name());
        let (mut links, mut is_trusted) = (vec![leaf], false);
        while let Some(child) = links.last().filter(|it| !it.is_self_signed()) {
            let mut select = |mut candidates: Vec<Link<'a>>| {
                candidates.retain(|it| it.subject == child.issuer && !links.contains(it));
                candidates
                    .sort_by_key(|it| (it.check_validity(now).is_err(), !it.is_self_signed()));
                candidates
                    .into_iter()
                    .find(|it| match it.has_issued(child) {
                        Ok(has_issued) => has_issued,
                        // The operator has vouched for both, so an old signature need not be secure.
                        Err(Defect::Signature) if is_trusted => true,
                        Err(defect) => {
                            failure = defect.of(child, links.len() - 1);
                            false
                        }
                    })
            };
            let issuer = match select(self.with_subject(&child.issuer).collect()) {
                Some(trusted) => {
                    is_trusted = true;
                    Some(trusted)
                }
                None if is_trusted => None,
                None => select(sent.clone()),
            };
            let Some(issuer) = issuer else { break };
            links.push(issuer);
        }
        if is_trusted { Ok(links) } else { Err(failure) }
    }

    fn with_subject(&self, subject: &Name) -> impl Iterator<Item = Link<'_>> {
        let positions = self.by_subject.get(subject).into_iter().flatten();
        positions.filter_map(|index| Link::parse(self.certificates.get(*index)?).ok())
    }

    fn contains(&self, link: &Link<'_>) -> bool {
        (self.with_subject(&link.subject)).any(|it| it.x509.as_raw() == link.x509.as_raw())
    }
}

impl Chain<'_> {
    /// Returns the Unix time at which the first of its certificates expires.
    pub(super) fn expires(&self) -> i64 {
        let ends = self.links.iter().map(|it| it.validity().end);
        ends.min().unwrap_or_default()
    }

    /// Returns whether one of its CAs has this SubjectPublicKeyInfo.
    pub(super) fn has_ca(&self, key: &[u8]) -> bool {
        self.links.iter().skip(1).any(|it| it.key() == key)
    }

    /// Applies the CAs' constraints on email addresses to a JID, from whichever field it comes.
    /// RFC 5280 defines no constraints for JIDs, so a limited CA could otherwise name any account.
    pub(super) fn check_account(&self, account: &BareJid) -> Result<(), TrustError> {
        self.check_constraints(|constraints| constraints.check_account(account))
    }

    /// Applies the CAs' constraints on DNS names to a domain from an XMPP-specific field.
    pub(super) fn check_domain(&self, domain: &str) -> Result<(), TrustError> {
        self.check_constraints(|constraints| constraints.check_domain(domain))
    }

    fn check_constraints(
        &self,
        check: impl Fn(&Constraints<'_>) -> Result<(), Defect>,
    ) -> Result<(), TrustError> {
        for (depth, ca) in self.links.iter().enumerate().skip(1) {
            let checked = Constraints::of(ca).and_then(|it| check(&it));
            checked.map_err(|defect| defect.of(ca, depth))?;
        }
        Ok(())
    }

    fn check(&self, purpose: Purpose, now: i64) -> Result<(), TrustError> {
        for (depth, link) in self.links.iter().enumerate() {
            (self.check_link(link, depth, purpose, now)).map_err(|it| it.of(link, depth))?;
        }
        Ok(())
    }

    fn check_link(
        &self,
        link: &Link<'_>,
        depth: usize,
        purpose: Purpose,
        now: i64,
    ) -> Result<(), Defect> {
        link.check_validity(now)?;
        link.check_extensions()?;
        let Some((leaf, between)) = self.links[..depth].split_first() else {
            return link.check_leaf(purpose);
        };
        link.check_ca(purpose, depth + 1 == self.links.len())?;
        link.check_path_length(between.iter())?;
        let constraints = Constraints::of(link)?;
        constraints.check_common_names(leaf)?;
        let named = between.iter().filter(|it| it.subject != it.issuer);
        named
            .chain([leaf])
            .try_for_each(|it| constraints.check_names(it))
    }
}
