//! Starts a cluster node: determines its identity, and opens its links, Raft log and Raft thread.

use std::net::SocketAddr;
use std::path::Path;
use std::sync::{Arc, OnceLock};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use bytes::Bytes;
use cluster::links::{self, Links, LinksParts};
use cluster::wire::{OLDEST, READS};
use cluster::{
    Boot, Disk, Events, Member, MemberParts, MessageReceiver, NodeAddress, NodeId, SessionTable,
    SingleNode,
};
use meerkat_base::build_info::BuildInfo;
use meerkat_base::future::Fut;
use meerkat_base::random::random_bytes;
use meerkat_net::tls::TrustedCas;
use meerkat_net::tls::pem::{self, PemContent};
use meerkat_router::peers::on_server_runtime;
use meerkat_storage::{NodeRow, NodeState, Store};
use meerkat_telemetry::health::{Condition, Health};
use tokio::runtime::Handle;
use tokio::sync::watch;

use super::chain_policy::ClusterCas;
use super::cluster_directory::{ClusterDirectory, JoinState, NodeFile};
use super::error::UnsharedStore;
use super::node_identity::{NodeIdentity, decide_identity};
use super::plan::{ClusterPlan, Credentials, Plan, Role};
use super::raft_settings::raft_settings;
use super::raft_thread::RaftThread;
use super::removed_node::RemovedNode;
use super::well_known_cookie::WellKnownCookiePolicy;
use super::{
    ClusterMode, ClusterNode, JoinProgress, Membership, NonMember, OpenError, clones, joining,
    log_position, print_startup_line, replicated,
};

/// Timeout for detecting another node with the same name.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);

/// The inputs of `Membership::open`.
pub struct MembershipParts<'a> {
    pub plan: Plan,
    pub config: &'a meerkat_config::Config,
    pub data_dir: &'a Path,
    pub store: Arc<dyn Store>,
    pub events: Arc<dyn Events>,
    pub receives: Arc<dyn MessageReceiver>,
    pub health: &'a Health,
}

