//! Metrics of the built-in TURN server.

use std::fmt;

use meerkat_config::words;
use prometheus_client::registry::Unit;

use crate::instruments::{Counter, Gauge, Per};
use crate::labels::label;
use crate::page::Page;

words! {
    /// The reason why a request was refused or a packet was dropped.
    pub enum TurnRefusal {
        /// Wrong or expired credentials, or a banned or deleted account.
        Credentials = "credentials",
        /// `allocations_per_account` is reached.
        Quota = "quota",
        /// No relay port, relay address, permission or memory is left.
        Capacity = "capacity",
        /// The peer is not public. Clients routinely name LAN addresses.
        Peer = "peer",
        /// The packet has no permission or channel.
        Permission = "permission",
        /// `bytes_per_second` is exceeded.
        Bandwidth = "bandwidth",
        /// Too many requests without credentials.
        RequestRate = "request_rate",
        /// The packet is too large, or could not be sent at once.
        Undeliverable = "undeliverable",
    }
}

label!(TurnRefusal, "reason", TurnRefusal::ALL, TurnRefusal::as_str);

/// The use of the relay.
#[derive(Debug, Default)]
pub struct TurnMetrics {
    /// Open relay ports.
    pub allocations: Gauge,
    /// Packets that were relayed, in either direction.
    pub packets: Counter,
    /// The payload of those packets.
    pub bytes: Counter,
    /// Refused requests and dropped packets.
    pub refused: Per<TurnRefusal, Counter>,
}

impl TurnMetrics {
    pub(crate) fn write_metrics(&self, page: &mut Page) -> fmt::Result {
        page.gauge(
            "meerkat_turn_allocations",
            "Relay ports in use.",
            None,
            self.allocations.value(),
        )?;
        page.counter(
            "meerkat_turn_relayed_packets",
            "Packets that were relayed to peers or to clients.",
            None,
            self.packets.value(),
        )?;
        page.counter(
            "meerkat_turn_relayed",
            "Payload of the relayed packets.",
            Some(Unit::Bytes),
            self.bytes.value(),
        )?;
        page.counters(
            "meerkat_turn_refused",
            "Refused requests and dropped packets, by reason. `peer` is normal: clients try LAN addresses.",
            &self.refused,
        )
    }
}
