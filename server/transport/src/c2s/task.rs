//! The session's task: mailbox -> send queue (XEP-0352) -> sequence numbers (XEP-0198) -> output
//! buffer -> socket.
//!
//! The task outlives connections. Between two of them the session hibernates, and its stanzas are
//! queued.

use std::io::{self, ErrorKind};
use std::iter::{RepeatN, repeat_n};
use std::ops::Range;
use std::pin::{Pin, pin};
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::select;
use meerkat_base::task::Task;
use meerkat_base::time::Millis;
use meerkat_net::socket::{Socket, buffers};
use meerkat_router::Router;
use meerkat_router::session::control::Signals;
use meerkat_router::session::{Delivery, End, Session};
use meerkat_telemetry::labels::SessionState;
use meerkat_telemetry::limit::LimitKind;
use tokio::time::{Instant, Sleep};
use xmpp_core::Kind;
use xmpp_core::sm::{self, Outgoing};

use super::C2s;
use super::overload::UNSENT_BYTES;
use super::resume::refuse;
use super::send_queue::{SendQueue, is_transient, is_unimportant};
use super::transfer_out::TransferOut;

/// Approximate size limit of one write.
const WRITE_BYTES: usize = 64 * 1024;
/// Capacity of `due` that is retained for the next `<a/>`. A resumption grows the buffer far beyond
/// it.
const KEPT_DUE_BYTES: usize = 64;
/// The number of unacknowledged stanzas from which even transient ones are followed by `<r/>`.
const TRANSIENT_STANZAS: usize = 16;

/// An outstanding ping or `<r/>` to an idle client.
pub(super) struct PendingPing {
    pub at: Instant,
    /// The time of the client's last input before the ping. Any different time counts as a reply:
    /// the clock has millisecond resolution, so a reply need not be later than the ping.
    pub last_input: Millis,
}

/// The task's settings, taken from the configuration at bind time.
#[derive(Debug, Clone)]
pub struct TaskSettings {
    pub ping_after: Duration,
    pub ping_timeout: Duration,
    /// The connection counts as lost if the peer accepts no data for this long.
    pub write_timeout: Duration,
    pub unacknowledged_stanzas: usize,
    pub unacknowledged_bytes: usize,
    pub held_stanzas: usize,
    pub held_bytes: usize,
}

pub struct SessionTask {
    pub(super) c2s: Arc<C2s>,
    pub(super) router: Arc<Router>,
    pub(super) session: Arc<Session>,
    pub(super) settings: Arc<TaskSettings>,
    pub(super) connection: Option<Connection>,
    pub(super) send_queue: SendQueue,
    /// Whether the send queue is being flushed. It is written before the mailbox.
    pub(super) flushing: bool,
    /// Pending stream-level output, which is written before any stanza.
    pub(super) due: Vec<u8>,
    /// The number of unanswered `<r/>`. Their answers follow the stanzas of the next write, so that
    /// the error of a rejected stanza precedes the `h` that counts it (delivery: saved-first).
    answers_due: u16,
    /// Written but unacknowledged stanzas, if stream management is enabled.
    pub(super) unacknowledged: Option<Box<Unacknowledged>>,
    /// The time at which a hibernating session expires.
    pub(super) hibernates_until: Option<Instant>,
    /// The period of the last hibernation.
    pub(super) hibernated: Option<Range<Millis>>,
    /// The outstanding ping or `<r/>` to an idle client.
    pub(super) pending_ping: Option<PendingPing>,
    /// Set while the session is being transferred to another node.
    pub(super) transfer_out: Option<Box<TransferOut>>,
}

pub(super) struct Connection {
    pub(super) socket: Arc<Socket>,
    pub(super) generation: u64,
}

pub(super) struct Unacknowledged {
    pub(super) queue: Outgoing<Arc<Delivery>>,
    pub(super) resume: Option<Duration>,
}

/// The outcome of an attempt to write pending output.
enum WriteOutcome {
    /// There was no output, or no connection.
    Nothing,
    Done,
    /// The socket would block.
    Stalled(Box<Batch>),
}

/// The output of one write.
struct Batch {
    out: buffers::WriteBuffer,
    /// Number of bytes already written.
    sent: usize,
    /// Messages that count as acknowledged once the whole batch is written.
    messages: Vec<Arc<Delivery>>,
}

