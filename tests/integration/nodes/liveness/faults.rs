//! The faults, and what each promises beyond the checks of the world.

use std::time::Duration;

use cluster::transport::NetworkConditions;

use super::user::Action;
use super::world::{World, id};

const STALL: Duration = Duration::from_secs(4);

/// The numbers are the indexes of machines, unless noted.
#[derive(Debug, Clone, Copy)]
pub enum Fault {
    None,
    CutLink(usize, usize),
    CutOneWay(usize, usize),
    Isolate(usize),
    /// No node reaches any other.
    LoseQuorum,
    SlowDisk(usize, Duration),
    AllDisksSlow(Duration),
    /// No node can commit for four seconds, from just after this user's bind.
    StallAtLogin(usize),
    /// Suspends Raft and the links of a node.
    Pause(usize),
    Crash(usize),
    Vanish(usize),
    /// Restarts every node in turn, with a wrong clock on one, while half of the phones sleep.
    RollingRestart,
    LoseDatabase(usize),
    LoseWholeDatabase,
}

impl World {
    pub fn random_fault(&mut self) -> Fault {
        let nodes = self.machines.len();
        let one = self.random.below(nodes as u64) as usize;
        let other = (one + 1 + self.random.below(nodes as u64 - 1) as usize) % nodes;
        let mut sync = |choices: &[u64]| Duration::from_millis(self.random.one_of(choices));
        let faults = [
            Fault::None,
            Fault::CutLink(one, other),
            Fault::CutOneWay(one, other),
            Fault::Isolate(one),
            Fault::LoseQuorum,
            Fault::SlowDisk(one, sync(&[30, 300])),
            Fault::SlowDisk(one, sync(&[2_000, 4_000, 9_000])),
            Fault::AllDisksSlow(sync(&[400, 1_200])),
            Fault::StallAtLogin(one),
            Fault::Pause(one),
            Fault::Crash(one),
            Fault::Vanish(one),
            Fault::RollingRestart,
            Fault::LoseDatabase(one),
            Fault::LoseWholeDatabase,
        ];
        self.random.one_of(&faults)
    }

    pub fn set_network(&self, round_trip: Duration, lost_per_mille: u64) {
        self.network.set_conditions(NetworkConditions {
            delay: round_trip * 9 / 20..round_trip / 2,
            lost_per_mille,
        });
    }

    /// Begins a fault that lasts for `time`, or until `heal`.
    pub async fn inject(&mut self, fault: Fault, time: Duration) {
        let all = 0..self.machines.len();
        let isolate = |world: &World, one| {
            let others = all.clone().filter(|other| *other != one);
            others.for_each(|other| world.network.cut(id(one), id(other)));
        };
        match fault {
            Fault::None => {}
            Fault::CutLink(one, other) => self.network.cut(id(one), id(other)),
            Fault::CutOneWay(from, to) => self.network.cut_one_way(id(from), id(to)),
            Fault::Isolate(one) => isolate(self, one),
            Fault::LoseQuorum => all.clone().for_each(|one| isolate(self, one)),
            Fault::SlowDisk(one, sync) => self.machines[one].disk.set_flush_delay(sync),
            Fault::AllDisksSlow(sync) => {
                all.for_each(|one| self.machines[one].disk.set_flush_delay(sync));
            }
            Fault::StallAtLogin(user) => {
                let sessions = |world: &World| world.users[user].seen.lock().sessions;
                let before = sessions(self);
                self.users[user].act(Action::LogInAgain(None));
                self.until("a bind", |world| sessions(world) > before).await;
                all.for_each(|one| self.machines[one].disk.set_flush_delay(STALL));
            }
            Fault::Pause(one) => self.network.stall(id(one), time),
            Fault::Crash(one) => self.kill(one, false).await,
            Fault::Vanish(one) => self.kill(one, true).await,
            Fault::RollingRestart => self.restart_all().await,
            Fault::LoseDatabase(one) => _ = self.without_database.insert(one),
            Fault::LoseWholeDatabase => self.without_database.extend(all),
        }
        self.is_excused = match fault {
            Fault::LoseQuorum | Fault::LoseWholeDatabase | Fault::StallAtLogin(_) => true,
            // A bind then takes longer than `cluster.quorum_wait_ms`.
            Fault::AllDisksSlow(sync) => sync >= Duration::from_secs(1),
            _ => false,
        };
    }

    pub async fn heal(&mut self) {
        self.network.heal();
        self.without_database.clear();
        for index in 0..self.machines.len() {
            self.machines[index].disk.set_flush_delay(Duration::ZERO);
            if self.process(index).is_none() {
                self.start(index).await;
            }
        }
        self.is_excused = false;
    }

    /// Checks that no user can tell (delivery: invisible-restart).
    async fn restart_all(&mut self) {
        let visible = |world: &World| {
            let sessions = world.total(|seen| seen.sessions);
            (sessions, world.total(|seen| seen.departures))
        };
        let before = visible(self);
        for user in self.users.iter().step_by(2) {
            user.act(Action::Sleep(Duration::from_secs(30)));
        }
        self.machines[0].clock_error_ms = self.random.one_of(&[0, -3_600_000, 90_000]);
        for index in 0..self.machines.len() {
            self.chat(Duration::from_secs(3), false).await;
            let (node, store) = (
                self.process(index).expect("it runs").node,
                self.store.clone(),
            );
            let stopping = tokio::spawn(async move {
                node.stop().await;
                // The node has closed the store, which the others still use.
                store.heal();
            });
            while !stopping.is_finished() {
                self.chat(Duration::from_millis(100), false).await;
            }
            self.kill(index, false).await;
            self.chat(Duration::from_secs(2), false).await;
            self.start(index).await;
        }
        self.converge().await;
        assert_eq!(visible(self), before, "sessions and departures");
    }
}
