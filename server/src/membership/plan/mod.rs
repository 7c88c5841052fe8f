//! Who this node is, and whom it joins: from the configuration, the environment of a container, and the host's name.
//!
//! A pure function, so that each line of the contract with operators can be tested. A host that is called `PREFIX-n` is
//! one of several only where something says so: `MEERKAT_CLUSTER_BY_HOSTNAME=true`, or another variable of
//! [`VARIABLES`]. A bare server on a host called `runner-3` stands alone.

use std::collections::BTreeMap;
use std::path::PathBuf;

use meerkat_config::{HostPort, NodeName, Secret, Seed, is_well_known};

/// What a container may be given instead of `[cluster]`.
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

/// Set in images, in which a host's name means what it says.
const BY_HOSTNAME: &str = "MEERKAT_CLUSTER_BY_HOSTNAME";
/// What an image uses that was given no cookie.
const WELL_KNOWN_COOKIE: &str = "meerkat";

/// What the process finds around itself.
#[derive(Debug, Clone, Default)]
pub struct HostEnvironment {
    /// The variables of [`VARIABLES`] that are set, without those that are empty.
    pub variables: BTreeMap<String, String>,
    /// The host's name as it stands, short or in full.
    pub host: String,
    /// The host's name in full, where it is known.
    pub full_host: Option<String>,
}

/// Who this node is.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Plan {
    pub name: NodeName,
    /// `None`: it stands alone.
    pub part: Option<Part>,
    /// What an operator is told at each start, a sentence each.
    pub warnings: Vec<String>,
}

/// Its part in a cluster.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Part {
    /// Where the others reach it, `HOST:PORT`.
    pub address: String,
    pub role: Role,
    /// Others, where the configuration names them.
    pub seeds: Vec<Other>,
    /// A name with an address for each of the others.
    pub dns: Option<String>,
    pub proof: Proof,
    /// Everybody knows the cookie: only private addresses are spoken to.
    pub is_cookie_well_known: bool,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Role {
    /// The one that begins, where there is no cluster yet.
    Primary,
    /// It never begins one: it joins this one, or by whomever else it knows.
    Joins(Other),
    /// Whoever comes first begins.
    Any,
    /// It begins one and takes in who names it, and never joins another.
    JoinsNobody,
}

/// Another node: where it is, and its name where that is known.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Other {
    pub name: Option<NodeName>,
    pub address: String,
}

/// By what nodes know each other.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Proof {
    Cookie(Secret),
    Certificates {
        ca: PathBuf,
        certificate: PathBuf,
        key: PathBuf,
    },
}

/// What makes no sense, and so cannot be started with.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PlanError {
    /// A variable has a value that it cannot have.
    Variable {
        name: &'static str,
        found: String,
        wanted: &'static str,
    },
    /// The parts do not make a name.
    Name(String),
    /// A cluster was asked for, and nothing is there by which nodes would know each other.
    NoProof { by: &'static str },
}

/// Which others it is to be one of, by what they know each other, and where they reach it. (The cookie is never in an error
/// or a warning.)
pub fn plan(around: &HostEnvironment, config: &meerkat_config::Cluster) -> Result<Plan, PlanError> {
    let own = OwnName::of(around, config.node.as_ref())?;
    let name = own.node(&own.host)?;
    let mut warnings = Vec::new();
    if own.is_short_for_full {
        warnings.push(format!(
            "NODE_TYPE is name, and no full name of this host is known: it is {name}"
        ));
    }
    let part = match (Others::of(around, config, &own)?, proof(around, config)) {
        (None, _) | (Some(Others::WhoeverComes), None) => None,
        (Some(others), Some(proof)) => Some(part(&name, others, proof, config)),
        (Some(Others::With(_)), None) => return Err(PlanError::NoProof { by: "CLUSTER_WITH" }),
        (Some(Others::Configured), None) => {
            return Err(PlanError::NoProof {
                by: "cluster.seeds",
            });
        }
        (Some(Others::Numbered { .. }), None) => {
            let why =
                "this host's name says that it is one of several, and there is no CLUSTER_COOKIE";
            warnings.push(format!("{why}: it stands alone"));
            None
        }
    };
    if part.as_ref().is_some_and(|part| part.is_cookie_well_known) {
        warnings.push(
            "the cluster's cookie is one that everybody knows: only nodes with private addresses are spoken to; set \
             CLUSTER_COOKIE (or cluster.cookie) to the same secret on each node"
                .to_owned(),
        );
    }
    Ok(Plan {
        name,
        part,
        warnings,
    })
}

