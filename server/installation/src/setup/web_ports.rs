//! The HTTP listeners that setup writes: on port 443 if possible, and otherwise beside a web server.

use std::io::ErrorKind;
use std::net::{IpAddr, Ipv4Addr};

use meerkat_config::{Config, HttpListener, HttpTls};

use super::{Machine, Options};

pub const CHALLENGE_PORT: u16 = 80;
pub const HTTPS_PORT: u16 = 443;
const FALLBACK_PORT: u16 = 5443;
/// The first port that is tried for the requests that a web server forwards.
const PROXY_PORT: u16 = 5280;

/// The reason why a new configuration does not use port 443.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum HttpsFallback {
    Taken,
    NotPermitted,
    /// The links that users already have contain another port.
    Established,
}

#[derive(Clone, Copy, Default)]
pub(super) struct WebPorts {
    /// The port of ACME challenges and redirects.
    challenges: Option<u16>,
    https: Option<u16>,
    /// The IP address at which XMPP clients share the HTTPS port.
    shared: Option<IpAddr>,
    /// The port to which a web server forwards requests.
    proxy: Option<u16>,
    /// Whether that web server is outside the server's container.
    is_proxy_outside: bool,
    pub fallback: Option<HttpsFallback>,
}

impl WebPorts {
    /// `parse` returns the configuration that would result, unless it is invalid. The environment
    /// can move each listener to another address or port.
    pub fn choose(
        options: &Options,
        machine: &Machine,
        parse: impl Fn(&WebPorts) -> Option<Config>,
    ) -> WebPorts {
        let proxy = (PROXY_PORT..PROXY_PORT + 10).find(|port| {
            options.http_port != Some(*port)
                && !machine.is_port_taken(Ipv4Addr::LOCALHOST.into(), *port)
        });
        let proxy = proxy.or(Some(PROXY_PORT));
        if options.behind_proxy {
            // With the host's network, a container sees the web server, and needs only loopback.
            let sees_it = machine.is_port_taken(Ipv4Addr::UNSPECIFIED.into(), HTTPS_PORT);
            return WebPorts {
                challenges: options.http_port,
                proxy,
                is_proxy_outside: crate::container::is_inside() && !sees_it,
                ..WebPorts::default()
            };
        }
        let challenge_port = options.http_port.unwrap_or(CHALLENGE_PORT);
        let on = |port, fallback| WebPorts {
            challenges: options.dns_hook.is_none().then_some(challenge_port),
            https: Some(port),
            fallback,
            ..WebPorts::default()
        };
        match (options.https_port, machine.established_https_port) {
            (Some(HTTPS_PORT), _) | (None, None | Some(HTTPS_PORT)) => {}
            (Some(port), _) => return on(port, None),
            (None, Some(port)) => return on(port, Some(HttpsFallback::Established)),
        }
        let alone = on(HTTPS_PORT, None);
        let listeners = parse(&alone).map_or_else(Vec::new, |config| config.listen.http.0);
        let ip_of = |port| Some(listeners.iter().find(|at| at.port == port)?.ip);
        let Some(ip) = ip_of(HTTPS_PORT) else {
            return on(options.https_port.unwrap_or(FALLBACK_PORT), None);
        };
        // The operator's explicit choice fails later, with the reason.
        let error = machine.check_port(ip, HTTPS_PORT).err();
        match error
            .filter(|_| options.https_port.is_none())
            .map(|error| error.kind())
        {
            Some(ErrorKind::AddrInUse) => {
                let ports = on(FALLBACK_PORT, Some(HttpsFallback::Taken));
                let has_both = options.http_port.is_none()
                    && ip_of(CHALLENGE_PORT)
                        .is_some_and(|ip| machine.is_port_taken(ip, CHALLENGE_PORT));
                WebPorts {
                    challenges: ports.challenges.filter(|_| !has_both),
                    proxy,
                    ..ports
                }
            }
            Some(ErrorKind::PermissionDenied) => {
                on(FALLBACK_PORT, Some(HttpsFallback::NotPermitted))
            }
            _ => {
                let shared = WebPorts {
                    shared: Some(ip),
                    ..alone
                };
                parse(&shared).map_or(alone, |_| shared)
            }
        }
    }

    /// Returns `general.http_url`, unless the server derives the right URL itself.
    pub fn url(&self, domain: &str, other_host: Option<&str>) -> Option<String> {
        match (self.https, other_host) {
            (None | Some(HTTPS_PORT), Some(host)) => Some(format!("https://{host}")),
            (Some(port), Some(host)) => Some(format!("https://{host}:{port}")),
            (None, None) => Some(format!("https://{domain}")),
            (Some(_), None) => None,
        }
    }

    pub fn render(&self) -> String {
        // Both listeners name an address from the environment, so that the file is valid without it.
        let shared_ip = (self.shared.filter(|ip| *ip != HttpListener::default().ip))
            .map_or_else(String::new, |ip| format!("ip = \"{ip}\"\n"));
        let mut text = String::new();
        if let Some(port) = self.challenges {
            text += &format!(
                "\n# ACME challenges. Other requests are redirected to HTTPS.\n[[listen.http]]\nport = {port}\nredirect = true\n"
            );
        }
        if let Some(port) = self.https {
            text += &format!(
                "\n# The web site, uploads and WebSocket.\n[[listen.http]]\nport = {port}\ntls = \"direct\"\n{shared_ip}"
            );
        }
        if let Some(port) = self.proxy {
            text += &format!(
                "\n# The requests that your web server forwards.\n[[listen.http]]\nport = {port}\n"
            );
            text += if self.is_proxy_outside {
                "trusted_proxies = [\"127.0.0.1\", \"10.0.0.0/8\", \"172.16.0.0/12\", \"192.168.0.0/16\"]\n"
            } else {
                "ip = \"127.0.0.1\"\ntrusted_proxies = [\"127.0.0.1\"]\n"
            };
        }
        if self.shared.is_some() {
            text += &format!(
                "\n[[listen.c2s]]\nport = 5222\n\n[[listen.c2s]]\nport = 5223\ntls = \"direct\"\n\n\
                 # Clients share the HTTPS port, so that they can connect from networks that allow no other.\n\
                 [[listen.c2s]]\nport = {HTTPS_PORT}\ntls = \"direct\"\n{shared_ip}"
            );
        }
        text
    }
}

/// Returns the listener to which a web server forwards requests.
pub(super) fn proxy_listener(config: &Config) -> Option<&HttpListener> {
    let mut listeners = config.listen.http.iter();
    listeners.find(|at| at.tls == HttpTls::None && !at.redirect && !at.trusted_proxies.is_empty())
}
