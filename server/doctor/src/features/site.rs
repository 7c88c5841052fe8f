//! Fetches one of the server's own base URLs by name, and decides whether it leads to this server.

use std::io;
use std::net::{IpAddr, SocketAddr, UdpSocket};

use futures_util::future::join_all;
use meerkat_config::{HttpTls, Uri};
use meerkat_net::dns::is_public;
use meerkat_net::tls::ascii;
use meerkat_services::uploads::PublicUrl;
use meerkat_transport::http::probe;

use super::names::Endpoint;
use super::{Context, Problem, certificate, errors};
use crate::dns::{is_local_name, is_loopback_name};
use crate::listeners::local_address;
use crate::probe_client::{self, Chain, Peer, Response};

pub struct Site<'a> {
    context: &'a Context<'a>,
    domain: &'a str,
    /// The configuration key that sets the URL; `None` if the URL is derived from the domain and
    /// the listeners.
    key: Option<&'static str>,
    public_url: PublicUrl,
    /// The base URL, without a trailing slash.
    pub base: String,
    is_https: bool,
    authority: String,
    host: String,
    port: u16,
    /// The path of `base`.
    prefix: String,
}

pub struct Visit {
    pub problems: Vec<Problem>,
    /// The text that follows the URL in the finding when there is no problem.
    pub summary: &'static str,
    /// An address at which this server responded.
    reached: Option<SocketAddr>,
}

impl<'a> Site<'a> {
    pub fn new(
        context: &'a Context<'a>,
        domain: &'a str,
        configured: Option<(&'static str, &Uri)>,
    ) -> Site<'a> {
        let public_url = match &context.running {
            Some(running) => PublicUrl::listening(&running.listening.http),
            None => PublicUrl::configured(context.config),
        };
        let base = public_url.base(configured.map(|(_, url)| url), domain);
        let (scheme, rest) = base.split_once("://").unwrap_or_default();
        let is_https = scheme.eq_ignore_ascii_case("https");
        let (authority, prefix) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
        let with_port = authority
            .rsplit_once(':')
            .and_then(|(host, port)| Some((host, port.parse().ok()?)));
        let (host, port) = with_port.unwrap_or((authority, if is_https { 443 } else { 80 }));
        let host = ascii(host).into_owned();
        let authority = if authority.is_ascii() {
            authority.to_owned()
        } else {
            format!("{host}:{port}")
        };
        let key = configured.map(|(key, _)| key);
        let prefix = prefix.to_owned();
        Site {
            context,
            domain,
            key,
            public_url,
            base,
            is_https,
            authority,
            host,
            port,
            prefix,
        }
    }

