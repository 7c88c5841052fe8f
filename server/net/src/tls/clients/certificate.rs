//! A client's certificate chain, and the accounts that it names.

use std::sync::atomic::{AtomicI64, Ordering};

use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use meerkat_config::CertificateField;
use rustls::pki_types::{CertificateDer, UnixTime};
use x509_parser::extensions::GeneralName;
use x509_parser::prelude::{X509Certificate, X509Version, parse_x509_certificate};
use x509_parser::x509::AttributeTypeAndValue;
use xmpp_core::BareJid;
use xmpp_core::jid::escape_localpart;
use xmpp_core::stream_error::printable;

use super::ClientRejection;
use crate::tls::TrustError;
use crate::tls::trust::{XMPP_ADDR, other_name};

/// The OID of Microsoft's user principal name.
const PRINCIPAL_NAME: &str = "1.3.6.1.4.1.311.20.2.3";

/// The chain that a client has presented. It is not necessarily valid.
#[derive(Debug)]
pub struct ClientCertificate {
    pub(super) leaf: CertificateDer<'static>,
    pub(super) intermediates: Vec<CertificateDer<'static>>,
    /// The start of the validity period, in Unix seconds.
    pub begins: u64,
    /// The end of the validity period, in Unix seconds.
    pub expires: u64,
    /// The earliest end among the certificates of its chain, as last verified.
    chain_end: AtomicI64,
}

impl PartialEq for ClientCertificate {
    fn eq(&self, other: &ClientCertificate) -> bool {
        self.leaf == other.leaf && self.intermediates == other.intermediates
    }
}

impl Eq for ClientCertificate {}

impl ClientCertificate {
    /// Copies the chain of a connection.
    pub fn new(
        chain: Option<&[CertificateDer<'static>]>,
    ) -> Result<ClientCertificate, ClientRejection> {
        let (leaf, others) = (chain.and_then(<[_]>::split_first)).ok_or(TrustError::Missing)?;
        let (_, parsed) =
            parse_x509_certificate(leaf).map_err(|error| TrustError::Invalid(error.to_string()))?;
        if parsed.version() == X509Version::V1 {
            return Err(ClientRejection::Version1);
        }
        Ok(ClientCertificate {
            leaf: leaf.clone(),
            intermediates: others.to_vec(),
            begins: parsed.validity().not_before.timestamp().max(0) as u64,
            expires: parsed.validity().not_after.timestamp().max(0) as u64,
            chain_end: AtomicI64::new(i64::MAX),
        })
    }

    /// Returns the chain for storage: each certificate in base64, separated by spaces.
    pub fn encode(&self) -> String {
        let chain = std::iter::once(&self.leaf).chain(&self.intermediates);
        Vec::from_iter(chain.map(|der| BASE64.encode(der))).join(" ")
    }

    /// Parses the result of `encode`.
    pub fn decode(text: &str) -> Option<ClientCertificate> {
        let chain = text
            .split(' ')
            .map(|one| Some(BASE64.decode(one).ok()?.into()));
        ClientCertificate::new(chain.collect::<Option<Vec<_>>>().as_deref()).ok()
    }

    /// Returns whether its validity period is over.
    pub fn has_expired(&self) -> bool {
        self.expires < UnixTime::now().as_secs()
    }

    /// Returns whether one of its CAs has expired since the last check. A renewed certificate of
    /// that CA may have taken its place.
    pub fn needs_check(&self) -> bool {
        self.chain_end.load(Ordering::Relaxed) < UnixTime::now().as_secs() as i64
    }

    /// Returns the accounts of a domain that one field names. A common name may be a localpart.
    /// Characters that a JID forbids are escaped (XEP-0106).
    pub fn accounts(&self, field: CertificateField, domain: &str) -> Vec<BareJid> {
        let names = self.parsed().map_or_default(|it| names(&it, field));
        let jids = names.iter().filter_map(|name| {
            let (local, own) = match name.split_once('@') {
                None if field == CertificateField::CommonName => (name.as_str(), domain),
                parts => parts?,
            };
            let local = match field {
                CertificateField::XmppAddr => local.into(),
                _ => escape_localpart(local),
            };
            BareJid::new(Some(&local), own).ok()
        });
        let mut accounts = Vec::from_iter(jids.filter(|jid| jid.domain() == domain));
        accounts.dedup();
        accounts
    }

    /// Returns the subject and the serial number, for the log.
    pub fn describe(&self) -> String {
        let text =
            |it: X509Certificate| format!("{} ({})", it.subject(), it.raw_serial_as_string());
        printable(&self.parsed().map_or_default(text))
    }

    pub(super) fn set_chain_end(&self, end: i64) {
        self.chain_end.store(end, Ordering::Relaxed);
    }

    pub(super) fn untrusted(&self) -> TrustError {
        let issuer = self.parsed().map(|parsed| parsed.issuer().to_string());
        TrustError::UnknownAuthority(printable(&issuer.unwrap_or_default()))
    }

    fn parsed(&self) -> Option<X509Certificate<'_>> {
        Some(parse_x509_certificate(&self.leaf).ok()?.1)
    }
}

fn names(certificate: &X509Certificate<'_>, field: CertificateField) -> Vec<String> {
    let extension = certificate.subject_alternative_name().ok().flatten();
    let alternatives = extension.iter().flat_map(|it| &it.value.general_names);
    let text = |attribute: &AttributeTypeAndValue| Some(attribute.as_str().ok()?.to_owned());
    let subject = certificate.subject();
    let other_names = |wanted| {
        let all = alternatives.clone().filter_map(other_name);
        Vec::from_iter(all.filter_map(|(kind, name)| (kind == wanted).then(|| name.to_owned())))
    };
    match field {
        CertificateField::XmppAddr => other_names(XMPP_ADDR),
        CertificateField::PrincipalName => other_names(PRINCIPAL_NAME),
        CertificateField::Email => alternatives
            .filter_map(|name| match name {
                GeneralName::RFC822Name(address) => Some((*address).to_owned()),
                _ => None,
            })
            .chain(subject.iter_email().filter_map(text))
            .collect(),
        // Active Directory's subjects also have the names of containers, such as CN=Users.
        CertificateField::CommonName => {
            Vec::from_iter(subject.iter_common_name().last().and_then(text))
        }
    }
}