/// The others that a node is to be one of, as far as that is said.
enum Others {
    /// It joins nobody, and others may join it.
    WhoeverComes,
    /// `CLUSTER_WITH` names one of them.
    With(NodeName),
    /// Their hosts are numbered, as this one is.
    Numbered { primary: NodeName },
    /// The configuration names them, or the secret that they share.
    Configured,
}

impl Others {
    /// `None`: the node stands alone.
    fn of(
        around: &HostEnvironment,
        config: &meerkat_config::Cluster,
        own: &OwnName,
    ) -> Result<Option<Others>, PlanError> {
        let by_host_name = around.flag(BY_HOSTNAME)?;
        if around.flag("JOIN_CLUSTER")? == Some(false) {
            return Ok(Some(Others::WhoeverComes));
        }
        if let Some(with) = around.text("CLUSTER_WITH") {
            let wanted = "a node's name, as meerkat@meerkat-1";
            return with
                .parse()
                .map(Others::With)
                .map(Some)
                .map_err(|()| around.wrong("CLUSTER_WITH", wanted));
        }
        let master = match around.text("MASTER_ORDINAL") {
            Some(text) => {
                ordinal(text).ok_or_else(|| around.wrong("MASTER_ORDINAL", "a number"))?
            }
            None => 1,
        };
        let is_container = || VARIABLES.iter().any(|name| around.text(name).is_some());
        if by_host_name.unwrap_or_else(is_container)
            && let Some((prefix, _, tail)) = numbered(&own.host)
        {
            return Ok(Some(Others::Numbered {
                primary: own.node(&format!("{prefix}-{master}{tail}"))?,
            }));
        }
        // A cookie of the environment alone makes no cluster of a node that knows nobody.
        let is_configured = !config.seeds.is_empty() || config.dns.is_some() || config.is_several();
        Ok(is_configured.then_some(Others::Configured))
    }
}

