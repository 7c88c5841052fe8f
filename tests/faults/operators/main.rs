//! Simulates the operators of a cluster on SQLite: `operators FIRST_SEED COUNT`.
//!
//! Each node runs the production code of membership, links, Raft and the replicated store, on real
//! files and a simulated clock. A seed fixes the operator's random choices. It does not fix the
//! timing of threads, so a failure prints its transcript, as every seed does with `--verbose`.
//! With `--distant`, the nodes of every seed are in different regions.

mod actions;
mod clients;
mod machine;
mod network;
mod recovery;
mod threads;
mod transcript;
mod world;

use std::panic::UnwindSafe;
use std::process::ExitCode;
use std::time::Duration;

use world::World;

/// The number of faults that each hit one node of a healthy cluster.
const SINGLE_FAULTS: usize = 1;
/// The number of actions that follow, in any order and without waiting for recovery.
const ACTIONS: usize = 10;
/// Half of the longest supported round trip, rounded up to the simulation's steps.
const DISTANT: Duration = Duration::from_millis(80);

/// A fixed case, for a cluster of three nodes: its name, the network's latency, and its check.
type Case = (&'static str, Duration, fn(&mut World));

const CASES: [Case; 4] = [
    ("faults", Duration::ZERO, World::check_faults),
    (
        "diverged sponsor",
        Duration::ZERO,
        World::check_joining_through_a_diverged_node,
    ),
    (
        "only voter",
        Duration::ZERO,
        World::check_clone_of_the_only_voter,
    ),
    ("regions", DISTANT, World::check_writes_and_copies),
];

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let number = |at: usize| arguments.get(at)?.parse::<u64>().ok();
    let (Some(first), Some(count)) = (number(0), number(1)) else {
        eprintln!("usage: operators FIRST_SEED COUNT [--verbose] [--distant]");
        return ExitCode::FAILURE;
    };
    transcript::install();
    let is_verbose = arguments.iter().any(|one| one == "--verbose");
    let is_distant = arguments.iter().any(|one| one == "--distant");
    let latency = if is_distant { DISTANT } else { Duration::ZERO };
    let mut failed = 0;
    for (name, latency, check) in CASES {
        failed += u64::from(!passes(name, is_verbose, || {
            check(&mut formed(first, latency))
        }));
    }
    for seed in first..first + count {
        failed += u64::from(!passes(&format!("seed {seed}"), is_verbose, || {
            play(formed(seed, latency))
        }));
    }
    println!("{}", transcript::action_counts());
    println!(
        "{} passed, {failed} failed",
        count + CASES.len() as u64 - failed
    );
    ExitCode::from(u8::from(failed > 0))
}

fn passes(name: &str, is_verbose: bool, test: impl FnOnce() + UnwindSafe) -> bool {
    // The transcript has the panic, also if a node's task has caught it.
    let _ = std::panic::catch_unwind(test);
    let (text, failure) = transcript::take();
    if failure.is_some() || is_verbose {
        print!("{text}");
    }
    println!("{name}: {}", failure.as_deref().unwrap_or("ok"));
    failure.is_none()
}

fn formed(seed: u64, latency: Duration) -> World {
    let mut world = World::new(seed);
    world.network.latency = latency;
    world.form_cluster();
    world
}

fn play(mut world: World) {
    for _ in 0..SINGLE_FAULTS {
        world.survive_single_fault();
    }
    for _ in 0..ACTIONS {
        world.act_at_random();
    }
    world.recover();
}
