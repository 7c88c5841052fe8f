//! Validation of constraints that involve more than one key.

mod acme;
mod admin;
mod clients;
mod filter;
mod names;
mod pages;
mod rooms;
mod s3;
mod service_logins;
mod spam;
mod turn;
mod webhooks;

use std::net::{IpAddr, SocketAddr};

use crate::error::{ConfigError, ConfigErrorKind};
use crate::ports::{ConfiguredPort, PortKind, PortNeed, configured_ports};
use crate::redis_url::RedisUrl;
use crate::source::Node;
use crate::suggestions::nearest_word;
use crate::values::Secret;
use crate::{ColdStore, Config, MainStore, Save, credentials};

/// Returns all inconsistencies in `config`. `tree` provides their source locations.
pub(crate) fn check(config: &Config, tree: &Node) -> Vec<ConfigError> {
    let mut check = Check {
        tree,
        problems: Vec::new(),
    };
    check.hosts(config);
    check.remotes(config);
    check.service_domains(config);
    check.http_paths(config);
    check.ports(config);
    check.acme(config);
    check.admin(config);
    check.auth(config);
    check.clients(config);
    check.filter(config);
    check.spam(config);
    check.turn(config);
    check.invitation_page(config);
    check.rooms(config);
    check.enforced_archive(config);
    check.limits(config);
    check.storage(config);
    check.kafka(config);
    check.webhooks(config);
    check.redis(config);
    check.logins(config);
    check.upload(config);
    check.s3(config);
    check.cold(config);
    check.cluster(config);
    check.tracing(config);
    for key in credentials::refused(config) {
        check.report(key.into(), ConfigErrorKind::WellKnownPassword);
    }
    check.problems
}

struct Check<'a> {
    tree: &'a Node,
    problems: Vec<ConfigError>,
}

