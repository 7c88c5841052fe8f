//! Checks that clients and servers can find each hosted domain in DNS (RFC 6120 section 3.2,
//! XEP-0368).

use std::net::IpAddr;

use meerkat_base::finding::{Finding, Level};
use meerkat_config::{Config, Environment, S2sTls, TlsMode, is_localhost_name};
use meerkat_net::dns::{Dns, DnsError};

/// The client port that is used without an SRV record (RFC 6120 section 3.2.2).
const DEFAULT_PORT: u16 = 5222;
/// Clients use this port only if an SRV record names it.
const HTTPS_PORT: u16 = 443;

/// The result of an SRV lookup.
enum SrvLookup {
    /// There are no SRV records.
    NoRecords,
    /// The target is `.`, which means that the service is not offered.
    NotOffered,
    Targets(Vec<(String, u16)>),
}

struct Names<'a> {
    resolver: Dns,
    config: &'a Config,
}

pub async fn diagnose(config: &Config) -> Vec<Finding> {
    let resolver = match Dns::new(config) {
        Ok(resolver) => resolver,
        Err(error) => {
            let advice = "check /etc/resolv.conf, or set general.name_servers";
            return vec![Finding::failed(
                "dns",
                format!("failed to create a DNS resolver: {error}"),
                advice,
            )];
        }
    };
    let names = Names { resolver, config };
    let mut findings = Vec::new();
    for host in &config.general.hosts {
        findings.extend(names.domain(host.as_str()).await);
    }
    findings
}

/// Returns whether a host needs no DNS: `localhost` or an IP address.
pub fn is_local_name(host: &str) -> bool {
    is_loopback_name(host) || literal_address(host).is_some()
}

/// Returns whether a host is a loopback name (RFC 6761 section 6.3) or a loopback address.
pub fn is_loopback_name(host: &str) -> bool {
    is_localhost_name(host) || literal_address(host).is_some_and(|ip| ip.is_loopback())
}

fn literal_address(host: &str) -> Option<IpAddr> {
    host.trim_matches(['[', ']']).parse().ok()
}

