//! `[listen]`.

use std::net::IpAddr;

use crate::values::ALL_ADDRESSES;
use crate::{AdminListener, Limit, Network, S2sTls, Tables, words};

settings! {
    /// Network listeners. A configured list replaces the default list.
    pub struct Listen {
        /// Listeners for client connections (c2s).
        restart c2s: Tables<C2sListener> = Tables(vec![C2sListener::default(), C2sListener::direct_tls()]);
        /// Listeners for federation (s2s). An empty list disables federation. If a default port is
        /// in use, the server starts without that listener.
        restart s2s: Tables<S2sListener> = Tables(vec![S2sListener::default(), S2sListener::direct_tls()]);
        /// Listeners for external components. If the default port is in use, the server starts
        /// without that listener.
        restart component: Tables<ComponentListener> = Tables(vec![ComponentListener::default()]);
        /// HTTP listeners for uploads, host-meta, WebSocket, BOSH and the web client. An empty list
        /// disables HTTP.
        restart http: Tables<HttpListener> = Tables(vec![HttpListener::default(), HttpListener::direct_tls()]);
        /// Listeners for the admin API and the web console. An empty list disables both. If the
        /// default port is in use, the server starts without that listener.
        restart admin: Tables<AdminListener> = Tables(vec![AdminListener::default()]);
        /// Listeners for /metrics, /healthz and /readyz. An empty list disables these endpoints.
        restart metrics: Tables<MetricsListener> = Tables(vec![MetricsListener::default()]);
    }
}

/// A client listener and an HTTP listener that share a port, by their indexes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SharedListeners {
    /// The index in `listen.c2s`.
    pub c2s: usize,
    /// The index in `listen.http`.
    pub http: usize,
}

impl Listen {
    /// Returns the listeners that share a port: both use direct TLS, on the same address.
    pub fn shared_ports(&self) -> impl Iterator<Item = SharedListeners> {
        let clients = self.c2s.iter().enumerate();
        let direct = clients.filter(|(_, at)| at.tls == TlsMode::Direct && at.port != 0);
        direct.filter_map(|(c2s, at)| {
            let http = self.http.iter().position(|other| {
                other.tls == HttpTls::Direct && (other.ip, other.port) == (at.ip, at.port)
            })?;
            Some(SharedListeners { c2s, http })
        })
    }
}

settings! {
    /// A listener for client connections.
    pub struct C2sListener {
        /// The IP address to listen on. "::" means all IPv6 and IPv4 addresses.
        restart ip: IpAddr = ALL_ADDRESSES;
        /// The TCP port. 0 selects a free port. With direct TLS, it can be the port of an HTTPS
        /// listener that has the same `ip`, such as 443.
        restart port: u16 = 5222;
        /// The TLS mode: "starttls" (TLS is required), "starttls-optional", "direct" (direct TLS,
        /// XEP-0368) or "none".
        restart tls: TlsMode = TlsMode::Starttls;
        /// Logins with a client certificate (`[auth.certificates]`): "off", "optional", or
        /// "required", which allows no other login on this listener.
        restart client_certificates: ClientCertificates = ClientCertificates::Off;
        /// The IP addresses or networks of trusted proxies. Their connections must start with a
        /// PROXY protocol header, version 1 or 2. An empty list disables the PROXY protocol.
        restart proxy_protocol_from: Vec<Network> = vec![];
        /// The maximum number of concurrent connections on this listener, or "none".
        /// `limits.connections` also applies.
        restart max_connections: Limit = Limit::None;
        /// The maximum rate of new connections on this listener, or "none". Further connections
        /// wait in the backlog.
        restart connections_per_second: Limit = Limit::None, in 1..=1_000_000;
        /// Overrides `limits.bytes_per_second` for the sessions of this listener.
        restart bytes_per_second: Option<Limit> = None, in 1_000..=1 << 40, like "10_000";
        /// Overrides `limits.burst_bytes` for the sessions of this listener.
        restart burst_bytes: Option<u64> = None, in 10_000..=1 << 40, like "100_000";
        /// The TCP listen backlog: the number of connections that the operating system queues until
        /// they are accepted.
        restart backlog: u32 = 16_384, in 1..=65_535;
    }
}

impl C2sListener {
    fn direct_tls() -> Self {
        C2sListener {
            port: 5223,
            tls: TlsMode::Direct,
            ..Self::default()
        }
    }
}

words! {
    /// The use of client certificates on a listener.
    pub enum ClientCertificates {
        Off = "off",
        Optional = "optional",
        Required = "required",
    }
}

words! {
    /// The TLS mode of a client listener.
    pub enum TlsMode {
        /// STARTTLS is required before anything else.
        Starttls = "starttls",
        /// STARTTLS is offered, but not required.
        StarttlsOptional = "starttls-optional",
        /// Direct TLS (XEP-0368).
        Direct = "direct",
        /// TLS is disabled.
        None = "none",
    }
}

