//! Joins the cluster, and detects this node's removal from it.
//!
//! The database records whether a cluster exists. The one node whose row it accepts creates the
//! cluster, with itself as the only member. Every other node probes all nodes that it knows until
//! one admits it. A returning member needs no admission, only a quorum.

use std::fmt::Display;
use std::sync::Arc;
use std::time::Duration;

use cluster::links::{ConnectError, ProbeReply, Reason};
use cluster::transport::Transport;
use cluster::wire::OLDEST;
use cluster::{NodeAddress, NodeId};
use meerkat_base::task::job;
use meerkat_storage::{NodeRow, NodeState, StoreError};
use xmpp_core::backoff::Backoff;

use super::cluster_directory::{JoinState, NodeFile};
use super::log_position::LogPosition;
use super::name_resolution::{self, AwaitedAddresses};
use super::opening::random_identity;
use super::plan::{ClusterPlan, PeerNode, Role};
use super::{ClusterNode, JoinProgress, lookup, print_startup_line};

/// Initial and maximum delay between two rounds of probes.
const RETRY: Backoff = Backoff::new(Duration::from_millis(200), Duration::from_secs(5));
/// Timeout for probing one node.
const PROBE_TIMEOUT: Duration = Duration::from_secs(3);
/// Timeout for a join request, after which it is retried.
const JOIN_TIMEOUT: Duration = Duration::from_secs(15);
/// Interval at which a member polls the database for added and removed nodes.
const POLL_INTERVAL: Duration = Duration::from_secs(3);
/// Time after which a member that has failed to rejoin checks whether it was removed.
const REJOIN_TIMEOUT: Duration = Duration::from_secs(5);
const NO_QUORUM: &str = "no quorum yet; start the other nodes, or if a quorum cannot return, run `meerkatctl cluster bootstrap`";

/// Joins the cluster and tracks its membership, until this node is removed or stops.
pub async fn run(inner: Arc<ClusterNode>) {
    let stopped = inner.until_over();
    let running = async {
        match join(&inner).await {
            Joined::Yes => watch_membership(&inner).await,
            // An operator must fix the cause and restart the node.
            Joined::Refused => std::future::pending().await,
        }
    };
    tokio::select! {
        () = stopped => {}
        () = running => {}
        // The log can also fail while the node is joining or rejoining.
        () = until_raft_stops(&inner) => inner.mark_dead(),
    }
}

