//! What happens to the machines.

use std::collections::BTreeSet;
use std::fs;
use std::time::Duration;

use futures_util::FutureExt;
use meerkat_membership::{ClusterDirectory, Departure};
use rand::RngExt;
use rand::seq::{IndexedRandom, SliceRandom};
use xmpp_core::Jid;

use crate::machine::Disk;
use crate::transcript::{action, note};
use crate::world::{MACHINES, World};

/// The time in which a cluster forms, or heals itself.
const HEALING_TIME: Duration = Duration::from_secs(40);
/// After this time, no call finds an open connection, and Raft sends only heartbeats.
const IDLE_TIME: Duration = Duration::from_secs(12);

impl World {
    /// Grows a cluster to three nodes. Each size leaves snapshots.
    pub fn form_cluster(&mut self) {
        for at in 0..3 {
            self.start(at);
            self.until_healthy();
            self.must_write(at);
            self.snapshot_all();
        }
        let has_voters = |world: &World| world.report(0).is_some_and(|report| report.voters == 3);
        assert!(self.run_until(HEALING_TIME, &has_voters));
        self.must_write(0);
    }

    /// Invariant: a faulty node never stops a healthy quorum, which loses nothing and heals it.
    pub fn survive_single_fault(&mut self) {
        let at = self.random.random_range(0..3);
        let id = |world: &World| world.report(at).and_then(|report| report.id);
        let (former_id, fault) = (id(self), self.random.random_range(0..7));
        match fault {
            0 => self.wipe(at),
            1 => self.delete_log(at),
            2 => self.rename(at),
            3 => self.restore_database(at),
            4 => {
                self.clone_to(at, 3);
                self.start(3);
                let has_exited = |world: &World| world.machines[3].exit_error.is_some();
                assert!(
                    self.run_until(HEALING_TIME, &has_exited),
                    "a clone runs beside its original"
                );
                self.machines[3].is_used = false;
            }
            _ => self.revert(at),
        }
        self.start(at);
        self.must_write((at + 1) % 3);
        self.until_healthy();
        assert!(
            fault > 2 || id(self) != former_id,
            "the node has not lost its identity"
        );
        self.must_write(at);
        let acknowledged = BTreeSet::from_iter(self.ledger.acknowledged.lock().keys().copied());
        self.must_serve(at, &acknowledged);
    }

    /// Proves that partitions and kills take effect. A random one may hit nodes that are down.
    pub fn check_faults(&mut self) {
        let has_lost_node = |world: &World| {
            let report = world.report(0);
            report.is_some_and(|report| report.quorum && report.nodes_up == 2)
        };
        self.network.partition([2].into());
        let is_isolated = |world: &World| has_lost_node(world) && !world.is_ready(2);
        assert!(
            self.run_until(HEALING_TIME, &is_isolated),
            "a partition has no effect"
        );
        self.network.partition(BTreeSet::new());
        self.until_healthy();
        self.kill(2);
        assert!(
            self.run_until(HEALING_TIME, &has_lost_node),
            "a kill has no effect"
        );
    }

    /// An empty node enrolls with a reverted one, which stops before it has provided a copy.
    pub fn check_joining_through_a_diverged_node(&mut self) {
        self.network.partition([0, 3].into());
        // This snapshot is from the time when the first node was alone.
        self.replace_disk(0, self.machines[0].snapshots[0].snapshot());
        self.start(0);
        assert!(self.run_until(HEALING_TIME, &|world| world.is_ready(0)));
        self.start(3);
        let has_enrolled = |world: &World| {
            let directory = ClusterDirectory::of(world.machines[3].disk.path());
            matches!(directory.read(), Ok(Some(_)))
        };
        assert!(self.run_until(HEALING_TIME, &has_enrolled));
        self.kill(0);
        self.network.partition(BTreeSet::new());
        assert!(
            self.run_until(HEALING_TIME, &|world| world.is_ready(3)),
            "a new node waits beside a quorum: {}",
            self.describe()
        );
    }

