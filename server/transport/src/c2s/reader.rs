//! The reader of a bound session. It parses bytes into frames, submits stanzas to the router, and
//! signals stream-level elements to the session's task.

use std::future::poll_fn;
use std::io::{self, ErrorKind};
use std::pin::pin;
use std::sync::Arc;
use std::task::Poll;

use meerkat_base::memory_pressure::THROTTLED_READ_BYTES;
use meerkat_base::rate_limit::token_bucket::TokenBucket;
use meerkat_base::task::Task;
use meerkat_net::socket::{Received, Socket, buffers};
use meerkat_router::session::{Delivery, End, PutResult, Session};
use meerkat_router::{Handled, Router, may_overtake_read_position};
use meerkat_storage::request_time;
use meerkat_telemetry::limit::LimitKind;
use tokio::sync::Notify;
use tokio::time::Instant;
use xmpp_core::xml::{Fault, Frame, Malformed, Scanner};
use xmpp_core::{Condition, Element, Stanza, StreamCondition, StreamError, ns, sm};

use super::deferred::DeferredStanzas;
use super::login_queue::{AFTER_BIND, LoginQueue};
use super::read_ahead::{ReadAhead, Turn};
use crate::admission::Permit;

pub struct ReaderSettings {
    pub pending_stanzas: usize,
    pub pending_bytes: usize,
    /// The size limit of the input that waits behind a pending response.
    pub read_ahead_bytes: usize,
    /// How long a session can be resumed, or `None` if resumption is disabled.
    pub resume_seconds: Option<u32>,
    /// Whether Client State Indication (XEP-0352) is enabled.
    pub csi: bool,
    /// Shared by all connections since the last reload.
    pub logins: LoginQueue,
}

pub struct Reader {
    pub router: Arc<Router>,
    pub session: Arc<Session>,
    pub socket: Arc<Socket>,
    pub scanner: Scanner,
    pub settings: Arc<ReaderSettings>,
    pub generation: u64,
    pub stop: Arc<Notify>,
    /// The stream's language, for stanzas without one (RFC 6120 section 8.1.5).
    pub lang: Option<Arc<str>>,
    /// `h` at the last read.
    pub handled: u32,
    pub deferred: Option<Box<DeferredStanzas>>,
    pub bucket: TokenBucket,
    /// The connection's admission slot, which is released with the reader.
    pub _permit: Option<Permit>,
}

/// The reason why a reader stops.
pub(super) enum Stop {
    /// The connection was lost.
    Lost,
    /// The session has been marked as ended.
    Ended,
    /// The reader was stopped, because another connection takes over or the session has ended.
    Requested,
}

impl Reader {
    pub async fn run(mut self: Box<Self>) {
        if self.session.ended().is_none() {
            self.session.inbound.resume();
        }
        let stopped = loop {
            // Boxed: processing a stanza needs ten times the memory of an idle connection.
            let processing = Box::pin(self.process_input());
            match Task::isolated("session input").catch(processing).await {
                Ok(None) => {}
                Ok(Some(stop)) => break stop,
                Err(_) => break self.fail(&StreamError::new(StreamCondition::InternalServerError)),
            }
            // The reader can be stopped only here, so a stanza is never abandoned midway.
            if let Some(stop) = self.until_readable().await {
                break stop;
            }
        };
        // Boxed, because it is needed only at the end.
        Box::pin(self.finish(stopped)).await;
    }

    /// Waits for input, or for a reason to stop. Every idle session holds this future, which would
    /// be larger with `select!`.
    async fn until_readable(&self) -> Option<Stop> {
        let mut stop = pin!(self.stop.notified());
        poll_fn(move |context| {
            if stop.as_mut().poll(context).is_ready() {
                return Poll::Ready(Some(Stop::Requested));
            }
            let ready = self.socket.poll_readable(context);
            ready.map(|ready| ready.err().map(|_| Stop::Lost))
        })
        .await
    }

    async fn finish(&mut self, stopped: Stop) {
        // Free an incomplete stanza now, since the reader may linger.
        self.scanner.take_rest();
        self.session.held.set_input(0);
        self.hurry_deferred();
        // Finish all pending stanzas before `h` is read for a resumption (delivery: resume-whole).
        self.session.inbound.until_empty().await;
        // Responses may have been dropped, so the session must not be resumed.
        if self.session.is_closing() {
            self.session.end(End::Closed);
        }
        if let Stop::Lost = stopped {
            self.signal_disconnected();
        }
        self.session.control.end_reader(self.generation);
        // The task that stopped the reader sends the final stream error and closes the socket. If a
        // hand-over fails and no task does, the connection is still lost, because nothing reads
        // from it.
        if !matches!(stopped, Stop::Lost) {
            self.socket.linger().await;
            self.signal_disconnected();
        }
    }

