//! The root of the configuration, and the sections that have no file of their own.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use crate::removed::REQUIRE_DOMAIN;
use crate::{
    Acme, AdminSettings, AnonymousSettings, Archiving, AuthBackend, ClientCertificateSettings,
    Cluster, Component, Domain, DomainJwt, DomainModules, Fast, HttpAuthSettings, JwtSettings,
    LdapSettings, Limit, Limits, Listen, LogFilter, Modules, OidcSettings, OutboxSettings, S2s,
    Secret, Storage, Tables, Tracing, Uri, Webhook, words,
};

settings! {
    /// The complete configuration.
    pub struct Config {
        /// General server settings.
        section general: General = General::default();
        /// TLS settings and certificates.
        section tls: Tls = Tls::default();
        /// Network listeners. A configured list replaces the default list.
        section listen: Listen = Listen::default();
        /// Client authentication.
        section auth: Auth = Auth::default();
        /// Administration in a browser (docs/operate/everyday.md), and the admin API
        /// (docs/integrate/http-api.md).
        section admin: AdminSettings = AdminSettings::default();
        /// Resource limits.
        section limits: Limits = Limits::default();
        /// Client streams and sessions.
        section c2s: C2s = C2s::default();
        /// Federation with other XMPP servers (s2s). See docs/configure/federation.md.
        section s2s: S2s = S2s::default();
        /// Message persistence.
        section messages: Messages = Messages::default();
        /// The database and other storage backends.
        section storage: Storage = Storage::default();
        /// The outbox, which keeps events in the database until Kafka and the webhooks have
        /// confirmed them.
        section outbox: OutboxSettings = OutboxSettings::default();
        /// Clustering. The nodes replicate their SQLite database or share a PostgreSQL database, and
        /// authenticate each other with a cookie or with certificates. If neither is set, the server
        /// runs standalone. See docs/operate/cluster.md for the setup, and
        /// docs/operate/cluster-containers.md for the environment variables of containers.
        section cluster: Cluster = Cluster::default();
        /// Stanza tracing with OpenTelemetry. See docs/operate/tracing.md.
        section tracing: Tracing = Tracing::default();
        /// XMPP extensions beyond RFC 6120 and RFC 6121, with one section per module.
        section modules: Modules = Modules::default();
        /// Overrides for individual served domains (virtual hosts).
        section domain: Tables<DomainSettings> = Tables::default();
        /// External components (XEP-0114): programs that serve their own domain through this
        /// server. See docs/configure/components.md.
        section component: Tables<Component> = Tables::default();
        /// Webhooks: up to seven HTTP endpoints that receive server events. See
        /// docs/integrate/webhooks.md.
        restart webhook: Tables<Webhook> = Tables::default();
    }
    as_written {
        /// The keys that are set, but no longer exist, with their values.
        removed_keys: Vec<(&'static str, bool)>;
    }
}

impl Config {
    /// Returns the keys that were ignored, because they no longer exist.
    pub fn removed_keys(&self) -> Vec<&'static str> {
        self.removed_keys.0.iter().map(|(key, _)| *key).collect()
    }

    /// Returns whether the removed key `auth.jwt.require_domain` is true.
    pub fn required_domain_in_jwts(&self) -> bool {
        self.removed_keys.0.contains(&(REQUIRE_DOMAIN, true))
    }

    /// Sets the data directory and the paths that default to it, and chooses the main store.
    pub fn resolve_paths(&mut self, data_dir: PathBuf, sqlite_has_data: fn(&Path) -> bool) {
        self.storage.choose_main(&data_dir, sqlite_has_data);
        self.storage
            .sqlite
            .path
            .get_or_insert_with(|| data_dir.join("meerkat.db"));
        self.storage
            .disk
            .path
            .get_or_insert_with(|| data_dir.join("uploads"));
        self.modules
            .mam
            .cold
            .path
            .get_or_insert_with(|| data_dir.join("cold"));
        self.general.data_dir = Some(data_dir);
    }

    /// Returns the overrides of a served domain, or the defaults if it has none.
    pub fn domain(&self, name: &str) -> DomainSettings {
        self.domain
            .iter()
            .find(|domain| domain.name.as_str() == name)
            .cloned()
            .unwrap_or_default()
    }

    /// Returns the save mode for messages to accounts of this domain.
    pub fn save(&self, domain: &str) -> Save {
        self.domain(domain)
            .messages
            .save
            .unwrap_or(self.messages.save)
    }

    /// Returns the archiving mode of this domain's accounts that have set no preferences.
    pub fn default_archiving(&self, domain: &str) -> Archiving {
        let own = self.domain.iter().find(|own| own.name.as_str() == domain);
        (own.and_then(|own| own.modules.mam.default)).unwrap_or(self.modules.mam.default)
    }

    /// Returns the configured base URL for this domain's uploads, which may contain `@HOST@`.
    pub fn upload_url(&self, domain: &str) -> Option<&Uri> {
        let own = self.domain.iter().find(|own| own.name.as_str() == domain);
        own.and_then(|own| own.modules.upload.base_url.as_ref())
            .or(self.modules.upload.base_url.as_ref())
    }

    /// Whether the accounts and rooms of this domain cannot avoid the archive.
    pub fn enforces_archive(&self, domain: &str) -> bool {
        let own = self.domain.iter().find(|own| own.name.as_str() == domain);
        (own.and_then(|own| own.modules.mam.enforce)).unwrap_or(self.modules.mam.enforce)
    }

    /// Whether [`Config::enforces_archive`] can be true for any domain.
    pub fn enforces_any_archive(&self) -> bool {
        let mut own = self.domain.iter().map(|own| own.modules.mam.enforce);
        self.modules.mam.enforce || own.any(|enforce| enforce == Some(true))
    }

    /// Returns the archive retention period for accounts of this domain.
    pub fn retention_days(&self, domain: &str) -> Limit {
        self.domain(domain)
            .modules
            .mam
            .retention_days
            .unwrap_or(self.modules.mam.retention_days)
    }

    /// Returns the archive retention period for rooms of this domain.
    pub fn room_retention_days(&self, domain: &str) -> Limit {
        (self.domain(domain).modules.muc.retention_days)
            .or(self.modules.muc.retention_days)
            .unwrap_or_else(|| self.retention_days(domain))
    }

    /// Whether SCRAM downgrade protection (XEP-0474) is enabled for this domain.
    pub fn downgrade_protection(&self, domain: &str) -> bool {
        self.domain(domain)
            .auth
            .downgrade_protection
            .unwrap_or(self.auth.downgrade_protection)
    }

    /// Returns the SASL mechanisms that this domain offers, in order of preference.
    pub fn mechanisms(&self, domain: &str) -> Vec<Mechanism> {
        self.domain(domain)
            .auth
            .mechanisms
            .unwrap_or_else(|| self.auth.mechanisms.clone())
    }
}

