//! Starts a node that has its own copy of the database: determines its identity from its data
//! directory and the other nodes, starts Raft, and waits for a usable copy.

use std::sync::Arc;
use std::time::Duration;

use meerkat_base::path_status::may_exist;
use meerkat_config::permissions::TOKEN_KEY_FILE;
use meerkat_storage::replica::{Replica, ReplicaContent, ReplicaParts};
use meerkat_storage::{NodeRow, StoreError, replicated_blobs};
use meerkat_telemetry::health::Condition;
use tokio::time::{Instant, sleep, timeout};

use super::answering::MembershipService;
use super::calls::Calls;
use super::decision::{Decision, Fault, Obstacle, Report};
use super::enrolling::{Attempt, Enrolled};
use super::greeting::Response;
use super::local_state::LocalState;
use super::survey::{Survey, Surveyor};
use super::{greeting, recreating, standby, stepping_down};
use crate::cluster_directory::{ClusterDirectory, JoinState, NodeFile, remove};
use crate::joining::display_name;
use crate::opening::{NodeLinks, random_identity};
use crate::{
    ClusterMode, ClusterNode, ClusterPlan, JoinProgress, MembershipParts, NonMember, OpenError,
    Role, log_position, print_startup_line,
};

/// The time for which a node with a copy of the database waits for a quorum before it starts without.
const QUORUM_WAIT: Duration = Duration::from_secs(2);
/// The same for a node that is joining, or fetching a newer copy.
const STRANDED_AFTER: Duration = Duration::from_secs(6);

pub(super) struct Starting<'a> {
    pub opening: &'a MembershipParts<'a>,
    pub surveyor: &'a Surveyor,
    pub directory: &'a ClusterDirectory,
    pub condition: &'a Condition,
    replica: &'a dyn Replica,
    local: LocalState,
}

enum ResolvedIdentity {
    /// The stored identity, and the other nodes' responses to it.
    Returning(NodeFile, Vec<Response>),
    /// A new identity, and the members through which the node joins.
    New(NodeFile, Vec<NodeRow>),
    Standby(Obstacle, String),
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
) -> Result<(ClusterMode, Arc<Surveyor>), OpenError> {
    let store = opening.health.condition("store");
    store.bad("waiting for the cluster");
    let directory = ClusterDirectory::of(opening.data_dir);
    recreating::finish(
        &directory,
        opening.plan.name.as_str(),
        &part.address,
        replica,
    )
    .await?;
    let local = LocalState::read(opening, replica, &directory).await?;
    let links = NodeLinks::start(opening, &part, None)?;
    let calls = Calls::start(&links.links);
    let service = MembershipService::start(opening, calls.clone(), local.clone());
    let surveyor = Arc::new(Surveyor {
        service: service.clone(),
        part: part.clone(),
        directory,
        default_port: opening.config.cluster.listen.port(),
        incarnation: links.incarnation,
        is_diverged: Default::default(),
    });
    let starting = Starting {
        opening,
        surveyor: &surveyor,
        directory: &surveyor.directory,
        condition: &condition,
        replica,
        local,
    };
    let (marker, sponsors, responses) = match starting.identify().await? {
        ResolvedIdentity::Returning(marker, responses) => (marker, Vec::new(), responses),
        ResolvedIdentity::New(marker, sponsors) => (marker, sponsors, Vec::new()),
        ResolvedIdentity::Standby(obstacle, reason) => {
            let node = NonMember::new(obstacle == Obstacle::Removed, condition, reason);
            if !node.is_removed {
                standby::spawn(surveyor.clone(), &node);
            }
            return Ok((ClusterMode::Out(node), surveyor));
        }
    };
    let node = links
        .start_member(opening, part, marker, sponsors, condition)
        .await?;
    calls.node.get_or_init(|| Arc::downgrade(&node));
    // This precedes the first election, in which the node must not overrule one that is ahead.
    responses
        .iter()
        .for_each(|one| service.compare_logs(one.summary()));
    replica.start(ReplicaParts {
        node: node.id,
        identity: node.joined_as.identity.clone(),
        log: node.member.records(),
        calls,
    });
    node.spawn_tasks();
    greeting::spawn(&node, service);
    stepping_down::spawn(&node);
    until_readable(&node, &surveyor, replica, &store).await?;
    Ok((ClusterMode::In(node), surveyor))
}

