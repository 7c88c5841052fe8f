//! Derives this node's name and the nodes that it joins from the configuration, the container
//! environment and the host name.
//!
//! This is a pure function, so that every documented rule can be tested. A host named `PREFIX-n` is
//! clustered only on request: with `MEERKAT_CLUSTER_BY_HOSTNAME=true`, or another variable of
//! [`VARIABLES`]. A plain server on a host named `runner-3` runs as a single node.

use std::collections::BTreeMap;
use std::path::PathBuf;

use meerkat_config::{HostPort, NodeName, Secret, Seed, is_well_known};

/// The environment variables that a container can use instead of `[cluster]`.
pub const VARIABLES: [&str; 8] = [
    BY_HOSTNAME,
    "MASTER_ORDINAL",
    "CLUSTER_WITH",
    "JOIN_CLUSTER",
    "NODE_TYPE",
    "NODE_NAME",
    "NODE_HOST",
    "CLUSTER_COOKIE",
];

/// Set in container images, where a numbered host name indicates a cluster.
const BY_HOSTNAME: &str = "MEERKAT_CLUSTER_BY_HOSTNAME";
/// The cookie that an image uses if none is configured.
const WELL_KNOWN_COOKIE: &str = "meerkat";
/// The default of MongooseIM's image and chart, which deployments have copied.
const MONGOOSEIM_COOKIE: &str = "mongooseim";

/// The environment variables and host names of this process.
#[derive(Debug, Clone, Default)]
pub struct HostEnvironment {
    /// The variables of [`VARIABLES`] that are set and not empty.
    pub variables: BTreeMap<String, String>,
    /// The host name as the system reports it, short or fully qualified.
    pub host: String,
    /// The fully qualified host name, if it is known.
    pub full_host: Option<String>,
}

/// This node's name and cluster settings.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Plan {
    pub name: NodeName,
    /// `None` for a single node.
    pub cluster: Option<ClusterPlan>,
    /// Warnings that are logged at each start.
    pub warnings: Vec<String>,
}

/// The settings of a node that takes part in a cluster.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ClusterPlan {
    /// The advertised address, `HOST:PORT`.
    pub address: String,
    pub role: Role,
    /// The other nodes listed in the configuration.
    pub seeds: Vec<PeerNode>,
    /// A DNS name that resolves to the addresses of the other nodes.
    pub dns: Option<String>,
    pub proof: Credentials,
    /// Whether the cookie is a well-known default, which admits no peer by itself
    /// (`well_known_cookie.rs`).
    pub is_cookie_well_known: bool,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Role {
    /// The node creates the cluster if none exists yet.
    Primary,
    /// The node never creates a cluster. It joins through this node or any other that it knows.
    Joins(PeerNode),
    /// The first node to start creates the cluster.
    Any,
    /// The node creates a cluster and admits nodes that join it, but never joins another.
    NeverJoins,
}

/// Another node: its address, and its name if known.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PeerNode {
    pub name: Option<NodeName>,
    pub address: String,
}

/// The credentials with which nodes authenticate each other.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Credentials {
    Cookie(Secret),
    Certificates {
        ca: PathBuf,
        certificate: PathBuf,
        key: PathBuf,
    },
}

/// Invalid cluster settings, with which the node cannot start.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PlanError {
    /// An environment variable has an invalid value.
    #[error("{name}: must be {wanted}, not {found:?}")]
    Variable {
        name: &'static str,
        found: String,
        wanted: &'static str,
    },
    /// The name and host do not form a valid node name.
    #[error("{0:?} is not a valid node name: check NODE_NAME, NODE_HOST and the host name")]
    Name(String),
    /// The setting `by` requires a cluster, but no cookie or certificates are configured.
    #[error(
        "{by} requires a cluster, but the nodes have no credentials to authenticate each other: \
         set CLUSTER_COOKIE (or cluster.cookie) to the same secret on each of them"
    )]
    NoCredentials { by: &'static str },
}

