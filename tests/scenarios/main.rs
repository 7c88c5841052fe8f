//! Runs every scenario in `tests/scenarios` as a test case.
//!
//! The command line supports the common options of Rust's test runner: `cargo test --test scenarios
//! -- presence --skip slow`, `--exact`, `--list`, `--test-threads N`. `SCENARIO_LOG=debug` also
//! prints the server's log, which is most useful with a single scenario. `--on SETUP` runs the
//! scenarios on two nodes or on the replicated store, instead of one node with the memory store.

use std::panic::AssertUnwindSafe;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::Mutex;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Instant;

use meerkat_base::testing::workspace;
use meerkat_tests::in_process::server::StoreKind;
use meerkat_tests::scenario::{notice_panics, run_file};

/// Scenarios that run on a single node only, because they depend on per-node state or ordering.
///
/// - Login attempts are counted across nodes only with a shared cache.
/// - On another node, an `h` that is too high fails the resumption without the stream error.
/// - A request sent after presence may be answered before the presence has passed through
///   consensus.
/// - If three clients resume concurrently on two nodes, two may find no session to resume
///   (`tests/integration/nodes/mod.rs`).
/// - The unused upload slots of another node do not count against the total.
const ALONE: [&str; 5] = [
    "upload/total",
    "sasl/failed_logins_of_an_address",
    "sm/resume_count_too_high",
    "sm/all_in_a_hurry",
    "sm/resumed_by_three_at_once",
];

/// This scenario fills one node's push queue with a chat message, and needs its room on the same
/// node. On three nodes, the room has another owner.
const NOT_ON_THREE_NODES: &str = "push/room_waits_for_capacity";

/// The values of `--on`, with the number of nodes and their store. The first is the default.
/// Connections alternate between the first two nodes.
const SETUPS: [(&str, usize, StoreKind); 4] = [
    ("one-node", 1, StoreKind::Memory),
    ("two-nodes", 2, StoreKind::Memory),
    ("one-replica", 1, StoreKind::Replicated),
    ("three-replicas", 3, StoreKind::Replicated),
];

struct Case {
    /// For example, `routing/headline_to_the_bare_address`.
    name: String,
    path: PathBuf,
    nodes: usize,
    store: StoreKind,
}

#[derive(Default)]
struct Arguments {
    filters: Vec<String>,
    skip: Vec<String>,
    exact: bool,
    list: bool,
    /// Run only ignored tests, which selects no scenario.
    ignored: bool,
    threads: Option<usize>,
    setup: Option<String>,
}

fn main() -> ExitCode {
    let arguments = arguments(std::env::args().skip(1));
    let wanted = arguments.setup.as_deref().unwrap_or(SETUPS[0].0);
    let Some((_, nodes, store)) = SETUPS.into_iter().find(|(name, ..)| *name == wanted) else {
        eprintln!("--on takes one of {:?}", SETUPS.map(|(name, ..)| name));
        return ExitCode::FAILURE;
    };
    let all = cases(nodes, store);
    let found = all.len();
    let cases: Vec<Case> = all
        .into_iter()
        .filter(|case| arguments.wants(&case.name))
        .collect();
    if arguments.list {
        cases
            .iter()
            .for_each(|case| println!("{}: test", case.name));
        return ExitCode::SUCCESS;
    }
    log_if_wanted();
    notice_panics();
    println!("\nrunning {} tests", cases.len());
    let started = Instant::now();
    // On the replicated store, a scenario's clock advances only while the whole process is idle.
    let threads = (store == StoreKind::Replicated)
        .then_some(1)
        .or(arguments.threads);
    let failures = run(&cases, threads);
    if !failures.is_empty() {
        println!("\nfailures:\n");
        failures
            .iter()
            .for_each(|(name, report)| println!("---- {name} ----\n{report}"));
        println!("failures:");
        failures.iter().for_each(|(name, _)| println!("    {name}"));
    }
    println!(
        "\ntest result: {}. {} passed; {} failed; 0 ignored; 0 measured; {} filtered out; finished in {:.2}s\n",
        if failures.is_empty() { "ok" } else { "FAILED" },
        cases.len() - failures.len(),
        failures.len(),
        found - cases.len(),
        started.elapsed().as_secs_f64()
    );
    if failures.is_empty() {
        ExitCode::SUCCESS
    } else {
        ExitCode::from(101)
    }
}