    /// The clone starts while its original is down, and has a quorum by itself. The copy that
    /// started later exits.
    pub fn check_clone_of_the_only_voter(&mut self) {
        (0..3).for_each(|at| self.kill(at));
        for at in [3, 0] {
            // This snapshot is from the time when the first node was alone.
            self.replace_disk(at, self.machines[0].snapshots[0].snapshot());
            self.start(at);
            assert!(self.run_until(HEALING_TIME, &|world| world.is_ready(at)));
        }
        let has_exited = |world: &World| world.machines[0].exit_error.is_some();
        assert!(
            self.run_until(HEALING_TIME, &has_exited) && self.is_ready(3),
            "a clone runs beside its original: {}",
            self.describe()
        );
    }

    /// Every write succeeds at once, in an idle cluster and in a busy one, and a lost disk is
    /// replaced.
    pub fn check_writes_and_copies(&mut self) {
        self.run_until(IDLE_TIME, &|_| false);
        for writers in [1, 30] {
            let write = |at: usize| self.spawn(at % 3, |node| self.ledger.clone().write(node));
            let writes: Vec<_> = (1..=writers).filter_map(write).collect();
            let are_finished = |_: &World| writes.iter().all(|write| write.is_finished());
            self.run_until(HEALING_TIME, &are_finished);
            note(format_args!("{writers} writers have finished"));
            for write in writes {
                assert_eq!(write.now_or_never().and_then(Result::ok), Some(Ok(())));
            }
        }
        self.wipe(0);
        self.start(0);
        self.until_healthy();
        self.recover();
    }

    pub fn act_at_random(&mut self) {
        self.check_disks();
        let used = self.used();
        let at = *used.choose(&mut self.random).expect("a machine");
        let other = (at + self.random.random_range(1..MACHINES)) % MACHINES;
        let mut some = used.clone();
        some.retain(|one| *one == at || self.random.random_bool(0.6));
        match self.random.random_range(0..20) {
            0 | 1 => some.into_iter().for_each(|at| {
                action("kill", at);
                self.kill(at);
            }),
            2 => {
                action("stop", at);
                self.stop(at);
            }
            3 | 4 => {
                action("partition", at);
                self.network
                    .partition([at, self.random.random_range(0..MACHINES)].into());
            }
            5 => {
                action("heal", at);
                self.network.partition(BTreeSet::new());
            }
            6 if self.random.random() => self.purge_logs(at),
            6 | 7 => self.snapshot_all(),
            8 => self.revert(at),
            9 | 10 => {
                used.into_iter().for_each(|at| self.kill(at));
                some.into_iter().for_each(|at| self.revert(at));
            }
            11 => self.clone_to(at, other),
            12 => self.rename(at),
            13 => self.wipe(at),
            14 => some.into_iter().for_each(|at| self.delete_log(at)),
            15 => self.restore_database(at),
            16 => self.add(),
            17 => self.remove(at, at),
            18 => self.remove(at, other),
            _ => _ = self.bootstrap(at),
        }
        let mut order = self.used();
        order.shuffle(&mut self.random);
        for at in order {
            if self.machines[at].process.is_none() && self.random.random_bool(0.7) {
                self.start(at);
                self.pass_time(3000);
            }
        }
        if self.random.random_bool(0.2) {
            self.spawn(at, crate::clients::compare_copies);
        }
        self.pass_time(3000);
    }

    /// Lets up to `millis` pass. Clients write to every node, ready or not.
    fn pass_time(&mut self, millis: u64) {
        for at in 0..MACHINES {
            self.spawn(at, |node| self.ledger.clone().write(node));
        }
        let time = Duration::from_millis(self.random.random_range(0..millis));
        self.run_until(time, &|_| false);
    }

    fn until_healthy(&mut self) {
        assert!(
            self.run_until(HEALING_TIME, &World::is_healthy),
            "the cluster does not heal: {}",
            self.describe()
        );
    }

