//! `login`: accounts take turns to log in and out, on a new connection each time.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use clap::Args;
use serde_json::json;
use tokio::time::{sleep, timeout};

use super::chat::at;
use super::{ROUND_TRIP_TIMEOUT, dialer, in_parallel, process};
use crate::error::{LoadError, Result};
use crate::measure::meter::Meter;
use crate::measure::report::{Faults, Report, Stopwatch};
use crate::options::{Mechanism, Output, Period, Target};
use crate::xmpp::dialer::Dialer;
use crate::xmpp::login::LoginOptions;

/// Number of source addresses. Closed connections keep their ports for a minute, so one is not
/// enough.
const SOURCES: u32 = 8;

#[derive(Args, Debug)]
pub struct Login {
    #[command(flatten)]
    pub target: Target,
    #[command(flatten)]
    pub output: Output,
    #[command(flatten)]
    pub period: Period,
    /// Number of accounts, used in rotation.
    #[arg(long, default_value_t = 100)]
    pub accounts: usize,
    /// Number of concurrent logins.
    #[arg(long, default_value_t = 16)]
    pub concurrency: usize,
    /// Another node of the same cluster; can be repeated. Accounts are distributed round-robin over
    /// all nodes.
    #[arg(long, value_name = "HOST:PORT")]
    pub across: Vec<String>,
    /// Send initial presence before logging out.
    #[arg(long)]
    pub presence: bool,
    /// Log out only after the server has echoed the initial presence (RFC 6121, section 4.2.2).
    #[arg(long, requires = "presence")]
    pub await_echo: bool,
    /// Report the latency of the bind request alone, instead of the whole login.
    #[arg(long)]
    pub bind_latency: bool,
}

/// A client's initial presence.
#[derive(Clone, Copy, PartialEq, Eq)]
enum InitialPresence {
    None,
    /// Sent together with the end of the stream.
    Sent,
    /// Sent, and echoed by the server.
    Echoed,
}

pub async fn run(options: &Login) -> Result<Report> {
    if options.bind_latency && options.target.mechanism == Mechanism::Fast {
        let reason = "--bind-latency needs a bind request, which --mechanism fast does not send";
        return Err(LoadError::Options(reason.into()));
    }
    let process = process(&options.output)?;
    let mut target = options.target.clone();
    if target.sources.is_none() && target.host.starts_with("127.") {
        target.sources = Some(SOURCES);
    }
    let mut nodes = vec![dialer(&target, options.concurrency).await?];
    for address in &options.across {
        nodes.push(dialer(&at(&target, address)?, options.concurrency).await?);
    }
    let nodes = Arc::new(Nodes(nodes));
    // Log in each account once beforehand to derive and cache its SCRAM keys (PBKDF2). Any failure
    // here aborts the run.
    let accounts = options.accounts.max(1);
    let first = target.first;
    let presence = match (options.presence, options.await_echo) {
        (false, _) => InitialPresence::None,
        (true, false) => InitialPresence::Sent,
        (true, true) => InitialPresence::Echoed,
    };
    in_parallel(accounts, options.concurrency, |number| {
        let nodes = nodes.clone();
        async move {
            log_in_and_out(nodes.of(number)?, first + number, presence)
                .await
                .map(drop)
        }
    })
    .await?;

    let meter = Arc::new(Meter::new());
    let turn = Arc::new(Turn {
        next: AtomicUsize::new(0),
        stop: AtomicBool::new(false),
        accounts,
        first,
        presence,
        bind_latency: options.bind_latency,
    });
    let workers: Vec<_> = (0..options.concurrency.max(1))
        .map(|_| tokio::spawn(work(nodes.clone(), turn.clone(), meter.clone())))
        .collect();
    sleep(Duration::from_secs_f64(options.period.warmup)).await;
    let stopwatch = Stopwatch::start(process)?;
    meter.begin();
    let before = meter.arrived();
    sleep(Duration::from_secs_f64(options.period.duration)).await;
    let mut phase = stopwatch.stop("logins", "login", meter.arrived() - before, None)?;
    meter.end();
    turn.stop.store(true, Ordering::Relaxed);
    for worker in workers {
        let ended = timeout(Duration::from_secs_f64(options.period.drain), worker).await;
        ended
            .map_err(|_| LoadError::Timeout("the last login"))?
            .ok();
    }
    phase.latency_us = meter.latency().latency();
    let settings = BTreeMap::from([
        ("accounts", json!(accounts)),
        ("concurrency", json!(options.concurrency)),
        ("mechanism", json!(format!("{:?}", target.mechanism))),
        ("tls", json!(format!("{:?}", target.tls))),
        ("tls resumption", json!(target.tls_resume)),
        ("across", json!(options.across)),
        ("presence", json!(options.presence)),
        ("await echo", json!(options.await_echo)),
        ("bind latency", json!(options.bind_latency)),
    ]);
    let faults = Faults::of(&meter);
    let resumed: u64 = nodes.0.iter().map(|node| node.resumed()).sum();
    let findings = BTreeMap::from([("resumed TLS handshakes", json!(resumed))]);
    Ok(Report {
        workload: "login",
        settings,
        phases: vec![phase],
        faults,
        findings,
    })
}

