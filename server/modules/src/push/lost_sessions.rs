//! Wakes the devices whose sessions the server has lost, in a crash or in a stop without a handover
//! (delivery: invisible-restart). A sleeping app would not notice, and would stay out of its rooms.
//!
//! If no node could take a client, its JID is kept in a file until the next start, because a
//! replicated store cannot save it without a quorum.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use cluster::{Boot, Entry, LostSession};
use meerkat_base::task::{JobBuilder, NextStep, StepResult};
use meerkat_router::peers::Drain;
use meerkat_router::session::{End, Session};
use meerkat_router::{Router, SessionLocation};
use parking_lot::Mutex;
use tokio::sync::Notify;
use xmpp_core::Jid;

use super::rooms::pace::Pace;
use super::summary::{Notification, Topic};
use super::{Push, session_of};

/// Maximum number of sessions whose devices have not been woken yet.
const MAX_SESSIONS: usize = 1 << 20;
/// Time for the apps that were connected to log in again by themselves.
const RECONNECT_DELAY: Duration = Duration::from_secs(2);
/// The interval of checks whether any node accepts clients.
const RETRY_DELAY: Duration = Duration::from_secs(1);
/// Sessions between two of those checks.
const BATCH_SIZE: usize = 256;

/// The full JIDs of the lost sessions, oldest first.
#[derive(Default)]
pub struct LostSessions {
    jids: Mutex<VecDeque<Jid>>,
    added: Arc<Notify>,
}

impl Push {
    /// Spawns the job that wakes the devices. It is paced, so that they do not all log in at once.
    pub fn spawn_wake_ups(self: &Arc<Self>, job: JobBuilder, router: &Arc<Router>) {
        let push = self.clone();
        let job = job.on(&self.lost_sessions.added).debounce(RECONNECT_DELAY);
        job.spawn(router, move |router| push.clone().wake_batch(router));
    }

    /// Queues a silent notification for the devices of these sessions.
    pub fn wake_later(&self, sessions: impl IntoIterator<Item = Jid>) {
        let mut jids = self.lost_sessions.jids.lock();
        let room = MAX_SESSIONS - jids.len();
        jids.extend(sessions.into_iter().take(room));
        if !jids.is_empty() {
            self.lost_sessions.added.notify_one();
        }
    }

    /// Returns whether any device has yet to be woken.
    pub fn has_lost_sessions(&self) -> bool {
        !self.lost_sessions.jids.lock().is_empty()
    }

    /// Returns the sessions whose devices have yet to be woken.
    pub fn lost_sessions(&self) -> Vec<Jid> {
        self.lost_sessions.jids.lock().iter().cloned().collect()
    }

    pub(super) fn wake_if_lost(&self, session: &Session) {
        let is_lost = match session.ended() {
            Some(End::Shutdown) => true,
            Some(End::Lost) => session.is_in_handover(),
            _ => false,
        };
        if is_lost
            && let Some(account) = &*session.info.load()
            && account.push.iter().any(|it| it.has_session(&session.jid))
        {
            self.wake_later([session.jid.clone()]);
        }
    }

    /// Wakes the devices of a crashed node's sessions, if that is this node's task.
    pub(super) fn wake_after_crash(&self, gone: &[LostSession], router: &Arc<Router>) {
        // A node that is starting applies old failures from its log.
        if router.cluster().this_node().1 != Boot(0) && router.peers().is_longest_up() {
            self.wake_later(gone.iter().map(|gone| gone.entry.jid.clone()));
        }
    }

    async fn wake_batch(self: Arc<Self>, router: Arc<Router>) -> StepResult {
        let can_log_in = match router.peers().drain() {
            Drain::No => router.cluster().hears_leader(),
            Drain::Draining | Drain::Drained => !router.peers().successors().await.is_empty(),
        };
        if !can_log_in && self.has_lost_sessions() {
            return Ok(NextStep::Pause(RETRY_DELAY));
        }
        let mut pace = Pace::new();
        for _ in 0..BATCH_SIZE {
            // It stays in the queue meanwhile, in case this node stops.
            let Some(jid) = self.lost_sessions.jids.lock().front().cloned() else {
                self.lost_sessions.jids.lock().shrink_to_fit();
                return Ok(NextStep::Regular);
            };
            self.wake(&jid, &mut pace, &router).await;
            self.lost_sessions.jids.lock().pop_front();
        }
        Ok(NextStep::Pause(Duration::ZERO))
    }

    async fn wake(self: &Arc<Self>, session: &Jid, pace: &mut Pace, router: &Arc<Router>) {
        let jid = session.bare();
        let account = pace.find(&jid, router).await;
        let Some((account, domain)) = account.zip(Jid::new(None, jid.domain(), None).ok()) else {
            return;
        };
        let is_alive = |entry: &Entry| match router.locate(entry.session) {
            SessionLocation::Local(session) => session.ended().is_none(),
            SessionLocation::Remote(_) => true,
            SessionLocation::Gone => false,
        };
        for device in account.push.iter().filter(|it| it.has_session(session)) {
            let is_back = session_of(device, &router.cluster().find(&jid)).is_some_and(is_alive);
            let id = device.registration;
            if !is_back && pace.wait_for_capacity(self, &jid, id, router).await {
                let notification =
                    Notification::new(domain.clone(), Topic::KeepAlive, router.now());
                self.add(&account, device, &notification, None, router);
                pace.notified().await;
            }
        }
    }
}
