//! Decides whether a peer is on this host's own subnet.
//!
//! With a well-known cookie, a new cluster on SQLite admits such a peer under any name. A private
//! source address proves little, because container runtimes rewrite the source of connections to
//! published ports:
//!
//! | Network | Source of a forwarded connection |
//! |---|---|
//! | Docker or Podman bridge | the gateway |
//! | bridge without a default route (`--internal`) | the first address of the subnet |
//! | rootless (slirp4netns, pasta) | the gateway, or the container's own address |

use std::fs;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

// The route flags of Linux, from `linux/route.h` and `linux/ipv6_route.h`.
const RTF_UP: u32 = 0x1;
const RTF_REJECT: u32 = 0x200;
const RTF_LOCAL: u32 = 0x8000_0000;

/// Returns whether the address is loopback, or that of a neighbor on a private, directly connected
/// subnet. Gateways and this host's other addresses are not neighbors.
///
/// Each call reads the routes from `/proc/net`, because a running container can be connected to
/// another network. If they cannot be read, as on macOS, only loopback is local.
pub fn is_local_peer(address: IpAddr) -> bool {
    let address = address.to_canonical();
    // The check for a private address spares connections from the internet the file reads.
    address.is_loopback()
        || (is_private(address)
            && RoutingTable::read(address).is_some_and(|table| table.is_neighbor(address)))
}

/// The routes and own addresses of one address family.
#[derive(Default)]
struct RoutingTable {
    routes: Vec<Route>,
    own_addresses: Vec<IpAddr>,
}

struct Route {
    destination: IpAddr,
    /// The prefix length in IPv6 terms: that of an IPv4 route is increased by 96.
    prefix_bits: u32,
    /// The unspecified address if the route has no gateway.
    gateway: IpAddr,
    flags: u32,
}

impl RoutingTable {
    /// Reads the table of the address's family.
    fn read(address: IpAddr) -> Option<RoutingTable> {
        let text = |path: &str| fs::read_to_string(path).ok();
        Some(match address {
            IpAddr::V4(_) => {
                RoutingTable::parse_ipv4(&text("/proc/net/route")?, &text("/proc/net/fib_trie")?)
            }
            IpAddr::V6(_) => RoutingTable::parse_ipv6(&text("/proc/net/ipv6_route")?),
        })
    }

    fn parse_ipv4(routes: &str, fib_trie: &str) -> RoutingTable {
        RoutingTable {
            routes: routes.lines().filter_map(Route::parse_ipv4).collect(),
            own_addresses: parse_own_addresses(fib_trie),
        }
    }

    fn parse_ipv6(routes: &str) -> RoutingTable {
        let mut table = RoutingTable::default();
        for route in routes.lines().filter_map(Route::parse_ipv6) {
            if route.flags & RTF_LOCAL == 0 {
                table.routes.push(route);
            } else {
                table.own_addresses.push(route.destination);
            }
        }
        table
    }

    fn is_neighbor(&self, address: IpAddr) -> bool {
        !self.own_addresses.contains(&address)
            && self
                .connected_subnet(address)
                .is_some_and(|subnet| !self.is_gateway(address, subnet))
    }

    /// Returns the most specific route to the address, if it is that of a private subnet in which
    /// this host has an address. The catch-all routes of a tunnel also have no gateway, but their
    /// destination is not private.
    fn connected_subnet(&self, address: IpAddr) -> Option<&Route> {
        let route = self
            .routes
            .iter()
            .filter(|route| route.contains(address))
            .max_by_key(|route| (route.prefix_bits, route.is_direct()))?;
        let has_own_address = self.own_addresses.iter().any(|own| route.contains(*own));
        (route.is_direct() && is_private(route.destination) && has_own_address).then_some(route)
    }

    /// Returns whether a route names the address as its gateway. If no route names one in this
    /// subnet, the gateway is assumed to be at its start, where container runtimes put the bridge.
    fn is_gateway(&self, address: IpAddr, subnet: &Route) -> bool {
        let gateways = || self.routes.iter().map(|route| route.gateway);
        if gateways().any(|gateway| subnet.contains(gateway)) {
            gateways().any(|gateway| gateway == address)
        } else {
            bits(address).abs_diff(bits(subnet.destination)) <= 1
        }
    }
}