impl SessionTask {
    pub fn new(
        c2s: Arc<C2s>,
        session: Arc<Session>,
        settings: Arc<TaskSettings>,
        connection: Connection,
    ) -> SessionTask {
        SessionTask {
            connection: Some(connection),
            ..SessionTask::without_connection(c2s, session, settings)
        }
    }

    /// Creates the task of a session that has no connection yet.
    pub(super) fn without_connection(
        c2s: Arc<C2s>,
        session: Arc<Session>,
        settings: Arc<TaskSettings>,
    ) -> SessionTask {
        let router = c2s.router.clone();
        SessionTask {
            c2s,
            router,
            session,
            settings,
            connection: None,
            send_queue: SendQueue::default(),
            flushing: false,
            due: Vec::new(),
            answers_due: 0,
            unacknowledged: None,
            hibernates_until: None,
            hibernated: None,
            pending_ping: None,
            transfer_out: None,
        }
    }

    /// Runs the session until it ends. Every idle session holds this future, so rarely needed state
    /// is boxed. An `async fn` would store `self` twice.
    pub fn run(mut self: Box<Self>) -> impl Future<Output = ()> {
        self.router
            .metrics()
            .sessions
            .of(SessionState::Connected)
            .add(1);
        async move {
            let served = Task::isolated("session output").catch(self.serve()).await;
            // As after a lost connection, its messages go to another session or are queued.
            let end = served.unwrap_or_else(|_| {
                self.session.end(End::Lost);
                Some(End::Lost)
            });
            match end {
                Some(end) => Box::pin(self.finish(end)).await,
                None => Box::pin(self.forward()).await,
            }
        }
    }

    /// Writes until the session ends. Returns `None` if it has moved to another node.
    async fn serve(&mut self) -> Option<End> {
        // One timer for the whole session. Deadlines usually move later, which needs no reset until
        // it fires.
        let mut timer = pin!(tokio::time::sleep_until(self.deadline()));
        loop {
            self.apply_signals();
            if let Some(end) = self.session.ended() {
                return Some(end);
            }
            if self
                .transfer_out
                .as_ref()
                .is_some_and(|leaving| leaving.has_moved)
            {
                return None;
            }
            match self.write_due() {
                WriteOutcome::Nothing => {}
                WriteOutcome::Done => {
                    // Yield periodically, so that a busy mailbox does not starve other tasks.
                    tokio::task::coop::consume_budget().await;
                    continue;
                }
                WriteOutcome::Stalled(batch) => {
                    self.report_if_blocked();
                    Box::pin(self.write_rest(*batch)).await;
                    continue;
                }
            }
            self.report_held_output(0);
            self.report_if_blocked();
            expire_by(timer.as_mut(), self.deadline());
            // This future is smaller than that of `select!`.
            select(pin!(self.session.wake.notified()), timer.as_mut()).await;
            if timer.is_elapsed() {
                self.extend_hibernation();
                self.deadline_passed();
                let deadline = self.deadline();
                timer.as_mut().reset(deadline);
            }
            if self.expects_more_output() {
                tokio::task::yield_now().await;
            }
        }
    }

    /// Returns whether tasks that are runnable now are likely to add output, which can then share a
    /// socket write. The result of a read position comes from the same commit as its marker, and
    /// a contact's presence is followed by its presence in common rooms.
    fn expects_more_output(&self) -> bool {
        self.session.inbound.has_overlap() || self.session.has_single_presence()
    }

