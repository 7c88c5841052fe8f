//! Whether another server's certificate stands for a domain (RFC 6120 section 13.7.2, RFC 6125), and if not, why in words.

use std::fmt;
use std::path::Path;
use std::sync::{Arc, OnceLock};

use rustls::RootCertStore;
use rustls::client::{verify_server_cert_signed_by_trust_anchor, verify_server_name};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::{ParsedCertificate, WebPkiClientVerifier};
use sha2::{Digest, Sha256};
use x509_parser::extensions::GeneralName;
use x509_parser::prelude::X509Certificate;
use xmpp_core::date::format_utc;
use xmpp_core::stream_error::printable;

use super::certificate::names;
use super::{ascii, pem, system_roots};

/// The authorities that other servers may have their certificates from.
pub struct Trust(OnceLock<Arc<RootCertStore>>);

/// The certificate that the other end of a connection has shown.
pub struct PeerCertificate {
    der: CertificateDer<'static>,
    /// Dates and signatures, whatever the name.
    chain: Result<(), Distrust>,
    /// Its DNS names and addresses; and the domains of its SRVName and XmppAddr entries.
    names: Vec<String>,
    xmpp_names: Vec<String>,
    /// Seconds since 1970.
    pub expires: i64,
    /// SHA-256 of its public key, as `TLSA 3 1 1` has it.
    pub key_hash: [u8; 32],
    pub description: String,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Distrust {
    Missing,
    Expired(i64),
    NotYetValid(i64),
    SelfSigned,
    UnknownAuthority(String),
    OtherName(String),
    Invalid(String),
}

impl Trust {
    /// The authorities of a PEM file; or the system's, which are read when the first certificate comes.
    pub fn new(authorities: Option<&Path>) -> Result<Trust, String> {
        let roots = authorities
            .map(|file| read_roots(file).map_err(|why| format!("{}: {why}", file.display())));
        Ok(Trust(
            roots
                .transpose()?
                .map(|roots| Arc::new(roots).into())
                .unwrap_or_default(),
        ))
    }

