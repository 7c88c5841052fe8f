//! The certificate checks of `meerkatctl doctor`: files, keys, names, chains and validity periods.

use std::path::Path;
use std::time::Duration;

use meerkat_base::expiry::{Expiry, ExpiryKind};
use meerkat_base::finding::Finding;
use meerkat_base::path_status::may_exist;
use meerkat_config::Domain;
use rustls::RootCertStore;
use rustls::client::{verify_server_cert_signed_by_trust_anchor, verify_server_name};
use rustls::crypto::{CryptoProvider, aws_lc_rs};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;

use super::certificate::{Certificate, PairFiles};
use super::chain::{Defect, Link, Purpose, TrustedCas, explain};
use super::selection::{ascii, is_public_name};
use super::{pem, self_signed};

const DAY_SECONDS: i64 = 86_400;
/// The number of certificates in `s2s.ca` that are reported.
const MAX_REPORTED: usize = 10;

/// Checks the configured certificates against the served domains. `now` is the time since the Unix
/// epoch.
pub fn diagnose_certificates(
    settings: &meerkat_config::Tls,
    hosts: &[Domain],
    data_dir: &Path,
    now: Duration,
) -> Vec<Finding> {
    let provider = aws_lc_rs::default_provider();
    let configured: Vec<PairFiles> = settings
        .certificates
        .iter()
        .enumerate()
        .map(|(index, pair)| PairFiles {
            certificate: pair.certificate.clone(),
            key: pair.key.clone(),
            table: format!("tls.certificates[{index}]"),
        })
        .collect();
    // The running server reports on the certificates that it orders.
    let is_ordered = |host: &Domain| settings.acme.enabled && is_public_name(host);
    if configured.is_empty() {
        return (!hosts.iter().all(is_ordered))
            .then(|| check_self_signed(data_dir, now, &provider))
            .into_iter()
            .collect();
    }
    let mut findings = Vec::new();
    let mut certificates = Vec::new();
    for pair in &configured {
        match pair.load(&provider) {
            Ok(certificate) => {
                findings.push(dates(&certificate, now));
                certificates.push(certificate);
            }
            Err(error) => findings.push(Finding::failed(
                "certificate",
                error.to_string(),
                "fix the files: the server does not start with them, and a running server keeps its previous certificate",
            )),
        }
    }
    let roots = system_roots();
    for host in hosts {
        if is_ordered(host)
            && !certificates
                .iter()
                .any(|certificate| is_valid_for(certificate, host))
        {
            continue;
        }
        findings.push(names(host, &certificates));
        findings.extend(chain(host, &certificates, &roots, now, &provider));
    }
    findings
}

/// Reports the certificates of `s2s.ca` that cannot act as CAs. Other checks report an expired one,
/// and an unusable file. `now` is in Unix seconds.
pub fn diagnose_federation_cas(file: Option<&Path>, now: i64) -> Vec<Finding> {
    let cas = file.and_then(|file| TrustedCas::read(file).ok());
    let cas = cas.unwrap_or_default();
    let current = cas.links().filter(|it| it.check_validity(now).is_ok());
    let mut findings = Vec::from_iter(current.filter_map(|ca| {
        let name = format!("{} in s2s.ca", ca.name());
        if ca.check_ca(Purpose::Server, true) == Err(Defect::NotCa) {
            let seen = format!("{name} is not a CA, so it is valid only for itself");
            return Some(Finding::ok("s2s", seen));
        }
        cas.check_ca(&ca, Purpose::Client, now).err()?;
        let reason = cas.check_ca(&ca, Purpose::Server, now).err()?;
        let seen = format!("{name} {reason}, so the certificates that it has issued are refused");
        let advice = "replace it, or remove it (docs/configure/trusted-cas.md)";
        Some(Finding::warning("s2s", seen, advice))
    }));
    findings.sort_by_key(|it| std::cmp::Reverse(it.level));
    findings.truncate(MAX_REPORTED);
    findings
}

/// Checks the self-signed certificate, which is used if none is configured.
fn check_self_signed(data_dir: &Path, now: Duration, provider: &CryptoProvider) -> Finding {
    let files = self_signed::files(data_dir);
    let advice = "clients reject it or show a warning: enable [tls.acme], or add a certificate from a CA to [[tls.certificates]] (docs/configure/tls.md)";
    let seen = if may_exist(&files.certificate) {
        match files.load(provider) {
            Ok(certificate) => format!(
                "{} is self-signed for {} and has {} days left",
                files.certificate.display(),
                certificate.names.join(", "),
                days_left(&certificate, now)
            ),
            Err(error) => format!("{error}: the next start generates a new one"),
        }
    } else {
        "no certificate is configured: the first start generates a self-signed one".to_owned()
    };
    Finding::warning("certificate", seen, advice)
}

