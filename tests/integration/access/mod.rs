//! A model-based test of access (tests/integration/access/README.md). Random events happen to a few
//! accounts, rooms and domains. After each, the server must agree with a model about who may log
//! in, read and write.
//!
//! | Variable | Effect |
//! |---|---|
//! | `MEERKAT_SEEDS=100` | Runs more seeds |
//! | `MEERKAT_SEED=17` | Runs one seed, and reduces a failure to the steps that it needs |
//! | `SCENARIO_LOG=info` | With one seed, prints the stanzas and the server's log of those steps |
//! | `MEERKAT_WITHOUT=Recover,Cut` | Leaves out these kinds of events |

mod actions;
mod cast;
mod credentials;
mod events;
mod long;
mod model;
mod observations;
pub mod stream;
mod world;

use meerkat_tests::seeds::seeds;
use rand::SeedableRng;
use rand::rngs::StdRng;
use tracing_subscriber::util::SubscriberInitExt;

use events::{Generator, Step};
use world::{Fault, World};

/// The number of random steps that follow a seed's opening.
const STEPS: usize = 25;

/// The steps of a run, up to the one after which the server disagreed with the model.
struct Failure {
    steps: Vec<Step>,
    disagreement: String,
}

/// Reports the first disagreement of every seed.
fn run_seeds(nodes: usize, usual: u64) {
    let mut failed = Vec::new();
    for seed in seeds(0..usual) {
        let Err(mut failure) = in_paused_time(explore(nodes, seed, Some)) else {
            continue;
        };
        if std::env::var_os("MEERKAT_SEED").is_some() {
            failure = reduce(nodes, failure);
            trace(nodes, &failure.steps);
        }
        println!("{nodes} nodes, MEERKAT_SEED={seed} fails");
        for (index, step) in failure.steps.iter().enumerate() {
            println!("{:4} {step}", index + 1);
        }
        println!("  => {}\n", failure.disagreement);
        failed.push(seed);
    }
    assert!(failed.is_empty(), "the seeds {failed:?} fail");
}

async fn explore(nodes: usize, seed: u64, fault: Fault) -> Result<(), Failure> {
    let without = std::env::var("MEERKAT_WITHOUT").unwrap_or_default();
    let mut generator = Generator::new(StdRng::seed_from_u64(seed), seed, nodes, &without);
    let mut world = World::start(nodes, false, fault).await;
    for step in generator.opening() {
        world.take(step).await?;
    }
    for _ in 0..STEPS {
        let step = generator.step(&world.model);
        world.take(step).await?;
    }
    Ok(())
}

fn replay(nodes: usize, steps: &[Step], is_traced: bool) -> Result<(), Failure> {
    in_paused_time(async {
        let mut world = World::start(nodes, is_traced, Some).await;
        for step in steps {
            world.take(*step).await?;
        }
        Ok(())
    })
}

/// Leaves out the observations, and then each step, that the disagreement does not need.
fn reduce(nodes: usize, mut failure: Failure) -> Failure {
    // Messages are numbered, so the same disagreement may name another one.
    let kind = |failure: &Failure| failure.disagreement.replace(char::is_numeric, "");
    let attempt = |failure: &mut Failure, steps: Vec<Step>| match replay(nodes, &steps, false) {
        Err(smaller) if kind(&smaller) == kind(failure) => {
            *failure = smaller;
            true
        }
        _ => false,
    };
    for observed in [1, 3, 9] {
        let mut steps = failure.steps.clone();
        for step in steps.iter_mut().rev().skip(observed) {
            step.is_observed = false;
        }
        if attempt(&mut failure, steps) {
            break;
        }
    }
    for index in (0..failure.steps.len().saturating_sub(1)).rev() {
        let mut steps = failure.steps.clone();
        if index < steps.len() {
            steps.remove(index);
            attempt(&mut failure, steps);
        }
    }
    failure
}

fn trace(nodes: usize, steps: &[Step]) {
    if let Ok(filter) = std::env::var("SCENARIO_LOG") {
        let log = tracing_subscriber::fmt().with_env_filter(filter);
        let _installed = log.without_time().with_test_writer().set_default();
        if replay(nodes, steps, true).is_ok() {
            println!("the traced run did not fail");
        }
    }
}

/// Gives each run its own runtime, with which its server stops.
fn in_paused_time<T>(run: impl Future<Output = T>) -> T {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .start_paused(true)
        .build();
    runtime.expect("a runtime").block_on(Box::pin(run))
}
