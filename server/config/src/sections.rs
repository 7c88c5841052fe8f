//! The sections of the configuration, except those with a file of their own.

use std::net::SocketAddr;
use std::path::PathBuf;

use crate::{
    Acme, Cluster, Component, DirectoryKind, Domain, Fast, Guests, HttpDirectory, JwtDirectory,
    LdapDirectory, Limit, Limits, Listen, LogFilter, Modules, OutboxSettings, S2s, Secret, Storage,
    Tables, Tracing, Uri, words,
};

settings! {
    /// Everything that can be configured.
    pub struct Config {
        /// What concerns the whole server.
        section general: General = General::default();
        /// Certificates, and how TLS is spoken.
        section tls: Tls = Tls::default();
        /// Where the server listens.
        section listen: Listen = Listen::default();
        /// How clients prove who they are.
        section auth: Auth = Auth::default();
        /// Bounds: nothing grows without one.
        section limits: Limits = Limits::default();
        /// What clients' streams and sessions do.
        section c2s: C2s = C2s::default();
        /// Streams to and from other servers (docs/configure/federation.md).
        section s2s: S2s = S2s::default();
        /// What becomes of messages.
        section messages: Messages = Messages::default();
        /// Where everything durable is kept.
        section storage: Storage = Storage::default();
        /// What waits in the store until the event stream has it.
        section outbox: OutboxSettings = OutboxSettings::default();
        /// Several servers that behave as one. They need one PostgreSQL database, and a cookie or certificates by which they
        /// know each other; without either this server stands alone. (docs/operate/cluster.md says how to go about it, and which
        /// variables a container may be given instead.)
        section cluster: Cluster = Cluster::default();
        /// Traces of stanzas, sent to an OpenTelemetry collector (docs/operate/tracing.md).
        section tracing: Tracing = Tracing::default();
        /// What goes beyond RFC 6120 and 6121, one section per module.
        section modules: Modules = Modules::default();
        /// Settings of one served domain that differ from the general ones.
        section domain: Tables<DomainSettings> = Tables::default();
        /// Programs that serve a domain of their own through this server (docs/configure/components.md).
        section component: Tables<Component> = Tables::default();
    }
}

