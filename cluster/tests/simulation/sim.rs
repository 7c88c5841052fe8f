//! The simulation harness: nodes, fault injection and assertions.

use std::collections::BTreeMap;
use std::future::Future;
use std::ops::{Range, RangeInclusive};
use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::time::Duration;

use cluster::transport::{MemoryNetwork, NetworkConditions};
use cluster::wire::{OLDEST, READS};
use cluster::{
    Boot, Cluster, Disk, EncodedMessage, Entry, Events, LostSession, Member, MemberParts,
    MemoryDisk, MessageReceiver, NodeAddress, NodeId, SessionId, SessionTable, Settings,
    WillingChange,
};
use parking_lot::Mutex;
use tokio::sync::mpsc;
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep};
use xmpp_core::Jid;

pub struct Sim {
    pub network: MemoryNetwork,
    pub settings: Settings,
    /// The versions in which the nodes serve that are started from now on.
    pub supported: RangeInclusive<u8>,
    /// Whether nodes that are started from now on call `RecordLog::mark_ready` at once.
    pub is_ready_at_start: bool,
    /// The argument of `Member::start_with_records`, or `None` if the log carries no records.
    keep_bytes: Option<u64>,
    nodes: BTreeMap<u32, Node>,
    disks: BTreeMap<u32, MemoryDisk>,
    happened: mpsc::UnboundedSender<(u32, NodeEvent)>,
    happenings: Option<mpsc::UnboundedReceiver<(u32, NodeEvent)>>,
    seed: u64,
    rng_state: u64,
    starts: u64,
    has_reverted: bool,
}

pub struct Node {
    pub member: Arc<Member>,
    pub events: Arc<EventRecorder>,
    _receives: Arc<dyn MessageReceiver>,
}

/// An event observed by a node. Events are recorded in order.
#[derive(Debug)]
pub enum NodeEvent {
    BecameWilling(Entry),
    NodeDown,
    Rejoined,
    Replaced(SessionId),
    AppliedLate(SessionId, WillingChange),
    Arrived(u32, EncodedMessage),
    MessagesReturned(u32, Vec<EncodedMessage>),
}

/// Records the events that a node receives.
pub struct EventRecorder {
    node: u32,
    happened: mpsc::UnboundedSender<(u32, NodeEvent)>,
    pub removed: Mutex<u32>,
    pub snapshots_installed: Mutex<u32>,
    pub replaced: Mutex<Vec<SessionId>>,
    pub returned: Mutex<Vec<(Boot, Vec<SessionId>)>>,
    pub lost: Mutex<Vec<(NodeId, usize)>>,
}

impl EventRecorder {
    fn note(&self, happened: NodeEvent) {
        let _ = self.happened.send((self.node, happened));
    }
}

impl Events for EventRecorder {
    fn replaced(&self, session: SessionId) {
        self.replaced.lock().push(session);
        self.note(NodeEvent::Replaced(session));
    }

    fn node_down(&self, node: NodeId, lost: &[LostSession]) {
        self.lost.lock().push((node, lost.len()));
        self.note(NodeEvent::NodeDown);
    }

    fn unavailable(&self, _jid: &Jid) {}

    fn moved(&self, _jid: &Jid, _to: SessionId) {}

    fn snapshot_installed(&self) {
        *self.snapshots_installed.lock() += 1;
    }

    fn rejoined(&self, boot: Boot, kept: &[SessionId]) {
        self.returned.lock().push((boot, kept.to_vec()));
        self.note(NodeEvent::Rejoined);
    }

    fn became_willing(&self, entry: &Entry) {
        self.note(NodeEvent::BecameWilling(entry.clone()));
    }

    fn applied_late(&self, session: SessionId, first: WillingChange) {
        self.note(NodeEvent::AppliedLate(session, first));
    }

    fn removed(&self) {
        *self.removed.lock() += 1;
    }
}

