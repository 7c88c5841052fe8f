//! Simulates the operators of a cluster on SQLite: `operators FIRST_SEED COUNT`.
//!
//! Each node runs the production code of membership, links, Raft and the replicated store, on real
//! files and a simulated clock. A seed fixes the operator's random choices. It does not fix the
//! timing of threads, so a failure prints its transcript, as every seed does with `--verbose`.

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

use world::World;

/// The number of faults that each hit one node of a healthy cluster.
const SINGLE_FAULTS: usize = 1;
/// The number of actions that follow, in any order and without waiting for recovery.
const ACTIONS: usize = 10;

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let number = |at: usize| arguments.get(at)?.parse::<u64>().ok();
    let (Some(first), Some(count)) = (number(0), number(1)) else {
        eprintln!("usage: operators FIRST_SEED COUNT [--verbose]");
        return ExitCode::FAILURE;
    };
    transcript::install();
    let is_verbose = arguments.iter().any(|one| one == "--verbose");
    let mut failed = u64::from(!passes("faults", is_verbose, || check_faults(first)));
    for seed in first..first + count {
        failed += u64::from(!passes(&format!("seed {seed}"), is_verbose, || play(seed)));
    }
    println!("{}", transcript::action_counts());
    println!("{} passed, {failed} failed", count + 1 - failed);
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

fn check_faults(seed: u64) {
    let mut world = World::new(seed);
    world.form_cluster();
    world.check_faults();
}

fn play(seed: u64) {
    let mut world = World::new(seed);
    world.form_cluster();
    for _ in 0..SINGLE_FAULTS {
        world.survive_single_fault();
    }
    for _ in 0..ACTIONS {
        world.act_at_random();
    }
    world.recover();
}
