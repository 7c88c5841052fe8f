//! Ports for servers of the tests.

use std::hash::{BuildHasher, RandomState};
use std::net::TcpListener;
use std::ops::RangeInclusive;

/// Brokers listen here on loopback addresses of their own, whenever they are up (`tests/services/kafka.sh`).
const KAFKA: RangeInclusive<u16> = 19_093..=19_095;

/// A port that is free on all addresses, and below those that the system gives to outgoing connections: one of these could take
/// it while its server is down, or not up yet.
pub fn free_port() -> u16 {
    let any = || 15_000 + (RandomState::new().hash_one(()) % 17_000) as u16;
    let is_free = |port: &u16| !KAFKA.contains(port) && TcpListener::bind(("0.0.0.0", *port)).is_ok();
    std::iter::repeat_with(any).take(1_000).find(is_free).expect("a free port")
}
