//! The session's task: mailbox -> send queue (XEP-0352) -> numbers (XEP-0198) -> out buffer -> socket.
//!
//! It outlives connections: between two of them the session hibernates, and what comes for it is queued.

use std::io::{self, ErrorKind};
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use meerkat_base::time::Millis;
use meerkat_net::socket::{Socket, buffers};
use meerkat_router::Router;
use meerkat_router::session::control::Signals;
use meerkat_router::session::{Delivery, Session};
use meerkat_telemetry::labels::SessionState;
use meerkat_telemetry::limit::Bound;
use tokio::time::Instant;
use xmpp_core::Kind;
use xmpp_core::sm::{self, Outgoing};

use super::C2s;
use super::resume::refuse;
use super::send_queue::{SendQueue, is_unimportant};
use super::transfer_out::TransferOut;

/// One write carries at most about this much.
const WRITE_BYTES: usize = 64 * 1024;
/// What is kept for the next answer to `<r/>`. A resumption leaves much more.
const KEPT_DUE_BYTES: usize = 64;

/// A question to an idle client.
pub(super) struct Asked {
    pub at: Instant,
    /// When the client had been heard last: any other time is an answer. (It may answer within the
    /// millisecond that times are told in, so that no later time need be.)
    pub last_heard: Millis,
}

/// How the task treats its session; from the configuration, at bind.
#[derive(Debug, Clone)]
pub struct TaskSettings {
    pub ping_after: Duration,
    pub ping_timeout: Duration,
    /// A peer that takes nothing for so long is gone.
    pub write_timeout: Duration,
    pub unacknowledged_stanzas: usize,
    pub unacknowledged_bytes: usize,
    pub held_stanzas: usize,
    pub held_bytes: usize,
}

pub struct Task {
    pub(super) c2s: Arc<C2s>,
    pub(super) router: Arc<Router>,
    pub(super) session: Arc<Session>,
    pub(super) settings: Arc<TaskSettings>,
    pub(super) connection: Option<Connection>,
    pub(super) send_queue: SendQueue,
    /// Everything held is to be written, and then the mailbox.
    pub(super) flushing: bool,
    /// Bytes of the stream itself, written before anything else.
    pub(super) due: Vec<u8>,
    /// With stream management: what was written and not acknowledged.
    pub(super) unacknowledged: Option<Box<Unacknowledged>>,
    /// Sleeping: when it ends for good.
    pub(super) hibernates_until: Option<Instant>,
    /// From when until when it slept last.
    pub(super) hibernated: Option<(Millis, Millis)>,
    /// A ping or an `<r/>` for an idle client is out.
    pub(super) asked: Option<Asked>,
    /// It is transferred to another node.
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

/// What became of what there was to write.
enum Written {
    /// There was nothing, or nobody to write to.
    Nothing,
    Done,
    /// The peer takes no more for now.
    Stalled(Batch),
}

/// What is written in one go.
struct Batch {
    out: buffers::WriteBuffer,
    /// So many of its bytes are written.
    sent: usize,
    /// Messages in it that are taken as soon as all of it is written.
    messages: Vec<Arc<Delivery>>,
}

impl Task {
    pub fn new(
        c2s: Arc<C2s>,
        session: Arc<Session>,
        settings: Arc<TaskSettings>,
        connection: Connection,
    ) -> Task {
        Task {
            connection: Some(connection),
            ..Task::asleep(c2s, session, settings)
        }
    }

    /// Of a session that nobody is connected to yet.
    pub(super) fn asleep(
        c2s: Arc<C2s>,
        session: Arc<Session>,
        settings: Arc<TaskSettings>,
    ) -> Task {
        let router = c2s.router.clone();
        Task {
            c2s,
            router,
            session,
            settings,
            connection: None,
            send_queue: SendQueue::default(),
            flushing: false,
            due: Vec::new(),
            unacknowledged: None,
            hibernates_until: None,
            hibernated: None,
            asked: None,
            transfer_out: None,
        }
    }