settings! {
    /// General server settings.
    pub struct General {
        /// The XMPP domains to serve. The first is the default. `meerkatctl domain add` adds
        /// further domains at run time.
        restart hosts: Vec<Domain> = vec![Domain::localhost()];
        /// The data directory, which holds the SQLite database, the self-signed certificate and the
        /// control socket. `--data` and MEERKAT_DATA override this key. Default: /var/lib/meerkat
        /// if it is writable, otherwise ./meerkat-data.
        restart data_dir: Option<PathBuf> = None, like "\"/var/lib/meerkat\"";
        /// The kind of deployment: "production" or "development". In production, default and
        /// well-known passwords are accepted only for services on this machine.
        restart environment: Environment = Environment::Production;
        /// The JIDs of the administrators, who can run `meerkatctl` commands for all domains from
        /// an XMPP client (Ad-Hoc Commands, XEP-0050 and XEP-0133).
        now admins: Vec<xmpp_core::BareJid> = vec![];
        /// The public base URL of the HTTP listeners. Set it if clients use another host name or
        /// port, for example behind a reverse proxy. Default: `https://DOMAIN:PORT` of the first
        /// listener with TLS, or else the URL of the first listener.
        now http_url: Option<Uri> = None, like "\"https://chat.example.com\"";
        /// The DNS servers for federation and `meerkatctl doctor`, such as "192.0.2.53:53". If
        /// empty, the system's name servers are used.
        now name_servers: Vec<SocketAddr> = vec![];
        /// The log level: "none", "error", "warn", "info", "debug" or "trace".
        now log_level: LogLevel = LogLevel::Info;
        /// Log levels for individual targets, such as "meerkat_transport::c2s=debug". They override
        /// `log_level`. Libraries log only warnings and errors unless they are listed here.
        now log_filters: Vec<LogFilter> = vec![];
        /// Log the IP addresses of clients. If false, the log shows logins without them, and tools
        /// such as fail2ban cannot use it.
        now log_addresses: bool = true;
        /// The log format: "text", or "json" for one object per line.
        restart log_format: LogFormat = LogFormat::Text;
        /// The time that the server has at shutdown to close its streams and flush pending writes.
        now drain_seconds: u32 = 20, in 1..=3600;
    }
}

