//! The table of special-purpose IP addresses, and the manual's copy of it. Nothing is sent.

use std::net::{IpAddr, Ipv6Addr};

use meerkat_net::dns::{is_global, is_public, special_purpose_ranges};

use crate::repo::root;

#[test]
fn the_manual_denies_the_same_peers_to_coturn() {
    let page = std::fs::read_to_string(root().join("docs/features/calls.md")).expect("the page");
    let lines = page.lines().map(str::trim);
    let listed = Vec::from_iter(lines.filter_map(|line| line.strip_prefix("denied-peer-ip=")));
    let expected = special_purpose_ranges().map(|range| match range.into_inner() {
        // coturn reads `::` as "any address", also of IPv4.
        (IpAddr::V6(Ipv6Addr::UNSPECIFIED), last) => format!("::1-{last}"),
        (first, last) => format!("{first}-{last}"),
    });
    assert_eq!(listed, Vec::from_iter(expected));
}

#[test]
fn special_purpose_addresses_are_recognized_in_every_form() {
    let special = "0.0.0.0 0.255.255.255 10.0.0.1 100.64.0.0 100.127.255.255 127.0.0.2 169.254.1.1
        172.16.0.0 172.31.255.255 192.0.0.8 192.0.0.170 192.88.99.2 192.168.0.1 198.18.0.0
        198.19.255.255 224.0.0.1 240.0.0.1 255.255.255.255
        :: ::1 ::10.0.0.1 ::ffff:10.0.0.1 ::ffff:198.18.0.1 ::ffff:0:a00:1 64:ff9b::7f00:1
        64:ff9b::198.18.0.1 64:ff9b:1::1 100::1 100:0:0:1::1 2001::1 2001:1::2 2001:2::1 2001:10::1
        2001:1ff:ffff::1 2002:c0a8:1::1 2002:c612:1::1 5f00::1 fc00::1 fd00::1 fe80::1 fec0::1 ff02::1";
    let documentation = "192.0.2.1 198.51.100.1 203.0.113.255 2001:db8::1 3fff:fff::1";
    let embedded = "::ffff:100.128.0.1 64:ff9b::100.128.0.1 2002:6480:1::1";
    let global = "1.0.0.0 100.63.255.255 100.128.0.0 172.15.255.255 172.32.0.0 192.0.1.0
        192.31.196.1 198.17.255.255 198.20.0.0 223.255.255.255 2001:200::1 2001:db9::1 2003::1
        2620:4f:8000::1 3fff:1000::1";
    for (addresses, expected) in [
        (special, (false, false)),
        (documentation, (false, true)),
        (embedded, (false, true)),
        (global, (true, true)),
    ] {
        for text in addresses.split_whitespace() {
            let address = text.parse().expect("an address");
            assert_eq!((is_global(address), is_public(address)), expected, "{text}");
        }
    }
}
