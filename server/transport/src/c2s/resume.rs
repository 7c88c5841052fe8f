//! Resumption (XEP-0198 section 5): which session an id means, and how a new connection takes it over
//! (delivery: resume-whole, resume-after-death).

use std::num::NonZeroUsize;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use lru::LruCache;
use meerkat_base::random::random_bytes;
use meerkat_net::socket::Socket;
use meerkat_router::Router;
use meerkat_router::session::control::{Attach, Enable};
use meerkat_router::session::{ClientConnection, Session};
use parking_lot::Mutex;
use xmpp_core::sm::{self, Enabled, Resume, SmId};
use xmpp_core::{BareJid, Condition, StreamCondition, StreamError};

use super::settings::Settings;
use super::{C2s, transfer_in};

/// A hand-over takes no longer, or it fails and the client binds.
pub const HAND_OVER: Duration = Duration::from_secs(5);
/// So many sessions that timed out are remembered with their `h`.
const TIMED_OUT: usize = 10_000;

/// Each connection of a session has its own number.
pub fn next_generation() -> u64 {
    static GENERATION: AtomicU64 = AtomicU64::new(1);
    GENERATION.fetch_add(1, Ordering::Relaxed)
}

/// What sessions had handled that nobody resumed in time.
pub struct TimedOut(Mutex<LruCache<u64, (SmId, u32)>>);

impl Default for TimedOut {
    fn default() -> TimedOut {
        TimedOut(Mutex::new(LruCache::new(
            NonZeroUsize::new(TIMED_OUT).unwrap_or(NonZeroUsize::MIN),
        )))
    }
}

impl TimedOut {
    pub fn note(&self, session: &Session) {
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

/// The session's stanzas are counted from now on. It can be resumed for `most` seconds at most.
pub fn enable(router: &Router, session: &Session, wanted: sm::Enable, most: Option<u32>) -> Enable {
    session.inbound.start_counting();
    let seconds = most
        .filter(|_| wanted.resume)
        .map(|most| wanted.max.map_or(most, |max| max.min(most)));
    let id = seconds.map(|_| {
        let boot = router.cluster.this_node().1;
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
    // The session keeps the short time, which is extended when it ends: push may be enabled or disabled until then.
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

/// The longest hibernation that a module wants for the session.
pub(super) fn extended_seconds(router: &Router, session: &Session) -> Option<u32> {
    router
        .modules()
        .session
        .iter()
        .filter_map(|(_, hook)| hook.hibernation_seconds(session))
        .max()
}

/// The session that `previd` means, with its reader stopped and everything it had sent decided; that of another
/// node is here by then. `Err`: there is none for this account; with `h` when it timed out here.
pub async fn find(
    c2s: &Arc<C2s>,
    settings: &Arc<Settings>,
    account: &BareJid,
    resume: &Resume,
    peer: ClientConnection,
) -> Result<Arc<Session>, Option<u32>> {
    let id = SmId::parse(&resume.previd).ok_or(None)?;
    let Some(session) = c2s.router.resumable(account, &id) else {
        let taken_over = transfer_in::take_over(c2s, settings, account, (id, resume), peer);
        return Box::pin(taken_over)
            .await
            .ok_or_else(|| c2s.timed_out.h(&id));
    };
    let quiet = async {
        session.control.without_reader().await;
        session.inbound.until_empty().await;
    };
    match tokio::time::timeout(HAND_OVER, quiet).await {
        Ok(()) if session.ended().is_none() && session.transfers_to().is_none() => Ok(session),
        _ => Err(None),
    }
}

/// Gives the session its new connection; its task writes `<resumed/>` and all that follows.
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
    session
        .control
        .signal(session, |said| overtaken = said.attach.replace(attach));
    // The task has not seen it, and need not.
    if let Some(overtaken) = overtaken {
        close_with_conflict(&overtaken.socket);
    }
}

/// A connection whose session was transferred to another node in the moment in which it was to have it: it is told so
/// (XEP-0198 section 5), and begins anew.
pub fn refuse(socket: &Socket) {
    let _ = socket.try_write(&sm::failed(Condition::ItemNotFound, None));
    close_with_conflict(socket);
}

/// A connection whose session has another one.
pub fn close_with_conflict(socket: &Socket) {
    tell_end(socket, StreamCondition::Conflict);
    socket.close();
}

/// Why a connection ends whose session may go on, as far as that can be said without waiting.
pub fn tell_end(socket: &Socket, condition: StreamCondition) {
    let mut last_words = StreamError::new(condition).to_xml();
    last_words.extend_from_slice(b"</stream:stream>");
    let _ = socket.try_write(&last_words);
}
