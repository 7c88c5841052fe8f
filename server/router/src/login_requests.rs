//! The requests that a client sends once after its login, and does not repeat after an error. If an
//! outage fails one, the session is closed when the outage is over, so that its client logs in again
//! (delivery: served-or-closed).
//!
//! The session is not closed at once, because it can still do more than a client that cannot log in.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use ahash::{HashMap, HashSet};
use cluster::SessionId;
use meerkat_base::rate_limit::window::RateLimit;
use meerkat_base::task::{NextStep, StepResult};
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::{Instant, sleep, timeout};
use xmpp_core::{BareJid, Kind, Stanza, Type, ns};

use crate::Router;
use crate::hooks::RoutedStanza;
use crate::in_doubt::AFTER_BIND;
use crate::session::{End, Session};

/// The interval of the checks during an outage, and the timeout of one.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);
const CHECK_TIMEOUT: Duration = Duration::from_secs(5);
/// The time after an outage in which a client can repeat its requests, and so keep its session.
const GRACE: Duration = Duration::from_secs(3);
/// A request that fails for a lasting reason, such as a damaged room, must not keep the account's
/// clients reconnecting.
const CLOSES_PER_HOUR: u32 = 10;
/// Maximum failed requests that are remembered for one session.
const REQUESTS: usize = 64;

/// A request without which a session stays incomplete.
#[derive(PartialEq, Eq, Hash)]
pub enum LoginRequest {
    /// The presence that makes the session receive messages.
    Presence,
    /// The delivery of pending subscription requests, which follows initial presence.
    SubscriptionRequests,
    /// The join of this room.
    Join(BareJid),
    /// An IQ to the session's own account, in this namespace.
    Iq(&'static str),
    /// The retrieval of this PEP node of the session's own account, such as its bookmarks.
    Items(String),
}

pub(crate) struct IncompleteLogins {
    sessions: Mutex<HashMap<SessionId, IncompleteLogin>>,
    /// Lets a stanza skip the lock.
    has_any: AtomicBool,
    closes: Mutex<RateLimit>,
    pub(crate) added: Arc<Notify>,
}

struct IncompleteLogin {
    session: Arc<Session>,
    failed: HashSet<LoginRequest>,
    last_failure: Instant,
}

impl Default for IncompleteLogins {
    fn default() -> IncompleteLogins {
        IncompleteLogins {
            sessions: Mutex::default(),
            has_any: AtomicBool::new(false),
            closes: Mutex::new(RateLimit::per(Duration::from_hours(1))),
            added: Arc::default(),
        }
    }
}

impl Router {
    /// Reports that a stanza has failed because the store or the quorum is unavailable. Most stanzas
    /// are no login requests, and are ignored.
    pub fn report_outage_for(&self, routed: &RoutedStanza) {
        let Some(session) = routed.session() else {
            return;
        };
        let is_needed = |request: &LoginRequest| match request {
            LoginRequest::Presence => session.presence().is_none_or(|own| own.priority < 0),
            _ => routed.time.saturating_sub(session.opened) < AFTER_BIND,
        };
        if let Some(request) = LoginRequest::of(&routed.stanza, session).filter(is_needed) {
            self.close_after_outage(session, request);
        }
    }

    /// Closes the session when the store and the quorum work, unless its client repeats the request.
    pub fn close_after_outage(&self, session: &Arc<Session>, request: LoginRequest) {
        let logins = &self.incomplete_logins;
        let mut sessions = logins.sessions.lock();
        let login = sessions.entry(session.id).or_insert(IncompleteLogin {
            session: session.clone(),
            failed: HashSet::default(),
            last_failure: Instant::now(),
        });
        login.last_failure = Instant::now();
        if login.failed.len() < REQUESTS || request == LoginRequest::Presence {
            login.failed.insert(request);
        }
        logins.has_any.store(true, Ordering::SeqCst);
        logins.added.notify_one();
    }