impl Config {
    /// Writes down where the data is, once that is known, and what follows from it.
    pub fn settle(&mut self, data_dir: PathBuf) {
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

    /// The settings of a served domain, or the defaults when it has none of its own.
    pub fn domain(&self, name: &str) -> DomainSettings {
        self.domain
            .iter()
            .find(|domain| domain.name.as_str() == name)
            .cloned()
            .unwrap_or_default()
    }

    /// Whether messages to accounts of this domain are saved before they are delivered.
    pub fn save(&self, domain: &str) -> Save {
        self.domain(domain)
            .messages
            .save
            .unwrap_or(self.messages.save)
    }

    /// How many days a message stays in the archives of this domain's accounts.
    pub fn retention_days(&self, domain: &str) -> Limit {
        self.domain(domain)
            .modules
            .mam
            .retention_days
            .unwrap_or(self.modules.mam.retention_days)
    }

    pub fn downgrade_protection(&self, domain: &str) -> bool {
        self.domain(domain)
            .auth
            .downgrade_protection
            .unwrap_or(self.auth.downgrade_protection)
    }

    /// The mechanisms that this domain offers, best first.
    pub fn mechanisms(&self, domain: &str) -> Vec<Mechanism> {
        self.domain(domain)
            .auth
            .mechanisms
            .unwrap_or_else(|| self.auth.mechanisms.clone())
    }
}

settings! {
    /// What concerns the whole server.
    pub struct General {
        /// The served domains; the first is the default. `meerkatctl domain add` adds others while the server runs.
        restart hosts: Vec<Domain> = vec![Domain::localhost()];
        /// The folder of the database, the first certificate and the control socket. Absent: /var/lib/meerkat
        /// where it can be written, else ./meerkat-data. `--data` and MEERKAT_DATA go before it.
        restart data_dir: Option<PathBuf> = None, like "\"/var/lib/meerkat\"";
        /// "production", or "development", where passwords that everybody knows are taken for services of other
        /// machines too. (Those of this machine may have them anyway.)
        restart environment: Environment = Environment::Production;
        /// The accounts that may give the commands of `meerkatctl` from a client, for all domains (XEP-0050, XEP-0133).
        now admins: Vec<xmpp_core::BareJid> = vec![];
        /// Where clients reach the HTTP ports, when that is not at the domain's own name and the port's number, behind a
        /// proxy for instance. Absent: https://DOMAIN:PORT of the first port with TLS, else of the first.
        now http_url: Option<Uri> = None, like "\"https://chat.example.com\"";
        /// The name servers that are asked for other servers and by `meerkatctl doctor`, as "192.0.2.53:53". Empty: those of this machine.
        now name_servers: Vec<SocketAddr> = vec![];
        /// The least important log lines that are written: "none", "error", "warn", "info", "debug" or
        /// "trace".
        now log_level: LogLevel = LogLevel::Info;
        /// Levels for single parts that differ from `log_level`, as "server::c2s=debug". Libraries write
        /// warnings and errors only, unless they are named here.
        now log_filters: Vec<LogFilter> = vec![];
        /// "text" for people, "json" for machines: one object a line.
        restart log_format: LogFormat = LogFormat::Text;
        /// How long a stopping server may take to end its streams and write out what is due.
        now drain_seconds: u32 = 20, in 1..=3600;
    }
}

words! {
    /// What the server is there for.
    pub enum Environment {
        Production = "production",
        Development = "development",
    }
}

words! {
    /// How important a log line must be to be written.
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
    /// How log lines are written.
    pub enum LogFormat {
        Text = "text",
        Json = "json",
    }
}

settings! {
    /// Certificates, and how TLS is spoken.
    pub struct Tls {
        /// The oldest version of TLS that is accepted: "1.2" or "1.3".
        restart min_version: TlsVersion = TlsVersion::Tls12;
        /// Whether clients may resume TLS sessions by tickets, which makes reconnecting cheaper.
        restart session_tickets: bool = true;
        /// How often certificate files are looked at for a change.
        now watch_seconds: u32 = 10, in 1..=86_400;
        /// The secret that encrypts, in the database, the private keys of ACME and of `meerkatctl domain add`. It must be
        /// the same on all nodes. For ACME, a single server generates one.
        now seal_key: Option<Secret> = None, like "\"a long random text\"";
        /// Certificates, chosen by SNI and by the stream's `to`; of several for one host (RSA and ECDSA,
        /// say) a client gets the first that it can use. Without one the server signs one itself on its
        /// first start. A changed file is taken up without a restart, a pair that does not fit is refused.
        now certificates: Tables<Certificate> = Tables::default();
        /// Automatic certificates (ACME, RFC 8555) for the domains that no entry of `tls.certificates` covers (docs/configure/tls.md).
        section acme: Acme = Acme::default();
    }
}

settings! {
    /// A certificate with its key.
    pub struct Certificate {
        /// The file of the certificate and its chain, PEM.
        required certificate: PathBuf = PathBuf::new(), like "\"/etc/meerkat/tls/tls.crt\"";
        /// The file of its private key, PEM.
        required key: PathBuf = PathBuf::new(), like "\"/etc/meerkat/tls/tls.key\"";
        /// The served domains that use it. Absent: those whose names the certificate has.
        now hosts: Option<Vec<Domain>> = None, like "[\"localhost\"]";
    }
}

words! {
    /// A version of TLS.
    pub enum TlsVersion {
        Tls12 = "1.2",
        Tls13 = "1.3",
    }
}

settings! {
    /// How clients prove who they are.
    pub struct Auth {
        /// The SASL mechanisms that are offered, best first. "-PLUS" needs TLS 1.3, or TLS 1.2 with SASL2; "PLAIN" needs
        /// TLS. Setting a password stores credentials only for the mechanisms enabled at that time.
        new mechanisms: Vec<Mechanism> = Mechanism::ALL.to_vec();
        /// Whether SCRAM tells clients what was offered, so that they notice who took something away (XEP-0474).
        /// Some old ones fail on it, as older Converse.js does.
        new downgrade_protection: bool = true;
        /// Whether "PLAIN" is offered without TLS too, on a listener with `tls = "none"`. For tests only.
        new plain_without_tls: bool = false;
        /// Whether clients may log in, bind and resume in one request (XEP-0388, XEP-0386). Tokens need it.
        new sasl2: bool = true;
        /// Where passwords are checked: "internal", "http", "ldap" or "jwt"; or "anonymous", for guests (docs/configure/authentication.md).
        restart directory: DirectoryKind = DirectoryKind::Internal;
        /// With the "ldap" and "http" backends, the interval between checks of the accounts that have sessions; or "none".
        /// A disabled or deleted account loses its sessions and push registrations.
        restart recheck_seconds: Limit = Limit::AtMost(3_600), in 1..=604_800;
        /// Rounds of PBKDF2 for passwords that are set from now on.
        now scram_iterations: u32 = 10_000, in 4_096..=10_000_000;
        /// Failed attempts after which a stream is closed.
        new attempts_per_stream: u32 = 5, in 1..=100;
        /// Failed logins from one address within the window, after which further attempts from it are
        /// refused; or "none". For other accounts one account counts with at most a tenth of the bound, so
        /// that it alone never keeps them out.
        now failed_logins_per_address: Limit = Limit::AtMost(100), in 1..=1_000_000;
        /// The window of `failed_logins_per_address`.
        now failed_logins_per_address_seconds: u32 = 300, in 1..=86_400;
        /// Failed logins to one account within the window, after which addresses that failed are refused; or
        /// "none".
        now failed_logins_per_account: Limit = Limit::AtMost(20), in 1..=1_000_000;
        /// The window of `failed_logins_per_account`.
        now failed_logins_per_account_seconds: u32 = 300, in 1..=86_400;
        /// Threads that hash passwords.
        restart hashing_threads: u32 = 2, in 1..=256;
        /// Passwords that may wait to be hashed; a login beyond that is told to try later.
        restart hashing_queue: u32 = 1024, in 1..=1_000_000;
        /// Tokens by which devices log in without the password (XEP-0484).
        section fast: Fast = Fast::default();
        /// The directory "http": a web service checks passwords.
        section http: HttpDirectory = HttpDirectory::default();
        /// The directory "ldap": a user is searched for, and bound as.
        section ldap: LdapDirectory = LdapDirectory::default();
        /// The directory "jwt": the password is a token that another service has signed.
        section jwt: JwtDirectory = JwtDirectory::default();
        /// The directory "anonymous": anybody comes as a guest, under a random name (XEP-0175).
        section anonymous: Guests = Guests::default();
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
    /// What clients' streams and sessions do.
    pub struct C2s {
        /// The longest time a session waits to be resumed after its connection broke; 0 switches resumption
        /// off.
        new resume_seconds: u32 = 600, in 0..=86_400;
        /// Silence after which the server asks whether a client is there; or "none".
        new ping_after_seconds: Limit = Limit::AtMost(180), in 1..=86_400;
        /// How long the client may take to answer that.
        new ping_timeout_seconds: u32 = 30, in 1..=3_600;
        /// How long a client may take none of what is written to it before its connection counts as broken.
        /// BOSH uses modules.bosh.inactivity_seconds instead.
        new write_timeout_seconds: u32 = 60, in 1..=3_600;
        /// What a new session does that wants the resource of another: "replace" it, be "refuse"d, or be
        /// "rename"d.
        new conflict: Conflict = Conflict::Replace;
        /// Whether bytes that cannot begin a stream are answered with RFC 3920's name for the error,
        /// `xml-not-well-formed`, as health checks expect, instead of RFC 6120's `not-well-formed`.
        new rfc3920_error_names: bool = true;
    }
}

words! {
    /// What happens when two sessions want one full address (RFC 6120 section 7.7.2.2).
    pub enum Conflict {
        /// The old session ends.
        Replace = "replace",
        /// The new one is refused.
        Refuse = "refuse",
        /// The new one is given another resource.
        Rename = "rename",
    }
}

settings! {
    /// What becomes of messages.
    pub struct Messages {
        /// "always": a message is on disk before it is delivered or acknowledged. "unless-delivered": it goes
        /// straight to a session that is there, and is saved when nobody took it.
        now save: Save = Save::Always;
    }
}

words! {
    /// When a message is saved.
    pub enum Save {
        Always = "always",
        UnlessDelivered = "unless-delivered",
    }
}

settings! {
    /// Settings of one served domain that differ from the general ones.
    pub struct DomainSettings {
        /// The domain, one of `general.hosts`.
        required name: Domain = Domain::localhost(), like "\"localhost\"";
        /// Whether an IQ to somebody's full address is passed on only with a subscription (RFC 6121 section
        /// 8.5.3.1).
        now strict_iq: bool = false;
        /// What becomes of this domain's messages.
        section messages: DomainMessages = DomainMessages::default();
        /// How this domain's clients prove who they are.
        section auth: DomainAuth = DomainAuth::default();
        /// What goes beyond RFC 6120 and 6121 on this domain.
        section modules: DomainModules = DomainModules::default();
    }
}

settings! {
    /// What goes beyond RFC 6120 and 6121 on one domain.
    pub struct DomainModules {
        /// Message archives (XEP-0313).
        section mam: DomainMam = DomainMam::default();
    }
}

settings! {
    /// The archives of one domain's accounts.
    pub struct DomainMam {
        /// As `modules.mam.retention_days`.
        now retention_days: Option<Limit> = None, like "365";
    }
}

settings! {
    /// What becomes of one domain's messages.
    pub struct DomainMessages {
        /// As `messages.save`.
        now save: Option<Save> = None, like "\"unless-delivered\"";
    }
}

settings! {
    /// How one domain's clients prove who they are.
    pub struct DomainAuth {
        /// As `auth.mechanisms`.
        new mechanisms: Option<Vec<Mechanism>> = None, like "[\"SCRAM-SHA-256-PLUS\", \"SCRAM-SHA-256\"]";
        /// As `auth.downgrade_protection`.
        new downgrade_protection: Option<bool> = None, like "false";
        /// As `auth.directory`.
        restart directory: Option<DirectoryKind> = None, like "\"internal\"";
    }
}
