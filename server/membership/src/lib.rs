//! Cluster membership: this node's identity, joining and leaving, and the status shown to
//! operators.
//!
//! * `plan/mod.rs` derives the node's name and role from the configuration.
//! * `node_identity.rs` determines its previous identity.
//! * `opening.rs` starts the node, and `joining.rs` joins the cluster.
//! * `replicated` replaces parts of both if each node has its own copy of the database.
//! * `operator_actions.rs` implements the operator's commands, with `force_new_cluster.rs` for
//!   disaster recovery and `upgrading.rs` for upgrades.
//! * `older_nodes.rs` refuses a start beside nodes of an unsupported release.
//! * `departure` removes a node, after the handover of its data.
//! * `status_report.rs` builds the status reports.
//! * `well_known_cookie.rs` keeps strangers out of a cluster that has no secret.
//! * `addresses.rs` follows members whose address has changed.
//! * `log_position.rs` detects a Raft log that was restored from a backup.
//! * `conflicts.rs` and `clones.rs` stop a node that has another history, or runs twice.
//!
//! Consensus itself is in the `cluster` crate. Nothing here handles stanzas.

mod addresses;
mod chain_policy;
mod clones;
mod cluster_directory;
mod conflicts;
mod departure;
mod environment;
mod erlang;
mod error;
mod force_new_cluster;
mod hosts_file;
mod joining;
mod local_subnets;
mod log_position;
mod name_resolution;
mod node_identity;
mod older_nodes;
mod opening;
mod operator_actions;
mod plan;
mod quorum;
mod raft_settings;
mod raft_thread;
mod removed_node;
mod replicated;
mod status_report;
mod upgrading;
mod well_known_cookie;

use std::collections::BTreeMap;
use std::io::Write;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use cluster::links::Links;
use cluster::{Cluster, Member, NodeId};
use meerkat_base::task::{JobBuilder, JobRunner, Task};
use meerkat_config::NodeName;
use meerkat_storage::{NodeRow, Store};
use meerkat_telemetry::health::Condition;
use parking_lot::Mutex;
use tokio::sync::{Notify, watch};

pub use chain_policy::own_chain_warning;
pub use cluster_directory::ClusterDirectory;
use cluster_directory::NodeFile;
pub use departure::{Departure, HandoverError, Loss};
pub use environment::read_plan;
pub use erlang::running_db_nodes;
pub use error::{ActionError, ActionErrorKind, OpenError};
pub use force_new_cluster::force_new_cluster;
pub use hosts_file::lookup;
pub use older_nodes::refuse_older_nodes;
pub use opening::{MembershipParts, check_credentials, connect_tcp};
pub use plan::{ClusterPlan, Credentials, PeerNode, Plan, Role};
use raft_thread::RaftThread;
pub use replicated::open_store;
pub use status_report::{ClusterReport, LinkReport, MemberReport, NodeReport, SessionReport};

/// This node's cluster membership.
pub struct Membership {
    pub name: NodeName,
    cluster: Arc<dyn Cluster>,
    kind: ClusterMode,
    /// `None` unless the node has its own copy of the database.
    surveyor: Option<Arc<replicated::Surveyor>>,
}

enum ClusterMode {
    Alone,
    In(Arc<ClusterNode>),
    Out(Arc<NonMember>),
}

/// A node that has started without Raft: it was removed, has diverged, or waits for a new id.
struct NonMember {
    is_removed: bool,
    condition: Condition,
    reason: Mutex<String>,
    /// Notified when the node can join.
    restart: Notify,
    jobs: JobRunner,
}

impl NonMember {
    fn new(is_removed: bool, condition: Condition, reason: String) -> Arc<NonMember> {
        let node = NonMember {
            is_removed,
            condition,
            reason: Mutex::default(),
            restart: Notify::new(),
            jobs: JobRunner::default(),
        };
        node.report(reason);
        Arc::new(node)
    }

    fn reason(&self) -> String {
        self.reason.lock().clone()
    }

    fn report(&self, reason: String) {
        if reason != self.reason() {
            tracing::error!("{reason}");
            self.condition.bad(&reason);
            *self.reason.lock() = reason;
        }
    }
}

/// A node that is a cluster member or is joining.
struct ClusterNode {
    name: NodeName,
    id: NodeId,
    /// The start time of this process, in microseconds since the Unix epoch.
    incarnation: u64,
    part: ClusterPlan,
    directory: ClusterDirectory,
    store: Arc<dyn Store>,
    member: Arc<Member>,
    links: Arc<Links>,
    thread: RaftThread,
    condition: Condition,
    /// Fails while another node's history keeps this one from serving.
    history_condition: Condition,
    /// The time within which nodes elect a leader, or notice that they have lost their quorum.
    settling_time: Duration,
    progress: watch::Sender<JoinProgress>,
    /// The content of `node.json` at start-up, or the initial value for a new node.
    joined_as: NodeFile,
    /// The members through which a new node joins, if its database cannot name them yet.
    sponsors: Vec<NodeRow>,
    /// The names from greetings, because a node of another history may have no link.
    peer_names: Mutex<BTreeMap<NodeId, String>>,
    /// When each node last showed another history in a greeting. It may have no id.
    diverged_peers: Mutex<BTreeMap<String, tokio::time::Instant>>,
    /// Since when this node has followed a leader that does not confirm its quorum.
    unconfirmed_since: Mutex<Option<tokio::time::Instant>>,
    leaders: Mutex<Leaders>,
    /// The Raft term in which this node joined; unset until then. Later terms count as observed
    /// elections.
    first_term: OnceLock<u64>,
    jobs: JobRunner,
}

/// The leader at the last check, and the number of leader changes.
#[derive(Debug, Default)]
struct Leaders {
    last: Option<(u64, NodeId)>,
    changes: u64,
}

