//! Certificate selection: by SNI, then by the stream's `to`, then the default. If a host has
//! several certificates, the first that the client supports is used.

use std::borrow::Cow;
use std::collections::HashMap;
use std::sync::Arc;

use meerkat_config::TlsVersion;
use rustls::crypto::CryptoProvider;
use rustls::server::{ClientHello, NoServerSessionStorage};
use rustls::sign::SingleCertAndKey;
use rustls::{ServerConfig, SupportedCipherSuite, SupportedProtocolVersion};

use super::ClientTrust;
use super::certificate::Certificate;
use super::tickets::Tickets;

/// ALPN of client streams with direct TLS (XEP-0368 section 3).
pub const ALPN_CLIENT: &[u8] = b"xmpp-client";
/// ALPN of HTTP/1.1 (RFC 7301 section 6).
pub const ALPN_HTTP: &[u8] = b"http/1.1";

static ONLY_1_3: [&SupportedProtocolVersion; 1] = [&rustls::version::TLS13];

/// A certificate with its rustls configuration for each protocol.
#[derive(Debug)]
pub struct Identity {
    pub certificate: Certificate,
    pub starttls: Arc<ServerConfig>,
    pub direct: Arc<ServerConfig>,
    pub https: Arc<ServerConfig>,
}

/// Builds identities from the TLS settings that they share, which are fixed until a restart.
pub struct IdentityBuilder {
    pub provider: Arc<CryptoProvider>,
    pub versions: &'static [&'static SupportedProtocolVersion],
    /// The secret from which ticket keys are derived. `None` disables tickets.
    ticket_secret: Option<[u8; 32]>,
}

impl IdentityBuilder {
    pub fn new(settings: &meerkat_config::Tls, ticket_secret: [u8; 32]) -> IdentityBuilder {
        IdentityBuilder {
            provider: Arc::new(rustls::crypto::aws_lc_rs::default_provider()),
            versions: match settings.min_version {
                TlsVersion::Tls12 => rustls::DEFAULT_VERSIONS,
                TlsVersion::Tls13 => &ONLY_1_3,
            },
            ticket_secret: settings.session_tickets.then_some(ticket_secret),
        }
    }

    pub fn identity(&self, certificate: Certificate) -> Identity {
        let starttls = self.server_config(&certificate);
        let mut direct = starttls.clone();
        // A client that offers only other ALPN protocols is rejected (RFC 7301 section 3.2).
        direct.alpn_protocols = vec![ALPN_CLIENT.to_vec()];
        let mut https = starttls.clone();
        https.alpn_protocols = vec![ALPN_HTTP.to_vec()];
        let [starttls, direct, https] = [starttls, direct, https].map(Arc::new);
        Identity {
            certificate,
            starttls,
            direct,
            https,
        }
    }

    /// Whether the client supports a signature scheme for the certificate's key and, before TLS
    /// 1.3, a cipher suite.
    pub fn can_use(&self, hello: &ClientHello<'_>, certificate: &Certificate) -> bool {
        let key = &certificate.certified.key;
        let offered =
            |suite: &&SupportedCipherSuite| hello.cipher_suites().contains(&suite.suite());
        let mut suites = self.provider.cipher_suites.iter().filter(offered);
        key.choose_scheme(hello.signature_schemes()).is_some()
            && suites.any(|suite| suite.usable_for_signature_algorithm(key.algorithm()))
    }

    /// Returns a configuration like `base` that requests a client certificate. It resumes no
    /// session: a ticket holds the client's chain, and the key of tickets is in the database, whose
    /// copy must not allow a login.
    pub fn requesting_certificate(&self, base: &ServerConfig, trust: &ClientTrust) -> ServerConfig {
        let mut config = ServerConfig::builder_with_provider(self.provider.clone())
            .with_protocol_versions(self.versions)
            .expect("aws-lc-rs has cipher suites for both versions")
            .with_client_cert_verifier(trust.request(self.provider.clone()))
            .with_cert_resolver(base.cert_resolver.clone());
        config.alpn_protocols.clone_from(&base.alpn_protocols);
        config.session_storage = Arc::new(NoServerSessionStorage {});
        config.send_tls13_tickets = 0;
        config
    }

    fn server_config(&self, certificate: &Certificate) -> ServerConfig {
        let mut config = ServerConfig::builder_with_provider(self.provider.clone())
            .with_protocol_versions(self.versions)
            .expect("aws-lc-rs has cipher suites for both versions")
            .with_no_client_auth()
            .with_cert_resolver(Arc::new(SingleCertAndKey::from(
                certificate.certified.clone(),
            )));
        // Session state is stored only in the clients' tickets.
        config.session_storage = Arc::new(NoServerSessionStorage {});
        config.send_tls13_tickets = 0;
        if let Some(secret) = &self.ticket_secret {
            config.ticketer = Arc::new(Tickets::new(secret, certificate.fingerprint));
            // One ticket suffices, since a client opens one connection at a time. Each ticket costs
            // a TLS record.
            config.send_tls13_tickets = 1;
        }
        config
    }
}

