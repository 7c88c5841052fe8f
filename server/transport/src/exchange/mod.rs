//! An established s2s or component stream. One task handles both directions.
//!
//! The owner pulls frames one at a time and validates them. Meanwhile the exchange writes the
//! stanzas of the attached routes, sends acknowledgements (XEP-0198), and applies backpressure from
//! the router and the rate limit.

pub mod sender;

use std::collections::VecDeque;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use meerkat_base::memory_pressure::UNTHROTTLED_BYTES;
use meerkat_base::rate_limit::token_bucket::TokenBucket;
use meerkat_net::socket::Socket;
use meerkat_net::socket::buffers::READ_BYTES;
use meerkat_net::xml_stream::{SENDING_TIMEOUT, StreamEnd, XmlStream, set_tcp_timeout};
use meerkat_router::Router;
use meerkat_router::federation::{RecentMessages, RemoteInbound};
use meerkat_telemetry::federation::StreamKind;
use meerkat_telemetry::overload::ShedAction;
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::{Instant, Sleep, timeout};
use xmpp_core::{
    Condition, Element, Frame, Jid, Malformed, Stanza, StanzaError, StreamCondition, StreamError,
    ns, sm,
};

use crate::overload::overloaded;
use sender::{Attachment, ConfirmationMode, Sender, WRITE_BYTES, is_presence};

const TICK: Duration = Duration::from_secs(1);
/// Timeout for receiving one stanza. Only ticks in which the stream is being read count.
const STANZA_TICKS: u32 = 60;
/// The duration of each closing phase: sending, waiting for confirmations, and waiting for the
/// peer's closing tag.
const CLOSE_PHASE_TIMEOUT: Duration = Duration::from_millis(1_500);
/// How long a closing stream waits for the router to finish its received stanzas.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(10);
/// Maximum number of pending `<r/>` requests that each get their own `<a/>`. Further ones share an
/// answer.
const ACKS_DUE: usize = 1_024;
/// Reading pauses while this much output is unsent.
const UNSENT_BYTES: usize = 1 << 20;
/// The pause after each read in the critical stage of an overload.
const OVERLOAD_PAUSE: Duration = Duration::from_secs(1);
/// A stream is closed if it holds this much incomplete input for two ticks of that stage.
const OVERLOAD_INPUT_BYTES: usize = 64 << 10;

/// A handle with which other tasks control an exchange.
#[derive(Default)]
pub struct Control {
    wake: Arc<Notify>,
    is_interrupted: AtomicBool,
    close: Mutex<Option<StreamEnd>>,
}

pub struct Exchange {
    pub xml: XmlStream,
    pub sender: Sender,
    pub control: Arc<Control>,
    pub inbound: Arc<RemoteInbound>,
    /// Shared by the streams of one domain.
    pub bucket: Option<Arc<Mutex<TokenBucket>>>,
    /// The last tick that followed a sent or received stanza.
    pub last_stanza: Instant,
    router: Arc<Router>,
    kind: StreamKind,
    /// The offset to subtract from the number of handled stanzas to get `h`.
    counts_from: Option<u32>,
    /// For each unanswered `<r/>`, the number of stanzas received before it.
    acks_due: VecDeque<u32>,
    paused_until: Option<Instant>,
    next_tick: Option<Instant>,
    timer: Pin<Box<Sleep>>,
    had_stanza: bool,
    stanza_ticks: u32,
    /// At the last tick, the stream held too much input for an overloaded server.
    held_too_much: bool,
    closing: Option<Box<Closing>>,
}

struct Closing {
    end: StreamEnd,
    since: Instant,
    /// `</stream:stream>` has been written.
    is_end_written: bool,
}

impl Control {
    /// Makes [`Exchange::next`] return to its owner.
    pub fn interrupt(&self) {
        self.is_interrupted.store(true, Ordering::Release);
        self.wake.notify_one();
    }

    /// Closes the stream gracefully, once the sent stanzas are confirmed.
    pub fn close(&self, error: Option<StreamError>) {
        self.end(StreamEnd::Closed(error));
    }

    pub fn end(&self, end: StreamEnd) {
        self.close.lock().get_or_insert(end);
        self.interrupt();
    }

    pub fn is_closing(&self) -> bool {
        self.close.lock().is_some()
    }
}

