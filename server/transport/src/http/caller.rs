//! Identifies the client of a request, from the connection or from a trusted reverse proxy's
//! headers (RFC 7239 and `X-Forwarded-*`).

use std::net::{IpAddr, Ipv6Addr, SocketAddr};
use std::sync::Arc;

use axum::http::request::Parts;
use axum::http::uri::Authority;
use axum::http::{HeaderMap, header};
use meerkat_config::{Config, HttpListener};
use meerkat_net::local_origin::LocalOrigin;
use parking_lot::Mutex;
use xmpp_core::sasl::TlsInfo;

use super::response::text;
use crate::admission::Permit;
use crate::c2s::{ListenerRate, WebClient, WebPeer};

/// The connection state that all its requests share.
pub struct Caller {
    pub peer: WebPeer,
    pub listener: Arc<HttpListener>,
    /// The admission slot: an HTTP slot, or a c2s slot once the connection carries XMPP.
    pub permit: Mutex<Option<Permit>>,
    /// Set when the connection is upgraded to a WebSocket for this client.
    pub upgraded: Mutex<Option<WebClient>>,
}

/// The reason why a client may not use XMPP over HTTP. The message is the body of the response.
#[derive(Debug, thiserror::Error)]
pub enum AccessError {
    #[error(
        "This server accepts logins only over HTTPS. If a proxy terminates TLS, list it in \
         trusted_proxies, and make it send X-Forwarded-Proto"
    )]
    TlsRequired,
    #[error("This origin is not allowed to connect")]
    OriginNotAllowed,
}

/// Returns the IP address of a request's client, as a trusted reverse proxy reports it.
pub fn client_address(request: &Parts) -> IpAddr {
    match request.extensions.get::<Arc<Caller>>() {
        Some(caller) => caller.client(&request.headers).address.ip(),
        None => Ipv6Addr::UNSPECIFIED.into(),
    }
}

impl Caller {
    pub fn new(
        address: SocketAddr,
        tls: Option<TlsInfo>,
        listener: Arc<HttpListener>,
        permit: Permit,
    ) -> Arc<Caller> {
        Arc::new(Caller {
            peer: WebPeer { address, tls },
            listener,
            permit: Some(permit).into(),
            upgraded: None.into(),
        })
    }

    pub fn is_proxy(&self) -> bool {
        self.trusts(self.peer.address.ip())
    }

    /// Returns the client's address and TLS state. A proxy may pass on the kind of header that it
    /// does not set itself, so if the two kinds differ, neither is trusted.
    pub fn client(&self, headers: &HeaderMap) -> WebPeer {
        if !self.is_proxy() {
            return self.peer.clone();
        }
        // Each proxy appends its own peer. The last untrusted hop is the client, and may have
        // forged all entries before it.
        let last_untrusted = |hops: Vec<&str>| {
            let untrusted = hops
                .iter()
                .rfind(|hop| address(hop).is_none_or(|ip| !self.trusts(ip)));
            untrusted.or(hops.first()).map(|hop| address(hop))
        };
        let ip = match forwarded(headers, "for").map(last_untrusted) {
            [Some(one), Some(other)] if one != other => None,
            [one, other] => one.or(other).flatten(),
        };
        let schemes = forwarded(headers, "proto").map(|hops| {
            hops.first()
                .map(|scheme| matches!(*scheme, "https" | "wss"))
        });
        let is_encrypted = schemes
            .into_iter()
            .flatten()
            .min()
            .unwrap_or(self.peer.tls.is_some());
        WebPeer {
            address: ip.map_or(self.peer.address, |ip| SocketAddr::new(ip, 0)),
            tls: is_encrypted.then(TlsInfo::of_proxy),
        }
    }

    /// Returns the host under which the client addressed this server.
    pub fn host(&self, headers: &HeaderMap) -> Option<Authority> {
        let named = forwarded(headers, "host")
            .into_iter()
            .flatten()
            .next()
            .filter(|_| self.is_proxy());
        named.or(text(headers, header::HOST))?.parse().ok()
    }