/// Where the others reach this node, and where it looks for them.
fn part(name: &NodeName, others: Others, proof: Proof, config: &meerkat_config::Cluster) -> Part {
    let port = config.listen.port();
    let address = match &config.advertise {
        Some(place) => place.with_port(port),
        None => meerkat_config::address(name.host(), port),
    };
    let role = match others {
        Others::With(with) | Others::Numbered { primary: with } if with != *name => {
            Role::Joins(Other {
                address: meerkat_config::address(with.host(), port),
                name: Some(with),
            })
        }
        Others::With(_) | Others::Numbered { .. } => Role::Primary,
        Others::WhoeverComes => Role::JoinsNobody,
        Others::Configured => Role::Any,
    };
    let seed = |seed: &Seed| Other {
        name: seed.name.clone(),
        address: seed.place.with_port(port),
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
        .map(|place: &HostPort| place.with_port(port));
    let is_cookie_well_known =
        matches!(&proof, Proof::Cookie(cookie) if is_well_known(cookie.reveal()));
    Part {
        address,
        role,
        seeds,
        dns,
        proof,
        is_cookie_well_known,
    }
}

/// By what it knows the others; an image always has something.
fn proof(around: &HostEnvironment, config: &meerkat_config::Cluster) -> Option<Proof> {
    if let Some(cookie) = around.text("CLUSTER_COOKIE") {
        return Some(Proof::Cookie(Secret::new(cookie)));
    }
    if let (Some(ca), Some(certificate), Some(key)) = (&config.ca, &config.certificate, &config.key)
    {
        let (ca, certificate, key) = (ca.clone(), certificate.clone(), key.clone());
        return Some(Proof::Certificates {
            ca,
            certificate,
            key,
        });
    }
    let is_image = around.text(BY_HOSTNAME) == Some("true");
    let well_known = is_image.then(|| Secret::new(WELL_KNOWN_COOKIE));
    config.cookie.clone().or(well_known).map(Proof::Cookie)
}

/// This node's name, as the configuration and the environment say.
struct OwnName {
    name: String,
    host: String,
    /// The full name was asked for, and is not known.
    is_short_for_full: bool,
}

impl OwnName {
    fn of(around: &HostEnvironment, configured: Option<&NodeName>) -> Result<OwnName, PlanError> {
        let is_given = ["NODE_TYPE", "NODE_NAME", "NODE_HOST"]
            .iter()
            .any(|name| around.text(name).is_some());
        if let Some((name, host)) = configured
            .filter(|_| !is_given)
            .and_then(|name| name.as_str().split_once('@'))
        {
            return Ok(OwnName {
                name: name.to_owned(),
                host: host.to_owned(),
                is_short_for_full: false,
            });
        }
        let short = || {
            around
                .host
                .split('.')
                .next()
                .filter(|host| !host.is_empty())
                .unwrap_or("localhost")
        };
        let found = match around.text("NODE_TYPE") {
            None | Some("sname") => short(),
            Some("name") => around.full_host.as_deref().unwrap_or(&around.host),
            Some(_) => return Err(around.wrong("NODE_TYPE", "sname or name")),
        };
        let host = around.text("NODE_HOST").unwrap_or(found).to_owned();
        let name = around.text("NODE_NAME").unwrap_or("meerkat").to_owned();
        let is_full = around.full_host.is_some()
            || around.host.contains('.')
            || around.text("NODE_HOST").is_some();
        Ok(OwnName {
            name,
            host,
            is_short_for_full: around.text("NODE_TYPE") == Some("name") && !is_full,
        })
    }

    fn node(&self, host: &str) -> Result<NodeName, PlanError> {
        let name = format!("{}@{host}", self.name);
        name.parse().map_err(|()| PlanError::Name(name))
    }
}

/// `PREFIX-n.tail` in its parts; the prefix may have dashes, the tail begins with its dot or is empty.
fn numbered(host: &str) -> Option<(&str, u32, &str)> {
    let (first, tail) = host.split_at(host.find('.').unwrap_or(host.len()));
    let (prefix, number) = first.rsplit_once('-')?;
    Some((prefix, ordinal(number)?, tail)).filter(|_| !prefix.is_empty())
}

/// A number as it would be written: `meerkat-01` is no `meerkat-1`.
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
            Some("true") => Ok(Some(true)),
            Some("false") => Ok(Some(false)),
            Some(_) => Err(self.wrong(name, "true or false")),
        }
    }

    /// The error of a variable whose value makes no sense.
    fn wrong(&self, name: &'static str, wanted: &'static str) -> PlanError {
        PlanError::Variable {
            name,
            found: self.text(name).unwrap_or_default().to_owned(),
            wanted,
        }
    }
}

impl std::fmt::Display for PlanError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            PlanError::Variable {
                name,
                found,
                wanted,
            } => {
                write!(f, "{name}: must be {wanted}, not {found:?}")
            }
            PlanError::Name(name) => {
                write!(
                    f,
                    "{name:?} cannot be a node's name: look at NODE_NAME, NODE_HOST and the host's name"
                )
            }
            PlanError::NoProof { by } => {
                write!(
                    f,
                    "{by} asks for a cluster, and there is nothing by which nodes would know each other: set "
                )?;
                f.write_str("CLUSTER_COOKIE (or cluster.cookie) to the same secret on each of them")
            }
        }
    }
}

impl std::error::Error for PlanError {}

#[cfg(test)]
mod tests;
