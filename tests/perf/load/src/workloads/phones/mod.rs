//! `phones`: the traffic of mobile apps, with everything that surrounds a message.
//!
//! A `schedule` begins operations in the `ledger`, which commands the task of each `phone`. A
//! phone's `app` reports each received stanza to the ledger. No operation is in flight at either end
//! of a measured interval, so the interval contains the whole cost of an exact number of them.

mod app;
mod fleet;
mod id;
mod ledger;
mod phone;
mod population;
mod schedule;
mod setup;
mod stanzas;
mod start;
mod tally;
mod user_hour;

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::process::Command;
use std::time::Duration;
use std::{io, mem};

use clap::{Args, ValueEnum};
use serde_json::{Value, json};
use tokio::task::spawn_blocking;
use tokio::time::sleep;

use super::process;
use crate::error::{LoadError, Result};
use crate::measure::process::Measured;
use crate::measure::report::{Report, Stopwatch};
use crate::options::{Output, Period, Target};
use fleet::Fleet;
use phone::Job;
use schedule::{Kind, Schedule};
use user_hour::IdleCost;

const RATE_MAX: f64 = 1_000_000.0;
/// The time for which phones keep reading after an interval, to detect duplicates.
const LINGER: Duration = Duration::from_millis(100);

#[derive(Args, Debug)]
pub struct Phones {
    /// Comma-separated operations. They run in order with the same sessions, and each prints a
    /// report.
    #[arg(
        value_enum,
        value_name = "OPERATION",
        value_delimiter = ',',
        required = true
    )]
    operations: Vec<Operation>,
    #[command(flatten)]
    target: Target,
    #[command(flatten)]
    pub output: Output,
    #[command(flatten)]
    period: Period,
    /// Number of accounts, a multiple of 20. Each has one phone.
    #[arg(long, default_value_t = 60)]
    accounts: usize,
    /// Another node of the same cluster; can be repeated. Accounts are distributed round-robin over
    /// all nodes.
    #[arg(long, value_name = "HOST:PORT")]
    across: Vec<String>,
    /// App starts per second.
    #[arg(long, default_value_t = 10.0)]
    start_rate: f64,
    /// Chat messages per second.
    #[arg(long, default_value_t = 20.0)]
    chat_rate: f64,
    /// Group messages per second.
    #[arg(long, default_value_t = 5.0)]
    group_rate: f64,
    /// Derive the three rates from this many users, each of whom starts the app four times an hour,
    /// and sends six chat messages and two group messages.
    #[arg(long, conflicts_with_all = ["start_rate", "chat_rate", "group_rate"])]
    users: Option<u32>,
    /// Keep every second phone offline until its app starts, so that a restarted server has not
    /// cached its account.
    #[arg(long)]
    cold: bool,
    /// Time between a typing notice and its message, in seconds.
    #[arg(long, default_value_t = 0.05)]
    typing: f64,
    /// Time between closing a session and the app's next start, in seconds.
    #[arg(long, default_value_t = 0.2)]
    offline: f64,
    /// Send each stanza in a write of its own.
    #[arg(long)]
    separate_writes: bool,
    /// Do not fill the archives during setup, and accept short pages.
    #[arg(long)]
    no_history: bool,
    /// Run `PROGRAM begin|end REPORT-NAME` before and after each measured interval.
    #[arg(long, value_name = "PROGRAM")]
    hook: Option<PathBuf>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Operation {
    /// Create the missing contacts, rooms, PEP nodes and history.
    Setup,
    /// Close a session, log in, load the account, join the rooms and read the archives.
    Start,
    /// Send a message to a contact, who responds with a receipt, a marker and a read position.
    Chat,
    /// Send a message to a room, where four members respond with a marker and a read position.
    Group,
    /// Stay online without traffic. A later `mixed` subtracts this cost from that of a user-hour.
    Idle,
    /// Run start, chat and group at once.
    Mixed,
    /// Start all apps at the same instant. Must be the first operation.
    Reconnect,
}

/// Runs the operations and prints their reports. Returns `false` if one had faults.
pub async fn run(options: &Phones) -> Result<bool> {
    options.validate()?;
    let process = process(&options.output)?;
    let fleet = Fleet::new(options).await?;
    let mut faultless = true;
    let mut idle = IdleCost::default();
    for operation in &options.operations {
        let mut report = measure(*operation, &fleet, options, process).await?;
        if *operation == Operation::Idle {
            idle = IdleCost::of(&report.phases[0]);
            report.findings.extend(idle.findings());
        } else if *operation == Operation::Mixed && options.users.is_some() {
            let costs = idle.per_user_hour(&report.phases[0]);
            report.findings.extend(costs);
        }
        report.print(options.output.json)?;
        faultless &= report.faults.none();
    }
    fleet.run(Job::Close).await?;
    Ok(faultless)
}

