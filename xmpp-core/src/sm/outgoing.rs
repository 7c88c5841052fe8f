//! The queue of sent but unacknowledged stanzas.

use std::collections::VecDeque;

use crate::ns;
use crate::stream_error::{StreamCondition, StreamError};
use crate::xml::element::Element;

/// Number of stanzas after which another `<r/>` is due, even if more output is pending.
const REQUEST_AFTER_STANZAS: usize = 32;
/// Number of bytes after which another `<r/>` is due.
const REQUEST_AFTER_BYTES: usize = 64 * 1024;

/// The stanzas that the peer has not acknowledged, in order. Stanzas are numbered when they are
/// written, starting with 1 after `<enabled/>` (delivery: numbered-when-written).
///
/// The item type is generic, and the caller supplies each item's size.
#[derive(Debug)]
pub struct Outgoing<T> {
    queue: VecDeque<(T, usize)>,
    bytes: usize,
    /// `h` of the last acknowledgement: the number of the stanza before the first in the queue.
    acknowledged: u32,
    /// Total number of acknowledged stanzas, which distinguishes an old `h` from one that is too
    /// high.
    ever_acknowledged: u64,
    max_stanzas: usize,
    max_bytes: usize,
    /// Stanzas written since the last `<r/>`.
    unrequested: usize,
    unrequested_bytes: usize,
    /// Whether an `<r/>` is outstanding.
    requested: bool,
}

/// The error that the peer acknowledged more stanzas than were sent (XEP-0198 section 6).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct HandledTooHigh {
    /// The count that the peer reported.
    pub h: u32,
    /// The number of stanzas sent, modulo 2^32.
    pub sent: u32,
}

impl<T> Outgoing<T> {
    /// Creates an empty queue with limits in stanzas and bytes.
    pub fn new(max_stanzas: usize, max_bytes: usize) -> Outgoing<T> {
        Outgoing {
            queue: VecDeque::new(),
            bytes: 0,
            acknowledged: 0,
            ever_acknowledged: 0,
            max_stanzas,
            max_bytes,
            unrequested: 0,
            unrequested_bytes: 0,
            requested: false,
        }
    }

    /// Creates an empty queue that continues from another queue's [`Outgoing::counts`]. The caller
    /// pushes the unacknowledged stanzas again.
    pub fn continued(max_stanzas: usize, max_bytes: usize, counts: (u32, u64)) -> Outgoing<T> {
        let (acknowledged, ever_acknowledged) = counts;
        Outgoing {
            acknowledged,
            ever_acknowledged,
            ..Outgoing::new(max_stanzas, max_bytes)
        }
    }

    /// Returns the `h` of the last acknowledgement, and the total number of acknowledged stanzas.
    pub fn counts(&self) -> (u32, u64) {
        (self.acknowledged, self.ever_acknowledged)
    }

    /// Returns whether a limit is reached. If so, write no stanza until some are acknowledged.
    pub fn is_full(&self) -> bool {
        self.queue.len() >= self.max_stanzas || self.bytes >= self.max_bytes
    }

    /// Queues a stanza that is being written, and returns its number. Check `is_full` first: only
    /// the last stanza may exceed the byte limit.
    pub fn push(&mut self, item: T, bytes: usize) -> u32 {
        self.queue.push_back((item, bytes));
        self.bytes += bytes;
        self.unrequested += 1;
        self.unrequested_bytes += bytes;
        self.sent()
    }

    /// Removes and returns, in order, the stanzas that the `h` of `<a/>` or `<resume/>`
    /// acknowledges. A repeated or older `h` acknowledges nothing.
    pub fn acked(&mut self, h: u32) -> Result<Vec<T>, HandledTooHigh> {
        let newly = h.wrapping_sub(self.acknowledged) as usize;
        if newly > self.queue.len() {
            let distance_back = self.acknowledged.wrapping_sub(h);
            // Counts wrap, so a value up to half the range earlier is treated as old.
            let is_old = u64::from(distance_back) <= self.ever_acknowledged.min(1 << 31);
            return if is_old {
                Ok(Vec::new())
            } else {
                Err(HandledTooHigh {
                    h,
                    sent: self.sent(),
                })
            };
        }
        self.acknowledged = h;
        self.ever_acknowledged += newly as u64;
        self.requested = false;
        let taken: Vec<_> = self.queue.drain(..newly).collect();
        self.bytes -= taken.iter().map(|(_, bytes)| bytes).sum::<usize>();
        if self.queue.is_empty() {
            // An idle session keeps no queue.
            self.queue = VecDeque::new();
        }
        Ok(taken.into_iter().map(|(item, _)| item).collect())
    }

    /// Resumes on a new connection, and returns the stanzas that `h` acknowledges. The caller
    /// resends the rest (`iter`), which keep their numbers.
    pub fn resume(&mut self, h: u32) -> Result<Vec<T>, HandledTooHigh> {
        let taken = self.acked(h)?;
        self.requested = false;
        self.unrequested = self.queue.len();
        self.unrequested_bytes = self.bytes;
        Ok(taken)
    }