    /// Applies the signals from the reader and other tasks.
    pub(super) fn apply_signals(&mut self) {
        let Some(signals) = self.session.control.take() else {
            return;
        };
        let Signals {
            attach,
            transfer_out: leave,
            moved,
            detach,
            disconnect,
            lost,
            acknowledged,
            answers_due,
            enable,
            active,
            bytes,
            replace_removed,
        } = *signals;
        if replace_removed {
            self.replace_removed();
        }
        if let Some(leaving) = &mut self.transfer_out {
            leaving.has_moved |= moved;
            attach.iter().for_each(|attach| refuse(&attach.socket));
            return;
        }
        // This must precede `lost` and `attach`: with Bind 2, the client has its resumption ID
        // before this task first runs, and may already have lost its connection.
        if let Some(enable) = enable {
            self.due.extend_from_slice(&enable.answer);
            let bounds = (
                self.settings.unacknowledged_stanzas,
                self.settings.unacknowledged_bytes,
            );
            self.unacknowledged = Some(Box::new(Unacknowledged {
                queue: Outgoing::new(bounds.0, bounds.1),
                resume: enable.resume_seconds.map(|s| Duration::from_secs(s.into())),
            }));
        }
        if let Some(generation) = lost
            && self
                .connection
                .as_ref()
                .is_some_and(|c| c.generation == generation)
        {
            self.lose_connection();
        }
        // If a local resumption races with a transfer to another node, the local one wins. In a
        // handover, this node is giving up its clients.
        let leave = leave.filter(|leave| attach.is_none() || leave.h.is_none());
        if let Some(attach) = attach {
            self.attach(attach);
        }
        if let Some(h) = acknowledged {
            self.acknowledged(h);
        }
        self.answers_due = self.answers_due.saturating_add(answers_due);
        if let Some(active) = active {
            self.session.control.set_inactive(!active);
            self.flushing |= active;
        }
        if let Some(bytes) = bytes {
            // These may be a stream error, which nothing may follow.
            let answers = self.take_answers();
            if answers.len() > 0 && !self.has_unsent_rejection() {
                answers.for_each(|handled| sm::write_a(handled, &mut self.due));
            }
            self.due.extend_from_slice(&bytes);
        }
        if disconnect {
            tracing::warn!(jid = %self.session.jid, "dropping a connection: its last commit has stalled or is in doubt");
            // Send no stream error: after one, some clients would neither resume nor resend.
            self.lose_connection();
        }
        if detach {
            self.detach();
        }
        if let Some(leave) = leave {
            self.transfer_out(leave);
        }
    }

    /// Replaces the removed messages in all queues with their tombstones. None is dropped, so each
    /// keeps its sequence number (delivery: removed-stays-removed).
    pub(super) fn replace_removed(&mut self) {
        let replace = |delivery: &mut Arc<Delivery>| self.router.replace_if_removed(delivery);
        if let Some(unacknowledged) = &mut self.unacknowledged {
            unacknowledged.queue.iter_mut().for_each(replace);
        }
        self.send_queue.iter_mut().for_each(replace);
        self.session.replace_queued(replace);
    }

    /// Returns `h` for each unanswered `<r/>`. The errors of the stanzas that it counts are already
    /// in the mailbox.
    pub(super) fn take_answers(&mut self) -> RepeatN<u32> {
        match std::mem::take(&mut self.answers_due) {
            0 => repeat_n(0, 0),
            count => repeat_n(self.session.inbound.handled(), count.into()),
        }
    }

    /// Drops the output that concerns only the previous connection.
    pub(super) fn discard_stream_output(&mut self) {
        self.due.clear();
        self.answers_due = 0;
    }

    /// Writes as much pending output as possible without blocking.
    fn write_due(&mut self) -> WriteOutcome {
        let Some(connection) = &self.connection else {
            if self.transfer_out.is_none() {
                self.drain_mailbox();
            }
            return WriteOutcome::Nothing;
        };
        let socket = connection.socket.clone();
        let mut batch = Batch {
            out: buffers::write_buffer(),
            sent: 0,
            messages: Vec::new(),
        };
        let out = &mut batch.out.0;
        out.append(&mut self.due);
        self.due.shrink_to(KEPT_DUE_BYTES);
        let answers_due = self.answers_due;
        let answers = self.take_answers();
        let was_withheld = self.session.is_withheld();
        while out.len() < WRITE_BYTES && !self.is_blocked() {
            let Some(delivery) = self.next_delivery() else {
                break;
            };
            self.encode(delivery, out, &mut batch.messages);
        }
        // An `<a/>` that overtakes a queued error would confirm the rejected stanza.
        if answers_due > 0
            && (was_withheld
                || self.session.is_withheld()
                || self.is_blocked()
                || out.len() >= WRITE_BYTES)
            && self.has_unsent_rejection()
        {
            self.answers_due = answers_due;
        } else {
            answers.for_each(|handled| sm::write_a(handled, out));
        }
        // Also without other output: stanzas may have been written while a request was unanswered.
        let idle = out.len() < WRITE_BYTES;
        self.request_acknowledgement(idle, out);
        if out.is_empty() {
            return WriteOutcome::Nothing;
        }
        self.router.metrics().bytes_out(out.len());
        if self.router.memory_pressure().is_raised() {
            socket.limit_unsent_bytes(Some(UNSENT_BYTES));
        }
        match batch.send(&socket) {
            Err(e) if e.kind() == ErrorKind::WouldBlock => {
                return WriteOutcome::Stalled(Box::new(batch));
            }
            sent => self.sent(batch, sent.is_ok()),
        }
        WriteOutcome::Done
    }

