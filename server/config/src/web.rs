//! Settings for web clients, invitations, calls and the file transfer proxy.

use std::net::IpAddr;
use std::path::PathBuf;

use crate::values::ALL_ADDRESSES;
use crate::{Config, HostedService, Limit, Secret, ServiceDomain, Tables, UrlPath, words};

/// The path of the WebSocket endpoint that the server advertises.
pub const WEBSOCKET_PATH: &str = "/ws-xmpp";
/// The path of the BOSH endpoint that the server advertises.
pub const BOSH_PATH: &str = "/http-bind";

impl Config {
    /// Returns whether `general.http_url` shows that clients reach the HTTP listeners with TLS.
    pub fn has_https_url(&self) -> bool {
        let url = self.general.http_url.as_ref();
        url.is_some_and(|url| url.as_str().starts_with("https://"))
    }
}

settings! {
    /// XMPP over WebSocket (RFC 7395), at /ws-xmpp on the HTTP listeners.
    pub struct Websocket {
        /// Enable WebSocket connections.
        restart enabled: bool = true;
        /// Paths in addition to /ws-xmpp. The defaults are those of Prosody and ejabberd.
        restart extra_paths: Vec<UrlPath> = UrlPath::list(&["/xmpp-websocket", "/ws", "/websocket"]);
        /// The interval between WebSocket pings. Proxies close idle connections, often after 60
        /// seconds.
        new ping_seconds: u32 = 45, in 1..=3_600;
        /// The origins that may connect by WebSocket or BOSH in addition to the server's own, such
        /// as "https://chat.example.com". "*" allows all origins.
        now origins: Vec<String> = vec!["*".to_owned()];
        /// Require TLS, at this server or at a proxy, for WebSocket, BOSH, the site, and the
        /// credentials of the HTTP APIs. Loopback, the domain "localhost", and callers of an admin
        /// API with a private address are exempt.
        new require_tls: bool = true;
    }
}

settings! {
    /// BOSH (XEP-0124, XEP-0206): XMPP over HTTP long polling, at /http-bind on the HTTP listeners.
    pub struct Bosh {
        /// Enable BOSH.
        restart enabled: bool = true;
        /// Paths in addition to /http-bind. The default is that of ejabberd.
        restart extra_paths: Vec<UrlPath> = UrlPath::list(&["/bosh"]);
        /// The maximum number of BOSH sessions per node.
        now sessions: u32 = 10_000, in 1..=10_000_000;
        /// The maximum time for which a request is held open. Keep it below the response timeout of
        /// your reverse proxy.
        new wait_seconds: u32 = 55, in 1..=120;
        /// The time without a request after which a client is treated as disconnected. Chrome runs
        /// the timers of a hidden tab only once a minute, so keep this well above 60.
        new inactivity_seconds: u32 = 150, in 1..=3_600;
    }
}

settings! {
    /// The Converse.js web client, at /chat/ on the HTTP listeners.
    pub struct WebClient {
        /// Serve the web client.
        restart enabled: bool = true;
        /// The directory with the files that docker/fetch-web-client downloads. Default:
        /// share/meerkat/web-client next to the executable's bin directory, otherwise ./web-client.
        now path: Option<PathBuf> = None, like "\"/usr/share/meerkat/web-client\"";
    }
}

settings! {
    /// Invitations to create an account or to become a contact (XEP-0401, XEP-0445, XEP-0379).
    pub struct Invites {
        /// Enable invitations.
        restart enabled: bool = true;
        /// The users whose invitations can create accounts: "admins" (`general.admins`) or
        /// "everybody". Invitations of other users only add a contact.
        now who: Inviters = Inviters::Admins;
        /// The lifetime of an invitation.
        now days: u32 = 7, in 1..=3_650;
        /// The lifetime of a password reset link.
        now reset_hours: u32 = 24, in 1..=8_760;
        /// The maximum number of open invitations per account, except for administrators.
        now per_account: u32 = 20, in 0..=10_000;
        /// Your name on the site's pages, including the web client. Default: the domain.
        now site_name: Option<String> = None, like "\"The Capulets\"";
        /// Your logo on those pages: an SVG, PNG, JPEG or WebP file of at most 1 MiB.
        now logo: Option<PathBuf> = None, like "\"/etc/meerkat/logo.svg\"";
    }
}

