//! `offline`: sends messages to offline accounts, which then log in and receive them.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use clap::Args;
use serde_json::json;
use tokio::time::{Instant, sleep, timeout};

use super::roster::close_all;
use super::{dialer, in_parallel, log_in_accounts, process};
use crate::error::{LoadError, Result};
use crate::flow::note_bounce;
use crate::mark::{self, Template};
use crate::measure::meter::Meter;
use crate::measure::report::{Faults, Report, Stopwatch};
use crate::measure::sequence::Sequence;
use crate::options::{Acknowledgement, Output, Target};
use crate::xmpp::dialer::Dialer;
use crate::xmpp::login::LoginOptions;
use crate::xmpp::session::Session;

/// Timeout for the confirmation of one window of messages.
const CONFIRM_TIMEOUT: Duration = Duration::from_mins(1);
/// Time to listen for duplicates after all messages have arrived.
const DUPLICATES: Duration = Duration::from_millis(500);
/// Delay before the recipients log in, so that deferred writes can finish.
const QUIET_PERIOD: Duration = Duration::from_secs(1);

#[derive(Args, Debug)]
pub struct Offline {
    #[command(flatten)]
    pub target: Target,
    #[command(flatten)]
    pub output: Output,
    #[command(flatten)]
    pub acknowledgement: Acknowledgement,
    /// Number of sending sessions: accounts 0 to SENDERS-1.
    #[arg(long, default_value_t = 10)]
    pub senders: usize,
    /// Number of offline accounts, starting at SENDERS. Their offline queues are emptied first.
    #[arg(long, default_value_t = 200)]
    pub recipients: usize,
    /// Messages per recipient.
    #[arg(long, default_value_t = 50)]
    pub messages: u64,
    /// Messages that a sender sends before it waits for confirmation.
    #[arg(long, default_value_t = 50)]
    pub window: u64,
    /// Size of a sent message in bytes, including tags.
    #[arg(long, default_value_t = 300)]
    pub size: usize,
    /// Time that a recipient waits for its messages after login, in seconds.
    #[arg(long, default_value_t = 30.0)]
    pub patience: f64,
}

pub async fn run(options: &Offline) -> Result<Report> {
    let process = process(&options.output)?;
    let dialer = dialer(&options.target, options.senders + options.recipients).await?;
    let first = options.target.first;
    let every = options.acknowledgement.every();
    let meter = Arc::new(Meter::new());
    let emptied = log_in_accounts(
        &dialer,
        &options.target,
        first + options.senders,
        options.recipients,
        None,
    );
    let emptied = emptied.await?;
    sleep(QUIET_PERIOD).await;
    close_all(emptied).await;
    let senders = log_in_accounts(
        &dialer,
        &options.target,
        first,
        options.senders.max(1),
        every,
    )
    .await?;

    let total = options.recipients as u64 * options.messages;
    let stopwatch = Stopwatch::start(process)?;
    meter.begin();
    let senders = store(options, &dialer, &meter, senders).await?;
    meter.end();
    let store_latency = meter.latency().latency();
    let stored = stopwatch.stop("store", "message", total, store_latency)?;
    sleep(QUIET_PERIOD).await;

    let stopwatch = Stopwatch::start(process)?;
    let (faults, seconds) = collect(options, &dialer, &meter).await?;
    let collected = stopwatch.stop("collect", "message", total - faults.lost, None)?;
    let unacknowledged = senders.iter().map(Session::unacknowledged).sum();
    close_all(senders).await;

    let settings = BTreeMap::from([
        ("senders", json!(options.senders)),
        ("recipients", json!(options.recipients)),
        ("messages each", json!(options.messages)),
        ("window", json!(options.window)),
        ("bytes", json!(options.size)),
        ("tls", json!(format!("{:?}", options.target.tls))),
        ("sm", json!(options.acknowledgement.sm)),
    ]);
    let findings = BTreeMap::from([
        ("slowest collection s", json!(seconds)),
        ("of earlier runs", json!(meter.stale())),
    ]);
    let faults = Faults {
        unacknowledged,
        ..faults
    };
    Ok(Report {
        workload: "offline",
        settings,
        phases: vec![stored, collected],
        faults,
        findings,
    })
}

