//! The IP addresses that are not on the public internet, by IANA's IPv4 and IPv6 Special-Purpose
//! Address Registries (RFC 6890).

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::ops::RangeInclusive;

/// The blocks that the registries do not mark as globally reachable, multicast, and the IPv6 space
/// outside global unicast. The two blocks of protocol assignments count as a whole: their reachable
/// entries are anycast addresses and identifiers, which lead to no particular host.
const BLOCKS: [Block; 22] = [
    v4([0, 0, 0, 0], 8),                       // "This network", RFC 791
    v4([10, 0, 0, 0], 8),                      // Private use, RFC 1918
    v4([100, 64, 0, 0], 10),                   // Shared address space, RFC 6598
    v4([127, 0, 0, 0], 8),                     // Loopback, RFC 1122
    v4([169, 254, 0, 0], 16),                  // Link local, RFC 3927
    v4([172, 16, 0, 0], 12),                   // Private use, RFC 1918
    v4([192, 0, 0, 0], 24),                    // IETF protocol assignments, RFC 6890
    v4([192, 0, 2, 0], 24).documentation(),    // RFC 5737
    v4([192, 88, 99, 0], 24),                  // 6to4 relay anycast, RFC 7526
    v4([192, 168, 0, 0], 16),                  // Private use, RFC 1918
    v4([198, 18, 0, 0], 15),                   // Benchmarking, RFC 2544
    v4([198, 51, 100, 0], 24).documentation(), // RFC 5737
    v4([203, 0, 113, 0], 24).documentation(),  // RFC 5737
    v4([224, 0, 0, 0], 4),                     // Multicast, RFC 5771
    v4([240, 0, 0, 0], 4),                     // Reserved, RFC 1112; broadcast, RFC 919
    // Unspecified, loopback and IPv4-mapped, RFC 4291; NAT64, RFC 6052 and RFC 8215; discard-only,
    // RFC 6666; the dummy prefix, RFC 9780.
    v6([0, 0], 3),
    // IETF protocol assignments, RFC 2928, with Teredo, RFC 4380, and benchmarking, RFC 5180.
    v6([0x2001, 0], 23),
    v6([0x2001, 0xdb8], 32).documentation(), // RFC 3849
    v6([0x2002, 0], 16),                     // 6to4, RFC 3056
    v6([0x3fff, 0], 20).documentation(),     // RFC 9637
    v6([0x4000, 0], 2),                      // Reserved, with segment routing, RFC 9602
    v6([0x8000, 0], 1), // Unique local, RFC 4193; link local and multicast, RFC 4291
];

struct Block {
    first: IpAddr,
    last: IpAddr,
    is_for_documentation: bool,
}

/// Whether an address is in no special-purpose block. That excludes every IPv6 address that embeds
/// an IPv4 address.
pub fn is_global(address: IpAddr) -> bool {
    block_of(address).is_none()
}

/// Whether an address is public, and thus safe to connect to for a name from an untrusted source.
///
/// Unlike [`is_global`], it judges IPv4-mapped, NAT64 and 6to4 addresses by their IPv4 address,
/// because a host behind DNS64 reaches IPv4 servers only that way. It also accepts the blocks for
/// documentation, which stand for the internet in test networks.
pub fn is_public(address: IpAddr) -> bool {
    let address = match address.to_canonical() {
        IpAddr::V6(v6) => match v6.segments() {
            [0x64, 0xff9b, 0, 0, 0, 0, high, low] | [0x2002, high, low, ..] => {
                Ipv4Addr::from_bits(u32::from(high) << 16 | u32::from(low)).into()
            }
            _ => address,
        },
        v4 => v4,
    };
    block_of(address).is_none_or(|block| block.is_for_documentation)
}

/// Returns the addresses that [`is_global`] excludes, in ascending order.
pub fn special_purpose_ranges() -> impl Iterator<Item = RangeInclusive<IpAddr>> {
    BLOCKS.iter().map(|block| block.first..=block.last)
}

fn block_of(address: IpAddr) -> Option<&'static Block> {
    (BLOCKS.iter()).find(|block| (block.first..=block.last).contains(&address))
}

const fn v4(octets: [u8; 4], prefix_bits: u32) -> Block {
    let first = u32::from_be_bytes(octets);
    Block {
        first: IpAddr::V4(Ipv4Addr::from_bits(first)),
        last: IpAddr::V4(Ipv4Addr::from_bits(first | (u32::MAX >> prefix_bits))),
        is_for_documentation: false,
    }
}

const fn v6([high, low]: [u16; 2], prefix_bits: u32) -> Block {
    let first = Ipv6Addr::new(high, low, 0, 0, 0, 0, 0, 0);
    let last = first.to_bits() | (u128::MAX >> prefix_bits);
    Block {
        first: IpAddr::V6(first),
        last: IpAddr::V6(Ipv6Addr::from_bits(last)),
        is_for_documentation: false,
    }
}

impl Block {
    const fn documentation(self) -> Block {
        Block {
            is_for_documentation: true,
            ..self
        }
    }
}
