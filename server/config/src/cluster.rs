//! `[cluster]`: several servers that behave as one.

use std::fmt;
use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr};
use std::path::PathBuf;
use std::str::FromStr;
use std::time::Duration;

use crate::values::Secret;

/// The port of clusters, where none is given.
pub const CLUSTER_PORT: u16 = 4369;

settings! {
    /// Several servers that behave as one. They need one PostgreSQL database, and a cookie or certificates by which they know
    /// each other; without either this server stands alone. (docs/operate/cluster.md says how to go about it, and which
    /// variables a container may be given instead.)
    pub struct Cluster {
        /// This server's name among the others, as "NAME@HOST". Absent: "meerkat@" and the host's short name. Another
        /// name is another node.
        restart node: Option<NodeName> = None, like "\"meerkat@meerkat-0\"";
        /// Where the others connect to.
        restart listen: SocketAddr = SocketAddr::new(std::net::IpAddr::V4(Ipv4Addr::UNSPECIFIED), CLUSTER_PORT);
        /// The address that the others are told, as "HOST:PORT". Absent: the host of `node`, with the port of `listen`.
        restart advertise: Option<HostPort> = None, like "\"meerkat-0.example.com:4369\"";
        /// Others to begin with, as "NAME@HOST:PORT" or "HOST:PORT". Those that the database knows are tried as well.
        restart seeds: Vec<Seed> = vec![], like "[\"meerkat@meerkat-0:4369\"]";
        /// A name with an address for each of the others, a headless service for instance. It is asked with the port of
        /// `listen`, unless it has one.
        restart dns: Option<HostPort> = None, like "\"meerkat.default.svc.cluster.local\"";
        /// What all of them know and nobody else. It is never sent.
        restart cookie: Option<Secret> = None, like "\"...\"";
        /// Certificates instead of a cookie: the authority that all of theirs are of, PEM. `meerkatctl cluster certificate`
        /// makes them.
        restart ca: Option<PathBuf> = None, like "\"/etc/meerkat/cluster/ca.crt\"";
        /// This server's certificate, which has the host of `node` as a name, PEM.
        restart certificate: Option<PathBuf> = None, like "\"/etc/meerkat/cluster/node.crt\"";
        /// The file of its private key, PEM.
        restart key: Option<PathBuf> = None, like "\"/etc/meerkat/cluster/node.key\"";
        /// How many of them vote: 1, 3 or 5. Absent: as many as there are nodes for.
        restart voters: Option<u32> = None, in 1..=5, like "3";
        /// How often the leader is heard from.
        restart heartbeat_ms: u32 = 100, in 20..=5_000;
        /// Who hears no leader for a time between these two asks for votes: at least three heartbeats.
        restart election_min_ms: u32 = 300, in 60..=60_000;
        /// The longest of those times.
        restart election_max_ms: u32 = 600, in 60..=60_000;
        /// A node that is not heard from for so long is down, and its sessions are gone.
        restart node_timeout_ms: u32 = 3_500, in 60..=60_000;
        /// A login that finds no majority is told to try later after so long.
        restart quorum_wait_ms: u32 = 3_000, in 100..=60_000;
        /// A voter that is down for so long gives its vote to another node.
        restart replace_voter_seconds: u32 = 30, in 1..=86_400;
        /// A snapshot takes the log's place when it has grown by so many bytes.
        restart snapshot_bytes: u64 = 32 << 20, in 64 << 10..=1 << 30;
    }
}

impl Cluster {
    /// Whether there is anything by which others could be known. (The environment may have it instead.)
    pub fn is_several(&self) -> bool {
        self.cookie.is_some() || self.ca.is_some()
    }

    /// The times and sizes as the cluster takes them.
    pub fn settings(&self) -> cluster::Settings {
        let millis = |millis: u32| Duration::from_millis(millis.into());
        cluster::Settings {
            heartbeat: millis(self.heartbeat_ms),
            election_min: millis(self.election_min_ms),
            election_max: millis(self.election_max_ms),
            node_timeout: millis(self.node_timeout_ms),
            quorum_wait: millis(self.quorum_wait_ms),
            replace_voter_after: Duration::from_secs(self.replace_voter_seconds.into()),
            voters: self.voters.map(|voters| voters as usize),
            snapshot_after_bytes: self.snapshot_bytes,
        }
    }
}

/// A node's name, as `meerkat@meerkat-0`.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct NodeName(String);

impl NodeName {
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// A node that nobody asks for.
    pub fn localhost() -> NodeName {
        NodeName("meerkat@localhost".to_owned())
    }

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

/// A host with a port, or without.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HostPort {
    host: String,
    port: Option<u16>,
}

impl HostPort {
    pub fn host(&self) -> &str {
        &self.host
    }

    pub fn port(&self) -> Option<u16> {
        self.port
    }

    /// With the port that it is given where it has none, as sockets want it.
    pub fn with_port(&self, port: u16) -> String {
        address(&self.host, self.port.unwrap_or(port))
    }
}

/// `HOST:PORT`, with brackets around an IPv6 address.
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

/// One of the others: where it is, and its name where that is known.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Seed {
    pub name: Option<NodeName>,
    pub place: HostPort,
}

impl FromStr for Seed {
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        let Some((name, place)) = text.split_once('@') else {
            return Ok(Seed {
                name: None,
                place: text.parse()?,
            });
        };
        let place: HostPort = place.parse()?;
        Ok(Seed {
            name: Some(format!("{name}@{}", place.host()).parse()?),
            place,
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
        self.place.fmt(f)
    }
}

/// A host's name or address, as far as a name alone can tell.
fn is_host(host: &str) -> bool {
    let host_char = |char: char| char.is_ascii_alphanumeric() || matches!(char, '.' | '-' | '_');
    let is_name = !host.is_empty() && host.len() <= 253 && host.chars().all(host_char);
    is_name || host.parse::<Ipv6Addr>().is_ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_has_a_name_and_a_host() {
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
    fn a_seed_is_written_as_it_was_read() {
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
        assert_eq!(seed.place.with_port(4369), "[::1]:4369");
        assert_eq!(
            seed.name.map(|name| name.to_string()).as_deref(),
            Some("meerkat@::1")
        );
        for text in ["", "a@", "a:0", "a:b", "a:65536", "[::1", "@a:1", "a b:1"] {
            assert!(text.parse::<Seed>().is_err(), "{text}");
        }
    }
}
