//! Fault injection, the proof that each fault has taken effect, and the checks made while it is
//! active.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use meerkat_tests::client::Client;
use meerkat_tests::speed;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, sleep_until, timeout};

use crate::clients::{PAIRS, WITNESS, Witness, World, login_limit};
use crate::nodes::{Nodes, Roles};
use crate::upgrade::upgrade;

/// The time within which a fault must take effect, and logins must recover.
const TIMEOUT: Duration = Duration::from_mins(1);
/// The number of messages that a stopped replica misses if speed thresholds are checked.
const MISSED_MESSAGES: u32 = 20_000;
const OUT_OF_SERVICE: &str = "this node is out of service";
/// Log messages that report a failed write. Only the last one covers a failed Raft snapshot.
const WRITE_FAILURES: [&str; 3] = [
    "failed to write the Raft log",
    "failed to apply the cluster's writes",
    "has stopped taking part in the cluster: its Raft log",
];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Fault {
    KillLeader,
    KillFollower,
    KillLearner,
    Minority,
    LeaderAlone,
    /// A partition with the leader on the minority side.
    LeaderWithMinority,
    /// A one-way partition: a node can send to the others, but not receive from them.
    Deaf,
    /// A one-way partition: a node can receive from the others, but not send to them.
    Mute,
    Unplugged,
    Paused,
    PausedLeader,
    FullDisk,
    /// The nodes store the same data, so disks of one size fill up together.
    AllDisksFull,
    DatabaseAway,
    /// The database accepts connections but does not respond.
    DatabaseFrozen,
    RollingRestart,
    /// A rolling upgrade from the released version to the current one, with a rollback
    /// (`upgrade.rs`).
    Upgrade,
}

impl Fault {
    /// All faults that need only the current server binary.
    pub const ALL: [Fault; 16] = [
        Fault::KillLeader,
        Fault::KillFollower,
        Fault::KillLearner,
        Fault::Minority,
        Fault::LeaderAlone,
        Fault::LeaderWithMinority,
        Fault::Deaf,
        Fault::Mute,
        Fault::Unplugged,
        Fault::Paused,
        Fault::PausedLeader,
        Fault::FullDisk,
        Fault::AllDisksFull,
        Fault::DatabaseAway,
        Fault::DatabaseFrozen,
        Fault::RollingRestart,
    ];

    pub fn name(self) -> &'static str {
        match self {
            Fault::KillLeader => "kill-leader",
            Fault::KillFollower => "kill-follower",
            Fault::KillLearner => "kill-learner",
            Fault::Minority => "minority",
            Fault::LeaderAlone => "leader-alone",
            Fault::LeaderWithMinority => "leader-with-minority",
            Fault::Deaf => "deaf",
            Fault::Mute => "mute",
            Fault::Unplugged => "unplugged",
            Fault::Paused => "paused",
            Fault::PausedLeader => "paused-leader",
            Fault::FullDisk => "full-disk",
            Fault::AllDisksFull => "all-disks-full",
            Fault::DatabaseAway => "database-away",
            Fault::DatabaseFrozen => "database-frozen",
            Fault::RollingRestart => "rolling-restart",
            Fault::Upgrade => "upgrade",
        }
    }

    pub fn named(name: &str) -> Option<Fault> {
        Fault::ALL
            .into_iter()
            .chain([Fault::Upgrade])
            .find(|fault| fault.name() == name)
    }

    /// Returns whether this is planned maintenance, during which no message may be rejected.
    pub fn is_planned(self) -> bool {
        matches!(self, Fault::RollingRestart | Fault::Upgrade)
    }

    /// Returns whether the fault ends a node's process, so that its clients must log in again.
    pub fn stops_a_node(self) -> bool {
        use Fault::{KillFollower, KillLeader, KillLearner};
        self.is_planned() || matches!(self, KillLeader | KillFollower | KillLearner)
    }

    pub fn needs_postgres(self) -> bool {
        matches!(self, Fault::DatabaseAway | Fault::DatabaseFrozen)
    }

    /// Returns whether the fault applies to a cluster of this size. A cluster of four has three
    /// voters, and a larger one has five.
    pub fn is_for(self, nodes: usize) -> bool {
        match self {
            Fault::KillLearner => nodes == 4 || nodes > 5,
            Fault::LeaderWithMinority => nodes >= 5,
            Fault::KillLeader | Fault::PausedLeader | Fault::FullDisk | Fault::RollingRestart => {
                nodes != 2
            }
            _ => nodes >= 3,
        }
    }
}