impl Exchange {
    pub fn new(
        router: Arc<Router>,
        xml: XmlStream,
        kind: StreamKind,
        instance: Option<Jid>,
    ) -> Exchange {
        router.metrics().remote.streams.of(kind).add(1);
        let control = Arc::new(Control::default());
        Exchange {
            xml,
            sender: Sender::default(),
            inbound: RemoteInbound::new(control.wake.clone(), instance),
            control,
            bucket: None,
            last_stanza: Instant::now(),
            router,
            kind,
            counts_from: None,
            acks_due: VecDeque::new(),
            paused_until: None,
            next_tick: None,
            timer: Box::pin(tokio::time::sleep(TICK)),
            had_stanza: false,
            stanza_ticks: 0,
            held_too_much: false,
            closing: None,
        }
    }

    pub fn attach(&mut self, attachment: Attachment) {
        if let Socket::Plain(stream) | Socket::Tls(stream, _) = &self.xml.socket {
            set_tcp_timeout(stream, SENDING_TIMEOUT);
        }
        attachment.route.attach(self.control.wake.clone());
        self.sender.attach(attachment);
    }

    /// Routes a stanza whose addresses are valid for this stream.
    pub fn submit(&mut self, stanza: Stanza, recent: Option<&Arc<RecentMessages>>) {
        self.had_stanza = true;
        self.sender.had_presence |= is_presence(&stanza);
        self.router.metrics().remote.received.of(self.kind).add(1);
        self.inbound.submit(&self.router, stanza, recent);
    }

    /// Replies with an error to a stanza that cannot be routed. The stream stays open, because it
    /// also carries other users' stanzas.
    pub fn refuse(&mut self, stanza: &Stanza, error: &StanzaError) {
        self.answer_with_error(stanza.error_reply(error), error.condition);
    }

    /// Like `refuse`, with a text that describes the malformation.
    pub fn refuse_malformed(&mut self, malformed: &Malformed) {
        self.answer_with_error(malformed.error_reply(), malformed.condition);
    }

    fn answer_with_error(&mut self, reply: Option<Stanza>, condition: Condition) {
        let Some(reply) = reply else {
            return self.discard();
        };
        self.inbound.skip();
        self.router.metrics().stanza_error(condition);
        self.router
            .federation()
            .answer(self.inbound.instance.as_ref(), reply);
    }

    /// Drops and counts a stanza that can be neither routed nor answered.
    pub fn discard(&mut self) {
        self.inbound.skip();
        self.router.metrics().remote.dropped.of(self.kind).add(1);
    }

    /// Requests stream management.
    pub fn enable(&mut self) {
        Element::new("enable", ns::SM).write(ns::SERVER, &mut self.xml.out);
        self.sender.begin_enabling();
    }

    /// Starts stream management on both sides. The count of received stanzas starts at `h`.
    pub fn set_managed(&mut self, h: u32) {
        self.counts_from = Some(self.inbound.received().wrapping_sub(h));
        self.inbound.set_managed();
        self.sender.set_managed(true);
    }

    pub fn h(&self) -> Option<u32> {
        self.counts_from
            .map(|from| self.inbound.handled().wrapping_sub(from))
    }

    pub fn is_idle(&self) -> bool {
        self.sender.is_idle() && !self.had_stanza
    }

    /// Returns the next frame for the owner to handle. Returns `None` after [`Control::interrupt`],
    /// on a tick, or when `until` has passed.
    pub async fn next(&mut self, until: Instant) -> Result<Option<Frame>, StreamEnd> {
        loop {
            // Evaluate once per iteration: the scanner must be fed only when it has no frame left,
            // or its memory would be unbounded.
            let may_read = self.may_read();
            if may_read && let Some(frame) = self.xml.scanner.next()? {
                self.stanza_ticks = 0;
                match self.handle_frame(frame)? {
                    Some(frame) => return Ok(Some(frame)),
                    None => continue,
                }
            }
            let now = Instant::now();
            if self.control.is_interrupted.swap(false, Ordering::Acquire) {
                return self.begin_closing().map(|()| None);
            }
            if self.next_tick.take_if(|tick| *tick <= now).is_some() {
                return self.tick().map(|()| None);
            }
            if self.closing.is_some() {
                Box::pin(self.continue_closing()).await?;
            }
            let has_more = self.write()?;
            self.paused_until.take_if(|until| *until <= now);
            let read = if may_read && self.paused_until.is_none() {
                self.read()?
            } else {
                0
            };
            let is_quiet = self.is_idle()
                && self.xml.scanner.is_idle()
                && self.xml.out.capacity() == 0
                && !self.inbound.is_abandoned();
            if !is_quiet || !may_read || self.closing.is_some() || until <= now {
                self.next_tick.get_or_insert(now + TICK);
            }
            if has_more || read > READ_BYTES / 2 {
                // Under heavy traffic, yield to other tasks after each buffer.
                tokio::task::yield_now().await;
            } else if read > 0 {
                tokio::task::coop::consume_budget().await;
            } else if may_read || !self.may_read() {
                self.wait(self.next_tick.unwrap_or(until), may_read).await?;
            }
        }
    }

