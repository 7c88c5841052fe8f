//! The outgoing peer messages for one node: queued, or sent but not yet acknowledged.
//!
//! Messages are numbered from 1, across all connections of this process, and a number is never
//! reused. The receiver accepts only increasing numbers, so a message retransmitted after a
//! reconnect is delivered once. A gap in the numbers stands for messages that were returned to the
//! sender.

use std::collections::VecDeque;

use bytes::Bytes;
use parking_lot::Mutex;
use tokio::sync::Notify;

use super::frame::{self, FrameKind};
use crate::EncodedMessage;

/// Bytes copied per lock acquisition, so that senders are never blocked for long.
const COPY_PER_LOCK_BYTES: usize = 64 * 1024;
/// Messages of at least this size are written directly from their own buffer, without a copy.
const LARGE_BYTES: usize = 64 * 1024;
/// Capacity to which the queue shrinks once it is short again.
const RETAINED_CAPACITY: usize = 4096;

/// Limits on the queued and unacknowledged peer messages for one node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ResendBounds {
    /// Maximum number of messages.
    pub messages: usize,
    /// Maximum total size of the messages.
    pub bytes: usize,
}

/// Peer message counters, by outcome.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct MessageCounters {
    pub sent: u64,
    pub confirmed: u64,
    pub resent: u64,
    pub returned: u64,
}

pub struct ResendWindow {
    bounds: ResendBounds,
    /// A synchronous mutex, because the critical sections are short and on the message path.
    state: Mutex<State>,
    /// Wakes the writer, which waits here while `is_idle` is set.
    wake: Notify,
}

struct State {
    /// Unacknowledged messages, followed by unsent ones.
    messages: VecDeque<Bytes>,
    bytes: usize,
    /// Sequence number of the first element of `messages`.
    first: u64,
    /// How many of `messages` were sent on the current connection.
    sent: usize,
    /// The highest sequence number ever sent.
    highest: u64,
    /// The incarnation of the receiver for which these messages are intended.
    receiver_incarnation: Option<u64>,
    is_idle: bool,
    counters: MessageCounters,
}

impl ResendWindow {
    pub fn new(bounds: ResendBounds) -> ResendWindow {
        let state = State {
            messages: VecDeque::new(),
            bytes: 0,
            first: 1,
            sent: 0,
            highest: 0,
            receiver_incarnation: None,
            is_idle: false,
            counters: MessageCounters::default(),
        };
        ResendWindow {
            bounds,
            state: Mutex::new(state),
            wake: Notify::new(),
        }
    }

    pub fn push(&self, message: EncodedMessage) -> Result<(), EncodedMessage> {
        let mut state = self.state.lock();
        let bytes = message.0.len();
        let is_full = state.messages.len() >= self.bounds.messages
            || state.bytes.saturating_add(bytes) > self.bounds.bytes;
        if is_full || bytes > frame::BODY_MAX_BYTES {
            return Err(message);
        }
        state.bytes += bytes;
        state.messages.push_back(message.0);
        if std::mem::take(&mut state.is_idle) {
            drop(state);
            self.wake.notify_one();
        }
        Ok(())
    }

    /// Starts a new connection to `incarnation` of the receiver, which has received all messages up
    /// to `last`. Returns the messages that were intended for a different incarnation.
    pub fn connected(&self, incarnation: u64, last: u64) -> Vec<EncodedMessage> {
        let mut state = self.state.lock();
        let is_other = state
            .receiver_incarnation
            .is_some_and(|to| to != incarnation);
        state.receiver_incarnation = Some(incarnation);
        if is_other {
            return state.take_all();
        }
        let highest = state.highest;
        let confirmed = state.take_confirmed(last.min(highest));
        // The receiver may have seen numbers that this process never used, from an earlier process
        // with the same incarnation. Skip them.
        let above = last.saturating_add(1);
        state.first = state.first.max(above);
        state.sent = 0;
        drop(state);
        drop(confirmed);
        Vec::new()
    }

    /// Removes and returns all messages, sent or not.
    pub fn drain_all(&self) -> Vec<EncodedMessage> {
        self.state.lock().take_all()
    }

    /// Forgets the receiver's incarnation, so that the next connection gets the queue whichever
    /// incarnation accepts it. Called when the node is down and disconnected.
    pub fn forget_receiver(&self) {
        self.state.lock().receiver_incarnation = None;
    }

