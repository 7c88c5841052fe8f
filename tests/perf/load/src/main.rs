//! A load generator for any XMPP server. It runs one workload at a time, accounts for every stanza,
//! and reads the server's resource usage from `/proc`. This package's README.md explains the
//! figures.

mod echo_server;
mod error;
mod flow;
mod mark;
mod measure;
mod options;
mod pacing;
mod workloads;
mod xmpp;

use std::process::ExitCode;
use std::time::Duration;

use clap::{Parser, Subcommand};
use tokio::runtime::{Builder, Runtime};
use tokio::time::timeout;

use error::{LoadError, Result};
use options::Output;
use workloads::{
    archive, chat, idle, login, many_to_one, offline, phones, presence, register, room, roster,
};

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// Exit status if a stanza was lost, duplicated, reordered or bounced.
const EXIT_FAULTS: u8 = 1;
/// Exit status if the workload could not run. clap uses 2 for usage errors.
const EXIT_FAILED: u8 = 3;

/// Generate load on an XMPP server and measure its throughput, latency and resource usage.
#[derive(Parser)]
#[command(name = "meerkat-load", version)]
struct Arguments {
    #[command(subcommand)]
    workload: Workload,
}

#[derive(Subcommand)]
enum Workload {
    /// Create the accounts that the other workloads use (XEP-0077), or print them as CSV.
    Register(register::Register),
    /// Create mutual presence subscriptions between accounts.
    Roster(roster::Roster),
    /// Send chat messages between pairs of sessions.
    Chat(chat::Chat),
    /// Send messages from many sessions to one.
    ManyToOne(many_to_one::ManyToOne),
    /// Log in and out repeatedly, on a new connection each time.
    Login(login::Login),
    /// Broadcast presence changes to contacts.
    Presence(presence::Presence),
    /// Join a MUC room and send groupchat messages (XEP-0045).
    Room(room::Room),
    /// Publish PEP items that notify all contacts (XEP-0163).
    Pep(presence::Presence),
    /// Send messages to offline accounts, then retrieve them.
    Offline(offline::Offline),
    /// Fill MAM archives, then read them page by page (XEP-0313).
    Archive(archive::Archive),
    /// Hold idle sessions and measure the server's memory.
    Idle(idle::Idle),
    /// Imitate mobile apps: app starts, encrypted chats and group chats, with read markers.
    Phones(phones::Phones),
    /// Run a stub server that only forwards stanzas, to measure this tool itself.
    #[command(hide = true)]
    EchoServer(echo_server::EchoServer),
}

fn main() -> ExitCode {
    let arguments = Arguments::parse();
    match start(&arguments.workload) {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::from(EXIT_FAULTS),
        Err(error) => {
            eprintln!("meerkat-load: {error}");
            ExitCode::from(EXIT_FAILED)
        }
    }
}

/// Runs the workload and prints its report. Returns `false` if it found faults.
fn start(workload: &Workload) -> Result<bool> {
    let Some(output) = workload.output() else {
        return runtime(1)?.block_on(workload.run());
    };
    let limit = Duration::from_secs(output.time_limit);
    let runtime = runtime(output.threads)?;
    let faultless = runtime.block_on(async { timeout(limit, workload.run()).await });
    runtime.shutdown_background();
    faultless.map_err(|_| LoadError::Timeout("--time-limit"))?
}

fn runtime(threads: usize) -> Result<Runtime> {
    let mut builder = match threads {
        0 | 1 => Builder::new_current_thread(),
        _ => Builder::new_multi_thread(),
    };
    Ok(builder
        .worker_threads(threads.max(1))
        .enable_all()
        .build()?)
}

impl Workload {
    fn output(&self) -> Option<&Output> {
        match self {
            Workload::Register(options) => Some(&options.output),
            Workload::Roster(options) => Some(&options.output),
            Workload::Chat(options) => Some(&options.output),
            Workload::ManyToOne(options) => Some(&options.output),
            Workload::Login(options) => Some(&options.output),
            Workload::Presence(options) | Workload::Pep(options) => Some(&options.output),
            Workload::Room(options) => Some(&options.output),
            Workload::Offline(options) => Some(&options.output),
            Workload::Archive(options) => Some(&options.output),
            Workload::Idle(options) => Some(&options.output),
            Workload::Phones(options) => Some(&options.output),
            Workload::EchoServer(_) => None,
        }
    }

    async fn run(&self) -> Result<bool> {
        let report = match self {
            Workload::Register(options) => register::run(options).await,
            Workload::Roster(options) => roster::run(options).await.map(Some),
            Workload::Chat(options) => chat::run(options).await.map(Some),
            Workload::ManyToOne(options) => many_to_one::run(options).await.map(Some),
            Workload::Login(options) => login::run(options).await.map(Some),
            Workload::Presence(options) => presence::run(options, presence::UpdateKind::Status)
                .await
                .map(Some),
            Workload::Pep(options) => presence::run(options, presence::UpdateKind::Item)
                .await
                .map(Some),
            Workload::Room(options) => room::run(options).await.map(Some),
            Workload::Offline(options) => offline::run(options).await.map(Some),
            Workload::Archive(options) => archive::run(options).await.map(Some),
            Workload::Idle(options) => idle::run(options).await.map(Some),
            // This prints a report after each of its operations.
            Workload::Phones(options) => return phones::run(options).await,
            Workload::EchoServer(options) => echo_server::run(options).await.map(|()| None),
        }?;
        let Some((report, output)) = report.zip(self.output()) else {
            return Ok(true);
        };
        report.print(output.json)?;
        Ok(report.faults.none())
    }
}
