//! The engine of the chat, many-to-one and presence workloads: talkers send numbered stanzas, and
//! listeners count them.
//!
//! Each poll of a task writes one batch and uses as few reads as possible. Nothing is allocated per
//! message.

use std::future::poll_fn;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll, Waker};
use std::time::Duration;

use tokio::sync::watch;

use crate::error::Result;
use crate::mark::{self, Template};
use crate::measure::meter::Meter;
use crate::measure::sequence::Sequence;
use crate::pacing::Pacing;
use crate::xmpp::scan;
use crate::xmpp::session::Session;

/// Backpressure limit: a talker with this many unwritten bytes pauses until the server reads some.
const UNWRITTEN_MAX_BYTES: usize = 256 * 1024;
/// Timeout for the final acknowledgement.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(5);

/// State shared by a talker and its listeners.
#[derive(Default)]
pub struct Flow {
    sent: AtomicU64,
    /// A std mutex, because it is held for a few instructions and is uncontended with a single
    /// thread.
    gate: Mutex<Gate>,
}

#[derive(Default)]
struct Gate {
    arrived: u64,
    talker: Option<Waker>,
}

/// The pacing of a talker.
#[derive(Clone)]
pub enum Pace {
    /// Closed loop: `messages` are in flight at a time, and each is delivered `fan` times.
    Window { messages: u64, fan: u64 },
    /// Open loop: the talker's message `n` is message `n * flows + flow` of the schedule,
    /// regardless of the server's progress.
    Schedule {
        pacing: Pacing,
        flow: u64,
        flows: u64,
    },
}

pub struct Sender {
    pub session: Session,
    pub template: Template,
    pub flow: Arc<Flow>,
    pub meter: Arc<Meter>,
    pub pace: Pace,
}

pub struct Listener {
    session: Session,
    meter: Arc<Meter>,
    flows: Vec<Arc<Flow>>,
    tally: Tally,
    /// Intended send times of the messages read in this poll. A field only to reuse the allocation.
    batch: Vec<u64>,
}

/// A listener's results.
#[derive(Default)]
pub struct Tally {
    /// The flow number of the first entry in `sequences`.
    pub first: usize,
    pub sequences: Vec<Sequence>,
    pub unacknowledged: u64,
}

impl Flow {
    pub fn sent(&self) -> u64 {
        self.sent.load(Ordering::Relaxed)
    }

    /// Wakes the talker so that it checks for due messages.
    pub fn wake(&self) {
        let waker = self
            .gate
            .lock()
            .ok()
            .and_then(|mut gate| gate.talker.take());
        if let Some(waker) = waker {
            waker.wake();
        }
    }

    fn release(&self, arrived: u64) {
        let waker = self.gate.lock().ok().and_then(|mut gate| {
            gate.arrived += arrived;
            gate.talker.take()
        });
        if let Some(waker) = waker {
            waker.wake();
        }
    }

    /// Returns the number of deliveries so far, and registers the waker for the next change.
    fn arrived(&self, waker: &Waker) -> u64 {
        let Ok(mut gate) = self.gate.lock() else {
            return 0;
        };
        if !gate
            .talker
            .as_ref()
            .is_some_and(|talker| talker.will_wake(waker))
        {
            gate.talker = Some(waker.clone());
        }
        gate.arrived
    }
}

impl Sender {
    /// Sends until `stop` changes. Returns the number of unacknowledged stanzas.
    pub async fn run(mut self, mut stop: watch::Receiver<bool>) -> u64 {
        let outcome = tokio::select! {
            biased;
            outcome = poll_fn(|cx| self.poll(cx)) => outcome,
            _ = stop.changed() => Ok(()),
        };
        finish(self.session, outcome, &self.meter).await
    }

    /// Sends due messages. Returns `Ready` only with an error.
    fn poll(&mut self, cx: &mut Context<'_>) -> Poll<Result<()>> {
        loop {
            let Sender { session, meter, .. } = self;
            session.poll_stanzas(cx, |stanza, _| note_bounce(stanza, meter))?;
            let now = self.meter.now();
            let due = self.due(cx);
            self.write(due, now);
            match self.session.poll_flush(cx)? {
                Poll::Ready(()) if self.flow.sent() < due => {}
                _ => return Poll::Pending,
            }
        }
    }

    /// Returns how many messages should have been sent by now.
    fn due(&self, cx: &Context<'_>) -> u64 {
        let arrived = self.flow.arrived(cx.waker());
        let now = self.meter.now();
        let end = self.meter.end_of_sending();
        match &self.pace {
            Pace::Window { .. } if now >= end => self.flow.sent(),
            Pace::Window { messages, fan } => messages + arrived / fan,
            Pace::Schedule {
                pacing,
                flow,
                flows,
            } => pacing
                .due(now.min(end))
                .saturating_sub(*flow)
                .div_ceil(*flows),
        }
    }

