//! Tests of several nodes that share a store and a cache, under every kind of cache failure.

#[path = "../../../../../../tests/support/rust/seeds.rs"]
mod seeds;
mod service;

use std::collections::HashMap;
use std::sync::atomic::{AtomicUsize, Ordering};

use meerkat_base::task::Task;
use meerkat_storage::memory::MemoryStore;
use meerkat_storage::{AccountNumber, SmallTableWrite, Store, StoreError, Write, WriteResult};
use parking_lot::Mutex;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use tokio::time::sleep;
use xmpp_core::Jid;

use super::*;
use crate::account_cache::Accounts;
use service::{ConnectionState, Entry, Service, Wire};

const STATEMENT: Duration = Duration::from_secs(10);
const LIFETIME: Duration = Duration::from_mins(1);

/// Nodes that share a store and a cache, and an account whose block list only grows.
struct Fixture {
    store: Arc<MemoryStore>,
    service: Arc<Mutex<Service>>,
    nodes: Vec<(Arc<Accounts>, Arc<Wire>)>,
    juliet: BareJid,
    number: AccountNumber,
    /// Number of block list entries that have been announced.
    announced: AtomicUsize,
}

impl Fixture {
    async fn new(nodes: u64) -> Arc<Fixture> {
        let store = Arc::new(MemoryStore::new());
        let juliet = BareJid::parse("juliet@example.com").expect("valid JID");
        let write = Write::CreateAccount {
            jid: juliet.clone(),
            secrets: Vec::new(),
            time: 0,
            roster_epoch: 1,
        };
        let Ok(WriteResult::Account(number)) = store.write(write).await else {
            panic!("failed to create the account")
        };
        let service = Arc::new(Mutex::new(Service {
            identity: 1,
            ignores_invalidations: false,
            entries: HashMap::new(),
        }));
        let nodes = (0..nodes).map(|seed| {
            let wire = Wire::new(&service, seed);
            let store: Arc<dyn Store> = store.clone();
            let shared = SharedAccounts::new(
                store.clone(),
                wire.clone(),
                b"key",
                LIFETIME,
                STATEMENT,
                1 << 20,
            );
            (Arc::new(Accounts::new(store, 100, Some(shared))), wire)
        });
        let nodes = nodes.collect();
        let fixture = Fixture {
            store,
            service,
            nodes,
            juliet,
            number,
            announced: AtomicUsize::new(0),
        };
        // Wait until the cache is enabled.
        sleep(Duration::from_secs(5)).await;
        Arc::new(fixture)
    }

    /// Adds one JID to the block list through this node.
    async fn block(&self, node: usize) {
        let accounts = &self.nodes[node].0;
        let change = accounts.begin(std::slice::from_ref(&self.juliet)).await;
        let next = self
            .store
            .small_tables()
            .blocked(self.number)
            .await
            .expect("a list")
            .len()
            + 1;
        let jids = vec![Jid::parse(&format!("a{next}@b")).expect("valid JID")];
        let write = Write::SmallTable(SmallTableWrite::Block {
            owner: self.number,
            jids,
            limit: u32::MAX,
        });
        let written = self.store.write(write).await;
        change.end(&written, &[]).await;
        self.announced.fetch_max(next, Ordering::SeqCst);
    }

    /// Reads the block list, and asserts that it has all announced entries.
    async fn read(&self, node: usize, what: &str) {
        let told = self.announced.load(Ordering::SeqCst);
        let info = self.nodes[node]
            .0
            .find(&self.juliet)
            .get()
            .await
            .expect("reads")
            .expect("an account");
        let read = info.blocked.len();
        assert!(
            read >= told,
            "{what}: node {node} read {read} entries, but {told} were already announced"
        );
    }

    fn hits(&self) -> (usize, usize) {
        let sum = |of: fn(&Wire) -> &AtomicUsize| {
            self.nodes
                .iter()
                .map(|(_, wire)| of(wire).load(Ordering::Relaxed))
                .sum()
        };
        (sum(|wire| &wire.hits), sum(|wire| &wire.looks))
    }