    /// Returns whether an `<r/>` is due, and if so records it as sent.
    ///
    /// `idle` means that there is no more output for the moment. A request is then due unless one
    /// is outstanding, so a busy stream carries one per batch and a silent peer gets no repeated
    /// requests.
    pub fn take_request(&mut self, idle: bool) -> bool {
        let many = self.unrequested >= REQUEST_AFTER_STANZAS
            || self.unrequested_bytes >= REQUEST_AFTER_BYTES;
        let last = idle && !self.requested && self.unrequested > 0;
        if many || last {
            self.unrequested = 0;
            self.unrequested_bytes = 0;
            self.requested = true;
        }
        many || last
    }

    /// Returns the number of the last stanza written.
    pub fn sent(&self) -> u32 {
        self.acknowledged.wrapping_add(self.queue.len() as u32)
    }

    /// Returns the number of unacknowledged stanzas.
    pub fn len(&self) -> usize {
        self.queue.len()
    }

    /// Returns the total size of the unacknowledged stanzas.
    pub fn bytes(&self) -> usize {
        self.bytes
    }

    /// Returns whether all stanzas are acknowledged.
    pub fn is_empty(&self) -> bool {
        self.queue.is_empty()
    }

    /// Iterates over the unacknowledged stanzas, oldest first.
    pub fn iter(&self) -> impl Iterator<Item = &T> {
        self.queue.iter().map(|(item, _)| item)
    }

    /// Like [`Outgoing::iter`], to replace stanzas. Each keeps its number and its counted size.
    pub fn iter_mut(&mut self) -> impl Iterator<Item = &mut T> {
        self.queue.iter_mut().map(|(item, _)| item)
    }

    /// Consumes the queue when the session ends, yielding the unacknowledged stanzas in order.
    pub fn into_items(self) -> impl Iterator<Item = T> {
        self.queue.into_iter().map(|(item, _)| item)
    }
}

impl HandledTooHigh {
    /// Returns the error that closes the stream (XEP-0198 section 6).
    pub fn stream_error(self) -> StreamError {
        let HandledTooHigh { h, sent } = self;
        let extra = Element::new("handled-count-too-high", ns::SM)
            .attr("h", h.to_string())
            .attr("send-count", sent.to_string());
        StreamError::new(StreamCondition::UndefinedCondition)
            .with_text(format!(
                "You acknowledged {h} stanzas, but only {sent} were sent so far."
            ))
            .with_extra(extra)
    }
}

#[cfg(test)]
mod tests {
    use std::collections::VecDeque;

    use proptest::prelude::*;

    use super::*;

    fn outgoing(items: &[u32]) -> Outgoing<u32> {
        let mut outgoing = Outgoing::new(1_000, 1_000_000);
        for item in items {
            outgoing.push(*item, 10);
        }
        outgoing
    }

    #[test]
    fn numbers_begin_with_one_and_acknowledgements_drain_in_order() {
        let mut outgoing = Outgoing::new(10, 1_000);
        assert_eq!(
            [
                outgoing.push('a', 1),
                outgoing.push('b', 2),
                outgoing.push('c', 3)
            ],
            [1, 2, 3]
        );
        assert_eq!(outgoing.acked(0), Ok(vec![]));
        assert_eq!(outgoing.acked(2), Ok(vec!['a', 'b']));
        assert_eq!(
            (outgoing.len(), outgoing.bytes(), outgoing.sent()),
            (1, 3, 3)
        );
        assert_eq!(outgoing.acked(2), Ok(vec![]), "a repeated acknowledgement");
        assert_eq!(outgoing.acked(1), Ok(vec![]), "an older one");
        assert_eq!(outgoing.into_items().collect::<Vec<_>>(), ['c']);
    }

    #[test]
    fn acknowledging_unsent_stanzas_fails() {
        let mut outgoing = outgoing(&[1, 2, 3]);
        assert_eq!(outgoing.acked(4), Err(HandledTooHigh { h: 4, sent: 3 }));
        assert_eq!(
            outgoing.acked(u32::MAX),
            Err(HandledTooHigh {
                h: u32::MAX,
                sent: 3
            })
        );
        assert_eq!(
            outgoing.acked(3),
            Ok(vec![1, 2, 3]),
            "an error leaves the queue unchanged"
        );
        assert_eq!(outgoing.acked(4), Err(HandledTooHigh { h: 4, sent: 3 }));
        assert_eq!(
            outgoing.acked(u32::MAX),
            Err(HandledTooHigh {
                h: u32::MAX,
                sent: 3
            })
        );
        let error = HandledTooHigh { h: 10, sent: 8 }.stream_error();
        assert_eq!(
            String::from_utf8(error.to_xml()).expect("text"),
            "<stream:error><undefined-condition xmlns='urn:ietf:params:xml:ns:xmpp-streams'/>\
             <text xmlns='urn:ietf:params:xml:ns:xmpp-streams' xml:lang='en'>\
             You acknowledged 10 stanzas, but only 8 were sent so far.</text>\
             <handled-count-too-high xmlns='urn:xmpp:sm:3' h='10' send-count='8'/></stream:error>"
        );
    }

