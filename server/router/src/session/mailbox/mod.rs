//! A session's mailbox: bounded in stanzas and bytes, and nobody waits on it but the session's own
//! tasks.

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use meerkat_storage::MessageId;
use tokio::sync::Notify;
use xmpp_core::{Kind, Type};

use super::{
    BEHIND_BACKLOG, Backlog, Delivery, End, Full, LiveBuffer, REMEMBERED_IDS, Session, State,
};

/// An empty mailbox keeps memory for so many stanzas; what a burst took is given back.
const KEPT_CAPACITY: usize = 16;

/// What became of a stanza that was put into a session.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Put {
    /// It is in the mailbox, or behind the backlog, or was given to the session before.
    Put,
    /// The session has ended.
    Gone,
    /// The mailbox is full. The session ends for it, as too slow.
    Full,
}

pub struct MailboxBounds {
    pub stanzas: usize,
    pub bytes: usize,
    queued_bytes: AtomicUsize,
    /// Told when half of it is free again, and when the session ends.
    room: Notify,
}

impl MailboxBounds {
    pub fn new(stanzas: usize, bytes: usize) -> MailboxBounds {
        MailboxBounds {
            stanzas,
            bytes,
            queued_bytes: AtomicUsize::new(0),
            room: Notify::new(),
        }
    }
}

/// The outcome of asking for a place in a mailbox.
enum Reservation {
    Reserved,
    NoRoom,
    /// The session has ended.
    Ended,
}

impl Session {
    /// Puts a stanza into the mailbox, at once.
    pub fn put(&self, delivery: Arc<Delivery>) -> Put {
        let mut state = self.state.lock();
        if state.end.is_some() {
            return Put::Gone;
        }
        match self.put_during_transfer(&mut state, delivery) {
            Ok(put) => put,
            Err(delivery) => self.put_now(&mut state, delivery),
        }
    }

    /// Of a session that has not ended and is not moving.
    pub(super) fn put_now(&self, state: &mut State, delivery: Arc<Delivery>) -> Put {
        if delivery.saved.is_some_and(|id| state.was_given(id)) {
            return Put::Put;
        }
        // No backlog has groupchat or headlines, so that they overtake nothing of their kind.
        if delivery.stanza.kind != Kind::Message
            || matches!(delivery.stanza.type_, Type::Groupchat | Type::Headline)
        {
            return self.queue(state, delivery);
        }
        let (live, again) = match &mut state.backlog {
            Backlog::Expected { live, again } if delivery.saved.is_some() => (live, again),
            Backlog::Reading { live, again } => (live, again),
            Backlog::StoreDown { again } if delivery.saved.is_some() => {
                *again = true;
                return Put::Put;
            }
            _ => return self.queue(state, delivery),
        };
        // In the end it goes into the half that the backlog leaves free.
        match live.push(&delivery, BEHIND_BACKLOG, self.bounds.bytes / 2) {
            Ok(()) => {}
            // A saved message still waits in the store, which is read once more.
            Err(_) if delivery.saved.is_some() => *again = true,
            Err(full) => {
                state.end = Some(End::Slow(full));
                self.wake_for_end();
                return Put::Full;
            }
        }
        Put::Put
    }

    /// As `put`, for what the session itself asked for: waits for room.
    pub async fn put_waiting(&self, delivery: Arc<Delivery>) -> Put {
        self.put_when_room(|| Some((delivery, ()))).await
    }

    /// As `put_waiting`, but does not wait: `None` when there is no room now.
    pub fn put_if_room(&self, delivery: &Arc<Delivery>) -> Option<Put> {
        match self.reserve() {
            Reservation::Reserved => Some(self.put_in_place(|| Some((delivery.clone(), ())))),
            Reservation::NoRoom => None,
            Reservation::Ended => Some(Put::Gone),
        }
    }

