//! Invariant: every end state recovers by docs/operate/disaster-recovery.md. The operator here sees
//! only what the nodes report.

use std::assert_matches;
use std::collections::BTreeSet;
use std::time::Duration;

use meerkat_membership::{ActionError, Departure};

use crate::clients::compare_copies;
use crate::transcript::{action, note};
use crate::world::World;

const ROUNDS: u32 = 8;
/// The time for which the operator waits before each intervention.
const PATIENCE: Duration = Duration::from_secs(10);

impl World {
    pub fn recover(&mut self) {
        note("== recovery");
        self.network.partition(BTreeSet::new());
        for _ in 0..ROUNDS {
            self.used().into_iter().for_each(|at| self.start(at));
            let is_healthy = self.run_until(PATIENCE, &World::is_healthy);
            self.check_disks();
            if is_healthy && !self.run_until(Duration::from_secs(1), &|world| !world.is_healthy()) {
                return self.check_recovered();
            }
            note(self.describe());
            self.intervene();
        }
        panic!("the cluster does not recover: {}", self.describe());
    }

    /// Returns whether all machines are ready members of one cluster.
    pub fn is_healthy(&self) -> bool {
        let used = self.used();
        let is_complete =
            |at: &usize| self.is_ready(*at) && self.nodes_up(*at) == used.len() as u64;
        used.iter().all(is_complete) && used.iter().all(|at| self.is_beside(*at, used[0]))
    }

    fn nodes_up(&self, at: usize) -> u64 {
        self.report(at).map_or(0, |report| report.nodes_up)
    }

    /// Returns whether two machines run different members under one leader.
    fn is_beside(&self, at: usize, other: usize) -> bool {
        let [Some(one), Some(two)] = [at, other].map(|at| self.report(at)) else {
            return false;
        };
        (one.identity, one.leader, one.term) == (two.identity, two.leader, two.term)
            && (at == other || one.id != two.id)
    }

    pub fn describe(&self) -> String {
        let describe = |at: usize| {
            let report = self.report(at);
            let report = report.map(|of| {
                (
                    of.state,
                    of.id,
                    of.leader,
                    of.quorum,
                    of.nodes_up,
                    of.nodes,
                    of.log,
                )
            });
            format!(
                "\n  m{at} {} {report:?} {}",
                self.machines[at].disk.name,
                self.complaints(at)
            )
        };
        self.used().into_iter().map(describe).collect()
    }

    fn intervene(&mut self) {
        let used = self.used();
        let ready = used.iter().copied().filter(|at| self.is_ready(*at));
        let chosen = ready.max_by_key(|at| self.nodes_up(*at));
        for &at in &used {
            let complaints = self.complaints(at);
            if complaints.contains("give a clone a name of its own") {
                self.rename(at);
            } else if complaints.contains("db forgetCluster") {
                self.delete_log(at);
            } else if self.machines[at].exit_error.is_some() {
                let is_other_cluster = complaints.contains("move that file away")
                    || complaints.contains("empty the data directory");
                assert!(
                    is_other_cluster,
                    "m{at} exits without a remedy: {complaints}"
                );
                self.wipe(at);
            } else if let Some(chosen) =
                chosen.filter(|chosen| !self.is_ready(at) || !self.is_beside(at, *chosen))
            {
                assert!(
                    !self.is_ready(at),
                    "m{at} and m{chosen} both serve, apart: {}",
                    self.describe()
                );
                self.join(at, chosen);
            }
        }
        let is_waiting_for_copy =
            |at: &usize| self.machines[*at].process.is_some() && self.node(*at).is_none();
        if used.iter().all(is_waiting_for_copy) {
            // All disks are lost. The backup that the operator restores is empty.
            let is_lost = used.iter().all(|at| self.machines[*at].stored.is_empty());
            assert!(
                is_lost,
                "a node with data takes no commands: {}",
                self.describe()
            );
            used.into_iter().for_each(|at| self.wipe(at));
        } else if chosen.is_none() {
            self.bootstrap_newest();
        }
    }

