//! A session's mailbox, limited in stanzas and bytes. Only the session's own tasks ever wait for
//! it.

pub(super) mod responses;

use std::collections::VecDeque;
use std::num::NonZero;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use meerkat_base::time::Millis;
use meerkat_storage::{MessageId, Store};
use xmpp_core::{ErrorType, Kind, StanzaError, Type};

use self::responses::Closing;
use super::{
    Backlog, Delivery, End, LIVE_BUFFER_STANZAS, LiveBuffer, MailboxLimit, REMEMBERED_IDS, Session,
    State,
};

/// Capacity, in stanzas, that an empty mailbox may keep. A larger allocation is released.
const KEPT_CAPACITY: usize = 16;

/// The result of putting a stanza into a mailbox.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PutResult {
    /// The stanza is in the mailbox, is queued after the backlog, or was delivered before.
    Accepted,
    /// The session has ended.
    Gone,
    /// The mailbox is full, so the session is ended as too slow.
    Full,
}

/// The limits of a mailbox, and its current size in bytes.
pub struct MailboxBounds {
    /// Maximum number of stanzas.
    pub stanzas: u32,
    /// Maximum total size in bytes. A single stanza may exceed it.
    pub bytes: u32,
    queued_bytes: AtomicUsize,
}

impl MailboxBounds {
    /// Creates the limits for an empty mailbox.
    pub fn new(stanzas: usize, bytes: usize) -> MailboxBounds {
        MailboxBounds {
            stanzas: stanzas.try_into().unwrap_or(u32::MAX),
            bytes: bytes.try_into().unwrap_or(u32::MAX),
            queued_bytes: AtomicUsize::new(0),
        }
    }
}

/// The result of reserving a slot in a mailbox.
enum Reservation {
    Reserved,
    NoRoom,
    /// The session has ended, or its client has closed the stream.
    Ended,
}

impl Session {
    /// Puts a stanza into the mailbox without waiting.
    pub fn put(&self, delivery: Arc<Delivery>) -> PutResult {
        let mut state = self.state.lock();
        if state.end.is_some() {
            return PutResult::Gone;
        }
        if state.is_behind_backlog(&delivery) {
            return PutResult::Accepted;
        }
        match self.put_during_transfer(&mut state, delivery) {
            Ok(put) => put,
            Err(delivery) => self.put_now(&mut state, delivery),
        }
    }

    /// Puts the error for one of the client's own stanzas, before `h` counts that stanza. If a
    /// temporary error can no longer be sent, counting stops: the stream's last `<a/>` would
    /// confirm the stanza, whereas the client resends an uncounted one (delivery: saved-first).
    ///
    /// Returns `false` if the error is dropped although the stanza counts as handled.
    pub fn put_rejection(&self, reply: Arc<Delivery>, error: &StanzaError) -> bool {
        if self.put(reply) == PutResult::Accepted {
            return true;
        }
        let is_resent = error.type_ == ErrorType::Wait && self.inbound.is_managed();
        if is_resent {
            self.inbound.abandon_connection();
        }
        is_resent
    }

    /// Like `put`, for a session that has not ended, and without the transfer check.
    pub(super) fn put_now(&self, state: &mut State, delivery: Arc<Delivery>) -> PutResult {
        if delivery.saved.is_some_and(|id| state.was_given(id)) {
            return PutResult::Accepted;
        }
        // A backlog never contains groupchat or headlines, so these cannot overtake their own kind.
        // An error must not wait either, because it precedes the `<a/>` that counts its stanza.
        if delivery.stanza.kind != Kind::Message
            || matches!(delivery.stanza.type_, Type::Groupchat | Type::Headline)
            || (delivery.stanza.type_ == Type::Error && delivery.saved.is_none())
        {
            return self.queue(state, delivery);
        }
        let (live, again) = match &mut state.backlog {
            Backlog::Expected { live, again } if delivery.saved.is_some() => (live, again),
            Backlog::Reading { live, again } => (live, again),
            Backlog::StoreDown { again } if delivery.saved.is_some() => {
                *again = true;
                return PutResult::Accepted;
            }
            _ => return self.queue(state, delivery),
        };
        // The buffer must later fit into the half of the mailbox that the backlog leaves free.
        match live.push(
            &delivery,
            LIVE_BUFFER_STANZAS,
            self.bounds.bytes as usize / 2,
        ) {
            Ok(()) => {}
            // A saved message is still in the store, so read the backlog again.
            Err(_) if delivery.saved.is_some() => *again = true,
            Err(full) => {
                state.end = Some(End::Slow(full));
                self.wake_for_end();
                return PutResult::Full;
            }
        }
        PutResult::Accepted
    }

