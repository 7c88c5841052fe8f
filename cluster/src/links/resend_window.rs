//! Peer messages for one node: those that wait, and those that were sent and not confirmed.
//!
//! Peer messages are numbered from 1 on, over all connections and for as long as this process lives; a number
//! is never given twice. Whoever receives takes numbers that grow and passes over the others, so what is
//! sent again after a broken connection is taken once. A gap is what came back in between.

use std::collections::VecDeque;

use bytes::Bytes;
use parking_lot::Mutex;
use tokio::sync::Notify;

use super::frame::{self, FrameKind};
use crate::EncodedMessage;

/// So much is copied under the lock, so that senders never wait long for it.
const SLICE_BYTES: usize = 64 * 1024;
/// Peer messages from this size on are not copied: the channel reads them where they are.
const LARGE_BYTES: usize = 64 * 1024;
/// A queue that was long gives its memory back when it is short.
const KEPT_PLACES: usize = 4096;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ResendBounds {
    pub messages: usize,
    pub bytes: usize,
}

/// Counts of all peer messages, by their outcome.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Tally {
    pub sent: u64,
    pub confirmed: u64,
    pub resent: u64,
    pub came_back: u64,
}

pub struct ResendWindow {
    bounds: ResendBounds,
    /// Short sections on the path of messages: a lock that is not async.
    state: Mutex<State>,
    /// The writer waits here while `is_idle`.
    wake: Notify,
}

struct State {
    /// The unconfirmed first, then those that wait.
    messages: VecDeque<Bytes>,
    bytes: usize,
    /// The number of the first of them.
    first: u64,
    /// So many of them went out on the present connection.
    sent: usize,
    /// The highest number that ever went out.
    highest: u64,
    /// The start of the receiver for which these peer messages are.
    to: Option<u64>,
    is_idle: bool,
    tally: Tally,
}

