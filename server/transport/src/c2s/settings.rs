//! Settings for streams and sessions, derived from the configuration at startup and on reload.

use std::sync::Arc;
use std::time::Duration;

use meerkat_base::rate_limit::token_bucket::Rate;
use meerkat_config::{AuthBackend, Config, Limit, TlsMode};
use meerkat_router::Router;
use tokio::time::Instant;
use xmpp_core::ns;
use xmpp_core::sasl::{Credentials, Mechanism, ScramHash};
use xmpp_core::stream::{self, Announced, Fakes, Host, Hosts, Sasl2, StartTls};
use xmpp_core::xml::Limits;

use super::reader::ReaderSettings;
use super::task::TaskSettings;

pub struct Settings {
    pub config: Arc<Config>,
    pub limits: Limits,
    pub task: Arc<TaskSettings>,
    pub reader: Arc<ReaderSettings>,
    required: Arc<stream::Settings>,
    optional: Arc<stream::Settings>,
    off: Arc<stream::Settings>,
}

/// A listener's overrides of the rate limit for the data of its sessions.
#[derive(Debug, Clone, Copy, Default)]
pub struct ListenerRate {
    /// Overrides `limits.bytes_per_second`.
    pub bytes_per_second: Option<Limit>,
    /// Overrides `limits.burst_bytes`.
    pub burst_bytes: Option<u64>,
}

impl ListenerRate {
    /// Returns the rate that a client listener sets.
    pub fn of(listener: &meerkat_config::C2sListener) -> ListenerRate {
        ListenerRate {
            bytes_per_second: listener.bytes_per_second,
            burst_bytes: listener.burst_bytes,
        }
    }

    /// Returns the rate limit of a session on this listener, if there is one.
    pub(super) fn resolve(self, config: &Config) -> Option<Rate> {
        let limits = &config.limits;
        let per_second = self.bytes_per_second.unwrap_or(limits.bytes_per_second);
        Some(Rate {
            per_second: per_second.at_most()?,
            burst: self.burst_bytes.unwrap_or(limits.burst_bytes),
        })
    }
}

impl Settings {
    pub fn new(config: Arc<Config>, router: &Router, fake_key: [u8; 32]) -> Settings {
        let stream = |start_tls| Arc::new(stream_settings(&config, router, fake_key, start_tls));
        Settings {
            limits: config.limits.xml(),
            task: Arc::new(task_settings(&config)),
            reader: Arc::new(reader_settings(&config)),
            required: stream(StartTls::Required),
            optional: stream(StartTls::Optional),
            off: stream(StartTls::Off),
            config,
        }
    }

    /// Returns the deadline by which a new connection must have established a session.
    pub fn unauthenticated_until(&self) -> Instant {
        Instant::now() + Duration::from_secs(self.config.limits.unauthenticated_seconds.into())
    }

    pub fn stream(&self, mode: TlsMode) -> Arc<stream::Settings> {
        match mode {
            TlsMode::Starttls => self.required.clone(),
            TlsMode::StarttlsOptional => self.optional.clone(),
            TlsMode::Direct | TlsMode::None => self.off.clone(),
        }
    }
}

fn task_settings(config: &Config) -> TaskSettings {
    let seconds = |n: u32| Duration::from_secs(n.into());
    TaskSettings {
        // Fifty years stands in for "never".
        ping_after: config
            .c2s
            .ping_after_seconds
            .at_most()
            .map_or(Duration::from_secs(50 * 31_536_000), Duration::from_secs),
        ping_timeout: seconds(config.c2s.ping_timeout_seconds),
        write_timeout: seconds(config.c2s.write_timeout_seconds),
        unacknowledged_stanzas: config.limits.unacknowledged_stanzas as usize,
        unacknowledged_bytes: config.limits.unacknowledged_bytes as usize,
        held_stanzas: config.modules.csi.held_stanzas as usize,
        // Held stanzas count against the mailbox. If they filled the half that responses may use,
        // a request would wait for the client to become active (delivery: no-self-wait).
        held_bytes: config
            .modules
            .csi
            .held_bytes
            .min(config.limits.mailbox_bytes / 2) as usize,
    }
}

