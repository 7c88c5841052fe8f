//! Validates the certificate chain presented in a handshake, whether it came from a file or from
//! ACME.

use meerkat_config::Config;
use meerkat_net::tls::{TrustError, TrustStore, ascii};
use rustls::client::verify_server_name;
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::server::ParsedCertificate;

use super::Problem;

/// Returns the problem that a peer would have with this chain when it connects to `name`.
pub fn validate(
    config: &Config,
    trust: &TrustStore,
    chain: &[CertificateDer<'static>],
    name: &str,
) -> Option<Problem> {
    let peer_certificate = trust.inspect(Some(chain));
    let description = peer_certificate
        .as_ref()
        .map_or_default(|visible| visible.description.clone());
    let distrust = peer_certificate
        .and_then(|visible| visible.check(name))
        .err()?;
    let uses_files = !config.tls.certificates.is_empty();
    let obtain = if uses_files {
        format!("obtain a certificate that includes {name}, and list it in [[tls.certificates]]")
    } else {
        format!(
            "obtain a certificate that includes {name} (docs/configure/tls.md); with ACME, `meerkatctl certificate list` shows why there is none"
        )
    };
    // Check the name first: an untrusted chain would hide a wrong name, which is the worse error.
    if !has_name(chain, name) {
        return Some(Problem::failure(
            format!("the certificate lacks the name {name}: it is {description}"),
            obtain,
        ));
    }
    let seen = format!("the certificate for {name} {distrust}");
    Some(match distrust {
        TrustError::SelfSigned => Problem::warning(seen, obtain),
        TrustError::UnknownAuthority(_) => Problem::warning(
            seen,
            "serve the full chain; a private CA must be installed on every peer",
        ),
        TrustError::Expired(_) | TrustError::NotYetValid(_) => {
            Problem::failure(seen, "check the system clock, and renew the certificate")
        }
        TrustError::Missing | TrustError::NameMismatch(_) | TrustError::Invalid(_) => {
            Problem::warning(seen, obtain)
        }
    })
}

pub fn has_name(chain: &[CertificateDer<'static>], name: &str) -> bool {
    let leaf = chain
        .first()
        .and_then(|leaf| ParsedCertificate::try_from(leaf).ok());
    let name = ServerName::try_from(ascii(name).into_owned()).ok();
    leaf.zip(name)
        .is_some_and(|(leaf, name)| verify_server_name(&leaf, &name).is_ok())
}