    pub fn examine(
        &self,
        chain: Option<&[CertificateDer<'static>]>,
    ) -> Result<PeerCertificate, Distrust> {
        let (der, intermediates) = chain
            .and_then(<[_]>::split_first)
            .ok_or(Distrust::Missing)?;
        let (_, parsed) = x509_parser::parse_x509_certificate(der)
            .map_err(|error| Distrust::Invalid(error.to_string()))?;
        let from = parsed.validity().not_before.timestamp();
        let expires = parsed.validity().not_after.timestamp();
        let now = UnixTime::now();
        let issuer = printable(&parsed.issuer().to_string());
        let is_current = (from..=expires).contains(&(now.as_secs() as i64));
        let verified = match self.verify_chain(der, intermediates, now) {
            Err(_) if is_current && is_pinned(self.roots(), der) => Ok(()),
            verified => verified,
        };
        let chain = verified.map_err(|error| match error {
            _ if expires < now.as_secs() as i64 => Distrust::Expired(expires),
            _ if from > now.as_secs() as i64 => Distrust::NotYetValid(from),
            _ if parsed.issuer() == parsed.subject() => Distrust::SelfSigned,
            rustls::Error::InvalidCertificate(rustls::CertificateError::UnknownIssuer) => {
                Distrust::UnknownAuthority(issuer.clone())
            }
            error => Distrust::Invalid(error.to_string()),
        });
        let (names, xmpp_names) = (names(&parsed), xmpp_names(&parsed));
        let names = [names, xmpp_names.clone()].concat();
        let description = format!(
            "for {}, by {issuer}, until {}",
            printable(&names.join(", ")),
            day(expires)
        );
        let key_hash = Sha256::digest(parsed.public_key().raw).into();
        Ok(PeerCertificate {
            der: der.clone(),
            chain,
            names,
            xmpp_names,
            expires,
            key_hash,
            description,
        })
    }

    fn roots(&self) -> &Arc<RootCertStore> {
        self.0.get_or_init(|| Arc::new(system_roots()))
    }

    /// A key usage of servers is as good as one of clients, on either side: public authorities issue no other.
    fn verify_chain(
        &self,
        der: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<(), rustls::Error> {
        let roots = self.roots();
        let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
        let algorithms = provider.signature_verification_algorithms.all;
        verify_server_cert_signed_by_trust_anchor(
            &der.try_into()?,
            roots,
            intermediates,
            now,
            algorithms,
        )
        .or_else(|error| {
            let of_clients =
                WebPkiClientVerifier::builder_with_provider(roots.clone(), provider).build();
            of_clients
                .ok()
                .and_then(|verifier| verifier.verify_client_cert(der, intermediates, now).ok())
                .map(drop)
                .ok_or(error)
        })
    }
}

impl PeerCertificate {
    pub fn check(&self, domain: &str) -> Result<(), Distrust> {
        self.chain.clone()?;
        let domain = ascii(domain);
        let named = ParsedCertificate::try_from(&self.der)
            .ok()
            .zip(ServerName::try_from(&*domain).ok());
        let has_dns_name =
            named.is_some_and(|(parsed, name)| verify_server_name(&parsed, &name).is_ok());
        match has_dns_name || self.xmpp_names.iter().any(|name| *name == domain) {
            true => Ok(()),
            false => Err(Distrust::OtherName(printable(&self.names.join(", ")))),
        }
    }
}

/// SRVName (RFC 4985) and XmppAddr (RFC 6120 section 13.7.1.4).
fn xmpp_names(certificate: &X509Certificate<'_>) -> Vec<String> {
    use x509_parser::asn1_rs::{Any, FromDer};
    let Ok(Some(extension)) = certificate.subject_alternative_name() else {
        return Vec::new();
    };
    let domain = |name: &GeneralName<'_>| {
        let GeneralName::OtherName(kind, tagged) = name else {
            return None;
        };
        let text = str::from_utf8(
            Any::from_der(Any::from_der(tagged).ok()?.1.data)
                .ok()?
                .1
                .data,
        )
        .ok()?;
        let domain = match kind.to_id_string().as_str() {
            "1.3.6.1.5.5.7.8.7" => text
                .strip_prefix("_xmpp-server.")
                .or(text.strip_prefix("_xmpps-server."))?,
            "1.3.6.1.5.5.7.8.5" => text,
            _ => return None,
        };
        Some(ascii(domain).into_owned())
    };
    extension
        .value
        .general_names
        .iter()
        .filter_map(domain)
        .collect()
}

fn day(seconds: i64) -> String {
    format_utc(seconds.max(0) as u64 * 1000)
        .chars()
        .take(10)
        .collect()
}

/// As it follows "its certificate".
impl fmt::Display for Distrust {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Distrust::Missing => f.write_str("was not shown"),
            Distrust::Expired(time) => write!(f, "expired on {}", day(*time)),
            Distrust::NotYetValid(time) => write!(f, "is not valid before {}", day(*time)),
            Distrust::SelfSigned => f.write_str("is self-signed"),
            Distrust::UnknownAuthority(issuer) => {
                write!(f, "is from an authority that is not trusted ({issuer})")
            }
            Distrust::OtherName(names) if names.is_empty() => {
                f.write_str("has no subject alternative name")
            }
            Distrust::OtherName(names) => write!(f, "is for another name ({names})"),
            Distrust::Invalid(why) => write!(f, "is not valid ({why})"),
        }
    }
}

/// Whether the certificate has the subject and public key of a trust anchor. webpki rejects such a certificate if it is
/// marked as a CA, as `openssl req -x509` does. The handshake proves that the peer holds the private key, with which it could
/// issue itself any certificate, unless the trust anchor has name constraints.
pub fn is_pinned(roots: &RootCertStore, certificate: &CertificateDer<'_>) -> bool {
    let mut own = RootCertStore::empty();
    own.add(certificate.clone()).is_ok()
        && own
            .roots
            .iter()
            .any(|anchor| anchor.name_constraints.is_none() && roots.roots.contains(anchor))
}

pub fn read_roots(file: &Path) -> Result<RootCertStore, String> {
    let mut roots = RootCertStore::empty();
    let certificates = pem::read_certificates(file).map_err(|fault| format!("it {fault}"))?;
    for (certificate, position) in certificates.into_iter().zip(1..) {
        roots
            .add(certificate)
            .map_err(|error| format!("its certificate {position} cannot be used: {error}"))?;
    }
    Ok(roots)
}