/// The size limit of `modules.invites.logo`.
pub const MAX_LOGO_BYTES: u64 = 1 << 20;

words! {
    /// The users whose invitations can create accounts.
    pub enum Inviters {
        Admins = "admins",
        Everybody = "everybody",
    }
}

settings! {
    /// External Service Discovery (XEP-0215): the STUN and TURN servers that clients use for calls.
    pub struct ExternalServices {
        /// The lifetime of the temporary credentials. Some clients request them only at login.
        now hours: u32 = 168, in 1..=8_760;
        /// Give TURN credentials to anonymous users too. Anyone can then use the relays.
        now anonymous: bool = false;
        /// The external STUN and TURN servers to advertise.
        restart services: Tables<ExternalService> = Tables::default();
    }
}

settings! {
    /// A STUN or TURN server.
    pub struct ExternalService {
        /// The service type: "stun", "stuns", "turn" or "turns".
        required kind: ServiceKind = ServiceKind::Stun, like "\"turn\"";
        /// The host name or IP address that clients connect to.
        required host: String = String::new(), like "\"turn.example.com\"";
        /// The port. Default: 3478, or 5349 for "stuns" and "turns".
        restart port: Option<u16> = None, like "3478";
        /// The transport: "udp" or "tcp". Default: "udp", or "tcp" for "stuns" and "turns".
        restart transport: Option<Transport> = None, like "\"udp\"";
        /// The `static-auth-secret` of coturn. Leave it unset if the service requires no
        /// credentials.
        restart secret: Option<Secret> = None, like "\"a long random text\"";
    }
}

impl ExternalService {
    /// Returns the port and the transport, with the defaults of RFC 8489 section 8 and RFC 8656
    /// section 4.1.
    pub fn endpoint(&self) -> (u16, Transport) {
        let (port, transport) = match self.kind {
            ServiceKind::Stun | ServiceKind::Turn => (3478, Transport::Udp),
            ServiceKind::Stuns | ServiceKind::Turns => (5349, Transport::Tcp),
        };
        (
            self.port.unwrap_or(port),
            self.transport.unwrap_or(transport),
        )
    }
}

words! {
    /// The protocol of an external service.
    pub enum ServiceKind {
        Stun = "stun",
        Stuns = "stuns",
        Turn = "turn",
        Turns = "turns",
    }
}

words! {
    /// The transport protocol of an external service.
    pub enum Transport {
        Udp = "udp",
        Tcp = "tcp",
    }
}

settings! {
    /// A SOCKS5 Bytestreams proxy (XEP-0065) for file transfers between clients
    /// that cannot connect directly.
    pub struct Proxy {
        /// Enable the proxy, which listens on its own port.
        restart enabled: bool = false;
        /// The domain of the service. In "PREFIX.@HOST@", @HOST@ stands for each served domain. A
        /// full name applies only to the first of `general.hosts`.
        restart domain: ServiceDomain = HostedService::Proxy.default_domain();
        /// The name under which clients show the service.
        now name: String = "SOCKS5 Bytestreams".to_owned();
        /// The IP address to listen on. "::" means all IPv6 and IPv4 addresses.
        restart ip: IpAddr = ALL_ADDRESSES;
        /// The TCP port. 0 selects a free port.
        restart port: u16 = 7777;
        /// The host name or IP address at which clients reach this particular node. Default: `ip`
        /// if it is a specific address, otherwise the domain.
        now host: Option<String> = None, like "\"node1.example.com\"";
        /// The rate limit for each direction of a stream, or "none".
        new bytes_per_second: Limit = Limit::AtMost(4 << 20), in 1_024..=1 << 40;
        /// The maximum number of concurrent streams per account on each node.
        now streams_per_account: u32 = 8, in 1..=10_000;
    }
}
