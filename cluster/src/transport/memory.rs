//! An in-memory network for nodes in one process. It simulates delay, packet loss, partitions and
//! crashes, deterministically from a seed.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use parking_lot::Mutex;
use tokio::runtime::Handle;
use tokio::time::{Instant, sleep, timeout_at};

use super::memory_messages::MessageQueues;
use super::{Answers, Transport, TransportError};
use crate::links::{Versions, common_version};
use crate::{Fut, NodeAddress, NodeId, Stall};

/// Simulated network conditions.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NetworkConditions {
    /// Range of the random delay of each request and response, which can reorder them.
    pub delay: Range<Duration>,
    /// Number of requests or responses lost per thousand.
    pub lost_per_mille: u64,
}

impl NetworkConditions {
    /// Returns conditions with no loss and a delay of 0.1 to 1 ms.
    pub fn reliable() -> NetworkConditions {
        NetworkConditions {
            delay: Duration::from_micros(100)..Duration::from_millis(1),
            lost_per_mille: 0,
        }
    }
}

/// A simulated network that connects all nodes. Clones share the same state.
#[derive(Clone)]
pub struct MemoryNetwork {
    inner: Arc<Mutex<Inner>>,
}

struct Inner {
    /// Each node's request handler, and the runtime on which it runs.
    nodes: BTreeMap<NodeId, (Weak<dyn Answers>, Handle)>,
    /// The versions of each node that has provided them.
    versions: BTreeMap<NodeId, VersionSource>,
    /// Handles for suspending each node's process.
    stalls: BTreeMap<NodeId, Stall>,
    /// A hash of all traffic so far. Two runs with the same hash are identical.
    trace: u64,
    /// Blocked directions, as `(from, to)`, and when each was blocked.
    cuts: BTreeMap<(NodeId, NodeId), Instant>,
    /// The nodes that refuse connections, and since when.
    closed_ports: BTreeMap<NodeId, Instant>,
    conditions: NetworkConditions,
    rng_state: u64,
    messages: MessageQueues,
    started_at: Instant,
}

type VersionSource = Arc<dyn Fn() -> Versions + Send + Sync>;

/// One node's [`Transport`] on a [`MemoryNetwork`].
pub struct MemoryTransport {
    own_id: NodeId,
    network: MemoryNetwork,
}

impl MemoryNetwork {
    /// Creates an empty network whose random delays and losses derive from `seed`.
    pub fn new(seed: u64, conditions: NetworkConditions) -> MemoryNetwork {
        let nodes = BTreeMap::new();
        let stalls = BTreeMap::new();
        let cuts = BTreeMap::new();
        let trace = 0;
        let started = Instant::now();
        let inner = Inner {
            nodes,
            versions: Default::default(),
            stalls,
            trace,
            started_at: started,
            cuts,
            closed_ports: BTreeMap::new(),
            conditions,
            rng_state: seed,
            messages: Default::default(),
        };
        MemoryNetwork {
            inner: Arc::new(Mutex::new(inner)),
        }
    }

    /// Returns the transport through which the node `own_id` sends requests.
    pub fn transport(&self, own_id: NodeId) -> MemoryTransport {
        MemoryTransport {
            own_id,
            network: self.clone(),
        }
    }

    /// Registers a node's request handler, to run on the current runtime. Requests in flight to an
    /// earlier process with the same id reach this one.
    pub fn attach(&self, node: NodeId, answers: &Arc<impl Answers>) {
        let answers: Weak<dyn Answers> = Arc::downgrade(answers) as Weak<dyn Answers>;
        let mut inner = self.inner.lock();
        inner.closed_ports.remove(&node);
        inner.nodes.insert(node, (answers, Handle::current()));
    }

    /// Registers a node's versions. Requests are blocked between nodes that real links would refuse.
    pub fn introduce(&self, node: NodeId, versions: impl Fn() -> Versions + Send + Sync + 'static) {
        self.inner.lock().versions.insert(node, Arc::new(versions));
    }

    /// Unregisters a node's request handler, so that the node stops responding.
    pub fn detach(&self, node: NodeId) {
        self.inner.lock().nodes.remove(&node);
    }

    /// Makes a killed node refuse connections until it is attached again, as a machine does on which
    /// only the process has ended.
    pub fn close_port(&self, node: NodeId) {
        self.inner.lock().closed_ports.insert(node, Instant::now());
    }

    /// Sets the delay and loss rate for subsequent traffic.
    pub fn set_conditions(&self, conditions: NetworkConditions) {
        self.inner.lock().conditions = conditions;
    }

    /// Blocks traffic in one direction.
    pub fn cut_one_way(&self, from: NodeId, to: NodeId) {
        let cuts = &mut self.inner.lock().cuts;
        cuts.entry((from, to)).or_insert_with(Instant::now);
    }

    /// Blocks traffic between two nodes in both directions.
    pub fn cut(&self, one: NodeId, other: NodeId) {
        self.cut_one_way(one, other);
        self.cut_one_way(other, one);
    }

    /// Blocks all traffic between two groups of nodes.
    pub fn partition(&self, side: &[NodeId], other: &[NodeId]) {
        side.iter()
            .for_each(|one| other.iter().for_each(|two| self.cut(*one, *two)));
    }

    /// Removes all partitions.
    pub fn heal(&self) {
        self.inner.lock().cuts.clear();
    }

