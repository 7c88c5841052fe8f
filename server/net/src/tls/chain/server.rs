//! Verifies the certificate of a service that this node connects to.

use std::net::IpAddr;
use std::sync::Arc;

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::{verify_server_cert_signed_by_trust_anchor, verify_server_name};
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::{
    CertificateError, ClientConfig, DigitallySignedStruct, OtherError, RootCertStore,
    SignatureScheme,
};
use x509_parser::extensions::GeneralName;
use xmpp_core::stream_error::printable;

use super::names::text;
use super::{Defect, Link, Purpose, RevocationError, TrustedCas};
use crate::tls::certificate::names;
use crate::tls::{AnyCertificate, TrustError, system_roots};

/// Verifies a server's chain and name against an operator's CAs, the system's, or both.
#[derive(Debug)]
pub struct ServerVerifier {
    own: Option<TrustedCas>,
    system: Option<RootCertStore>,
    checks_name: bool,
    signatures: AnyCertificate,
}

/// The reason why a handshake refuses the peer. rustls would print its own errors as Rust values.
#[derive(Debug, thiserror::Error)]
pub enum ServerRejection {
    /// The chain or the name is not trusted.
    #[error("the peer's certificate {0}")]
    Trust(#[from] TrustError),
    /// The chain is revoked, or may be.
    #[error("the peer's certificate {0}")]
    Revocation(#[from] RevocationError),
}

impl ServerVerifier {
    /// Trusts the operator's CAs, or else the system's.
    pub fn new(own: Option<TrustedCas>) -> ServerVerifier {
        ServerVerifier {
            system: own.is_none().then(system_roots),
            own,
            checks_name: true,
            signatures: AnyCertificate(Arc::new(rustls::crypto::aws_lc_rs::default_provider())),
        }
    }

    /// Trusts the system's CAs beside the operator's.
    pub fn with_system(mut self) -> ServerVerifier {
        self.system.get_or_insert_with(system_roots);
        self
    }

    /// Sets whether a certificate from the operator's CAs must name the host. One from the system's
    /// always must, because anyone can get one for some name.
    pub fn with_name_check(mut self, checks_name: bool) -> ServerVerifier {
        self.checks_name = checks_name;
        self
    }

    /// Builds the configuration of a client without a certificate.
    pub fn into_config(self) -> Result<ClientConfig, rustls::Error> {
        self.into_config_with(None)
    }

    pub(in crate::tls) fn into_config_with(
        self,
        identity: Option<(Vec<CertificateDer<'static>>, PrivateKeyDer<'static>)>,
    ) -> Result<ClientConfig, rustls::Error> {
        let builder = ClientConfig::builder_with_provider(self.signatures.0.clone())
            .with_safe_default_protocol_versions()?
            .dangerous()
            .with_custom_certificate_verifier(Arc::new(self));
        match identity {
            Some((chain, key)) => builder.with_client_auth_cert(chain, key),
            None => Ok(builder.with_no_client_auth()),
        }
    }

    /// Verifies a chain for a host. If both kinds of CAs refuse it, the error is that of the kind
    /// that knows its CA.
    pub fn verify(
        &self,
        leaf: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        now: UnixTime,
    ) -> Result<(), TrustError> {
        let link = Link::parse(leaf)?;
        let mismatch = || name_mismatch(leaf);
        let mut failure = None;
        if let Some(own) = &self.own {
            // `openssl req -x509` adds no subjectAltName by default (RFC 6125 section 6.4.4).
            let is_pinned_as = |common: String| {
                common.eq_ignore_ascii_case(&name.to_str())
                    && link.alternative_names().is_empty()
                    && own.contains(&link)
            };
            let mut common_names = link.x509.subject().iter_common_name().filter_map(text);
            match own.verify(leaf, intermediates, Purpose::Server, now) {
                Ok(_) if !self.checks_name => return Ok(()),
                Ok(_) if has_name(leaf, name) || common_names.any(is_pinned_as) => return Ok(()),
                Ok(_) => return Err(mismatch()),
                Err(error) => failure = Some(error),
            }
        }
        let Some(roots) = &self.system else {
            return failure.map_or(Err(TrustError::Missing), Err);
        };
        let algorithms = self.signatures.0.signature_verification_algorithms.all;
        let verified = ParsedCertificate::try_from(leaf).and_then(|parsed| {
            verify_server_cert_signed_by_trust_anchor(
                &parsed,
                roots,
                intermediates,
                now,
                algorithms,
            )
        });
        match verified {
            Ok(()) => has_name(leaf, name).then_some(()).ok_or_else(mismatch),
            Err(error) => Err(failure.unwrap_or_else(|| explain(&link, &error, now))),
        }
    }
}

impl ServerCertVerifier for ServerVerifier {
    fn verify_server_cert(
        &self,
        leaf: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        _: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        (self.verify(leaf, intermediates, name, now)).map_err(ServerRejection::from)?;
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        (self.signatures).verify_tls12_signature(message, certificate, signature)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        (self.signatures).verify_tls13_signature(message, certificate, signature)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.signatures.supported_verify_schemes()
    }
}

impl From<ServerRejection> for rustls::Error {
    fn from(rejection: ServerRejection) -> rustls::Error {
        OtherError(Arc::new(rejection)).into()
    }
}

/// Returns the error for a certificate that lacks the host's name.
pub fn name_mismatch(der: &CertificateDer<'_>) -> TrustError {
    let names = Link::parse(der).map(|it| names(&it.x509));
    TrustError::NameMismatch(printable(&names.unwrap_or_default().join(", ")))
}

/// Returns whether an alternative name matches the host (RFC 9525 section 6.3).
pub fn has_name(der: &CertificateDer<'_>, host: &ServerName<'_>) -> bool {
    if let Ok(parsed) = ParsedCertificate::try_from(der) {
        return verify_server_name(&parsed, host).is_ok();
    }
    // webpki cannot parse a certificate with critical policies, for example.
    let host = host.to_str();
    let matches = |name: &GeneralName<'_>| match (name, host.parse::<IpAddr>()) {
        (GeneralName::IPAddress(own), Ok(IpAddr::V4(ip))) => *own == ip.octets(),
        (GeneralName::IPAddress(own), Ok(IpAddr::V6(ip))) => *own == ip.octets(),
        (GeneralName::DNSName(own), Err(_)) => match own.strip_prefix("*.") {
            Some(parent) => host
                .split_once('.')
                .is_some_and(|(_, it)| it.contains('.') && it.eq_ignore_ascii_case(parent)),
            None => own.eq_ignore_ascii_case(&host),
        },
        _ => false,
    };
    Link::parse(der).is_ok_and(|link| link.alternative_names().iter().any(matches))
}

/// Translates webpki's refusal of a chain to the system's CAs.
pub fn explain(leaf: &Link<'_>, error: &rustls::Error, now: UnixTime) -> TrustError {
    match leaf.check_validity(now.as_secs() as i64) {
        Err(Defect::Expired(time)) => return TrustError::Expired(time),
        Err(Defect::NotYetValid(time)) => return TrustError::NotYetValid(time),
        _ if leaf.subject == leaf.issuer => return TrustError::SelfSigned,
        _ => {}
    }
    let reason = match error {
        rustls::Error::InvalidCertificate(error) => match error {
            CertificateError::UnknownIssuer | CertificateError::BadSignature => {
                return TrustError::UnknownAuthority(leaf.issuer_name());
            }
            CertificateError::ExpiredContext { .. } => "one of its CAs has expired",
            CertificateError::NotValidYetContext { .. } => "one of its CAs is not valid yet",
            CertificateError::InvalidPurposeContext { .. } => {
                return Defect::Purpose(Purpose::Server, "extendedKeyUsage").into();
            }
            CertificateError::UnsupportedSignatureAlgorithmContext { .. }
            | CertificateError::UnsupportedSignatureAlgorithmForPublicKeyContext { .. } => {
                return Defect::Signature.into();
            }
            _ => "it breaks the rules for public CAs; if its CA is private, configure a CA file",
        },
        error => return TrustError::Invalid(error.to_string()),
    };
    TrustError::Invalid(reason.to_owned())
}