    /// Like `put`, but waits for space. For stanzas that the session itself requested. A reader
    /// must call this within [`Session::respond`].
    pub async fn put_waiting(&self, delivery: Arc<Delivery>) -> PutResult {
        self.put_when_room(|| Some((delivery, ()))).await
    }

    /// Like `put_waiting`, but returns `None` instead of waiting for space.
    pub fn put_if_room(&self, delivery: &Arc<Delivery>) -> Option<PutResult> {
        match self.reserve() {
            Reservation::Reserved => Some(self.put_reserved(|| Some((delivery.clone(), ())))),
            Reservation::NoRoom => None,
            Reservation::Ended => Some(PutResult::Gone),
        }
    }

    /// Puts as many of these stanzas as fit, in order, and returns their number. They fill less
    /// than the half reserved for requested stanzas, so they neither end the session nor delay a
    /// reply (delivery: room-followers).
    pub fn offer(&self, deliveries: &[Arc<Delivery>]) -> usize {
        let mut state = self.state.lock();
        if state.end.is_some() || state.transfer.is_some() {
            return 0;
        }
        let queued = self.bounds.queued_bytes.load(Ordering::Relaxed);
        let mut bytes = 0;
        let mut count = 0;
        state
            .queue
            .reserve(deliveries.len().min(self.bounds.stanzas as usize / 3));
        for delivery in deliveries {
            if state.queue.len() >= self.bounds.stanzas as usize / 3
                || queued + bytes > self.bounds.bytes as usize / 3
            {
                break;
            }
            count += 1;
            let is_denied = self.privacy_list_denies(&delivery.stanza)
                && !super::privacy::is_self_presence(&delivery.stanza);
            if !is_denied && !state.is_behind_backlog(delivery) && state.record_delivered(delivery)
            {
                bytes += delivery.bytes as usize;
                self.push(&mut state, delivery.clone());
            }
        }
        self.count_queued(bytes);
        count
    }

    /// Like `put_waiting`, but calls `read` for the stanza only once there is space. `read` may
    /// also return a guard, such as a lock, which is held until the stanza is in the mailbox.
    pub async fn put_when_room<G>(
        &self,
        read: impl FnOnce() -> Option<(Arc<Delivery>, G)>,
    ) -> PutResult {
        loop {
            // Created before the check, so that no wakeup is missed.
            let room = self.control.changed.notified();
            match self.reserve() {
                Reservation::Reserved => return self.put_reserved(read),
                Reservation::NoRoom => {
                    responses::report_wait_for_peer();
                    room.await
                }
                Reservation::Ended => return PutResult::Gone,
            }
        }
    }

    /// Waits until there is space for requested stanzas, without reserving it.
    pub async fn until_room(&self) -> PutResult {
        self.put_when_room::<()>(|| None).await
    }

