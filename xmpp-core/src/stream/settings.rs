//! The settings that a listener passes to its streams.

use std::collections::HashMap;
use std::sync::Arc;

use crate::sasl::{Credentials, Mechanism};
use crate::xml::element::Element;

/// The settings shared by all streams of a listener. A configuration reload creates a new instance.
#[derive(Debug)]
pub struct Settings {
    /// The served domains.
    pub hosts: Hosts,
    /// The STARTTLS policy.
    pub start_tls: StartTls,
    /// Allows PLAIN without TLS.
    pub plain_without_tls: bool,
    /// Number of failed logins after which a connection is closed (RFC 6120 section 6.4.5).
    pub login_attempts: u32,
    /// The parameters of fake secrets for nonexistent accounts.
    pub fakes: Fakes,
    /// The limits advertised before authentication (XEP-0478).
    pub limits_before_login: Announced,
    /// The limits advertised after authentication (XEP-0478).
    pub limits: Announced,
    /// Whether sessions can be resumed (XEP-0198 section 5).
    pub resumption: bool,
    /// Bytes that cannot begin a stream are answered with RFC 3920's `xml-not-well-formed`, which
    /// health checks compare, in place of RFC 6120's `not-well-formed`.
    pub rfc3920_error_name: bool,
}

/// The limits to advertise (XEP-0478). A limit that is `None` is omitted.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Announced {
    /// Maximum size of a first-level element.
    pub max_bytes: Option<u64>,
    /// Idle time after which a client is pinged or disconnected.
    pub idle_seconds: Option<u64>,
}

/// The STARTTLS policy for connections that begin unencrypted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StartTls {
    /// The client must negotiate TLS before anything else (RFC 6120 section 5.3.1).
    Required,
    /// STARTTLS is offered, but the client may authenticate without it.
    Optional,
    /// STARTTLS is not offered: the listener uses direct TLS, or no TLS.
    Off,
}

/// The parameters of fake secrets for nonexistent accounts (RFC 5802 section 9).
#[derive(Clone)]
pub struct Fakes {
    /// A key from the store. All nodes share it, so that they generate the same fake salts.
    pub key: [u8; 32],
    /// The PBKDF2 iteration count of real accounts.
    pub iterations: u32,
}

/// The stream settings of a served domain.
#[derive(Debug)]
pub struct Host {
    /// The normalised domain name.
    pub name: String,
    /// The enabled mechanisms, in order of preference. A stream offers those that it can support.
    pub mechanisms: Vec<Mechanism>,
    /// The kind of credentials that the authentication backend supports.
    pub credentials: Credentials,
    /// Whether the SCRAM challenge includes downgrade protection (XEP-0474).
    pub downgrade_protection: bool,
    /// Maximum in-band registration requests per stream (XEP-0077). If set, registration is
    /// advertised and requests are passed to the driver.
    pub registration: Option<u32>,
    /// Whether invited users may register, even if open registration is disabled (XEP-0445).
    pub invitations: bool,
    /// The SASL2 settings, or `None` if disabled. SASL2 is offered only over TLS.
    pub sasl2: Option<Sasl2>,
    /// The modules' stream features, advertised after authentication.
    pub features: Vec<Element>,
}

/// The features that a client may request inline with a SASL2 login (XEP-0388).
#[derive(Debug, Clone)]
pub struct Sasl2 {
    /// Whether FAST tokens are enabled (XEP-0484).
    pub fast: bool,
    /// The namespaces of the features that Bind 2 can enable (XEP-0386).
    pub bind_features: Vec<&'static str>,
}

/// The served domains: at least one.
#[derive(Debug)]
pub struct Hosts {
    default: Arc<Host>,
    by_name: HashMap<String, Arc<Host>>,
    /// The URL of the OpenID provider's metadata, for each domain that has one.
    providers: HashMap<String, String>,
}

impl Hosts {
    /// Creates the set of domains. `default` replaces another host of the same name.
    pub fn new(default: Host, others: impl IntoIterator<Item = Host>) -> Hosts {
        let default = Arc::new(default);
        let mut by_name: HashMap<_, _> = others
            .into_iter()
            .map(|host| (host.name.clone(), Arc::new(host)))
            .collect();
        by_name.insert(default.name.clone(), default.clone());
        Hosts {
            default,
            by_name,
            providers: HashMap::new(),
        }
    }

    /// Lets a domain accept the tokens of an OpenID provider with OAUTHBEARER, beside its other
    /// credentials. A client without a valid token gets `discovery_url` (RFC 7628 section 3.2.2).
    pub fn set_openid_provider(&mut self, domain: &str, discovery_url: String) {
        self.providers.insert(domain.to_owned(), discovery_url);
    }

    pub(super) fn openid_provider(&self, domain: &str) -> Option<&str> {
        self.providers.get(domain).map(String::as_str)
    }

    /// Returns the host for streams that name no domain, or an unknown one.
    pub fn default(&self) -> &Arc<Host> {
        &self.default
    }

    /// Finds a host by its normalised name.
    pub fn find(&self, name: &str) -> Option<&Arc<Host>> {
        self.by_name.get(name)
    }
}

/// Omits the key.
impl std::fmt::Debug for Fakes {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Fakes({} iterations)", self.iterations)
    }
}
