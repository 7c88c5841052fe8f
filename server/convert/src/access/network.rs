//! IP networks, with the subtraction that turns a rule with denials into a list of allowed ones.

use std::fmt;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use ipnet::IpNet;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Network(IpNet);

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
            .all(|list| list.iter().any(|wide| wide.0.contains(&network.0)))
    };
    lists
        .iter()
        .flatten()
        .filter(is_common)
        .map(Network::to_string)
        .collect()
}

impl Network {
    pub const ALL_IPV4: Network = Network(IpNet::new_assert(IpAddr::V4(Ipv4Addr::UNSPECIFIED), 0));
    pub const ALL_IPV6: Network = Network(IpNet::new_assert(IpAddr::V6(Ipv6Addr::UNSPECIFIED), 0));

    /// An IPv4-mapped network becomes an IPv4 one, as the server compares it.
    pub fn parse(text: &str) -> Option<Network> {
        let written = match text.split_once('/') {
            Some((address, prefix)) => {
                IpNet::new(address.parse().ok()?, prefix.parse().ok()?).ok()?
            }
            None => IpNet::from(text.parse::<IpAddr>().ok()?),
        };
        let host = IpNet::from(written.addr().to_canonical());
        let host_bits = written.max_prefix_len() - written.prefix_len();
        let network = IpNet::new(host.addr(), host.prefix_len().checked_sub(host_bits)?);
        Some(Network(network.ok()?.trunc()))
    }

    pub fn is_all(self) -> bool {
        self.0.prefix_len() == 0
    }

    /// Returns the parts of this network that are in none of `others`.
    pub fn without(self, others: &[Network]) -> Vec<Network> {
        let inside = Vec::from_iter(others.iter().copied().filter(|it| self.0.contains(&it.0)));
        if others.iter().any(|other| other.0.contains(&self.0)) {
            return Vec::new();
        } else if inside.is_empty() {
            return vec![self];
        }
        let halves = self
            .0
            .subnets(self.0.prefix_len() + 1)
            .into_iter()
            .flatten();
        halves
            .flat_map(|half| Network(half).without(&inside))
            .collect()
    }
}

impl fmt::Display for Network {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.0)
    }
}
