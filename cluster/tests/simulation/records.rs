//! Every node reads the confirmed records in the same order, and keeps them until it releases them.

use std::assert_matches;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use cluster::{Cluster, ClusterError, Member, NodeId, ReadError, RecordLog, Role, Settings};
use parking_lot::Mutex;
use tokio::time::{sleep, timeout};

use super::sim::{FaultLevel, Sim, bind, for_seeds, for_seeds_with_records, jid};

/// A value of `keep_bytes` that no test reaches.
const KEEP_ALL: u64 = 1 << 30;
const LIMIT: Duration = Duration::from_secs(20);

/// The results that the clients of all nodes have received.
#[derive(Default)]
struct History {
    confirmed: Vec<Bytes>,
    /// Each read index, with the number of records that were confirmed before it was requested.
    read_indexes: Vec<(u64, usize)>,
}

#[test]
fn confirmed_records_are_read_everywhere_and_precede_later_read_indexes() {
    for_seeds_with_records(Settings::default(), KEEP_ALL, 2, 3, |mut sim| async move {
        let history = Arc::new(Mutex::new(History::default()));
        // A client ends with its node's process, so each round starts new ones.
        for round in 0..3 {
            let mut clients = Vec::new();
            for (id, member) in sim.members() {
                let client = run_client(member.clone(), format!("{round}.{id}"), history.clone());
                clients.push(tokio::spawn(client));
            }
            sim.inject_faults(Duration::from_secs(3), FaultLevel::Kills)
                .await;
            for client in clients {
                client.await.unwrap();
            }
            // The random faults need not include a crash of the leader.
            if let Some(leader) = sim.leader_of(&sim.ids()) {
                sim.kill(leader).await;
                sim.start(leader).await;
            }
        }

        let end = read_index(&sim.member(1).records()).await;
        let records = read_up_to(&sim.member(1).records(), end).await;
        for id in [2, 3] {
            assert_eq!(read_up_to(&sim.member(id).records(), end).await, records);
        }
        let history = std::mem::take(&mut *history.lock());
        assert!(!history.confirmed.is_empty() && !history.read_indexes.is_empty());
        let index_of = |record: &Bytes| {
            let found = records.iter().find(|(_, read)| read == record);
            found.unwrap_or_else(|| panic!("{record:?} is lost")).0
        };
        let indexes: Vec<u64> = history.confirmed.iter().map(index_of).collect();
        for (bound, count) in history.read_indexes {
            let earlier = &indexes[..count];
            let is_covered = earlier.iter().all(|index| *index <= bound);
            assert!(is_covered, "read index {bound} after {earlier:?}");
        }
        sim
    });
}

#[test]
fn follower_of_three_gets_a_read_index_in_one_round_trip() {
    for_seeds_with_records(Settings::default(), KEEP_ALL, 1, 3, |sim| async move {
        let leader = sim.leader_of(&sim.ids()).unwrap();
        let log = sim.member(leader % 3 + 1).records();
        log.append(Bytes::from_static(b"record")).await.unwrap();
        let committed = sim.member(leader).records().committed();
        // Each message takes a millisecond.
        let index = timeout(Duration::from_millis(3), log.read_index()).await;
        assert!(index.unwrap() >= Some(committed));
        sim
    });
}

#[test]
fn leader_and_one_follower_of_five_are_no_quorum_for_a_read_index() {
    for_seeds_with_records(Settings::default(), KEEP_ALL, 1, 5, |sim| async move {
        let leader = sim.leader_of(&sim.ids()).unwrap();
        let pair = [leader, leader % 5 + 1];
        let others: Vec<u32> = (1..=5).filter(|id| !pair.contains(id)).collect();
        sim.partition(&pair, &others);
        assert_eq!(sim.member(pair[1]).records().read_index().await, None);
        sim.network.heal();
        sim
    });
}

