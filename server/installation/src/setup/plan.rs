//! The plan of `meerkatctl setup`, which is decided before anything is changed.

use std::fs::Metadata;
use std::io;
use std::net::{Ipv4Addr, TcpListener, UdpSocket};
use std::path::{Path, PathBuf};

use meerkat_config::{Config, Domain, Secret, Turn};
use meerkat_net::tls::{ascii, is_public_name};
use xmpp_core::BareJid;

use super::{Options, SetupError, config_file};

const DEFAULT_ADMIN: &str = "admin";

pub struct Plan {
    pub domain: Domain,
    /// The host name that SRV records and URLs point to, in ASCII.
    pub host: String,
    pub admin: Option<BareJid>,
    pub file: PathBuf,
    /// The new content of the file; `None` if it is already set up for the domain and stays
    /// unchanged.
    new_text: Option<String>,
    /// The content that it replaces, with its mode and owner.
    old_file: Option<(Vec<u8>, Metadata)>,
    /// The configuration that the server will run with.
    pub config: Config,
}

impl Plan {
    /// `is_unused` returns whether a domain is known to have no accounts. Setup then replaces the
    /// file that it wrote for that domain, as after a typing error.
    pub fn new(
        options: &Options,
        file: PathBuf,
        with_turn: bool,
        is_unused: impl Fn(&Domain) -> bool,
    ) -> Result<Plan, SetupError> {
        let domain = public_domain(&options.domain)?;
        let host = options
            .host
            .as_deref()
            .map(public_domain)
            .transpose()?
            .map(|host| ascii(&host).into_owned());
        let other_host = host.as_deref().filter(|host| *host != ascii(&domain));
        let admin = admin(options.admin.as_deref().unwrap_or(DEFAULT_ADMIN), &domain)?;
        let existing = match std::fs::read(&file) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => {
                return Err(SetupError::File { file, error });
            }
            read => read.ok(),
        };
        let text = config_file::render(options, &admin, other_host, with_turn);
        let environment = meerkat_config::environment();
        // Also validates the options.
        let generated = meerkat_config::parse(
            &text,
            Path::new("the generated configuration"),
            &environment,
        );
        let generated = generated.map_err(SetupError::Configuration)?;

        let is_abandoned = |contents: &[u8]| {
            let former = meerkat_config::parse(&String::from_utf8_lossy(contents), &file, &[]);
            config_file::is_generated(contents)
                && former.is_ok_and(|former| {
                    former
                        .general
                        .hosts
                        .iter()
                        .all(|host| *host != domain && is_unused(host))
                })
        };
        if existing
            .as_deref()
            .is_none_or(|contents| config_file::is_packaged(contents) || is_abandoned(contents))
        {
            let written = meerkat_config::parse(&text, &file, &[])
                .map_err(SetupError::Configuration)?
                .tls
                .acme;
            let acme = &generated.tls.acme;
            let overridden = [
                ("tls.acme.directory", acme.directory != written.directory),
                (
                    "tls.acme.ca",
                    acme.ca
                        .as_deref()
                        .and_then(|ca| std::path::absolute(ca).ok())
                        != written.ca,
                ),
                ("general.hosts", !generated.general.hosts.contains(&domain)),
                ("general.admins", !generated.general.admins.contains(&admin)),
                ("tls.acme.enabled", !acme.enabled),
            ];
            return match overridden
                .into_iter()
                .find(|(_, is_overridden)| *is_overridden)
            {
                Some((key, _)) => Err(SetupError::Overridden(key)),
                None => Ok(Plan {
                    new_text: Some(config_file::with_checksum(&text)),
                    old_file: existing.zip(file.metadata().ok()),
                    ..Plan::of(domain, admin, file, generated)
                }),
            };
        }
        let config = crate::config_file::load(Some(&file), &environment)
            .map_err(SetupError::Configuration)?;
        if !config.general.hosts.contains(&domain) || !config.tls.acme.enabled {
            let hook = options.dns_hook.as_deref().filter(|hook| !hook.is_empty());
            let settings = hook.map_or_else(
                || text.clone(),
                |hook| text.replace(hook, &Secret::new(hook).to_string()),
            );
            let key = options
                .eab_hmac_key
                .as_deref()
                .filter(|key| !key.is_empty());
            let settings = key.map_or(settings.clone(), |key| settings.replace(key, "***"));
            return Err(SetupError::OwnFile { file, settings });
        }
        let plan = Plan::of(domain, admin.clone(), file, config);
        let acme = &plan.config.tls.acme;
        let wanted = &generated.tls.acme;
        let has_port = |port| {
            plan.config
                .listen
                .http
                .iter()
                .any(|listener| listener.port == port)
        };
        let differences = [
            ("--host", host.is_some_and(|host| host != plan.host)),
            (
                "--admin",
                options.admin.is_some() && plan.admin != Some(admin),
            ),
            (
                "--no-turn",
                options.no_turn && plan.config.modules.turn.enabled,
            ),
            (
                "--email",
                options.email.is_some() && acme.contact != wanted.contact,
            ),
            (
                "--http-port",
                options.http_port.is_some_and(|port| !has_port(port)),
            ),
            (
                "--dns-hook",
                options.dns_hook.is_some() && acme.dns_hook != wanted.dns_hook,
            ),
            (
                "--acme-directory",
                options.acme_directory.is_some() && acme.directory != wanted.directory,
            ),
            (
                "--acme-ca",
                options.acme_ca.is_some() && acme.ca != wanted.ca,
            ),
            (
                "--eab-key-id or --eab-hmac-key",
                options.eab_key_id.is_some()
                    && (&acme.eab_key_id, &acme.eab_hmac_key)
                        != (&wanted.eab_key_id, &wanted.eab_hmac_key),
            ),
        ];
        match differences.into_iter().find(|(_, differs)| *differs) {
            Some((option, _)) => Err(SetupError::Differs {
                file: plan.file,
                option,
            }),
            None => Ok(plan),
        }
    }

    /// Builds the plan. Uses `admin` if it is in `general.admins`, and otherwise the domain's first
    /// administrator.
    fn of(domain: Domain, admin: BareJid, file: PathBuf, config: Config) -> Plan {
        let url = config
            .general
            .http_url
            .as_ref()
            .and_then(|url| url.as_str().parse::<hyper::Uri>().ok());
        let host = ascii(url.as_ref().and_then(hyper::Uri::host).unwrap_or(&domain)).into_owned();
        let admins = &config.general.admins;
        let first = || {
            admins
                .iter()
                .find(|other| other.domain() == domain.as_str())
                .cloned()
        };
        let admin = Some(admin)
            .filter(|admin| admins.contains(admin))
            .or_else(first);
        Plan {
            domain,
            host,
            admin,
            file,
            new_text: None,
            old_file: None,
            config,
        }
    }

    pub fn writes_file(&self) -> bool {
        self.new_text.is_some()
    }

    /// Returns whether the domain's own address belongs to another machine.
    pub fn has_other_host(&self) -> bool {
        self.host != ascii(&self.domain)
    }

    /// Checks that the ACME challenge ports can be bound. Otherwise no order could succeed.
    /// `own` lists the running server's HTTP ports, and `pid` is
    /// its process id.
    pub fn check_ports(&self, own: &[u16], pid: Option<u32>) -> Result<(), SetupError> {
        let listeners = self.config.listen.http.iter();
        for listener in
            listeners.filter(|listener| listener.redirect && !own.contains(&listener.port))
        {
            let port = listener.port;
            if pid.is_some_and(|pid| may_bind(pid, port) == Some(false)) {
                return Err(SetupError::Port {
                    port,
                    error: io::ErrorKind::PermissionDenied.into(),
                });
            }
            let first = if listener.ip.is_unspecified() {
                Ipv4Addr::UNSPECIFIED.into()
            } else {
                listener.ip
            };
            TcpListener::bind((first, port)).map_err(|error| SetupError::Port { port, error })?;
            // A web server may listen on IPv6 only. The machine may also have no IPv6.
            match TcpListener::bind((listener.ip, port)) {
                Err(error) if error.kind() == io::ErrorKind::AddrInUse => {
                    return Err(SetupError::Port { port, error });
                }
                _ => {}
            }
        }
        Ok(())
    }

    pub fn write(&self, options: &Options) -> Result<(), SetupError> {
        let Some(text) = &self.new_text else {
            return Ok(());
        };
        config_file::write(
            &self.file,
            text,
            options,
            &options.place.data_dir(&self.config),
        )
        .map_err(|error| SetupError::File {
            file: self.file.clone(),
            error,
        })
    }

    /// Restores what [`Plan::write`] has replaced.
    pub fn undo(&self) -> Result<(), SetupError> {
        let restored = match &self.old_file {
            Some((text, metadata)) => config_file::restore(&self.file, text, metadata),
            None => std::fs::remove_file(&self.file),
        };
        let file = self.file.clone();
        restored.map_err(|error| SetupError::File { file, error })
    }
}