fn days_left(certificate: &Certificate, now: Duration) -> i64 {
    (certificate.not_after - now.as_secs() as i64).div_euclid(DAY_SECONDS)
}

fn dates(certificate: &Certificate, now: Duration) -> Finding {
    let file = certificate.file.display();
    let names = certificate.names.join(", ");
    let advice = "renew it; the server reloads changed files automatically";
    let seconds = now.as_secs() as i64;
    if certificate.not_before > seconds {
        let days = (certificate.not_before - seconds).div_euclid(DAY_SECONDS) + 1;
        let advice = "check this machine's clock, or wait";
        return Finding::failed(
            "certificate",
            format!("{file} ({names}) becomes valid in {days} days"),
            advice,
        );
    }
    let expiry = Expiry {
        kind: ExpiryKind::Certificate,
        name: file.to_string(),
        validity: certificate.not_before..certificate.not_after,
    };
    match days_left(certificate, now) {
        remaining if remaining < 0 => Finding::failed(
            "certificate",
            format!("{file} ({names}) expired {} days ago", -remaining),
            advice,
        ),
        few if seconds >= expiry.warns_at() => Finding::warning(
            "certificate",
            format!("{file} ({names}) expires in {few} days"),
            advice,
        ),
        days => Finding::ok(
            "certificate",
            format!("{file} ({names}): the key matches, {days} days left"),
        ),
    }
}

/// Checks that one of the certificates names this host (RFC 6120 section 13.7.1).
fn names(host: &Domain, certificates: &[Certificate]) -> Finding {
    let check = format!("certificate {host}");
    let mut fitting = certificates
        .iter()
        .filter(|certificate| is_valid_for(certificate, host));
    match fitting.next() {
        Some(certificate) => Finding::ok(
            check,
            format!("{} covers this domain", certificate.file.display()),
        ),
        None => Finding::failed(
            check,
            "no certificate covers this domain: clients that verify certificates refuse to connect",
            format!("get a certificate for {host}, and add it to [[tls.certificates]]"),
        ),
    }
}

fn is_valid_for(certificate: &Certificate, host: &Domain) -> bool {
    (certificate.certified.cert.first()).is_some_and(|der| names_domain(der, host))
}

/// Checks the name as clients do. `Certificate::covers` only selects a certificate, and is more
/// lenient.
pub fn names_domain(certificate: &CertificateDer<'_>, host: &Domain) -> bool {
    let Ok(name) = ServerName::try_from(ascii(host.as_str()).into_owned()) else {
        return false;
    };
    ParsedCertificate::try_from(certificate)
        .is_ok_and(|parsed| verify_server_name(&parsed, &name).is_ok())
}

/// Checks that the chain leads to a CA that this machine trusts, as an indication of what clients
/// trust.
fn chain(
    host: &Domain,
    certificates: &[Certificate],
    roots: &RootCertStore,
    now: Duration,
    provider: &CryptoProvider,
) -> Option<Finding> {
    let certificate = certificates
        .iter()
        .find(|certificate| is_valid_for(certificate, host))?;
    let (leaf, intermediates) = certificate.certified.cert.split_first()?;
    let parsed = ParsedCertificate::try_from(leaf).ok()?;
    // `dates` reports the certificate's own expiry, but not that of an intermediate one.
    if days_left(certificate, now) < 0 {
        return None;
    }
    let now = UnixTime::since_unix_epoch(now);
    let algorithms = provider.signature_verification_algorithms.all;
    let verified =
        verify_server_cert_signed_by_trust_anchor(&parsed, roots, intermediates, now, algorithms);
    let error = explain(&Link::parse(leaf).ok()?, &verified.err()?, now);
    Some(Finding::warning(
        format!("certificate {host}"),
        format!(
            "{} and its {} intermediate certificates do not lead to a CA that this machine trusts: it {error}",
            certificate.file.display(),
            intermediates.len()
        ),
        "append the CA's current intermediate certificates to the file; if you use a private CA, clients must trust it",
    ))
}

/// Loads the CA certificates that this machine trusts.
pub fn system_roots() -> RootCertStore {
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(system_certificates());
    roots
}

/// Like [`system_roots`], but returns the whole certificates.
pub fn system_certificates() -> Vec<rustls::pki_types::CertificateDer<'static>> {
    let mut all = rustls_native_certs::load_native_certs().certs;
    // `rustls_native_certs` also reads this file, but skips sections that it cannot parse.
    if let Some(file) = std::env::var_os("SSL_CERT_FILE") {
        match pem::read_certificates(Path::new(&file)) {
            Ok(certificates) => all.extend(certificates),
            Err(fault) => tracing::warn!("SSL_CERT_FILE: {} {fault}", file.display()),
        }
    }
    all
}
