//! Scenarios: tests of server behaviour in a small language that requires only knowledge of XMPP
//! stanzas. `tests/scenarios/README.md` describes it.
//!
//! `parse.rs` parses a file into a [`Scenario`], and `step.rs` parses a line into a [`Step`].
//! `run.rs` executes the steps, using `login.rs` for logins and logouts, and `expect.rs` for
//! expected input. `pattern.rs` matches stanzas against patterns.

mod actor;
mod expect;
mod login;
mod new_threads;
mod operator;
mod parse;
mod pattern;
mod placeholders;
mod pubsub;
mod rooms;
mod run;
mod step;

use std::cell::RefCell;
use std::path::Path;

use parking_lot::Mutex;

use new_threads::NewThreads;
pub use parse::parse;
pub use step::{Act, Block, ByOperator, Mode, OnServer, OnStore, SendOptions, Step};

use crate::in_process::server::StoreKind;

/// A scenario, ready to run.
#[derive(Debug)]
pub struct Scenario {
    /// The path of the scenario's file, for failure reports.
    pub file: String,
    pub cast: Vec<Part>,
    /// The line number and TOML text of the configuration overrides.
    pub config: (usize, String),
    pub lines: Vec<Line>,
}

/// An actor in the cast: its name and identity.
#[derive(Debug, Clone, PartialEq)]
pub struct Part {
    pub name: String,
    /// The account's bare JID, or `None` for a client without an account.
    pub account: Option<String>,
    pub resource: Option<String>,
}

#[derive(Debug)]
pub struct Line {
    pub number: usize,
    /// The source text of the line.
    pub text: String,
    pub step: Step,
}

/// The reason why a scenario failed or could not be parsed.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Failure {
    pub file: String,
    pub line: usize,
    /// The text of the failing line, if available.
    pub text: String,
    pub reason: String,
    /// The transcript up to the failure.
    pub transcript: Vec<String>,
}

/// Reads a scenario file and runs it on a new server.
pub fn run_file(path: &Path, name: &str, nodes: usize, store: StoreKind) -> Result<(), Failure> {
    let text = std::fs::read_to_string(path).map_err(|error| Failure {
        file: name.to_owned(),
        reason: error.to_string(),
        ..Failure::default()
    })?;
    run_on(store, &text, name, nodes)
}

/// Runs a scenario on a new cluster of `nodes` nodes, with the memory store.
pub fn run_text(text: &str, name: &str, nodes: usize) -> Result<(), Failure> {
    run_on(StoreKind::Memory, text, name, nodes)
}

fn run_on(store: StoreKind, text: &str, name: &str, nodes: usize) -> Result<(), Failure> {
    let scenario = parse(text, name)?;
    PANICS.with_borrow_mut(Vec::clear);
    let threads = (store == StoreKind::Replicated).then(|| Mutex::new(NewThreads::from_now()));
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .start_paused(true)
        .on_thread_park(move || {
            if let Some(threads) = &threads {
                threads.lock().wait_until_idle();
            }
        })
        .build();
    let outcome = runtime
        .expect("failed to build the runtime")
        .block_on(Box::pin(run::run(&scenario, nodes, store)));
    // A panic ends only its own task, so it would go unnoticed without this check.
    let panics = PANICS.with_borrow_mut(std::mem::take);
    match (outcome, panics.is_empty()) {
        (Ok(()), true) => Ok(()),
        (Ok(()), false) => Err(Failure {
            file: name.to_owned(),
            reason: panics.join("\n"),
            ..Failure::default()
        }),
        (Err(failure), _) => Err(Failure {
            reason: [vec![failure.reason], panics].concat().join("\n"),
            ..failure
        }),
    }
}

thread_local! {
    /// Panics recorded on this thread, which also runs the scenario's server.
    static PANICS: RefCell<Vec<String>> = const { RefCell::new(Vec::new()) };
}

/// Installs a panic hook so that a panic in a server task fails the scenario.
pub fn notice_panics() {
    std::panic::set_hook(Box::new(|panic| {
        PANICS.with_borrow_mut(|panics| panics.push(format!("the server panicked: {panic}")));
    }));
}

impl std::fmt::Display for Failure {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        writeln!(f, "{}:{}: {}", self.file, self.line, self.text)?;
        for line in self.reason.lines() {
            writeln!(f, "    {line}")?;
        }
        if !self.transcript.is_empty() {
            writeln!(f, "  transcript:")?;
        }
        for line in &self.transcript {
            writeln!(f, "    {line}")?;
        }
        Ok(())
    }
}