    /// Puts a stanza into the slot that `reserve` has reserved.
    fn put_reserved<G>(&self, read: impl FnOnce() -> Option<(Arc<Delivery>, G)>) -> PutResult {
        let read = read();
        let mut state = self.state.lock();
        state.reserved_slots -= 1;
        let Some((delivery, _kept)) = read else {
            return PutResult::Accepted;
        };
        // During a transfer, the session's new node delivers saved messages from the store.
        if state.end.is_some()
            || (state.is_transferring_out() && delivery.saved.is_some() && !delivery.is_requested)
        {
            return PutResult::Gone;
        }
        if !state.record_delivered(&delivery) {
            return PutResult::Accepted;
        }
        if let Some(id) = delivery.saved.filter(|_| !delivery.is_requested) {
            state.backlog_through = state.backlog_through.max(id);
        }
        // Remove it from the live buffer, because its ID may be evicted by the end of a long
        // backlog.
        if let (Some(live), Some(id)) = (state.backlog.live_buffer(), delivery.saved) {
            live.remove(id);
        }
        self.bounds
            .queued_bytes
            .fetch_add(delivery.bytes as usize, Ordering::Relaxed);
        self.push(&mut state, delivery);
        PutResult::Accepted
    }

    /// Reserves a slot. Requested stanzas fill at most half of the mailbox. The other half is for
    /// senders that do not wait, and whose first overflow ends the session.
    fn reserve(&self) -> Reservation {
        let mut state = self.state.lock();
        if state.end.is_some() || state.closing == Closing::Truncated {
            return Reservation::Ended;
        }
        let bytes = self.bounds.queued_bytes.load(Ordering::Relaxed);
        if state.queue.len() > self.bounds.stanzas as usize / 2
            || bytes > self.bounds.bytes as usize / 2
        {
            if state.closing == Closing::Announced {
                state.closing = Closing::Truncated;
                return Reservation::Ended;
            }
            return Reservation::NoRoom;
        }
        state.reserved_slots += 1;
        Reservation::Reserved
    }

    pub(super) fn queue(&self, state: &mut State, delivery: Arc<Delivery>) -> PutResult {
        let bytes = delivery.bytes as usize;
        let queued = self.bounds.queued_bytes.fetch_add(bytes, Ordering::Relaxed);
        let full = queued + bytes > self.bounds.bytes as usize && queued > 0;
        // Record the ID only if the stanza really enters the mailbox.
        if full || state.queue.len() + state.reserved_slots as usize >= self.bounds.stanzas as usize
        {
            self.bounds.queued_bytes.fetch_sub(bytes, Ordering::Relaxed);
            state.end = Some(End::Slow(if full {
                MailboxLimit::Bytes
            } else {
                MailboxLimit::Stanzas
            }));
            self.wake_for_end();
            return PutResult::Full;
        }
        state.record_delivered(&delivery);
        self.push(state, delivery);
        PutResult::Accepted
    }

    /// Appends a stanza, and wakes the task only if the mailbox was empty. The task sleeps only
    /// after draining the mailbox, or while it awaits a signal that it can take more.
    fn push(&self, state: &mut State, delivery: Arc<Delivery>) {
        let wakes = state.queue.is_empty();
        state.queue.push_back(delivery);
        if wakes {
            self.wake.notify_one();
        }
    }

    /// Returns whether any stanza in the mailbox satisfies `predicate`.
    pub fn has_queued(&self, predicate: impl Fn(&Delivery) -> bool) -> bool {
        let state = self.state.lock();
        state.queue.iter().any(|delivery| predicate(delivery))
    }

    /// Calls `replace` on each stanza in the mailbox. A replacement must have the same size.
    pub fn replace_queued(&self, replace: impl FnMut(&mut Arc<Delivery>)) {
        self.state.lock().queue.iter_mut().for_each(replace);
    }

    /// Returns whether the mailbox holds a single stanza, which is available or unavailable presence.
    pub fn has_single_presence(&self) -> bool {
        let state = self.state.lock();
        state.queue.len() == 1
            && state.queue[0].stanza.kind == Kind::Presence
            && matches!(state.queue[0].stanza.type_, Type::None | Type::Unavailable)
    }

    /// Takes the next stanza from the mailbox. Only the session's task calls this, followed by
    /// `unqueued` when it is done with the stanza.
    pub fn take(&self) -> Option<Arc<Delivery>> {
        let mut state = self.state.lock();
        let delivery = state.queue.pop_front()?;
        let left = state.queue.len();
        if left == 0 && state.queue.capacity() > KEPT_CAPACITY {
            state.queue = VecDeque::new();
        }
        drop(state);
        if left == self.bounds.stanzas as usize / 2 {
            self.control.changed.notify_waiters();
        }
        Some(delivery)
    }