impl Membership {
    /// Starts the node, and returns as soon as its identity is known. Joining continues in the
    /// background, without a timeout. With a replicated store, a new node also waits for its copy.
    pub fn open(opening: MembershipParts<'_>) -> Fut<'_, Result<Arc<Membership>, OpenError>> {
        Box::pin(async move {
            let name = opening.plan.name.clone();
            let part = opening.plan.cluster.clone();
            let cluster_directory = ClusterDirectory::of(opening.data_dir);
            let opened = Membership::open_planned(opening).await;
            if let (Err(error), Some(part)) = (&opened, part)
                && error.is_refusal()
            {
                print_startup_line(&format!(
                    "Failed clustering {name} with {}",
                    join_target_name(&part)
                ));
                // Undo a `cluster join`, so that the next start does not retry it.
                if let Err(error) = cluster_directory.set_join_target(None) {
                    tracing::warn!(%error, "failed to clear the join target in the data directory");
                }
            }
            opened
        })
    }

    async fn open_planned(opening: MembershipParts<'_>) -> Result<Arc<Membership>, OpenError> {
        let Plan {
            name,
            cluster: part,
            warnings,
        } = opening.plan.clone();
        warnings
            .iter()
            .for_each(|warning| tracing::warn!("{warning}"));
        let Some(part) = part else {
            return Ok(Membership::alone(name));
        };
        if !opening.store.is_shared() {
            return without_database(&opening, &part);
        }
        let condition = opening.health.condition("cluster");
        condition.bad("about to join the cluster");
        if let Some(replica) = opening.store.replica() {
            let (kind, surveyor) = replicated::open(&opening, replica, part, condition).await?;
            return Ok(Membership::of(name, kind, Some(surveyor)));
        }
        let cluster_directory = ClusterDirectory::of(opening.data_dir);
        let known = identify(&opening, &part, &cluster_directory).await?;
        let kind = match known {
            ResolvedIdentity::Out(id) => {
                ClusterMode::Out(NonMember::new(true, condition, describe_removal(&name, id)))
            }
            ResolvedIdentity::In(marker) => {
                let links = NodeLinks::start(&opening, &part, Some(&marker))?;
                let (store, advertised) = (&*opening.store, [part.address.clone()].into());
                if marker.state == JoinState::Member
                    && let Some(address) =
                        clones::find(&links.links, store, &marker, links.incarnation, advertised)
                            .await
                {
                    return Err(OpenError::DuplicateName { name, address });
                }
                let node = links
                    .start_member(&opening, part, marker, Vec::new(), condition)
                    .await?;
                node.spawn_tasks();
                ClusterMode::In(node)
            }
            ResolvedIdentity::Standalone(members) => {
                tracing::warn!(
                    "JOIN_CLUSTER is false, but the database belongs to a cluster ({members}): {name} runs outside that cluster, so \
                     its clients and the cluster's cannot reach each other; give it its own database, or let it join"
                );
                condition.good();
                return Ok(Membership::alone(name));
            }
        };
        Ok(Membership::of(name, kind, None))
    }

    fn of(
        name: meerkat_config::NodeName,
        kind: ClusterMode,
        surveyor: Option<Arc<replicated::Surveyor>>,
    ) -> Arc<Membership> {
        let cluster = match &kind {
            ClusterMode::In(inner) => inner.member.clone(),
            _ => Arc::new(RemovedNode::new(micros())) as Arc<dyn cluster::Cluster>,
        };
        Arc::new(Membership {
            name,
            cluster,
            kind,
            surveyor,
        })
    }

    /// Returns the membership of a single node.
    pub fn alone(name: meerkat_config::NodeName) -> Arc<Membership> {
        Membership::with_cluster(name, Arc::new(SingleNode::new(Boot(micros()))))
    }

    /// Returns the membership of a node whose session table is managed by the caller.
    pub fn with_cluster(
        name: meerkat_config::NodeName,
        cluster: Arc<dyn cluster::Cluster>,
    ) -> Arc<Membership> {
        Arc::new(Membership {
            name,
            cluster,
            kind: ClusterMode::Alone,
            surveyor: None,
        })
    }
}

/// Returns the name of the join target, if there is one, for messages.
fn join_target_name(part: &ClusterPlan) -> String {
    match &part.role {
        Role::Joins(other) => joining::display_name(other),
        Role::Any | Role::Primary | Role::NeverJoins => "others".to_owned(),
    }
}

/// Starts a node whose store is not shared. Only the first node may do so, and no other node can
/// join it.
fn without_database(
    opening: &MembershipParts<'_>,
    part: &ClusterPlan,
) -> Result<Arc<Membership>, OpenError> {
    let name = &opening.plan.name;
    // `replicated::open_store` has kept the store standalone.
    let can_replicate = meerkat_backends::backend(opening.config, opening.data_dir).can_replicate();
    if can_replicate {
        tracing::warn!(
            "this server admits no other node, because it has data from outside a cluster and the cookie is the \
             well-known default; to form a cluster, set CLUSTER_COOKIE (or cluster.cookie) to the same secret on each node"
        );
    }
    let is_first = match part.role {
        Role::NeverJoins => return Ok(Membership::alone(name.clone())),
        Role::Joins(_) => false,
        Role::Any => can_replicate || (part.seeds.is_empty() && part.dns.is_none()),
        Role::Primary => true,
    };
    if !is_first {
        return Err(OpenError::UnsharedStore(UnsharedStore {
            name: name.clone(),
            with: join_target_name(part),
        }));
    }
    print_startup_line(&format!("Meerkat cluster primary node {name}"));
    print_startup_line(&format!("Clustered {name} with {name}"));
    if !can_replicate {
        tracing::warn!(
            "no other node can join this one, because its store is not shared; a cluster needs storage.main = \
             \"sqlite\" or \"postgres\" on all nodes"
        );
    }
    Ok(Membership::alone(name.clone()))
}

enum ResolvedIdentity {
    In(NodeFile),
    /// The node was removed while it was down.
    Out(u32),
    /// The node is configured not to join, but its database has a cluster with these members.
    Standalone(String),
}

async fn identify(
    opening: &MembershipParts<'_>,
    part: &ClusterPlan,
    cluster_directory: &ClusterDirectory,
) -> Result<ResolvedIdentity, OpenError> {
    let name = &opening.plan.name;
    let store = &opening.store;
    super::force_new_cluster::finish_forced_cluster(cluster_directory, &part.address, &**store)
        .await?;
    let marker = cluster_directory
        .read()
        .map_err(|error| OpenError::directory(cluster_directory, error))?;
    let cluster = store.cluster().await?;
    let nodes = store.nodes().await?;
    let has_log = match &marker {
        Some(marker) => log_position::has_whole_log(&**store, cluster_directory, marker.id).await?,
        None => false,
    };
    let before = match decide_identity(
        marker.as_ref(),
        has_log,
        cluster.as_ref(),
        &nodes,
        name.as_str(),
    ) {
        NodeIdentity::Known(marker) => return Ok(ResolvedIdentity::In(marker)),
        NodeIdentity::Removed(id) => return Ok(ResolvedIdentity::Out(id)),
        NodeIdentity::OtherCluster => {
            return Err(OpenError::OtherCluster {
                directory: cluster_directory.path().into(),
            });
        }
        NodeIdentity::New { before } => before,
    };
    let members = nodes
        .iter()
        .filter(|row| row.state == NodeState::Member && row.name != name.as_str());
    let members: Vec<&str> = members.map(|row| row.name.as_str()).collect();
    if part.role == Role::NeverJoins && !members.is_empty() {
        return Ok(ResolvedIdentity::Standalone(members.join(", ")));
    }
    let same_name = nodes
        .iter()
        .find(|row| row.name == name.as_str() && row.state == NodeState::Member);
    if let Some(existing) = same_name
        && accepts_connections(&existing.address).await
    {
        return Err(OpenError::DuplicateName {
            name: name.clone(),
            address: existing.address.clone(),
        });
    }
    if let Some(before) = before {
        store.update_node(before, "", NodeState::Removed).await?;
    }
    cluster_directory
        .clear()
        .map_err(|error| OpenError::directory(cluster_directory, error))?;
    let id = store.register_node(name.as_str(), &part.address).await?;
    let identity = cluster.map(|row| row.identity).unwrap_or_default();
    Ok(ResolvedIdentity::In(NodeFile {
        id,
        name: name.to_string(),
        identity,
        state: JoinState::Joining,
    }))
}

/// Connects to the first address of a peer's `HOST:PORT` that responds. The caller limits the time.
pub async fn connect_tcp(address: &str) -> std::io::Result<tokio::net::TcpStream> {
    let addresses = super::lookup(address).await?;
    let port = addresses.first().map_or(0, std::net::SocketAddr::port);
    meerkat_net::http_client::happy_eyeballs::connect(addresses, port).await
}

/// Returns whether the address accepts connections. It cannot be this node, whose port is not open
/// yet.
pub(super) async fn accepts_connections(address: &str) -> bool {
    matches!(
        tokio::time::timeout(CONNECT_TIMEOUT, connect_tcp(address)).await,
        Ok(Ok(_))
    )
}

pub(super) fn describe_removal(name: &meerkat_config::NodeName, id: u32) -> String {
    format!(
        "{name} was removed from the cluster (it was node {id}), and will not rejoin automatically: run \
         `meerkatctl cluster join NODE` to add it again"
    )
}

/// The links of a node whose Raft is not running yet.
pub(super) struct NodeLinks {
    pub links: Arc<Links>,
    thread: RaftThread,
    table: Arc<SessionTable>,
    pub incarnation: u64,
}

impl NodeLinks {
    /// Opens the cluster port. `marker` is this node's identity, if it is known.
    pub fn start(
        opening: &MembershipParts<'_>,
        part: &ClusterPlan,
        marker: Option<&NodeFile>,
    ) -> Result<NodeLinks, OpenError> {
        let listen = opening.config.cluster.listen;
        let thread = RaftThread::start().map_err(OpenError::SpawnThread)?;
        let table = Arc::new(SessionTable::default());
        let (name, raft) = (&opening.plan.name, thread.handle().clone());
        let parts = LinksParts {
            id: marker.map(|marker| NodeId(marker.id)),
            identity: marker.and_then(known_identity),
            ..links_parts(opening.config, name, part, &table, raft)?
        };
        let incarnation = parts.incarnation;
        let policy = part.is_cookie_well_known.then(|| {
            let policy = WellKnownCookiePolicy::new(&opening.plan.name, &part.role, &opening.store);
            Arc::new(policy) as Arc<dyn links::PeerPolicy>
        });
        let links = Links::start_with_policy(parts, policy);
        Ok(NodeLinks {
            links: links.map_err(|source| OpenError::Links { listen, source })?,
            thread,
            table,
            incarnation,
        })
    }

