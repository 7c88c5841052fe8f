//! Finds what keeps a valid configuration from serving its users. `meerkat --check` and
//! `meerkatctl config convert` report it. It needs neither a server, nor a database, nor DNS.

use meerkat_config::{
    AdminService, AuthBackend, ClientCertificates, Config, Domain, HttpListener, HttpTls,
    Mechanism, NameSource, ReachLevel, TlsMode, is_local_host, is_localhost_name,
};
use meerkat_net::dns::is_public;
use meerkat_net::tls::{CertificateErrorKind, is_public_name, names_domain, pem};

/// The most domains that one warning names.
const MAX_NAMED_DOMAINS: usize = 10;

/// A problem of a valid configuration. Each message starts with a key.
#[derive(Debug, thiserror::Error)]
enum Gap {
    #[error("tls.certificates[{0}].certificate: {1}")]
    UnusableCertificate(usize, CertificateErrorKind),
    #[error(
        "tls.certificates: no certificate covers {0}, so clients and other servers refuse to \
         connect; add one, or enable `tls.acme`"
    )]
    NoCertificate(String),
    #[error(
        "listen.c2s: no user can log in, because there is no listener for clients; add one, or an \
         HTTP listener with WebSocket or BOSH"
    )]
    NoClientListener,
    #[error(
        "auth.mechanisms: no user of {0} can log in, because no listener offers a mechanism that \
         the backend supports; PLAIN needs a listener with TLS, or a proxy in `trusted_proxies`"
    )]
    NoMechanism(String),
    #[error(
        "{0}: credentials from other machines are refused, because they would arrive without TLS; \
         set tls = \"direct\", or list the proxy that terminates TLS in `trusted_proxies`"
    )]
    NoTls(String),
    #[error(
        "admin.site: it has no effect without `modules.devices.account_page`, or if an entry of \
         `extra_paths` or `former_paths` takes its path or that of the account page"
    )]
    NoAdminSite,
    #[error(
        "auth.{0}: a name without a domain logs in to only one of {1}: the one with the oldest \
         account, unless `meerkatctl domain setHome` selects another; the others need tokens, \
         certificates or an LDAP filter with the domain"
    )]
    SharedNames(NameSource, String),
    #[error("{listeners}: there is no listener for {}; add one, or disable what you do not need", .services.join(", "))]
    NoListener {
        listeners: &'static str,
        services: Vec<&'static str>,
    },
}

/// Returns the warnings, each as "KEY: PROBLEM": the files that cannot be read, the domains without
/// a certificate or without a way to log in, and the enabled services without a listener.
pub fn warnings(config: &Config) -> Vec<String> {
    let files = meerkat_config::unreadable_files(config);
    let gaps = (certificate_gap(config).into_iter())
        .chain(login_gap(config))
        .chain(shared_name_gaps(config))
        .chain(tls_gaps(config))
        .chain((config.admin.site && !config.supports_admin_site()).then_some(Gap::NoAdminSite))
        .chain(listener_gaps(config));
    (files.iter().map(ToString::to_string))
        .chain(gaps.map(|gap| gap.to_string()))
        .collect()
}

/// Reads no private key, because the check may run as another user than the server.
fn certificate_gap(config: &Config) -> Option<Gap> {
    let listen = &config.listen;
    let uses_tls = !listen.s2s.is_empty()
        || listen.c2s.iter().any(|it| it.tls != TlsMode::None)
        || listen.http.iter().any(|it| it.tls == HttpTls::Direct);
    let mut leaves = Vec::new();
    for (index, pair) in config.tls.certificates.iter().enumerate() {
        match pem::read_certificates(&pair.certificate) {
            Ok(chain) => leaves.extend(chain.into_iter().next()),
            // The file has a warning of its own, and may cover any domain.
            Err(CertificateErrorKind::Unreadable(_)) => return None,
            Err(error) => return Some(Gap::UnusableCertificate(index, error)),
        }
    }
    let is_covered = |host: &Domain| {
        is_local_host(host)
            || is_localhost_name(host)
            || (config.tls.acme.enabled && is_public_name(host))
            || leaves.iter().any(|leaf| names_domain(leaf, host))
    };
    domains_that(config, |host| uses_tls && !is_covered(host)).map(Gap::NoCertificate)
}

fn login_gap(config: &Config) -> Option<Gap> {
    let channels = channels(config);
    if channels.is_empty() {
        return Some(Gap::NoClientListener);
    }
    let can_log_in = |host: &Domain| channels.iter().any(|channel| channel.admits(config, host));
    domains_that(config, |host| !can_log_in(host)).map(Gap::NoMechanism)
}

/// A group can also isolate a domain, which only the database shows.
fn shared_name_gaps(config: &Config) -> impl Iterator<Item = Gap> {
    let is_isolated = |host: &&str| {
        matches!(
            config.reach_level(host),
            ReachLevel::Domain | ReachLevel::Contacts
        )
    };
    config
        .shared_names()
        .into_iter()
        .filter_map(move |(source, set)| {
            let is_limited = match source {
                NameSource::Jwt => config.auth.jwt.claim != "email",
                _ => set.iter().any(is_isolated),
            };
            let named = domains_that(config, |host| is_limited && set.contains(&host.as_str()));
            Some(Gap::SharedNames(source, named?))
        })
}

