//! The DNS records and the open ports that a domain needs.

use std::net::IpAddr;

use meerkat_config::{HostedService, HttpTls, S2sTls, TlsMode};
use meerkat_net::dns::Zone;
use meerkat_net::tls::ascii;

use super::web_ports::{CHALLENGE_PORT, HTTPS_PORT};
use super::{Addresses, Plan};

const TTL_SECONDS: u32 = 3600;
/// The SRV priority of the other client ports beside a port that is shared with HTTPS.
const FALLBACK_PRIORITY: u16 = 10;
const UNKNOWN_IPV4: &str = "YOUR-PUBLIC-IPV4-ADDRESS";

pub struct Record {
    pub name: String,
    data: Data,
}

enum Data {
    /// `None` if the address cannot be detected, and the operator must fill it in.
    Address(Option<IpAddr>),
    Alias(String),
    Service {
        priority: u16,
        port: u16,
        host: String,
    },
}

/// An SRV service of the domain (RFC 6120 section 3.2.1, XEP-0368).
struct Service {
    name: &'static str,
    priority: u16,
    port: u16,
    purpose: &'static str,
}

pub fn records(plan: &Plan, addresses: &Addresses) -> Vec<Record> {
    let domain = ascii(&plan.domain);
    let host = &plan.host;
    let config = &plan.config;
    let known = addresses.public.iter().copied().map(Some);
    let addresses = addresses
        .needs_ipv4
        .then_some(None)
        .into_iter()
        .chain(known);
    let mut records: Vec<_> = addresses
        .map(|address| Record {
            name: host.clone(),
            data: Data::Address(address),
        })
        .collect();
    for service in [HostedService::Muc, HostedService::Pubsub] {
        let name = ascii(&config.service_domain(service, &plan.domain)).into_owned();
        if config.is_enabled(service) && name != *host {
            records.push(Record {
                name,
                data: Data::Alias(host.clone()),
            });
        }
    }
    let services = services(plan).into_iter().map(|service| Record {
        name: format!("{}._tcp.{domain}", service.name),
        data: Data::Service {
            priority: service.priority,
            port: service.port,
            host: host.clone(),
        },
    });
    records.extend(services);
    records
}

/// Returns the public TCP ports, each with its purpose.
pub fn ports(plan: &Plan) -> Vec<(u16, &'static str)> {
    let mut ports: Vec<_> = services(plan)
        .into_iter()
        .map(|service| (service.port, service.purpose))
        .collect();
    let https = plan
        .config
        .listen
        .http
        .iter()
        .find(|listener| listener.tls == HttpTls::Direct);
    let proxied = plan.proxy_listener().map(|_| HTTPS_PORT);
    for port in https
        .map(|listener| listener.port)
        .into_iter()
        .chain(proxied)
    {
        if ports.iter().all(|(other, _)| *other != port) {
            ports.push((port, "the web site and uploads"));
        }
    }
    ports.extend(
        plan.config
            .tls
            .acme
            .dns_hook
            .is_none()
            .then_some((CHALLENGE_PORT, "certificates (ACME)")),
    );
    let turn = &plan.config.modules.turn;
    if turn.enabled {
        ports.push((turn.port, "calls (TURN)"));
        ports.extend(turn.tls_port().map(|port| (port, "calls (TURN over TLS)")));
    }
    ports.sort_unstable();
    ports
}

/// Returns the public UDP ports and port ranges, each with its purpose.
pub fn udp_ports(plan: &Plan) -> Vec<(String, &'static str)> {
    let turn = &plan.config.modules.turn;
    if !turn.enabled {
        return Vec::new();
    }
    vec![
        (turn.port.to_string(), "calls (STUN and TURN)"),
        (turn.relay_ports.to_string(), "calls (relayed media)"),
    ]
}