fn reader_settings(config: &Config) -> ReaderSettings {
    let resume = config.c2s.resume_seconds;
    ReaderSettings {
        logins: Default::default(),
        pending_stanzas: config.limits.pending_commit_stanzas as usize,
        pending_bytes: config.limits.pending_commit_bytes as usize,
        read_ahead_bytes: config.limits.mailbox_bytes as usize,
        resume_seconds: Some(resume).filter(|seconds| *seconds > 0),
        csi: config.modules.csi.enabled,
    }
}

fn stream_settings(
    config: &Config,
    router: &Router,
    fake_key: [u8; 32],
    start_tls: StartTls,
) -> stream::Settings {
    let mut hosts = config
        .general
        .hosts
        .iter()
        .map(|host| stream_host(config, router, host.as_str()));
    // Validation rejects a configuration without a host.
    let default = hosts
        .next()
        .unwrap_or_else(|| stream_host(config, router, "localhost"));
    let mut hosts = Hosts::new(default, hosts);
    for host in &config.general.hosts {
        if config.auth_backend(host.as_str()) == AuthBackend::Oidc
            && let Some(url) = config.auth.oidc.discovery_url()
        {
            hosts.set_openid_provider(host.as_str(), url);
        }
    }
    stream::Settings {
        hosts,
        start_tls,
        // Never allow a plaintext password on a listener that offers TLS.
        plain_without_tls: config.auth.plain_without_tls && start_tls == StartTls::Off,
        login_attempts: config.auth.attempts_per_stream,
        fakes: Fakes {
            key: fake_key,
            iterations: config.auth.scram_iterations,
        },
        limits_before_login: Announced {
            max_bytes: Some(
                config
                    .limits
                    .stanza_bytes
                    .min(config.limits.unauthenticated_bytes)
                    .into(),
            ),
            idle_seconds: Some(config.limits.unauthenticated_seconds.into()),
        },
        limits: Announced {
            max_bytes: Some(config.limits.stanza_bytes.into()),
            idle_seconds: config.c2s.ping_after_seconds.at_most(),
        },
        resumption: config.c2s.resume_seconds > 0,
        rfc3920_error_name: config.c2s.rfc3920_error_names,
    }
}

fn stream_host(config: &Config, router: &Router, name: &str) -> Host {
    let mechanisms = config.mechanisms(name).into_iter();
    let directory = config.auth_backend(name);
    let on = &config.modules;
    let is_internal = directory == AuthBackend::Internal;
    let credentials = match directory {
        AuthBackend::Internal | AuthBackend::Oidc => {
            Credentials::Secrets(vec![ScramHash::Sha256, ScramHash::Sha512, ScramHash::Sha1])
        }
        AuthBackend::Http | AuthBackend::Ldap => Credentials::Verify,
        AuthBackend::Jwt => Credentials::Bearer,
        AuthBackend::Anonymous => Credentials::Anonymous,
    };
    let bind_features = [
        Some(ns::SM),
        on.carbons.enabled.then_some(ns::CARBONS),
        on.csi.enabled.then_some(ns::CSI),
    ]
    .into_iter()
    .flatten()
    .collect();
    let registry = router.modules();
    Host {
        name: name.to_owned(),
        mechanisms: mechanisms
            .filter_map(|mechanism| Mechanism::from_name(mechanism.as_str()))
            .collect(),
        credentials,
        downgrade_protection: config.downgrade_protection(name),
        registration: (is_internal && on.register.enabled && on.register.open)
            .then_some(on.register.registrations_per_stream),
        invitations: is_internal && on.invites.enabled,
        sasl2: config.auth.sasl2.then_some(Sasl2 {
            fast: config.auth.fast.enabled,
            bind_features,
        }),
        features: registry.features_after_login(),
    }
}
