//! `roster`: creates mutual presence subscriptions between accounts (RFC 6121, section 3).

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

/// Timeout for completing subscriptions that an earlier run left unfinished.
const FINISH_TIMEOUT: Duration = Duration::from_mins(5);
/// Timeout for a roster request. A server that rewrites the whole roster for each subscription can
/// be busy for a long time.
const ROSTER_TIMEOUT: Duration = Duration::from_mins(2);
/// Time without any approval after which the tool stops waiting.
const STILL: Duration = Duration::from_secs(10);
/// Time spent answering requests before the rosters are checked again.
const ANSWER_FOR: Duration = Duration::from_millis(500);
/// Requests in flight per session during unmeasured setup.
const WINDOW: usize = 10;

#[derive(Args, Debug)]
pub struct Roster {
    #[command(flatten)]
    pub target: Target,
    #[command(flatten)]
    pub output: Output,
    #[command(flatten)]
    pub size: Size,
    /// Number of separate groups of users and contacts, in consecutive accounts.
    #[arg(long, default_value_t = 1)]
    pub groups: usize,
    /// Number of filler items added to every roster first: nonexistent JIDs without a subscription.
    #[arg(long, default_value_t = 0)]
    pub items: usize,
    /// Requests in flight per session.
    #[arg(long, default_value_t = 1)]
    pub window: usize,
}

/// The numbers of users and contacts.
#[derive(Args, Debug, Clone, Copy)]
pub struct Size {
    /// Number of users (accounts 0 to USERS-1); each is subscribed to every contact.
    #[arg(long, default_value_t = 10)]
    pub users: usize,
    /// Number of contacts (accounts USERS to USERS+CONTACTS-1).
    #[arg(long, default_value_t = 100)]
    pub contacts: usize,
}

/// A session and the contacts missing from its roster.
type Lacking = (Session, Vec<String>);

