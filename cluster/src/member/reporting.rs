//! Reports this node's condition to the leader, and keeps the leader's decision about it
//! (`exclusions.rs`).

use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::watch;
use tokio::time::{Instant, timeout};

use super::Inner;
use super::lag::LagMeter;
use crate::envelope::{LeaderReply, LeaderRequest, Report};
use crate::raft::RaftStatus;
use crate::{Boot, Exclusion, NodeCondition, NodeId, ServiceStatus};

const INTERVAL: Duration = Duration::from_millis(200);

#[derive(Default)]
pub(super) struct OwnCondition {
    pub application: Mutex<NodeCondition>,
    lag: Mutex<LagMeter>,
    exclusion: watch::Sender<Option<Exclusion>>,
}

impl OwnCondition {
    pub async fn until_included(&self) {
        // Cannot fail: `self` owns the sender.
        let _ = self.exclusion.subscribe().wait_for(Option::is_none).await;
    }
}

pub async fn run(inner: Arc<Inner>) {
    // A starting node is expected to lag, and has no clients.
    inner.log_observer.until_up().await;
    while !inner.log_observer.is_removed() {
        let next = Instant::now() + INTERVAL;
        let status = inner.raft.status();
        let request = LeaderRequest::Report(report(&inner, &status));
        if let Some(leader) = status.leader {
            let reply = inner.request_once(leader, &request);
            if let Ok(Some(LeaderReply::Decision {
                exclusion,
                committed,
            })) = timeout(inner.settings.election_max, reply).await
            {
                let own = &inner.own_condition;
                own.lag.lock().record_committed(committed, Instant::now());
                own.exclusion.send_replace(exclusion);
            }
        }
        let remaining = next.saturating_duration_since(Instant::now());
        inner.raft.beat.sleep(remaining).await;
    }
}

fn report(inner: &Inner, status: &RaftStatus) -> Report {
    let own = &inner.own_condition;
    let application = *own.application.lock();
    let applied = inner.log_observer.applied_index();
    let applied = applied.min(application.applied.unwrap_or(applied));
    let mut lag = own.lag.lock();
    // A node that the leader does not reach is not slow. The leader notices that itself.
    if !status.has_quorum(&inner.settings) {
        lag.forget_awaited();
    }
    lag.measure(applied, Instant::now());
    let is_closed = |node: &NodeId| inner.transport.closed_for(*node).is_some();
    Report {
        has_store: application.has_store,
        is_draining: application.is_draining,
        lag: lag.level(),
        exclusion: *own.exclusion.borrow(),
        silent: silent_peers(inner, status),
        closed: peers(inner, status).filter(is_closed).collect(),
    }
}

pub fn service_status(inner: &Inner) -> ServiceStatus {
    let (own, status) = (&inner.own_condition, inner.raft.status());
    let history = inner.raft.guard.history();
    let ended_boot = |node: &NodeId| {
        let record = inner.table.node(*node)?;
        (!record.is_up && record.boot != Boot(0)).then_some((*node, record.boot))
    };
    let lag = own.lag.lock();
    ServiceStatus {
        // A leader that has lost its quorum still sends heartbeats.
        has_quorum: status.has_quorum(&inner.settings) && history.quorum().is_some(),
        exclusion: *own.exclusion.borrow(),
        lag: lag.lag(),
        is_lagging: lag.is_lagging(),
        silent_peers: silent_peers(inner, &status),
        down: status.members.keys().filter_map(ended_boot).collect(),
    }
}

fn silent_peers(inner: &Inner, status: &RaftStatus) -> Vec<NodeId> {
    let is_silent = |node: &NodeId| inner.sender.silent_for(*node) >= inner.settings.node_timeout;
    peers(inner, status).filter(is_silent).collect()
}

fn peers<'a>(inner: &'a Inner, status: &'a RaftStatus) -> impl Iterator<Item = NodeId> + 'a {
    let members = status.members.keys().copied();
    members.filter(|node| *node != inner.id)
}