    /// Reads and processes input until the socket would block.
    async fn process_input(&mut self) -> Option<Stop> {
        if self.session.inbound.is_empty() {
            self.router.checkpoint(&self.session);
        }
        loop {
            // First process buffered frames, such as those pipelined after the bind request.
            if let Some(stop) = self.handle_frames().await {
                return Some(stop);
            }
            self.session.held.set_input(self.scanner.memory());
            let is_throttled = self.router.memory_pressure().is_critical();
            let read = match self.read(is_throttled) {
                Ok(Received::END) => return Some(Stop::Lost),
                Ok(read) => read,
                Err(e) if e.kind() == ErrorKind::WouldBlock => return None,
                Err(_) => return Some(Stop::Lost),
            };
            // A browser answers WebSocket pings even if the page has stopped.
            if read.data > 0 {
                self.session.record_activity(self.router.now());
            }
            if let Some(until) = self.count_input(read) {
                tokio::time::sleep_until(until).await;
            }
            if is_throttled && !Box::pin(self.throttle(read.data, 0)).await {
                return Some(Stop::Ended);
            }
            // After a stall, keep the checkpoint until the socket is drained: the client may have
            // given up in the meantime.
            let handled = self.session.inbound.handled();
            if std::mem::replace(&mut self.handled, handled) != handled
                && !self.router.has_stalled(&self.session)
            {
                self.router.checkpoint(&self.session);
            }
        }
    }

    /// Feeds the scanner from the socket.
    #[inline]
    pub(super) fn read(&mut self, is_throttled: bool) -> io::Result<Received> {
        let mut buffer = buffers::read_buffer();
        let limit = if is_throttled {
            THROTTLED_READ_BYTES
        } else {
            buffer.len()
        };
        let read = self.socket.try_read(&mut buffer[..limit])?;
        self.scanner.feed(&buffer[..read.data]);
        Ok(read)
    }

    /// Counts bytes that were read. Returns the end of the pause that the rate limit requires.
    #[inline]
    pub(super) fn count_input(&mut self, read: Received) -> Option<Instant> {
        self.router.metrics().bytes_in(read.data);
        self.bucket
            .take(read.wire)
            .inspect(|_| self.router.metrics().throttled())
    }

    async fn handle_frames(&mut self) -> Option<Stop> {
        let mut ahead: Option<Box<ReadAhead>> = None;
        // A time at which all frames up to the current one had been read from the socket.
        let mut received = None;
        loop {
            let next = match &mut ahead {
                None => self.scanner.next(),
                Some(ahead) => self.next_queued(ahead),
            };
            let mut frame = match next {
                Ok(Some(frame)) => frame,
                Ok(None) => return None,
                Err(error) => return Some(Box::pin(self.fail_in_order(error)).await),
            };
            self.track_deferred(&frame);
            if self.session.inbound.has_overlap() && follows_read_position(&frame) {
                self.session.inbound.until_no_overlap().await;
            }
            if self.follows_responses(&frame) {
                if ahead.is_none() {
                    self.mark_normalized_nick(&mut frame);
                }
                if self.session.is_responding() {
                    received = None;
                    match Box::pin(self.until_turn(ahead.get_or_insert_default())).await {
                        Turn::Reached => {}
                        Turn::Stopped(stop) => return Some(stop),
                        Turn::Overflowed => match Box::pin(self.refuse_request(frame)).await {
                            Ok(()) => continue,
                            Err(error) => return Some(Box::pin(self.fail_in_order(error)).await),
                        },
                    }
                }
            }
            if matches!(&frame, Frame::Stanza(stanza) if stanza.kind == xmpp_core::Kind::Message)
                && self.router.is_superseded(&self.session)
            {
                self.router.abandon_session(&self.session);
            }
            // The client sends the rest again on its next stream.
            if self.session.inbound.is_abandoned()
                || (self.session.inbound.is_managed()
                    && self.session.ended() == Some(End::Replaced))
            {
                return Some(Stop::Ended);
            }
            let handled = match frame {
                Frame::Stanza(stanza) => self.stanza(stanza, &mut received).await,
                // Boxed, to keep the future that every read allocates small.
                Frame::Malformed(malformed) => Box::pin(self.malformed(malformed)).await,
                // RFC 6120 section 4.9.1.1: the recipient of a stream error closes the stream
                // without sending its own.
                Frame::Element(element) if element.is("error", ns::STREAM) => {
                    return Some(self.close().await);
                }
                Frame::Element(element) => self.element(element).await,
                Frame::Header(_) => Err(StreamError::new(StreamCondition::NotWellFormed)),
                Frame::Close => return Some(self.close().await),
            };
            if let Err(error) = handled {
                return Some(Box::pin(self.fail_in_order(error)).await);
            }
        }
    }

