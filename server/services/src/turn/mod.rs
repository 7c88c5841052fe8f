//! The state of the built-in TURN server that the listener, service discovery and the operator
//! share. The relay itself is in `meerkat_transport::turn`.

mod credentials;
mod revocation;

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};
use std::ops::RangeInclusive;
use std::sync::{Arc, OnceLock};

use arc_swap::ArcSwap;
use cluster::NodeId;
pub use credentials::{CredentialKey, Credentials, Holder};
use meerkat_config::Config;
use meerkat_net::tls::ascii;
use meerkat_telemetry::metrics::Metrics;
pub use revocation::Stamp;
pub(crate) use revocation::revoke;
use serde::{Deserialize, Serialize};

/// This node's TURN server.
pub struct Turn {
    /// Issues and verifies credentials. All nodes have the same key.
    pub key: CredentialKey,
    /// Set when the listeners are bound.
    pub listening: OnceLock<Listening>,
    /// The result of the latest search for this node's addresses.
    pub addresses: ArcSwap<Addresses>,
    /// The latest report of each other member, also while it is down.
    pub other_nodes: ArcSwap<BTreeMap<NodeId, RelayReport>>,
    /// The current configuration.
    pub live: Arc<ArcSwap<Config>>,
    metrics: Arc<Metrics>,
}

/// The bound ports.
#[derive(Debug, Clone, Copy)]
pub struct Listening {
    /// The address for UDP and TCP.
    pub address: SocketAddr,
    /// The address for TLS.
    pub tls: Option<SocketAddr>,
}

/// The addresses of one node.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Addresses {
    /// The addresses that allocations get, at most one per IP version.
    pub relay: Vec<IpAddr>,
    /// All addresses that may lead to the node. They are peers only at relay ports.
    pub own: Vec<IpAddr>,
    /// The reason why the latest lookup found no address.
    pub error: Option<String>,
}

/// The description of a node's TURN server, for other nodes and for operators.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RelayReport {
    /// The name or address that clients get.
    pub host: String,
    /// The UDP and TCP port.
    pub port: u16,
    /// The TLS port.
    pub tls_port: Option<u16>,
    /// The node's addresses.
    pub addresses: Addresses,
    /// `modules.turn.relay_ports`.
    pub relay_ports: RangeInclusive<u16>,
    /// The number of those ports that are in use.
    pub allocations: usize,
}

impl Turn {
    /// Creates the state of a server that does not listen yet.
    pub fn new(key: &[u8; 32], live: Arc<ArcSwap<Config>>, metrics: Arc<Metrics>) -> Turn {
        Turn {
            key: CredentialKey::new(key),
            listening: OnceLock::new(),
            addresses: ArcSwap::default(),
            other_nodes: ArcSwap::default(),
            live,
            metrics,
        }
    }

    /// Describes this node's server.
    pub fn report(&self) -> RelayReport {
        let config = self.live.load();
        let (settings, listening) = (&config.modules.turn, self.listening.get());
        RelayReport {
            host: host(&config),
            port: listening.map_or(settings.port, |bound| bound.address.port()),
            tls_port: listening.and_then(|bound| Some(bound.tls?.port())),
            addresses: Addresses::clone(&self.addresses.load()),
            relay_ports: settings.relay_ports.ports(),
            allocations: self.metrics.turn.allocations.value().unsigned_abs() as usize,
        }
    }
}

/// Returns the name or address at which clients reach this node, in ASCII.
pub fn host(config: &Config) -> String {
    let first = config.general.hosts.first().map(|domain| domain.as_str());
    let host = config.modules.turn.host.as_deref().or(first);
    ascii(host.unwrap_or("localhost")).into_owned()
}
