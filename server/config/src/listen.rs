//! `[listen]`.

use std::net::IpAddr;

use crate::values::ALL_ADDRESSES;
use crate::{Limit, Network, S2sTls, Tables, words};

settings! {
    /// Where the server listens. A list that is given replaces the default list.
    pub struct Listen {
        /// Ports for clients.
        restart c2s: Tables<C2sListener> = Tables(vec![C2sListener::default(), C2sListener::direct_tls()]);
        /// Ports for other servers; an empty list switches federation off. A default port that is taken is done without.
        restart s2s: Tables<S2sListener> = Tables(vec![S2sListener::default(), S2sListener::direct_tls()]);
        /// Ports for components. A default port that is taken is done without.
        restart component: Tables<ComponentListener> = Tables(vec![ComponentListener::default()]);
        /// Ports for HTTP: uploads, host-meta, WebSocket, BOSH and the web client. An empty list switches them off.
        restart http: Tables<HttpListener> = Tables(vec![HttpListener::default(), HttpListener::direct_tls()]);
        /// Ports for /metrics, /healthz and /readyz; an empty list switches them off.
        restart metrics: Tables<MetricsListener> = Tables(vec![MetricsListener::default()]);
    }
}

settings! {
    /// A port for clients.
    pub struct C2sListener {
        /// The address to listen on; "::" is all addresses, IPv6 and IPv4.
        restart ip: IpAddr = ALL_ADDRESSES;
        /// The port; 0 takes any that is free.
        restart port: u16 = 5222;
        /// "starttls" (TLS is required), "starttls-optional", "direct" (TLS from the first byte) or "none".
        restart tls: TlsMode = TlsMode::Starttls;
        /// Addresses or networks of proxies that send the PROXY protocol, version 1 or 2, before anything
        /// else. Empty: nobody is believed, and nobody is asked.
        restart proxy_protocol_from: Vec<Network> = vec![];
        /// Connections of this port at the same time, besides `limits.connections`; or "none".
        restart max_connections: Limit = Limit::None;
        /// Connections that the operating system holds until they are accepted.
        restart backlog: u32 = 1024, in 1..=65_535;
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
    /// When TLS begins on a port.
    pub enum TlsMode {
        /// By STARTTLS, and nothing before it.
        Starttls = "starttls",
        /// By STARTTLS, if the client wants.
        StarttlsOptional = "starttls-optional",
        /// With the first byte (XEP-0368).
        Direct = "direct",
        /// Never.
        None = "none",
    }
}

settings! {
    /// A port for other servers.
    pub struct S2sListener {
        /// The address to listen on; "::" is all addresses, IPv6 and IPv4.
        restart ip: IpAddr = ALL_ADDRESSES;
        /// The port; 0 takes any that is free.
        restart port: u16 = 5269;
        /// "starttls" (TLS is required) or "direct" (TLS from the first byte).
        restart tls: S2sTls = S2sTls::Starttls;
        /// As `listen.c2s.proxy_protocol_from`.
        restart proxy_protocol_from: Vec<Network> = vec![];
        /// Connections of this port at the same time; or "none". `limits.connections_per_address` holds here too.
        restart max_connections: Limit = Limit::AtMost(16_384);
        /// Connections that the operating system holds until they are accepted.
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
    /// A port for components. Their protocol has no TLS: keep it within a network that is trusted.
    pub struct ComponentListener {
        /// The address to listen on.
        restart ip: IpAddr = IpAddr::from([127, 0, 0, 1]);
        /// The port; 0 takes any that is free.
        restart port: u16 = 5347;
        /// Connections of this port at the same time; or "none".
        restart max_connections: Limit = Limit::AtMost(1_024);
    }
}

settings! {
    /// A port for HTTP.
    pub struct HttpListener {
        /// The address to listen on; "::" is all addresses, IPv6 and IPv4.
        restart ip: IpAddr = ALL_ADDRESSES;
        /// The port; 0 takes any that is free.
        restart port: u16 = 5280;
        /// "direct" (TLS from the first byte, with the certificates of the clients' ports) or "none". While one port
        /// has TLS, no URL leads to one without.
        restart tls: HttpTls = HttpTls::None;
        /// Serve only ACME challenges, and redirect all other requests to HTTPS. Use it for port 80.
        restart redirect: bool = false;
        /// Addresses or networks of proxies whose headers X-Forwarded-For, X-Forwarded-Proto and Forwarded are believed.
        /// Else all behind a proxy have its address, and the wrong passwords of a few shut them all out.
        restart trusted_proxies: Vec<Network> = vec![];
        /// Addresses or networks of proxies that send the PROXY protocol, version 1 or 2, before anything
        /// else. Empty: nobody is believed, and nobody is asked.
        restart proxy_protocol_from: Vec<Network> = vec![];
        /// How long a connection may be silent, between two requests too: longer than the proxy or balancer in front of it
        /// keeps one for (often 60), which would else send a request into a connection that is being closed.
        restart idle_seconds: u32 = 75, in 10..=3_600;
        /// Connections of this port at the same time; or "none". `limits.connections_per_address` holds here too.
        restart max_connections: Limit = Limit::AtMost(1_024);
        /// Connections that the operating system holds until they are accepted.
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
    /// Whether HTTP is spoken under TLS.
    pub enum HttpTls {
        /// With the first byte.
        Direct = "direct",
        /// Never.
        None = "none",
    }
}

settings! {
    /// A port for metrics and health.
    pub struct MetricsListener {
        /// The address to listen on.
        restart ip: IpAddr = ALL_ADDRESSES;
        /// The port; 0 takes any that is free. If this key is not set and the default port is in use (Prometheus' node
        /// exporter has the same one), the server starts without this listener.
        restart port: u16 = 9100;
    }
    noted {
        /// Whether the file or the environment sets `port`.
        port_is_written
    }
}

impl MetricsListener {
    /// Whether the server starts without this listener if it cannot bind the port.
    pub fn is_optional(&self) -> bool {
        !self.port_is_written.0 && self.port == MetricsListener::default().port
    }
}