/// Observations made during a fault.
#[derive(Default)]
pub struct Seen {
    /// Time until a login succeeded again on an unaffected node, if that was measured.
    pub binds_again: Option<Duration>,
    pub notes: Vec<String>,
}

impl Seen {
    /// Fails the run, because the fault has not taken effect.
    pub fn invalidate(&mut self, reason: &str) {
        self.notes.push(format!("invalid run: {reason}"));
    }

    /// Waits for an effect of the fault.
    async fn until(&mut self, effect: &str, mut has_occurred: impl AsyncFnMut() -> bool) {
        let started = Instant::now();
        while !has_occurred().await {
            if started.elapsed() > TIMEOUT {
                return self.invalidate(&format!("timed out waiting until {effect}"));
            }
            sleep(Duration::from_millis(250)).await;
        }
    }
}

/// Injects the fault, and clears it once it has taken effect and `lasts` has passed. A witness is
/// added to `senders`.
pub async fn happen(
    fault: Fault,
    nodes: &mut Nodes,
    world: &Arc<World>,
    senders: &mut JoinSet<()>,
    lasts: Duration,
) -> Seen {
    let all: Vec<usize> = (0..nodes.count).collect();
    let mut seen = Seen::default();
    let Some(Roles {
        leader,
        follower,
        learner,
    }) = nodes.roles().await
    else {
        seen.invalidate("no leader, so no fault was injected");
        return seen;
    };
    let usual_interval = *world.send_interval.lock();
    let end = Instant::now() + lasts;
    match fault {
        Fault::KillLeader | Fault::KillFollower | Fault::KillLearner => {
            let node = match fault {
                Fault::KillLeader => leader,
                Fault::KillLearner => learner.expect("the cluster has no learner"),
                _ => follower,
            };
            if !nodes.kill(node) {
                seen.invalidate("the node had exited before it was killed");
            }
            limit_backlog(nodes, world, lasts);
            continue_without(nodes, &[node], &mut seen).await;
            sleep_until(end).await;
            nodes.start(node);
        }
        Fault::Minority | Fault::LeaderAlone | Fault::LeaderWithMinority => {
            let few = match fault {
                Fault::Minority => vec![follower],
                Fault::LeaderAlone => vec![leader],
                _ => vec![leader, follower],
            };
            let many = others(nodes, &few);
            let witness = log_in_witness(nodes, few[0], &mut seen).await;
            let end = Instant::now() + lasts;
            let outages = |node: &usize| nodes.log(*node).matches(OUT_OF_SERVICE).count();
            let before = Vec::from_iter(few.iter().map(outages));
            nodes.net.cut(&few, &many);
            // Its messages are in doubt on SQLite, and saved but not forwarded on PostgreSQL.
            if let Some(witness) = witness {
                senders.spawn(witness.send(world.clone()));
            }
            if nodes.net.passes(few[0], many[0]) {
                seen.invalidate("the network was not partitioned");
            }
            continue_without(nodes, &few, &mut seen).await;
            refuses_binds(nodes, few[0], &mut seen).await;
            let are_out = async || {
                few.iter()
                    .map(outages)
                    .zip(&before)
                    .all(|(now, was)| now > *was)
            };
            seen.until("the minority is out of service", are_out).await;
            sleep_until(end).await;
        }
        Fault::Deaf | Fault::Mute => {
            for other in others(nodes, &[follower]) {
                let (from, to) = if fault == Fault::Deaf {
                    (other, follower)
                } else {
                    (follower, other)
                };
                nodes.net.cut_one_way(from, to);
            }
            continue_without(nodes, &[follower], &mut seen).await;
            sleep_until(end).await;
        }
        Fault::Unplugged => {
            nodes.net.unplug(follower);
            continue_without(nodes, &[follower], &mut seen).await;
            sleep_until(end).await;
        }
        Fault::Paused | Fault::PausedLeader => {
            let node = if fault == Fault::PausedLeader {
                leader
            } else {
                follower
            };
            nodes.pause(node, false);
            continue_without(nodes, &[node], &mut seen).await;
            sleep_until(end).await;
            nodes.pause(node, true);
        }
        Fault::FullDisk => full_disks(nodes, world, &[follower], lasts, &mut seen).await,
        Fault::AllDisksFull => full_disks(nodes, world, &all, lasts, &mut seen).await,
        Fault::DatabaseAway => {
            let witness = log_in_witness(nodes, follower, &mut seen).await;
            let end = Instant::now() + lasts;
            nodes.cut_database();
            until_rejected(witness, world, senders, &mut seen).await;
            sleep_until(end).await;
            nodes.heal();
            bind_again(nodes, &all, &mut seen).await;
        }
        Fault::DatabaseFrozen => {
            let can_read = async || nodes.read_database(leader).is_ok();
            seen.until("the database can be read", can_read).await;
            nodes.freeze_database(true);
            let end = Instant::now() + lasts;
            seen.until("a read fails", async || !can_read().await).await;
            sleep_until(end).await;
            nodes.freeze_database(false);
            bind_again(nodes, &all, &mut seen).await;
        }
        Fault::Upgrade => upgrade(nodes, lasts, &mut seen).await,
        Fault::RollingRestart => {
            for node in &all {
                nodes.stop(*node).await;
                nodes.start(*node);
                if let Err(error) = nodes.agree(Duration::from_mins(1)).await {
                    seen.notes
                        .push(format!("node {} did not rejoin: {error}", node + 1));
                }
            }
        }
    }
    nodes.heal();
    *world.send_interval.lock() = usual_interval;
    if nodes.count == 1 {
        bind_again(nodes, &all, &mut seen).await;
    }
    seen
}