    /// Releases the bytes of a stanza that the session's task is done with.
    pub fn unqueued(&self, delivery: &Delivery) {
        let bytes = delivery.bytes as usize;
        let half = self.bounds.bytes as usize / 2;
        let before = self.bounds.queued_bytes.fetch_sub(bytes, Ordering::Relaxed);
        if before > half && before.saturating_sub(bytes) <= half {
            self.control.changed.notify_waiters();
        }
    }

    /// Counts bytes that entered the session's queues without being counted by `put`.
    pub(super) fn count_queued(&self, bytes: usize) {
        self.bounds.queued_bytes.fetch_add(bytes, Ordering::Relaxed);
    }

    /// Returns the number of stanzas in the mailbox.
    pub fn queued_stanzas(&self) -> usize {
        self.state.lock().queue.len()
    }

    /// Returns the size of the stanzas in the mailbox and in the task's send queue.
    pub fn queued_bytes(&self) -> usize {
        self.bounds.queued_bytes.load(Ordering::Relaxed)
    }

    /// Wakes the session's task and all tasks waiting for space, after the session has ended.
    pub(super) fn wake_for_end(&self) {
        self.wake.notify_one();
        self.control.changed.notify_waiters();
    }

    /// Removes a message that this session has acknowledged from the offline queue. The lock spans
    /// both steps, so that a backlog read always sees one of them (delivery: never-twice).
    pub fn acknowledge(&self, id: MessageId, store: &dyn Store) {
        let mut state = self.state.lock();
        if state.unacknowledged_ids.remove(id) {
            store.acknowledged(self.account, id);
        }
    }

    /// Gives up a saved message, which stays in the offline queue. Returns whether it was
    /// unacknowledged.
    pub fn release(&self, id: MessageId) -> bool {
        self.state.lock().unacknowledged_ids.remove(id)
    }

    /// Starts reading the backlog. Returns `false` during a transfer, or if a read is in progress,
    /// which then makes another pass.
    pub fn begin_backlog(&self) -> bool {
        let mut state = self.state.lock();
        if state.transfer.is_some() {
            return false;
        }
        match std::mem::take(&mut state.backlog) {
            Backlog::Live => state.backlog = Backlog::reading(),
            Backlog::Expected { live, again } => state.backlog = Backlog::Reading { live, again },
            Backlog::Reading { live, .. } => {
                state.backlog = Backlog::Reading { live, again: true };
                return false;
            }
            Backlog::StoreDown { .. } => {
                state.backlog = Backlog::StoreDown { again: true };
                return false;
            }
        }
        true
    }

    /// Holds back new saved messages until the backlog, which is not being read yet, has been
    /// delivered.
    pub fn expect_backlog(&self) {
        let mut state = self.state.lock();
        if state.transfer.is_none() && matches!(state.backlog, Backlog::Live) {
            state.backlog = Backlog::Expected {
                live: LiveBuffer::default(),
                again: false,
            };
        }
    }

    /// Records that the session may lack archived messages from this time on.
    pub fn mark_missed_since(&self, since: Millis) {
        let since = NonZero::new(since).unwrap_or(NonZero::<Millis>::MIN);
        let mut state = self.state.lock();
        state.missed_since = Some(state.missed_since.map_or(since, |it| it.min(since)));
    }

    /// Returns whether the session has that mark.
    pub fn has_missed_messages(&self) -> bool {
        self.state.lock().missed_since.is_some()
    }

    /// Removes that mark, and returns its time.
    pub fn take_missed_since(&self) -> Option<Millis> {
        self.state.lock().missed_since.take().map(NonZero::get)
    }

    /// Returns whether the session has already received this message.
    pub fn was_delivered(&self, id: MessageId) -> bool {
        self.state.lock().was_given(id)
    }

