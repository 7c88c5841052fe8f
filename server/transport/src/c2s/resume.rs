//! Stream resumption (XEP-0198 section 5): finds the session for an id, and attaches a new
//! connection to it (delivery: resume-whole, resume-after-death).

use std::num::NonZeroUsize;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use lru::LruCache;
use meerkat_base::random::random_bytes;
use meerkat_net::socket::Socket;
use meerkat_router::Router;
use meerkat_router::access::Credentials;
use meerkat_router::session::control::{Attach, Enable};
use meerkat_router::session::{ClientConnection, Session};
use parking_lot::Mutex;
use tokio::time::Instant;
use xmpp_core::sm::{self, Enabled, Resume, SmId};
use xmpp_core::{BareJid, Condition, StreamCondition, StreamError};

use super::settings::Settings;
use super::transfer_in::ResumingClient;
use super::{C2s, transfer_in};

/// Timeout for a hand-over. After it, resumption fails and the client binds a new session.
pub const HAND_OVER_TIMEOUT: Duration = Duration::from_secs(5);
/// How often a session that keeps moving between nodes is looked for.
const FIND_ATTEMPTS: usize = 3;
/// Number of timed-out sessions whose `h` is remembered.
const TIMED_OUT_CAPACITY: usize = 10_000;

/// Returns a new number that distinguishes a connection from earlier ones of its session.
pub fn next_generation() -> u64 {
    static GENERATION: AtomicU64 = AtomicU64::new(1);
    GENERATION.fetch_add(1, Ordering::Relaxed)
}

/// The `h` of sessions that were not resumed in time.
pub struct TimedOutSessions(Mutex<LruCache<u64, (SmId, u32)>>);

impl Default for TimedOutSessions {
    fn default() -> TimedOutSessions {
        TimedOutSessions(Mutex::new(LruCache::new(
            NonZeroUsize::new(TIMED_OUT_CAPACITY).unwrap_or(NonZeroUsize::MIN),
        )))
    }
}

impl TimedOutSessions {
    pub fn record(&self, session: &Session) {
        if let Some(id) = session.sm_id.get() {
            self.0
                .lock()
                .put(id.number(), (**id, session.inbound.handled()));
        }
    }

    fn h(&self, id: &SmId) -> Option<u32> {
        self.0
            .lock()
            .get(&id.number())
            .filter(|(known, _)| known == id)
            .map(|(_, h)| *h)
    }
}

/// Enables stream management. The session can be resumed for at most `maximum` seconds.
pub fn enable(
    router: &Router,
    session: &Session,
    wanted: sm::Enable,
    maximum: Option<u32>,
) -> Enable {
    session.inbound.start_counting();
    let seconds = maximum
        .filter(|_| wanted.resume)
        .map(|maximum| wanted.max.map_or(maximum, |max| max.min(maximum)));
    let id = seconds.map(|_| {
        let boot = router.cluster().this_node().1;
        let new = || {
            SmId::new(
                session.id.node.0,
                boot.0,
                session.id.number,
                &mut random_bytes,
            )
        };
        session.sm_id.get_or_init(|| Box::new(new())).encode()
    });
    // The session keeps the short timeout, which is extended when it expires: push may be enabled
    // or disabled until then.
    let extended =
        extended_seconds(router, session).map(|long| wanted.max.map_or(long, |max| max.min(long)));
    let max = seconds.map(|seconds| seconds.max(extended.unwrap_or(0)));
    let mut out = Vec::new();
    sm::write_enabled(
        Enabled {
            id: id.as_deref(),
            max,
            location: None,
        },
        &mut out,
    );
    Enable {
        answer: out,
        resume_seconds: seconds,
    }
}

/// Returns the longest hibernation that a module requests for the session.
pub(super) fn extended_seconds(router: &Router, session: &Session) -> Option<u32> {
    router
        .modules()
        .session
        .iter()
        .filter_map(|(_, hook)| hook.hibernation_seconds(session))
        .max()
}

/// Returns the session for `previd`, after stopping its reader and handling all its pending
/// stanzas. A session on another node is transferred here first.
///
/// Fails if the account has no such session. The error contains `h` if the session timed out on
/// this node.
pub async fn find(
    c2s: &Arc<C2s>,
    settings: &Arc<Settings>,
    account: &BareJid,
    resume: &Resume,
    peer: ClientConnection,
    credentials: Credentials,
) -> Result<Arc<Session>, Option<u32>> {
    let id = SmId::parse(&resume.previd).ok_or(None)?;
    let client = ResumingClient {
        h: resume.h,
        connection: peer,
        credentials,
    };
    let (router, until) = (&c2s.router, Instant::now() + HAND_OVER_TIMEOUT);
    router.peers().until_handover_ends(account, &id).await;
    for _ in 0..FIND_ATTEMPTS {
        let entries = router.cluster().find(account);
        let found = match router.local_resumable(account, &id) {
            Some(session) => quiesce(session, &client.credentials).await,
            None => {
                let client = Some(client.clone());
                Box::pin(transfer_in::take_over(c2s, settings, account, id, client)).await
            }
        };
        if let Some(session) = found {
            return Ok(session);
        }
        // A handover may have overtaken the search (delivery: invisible-restart).
        router.peers().until_handover_ends(account, &id).await;
        if router.cluster().find(account) == entries || until <= Instant::now() {
            break;
        }
    }
    Err(c2s.timed_out.h(&id))
}

/// Prepares a local session for a new connection, unless it has ended or left meanwhile.
async fn quiesce(session: Arc<Session>, credentials: &Credentials) -> Option<Arc<Session>> {
    let quiet = async {
        session.control.without_reader().await;
        session.inbound.until_empty().await;
    };
    tokio::time::timeout(HAND_OVER_TIMEOUT, quiet).await.ok()?;
    if session.ended().is_some() || session.transfers_to().is_some() {
        return None;
    }
    session.set_credentials(credentials.clone());
    Some(session)
}

/// Attaches a new connection to the session. Its task writes `<resumed/>` and the stanzas that
/// follow.
pub fn attach(
    session: &Arc<Session>,
    socket: Arc<Socket>,
    generation: u64,
    previd: Option<String>,
    h: u32,
) {
    let attach = Attach {
        socket,
        generation,
        h,
        previd,
    };
    let mut overtaken = None;
    session.control.signal(session, |signals| {
        overtaken = signals.attach.replace(attach)
    });
    // Close an earlier resumption attempt that the task has not processed yet.
    if let Some(overtaken) = overtaken {
        close_with_conflict(&overtaken.socket);
    }
    if session.control.is_finished() {
        refuse_pending(session);
    }
}

/// Rejects a resumption that the session's task did not see before it finished.
pub fn refuse_pending(session: &Session) {
    if let Some(attach) = session.control.take().and_then(|signals| signals.attach) {
        refuse(&attach.socket);
    }
}

/// Rejects a resumption whose session has just been transferred to another node (XEP-0198
/// section 5). The client must reconnect.
pub fn refuse(socket: &Socket) {
    let _ = socket.try_write(&sm::failed(Condition::ItemNotFound, None));
    close_with_conflict(socket);
}

/// Closes a connection that another one has replaced.
pub fn close_with_conflict(socket: &Socket) {
    try_end_stream(socket, StreamCondition::Conflict);
    socket.close();
}

/// Writes a stream error and the closing tag without blocking. The session may outlive the
/// connection.
pub fn try_end_stream(socket: &Socket, condition: StreamCondition) {
    let mut final_error = StreamError::new(condition).to_xml();
    final_error.extend_from_slice(b"</stream:stream>");
    let _ = socket.try_write(&final_error);
}