/// Waits until the replica is ready. A returning member without a quorum starts on its file as that
/// is, so that an operator can reach it.
async fn until_readable(
    node: &ClusterNode,
    surveyor: &Surveyor,
    replica: &dyn Replica,
    store: &Condition,
) -> Result<(), OpenError> {
    let own = ReplicaContent::Cluster(node.joined_as.identity.clone());
    let mut last_quorum = Instant::now();
    while timeout(QUORUM_WAIT, replica.until_ready()).await.is_err() {
        let status = replica.status();
        let progress = node.progress.borrow().clone();
        if let JoinProgress::Restarting(reason) = progress {
            return Err(OpenError::MustRestart(reason));
        }
        if node.hears_quorum() {
            last_quorum = Instant::now();
        }
        let is_stranded = last_quorum.elapsed() >= STRANDED_AFTER;
        let is_waiting =
            node.joined_as.state != JoinState::Member || (status.is_copying && !progress.is_over());
        if (is_stranded || !is_waiting) && replica.content().await? == own {
            break;
        }
        match progress {
            JoinProgress::Out(_) => return Err(OpenError::RemovedWithoutCopy(node.name.clone())),
            JoinProgress::Refused(reason) => return Err(OpenError::NotAdmitted(reason)),
            _ => {}
        }
        if node.member.status().is_dead {
            return Err(OpenError::LogFailed(node.directory.path().into()));
        }
        // The node that has enrolled this one had diverged, or its cluster was re-created since.
        // Without a copy, this node has nothing to lose by enrolling again.
        if is_stranded
            && node.joined_as.state == JoinState::Joining
            && surveyor.is_unknown_to_quorum(node).await
        {
            let cause = "the nodes that have a quorum do not know this node's id";
            node.rejoin_as_new(cause).await;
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
        if self.directory.is_discard_requested() {
            return self.join_and_discard().await;
        }
        let standby_at = Instant::now() + QUORUM_WAIT;
        let mut previous = None;
        loop {
            let (decision, survey) = self.surveyor.decide().await?;
            if previous.replace(decision) != Some(decision) {
                self.announce(decision, &survey);
            }
            // The last of the nodes that start together may have the newest data.
            let awaits_others = matches!(survey.report, Report::Silence | Report::NoQuorum)
                && survey.responses.len() < self.local.others.len()
                && Instant::now() < standby_at;
            match (decision, self.local.identity.clone()) {
                (Decision::Create, _) => return self.create_cluster().await,
                (Decision::Resume, _) if awaits_others => {}
                (Decision::Resume, Some(own)) => {
                    return Ok(ResolvedIdentity::Returning(own, survey.responses));
                }
                (Decision::JoinAndCopy, _) => return self.begin_joining(self.enroll(&[]).await?),
                (Decision::Join | Decision::Resume, _) => {
                    if let Some(identity) = self.join_with_file(&survey).await? {
                        return Ok(identity);
                    }
                }
                (Decision::Refuse(fault), _) => return Err(self.refusal(fault, survey)),
                (Decision::Wait(obstacle), _) => {
                    let reason = self.surveyor.explain(obstacle, &survey);
                    let is_lasting = obstacle == Obstacle::Removed
                        || self.local.divergence.is_some()
                        || Instant::now() >= standby_at;
                    if is_lasting && obstacle != Obstacle::OtherCredentials {
                        return Ok(ResolvedIdentity::Standby(obstacle, reason));
                    }
                    self.condition.bad(reason);
                }
            }
            sleep(standby::SURVEY_INTERVAL).await;
        }
    }

    fn announce(&self, decision: Decision, survey: &Survey) {
        if matches!(
            survey.report,
            Report::RevertedBesideQuorum | Report::RevertedWithoutQuorum
        ) {
            let cause = log_position::describe_restore(self.directory);
            tracing::warn!(
                reported_by = survey.source,
                "{cause}, so this node joins as a new node"
            );
        }
        match decision {
            Decision::Join | Decision::JoinAndCopy => {
                let (name, with) = (&self.opening.plan.name, self.join_target(survey));
                print_startup_line(&format!("Meerkat node {name} joining {with}"));
            }
            Decision::Wait(obstacle @ Obstacle::OtherCredentials) => {
                tracing::error!("{}", self.surveyor.explain(obstacle, survey));
            }
            _ => {}
        }
    }

    fn join_target(&self, survey: &Survey) -> String {
        match &self.surveyor.part.role {
            Role::Joins(other) => display_name(other),
            _ if survey.source.is_empty() => "the other nodes".to_owned(),
            _ => survey.source.clone(),
        }
    }

    fn refusal(&self, fault: Fault, survey: Survey) -> OpenError {
        match fault {
            Fault::Duplicate => OpenError::DuplicateName {
                name: self.opening.plan.name.clone(),
                address: survey.source,
            },
            Fault::OwnData => self.has_own_data(self.join_target(&survey)),
            Fault::DamagedFile => {
                StoreError::Corrupt(self.replica.status().error.unwrap_or_default()).into()
            }
        }
    }

    /// Makes one attempt to get a new id from a quorum that the file is compatible with.
    async fn join_with_file(&self, survey: &Survey) -> Result<Option<ResolvedIdentity>, OpenError> {
        let mut candidates = self.surveyor.candidates(&self.local.others).await;
        candidates.retain(|other| {
            let is_sponsor = |one: &Response| one.address == other.address && one.has_quorum();
            survey.report == Report::Refusal || survey.responses.iter().any(is_sponsor)
        });
        let former = self.local.cluster.as_ref();
        // The file is kept, so it must belong to the history that it joins (delivery: one-history).
        assert!(!survey.responses.iter().any(Response::is_conflicting));
        let enrolled = match self.try_enroll(former, candidates).await? {
            Attempt::Enrolled(enrolled) => enrolled,
            Attempt::Waiting(message) => {
                self.condition.bad(message);
                return Ok(None);
            }
        };
        if former.is_some_and(|former| former.identity != enrolled.cluster.identity) {
            // It may have writes that the re-created cluster lacks.
            self.set_data_aside().await?;
        }
        self.begin_joining(enrolled).map(Some)
    }

    fn begin_joining(&self, enrolled: Enrolled) -> Result<ResolvedIdentity, OpenError> {
        let marker = self.begin_as(enrolled.id, enrolled.cluster.identity, JoinState::Joining)?;
        Ok(ResolvedIdentity::New(marker, enrolled.members))
    }

    /// Completes `cluster join`. If the cluster refuses this node, its next start is as before.
    async fn join_and_discard(&self) -> Result<ResolvedIdentity, OpenError> {
        let failed = |error| OpenError::directory(self.directory, error);
        if let Role::Joins(other) = &self.surveyor.part.role {
            let (name, with) = (&self.opening.plan.name, display_name(other));
            print_startup_line(&format!("Meerkat node {name} joining {with}"));
        }
        let target = self.directory.join_target().map_err(failed)?;
        let mut known = self.local.others.clone();
        known.retain(|row| {
            target
                .as_ref()
                .is_some_and(|name| name.as_str() == row.name)
        });
        let identity = match self.enroll(&known).await {
            Ok(enrolled) => {
                self.set_data_aside().await?;
                // The cluster would adopt this key if it is the oldest, and so end all its tokens.
                remove(&self.opening.data_dir.join(TOKEN_KEY_FILE)).map_err(failed)?;
                self.begin_joining(enrolled)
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

    async fn create_cluster(&self) -> Result<ResolvedIdentity, OpenError> {
        // The only member may have been renamed.
        recreating::apply_stored_log(self.directory, self.replica).await?;
        // Only an operator may abandon other members' data (delivery: one-disk).
        assert!(self.local.others.is_empty());
        let identity = random_identity();
        let name = self.opening.plan.name.as_str();
        let creating = self
            .replica
            .create_cluster(&identity, name, &self.surveyor.part.address);
        let id = creating.await?;
        let marker = self.begin_as(id.0, identity, JoinState::Bootstrapping)?;
        Ok(ResolvedIdentity::New(marker, Vec::new()))
    }

    /// Renames the database, and the upload directory too, so that they stay together. If the
    /// directory cannot be renamed, `ReplicatedBlobs` moves its files into a subdirectory later.
    async fn set_data_aside(&self) -> Result<(), OpenError> {
        if let Err(error) = recreating::apply_stored_log(self.directory, self.replica).await {
            tracing::warn!(%error, "failed to apply the Raft log to the previous database");
        }
        let kept = self.replica.set_aside().await?;
        tracing::warn!(path = %kept.display(), "kept this node's previous database");
        let uploads = meerkat_backends::uploads_dir(self.opening.config, self.opening.data_dir);
        let Some(suffix) = kept.extension().filter(|_| may_exist(&uploads)) else {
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
        let written = self.directory.replace_identity(&marker);
        written.map_err(|error| OpenError::directory(self.directory, error))?;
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