words! {
    /// The kind of deployment.
    pub enum Environment {
        Production = "production",
        Development = "development",
    }
}

words! {
    /// The minimum severity of logged events.
    pub enum LogLevel {
        None = "none",
        Error = "error",
        Warn = "warn",
        Info = "info",
        Debug = "debug",
        Trace = "trace",
    }
}

words! {
    /// The format of log lines.
    pub enum LogFormat {
        Text = "text",
        Json = "json",
    }
}

settings! {
    /// TLS settings and certificates.
    pub struct Tls {
        /// The minimum TLS version: "1.2" or "1.3".
        restart min_version: TlsVersion = TlsVersion::Tls12;
        /// Enable TLS session resumption with tickets, which makes reconnecting cheaper.
        restart session_tickets: bool = true;
        /// The interval at which certificate files are checked for changes.
        now watch_seconds: u32 = 10, in 1..=86_400;
        /// The secret that encrypts private keys in the database: those from ACME and from
        /// `meerkatctl domain add`. It must be the same on all nodes. A standalone server generates
        /// one for ACME.
        now seal_key: Option<Secret> = None, like "\"a long random text\"";
        /// The certificates, selected by SNI or by the stream's `to` attribute. If a host has
        /// several (such as RSA and ECDSA), a client gets the first that it supports. If none is
        /// configured, the server generates a self-signed certificate on first start. Changed files
        /// are reloaded without a restart; a certificate that does not match its key is rejected.
        now certificates: Tables<Certificate> = Tables::default();
        /// Automatic certificates (ACME, RFC 8555) for the domains that no entry of
        /// `tls.certificates` covers (docs/configure/tls.md).
        section acme: Acme = Acme::default();
    }
}

settings! {
    /// A certificate and its private key.
    pub struct Certificate {
        /// The PEM file with the certificate, followed by its chain.
        required certificate: PathBuf = PathBuf::new(), like "\"/etc/meerkat/tls/tls.crt\"";
        /// The PEM file with the private key.
        required key: PathBuf = PathBuf::new(), like "\"/etc/meerkat/tls/tls.key\"";
        /// The served domains that use this certificate. Default: the domains named in the
        /// certificate.
        now hosts: Option<Vec<Domain>> = None, like "[\"localhost\"]";
    }
}

words! {
    /// A TLS version.
    pub enum TlsVersion {
        Tls12 = "1.2",
        Tls13 = "1.3",
    }
}

