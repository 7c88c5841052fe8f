//! Starts a cluster node: determines its identity, and opens its links, Raft log and Raft thread.

use std::path::Path;
use std::sync::{Arc, OnceLock};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use bytes::Bytes;
use cluster::links::{self, Links, LinksParts};
use cluster::{
    Boot, Disk, Events, Member, MemberParts, MessageReceiver, NodeAddress, NodeId, SessionTable,
    SingleNode,
};
use meerkat_base::random::random_bytes;
use meerkat_net::tls::pem::{self, PemContent};
use meerkat_router::peers::on_server_runtime;
use meerkat_storage::{NodeState, Store};
use meerkat_telemetry::health::{Condition, Health};
use tokio::net::TcpStream;
use tokio::runtime::Handle;
use tokio::sync::watch;

use super::cluster_directory::{ClusterDirectory, JoinState, NodeFile};
use super::error::UnsharedStore;
use super::node_identity::{NodeIdentity, decide_identity};
use super::plan::{ClusterPlan, Credentials, Plan, Role};
use super::raft_thread::RaftThread;
use super::removed_node::RemovedNode;
use super::{
    ClusterMode, ClusterNode, JoinProgress, Membership, OpenError, joining, log_position,
    print_startup_line, upgrading,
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
    /// background, without a timeout.
    pub async fn open(opening: MembershipParts<'_>) -> Result<Arc<Membership>, OpenError> {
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
            return without_database(&opening.plan, &part);
        }
        let condition = opening.health.condition("cluster");
        condition.bad("about to join the cluster");
        let cluster_directory = ClusterDirectory::of(opening.data_dir);
        let known = identify(&opening, &part, &cluster_directory).await?;
        let kind = match known {
            ResolvedIdentity::Out(id) => ClusterMode::Out(outside(&name, id, &condition)),
            ResolvedIdentity::In(marker) => {
                ClusterMode::In(open(&opening, part, cluster_directory, marker, condition).await?)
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
        let cluster = match &kind {
            ClusterMode::In(inner) => inner.member.clone(),
            _ => Arc::new(RemovedNode::new(micros())) as Arc<dyn cluster::Cluster>,
        };
        if let ClusterMode::In(inner) = &kind {
            tokio::spawn(joining::run(inner.clone()));
            tokio::spawn(upgrading::run(inner.clone()));
        }
        Ok(Arc::new(Membership {
            name,
            cluster,
            kind,
        }))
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
fn without_database(plan: &Plan, part: &ClusterPlan) -> Result<Arc<Membership>, OpenError> {
    let name = &plan.name;
    let is_first = match part.role {
        Role::NeverJoins => return Ok(Membership::alone(name.clone())),
        Role::Joins(_) => false,
        Role::Any => part.seeds.is_empty() && part.dns.is_none(),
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
    tracing::warn!(
        "no other node can join this one, because its store is not shared; a cluster needs storage.main = \"postgres\" \
         and storage.postgres.url on all nodes (`meerkatctl db copy` copies the data from SQLite)"
    );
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
        .clear_logs(None)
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

/// Returns whether the address accepts connections. It cannot be this node, whose port is not open
/// yet.
pub(super) async fn accepts_connections(address: &str) -> bool {
    let connecting = async { TcpStream::connect(&*super::lookup(address).await?).await };
    matches!(
        tokio::time::timeout(CONNECT_TIMEOUT, connecting).await,
        Ok(Ok(_))
    )
}

fn outside(name: &meerkat_config::NodeName, id: u32, condition: &Condition) -> super::RemovedSelf {
    let reason = format!(
        "{name} was removed from the cluster (it was node {id}), and will not rejoin automatically: run `meerkatctl cluster join` to add it \
         again"
    );
    tracing::error!("{reason}");
    condition.bad(&reason);
    super::RemovedSelf { reason }
}

async fn open(
    opening: &MembershipParts<'_>,
    part: ClusterPlan,
    cluster_directory: ClusterDirectory,
    marker: NodeFile,
    condition: Condition,
) -> Result<Arc<ClusterNode>, OpenError> {
    let MembershipParts {
        plan,
        config,
        store,
        events,
        receives,
        ..
    } = opening;
    let id = NodeId(marker.id);
    let incarnation = micros();
    let thread = RaftThread::start().map_err(OpenError::SpawnThread)?;
    let known = (!marker.identity.is_empty()).then(|| Bytes::from(marker.identity.clone()));
    let table = Arc::new(SessionTable::default());
    let links = Links::start(LinksParts {
        id: Some(id),
        name: plan.name.to_string(),
        incarnation,
        identity: known,
        software: env!("CARGO_PKG_VERSION").to_owned(),
        version: table.watch_version(),
        listen: config.cluster.listen,
        proof: proof(&part.proof)?,
        raft: thread.handle.clone(),
        messages: Handle::current(),
        bounds: links::Bounds::default(),
        only_private_peers: part.is_cookie_well_known,
        known_addresses: super::hosts_file::known_addresses,
    })
    .map_err(|source| OpenError::Links {
        listen: config.cluster.listen,
        source,
    })?;
    let mut seed = [0; 8];
    random_bytes(&mut seed);
    let parts = MemberParts {
        id,
        peer: NodeAddress {
            name: plan.name.to_string(),
            address: part.address.clone(),
        },
        disk: Disk::Folder(cluster_directory.log(marker.id)),
        transport: links.clone(),
        sender: links.clone(),
        settings: config.cluster.settings(),
        seed: u64::from_le_bytes(seed),
        start: incarnation,
        table,
        events: on_server_runtime(events.clone()),
    };
    let started = thread.run(Member::start(parts)).await;
    let member = Arc::new(started.ok_or(OpenError::ThreadExited)??);
    links.attach(member.answers(), receives.clone());
    let first_term = OnceLock::new();
    if marker.state != JoinState::Joining {
        first_term.get_or_init(|| member.status().term);
    }
    Ok(Arc::new(ClusterNode {
        name: plan.name.clone(),
        id,
        incarnation,
        part,
        directory: cluster_directory,
        store: store.clone(),
        member,
        links,
        thread,
        condition,
        progress: watch::Sender::new(JoinProgress::Joining),
        joined_as: marker,
        leaders: Default::default(),
        first_term,
    }))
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
        } => Ok(links::Proof::Certificates {
            ca: read(ca, "ca", PemContent::Certificates)?,
            certificate: read(certificate, "certificate", PemContent::Certificates)?,
            key: read(key, "key", PemContent::PrivateKey)?,
        }),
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
