//! Takes this node out of service while it cannot serve its clients, and back when it can
//! (delivery: served-or-closed; docs/development/design/availability.md).

mod down_nodes;

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use cluster::{Boot, Exclusion, NodeCondition, ServiceStatus};
use meerkat_base::task::{NextStep, StepResult, Worker};
use meerkat_router::peers::Drain;
use meerkat_router::session::End;
use tokio::time::{Instant, timeout};

use super::Node;
use super::session_handover::close_stream;

/// The condition of `/readyz`.
pub(super) const CONDITION: &str = "service";

const CHECK_INTERVAL: Duration = Duration::from_millis(200);
/// How long the database may fail, or take to answer, on a node without a quorum.
const STORE_PATIENCE: Duration = Duration::from_secs(2);
/// The time in which a node that was declared down normally comes up again.
const RETURN_PATIENCE: Duration = Duration::from_secs(2);
/// The interval at which streams that were still logging in are closed too.
const SWEEP_INTERVAL: Duration = Duration::from_secs(1);

/// The reason why the node is out of service.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Outage {
    /// It has the names of the nodes whose links are silent.
    Excluded(Exclusion, Vec<String>),
    DeclaredDown,
    /// Neither a quorum nor the database is reachable, so the other nodes' state is unknown.
    Isolated,
}

impl Node {
    /// Starts the jobs that decide whether this node of a cluster serves clients. They rely on
    /// [`Node::watch_store`].
    pub fn watch_service(self: &Arc<Self>) {
        self.health.condition(CONDITION).good();
        // The leader must also learn that the node is stopping.
        let reports = self.router.jobs().job("condition report");
        let reports = reports.every(CHECK_INTERVAL).at_start();
        reports.spawn(self, Node::report_condition);
        let membership = self.membership.clone();
        let removed = async move { _ = membership.until_out().await };
        let checks = self.job("service check").cancel_on(removed);
        let checks = checks.every(CHECK_INTERVAL);
        checks.spawn_worker(self, ServiceCheck::default());
        if self.router.store().replica().is_none() {
            down_nodes::record(self, self.job("down nodes").every(CHECK_INTERVAL));
        }
        self.compare_clocks(self.job("clock comparison"));
    }

    async fn report_condition(self: Arc<Self>) -> StepResult {
        let store = self.router.store();
        let replica = store.replica().map(|replica| replica.status());
        // The probe of `/readyz` also fails under overload, which must not exclude a node.
        let has_store = match (&replica, store.failover()) {
            (Some(replica), _) => replica.error.is_none(),
            (None, Some(failover)) => failover.is_connected(),
            (None, None) => self.store_condition.is_good(),
        };
        self.router.cluster().set_condition(NodeCondition {
            has_store,
            is_draining: self.router.peers().drain() != Drain::No,
            applied: replica.map(|replica| replica.position),
        });
        Ok(NextStep::Regular)
    }

    fn is_up(&self) -> bool {
        let nodes = self.router.cluster().nodes();
        nodes.contains(&self.router.node())
    }

    /// Closes the streams of all clients, servers and components. The sessions stay resumable for
    /// as long as they may still be in the session table.
    fn close_streams(&self, is_down: bool) {
        for session in self.router.local_sessions().all() {
            if is_down {
                session.end(End::Shutdown);
            } else {
                close_stream(&session);
            }
        }
        // Other nodes take over only the routes that this one holds when it is declared down.
        if is_down || !self.router.cluster().hears_leader() {
            self.router.federation().end_routes();
        }
        self.s2s.close_streams();
    }
}

#[derive(Default)]
struct ServiceCheck {
    /// A node that is still joining has no clients, and reports that itself.
    has_been_up: bool,
    joining: Persistence,
    without_quorum: Persistence,
    without_store: Persistence,
    down: Persistence,
    is_lagging: bool,
    outage: Option<Outage>,
    /// When the streams were last closed, and whether the node was known to be down then.
    swept: Option<(Instant, bool)>,
    has_confirmed: bool,
}