/// The state of this node's membership.
#[derive(Debug, Clone, PartialEq, Eq)]
enum JoinProgress {
    Joining,
    Up,
    /// The cluster rejected this node, and the process exits.
    Refused(String),
    /// Raft has failed and only a restart can recover it, so the process exits.
    Dead(String),
    /// The node was removed or has left. It serves no clients until an operator runs
    /// `cluster join`.
    Out(String),
    /// Raft has stopped, and the next start decides how the node continues.
    Restarting(String),
    Stopped,
}

impl JoinProgress {
    fn is_over(&self) -> bool {
        matches!(
            self,
            JoinProgress::Refused(_)
                | JoinProgress::Dead(_)
                | JoinProgress::Out(_)
                | JoinProgress::Restarting(_)
                | JoinProgress::Stopped
        )
    }
}

impl Membership {
    pub fn cluster(&self) -> Arc<dyn Cluster> {
        self.cluster.clone()
    }

    /// Returns true if the server is not part of a cluster, and was not removed from one.
    pub fn is_standalone(&self) -> bool {
        matches!(self.kind, ClusterMode::Alone)
    }

    /// Returns true if the node has started without Raft because it was removed.
    pub fn has_started_as_removed(&self) -> bool {
        matches!(&self.kind, ClusterMode::Out(node) if node.is_removed)
    }

    /// Resolves with the reason when the cluster rejects this node. The process must then exit.
    pub async fn until_refused(&self) -> String {
        self.until(|progress| match progress {
            JoinProgress::Refused(reason) => Some(reason.clone()),
            _ => None,
        })
        .await
    }

    /// Resolves with the reason when Raft has failed permanently on this node. The process must
    /// then exit.
    pub async fn until_dead(&self) -> String {
        self.until(|progress| match progress {
            JoinProgress::Dead(reason) => Some(reason.clone()),
            _ => None,
        })
        .await
    }

    /// Resolves when the process must restart, to join its cluster or to withdraw from it.
    pub async fn until_restart_is_needed(&self) {
        if let ClusterMode::Out(node) = &self.kind {
            return node.restart.notified().await;
        }
        self.until(|progress| match progress {
            JoinProgress::Restarting(reason) => Some(reason.clone()),
            _ => None,
        })
        .await;
    }

    /// Resolves with the reason when this node ceases to be a member. Its sessions must then be
    /// closed.
    pub async fn until_out(&self) -> String {
        self.until(|progress| match progress {
            JoinProgress::Out(reason) | JoinProgress::Restarting(reason) => Some(reason.clone()),
            _ => None,
        })
        .await
    }

    async fn until(&self, pick: impl Fn(&JoinProgress) -> Option<String>) -> String {
        let ClusterMode::In(inner) = &self.kind else {
            return std::future::pending().await;
        };
        let mut progress = inner.progress.subscribe();
        loop {
            if let Some(reason) = pick(&progress.borrow_and_update()) {
                return reason;
            }
            if progress.changed().await.is_err() {
                return std::future::pending().await;
            }
        }
    }

    /// Stops Raft and the links. The other nodes detect this after a timeout.
    pub async fn stop(&self) {
        let ClusterMode::In(inner) = &self.kind else {
            return;
        };
        inner.links.prepare_stop();
        let was_member = !inner.progress.borrow().is_over();
        if was_member {
            inner.progress.send_replace(JoinProgress::Stopped);
        }
        // A replica can write only while Raft runs. This write also carries its acknowledgements.
        let is_replica = inner.store.replica().is_some();
        if is_replica && was_member {
            log_position::record_last(inner).await;
        }
        let member = inner.member.clone();
        inner.thread.run(async move { member.stop().await }).await;
        if !is_replica {
            log_position::record_last(inner).await;
        }
        inner.links.stop();
    }
}

impl ClusterNode {
    fn spawn_tasks(self: &Arc<Self>) {
        Task::job("membership").spawn(joining::run(self.clone()));
        upgrading::spawn(self);
        conflicts::spawn(self);
        clones::spawn(self);
    }

    /// Declares a job that ends when this node is removed or stops.
    fn job(&self, name: &'static str) -> JobBuilder {
        self.jobs.job(name).until(self.until_over())
    }

    fn is_up(&self) -> bool {
        *self.progress.borrow() == JoinProgress::Up
    }

    /// Stops Raft at once, so that this node neither votes nor commits while the server stops.
    async fn withdraw(&self, next: fn(String) -> JoinProgress, reason: String) {
        if self.progress.borrow().is_over() {
            return;
        }
        tracing::error!("{reason}");
        self.condition.bad(&reason);
        self.progress.send_replace(next(reason));
        let member = self.member.clone();
        self.thread.run(async move { member.stop().await }).await;
    }

    fn until_over(&self) -> impl Future<Output = ()> + Send + use<> {
        let mut progress = self.progress.subscribe();
        async move { _ = progress.wait_for(JoinProgress::is_over).await }
    }

    /// Returns the number of terms that started since this node joined. Not every term elected a
    /// leader.
    fn elections(&self, term: u64) -> u64 {
        self.first_term
            .get()
            .map_or(0, |first| term.saturating_sub(*first))
    }

    /// Counts leader changes.
    fn watch_leader(&self) {
        let status = self.member.status();
        let mut leaders = self.leaders.lock();
        let now = status.leader.map(|leader| (status.term, leader));
        if now.is_some() && now != leaders.last {
            leaders.changes += u64::from(leaders.last.is_some());
            leaders.last = now;
        }
    }
}

/// Prints a cluster start-up line to standard output, regardless of the log format.
fn print_startup_line(line: &str) {
    // Keep running even if standard output is closed.
    let _ = writeln!(std::io::stdout(), "{line}");
}