    pub fn confirmed(&self, last: u64) {
        let mut state = self.state.lock();
        let last = last.min(state.highest);
        let confirmed = state.take_confirmed(last);
        drop(state);
        // Free the messages after releasing the lock.
        drop(confirmed);
    }

    /// Appends frames to `out` until it holds `max` bytes. For a large message, appends only the
    /// header and returns the body, which must be written after `out`.
    pub fn fill(&self, out: &mut Vec<u8>, max: usize) -> Option<Bytes> {
        loop {
            let slice = out.len().saturating_add(COPY_PER_LOCK_BYTES).min(max);
            let mut state = self.state.lock();
            while out.len() < slice {
                let message = state.messages.get(state.sent)?;
                let number = state.first + state.sent as u64;
                out.extend_from_slice(&frame::header(FrameKind::Message, number, message.len()));
                let large = (message.len() >= LARGE_BYTES).then(|| message.clone());
                if large.is_none() {
                    out.extend_from_slice(message);
                }
                state.mark_sent(number);
                if large.is_some() {
                    return large;
                }
            }
            if out.len() >= max {
                return None;
            }
        }
    }

    /// Waits until there is a message to send. Returns immediately if there already is one.
    pub async fn until_pending(&self) {
        {
            let mut state = self.state.lock();
            if state.sent < state.messages.len() {
                return;
            }
            state.is_idle = true;
        }
        self.wake.notified().await;
    }

    /// Wakes the writer even if no message is queued.
    pub fn wake_writer(&self) {
        self.wake.notify_one();
    }

    /// Returns the number and total size of the held messages, and the counters.
    pub fn status(&self) -> (usize, usize, MessageCounters) {
        let state = self.state.lock();
        (state.messages.len(), state.bytes, state.counters)
    }
}

impl State {
    fn mark_sent(&mut self, number: u64) {
        self.sent += 1;
        if number > self.highest {
            self.highest = number;
            self.counters.sent += 1;
        } else {
            self.counters.resent += 1;
        }
    }

    fn take_confirmed(&mut self, last: u64) -> Vec<Bytes> {
        let count = last
            .saturating_add(1)
            .saturating_sub(self.first)
            .min(self.messages.len() as u64) as usize;
        let confirmed: Vec<Bytes> = self.messages.drain(..count).collect();
        self.bytes -= confirmed.iter().map(Bytes::len).sum::<usize>();
        self.first += count as u64;
        self.sent = self.sent.saturating_sub(count);
        self.counters.confirmed += count as u64;
        self.shrink();
        confirmed
    }

    fn take_all(&mut self) -> Vec<EncodedMessage> {
        let messages: Vec<EncodedMessage> = self.messages.drain(..).map(EncodedMessage).collect();
        // Never reuse these numbers: the messages may have arrived.
        self.first += messages.len() as u64;
        self.sent = 0;
        self.bytes = 0;
        self.counters.returned += messages.len() as u64;
        self.shrink();
        messages
    }