settings! {
    /// Client authentication.
    pub struct Auth {
        /// The SASL mechanisms to offer, in order of preference. "-PLUS" mechanisms require TLS
        /// 1.3, or TLS 1.2 with SASL2. "PLAIN" requires TLS. Setting a password stores credentials
        /// only for the mechanisms enabled at that time.
        new mechanisms: Vec<Mechanism> = Mechanism::ALL.to_vec();
        /// Enable SCRAM downgrade protection (XEP-0474), which lets clients detect a tampered list
        /// of mechanisms. Some old clients, such as older versions of Converse.js, fail with it.
        new downgrade_protection: bool = true;
        /// Offer "PLAIN" on listeners with `tls = "none"`. Use this only for tests.
        new plain_without_tls: bool = false;
        /// Enable SASL2 (XEP-0388) and Bind 2 (XEP-0386), so that clients can authenticate, bind
        /// and resume in one request. FAST tokens require this.
        new sasl2: bool = true;
        /// The authentication backend: "internal", "http", "ldap", "jwt", "oidc" or "anonymous".
        /// See docs/configure/authentication.md.
        restart directory: AuthBackend = AuthBackend::Internal;
        /// Accounts whose passwords are in the database although their domain has an external
        /// backend, such as a bot. The backend is never queried for them.
        restart local_accounts: Vec<xmpp_core::BareJid> = vec![];
        /// With the "ldap" and "http" backends, the interval at which accounts with sessions or
        /// push registrations are checked again, or "none". A disabled or deleted account loses
        /// both. With "oidc", the provider is asked at this interval, or hourly for "none".
        restart recheck_seconds: Limit = Limit::AtMost(3_600), in 1..=604_800;
        /// The number of PBKDF2 iterations for SCRAM credentials. A change applies only to
        /// passwords that are set afterwards.
        now scram_iterations: u32 = 10_000, in 4_096..=10_000_000;
        /// The number of failed authentication attempts after which a stream is closed.
        new attempts_per_stream: u32 = 5, in 1..=100;
        /// The number of failed logins from one IP address within the window after which its
        /// further attempts are rejected, or "none". One account's failures count against other
        /// accounts with at most a tenth of the limit, so that a single account cannot lock out
        /// others at the same address.
        now failed_logins_per_address: Limit = Limit::AtMost(100), in 1..=1_000_000;
        /// The length of the window for `failed_logins_per_address`.
        now failed_logins_per_address_seconds: u32 = 300, in 1..=86_400;
        /// The number of failed logins to one account within the window after which the IP
        /// addresses that failed are rejected, or "none".
        now failed_logins_per_account: Limit = Limit::AtMost(20), in 1..=1_000_000;
        /// The length of the window for `failed_logins_per_account`.
        now failed_logins_per_account_seconds: u32 = 300, in 1..=86_400;
        /// The number of threads that hash passwords.
        restart hashing_threads: u32 = 2, in 1..=256;
        /// The maximum number of passwords queued for hashing. Further logins fail with a temporary
        /// error.
        restart hashing_queue: u32 = 1024, in 1..=1_000_000;
        /// FAST (XEP-0484): tokens with which devices log in without the password.
        section fast: Fast = Fast::default();
        /// The "http" authentication backend: a web service checks passwords.
        section http: HttpAuthSettings = HttpAuthSettings::default();
        /// The "ldap" authentication backend: the server searches for the user's entry and binds as
        /// it.
        section ldap: LdapSettings = LdapSettings::default();
        /// The "jwt" authentication backend: the password is a JSON Web Token signed by another
        /// service.
        section jwt: JwtSettings = JwtSettings::default();
        /// The "oidc" authentication backend: users sign in at an OpenID provider, and create
        /// passwords for their apps.
        section oidc: OidcSettings = OidcSettings::default();
        /// Client certificates (SASL EXTERNAL, XEP-0178), for the listeners with
        /// `client_certificates`.
        section certificates: ClientCertificateSettings = ClientCertificateSettings::default();
        /// The "anonymous" authentication backend: anyone can log in under a random name (SASL
        /// ANONYMOUS, XEP-0175).
        section anonymous: AnonymousSettings = AnonymousSettings::default();
    }
}

