//! `room`: sessions join a MUC room (XEP-0045), and some of them send groupchat messages.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use clap::Args;
use serde_json::json;
use tokio::sync::{Barrier, Semaphore};
use tokio::time::timeout;

use super::conversation::Conversation;
use super::{chat, dialer, each, log_in_accounts, process};
use crate::error::{LoadError, Result};
use crate::flow::{Flow, Listener, Pace, Sender};
use crate::mark::Template;
use crate::measure::meter::Meter;
use crate::measure::report::{Report, Stopwatch};
use crate::options::{Acknowledgement, Output, Period, Target};
use crate::pacing::{Arrivals, Pacing};
use crate::xmpp::scan;
use crate::xmpp::session::Session;

const MUC: &str = "http://jabber.org/protocol/muc";
const JOIN_TIMEOUT: Duration = Duration::from_mins(2);

#[derive(Args, Debug)]
pub struct Room {
    #[command(flatten)]
    pub target: Target,
    #[command(flatten)]
    pub output: Output,
    #[command(flatten)]
    pub period: Period,
    #[command(flatten)]
    pub acknowledgement: Acknowledgement,
    /// Domain of the MUC service [default: conference.DOMAIN].
    #[arg(long)]
    pub service: Option<String>,
    /// Number of occupants, including the senders.
    #[arg(long, default_value_t = 100)]
    pub occupants: usize,
    #[arg(long, default_value_t = 4)]
    pub senders: usize,
    /// Number of occupants that join last, one at a time, to measure joins.
    #[arg(long, default_value_t = 50)]
    pub joins: usize,
    /// Number of additional rooms to create first, with one occupant each.
    #[arg(long, default_value_t = 0)]
    pub other_rooms: usize,
    /// Closed loop: messages in flight per sender.
    #[arg(long, default_value_t = 10)]
    pub window: u64,
    /// Open loop: total messages per second.
    #[arg(long)]
    pub rate: Option<f64>,
    /// Size of a message in bytes.
    #[arg(long, default_value_t = 300)]
    pub size: usize,
}

pub async fn run(options: &Room) -> Result<Report> {
    let target = &options.target;
    let count = options.occupants;
    let process = process(&options.output)?;
    if !(1..count).contains(&options.senders) {
        return Err(LoadError::Options(
            "--senders must be at least 1 and less than --occupants".into(),
        ));
    }
    let meter = Arc::new(Meter::new());
    let dialer = dialer(target, count).await?;
    let service = options
        .service
        .clone()
        .unwrap_or_else(|| format!("conference.{}", target.domain));
    let room = format!("load{:x}@{service}", meter.run);
    let late = count.saturating_sub(options.joins).max(1);
    let only = |joins: bool| Vec::from_iter(joins.then(|| room.clone()));
    let others = |number| {
        (number..options.other_rooms)
            .step_by(count)
            .map(|other| format!("{other}-{room}"))
            .collect()
    };
    let sessions = log_in_accounts(
        &dialer,
        target,
        target.first,
        count,
        options.acknowledgement.every(),
    )
    .await?;
    let sessions = join_all(sessions, count, others).await?;
    let sessions = join_all(sessions, 1, |number| only(number == 0)).await?;
    let sessions = join_all(sessions, target.setup_concurrency, |number| {
        only((1..late).contains(&number))
    })
    .await?;
    let stopwatch = Stopwatch::start(process)?;
    let sessions = join_all(sessions, 1, |number| only(number >= late)).await?;
    let joined = stopwatch.stop("join", "join", (count - late) as u64, None)?;
    let (outcome, faults) = conversation(sessions, &room, meter, options)?
        .run(&options.period, process)
        .await?;
    let settings = BTreeMap::from([
        ("occupants", json!(count)),
        ("senders", json!(options.senders)),
        ("other rooms", json!(options.other_rooms)),
        options
            .rate
            .map_or(("window", json!(options.window)), |rate| {
                ("rate", json!(rate))
            }),
    ]);
    Ok(Report {
        workload: "room",
        settings,
        phases: vec![outcome, joined],
        faults,
        findings: BTreeMap::new(),
    })
}