impl Worker<Node> for ServiceCheck {
    async fn step(&mut self, node: &Arc<Node>) -> StepResult {
        // Until then, the stored session table can list the node's previous process as up.
        self.has_been_up |= node.router.cluster().this_node().1 != Boot(0);
        if !self.has_been_up {
            // A bind would fail, and a client would not try the next node after that.
            let patience = quorum_patience(&node.config().cluster);
            if self.joining.lasts(true, patience) && !node.router.is_out_of_service() {
                tracing::warn!("this node refuses streams until it has joined its cluster");
                node.router.refuse_streams_until_joined();
            }
            return Ok(NextStep::Regular);
        }
        let status = node.router.cluster().service_status();
        self.log_lag(&status);
        let outage = self.assess(node, &status).await;
        if outage != self.outage {
            announce(node, outage.as_ref());
            self.outage = outage;
        }
        let Some(outage) = &self.outage else {
            (self.swept, self.has_confirmed) = (None, false);
            return Ok(NextStep::Regular);
        };
        let is_down = *outage == Outage::DeclaredDown || !node.is_up();
        let is_recent =
            |(at, was_down): (Instant, bool)| at.elapsed() < SWEEP_INTERVAL && was_down == is_down;
        if !self.swept.is_some_and(is_recent) {
            node.close_streams(is_down);
            let is_first = self.swept.replace((Instant::now(), is_down)).is_none();
            // The saves that were in progress at the first sweep have ended by the second.
            if is_down
                && !is_first
                && !self.has_confirmed
                && node.router.store().replica().is_none()
            {
                let confirmed = timeout(STORE_PATIENCE, down_nodes::confirm_closed(&node.router));
                self.has_confirmed = matches!(confirmed.await, Ok(Ok(())));
            }
            if is_first && !is_down && status.has_quorum {
                let sessions = node.router.local_sessions().all();
                let until = Instant::now() + Exclusion::HANDOVER;
                node.move_sessions(sessions, until).await;
            }
        }
        Ok(NextStep::Regular)
    }
}

impl ServiceCheck {
    async fn assess(&mut self, node: &Node, status: &ServiceStatus) -> Option<Outage> {
        let is_up = node.is_up();
        let stays_down = self.down.lasts(!is_up, RETURN_PATIENCE);
        let patience = quorum_patience(&node.config().cluster);
        let lacks_quorum = self.without_quorum.lasts(!status.has_quorum, patience);
        if !lacks_quorum {
            self.without_store = Persistence::default();
        }
        if let Some(exclusion) = status.exclusion {
            let silent = status.silent_peers.iter().map(|peer| node.name_of(*peer));
            return Some(Outage::Excluded(exclusion, silent.collect()));
        }
        if !is_up && self.outage.is_some() {
            return self.outage.clone();
        }
        if stays_down {
            return Some(Outage::DeclaredDown);
        }
        if !lacks_quorum {
            return None;
        }
        // If no quorum exists at all, no other node could take the clients, and they can still chat.
        self.without_store.begin();
        match timeout(STORE_PATIENCE, down_nodes::include_this_one(&node.router)).await {
            Ok(Ok(is_down)) => {
                self.without_store = Persistence::default();
                is_down.then_some(Outage::DeclaredDown)
            }
            Ok(Err(_)) | Err(_) => {
                let is_isolated = self.without_store.lasts(true, STORE_PATIENCE);
                let before = self.outage.clone();
                before.or(is_isolated.then_some(Outage::Isolated))
            }
        }
    }

    /// A lagging node stays in service if too few others are healthy.
    fn log_lag(&mut self, status: &ServiceStatus) {
        if status.is_lagging && !self.is_lagging {
            let milliseconds = status.lag.as_millis() as u64;
            tracing::warn!(milliseconds, "this node lags behind the cluster's log");
        }
        self.is_lagging = status.is_lagging;
    }
}

/// Returns the time without a quorum after which the node asks the database whether the others have
/// one. An election takes less.
fn quorum_patience(settings: &meerkat_config::Cluster) -> Duration {
    let milliseconds = settings.quorum_wait_ms.max(2 * settings.election_max_ms);
    Duration::from_millis(milliseconds.into())
}

fn announce(node: &Node, outage: Option<&Outage>) {
    let condition = node.health.condition(CONDITION);
    match outage {
        Some(reason) if node.router.is_out_of_service() => condition.bad(reason.to_string()),
        Some(reason) => {
            tracing::warn!(%reason, "this node is out of service, and closes its clients' streams");
            condition.bad(reason.to_string());
        }
        None => {
            tracing::info!("this node is back in service");
            condition.good();
        }
    }
    node.router.set_out_of_service(outage.is_some());
}

/// Measures for how long a condition has held without a break.
#[derive(Default)]
struct Persistence(Option<Instant>);

impl Persistence {
    fn begin(&mut self) -> Instant {
        *self.0.get_or_insert_with(Instant::now)
    }

    fn lasts(&mut self, holds: bool, time: Duration) -> bool {
        if !holds {
            self.0 = None;
        }
        holds && self.begin().elapsed() >= time
    }
}

impl fmt::Display for Outage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Outage::Excluded(Exclusion::Links, peers) if !peers.is_empty() => {
                write!(f, "this node has no working link to {}", peers.join(", "))
            }
            Outage::Excluded(Exclusion::Links, _) => {
                f.write_str("a link between this node and another has failed")
            }
            Outage::Excluded(Exclusion::Lag, _) => f.write_str(
                "this node lags behind the cluster's log: its disk, processor or network is too slow",
            ),
            Outage::Excluded(Exclusion::Store, _) => {
                f.write_str("this node cannot use the database, but other nodes can")
            }
            Outage::DeclaredDown => f.write_str(
                "the other nodes have declared this node down after a link to their leader failed",
            ),
            Outage::Isolated => f.write_str("this node has no quorum, and cannot use the database"),
        }
    }
}
