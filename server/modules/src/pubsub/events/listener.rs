//! A listener receives events. It is a local session, or a resource of a contact on a remote
//! server. A slow listener never blocks publishers, and no event ends a session
//! (delivery: item-catch-up).
//!
//! ```text
//!        recipient is full,              queue has grown
//!        or a read is due                by QUEUE_BYTES
//! live ---------------------> queue ---------------------> later events are dropped
//!      <---------------------       <---------------------
//!          queue is empty             queue is empty: the
//!                                     missed items are read
//! ```
//!
//! A transferred session may have seen a newer item than its new cluster node has. It therefore
//! gets the stored items instead of events from before the transfer.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use ahash::HashMap;
use meerkat_base::task::Task;
use meerkat_base::time::Millis;
use meerkat_router::Router;
use meerkat_router::hooks::ClientFeatures;
use meerkat_router::session::Session;
use parking_lot::Mutex;
use xmpp_core::backoff::Backoff;
use xmpp_core::{BareJid, Jid};

use super::catch_up::{CatchUpReader, PendingRead};
use super::event::Notice;
use super::order::Stamp;
use crate::pubsub::Pubsub;
use crate::pubsub::views::SeenBySession;

const QUEUE_BYTES: usize = 1 << 20;
/// Maximum number of pending reads, and of items tracked as delivered ahead of their events.
const ENTRIES: usize = 4_096;
/// Maximum number of events that a new listener remembers, so that it does not get them again.
const NEW_LISTENER_ENTRIES: usize = 256;
/// An item that is read within this time of its publication may still arrive as an event, even if
/// this cluster node has already delivered that event to other listeners.
const MAX_REPEAT_DELAY: Millis = 60_000;
/// Upper bound on the time that an event is in flight.
const MAX_EVENT_DELAY: Millis = 600_000;
/// Allows for the delay between an item's timestamp and its commit, and for clock skew.
pub const MARGIN: Millis = 5_000;
const BACKOFF: Backoff = Backoff::new(Duration::from_millis(5), Duration::from_secs(1));

pub struct Listener {
    pub jid: Jid,
    pub recipient: Recipient,
    pub state: Mutex<ListenerState>,
}

pub enum Recipient {
    Session(Arc<Session>),
    /// A remote resource that sends its presence to this account.
    ContactOf(BareJid),
}

#[derive(Default)]
pub struct ListenerState {
    /// The client's capabilities, while it is available.
    pub info: Option<Arc<ClientFeatures>>,
    /// Set if the listener received its last items on another cluster node. It has received no
    /// event since this time.
    pub resumed_since: Option<Millis>,
    /// When the session was transferred to this cluster node, or 0. It may have received events
    /// before that this cluster node has not seen.
    pub transferred_at: Millis,
    pub seen: SeenBySession,
    /// Present while the listener's task runs.
    pub backlog: Option<Box<Backlog>>,
    /// Items that were delivered, and whose events may still arrive.
    ahead: HashMap<u64, Stamp>,
}

#[derive(Default)]
pub struct Backlog {
    pub pending_reads: Vec<PendingRead>,
    /// The reads that are in progress, or that filled the queue.
    pub active_reads: Vec<PendingRead>,
    /// The time of the oldest event that has been queued. `missed_since` is the time of the oldest
    /// event that did not fit in the queue.
    pub queued_since: Option<Millis>,
    pub missed_since: Option<Millis>,
    queue: VecDeque<Notice>,
    growth: usize,
}

/// Selects among the listeners of an event's audience.
pub struct Selection {
    /// Sessions that were opened after this time are skipped.
    pub opened_until: Millis,
    /// A session that has arrived on this cluster node since this time is *new*: the event's origin
    /// may not have known it. A new listener remembers the event, because it may be sent again.
    pub new_since: Millis,
    /// Whether the other listeners already have the event.
    pub is_only_for_new: bool,
}

enum Step {
    Read(Vec<PendingRead>, Option<Arc<ClientFeatures>>),
    Wait { has_moved: bool },
    End,
}

impl Listener {
    pub fn new(jid: Jid, recipient: Recipient) -> Arc<Listener> {
        Arc::new(Listener {
            jid,
            recipient,
            state: Mutex::default(),
        })
    }

    pub fn session(&self) -> Option<&Arc<Session>> {
        if let Recipient::Session(session) = &self.recipient {
            Some(session)
        } else {
            None
        }
    }