    /// Resolves the host, and sends a probe to each of its addresses.
    pub async fn visit(&self, probe_path: &str) -> Visit {
        let mut visit = Visit {
            problems: Vec::new(),
            summary: "reaches this server",
            reached: None,
        };
        // Nothing is fetched, because a container's published port is not at the container's own
        // localhost.
        if is_loopback_name(&self.host) {
            visit.summary = "works only on this machine";
            if !is_local_name(self.domain) {
                let advice = format!("set {} to a URL that clients can reach", self.key());
                visit.problems.push(Problem::warning(
                    format!("{} {}", self.base, visit.summary),
                    advice,
                ));
            }
            return visit;
        }
        let names = &self.context.names;
        let (resolved, chat) = tokio::join!(
            Box::pin(names.resolve(&self.host)),
            Box::pin(names.endpoints(Peer::Client, self.domain))
        );
        let chat = chat.unwrap_or_default();
        let resolved = match resolved {
            Ok(resolved) => resolved,
            Err(problem) => {
                return Visit {
                    problems: vec![problem],
                    ..visit
                };
            }
        };
        let Site { base, host, .. } = self;
        if resolved.addresses.is_empty() {
            let problem = Problem::failure(
                format!("{base} is unreachable: {host} has no address"),
                self.advice(&chat),
            );
            return Visit {
                problems: vec![problem],
                ..visit
            };
        }
        if resolved.is_from_hosts_file {
            let seen = format!(
                "{base} resolves only on this machine: {host} is in /etc/hosts, but not in DNS"
            );
            visit
                .problems
                .push(Problem::warning(seen, self.advice(&chat)));
        }
        if !self.is_https && !is_local_name(self.domain) {
            visit.problems.push(Problem::warning(
                format!("{base} has no TLS, which browsers and most clients require"),
                format!(
                    "add a listener with tls = \"direct\" to listen.http, or set {} to an https URL",
                    self.key()
                ),
            ));
        }
        let Some(running) = &self.context.running else {
            visit.summary = "resolves";
            let elsewhere = resolved
                .addresses
                .iter()
                .find(|ip| self.key.is_none() && is_elsewhere(**ip, &chat));
            visit.problems.extend(elsewhere.map(|ip| {
                Problem::warning(
                    format!("{base} leads to {ip}, which is not this server's address"),
                    self.advice(&chat),
                )
            }));
            return visit;
        };
        let path = format!("{probe_path}{}", running.probe_token);
        let addresses = resolved
            .addresses
            .iter()
            .map(|ip| SocketAddr::new(*ip, self.port));
        let probes: Vec<_> = addresses
            .map(|address| self.attempt(address, &path))
            .collect();
        let attempts = join_all(probes).await;
        for (address, result) in &attempts {
            let Ok(response) = result else { continue };
            if response.header(probe::HEADER) == Some(probe::SAME) {
                visit.reached = Some(*address);
                visit.problems.extend(
                    response
                        .chain
                        .as_ref()
                        .and_then(|chain| self.validate_chain(chain)),
                );
            } else {
                visit.problems.push(self.foreign(*address, response, &chat));
            }
        }
        visit
            .problems
            .extend(self.unreachable(&errors(&attempts), &chat));
        let leads_to_listener =
            self.key.is_none() || resolved.addresses.iter().any(|ip| serves_chat(*ip, &chat));
        if visit.reached.is_none() && leads_to_listener {
            let chain = Box::pin(self.own_chain()).await;
            visit
                .problems
                .extend(chain.and_then(|chain| self.validate_chain(&chain)));
        }
        visit
    }

    /// Returns the problems of the visit and those of fetching `paths`. A reverse proxy may forward
    /// only some paths.
    pub async fn problems_with(&self, visit: &Visit, paths: &[&str]) -> Vec<Problem> {
        let mut problems = visit.problems.clone();
        let Some(address) = visit.reached else {
            return problems;
        };
        for path in paths {
            let outcome = match self.attempt(address, path).await.1 {
                Ok(response) if response.status == 200 => continue,
                Ok(response) => format!("returns status {}", response.status),
                Err(error) => format!("cannot be fetched: {error}"),
            };
            problems.push(Problem::warning(
                format!("{}{path} {outcome}", self.base),
                "check that the reverse proxy forwards this path, and that the server can read the web client's files",
            ));
        }
        problems
    }

    async fn attempt(&self, address: SocketAddr, path: &str) -> (SocketAddr, io::Result<Response>) {
        let target = format!("{}{path}", self.prefix);
        let tls_name = self.is_https.then_some(self.host.as_str());
        (
            address,
            Box::pin(probe_client::http_get(
                address,
                tls_name,
                &self.authority,
                &target,
            ))
            .await,
        )
    }

    /// Returns the problem for a response that did not come from this server.
    fn foreign(&self, address: SocketAddr, response: &Response, chat: &[Endpoint]) -> Problem {
        let base = &self.base;
        let status = response.status;
        let ip = address.ip();
        if response.header(probe::HEADER).is_some() {
            let seen = format!("{base} leads to a different Meerkat server at {address}");
            return Problem::failure(seen, self.advice(chat));
        }
        if matches!(status, 401 | 403 | 429) && self.key.is_some() {
            let seen = format!("{base} refuses requests from this machine with status {status}");
            return Problem::warning(
                seen,
                "check that the reverse proxy allows requests from clients",
            );
        }
        let seen = format!("{base} leads to another web server at {address} (status {status})");
        // Without hairpinning, a router answers requests for its public address itself.
        let is_expected_host = response
            .chain
            .as_ref()
            .is_some_and(|chain| certificate::has_name(chain, &self.host));
        if !is_expected_host && serves_chat(ip, chat) && !is_own(ip) {
            return Problem::warning(
                seen,
                "behind NAT this may be the router, so test from outside",
            );
        }
        Problem::failure(seen, self.advice(chat))
    }