impl Route {
    /// Parses a line of `/proc/net/route`. Returns `None` for the header.
    fn parse_ipv4(line: &str) -> Option<Route> {
        let fields: Vec<&str> = line.split_whitespace().collect();
        let &[_, destination, gateway, flags, _, _, _, mask, ..] = fields.as_slice() else {
            return None;
        };
        // The kernel prints the bytes of an address as a number in the host's byte order.
        let address = |field: &str| hex(field).map(|number| IpAddr::from(number.to_ne_bytes()));
        Some(Route {
            destination: address(destination)?,
            prefix_bits: 96 + hex(mask)?.count_ones(),
            gateway: address(gateway)?,
            flags: hex(flags)?,
        })
    }

    /// Parses a line of `/proc/net/ipv6_route`.
    fn parse_ipv6(line: &str) -> Option<Route> {
        let fields: Vec<&str> = line.split_whitespace().collect();
        let &[destination, prefix, _, _, gateway, _, _, _, flags, ..] = fields.as_slice() else {
            return None;
        };
        let address = |field: &str| {
            let number = u128::from_str_radix(field, 16).ok();
            number.map(Ipv6Addr::from_bits).map(IpAddr::V6)
        };
        Some(Route {
            destination: address(destination)?,
            prefix_bits: hex(prefix)?,
            gateway: address(gateway)?,
            flags: hex(flags)?,
        })
    }

    fn contains(&self, address: IpAddr) -> bool {
        (bits(address) ^ bits(self.destination)).leading_zeros() >= self.prefix_bits
    }

    fn is_direct(&self) -> bool {
        self.gateway.is_unspecified() && self.flags & (RTF_UP | RTF_REJECT) == RTF_UP
    }
}

/// Returns this host's IPv4 addresses. In `/proc/net/fib_trie`, each leaf (`|-- ADDRESS`) is
/// followed by a line for each of its routes.
fn parse_own_addresses(fib_trie: &str) -> Vec<IpAddr> {
    let mut addresses = Vec::new();
    let mut leaf: Option<Ipv4Addr> = None;
    for line in fib_trie.lines().map(str::trim) {
        if let Some(address) = line.strip_prefix("|-- ") {
            leaf = address.parse().ok();
        } else if line.starts_with("/32 host LOCAL") {
            addresses.extend(leaf.map(IpAddr::V4));
        }
    }
    addresses
}

/// Returns whether the address is in a range of RFC 1918, RFC 6598, RFC 3927 or RFC 4193. IPv6
/// link-local addresses are excluded, because the routes need not name that of the gateway.
fn is_private(address: IpAddr) -> bool {
    match address {
        IpAddr::V4(v4) => {
            v4.is_private() || v4.is_link_local() || matches!(v4.octets(), [100, 64..=127, _, _])
        }
        IpAddr::V6(v6) => v6.is_unique_local(),
    }
}

/// Returns the address as a number. An IPv4 address is mapped to IPv6 first.
fn bits(address: IpAddr) -> u128 {
    match address {
        IpAddr::V4(v4) => v4.to_ipv6_mapped().to_bits(),
        IpAddr::V6(v6) => v6.to_bits(),
    }
}

