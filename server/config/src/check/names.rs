//! Detects clashes among the domains of services, and among the paths of the HTTP listeners.

use std::collections::HashMap;

use super::Check;
use crate::{BOSH_PATH, Config, ConfigErrorKind, HostedService, ServiceDomains, WEBSOCKET_PATH};

/// The first path segments of the pages and files on the HTTP listeners.
const RESERVED_SEGMENTS: [&str; 8] = [
    "",
    ".well-known",
    "invite",
    "push-worker.js",
    "upload",
    "web-client",
    "web-client.js",
    "web-client.json",
];

impl Check<'_> {
    pub(super) fn service_domains(&mut self, config: &Config) {
        let index = ServiceDomains::new(config);
        let mut taken = HashMap::new();
        let mut renamed = Vec::new();
        for host in &config.general.hosts {
            for service in config.enabled_services() {
                let name = config.service_domain(service, host);
                // A served domain or a component replaces a service that has its default name.
                if name == service.default_domain().expand(host) {
                    taken.insert(name, (service, host.as_str()));
                } else {
                    renamed.push((name, (service, host.as_str())));
                }
            }
        }
        for (name, owner) in renamed {
            let other = taken.insert(name.clone(), owner).or(index.find(&name));
            let by = match other.filter(|other| *other != owner) {
                _ if config.host(&name).is_some() => "general.hosts".to_owned(),
                _ if config.component(&name).is_some() => "a component".to_owned(),
                Some((service, host)) => format!("modules.{service} of {host}"),
                None => continue,
            };
            self.report(
                domain_key(config, owner),
                ConfigErrorKind::InUse { name, by },
            );
        }
    }

    pub(super) fn http_paths(&mut self, config: &Config) {
        let mut taken = HashMap::from([(WEBSOCKET_PATH, "websocket"), (BOSH_PATH, "bosh")]);
        for (module, paths) in [
            ("websocket", &config.modules.websocket.extra_paths),
            ("bosh", &config.modules.bosh.extra_paths),
        ] {
            for (at, path) in paths.iter().enumerate() {
                let owner = *taken.entry(path.as_str()).or_insert(module);
                let first_segment = path.as_str().split('/').nth(1).unwrap_or_default();
                let by = if RESERVED_SEGMENTS.contains(&first_segment) {
                    "the server's pages and files".to_owned()
                } else if owner != module {
                    format!("modules.{owner}")
                } else {
                    continue;
                };
                let name = path.to_string();
                self.report(
                    format!("modules.{module}.extra_paths[{at}]"),
                    ConfigErrorKind::InUse { name, by },
                );
            }
        }
    }
}

/// Returns the key that sets the domain of a host's service.
fn domain_key(config: &Config, (service, host): (HostedService, &str)) -> String {
    let position = config
        .domain
        .iter()
        .position(|own| own.name.as_str() == host && service.override_in(&own.modules).is_some());
    match position {
        Some(at) => format!("domain[{at}].modules.{service}.domain"),
        None => format!("modules.{service}.domain"),
    }
}