    /// Returns the problem for failed connections. Only a derived URL can be proven wrong: a
    /// configured one may point to a proxy that this machine cannot reach.
    fn unreachable(
        &self,
        errors: &[(SocketAddr, &io::Error)],
        chat: &[Endpoint],
    ) -> Option<Problem> {
        let base = &self.base;
        for (address, error) in errors.iter().filter(|_| self.key.is_none()) {
            let ip = address.ip();
            if is_elsewhere(ip, chat) {
                let seen =
                    format!("{base} leads to {ip}, which is not this server's address ({error})");
                return Some(Problem::failure(seen, self.advice(chat)));
            }
            if error.kind() == io::ErrorKind::ConnectionRefused && is_own(ip) && ip.is_ipv4() {
                let seen = format!(
                    "{base} leads to {address} on this machine, where the server does not listen"
                );
                return Some(Problem::failure(
                    seen,
                    "correct listen.http, or set general.http_url to the proxy's URL",
                ));
            }
        }
        (!errors.is_empty()).then(|| Problem::unreachable(base, errors))
    }

    /// Returns the chain that this node presents on the URL's port, if it listens there with TLS.
    async fn own_chain(&self) -> Option<Chain> {
        let listeners = &self.context.running.as_ref()?.listening.http;
        let (address, _) = listeners
            .iter()
            .find(|(address, tls)| address.port() == self.port && *tls == HttpTls::Direct)?;
        let stream = probe_client::tls(
            probe_client::connect(local_address(*address)).await.ok()?,
            &self.host,
        )
        .await
        .ok()?;
        Some(probe_client::chain(&stream))
    }

    fn validate_chain(&self, chain: &Chain) -> Option<Problem> {
        let problem =
            certificate::validate(self.context.config, &self.context.trust, chain, &self.host)?;
        Some(Problem {
            seen: format!("{}: {}", self.base, problem.seen),
            ..problem
        })
    }

    /// Returns advice on how to point the URL at this server.
    fn advice(&self, chat: &[Endpoint]) -> String {
        let host = &self.host;
        match (
            self.key,
            chat.iter().find(|endpoint| endpoint.host != *host),
        ) {
            (None, Some(Endpoint { host: machine, .. })) => format!(
                "set general.http_url = \"{}\" and add {machine} to the certificate",
                self.public_url.base(None, machine)
            ),
            (None, None) => {
                format!(
                    "point the A and AAAA records of {host} at this server, or set general.http_url"
                )
            }
            (Some(key), _) => format!(
                "point the A and AAAA records of {host} at this server or at a proxy that forwards to it, or correct {key}"
            ),
        }
    }

    fn key(&self) -> &'static str {
        self.key.unwrap_or("general.http_url")
    }
}

/// Returns whether DNS sends XMPP clients to this address.
fn serves_chat(ip: IpAddr, chat: &[Endpoint]) -> bool {
    chat.iter().any(|endpoint| endpoint.addresses.contains(&ip))
}

/// Returns whether DNS sends XMPP clients to a different machine. Addresses of different families
/// cannot be compared, nor can a public address and a private one from split-horizon DNS.
fn is_elsewhere(ip: IpAddr, chat: &[Endpoint]) -> bool {
    let is_private = |ip: IpAddr| !is_public(ip) && !ip.is_loopback();
    let is_comparable =
        |known: &IpAddr| known.is_ipv4() == ip.is_ipv4() && !(is_private(*known) && is_public(ip));
    !serves_chat(ip, chat)
        && chat
            .iter()
            .flat_map(|endpoint| &endpoint.addresses)
            .any(is_comparable)
}

/// Returns whether an interface of this machine has the address.
fn is_own(ip: IpAddr) -> bool {
    UdpSocket::bind((ip, 0)).is_ok()
}