impl MessageReceiver for EventRecorder {
    fn received(&self, from: NodeId, message: EncodedMessage) {
        self.note(NodeEvent::Arrived(from.0, message));
    }

    fn returned(&self, to: NodeId, messages: Vec<EncodedMessage>) {
        self.note(NodeEvent::MessagesReturned(to.0, messages));
    }
}

/// The faults that `Sim::inject_faults` may inject into processes and their disks.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum FaultLevel {
    None,
    Kills,
    KillsAndWipes,
}

/// Runs the scenario once for each seed, on a cluster of `count` nodes bootstrapped by node 1.
pub fn for_seeds<F>(seeds: u64, count: u32, play: impl Fn(Sim) -> F)
where
    F: Future<Output = Sim>,
{
    for_seeds_with(Settings::default(), seeds, count, play);
}

pub fn for_seeds_with<F>(settings: Settings, seeds: u64, count: u32, play: impl Fn(Sim) -> F)
where
    F: Future<Output = Sim>,
{
    for_each_seed(
        first_seeds(seeds),
        settings,
        OLDEST..=READS,
        None,
        count,
        play,
    );
}

/// Like `for_seeds`, but the nodes simulate the first release, which supports only version 1.
pub fn for_seeds_at_version_1<F>(seeds: u64, count: u32, play: impl Fn(Sim) -> F)
where
    F: Future<Output = Sim>,
{
    for_each_seed(
        first_seeds(seeds),
        Settings::default(),
        1..=1,
        None,
        count,
        play,
    );
}

/// Runs the scenario once, regardless of `MEERKAT_SEEDS`. For scenarios that take as long as a
/// hundred others.
pub fn for_one_seed<F>(count: u32, play: impl Fn(Sim) -> F)
where
    F: Future<Output = Sim>,
{
    let seed = first_seeds(1).start;
    for_each_seed(
        seed..seed + 1,
        Settings::default(),
        OLDEST..=READS,
        None,
        count,
        play,
    );
}

/// Like `for_seeds_with`, but the log also carries records.
pub fn for_seeds_with_records<F>(
    settings: Settings,
    keep_bytes: u64,
    seeds: u64,
    count: u32,
    play: impl Fn(Sim) -> F,
) where
    F: Future<Output = Sim>,
{
    let seeds = first_seeds(seeds);
    for_each_seed(
        seeds,
        settings,
        OLDEST..=READS,
        Some(keep_bytes),
        count,
        play,
    );
}

fn first_seeds(count: u64) -> Range<u64> {
    crate::seeds::seeds(1..count + 1)
}

fn for_each_seed<F>(
    seeds: Range<u64>,
    settings: Settings,
    supported: RangeInclusive<u8>,
    keep_bytes: Option<u64>,
    count: u32,
    play: impl Fn(Sim) -> F,
) where
    F: Future<Output = Sim>,
{
    for seed in seeds {
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_time()
            .start_paused(true)
            .build();
        let runtime = runtime.unwrap();
        let run = || {
            runtime.block_on(async {
                let mut sim = Sim::new(seed, settings.clone(), supported.clone(), keep_bytes);
                sim.form(count).await;
                let sim = play(sim).await;
                sim.end().await;
            });
        };
        if let Err(panic) = std::panic::catch_unwind(AssertUnwindSafe(run)) {
            eprintln!("{count} nodes, MEERKAT_SEED={seed} fails");
            std::panic::resume_unwind(panic);
        }
    }
}

impl Sim {
    fn new(
        seed: u64,
        settings: Settings,
        supported: RangeInclusive<u8>,
        keep_bytes: Option<u64>,
    ) -> Sim {
        let (happened, happenings) = mpsc::unbounded_channel();
        Sim {
            network: MemoryNetwork::new(seed, NetworkConditions::reliable()),
            settings,
            supported,
            is_ready_at_start: true,
            keep_bytes,
            happened,
            happenings: Some(happenings),
            nodes: BTreeMap::new(),
            disks: BTreeMap::new(),
            seed,
            rng_state: seed,
            starts: 1_000_000,
            has_reverted: false,
        }
    }