    fn write(&mut self, due: u64, now: u64) {
        let begin = self.flow.sent();
        let mut number = begin;
        while number < due && self.session.outbox().unwritten_bytes() < UNWRITTEN_MAX_BYTES {
            let sent_at = match &self.pace {
                Pace::Window { .. } => now,
                Pace::Schedule {
                    pacing,
                    flow,
                    flows,
                } => pacing.time_of(number * flows + flow),
            };
            self.template
                .write(number, sent_at, self.session.outbox().stanza());
            if let Pace::Schedule { .. } = self.pace {
                self.meter.count_late(now, &[sent_at]);
            }
            self.session.request_acknowledgement_when_due();
            number += 1;
        }
        if number > begin {
            self.flow.sent.store(number, Ordering::Relaxed);
            self.meter.count_sent(number - begin);
        }
    }
}

impl Listener {
    /// Creates a listener for `flows`, which are numbered from `first`.
    pub fn new(
        session: Session,
        meter: Arc<Meter>,
        first: usize,
        flows: Vec<Arc<Flow>>,
    ) -> Listener {
        let sequences = flows.iter().map(|_| Sequence::default()).collect();
        let tally = Tally {
            first,
            sequences,
            unacknowledged: 0,
        };
        Listener {
            session,
            meter,
            flows,
            tally,
            batch: Vec::new(),
        }
    }

    /// Counts messages until `stop` changes.
    pub async fn run(mut self, mut stop: watch::Receiver<bool>) -> Tally {
        let outcome = tokio::select! {
            biased;
            outcome = poll_fn(|cx| self.poll(cx)) => outcome,
            _ = stop.changed() => Ok(()),
        };
        self.tally.unacknowledged = finish(self.session, outcome, &self.meter).await;
        self.tally
    }

    /// Counts received messages. Returns `Ready` only with an error.
    fn poll(&mut self, cx: &mut Context<'_>) -> Poll<Result<()>> {
        let Listener {
            session,
            meter,
            flows,
            tally,
            batch,
        } = self;
        // Release a talker once for a run of consecutive messages from its flow.
        let mut released: Option<(usize, u64)> = None;
        batch.clear();
        let read = session.poll_stanzas(cx, |stanza, _| {
            let Some(mark) = mark::find(stanza) else {
                return note_bounce(stanza, meter);
            };
            if mark.run != meter.run {
                return meter.count_stale();
            }
            let Some(index) = (mark.flow as usize).checked_sub(tally.first) else {
                return misdirected(meter);
            };
            let Some(sequence) = tally.sequences.get_mut(index) else {
                return misdirected(meter);
            };
            if is_error(stanza) {
                return note_bounce(stanza, meter);
            }
            if sequence.arrived(mark.number) {
                batch.push(mark.sent_at);
                released = match released {
                    Some((flow, count)) if flow == index => Some((flow, count + 1)),
                    other => {
                        release(flows, other);
                        Some((index, 1))
                    }
                };
            }
        });
        release(flows, released);
        if !batch.is_empty() {
            meter.count_arrived(meter.now(), batch);
        }
        read?;
        match session.poll_flush(cx)? {
            Poll::Ready(()) | Poll::Pending => Poll::Pending,
        }
    }
}

fn release(flows: &[Arc<Flow>], released: Option<(usize, u64)>) {
    if let Some((index, count)) = released
        && let Some(flow) = flows.get(index)
    {
        flow.release(count);
    }
}

/// Waits for the last acknowledgements and closes the session. Returns the number of unacknowledged
/// stanzas.
async fn finish(mut session: Session, outcome: Result<()>, meter: &Meter) -> u64 {
    let outcome = match outcome {
        Ok(()) => session.settle(SETTLE_TIMEOUT).await,
        failed => failed,
    };
    let unacknowledged = session.unacknowledged();
    match outcome {
        Ok(()) => session.close().await,
        Err(error) => meter.record_problem(|| format!("{}: {error}", session.jid)),
    }
    unacknowledged
}

fn is_error(stanza: &[u8]) -> bool {
    scan::attribute(scan::start_tag(stanza), "type") == Some(b"error")
}

pub fn note_bounce(stanza: &[u8], meter: &Meter) {
    if is_error(stanza) {
        meter.record_problem(|| scan::excerpt(stanza));
    }
}

fn misdirected(meter: &Meter) {
    meter.record_problem(|| "a message was delivered to the wrong session".to_string());
}
