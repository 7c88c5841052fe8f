//! `chat`: the first session of each pair sends to the second, in a closed or an open loop.

use std::collections::BTreeMap;
use std::sync::Arc;

use clap::Args;
use serde_json::json;

use super::conversation::Conversation;
use super::{dialer, log_in_at, process};
use crate::error::{LoadError, Result};
use crate::flow::{Flow, Listener, Pace, Sender};
use crate::mark::Template;
use crate::measure::meter::Meter;
use crate::measure::report::Report;
use crate::options::{Acknowledgement, Address, Output, Period, Target};
use crate::pacing::{Arrivals, Pacing};
use crate::xmpp::session::Session;

/// Delay between the logins and the start of the open loop.
const HEAD_START_NS: u64 = 100_000_000;
const SECOND_NS: f64 = 1e9;

#[derive(Args, Debug)]
pub struct Chat {
    #[command(flatten)]
    pub target: Target,
    #[command(flatten)]
    pub output: Output,
    #[command(flatten)]
    pub period: Period,
    #[command(flatten)]
    pub acknowledgement: Acknowledgement,
    /// Number of pairs; accounts 0 and 1 are the first pair, 2 and 3 the second.
    #[arg(long, default_value_t = 100)]
    pub pairs: usize,
    /// Closed loop: messages in flight per pair.
    #[arg(long, default_value_t = 10)]
    pub window: u64,
    /// Use an open loop: total messages per second, sent on schedule regardless of the server's
    /// progress.
    #[arg(long)]
    pub rate: Option<f64>,
    /// Open loop: the distribution of the messages over time.
    #[arg(long, value_enum, default_value_t = Arrivals::Even, requires = "rate")]
    pub arrivals: Arrivals,
    /// Size of a sent message in bytes, including tags.
    #[arg(long, default_value_t = 300)]
    pub size: usize,
    /// Connect the receivers to this other node of the same cluster.
    #[arg(long, value_name = "HOST:PORT")]
    pub across: Option<String>,
    /// The domain at `--across`, if that is a federated server.
    #[arg(long, value_name = "DOMAIN", requires = "across")]
    pub across_domain: Option<String>,
    /// The kind of JID that messages are addressed to.
    #[arg(long, value_enum, default_value_t = Address::Bare)]
    pub to: Address,
}

pub async fn run(options: &Chat) -> Result<Report> {
    let process = process(&options.output)?;
    let pacing = options.rate.map(interval).transpose()?;
    let mut dialers = vec![dialer(&options.target, options.pairs * 2).await?];
    if let Some(across) = &options.across {
        let domain = options
            .across_domain
            .as_ref()
            .unwrap_or(&options.target.domain)
            .clone();
        dialers.push(
            dialer(
                &Target {
                    domain,
                    ..at(&options.target, across)?
                },
                options.pairs * 2,
            )
            .await?,
        );
    }
    let first = options.target.first;
    let every = options.acknowledgement.every();
    let sessions = log_in_at(&dialers, &options.target, first, options.pairs * 2, every).await?;

    let meter = Arc::new(Meter::new());
    let pacing =
        pacing.map(|interval| Pacing::new(meter.now() + HEAD_START_NS, interval, options.arrivals));
    let mut conversation = Conversation {
        meter: meter.clone(),
        talkers: Vec::new(),
        listeners: Vec::new(),
        flows: Vec::new(),
        fan: 1,
        unit: "message",
        name: "chat",
        pacing,
    };
    let mut sessions = sessions.into_iter();
    let mut size = 0;
    while let (Some(romeo), Some(juliet)) = (sessions.next(), sessions.next()) {
        let pair = conversation.flows.len();
        let to = address(options.to, &juliet);
        let template = Template::message(
            &to,
            meter.run,
            u32::try_from(pair).unwrap_or(u32::MAX),
            options.size,
        );
        size = template.size();
        let flow = Arc::new(Flow::default());
        let pace = pace(options, conversation.pacing.clone(), pair as u64);
        conversation.flows.push(flow.clone());
        conversation.listeners.push(Listener::new(
            juliet,
            meter.clone(),
            pair,
            vec![flow.clone()],
        ));
        conversation.talkers.push(Sender {
            session: romeo,
            template,
            flow,
            meter: meter.clone(),
            pace,
        });
    }
    let (phase, faults) = conversation.run(&options.period, process).await?;
    let mut findings = BTreeMap::new();
    if let Some(late) = meter.lateness().latency() {
        findings.insert(
            "tool's own lateness us",
            json!({"p50": late.p50, "p99": late.p99, "max": late.max}),
        );
    }
    if meter.stale() > 0 {
        findings.insert("of earlier runs", json!(meter.stale()));
    }
    Ok(Report {
        workload: "chat",
        settings: settings(options, size),
        phases: vec![phase],
        faults,
        findings,
    })
}

/// Returns `target` with the host and port replaced by `address`.
pub fn at(target: &Target, address: &str) -> Result<Target> {
    let wrong = || LoadError::Options(format!("{address} is not HOST:PORT"));
    let (host, port) = address.rsplit_once(':').ok_or_else(wrong)?;
    Ok(Target {
        host: host.to_owned(),
        port: port.parse().map_err(|_| wrong())?,
        ..target.clone()
    })
}

pub fn address(to: Address, session: &Session) -> String {
    let jid = match to {
        Address::Full => &session.jid,
        Address::Bare => session.jid.split('/').next().unwrap_or_default(),
    };
    crate::xmpp::scan::escape(jid)
}

fn pace(options: &Chat, pacing: Option<Pacing>, pair: u64) -> Pace {
    match pacing {
        None => Pace::Window {
            messages: options.window.max(1),
            fan: 1,
        },
        Some(pacing) => Pace::Schedule {
            pacing,
            flow: pair,
            flows: options.pairs as u64,
        },
    }
}

/// Returns the nanoseconds between two messages at this rate.
pub fn interval(rate: f64) -> Result<u64> {
    if rate.is_finite() && (0.001..=10_000_000.0).contains(&rate) {
        return Ok((SECOND_NS / rate) as u64);
    }
    Err(LoadError::Options(
        "--rate must be between 0.001 and ten million".into(),
    ))
}

fn settings(options: &Chat, size: usize) -> BTreeMap<&'static str, serde_json::Value> {
    let loop_of = match options.rate {
        Some(rate) if options.arrivals == Arrivals::Random => format!("open, {rate}/s, random"),
        Some(rate) => format!("open, {rate}/s"),
        None => format!("closed, window {}", options.window),
    };
    BTreeMap::from([
        ("pairs", json!(options.pairs)),
        ("loop", json!(loop_of)),
        ("bytes", json!(size)),
        ("tls", json!(format!("{:?}", options.target.tls))),
        ("sm", json!(options.acknowledgement.sm)),
        ("across", json!(options.across)),
        ("to", json!(format!("{:?}", options.to))),
    ])
}