/// Joins the sessions to their rooms, `at_a_time` concurrently. All keep reading until the last has
/// joined.
async fn join_all(
    sessions: Vec<Session>,
    at_a_time: usize,
    rooms_of: impl Fn(usize) -> Vec<String>,
) -> Result<Vec<Session>> {
    let shared = Arc::new((
        Semaphore::new(at_a_time.max(1)),
        Barrier::new(sessions.len()),
    ));
    each(
        sessions.into_iter().enumerate().collect(),
        |(number, mut session)| {
            let rooms = rooms_of(number);
            let shared = shared.clone();
            async move {
                for room in rooms {
                    let _permit = shared.0.acquire().await;
                    timeout(JOIN_TIMEOUT, join(&mut session, &room, number))
                        .await
                        .map_err(|_| LoadError::Timeout("join"))??;
                }
                tokio::select! {
                    ended = session.hold() => ended?,
                    _ = shared.1.wait() => {}
                }
                Ok(session)
            }
        },
    )
    .await
}

/// Joins a room, and unlocks it if it is new (XEP-0045, section 10.1.2).
async fn join(session: &mut Session, room: &str, number: usize) -> Result<()> {
    let presence = format!("<presence to='{room}/nick{number}'><x xmlns='{MUC}'/></presence>");
    let has_status = |stanza: &[u8], code: &[u8]| {
        scan::elements(stanza, "status").any(|tag| scan::attribute(tag, "code") == Some(code))
    };
    let own = request(session, &presence, |stanza| has_status(stanza, b"110")).await?;
    if has_status(&own, b"201") {
        let form =
            format!("<query xmlns='{MUC}#owner'><x xmlns='jabber:x:data' type='submit'/></query>");
        let is_answer =
            |stanza: &[u8]| scan::attribute(scan::start_tag(stanza), "id") == Some(b"unlock");
        request(
            session,
            &format!("<iq type='set' id='unlock' to='{room}'>{form}</iq>"),
            is_answer,
        )
        .await?;
    }
    Ok(())
}

async fn request(
    session: &mut Session,
    request: &str,
    is_answer: impl Fn(&[u8]) -> bool,
) -> Result<Vec<u8>> {
    session
        .outbox()
        .stanza()
        .extend_from_slice(request.as_bytes());
    let mut answer = None;
    let answered = session.until(|stanza, _| {
        if scan::attribute(scan::start_tag(stanza), "type") == Some(b"error") {
            answer = Some(Err(LoadError::Refused {
                step: "join",
                answer: scan::excerpt(stanza),
            }));
        } else if is_answer(stanza) {
            answer = Some(Ok(stanza.to_vec()));
        }
        answer.is_some()
    });
    answered.await?;
    answer.unwrap_or(Err(LoadError::Closed))
}

fn conversation(
    mut sessions: Vec<Session>,
    room: &str,
    meter: Arc<Meter>,
    options: &Room,
) -> Result<Conversation> {
    let pacing = options
        .rate
        .map(chat::interval)
        .transpose()?
        .map(|interval| Pacing::new(meter.now(), interval, Arrivals::Even));
    let flows: Vec<Arc<Flow>> = (0..options.senders).map(|_| Arc::default()).collect();
    let listeners: Vec<_> = sessions
        .drain(options.senders..)
        .map(|session| Listener::new(session, meter.clone(), 0, flows.clone()))
        .collect();
    let fan = listeners.len() as u64;
    let talker = |(number, session): (usize, Session)| Sender {
        session,
        template: Template::of_type("groupchat", room, meter.run, number as u32, options.size),
        flow: flows[number].clone(),
        meter: meter.clone(),
        pace: match pacing.clone() {
            Some(pacing) => Pace::Schedule {
                pacing,
                flow: number as u64,
                flows: flows.len() as u64,
            },
            None => Pace::Window {
                messages: options.window.max(1),
                fan,
            },
        },
    };
    let talkers = sessions.into_iter().enumerate().map(talker).collect();
    Ok(Conversation {
        meter,
        talkers,
        listeners,
        flows,
        fan,
        unit: "delivery",
        name: "room",
        pacing,
    })
}
