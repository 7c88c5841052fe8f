//! The cluster's private certificate authority (CA), and node certificates.
//!
//! A certificate is valid for the node `name@host` if it names `host`, as a DNS name or, if the
//! host is an IP address, as that address. Any CA can issue such a certificate, including one in
//! Kubernetes.

use std::net::IpAddr;
use std::time::Duration;

use rcgen::{
    BasicConstraints, CertificateParams, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair,
    KeyUsagePurpose, SanType, date_time_ymd,
};
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::server::ParsedCertificate;

/// A certificate and its private key.
#[derive(Clone)]
pub struct Pair {
    /// The certificate, in PEM format.
    pub certificate: String,
    /// The private key, in PEM format.
    pub key: String,
}

/// The reason why a certificate could not be created.
#[derive(Debug, thiserror::Error)]
pub enum MakeError {
    /// The host part of the node name is not a valid DNS name or IP address.
    #[error("the node name has no host that is valid in a certificate")]
    Name,
    /// The CA's certificate or key could not be parsed, or signing failed.
    #[error("failed to sign with the cluster CA: {0}")]
    Authority(String),
}

/// How far the start of validity lies in the past, to tolerate slow clocks.
const CLOCK_SKEW_ALLOWANCE: Duration = Duration::from_hours(24);

/// Creates a private CA for the cluster. Throughout this module, `now` is the time since the Unix
/// epoch.
pub fn make_authority(now: Duration, valid: Duration) -> Result<Pair, MakeError> {
    let mut parameters = CertificateParams::default();
    parameters
        .distinguished_name
        .push(DnType::CommonName, "Meerkat cluster authority");
    parameters.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    parameters.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
    set_validity(&mut parameters, now, valid);
    let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?;
    Ok(Pair {
        certificate: parameters.self_signed(&key)?.pem(),
        key: key.serialize_pem(),
    })
}

/// Creates a certificate for the node `name@host`, signed by `authority`.
pub fn make_certificate(
    authority: &Pair,
    node: &str,
    now: Duration,
    valid: Duration,
) -> Result<Pair, MakeError> {
    let host = host(node);
    let name = match host.parse::<IpAddr>() {
        Ok(address) => SanType::IpAddress(address),
        Err(_) => SanType::DnsName(host.try_into().map_err(|_| MakeError::Name)?),
    };
    if ServerName::try_from(host).is_err() {
        return Err(MakeError::Name);
    }
    let mut parameters = CertificateParams::default();
    parameters.distinguished_name.push(DnType::CommonName, node);
    parameters.subject_alt_names = vec![name];
    parameters.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    // A node acts as both TLS server and TLS client.
    parameters.extended_key_usages = vec![
        ExtendedKeyUsagePurpose::ServerAuth,
        ExtendedKeyUsagePurpose::ClientAuth,
    ];
    set_validity(&mut parameters, now, valid);
    let issuer =
        Issuer::from_ca_cert_pem(&authority.certificate, KeyPair::from_pem(&authority.key)?)?;
    let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?;
    Ok(Pair {
        certificate: parameters.signed_by(&key, &issuer)?.pem(),
        key: key.serialize_pem(),
    })
}

/// Returns whether the certificate names the host of `node`.
pub fn is_for(certificate: &CertificateDer<'_>, node: &str) -> bool {
    let Ok(certificate) = ParsedCertificate::try_from(certificate) else {
        return false;
    };
    let Ok(name) = ServerName::try_from(host(node)) else {
        return false;
    };
    rustls::client::verify_server_name(&certificate, &name).is_ok()
}

/// Returns the part after the last `@`, or the whole name if it has no `@`.
fn host(node: &str) -> &str {
    node.rsplit_once('@').map_or(node, |(_, host)| host)
}

fn set_validity(parameters: &mut CertificateParams, now: Duration, valid: Duration) {
    let epoch = date_time_ymd(1970, 1, 1);
    parameters.not_before = epoch + now.saturating_sub(CLOCK_SKEW_ALLOWANCE);
    parameters.not_after = epoch + now + valid;
}

impl From<rcgen::Error> for MakeError {
    fn from(error: rcgen::Error) -> MakeError {
        MakeError::Authority(error.to_string())
    }
}

#[cfg(test)]
mod tests {

    use rustls::pki_types::pem::PemObject;

    use super::*;

    #[test]
    fn certificate_is_valid_only_for_its_nodes_host() {
        let now = Duration::from_secs(1_800_000_000);
        let day = Duration::from_hours(24);
        let authority = make_authority(now, day * 365).unwrap();
        let check = |node: &str, other: &str| {
            let pair = make_certificate(&authority, node, now, day).unwrap();
            let der = CertificateDer::from_pem_slice(pair.certificate.as_bytes()).unwrap();
            assert!(is_for(&der, node));
            assert!(!is_for(&der, other));
        };
        check(
            "meerkat@meerkat-0.meerkat.default.svc",
            "meerkat@meerkat-1.meerkat.default.svc",
        );
        check("meerkat@meerkat-0", "meerkat-0@meerkat");
        check("meerkat@10.0.0.1", "meerkat@10.0.0.2");
        assert!(matches!(
            make_certificate(&authority, "meerkat@", now, day),
            Err(MakeError::Name)
        ));
    }
}