    /// Every idle session carries this future: what it needs only now and then is boxed.
    pub async fn run(mut self: Box<Self>) {
        self.router
            .metrics
            .sessions
            .of(SessionState::Connected)
            .add(1);
        // Of one session all its life: a deadline mostly moves on, which costs nothing before it is due.
        let mut timer = pin!(tokio::time::sleep_until(self.deadline()));
        let end = loop {
            self.apply_signals();
            if let Some(end) = self.session.ended() {
                break end;
            }
            if self
                .transfer_out
                .as_ref()
                .is_some_and(|leaving| leaving.has_moved)
            {
                return Box::pin(self.forward()).await;
            }
            match self.write_due() {
                Written::Nothing => {}
                Written::Done => {
                    // A busy mailbox leaves the thread to others now and then.
                    tokio::task::coop::consume_budget().await;
                    continue;
                }
                Written::Stalled(batch) => {
                    Box::pin(self.write_rest(batch)).await;
                    continue;
                }
            }
            let deadline = self.deadline();
            if deadline < timer.deadline() {
                timer.as_mut().reset(deadline);
            }
            tokio::select! {
                _ = self.session.wake.notified() => {}
                _ = timer.as_mut() => {
                    self.extend_hibernation();
                    self.deadline_passed();
                    let deadline = self.deadline();
                    timer.as_mut().reset(deadline);
                }
            }
        };
        Box::pin(self.finish(end)).await;
    }

    /// Takes in what the reader has said.
    pub(super) fn apply_signals(&mut self) {
        let Some(said) = self.session.control.take() else {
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
        } = *said;
        if let Some(leaving) = &mut self.transfer_out {
            leaving.has_moved |= moved;
            attach.iter().for_each(|attach| refuse(&attach.socket));
            return;
        }
        if let Some(generation) = lost
            && self
                .connection
                .as_ref()
                .is_some_and(|c| c.generation == generation)
        {
            self.lose_connection();
        }
        // Of two who want it at once, the one that is here has it.
        let leave = leave.filter(|_| attach.is_none());
        if let Some(attach) = attach {
            self.attach(attach);
        }
        if let Some(h) = acknowledged {
            self.acknowledged(h);
        }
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
        for _ in 0..answers_due {
            sm::write_a(self.session.inbound.handled(), &mut self.due);
        }
        if let Some(active) = active {
            self.session.control.set_inactive(!active);
            self.flushing |= active;
        }
        self.due.extend_from_slice(&bytes.unwrap_or_default());
        if disconnect {
            tracing::warn!(jid = %self.session.jid, "dropping a connection: its last commit has stalled or is in doubt");
            // Without a stream error, after which some clients would neither resume nor send again.
            self.lose_connection();
        }
        if detach {
            self.detach();
        }
        if let Some(leave) = leave {
            self.transfer_out(leave);
        }
    }