    /// Delivers or queues notices. If `feature` is given, the client must advertise it. Returns the
    /// number of notices that apply to this listener.
    pub fn deliver(
        self: &Arc<Self>,
        notices: &[Notice],
        feature: Option<&str>,
        selection: &Selection,
        pubsub: &Arc<Pubsub>,
        router: &Arc<Router>,
    ) -> usize {
        let state = &mut *self.state.lock();
        if feature.is_some_and(|feature| !state.info.as_ref().is_some_and(|info| info.has(feature)))
        {
            return 0;
        }
        let opened = self.session().map(|session| session.opened);
        let is_new =
            opened.is_some_and(|opened| opened.max(state.transferred_at) >= selection.new_since);
        if opened > Some(selection.opened_until) || selection.is_only_for_new && !is_new {
            return 0;
        }
        for notice in notices {
            if covers(&state.ahead, notice) {
                continue;
            }
            if is_new && state.ahead.len() < NEW_LISTENER_ENTRIES {
                state.ahead.insert(notice.key.subject, notice.stamp);
            }
            // The session may have received a newer version on its previous cluster node, so it
            // gets the stored one (delivery: item-order).
            if notice.delivery.time < state.transferred_at {
                self.backlog(state, pubsub, router)
                    .schedule_read(PendingRead::Since(notice.delivery.time));
                continue;
            }
            if state.backlog.is_none() && self.offer(notice, &mut state.seen, router) {
                continue;
            }
            let backlog = self.backlog(state, pubsub, router);
            let has_room = backlog.growth <= QUEUE_BYTES && backlog.missed_since.is_none();
            let since = if has_room {
                &mut backlog.queued_since
            } else {
                &mut backlog.missed_since
            };
            *since = Some(since.unwrap_or(Millis::MAX).min(notice.delivery.time));
            if has_room {
                backlog.growth += notice.delivery.bytes as usize;
                backlog.queue.push_back(notice.clone());
            }
        }
        notices.len()
    }

    pub fn schedule_read(
        self: &Arc<Self>,
        pending: PendingRead,
        pubsub: &Arc<Pubsub>,
        router: &Arc<Router>,
    ) {
        self.backlog(&mut self.state.lock(), pubsub, router)
            .schedule_read(pending);
    }