    fn shrink(&mut self) {
        if self.messages.capacity() > RETAINED_CAPACITY
            && self.messages.len() < RETAINED_CAPACITY / 4
        {
            self.messages.shrink_to(RETAINED_CAPACITY);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::links::frame::FrameDecoder;

    fn outbox(messages: usize, bytes: usize) -> ResendWindow {
        ResendWindow::new(ResendBounds { messages, bytes })
    }

    fn push(outbox: &ResendWindow, text: &'static str) {
        outbox
            .push(EncodedMessage(Bytes::from_static(text.as_bytes())))
            .unwrap();
    }

    fn push_all(outbox: &ResendWindow, texts: &[&'static str]) {
        texts.iter().for_each(|text| push(outbox, text));
    }

    /// Returns the numbers and bodies of the messages that would be sent now.
    fn out(outbox: &ResendWindow) -> Vec<(u64, String)> {
        let mut bytes = Vec::new();
        assert!(outbox.fill(&mut bytes, usize::MAX).is_none());
        let mut frames = FrameDecoder::from_bytes(&bytes);
        let mut all = Vec::new();
        while let Some(frame) = frames.next().unwrap() {
            all.push((
                frame.number,
                String::from_utf8(frame.body.to_vec()).unwrap(),
            ));
        }
        all
    }

    fn texts(messages: Vec<EncodedMessage>) -> Vec<String> {
        messages
            .iter()
            .map(|message| String::from_utf8(message.0.to_vec()).unwrap())
            .collect()
    }

    #[test]
    fn reconnect_resends_messages_after_the_last_received() {
        let outbox = outbox(10, 1000);
        assert!(outbox.connected(5, 0).is_empty());
        push_all(&outbox, &["a", "b", "c"]);
        assert_eq!(out(&outbox).len(), 3);
        outbox.confirmed(1);
        push(&outbox, "d");
        assert!(outbox.connected(5, 2).is_empty());
        assert_eq!(out(&outbox), [(3, "c".into()), (4, "d".into())]);
        outbox.confirmed(4);
        let counters = MessageCounters {
            sent: 4,
            confirmed: 4,
            resent: 1,
            returned: 0,
        };
        assert_eq!(outbox.status(), (0, 0, counters));
    }

    #[test]
    fn receiver_restart_returns_all_messages_and_numbering_continues() {
        let outbox = outbox(10, 1000);
        outbox.connected(5, 0);
        push_all(&outbox, &["a", "b"]);
        out(&outbox);
        push(&outbox, "waits");
        assert_eq!(texts(outbox.connected(6, 0)), ["a", "b", "waits"]);
        push(&outbox, "new");
        assert_eq!(out(&outbox), [(4, "new".into())]);
    }

    #[test]
    fn messages_queued_before_the_first_connection_are_sent_on_it() {
        let outbox = outbox(10, 1000);
        push(&outbox, "a");
        assert!(outbox.connected(5, 0).is_empty());
        assert_eq!(out(&outbox), [(1, "a".into())]);
    }

    #[test]
    fn numbers_of_returned_messages_are_not_reused() {
        let outbox = outbox(10, 1000);
        outbox.connected(5, 0);
        push_all(&outbox, &["a", "b"]);
        out(&outbox);
        assert_eq!(texts(outbox.drain_all()), ["a", "b"]);
        push(&outbox, "c");
        assert_eq!(out(&outbox), [(3, "c".into())]);
        // A late acknowledgement of the returned messages has no effect.
        outbox.confirmed(2);
        assert_eq!(outbox.status().0, 1);
        // The receiver had only the first when the connection broke.
        assert!(outbox.connected(5, 1).is_empty());
        assert_eq!(out(&outbox), [(3, "c".into())]);
    }

    #[test]
    fn count_and_size_limits_include_unacknowledged_messages() {
        let few = outbox(2, 1000);
        few.connected(5, 0);
        push_all(&few, &["a", "b"]);
        out(&few);
        assert!(few.push(EncodedMessage(Bytes::from_static(b"c"))).is_err());
        few.confirmed(1);
        push(&few, "c");

        let small = outbox(10, 10);
        push(&small, "12345678");
        assert!(
            small
                .push(EncodedMessage(Bytes::from_static(b"123")))
                .is_err()
        );
        push(&small, "12");
        let large = outbox(10, usize::MAX);
        assert!(
            large
                .push(EncodedMessage(Bytes::from(vec![
                    0;
                    frame::BODY_MAX_BYTES + 1
                ])))
                .is_err()
        );
    }

    #[test]
    fn acknowledgements_of_unsent_messages_are_harmless() {
        let outbox = outbox(10, 1000);
        outbox.connected(5, 0);
        push(&outbox, "a");
        outbox.confirmed(u64::MAX);
        assert_eq!(outbox.status().0, 1, "the message was never sent");
        out(&outbox);
        outbox.confirmed(u64::MAX);
        assert_eq!(outbox.status().0, 0);
        outbox.connected(5, 100);
        push(&outbox, "b");
        assert_eq!(
            out(&outbox),
            [(101, "b".into())],
            "numbers that the receiver has seen are skipped"
        );
    }

    #[test]
    fn a_large_message_is_not_copied() {
        let outbox = outbox(10, usize::MAX);
        let large = Bytes::from(vec![7; LARGE_BYTES]);
        push(&outbox, "a");
        outbox.push(EncodedMessage(large.clone())).unwrap();
        push(&outbox, "b");
        let mut bytes = Vec::new();
        let body = outbox.fill(&mut bytes, usize::MAX).unwrap();
        assert_eq!(body.as_ptr(), large.as_ptr());
        assert_eq!(bytes.len(), 2 * frame::HEADER_BYTES + 1);
        assert_eq!(out(&outbox), [(3, "b".into())]);
    }
}