    /// Bootstraps node 1, joins the other nodes, and waits until all are up.
    async fn form(&mut self, count: u32) {
        for id in 1..=count {
            self.start(id).await;
        }
        self.member(1).create_cluster().await.unwrap();
        for id in 2..=count {
            assert!(
                self.member(id)
                    .join(NodeId(1), Duration::from_secs(10))
                    .await,
                "{id} joins"
            );
        }
        let wanted = match count {
            1..=2 => 1,
            3..=4 => 3,
            _ => 5,
        };
        let wanted = wanted.min(self.settings.voters.unwrap_or(5));
        self.within(Duration::from_secs(20), "a cluster", |sim| {
            sim.members().all(|(_, m)| {
                let status = m.status();
                let voters = status
                    .nodes
                    .iter()
                    .filter(|n| n.role != cluster::Role::Learner)
                    .count();
                let up = status.nodes.iter().filter(|n| n.is_up).count();
                (up, voters) == (count as usize, wanted)
            })
        })
        .await;
    }

    pub async fn start(&mut self, id: u32) {
        self.start_as(id, peer(id, "")).await;
    }

    pub async fn start_as(&mut self, id: u32, peer: NodeAddress) {
        self.starts += 1_000_000;
        let happened = self.happened.clone();
        let removed = Mutex::default();
        let recorder = Arc::new(EventRecorder {
            node: id,
            happened,
            removed,
            snapshots_installed: Default::default(),
            replaced: Default::default(),
            returned: Default::default(),
            lost: Default::default(),
        });
        let table = Arc::new(SessionTable::seeded(self.seed).supporting(self.supported.clone()));
        let parts = MemberParts {
            id: NodeId(id),
            peer,
            disk: Disk::Memory(self.disks.entry(id).or_default().clone()),
            transport: Arc::new(self.network.transport(NodeId(id))),
            sender: Arc::new(self.network.message_sender(NodeId(id))),
            settings: self.settings.clone(),
            seed: self.seed.wrapping_mul(1000) + self.starts,
            start: self.starts,
            table: table.clone(),
            events: recorder.clone(),
        };
        self.network.introduce(NodeId(id), move || table.versions());
        self.network.forget_stalls(NodeId(id));
        let start = match self.keep_bytes {
            Some(keep_bytes) => Member::start_with_records(parts, keep_bytes),
            None => Member::start(parts),
        };
        let member = Arc::new(
            self.network
                .stalls_of(NodeId(id))
                .scope(start)
                .await
                .unwrap(),
        );
        if self.is_ready_at_start {
            member.records().mark_ready();
        }
        self.network.attach(NodeId(id), &member.answers());
        let receives: Arc<dyn MessageReceiver> = recorder.clone();
        self.network.receive(NodeId(id), &receives);
        self.nodes.insert(
            id,
            Node {
                member,
                events: recorder,
                _receives: receives,
            },
        );
    }

    /// Crashes a node. Its disk is kept, except for unflushed writes.
    pub async fn kill(&mut self, id: u32) {
        self.network.detach(NodeId(id));
        if let Some(node) = self.nodes.remove(&id) {
            // No other fault may look like a second history.
            let conflicts = node.member.conflicts();
            assert!(
                self.has_reverted || conflicts.is_empty(),
                "{id}: {conflicts:?}"
            );
            node.member.stop().await;
        }
        self.disk(id).lose_unflushed();
    }

    pub fn disk(&mut self, id: u32) -> MemoryDisk {
        self.disks.entry(id).or_default().clone()
    }

    pub fn replace_disk(&mut self, id: u32, disk: MemoryDisk) {
        self.disks.insert(id, disk);
        self.has_reverted = true;
    }