fn others(nodes: &Nodes, but: &[usize]) -> Vec<usize> {
    (0..nodes.count)
        .filter(|node| !but.contains(node))
        .collect()
}

/// A restarted replica comes up only once it has applied the writes that it missed. Senders that
/// saturate the machine would make that time grow with the fault's duration, whatever the server's
/// speed. The threshold therefore applies to a fixed backlog, which is applied under full load.
fn limit_backlog(nodes: &Nodes, world: &World, lasts: Duration) {
    if nodes.database().is_none() && speed::is_checked() {
        world.slow_down(lasts * PAIRS as u32 / MISSED_MESSAGES);
    }
}

/// Waits until the other nodes, if there are any, accept logins and have declared these nodes down.
async fn continue_without(nodes: &Nodes, faulty: &[usize], seen: &mut Seen) {
    let others = others(nodes, faulty);
    bind_again(nodes, &others, seen).await;
    if let Some(observer) = others.first() {
        let are_down = async || faulty.iter().all(|node| nodes.sees_down(*observer, *node));
        seen.until("the faulty nodes are down", are_down).await;
    }
}

async fn log_in_witness(nodes: &Nodes, node: usize, seen: &mut Seen) -> Option<Witness> {
    let mut witness = None;
    let is_logged_in = async || {
        let login = timeout(TIMEOUT, Witness::log_in(nodes.client_address(node)));
        witness = login.await.ok().flatten();
        witness.is_some()
    };
    seen.until("the witness has logged in", is_logged_in).await;
    witness
}