async fn measure(
    operation: Operation,
    fleet: &Fleet,
    options: &Phones,
    process: Option<Measured>,
) -> Result<Report> {
    let (name, unit) = operation.names();
    let rates = options.rates(operation);
    let warmup = Schedule::new(&rates, seconds(options.period.warmup)?);
    let measured = Schedule::new(&rates, seconds(options.period.duration)?);
    if operation == Operation::Reconnect {
        fleet.run(Job::PrepareCredentials).await?;
    } else if operation != Operation::Setup {
        fleet.run(Job::GoOnline).await?;
        fleet.play(warmup).await?;
    }

    options.run_hook("begin", name).await?;
    fleet.shared.ledger().tally.reset();
    let stopwatch = Stopwatch::start(process)?;
    match operation {
        Operation::Setup => fleet.set_up().await?,
        Operation::Reconnect => fleet.reconnect().await,
        _ => fleet.play(measured).await?,
    }
    let operations = match operation {
        Operation::Setup => options.accounts as u64,
        Operation::Idle => options.period.duration.ceil() as u64,
        _ => fleet.shared.ledger().tally.operations(),
    };
    let latency = fleet.shared.ledger().tally.latency();
    let phase = stopwatch.stop(name, unit, operations, latency)?;
    options.run_hook("end", name).await?;

    fleet.run(Job::Settle).await?;
    sleep(LINGER).await;
    let tally = mem::take(&mut fleet.shared.ledger().tally);
    Ok(Report {
        workload: name,
        settings: options.settings(&rates),
        phases: vec![phase],
        findings: tally.findings(),
        faults: tally.faults,
    })
}

impl Phones {
    fn validate(&self) -> Result<()> {
        if self.operations[1..].contains(&Operation::Reconnect) {
            return Err(LoadError::Options(
                "reconnect must be the first operation".into(),
            ));
        }
        let rates = self.rates(Operation::Mixed);
        if !rates
            .iter()
            .all(|(_, rate)| (0.0..=RATE_MAX).contains(rate))
        {
            return Err(LoadError::Options(format!(
                "a rate must be between 0 and {RATE_MAX}"
            )));
        }
        Ok(())
    }

    fn rates(&self, operation: Operation) -> Vec<(Kind, f64)> {
        let rate = |kind, given| {
            let derived = self.users.map(|users| user_hour::rate(kind, users));
            (kind, derived.unwrap_or(given))
        };
        let start = rate(Kind::Start, self.start_rate);
        let chat = rate(Kind::Chat, self.chat_rate);
        let group = rate(Kind::Group, self.group_rate);
        match operation {
            Operation::Setup | Operation::Idle | Operation::Reconnect => Vec::new(),
            Operation::Start => vec![start],
            Operation::Chat => vec![chat],
            Operation::Group => vec![group],
            Operation::Mixed => vec![start, chat, group],
        }
    }

    fn settings(&self, rates: &[(Kind, f64)]) -> BTreeMap<&'static str, Value> {
        let mut settings = BTreeMap::from([
            ("accounts", json!(self.accounts)),
            ("across", json!(self.across)),
            ("cold", json!(self.cold)),
            ("offline", json!(self.offline)),
            ("users", json!(self.users)),
            ("separate writes", json!(self.separate_writes)),
            ("tls", json!(format!("{:?}", self.target.tls))),
        ]);
        for (kind, rate) in rates {
            let name = match kind {
                Kind::Start => "start rate",
                Kind::Chat => "chat rate",
                Kind::Group => "group rate",
            };
            settings.insert(name, json!(rate));
        }
        settings
    }

    async fn run_hook(&self, event: &str, report: &str) -> Result<()> {
        let Some(program) = &self.hook else {
            return Ok(());
        };
        let mut command = Command::new(program);
        // Standard output is reserved for the reports.
        command.args([event, report]).stdout(io::stderr());
        let status = spawn_blocking(move || command.status()).await;
        let reason = match status.unwrap_or_else(|error| Err(error.into())) {
            Ok(status) if status.success() => return Ok(()),
            Ok(status) => status.to_string(),
            Err(error) => error.to_string(),
        };
        Err(LoadError::Hook(format!("{}: {reason}", program.display())))
    }
}

impl Operation {
    /// Returns the name of the report and of its unit.
    fn names(self) -> (&'static str, &'static str) {
        match self {
            Operation::Setup => ("phones-setup", "account"),
            Operation::Start => ("phones-start", "app start"),
            Operation::Chat => ("phones-chat", "chat"),
            Operation::Group => ("phones-group", "group message"),
            Operation::Idle => ("phones-idle", "second"),
            Operation::Mixed => ("phones-mixed", "operation"),
            Operation::Reconnect => ("phones-reconnect", "app start"),
        }
    }
}

fn seconds(value: f64) -> Result<Duration> {
    Duration::try_from_secs_f64(value)
        .map_err(|_| LoadError::Options(format!("{value} is not a valid number of seconds")))
}