    /// Finishes a write that would have blocked.
    async fn write_rest(&mut self, mut batch: Batch) {
        let Some(connection) = &self.connection else {
            return;
        };
        let socket = connection.socket.clone();
        let generation = connection.generation;
        // The kernel's buffer is full too.
        self.report_held_output(batch.out.0.len() + UNSENT_BYTES as usize);
        let written = self.wait_and_write(&socket, generation, &mut batch).await;
        // A BOSH write is complete even while it is unconfirmed, so a stream error can still follow
        // it.
        if !written && matches!(*socket, Socket::Bosh(_)) {
            match self.session.ended() {
                Some(end) => self.write_stream_error(&socket, end),
                // The signal closes the connection with its own stream error.
                None if batch.messages.is_empty()
                    && self.session.control.replaces_connection(generation) =>
                {
                    return;
                }
                None => {}
            }
        } else if !written
            && self.session.ended() == Some(End::Overloaded)
            && self
                .complete_last_write(&socket, &batch.out.0[batch.sent..])
                .await
        {
            // The client is unlikely to read these messages, so they stay unacknowledged.
            return batch
                .messages
                .into_iter()
                .for_each(|delivery| self.requeue(delivery));
        }
        self.sent(batch, written);
    }

    fn sent(&mut self, batch: Batch, written: bool) {
        if written {
            return batch
                .messages
                .iter()
                .for_each(|delivery| self.acknowledged_by_client(delivery));
        }
        // Messages that may not have been written stay unacknowledged, for the next session.
        batch
            .messages
            .into_iter()
            .for_each(|delivery| self.requeue(delivery));
        self.lose_connection();
    }

    pub(super) fn encode(
        &mut self,
        mut delivery: Arc<Delivery>,
        out: &mut Vec<u8>,
        written: &mut Vec<Arc<Delivery>>,
    ) {
        self.router.replace_if_removed(&mut delivery);
        if self
            .hibernated
            .as_ref()
            .is_some_and(|period| period.contains(&delivery.time))
        {
            self.write_delayed(&delivery, out)
        } else {
            delivery
                .addressing
                .write(&delivery.stanza, &self.session.jid, out)
        }
        self.session.unqueued(&delivery);
        delivery
            .trace
            .span("deliver")
            .set("xmpp.session", &self.session.jid);
        self.router.metrics().stanza_out(delivery.stanza.kind);
        match &mut self.unacknowledged {
            // A stanza gets its sequence number when it is written
            // (delivery: numbered-when-written).
            Some(unacknowledged) => {
                let bytes = delivery.bytes as usize;
                unacknowledged.queue.push(delivery, bytes);
                // Writing now pauses until the client acknowledges some stanzas.
                if unacknowledged.queue.is_full() {
                    let stanzas =
                        unacknowledged.queue.len() >= self.settings.unacknowledged_stanzas;
                    let limit = if stanzas {
                        LimitKind::UnacknowledgedStanzas
                    } else {
                        LimitKind::UnacknowledgedBytes
                    };
                    self.router.metrics().limit_reached(limit);
                }
            }
            None if delivery.stanza.kind == Kind::Message => written.push(delivery),
            None => {}
        }
    }

    /// Returns the next stanza to write, if any: from the send queue first, then from the mailbox.
    pub(super) fn next_delivery(&mut self) -> Option<Arc<Delivery>> {
        if self.session.is_withheld() {
            return None;
        }
        loop {
            if self.flushing {
                match self.send_queue.pop() {
                    Some(delivery) => return Some(delivery),
                    None => self.flushing = false,
                }
            }
            let delivery = self.session.take()?;
            if !self.session.control.is_inactive() && self.send_queue.is_empty() {
                return Some(delivery);
            }
            // XEP-0352 section 5: an important stanza flushes all deferred stanzas ahead of it.
            let important = !is_unimportant(&delivery.stanza);
            self.enqueue(delivery);
            let full = self.send_queue.len() >= self.settings.held_stanzas
                || self.send_queue.bytes() >= self.settings.held_bytes;
            self.flushing = !self.session.control.is_inactive() || important || full;
        }
    }

