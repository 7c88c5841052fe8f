//! Fault injection, and the checks made while a fault is active.

use std::time::{Duration, Instant};

use meerkat_tests::client::Client;
use tokio::time::{sleep, timeout};

use crate::clients::{World, login_limit};
use crate::differing::upgrade_differing;
use crate::nodes::{Nodes, Roles};
use crate::upgrade::upgrade;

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
    /// The same on SQLite, with a copy that already differs (`differing.rs`).
    UpgradeDiffering,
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
            Fault::UpgradeDiffering => "upgrade-differing",
        }
    }

    pub fn named(name: &str) -> Option<Fault> {
        Fault::ALL
            .into_iter()
            .chain([Fault::Upgrade, Fault::UpgradeDiffering])
            .find(|fault| fault.name() == name)
    }

    /// Returns whether this is planned maintenance, during which no message may be rejected.
    pub fn is_planned(self) -> bool {
        matches!(self, Fault::RollingRestart | Fault::Upgrade)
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

/// Injects the fault, keeps it active for `lasts`, and then clears it.
pub async fn happen(fault: Fault, nodes: &mut Nodes, world: &World, lasts: Duration) -> Seen {
    let all: Vec<usize> = (0..nodes.count).collect();
    let without = |node: usize| {
        all.iter()
            .copied()
            .filter(|other| *other != node)
            .collect::<Vec<usize>>()
    };
    let mut seen = Seen::default();
    let Some(Roles {
        leader,
        follower,
        learner,
    }) = nodes.roles().await
    else {
        seen.notes
            .push("invalid run: no leader, so no fault was injected".into());
        return seen;
    };
    match fault {
        Fault::KillLeader | Fault::KillFollower | Fault::KillLearner => {
            let node = match fault {
                Fault::KillLeader => leader,
                Fault::KillLearner => learner.expect("the cluster has no learner"),
                _ => follower,
            };
            nodes.kill(node);
            bind_again(nodes, &without(node), &mut seen).await;
            sleep(lasts).await;
            nodes.start(node);
        }
        Fault::Minority => {
            nodes.net.cut(&[follower], &without(follower));
            is_cut(nodes, follower, leader, &mut seen);
            bind_again(nodes, &without(follower), &mut seen).await;
            refuses_binds(nodes, follower, &mut seen).await;
            sleep(lasts).await;
        }
        Fault::LeaderAlone => {
            nodes.net.cut(&[leader], &without(leader));
            is_cut(nodes, leader, follower, &mut seen);
            bind_again(nodes, &without(leader), &mut seen).await;
            refuses_binds(nodes, leader, &mut seen).await;
            sleep(lasts).await;
        }
        Fault::LeaderWithMinority => {
            let few = [leader, follower];
            let many: Vec<usize> = all
                .iter()
                .copied()
                .filter(|node| !few.contains(node))
                .collect();
            nodes.net.cut(&few, &many);
            is_cut(nodes, leader, many[0], &mut seen);
            bind_again(nodes, &many, &mut seen).await;
            sleep(lasts).await;
        }
        Fault::Deaf | Fault::Mute => {
            for other in without(follower) {
                let (from, to) = if fault == Fault::Deaf {
                    (other, follower)
                } else {
                    (follower, other)
                };
                nodes.net.cut_one_way(from, to);
            }
            bind_again(nodes, &without(follower), &mut seen).await;
            sleep(lasts).await;
        }
        Fault::Unplugged => {
            nodes.net.unplug(follower);
            bind_again(nodes, &without(follower), &mut seen).await;
            sleep(lasts).await;
        }
        Fault::Paused | Fault::PausedLeader => {
            let node = if fault == Fault::PausedLeader {
                leader
            } else {
                follower
            };
            nodes.pause(node, false);
            bind_again(nodes, &without(node), &mut seen).await;
            sleep(lasts).await;
            nodes.pause(node, true);
        }
        Fault::FullDisk => full_disks(nodes, &[follower], lasts, &mut seen).await,
        Fault::AllDisksFull => full_disks(nodes, &all, lasts, &mut seen).await,
        Fault::DatabaseAway => {
            nodes.set_database(false);
            sleep(lasts).await;
            nodes.set_database(true);
            bind_again(nodes, &all, &mut seen).await;
        }
        Fault::DatabaseFrozen => {
            nodes.freeze_database(true);
            sleep(lasts).await;
            nodes.freeze_database(false);
            bind_again(nodes, &all, &mut seen).await;
        }
        Fault::Upgrade => upgrade(nodes, lasts, &mut seen).await,
        Fault::UpgradeDiffering => {
            Box::pin(upgrade_differing(nodes, world, lasts, &mut seen)).await
        }
        Fault::RollingRestart => {
            for node in &all {
                nodes.stop(*node).await;
                nodes.start(*node);
                if let Err(error) = nodes.agree(Duration::from_secs(60)).await {
                    seen.notes
                        .push(format!("node {} did not rejoin: {error}", node + 1));
                }
            }
        }
    }
    nodes.net.heal();
    if nodes.count == 1 {
        bind_again(nodes, &all, &mut seen).await;
    }
    seen
}

/// Waits until a login succeeds on one of the nodes in `at`, if there are any.
async fn bind_again(nodes: &Nodes, at: &[usize], seen: &mut Seen) {
    if at.is_empty() {
        return;
    }
    let started = Instant::now();
    while started.elapsed() < Duration::from_secs(60) {
        for node in at {
            let login = Client::login(nodes.client_address(*node), "prober");
            if let Ok(Some(_)) = timeout(login_limit(Some(started)), login).await {
                seen.binds_again = Some(started.elapsed());
                return;
            }
        }
    }
    seen.notes.push("logins did not recover".into());
}

fn is_cut(nodes: &Nodes, from: usize, to: usize, seen: &mut Seen) {
    if nodes.net.passes(from, to) {
        seen.notes
            .push("invalid run: the network was not partitioned".into());
    }
}

/// Checks that a node without quorum rejects new sessions.
async fn refuses_binds(nodes: &Nodes, node: usize, seen: &mut Seen) {
    let login = Client::login(nodes.client_address(node), "prober");
    if let Ok(Some(_)) = timeout(Duration::from_secs(6), login).await {
        seen.notes
            .push(format!("node {} accepted a login without quorum", node + 1));
    }
}

/// Fills the disks that hold these nodes' Raft logs.
async fn full_disks(nodes: &Nodes, full: &[usize], lasts: Duration, seen: &mut Seen) {
    let ballast = Vec::from_iter(full.iter().map(|node| nodes.data(*node).join("ballast")));
    for file in &ballast {
        let filled = std::process::Command::new("dd")
            .args(["if=/dev/zero", "bs=64k", "count=32768"])
            .arg(format!("of={}", file.display()))
            .stderr(std::process::Stdio::null())
            .status();
        if filled.is_ok_and(|status| status.success()) {
            seen.notes
                .push("invalid run: the disk did not fill up".into());
        }
    }
    let others = Vec::from_iter((0..nodes.count).filter(|other| !full.contains(other)));
    bind_again(nodes, &others, seen).await;
    sleep(lasts).await;
    for file in ballast {
        let _ = std::fs::remove_file(file);
    }
}