/// Returns whether a program has the TURN port, as coturn does beside a former XMPP server.
pub fn is_turn_port_taken() -> bool {
    let defaults = meerkat_config::parse("", Path::new("defaults"), &meerkat_config::environment());
    let turn = defaults.map_or_else(|_| Turn::default(), |config| config.modules.turn);
    let any = Ipv4Addr::UNSPECIFIED.into();
    let address = (
        if turn.ip.is_unspecified() {
            any
        } else {
            turn.ip
        },
        turn.port,
    );
    let errors = [
        UdpSocket::bind(address).err(),
        TcpListener::bind(address).err(),
    ];
    (errors.iter().flatten()).any(|error| error.kind() == io::ErrorKind::AddrInUse)
}

/// Returns whether process `pid` may bind `port`. Setup may run as root while the server lacks
/// CAP_NET_BIND_SERVICE (capabilities(7)).
fn may_bind(pid: u32, port: u16) -> Option<bool> {
    const NET_BIND_SERVICE: u64 = 1 << 10;
    let first_unprivileged =
        std::fs::read_to_string("/proc/sys/net/ipv4/ip_unprivileged_port_start").ok()?;
    let status = std::fs::read_to_string(format!("/proc/{pid}/status")).ok()?;
    let capabilities = status
        .lines()
        .find_map(|line| line.strip_prefix("CapEff:"))?;
    let has_capability = u64::from_str_radix(capabilities.trim(), 16).ok()? & NET_BIND_SERVICE != 0;
    Some(has_capability || port >= first_unprivileged.trim().parse().ok()?)
}

fn public_domain(name: &str) -> Result<Domain, SetupError> {
    let is_host_name = |name: &str| {
        name.bytes()
            .all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'.' | b'-'))
    };
    let domain = name
        .parse::<Domain>()
        .ok()
        .filter(|domain| is_public_name(domain) && is_host_name(&ascii(domain)));
    domain.ok_or_else(|| SetupError::NotPublic(name.to_owned()))
}

/// Accepts `juliet` and `juliet@DOMAIN`.
fn admin(name: &str, domain: &Domain) -> Result<BareJid, SetupError> {
    let local = match name.split_once('@') {
        Some((local, rest)) if rest.parse::<Domain>().as_ref() == Ok(domain) => local,
        _ => name,
    };
    BareJid::new(Some(local), domain).map_err(|_| SetupError::BadAdmin(name.to_owned()))
}