words! {
    /// A SASL mechanism.
    pub enum Mechanism {
        ScramSha512Plus = "SCRAM-SHA-512-PLUS",
        ScramSha256Plus = "SCRAM-SHA-256-PLUS",
        ScramSha1Plus = "SCRAM-SHA-1-PLUS",
        ScramSha512 = "SCRAM-SHA-512",
        ScramSha256 = "SCRAM-SHA-256",
        ScramSha1 = "SCRAM-SHA-1",
        Plain = "PLAIN",
    }
}

settings! {
    /// Client streams and sessions.
    pub struct C2s {
        /// The maximum time for which a session can be resumed after its connection is lost (Stream
        /// Management, XEP-0198). 0 disables resumption.
        new resume_seconds: u32 = 600, in 0..=86_400;
        /// The idle time after which the server pings a client, or "none".
        new ping_after_seconds: Limit = Limit::AtMost(180), in 1..=86_400;
        /// The time that a client has to respond to a ping.
        new ping_timeout_seconds: u32 = 30, in 1..=3_600;
        /// The time for which a client may accept no data before its connection is treated as lost.
        /// BOSH uses `modules.bosh.inactivity_seconds` instead.
        new write_timeout_seconds: u32 = 60, in 1..=3_600;
        /// The action when a new session requests a resource that is in use: "replace" closes the
        /// old session, "refuse" rejects the new one, and "rename" assigns it another resource.
        new conflict: Conflict = Conflict::Replace;
        /// The accounts that cannot open a session, whether or not they exist yet. Unlike a ban,
        /// this does not affect the HTTP APIs.
        restart denied_accounts: Vec<xmpp_core::BareJid> = vec![];
        /// Respond to data that cannot start a stream with the RFC 3920 error
        /// `xml-not-well-formed`, which health checks expect, instead of RFC 6120's
        /// `not-well-formed`.
        new rfc3920_error_names: bool = true;
    }
}

words! {
    /// The action when two sessions request the same full JID (RFC 6120 section 7.7.2.2).
    pub enum Conflict {
        /// The old session is closed.
        Replace = "replace",
        /// The new session is rejected.
        Refuse = "refuse",
        /// The new session gets another resource.
        Rename = "rename",
    }
}

settings! {
    /// Message persistence.
    pub struct Messages {
        /// The save mode. With "always", a message is written to disk before it is delivered or
        /// acknowledged. With "unless-delivered", it goes directly to the recipient's sessions, and
        /// is saved only if no session takes it.
        now save: Save = Save::Always;
    }
}

words! {
    /// The policy for saving messages (delivery: save-mode).
    pub enum Save {
        Always = "always",
        UnlessDelivered = "unless-delivered",
    }
}

settings! {
    /// Overrides for one served domain.
    pub struct DomainSettings {
        /// The domain, one of `general.hosts`.
        required name: Domain = Domain::localhost(), like "\"localhost\"";
        /// Deliver an IQ to another user's full JID only if a presence subscription exists
        /// (RFC 6121 section 8.5.3.1).
        now strict_iq: bool = false;
        /// Message persistence for this domain.
        section messages: DomainMessages = DomainMessages::default();
        /// Client authentication for this domain.
        section auth: DomainAuth = DomainAuth::default();
        /// Module settings for this domain.
        section modules: DomainModules = DomainModules::default();
    }
}

settings! {
    /// Message persistence for one domain.
    pub struct DomainMessages {
        /// Overrides `messages.save`.
        now save: Option<Save> = None, like "\"unless-delivered\"";
    }
}

settings! {
    /// Client authentication for one domain.
    pub struct DomainAuth {
        /// Overrides `auth.mechanisms`.
        new mechanisms: Option<Vec<Mechanism>> = None, like "[\"SCRAM-SHA-256-PLUS\", \"SCRAM-SHA-256\"]";
        /// Overrides `auth.downgrade_protection`.
        new downgrade_protection: Option<bool> = None, like "false";
        /// Overrides `auth.directory`.
        restart directory: Option<AuthBackend> = None, like "\"internal\"";
        /// The JWTs of this domain.
        section jwt: DomainJwt = DomainJwt::default();
    }
}