    /// Returns the stream of all node events since the start. May be called only once.
    pub fn take_events(&mut self) -> mpsc::UnboundedReceiver<(u32, NodeEvent)> {
        self.happenings.take().unwrap()
    }

    /// Injects a sequence of random faults for about `length`, then restores normal conditions.
    pub async fn inject_faults(&mut self, length: Duration, harm: FaultLevel) {
        let until = Instant::now() + length;
        let mut all: Vec<u32> = self.ids();
        let mut newcomer = None;
        while Instant::now() < until {
            sleep(Duration::from_millis(self.random_below(1200))).await;
            let one = all[self.random_below(all.len() as u64) as usize];
            let other = all[self.random_below(all.len() as u64) as usize];
            let rest: Vec<u32> = all.iter().copied().filter(|id| *id != one).collect();
            match self.random_below(10) {
                0 => self.network.cut_one_way(NodeId(one), NodeId(other)),
                1 => self.network.cut(NodeId(one), NodeId(other)),
                2 => self.partition(&[one], &rest),
                // Asymmetric partition: the node can send but not receive.
                3 => rest
                    .iter()
                    .for_each(|id| self.network.cut_one_way(NodeId(*id), NodeId(one))),
                4 => {
                    let lost_per_mille = self.random_below(60);
                    let delay = Duration::from_micros(100)
                        ..Duration::from_millis(1 + self.random_below(60));
                    self.network.set_conditions(NetworkConditions {
                        delay,
                        lost_per_mille,
                    });
                }
                5 => {
                    let flush = Duration::from_millis(self.random_below(80));
                    self.disk(one).set_flush_delay(flush);
                }
                6 if harm >= FaultLevel::Kills => {
                    self.kill(one).await;
                    sleep(Duration::from_millis(self.random_below(6000))).await;
                    self.start(one).await;
                }
                7 => {
                    let stalled = Duration::from_millis(self.random_below(5000));
                    self.network.stall(NodeId(one), stalled);
                }
                // Wipe at most one disk, so that a quorum of disks survives.
                8 if harm == FaultLevel::KillsAndWipes && newcomer.is_none() => {
                    let (new, joins) = self.wipe(one, NodeId(rest[0])).await;
                    all.retain(|id| *id != one);
                    all.push(new);
                    newcomer = Some(joins);
                }
                _ => self.network.heal(),
            }
        }
        self.network.heal();
        self.network.set_conditions(NetworkConditions::reliable());
        all.iter()
            .for_each(|id| self.disk(*id).set_flush_delay(Duration::ZERO));
        if let Some(joins) = newcomer {
            assert!(joins.await.unwrap(), "the node with the wiped disk joins");
        }
    }

    /// Wipes a node's disk, and restarts it with the same name and an unused id. Returns the new
    /// id, and a task that yields whether the join succeeded.
    async fn wipe(&mut self, id: u32, by: NodeId) -> (u32, JoinHandle<bool>) {
        self.kill(id).await;
        self.disks.remove(&id);
        sleep(Duration::from_millis(self.random_below(8000))).await;
        let new = 1 + self.disks.keys().copied().max().unwrap_or(0).max(id);
        self.start_as(new, peer(id, "")).await;
        let member = self.member(new);
        (
            new,
            tokio::spawn(async move { member.join(by, Duration::from_mins(1)).await }),
        )
    }

    async fn end(mut self) {
        let ids: Vec<u32> = self.nodes.keys().copied().collect();
        for id in ids {
            self.kill(id).await;
        }
    }

    pub fn member(&self, id: u32) -> Arc<Member> {
        self.nodes[&id].member.clone()
    }

    pub fn events(&self, id: u32) -> Arc<EventRecorder> {
        self.nodes[&id].events.clone()
    }

    pub fn members(&self) -> impl Iterator<Item = (u32, &Arc<Member>)> {
        self.nodes.iter().map(|(id, node)| (*id, &node.member))
    }