    /// Handles the client's closing tag, after all stanzas before it.
    async fn close(&self) -> Stop {
        self.session.inbound.until_empty().await;
        self.session.end(End::Closed);
        Stop::Ended
    }

    async fn stanza(
        &mut self,
        mut stanza: Stanza,
        received: &mut Option<Instant>,
    ) -> Result<(), StreamError> {
        self.router.metrics().stanza_in(stanza.kind);
        // RFC 6120 section 8.1.2.1: a client may use only its own JID. Converse.js resumes its
        // session after a page reload, but has generated a new resource by then.
        let own = |from: &xmpp_core::Jid| {
            *from == self.session.jid
                || (from.bare_str() == self.session.jid.bare_str()
                    && (from.is_bare() || self.scanner.is_framed()))
        };
        if stanza.from.as_ref().is_some_and(|from| !own(from)) {
            return Err(invalid_from());
        }
        stanza.from = Some(self.session.jid.clone());
        if stanza.lang.is_none() {
            stanza.lang = self.lang.clone();
        }
        let inbound = &self.session.inbound;
        // Messages are pipelined, because the commit queue keeps their order. Other stanzas may
        // read the store or cause a reply, so all but a read position wait for the earlier ones
        // (delivery: sender-order).
        let handled = if stanza.kind == xmpp_core::Kind::Message {
            self.router.submit(&self.session, stanza).await
        } else if self.router.may_overlap(&self.session, &stanza) {
            self.router.submit_overlapping(&self.session, stanza).await;
            return Ok(());
        } else {
            inbound.until_empty().await;
            if inbound.is_abandoned() {
                return Ok(());
            }
            let router = self.router.clone();
            let session = self.session.clone();
            let received = Some(*received.get_or_insert_with(Instant::now));
            let submit = async move { router.submit(&session, stanza).await };
            let submit = Box::pin(request_time::scope(received, submit));
            let respond = pin!(self.session.respond(submit));
            let handled = if self.router.now() < self.session.opened + AFTER_BIND {
                self.settings.logins.run(respond).await
            } else {
                respond.await
            };
            // A stanza whose response waits for the client has taken effect.
            handled.unwrap_or(Handled::Now)
        };
        match handled {
            Handled::AfterCommit => {
                self.count_pending();
                let (stanzas, bytes) = (self.settings.pending_stanzas, self.settings.pending_bytes);
                let pending = inbound.pending();
                if pending.0 >= stanzas || pending.1 >= bytes {
                    // The next stanza is not read until then, and may be one that must not wait.
                    self.hurry_deferred();
                }
                self.session.inbound.below(stanzas, bytes).await;
            }
            Handled::Now => {
                // `h` counts in order, so earlier stanzas must be counted first.
                inbound.until_empty().await;
                inbound.handled_now();
            }
        }
        Ok(())
    }

    /// Marks the last frame from the scanner, if it is presence whose nick was normalized. A room
    /// sees only the prepared nick, but must send status 210 if that differs from the requested one
    /// (XEP-0045 section 7.2.2). The room removes this element, as it does any `muc#user` element
    /// from a client.
    pub(super) fn mark_normalized_nick(&self, frame: &mut Frame) {
        if let Frame::Stanza(presence) = frame
            && self.scanner.has_normalized_resource()
            && presence
                .to
                .as_ref()
                .is_some_and(|to| self.router.has_rooms_at(to.domain()))
        {
            let status = Element::new("status", ns::MUC_USER).attr("code", "210");
            presence.payload.retain(|child| child.ns != ns::MUC_USER);
            presence
                .payload
                .push(&Element::new("x", ns::MUC_USER).child(status));
        }
    }

