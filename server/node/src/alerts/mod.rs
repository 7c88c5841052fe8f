//! Chat messages to `general.admins` when a check begins to fail, and when it passes again
//! (`admin.alerts`).
//!
//! The crate `doctor` supplies the checks. `tracker` turns their results into stable verdicts, and
//! `notices` records what each administrator has been sent.

mod notices;
mod tracker;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use meerkat_base::finding::{Finding, Level};
use meerkat_base::future::Fut;
use meerkat_base::random::random_id;
use meerkat_base::task::{NextStep, StepError, StepResult, Worker, shortened_in_tests};
use meerkat_router::session::{Delivery, PutResult};
use meerkat_storage::StoreError;
use xmpp_core::{BareJid, Element, Jid, Stanza, StanzaError, Type, ns};

use super::Node;
use notices::Notices;
use tracker::{Problem, Tracker};

/// The job's name in `meerkatctl server jobs`.
pub const JOB: &str = "alerts";
const INTERVAL: Duration = Duration::from_mins(1);
/// The time for all reads, writes and messages of one administrator.
const NOTIFY_TIMEOUT: Duration = Duration::from_secs(10);
const MAX_ADMINS: usize = 32;

/// The source of the findings.
pub trait AlertChecks: Send + 'static {
    /// Runs all checks once. It must end within a bounded time.
    fn run<'a>(&'a mut self, node: &'a Arc<Node>) -> Fut<'a, CheckRound>;
}

/// The results of running all checks once.
#[derive(Default)]
pub struct CheckRound {
    /// The findings that other nodes of a cluster may have too. Only one node reports each.
    pub shared: Vec<Finding>,
    /// The findings about this node's machine.
    pub local: Vec<Finding>,
    /// Whether checks were skipped. A missing problem then proves no recovery.
    pub is_partial: bool,
}

#[derive(Debug, thiserror::Error)]
enum NotifyError {
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error("the message was refused: {}", .0.condition.as_str())]
    Refused(StanzaError),
    #[error("the database does not respond")]
    Timeout,
}

struct AlertJob {
    checks: Box<dyn AlertChecks>,
    tracker: Tracker,
    /// The open problems that this node has sent to each administrator, or knows to be sent. It
    /// replaces the notices while the store fails.
    reported: BTreeMap<BareJid, BTreeMap<String, Sent>>,
    is_failing: bool,
}

struct Sent {
    level: Level,
    /// False if only the sessions on this node got the message.
    is_saved: bool,
}

impl Node {
    /// Starts the job. It runs the checks only while `admin.alerts` is set.
    pub fn start_alerts(self: &Arc<Self>, checks: Box<dyn AlertChecks>) {
        let worker = AlertJob {
            checks,
            tracker: Tracker::default(),
            reported: BTreeMap::new(),
            is_failing: false,
        };
        let job = self.job(JOB).cancel_on(self.until_stop_requested());
        job.every(shortened_in_tests(INTERVAL))
            .spawn_worker(self, worker);
    }
}

impl Worker<Node> for AlertJob {
    async fn is_due(&mut self, node: &Arc<Node>) -> Result<bool, StepError> {
        let is_enabled = node.config().admin.alerts;
        if !is_enabled {
            self.tracker = Tracker::default();
        }
        Ok(is_enabled)
    }

    async fn step(&mut self, node: &Arc<Node>) -> StepResult {
        let mut round = self.checks.run(node).await;
        if let Some(name) = own_name(node) {
            for finding in &mut round.local {
                finding.check = format!("{} on {name}", finding.check);
            }
        }
        let findings = round.shared.into_iter().chain(round.local);
        self.tracker.observe(findings, round.is_partial);

        let config = node.config();
        let admins = &config.general.admins;
        self.reported.retain(|admin, _| admins.contains(admin));
        let local = admins
            .iter()
            .filter(|it| node.router.is_served(it.domain()));
        let local = Vec::from_iter(local.take(MAX_ADMINS));
        let mut failure = None;
        for admin in local {
            let notify = Box::pin(self.notify(node, admin));
            let notified = tokio::time::timeout(NOTIFY_TIMEOUT, notify).await;
            if let Err(error) = notified.unwrap_or(Err(NotifyError::Timeout)) {
                if !self.is_failing {
                    tracing::warn!(%error, %admin, "failed to save an alert");
                }
                failure = Some(error);
                self.notify_sessions(node, admin);
            }
        }
        self.is_failing = failure.is_some();
        NextStep::Regular.despite(failure)
    }
}