impl ResendWindow {
    pub fn new(bounds: ResendBounds) -> ResendWindow {
        let state = State {
            messages: VecDeque::new(),
            bytes: 0,
            first: 1,
            sent: 0,
            highest: 0,
            to: None,
            is_idle: false,
            tally: Tally::default(),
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

    /// A connection to this start of the receiver, who has everything up to `last`. What comes back was
    /// meant for an earlier start.
    pub fn connected(&self, incarnation: u64, last: u64) -> Vec<EncodedMessage> {
        let mut state = self.state.lock();
        let is_other = state.to.is_some_and(|to| to != incarnation);
        state.to = Some(incarnation);
        if is_other {
            return state.take_all();
        }
        let highest = state.highest;
        let confirmed = state.take_confirmed(last.min(highest));
        // It knows numbers that were never given: a start of ours with the same time. They are passed over.
        let above = last.saturating_add(1);
        state.first = state.first.max(above);
        state.sent = 0;
        drop(state);
        drop(confirmed);
        Vec::new()
    }

    /// Everything that waits for the node, sent or not.
    pub fn take_back(&self) -> Vec<EncodedMessage> {
        self.state.lock().take_all()
    }

    /// The next connection is for whoever answers: the node is not connected, and the start that was known is over.
    pub fn forget_receiver(&self) {
        self.state.lock().to = None;
    }

    pub fn confirmed(&self, last: u64) {
        let mut state = self.state.lock();
        let last = last.min(state.highest);
        let confirmed = state.take_confirmed(last);
        drop(state);
        // Their memory is given back when others may have the lock.
        drop(confirmed);
    }

    /// Appends frames to `out` until it has `most` bytes. A large peer message's body comes back, to be written
    /// after `out`.
    pub fn fill(&self, out: &mut Vec<u8>, most: usize) -> Option<Bytes> {
        loop {
            let slice = out.len().saturating_add(SLICE_BYTES).min(most);
            let mut state = self.state.lock();
            while out.len() < slice {
                let message = state.messages.get(state.sent)?;
                let number = state.first + state.sent as u64;
                out.extend_from_slice(&frame::header(FrameKind::Message, number, message.len()));
                let large = (message.len() >= LARGE_BYTES).then(|| message.clone());
                if large.is_none() {
                    out.extend_from_slice(message);
                }
                state.went_out(number);
                if large.is_some() {
                    return large;
                }
            }
            if out.len() >= most {
                return None;
            }
        }
    }

    /// Waits for something to send; returns at once when there is something.
    pub async fn until_some(&self) {
        {
            let mut state = self.state.lock();
            if state.sent < state.messages.len() {
                return;
            }
            state.is_idle = true;
        }
        self.wake.notified().await;
    }

    /// Wakes the writer for another reason.
    pub fn poke(&self) {
        self.wake.notify_one();
    }

    /// Peer messages and bytes, and what became of the others.
    pub fn status(&self) -> (usize, usize, Tally) {
        let state = self.state.lock();
        (state.messages.len(), state.bytes, state.tally)
    }
}

impl State {
    fn went_out(&mut self, number: u64) {
        self.sent += 1;
        if number > self.highest {
            self.highest = number;
            self.tally.sent += 1;
        } else {
            self.tally.resent += 1;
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
        self.tally.confirmed += count as u64;
        self.shrink();
        confirmed
    }

    fn take_all(&mut self) -> Vec<EncodedMessage> {
        let messages: Vec<EncodedMessage> = self.messages.drain(..).map(EncodedMessage).collect();
        // No number of these is given again: it may have arrived.
        self.first += messages.len() as u64;
        (self.sent, self.bytes) = (0, 0);
        self.tally.came_back += messages.len() as u64;
        self.shrink();
        messages
    }

    fn shrink(&mut self) {
        if self.messages.capacity() > KEPT_PLACES && self.messages.len() < KEPT_PLACES / 4 {
            self.messages.shrink_to(KEPT_PLACES);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::links::frame::Frames;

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

    /// The numbers and bodies that go out now.
    fn out(outbox: &ResendWindow) -> Vec<(u64, String)> {
        let mut bytes = Vec::new();
        assert!(outbox.fill(&mut bytes, usize::MAX).is_none());
        let mut frames = Frames::of(&bytes);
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
    fn after_a_break_the_unconfirmed_go_again_from_the_receivers_last() {
        let outbox = outbox(10, 1000);
        assert!(outbox.connected(5, 0).is_empty());
        push_all(&outbox, &["a", "b", "c"]);
        assert_eq!(out(&outbox).len(), 3);
        outbox.confirmed(1);
        push(&outbox, "d");
        assert!(outbox.connected(5, 2).is_empty());
        assert_eq!(out(&outbox), [(3, "c".into()), (4, "d".into())]);
        outbox.confirmed(4);
        let tally = Tally {
            sent: 4,
            confirmed: 4,
            resent: 1,
            came_back: 0,
        };
        assert_eq!(outbox.status(), (0, 0, tally));
    }

    #[test]
    fn a_receiver_that_began_anew_gives_everything_back_and_numbers_go_on() {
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
    fn what_waited_for_nobody_yet_goes_to_the_first_who_answers() {
        let outbox = outbox(10, 1000);
        push(&outbox, "a");
        assert!(outbox.connected(5, 0).is_empty());
        assert_eq!(out(&outbox), [(1, "a".into())]);
    }

    #[test]
    fn after_gone_nothing_is_sent_twice_under_one_number() {
        let outbox = outbox(10, 1000);
        outbox.connected(5, 0);
        push_all(&outbox, &["a", "b"]);
        out(&outbox);
        assert_eq!(texts(outbox.take_back()), ["a", "b"]);
        push(&outbox, "c");
        assert_eq!(out(&outbox), [(3, "c".into())]);
        // A late word about the earlier ones changes nothing.
        outbox.confirmed(2);
        assert_eq!(outbox.status().0, 1);
        // The receiver had only the first when the connection broke.
        assert!(outbox.connected(5, 1).is_empty());
        assert_eq!(out(&outbox), [(3, "c".into())]);
    }

    #[test]
    fn both_bounds_hold_and_count_the_unconfirmed() {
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
    fn confirmations_that_lie_do_no_harm() {
        let outbox = outbox(10, 1000);
        outbox.connected(5, 0);
        push(&outbox, "a");
        outbox.confirmed(u64::MAX);
        assert_eq!(outbox.status().0, 1, "it never went out");
        out(&outbox);
        outbox.confirmed(u64::MAX);
        assert_eq!(outbox.status().0, 0);
        outbox.connected(5, 100);
        push(&outbox, "b");
        assert_eq!(
            out(&outbox),
            [(101, "b".into())],
            "numbers that the receiver knows are passed over"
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