/// Determines the node's name, peers, credentials and advertised address. Errors and warnings never
/// contain the cookie.
pub fn plan(
    host_environment: &HostEnvironment,
    config: &meerkat_config::Cluster,
) -> Result<Plan, PlanError> {
    let own = OwnName::of(host_environment, config.node.as_ref())?;
    let name = own.node(&own.host)?;
    let mut warnings = Vec::new();
    if own.is_short_for_full {
        warnings.push(format!(
            "NODE_TYPE is name, but the fully qualified name of this host is unknown: using {name}"
        ));
    }
    let part = match (
        Discovery::of(host_environment, config, &own)?,
        proof(host_environment, config),
    ) {
        (None, _) | (Some(Discovery::InboundOnly), None) => None,
        (Some(others), Some(proof)) => Some(part(&name, others, proof, config)),
        (Some(Discovery::With(_)), None) => {
            return Err(PlanError::NoCredentials { by: "CLUSTER_WITH" });
        }
        (Some(Discovery::Configured), None) => {
            return Err(PlanError::NoCredentials {
                by: "cluster.seeds",
            });
        }
        (Some(Discovery::Numbered { .. }), None) => {
            let reason = "the host name indicates a cluster node, but CLUSTER_COOKIE is not set";
            warnings.push(format!("{reason}: running as a single node"));
            None
        }
    };
    if part.as_ref().is_some_and(|part| part.is_cookie_well_known) {
        warnings.push(
            "the cluster cookie is a well-known default, so peers must have private addresses, and a cluster on SQLite \
             that has accounts admits only its members and hosts named NAME-N; set CLUSTER_COOKIE (or \
             cluster.cookie) to the same secret on each node"
                .to_owned(),
        );
    }
    Ok(Plan {
        name,
        cluster: part,
        warnings,
    })
}

/// The way in which a node finds its peers.
enum Discovery {
    /// The node joins no other node, but others may join it.
    InboundOnly,
    /// `CLUSTER_WITH` names a peer.
    With(NodeName),
    /// The peers have numbered host names, like this node.
    Numbered { primary: NodeName },
    /// The configuration has the peers, or their shared credentials.
    Configured,
}

impl Discovery {
    /// Returns `None` for a single node.
    fn of(
        host_environment: &HostEnvironment,
        config: &meerkat_config::Cluster,
        own: &OwnName,
    ) -> Result<Option<Discovery>, PlanError> {
        let by_host_name = host_environment.flag(BY_HOSTNAME)?;
        if host_environment.flag("JOIN_CLUSTER")? == Some(false) {
            return Ok(Some(Discovery::InboundOnly));
        }
        if let Some(with) = host_environment.text("CLUSTER_WITH") {
            let wanted = "a node's name, as meerkat@meerkat-1";
            return with
                .parse()
                .map(Discovery::With)
                .map(Some)
                .map_err(|()| host_environment.invalid_value("CLUSTER_WITH", wanted));
        }
        let master = match host_environment.text("MASTER_ORDINAL") {
            Some(text) => ordinal(text)
                .ok_or_else(|| host_environment.invalid_value("MASTER_ORDINAL", "a number"))?,
            None => 1,
        };
        let is_container = || {
            VARIABLES
                .iter()
                .any(|name| host_environment.text(name).is_some())
        };
        if by_host_name.unwrap_or_else(is_container)
            && let Some((prefix, _, tail)) = numbered(&own.host)
        {
            return Ok(Some(Discovery::Numbered {
                primary: own.node(&format!("{prefix}-{master}{tail}"))?,
            }));
        }
        // A cookie in the environment alone does not enable clustering for a node without known
        // peers.
        let is_configured = !config.seeds.is_empty() || config.dns.is_some() || config.is_enabled();
        Ok(is_configured.then_some(Discovery::Configured))
    }
}

/// Determines this node's advertised address and the addresses of its peers.
fn part(
    name: &NodeName,
    others: Discovery,
    proof: Credentials,
    config: &meerkat_config::Cluster,
) -> ClusterPlan {
    let port = config.listen.port();
    let address = match &config.advertise {
        Some(host_port) => host_port.with_port(port),
        None => meerkat_config::address(name.host(), port),
    };
    let role = match others {
        Discovery::With(with) | Discovery::Numbered { primary: with } if with != *name => {
            Role::Joins(PeerNode {
                address: meerkat_config::address(with.host(), port),
                name: Some(with),
            })
        }
        Discovery::With(_) | Discovery::Numbered { .. } => Role::Primary,
        Discovery::InboundOnly => Role::NeverJoins,
        Discovery::Configured => Role::Any,
    };
    let seed = |seed: &Seed| PeerNode {
        name: seed.name.clone(),
        address: seed.address.with_port(port),
    };
    let seeds = config
        .seeds
        .iter()
        .map(seed)
        .filter(|other| other.address != address)
        .collect();
    let dns = config
        .dns
        .as_ref()
        .map(|host_port: &HostPort| host_port.with_port(port));
    let is_cookie_well_known = matches!(&proof, Credentials::Cookie(cookie)
        if is_well_known(cookie.reveal()) || cookie.reveal() == MONGOOSEIM_COOKIE);
    ClusterPlan {
        address,
        role,
        seeds,
        dns,
        proof,
        is_cookie_well_known,
    }
}

