//! Lets writes that no person waits for share a commit (delivery: deferred-writes).
//!
//! Such writes wait here, before they reach the store. They form a *round*, which ends with the next
//! write that does not wait, or at its deadline. The store then finds all of them queued together.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::{Instant, timeout_at};
use xmpp_core::{BareJid, ChildRef, Kind, Stanza, ns};

use crate::Router;
use crate::session::Session;

/// The length of a round. It leaves the timer and the commit 5 of the promised 50 ms.
const ROUND: Duration = Duration::from_millis(45);
/// Sharing is likely if this many writes have arrived within `BUSY_PERIOD`.
const BUSY_WRITES: usize = 8;
const BUSY_PERIOD: Duration = Duration::from_secs(1);
/// Writes that are closer together have one cause, and count as one.
const BURST: Duration = Duration::from_millis(5);
/// A JID that is due two results within this time is probably a program that awaits each.
const LOOP_MILLIS: u32 = 300;
/// The number of hash buckets of JIDs. A collision only ends a round early.
const BUCKETS: usize = 4_096;

/// The namespaces of the children that give a receipt or a marker no content.
const WITHOUT_CONTENT: [&str; 9] = [
    ns::RECEIPTS,
    ns::CHAT_MARKERS,
    ns::HINTS,
    ns::STANZA_ID,
    ns::DISPLAYED,
    ns::CHAT_STATES,
    ns::DELAY,
    ns::MUC_USER,
    ns::OCCUPANT_ID,
];

/// The writes that are waiting on this node.
pub struct DeferredWrites {
    created: Instant,
    state: Mutex<State>,
    released: Notify,
}

/// A write's place in a round.
#[derive(Debug, Clone, Copy)]
pub struct Deferral {
    round: u32,
    deadline: Instant,
}

struct State {
    /// The number of the open round, or else of the next.
    round: u32,
    /// `None` unless a round is open.
    deadline: Option<Instant>,
    /// The times of the latest writes, oldest first.
    arrivals: [Option<Instant>; BUSY_WRITES],
    /// The latest deferrable write for the JIDs of each bucket.
    latest: Box<[Option<LatestWrite>]>,
}

#[derive(Clone, Copy)]
struct LatestWrite {
    /// `None` if it did not wait.
    round: Option<u32>,
    /// Milliseconds since `created`, modulo 2^32.
    time: u32,
}

impl Default for DeferredWrites {
    fn default() -> DeferredWrites {
        DeferredWrites {
            created: Instant::now(),
            state: Mutex::new(State {
                round: 0,
                deadline: None,
                arrivals: [None; BUSY_WRITES],
                latest: vec![None; BUCKETS].into(),
            }),
            released: Notify::new(),
        }
    }
}

impl DeferredWrites {
    /// Decides whether a write waits. `awaited_by` is the bare JID that learns of its result.
    pub fn defer(&self, awaited_by: &str) -> Option<Deferral> {
        let mut hasher = DefaultHasher::new();
        awaited_by.hash(&mut hasher);
        let (now, mut state) = (Instant::now(), self.state.lock());
        if state.deadline.is_some_and(|deadline| deadline <= now) {
            self.end_round(&mut state);
        }
        let (round, time) = (state.round, (now - self.created).as_millis() as u32);
        let bucket = hasher.finish() as usize % BUCKETS;
        // A program cannot have reacted to a write that is still waiting.
        let is_in_loop = state.latest[bucket].is_some_and(|previous| {
            time.wrapping_sub(previous.time) < LOOP_MILLIS && previous.round != Some(round)
        });
        let is_busy = state.arrivals[0].is_some_and(|oldest| now - oldest < BUSY_PERIOD);
        state.record_arrival(now);
        let waits_in = (is_busy && !is_in_loop).then_some(round);
        state.latest[bucket] = Some(LatestWrite {
            round: waits_in,
            time,
        });
        waits_in.map(|round| Deferral {
            round,
            deadline: *state.deadline.get_or_insert(now + ROUND),
        })
    }

    /// Waits until a write must go to the store. One that is not deferred takes the others with it.
    pub async fn until_due(&self, deferral: Option<Deferral>) {
        let Some(Deferral { round, deadline }) = deferral else {
            return self.release();
        };
        let released = self.released.notified();
        let is_open = self.state.lock().round == round;
        if is_open && timeout_at(deadline, released).await.is_err() {
            let mut state = self.state.lock();
            if state.round == round {
                self.end_round(&mut state);
            }
        }
    }