    /// Returns the client, or the reason why it may not use XMPP. Clients other than browsers send
    /// no `Origin`.
    pub fn xmpp_client(
        &self,
        headers: &HeaderMap,
        config: &Config,
    ) -> Result<WebClient, AccessError> {
        let settings = &config.modules.websocket;
        let peer = self.client(headers);
        let protection = self.protection(headers, config);
        if !protection.suffices_for_some(config) {
            return Err(AccessError::TlsRequired);
        }
        let plain_host = self.host(headers).filter(|_| peer.tls.is_none());
        let local_origin =
            plain_host.and_then(|host| LocalOrigin::new(host.host(), host.port_u16()));
        let rate = ListenerRate {
            bytes_per_second: self.listener.bytes_per_second,
            burst_bytes: self.listener.burst_bytes,
        };
        let client = WebClient {
            peer,
            local_origin,
            protection,
            rate,
        };
        let Some(origin) = headers.get(header::ORIGIN) else {
            return Ok(client);
        };
        let origin = origin.to_str().unwrap_or_default();
        let is_own = origin
            .split_once("://")
            .zip(self.host(headers))
            .is_some_and(|((_, page), host)| host == page);
        let is_listed = settings.origins.iter().any(|listed| {
            listed == "*" || listed.trim_end_matches('/').eq_ignore_ascii_case(origin)
        });
        if is_own || is_listed {
            Ok(client)
        } else {
            Err(AccessError::OriginNotAllowed)
        }
    }

    fn trusts(&self, ip: IpAddr) -> bool {
        self.listener
            .trusted_proxies
            .iter()
            .any(|network| network.contains(ip))
    }
}

/// Returns the values of all hops, from `X-Forwarded-*` and from `Forwarded`.
pub fn forwarded<'a>(headers: &'a HeaderMap, name: &str) -> [Vec<&'a str>; 2] {
    let items = |header: String| {
        let items = headers
            .get_all(header)
            .into_iter()
            .flat_map(|line| line.as_bytes().split(|byte| b",;".contains(byte)));
        items.map(|item| str::from_utf8(item).unwrap_or_default().trim())
    };
    let pairs = items("forwarded".to_owned()).filter_map(|pair| pair.split_once('='));
    let values = pairs
        .filter(|(key, _)| key.eq_ignore_ascii_case(name))
        .map(|(_, value)| value.trim_matches('"'));
    [
        items(format!("x-forwarded-{name}")).collect(),
        values.collect(),
    ]
}

fn address(hop: &str) -> Option<IpAddr> {
    hop.trim_matches(['[', ']'])
        .parse()
        .or_else(|_| hop.parse().map(|with_port: SocketAddr| with_port.ip()))
        .ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_headers_of_trusted_proxies_are_used() {
        let listener = Arc::new(HttpListener {
            trusted_proxies: vec!["10.0.0.0/8".parse().unwrap()],
            ..Default::default()
        });
        for (peer, lines, expected) in [
            (
                "192.0.2.9",
                "x-forwarded-for: 192.0.2.1\nx-forwarded-proto: https",
                ("192.0.2.9", false),
            ),
            (
                "10.0.0.1",
                "x-forwarded-for: 192.0.2.7, 192.0.2.1, 10.0.0.2\nx-forwarded-proto: https",
                ("192.0.2.1", true),
            ),
            (
                "10.0.0.1",
                "forwarded: for=192.0.2.7, For=\"[2001:db8::1]:4711\";proto=https",
                ("2001:db8::1", true),
            ),
            (
                "10.0.0.1",
                "x-forwarded-for: 192.0.2.7, unknown",
                ("10.0.0.1", false),
            ),
            (
                "10.0.0.1",
                "forwarded: for=192.0.2.7\nx-forwarded-for: 192.0.2.1",
                ("10.0.0.1", false),
            ),
        ] {
            let peer = WebPeer {
                address: SocketAddr::new(peer.parse().unwrap(), 1),
                tls: None,
            };
            let caller = Caller {
                peer,
                listener: listener.clone(),
                permit: Mutex::default(),
                upgraded: Mutex::default(),
            };
            let lines = lines.lines().filter_map(|line| line.split_once(": "));
            let client = caller.client(
                &lines
                    .map(|(name, value)| (name.parse().unwrap(), value.parse().unwrap()))
                    .collect(),
            );
            assert_eq!(
                (&*client.address.ip().to_string(), client.tls.is_some()),
                expected
            );
        }
    }
}