impl Names<'_> {
    async fn domain(&self, host: &str) -> Vec<Finding> {
        let check = format!("dns {host}");
        if is_local_name(host) {
            return vec![Finding::ok(
                check,
                "a local name, which needs no DNS records",
            )];
        }
        let ascii = idna::domain_to_ascii(host).unwrap_or_else(|_| host.to_owned());
        let mut findings = match self.diagnose(&check, &ascii).await {
            Ok(findings) => findings,
            Err(error) => vec![Finding::failed(
                check.as_str(),
                format!("DNS lookup failed: {error}"),
                "check that the name servers are reachable (general.name_servers, or else /etc/resolv.conf), and check the domain's delegation",
            )],
        };
        // A domain that is used for development need not be registered.
        if self.config.general.environment == Environment::Development {
            findings
                .iter_mut()
                .for_each(|finding| finding.level = finding.level.min(Level::Warning));
        }
        findings
    }

    async fn diagnose(&self, check: &str, host: &str) -> Result<Vec<Finding>, DnsError> {
        let starttls =
            self.ports(|mode| matches!(mode, TlsMode::Starttls | TlsMode::StarttlsOptional));
        let direct = self.ports(|mode| mode == TlsMode::Direct);
        let https = direct.iter().find(|port| **port == HTTPS_PORT);
        let own = self.addresses(host).await?;
        let mut findings = Vec::new();
        match self.service("_xmpp-client", host).await? {
            SrvLookup::NoRecords if own.is_empty() => findings.push(Finding::failed(
                check,
                "clients cannot find this domain: it has no SRV record and no address",
                format!("add to the zone: _xmpp-client._tcp.{host}. 3600 IN SRV 0 5 {DEFAULT_PORT} THIS-MACHINE."),
            )),
            SrvLookup::NoRecords if starttls.contains(&DEFAULT_PORT) => {
                findings.push(Finding::ok(check, format!("no SRV record for clients: they connect to the domain's own address {}, port {DEFAULT_PORT}", own.join(", "))));
            }
            SrvLookup::NoRecords => findings.push(Finding::failed(
                check,
                format!("no SRV record for clients: they connect to {}, port {DEFAULT_PORT}, on which this server does not listen", own.join(", ")),
                format!("add to the zone: _xmpp-client._tcp.{host}. 3600 IN SRV 0 5 PORT THIS-MACHINE."),
            )),
            SrvLookup::NotOffered => findings.push(Finding::failed(
                check,
                format!("_xmpp-client._tcp.{host} declares the service unavailable (target \".\")"),
                "point the record at this machine",
            )),
            SrvLookup::Targets(targets) => findings.extend(self.targets(check, "clients", &targets, &starttls).await?),
        }
        match self.service("_xmpps-client", host).await? {
            SrvLookup::Targets(targets) => {
                findings.extend(
                    self.targets(check, "clients using direct TLS", &targets, &direct)
                        .await?,
                );
                if https.is_some() && targets.iter().all(|(_, port)| *port != HTTPS_PORT) {
                    findings.push(Finding::warning(
                        check,
                        format!("no SRV record points to port {HTTPS_PORT}, so clients cannot connect from networks that allow only HTTPS"),
                        format!("add to the zone: _xmpps-client._tcp.{host}. 3600 IN SRV 0 5 {HTTPS_PORT} THIS-MACHINE."),
                    ));
                }
            }
            SrvLookup::NoRecords | SrvLookup::NotOffered => {
                if let Some(port) = https.or(direct.first()) {
                    findings.push(Finding::warning(
                        check,
                        format!("no SRV record points to port {port}, which uses direct TLS (XEP-0368)"),
                        format!("add to the zone: _xmpps-client._tcp.{host}. 3600 IN SRV 0 5 {port} THIS-MACHINE."),
                    ));
                }
            }
        }
        findings.extend(self.for_servers(check, host, &own).await?);
        Ok(findings)
    }

    /// Checks the federation records. Missing records are only a warning, because the domain still
    /// serves its own clients.
    async fn for_servers(
        &self,
        check: &str,
        host: &str,
        own: &[String],
    ) -> Result<Vec<Finding>, DnsError> {
        let listeners = &self.config.listen.s2s;
        let ports = |tls| {
            listeners
                .iter()
                .filter(|port| port.tls == tls)
                .map(|port| port.port)
                .collect::<Vec<_>>()
        };
        let mut findings = Vec::new();
        let mut is_denied = false;
        let mut unlisted_direct = None;
        for (tls, peers) in [
            (S2sTls::Starttls, "other servers"),
            (S2sTls::Direct, "other servers using direct TLS"),
        ] {
            match self.service(tls.service(), host).await? {
                SrvLookup::Targets(targets) if listeners.is_empty() => {
                    findings.push(Finding::warning(
                        check,
                        format!(
                            "{peers} are sent to {}, and this server does not listen for servers",
                            list(&targets)
                        ),
                        format!("remove {}._tcp.{host} from the zone", tls.service()),
                    ))
                }
                SrvLookup::Targets(targets) => {
                    findings.extend(self.targets(check, peers, &targets, &ports(tls)).await?)
                }
                SrvLookup::NotOffered => is_denied = true,
                SrvLookup::NoRecords if tls == S2sTls::Direct => {
                    unlisted_direct = ports(tls).into_iter().find(|port| *port != 0);
                }
                SrvLookup::NoRecords => {}
            }
        }
        let direct = unlisted_direct.map(|port| {
            Finding::warning(
                check,
                format!("no SRV record points other servers to port {port}, which uses direct TLS (XEP-0368)"),
                format!("add to the zone: _xmpps-server._tcp.{host}. 3600 IN SRV 0 5 {port} THIS-MACHINE."),
            )
        });
        let Some(first) = listeners.first().filter(|_| findings.is_empty()) else {
            return Ok(findings.into_iter().chain(direct).collect());
        };
        let usual = S2sTls::Starttls.default_port();
        if !is_denied && !own.is_empty() && ports(S2sTls::Starttls).contains(&usual) {
            let seen = format!(
                "no SRV record for other servers: they connect to {}, port {usual}",
                own.join(", ")
            );
            return Ok([Finding::ok(check, seen)]
                .into_iter()
                .chain(direct)
                .collect());
        }
        let record = format!(
            "{}._tcp.{host}. 3600 IN SRV 0 5 {} THIS-MACHINE.",
            first.tls.service(),
            first.port
        );
        Ok(vec![Finding::warning(
            check,
            "other servers cannot find this domain",
            format!("add to the zone: {record}"),
        )])
    }

    /// Checks that each target has an address, and that this server listens on its port.
    async fn targets(
        &self,
        check: &str,
        peers: &str,
        targets: &[(String, u16)],
        ports: &[u16],
    ) -> Result<Vec<Finding>, DnsError> {
        let mut findings = Vec::new();
        for (target, port) in targets {
            let addresses = self.addresses(target).await?;
            if addresses.is_empty() {
                findings.push(Finding::failed(
                    check,
                    format!("{peers} are sent to {target}:{port}, and {target} has no address"),
                    format!("add an A or AAAA record for {target}"),
                ));
            } else if !ports.contains(port) {
                findings.push(Finding::warning(
                    check,
                    format!("{peers} are sent to {target}:{port}, and this server does not listen for them on port {port}"),
                    "correct the record or [listen]; ignore this if a proxy or NAT forwards the port",
                ));
            } else {
                findings.push(Finding::ok(
                    check,
                    format!(
                        "{peers} are sent to {target}:{port} ({})",
                        addresses.join(", ")
                    ),
                ));
            }
        }
        Ok(findings)
    }

    async fn service(&self, service: &str, host: &str) -> Result<SrvLookup, DnsError> {
        let mut targets = self.resolver.srv(service, host).await?;
        targets.sort();
        // RFC 2782: a single record with the target ".".
        if targets.iter().all(|target| target.host.is_empty()) {
            return Ok(if targets.is_empty() {
                SrvLookup::NoRecords
            } else {
                SrvLookup::NotOffered
            });
        }
        Ok(SrvLookup::Targets(
            targets
                .into_iter()
                .map(|target| (target.host, target.port))
                .collect(),
        ))
    }

    async fn addresses(&self, host: &str) -> Result<Vec<String>, DnsError> {
        let mut addresses = self.resolver.addresses(host).await?;
        addresses.sort();
        Ok(addresses.iter().map(ToString::to_string).collect())
    }

    fn ports(&self, wanted: impl Fn(TlsMode) -> bool) -> Vec<u16> {
        self.config
            .listen
            .c2s
            .iter()
            .filter(|listener| wanted(listener.tls))
            .map(|listener| listener.port)
            .collect()
    }
}

fn list(targets: &[(String, u16)]) -> String {
    targets
        .iter()
        .map(|(target, port)| format!("{target}:{port}"))
        .collect::<Vec<_>>()
        .join(", ")
}
