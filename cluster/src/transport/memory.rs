//! Nodes in one process, and weather between them: delays, losses, cuts and deaths, from a seed.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use parking_lot::Mutex;
use tokio::runtime::Handle;
use tokio::time::{Instant, sleep, timeout_at};

use super::memory_messages::MessageQueues;
use super::{Answers, Transport, TransportError};
use crate::links::common_version;
use crate::{Fut, NodeAddress, NodeId, Stall};

/// What happens to what is under way.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Weather {
    /// Each request and each answer takes a time from here, so that they overtake each other.
    pub delay: Range<Duration>,
    /// Of a thousand requests or answers, so many are lost.
    pub lost_per_mille: u64,
}

impl Weather {
    pub fn calm() -> Weather {
        Weather {
            delay: Duration::from_micros(100)..Duration::from_millis(1),
            lost_per_mille: 0,
        }
    }
}

/// All the nodes. Clones are the same network.
#[derive(Clone)]
pub struct MemoryNetwork {
    inner: Arc<Mutex<Inner>>,
}

struct Inner {
    /// Who answers, and on which runtime.
    nodes: BTreeMap<NodeId, (Weak<dyn Answers>, Handle)>,
    /// What a node writes, and the newest version that it reads, if it says so.
    versions: BTreeMap<NodeId, Versions>,
    /// Processes that stand still now and then.
    stalls: BTreeMap<NodeId, Stall>,
    /// What passed so far, as one number: two runs with the same one are the same run.
    trace: u64,
    /// Nothing passes from the first to the second.
    cuts: BTreeSet<(NodeId, NodeId)>,
    weather: Weather,
    chance: u64,
    messages: MessageQueues,
    begun: Instant,
}

type Versions = Arc<dyn Fn() -> (u8, u8) + Send + Sync>;

pub struct MemoryTransport {
    here: NodeId,
    network: MemoryNetwork,
}

impl MemoryNetwork {
    pub fn new(seed: u64, weather: Weather) -> MemoryNetwork {
        let (nodes, stalls, cuts) = (BTreeMap::new(), BTreeMap::new(), BTreeSet::new());
        let (trace, begun) = (0, Instant::now());
        let (versions, messages) = Default::default();
        let inner = Inner {
            nodes,
            versions,
            stalls,
            trace,
            begun,
            cuts,
            weather,
            chance: seed,
            messages,
        };
        MemoryNetwork {
            inner: Arc::new(Mutex::new(inner)),
        }
    }

    pub fn transport(&self, here: NodeId) -> MemoryTransport {
        MemoryTransport {
            here,
            network: self.clone(),
        }
    }

    /// From now on the node answers, on the runtime that this is called on. What was under way to an earlier one of its name reaches this one.
    pub fn attach(&self, node: NodeId, answers: &Arc<impl Answers>) {
        let answers: Weak<dyn Answers> = Arc::downgrade(answers) as Weak<dyn Answers>;
        self.inner
            .lock()
            .nodes
            .insert(node, (answers, Handle::current()));
    }

    /// The node tells the others what it writes and the newest version that it reads. As over links, nothing passes
    /// between two of which one writes what the other does not read.
    pub fn introduce(&self, node: NodeId, versions: impl Fn() -> (u8, u8) + Send + Sync + 'static) {
        self.inner.lock().versions.insert(node, Arc::new(versions));
    }

    /// It answers nothing any more.
    pub fn detach(&self, node: NodeId) {
        self.inner.lock().nodes.remove(&node);
    }

    pub fn set_weather(&self, weather: Weather) {
        self.inner.lock().weather = weather;
    }

    /// Cuts one direction: what the first says does not reach the second.
    pub fn cut_one_way(&self, from: NodeId, to: NodeId) {
        self.inner.lock().cuts.insert((from, to));
    }

    pub fn cut(&self, one: NodeId, other: NodeId) {
        self.cut_one_way(one, other);
        self.cut_one_way(other, one);
    }

