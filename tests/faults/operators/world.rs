//! The machines and their network, which advance in steps of simulated time.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use futures_util::FutureExt;
use meerkat_membership::ClusterReport;
use rand::SeedableRng;
use rand::rngs::StdRng;

use crate::clients::Ledger;
use crate::machine::{Disk, Machine, Node, Process};
use crate::network::Network;
use crate::{threads, transcript};

pub const MACHINES: usize = 4;
const STEP: Duration = Duration::from_millis(20);
/// The number of steps between two checks of a condition.
const STEPS_PER_CHECK: u32 = 5;
/// The time that a command has, in seconds.
const COMMAND_LIMIT: u64 = 60;

pub struct World {
    pub machines: Vec<Machine>,
    pub network: Network,
    pub random: StdRng,
    pub ledger: Arc<Ledger>,
    time: Duration,
    names: u32,
}

impl World {
    pub fn new(seed: u64) -> World {
        let mut world = World {
            machines: Vec::new(),
            network: Network::new(),
            random: StdRng::seed_from_u64(seed),
            ledger: Arc::default(),
            time: Duration::ZERO,
            names: 0,
        };
        for at in 0..MACHINES {
            let disk = Disk::empty(world.new_name(at));
            world.machines.push(Machine {
                disk,
                process: None,
                snapshots: Vec::new(),
                exit_error: None,
                stored: Default::default(),
                is_used: false,
            });
        }
        world
    }

    pub fn new_name(&mut self, at: usize) -> String {
        self.names += 1;
        format!("n{}@{}", self.names - 1, self.network.public(at).ip())
    }

    pub fn used(&self) -> Vec<usize> {
        (0..MACHINES)
            .filter(|at| self.machines[*at].is_used)
            .collect()
    }

    pub fn config(&self, at: usize) -> meerkat_config::Config {
        let seeds = Vec::from_iter((0..MACHINES).map(|at| self.network.public(at).to_string()));
        let text = format!(
            "[cluster]\nnode = '{}'\nlisten = '{}'\nadvertise = '{}'\nseeds = {seeds:?}\ncookie = 'simulated operators'",
            self.machines[at].disk.name,
            self.network.private(at),
            seeds[at],
        );
        meerkat_config::parse(&text, Path::new("meerkat.toml"), &[]).expect("a valid configuration")
    }

    pub fn start(&mut self, at: usize) {
        if self.machines[at].process.is_some() {
            return;
        }
        transcript::note(format_args!(
            "m{at} starts as {}",
            self.machines[at].disk.name
        ));
        let (config, connection) = (self.config(at), self.network.connect(at));
        let machine = &mut self.machines[at];
        machine.process = Some(Process::start(
            config,
            machine.disk.path().into(),
            connection,
        ));
        (machine.is_used, machine.exit_error) = (true, None);
    }

    /// The disk keeps nothing of what the node's destructors write.
    pub fn kill(&mut self, at: usize) {
        let machine = &mut self.machines[at];
        if let Some(process) = machine.process.take() {
            let crashed = machine.disk.snapshot();
            drop(process);
            threads::settle();
            machine.disk = crashed;
            self.network.deliver(at);
        }
    }

    pub fn stop(&mut self, at: usize) {
        self.command(at, Node::stop);
        self.kill(at);
    }

    pub fn node(&self, at: usize) -> Option<Node> {
        self.machines[at]
            .process
            .as_ref()?
            .state
            .node
            .get()
            .cloned()
    }

    pub fn report(&self, at: usize) -> Option<ClusterReport> {
        let _clock = self.machines[at].process.as_ref()?.runtime.enter();
        Some(self.node(at)?.membership.local_report())
    }

    pub fn is_ready(&self, at: usize) -> bool {
        self.complaints(at).is_empty() && self.report(at).is_some_and(|report| report.quorum)
    }

    /// Returns the error with which the node has exited, or its unmet health conditions.
    pub fn complaints(&self, at: usize) -> String {
        match &self.machines[at].process {
            Some(process) => process.state.health.unmet().join("; "),
            None => self.machines[at].exit_error.clone().unwrap_or_default(),
        }
    }

    pub fn spawn<F>(
        &self,
        at: usize,
        work: impl FnOnce(Node) -> F,
    ) -> Option<tokio::task::JoinHandle<F::Output>>
    where
        F: Future<Output: Send> + Send + 'static,
    {
        Some(
            self.machines[at]
                .process
                .as_ref()?
                .runtime
                .spawn(work(self.node(at)?)),
        )
    }

    /// Returns `None` if the node takes no commands, exits meanwhile, or takes too long.
    pub fn command<F>(&mut self, at: usize, work: impl FnOnce(Node) -> F) -> Option<F::Output>
    where
        F: Future<Output: Send> + Send + 'static,
    {
        let task = self.spawn(at, work)?;
        self.run_until(Duration::from_secs(COMMAND_LIMIT), &|_| task.is_finished());
        task.abort();
        task.now_or_never()?.ok()
    }

    pub fn run_until(&mut self, limit: Duration, holds: &dyn Fn(&World) -> bool) -> bool {
        let end = self.time + limit;
        while self.time < end && !holds(self) {
            (0..STEPS_PER_CHECK).for_each(|_| self.step());
            threads::settle();
        }
        holds(self)
    }

    fn step(&mut self) {
        self.time += STEP;
        self.network.advance_to(self.time);
        for at in 0..MACHINES {
            transcript::set_context(self.time, at);
            let Some(process) = &self.machines[at].process else {
                continue;
            };
            process.run_for(STEP);
            self.network.deliver(at);
            if let Some(exit) = process.state.exit.get().cloned() {
                self.kill(at);
                match exit {
                    Ok(()) => self.start(at),
                    Err(error) => {
                        transcript::note(format_args!("m{at} exits: {error}"));
                        self.machines[at].exit_error = Some(error);
                    }
                }
            }
        }
    }
}
