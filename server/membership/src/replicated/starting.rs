//! Starts a node that has its own copy of the database: determines its identity from its data
//! directory and the other nodes, starts Raft, and waits for a usable copy.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use cluster::links::ConnectError;
use futures_util::future::join_all;
use meerkat_base::task::Task;
use meerkat_base::time::Clock;
use meerkat_config::permissions::TOKEN_KEY_FILE;
use meerkat_storage::replica::{Replica, ReplicaContent, ReplicaParts};
use meerkat_storage::{ClusterRow, NodeRow, NodeState, StoreError, replicated_blobs};
use meerkat_telemetry::health::Condition;
use tokio::time::{sleep, timeout};

use super::answering::MembershipService;
use super::calls::Calls;
use super::protocol::Greeting;
use super::{greeting, stepping_down};
use crate::cluster_directory::{ClusterDirectory, JoinState, NodeFile, remove};
use crate::force_new_cluster::finish_forced_cluster;
use crate::joining::{display_name, is_final};
use crate::opening::{NodeLinks, outside, random_identity};
use crate::{
    ClusterMode, ClusterNode, ClusterPlan, JoinProgress, MembershipParts, OpenError, Role,
    log_position, print_startup_line,
};

/// The time for which a node listens for an existing cluster before it creates one.
const LISTEN_TIME: Duration = Duration::from_secs(2);
const PROBE_TIMEOUT: Duration = Duration::from_secs(1);
/// The time for which a returning member waits for a quorum before it starts without one.
const QUORUM_WAIT: Duration = Duration::from_secs(2);

pub(super) struct Starting<'a> {
    pub opening: &'a MembershipParts<'a>,
    pub part: &'a ClusterPlan,
    pub condition: &'a Condition,
    pub service: Arc<MembershipService>,
    replica: &'a dyn Replica,
    pub directory: ClusterDirectory,
    links: &'a NodeLinks,
}

enum ResolvedIdentity {
    /// The node's identity, and the members through which it joins if it is new.
    In(NodeFile, Vec<NodeRow>),
    /// The node with this id was removed while it was down.
    Out(u32),
}

/// Returns whether this node creates the cluster if none exists.
pub(super) fn may_create_cluster(part: &ClusterPlan) -> bool {
    match &part.role {
        Role::Primary | Role::NeverJoins => true,
        Role::Joins(_) => false,
        Role::Any if part.seeds.is_empty() => part.dns.is_none(),
        Role::Any => part.seeds.iter().all(|seed| part.address < seed.address),
    }
}

/// Starts the node. Returns once its store can be read, which for a new node takes a quorum.
pub async fn open(
    opening: &MembershipParts<'_>,
    replica: &dyn Replica,
    part: ClusterPlan,
    condition: Condition,
) -> Result<ClusterMode, OpenError> {
    let store = opening.health.condition("store");
    store.bad("waiting for the cluster");
    let links = NodeLinks::start(opening, &part, None)?;
    let calls = Calls::start(&links.links);
    let only_cluster = opening.health.condition("cluster identity");
    let service = MembershipService::start(calls.clone(), opening.store.clone(), only_cluster);
    let starting = Starting {
        opening,
        part: &part,
        condition: &condition,
        service: service.clone(),
        replica,
        directory: ClusterDirectory::of(opening.data_dir),
        links: &links,
    };
    let identity = starting
        .identify()
        .await
        .inspect_err(|_| links.links.stop())?;
    let (marker, sponsors) = match identity {
        ResolvedIdentity::In(marker, sponsors) => (marker, sponsors),
        ResolvedIdentity::Out(id) => {
            links.links.stop();
            return Ok(ClusterMode::Out(outside(
                &opening.plan.name,
                id,
                &condition,
            )));
        }
    };
    let node = links
        .start_member(opening, part, marker, sponsors, condition)
        .await?;
    calls.node.get_or_init(|| Arc::downgrade(&node));
    replica.start(ReplicaParts {
        node: node.id,
        identity: node.joined_as.identity.clone(),
        log: node.member.records(),
        calls,
    });
    node.spawn_tasks();
    Task::job("peer greetings").spawn(greeting::run(node.clone(), service));
    Task::job("leadership transfer").spawn(stepping_down::run(node.clone()));
    until_readable(&node, replica, &store).await?;
    Ok(ClusterMode::In(node))
}