    /// Injects or heals one random fault.
    fn inject_fault(&self, random: &mut StdRng, copy: &mut Option<HashMap<String, Entry>>) {
        let node = random.random_range(0..self.nodes.len());
        let mut service = self.service.lock();
        match random.random_range(0..10) {
            0 => service.entries.clear(),
            1 => *copy = Some(service.entries.clone()),
            // A restart from an old snapshot.
            2 => {
                service.identity += 1;
                service.entries = copy.clone().unwrap_or_default();
            }
            3 | 4 => *self.nodes[node].1.state.lock() = ConnectionState::Disconnected,
            5 | 6 => *self.nodes[node].1.state.lock() = ConnectionState::Unresponsive,
            7 => self
                .nodes
                .iter()
                .for_each(|(_, wire)| *wire.state.lock() = ConnectionState::Unresponsive),
            _ => self
                .nodes
                .iter()
                .for_each(|(_, wire)| *wire.state.lock() = ConnectionState::Healthy),
        }
    }
}

#[tokio::test(start_paused = true)]
async fn nodes_share_entries_and_see_each_others_changes() {
    let fixture = Fixture::new(2).await;
    for node in [0, 1, 0, 1] {
        fixture.read(node, "").await;
    }
    let (hits, looks) = fixture.hits();
    assert_eq!((hits, looks), (3, 4));
    fixture.block(0).await;
    for node in [1, 0, 1] {
        fixture.read(node, "").await;
    }
    assert_eq!(fixture.hits(), (5, 7));
    // An account's absence is shared too, and so is its creation.
    let romeo = BareJid::parse("romeo@example.com").expect("valid JID");
    for node in [0, 1] {
        assert!(
            fixture.nodes[node]
                .0
                .find(&romeo)
                .get()
                .await
                .expect("reads")
                .is_none()
        );
    }
    let change = fixture.nodes[0].0.begin(std::slice::from_ref(&romeo)).await;
    let write = Write::CreateAccount {
        jid: romeo.clone(),
        secrets: Vec::new(),
        time: 0,
        roster_epoch: 1,
    };
    let written = fixture.store.write(write).await;
    change.end(&written, &[]).await;
    assert!(
        fixture.nodes[1]
            .0
            .find(&romeo)
            .get()
            .await
            .expect("reads")
            .is_some()
    );
}

/// The changing node cannot reach the cache, while the other node still reads from it.
#[tokio::test(start_paused = true)]
async fn change_is_visible_when_the_writer_cannot_reach_the_cache() {
    for weather in [ConnectionState::Disconnected, ConnectionState::Unresponsive] {
        let fixture = Fixture::new(2).await;
        fixture.read(1, "").await;
        *fixture.nodes[0].1.state.lock() = weather;
        let began = Instant::now();
        fixture.block(0).await;
        let took = began.elapsed();
        assert!(took < Duration::from_millis(1_000), "{took:?}");
        fixture.read(1, "at once").await;
        // The next change is not delayed again.
        let began = Instant::now();
        fixture.block(0).await;
        assert!(
            began.elapsed() < Duration::from_millis(100),
            "{:?}",
            began.elapsed()
        );
        fixture.read(1, "again").await;
        sleep(Duration::from_secs(20)).await;
        fixture.block(0).await;
        fixture.read(1, "much later").await;
        // The cache recovers, is cleared, and is enabled in a new epoch.
        *fixture.nodes[0].1.state.lock() = ConnectionState::Healthy;
        sleep(Duration::from_secs(6)).await;
        let (hits, _) = fixture.hits();
        for node in [1, 0, 1, 0] {
            fixture.read(node, "after").await;
        }
        assert_eq!(fixture.hits().0, hits + 3);
    }
}

/// The changing node dies between its commit and the end.
#[tokio::test(start_paused = true)]
async fn change_that_was_never_ended_is_visible() {
    let fixture = Fixture::new(2).await;
    fixture.read(1, "").await;
    let change = fixture.nodes[0]
        .0
        .begin(std::slice::from_ref(&fixture.juliet))
        .await;
    fixture.read(1, "during the change").await;
    let jids = vec![Jid::parse("a1@b").expect("valid JID")];
    fixture
        .store
        .write(Write::SmallTable(SmallTableWrite::Block {
            owner: fixture.number,
            jids,
            limit: 10,
        }))
        .await
        .expect("writes");
    drop(change);
    fixture.announced.store(1, Ordering::SeqCst);
    for _ in 0..100 {
        fixture.read(1, "after the writer died").await;
        sleep(Duration::from_secs(1)).await;
    }
}

