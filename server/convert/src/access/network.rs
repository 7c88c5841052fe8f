//! IP networks, with the subtraction that turns a rule with denials into a list of allowed ones.

use std::fmt;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Network {
    is_ipv6: bool,
    /// The address, aligned to the left.
    bits: u128,
    prefix: u32,
}

pub fn is_loopback(address: &str) -> bool {
    address
        .parse()
        .is_ok_and(|address: IpAddr| address.to_canonical().is_loopback())
}

/// Returns the networks whose addresses are in each of the lists.
pub fn intersect_networks(lists: &[Vec<&str>]) -> Vec<String> {
    let parse = |list: &Vec<&str>| Vec::from_iter(list.iter().copied().filter_map(Network::parse));
    let lists = Vec::from_iter(lists.iter().map(parse));
    let is_common = |network: &&Network| {
        lists
            .iter()
            .all(|list| list.iter().any(|wide| wide.contains(**network)))
    };
    lists
        .iter()
        .flatten()
        .filter(is_common)
        .map(Network::to_string)
        .collect()
}

impl Network {
    pub const ALL_IPV4: Network = Network {
        is_ipv6: false,
        bits: 0,
        prefix: 0,
    };
    pub const ALL_IPV6: Network = Network {
        is_ipv6: true,
        ..Network::ALL_IPV4
    };

    /// An IPv4-mapped network becomes an IPv4 one, as the server compares it.
    pub fn parse(text: &str) -> Option<Network> {
        let (address, prefix) = text
            .split_once('/')
            .map_or((text, None), |(address, prefix)| (address, Some(prefix)));
        let address: IpAddr = address.parse().ok()?;
        let width: u32 = if address.is_ipv4() { 32 } else { 128 };
        let host_bits = width.checked_sub(prefix.map_or(Ok(width), str::parse).ok()?)?;
        let (is_ipv6, bits, prefix) = match address.to_canonical() {
            IpAddr::V4(address) => (
                false,
                u128::from(address.to_bits()) << 96,
                32_u32.checked_sub(host_bits)?,
            ),
            IpAddr::V6(address) => (true, address.to_bits(), 128 - host_bits),
        };
        Some(Network {
            is_ipv6,
            bits: bits & mask(prefix),
            prefix,
        })
    }

    pub fn is_all(self) -> bool {
        self.prefix == 0
    }

    fn contains(self, other: Network) -> bool {
        self.is_ipv6 == other.is_ipv6
            && self.prefix <= other.prefix
            && other.bits & mask(self.prefix) == self.bits
    }

    /// Returns the parts of this network that are in none of `others`.
    pub fn without(self, others: &[Network]) -> Vec<Network> {
        let inside: Vec<Network> = others
            .iter()
            .copied()
            .filter(|other| self.contains(*other))
            .collect();
        if others.iter().any(|other| other.contains(self)) {
            return Vec::new();
        } else if inside.is_empty() {
            return vec![self];
        }
        let prefix = self.prefix + 1;
        let halves = [self.bits, self.bits | 1 << (128 - prefix)];
        halves
            .map(|bits| {
                Network {
                    bits,
                    prefix,
                    ..self
                }
                .without(&inside)
            })
            .concat()
    }
}

fn mask(prefix: u32) -> u128 {
    !u128::MAX.checked_shr(prefix).unwrap_or(0)
}

impl fmt::Display for Network {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_ipv6 {
            write!(f, "{}/{}", Ipv6Addr::from_bits(self.bits), self.prefix)
        } else {
            write!(
                f,
                "{}/{}",
                Ipv4Addr::from_bits((self.bits >> 96) as u32),
                self.prefix
            )
        }
    }
}
