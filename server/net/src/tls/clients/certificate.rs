//! A client's certificate chain, and the accounts that it names.

use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use meerkat_config::CertificateField;
use rustls::pki_types::{CertificateDer, UnixTime};
use x509_parser::extensions::GeneralName;
use x509_parser::prelude::{X509Certificate, X509Version, parse_x509_certificate};
use x509_parser::x509::AttributeTypeAndValue;
use xmpp_core::BareJid;
use xmpp_core::stream_error::printable;

use super::ClientRejection;
use crate::tls::TrustError;
use crate::tls::trust::{XMPP_ADDR, other_name};

/// The chain that a client has presented. It is not necessarily valid.
#[derive(Debug, PartialEq, Eq)]
pub struct ClientCertificate {
    pub(super) leaf: CertificateDer<'static>,
    pub(super) intermediates: Vec<CertificateDer<'static>>,
    /// The end of the validity period, in Unix seconds.
    pub expires: u64,
}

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
            expires: parsed.validity().not_after.timestamp().max(0) as u64,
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

    /// Returns the accounts of a domain that one field names. A common name may be a localpart.
    pub fn accounts(&self, field: CertificateField, domain: &str) -> Vec<BareJid> {
        let names = self
            .parsed()
            .map(|it| names(&it, field))
            .unwrap_or_default();
        let jids = names.iter().filter_map(|name| match name.split_once('@') {
            Some((local, own)) => BareJid::new(Some(local), own).ok(),
            None if field == CertificateField::CommonName => BareJid::new(Some(name), domain).ok(),
            None => None,
        });
        let mut accounts = Vec::from_iter(jids.filter(|jid| jid.domain() == domain));
        accounts.dedup();
        accounts
    }

    /// Returns the subject and the serial number, for the log.
    pub fn describe(&self) -> String {
        let text =
            |it: X509Certificate| format!("{} ({})", it.subject(), it.raw_serial_as_string());
        printable(&self.parsed().map(text).unwrap_or_default())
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
    match field {
        CertificateField::XmppAddr => (alternatives.filter_map(other_name))
            .filter_map(|(kind, name)| (kind == XMPP_ADDR).then(|| name.to_owned()))
            .collect(),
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