/// One dialer per node.
struct Nodes(Vec<Arc<Dialer>>);

impl Nodes {
    /// Returns an account's dialer. It is always the same one, because it caches the account's
    /// keys.
    fn of(&self, account: usize) -> Result<&Dialer> {
        let node = self.0.iter().cycle().nth(account % self.0.len().max(1));
        node.map(Arc::as_ref)
            .ok_or_else(|| LoadError::Options("no server".into()))
    }
}

/// The rotation of accounts, shared by all workers.
struct Turn {
    next: AtomicUsize,
    stop: AtomicBool,
    accounts: usize,
    first: usize,
    presence: InitialPresence,
    bind_latency: bool,
}

struct LoginTimes {
    /// From connecting to the bound session, excluding the logout.
    total: Duration,
    bind: Option<Duration>,
}

async fn work(nodes: Arc<Nodes>, turn: Arc<Turn>, meter: Arc<Meter>) {
    while !turn.stop.load(Ordering::Relaxed) {
        let account = turn.next.fetch_add(1, Ordering::Relaxed) % turn.accounts;
        let started = meter.now();
        let taken = match nodes.of(account) {
            Ok(node) => log_in_and_out(node, turn.first + account, turn.presence).await,
            Err(error) => Err(error),
        };
        match taken {
            Ok(LoginTimes { total, bind }) => {
                let nanos = |time: Duration| u64::try_from(time.as_nanos()).unwrap_or(0);
                let bound = started + nanos(total);
                let latency = bind.filter(|_| turn.bind_latency).unwrap_or(total);
                meter.count_arrived(bound, &[bound - nanos(latency)]);
            }
            Err(error) => meter.record_problem(|| error.to_string()),
        }
    }
}

async fn log_in_and_out(
    dialer: &Dialer,
    account: usize,
    presence: InitialPresence,
) -> Result<LoginTimes> {
    let started = Instant::now();
    // Use a new resource for each login, to avoid a conflict with a session that is still closing.
    let resource = format!("load-{:08x}", rand::random::<u32>());
    let login_options = LoginOptions {
        account,
        resource: &resource,
        presence: presence != InitialPresence::None,
        acknowledge_every: None,
    };
    let mut session = dialer.log_in(login_options).await?;
    let times = LoginTimes {
        total: started.elapsed(),
        bind: session.bind_time,
    };
    if presence == InitialPresence::Echoed {
        let echoed = session.until(|stanza, _| stanza.starts_with(b"<presence"));
        timeout(ROUND_TRIP_TIMEOUT, echoed)
            .await
            .map_err(|_| LoadError::Timeout("initial presence"))??;
    }
    session.close().await;
    Ok(times)
}
