"""Ports for the servers that tests start. tests/support/rust/ports.rs implements the same protocol for Rust, and explains it."""
import errno
import os
import socket
from itertools import accumulate, pairwise
from pathlib import Path

# The ports of a program that tests/run did not start. The defaults of Meerkat and of docker/compose.yml are lower.
ALL_PORTS = "20000-65535"

_reservations = {}


def free_port():
    """Reserves a TCP port on all addresses until this process exits. No other thread or test process gets the same port."""
    for port in usable_ports():
        if _reserve(port) and _is_unused(port):
            return port
    raise RuntimeError(f"no free port in {_own_range()} outside net.ipv4.ip_local_port_range")


def reserved_ports():
    return set(_reservations)


def release_ports(ports):
    """Ends reservations of this process, for a suite that would otherwise use up its range."""
    for port in _reservations.keys() & ports:
        _reservations.pop(port).close()


def usable_ports():
    """Returns the ports of the range MEERKAT_PORTS (FIRST-LAST) that are outside the ephemeral range."""
    first, last = map(int, _own_range().split("-"))
    ephemeral = ephemeral_range()
    return [port for port in range(first, last + 1) if port not in ephemeral]


def ephemeral_range():
    """Returns the ports that the kernel assigns to outgoing connections and to listeners on port 0."""
    first, last = map(int, Path("/proc/sys/net/ipv4/ip_local_port_range").read_text().split())
    return range(first, last + 1)


def split_range(shares):
    """Divides the usable ports by `shares` into disjoint values for MEERKAT_PORTS, above the ports that this process holds."""
    count = sum(shares)
    usable = usable_ports()
    highest_held = max(_reservations.keys() & usable, default=0)
    ports = [port for port in usable if port > highest_held]
    if len(ports) < count:
        raise RuntimeError(f"too few ports in {_own_range()} outside net.ipv4.ip_local_port_range")
    size = len(ports) // max(count, 1)
    bounds = [0, *accumulate(share * size for share in shares)]
    return [f"{ports[start]}-{ports[end - 1]}" for start, end in pairwise(bounds)]


def _own_range():
    return os.environ.get("MEERKAT_PORTS", ALL_PORTS)


def _reserve(port):
    reservation = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    try:
        reservation.bind(f"\0meerkat-tests/port/{port}")
    except OSError as error:
        reservation.close()
        if error.errno != errno.EADDRINUSE:
            raise
        return False
    _reservations[port] = reservation
    return True


def _is_unused(port):
    for family in (socket.AF_INET, socket.AF_INET6):
        try:
            with socket.socket(family) as probe:
                probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
                probe.bind(("", port))
        except OSError as error:
            # A machine without IPv6 fails with another error.
            if error.errno == errno.EADDRINUSE:
                return False
    return True
