//! Broadcasts: durable jobs that send one message to all accounts of a domain, at a limited rate.
//!
//! A broadcast's record is its own lease, so that each one can run on another node. The record
//! names the node that holds it, and has a revision, which serves as the fencing token. The holder
//! increments the revision by compare-and-swap after each batch (`worker.rs`). Another node takes
//! over when it has seen the same revision for [`LEASE_DURATION`], so no clocks are compared. A
//! `Job` lease would need a new cluster version, and would allow only one sender for all domains.

mod record;
mod store;
mod worker;

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use meerkat_base::task::{JobBuilder, NextStep, StepResult, Task, Worker};
use meerkat_storage::StoreError;
use tokio::sync::{Notify, RwLock};
use tokio::task::JoinHandle;
use tokio::time::{Instant, timeout};

use super::Node;
pub use record::{Broadcast, BroadcastMessage, BroadcastProgress, BroadcastState};
pub use store::BroadcastStore;

/// How long a crashed node blocks a broadcast, once another node has noticed the broadcast.
const LEASE_DURATION: Duration = Duration::from_secs(15);
/// The interval at which a node checks for broadcasts.
const IDLE_POLL_INTERVAL: Duration = Duration::from_secs(30);
/// The same interval while a broadcast is running on any node.
const ACTIVE_POLL_INTERVAL: Duration = Duration::from_secs(3);
/// How long a stopping node waits for the batches in progress. A batch takes one second.
const STOP_TIMEOUT: Duration = Duration::from_secs(3);
/// The number of broadcasts that one node sends at once. Further ones are left to other nodes, or
/// wait for their turn.
const MAX_WORKERS: usize = 16;

/// The state that a node's broadcast job shares with commands and with the shutdown.
#[derive(Default)]
pub struct BroadcastRunner {
    started: Arc<Notify>,
    /// Each worker holds a read lock from a batch's first message until its progress is stored.
    batches: RwLock<()>,
}

/// This node's observations of the running broadcasts, by ID.
#[derive(Default)]
struct Observations {
    workers: HashMap<i64, JoinHandle<()>>,
    /// The last revision that was seen, and when it was first seen.
    revisions: HashMap<i64, (u64, Instant)>,
}

impl BroadcastRunner {
    /// Makes this node check for new broadcasts now.
    pub fn wake(&self) {
        self.started.notify_one();
    }

    /// Waits for the batches in progress, so that a graceful restart repeats no message. Call it
    /// after the stop has been requested.
    pub(super) async fn finish_batches(&self) {
        if timeout(STOP_TIMEOUT, self.batches.write()).await.is_err() {
            tracing::warn!("failed to finish a broadcast's batch in time; it will be sent again");
        }
    }
}

impl Node {
    /// Returns the progress of a new broadcast, whose lease this node holds.
    pub fn new_broadcast_progress(&self) -> BroadcastProgress {
        BroadcastProgress {
            node: self.membership.name.to_string(),
            ..BroadcastProgress::default()
        }
    }

    /// Starts a worker for each broadcast that is this node's or whose lease has expired.
    pub(super) fn run_broadcasts(self: &Arc<Self>, job: JobBuilder) {
        let job = job.every(ACTIVE_POLL_INTERVAL).on(&self.broadcasts.started);
        job.at_start().spawn_worker(self, Observations::default());
    }

    async fn adopt_broadcasts(self: &Arc<Self>, seen: &mut Observations) -> Result<(), StoreError> {
        let store = BroadcastStore(&self.router);
        seen.workers.retain(|_, worker| !worker.is_finished());
        let current = store.current().await?;
        let is_current = |id: i64| current.iter().any(|broadcast| broadcast.id == id);
        seen.revisions.retain(|id, _| is_current(*id));
        let name = self.membership.name.to_string();
        for mut broadcast in current {
            if broadcast.progress.state != BroadcastState::Running {
                store.move_to_history(broadcast.domain()).await?;
                continue;
            }
            let id = broadcast.id;
            let has_expired = seen.note_revision(&broadcast).elapsed() >= LEASE_DURATION;
            // A broadcast with this node's name and no worker is new, or predates a restart.
            let is_free = broadcast.progress.node == name || has_expired;
            let has_capacity = seen.workers.len() < MAX_WORKERS && !seen.workers.contains_key(&id);
            if is_free && has_capacity && self.router.is_served(broadcast.domain()) {
                broadcast.progress.node.clone_from(&name);
                broadcast.progress.started.get_or_insert(self.router.now());
                if store.save_progress(&mut broadcast).await? {
                    let worker =
                        Task::isolated("broadcast").spawn(worker::run(self.clone(), broadcast));
                    seen.workers.insert(id, worker);
                }
            }
        }
        Ok(())
    }
}

impl Worker<Node> for Observations {
    async fn step(&mut self, node: &Arc<Node>) -> StepResult {
        let adopted = node.adopt_broadcasts(self).await;
        adopted.inspect_err(|error| tracing::debug!(%error, "failed to check for broadcasts"))?;
        if self.revisions.is_empty() {
            return Ok(NextStep::After(IDLE_POLL_INTERVAL));
        }
        Ok(NextStep::Regular)
    }
}

impl Observations {
    /// Records a broadcast's revision, and returns when that revision was first seen.
    fn note_revision(&mut self, broadcast: &Broadcast) -> Instant {
        let fresh = (broadcast.progress.revision, Instant::now());
        let known = self.revisions.entry(broadcast.id).or_insert(fresh);
        if known.0 != fresh.0 {
            *known = fresh;
        }
        known.1
    }
}
