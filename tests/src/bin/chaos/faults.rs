//! What is done to the nodes, and what is looked at meanwhile.

use std::time::{Duration, Instant};

use meerkat_tests::client::Client;
use tokio::time::{sleep, timeout};

use crate::nodes::{Nodes, Roles};
use crate::upgrade::upgrade;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Fault {
    KillLeader,
    KillFollower,
    KillLearner,
    Minority,
    LeaderAlone,
    /// The leader and a minority of the others on one side.
    LeaderWithMinority,
    /// A node is heard, and hears nothing of the others.
    Deaf,
    /// It hears the others, and none of them hears it.
    Mute,
    Unplugged,
    Paused,
    PausedLeader,
    FullDisk,
    DatabaseAway,
    /// It takes connections and answers nothing.
    DatabaseFrozen,
    RollingRestart,
    /// From the released version to today's, and back again (`upgrade.rs`).
    Upgrade,
}

impl Fault {
    /// Those that need nothing but today's server.
    pub const ALL: [Fault; 15] = [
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

    /// Whether it is somebody's will: then nothing may be refused.
    pub fn is_planned(self) -> bool {
        matches!(self, Fault::RollingRestart | Fault::Upgrade)
    }

    /// Whether it makes sense among so many. Three of four vote, and five of more.
    pub fn is_for(self, nodes: usize) -> bool {
        match self {
            Fault::KillLearner => nodes == 4 || nodes > 5,
            Fault::LeaderWithMinority => nodes >= 5,
            _ => nodes >= 3,
        }
    }
}

/// What was seen while it lasted.
#[derive(Default)]
pub struct Seen {
    /// Until somebody could log in again at a node that was left alone by the fault, where that was tried.
    pub binds_again: Option<Duration>,
    pub notes: Vec<String>,
}

/// Does it, for so long, and takes it back.
pub async fn happen(fault: Fault, nodes: &mut Nodes, lasts: Duration) -> Seen {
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
            .push("nobody leads, so nothing was done: this proves nothing".into());
        return seen;
    };
    match fault {
        Fault::KillLeader | Fault::KillFollower | Fault::KillLearner => {
            let node = match fault {
                Fault::KillLeader => leader,
                Fault::KillLearner => learner.expect("a node without a vote"),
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
        Fault::FullDisk => full_disk(nodes, follower, lasts, &mut seen).await,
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
        Fault::RollingRestart => {
            for node in &all {
                nodes.stop(*node).await;
                nodes.start(*node);
                if let Err(said) = nodes.agree(Duration::from_secs(60)).await {
                    seen.notes
                        .push(format!("node {} did not come back: {said}", node + 1));
                }
            }
        }
    }
    nodes.net.heal();
    seen
}

/// Until somebody can log in at one of these.
async fn bind_again(nodes: &Nodes, at: &[usize], seen: &mut Seen) {
    let began = Instant::now();
    while began.elapsed() < Duration::from_secs(30) {
        for node in at {
            let login = Client::login(nodes.client_address(*node), "prober");
            if let Ok(Some(_)) = timeout(Duration::from_secs(4), login).await {
                seen.binds_again = Some(began.elapsed());
                return;
            }
        }
    }
    seen.notes.push("nobody could log in again".into());
}

fn is_cut(nodes: &Nodes, from: usize, to: usize, seen: &mut Seen) {
    if nodes.net.passes(from, to) {
        seen.notes
            .push("the network was not cut: this proves nothing".into());
    }
}

/// A new session needs a majority.
async fn refuses_binds(nodes: &Nodes, node: usize, seen: &mut Seen) {
    let login = Client::login(nodes.client_address(node), "prober");
    if let Ok(Some(_)) = timeout(Duration::from_secs(6), login).await {
        seen.notes.push(format!(
            "node {} has no majority and let somebody in",
            node + 1
        ));
    }
}

/// The disk of one node's log has no room.
async fn full_disk(nodes: &Nodes, node: usize, lasts: Duration, seen: &mut Seen) {
    let ballast = nodes.data(node).join("ballast");
    let filled = std::process::Command::new("dd")
        .args(["if=/dev/zero", "bs=64k", "count=8192"])
        .arg(format!("of={}", ballast.display()))
        .stderr(std::process::Stdio::null())
        .status();
    if filled.is_ok_and(|status| status.success()) {
        seen.notes
            .push("the disk was not small: this proves nothing".into());
    }
    let others: Vec<usize> = (0..nodes.count).filter(|other| *other != node).collect();
    bind_again(nodes, &others, seen).await;
    sleep(lasts).await;
    let _ = std::fs::remove_file(ballast);
}