impl AlertJob {
    /// Sends an administrator the changes that no node has sent yet.
    async fn notify(&mut self, node: &Node, admin: &BareJid) -> Result<(), NotifyError> {
        // An account that is created later gets the problems that still exist then.
        let Some(account) = node.router.store().account(admin).await? else {
            return Ok(());
        };
        let notices = Notices::read(node, account.number).await?;
        let reported = self.reported.entry(admin.clone()).or_default();
        for (check, problem) in self.tracker.problems() {
            if notices.has_sent(check, problem.level) {
                reported.insert(check.to_owned(), Sent::saved(problem.level));
            }
        }
        for (check, problem) in self.tracker.problems() {
            if notices.claim_problem(check, problem.level).await? {
                let earlier = reported.get(check).filter(|it| !it.is_saved);
                if earlier.is_none_or(|it| it.level < problem.level) {
                    send(node, admin, &problem_text(node, check, problem)).await?;
                }
                reported.insert(check.to_owned(), Sent::saved(problem.level));
                notices.confirm(check, problem.level).await?;
            }
        }
        let mut resolved = BTreeSet::from_iter(notices.checks().chain(reported.keys()).cloned());
        resolved.retain(|check| self.tracker.is_passing(check));
        for check in &resolved {
            let claim = notices.claim_recovery(check).await?;
            // No other node knows of a message that was not saved.
            if claim == Some(true) || reported.get(check).is_some_and(|it| !it.is_saved) {
                send(node, admin, &recovery_text(check)).await?;
            }
            reported.remove(check);
            if claim.is_some() {
                notices.remove(check).await?;
            }
        }
        Ok(())
    }

    /// Sends the new problems to the administrator's sessions on this node, without the store.
    fn notify_sessions(&mut self, node: &Node, admin: &BareJid) {
        let entries = node.router.cluster().find(admin);
        let sessions = node.router.local_sessions();
        let sessions = entries.iter().filter_map(|it| sessions.find(it.session));
        let sessions = Vec::from_iter(sessions.filter(|it| it.is_willing() && it.is_connected()));
        let reported = self.reported.entry(admin.clone()).or_default();
        for (check, problem) in self.tracker.problems() {
            if reported
                .get(check)
                .is_some_and(|it| it.level >= problem.level)
            {
                continue;
            }
            let message = message(admin, &problem_text(node, check, problem));
            let delivery = Arc::new(Delivery::new(message, node.router.now()));
            for session in &sessions {
                if session.put(delivery.clone()) == PutResult::Accepted {
                    let (level, is_saved) = (problem.level, false);
                    reported.insert(check.to_owned(), Sent { level, is_saved });
                }
            }
        }
    }
}

impl Sent {
    fn saved(level: Level) -> Sent {
        let is_saved = true;
        Sent { level, is_saved }
    }
}

/// Returns `None` for a standalone server, whose name may change with its machine.
fn own_name(node: &Node) -> Option<String> {
    (!node.membership.is_standalone()).then(|| node.membership.local_report().node)
}

/// Returns once the message is saved (delivery: saved-first).
async fn send(node: &Node, admin: &BareJid, text: &str) -> Result<(), NotifyError> {
    let sent = Box::pin(node.router.send_as_operator(message(admin, text))).await;
    sent.map_err(NotifyError::Refused)
}

fn message(admin: &BareJid, text: &str) -> Stanza {
    let domain = Jid::parse(admin.domain()).unwrap_or_else(|_| admin.jid());
    let message = Stanza::message(Type::Chat).with_id(&random_id());
    let body = Element::new("body", ns::CLIENT).text(text);
    message
        .with_from(domain)
        .with_to(admin.jid())
        .with_child(&body)
}

fn problem_text(node: &Node, check: &str, problem: &Problem) -> String {
    let verb = match problem.level {
        Level::Failed => "has failed",
        Level::Ok | Level::Warning => "has a warning",
    };
    let mut text = format!("The server's check \"{check}\" {verb}.");
    for finding in &problem.findings {
        text += &format!("\n\nProblem: {}", finding.seen);
        if let Some(advice) = &finding.advice {
            text += &format!("\nAdvice: {advice}");
        }
    }
    if let Some(name) = own_name(node) {
        text += &format!("\n\nReported by {name}.");
    }
    // A finding can quote a file or another server, and XML has no control characters.
    text.replace(|it: char| it.is_control() && it != '\n', " ")
}

fn recovery_text(check: &str) -> String {
    format!("The server's check \"{check}\" passes again.")
}