    /// Starts Raft under the identity in `marker`.
    pub async fn start_member(
        self,
        opening: &MembershipParts<'_>,
        part: ClusterPlan,
        marker: NodeFile,
        sponsors: Vec<NodeRow>,
        condition: Condition,
    ) -> Result<Arc<ClusterNode>, OpenError> {
        let NodeLinks {
            links,
            thread,
            table,
            incarnation,
        } = self;
        let MembershipParts {
            plan,
            config,
            store,
            events,
            receives,
            ..
        } = opening;
        let directory = ClusterDirectory::of(opening.data_dir);
        let id = NodeId(marker.id);
        if let Some(identity) = known_identity(&marker) {
            links.set_identity(identity);
        }
        links.set_id(id);
        let mut seed = [0; 8];
        random_bytes(&mut seed);
        let parts = MemberParts {
            id,
            peer: NodeAddress {
                name: plan.name.to_string(),
                address: part.address.clone(),
            },
            disk: Disk::Folder(directory.log(marker.id)),
            transport: links.clone(),
            sender: links.clone(),
            settings: raft_settings(&config.cluster),
            seed: u64::from_le_bytes(seed),
            start: incarnation,
            table,
            events: on_server_runtime(events.clone()),
        };
        let starting = match store.replica() {
            Some(_) => Member::start_with_records(parts, config.cluster.log_keep_bytes),
            None => Member::start(parts),
        };
        let member = Arc::new(
            thread
                .run(starting)
                .await
                .ok_or(OpenError::ThreadExited)??,
        );
        links.attach(member.answers(), receives.clone());
        let history_condition = opening.health.condition("cluster history");
        history_condition.good();
        let first_term = OnceLock::new();
        if marker.state != JoinState::Joining {
            first_term.get_or_init(|| member.status().term);
        }
        Ok(Arc::new(ClusterNode {
            name: plan.name.clone(),
            id,
            incarnation,
            part,
            directory,
            store: store.clone(),
            member,
            links,
            thread,
            condition,
            history_condition,
            settling_time: Duration::from_secs(1) + 4 * raft_settings(&config.cluster).election_max,
            progress: watch::Sender::new(JoinProgress::Joining),
            joined_as: marker,
            sponsors,
            peer_names: Default::default(),
            diverged_peers: Default::default(),
            unconfirmed_since: Default::default(),
            leaders: Default::default(),
            first_term,
            jobs: Default::default(),
        }))
    }
}

/// Returns the settings for the links of a node that presents no identity.
pub(super) fn links_parts(
    config: &meerkat_config::Config,
    name: &meerkat_config::NodeName,
    part: &ClusterPlan,
    table: &SessionTable,
    raft: Handle,
) -> Result<LinksParts, OpenError> {
    Ok(LinksParts {
        id: None,
        name: name.to_string(),
        incarnation: micros(),
        identity: None,
        software: BuildInfo::current().to_semver(),
        version: table.watch_version(),
        supported: OLDEST..=READS,
        listen: config.cluster.listen,
        proof: proof(&part.proof)?,
        raft,
        messages: Handle::current(),
        bounds: links::Bounds::default(),
        only_private_peers: part.is_cookie_well_known,
        known_addresses: super::hosts_file::known_addresses,
    })
}

fn known_identity(marker: &NodeFile) -> Option<Bytes> {
    (!marker.identity.is_empty()).then(|| marker.identity.clone().into())
}

/// Checks that the links to other nodes could be started with the plan's certificates.
pub fn check_credentials(plan: &ClusterPlan, listen: SocketAddr) -> Result<(), OpenError> {
    Links::check_certificates(&proof(&plan.proof)?)
        .map_err(|source| OpenError::Links { listen, source })
}

fn proof(proof: &Credentials) -> Result<links::Proof, OpenError> {
    let read = |file: &Path, key: &'static str, content| {
        let text = pem::read_clean(file, content).map(String::into_bytes);
        text.map_err(|source| OpenError::Certificate {
            key,
            file: file.into(),
            source,
        })
    };
    match proof {
        Credentials::Cookie(cookie) => Ok(links::Proof::Cookie(cookie.reveal().to_owned())),
        Credentials::Certificates {
            ca,
            certificate,
            key,
        } => {
            let ca = read(ca, "ca", PemContent::Certificates)?;
            let cas = TrustedCas::new(pem::certificates(&ca).unwrap_or_default());
            Ok(links::Proof::Certificates {
                ca,
                certificate: read(certificate, "certificate", PemContent::Certificates)?,
                key: read(key, "key", PemContent::PrivateKey)?,
                policy: Arc::new(ClusterCas::new(cas)),
            })
        }
    }
}

/// Generates the identity of a new cluster.
pub(super) fn random_identity() -> String {
    let mut bytes = [0; 16];
    random_bytes(&mut bytes);
    hex::encode(bytes)
}

fn micros() -> u64 {
    SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .map_or(1, |since| since.as_micros() as u64)
}