/// Waits until the replica is ready. A returning member without a quorum starts on its file as that
/// is, so that an operator can reach it.
async fn until_readable(
    node: &ClusterNode,
    replica: &dyn Replica,
    store: &Condition,
) -> Result<(), OpenError> {
    let own = ReplicaContent::Cluster(node.joined_as.identity.clone());
    while timeout(QUORUM_WAIT, replica.until_ready()).await.is_err() {
        let status = replica.status();
        let progress = node.progress.borrow().clone();
        let is_waiting = status.is_copying && !progress.is_over();
        if node.joined_as.state == JoinState::Member
            && !is_waiting
            && replica.content().await? == own
        {
            break;
        }
        if let JoinProgress::Out(reason) | JoinProgress::Refused(reason) = progress {
            return Err(OpenError::NotAdmitted(reason));
        }
        if node.member.status().is_dead {
            return Err(OpenError::LogFailed(node.directory.path().into()));
        }
        store.bad(
            status
                .error
                .unwrap_or_else(|| "waiting for a copy of the database".to_owned()),
        );
    }
    Ok(())
}

impl Starting<'_> {
    async fn identify(&self) -> Result<ResolvedIdentity, OpenError> {
        let store = &*self.opening.store;
        let failed = |error| OpenError::directory(&self.directory, error);
        if self.directory.is_discard_requested() {
            return self.join_and_discard().await;
        }
        finish_forced_cluster(&self.directory, &self.part.address, store).await?;
        let marker = self.directory.read().map_err(failed)?;
        let content = self.replica.content().await?;
        let (cluster, mut others) = match content {
            ReplicaContent::Cluster(_) => (store.cluster().await?, store.nodes().await?),
            _ => (None, Vec::new()),
        };
        let name = self.opening.plan.name.as_str();
        let own_id = marker.as_ref().map(|marker| marker.id);
        others.retain(|row| {
            row.state == NodeState::Member && row.name != name && Some(row.id) != own_id
        });

        let marker = marker.filter(|marker| match (&content, marker.state) {
            (_, JoinState::Joining) | (ReplicaContent::Standalone, _) => false,
            (ReplicaContent::Cluster(identity), _) => *identity == marker.identity,
            (ReplicaContent::Empty | ReplicaContent::Damaged(_), state) => {
                state == JoinState::Member
            }
        });
        let Some(marker) = marker else {
            return self.identify_new(content, cluster, &others).await;
        };
        let log = self.directory.log(marker.id);
        let has_log = self.has_usable_log(&log, &others).await?;
        if marker.name == name && (has_log || marker.state == JoinState::Bootstrapping) {
            if let Some(identity) = self
                .check_with_members(marker, cluster.as_ref(), &others)
                .await?
            {
                return Ok(identity);
            }
        } else if has_log && others.is_empty() {
            // The only member was renamed, and creates the cluster again under its new name.
            self.replica.apply_stored_log(&log).await?;
        }
        self.identify_new(content, cluster, &others).await
    }

    /// Moves a corrupt log aside. The node has then lost its votes, and must join as a new one.
    async fn has_usable_log(&self, folder: &Path, others: &[NodeRow]) -> Result<bool, OpenError> {
        let file = folder.join("raft.redb");
        if !file.exists() {
            return Ok(false);
        }
        let Some(reason) = cluster::log_damage(folder.to_owned()).await else {
            return Ok(true);
        };
        if others.is_empty() {
            return Err(OpenError::DamagedLog { file, reason });
        }
        let name = format!("raft.redb.damaged-{}", Clock::System.now());
        let kept = self.opening.data_dir.join(name);
        std::fs::rename(&file, &kept)
            .map_err(|error| OpenError::directory(&self.directory, error))?;
        tracing::warn!(
            reason, path = %kept.display(),
            "the Raft log is damaged, so this node joins as a new node"
        );
        Ok(false)
    }

    /// Completes `cluster join`. If the cluster refuses this node, its next start is as before.
    async fn join_and_discard(&self) -> Result<ResolvedIdentity, OpenError> {
        let failed = |error| OpenError::directory(&self.directory, error);
        if let Role::Joins(other) = &self.part.role {
            let (name, with) = (&self.opening.plan.name, display_name(other));
            print_startup_line(&format!("Meerkat node {name} joining {with}"));
        }
        let identity = match self.enroll(None, &[]).await {
            Ok(enrolled) => {
                self.set_data_aside().await?;
                // The cluster would adopt this key if it is the oldest, and so end all its tokens.
                remove(&self.opening.data_dir.join(TOKEN_KEY_FILE)).map_err(failed)?;
                let identity = enrolled.cluster.identity;
                let marker = self.begin_as(enrolled.id, identity, JoinState::Joining)?;
                Ok(ResolvedIdentity::In(marker, enrolled.members))
            }
            Err(refusal) => {
                self.directory.set_join_target(None).map_err(failed)?;
                Err(refusal)
            }
        };
        self.directory
            .set_discard_requested(false)
            .map_err(failed)?;
        identity
    }

    /// Asks the other members about this returning node. Returns `None` if its data directory was
    /// restored from a backup, and has thus lost votes and entries.
    async fn check_with_members(
        &self,
        marker: NodeFile,
        cluster: Option<&ClusterRow>,
        others: &[NodeRow],
    ) -> Result<Option<ResolvedIdentity>, OpenError> {
        // The backup may be from before the others joined. They then greet this node.
        if others.is_empty() && marker.state == JoinState::Member {
            self.find_cluster().await;
        }
        if let Some(cluster) = cluster {
            let log_positions = log_position::recorded_for_members(&*self.opening.store);
            let greeting = Greeting {
                id: marker.id,
                name: marker.name.clone(),
                address: self.part.address.clone(),
                begun: cluster.begun,
                log_positions: log_positions.await.unwrap_or_default(),
                has_quorum: false,
            };
            let candidates = self.candidates(others).await.into_iter();
            let addresses: Vec<String> = candidates.map(|other| other.address).collect();
            let standing = greeting::greet(&self.service.calls, greeting, &addresses).await;
            if standing.is_removed {
                return Ok(Some(ResolvedIdentity::Out(marker.id)));
            }
            if let Some(recorded) = standing.log_position
                && !log_position::has_reached(&self.directory, marker.id, recorded).await?
            {
                return Ok(None);
            }
        }
        Ok(Some(ResolvedIdentity::In(marker, Vec::new())))
    }

    /// Creates the cluster, or enrolls in one. `former` is the cluster whose database this node has.
    async fn identify_new(
        &self,
        content: ReplicaContent,
        former: Option<ClusterRow>,
        others: &[NodeRow],
    ) -> Result<ResolvedIdentity, OpenError> {
        let failed = |error| OpenError::directory(&self.directory, error);
        let has_marker = self.directory.read().map_err(failed)?.is_some();
        if let (ReplicaContent::Damaged(reason), false) = (&content, has_marker) {
            return Err(StoreError::Corrupt(reason.clone()).into());
        }
        let is_intact = !matches!(content, ReplicaContent::Damaged(_));
        let existing = match &self.part.role {
            Role::Joins(other) => Some(display_name(other)),
            _ if others.is_empty() && is_intact && may_create_cluster(self.part) => {
                self.find_cluster().await
            }
            _ => Some("the other nodes".to_owned()),
        };
        let Some(with) = existing else {
            if content == ReplicaContent::Empty {
                self.check_not_refused().await?;
            }
            return self.create_cluster().await;
        };
        if content == ReplicaContent::Standalone {
            return Err(self.has_own_data(with));
        }
        let name = &self.opening.plan.name;
        print_startup_line(&format!("Meerkat node {name} joining {with}"));
        let enrolled = self.enroll(former.as_ref(), others).await?;
        let identity = enrolled.cluster.identity;
        if former.is_some_and(|former| former.identity != identity) {
            // It may have writes that the re-created cluster lacks.
            self.set_data_aside().await?;
        }
        let marker = self.begin_as(enrolled.id, identity, JoinState::Joining)?;
        Ok(ResolvedIdentity::In(marker, enrolled.members))
    }

    /// Returns the name of a member of an existing cluster that this node belongs to.
    async fn find_cluster(&self) -> Option<String> {
        let mut invitations = self.service.invitation.subscribe();
        let invited = async {
            let greeting = invitations.wait_for(Option::is_some).await.ok()?;
            greeting.as_ref().map(|greeting| greeting.name.clone())
        };
        let probing = async {
            let candidates = self.candidates(&[]).await;
            let probe = |address| self.links.links.probe(address, PROBE_TIMEOUT);
            let peers = join_all(candidates.iter().map(|other| probe(&other.address))).await;
            let member = peers
                .into_iter()
                .flatten()
                .find(|peer| peer.identity.is_some());
            match member.filter(|_| self.part.role != Role::NeverJoins) {
                Some(member) => Some(member.name),
                None => std::future::pending().await,
            }
        };
        tokio::select! {
            name = invited => name,
            name = probing => name,
            () = sleep(LISTEN_TIME) => None,
        }
    }

    /// Fails if every configured node that responds refuses this one. They may be a cluster, beside
    /// which a node with a mistyped cookie must not create another.
    async fn check_not_refused(&self) -> Result<(), OpenError> {
        if self.part.role == Role::NeverJoins {
            return Ok(());
        }
        let candidates = self.candidates(&[]).await;
        let probe = |address| self.links.links.probe(address, PROBE_TIMEOUT);
        let replies = join_all(candidates.iter().map(|other| probe(&other.address))).await;
        if replies.iter().any(Result::is_ok) {
            return Ok(());
        }
        for (other, reply) in candidates.iter().zip(replies) {
            if let Err(ConnectError::Refused(reason)) = reply
                && is_final(reason, false)
            {
                let (name, with) = (self.opening.plan.name.clone(), display_name(other));
                return Err(OpenError::Rejected { name, with, reason });
            }
        }
        Ok(())
    }

    async fn create_cluster(&self) -> Result<ResolvedIdentity, OpenError> {
        let identity = random_identity();
        let name = self.opening.plan.name.as_str();
        let creating = self
            .replica
            .create_cluster(&identity, name, &self.part.address);
        let id = creating.await?;
        let marker = self.begin_as(id.0, identity, JoinState::Bootstrapping)?;
        Ok(ResolvedIdentity::In(marker, Vec::new()))
    }

    /// Renames the database, and the upload directory too, so that they stay together. If the
    /// directory cannot be renamed, `ReplicatedBlobs` moves its files into a subdirectory later.
    async fn set_data_aside(&self) -> Result<(), OpenError> {
        let kept = self.replica.set_aside().await?;
        tracing::warn!(path = %kept.display(), "kept this node's previous database");
        let uploads = meerkat_backends::uploads_dir(self.opening.config, self.opening.data_dir);
        let Some(suffix) = kept.extension().filter(|_| uploads.exists()) else {
            return Ok(());
        };
        let mut name = uploads.components().as_path().as_os_str().to_owned();
        name.push(".");
        name.push(suffix);
        // A mount point cannot be renamed.
        if let Err(error) = std::fs::rename(&uploads, &name) {
            tracing::warn!(
                %error, path = %uploads.display(),
                "failed to rename the upload directory: its files will be moved to `orphaned` in it"
            );
            // The directory may not have one.
            let _ = std::fs::remove_file(uploads.join(replicated_blobs::MARKER));
        }
        Ok(())
    }

    /// Replaces this node's identity, and deletes the logs of earlier ones.
    fn begin_as(&self, id: u32, identity: String, state: JoinState) -> Result<NodeFile, OpenError> {
        let name = self.opening.plan.name.to_string();
        let marker = NodeFile {
            id,
            name,
            identity,
            state,
        };
        let written = self
            .directory
            .clear()
            .and_then(|()| self.directory.write(&marker));
        written.map_err(|error| OpenError::directory(&self.directory, error))?;
        Ok(marker)
    }

    pub(super) fn has_own_data(&self, with: String) -> OpenError {
        let data_dir = self.opening.data_dir;
        OpenError::OwnData {
            name: self.opening.plan.name.clone(),
            with,
            file: self.opening.config.storage.sqlite_path(data_dir),
        }
    }
}