    pub fn backlog<'a>(
        self: &Arc<Self>,
        state: &'a mut ListenerState,
        pubsub: &Arc<Pubsub>,
        router: &Arc<Router>,
    ) -> &'a mut Backlog {
        state.backlog.get_or_insert_with(|| {
            Task::isolated("PubSub listener")
                .spawn(self.clone().serve(pubsub.clone(), router.clone()));
            Box::default()
        })
    }

    async fn serve(self: Arc<Self>, pubsub: Arc<Pubsub>, router: Arc<Router>) {
        let mut backoff = BACKOFF;
        loop {
            match self.next_step(&router) {
                Step::End => return,
                Step::Read(pending, info) => {
                    let reading = self.run_reads(&pending, info, &pubsub, &router);
                    // Only this task serves the backlog, so it must outlast a panic.
                    if Task::isolated("PubSub backlog")
                        .catch(reading)
                        .await
                        .is_err()
                    {
                        tokio::time::sleep(BACKOFF.limit()).await;
                    }
                }
                Step::Wait { has_moved } => {
                    if has_moved {
                        backoff.reset();
                    }
                    tokio::time::sleep(backoff.next_delay()).await;
                }
            }
        }
    }

    fn next_step(self: &Arc<Self>, router: &Arc<Router>) -> Step {
        let state = &mut *self.state.lock();
        let Some(backlog) = state.backlog.as_mut().filter(|_| !self.is_gone()) else {
            return Step::End;
        };
        // The first read precedes any event: it detects events older than those that another
        // cluster node has delivered.
        if backlog.pending_reads.is_empty() || !backlog.active_reads.is_empty() {
            let taken = backlog
                .queue
                .iter()
                .take_while(|notice| self.offer(notice, &mut state.seen, router))
                .count();
            backlog.growth = backlog.growth.saturating_sub(
                backlog
                    .queue
                    .drain(..taken)
                    .map(|notice| notice.delivery.bytes as usize)
                    .sum(),
            );
            if !backlog.queue.is_empty() {
                return Step::Wait {
                    has_moved: taken > 0,
                };
            }
            backlog.growth = 0;
            backlog
                .pending_reads
                .extend(backlog.missed_since.take().map(PendingRead::Since));
        }
        backlog.active_reads = std::mem::take(&mut backlog.pending_reads);
        if backlog.active_reads.is_empty() {
            state.backlog = None;
            return Step::End;
        }
        Step::Read(backlog.active_reads.clone(), state.info.clone())
    }

    /// Returns whether the recipient is gone. A remote listener is gone when its task holds the
    /// only reference.
    fn is_gone(self: &Arc<Self>) -> bool {
        self.session()
            .map_or(Arc::strong_count(self) == 1, |session| {
                session.ended().is_some()
            })
    }

    /// Performs the pending reads, and retries while the store is unavailable.
    async fn run_reads(
        self: &Arc<Self>,
        pending: &[PendingRead],
        info: Option<Arc<ClientFeatures>>,
        pubsub: &Arc<Pubsub>,
        router: &Arc<Router>,
    ) {
        while !self.is_gone() {
            let permit = pubsub.listeners.readers.acquire().await;
            match Box::pin(CatchUpReader::new(self, info.as_deref(), pubsub, router).all(pending))
                .await
            {
                Ok(read) => return self.merge(read, pubsub, router),
                Err(error) => {
                    tracing::debug!(jid = %self.jid, %error, "failed to read PubSub items for a client; retrying")
                }
            }
            drop(permit);
            tokio::time::sleep(BACKOFF.limit()).await;
        }
    }

    /// Merges the result of a read into the queue. If an item also arrived as an event in the
    /// meantime, the newer version is kept.
    fn merge(&self, read: Vec<Notice>, pubsub: &Pubsub, router: &Arc<Router>) {
        let now = router.now();
        let may_repeat = pubsub.targets_events(router);
        let is_ahead = |notice: &Notice| {
            may_repeat && notice.delivery.time + MAX_REPEAT_DELAY > now
                || notice.delivery.time + MAX_EVENT_DELAY > now
                    && !pubsub.order.has_seen(notice.key, notice.stamp)
        };
        let read: Vec<_> = read
            .into_iter()
            .map(|notice| (is_ahead(&notice), notice))
            .collect();
        let state = &mut *self.state.lock();
        let Some(backlog) = &mut state.backlog else {
            return;
        };
        let mut known: HashMap<u64, Stamp> = backlog
            .queue
            .iter()
            .map(|notice| (notice.key.subject, notice.stamp))
            .collect();
        let mut fresh = Vec::new();
        let mut stamps = HashMap::default();
        for (is_ahead, notice) in read {
            // The same version of an item may be due again, but an older version never is.
            if covers(&known, &notice) || state.ahead.get(&notice.key.subject) > Some(&notice.stamp)
            {
                continue;
            }
            let entry = (notice.key.subject, notice.stamp);
            state
                .ahead
                .extend((is_ahead && state.ahead.len() < ENTRIES).then_some(entry));
            known.extend([entry]);
            stamps.extend([entry]);
            fresh.push(notice);
        }
        backlog.queue.retain(|notice| !covers(&stamps, notice));
        backlog.queue.extend(fresh);
        // Deliver the items of each node in order.
        backlog
            .queue
            .make_contiguous()
            .sort_by_key(|notice| notice.stamp);
    }

    fn is_reached_by(&self, service: &Jid, router: &Router) -> bool {
        match &self.recipient {
            Recipient::Session(session) => {
                router.reaches(service, &self.jid, session.info.load().as_deref())
            }
            Recipient::ContactOf(_) => router.reaches_as_contact(service, &self.jid),
        }
    }

    /// Offers a notice to the recipient. Returns false if the recipient is full.
    fn offer(&self, notice: &Notice, seen: &mut SeenBySession, router: &Arc<Router>) -> bool {
        let message = &notice.delivery.stanza;
        // Last items and queued events have not passed the current limits.
        if router.is_reach_limited()
            && let Some(service) = &message.from
            && !self.is_reached_by(service, router)
        {
            return true;
        }
        let session = match &self.recipient {
            Recipient::Session(session) => session,
            Recipient::ContactOf(account)
                if router
                    .federation()
                    .is_route_stalled(account.domain(), self.jid.domain()) =>
            {
                return false;
            }
            Recipient::ContactOf(_) => {
                router
                    .federation()
                    .notify(message.clone().with_to(self.jid.clone()));
                return true;
            }
        };
        if session.denies(message) {
            return true;
        }
        let is_taken = session.offer(std::slice::from_ref(&notice.delivery)) == 1;
        if is_taken && notice.is_bookmark_list {
            seen.note_bookmark_event(message);
        }
        is_taken
    }
}

impl Backlog {
    pub fn schedule_read(&mut self, pending: PendingRead) {
        // A read from an earlier time includes one from a later time.
        if let PendingRead::Since(time) = pending
            && let Some(PendingRead::Since(earliest)) = self
                .pending_reads
                .iter_mut()
                .find(|other| matches!(other, PendingRead::Since(_)))
        {
            *earliest = time.min(*earliest);
        } else if self.pending_reads.len() < ENTRIES && !self.pending_reads.contains(&pending) {
            self.pending_reads.push(pending);
        }
    }
}

fn covers(stamps: &HashMap<u64, Stamp>, notice: &Notice) -> bool {
    !stamps.is_empty()
        && stamps
            .get(&notice.key.subject)
            .max(stamps.get(&notice.key.node))
            >= Some(&notice.stamp)
}
