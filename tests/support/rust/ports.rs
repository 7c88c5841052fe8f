//! Ports for the servers that tests start. `tests/support/python/ports.py` implements the same
//! protocol for Python.
//!
//! A server that keeps its socket can bind port 0. Use [`free_port`] when the port must be known
//! before the server starts, must survive a restart, or must stay closed.
//!
//! The tests of the `cluster` crate include this file by path, so it depends only on `std` and
//! `tokio`.

use std::io::ErrorKind;
use std::net::{Ipv4Addr, Ipv6Addr};
use std::ops::RangeInclusive;
use std::os::fd::IntoRawFd;
use std::os::linux::net::SocketAddrExt;
use std::os::unix::net::{SocketAddr, UnixDatagram};

use tokio::net::TcpSocket;

/// The port range for programs not started by `tests/run`. The default ports of Meerkat and
/// `docker/compose.yml` are below it.
const ALL_PORTS: RangeInclusive<u16> = 20_000..=65_535;

/// Reserves a TCP port on all addresses until this process exits. No other thread or test process
/// gets the same port.
///
/// The port is in the range `MEERKAT_PORTS` (`FIRST-LAST`), and never in the ephemeral range, where
/// the kernel could give it to another socket while its server is down.
pub fn free_port() -> u16 {
    let range = std::env::var("MEERKAT_PORTS").map_or(ALL_PORTS, |text| parse_range(&text));
    let ephemeral = ephemeral_range();
    let port = range
        .clone()
        .find(|port| !ephemeral.contains(port) && reserve(*port) && is_unused(*port));
    port.unwrap_or_else(|| {
        panic!("no free port in {range:?} outside net.ipv4.ip_local_port_range ({ephemeral:?})")
    })
}

/// Returns the ports that the kernel assigns to outgoing connections and to listeners on port 0.
pub fn ephemeral_range() -> RangeInclusive<u16> {
    let text = std::fs::read_to_string("/proc/sys/net/ipv4/ip_local_port_range");
    parse_range(&text.expect("the ephemeral port range is readable"))
}

fn parse_range(text: &str) -> RangeInclusive<u16> {
    let bounds = text.trim().split_once(['-', '\t']);
    let range = bounds.and_then(|(first, last)| Some(first.parse().ok()?..=last.parse().ok()?));
    range.unwrap_or_else(|| panic!("{text:?} is not a port range (FIRST-LAST)"))
}

/// The reservation is an abstract Unix socket. Like the port, its name is unique in the network
/// namespace, for all users. The kernel releases it however the process ends.
fn reserve(port: u16) -> bool {
    let name = SocketAddr::from_abstract_name(format!("meerkat-tests/port/{port}"))
        .expect("socket name too long");
    match UnixDatagram::bind_addr(&name) {
        Ok(reservation) => {
            let _open_until_exit = reservation.into_raw_fd();
            true
        }
        Err(error) if error.kind() == ErrorKind::AddrInUse => false,
        Err(error) => panic!("failed to reserve port {port}: {error}"),
    }
}

/// Detects programs that take no reservations. The probe does not listen: a child that another
/// thread is spawning holds a copy of it until `exec`, and a listening copy would block the server.
fn is_unused(port: u16) -> bool {
    let probes = [
        (TcpSocket::new_v4(), (Ipv4Addr::UNSPECIFIED, port).into()),
        (TcpSocket::new_v6(), (Ipv6Addr::UNSPECIFIED, port).into()),
    ];
    probes.into_iter().all(|(probe, address)| {
        let bound =
            probe.and_then(|probe| probe.set_reuseaddr(true).and_then(|()| probe.bind(address)));
        // A machine without IPv6 fails with another error.
        !bound.is_err_and(|error| error.kind() == ErrorKind::AddrInUse)
    })
}
