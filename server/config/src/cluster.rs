//! `[cluster]`: clustering of several nodes.

use std::fmt;
use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr};
use std::path::PathBuf;
use std::str::FromStr;

use crate::values::{Limit, Secret};

/// The default port for connections between nodes.
pub const CLUSTER_PORT: u16 = 4369;

settings! {
    /// Clustering. The nodes share a PostgreSQL database, or each has a copy of an SQLite database.
    /// They authenticate each other with a cookie or with certificates. If neither is set, the
    /// server runs standalone. See docs/operate/cluster.md for the setup, and
    /// docs/operate/cluster-containers.md for the environment variables of containers.
    pub struct Cluster {
        /// The name of this node, as "NAME@HOST". Changing the name makes it a different node.
        /// Default: "meerkat@" followed by the short host name.
        restart node: Option<NodeName> = None, like "\"meerkat@meerkat-0\"";
        /// The address and port to listen on for connections from other nodes.
        restart listen: SocketAddr = SocketAddr::new(std::net::IpAddr::V4(Ipv4Addr::UNSPECIFIED), CLUSTER_PORT);
        /// The address that other nodes connect to, as "HOST:PORT". Default: the host of `node` and
        /// the port of `listen`. If several nodes on SQLite change their addresses at once, also
        /// update `seeds`, so that they find each other.
        restart advertise: Option<HostPort> = None, like "\"meerkat-0.example.com:4369\"";
        /// The nodes to contact at startup, as "NAME@HOST:PORT" or "HOST:PORT". Nodes that are
        /// registered in the database are also tried.
        restart seeds: Vec<Seed> = vec![], like "[\"meerkat@meerkat-0:4369\"]";
        /// A DNS name that resolves to the addresses of the other nodes, such as a Kubernetes
        /// headless service. The port defaults to that of `listen`.
        restart dns: Option<HostPort> = None, like "\"meerkat.default.svc.cluster.local\"";
        /// The shared secret that authenticates cluster nodes. It is never transmitted.
        restart cookie: Option<Secret> = None, like "\"...\"";
        /// The PEM file of the CA that issued the certificates of all nodes. Certificates are an
        /// alternative to `cookie`, and cannot be combined with it. Create them with
        /// `meerkatctl cluster certificate`. No node needs the CA's private key.
        restart ca: Option<PathBuf> = None, like "\"/etc/meerkat/cluster/ca.crt\"";
        /// The PEM file with this node's certificate, which must be valid for the host of `node`.
        restart certificate: Option<PathBuf> = None, like "\"/etc/meerkat/cluster/node.crt\"";
        /// The PEM file with the private key of `certificate`.
        restart key: Option<PathBuf> = None, like "\"/etc/meerkat/cluster/node.key\"";
        /// The number of Raft voters: 1, 3 or 5. Default: the largest of these that the number of
        /// nodes allows.
        restart voters: Option<u32> = None, in 1..=5, like "3";
        /// The interval between the leader's heartbeats.
        restart heartbeat_ms: u32 = 100, in 20..=5_000;
        /// The minimum election timeout. A node that receives no heartbeat for a time between the
        /// minimum and the maximum starts an election. Must be at least three times `heartbeat_ms`.
        restart election_min_ms: u32 = 300, in 60..=60_000;
        /// The maximum election timeout.
        restart election_max_ms: u32 = 600, in 60..=60_000;
        /// The time after which an unresponsive node is declared down and its sessions are removed.
        restart node_timeout_ms: u32 = 3_500, in 60..=60_000;
        /// The time that a login waits for a quorum before it fails with a temporary error.
        restart quorum_wait_ms: u32 = 3_000, in 100..=60_000;
        /// The time after which a voter that is down is replaced by another node.
        restart replace_voter_seconds: u32 = 30, in 1..=86_400;
        /// The growth of the Raft log that triggers a snapshot and log compaction. If the last
        /// snapshot is larger, its size applies instead. A node also keeps the last minute of the
        /// log, up to the same size. One that has missed more may have to load the leader's
        /// snapshot, and needs memory for two session tables while it does.
        restart snapshot_bytes: u64 = 32 << 20, in 64 << 10..=1 << 30;
        /// In a cluster on SQLite, the amount of the Raft log that is kept, for up to a day, for
        /// nodes that are down. A node that has missed more fetches a copy of the database.
        restart log_keep_bytes: u64 = 256 << 20, in 64 << 10..=1 << 36;
        /// In a cluster on SQLite, the interval at which the nodes compare their copies of the
        /// database in the background. With "none", only `meerkatctl db check` compares them. Each
        /// node reads its whole database, and its write-ahead log grows meanwhile. It cancels the
        /// scan if that log exceeds the free disk space, or both 1 GiB and the database's size.
        now compare_seconds: Limit = Limit::AtMost(86_400), in 1..=31_536_000;
    }
}

impl Cluster {
    /// Whether a cookie or a CA is configured, which enables clustering. Container environment
    /// variables can also provide them.
    pub fn is_enabled(&self) -> bool {
        self.cookie.is_some() || self.ca.is_some()
    }
}

/// A node name, such as `meerkat@meerkat-0`.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct NodeName(String);