/// The witness keeps sending afterwards, so that rejections are pending when its node returns.
async fn until_rejected(
    witness: Option<Witness>,
    world: &Arc<World>,
    senders: &mut JoinSet<()>,
    seen: &mut Seen,
) {
    if let Some(witness) = witness {
        senders.spawn(witness.send(world.clone()));
        let is_rejected = async || !world.ledgers[WITNESS].refused.lock().is_empty();
        seen.until("a message is rejected", is_rejected).await;
    }
}

/// Waits until a login succeeds on one of the nodes in `at`, if there are any.
async fn bind_again(nodes: &Nodes, at: &[usize], seen: &mut Seen) {
    if at.is_empty() {
        return;
    }
    let started = Instant::now();
    while started.elapsed() < TIMEOUT {
        for node in at {
            let login = Client::login(nodes.client_address(*node), "prober");
            if let Ok(Some(_)) = timeout(login_limit(Some(started.into_std())), login).await {
                seen.binds_again = Some(started.elapsed());
                return;
            }
        }
    }
    seen.notes.push("logins did not recover".into());
}

/// Checks that a node without quorum rejects new sessions.
async fn refuses_binds(nodes: &Nodes, node: usize, seen: &mut Seen) {
    let login = Client::login(nodes.client_address(node), "prober");
    if let Ok(Some(_)) = timeout(Duration::from_secs(6), login).await {
        seen.notes
            .push(format!("node {} accepted a login without quorum", node + 1));
    }
}

/// Fills the disks that hold these nodes' Raft logs, until a write has failed.
async fn full_disks(
    nodes: &mut Nodes,
    world: &World,
    full: &[usize],
    lasts: Duration,
    seen: &mut Seen,
) {
    let count_failures = |nodes: &Nodes, node: usize| {
        let log = nodes.log(node);
        WRITE_FAILURES.map(|text| log.matches(text).count())
    };
    let before = Vec::from_iter((0..nodes.count).map(|node| count_failures(nodes, node)));
    let has_failed = |nodes: &Nodes, node: usize| count_failures(nodes, node) != before[node];
    let ballast = Vec::from_iter(full.iter().map(|node| nodes.data(*node).join("ballast")));
    for file in &ballast {
        let filled = std::process::Command::new("dd")
            .args(["if=/dev/zero", "bs=64k", "count=32768"])
            .arg(format!("of={}", file.display()))
            .stderr(std::process::Stdio::null())
            .status();
        if filled.is_ok_and(|status| status.success()) {
            seen.invalidate("the disk did not fill up");
        }
    }
    let end = Instant::now() + lasts;
    let others = others(nodes, full);
    let address = nodes.client_address(*others.first().unwrap_or(&0));
    let is_write_failed = async || {
        // On PostgreSQL, messages write nothing to a node's disk.
        if nodes.database().is_some() {
            let _ = timeout(Duration::from_secs(5), grow_raft_log(address)).await;
        }
        full.iter().any(|node| has_failed(nodes, *node))
    };
    seen.until("a write fails", is_write_failed).await;
    limit_backlog(nodes, world, lasts);
    bind_again(nodes, &others, seen).await;
    sleep_until(end).await;
    for file in ballast {
        let _ = std::fs::remove_file(file);
    }
    for node in full.iter().copied() {
        // A replica restarts by itself. On PostgreSQL, that is left to the service manager.
        if nodes.database().is_some() && has_failed(nodes, node) {
            match nodes.end(node, TIMEOUT).await {
                Some(_) => nodes.start(node),
                None => seen
                    .notes
                    .push(format!("node {} kept running without its log", node + 1)),
            }
        }
    }
}

/// Binds long resources, so that the Raft log outgrows the space that its files already have.
async fn grow_raft_log(address: SocketAddr) -> Option<()> {
    for _ in 0..64 {
        let mut client = Client::authenticated(address, "prober").await?;
        client.bind(&"r".repeat(1000)).await.ok()?;
    }
    Some(())
}