    /// Runs `cluster join`, with `--discard` if the node asks for that.
    fn join(&mut self, at: usize, member: usize) {
        for discard in [self.complaints(at).contains("--discard"), true] {
            let with = self.machines[member].disk.name.parse().expect("a name");
            let result = self.command(at, |node| async move {
                let joining = node.membership.join(
                    &node.data_dir,
                    &node.config,
                    &*node.store,
                    &with,
                    discard,
                );
                joining.await.map(|outcome| outcome.needs_restart)
            });
            note(format_args!("m{at} joins m{member}: {result:?}"));
            match result {
                Some(Err(ActionError::NeedsDiscard(_))) => continue,
                Some(Ok(true)) => {
                    action(if discard { "join --discard" } else { "join" }, at);
                    *self.ledger.is_loss_confirmed.lock() |= discard;
                    self.stop(at);
                }
                // The name is that of a clone, and leads to another machine.
                Some(Err(ActionError::JoinSelf(_))) => self.rename(at),
                Some(Err(ActionError::TargetUnreachable { .. })) => self.wipe(at),
                _ => {}
            }
            return;
        }
    }

    fn bootstrap_newest(&mut self) {
        for at in self.used() {
            let listing = self.command(at, |node| async move {
                node.membership.force_new_cluster(false, None).await
            });
            note(format_args!("m{at} lists: {listing:?}"));
            match listing {
                Some(Err(ActionError::UnconfirmedLoss { copies, .. })) => {
                    for at in self.used() {
                        let verdict =
                            format!("\n{} has the newest data", self.machines[at].disk.name);
                        if copies.contains(&verdict) && self.bootstrap(at) {
                            return;
                        }
                    }
                }
                // A younger cluster has yielded to an older one, whose nodes cannot serve either.
                Some(Err(ActionError::HasQuorum { .. }))
                    if self.complaints(at).contains("another cluster") =>
                {
                    self.wipe(at)
                }
                _ => {}
            }
        }
    }

    /// Runs `cluster bootstrap --force`, and returns whether the node has accepted it.
    pub fn bootstrap(&mut self, at: usize) -> bool {
        let result = self.command(at, |node| async move {
            node.membership.force_new_cluster(true, None).await
        });
        let is_accepted = matches!(result, Some(Ok(_)));
        if is_accepted {
            action("bootstrap --force", at);
            *self.ledger.is_loss_confirmed.lock() = true;
            self.stop(at);
            self.start(at);
        }
        is_accepted
    }

    fn check_recovered(&mut self) {
        let used = self.used();
        self.must_write(used[0]);
        let members = self.node(used[0]).expect("ready").membership.names();
        for (_, name) in members {
            if used.iter().all(|at| self.machines[*at].disk.name != name) {
                let removed = self.command(used[0], |node| async move {
                    node.membership
                        .remove(&name, true, Departure::default())
                        .await
                });
                assert_matches!(removed, Some(Ok(_) | Err(ActionError::UnknownNode(_))));
            }
        }
        let stored = used
            .iter()
            .flat_map(|at| self.machines[*at].stored.clone())
            .collect();
        for &at in &used {
            self.must_write(at);
        }
        let comparison = self.command(used[0], compare_copies).flatten();
        assert_eq!(
            comparison.as_ref().map(|all| all.equal.len()),
            Some(used.len()),
            "{comparison:?}"
        );
        self.must_serve(used[0], &stored);
    }

    /// A write may fail during an election.
    pub fn must_write(&mut self, at: usize) {
        for _ in 0..5 {
            let ledger = self.ledger.clone();
            if self.command(at, |node| ledger.write(node)) == Some(Ok(())) {
                return;
            }
            self.run_until(Duration::from_millis(500), &|_| false);
        }
        panic!("m{at} cannot write: {}", self.describe());
    }

    pub fn must_serve(&mut self, at: usize, messages: &BTreeSet<u32>) {
        let ledger = self.ledger.clone();
        let served = self.command(at, |node| ledger.read_all(node));
        let lost = messages - &served.expect("the node runs").expect("the node reads");
        assert!(lost.is_empty(), "m{at} lacks the messages {lost:?}");
    }
}