    fn may_read(&self) -> bool {
        self.inbound.has_room() && self.xml.out.len() < UNSENT_BYTES
    }

    async fn wait(&mut self, until: Instant, may_read: bool) -> Result<(), StreamEnd> {
        let until = self.paused_until.map_or(until, |paused| paused.min(until));
        if self.timer.deadline() != until {
            self.timer.as_mut().reset(until);
        }
        let socket = &self.xml.socket;
        tokio::select! {
            biased;
            () = self.control.wake.notified() => {}
            ready = socket.readable(), if may_read && self.paused_until.is_none() => ready?,
            ready = socket.writable(), if self.xml.is_blocked => ready?,
            () = self.sender.ping_answered(&self.router) => {}
            () = self.timer.as_mut() => {}
        }
        Ok(())
    }

    /// Handles a stream-level frame. Returns any other frame to the caller.
    fn handle_frame(&mut self, frame: Frame) -> Result<Option<Frame>, StreamEnd> {
        let element = match &frame {
            Frame::Element(element) => element,
            Frame::Close => return Err(StreamEnd::Received(None)),
            Frame::Header(_) => {
                return Err(StreamEnd::fault(
                    StreamCondition::NotWellFormed,
                    "unexpected second stream header",
                ));
            }
            // Drop the stanza: it can no longer be acknowledged, so its sender keeps it.
            _ if self.counts_from.is_some() && self.has_closed() => return Ok(None),
            _ => return Ok(Some(frame)),
        };
        match (element.ns(), element.name(), self.sender.confirm) {
            (ns::STREAM, "error", _) => {
                return Err(StreamEnd::Received(StreamError::from_element(element)));
            }
            (ns::SM, "enabled", ConfirmationMode::Enabling { .. }) => self.set_managed(0),
            (ns::SM, "failed", ConfirmationMode::Enabling { .. }) => self.sender.set_managed(false),
            (ns::SM, "r", ConfirmationMode::Managed { .. }) => {
                self.acks_due.truncate(ACKS_DUE);
                self.acks_due.push_back(self.inbound.received());
            }
            (ns::SM, "a", ConfirmationMode::Managed { .. }) => {
                let h = sm::parse_a(element).ok_or(StreamError::new(StreamCondition::BadFormat))?;
                self.sender.handle_ack(h, &self.router)?;
            }
            _ if self.has_closed() => {}
            _ => return Ok(Some(frame)),
        }
        Ok(None)
    }

    /// Writes pending output. Returns true if more can be written immediately.
    fn write(&mut self) -> Result<bool, StreamEnd> {
        self.sender.poll_ping(&self.router);
        self.xml.try_flush()?;
        if self.xml.is_blocked || self.has_closed() {
            return Ok(false);
        }
        while self
            .acks_due
            .front()
            .is_some_and(|due| self.inbound.handled().wrapping_sub(*due) < 1 << 31)
        {
            self.acks_due.pop_front();
            self.write_ack();
        }
        if self
            .closing
            .as_ref()
            .is_none_or(|closing| closing.since.elapsed() < CLOSE_PHASE_TIMEOUT)
        {
            let stanzas = self.sender.write_stanzas(&self.router, &mut self.xml.out);
            self.router.metrics().remote.sent.of(self.kind).add(stanzas);
            self.had_stanza |= stanzas > 0;
        }
        self.sender.write_request(&self.router, &mut self.xml.out);
        let is_full = self.xml.out.len() >= WRITE_BYTES;
        self.xml.try_flush()?;
        Ok(is_full && !self.xml.is_blocked)
    }

    fn write_ack(&mut self) {
        if let Some(h) = self.h() {
            sm::write_a(h, &mut self.xml.out);
        }
    }

    /// Reads from the socket, and returns the number of bytes.
    fn read(&mut self) -> Result<usize, StreamEnd> {
        let bytes = self.xml.try_read()?;
        self.paused_until = self
            .bucket
            .as_ref()
            .filter(|_| bytes > 0)
            .and_then(|bucket| bucket.lock().take(bytes));
        if self.paused_until.is_some() {
            self.router.metrics().throttled();
        }
        if bytes >= UNTHROTTLED_BYTES && self.router.memory_pressure().is_critical() {
            self.paused_until = self.paused_until.max(Some(Instant::now() + OVERLOAD_PAUSE));
        }
        Ok(bytes)
    }