/// The identities in use, indexed by name.
pub struct CertificateSelector {
    pub identities: Vec<Arc<Identity>>,
    /// By full name, in lower-case ASCII.
    by_name: HashMap<String, Candidates>,
    /// By the domain after the `*.`.
    by_wildcard: HashMap<String, Candidates>,
    /// The identities of the first served domain.
    default: Candidates,
    first: Arc<Identity>,
}

/// The identities for one name, in configuration order, such as one with an RSA key and one with an
/// ECDSA key.
#[derive(Debug, Clone)]
struct Candidates {
    claim: Claim,
    indexes: Vec<usize>,
}

/// The reason why an identity serves a name, strongest first. Only identities with the strongest
/// claim are candidates.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Claim {
    /// The identity's `hosts` lists the name.
    Configured,
    /// The certificate contains the name, and the identity has no `hosts`.
    Own,
    /// The certificate contains the name, but the identity's `hosts` lists other names.
    Other,
}

impl CertificateSelector {
    /// Indexes the identities, each given with its configured hosts. Returns `None` if there are
    /// none.
    pub fn new(
        identities: Vec<(Arc<Identity>, Vec<String>)>,
        served: &[String],
    ) -> Option<CertificateSelector> {
        let first = identities.first()?.0.clone();
        let default = Candidates {
            claim: Claim::Other,
            indexes: vec![0],
        };
        let mut by_name = HashMap::new();
        let mut by_wildcard = HashMap::new();
        for (index, (_, hosts)) in identities.iter().enumerate() {
            for host in hosts {
                claim(&mut by_name, &ascii(host), Claim::Configured, index);
            }
        }
        for of_this_kind in [Claim::Own, Claim::Other] {
            for (index, (identity, hosts)) in identities.iter().enumerate() {
                if hosts.is_empty() != (of_this_kind == Claim::Own) {
                    continue;
                }
                for name in &identity.certificate.names {
                    match name.strip_prefix("*.") {
                        Some(parent) => claim(&mut by_wildcard, parent, of_this_kind, index),
                        None => claim(&mut by_name, name, of_this_kind, index),
                    }
                }
            }
        }
        let identities = identities
            .into_iter()
            .map(|(identity, _)| identity)
            .collect();
        let mut choice = CertificateSelector {
            identities,
            by_name,
            by_wildcard,
            default,
            first,
        };
        if let Some(default) = served.first().and_then(|host| choice.candidates(host)) {
            choice.default = default.clone();
        }
        Some(choice)
    }

    /// Selects the identity for a client's SNI name, or else its stream's `to`. Returns the first
    /// candidate that the client supports, or else the first candidate, with which the handshake
    /// then fails.
    pub fn choose(
        &self,
        sni: Option<&str>,
        to: Option<&str>,
        can_use: impl Fn(&Certificate) -> bool,
    ) -> &Arc<Identity> {
        let by_sni = sni.and_then(|name| self.candidates(name));
        let candidates = by_sni
            .or_else(|| self.candidates(to?))
            .unwrap_or(&self.default);
        let mut all = candidates
            .indexes
            .iter()
            .filter_map(|index| self.identities.get(*index));
        let first = all.clone().next();
        all.find(|identity| can_use(&identity.certificate))
            .or(first)
            .unwrap_or(&self.first)
    }

    /// Whether any identity serves the host.
    pub fn serves(&self, host: &str) -> bool {
        self.candidates(host).is_some()
    }

    fn candidates(&self, host: &str) -> Option<&Candidates> {
        let name = ascii(host);
        let exact = self.by_name.get(name.as_ref());
        // RFC 6125 section 6.4.3: a wildcard matches one label.
        exact.or_else(|| self.by_wildcard.get(name.split_once('.')?.1))
    }
}

fn claim(names: &mut HashMap<String, Candidates>, name: &str, claim: Claim, index: usize) {
    let candidates = names.entry(name.to_owned()).or_insert(Candidates {
        claim,
        indexes: Vec::new(),
    });
    if candidates.claim == claim && !candidates.indexes.contains(&index) {
        candidates.indexes.push(index);
    }
}

/// Converts a domain to the lower-case ASCII form of certificates and SNI, and removes the brackets
/// of an IPv6 address. A name without such a form is returned unchanged.
pub fn ascii(host: &str) -> Cow<'_, str> {
    let host = host.trim_suffix('.');
    if let Some(address) = host.strip_circumfix('[', ']') {
        return Cow::Borrowed(address);
    }
    if host
        .bytes()
        .all(|byte| byte.is_ascii() && !byte.is_ascii_uppercase())
    {
        return Cow::Borrowed(host);
    }
    idna::domain_to_ascii(host).map_or(Cow::Borrowed(host), Cow::Owned)
}

/// Whether a CA can validate the name: it has a parent domain, and is not an IP address or a name
/// of this machine (RFC 6761).
pub fn is_public_name(host: &str) -> bool {
    let name = ascii(host);
    name.contains('.') && name.parse::<std::net::IpAddr>().is_err() && !name.ends_with(".localhost")
}
