//! The plan of `meerkatctl setup`, which is decided before anything is changed.

use std::fs::Metadata;
use std::io;
use std::path::{Path, PathBuf};

use meerkat_config::{Config, Domain, HttpListener, Secret};
use meerkat_net::tls::{ascii, is_public_name};
use meerkat_services::uploads::PublicUrl;
use xmpp_core::BareJid;

use super::config_file::{self, Choices};
use super::storage::StoragePlan;
use super::web_ports::{WebPorts, proxy_listener};
use super::{Audience, HttpsFallback, Machine, Options, SetupError};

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
    /// Whether the configuration is written from scratch.
    pub is_new: bool,
    /// Whether setup is the only author of the file.
    is_generated: bool,
    pub audience: Option<Audience>,
    /// Set if a new configuration cannot use port 443.
    pub https_fallback: Option<HttpsFallback>,
}

impl Plan {
    /// `is_unused` returns whether a domain is known to have no accounts. Setup then replaces the
    /// file that it wrote for that domain, as after a typing error.
    pub fn new(
        options: &Options,
        file: PathBuf,
        machine: &Machine,
        audience: Option<Audience>,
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
        let environment = meerkat_config::environment();
        let parse = |text: &str| {
            meerkat_config::parse(text, Path::new("the generated configuration"), &environment)
        };
        let choices = Choices {
            admin: &admin,
            host: other_host,
            audience,
            storage: StoragePlan::new(options, machine, &parse("").unwrap_or_default()),
            with_turn: machine.with_turn,
        };
        let render = |ports: &WebPorts| config_file::render(options, &choices, ports);
        let ports = WebPorts::choose(options, machine, |ports| parse(&render(ports)).ok());
        let text = render(&ports);
        // Also validates the options.
        let generated = parse(&text).map_err(SetupError::Configuration)?;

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
                    is_new: true,
                    is_generated: true,
                    audience,
                    https_fallback: ports.fallback,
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
        let contents = existing.unwrap_or_default();
        let old_text = String::from_utf8_lossy(&contents).into_owned();
        let recorded = Audience::of_file(&old_text);
        let mut plan = Plan {
            is_generated: config_file::is_generated(&contents),
            audience: recorded.or(audience),
            ..Plan::of(domain, admin.clone(), file, config)
        };
        if options.behind_proxy && plan.proxy_listener().is_some() && !plan.links_use_port_443() {
            // The HTTPS listener stays, so that the earlier links still work.
            let amended = config_file::with_http_url(&old_text, &format!("https://{}", plan.host));
            plan.config = meerkat_config::parse(&amended, &plan.file, &environment)
                .map_err(SetupError::Configuration)?;
            plan.new_text = Some(amended);
            plan.old_file = plan.file.metadata().ok().map(|old| (contents, old));
        }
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
                "--for",
                audience.is_some()
                    && recorded != audience
                    && (plan.is_generated || recorded.is_some()),
            ),
            (
                "--https-port",
                options.https_port.is_some_and(|port| !has_port(port)),
            ),
            (
                "--behind-proxy",
                options.behind_proxy
                    && (proxy_listener(&plan.config).is_none() || !plan.links_use_port_443()),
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
            is_new: false,
            is_generated: false,
            audience: None,
            https_fallback: None,
        }
    }

    pub fn writes_file(&self) -> bool {
        self.new_text.is_some()
    }

    /// Returns whether the domain's own address belongs to another machine.
    pub fn has_other_host(&self) -> bool {
        self.host != ascii(&self.domain)
    }

    /// Returns the URL of the web site, without a final slash.
    pub fn site_url(&self) -> String {
        PublicUrl::configured(&self.config)
            .base(self.config.general.http_url.as_ref(), &self.domain)
    }

    /// Returns the URL at which administrators sign in, if they can.
    pub fn admin_url(&self) -> Option<String> {
        (self.config.admin.site).then(|| format!("{}/admin/", self.site_url()))
    }

    /// Returns whether links begin with `https://HOST/`.
    pub fn links_use_port_443(&self) -> bool {
        self.site_url() == format!("https://{}", self.host)
    }

    /// Returns the listener that setup has written for a web server.
    pub(super) fn proxy_listener(&self) -> Option<&HttpListener> {
        proxy_listener(&self.config).filter(|_| self.is_generated)
    }

    /// Checks that the ports for ACME challenges and `--https-port` can be bound. Otherwise no
    /// order could succeed, or the server could not start.
    pub fn check_ports(&self, options: &Options, machine: &Machine) -> Result<(), SetupError> {
        for HttpListener {
            ip, port, redirect, ..
        } in &self.config.listen.http
        {
            let (ip, port) = (*ip, *port);
            if *redirect {
                (machine.check_port(ip, port)).map_err(|error| SetupError::Port { port, error })?;
            } else if options.https_port == Some(port) {
                (machine.check_port(ip, port))
                    .map_err(|error| SetupError::HttpsPort { port, error })?;
            }
        }
        Ok(())
    }

    pub fn write(&self, options: &Options) -> Result<(), SetupError> {
        let Some(text) = &self.new_text else {
            return Ok(());
        };
        // The options of this run do not show whether an amended file has secrets.
        if let Some((_, old)) = self.old_file.as_ref().filter(|_| !self.is_new) {
            let file = self.file.clone();
            return config_file::restore(&file, text.as_bytes(), old)
                .map_err(|error| SetupError::File { file, error });
        }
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
