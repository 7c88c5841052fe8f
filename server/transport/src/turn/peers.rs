//! Decides which peers the relay may reach. It must not become a way into internal networks, nor
//! around the firewall of a node.

use std::io::{self, ErrorKind};
use std::net::{IpAddr, Ipv6Addr, SocketAddr, UdpSocket};
use std::ops::RangeInclusive;

use meerkat_config::{Network, Turn};
use meerkat_net::dns::is_global;
use meerkat_services::turn::RelayReport;

use super::protocol::Route;

/// The addresses of all nodes, and the operator's exceptions.
#[derive(Default)]
pub struct PeerPolicy {
    nodes: Vec<NodeAddress>,
    private: Vec<Network>,
    denied: Vec<Network>,
    /// Public networks that count as private.
    local: Vec<Network>,
    listening_port: u16,
}

struct NodeAddress {
    address: IpAddr,
    /// `None` if no allocation has this address.
    relay_ports: Option<RangeInclusive<u16>>,
    route: Route,
}

impl PeerPolicy {
    pub fn new<'a>(
        own: &'a RelayReport,
        others: impl Iterator<Item = &'a RelayReport>,
        settings: &Turn,
        local: &[Network],
    ) -> PeerPolicy {
        let others = others.map(|report| (report, Route::Network));
        let reports = std::iter::once((own, Route::Local)).chain(others);
        let nodes = reports.flat_map(|(report, route)| {
            let addresses = &report.addresses;
            addresses.own.iter().map(move |address| NodeAddress {
                address: *address,
                relay_ports: (addresses.relay.contains(address))
                    .then(|| report.relay_ports.clone()),
                route,
            })
        });
        PeerPolicy {
            nodes: nodes.collect(),
            private: settings.private_peers.clone(),
            denied: settings.denied_peers.clone(),
            local: local.to_vec(),
            listening_port: own.port,
        }
    }

    /// Decides on a permission. Besides the rules of [`PeerPolicy::route`], it refuses this
    /// machine's further addresses, which takes system calls to find out.
    pub fn allows(&self, peer: IpAddr) -> bool {
        let mut nodes = self.nodes_at(peer).peekable();
        if nodes.peek().is_some() {
            return nodes.any(|node| node.relay_ports.is_some());
        }
        self.is_listed(peer) || self.is_outside(peer) && is_local(peer).is_ok_and(|local| !local)
    }

    /// Decides on a packet.
    pub fn route(&self, peer: SocketAddr) -> Route {
        let mut nodes = self.nodes_at(peer.ip()).peekable();
        if nodes.peek().is_some() {
            let has_port = |ports: &RangeInclusive<u16>| ports.contains(&peer.port());
            let node = nodes.find(|node| node.relay_ports.as_ref().is_some_and(has_port));
            return node.map_or(Route::Forbidden, |node| node.route);
        }
        // A listed network may contain this machine, whose listener would relay in a loop.
        let is_allowed = if self.is_listed(peer.ip()) {
            peer.port() != self.listening_port
        } else {
            self.is_outside(peer.ip())
        };
        if is_allowed && peer.port() != 0 {
            Route::Network
        } else {
            Route::Forbidden
        }
    }

    fn nodes_at(&self, peer: IpAddr) -> impl Iterator<Item = &NodeAddress> {
        self.nodes.iter().filter(move |node| node.address == peer)
    }

    fn is_listed(&self, peer: IpAddr) -> bool {
        is_unicast(peer) && contains(&self.private, peer) && !contains(&self.denied, peer)
    }

    fn is_outside(&self, peer: IpAddr) -> bool {
        // NAT64 and 6to4 addresses are not global, so none can embed a node's own address.
        is_global(peer) && !contains(&self.local, peer) && !contains(&self.denied, peer)
    }
}

fn contains(networks: &[Network], peer: IpAddr) -> bool {
    networks.iter().any(|network| network.contains(peer))
}

