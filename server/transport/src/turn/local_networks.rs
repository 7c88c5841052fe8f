//! The IPv6 networks that look public, but lie behind this machine's firewall.

use std::io;
use std::net::Ipv6Addr;

use meerkat_config::Network;

/// Flags of ipv6_route in proc(5).
const GATEWAY: u32 = 0x2;
const ANYCAST: u32 = 0x10_0000;
const LOCAL: u32 = 0x8000_0000;
/// Bounds the work for each packet.
const MAX_NETWORKS: usize = 256;

struct Route<'a> {
    destination: Ipv6Addr,
    prefix_bits: u8,
    next_hop: Ipv6Addr,
    flags: u32,
    device: &'a str,
}

/// Reads the routing table. The systemd unit forbids netlink.
pub async fn read() -> io::Result<Vec<Network>> {
    match tokio::fs::read_to_string("/proc/net/ipv6_route").await {
        // The system has no IPv6, or is not Linux.
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(Vec::new()),
        table => Ok(select(&table?)),
    }
}

/// Selects the routes to this machine, and the LAN that it shares with its router.
fn select(table: &str) -> Vec<Network> {
    let routes: Vec<Route<'_>> = table.lines().filter_map(parse).collect();
    let is_uplink = |it: &&Route<'_>| it.prefix_bits == 0 && it.next_hop.is_unicast_link_local();
    let uplinks: Vec<&str> = routes
        .iter()
        .filter(is_uplink)
        .map(|it| it.device)
        .collect();
    let selected = routes.iter().filter(|route| {
        let is_lan = route.flags & GATEWAY == 0 && uplinks.contains(&route.device);
        let is_global = route.destination.segments()[0] >> 13 == 1;
        is_global && (is_lan || route.flags & (LOCAL | ANYCAST) != 0)
    });
    let mut selected: Vec<_> = selected
        .map(|it| (it.prefix_bits, it.destination))
        .collect();
    selected.sort_unstable();
    let networks = selected.into_iter().take(MAX_NETWORKS);
    networks
        .filter_map(|(bits, address)| format!("{address}/{bits}").parse().ok())
        .collect()
}

fn parse(line: &str) -> Option<Route<'_>> {
    let fields: Vec<&str> = line.split_whitespace().collect();
    let [destination, bits, _, _, next_hop, _, _, _, flags, device] = fields[..] else {
        return None;
    };
    let address = |hex| u128::from_str_radix(hex, 16).ok().map(Ipv6Addr::from);
    Some(Route {
        destination: address(destination)?,
        prefix_bits: u8::from_str_radix(bits, 16).ok()?,
        next_hop: address(next_hop)?,
        flags: u32::from_str_radix(flags, 16).ok()?,
        device,
    })
}