/// Returns the credentials for authenticating peers. An image falls back to the default cookie.
fn proof(
    host_environment: &HostEnvironment,
    config: &meerkat_config::Cluster,
) -> Option<Credentials> {
    if let Some(cookie) = host_environment.text("CLUSTER_COOKIE") {
        return Some(Credentials::Cookie(Secret::new(cookie)));
    }
    if let (Some(ca), Some(certificate), Some(key)) = (&config.ca, &config.certificate, &config.key)
    {
        let ca = ca.clone();
        let certificate = certificate.clone();
        let key = key.clone();
        return Some(Credentials::Certificates {
            ca,
            certificate,
            key,
        });
    }
    let is_image = host_environment.text(BY_HOSTNAME) == Some("true");
    let well_known = is_image.then(|| Secret::new(WELL_KNOWN_COOKIE));
    config
        .cookie
        .clone()
        .or(well_known)
        .map(Credentials::Cookie)
}

/// This node's name, from the configuration and the environment.
struct OwnName {
    name: String,
    host: String,
    /// Whether the fully qualified name was requested but is unknown.
    is_short_for_full: bool,
}

impl OwnName {
    fn of(
        host_environment: &HostEnvironment,
        configured: Option<&NodeName>,
    ) -> Result<OwnName, PlanError> {
        let is_explicit = ["NODE_TYPE", "NODE_NAME", "NODE_HOST"]
            .iter()
            .any(|name| host_environment.text(name).is_some());
        if let Some((name, host)) = configured
            .filter(|_| !is_explicit)
            .and_then(|name| name.as_str().split_once('@'))
        {
            return Ok(OwnName {
                name: name.to_owned(),
                host: host.to_owned(),
                is_short_for_full: false,
            });
        }
        let short = || {
            host_environment
                .host
                .split('.')
                .next()
                .filter(|host| !host.is_empty())
                .unwrap_or("localhost")
        };
        let found = match host_environment.text("NODE_TYPE") {
            None | Some("sname") => short(),
            Some("name") => host_environment
                .full_host
                .as_deref()
                .unwrap_or(&host_environment.host),
            Some(_) => return Err(host_environment.invalid_value("NODE_TYPE", "sname or name")),
        };
        let host = host_environment
            .text("NODE_HOST")
            .unwrap_or(found)
            .to_owned();
        let name = host_environment
            .text("NODE_NAME")
            .unwrap_or("meerkat")
            .to_owned();
        let is_full = host_environment.full_host.is_some()
            || host_environment.host.contains('.')
            || host_environment.text("NODE_HOST").is_some();
        Ok(OwnName {
            name,
            host,
            is_short_for_full: host_environment.text("NODE_TYPE") == Some("name") && !is_full,
        })
    }

    fn node(&self, host: &str) -> Result<NodeName, PlanError> {
        let name = format!("{}@{host}", self.name);
        name.parse().map_err(|()| PlanError::Name(name))
    }
}

/// Returns whether two host names are the same, apart from their numbers.
pub(crate) fn are_siblings<'a>(one: &'a str, other: &'a str) -> bool {
    let stem = |host: &'a str| numbered(host).map(|(prefix, _, tail)| (prefix, tail));
    stem(one).is_some() && stem(one) == stem(other)
}

/// Splits `PREFIX-n.tail`. The prefix may contain dashes. The tail starts with its dot, or is
/// empty.
fn numbered(host: &str) -> Option<(&str, u32, &str)> {
    let (first, tail) = host.split_at(host.find('.').unwrap_or(host.len()));
    let (prefix, number) = first.rsplit_once('-')?;
    (!prefix.is_empty()).then_some((prefix, ordinal(number)?, tail))
}

/// Parses a number in canonical form only: `meerkat-01` is not `meerkat-1`.
fn ordinal(text: &str) -> Option<u32> {
    text.parse::<u32>()
        .ok()
        .filter(|number| number.to_string() == text)
}

impl HostEnvironment {
    fn text(&self, name: &str) -> Option<&str> {
        self.variables
            .get(name)
            .map(String::as_str)
            .filter(|text| !text.is_empty())
    }

    fn flag(&self, name: &'static str) -> Result<Option<bool>, PlanError> {
        match self.text(name) {
            None => Ok(None),
            // MongooseIM's image accepts these values too.
            Some("true" | "1") => Ok(Some(true)),
            Some("false" | "0" | "no") => Ok(Some(false)),
            Some(_) => Err(self.invalid_value(name, "true or false")),
        }
    }

    /// Returns the error for a variable with an invalid value.
    fn invalid_value(&self, name: &'static str, wanted: &'static str) -> PlanError {
        PlanError::Variable {
            name,
            found: self.text(name).unwrap_or_default().to_owned(),
            wanted,
        }
    }
}

#[cfg(test)]
mod tests;