/// Sends all messages. Recipients are assigned round-robin to senders, and each sender cycles
/// through its recipients. A recipient's messages thus come from one sender in order, and many
/// queues grow at once.
async fn store(
    options: &Offline,
    dialer: &Dialer,
    meter: &Arc<Meter>,
    senders: Vec<Session>,
) -> Result<Vec<Session>> {
    let count = senders.len();
    let first_recipient = options.target.first + options.senders;
    let mut senders = senders.into_iter().enumerate();
    in_parallel(count, count, |_| {
        let next = senders.next();
        let templates: Vec<Template> = (next.as_ref().map_or(0, |(number, _)| *number)
            ..options.recipients)
            .step_by(count)
            .map(|recipient| {
                let to = dialer.bare_jid(first_recipient + recipient);
                let flow = u32::try_from(recipient).unwrap_or(u32::MAX);
                Template::message(&to, meter.run, flow, options.size)
            })
            .collect();
        let meter = meter.clone();
        let messages = options.messages;
        let window = options.window.max(1);
        async move {
            let (_, session) =
                next.ok_or_else(|| LoadError::Options("a session is missing".into()))?;
            send_all(session, &templates, messages, window, &meter).await
        }
    })
    .await
}

/// Sends `messages` copies of each template, `window` at a time.
///
/// A message counts as stored once the server has acknowledged it (XEP-0198) or answered a later
/// ping (in-order processing: RFC 6120, section 10.1).
pub async fn send_all(
    mut session: Session,
    templates: &[Template],
    messages: u64,
    window: u64,
    meter: &Meter,
) -> Result<Session> {
    let mut sent_at = Vec::new();
    let last = (messages, templates.len());
    for (number, index) in
        (0..messages).flat_map(|number| (0..last.1).map(move |index| (number, index)))
    {
        let Some(template) = templates.get(index) else {
            continue;
        };
        let now = meter.now();
        template.write(number, now, session.outbox().stanza());
        sent_at.push(now);
        let final_one = number + 1 == messages && index + 1 == last.1;
        if sent_at.len() as u64 == window || final_one {
            confirm(&mut session, meter).await?;
            meter.count_arrived(meter.now(), &sent_at);
            sent_at.clear();
        }
    }
    Ok(session)
}

async fn confirm(session: &mut Session, meter: &Meter) -> Result<()> {
    if session.managed() {
        return session.settle(CONFIRM_TIMEOUT).await;
    }
    session
        .round_trip(CONFIRM_TIMEOUT, |stanza| note_bounce(stanza, meter))
        .await
}

/// Logs in every recipient and counts its messages. Returns the faults and the slowest recipient's
/// time in seconds.
async fn collect(
    options: &Offline,
    dialer: &Arc<Dialer>,
    meter: &Arc<Meter>,
) -> Result<(Faults, f64)> {
    let first_recipient = options.target.first + options.senders;
    let messages = options.messages;
    let patience = Duration::from_secs_f64(options.patience);
    let results = in_parallel(
        options.recipients,
        options.target.setup_concurrency,
        |recipient| {
            let dialer = dialer.clone();
            let meter = meter.clone();
            let login_options = LoginOptions {
                account: first_recipient + recipient,
                resource: "load",
                presence: true,
                acknowledge_every: options.acknowledgement.every(),
            };
            async move {
                let session = dialer.log_in(login_options).await?;
                Ok(collect_one(session, recipient, messages, patience, &meter).await)
            }
        },
    )
    .await?;
    let mut faults = Faults::of(meter);
    for (sequence, _) in &results {
        faults.lost += sequence.lost(messages);
        faults.duplicated += sequence.duplicated;
        faults.out_of_order += sequence.out_of_order;
    }
    let slowest = results
        .iter()
        .map(|(_, seconds)| *seconds)
        .fold(0.0, f64::max);
    Ok((faults, slowest))
}

async fn collect_one(
    mut session: Session,
    recipient: usize,
    messages: u64,
    patience: Duration,
    meter: &Meter,
) -> (Sequence, f64) {
    let started = Instant::now();
    let mut sequence = Sequence::default();
    if messages > 0 {
        let all = session.until(|stanza, _| {
            count(stanza, recipient, &mut sequence, meter);
            sequence.unique == messages
        });
        if let Ok(Err(error)) = timeout(patience, all).await {
            meter.record_problem(|| error.to_string());
        }
    }
    let seconds = started.elapsed().as_secs_f64();
    // Listen for duplicates.
    let more = session.until(|stanza, _| {
        count(stanza, recipient, &mut sequence, meter);
        false
    });
    let _ = timeout(DUPLICATES, more).await;
    session.close().await;
    (sequence, seconds)
}

fn count(stanza: &[u8], recipient: usize, sequence: &mut Sequence, meter: &Meter) {
    match mark::find(stanza) {
        Some(mark) if mark.run != meter.run => meter.count_stale(),
        Some(mark) if mark.flow as usize != recipient => {
            meter.record_problem(|| {
                format!("recipient {recipient} received a message for {}", mark.flow)
            });
        }
        Some(mark) => {
            sequence.arrived(mark.number);
        }
        None => note_bounce(stanza, meter),
    }
}