/// Finds the listeners that other machines can use only without TLS.
fn tls_gaps(config: &Config) -> Vec<Gap> {
    if !config.modules.websocket.require_tls || config.has_https_url() {
        return Vec::new();
    }
    let is_plain = |it: &HttpListener| it.tls == HttpTls::None && it.trusted_proxies.is_empty();
    let has_users = (config.general.hosts.iter()).any(|host| host.as_str() != "localhost");
    let mut gaps = Vec::new();
    if has_users
        && site_listeners(config).all(is_plain)
        && site_listeners(config).any(|it| !it.ip.is_loopback())
    {
        gaps.push(Gap::NoTls("listen.http".to_owned()));
    }
    for (index, it) in config.listen.admin.iter().enumerate() {
        let serves_users = has_users && it.serves.contains(&AdminService::GraphqlUser);
        if is_plain(&it.as_http()) && (is_public(it.ip) || (serves_users && !it.ip.is_loopback())) {
            gaps.push(Gap::NoTls(format!("listen.admin[{index}]")));
        }
    }
    gaps
}

/// A way for clients to connect, with the properties that decide which mechanisms it offers.
struct Channel {
    /// This server or a trusted proxy encrypts it.
    is_encrypted: bool,
    /// This server terminates TLS, so that channel binding is possible.
    has_own_tls: bool,
    accepts_certificates: bool,
}

impl Channel {
    fn admits(&self, config: &Config, host: &Domain) -> bool {
        let backend = config.auth_backend(host);
        let has_scram = matches!(backend, AuthBackend::Internal | AuthBackend::Oidc);
        let is_offered = |mechanism: &Mechanism| match mechanism {
            Mechanism::Plain => self.is_encrypted || config.auth.plain_without_tls,
            _ if mechanism.as_str().ends_with("-PLUS") => has_scram && self.has_own_tls,
            _ => has_scram,
        };
        // These backends have a mechanism that `auth.mechanisms` does not list.
        let has_own_mechanism = match backend {
            AuthBackend::Anonymous => true,
            AuthBackend::Jwt | AuthBackend::Oidc => is_offered(&Mechanism::Plain),
            AuthBackend::Internal | AuthBackend::Http | AuthBackend::Ldap => false,
        };
        self.accepts_certificates
            || has_own_mechanism
            || config.mechanisms(host).iter().any(is_offered)
    }
}

fn channels(config: &Config) -> Vec<Channel> {
    let tcp = config.listen.c2s.iter().map(|listener| Channel {
        is_encrypted: listener.tls != TlsMode::None,
        has_own_tls: listener.tls != TlsMode::None,
        accepts_certificates: listener.client_certificates != ClientCertificates::Off,
    });
    let web = site_listeners(config).map(|listener| Channel {
        is_encrypted: listener.tls == HttpTls::Direct || !listener.trusted_proxies.is_empty(),
        has_own_tls: false,
        accepts_certificates: false,
    });
    let (websocket, bosh) = (&config.modules.websocket, &config.modules.bosh);
    tcp.chain(web.filter(|_| websocket.enabled || bosh.enabled))
        .collect()
}

/// Returns the HTTP listeners that serve more than a redirect.
fn site_listeners(config: &Config) -> impl Iterator<Item = &HttpListener> {
    config.listen.http.iter().filter(|it| !it.redirect)
}

fn listener_gaps(config: &Config) -> impl Iterator<Item = Gap> {
    let (modules, listen, acme) = (&config.modules, &config.listen, &config.tls.acme);
    let lacks_site = site_listeners(config).next().is_none();
    let http = [
        ("modules.upload", lacks_site && modules.upload.enabled),
        ("modules.websocket", lacks_site && modules.websocket.enabled),
        ("modules.bosh", lacks_site && modules.bosh.enabled),
        (
            "modules.web_client",
            lacks_site && modules.web_client.enabled,
        ),
        ("admin.site", lacks_site && config.admin.site),
        (
            "auth.oidc",
            lacks_site && config.uses_auth_backend(AuthBackend::Oidc),
        ),
        (
            "tls.acme",
            listen.http.is_empty() && acme.enabled && acme.dns_hook.is_none(),
        ),
    ];
    let component = [(
        "[[component]]",
        listen.component.is_empty() && !config.component.is_empty(),
    )];
    let admin = [(
        "admin.users",
        listen.admin.is_empty() && !config.admin.users.is_empty(),
    )];
    let gap = |listeners, candidates: &[(&'static str, bool)]| {
        let unserved = candidates.iter().filter(|(_, is_unserved)| *is_unserved);
        let services = Vec::from_iter(unserved.map(|(service, _)| *service));
        (!services.is_empty()).then_some(Gap::NoListener {
            listeners,
            services,
        })
    };
    [
        gap("listen.http", &http),
        gap("listen.component", &component),
        gap("listen.admin", &admin),
    ]
    .into_iter()
    .flatten()
}

/// Names the served domains that have a property, if any do.
fn domains_that(config: &Config, has_property: impl Fn(&Domain) -> bool) -> Option<String> {
    let hosts = config.general.hosts.iter();
    let mut names = Vec::from_iter(hosts.filter(|host| has_property(host)).map(Domain::as_str));
    let more = match names.len().saturating_sub(MAX_NAMED_DOMAINS) {
        0 => String::new(),
        count => format!(" and {count} more"),
    };
    names.truncate(MAX_NAMED_DOMAINS);
    (!names.is_empty()).then(|| names.join(", ") + &more)
}