fn hex(field: &str) -> Option<u32> {
    u32::from_str_radix(field, 16).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    const BRIDGE: &str = "172.18.0.0/16";
    const DEFAULT_ROUTE: &str = "0.0.0.0/0";
    const DIRECT: &str = "0.0.0.0";

    /// Returns the table of a host with this address and these destinations and gateways.
    fn ipv4_host(own: &str, routes: &[(&str, &str)]) -> RoutingTable {
        let number = |address: Ipv4Addr| u32::from_ne_bytes(address.octets());
        let mut lines = vec!["Iface Destination Gateway Flags RefCnt Use Metric Mask".to_owned()];
        for (subnet, gateway) in routes {
            let (destination, prefix) = subnet.split_once('/').unwrap();
            let mask = u32::MAX.unbounded_shl(32 - prefix.parse::<u32>().unwrap());
            lines.push(format!(
                "eth0\t{:08X}\t{:08X}\t0001\t0\t0\t0\t{:08X}\t0\t0\t0",
                number(destination.parse().unwrap()),
                number(gateway.parse().unwrap()),
                number(Ipv4Addr::from_bits(mask)),
            ));
        }
        let fib_trie = format!(
            "Main:\n  +-- 0.0.0.0/0 3 0 5\n     |-- 127.0.0.0\n        /8 host LOCAL\n     \
             |-- {own}\n        /32 host LOCAL\n     |-- 172.18.255.255\n        /32 link BROADCAST"
        );
        RoutingTable::parse_ipv4(&lines.join("\n"), &fib_trie)
    }

    /// Returns the table of `fd00::2` in `fd00::/64`, with a default route through this gateway.
    fn ipv6_host(gateway: &str) -> RoutingTable {
        let routes = [
            ("fd00::", 64, "::", 0x1_u32),
            ("fe80::", 64, "::", 0x1),
            ("::", 0, gateway, 0x3),
            ("fd00::2", 128, "::", 0x8020_0001),
            ("fe80::2", 128, "::", 0x8020_0001),
            ("::", 0, "::", 0x0020_0200),
        ];
        let lines = routes.map(|(destination, prefix, gateway, flags)| {
            format!(
                "{:032x} {prefix:02x} {:032x} 00 {:032x} 00000100 00000001 00000000 {flags:08x} eth0",
                bits(destination.parse().unwrap()),
                0,
                bits(gateway.parse().unwrap()),
            )
        });
        RoutingTable::parse_ipv6(&lines.join("\n"))
    }

    #[track_caller]
    fn check(table: &RoutingTable, neighbors: &[&str], others: &[&str]) {
        for address in neighbors {
            assert!(table.is_neighbor(address.parse().unwrap()), "{address}");
        }
        for address in others {
            assert!(!table.is_neighbor(address.parse().unwrap()), "{address}");
        }
    }

    #[test]
    fn bridge_admits_only_other_containers() {
        let routes = [(DEFAULT_ROUTE, "172.18.0.1"), (BRIDGE, DIRECT)];
        check(
            &ipv4_host("172.18.0.2", &routes),
            &["172.18.0.3", "172.18.200.1"],
            &["172.18.0.1", "172.18.0.2", "172.19.0.3", "203.0.113.7"],
        );
    }

    #[test]
    fn first_address_is_the_gateway_of_an_internal_network() {
        let routes = [
            (BRIDGE, DIRECT),
            (DEFAULT_ROUTE, "172.17.0.1"),
            ("172.17.0.0/16", DIRECT),
        ];
        for count in [1, 3] {
            let table = ipv4_host("172.18.0.2", &routes[..count]);
            check(&table, &["172.18.0.3"], &["172.18.0.0", "172.18.0.1"]);
        }
    }

    #[test]
    fn slirp4netns_forwards_from_the_gateway_or_the_own_address() {
        let routes = [(DEFAULT_ROUTE, "10.0.2.2"), ("10.0.2.0/24", DIRECT)];
        let table = ipv4_host("10.0.2.100", &routes);
        check(&table, &[], &["10.0.2.2", "10.0.2.100"]);
    }

    #[test]
    fn gateway_of_any_route_and_hosts_behind_it_are_refused() {
        let routes = [(BRIDGE, DIRECT), ("172.18.9.0/24", "172.18.0.254")];
        let table = ipv4_host("172.18.0.2", &routes);
        check(&table, &["172.18.0.1"], &["172.18.0.254", "172.18.9.3"]);
    }

    #[test]
    fn tunnels_and_public_subnets_are_not_local() {
        for subnet in [DEFAULT_ROUTE, "0.0.0.0/1", "10.9.0.0/16"] {
            let table = ipv4_host("10.8.0.2", &[(subnet, DIRECT)]);
            check(&table, &[], &["10.9.0.3"]);
        }
        let table = ipv4_host("203.0.113.2", &[("203.0.113.0/24", DIRECT)]);
        check(&table, &[], &["203.0.113.3"]);
    }

    #[test]
    fn ipv6_admits_only_unique_local_neighbors() {
        for gateway in ["fd00::1", "fe80::1"] {
            check(
                &ipv6_host(gateway),
                &["fd00::3"],
                &["fd00::1", "fd00::2", "fd01::3", "fe80::3", "2001:db8::3"],
            );
        }
        check(&ipv6_host("fd00::fe"), &["fd00::1"], &["fd00::fe"]);
    }

    #[test]
    fn malformed_tables_have_no_neighbors() {
        for text in ["", "eth0 00", "x x x x x x x x x x", "/32 host LOCAL"] {
            check(&RoutingTable::parse_ipv4(text, text), &[], &["10.0.0.3"]);
            check(&RoutingTable::parse_ipv6(text), &[], &["fd00::3"]);
        }
    }

    #[test]
    fn loopback_is_local_and_public_addresses_are_not() {
        for address in ["127.0.0.1", "127.0.0.2", "::1", "::ffff:127.0.0.1"] {
            assert!(is_local_peer(address.parse().unwrap()), "{address}");
        }
        for address in ["203.0.113.7", "::ffff:203.0.113.7", "2001:db8::1", "::"] {
            assert!(!is_local_peer(address.parse().unwrap()), "{address}");
        }
    }
}