    /// Returns whether the ID is older than all remembered IDs, so that the session cannot tell
    /// whether it received the message. Only the store can tell whether it is still pending.
    pub fn may_have_forgotten(&self, id: MessageId) -> bool {
        let state = self.state.lock();
        state.delivered_ids.may_have_forgotten(id, REMEMBERED_IDS)
            && !state.unacknowledged_ids.contains(id)
    }

    /// Suspends the backlog after a failed read. Until `resume_backlog`, saved messages stay in the
    /// store so that none overtakes the backlog, and other stanzas pass.
    pub fn suspend_backlog(&self) {
        let mut state = self.state.lock();
        if !matches!(state.backlog, Backlog::Reading { .. }) {
            return;
        }
        let Backlog::Reading { live, again } = std::mem::take(&mut state.backlog) else {
            return;
        };
        let is_saved = |delivery: &Arc<Delivery>| delivery.saved.is_some();
        let (waiting, passing): (Vec<_>, Vec<_>) = live.into_iter().partition(is_saved);
        state.backlog = Backlog::StoreDown {
            again: again || !waiting.is_empty(),
        };
        self.put_live(&mut state, passing);
    }

    /// Resumes a suspended backlog, before the read is retried.
    pub fn resume_backlog(&self) {
        let mut state = self.state.lock();
        if let Backlog::StoreDown { again } = state.backlog {
            state.backlog = Backlog::Reading {
                live: LiveBuffer::default(),
                again,
            };
        }
    }

    /// Ends the backlog, and delivers the buffered stanzas in order. Returns `false` if the store
    /// may have more, in which case the caller must read again.
    pub fn end_backlog(&self) -> bool {
        let mut state = self.state.lock();
        let (live, again) = match std::mem::take(&mut state.backlog) {
            Backlog::Live => return true,
            Backlog::Expected { live, again } | Backlog::Reading { live, again } => (live, again),
            Backlog::StoreDown { again } => (LiveBuffer::default(), again),
        };
        if again && state.end.is_none() {
            state.backlog = Backlog::Reading { live, again: false };
            return false;
        }
        self.put_live(&mut state, live);
        true
    }

    /// Puts buffered stanzas into the mailbox, in order. If the session has ended or overflows, the
    /// rest are appended anyway, to be processed with the mailbox's contents.
    pub(super) fn put_live(
        &self,
        state: &mut State,
        behind: impl IntoIterator<Item = Arc<Delivery>>,
    ) {
        for delivery in behind {
            if state.end.is_some() || self.put_now(state, delivery.clone()) == PutResult::Full {
                state.queue.push_back(delivery);
            }
        }
    }
}

impl State {
    /// Returns whether the session has received this message. An unacknowledged ID may be older
    /// than all of `delivered_ids`.
    pub(super) fn was_given(&self, id: MessageId) -> bool {
        self.delivered_ids.contains(id) || self.unacknowledged_ids.contains(id)
    }

    /// Returns whether a live message or its carbon is so late that the backlog has passed it, and
    /// its ID may be forgotten. The backlog is read in commit order, so it has delivered the message
    /// unless another session had (delivery: never-twice).
    pub(super) fn is_behind_backlog(&self, delivery: &Delivery) -> bool {
        delivery.saved.is_some_and(|id| {
            id <= self.backlog_through
                && !delivery.is_requested
                && self.delivered_ids.may_have_forgotten(id, REMEMBERED_IDS)
        })
    }

    /// Records a delivery. Returns `false` if it is a duplicate that must be dropped.
    fn record_delivered(&mut self, delivery: &Delivery) -> bool {
        let Some(id) = delivery.saved else {
            return true;
        };
        if !self.delivered_ids.insert(id) {
            return delivery.is_requested;
        }
        self.delivered_ids.keep_last(REMEMBERED_IDS);
        self.unacknowledged_ids.insert(id) || delivery.is_requested
    }
}

#[cfg(test)]
mod tests;
