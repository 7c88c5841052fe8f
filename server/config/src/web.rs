//! The modules of web pages, invitations and calls.

use std::net::IpAddr;
use std::path::PathBuf;

use crate::values::ALL_ADDRESSES;
use crate::{Limit, Secret, Tables, words};

settings! {
    /// XMPP over WebSocket (RFC 7395), at /ws-xmpp of the HTTP ports.
    pub struct Websocket {
        /// Whether it is there.
        restart enabled: bool = true;
        /// How often the server pings: proxies cut a silent connection, often after 60 seconds.
        new ping_seconds: u32 = 45, in 1..=3_600;
        /// The pages that may connect besides the server's own, by BOSH too, as "https://chat.example.com"; "*" is all.
        now origins: Vec<String> = vec!["*".to_owned()];
        /// Whether it takes TLS, here or at a trusted proxy, for BOSH too. Without TLS only SCRAM is offered.
        new require_tls: bool = false;
    }
}

settings! {
    /// XMPP over long polling (XEP-0124, XEP-0206), at /http-bind of the HTTP ports.
    pub struct Bosh {
        /// Whether it is there.
        restart enabled: bool = true;
        /// Sessions of one node.
        now sessions: u32 = 10_000, in 1..=10_000_000;
        /// The longest time for which a request is held. Keep it below the time that a proxy waits for an answer.
        new wait_seconds: u32 = 55, in 1..=120;
        /// A client that sends no request for so long has lost its connection. Chrome runs the timers of a hidden tab
        /// only once a minute, so keep this well above 60.
        new inactivity_seconds: u32 = 150, in 1..=3_600;
    }
}

settings! {
    /// Converse.js, a client for the browser, at / of the HTTP ports.
    pub struct WebClient {
        /// Whether it is served.
        restart enabled: bool = true;
        /// The folder that docker/fetch-web-client has filled. Absent: share/meerkat/web-client beside the program's
        /// bin, else ./web-client.
        now path: Option<PathBuf> = None, like "\"/usr/share/meerkat/web-client\"";
    }
}

settings! {
    /// Invitations to become a contact or to make an account (XEP-0401, XEP-0445, XEP-0379).
    pub struct Invites {
        /// Whether the module is there.
        restart enabled: bool = true;
        /// The invitations of "admins" (`general.admins`) or of "everybody" make accounts. Others only make contacts.
        now who: Inviters = Inviters::Admins;
        /// An invitation ends after so many days.
        now days: u32 = 7, in 1..=3_650;
        /// Open invitations of one account that is no admin.
        now per_account: u32 = 20, in 0..=10_000;
    }
}

words! {
    /// The accounts whose invitations make accounts.
    pub enum Inviters {
        Admins = "admins",
        Everybody = "everybody",
    }
}

settings! {
    /// The STUN and TURN servers that clients use for calls (XEP-0215).
    pub struct ExternalServices {
        /// A password is good for so many hours. Clients ask for one only when they log in.
        now hours: u32 = 168, in 1..=8_760;
        /// The servers.
        restart services: Tables<ExternalService> = Tables::default();
    }
}

settings! {
    /// A STUN or TURN server.
    pub struct ExternalService {
        /// "stun", "stuns", "turn" or "turns".
        required kind: ServiceKind = ServiceKind::Stun, like "\"turn\"";
        /// Its name or address, as clients reach it.
        required host: String = String::new(), like "\"turn.example.com\"";
        /// Its port. Default: 3478, or 5349 for "stuns" and "turns".
        restart port: Option<u16> = None, like "3478";
        /// "udp" or "tcp". Default: "udp", or "tcp" for "stuns" and "turns".
        restart transport: Option<Transport> = None, like "\"udp\"";
        /// The `static-auth-secret` of coturn. Absent: it asks for no password.
        restart secret: Option<Secret> = None, like "\"a long random text\"";
    }
}

impl ExternalService {
    /// The port and the transport, with the defaults of RFC 8489 section 8 and RFC 8656 section 4.1.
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
    /// The protocol below that.
    pub enum Transport {
        Udp = "udp",
        Tcp = "tcp",
    }
}

settings! {
    /// A SOCKS5 proxy at proxy.DOMAIN, for files between clients that cannot reach each other (XEP-0065).
    pub struct Proxy {
        /// Whether it is there. It takes a port of its own.
        restart enabled: bool = false;
        /// The address to listen on; "::" is all addresses, IPv6 and IPv4.
        restart ip: IpAddr = ALL_ADDRESSES;
        /// The port; 0 takes any that is free.
        restart port: u16 = 7777;
        /// The name or address at which clients reach this very node. Absent: `ip` if that is one address, else the domain.
        now host: Option<String> = None, like "\"node1.example.com\"";
        /// Of each direction of a stream; or "none".
        new bytes_per_second: Limit = Limit::AtMost(4 << 20), in 1_024..=1 << 40;
        /// Streams that one account has on a node at the same time.
        now streams_per_account: u32 = 8, in 1..=10_000;
    }
}