async fn until_raft_stops(inner: &ClusterNode) {
    while !inner.member.status().is_dead {
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

enum Joined {
    Yes,
    Refused,
}

/// The outcome of one attempt to join.
enum JoinAttempt {
    Joined,
    /// No node that could admit this one has responded yet.
    Waiting,
    /// The named node rejected this one for a permanent reason, and no other node responded.
    Refused(String, Reason),
}

async fn join(inner: &ClusterNode) -> Joined {
    if !inner.sponsors.is_empty() {
        join_through_sponsors(inner).await;
        return Joined::Yes;
    }
    let name = &inner.name;
    let is_primary = matches!(inner.part.role, Role::Primary | Role::NeverJoins);
    if is_primary {
        print_startup_line(&format!("Meerkat cluster primary node {name}"));
    }
    if inner.joined_as.state == JoinState::Member {
        print_startup_line(&format!("Meerkat node {name} already clustered"));
        rejoin(inner).await;
        return Joined::Yes;
    }
    if let Role::Joins(other) = &inner.part.role {
        print_startup_line(&format!(
            "Meerkat node {name} joining {}",
            display_name(other)
        ));
    }
    let mut backoff = RETRY;
    let mut awaited = AwaitedAddresses::default();
    loop {
        let members = members(inner).await.unwrap_or_default();
        let addresses: Vec<String> = join_candidates(&inner.part, &members)
            .await
            .into_iter()
            .map(|other| other.address)
            .collect();
        awaited
            .check(addresses.iter().chain([&inner.part.address]))
            .await;
        match attempt(inner).await {
            Ok(JoinAttempt::Joined) => return Joined::Yes,
            Ok(JoinAttempt::Refused(with, reason)) => {
                inner.mark_refused(&with, reason).await;
                return Joined::Refused;
            }
            Ok(JoinAttempt::Waiting) if inner.progress.borrow().is_over() => return Joined::Yes,
            Ok(JoinAttempt::Waiting) => {
                let message = waits_for(&members);
                // Log once, if the wait drags on.
                if (RETRY.limit() / 2..RETRY.limit()).contains(&backoff.peek()) {
                    tracing::warn!("{message}");
                }
                inner.condition.bad(message);
            }
            Err(error) => report_failure(inner, &error),
        }
        tokio::time::sleep(backoff.next_delay()).await;
    }
}

fn report_failure(inner: &ClusterNode, error: &dyn Display) {
    job::record_error(error);
    inner.condition.bad(format!("joining the cluster: {error}"));
}

/// Joins a cluster in which this node has just enrolled. It comes up once it has a copy of the
/// database, however long that takes.
async fn join_through_sponsors(inner: &ClusterNode) {
    for row in &inner.sponsors {
        inner.links.know(NodeId(row.id), &peer(row));
    }
    inner.condition.bad("joining the cluster");
    for sponsor in inner.sponsors.iter().cycle() {
        if request_join(inner, NodeId(sponsor.id)).await {
            match record_joined(inner, &inner.joined_as.identity, &sponsor.name).await {
                Ok(JoinAttempt::Joined) => return,
                Ok(_) => {}
                Err(error) => report_failure(inner, &error),
            }
        }
        if !inner.hears_quorum() {
            inner
                .condition
                .bad(format!("joining the cluster: {NO_QUORUM}"));
        }
        if inner.member.is_removed() {
            return inner.mark_removed("was removed while it was joining the cluster");
        }
        tokio::time::sleep(RETRY.peek()).await;
    }
}

/// Describes the members that have not responded, and what to do if none of them will return.
fn waits_for(members: &[NodeRow]) -> String {
    let waiting = "joining the cluster: no member has responded yet";
    if members.is_empty() {
        return waiting.to_owned();
    }
    let names: Vec<&str> = members.iter().map(|row| row.name.as_str()).collect();
    format!(
        "{waiting} ({}); if all their disks are lost, run `meerkatctl cluster bootstrap` here to re-create the cluster",
        names.join(", ")
    )
}

/// Creates the cluster if that falls to this node. Otherwise sends one join request to each known
/// node.
async fn attempt(inner: &ClusterNode) -> Result<JoinAttempt, StoreError> {
    let record = match inner.store.cluster().await? {
        None if matches!(inner.part.role, Role::Joins(_)) => return Ok(JoinAttempt::Waiting),
        None => {
            let identity = match inner.joined_as.state {
                JoinState::Bootstrapping => inner.joined_as.identity.clone(),
                _ => random_identity(),
            };
            // Record the identity locally first, so that this node recognizes the database row as
            // its own after a crash.
            inner.save_state(JoinState::Bootstrapping, &identity)?;
            inner.store.create_cluster(&identity, inner.id.0).await?
        }
        Some(row) => row,
    };
    if inner.has_foreign_log(&record.identity).await? {
        inner.mark_removed("was joining a cluster that has since been re-created,");
        return Ok(JoinAttempt::Waiting);
    }
    inner.links.set_identity(record.identity.clone().into());
    if record.begun_by == inner.id.0 {
        return bootstrap(inner, &record.identity).await;
    }
    let tried = try_known_nodes(inner, &record.identity).await?;
    if matches!(tried, JoinAttempt::Waiting) {
        inner.replace_abandoned_cluster(&record).await?;
    }
    Ok(tried)
}

async fn bootstrap(inner: &ClusterNode, identity: &str) -> Result<JoinAttempt, StoreError> {
    inner.first_term.get_or_init(|| inner.member.status().term);
    let member = inner.member.clone();
    let bootstrapped = inner.thread.run(async move {
        let is_bootstrapped = member.is_in_cluster().await || member.create_cluster().await.is_ok();
        is_bootstrapped && member.is_up_within(JOIN_TIMEOUT).await
    });
    if bootstrapped.await != Some(true) {
        return Ok(JoinAttempt::Waiting);
    }
    tracing::info!(id = inner.id.0, "this node created the cluster");
    if inner.part.role == Role::Any {
        print_startup_line(&format!("Meerkat cluster primary node {}", inner.name));
    }
    record_joined(inner, identity, inner.name.as_str()).await
}

/// Records the new membership in the database and the cluster directory.
async fn record_joined(
    inner: &ClusterNode,
    identity: &str,
    with: &str,
) -> Result<JoinAttempt, StoreError> {
    inner
        .store
        .update_node(inner.id.0, &inner.part.address, NodeState::Member)
        .await?;
    // Re-creating the cluster removes only recorded members, and this node may have been recorded
    // just afterwards.
    if !inner.is_current_cluster(identity).await? {
        return Ok(JoinAttempt::Waiting);
    }
    inner.save_state(JoinState::Member, identity)?;
    print_startup_line(&format!("Clustered {} with {with}", inner.name));
    inner.mark_up();
    Ok(JoinAttempt::Joined)
}

/// Probes all known nodes, and sends a join request to each member. Non-members that respond are
/// waiting to join too.
async fn try_known_nodes(inner: &ClusterNode, identity: &str) -> Result<JoinAttempt, StoreError> {
    let mut refused = None;
    let mut has_response = false;
    let is_forming = has_joining_nodes(inner).await?;
    let members = members(inner).await?;
    for other in join_candidates(&inner.part, &members).await {
        match inner.links.probe(&other.address, PROBE_TIMEOUT).await {
            Ok(ProbeReply { incarnation, .. }) if incarnation == inner.incarnation => {}
            Ok(ProbeReply {
                id: Some(id), name, ..
            }) if members.iter().any(|row| row.id == id.0) => {
                has_response = true;
                // Persist this node's id before the request, so that the id survives a crash.
                inner.save_state(JoinState::Joining, identity)?;
                // The member may redirect the request to the leader.
                for row in &members {
                    inner.links.know(NodeId(row.id), &peer(row));
                }
                inner.links.know(
                    id,
                    &NodeAddress {
                        name: name.clone(),
                        address: other.address,
                    },
                );
                if request_join(inner, id).await {
                    return record_joined(inner, identity, &name).await;
                }
            }
            // That node is not a member yet either.
            Ok(_) => has_response = true,
            Err(ConnectError::Refused(reason)) if is_final(reason, is_forming) => {
                tracing::error!(
                    node = display_name(&other), address = other.address, %reason, check = reason.check(),
                    "the cluster rejected this node"
                );
                refused.get_or_insert((display_name(&other), reason));
            }
            Err(error) => {
                tracing::debug!(node = display_name(&other), %error, "node did not respond to a probe")
            }
        }
    }
    if let (Some((with, reason)), false) = (refused, has_response)
        // Otherwise the cluster was re-created during the probes.
        && inner.is_current_cluster(identity).await?
    {
        return Ok(JoinAttempt::Refused(with, reason));
    }
    Ok(JoinAttempt::Waiting)
}

/// Returns the other members, according to the database.
async fn members(inner: &ClusterNode) -> Result<Vec<NodeRow>, StoreError> {
    let mut rows = inner.store.nodes().await?;
    rows.retain(|row| row.id != inner.id.0 && row.state == NodeState::Member);
    Ok(rows)
}

/// Returns whether another node of this database is still joining. Call this before probing,
/// because that node may join at any moment.
async fn has_joining_nodes(inner: &ClusterNode) -> Result<bool, StoreError> {
    let rows = inner.store.nodes().await?;
    Ok(rows
        .iter()
        .any(|row| row.id != inner.id.0 && row.state == NodeState::Joining))
}

fn peer(row: &NodeRow) -> NodeAddress {
    NodeAddress {
        name: row.name.clone(),
        address: row.address.clone(),
    }
}

async fn request_join(inner: &ClusterNode, by: NodeId) -> bool {
    let member = inner.member.clone();
    let joining = async move {
        member.join(by, JOIN_TIMEOUT).await && member.is_up_within(JOIN_TIMEOUT).await
    };
    inner.thread.run(joining).await == Some(true)
}

/// Waits, without a timeout, until this returning member reaches a quorum.
async fn rejoin(inner: &ClusterNode) {
    inner
        .links
        .set_identity(inner.joined_as.identity.clone().into());
    inner
        .condition
        .bad(format!("rejoining the cluster: {NO_QUORUM}"));
    loop {
        if let Err(error) = sync_with_database(inner).await {
            job::record_error(&error);
            tracing::debug!(%error, "failed to read the cluster members from the database");
        }
        let member = inner.member.clone();
        if inner
            .thread
            .run(async move { member.is_up_within(REJOIN_TIMEOUT).await })
            .await
            == Some(true)
        {
            return inner.mark_up();
        }
        if let Err(error) = check_still_member(inner).await {
            job::record_error(&error);
            tracing::debug!(%error, "failed to read the cluster members from the database");
        }
    }
}

/// Probes the other nodes to find out whether this node was removed or is rejected.
async fn check_still_member(inner: &ClusterNode) -> Result<(), StoreError> {
    let mut refused = None;
    let mut has_response = false;
    let is_forming = has_joining_nodes(inner).await?;
    for other in join_candidates(&inner.part, &members(inner).await?).await {
        match inner.links.probe(&other.address, PROBE_TIMEOUT).await {
            Ok(peer) => has_response |= peer.incarnation != inner.incarnation,
            // A replica learns these from greetings, which also show whether the other node is right.
            Err(ConnectError::Refused(Reason::Removed | Reason::TakenId))
                if inner
                    .store
                    .replica()
                    .is_some_and(|replica| replica.progress().is_some()) => {}
            // That node has missed the upgrade, and must not stop this one.
            Err(ConnectError::Refused(Reason::TooOld))
                if inner.member.status().version >= OLDEST => {}
            Err(ConnectError::Refused(Reason::Removed)) => {
                inner.mark_removed("was removed from the cluster")
            }
            Err(ConnectError::Refused(reason)) if is_final(reason, is_forming) => {
                refused.get_or_insert((display_name(&other), reason));
            }
            Err(_) => {}
        }
    }
    if let (Some((with, reason)), false) = (refused, has_response) {
        inner.mark_refused(&with, reason).await;
    }
    Ok(())
}

/// Polls the database for changes to other nodes and to this one, while this node is a member.
async fn watch_membership(inner: &ClusterNode) {
    let mut awaited = AwaitedAddresses::default();
    let mut position = LogPosition::default();
    loop {
        match sync_with_database(inner).await {
            Ok(rows) => {
                awaited
                    .check(name_resolution::joining(&rows, inner).iter())
                    .await
            }
            Err(error) => {
                job::record_error(&error);
                tracing::debug!(%error, "failed to read the cluster members from the database")
            }
        }
        position.record(inner).await;
        inner.watch_leader();
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Updates the peers' addresses, removes nodes that are marked as removed, and detects this node's
/// own removal. Returns the database rows of all nodes.
async fn sync_with_database(inner: &ClusterNode) -> Result<Vec<NodeRow>, StoreError> {
    let rows = inner.store.nodes().await?;
    if let Some(replica) = inner.store.replica() {
        // A replica that was removed gets no more rows.
        if inner.member.is_removed() {
            inner.mark_removed("was removed from the cluster");
        }
        // The file may be from another history, or from before this node got its id.
        if replica.status().position == 0 || rows.iter().all(|row| row.id != inner.id.0) {
            return Ok(Vec::new());
        }
    }
    let own = rows.iter().find(|row| row.id == inner.id.0);
    if own.is_none_or(|row| row.state == NodeState::Removed) {
        inner.mark_removed("was removed from the cluster");
        return Ok(rows);
    }
    if own.is_some_and(|row| row.address != inner.part.address) {
        inner
            .store
            .update_node(inner.id.0, &inner.part.address, NodeState::Member)
            .await?;
    }
    let status = inner.member.status();
    for row in rows.iter().filter(|row| row.id != inner.id.0) {
        let id = NodeId(row.id);
        let is_member = status.nodes.iter().any(|node| node.node == id);
        match row.state {
            NodeState::Member if is_member => inner.try_address(id, &peer(row)),
            NodeState::Removed if is_member && status.leader == Some(inner.id) => {
                tracing::info!(
                    node = row.name,
                    id = row.id,
                    "removing a node from the cluster: the database marks it as removed"
                );
                let member = inner.member.clone();
                inner
                    .thread
                    .run(async move { member.remove(id, JOIN_TIMEOUT).await })
                    .await;
            }
            NodeState::Removed if !is_member => inner.links.removed(id),
            _ => {}
        }
    }
    Ok(rows)
}

/// Returns all nodes through which this node could join: its join target, the members, the seeds
/// and the results of DNS discovery.
pub(super) async fn join_candidates(part: &ClusterPlan, members: &[NodeRow]) -> Vec<PeerNode> {
    let mut others = Vec::new();
    if let Role::Joins(other) = &part.role {
        others.push(other.clone());
    }
    others.extend(members.iter().map(|row| PeerNode {
        name: row.name.parse().ok(),
        address: row.address.clone(),
    }));
    others.extend(part.seeds.iter().cloned());
    if let Some(name) = &part.dns
        && let Ok(found) = lookup(name).await
    {
        others.extend(found.into_iter().map(|address| PeerNode {
            name: None,
            address: address.to_string(),
        }));
    }
    let mut seen = std::collections::BTreeSet::from([part.address.clone()]);
    others.retain(|other| seen.insert(other.address.clone()));
    others
}

pub(super) fn display_name(other: &PeerNode) -> String {
    other
        .name
        .as_ref()
        .map_or_else(|| other.address.clone(), ToString::to_string)
}

/// Returns whether a rejection is permanent. `is_forming` means that another node of this database
/// is still joining.
pub(super) fn is_final(reason: Reason, is_forming: bool) -> bool {
    match reason {
        // Such a node presents the identity that it last read, which is outdated when the cluster
        // has just been re-created. A refusal does not name its sender, and a seed's address need
        // not be the one in the database.
        Reason::OtherCluster => !is_forming,
        // A joining node has no cluster version yet.
        Reason::Unfinished => !is_forming,
        Reason::OtherCookie
        | Reason::TakenId
        | Reason::NoCommonVersion
        | Reason::TooOld
        | Reason::Removed
        | Reason::NeedsSecret
        | Reason::OtherAuthority
        | Reason::OtherName => true,
        Reason::Malformed | Reason::NotReady | Reason::OtherNode => false,
    }
}

impl ClusterNode {
    pub(super) fn save_state(&self, state: JoinState, identity: &str) -> Result<(), StoreError> {
        let marker = NodeFile {
            id: self.id.0,
            name: self.name.to_string(),
            identity: identity.to_owned(),
            state,
        };
        let path = self.directory.path().display();
        self.directory
            .write(&marker)
            .map_err(|error| StoreError::Unavailable(format!("{path}: {error}")))
    }

    fn mark_up(&self) {
        if self.progress.borrow().is_over() {
            return;
        }
        self.first_term.get_or_init(|| self.member.status().term);
        self.condition.good();
        self.progress.send_replace(JoinProgress::Up);
        tracing::info!(id = self.id.0, "this node is a member of the cluster");
    }

    /// Records a permanent rejection, and discards the state of the join attempt.
    async fn mark_refused(&self, with: &str, reason: Reason) {
        print_startup_line(&format!("Failed clustering {} with {with}", self.name));
        if self.joined_as.state != JoinState::Member {
            let forgotten = self
                .store
                .update_node(self.id.0, &self.part.address, NodeState::Removed)
                .await;
            let cleared = self
                .directory
                .clear()
                .and_then(|()| self.directory.set_join_target(None));
            if let Err(error) = cleared
                .map_err(|error| error.to_string())
                .and(forgotten.map_err(|e| e.to_string()))
            {
                tracing::warn!(error, "failed to clean up after the join attempt");
            }
        }
        let message = format!(
            "{} cannot join {with}: {reason}; {}",
            self.name,
            reason.check()
        );
        self.condition.bad(&message);
        self.progress.send_replace(JoinProgress::Refused(message));
    }

    /// Records a fatal Raft failure. A single disk error is enough: "the Raft core has stopped and
    /// will not recover on its own" (openraft). Clients move to other nodes, and this node rejoins
    /// after a restart.
    fn mark_dead(&self) {
        if self.progress.borrow().is_over() {
            return;
        }
        let folder = self.directory.path().display();
        let reason = format!(
            "{} has stopped taking part in the cluster: its Raft log in {folder} failed; \
             check that disk, and start the node again if it exits",
            self.name
        );
        tracing::error!("{reason}");
        self.condition.bad(&reason);
        self.progress.send_replace(JoinProgress::Dead(reason));
    }

    /// Records that this node is not a member any more, and logs it once.
    pub(super) fn mark_removed(&self, cause: &str) {
        if self.progress.borrow().is_over() {
            return;
        }
        let reason = format!(
            "{} {cause} and serves no clients: run `meerkatctl cluster join NODE` to add it again",
            self.name
        );
        tracing::error!("{reason}");
        self.condition.bad(&reason);
        self.progress.send_replace(JoinProgress::Out(reason));
    }
}