    /// Puts the first of these, as many as there is room for, and says how many. They fill less than the half that is for
    /// what the session asks for, so that neither its end nor a late answer comes of them (delivery: room-followers).
    pub fn offer(&self, deliveries: &[Arc<Delivery>]) -> usize {
        let mut state = self.state.lock();
        if state.end.is_some() || state.transfer.is_some() {
            return 0;
        }
        let (queued, mut bytes, mut count) =
            (self.bounds.queued_bytes.load(Ordering::Relaxed), 0, 0);
        for delivery in deliveries {
            if state.queue.len() >= self.bounds.stanzas / 3
                || queued + bytes > self.bounds.bytes / 3
            {
                break;
            }
            count += 1;
            if !self.privacy_list_denies(&delivery.stanza) && state.record_delivered(delivery) {
                bytes += delivery.bytes as usize;
                self.push(&mut state, delivery.clone());
            }
        }
        self.count_queued(bytes);
        count
    }

    /// As `put_waiting`, for what is to be read only when there is room. `read` may give something that
    /// is kept until what it read is in the mailbox: a lock.
    pub async fn put_when_room<G>(&self, read: impl FnOnce() -> Option<(Arc<Delivery>, G)>) -> Put {
        loop {
            let room = self.bounds.room.notified();
            tokio::pin!(room);
            // Before the look: room that is made after it is heard of.
            room.as_mut().enable();
            match self.reserve() {
                Reservation::Reserved => return self.put_in_place(read),
                Reservation::NoRoom => room.await,
                Reservation::Ended => return Put::Gone,
            }
        }
    }

    /// Waits until what the session asks for has room, without keeping it.
    pub async fn until_room(&self) -> Put {
        self.put_when_room::<()>(|| None).await
    }

    /// Into the place that `reserve` keeps.
    fn put_in_place<G>(&self, read: impl FnOnce() -> Option<(Arc<Delivery>, G)>) -> Put {
        let read = read();
        let mut state = self.state.lock();
        state.kept_places -= 1;
        let Some((delivery, _kept)) = read else {
            return Put::Put;
        };
        // What waits in the store is given where the session goes on.
        if state.end.is_some()
            || (state.is_transferring_out() && delivery.saved.is_some() && !delivery.asked_for)
        {
            return Put::Gone;
        }
        if !state.record_delivered(&delivery) {
            return Put::Put;
        }
        // By the end of a long backlog it may be forgotten that this one was given.
        if let (Some(live), Some(id)) = (state.backlog.live_buffer(), delivery.saved) {
            live.remove(id);
        }
        self.bounds
            .queued_bytes
            .fetch_add(delivery.bytes as usize, Ordering::Relaxed);
        self.push(&mut state, delivery);
        Put::Put
    }

    /// Keeps a place for a stanza. What a session asks for fills half of its mailbox at most: the other half is for
    /// the others, who do not wait and at whose first failure the session ends.
    fn reserve(&self) -> Reservation {
        let mut state = self.state.lock();
        if state.end.is_some() {
            return Reservation::Ended;
        }
        let bytes = self.bounds.queued_bytes.load(Ordering::Relaxed);
        if state.queue.len() > self.bounds.stanzas / 2 || bytes > self.bounds.bytes / 2 {
            return Reservation::NoRoom;
        }
        state.kept_places += 1;
        Reservation::Reserved
    }

    pub(super) fn queue(&self, state: &mut State, delivery: Arc<Delivery>) -> Put {
        let bytes = delivery.bytes as usize;
        let queued = self.bounds.queued_bytes.fetch_add(bytes, Ordering::Relaxed);
        let full = queued + bytes > self.bounds.bytes && queued > 0;
        // The id is noted only for what is really in the mailbox.
        if full || state.queue.len() + state.kept_places >= self.bounds.stanzas {
            self.bounds.queued_bytes.fetch_sub(bytes, Ordering::Relaxed);
            state.end = Some(End::Slow(if full { Full::Bytes } else { Full::Stanzas }));
            self.wake_for_end();
            return Put::Full;
        }
        state.record_delivered(&delivery);
        self.push(state, delivery);
        Put::Put
    }

    /// The task is woken for the first one only: it does not wait again before it found nothing more, or
    /// until somebody tells it that more can be taken.
    fn push(&self, state: &mut State, delivery: Arc<Delivery>) {
        let wakes = state.queue.is_empty();
        state.queue.push_back(delivery);
        if wakes {
            self.wake.notify_one();
        }
    }