    /// Forgets a failure if this stanza repeats its request.
    pub(crate) fn forget_repeated_request(&self, routed: &RoutedStanza) {
        let logins = &self.incomplete_logins;
        if logins.has_any.load(Ordering::SeqCst)
            && let Some(session) = routed.session()
            && let Some(request) = LoginRequest::of(&routed.stanza, session)
            && let Some(login) = logins.sessions.lock().get_mut(&session.id)
        {
            login.failed.remove(&request);
        }
    }

    async fn close_incomplete(self: &Arc<Self>, login: IncompleteLogin) {
        let IncompleteLogin {
            session, failed, ..
        } = login;
        let closes = &self.incomplete_logins.closes;
        if failed.contains(&LoginRequest::Presence)
            || closes.lock().take(session.account, CLOSES_PER_HOUR)
        {
            tracing::info!(jid = %session.jid, "closing a session whose login was incomplete because of an outage");
            let current = session.transfers_to().unwrap_or(session.id);
            self.end_session(current, End::InDoubt, Duration::ZERO)
                .await;
        }
    }
}

/// Closes the incomplete sessions if the outage is over.
pub(crate) async fn close_due(router: Arc<Router>) -> StepResult {
    let logins = &router.incomplete_logins;
    if logins.prune() {
        return Ok(NextStep::Regular);
    }
    let checked = Instant::now();
    let health = timeout(CHECK_TIMEOUT, router.store.health()).await;
    if matches!(health, Ok(Ok(()))) && router.cluster.hears_leader() {
        sleep(GRACE).await;
        logins.prune();
        for login in logins.take_failed_until(checked) {
            router.close_incomplete(login).await;
        }
    }
    Ok(NextStep::Pause(CHECK_INTERVAL))
}

impl IncompleteLogins {
    /// Forgets the sessions that have ended or are complete. Returns whether none remains.
    fn prune(&self) -> bool {
        let mut sessions = self.sessions.lock();
        sessions.retain(
            |_,
             IncompleteLogin {
                 session, failed, ..
             }| {
                !failed.is_empty()
                    && (session.ended().is_none() || session.transfers_to().is_some())
            },
        );
        self.has_any.store(!sessions.is_empty(), Ordering::SeqCst);
        sessions.is_empty()
    }

    fn take_failed_until(&self, time: Instant) -> Vec<IncompleteLogin> {
        let mut sessions = self.sessions.lock();
        let due = sessions.extract_if(|_, login| login.last_failure <= time);
        due.map(|(_, login)| login).collect()
    }
}

impl LoginRequest {
    fn of(stanza: &Stanza, session: &Session) -> Option<LoginRequest> {
        match (stanza.kind, stanza.type_, &stanza.to) {
            (Kind::Presence, Type::None, None) => Some(LoginRequest::Presence),
            (Kind::Presence, Type::None, Some(to)) if stanza.payload.has("x", ns::MUC) => {
                Some(LoginRequest::Join(to.bare()))
            }
            (Kind::Iq, _, Some(to)) if *to != session.jid.to_bare() => None,
            (Kind::Iq, type_, _) => {
                let child = stanza.payload.first()?;
                let namespace = match (type_, child.ns, child.name) {
                    (Type::Get, ns::ROSTER, _) => ns::ROSTER,
                    (Type::Get, ns::BLOCKING, _) => ns::BLOCKING,
                    (Type::Set, ns::CARBONS, "enable") => ns::CARBONS,
                    (Type::Set, ns::PUSH, "enable") => ns::PUSH,
                    (Type::Set, ns::MAM, "query") => ns::MAM,
                    (Type::Get, ns::PUBSUB, _) => {
                        let request = child.element();
                        let node = request.find("items", ns::PUBSUB)?.attribute("node")?;
                        return Some(LoginRequest::Items(node.to_owned()));
                    }
                    _ => return None,
                };
                Some(LoginRequest::Iq(namespace))
            }
            _ => None,
        }
    }
}