    /// Moves stanzas from the mailbox to the send queue while there is no connection, merging
    /// presence.
    fn drain_mailbox(&mut self) {
        while self.send_queue.len() < self.settings.unacknowledged_stanzas {
            let Some(delivery) = self.session.take() else {
                return;
            };
            if delivery.stanza.kind == Kind::Iq {
                for (_, hook) in &self.router.modules().session {
                    hook.on_iq_held(&self.session, &delivery.stanza, &self.router);
                }
            }
            let half = self.settings.unacknowledged_bytes / 2;
            let had_room = self.send_queue.bytes() < half;
            self.enqueue(delivery);
            if self.send_queue.len() == self.settings.unacknowledged_stanzas {
                self.send_queue.compact();
            }
            // Further stanzas stay in the mailbox, and the session ends when that is full.
            let is_full = self.send_queue.len() == self.settings.unacknowledged_stanzas;
            if is_full {
                self.router
                    .metrics()
                    .limit_reached(LimitKind::UnacknowledgedStanzas);
            }
            if is_full || (had_room && self.send_queue.bytes() >= half) {
                self.announce_end_of_hibernation();
            }
        }
    }

    pub(super) fn enqueue(&mut self, delivery: Arc<Delivery>) {
        if let Some(replaced) = self.send_queue.push(delivery) {
            self.session.unqueued(&replaced);
        }
    }

    /// Returns a stanza to the send queue after a failed write.
    fn requeue(&mut self, delivery: Arc<Delivery>) {
        self.send_queue.push(delivery);
    }

    /// Returns whether too many stanzas are unacknowledged. The mailbox then fills, and the session
    /// ends when it is full.
    pub(super) fn is_blocked(&self) -> bool {
        self.unacknowledged
            .as_ref()
            .is_some_and(|u| u.queue.is_full())
    }

    /// Tells a reader that has paused that it must look for an acknowledgement.
    fn report_if_blocked(&self) {
        if self.is_blocked() {
            self.session.control.report_blocked();
        }
    }

    fn request_acknowledgement(&mut self, idle: bool, out: &mut Vec<u8>) {
        if let Some(unacknowledged) = &mut self.unacknowledged
            && unacknowledged.take_request(idle)
        {
            sm::write_r(out);
        }
    }

    /// Writes the rest of a batch, waiting for the socket. Returns true if all of it was written.
    async fn wait_and_write(&self, socket: &Socket, generation: u64, batch: &mut Batch) -> bool {
        let mut stalled = Instant::now() + self.settings.write_timeout;
        loop {
            tokio::select! {
                ready = socket.writable() => if ready.is_err() { return false },
                _ = self.session.wake.notified() => {
                    let is_closed = self.session.ended().is_some() || self.session.control.replaces_connection(generation);
                    if is_closed { return false }
                }
                // BOSH has its own limit, `inactivity_seconds`, which closes the socket.
                _ = tokio::time::sleep_until(stalled), if !matches!(socket, Socket::Bosh(_)) => {
                    self.router.metrics().limit_reached(LimitKind::WriteTimeoutSeconds);
                    return false;
                }
            }
            let sent = batch.sent;
            match batch.send(socket) {
                Ok(()) => return true,
                Err(e) if e.kind() == ErrorKind::WouldBlock => {}
                Err(_) => return false,
            }
            if batch.sent > sent {
                stalled = Instant::now() + self.settings.write_timeout;
            }
        }
    }

    pub(super) fn acknowledged_by_client(&self, delivery: &Delivery) {
        delivery.acknowledge();
        delivery
            .trace
            .span("acknowledge")
            .set("xmpp.session", &self.session.jid);
        if let Some(id) = delivery.saved {
            self.session.acknowledge(id, self.router.store());
        }
    }
}

impl Unacknowledged {
    /// Returns whether to write `<r/>`. A few transient stanzas need none: nothing waits for their
    /// acknowledgement, which would cost the client a packet and the server a wake-up.
    fn take_request(&mut self, idle: bool) -> bool {
        let queue = &mut self.queue;
        let is_useful = queue.len() >= TRANSIENT_STANZAS
            || queue.is_full()
            || !queue.iter().all(|delivery| is_transient(delivery));
        queue.take_request(idle && is_useful)
    }
}

/// Resets the timer if it would fire after the deadline.
fn expire_by(timer: Pin<&mut Sleep>, deadline: Instant) {
    if deadline < timer.deadline() {
        timer.reset(deadline);
    }
}

impl Batch {
    /// Continues writing the batch. `WouldBlock` means that it is not complete yet.
    fn send(&mut self, socket: &Socket) -> io::Result<()> {
        let mut left = self.out.0.get(self.sent..).unwrap_or_default();
        let done = socket.try_write_all(&mut left);
        self.sent = self.out.0.len() - left.len();
        done
    }
}