    fn tick(&mut self) -> Result<(), StreamEnd> {
        if self.inbound.is_abandoned() {
            return Err(StreamEnd::fault(
                StreamCondition::InternalServerError,
                "the outcome of a stanza is unknown",
            ));
        }
        self.shed_if_overloaded()?;
        let is_reading = self.may_read() && self.paused_until.is_none();
        self.sender
            .tick(&self.router, self.xml.is_blocked, is_reading)?;
        if std::mem::take(&mut self.had_stanza) {
            self.last_stanza = Instant::now()
        } else {
            self.xml.out.shrink_to_fit()
        }
        self.stanza_ticks = if self.xml.scanner.is_idle() {
            0
        } else {
            self.stanza_ticks + u32::from(is_reading)
        };
        if self.stanza_ticks > STANZA_TICKS {
            return Err(StreamEnd::fault(
                StreamCondition::ConnectionTimeout,
                "a stanza took more than a minute to arrive",
            ));
        }
        if self.inbound.retry(&self.router) && !self.has_closed() {
            // Acts as a keepalive. If the peer has closed the connection, the write fails.
            self.write_ack();
            self.had_stanza = true;
        }
        Ok(())
    }

    fn shed_if_overloaded(&mut self) -> Result<(), StreamEnd> {
        let holds_too_much = self.router.memory_pressure().is_critical()
            && self.xml.scanner.memory() >= OVERLOAD_INPUT_BYTES;
        let held_too_much = std::mem::replace(&mut self.held_too_much, holds_too_much);
        if !(held_too_much && holds_too_much) {
            return Ok(());
        }
        self.xml.scanner.take_rest();
        let shed = &self.router.metrics().overload.shed;
        shed.of(ShedAction::LargeSender).add(1);
        Err(overloaded().into())
    }

    fn begin_closing(&mut self) -> Result<(), StreamEnd> {
        match self.control.close.lock().clone() {
            Some(end @ StreamEnd::Closed(_)) => {
                self.closing.get_or_insert_with(|| {
                    Box::new(Closing {
                        end,
                        since: Instant::now(),
                        is_end_written: false,
                    })
                });
                Ok(())
            }
            Some(end) => Err(end),
            None => Ok(()),
        }
    }

    fn has_closed(&self) -> bool {
        self.closing
            .as_ref()
            .is_some_and(|closing| closing.is_end_written)
    }

    /// Advances a graceful close. Stanzas that the peer sent before it read the closing tag are
    /// still processed (RFC 6120 section 4.4).
    async fn continue_closing(&mut self) -> Result<(), StreamEnd> {
        let Some(closing) = &self.closing else {
            return Ok(());
        };
        let end = closing.end.clone();
        let passed = closing.since.elapsed();
        if closing.is_end_written {
            return if passed < CLOSE_PHASE_TIMEOUT {
                Ok(())
            } else {
                Err(end)
            };
        }
        self.sender.poll_ping(&self.router);
        let has_sent = passed >= CLOSE_PHASE_TIMEOUT || !self.sender.has_queued();
        if (has_sent && self.sender.is_confirmed()) || passed >= 2 * CLOSE_PHASE_TIMEOUT {
            self.write_end(&end).await;
            self.closing = Some(Box::new(Closing {
                end,
                since: Instant::now(),
                is_end_written: true,
            }));
        }
        Ok(())
    }

    async fn settle(&self) {
        let settled = async {
            while !self.inbound.is_settled() {
                self.control.wake.notified().await;
            }
        };
        let _ = timeout(SETTLE_TIMEOUT, settled).await;
    }

    async fn write_end(&mut self, end: &StreamEnd) {
        self.settle().await;
        self.write_ack();
        end.sent()
            .into_iter()
            .for_each(|error| self.router.metrics().stream_error(error));
        self.xml.write_end(end.sent());
    }

    /// Closes the stream and detaches its routes. Returns the end reason of the side that closed
    /// first.
    pub async fn finish(&mut self, end: StreamEnd) -> StreamEnd {
        self.control.end(end.clone());
        let end = match self.closing.take().filter(|closing| closing.is_end_written) {
            Some(closing) => {
                self.settle().await;
                closing.end
            }
            None => {
                self.write_end(&end).await;
                end
            }
        };
        let _ = self.xml.try_flush();
        self.sender.finish(&end, &self.router).await;
        self.router.metrics().remote.streams.of(self.kind).add(-1);
        end
    }
}