/// Conversations and Monal try all records of both client services in the order of their
/// priorities, and never guess port 443. A shared port therefore comes first: on a network that
/// drops other ports, each record before it would cost a timeout at every connection.
fn services(plan: &Plan) -> Vec<Service> {
    let listen = &plan.config.listen;
    let shared = listen
        .shared_ports()
        .next()
        .map(|shared| listen.c2s[shared.c2s].port);
    let fallback = shared.map_or(0, |_| FALLBACK_PRIORITY);
    let clients = |is_direct| {
        let listener = listen.c2s.iter().find(|at| {
            at.tls != TlsMode::None
                && (at.tls == TlsMode::Direct) == is_direct
                && Some(at.port) != shared
        });
        listener.map(|listener| listener.port)
    };
    let servers = |tls| {
        listen
            .s2s
            .iter()
            .find(|listener| listener.tls == tls)
            .map(|listener| listener.port)
    };
    let all = [
        (
            "_xmpps-client",
            0,
            shared,
            "the web site, uploads, and clients with direct TLS",
        ),
        ("_xmpp-client", fallback, clients(false), "clients"),
        (
            "_xmpps-client",
            fallback,
            clients(true),
            "clients, direct TLS",
        ),
        ("_xmpp-server", 0, servers(S2sTls::Starttls), "federation"),
        (
            "_xmpps-server",
            0,
            servers(S2sTls::Direct),
            "federation, direct TLS",
        ),
    ];
    all.into_iter()
        .filter_map(|(name, priority, port, purpose)| {
            Some(Service {
                name,
                priority,
                port: port?,
                purpose,
            })
        })
        .collect()
}

impl Record {
    /// Formats a zone file line, with the name padded to `width`.
    pub fn line(&self, width: usize) -> String {
        format!(
            "{:width$} {TTL_SECONDS} IN {} {}",
            format!("{}.", self.name),
            self.kind(),
            self.value()
        )
    }

    /// Returns whether the record gives a name its address, directly or as an alias.
    pub(super) fn is_address(&self) -> bool {
        !matches!(self.data, Data::Service { .. })
    }

    pub fn kind(&self) -> &'static str {
        match self.data {
            Data::Address(Some(IpAddr::V6(_))) => "AAAA",
            Data::Address(_) => "A",
            Data::Alias(_) => "CNAME",
            Data::Service { .. } => "SRV",
        }
    }

    pub fn value(&self) -> String {
        match &self.data {
            Data::Address(address) => {
                address.map_or_else(|| UNKNOWN_IPV4.to_owned(), |address| address.to_string())
            }
            Data::Alias(host) => format!("{host}."),
            Data::Service {
                priority,
                port,
                host,
            } => format!("{priority} 5 {port} {host}."),
        }
    }

    /// Returns the problem, or `None` if DNS has this record or an equivalent. One address family
    /// is enough.
    pub(super) async fn problem(&self, zone: &Zone, own: &Addresses) -> Option<String> {
        let name = &self.name;
        let failed = |error| Some(format!("{name}: the query failed: {error}"));
        let Data::Service { port, host, .. } = &self.data else {
            return match zone.addresses(name).await {
                Ok(found) if found.is_empty() => Some(format!("{name} has no address yet")),
                Ok(found) => found.into_iter().find(|address| !own.may_be_own(*address)).map(|other| {
                    format!("{name} resolves to {other}; if that leads to this machine, run setup with --address {other}")
                }),
                Err(error) => failed(error),
            };
        };
        match zone.srv(name).await {
            Ok(found)
                if found
                    .iter()
                    .any(|srv| srv.port == *port && srv.host == *host) =>
            {
                None
            }
            Ok(found) => Some(match found.first() {
                // One service can have a record for each of several ports.
                Some(other) if other.host == *host => {
                    format!(
                        "{name} has a record for port {}, but none for port {port} yet",
                        other.port
                    )
                }
                Some(other) => {
                    format!(
                        "{name} points to {}:{} instead of {host}:{port}",
                        other.host, other.port
                    )
                }
                None => format!("{name} has no SRV record yet"),
            }),
            Err(error) => failed(error),
        }
    }
}