/// The database does not reply for longer than the open change lives, and commits much later.
#[tokio::test(start_paused = true)]
async fn unanswered_change_that_commits_late_is_visible() {
    for weather in [
        ConnectionState::Healthy,
        ConnectionState::Disconnected,
        ConnectionState::Unresponsive,
    ] {
        let fixture = Fixture::new(2).await;
        fixture.read(1, "").await;
        let change = fixture.nodes[0]
            .0
            .begin(std::slice::from_ref(&fixture.juliet))
            .await;
        // The open change expires, so caching resumes.
        sleep(Duration::from_secs(90)).await;
        fixture.read(1, "old value cached").await;
        *fixture.nodes[0].1.state.lock() = weather;
        change
            .end(&Err(StoreError::Unavailable("no answer".to_owned())), &[])
            .await;
        sleep(Duration::from_secs(3)).await;
        *fixture.nodes[0].1.state.lock() = ConnectionState::Healthy;
        for _ in 0..20 {
            sleep(Duration::from_secs(1)).await;
            fixture.read(1, "before the commit").await;
        }
        let jids = vec![Jid::parse("a1@b").expect("valid JID")];
        fixture
            .store
            .write(Write::SmallTable(SmallTableWrite::Block {
                owner: fixture.number,
                jids,
                limit: 10,
            }))
            .await
            .expect("writes");
        fixture.announced.store(1, Ordering::SeqCst);
        for _ in 0..100 {
            fixture.read(1, "after the late commit").await;
            sleep(Duration::from_secs(1)).await;
        }
        let before = fixture.hits().0;
        fixture.read(1, "long after").await;
        fixture.read(1, "long after").await;
        assert!(fixture.hits().0 > before, "the cache is used again");
    }
}

/// Old contents under a new identity are never read.
#[tokio::test(start_paused = true)]
async fn cache_restarted_from_an_old_snapshot_is_not_trusted() {
    let fixture = Fixture::new(2).await;
    fixture.read(1, "").await;
    let old = fixture.service.lock().entries.clone();
    fixture.block(0).await;
    {
        let mut service = fixture.service.lock();
        service.entries = old;
        service.identity += 1;
    }
    for _ in 0..60 {
        fixture.read(1, "after the restart").await;
        fixture.read(0, "after the restart").await;
        sleep(Duration::from_millis(150)).await;
    }
    let (hits, looks) = fixture.hits();
    assert!(
        hits + 4 < looks || hits > 10,
        "the cache is used again: {hits} hits in {looks} lookups"
    );
}

/// Readers and writers run on three nodes under random faults.
#[tokio::test(start_paused = true)]
async fn reads_are_never_stale_after_an_announced_change() {
    let (seeds, mut hits) = (seeds::seeds(0..2), 0);
    for seed in seeds.clone() {
        hits += run_with_faults(seed, false).await;
    }
    assert!(hits > 166 * seeds.count(), "too few cache hits: {hits}");
}

/// Verifies that the test above can detect stale reads.
#[tokio::test(start_paused = true)]
#[should_panic(expected = "no stale reads")]
async fn cache_that_ignores_invalidations_is_detected() {
    run_with_faults(0, true).await;
}

/// Runs readers, writers and faults for 30 seconds. Returns the number of cache hits.
async fn run_with_faults(seed: u64, careless: bool) -> usize {
    let fixture = Fixture::new(3).await;
    fixture.service.lock().ignores_invalidations = careless;
    let end = Instant::now() + Duration::from_secs(30);
    let mut tasks = Vec::new();
    for node in [0, 0, 1, 1, 2, 2] {
        let fixture = fixture.clone();
        tasks.push(Task::isolated("test").spawn(async move {
            while Instant::now() < end {
                fixture.read(node, &format!("seed {seed}")).await;
                sleep(fixture.nodes[node].1.micros(10_000)).await;
            }
        }));
    }
    for node in 0..3 {
        let fixture = fixture.clone();
        tasks.push(Task::isolated("test").spawn(async move {
            while Instant::now() < end {
                sleep(fixture.nodes[node].1.micros(1_000_000)).await;
                fixture.block(node).await;
            }
        }));
    }
    let mut random = StdRng::seed_from_u64(seed);
    let mut copy = None;
    while Instant::now() < end {
        sleep(Duration::from_millis(random.random_range(0..3_000))).await;
        fixture.inject_fault(&mut random, &mut copy);
    }
    for task in tasks {
        task.await.expect("no stale reads");
    }
    fixture.hits().0
}