    /// Writes what there is to write, as far as that goes without waiting.
    fn write_due(&mut self) -> Written {
        let Some(connection) = &self.connection else {
            if self.transfer_out.is_none() {
                self.enqueue_mail();
            }
            return Written::Nothing;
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
        while out.len() < WRITE_BYTES && !self.is_blocked() {
            let Some(delivery) = self.next_delivery() else {
                break;
            };
            self.encode(delivery, out, &mut batch.messages);
        }
        if out.is_empty() {
            return Written::Nothing;
        }
        let idle = out.len() < WRITE_BYTES;
        self.request_acknowledgement(idle, out);
        self.router.metrics.bytes_out(out.len());
        match batch.send(&socket) {
            Err(e) if e.kind() == ErrorKind::WouldBlock => return Written::Stalled(batch),
            sent => self.sent(batch, sent.is_ok()),
        }
        Written::Done
    }

    /// Writes what the peer did not take at once.
    async fn write_rest(&mut self, mut batch: Batch) {
        let Some(connection) = &self.connection else {
            return;
        };
        let (socket, generation) = (connection.socket.clone(), connection.generation);
        let written = self.wait_and_write(&socket, generation, &mut batch).await;
        // A BOSH write is complete even while it is unconfirmed, so the client can still be told why its stream ends.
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
        // What was not surely written was not taken: it waits for the next session.
        batch
            .messages
            .into_iter()
            .for_each(|delivery| self.put_back(delivery));
        self.lose_connection();
    }

    pub(super) fn encode(
        &mut self,
        delivery: Arc<Delivery>,
        out: &mut Vec<u8>,
        written: &mut Vec<Arc<Delivery>>,
    ) {
        match self
            .hibernated
            .is_some_and(|(from, to)| (from..to).contains(&delivery.time))
        {
            true => self.write_delayed(&delivery, out),
            false => delivery
                .addressing
                .write(&delivery.stanza, &self.session.jid, out),
        }
        self.session.unqueued(&delivery);
        delivery
            .trace
            .span("deliver")
            .set("xmpp.session", &self.session.jid);
        self.router.metrics.stanza_out(delivery.stanza.kind);
        match &mut self.unacknowledged {
            // A number is given when a stanza is written (delivery: numbered-when-written).
            Some(unacknowledged) => {
                let bytes = delivery.bytes as usize;
                unacknowledged.queue.push(delivery, bytes);
                // From here on nothing more is written until the client acknowledges some.
                if unacknowledged.queue.is_full() {
                    let stanzas =
                        unacknowledged.queue.len() >= self.settings.unacknowledged_stanzas;
                    let bound = if stanzas {
                        Bound::UnacknowledgedStanzas
                    } else {
                        Bound::UnacknowledgedBytes
                    };
                    self.router.metrics.refused(bound);
                }
            }
            None if delivery.stanza.kind == Kind::Message => written.push(delivery),
            None => {}
        }
    }

    /// The next one to be written now, if any: what is held first, then the mailbox.
    pub(super) fn next_delivery(&mut self) -> Option<Arc<Delivery>> {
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
            // XEP-0352 section 5: something important takes all that was held along, before it.
            let important = !is_unimportant(&delivery.stanza);
            self.enqueue(delivery);
            let full = self.send_queue.len() >= self.settings.held_stanzas
                || self.send_queue.bytes() >= self.settings.held_bytes;
            self.flushing = !self.session.control.is_inactive() || important || full;
        }
    }

    /// While nobody is connected, what comes is held, presence merged.
    fn enqueue_mail(&mut self) {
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
            // From here on the mailbox fills, and the session ends at its limit.
            let is_full = self.send_queue.len() == self.settings.unacknowledged_stanzas;
            if is_full {
                self.router.metrics.refused(Bound::UnacknowledgedStanzas);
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

    /// Back into the queue of what nobody took, behind a write that failed.
    fn put_back(&mut self, delivery: Arc<Delivery>) {
        self.send_queue.push(delivery);
    }

    /// Too much is unacknowledged: the mailbox fills, and at its bound the session ends.
    pub(super) fn is_blocked(&self) -> bool {
        self.unacknowledged
            .as_ref()
            .is_some_and(|u| u.queue.is_full())
    }

    fn request_acknowledgement(&mut self, idle: bool, out: &mut Vec<u8>) {
        if let Some(unacknowledged) = &mut self.unacknowledged
            && unacknowledged.queue.take_request(idle)
        {
            sm::write_r(out);
        }
    }

    /// True when all of it was written.
    async fn wait_and_write(&self, socket: &Socket, generation: u64, batch: &mut Batch) -> bool {
        let mut stalled = Instant::now() + self.settings.write_timeout;
        loop {
            tokio::select! {
                ready = socket.writable() => if ready.is_err() { return false },
                _ = self.session.wake.notified() => {
                    let gone = self.session.ended().is_some() || self.session.control.replaces_connection(generation);
                    if gone { return false }
                }
                // BOSH has its own limit, `inactivity_seconds`, which closes the socket.
                _ = tokio::time::sleep_until(stalled), if !matches!(socket, Socket::Bosh(_)) => {
                    self.router.metrics.refused(Bound::WriteTimeoutSeconds);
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
        if let Some(id) = delivery.saved
            && self.session.release(id)
        {
            self.router.store.acknowledged(self.session.account, id);
        }
    }
}

impl Batch {
    /// Writes on from where it stands. `WouldBlock`: not all is written.
    fn send(&mut self, socket: &Socket) -> io::Result<()> {
        let mut left = self.out.0.get(self.sent..).unwrap_or_default();
        let done = socket.try_write_all(&mut left);
        self.sent = self.out.0.len() - left.len();
        done
    }
}