    /// Updates the metrics if pending commits have reached the limit that pauses reading.
    fn count_pending(&self) {
        let (stanzas, bytes) = self.session.inbound.pending();
        if stanzas >= self.settings.pending_stanzas {
            self.router
                .metrics()
                .limit_reached(LimitKind::PendingCommitStanzas);
        } else if bytes >= self.settings.pending_bytes {
            self.router
                .metrics()
                .limit_reached(LimitKind::PendingCommitBytes);
        }
    }

    /// Replies with an error to a stanza that cannot be routed.
    async fn malformed(&mut self, mut malformed: Malformed) -> Result<(), StreamError> {
        self.router.metrics().stanza_in(malformed.stanza.kind);
        if malformed.fault == Fault::From {
            return Err(invalid_from());
        }
        self.session.inbound.until_empty().await;
        malformed.stanza.from = Some(self.session.jid.clone());
        if let Some(reply) = malformed.error_reply() {
            self.router.metrics().stanza_error(malformed.condition);
            let reply = Arc::new(Delivery::new(reply, self.router.now()));
            let (router, session) = (self.router.clone(), self.session.clone());
            let put = Box::pin(async move {
                if session.put_waiting(reply.clone()).await == PutResult::Gone {
                    router.keep_error(&session.jid.bare(), &reply.stanza, reply.time);
                }
            });
            self.session.respond(put).await;
        }
        self.session.inbound.handled_now();
        Ok(())
    }

    pub(super) async fn element(&mut self, element: Element) -> Result<(), StreamError> {
        match (element.ns(), element.name()) {
            (ns::SM, "r") if self.session.inbound.is_managed() => {
                self.session.answer_when_handled()
            }
            (ns::SM, "a") if self.session.inbound.is_managed() => {
                let h =
                    sm::parse_a(&element).ok_or(StreamError::new(StreamCondition::BadFormat))?;
                self.session
                    .control
                    .signal(&self.session, |signals| signals.acknowledged = Some(h));
            }
            (ns::SM, "enable") => self.enable(&element).await?,
            (ns::SM, "resume") => {
                self.signal_output(sm::failed(Condition::UnexpectedRequest, None))
            }
            (ns::CSI, "active") if self.settings.csi => self
                .session
                .control
                .signal(&self.session, |signals| signals.active = Some(true)),
            (ns::CSI, "inactive") if self.settings.csi => self
                .session
                .control
                .signal(&self.session, |signals| signals.active = Some(false)),
            // XEP-0077 section 3.1.
            _ => return Err(StreamError::new(StreamCondition::UnsupportedStanzaType)),
        }
        Ok(())
    }

    async fn enable(&mut self, element: &Element) -> Result<(), StreamError> {
        if self.session.inbound.is_managed() {
            // XEP-0198 section 3: a second <enable/>.
            return Err(StreamError::new(StreamCondition::PolicyViolation)
                .with_text("stream management is already enabled"));
        }
        self.session.inbound.until_empty().await;
        let enable = super::resume::enable(
            &self.router,
            &self.session,
            sm::Enable::parse(element),
            self.settings.resume_seconds,
        );
        self.session
            .control
            .signal(&self.session, |signals| signals.enable = Some(enable));
        Ok(())
    }

    fn signal_disconnected(&self) {
        // A newer connection of the session may already have been reported as lost.
        self.session.control.signal(&self.session, |signals| {
            signals.lost = signals.lost.max(Some(self.generation))
        });
    }

    fn signal_output(&self, bytes: Vec<u8>) {
        self.session
            .control
            .signal(&self.session, |signals| signals.bytes = Some(bytes));
    }

    /// Like `fail`, but after the answers to earlier requests, which cannot follow a stream error.
    async fn fail_in_order(&self, error: StreamError) -> Stop {
        self.session.inbound.until_answered().await;
        self.fail(&error)
    }

    /// Ends the session with a stream error.
    fn fail(&self, error: &StreamError) -> Stop {
        tracing::debug!(jid = %self.session.jid, ?error, "closing client stream with an error");
        self.router.metrics().stream_error(error);
        self.signal_output(error.to_xml());
        self.session.end(End::Failed);
        Stop::Ended
    }
}

/// Returns whether the frame must wait for a read position that is being written.
pub(super) fn follows_read_position(frame: &Frame) -> bool {
    match frame {
        Frame::Stanza(stanza) => !may_overtake_read_position(stanza),
        Frame::Element(_) => false,
        Frame::Header(_) | Frame::Malformed(_) | Frame::Close => true,
    }
}

#[cold]
fn invalid_from() -> StreamError {
    StreamError::new(StreamCondition::InvalidFrom)
        .with_text("'from' is not the JID of this session")
}
