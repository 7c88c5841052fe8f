//! This node among others: who it is, how it comes into a cluster and out of it, and what an operator is shown of that.
//!
//! `plan.rs` says who it is to be, `node_identity.rs` who it was, `opening.rs` makes it, `joining.rs` brings it in,
//! `operator_actions.rs` is what an operator does (`force_new_cluster.rs`: where most disks are lost, `upgrading.rs`:
//! after an upgrade), `status_report.rs` what an operator sees, `log_position.rs` notices a log that was put back from
//! a backup. The agreement itself is the crate `cluster`; nothing here knows a stanza.

mod cluster_directory;
mod environment;
mod erlang;
mod force_new_cluster;
mod hosts_file;
mod joining;
mod log_position;
mod name_resolution;
mod node_identity;
mod opening;
mod operator_actions;
mod plan;
mod raft_thread;
mod removed_node;
mod status_report;
mod upgrading;

use std::io::Write;
use std::sync::{Arc, OnceLock};

use cluster::links::Links;
use cluster::{Cluster, Member, NodeId};
use meerkat_config::NodeName;
use meerkat_storage::{Store, StoreError};
use meerkat_telemetry::health::Condition;
use parking_lot::Mutex;
use tokio::sync::watch;

pub(crate) use cluster_directory::ClusterFolder;
use cluster_directory::NodeFile;
pub use environment::read_environment;
pub use erlang::running_db_nodes;
pub use force_new_cluster::force_new_cluster;
pub use hosts_file::lookup;
pub use opening::Opening;
pub use operator_actions::ActError;
pub use plan::{Other, Part, Plan, Proof, Role, plan};
use raft_thread::RaftThread;
pub use status_report::{ClusterReport, MemberReport, NodeReport, SessionReport};

/// This node's place among others.
pub struct Membership {
    pub name: NodeName,
    cluster: Arc<dyn Cluster>,
    kind: ClusterMode,
}

enum ClusterMode {
    Alone,
    In(Arc<ClusterNode>),
    Out(RemovedSelf),
}

/// A node that was removed while it was away.
struct RemovedSelf {
    why: String,
}

/// A node of a cluster, or on its way there.
struct ClusterNode {
    name: NodeName,
    id: NodeId,
    /// When this process began, in microseconds since 1970.
    incarnation: u64,
    part: Part,
    place: ClusterFolder,
    store: Arc<dyn Store>,
    member: Arc<Member>,
    links: Arc<Links>,
    thread: RaftThread,
    condition: Condition,
    standing: watch::Sender<JoinProgress>,
    /// What the data folder said when it was opened, or would have.
    joined_as: NodeFile,
    leaders: Mutex<Leaders>,
    /// The term in which it came in: those after it are elections that it saw. Nothing before it is in.
    first_term: OnceLock<u64>,
}

/// Who led when it was last looked, and how often another one did.
#[derive(Debug, Default)]
struct Leaders {
    last: Option<(u64, NodeId)>,
    changes: u64,
}

/// How far a node has come.
#[derive(Debug, Clone, PartialEq, Eq)]
enum JoinProgress {
    Joining,
    Up,
    /// The others do not want it: the process ends.
    Refused(String),
    /// It takes no part in the agreement any more, and only a restart changes that: the process ends.
    Dead(String),
    /// It was removed, or has left: it serves nobody until it is told to join.
    Out(String),
    Stopped,
}

impl JoinProgress {
    fn is_over(&self) -> bool {
        matches!(
            self,
            JoinProgress::Refused(_)
                | JoinProgress::Dead(_)
                | JoinProgress::Out(_)
                | JoinProgress::Stopped
        )
    }
}

/// Why a node does not start.
#[derive(Debug)]
pub enum OpenError {
    /// It cannot be a node of this cluster, and a restart will not change that.
    Refused(String),
    /// The database cannot be asked who this node is.
    Store(StoreError),
    /// Its port, its log, its files or its settings cannot be used.
    Cluster(String),
}

impl Membership {
    pub fn cluster(&self) -> Arc<dyn Cluster> {
        self.cluster.clone()
    }

    /// Resolves with the reason when the others refuse this node: its process is to end.
    pub async fn until_refused(&self) -> String {
        self.until(|standing| match standing {
            JoinProgress::Refused(why) => Some(why.clone()),
            _ => None,
        })
        .await
    }

    /// Resolves with the reason when its part of the agreement has stopped for good: its process is to end.
    pub async fn until_dead(&self) -> String {
        self.until(|standing| match standing {
            JoinProgress::Dead(why) => Some(why.clone()),
            _ => None,
        })
        .await
    }

    /// Resolves with the reason when it is no node of the cluster any more: its sessions are to end.
    pub async fn until_out(&self) -> String {
        self.until(|standing| match standing {
            JoinProgress::Out(why) => Some(why.clone()),
            _ => None,
        })
        .await
    }

    async fn until(&self, pick: impl Fn(&JoinProgress) -> Option<String>) -> String {
        let ClusterMode::In(inner) = &self.kind else {
            return std::future::pending().await;
        };
        let mut standing = inner.standing.subscribe();
        loop {
            if let Some(why) = pick(&standing.borrow_and_update()) {
                return why;
            }
            if standing.changed().await.is_err() {
                return std::future::pending().await;
            }
        }
    }

    /// Ends the agreement and the links. The others miss this node after a while.
    pub async fn stop(&self) {
        let ClusterMode::In(inner) = &self.kind else {
            return;
        };
        if !inner.standing.borrow().is_over() {
            inner.standing.send_replace(JoinProgress::Stopped);
        }
        let member = inner.member.clone();
        inner.thread.run(async move { member.stop().await }).await;
        log_position::record_last(inner).await;
        inner.links.stop();
    }
}

impl ClusterNode {
    async fn until_over(&self) {
        let _ = self
            .standing
            .subscribe()
            .wait_for(JoinProgress::is_over)
            .await;
    }

    /// Terms that this node saw begin: not all of them got a leader.
    fn elections(&self, term: u64) -> u64 {
        self.first_term
            .get()
            .map_or(0, |first| term.saturating_sub(*first))
    }

    /// Counts changes of leaders.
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

/// A line for whoever reads a container's output, whatever the log's format is.
fn say(line: &str) {
    // Somebody who does not listen wants the node all the same.
    let _ = writeln!(std::io::stdout(), "{line}");
}

impl From<StoreError> for OpenError {
    fn from(error: StoreError) -> OpenError {
        OpenError::Store(error)
    }
}

impl OpenError {
    fn place(place: &ClusterFolder, error: &std::io::Error) -> OpenError {
        OpenError::Cluster(format!(
            "{} cannot be used: {error}",
            place.folder().display()
        ))
    }
}

impl std::fmt::Display for OpenError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            OpenError::Refused(why) | OpenError::Cluster(why) => f.write_str(why),
            OpenError::Store(error) => error.fmt(f),
        }
    }
}

impl std::error::Error for OpenError {}