    /// Ends the open round. Call it just before a write that does not wait.
    pub fn release(&self) {
        let mut state = self.state.lock();
        state.record_arrival(Instant::now());
        self.end_round(&mut state);
    }

    fn end_round(&self, state: &mut State) {
        if state.deadline.take().is_some() {
            state.round = state.round.wrapping_add(1);
            self.released.notify_waiters();
        }
    }
}

impl State {
    fn record_arrival(&mut self, now: Instant) {
        if self.arrivals[BUSY_WRITES - 1].is_none_or(|newest| now - newest >= BURST) {
            self.arrivals.rotate_left(1);
            self.arrivals[BUSY_WRITES - 1] = Some(now);
        }
    }
}

impl Router {
    /// Returns the writes that are waiting to share a commit.
    pub fn deferred_writes(&self) -> &DeferredWrites {
        &self.deferred_writes
    }

    /// Ends the wait of a session's deferred writes, including its markers in `room`.
    pub fn hurry_writes(self: &Arc<Self>, session: &Session, room: Option<&BareJid>) {
        if session.inbound.is_empty() {
            return;
        }
        self.deferred_writes.release();
        if let Some((rooms, room)) = self.modules().rooms.as_ref().zip(room)
            && session.inbound.pending().0 > 0
        {
            rooms.hurry(room, session, self);
        }
    }
}

/// Returns whether the stanza is a receipt (XEP-0184) or a marker (XEP-0333), and nothing more.
pub fn is_receipt_or_marker(stanza: &Stanza) -> bool {
    let has_content =
        |child: ChildRef<'_>| child.name != "thread" && !WITHOUT_CONTENT.contains(&child.ns);
    let confirms = |child: ChildRef<'_>| {
        matches!(child.name, "received" | "displayed" | "acknowledged") && child.ns != ns::DISPLAYED
    };
    stanza.kind == Kind::Message
        && !stanza.payload.children().any(has_content)
        && stanza.payload.children().any(confirms)
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt;
    use tokio::time::sleep;

    use super::*;

    async fn busy() -> DeferredWrites {
        let writes = DeferredWrites::default();
        for _ in 0..BUSY_WRITES {
            writes.release();
            sleep(2 * BURST).await;
        }
        writes
    }

    #[tokio::test(start_paused = true)]
    async fn write_waits_for_the_next_one_or_for_the_deadline() {
        let writes = busy().await;
        let (receipt, marker) = (writes.defer("romeo@a"), writes.defer("romeo@a"));
        assert!(writes.until_due(receipt).now_or_never().is_none());
        writes.release();
        assert!(writes.until_due(marker).now_or_never().is_some());

        let begun = Instant::now();
        writes.until_due(writes.defer("juliet@a")).await;
        assert_eq!(begun.elapsed(), ROUND);
    }

    #[tokio::test(start_paused = true)]
    async fn nothing_waits_on_a_quiet_node() {
        let writes = busy().await;
        sleep(BUSY_PERIOD).await;
        assert!(writes.defer("romeo@a").is_none());
    }

    #[tokio::test(start_paused = true)]
    async fn loop_waits_at_most_once() {
        let writes = busy().await;
        let begun = Instant::now();
        for _ in 0..100 {
            writes.release();
            writes.until_due(writes.defer("bot@a")).await;
        }
        assert_eq!(begun.elapsed(), ROUND);
    }

    #[tokio::test(start_paused = true)]
    async fn loop_does_not_join_the_rounds_of_others() {
        let writes = busy().await;
        writes.until_due(writes.defer("bot@a")).await;
        assert!(writes.defer("bot@a").is_none());
        assert!(writes.defer("romeo@a").is_some());
        assert!(writes.defer("bot@a").is_none());
    }

    #[test]
    fn any_content_prevents_a_delay() {
        let waits = |children: &str| {
            let xml = format!("<message to='juliet@a'>{children}</message>");
            is_receipt_or_marker(&Stanza::read_trusted(xml.as_bytes()).expect("a stanza"))
        };
        let receipt = "<received xmlns='urn:xmpp:receipts' id='1'/><store xmlns='urn:xmpp:hints'/>";
        assert!(waits(receipt));
        assert!(waits(
            "<displayed xmlns='urn:xmpp:chat-markers:0' id='1'/><thread>t</thread>"
        ));
        assert!(!waits("<request xmlns='urn:xmpp:receipts'/>"));
        for content in [
            "<body>a</body>",
            "<reactions xmlns='urn:xmpp:reactions:0'/>",
            "<x xmlns='y'/>",
        ] {
            assert!(!waits(&format!("{receipt}{content}")), "{content}");
        }
    }
}