    /// Lets the log outgrow the entries that are always kept, so that absent nodes need a copy.
    fn purge_logs(&mut self, at: usize) {
        let grown = self.command(at, |node| async move {
            let (cluster, jid) = (
                node.membership.cluster(),
                Jid::parse("juliet@localhost/a").ok()?,
            );
            for _ in 0..260 {
                cluster.open(&jid, cluster.next_session()).await.ok()?;
            }
            Some(())
        });
        if grown.flatten().is_some() {
            action("purge the logs", at);
            for at in 0..MACHINES {
                self.spawn(at, |node| async move { node.membership.snapshot().await });
            }
        }
    }

    fn snapshot_all(&mut self) {
        for at in self.used() {
            action("snapshot", at);
            let machine = &mut self.machines[at];
            machine.snapshots.push(machine.disk.snapshot());
        }
    }

    fn random_snapshot(&mut self, at: usize) -> Option<Disk> {
        let snapshots = &self.machines[at].snapshots;
        // Recent snapshots are the more likely.
        let [one, other] = [(); 2].map(|()| self.random.random_range(0..snapshots.len().max(1)));
        note(format_args!(
            "snapshot {} of {}",
            one.max(other) + 1,
            snapshots.len()
        ));
        snapshots.get(one.max(other)).map(Disk::snapshot)
    }

    fn replace_disk(&mut self, at: usize, disk: Disk) {
        self.kill(at);
        let machine = &mut self.machines[at];
        (machine.disk, machine.is_used) = (disk, true);
        machine.stored.clear();
    }

    fn revert(&mut self, at: usize) {
        if let Some(snapshot) = self.random_snapshot(at) {
            action("revert", at);
            self.replace_disk(at, snapshot);
        }
    }

    /// Reverts only the database file, and keeps the Raft log.
    fn restore_database(&mut self, at: usize) {
        let Some(snapshot) = self.random_snapshot(at) else {
            return;
        };
        action("restore the database of", at);
        let disk = self.machines[at].disk.snapshot();
        for file in disk.database_files(false) {
            fs::remove_file(file).expect("removed");
        }
        for file in snapshot.database_files(false) {
            fs::copy(&file, disk.path().join(file.file_name().expect("a name"))).expect("copied");
        }
        self.replace_disk(at, disk);
    }

    fn clone_to(&mut self, at: usize, target: usize) {
        action("clone", at);
        note(format_args!("to m{target}"));
        self.replace_disk(target, self.machines[at].disk.snapshot());
    }

    pub fn wipe(&mut self, at: usize) {
        action("wipe", at);
        self.replace_disk(at, Disk::empty(self.machines[at].disk.name.clone()));
    }

    pub fn delete_log(&mut self, at: usize) {
        action("delete the log of", at);
        self.kill(at);
        ClusterDirectory::of(self.machines[at].disk.path())
            .delete()
            .expect("deleted");
    }

    pub fn rename(&mut self, at: usize) {
        action("rename", at);
        self.kill(at);
        self.machines[at].disk.name = self.new_name(at);
    }

    fn add(&mut self) {
        if let Some(at) = self.machines.iter().position(|machine| !machine.is_used) {
            action("add", at);
            let disk = Disk::empty(self.new_name(at));
            self.replace_disk(at, disk);
        }
    }

    /// Runs `cluster leave` or `cluster remove --force` on `by`. The machine may return later.
    fn remove(&mut self, by: usize, at: usize) {
        let name = self.machines[at].disk.name.clone();
        let result = self.command(by, |node| async move {
            if by == at {
                node.membership.leave(Departure::default()).await
            } else {
                {
                    node.membership
                        .remove(&name, true, Departure::default())
                        .await
                }
            }
        });
        note(format_args!("m{by} removes m{at}: {result:?}"));
        if let Some(Ok(_)) = result {
            action(if by == at { "leave" } else { "remove" }, at);
            self.stop(at);
            // Only the first node creates a cluster after all disks are lost.
            self.machines[at].is_used = at == 0 || self.random.random();
        }
    }
}