#[test]
fn table_includes_every_earlier_bind_after_a_catch_up_that_writes_nothing() {
    for_seeds(3, 3, |sim| async move {
        let leader = sim.leader_of(&sim.ids()).unwrap();
        let (lagging, other) = (leader % 3 + 1, (leader + 1) % 3 + 1);
        let (member, juliet) = (sim.member(lagging), jid("juliet@example.com/balcony"));
        sim.partition(&[lagging], &[leader, other]);
        bind(&sim.member(other), &juliet).await.unwrap();
        assert_eq!(member.catch_up().await, Err(ClusterError::NoQuorum));
        assert!(member.find(&juliet.bare()).is_empty());

        sim.network.heal();
        let last_log = sim.member(leader).status().last_log;
        assert_eq!(member.catch_up().await, Ok(()));
        assert_eq!(member.find(&juliet.bare()).len(), 1);
        assert_eq!(sim.member(leader).status().last_log, last_log);
        sim
    });
}

#[test]
fn log_over_its_limit_is_purged_only_as_far_as_it_is_released() {
    for_seeds_with_records(Settings::default(), 16 << 10, 1, 1, |sim| async move {
        let log = sim.member(1).records();
        fill(&log).await;
        assert!(log.read(0).await.is_ok());

        log.release(100);
        sleep(Duration::from_secs(1)).await;
        assert_matches!(log.read(99).await, Err(ReadError::Purged));
        assert!(log.read(100).await.is_ok());

        log.release(log.committed());
        sleep(Duration::from_secs(1)).await;
        assert_matches!(log.read(100).await, Err(ReadError::Purged));
        sim
    });
}

#[test]
fn released_log_is_kept_within_its_limit() {
    let settings = Settings {
        snapshot_after_bytes: 64 << 10,
        ..Settings::default()
    };
    for_seeds_with_records(settings, KEEP_ALL, 1, 1, |sim| async move {
        let log = sim.member(1).records();
        fill(&log).await;
        log.release(log.committed());
        sleep(Duration::from_secs(1)).await;
        assert!(sim.member(1).status().snapshot > 300);
        assert!(log.read(0).await.is_ok());
        sim
    });
}

#[test]
fn node_is_not_promoted_before_it_is_ready() {
    for_seeds_with_records(Settings::default(), KEEP_ALL, 1, 2, |mut sim| async move {
        let state_of_third = |sim: &Sim| {
            let nodes = sim.member(1).status().nodes;
            let third = nodes.iter().find(|status| status.node == NodeId(3));
            third.map(|status| (status.role, status.is_up))
        };
        sim.is_ready_at_start = false;
        sim.start(3).await;
        assert!(sim.member(3).join(NodeId(1), LIMIT).await);
        sleep(Duration::from_secs(5)).await;
        assert_eq!(state_of_third(&sim), Some((Role::Learner, false)));

        sim.member(3).records().mark_ready();
        sim.within(LIMIT, "promotion", |sim| {
            state_of_third(sim) == Some((Role::Voter, true))
        })
        .await;
        sim
    });
}

/// Appends distinct records and requests read indexes, with one attempt for each.
async fn run_client(member: Arc<Member>, name: String, history: Arc<Mutex<History>>) {
    let log = member.records();
    for number in 0..15 {
        if member.status().is_dead {
            return;
        }
        let count = history.lock().confirmed.len();
        if let Some(index) = log.read_index().await {
            history.lock().read_indexes.push((index, count));
        }
        let record = Bytes::from(format!("{name}.{number}"));
        if log.append(record.clone()).await.is_ok() {
            history.lock().confirmed.push(record);
        }
        sleep(Duration::from_millis(200)).await;
    }
}

/// Retries until the cluster has a leader.
async fn read_index(log: &RecordLog) -> u64 {
    let retrying = async {
        loop {
            if let Some(index) = log.read_index().await {
                return index;
            }
            sleep(Duration::from_millis(100)).await;
        }
    };
    timeout(LIMIT, retrying).await.expect("a read index")
}

async fn read_up_to(log: &RecordLog, end: u64) -> Vec<(u64, Bytes)> {
    let mut records = Vec::new();
    let mut after = 0;
    while after < end {
        let page = timeout(LIMIT, log.read(after)).await;
        let page = page.expect("the node catches up").unwrap();
        after = page.end;
        records.extend(page.records);
    }
    records.retain(|(index, _)| *index <= end);
    records
}

/// Appends 250 KiB in more entries than are always kept, and waits for compaction.
async fn fill(log: &RecordLog) {
    for _ in 0..500 {
        log.append(Bytes::from_static(&[7; 512])).await.unwrap();
        sleep(Duration::from_millis(5)).await;
    }
    sleep(Duration::from_secs(1)).await;
}
