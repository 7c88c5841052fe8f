//! `roster`: makes accounts contacts of each other by subscription in both directions (RFC 6121, section 3).

use std::collections::{BTreeMap, HashSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use clap::Args;
use serde_json::json;
use tokio::sync::watch;
use tokio::time::{Instant, sleep, timeout};

use super::{dialer, each, log_in_accounts, process};
use crate::error::{LoadError, Result};
use crate::measure::report::{Faults, Report, Stopwatch};
use crate::options::{Output, Target};
use crate::xmpp::scan;
use crate::xmpp::session::Session;
use crate::xmpp::wire::Outbox;

/// How long what an earlier run left half done may take.
const FINISH_TIMEOUT: Duration = Duration::from_secs(300);
/// A server that writes each roster anew for each subscription is busy for long with the first ones.
const ROSTER_TIMEOUT: Duration = Duration::from_secs(120);
/// When nobody was answered for so long, no answer is waited for any more.
const STILL: Duration = Duration::from_secs(10);
/// How long requests are answered before the rosters are looked at again.
const ANSWER_FOR: Duration = Duration::from_millis(500);
/// Requests under way per session where it does not matter.
const WINDOW: usize = 10;

#[derive(Args, Debug)]
pub struct Roster {
    #[command(flatten)]
    pub target: Target,
    #[command(flatten)]
    pub output: Output,
    #[command(flatten)]
    pub size: Size,
    /// Items that every roster gets before: addresses of nobody, without a subscription.
    #[arg(long, default_value_t = 0)]
    pub items: usize,
    /// Requests under way per session.
    #[arg(long, default_value_t = 1)]
    pub window: usize,
}

/// The pairs of contacts.
#[derive(Args, Debug, Clone, Copy)]
pub struct Size {
    /// Accounts 0 to USERS-1 are each a contact of every contact.
    #[arg(long, default_value_t = 10)]
    pub users: usize,
    /// Accounts USERS to USERS+CONTACTS-1.
    #[arg(long, default_value_t = 100)]
    pub contacts: usize,
}

/// A session, and the contacts that it is to have and has not.
type Lacking = (Session, Vec<String>);

pub async fn run(options: &Roster) -> Result<Report> {
    let process = process(&options.output)?;
    let size = options.size;
    let count = size.users + size.contacts;
    let dialer = dialer(&options.target, count).await?;
    let sessions =
        log_in_accounts(&dialer, &options.target, options.target.first, count, None).await?;
    let (items, domain) = (options.items, options.target.domain.clone());
    let sessions = each(sessions, |session| fill(session, items, domain.clone())).await?;
    let lacking = look(sessions, size).await?;
    let missing = pairs(&lacking);
    let stopwatch = Stopwatch::start(process)?;
    let sessions = exchange(lacking, options.window).await?;
    let phase = stopwatch.stop("subscription", "mutual subscription", missing, None)?;
    close_all(finish(sessions, size).await?).await;
    let settings = BTreeMap::from([
        ("users", json!(size.users)),
        ("contacts", json!(size.contacts)),
        ("items", json!(items)),
        ("window", json!(options.window)),
    ]);
    let findings = BTreeMap::new();
    Ok(Report {
        workload: "roster",
        settings,
        phases: vec![phase],
        faults: Faults::default(),
        findings,
    })
}

pub async fn close_all(sessions: Vec<Session>) {
    let closing: Vec<_> = sessions
        .into_iter()
        .map(|session| tokio::spawn(session.close()))
        .collect();
    for task in closing {
        // Each ends by its own timeout.
        let _ = task.await;
    }
}

/// Makes each of the first `users` sessions a contact of each of the others, as far as they are not already.
/// Returns the sessions and how many pairs were missing.
pub async fn subscribe(sessions: Vec<Session>, size: Size) -> Result<(Vec<Session>, u64)> {
    let lacking = look(sessions, size).await?;
    let missing = pairs(&lacking);
    let sessions = exchange(lacking, WINDOW).await?;
    Ok((finish(sessions, size).await?, missing))
}

/// Every missing pair is missing in two rosters.
fn pairs(lacking: &[Lacking]) -> u64 {
    lacking
        .iter()
        .map(|(_, missing)| missing.len() as u64)
        .sum::<u64>()
        .div_ceil(2)
}

/// Puts items into the session's roster, one after the other.
async fn fill(mut session: Session, items: usize, domain: String) -> Result<Session> {
    for number in 0..items {
        let id = format!("item-{number}");
        let item = format!(
            "<item jid='nobody{number}@{}' name='Nobody {number}'/>",
            scan::escape(&domain)
        );
        let set =
            format!("<iq type='set' id='{id}'><query xmlns='jabber:iq:roster'>{item}</query></iq>");
        session.outbox().stanza().extend_from_slice(set.as_bytes());
        let mut refused = None;
        let answered = session.until(|stanza, _| {
            let tag = scan::start_tag(stanza);
            let is_answer =
                tag.starts_with(b"<iq") && scan::attribute(tag, "id") == Some(id.as_bytes());
            if is_answer && scan::attribute(tag, "type") != Some(b"result") {
                refused = Some(scan::excerpt(stanza));
            }
            is_answer
        });
        timeout(ROSTER_TIMEOUT, answered)
            .await
            .map_err(|_| LoadError::Timeout("roster set"))??;
        if let Some(answer) = refused {
            return Err(LoadError::Refused {
                step: "roster set",
                answer,
            });
        }
    }
    Ok(session)
}

/// Reads every roster.
async fn look(sessions: Vec<Session>, size: Size) -> Result<Vec<Lacking>> {
    let jids: Vec<String> = sessions.iter().map(bare).collect();
    let (users, contacts) = jids.split_at(size.users.min(jids.len()));
    let (users, contacts): (Arc<[String]>, Arc<[String]>) = (users.into(), contacts.into());
    let numbered: Vec<_> = sessions.into_iter().enumerate().collect();
    each(numbered, |(number, mut session)| {
        let wanted = if number < size.users {
            contacts.clone()
        } else {
            users.clone()
        };
        async move {
            let there = contacts_of(&mut session).await?;
            let mut missing: Vec<String> = wanted
                .iter()
                .filter(|jid| !there.contains(*jid))
                .cloned()
                .collect();
            // Each begins with another one, so that nobody is asked by all at once.
            let first = number % missing.len().max(1);
            missing.rotate_left(first);
            Ok((session, missing))
        }
    })
    .await
}

/// Approvals that are still to come, to all sessions together.
struct Awaited {
    approvals: AtomicU64,
    over: watch::Sender<bool>,
}

impl Awaited {
    fn count_one(&self) {
        let left = |approvals: u64| approvals.checked_sub(1);
        if self
            .approvals
            .fetch_update(Ordering::Relaxed, Ordering::Relaxed, left)
            == Ok(1)
        {
            self.over.send_replace(true);
        }
    }

    /// Ends the wait when nothing comes any more.
    async fn until_still(self: Arc<Awaited>) {
        let mut before = u64::MAX;
        while before != self.approvals.load(Ordering::Relaxed) {
            before = self.approvals.load(Ordering::Relaxed);
            sleep(STILL).await;
        }
        self.over.send_replace(true);
    }
}

/// Each session asks those whom it lacks, `window` at a time, and says yes to those who ask it, until all have been
/// answered.
async fn exchange(lacking: Vec<Lacking>, window: usize) -> Result<Vec<Session>> {
    let approvals: usize = lacking.iter().map(|(_, missing)| missing.len()).sum();
    let awaited = Arc::new(Awaited {
        approvals: AtomicU64::new(approvals as u64),
        over: watch::Sender::new(approvals == 0),
    });
    let until_still = tokio::spawn(awaited.clone().until_still());
    let asked = each(lacking, |(session, missing)| {
        ask(session, missing, window.max(1), awaited.clone())
    })
    .await;
    until_still.abort();
    asked
}

async fn ask(
    mut session: Session,
    missing: Vec<String>,
    window: usize,
    awaited: Arc<Awaited>,
) -> Result<Session> {
    let over = until_over(awaited.over.subscribe());
    let mut next = missing.iter();
    next.by_ref()
        .take(window)
        .for_each(|jid| say(session.outbox(), "subscribe", jid));
    let asking = session.until(|stanza, outbox| {
        approve(stanza, outbox);
        if is_presence(stanza, b"subscribed") {
            awaited.count_one();
            next.next()
                .into_iter()
                .for_each(|jid| say(outbox, "subscribe", jid));
        }
        false
    });
    tokio::select! {
        ended = asking => ended?,
        () = over => {}
    }
    Ok(session)
}

async fn until_over(mut over: watch::Receiver<bool>) {
    while !*over.borrow_and_update() {
        if over.changed().await.is_err() {
            return;
        }
    }
}

/// An earlier run may be half done: an account that was asked already is not asked again, and says yes unasked.
async fn finish(mut sessions: Vec<Session>, size: Size) -> Result<Vec<Session>> {
    let deadline = Instant::now() + FINISH_TIMEOUT;
    loop {
        let lacking = look(sessions, size).await?;
        if pairs(&lacking) == 0 {
            return Ok(lacking.into_iter().map(|(session, _)| session).collect());
        }
        if Instant::now() > deadline {
            return Err(LoadError::Timeout("mutual subscription"));
        }
        sessions = each(lacking, |(mut session, missing)| async move {
            missing
                .iter()
                .for_each(|jid| say(session.outbox(), "subscribed", jid));
            let answering = session.until(|stanza, outbox| {
                approve(stanza, outbox);
                false
            });
            // It answers until the time is over.
            if let Ok(Err(error)) = timeout(ANSWER_FOR, answering).await {
                return Err(error);
            }
            Ok(session)
        })
        .await?;
    }
}

/// The contacts with a subscription in both directions.
async fn contacts_of(session: &mut Session) -> Result<HashSet<String>> {
    let id = format!("roster-{}", session.outbox().stanzas());
    let query = format!("<iq type='get' id='{id}'><query xmlns='jabber:iq:roster'/></iq>");
    session
        .outbox()
        .stanza()
        .extend_from_slice(query.as_bytes());
    let mut there = HashSet::new();
    let answered = session.until(|stanza, outbox| {
        approve(stanza, outbox);
        let tag = scan::start_tag(stanza);
        if !tag.starts_with(b"<iq") || scan::attribute(tag, "id") != Some(id.as_bytes()) {
            return false;
        }
        let both = scan::elements(stanza, "item")
            .filter(|item| scan::attribute(item, "subscription") == Some(b"both"))
            .filter_map(|item| scan::attribute_text(item, "jid"));
        there.extend(both);
        true
    });
    timeout(ROSTER_TIMEOUT, answered)
        .await
        .map_err(|_| LoadError::Timeout("roster"))??;
    Ok(there)
}

/// Says yes to a request for subscription.
fn approve(stanza: &[u8], outbox: &mut Outbox) {
    if is_presence(stanza, b"subscribe")
        && let Some(from) = scan::attribute_text(scan::start_tag(stanza), "from")
    {
        say(outbox, "subscribed", &from);
    }
}

fn is_presence(stanza: &[u8], kind: &[u8]) -> bool {
    let tag = scan::start_tag(stanza);
    tag.starts_with(b"<presence") && scan::attribute(tag, "type") == Some(kind)
}

fn say(outbox: &mut Outbox, kind: &str, to: &str) {
    let presence = format!("<presence to='{}' type='{kind}'/>", scan::escape(to));
    outbox.stanza().extend_from_slice(presence.as_bytes());
}

fn bare(session: &Session) -> String {
    session
        .jid
        .split('/')
        .next()
        .unwrap_or_default()
        .to_string()
}