impl Check<'_> {
    fn report(&mut self, key: String, fault: ConfigErrorKind) {
        self.problems.push(ConfigError {
            origin: self.tree.origin_of(&key),
            key,
            kind: fault,
        });
    }

    fn hosts(&mut self, config: &Config) {
        if config.general.hosts.is_empty() {
            self.report("general.hosts".into(), ConfigErrorKind::Empty);
        }
        let hosts = config.general.hosts.iter().enumerate();
        self.unique(hosts.map(|(index, host)| (format!("general.hosts[{index}]"), host.as_str())));
        let domains = config.domain.iter().enumerate();
        self.unique(
            domains.map(|(index, domain)| (format!("domain[{index}].name"), domain.name.as_str())),
        );

        for (index, domain) in config.domain.iter().enumerate() {
            self.served(config, &domain.name, format!("domain[{index}].name"));
        }
        for (index, certificate) in config.tls.certificates.iter().enumerate() {
            for (position, host) in certificate.hosts.iter().flatten().enumerate() {
                self.served(
                    config,
                    host,
                    format!("tls.certificates[{index}].hosts[{position}]"),
                );
            }
        }
    }

    fn enforced_archive(&mut self, config: &Config) {
        if config.enforces_any_archive() && !config.modules.mam.enabled {
            let by = "modules.mam.enforce";
            self.report(
                "modules.mam.enabled".into(),
                ConfigErrorKind::RequiredBy { by },
            );
        }
        let wanted = "\"always\", because of modules.mam.enforce";
        if config.modules.mam.enforce && config.messages.save != Save::Always {
            return self.malformed("messages.save", wanted);
        }
        for (index, domain) in config.domain.iter().enumerate() {
            let name = domain.name.as_str();
            if config.enforces_archive(name) && config.save(name) != Save::Always {
                self.malformed(&format!("domain[{index}].messages.save"), wanted);
            }
        }
    }

    fn remotes(&mut self, config: &Config) {
        let patterns: Vec<String> = config
            .s2s
            .remote
            .iter()
            .map(|remote| remote.domain.to_string())
            .collect();
        self.unique(
            patterns
                .iter()
                .enumerate()
                .map(|(at, name)| (format!("s2s.remote[{at}].domain"), name.as_str())),
        );
        let components = || config.component.iter().enumerate();
        self.unique(
            components()
                .map(|(at, component)| (format!("component[{at}].name"), component.name.as_str())),
        );
        for (at, component) in components() {
            if let Some(host) = config
                .general
                .hosts
                .iter()
                .position(|host| *host == component.name)
            {
                let fault = ConfigErrorKind::Duplicate {
                    name: component.name.to_string(),
                    first: format!("general.hosts[{host}]"),
                };
                self.report(format!("component[{at}].name"), fault);
            }
            if component.secret.reveal().is_empty() {
                self.report(format!("component[{at}].secret"), ConfigErrorKind::Empty);
            }
            let has_rights =
                !component.delegate.is_empty() || component.privileges != Default::default();
            if has_rights && config.hosts_of(component).is_empty() {
                let by = "a component with privileges or delegations that is not a direct subdomain of one of general.hosts";
                self.report(
                    format!("component[{at}].hosts"),
                    ConfigErrorKind::RequiredBy { by },
                );
            }
        }
    }

    fn tracing(&mut self, config: &Config) {
        if config.tracing.endpoint.is_some() && config.tracing.url().is_none() {
            let wanted =
                "an http or https URL without user or query, such as \"http://127.0.0.1:4318\"";
            self.report(
                "tracing.endpoint".into(),
                ConfigErrorKind::Malformed { wanted },
            );
        }
        for (index, header) in config.tracing.parsed_headers().enumerate() {
            if header.is_none() {
                let wanted = "a name and a value, such as \"Authorization=Bearer TOKEN\"";
                self.report(
                    format!("tracing.headers[{index}]"),
                    ConfigErrorKind::Malformed { wanted },
                );
            }
        }
    }

    fn unique<'b>(&mut self, values: impl Iterator<Item = (String, &'b str)>) {
        let mut seen: Vec<(String, &str)> = Vec::new();
        for (key, value) in values {
            match seen.iter().find(|(_, other)| *other == value) {
                Some((first, _)) => {
                    let fault = ConfigErrorKind::Duplicate {
                        name: value.to_owned(),
                        first: first.clone(),
                    };
                    self.report(key, fault);
                }
                None => seen.push((key, value)),
            }
        }
    }

    fn served(&mut self, config: &Config, host: &str, key: String) {
        let hosts = || config.general.hosts.iter().map(|host| host.as_str());
        if hosts().all(|served| served != host)
            && let Some(nearest) = nearest_word(host, hosts())
        {
            self.report(
                key,
                ConfigErrorKind::UnknownHost {
                    host: host.to_owned(),
                    nearest: nearest.to_owned(),
                },
            );
        }
    }

    fn ports(&mut self, config: &Config) {
        let mut all = configured_ports(config, config.cluster.is_enabled());
        // The default s2s, component and admin listeners are skipped if their port is in use.
        all.retain(|port| port.need != PortNeed::Optional || port.kind == PortKind::Metrics);
        all.sort_by_key(|port| port.kind as u8);
        let mut seen: Vec<ConfiguredPort> = Vec::new();
        for port in all {
            match seen.iter().find(|it| overlap(port.address, it.address)) {
                Some(first) => {
                    let fault = ConfigErrorKind::DuplicatePort {
                        port: port.address.port(),
                        first: first.key.clone(),
                    };
                    self.report(port.key, fault);
                }
                None => seen.push(port),
            }
        }
        // These keys apply before the protocol of a connection is known.
        for shared in config.listen.shared_ports() {
            let (c2s, http) = (
                &config.listen.c2s[shared.c2s],
                &config.listen.http[shared.http],
            );
            let has_all =
                |one: &[_], other: &[_]| other.iter().all(|network| one.contains(network));
            let (one, other) = (&c2s.proxy_protocol_from, &http.proxy_protocol_from);
            for (key, is_same) in [
                (
                    "proxy_protocol_from",
                    has_all(one, other) && has_all(other, one),
                ),
                (
                    "connections_per_second",
                    c2s.connections_per_second == http.connections_per_second,
                ),
            ] {
                if !is_same {
                    let wanted = "the same value as in the client listener that shares this port";
                    self.malformed(&format!("listen.http[{}].{key}", shared.http), wanted);
                }
            }
        }
    }

    fn auth(&mut self, config: &Config) {
        if config.auth.mechanisms.is_empty() {
            self.report("auth.mechanisms".into(), ConfigErrorKind::Empty);
        }
        for (index, domain) in config.domain.iter().enumerate() {
            if domain.auth.mechanisms.as_ref().is_some_and(Vec::is_empty) {
                self.report(
                    format!("domain[{index}].auth.mechanisms"),
                    ConfigErrorKind::Empty,
                );
            }
        }
    }

    /// A queue that is smaller than the largest stanza could never accept that stanza.
    fn limits(&mut self, config: &Config) {
        let limits = &config.limits;
        let queues = [
            ("limits.mailbox_bytes", limits.mailbox_bytes),
            ("limits.unacknowledged_bytes", limits.unacknowledged_bytes),
            ("limits.pending_commit_bytes", limits.pending_commit_bytes),
        ];
        for (key, bytes) in queues {
            if bytes < limits.stanza_bytes {
                let value = limits.stanza_bytes.into();
                self.report(
                    key.into(),
                    ConfigErrorKind::LessThan {
                        other: "limits.stanza_bytes",
                        value,
                    },
                );
            }
        }
    }

    fn storage(&mut self, config: &Config) {
        let (compiled, feature) = match config.storage.main {
            MainStore::Sqlite => (cfg!(feature = "sqlite"), "sqlite"),
            MainStore::Postgres => (cfg!(feature = "postgres"), "postgres"),
            MainStore::Memory => return,
        };
        if !compiled {
            self.report(
                "storage.main".into(),
                ConfigErrorKind::NotCompiled { feature },
            );
        }
        let url = config.storage.postgres.url.as_ref().map(Secret::reveal);
        // The backend parses the URL, or libpq's `host=... dbname=...`.
        let is_keyword = |name: &str| {
            name.trim()
                .chars()
                .all(|character| character.is_ascii_lowercase() || character == '_')
        };
        let is_postgres = |url: &str| {
            url.starts_with("postgres://")
                || url.starts_with("postgresql://")
                || url
                    .split_once('=')
                    .is_some_and(|(name, _)| is_keyword(name))
        };
        let fault = match url {
            Some(url) if is_postgres(url) => return,
            Some(_) => ConfigErrorKind::Malformed {
                wanted: "a URL, such as \"postgres://USER:PASSWORD@HOST:PORT/DATABASE\"",
            },
            None if config.storage.main == MainStore::Postgres => ConfigErrorKind::RequiredBy {
                by: "storage.main = \"postgres\"",
            },
            None => return,
        };
        self.report("storage.postgres.url".into(), fault);
    }

    fn cold(&mut self, config: &Config) {
        let cold = &config.modules.mam.cold;
        if cold.store.is_none() && cold.after_days.at_most().is_some() {
            self.report(
                "modules.mam.cold.store".into(),
                ConfigErrorKind::RequiredBy {
                    by: "modules.mam.cold.after_days",
                },
            );
        }
        if cold.store == Some(ColdStore::S3) && cold.prefix == config.storage.s3.prefix {
            let wanted = "different from storage.s3.prefix, which is used for uploads";
            self.report(
                "modules.mam.cold.prefix".into(),
                ConfigErrorKind::Malformed { wanted },
            );
        }
    }

    fn cluster(&mut self, config: &Config) {
        let cluster = &config.cluster;
        let files = [
            ("ca", &cluster.ca),
            ("certificate", &cluster.certificate),
            ("key", &cluster.key),
        ];
        let configured = files.iter().filter(|(_, file)| file.is_some()).count();
        for (key, _) in files
            .iter()
            .filter(|(_, file)| configured > 0 && file.is_none())
        {
            let fault = ConfigErrorKind::RequiredBy {
                by: "cluster.ca, cluster.certificate or cluster.key",
            };
            self.report(format!("cluster.{key}"), fault);
        }
        if configured > 0 && cluster.cookie.is_some() {
            self.report(
                "cluster.cookie".into(),
                ConfigErrorKind::Malformed {
                    wanted: "unset when certificates are configured",
                },
            );
        }
        if cluster
            .cookie
            .as_ref()
            .is_some_and(|cookie| cookie.reveal().is_empty())
        {
            self.report("cluster.cookie".into(), ConfigErrorKind::Empty);
        }
        let rules = [
            (
                cluster.election_min_ms >= cluster.heartbeat_ms.saturating_mul(3),
                "election_min_ms",
                "at least 3 heartbeats",
            ),
            (
                cluster.election_max_ms > cluster.election_min_ms,
                "election_max_ms",
                "more than election_min",
            ),
            (
                cluster.node_timeout_ms >= cluster.election_max_ms,
                "node_timeout_ms",
                "from election_max to 60 s",
            ),
            (
                cluster.replace_voter_seconds.saturating_mul(1_000) >= cluster.node_timeout_ms,
                "replace_voter_seconds",
                "at least node_timeout",
            ),
            (
                matches!(cluster.voters, None | Some(1 | 3 | 5)),
                "voters",
                "1, 3 or 5",
            ),
        ];
        if let Some((_, key, wanted)) = rules.into_iter().find(|(holds, ..)| !holds) {
            self.report(
                format!("cluster.{key}"),
                ConfigErrorKind::Malformed { wanted },
            );
        }
    }

    fn kafka(&mut self, config: &Config) {
        let kafka = &config.storage.kafka;
        if kafka.brokers.is_empty() {
            return;
        }
        if !cfg!(feature = "kafka") {
            self.report(
                "storage.kafka.brokers".into(),
                ConfigErrorKind::NotCompiled { feature: "kafka" },
            );
        }
        if kafka.uses_password() && kafka.username.is_empty() {
            self.report(
                "storage.kafka.username".into(),
                ConfigErrorKind::RequiredBy {
                    by: "storage.kafka.sasl",
                },
            );
        }
        if kafka.uses_password() && kafka.password.is_none() {
            self.report(
                "storage.kafka.password".into(),
                ConfigErrorKind::RequiredBy {
                    by: "storage.kafka.sasl",
                },
            );
        }
        let topics = kafka.topics.all().into_iter().filter_map(|(topic, name)| {
            Some((
                format!("storage.kafka.topics.{}", topic.as_str().replace('.', "_")),
                name.name()?,
            ))
        });
        self.unique(topics);
    }

    fn redis(&mut self, config: &Config) {
        let redis = &config.storage.redis;
        let Some(url) = redis.url.as_ref().map(Secret::reveal) else {
            return;
        };
        if !cfg!(feature = "redis") {
            self.report(
                "storage.redis.url".into(),
                ConfigErrorKind::NotCompiled { feature: "redis" },
            );
        }
        let wanted = match RedisUrl::parse(url) {
            None => "a URL, such as \"redis://USER:PASSWORD@HOST:PORT/DATABASE\"",
            Some(url) if url.servers.len() > 1 && !redis.cluster => {
                "the URL of a single server, unless storage.redis.cluster = true"
            }
            Some(url) if url.database != 0 && redis.cluster => {
                "a URL without a database: a Redis Cluster has only one"
            }
            Some(_) => return,
        };
        self.report(
            "storage.redis.url".into(),
            ConfigErrorKind::Malformed { wanted },
        );
    }

    /// A path is appended to `base_url`, so it must not have a query.
    fn upload(&mut self, config: &Config) {
        let own = config.domain.iter().enumerate();
        let own =
            own.map(|(index, own)| (format!("domain[{index}]."), &own.modules.upload.base_url));
        for (prefix, base) in own.chain([(String::new(), &config.modules.upload.base_url)]) {
            if base
                .as_ref()
                .is_some_and(|base| !is_base_url(base.as_str()))
            {
                let wanted = "an http or https URL, such as \"https://files.example.com\"";
                self.report(
                    format!("{prefix}modules.upload.base_url"),
                    ConfigErrorKind::Malformed { wanted },
                );
            }
        }
    }
}

/// Whether this is an HTTP or HTTPS URL to which a path can be appended.
fn is_base_url(url: &str) -> bool {
    ["https://", "http://"]
        .iter()
        .any(|scheme| url.starts_with(scheme))
        && !url.contains(['?', '#'])
}

/// Whether two listeners would accept connections on the same address. "::" also covers IPv4.
fn overlap(one: SocketAddr, other: SocketAddr) -> bool {
    let covers = |wide: IpAddr, narrow: IpAddr| match wide {
        IpAddr::V6(address) => address.is_unspecified(),
        IpAddr::V4(address) => address.is_unspecified() && narrow.is_ipv4(),
    };
    one.port() == other.port()
        && one.port() != 0
        && (one.ip() == other.ip() || covers(one.ip(), other.ip()) || covers(other.ip(), one.ip()))
}