    #[test]
    fn transferred_queue_keeps_its_numbering() {
        let mut original = outgoing(&[1, 2, 3]);
        assert_eq!(original.resume(1), Ok(vec![1]));
        let mut continued = Outgoing::continued(10, 1_000, original.counts());
        original
            .into_items()
            .for_each(|item| _ = continued.push(item, 10));
        assert_eq!(continued.sent(), 3);
        assert_eq!(continued.acked(0), Ok(vec![]), "an older one");
        assert_eq!(continued.acked(2), Ok(vec![2]));
        assert!(continued.acked(4).is_err());
    }

    #[test]
    fn counts_wrap() {
        let mut outgoing = outgoing(&[]);
        outgoing.acknowledged = u32::MAX - 1;
        outgoing.ever_acknowledged = u64::from(u32::MAX) - 1;
        assert_eq!(
            [
                outgoing.push(1, 1),
                outgoing.push(2, 1),
                outgoing.push(3, 1)
            ],
            [u32::MAX, 0, 1]
        );
        assert_eq!(outgoing.acked(2), Err(HandledTooHigh { h: 2, sent: 1 }));
        assert_eq!(outgoing.acked(0), Ok(vec![1, 2]));
        assert_eq!(
            outgoing.acked(u32::MAX - 5),
            Ok(vec![]),
            "an older one, across the wrap"
        );
        assert_eq!(outgoing.acked(1), Ok(vec![3]));
    }

    #[test]
    fn stanza_and_byte_limits_are_enforced() {
        let mut by_count = Outgoing::new(2, 1_000);
        by_count.push((), 1);
        assert!(!by_count.is_full());
        by_count.push((), 1);
        assert!(by_count.is_full());
        assert_eq!(by_count.acked(1).map(|taken| taken.len()), Ok(1));
        assert!(!by_count.is_full());
        let mut by_bytes = Outgoing::new(100, 10);
        by_bytes.push((), 11);
        assert!(by_bytes.is_full());
    }

    #[test]
    fn a_request_per_batch_and_one_at_a_time() {
        let mut outgoing = outgoing(&[1, 2]);
        assert!(!outgoing.take_request(false), "more is coming");
        assert!(outgoing.take_request(true));
        assert!(!outgoing.take_request(true), "nothing was written since");
        outgoing.push(3, 10);
        assert!(!outgoing.take_request(true), "a request is outstanding");
        assert_eq!(outgoing.acked(2), Ok(vec![1, 2]));
        assert!(outgoing.take_request(true));
        outgoing.push(4, REQUEST_AFTER_BYTES);
        assert!(
            outgoing.take_request(false),
            "too much to wait for the end of the batch"
        );
        for item in 0..REQUEST_AFTER_STANZAS as u32 {
            assert!(!outgoing.take_request(false));
            outgoing.push(item, 1);
        }
        assert!(outgoing.take_request(false));
        assert!(
            !Outgoing::<u32>::new(1, 1).take_request(true),
            "nothing was ever written"
        );
    }

    #[test]
    fn resumption_keeps_numbers_and_repeats_the_request() {
        let mut outgoing = outgoing(&[1, 2, 3]);
        assert!(outgoing.take_request(true));
        assert_eq!(outgoing.resume(1), Ok(vec![1]));
        assert_eq!(outgoing.iter().copied().collect::<Vec<_>>(), [2, 3]);
        assert!(
            outgoing.take_request(true),
            "the request was lost with the old connection"
        );
        assert_eq!(outgoing.push(4, 10), 4);
        assert_eq!(outgoing.acked(4), Ok(vec![2, 3, 4]));
        assert!(outgoing.resume(5).is_err());
    }

    proptest! {
        /// Compares the queue with a model that never wraps, for any initial count and any sequence
        /// of writes and acknowledgements.
        #[test]
        fn queue_matches_the_model(start in any::<u32>(), steps in prop::collection::vec((0..6u32, 0..8u32), 0..60)) {
            let mut outgoing = outgoing(&[]);
            outgoing.acknowledged = start;
            let mut model: VecDeque<u64> = VecDeque::new();
            let mut sent = 0u64;
            let mut acknowledged = 0u64;
            for (writes, h) in steps {
                for _ in 0..writes {
                    sent += 1;
                    model.push_back(sent);
                    outgoing.push(sent as u32, 1);
                }
                // From two below what was acknowledged to above what was sent.
                let h = acknowledged as i64 - 2 + i64::from(h);
                let taken = outgoing.acked(start.wrapping_add(h as u32));
                if h > sent as i64 || h < 0 {
                    prop_assert!(taken.is_err());
                } else {
                    let count = (h as u64).saturating_sub(acknowledged);
                    let expected: Vec<u32> = model.drain(..count as usize).map(|item| item as u32).collect();
                    prop_assert_eq!(taken, Ok(expected));
                    acknowledged = acknowledged.max(h as u64);
                }
                prop_assert_eq!(outgoing.len(), model.len());
                prop_assert_eq!(outgoing.bytes(), model.len());
            }
        }
    }
}