impl NodeName {
    /// Returns the full name, `NAME@HOST`.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Returns `meerkat@localhost`, the name for a node that no other node contacts.
    pub fn localhost() -> NodeName {
        NodeName("meerkat@localhost".to_owned())
    }

    /// Returns the part after the `@`.
    pub fn host(&self) -> &str {
        self.0.split_once('@').map_or("", |(_, host)| host)
    }
}

impl FromStr for NodeName {
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        let (name, host) = text.split_once('@').ok_or(())?;
        let name_char =
            |char: char| char.is_ascii_alphanumeric() || matches!(char, '.' | '-' | '_');
        let is_name = !name.is_empty() && name.len() <= 64 && name.chars().all(name_char);
        if is_name && is_host(host) {
            Ok(NodeName(text.to_owned()))
        } else {
            Err(())
        }
    }
}

impl fmt::Display for NodeName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// A host with an optional port.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HostPort {
    host: String,
    port: Option<u16>,
}

impl HostPort {
    /// Returns the host name or IP address, without brackets.
    pub fn host(&self) -> &str {
        &self.host
    }

    /// Returns the port, if one was specified.
    pub fn port(&self) -> Option<u16> {
        self.port
    }

    /// Formats the address as `HOST:PORT`, with `port` as the default port.
    pub fn with_port(&self, port: u16) -> String {
        address(&self.host, self.port.unwrap_or(port))
    }
}

/// Formats `HOST:PORT`, with brackets around an IPv6 address.
pub fn address(host: &str, port: u16) -> String {
    if host.parse::<Ipv6Addr>().is_ok() {
        format!("[{host}]:{port}")
    } else {
        format!("{host}:{port}")
    }
}

impl FromStr for HostPort {
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        let (host, port) = match text.strip_prefix('[').map(|rest| rest.split_once(']')) {
            Some(Some((host, ""))) => (host, None),
            Some(Some((host, port))) => (host, Some(port.strip_prefix(':').ok_or(())?)),
            Some(None) => return Err(()),
            None if text.parse::<Ipv6Addr>().is_ok() => (text, None),
            None => text
                .split_once(':')
                .map_or((text, None), |(host, port)| (host, Some(port))),
        };
        let port = port.map(|port| port.parse().map_err(|_| ())).transpose()?;
        let is_good = is_host(host) && port != Some(0);
        if is_good {
            Ok(HostPort {
                host: host.to_owned(),
                port,
            })
        } else {
            Err(())
        }
    }
}

impl fmt::Display for HostPort {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.port {
            Some(port) => f.write_str(&address(&self.host, port)),
            None => f.write_str(&self.host),
        }
    }
}

/// Another node to contact at startup.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Seed {
    /// The node's name, if specified.
    pub name: Option<NodeName>,
    /// The node's address.
    pub address: HostPort,
}

impl FromStr for Seed {
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        let Some((name, address)) = text.split_once('@') else {
            return Ok(Seed {
                name: None,
                address: text.parse()?,
            });
        };
        let address: HostPort = address.parse()?;
        Ok(Seed {
            name: Some(format!("{name}@{}", address.host()).parse()?),
            address,
        })
    }
}

impl fmt::Display for Seed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = self
            .name
            .as_ref()
            .and_then(|name| name.as_str().split_once('@'));
        name.map_or(Ok(()), |(name, _)| write!(f, "{name}@"))?;
        self.address.fmt(f)
    }
}

/// Whether the text has the syntax of a host name or an IP address.
fn is_host(host: &str) -> bool {
    let host_char = |char: char| char.is_ascii_alphanumeric() || matches!(char, '.' | '-' | '_');
    let is_name = !host.is_empty() && host.len() <= 253 && host.chars().all(host_char);
    is_name || host.parse::<Ipv6Addr>().is_ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn node_name_requires_name_and_host() {
        let name: NodeName = "meerkat@meerkat-0.meerkat.svc".parse().unwrap();
        assert_eq!(
            (name.as_str(), name.host()),
            ("meerkat@meerkat-0.meerkat.svc", "meerkat-0.meerkat.svc")
        );
        for text in [
            "", "meerkat", "@host", "meerkat@", "a b@c", "a@b c", "a@b@c", "a@b:4369", "it's@x",
        ] {
            assert!(text.parse::<NodeName>().is_err(), "{text}");
        }
    }

    #[test]
    fn seed_round_trips() {
        for text in [
            "meerkat@meerkat-0:4369",
            "meerkat@meerkat-0",
            "10.0.0.7:4370",
            "host",
            "[::1]:4369",
        ] {
            assert_eq!(
                text.parse::<Seed>().map(|seed| seed.to_string()),
                Ok(text.to_owned())
            );
        }
        let seed: Seed = "meerkat@::1".parse().unwrap();
        assert_eq!(seed.address.with_port(4369), "[::1]:4369");
        assert_eq!(
            seed.name.map(|name| name.to_string()).as_deref(),
            Some("meerkat@::1")
        );
        for text in ["", "a@", "a:0", "a:b", "a:65536", "[::1", "@a:1", "a b:1"] {
            assert!(text.parse::<Seed>().is_err(), "{text}");
        }
    }
}
