//! Names of nodes in a file of the format of `/etc/hosts`. In a container that one belongs to root, so that nothing can be
//! added to it; `/member/hosts` is read beside it, at each lookup, and needs no restart.

use std::io::{self, Read};
use std::net::{IpAddr, SocketAddr};

use meerkat_base::text_encoding;

const FILE: &str = "/member/hosts";
/// What is read of it: some ten thousand names.
const LARGEST: u64 = 1 << 20;

/// The addresses of `HOST:PORT`, by that file or else by the system.
pub async fn lookup(address: &str) -> io::Result<Vec<SocketAddr>> {
    cluster::links::lookup(address, known_addresses).await
}

/// The addresses that the file has for a host.
pub fn known_addresses(host: &str) -> Vec<IpAddr> {
    addresses_in(&text(), host)
}

/// What the file says; nothing where there is none.
pub fn text() -> String {
    let mut bytes = Vec::new();
    let read =
        std::fs::File::open(FILE).and_then(|file| file.take(LARGEST).read_to_end(&mut bytes));
    match (read, text_encoding::decoded(&bytes)) {
        (Ok(_), Ok(text)) => text,
        _ => String::new(),
    }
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
    fn a_host_has_the_addresses_of_all_its_lines() {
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