settings! {
    /// A listener for federation (s2s).
    pub struct S2sListener {
        /// The IP address to listen on. "::" means all IPv6 and IPv4 addresses.
        restart ip: IpAddr = ALL_ADDRESSES;
        /// The TCP port. 0 selects a free port.
        restart port: u16 = 5269;
        /// The TLS mode: "starttls" (TLS is required) or "direct" (direct TLS, XEP-0368).
        restart tls: S2sTls = S2sTls::Starttls;
        /// The proxies that send the PROXY protocol; see `listen.c2s.proxy_protocol_from`.
        restart proxy_protocol_from: Vec<Network> = vec![];
        /// The maximum number of concurrent connections on this listener, or "none".
        /// `limits.connections_per_address` also applies.
        restart max_connections: Limit = Limit::AtMost(16_384);
        /// The maximum rate of new connections on this listener, or "none". Further connections
        /// wait in the backlog.
        restart connections_per_second: Limit = Limit::None, in 1..=1_000_000;
        /// The TCP listen backlog: the number of connections that the operating system queues until
        /// they are accepted.
        restart backlog: u32 = 1024, in 1..=65_535;
    }
}

impl S2sListener {
    fn direct_tls() -> Self {
        S2sListener {
            port: 5270,
            tls: S2sTls::Direct,
            ..Self::default()
        }
    }
}

settings! {
    /// A listener for external components. The component protocol has no TLS, so expose it only to
    /// a trusted network.
    pub struct ComponentListener {
        /// The IP address to listen on.
        restart ip: IpAddr = IpAddr::from([127, 0, 0, 1]);
        /// The TCP port. 0 selects a free port.
        restart port: u16 = 5347;
        /// The maximum number of concurrent connections on this listener, or "none".
        restart max_connections: Limit = Limit::AtMost(1_024);
        /// The maximum rate of new connections on this listener, or "none". Further connections
        /// wait in the backlog.
        restart connections_per_second: Limit = Limit::None, in 1..=1_000_000;
        /// The rate limit for data from one connection, or "none". A component that exceeds it is
        /// throttled.
        restart bytes_per_second: Limit = Limit::None, in 1_000..=1 << 40;
        /// The burst size for `bytes_per_second`.
        restart burst_bytes: u64 = 8 << 20, in 10_000..=1 << 40;
    }
}

settings! {
    /// An HTTP listener.
    pub struct HttpListener {
        /// The IP address to listen on. "::" means all IPv6 and IPv4 addresses.
        restart ip: IpAddr = ALL_ADDRESSES;
        /// The TCP port. 0 selects a free port.
        restart port: u16 = 5280;
        /// The TLS mode: "direct" (HTTPS, with the same certificates as client listeners) or
        /// "none". If any HTTP listener has TLS, generated URLs never point to one without it.
        restart tls: HttpTls = HttpTls::None;
        /// Serve only ACME challenges, and redirect all other requests to HTTPS. Use it for port
        /// 80.
        restart redirect: bool = false;
        /// The IP addresses or networks of reverse proxies whose X-Forwarded-For, X-Forwarded-Proto
        /// and Forwarded headers are trusted. Without this, all clients of a proxy share its IP
        /// address, so that a few users' failed logins can lock out all of them.
        restart trusted_proxies: Vec<Network> = vec![];
        /// The IP addresses or networks of trusted proxies. Their connections must start with a
        /// PROXY protocol header, version 1 or 2. An empty list disables the PROXY protocol.
        restart proxy_protocol_from: Vec<Network> = vec![];
        /// The idle timeout of a connection, also between requests. Set it higher than the
        /// keep-alive timeout of your reverse proxy or load balancer (often 60 seconds), which
        /// could otherwise send a request on a connection that is being closed.
        restart idle_seconds: u32 = 75, in 10..=3_600;
        /// The maximum number of concurrent connections on this listener, or "none".
        /// `limits.connections_per_address` also applies.
        restart max_connections: Limit = Limit::AtMost(1_024);
        /// The maximum rate of new connections on this listener, or "none". Further connections
        /// wait in the backlog.
        restart connections_per_second: Limit = Limit::None, in 1..=1_000_000;
        /// Overrides `limits.bytes_per_second` for the WebSocket and BOSH sessions of this listener.
        restart bytes_per_second: Option<Limit> = None, in 1_000..=1 << 40, like "10_000";
        /// Overrides `limits.burst_bytes` for the WebSocket and BOSH sessions of this listener.
        restart burst_bytes: Option<u64> = None, in 10_000..=1 << 40, like "100_000";
        /// The TCP listen backlog: the number of connections that the operating system queues until
        /// they are accepted.
        restart backlog: u32 = 1024, in 1..=65_535;
    }
}

impl HttpListener {
    fn direct_tls() -> Self {
        HttpListener {
            port: 5443,
            tls: HttpTls::Direct,
            ..Self::default()
        }
    }
}

words! {
    /// The TLS mode of an HTTP listener.
    pub enum HttpTls {
        /// HTTPS.
        Direct = "direct",
        /// Plain HTTP.
        None = "none",
    }
}

settings! {
    /// A listener for metrics and health checks.
    pub struct MetricsListener {
        /// The IP address to listen on. Default: all addresses, but /metrics then answers only
        /// loopback.
        restart ip: Option<IpAddr> = None, like "\"127.0.0.1\"";
        /// The TCP port. 0 selects a free port. If this key is unset and the default port is in use
        /// (the Prometheus node exporter has the same default), the server starts without this
        /// listener.
        restart port: u16 = 9100;
    }
    as_written {
        /// Whether the file or the environment sets `port`.
        port_is_written: bool;
    }
}

impl MetricsListener {
    /// Returns the IP address to listen on.
    pub fn bound_ip(&self) -> IpAddr {
        self.ip.unwrap_or(ALL_ADDRESSES)
    }

    /// Whether the server starts without this listener if it cannot bind the port.
    pub fn is_optional(&self) -> bool {
        !self.port_is_written.0 && self.port == MetricsListener::default().port
    }
}