/// Returns whether an address belongs to this machine. Nothing is sent.
pub fn is_local(address: IpAddr) -> io::Result<bool> {
    // With `ip_nonlocal_bind`, binding alone proves nothing. But Linux connects an IPv4 socket only
    // from a local address, and selects a local IPv6 destination as its own source (RFC 6724).
    let source = match address {
        IpAddr::V4(_) => address,
        IpAddr::V6(_) => Ipv6Addr::UNSPECIFIED.into(),
    };
    let selected = UdpSocket::bind((source, 0)).and_then(|socket| {
        socket.connect((address, 9))?;
        socket.local_addr()
    });
    match selected {
        Ok(selected) => Ok(selected.ip() == address),
        Err(error) => match error.kind() {
            ErrorKind::AddrNotAvailable | ErrorKind::NetworkUnreachable => Ok(false),
            _ => Err(error),
        },
    }
}

/// The unspecified and IPv4-mapped addresses lead to other addresses than they seem to
/// (CVE-2020-26262, CVE-2026-27624).
fn is_unicast(peer: IpAddr) -> bool {
    !peer.is_unspecified() && !peer.is_multicast() && peer.to_canonical() == peer
}

#[cfg(test)]
mod tests {
    use meerkat_services::turn::Addresses;

    use super::*;

    fn report(relay: &str, further: &str, relay_ports: RangeInclusive<u16>) -> RelayReport {
        let [relay, further] = [relay, further].map(|text| text.parse().expect("an address"));
        RelayReport {
            host: String::new(),
            port: 3478,
            tls_port: None,
            addresses: Addresses {
                relay: vec![relay],
                own: vec![relay, further],
                error: None,
            },
            relay_ports,
            allocations: 0,
        }
    }

    fn routes(private: &[&str], peers: &str) -> Vec<Route> {
        let own = report("198.51.100.1", "10.0.0.1", 50_000..=50_099);
        let others = [
            report("198.51.100.2", "2001:db8::2", 50_000..=50_099),
            report("198.51.100.1", "10.0.0.3", 60_000..=60_099),
        ];
        let private = Vec::from_iter(private.iter().map(|it| it.parse().expect("a network")));
        let settings = Turn {
            private_peers: private,
            denied_peers: vec!["203.0.113.66".parse().expect("a network")],
            ..Turn::default()
        };
        let policy = PeerPolicy::new(&own, others.iter(), &settings, &[]);
        let route = |peer: &str| policy.route(peer.parse().expect("an address"));
        peers.split_whitespace().map(route).collect()
    }

    #[test]
    fn internal_addresses_are_forbidden_in_every_notation() {
        let peers = "0.0.0.0:53 0.1.2.3:53 127.0.0.1:53 10.1.2.3:53 172.16.0.1:53 192.168.1.1:53
            169.254.169.254:53 100.64.0.1:53 224.0.0.251:53 255.255.255.255:53 100.128.0.9:0
            [::]:53 [::1]:53 [::127.0.0.1]:53 [::ffff:127.0.0.1]:53 [::ffff:198.51.100.1]:53
            [fe80::1]:53 [fd00::1]:53 [ff02::1]:53 [2002:c633:6401::1]:53 [2001::1]:53
            [64:ff9b::198.51.100.1]:53 198.18.0.1:53 203.0.113.9:53 [2001:2::1]:53";
        assert_eq!(routes(&[], peers), [Route::Forbidden; 25]);
        let public = "100.128.0.9:53 100.128.0.9:3478 [3ffe::9]:53";
        assert_eq!(routes(&[], public), [Route::Network; 3]);
    }

    #[test]
    fn nodes_are_peers_only_at_their_relay_ports() {
        let everything = ["0.0.0.0/0", "::/0"];
        let closed = "198.51.100.1:3478 198.51.100.1:50100 198.51.100.2:53 10.0.0.1:50000
            [2001:db8::2]:50000 0.0.0.0:53 [::ffff:198.51.100.1]:53 203.0.113.66:53";
        assert_eq!(routes(&everything, closed), [Route::Forbidden; 8]);
        assert_eq!(
            routes(
                &[],
                "198.51.100.1:50099 198.51.100.1:60000 198.51.100.2:50000"
            ),
            [Route::Local, Route::Network, Route::Network]
        );
    }

    #[test]
    fn listed_networks_are_reachable_except_at_the_listening_port() {
        assert_eq!(
            routes(&["10.0.0.0/16"], "10.0.9.9:53 10.0.9.9:3478 10.1.0.1:53"),
            [Route::Network, Route::Forbidden, Route::Forbidden]
        );
    }
}