    pub fn ids(&self) -> Vec<u32> {
        self.nodes.keys().copied().collect()
    }

    /// Returns a random number less than `below`.
    pub fn random_below(&mut self, below: u64) -> u64 {
        self.rng_state = self
            .rng_state
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        (self.rng_state >> 33) % below
    }

    pub fn random_node(&mut self) -> u32 {
        let ids = self.ids();
        ids[self.random_below(ids.len() as u64) as usize]
    }

    /// Blocks all traffic between the two groups.
    pub fn partition(&self, side: &[u32], other: &[u32]) {
        let nodes = |ids: &[u32]| ids.iter().map(|id| NodeId(*id)).collect::<Vec<_>>();
        self.network.partition(&nodes(side), &nodes(other));
    }

    /// Returns the leader that a majority of `ids` reports, if it is one of them.
    pub fn leader_of(&self, ids: &[u32]) -> Option<u32> {
        let reported = ids
            .iter()
            .filter_map(|id| self.nodes.get(id))
            .filter_map(|n| n.member.status().leader);
        let mut votes: BTreeMap<u32, usize> = BTreeMap::new();
        reported.for_each(|leader| *votes.entry(leader.0).or_default() += 1);
        let majority = votes.into_iter().filter(|(_, votes)| votes * 2 > ids.len());
        majority
            .map(|(leader, _)| leader)
            .find(|leader| ids.contains(leader))
    }

    /// Waits until the condition holds, and returns how long that took. Panics after `limit` of
    /// simulated time.
    pub async fn within(
        &self,
        limit: Duration,
        description: &str,
        holds: impl Fn(&Sim) -> bool,
    ) -> Duration {
        let started = Instant::now();
        while !holds(self) {
            if started.elapsed() > limit {
                let all = self
                    .members()
                    .map(|(id, m)| format!("{id}: {:?}\n", m.status()));
                panic!(
                    "no {description} within {limit:?}\n{}",
                    all.collect::<String>()
                );
            }
            sleep(Duration::from_millis(10)).await;
        }
        started.elapsed()
    }

    /// Returns each node's table as text that is identical for equal tables.
    pub fn tables(&self) -> BTreeMap<u32, String> {
        self.members()
            .map(|(id, member)| (id, listing(member.table())))
            .collect()
    }

    pub fn tables_match(&self) -> bool {
        let tables = self.tables();
        let first = tables.values().next();
        tables.values().all(|table| Some(table) == first)
    }

    /// Returns whether all tables are equal and show every running node as up.
    pub fn is_converged(&self) -> bool {
        let is_up = |member: &Member, id| {
            member
                .table()
                .node(NodeId(id))
                .is_some_and(|seen| seen.is_up)
        };
        let is_up_everywhere = |id| self.members().all(|(_, member)| is_up(member, id));
        self.tables_match() && self.ids().into_iter().all(is_up_everywhere)
    }
}

pub fn listing(table: &SessionTable) -> String {
    let mut lines = Vec::new();
    for (node, seen) in table.nodes() {
        lines.push(format!("{node:?} {seen:?}"));
        let of_node = table.sessions_of(node);
        let mut of_node: Vec<String> = of_node.iter().map(|entry| format!("{entry:?}")).collect();
        of_node.sort();
        lines.append(&mut of_node);
    }
    lines.join("\n")
}

pub fn peer(id: u32, address: &str) -> NodeAddress {
    NodeAddress {
        name: format!("meerkat@meerkat-{id}"),
        address: address.to_owned(),
    }
}

pub fn jid(text: &str) -> Jid {
    Jid::parse(text).unwrap()
}

/// Binds a JID on a node, and returns the session id on success.
pub async fn bind(member: &Member, jid: &Jid) -> Option<SessionId> {
    let session = member.next_session();
    member.open(jid, session).await.ok().map(|_| session)
}