    /// Nothing passes between the two sides.
    pub fn partition(&self, side: &[NodeId], other: &[NodeId]) {
        side.iter()
            .for_each(|one| other.iter().for_each(|two| self.cut(*one, *two)));
    }

    pub fn heal(&self) {
        self.inner.lock().cuts.clear();
    }

    /// How long it takes from one to the other, if it arrives.
    pub(super) fn pass(&self, from: NodeId, to: NodeId) -> Option<Duration> {
        let mut inner = self.inner.lock();
        let Range { start, end } = inner.weather.delay.clone();
        let span = end.saturating_sub(start).as_micros() as u64;
        let delay = start + Duration::from_micros(inner.draw(span + 1));
        let is_lost = inner.draw(1000) < inner.weather.lost_per_mille;
        let at = inner.begun.elapsed().as_micros() as u64;
        inner.note(&[
            u64::from(from.0),
            u64::from(to.0),
            at,
            delay.as_micros() as u64,
            u64::from(is_lost),
        ]);
        (!is_lost && !inner.cuts.contains(&(from, to))).then_some(delay)
    }

    pub(super) fn with_messages<T>(&self, change: impl FnOnce(&mut MessageQueues) -> T) -> T {
        change(&mut self.inner.lock().messages)
    }

    /// The process stands still for so long. It has to be started within `stalls_of`.
    pub fn stall(&self, node: NodeId, time: Duration) {
        self.stalls_of(node).stall(time);
    }

    pub fn stalls_of(&self, node: NodeId) -> Stall {
        self.inner.lock().stalls.entry(node).or_default().clone()
    }

    /// A new process of the node stands still no more.
    pub fn forget_stalls(&self, node: NodeId) {
        self.inner.lock().stalls.remove(&node);
    }

    /// A number that is the same for two runs in which the same passed at the same times.
    pub fn trace(&self) -> u64 {
        self.inner.lock().trace
    }

    fn is_cut(&self, from: NodeId, to: NodeId) -> bool {
        let inner = self.inner.lock();
        inner.cuts.contains(&(from, to)) || !inner.understand_each_other(from, to)
    }

    fn node(&self, node: NodeId) -> Option<(Arc<dyn Answers>, Handle)> {
        let inner = self.inner.lock();
        let (answers, runtime) = inner.nodes.get(&node)?;
        Some((answers.upgrade()?, runtime.clone()))
    }
}

impl Inner {
    fn understand_each_other(&self, one: NodeId, other: NodeId) -> bool {
        match (self.versions.get(&one), self.versions.get(&other)) {
            (Some(one), Some(other)) => common_version(one(), other()).is_some(),
            _ => true,
        }
    }

    fn note(&mut self, numbers: &[u64]) {
        for number in numbers {
            self.trace = (self.trace ^ number)
                .wrapping_mul(0x0000_0100_0000_01b3)
                .rotate_left(5);
        }
    }

    /// SplitMix64: small, and the same everywhere.
    fn draw(&mut self, below: u64) -> u64 {
        self.chance = self.chance.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut mixed = self.chance;
        mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        (mixed ^ (mixed >> 31)) % below.max(1)
    }
}

/// A timer takes a millisecond, even for no time at all.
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
        let (network, here) = (self.network.clone(), self.here);
        let until = Instant::now() + limit;
        Box::pin(async move {
            let exchange = async {
                let there = network.pass(here, to)?;
                wait(there).await;
                // A cut stops what is under way, too.
                let (answers, runtime) = network.node(to).filter(|_| !network.is_cut(here, to))?;
                // The peer works on it whether or not we still wait.
                let stall = network.stalls_of(to);
                let work = stall
                    .clone()
                    .gate(async move { stall.scope(answers.answer(here, request)).await });
                let answer = runtime.spawn(work).await.ok()?;
                wait(network.pass(to, here)?).await;
                (!network.is_cut(to, here) && network.node(to).is_some()).then_some(answer)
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
}