    /// Takes the next one out of the mailbox. Only the session's task does, which says later with
    /// `unqueued` that it is done with it.
    pub fn take(&self) -> Option<Arc<Delivery>> {
        let mut state = self.state.lock();
        let delivery = state.queue.pop_front()?;
        let left = state.queue.len();
        if left == 0 && state.queue.capacity() > KEPT_CAPACITY {
            state.queue = VecDeque::new();
        }
        drop(state);
        if left == self.bounds.stanzas / 2 {
            self.bounds.room.notify_waiters();
        }
        Some(delivery)
    }

    /// The session's task has taken this much out of the mailbox for good.
    pub fn unqueued(&self, delivery: &Delivery) {
        let (bytes, half) = (delivery.bytes as usize, self.bounds.bytes / 2);
        let before = self.bounds.queued_bytes.fetch_sub(bytes, Ordering::Relaxed);
        if before > half && before.saturating_sub(bytes) <= half {
            self.bounds.room.notify_waiters();
        }
    }

    /// This much is in its queues that was not put here.
    pub(super) fn count_queued(&self, bytes: usize) {
        self.bounds.queued_bytes.fetch_add(bytes, Ordering::Relaxed);
    }

    pub fn queued_stanzas(&self) -> usize {
        self.state.lock().queue.len()
    }

    /// The session has ended: its task and whoever waits for room are told.
    pub(super) fn wake_for_end(&self) {
        self.wake.notify_one();
        self.bounds.room.notify_waiters();
    }

    /// A saved message was taken by this session: it holds it no more. True when it did.
    pub fn release(&self, id: MessageId) -> bool {
        self.state.lock().unacknowledged_ids.remove(id)
    }

    /// Begins to read what waits. False when that is under way: it will look once more.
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

    /// What comes from now on stands behind what waits, which is read as soon as somebody begins to.
    pub fn expect_backlog(&self) {
        let mut state = self.state.lock();
        if state.transfer.is_none() && matches!(state.backlog, Backlog::Live) {
            state.backlog = Backlog::Expected {
                live: LiveBuffer::default(),
                again: false,
            };
        }
    }

    /// Is it to be given this message as part of the backlog?
    pub fn was_delivered(&self, id: MessageId) -> bool {
        self.state.lock().was_given(id)
    }

    /// Is it older than the ids that are remembered, so that nobody here can tell whether it was given? The store knows
    /// whether it still waits.
    pub fn may_have_forgotten(&self, id: MessageId) -> bool {
        let state = self.state.lock();
        state.delivered_ids.may_have_forgotten(id, REMEMBERED_IDS)
            && !state.unacknowledged_ids.contains(id)
    }

    /// The store could not be read: until `resume_backlog`, saved messages wait there, so that none of them overtakes
    /// the backlog, and others pass.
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

    /// The store is asked once more.
    pub fn resume_backlog(&self) {
        let mut state = self.state.lock();
        if let Backlog::StoreDown { again } = state.backlog {
            state.backlog = Backlog::Reading {
                live: LiveBuffer::default(),
                again,
            };
        }
    }

    /// The store had nothing more. Gives what came meanwhile, in its order, and is live again; false
    /// when there may be more in the store: read on.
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

    /// Puts what stood behind something else, in its order. Where the session has ended, or ends by this, the rest is
    /// disposed of with what is in its mailbox.
    pub(super) fn put_live(
        &self,
        state: &mut State,
        behind: impl IntoIterator<Item = Arc<Delivery>>,
    ) {
        for delivery in behind {
            if state.end.is_some() || self.put_now(state, delivery.clone()) == Put::Full {
                state.queue.push_back(delivery);
            }
        }
    }
}

impl State {
    /// What it still holds may be older than all that it remembers.
    pub(super) fn was_given(&self, id: MessageId) -> bool {
        self.delivered_ids.contains(id) || self.unacknowledged_ids.contains(id)
    }

    /// False when it was given before.
    fn record_delivered(&mut self, delivery: &Delivery) -> bool {
        let Some(id) = delivery.saved else {
            return true;
        };
        if !self.delivered_ids.insert(id) {
            return delivery.asked_for;
        }
        self.delivered_ids.keep_last(REMEMBERED_IDS);
        self.unacknowledged_ids.insert(id);
        true
    }
}

#[cfg(test)]
mod tests;
