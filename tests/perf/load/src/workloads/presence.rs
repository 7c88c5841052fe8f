//! `presence` and `pep`: users change their status or publish an item, which notifies all their
//! contacts.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use clap::Args;
use serde_json::json;

use super::conversation::Conversation;
use super::roster::{self, Size};
use super::{dialer, each, log_in_accounts, process};
use crate::error::Result;
use crate::flow::{Flow, Listener, Pace, Sender};
use crate::mark::Template;
use crate::measure::meter::Meter;
use crate::measure::report::Report;
use crate::options::{Acknowledgement, Output, Period, Target};
use crate::xmpp::pep;
use crate::xmpp::session::Session;

/// Time for the initial presence broadcasts to finish after the logins.
const QUIET_PERIOD: Duration = Duration::from_secs(2);

#[derive(Args, Debug)]
pub struct Presence {
    #[command(flatten)]
    pub target: Target,
    #[command(flatten)]
    pub output: Output,
    #[command(flatten)]
    pub period: Period,
    #[command(flatten)]
    pub acknowledgement: Acknowledgement,
    #[command(flatten)]
    pub size: Size,
    /// Changes in flight per user. A server may merge undelivered changes, which is reported as
    /// loss.
    #[arg(long, default_value_t = 1)]
    pub window: u64,
}

/// The kind of update that users send.
#[derive(Clone, Copy, PartialEq)]
pub enum UpdateKind {
    Status,
    Item,
}

impl UpdateKind {
    fn workload(self) -> &'static str {
        if self == UpdateKind::Item {
            "pep"
        } else {
            "presence"
        }
    }
}

pub async fn run(options: &Presence, kind: UpdateKind) -> Result<Report> {
    let process = process(&options.output)?;
    let size = options.size;
    let count = size.users + size.contacts;
    let dialer = dialer(&options.target, count).await?;
    let first = options.target.first;
    // Create the subscriptions in a separate login, so that the measurement does not depend on
    // whether they already existed.
    let sessions = log_in_accounts(&dialer, &options.target, first, count, None).await?;
    let (sessions, created) = roster::subscribe(sessions, size).await?;
    roster::close_all(sessions).await;
    let every = options.acknowledgement.every();
    let sessions = log_in_accounts(&dialer, &options.target, first, count, every).await?;
    tokio::time::sleep(QUIET_PERIOD).await;
    let sessions = if kind == UpdateKind::Item {
        request_events(sessions).await?
    } else {
        sessions
    };

    let conversation = conversation(sessions, size, options.window, kind);
    let (phase, faults) = conversation.run(&options.period, process).await?;
    let settings = BTreeMap::from([
        ("users", json!(size.users)),
        ("contacts", json!(size.contacts)),
        ("window", json!(options.window)),
        ("tls", json!(format!("{:?}", options.target.tls))),
        ("sm", json!(options.acknowledgement.sm)),
    ]);
    let findings = BTreeMap::from([("subscriptions made", json!(created))]);
    Ok(Report {
        workload: kind.workload(),
        settings,
        phases: vec![phase],
        faults,
        findings,
    })
}

/// Advertises interest in PEP events. All sessions then read for a fixed time, because the server
/// may query the capabilities of one session or of all.
async fn request_events(sessions: Vec<Session>) -> Result<Vec<Session>> {
    each(sessions, |mut session| async move {
        session
            .outbox()
            .stanza()
            .extend_from_slice(pep::presence().as_bytes());
        tokio::time::timeout(QUIET_PERIOD, session.until(|_, _| false))
            .await
            .unwrap_or(Ok(()))?;
        Ok(session)
    })
    .await
}

fn conversation(sessions: Vec<Session>, size: Size, window: u64, kind: UpdateKind) -> Conversation {
    let meter = Arc::new(Meter::new());
    let fan = size.contacts.max(1) as u64;
    let flows: Vec<Arc<Flow>> = (0..size.users).map(|_| Arc::new(Flow::default())).collect();
    let mut talkers = Vec::new();
    let mut listeners = Vec::new();
    for (number, session) in sessions.into_iter().enumerate() {
        match flows.get(number) {
            Some(flow) => talkers.push(Sender {
                session,
                template: match kind {
                    UpdateKind::Status => Template::presence(meter.run, number as u32),
                    UpdateKind::Item => Template::publish(pep::NODE, meter.run, number as u32),
                },
                flow: flow.clone(),
                meter: meter.clone(),
                pace: Pace::Window {
                    messages: window.max(1),
                    fan,
                },
            }),
            None => listeners.push(Listener::new(session, meter.clone(), 0, flows.clone())),
        }
    }
    Conversation {
        meter,
        talkers,
        listeners,
        flows,
        fan,
        unit: "delivery",
        name: kind.workload(),
        pacing: None,
    }
}