pub async fn run(options: &Roster) -> Result<Report> {
    let process = process(&options.output)?;
    let size = options.size;
    let count = (size.users + size.contacts) * options.groups;
    let dialer = dialer(&options.target, count).await?;
    let sessions =
        log_in_accounts(&dialer, &options.target, options.target.first, count, None).await?;
    let items = options.items;
    let domain = options.target.domain.clone();
    let sessions = each(sessions, |session| fill(session, items, domain.clone())).await?;
    let lacking = find_missing(sessions, size).await?;
    let missing = pairs(&lacking);
    let stopwatch = Stopwatch::start(process)?;
    let sessions = exchange(lacking, options.window).await?;
    let phase = stopwatch.stop("subscription", "mutual subscription", missing, None)?;
    close_all(finish(sessions, size).await?).await;
    let settings = BTreeMap::from([
        ("users", json!(size.users)),
        ("contacts", json!(size.contacts)),
        ("groups", json!(options.groups)),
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
        // Each task has its own timeout.
        let _ = task.await;
    }
}

/// Creates the missing mutual subscriptions between the first `users` sessions and the others.
/// Returns the sessions and the number of pairs that were missing.
pub async fn subscribe(sessions: Vec<Session>, size: Size) -> Result<(Vec<Session>, u64)> {
    let lacking = find_missing(sessions, size).await?;
    let missing = pairs(&lacking);
    let sessions = exchange(lacking, WINDOW).await?;
    Ok((finish(sessions, size).await?, missing))
}

/// Counts the missing pairs. Each is missing from two rosters.
fn pairs(lacking: &[Lacking]) -> u64 {
    lacking
        .iter()
        .map(|(_, missing)| missing.len() as u64)
        .sum::<u64>()
        .div_ceil(2)
}

/// Adds items to the session's roster, one at a time.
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

/// Fetches every roster and determines the contacts that are missing from the session's group.
async fn find_missing(sessions: Vec<Session>, size: Size) -> Result<Vec<Lacking>> {
    let jids: Vec<String> = sessions.iter().map(bare).collect();
    let members = (size.users + size.contacts).max(1);
    let groups: Vec<[Arc<[String]>; 2]> = jids
        .chunks(members)
        .map(|group| {
            let (users, contacts) = group.split_at(size.users.min(group.len()));
            [users.into(), contacts.into()]
        })
        .collect();
    let numbered: Vec<_> = sessions.into_iter().enumerate().collect();
    each(numbered, |(number, mut session)| {
        let [users, contacts] = &groups[number / members];
        let wanted = if number % members < size.users {
            contacts.clone()
        } else {
            users.clone()
        };
        async move {
            let existing = contacts_of(&mut session).await?;
            let mut missing: Vec<String> = wanted
                .iter()
                .filter(|jid| !existing.contains(*jid))
                .cloned()
                .collect();
            // Start each session at a different contact, so that no account gets all requests at
            // once.
            let first = number % missing.len().max(1);
            missing.rotate_left(first);
            Ok((session, missing))
        }
    })
    .await
}

/// The outstanding approvals of all sessions.
struct Awaited {
    approvals: AtomicU64,
    over: watch::Sender<bool>,
}

impl Awaited {
    fn count_one(&self) {
        let left = |approvals: u64| approvals.checked_sub(1);
        if self
            .approvals
            .try_update(Ordering::Relaxed, Ordering::Relaxed, left)
            == Ok(1)
        {
            self.over.send_replace(true);
        }
    }

    /// Ends the wait when approvals stop arriving.
    async fn until_still(self: Arc<Awaited>) {
        let mut before = u64::MAX;
        while before != self.approvals.load(Ordering::Relaxed) {
            before = self.approvals.load(Ordering::Relaxed);
            sleep(STILL).await;
        }
        self.over.send_replace(true);
    }
}

/// Has each session subscribe to its missing contacts, `window` at a time, and approve incoming
/// requests until all are answered.
async fn exchange(lacking: Vec<Lacking>, window: usize) -> Result<Vec<Session>> {
    let approvals: usize = lacking.iter().map(|(_, missing)| missing.len()).sum();
    let awaited = Arc::new(Awaited {
        approvals: AtomicU64::new(approvals as u64),
        over: watch::Sender::new(approvals == 0),
    });
    let until_still = tokio::spawn(awaited.clone().until_still());
    let subscribed = each(lacking, |(session, missing)| {
        request(session, missing, window.max(1), awaited.clone())
    })
    .await;
    until_still.abort();
    subscribed
}

async fn request(
    mut session: Session,
    missing: Vec<String>,
    window: usize,
    awaited: Arc<Awaited>,
) -> Result<Session> {
    let over = until_over(awaited.over.subscribe());
    let mut next = missing.iter();
    next.by_ref()
        .take(window)
        .for_each(|jid| send_presence(session.outbox(), "subscribe", jid));
    let requesting = session.until(|stanza, outbox| {
        approve(stanza, outbox);
        if is_presence(stanza, b"subscribed") {
            awaited.count_one();
            next.next()
                .into_iter()
                .for_each(|jid| send_presence(outbox, "subscribe", jid));
        }
        false
    });
    tokio::select! {
        ended = requesting => ended?,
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

/// Completes subscriptions that an earlier run left pending. The server does not deliver such a
/// request again, so it is approved unprompted.
async fn finish(mut sessions: Vec<Session>, size: Size) -> Result<Vec<Session>> {
    let deadline = Instant::now() + FINISH_TIMEOUT;
    loop {
        let lacking = find_missing(sessions, size).await?;
        if pairs(&lacking) == 0 {
            return Ok(lacking.into_iter().map(|(session, _)| session).collect());
        }
        if Instant::now() > deadline {
            return Err(LoadError::Timeout("mutual subscription"));
        }
        sessions = each(lacking, |(mut session, missing)| async move {
            missing
                .iter()
                .for_each(|jid| send_presence(session.outbox(), "subscribed", jid));
            let answering = session.until(|stanza, outbox| {
                approve(stanza, outbox);
                false
            });
            // The session answers requests until the timeout.
            if let Ok(Err(error)) = timeout(ANSWER_FOR, answering).await {
                return Err(error);
            }
            Ok(session)
        })
        .await?;
    }
}

/// Returns the contacts with a mutual subscription.
async fn contacts_of(session: &mut Session) -> Result<HashSet<String>> {
    let id = format!("roster-{}", session.outbox().stanzas());
    let query = format!("<iq type='get' id='{id}'><query xmlns='jabber:iq:roster'/></iq>");
    session
        .outbox()
        .stanza()
        .extend_from_slice(query.as_bytes());
    let mut existing = HashSet::new();
    let answered = session.until(|stanza, outbox| {
        approve(stanza, outbox);
        let tag = scan::start_tag(stanza);
        if !tag.starts_with(b"<iq") || scan::attribute(tag, "id") != Some(id.as_bytes()) {
            return false;
        }
        let both = scan::elements(stanza, "item")
            .filter(|item| scan::attribute(item, "subscription") == Some(b"both"))
            .filter_map(|item| scan::attribute_text(item, "jid"));
        existing.extend(both);
        true
    });
    timeout(ROSTER_TIMEOUT, answered)
        .await
        .map_err(|_| LoadError::Timeout("roster"))??;
    Ok(existing)
}

/// Approves the stanza if it is a subscription request.
fn approve(stanza: &[u8], outbox: &mut Outbox) {
    if is_presence(stanza, b"subscribe")
        && let Some(from) = scan::attribute_text(scan::start_tag(stanza), "from")
    {
        send_presence(outbox, "subscribed", &from);
    }
}

fn is_presence(stanza: &[u8], kind: &[u8]) -> bool {
    let tag = scan::start_tag(stanza);
    tag.starts_with(b"<presence") && scan::attribute(tag, "type") == Some(kind)
}

fn send_presence(outbox: &mut Outbox, kind: &str, to: &str) {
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
