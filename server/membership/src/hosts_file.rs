//! Resolves node names from `/member/hosts`, which has the format of `/etc/hosts`. In a container,
//! `/etc/hosts` belongs to root and cannot be extended. This file is read at each lookup, so
//! changes need no restart.

use std::io::{self, Read};
use std::net::{IpAddr, SocketAddr};

use meerkat_base::text_encoding;

const FILE: &str = "/member/hosts";
/// Maximum number of bytes read, enough for tens of thousands of names.
const MAX_FILE_BYTES: u64 = 1 << 20;

/// Resolves `HOST:PORT` from the file, falling back to the system resolver.
pub async fn lookup(address: &str) -> io::Result<Vec<SocketAddr>> {
    cluster::links::lookup(address, known_addresses).await
}

/// Returns the addresses that the file lists for a host.
pub fn known_addresses(host: &str) -> Vec<IpAddr> {
    addresses_in(&text(), host)
}

/// Returns the file's content, or an empty string if it is missing or unreadable.
pub fn text() -> String {
    let mut bytes = Vec::new();
    let read = std::fs::File::open(FILE)
        .and_then(|file| file.take(MAX_FILE_BYTES).read_to_end(&mut bytes));
    read.map_or_default(|_| text_encoding::decode_lossy(&bytes).into_owned())
}

fn addresses_in(text: &str, host: &str) -> Vec<IpAddr> {
    let address = |line: &str| {
        let mut words = line.split('#').next()?.split_whitespace();
        let address = words.next()?.parse().ok()?;
        words
            .any(|name| name.eq_ignore_ascii_case(host))
            .then_some(address)
    };
    text.lines().filter_map(address).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn host_resolves_to_the_addresses_of_all_its_lines() {
        let text = "# nodes\r\n10.0.0.7\tMeerkat-1.example.com meerkat-1 # the first\r\n\r\n\
                    fd00::7 meerkat-1\nnonsense meerkat-1\n10.0.0.8 meerkat-2\n10.0.0.9 # meerkat-2\n";
        let found = |host: &str| {
            addresses_in(text, host)
                .iter()
                .map(ToString::to_string)
                .collect::<Vec<_>>()
        };
        assert_eq!(found("meerkat-1"), ["10.0.0.7", "fd00::7"]);
        assert_eq!(found("meerkat-1.EXAMPLE.com"), ["10.0.0.7"]);
        assert_eq!(found("MEERKAT-2"), ["10.0.0.8"]);
        assert_eq!(found("meerkat"), [""; 0]);
    }
}
