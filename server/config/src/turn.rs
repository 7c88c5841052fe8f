//! `[modules.turn]`: the built-in STUN and TURN server.

use std::fmt;
use std::net::IpAddr;
use std::ops::RangeInclusive;
use std::str::FromStr;

use crate::values::ALL_ADDRESSES;
use crate::{Limit, Network};

settings! {
    /// The built-in STUN and TURN server (RFC 8489, RFC 8656).
    pub struct Turn {
        /// Enable the server, and announce it to clients.
        restart enabled: bool = false;
        /// The IP address to listen on. "::" means all IPv6 and IPv4 addresses.
        restart ip: IpAddr = ALL_ADDRESSES;
        /// The UDP and TCP port. 0 selects a free port.
        restart port: u16 = 3478;
        /// The TCP port for TURN over TLS, usually 5349, or "none". It uses the server's
        /// certificates, one of which must be valid for `host`.
        restart tls_port: Limit = Limit::None, in 0..=65_535;
        /// The host name or IP address at which clients reach this particular node. Default: the
        /// first of `general.hosts`.
        now host: Option<String> = None, like "\"node1.example.com\"";
        /// The addresses at which peers reach the relay ports, one per IP version. Default: the
        /// addresses of `host` in DNS, which are looked up every minute.
        now public_addresses: Vec<IpAddr> = vec![];
        /// The UDP ports of the relay. Each allocation takes one, and a device creates two to six
        /// allocations while a call is set up.
        restart relay_ports: PortRange = PortRange { first: 50_000, last: 50_099 };
        /// The maximum number of allocations of one account on each node.
        now allocations_per_account: u32 = 16, in 1..=10_000;
        /// The rate limit for each allocation and direction, or "none". Excess packets are dropped.
        now bytes_per_second: Limit = Limit::AtMost(1 << 20), in 16_384..=1 << 40;
        /// Networks to which users may relay although they are not public. Every user can then
        /// reach all UDP services in them.
        now private_peers: Vec<Network> = vec![];
        /// Networks to which users may not relay although they are public, such as your own other
        /// IPv6 networks. This overrides `private_peers`.
        now denied_peers: Vec<Network> = vec![];
    }
}

impl Turn {
    /// Returns the port for TLS, if there is one.
    pub fn tls_port(&self) -> Option<u16> {
        self.tls_port.at_most()?.try_into().ok()
    }
}

/// A range of ports that is not empty, written as `50000-50099`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PortRange {
    first: u16,
    last: u16,
}

impl PortRange {
    /// Returns the ports.
    pub fn ports(self) -> RangeInclusive<u16> {
        self.first..=self.last
    }
}

impl FromStr for PortRange {
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        let port = |text: &str| text.trim().parse::<u16>().map_err(drop);
        let (first, last) = text.split_once('-').ok_or(())?;
        let (first, last) = (port(first)?, port(last)?);
        let is_valid = (1..=last).contains(&first);
        is_valid.then_some(PortRange { first, last }).ok_or(())
    }
}

impl fmt::Display for PortRange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}", self.first, self.last)
    }
}