/// Runs the cases, by default on one thread per processor. Returns the failures sorted by name.
fn run(cases: &[Case], threads: Option<usize>) -> Vec<(String, String)> {
    let processors = std::thread::available_parallelism().map_or(1, |n| n.get());
    let next = AtomicUsize::new(0);
    let failures = Mutex::new(Vec::new());
    std::thread::scope(|scope| {
        for _ in 0..threads.unwrap_or(processors).clamp(1, cases.len().max(1)) {
            scope.spawn(|| {
                while let Some(case) = cases.get(next.fetch_add(1, Ordering::Relaxed)) {
                    let started = Instant::now();
                    let report = run_case(case);
                    let result = if report.is_some() { "FAILED" } else { "ok" };
                    // The format of Rust's test runner when it reports times.
                    println!(
                        "test {} ... {result} <{:.3}s>",
                        case.name,
                        started.elapsed().as_secs_f64()
                    );
                    if let Some(report) = report {
                        // The list at the end is lost if the program is killed at its time limit.
                        println!("{report}");
                        failures
                            .lock()
                            .expect("no panic")
                            .push((case.name.clone(), report));
                    }
                }
            });
        }
    });
    let mut failures = failures.into_inner().expect("no panic");
    failures.sort();
    failures
}

fn run_case(case: &Case) -> Option<String> {
    let file = format!("tests/scenarios/{}.scenario", case.name);
    let scenario = || run_file(&case.path, &file, case.nodes, case.store);
    match std::panic::catch_unwind(AssertUnwindSafe(scenario)) {
        Ok(Ok(())) => None,
        Ok(Err(failure)) => Some(failure.to_string()),
        Err(panic) => Some(
            panic
                .downcast::<String>()
                .map_or("panicked".into(), |text| format!("panicked: {text}")),
        ),
    }
}

impl Arguments {
    fn wants(&self, name: &str) -> bool {
        let is = |filter: &String| {
            if self.exact {
                name == filter
            } else {
                name.contains(filter.as_str())
            }
        };
        let wanted = self.filters.is_empty() || self.filters.iter().any(is);
        wanted && !self.ignored && !self.skip.iter().any(is)
    }
}

fn arguments(mut args: impl Iterator<Item = String>) -> Arguments {
    let mut arguments = Arguments::default();
    while let Some(word) = args.next() {
        let (option, value) = match word.split_once('=') {
            Some((option, value)) if option.starts_with("--") => {
                (option.to_owned(), Some(value.to_owned()))
            }
            _ => (word, None),
        };
        match option.as_str() {
            "--exact" => arguments.exact = true,
            "--on" => arguments.setup = value.or_else(|| args.next()),
            "--list" => arguments.list = true,
            "--ignored" => arguments.ignored = true,
            "--skip" => arguments.skip.extend(value.or_else(|| args.next())),
            "--test-threads" => {
                arguments.threads = value
                    .or_else(|| args.next())
                    .and_then(|threads| threads.parse().ok());
            }
            // Options of the standard runner that take a value and are ignored here.
            "--color" | "--format" | "--logfile" | "-Z" => drop(value.or_else(|| args.next())),
            option if option.starts_with('-') => {}
            _ => arguments.filters.push(option),
        }
    }
    arguments
}

fn cases(nodes: usize, store: StoreKind) -> Vec<Case> {
    let root = workspace().join("tests/scenarios");
    let mut cases = Vec::new();
    for path in folder(&root).iter().flat_map(|topic| folder(topic)) {
        let file = path.strip_prefix(&root).expect("below the directory");
        let name = file.with_extension("").display().to_string();
        let is_excluded = (nodes > 1 && ALONE.iter().any(|alone| name.starts_with(alone)))
            || (nodes == 3 && name == NOT_ON_THREE_NODES);
        if path.extension().is_some_and(|e| e == "scenario") && !is_excluded {
            cases.push(Case {
                name,
                path,
                nodes,
                store,
            });
        }
    }
    cases.sort_by(|a, b| a.name.cmp(&b.name));
    cases
}

fn folder(path: &Path) -> Vec<PathBuf> {
    let Ok(entries) = std::fs::read_dir(path) else {
        return Vec::new();
    };
    entries
        .filter_map(|entry| Some(entry.ok()?.path()))
        .collect()
}

fn log_if_wanted() {
    if let Ok(filter) = std::env::var("SCENARIO_LOG") {
        let filter = tracing_subscriber::EnvFilter::new(filter);
        tracing_subscriber::fmt()
            .with_env_filter(filter)
            .without_time()
            .init();
    }
}