    /// Returns the delay of one transmission, or `None` if it is lost or blocked.
    pub(super) fn transmit(&self, from: NodeId, to: NodeId) -> Option<Duration> {
        let mut inner = self.inner.lock();
        let Range { start, end } = inner.conditions.delay.clone();
        let span = end.saturating_sub(start).as_micros() as u64;
        let delay = start + Duration::from_micros(inner.random_below(span + 1));
        let is_lost = inner.random_below(1000) < inner.conditions.lost_per_mille;
        let at = inner.started_at.elapsed().as_micros() as u64;
        inner.add_to_trace(&[
            u64::from(from.0),
            u64::from(to.0),
            at,
            delay.as_micros() as u64,
            u64::from(is_lost),
        ]);
        (!is_lost && !inner.cuts.contains_key(&(from, to))).then_some(delay)
    }

    pub(super) fn with_messages<T>(&self, change: impl FnOnce(&mut MessageQueues) -> T) -> T {
        change(&mut self.inner.lock().messages)
    }

    /// Suspends a node's process for `time`. The node must have been started in the scope of
    /// [`MemoryNetwork::stalls_of`].
    pub fn stall(&self, node: NodeId, time: Duration) {
        self.stalls_of(node).stall(time);
    }

    /// Returns the handle that suspends a node's process.
    pub fn stalls_of(&self, node: NodeId) -> Stall {
        self.inner.lock().stalls.entry(node).or_default().clone()
    }

    /// Resets a node's stall handle, so that its next process does not start suspended.
    pub fn forget_stalls(&self, node: NodeId) {
        self.inner.lock().stalls.remove(&node);
    }

    /// Returns a hash that is equal for two runs with the same traffic at the same times.
    pub fn trace(&self) -> u64 {
        self.inner.lock().trace
    }

    /// Returns for how long either direction between two nodes has been blocked.
    pub(super) fn cut_for(&self, one: NodeId, other: NodeId) -> Option<Duration> {
        let cuts = &self.inner.lock().cuts;
        let directions = [cuts.get(&(one, other)), cuts.get(&(other, one))];
        directions.into_iter().flatten().map(Instant::elapsed).max()
    }

    fn is_cut(&self, from: NodeId, to: NodeId) -> bool {
        let inner = self.inner.lock();
        inner.cuts.contains_key(&(from, to)) || !inner.have_common_version(from, to)
    }

    fn node(&self, node: NodeId) -> Option<(Arc<dyn Answers>, Handle)> {
        let inner = self.inner.lock();
        let (answers, runtime) = inner.nodes.get(&node)?;
        Some((answers.upgrade()?, runtime.clone()))
    }
}

impl Inner {
    fn have_common_version(&self, one: NodeId, other: NodeId) -> bool {
        match (self.versions.get(&one), self.versions.get(&other)) {
            (Some(one), Some(other)) => common_version(one(), other())
                .and(common_version(other(), one()))
                .is_ok(),
            _ => true,
        }
    }

    fn add_to_trace(&mut self, numbers: &[u64]) {
        for number in numbers {
            self.trace = (self.trace ^ number)
                .wrapping_mul(0x0000_0100_0000_01b3)
                .rotate_left(5);
        }
    }

    /// Returns a random number less than `below`. Uses SplitMix64, which is small and portable.
    fn random_below(&mut self, below: u64) -> u64 {
        self.rng_state = self.rng_state.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut mixed = self.rng_state;
        mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        (mixed ^ (mixed >> 31)) % below.max(1)
    }
}

/// Sleeps for `time`. Skips a zero delay, for which a timer would still take a millisecond.
async fn wait(time: Duration) {
    if !time.is_zero() {
        sleep(time).await;
    }
}

impl Transport for MemoryTransport {
    fn request(
        &self,
        to: NodeId,
        request: Bytes,
        limit: Duration,
    ) -> Fut<'static, Result<Bytes, TransportError>> {
        let network = self.network.clone();
        let own_id = self.own_id;
        let until = Instant::now() + limit;
        Box::pin(async move {
            let exchange = async {
                let peer = network.transmit(own_id, to)?;
                wait(peer).await;
                // A partition also drops requests in flight.
                let (answers, runtime) =
                    network.node(to).filter(|_| !network.is_cut(own_id, to))?;
                // The peer handles the request even if the caller has stopped waiting.
                let stall = network.stalls_of(to);
                let work = stall
                    .clone()
                    .gate(async move { stall.scope(answers.answer(own_id, request)).await });
                let answer = runtime.spawn(work).await.ok()?;
                wait(network.transmit(to, own_id)?).await;
                (!network.is_cut(to, own_id) && network.node(to).is_some()).then_some(answer)
            };
            match timeout_at(until, exchange).await {
                Ok(Some(answer)) => Ok(answer),
                Ok(None) => {
                    tokio::time::sleep_until(until).await;
                    Err(TransportError::TimedOut)
                }
                Err(_) => Err(TransportError::TimedOut),
            }
        })
    }

    fn know(&self, _node: NodeId, _peer: &NodeAddress) {}

    fn closed_for(&self, node: NodeId) -> Option<Duration> {
        let since = *self.network.inner.lock().closed_ports.get(&node)?;
        let is_reachable = self.network.cut_for(self.own_id, node).is_none();
        is_reachable.then(|| since.elapsed())
    }
}
