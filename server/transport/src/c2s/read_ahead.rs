//! Input that waits behind a pending response (delivery: no-self-wait).
//!
//! A request is handled only after the response to the previous one is in the mailbox, so a session
//! holds one large response at a time. The acknowledgements that make room for it may come after
//! the request, so the reader applies those at once, and queues everything else in order.

use std::collections::VecDeque;
use std::io::ErrorKind;
use std::pin::pin;
use std::sync::Arc;

use meerkat_net::socket::Received;
use meerkat_router::session::Delivery;
use meerkat_telemetry::limit::LimitKind;
use xmpp_core::xml::{Frame, Malformed};
use xmpp_core::{
    Element, Jid, Kind, Stanza, StanzaError, StreamCondition, StreamError, Type, ns, sm,
};

use super::reader::{Reader, Stop};

const TOO_MUCH_INPUT: &str = "too many requests are queued: acknowledge the responses first";

type Input = Result<Frame, StreamError>;

/// The frames that were read while a request waited for its turn.
#[derive(Default)]
pub(super) struct ReadAhead {
    queue: VecDeque<Input>,
    bytes: usize,
    /// Nothing may be read until the queue is empty, because its last item ends the stream or
    /// enables Stream Management.
    is_complete: bool,
    /// The highest `h` that the client has sent meanwhile.
    acknowledged: Option<u32>,
}

/// The outcome of waiting for the pending responses.
pub(super) enum Turn {
    Reached,
    /// The queue is full, and the responses need an acknowledgement that may come after it.
    Overflowed,
    /// The queued stanzas are not counted, so the client sends them again (XEP-0198 section 5).
    Stopped(Stop),
}

impl Reader {
    /// Returns whether the frame must wait for the pending responses. Messages and replies cause no
    /// response, so they pass.
    #[inline]
    pub(super) fn follows_responses(&self, frame: &Frame) -> bool {
        match frame {
            Frame::Stanza(stanza) => match stanza.kind {
                Kind::Message => false,
                Kind::Presence => true,
                Kind::Iq => matches!(stanza.type_, Type::Get | Type::Set),
            },
            Frame::Malformed(_) => true,
            // After its closing tag, a client still reads (RFC 6120 section 4.4), but cannot
            // acknowledge.
            Frame::Close => !self.session.inbound.is_managed(),
            Frame::Header(_) | Frame::Element(_) => false,
        }
    }

    /// Returns the oldest queued frame, or else the scanner's next one.
    pub(super) fn next_queued(
        &mut self,
        ahead: &mut ReadAhead,
    ) -> Result<Option<Frame>, StreamError> {
        let Some(input) = ahead.queue.pop_front() else {
            ahead.is_complete = false;
            return self.scan();
        };
        ahead.bytes -= size(&input);
        input.map(Some)
    }

    /// Reads ahead until no response is pending.
    pub(super) async fn until_turn(&mut self, ahead: &mut ReadAhead) -> Turn {
        let session = self.session.clone();
        let is_managed = session.inbound.is_managed();
        let mut responded = pin!(session.until_responded());
        loop {
            self.queue_frames(ahead).await;
            session.held.set_input(self.scanner.memory() + ahead.bytes);
            let is_full = ahead.bytes >= self.settings.read_ahead_bytes;
            if is_managed && ahead.is_complete {
                session.announce_close();
            } else if is_managed && is_full {
                // While the responses only wait for the client to read, reading can pause.
                return tokio::select! {
                    biased;
                    () = &mut responded => Turn::Reached,
                    () = self.stop.notified() => Turn::Stopped(Stop::Requested),
                    () = session.control.until_blocked() => Turn::Overflowed,
                };
            }
            if ahead.is_complete || is_full {
                // From here on, the responses depend only on the client reading them.
                responded.await;
                return Turn::Reached;
            }
            // Without Stream Management, the client would not send the queued stanzas again, so
            // they are handled even if the connection is gone.
            let is_connected = tokio::select! {
                biased;
                () = &mut responded => return Turn::Reached,
                () = self.stop.notified(), if is_managed => return Turn::Stopped(Stop::Requested),
                ready = self.socket.readable() => ready.is_ok(),
            };
            let is_throttled = self.router.memory_pressure().is_critical();
            let read = match self.read(is_throttled) {
                Ok(read) if read != Received::END => read,
                Err(e) if is_connected && e.kind() == ErrorKind::WouldBlock => continue,
                _ if is_managed => return Turn::Stopped(Stop::Lost),
                _ => {
                    ahead.is_complete = true;
                    continue;
                }
            };
            if !is_managed && read.data > 0 {
                session.record_activity(self.router.now());
            }
            if let Some(until) = self.count_input(read) {
                tokio::time::sleep_until(until).await;
            }
            if is_throttled && !self.throttle(read.data, ahead.bytes).await {
                return Turn::Stopped(Stop::Ended);
            }
            tokio::task::coop::consume_budget().await;
        }
    }

    /// Rejects the oldest waiting frame, so that reading can continue. Only an IQ can be rejected
    /// in a way that makes the client try again.
    pub(super) async fn refuse_request(&self, frame: Frame) -> Result<(), StreamError> {
        let metrics = self.router.metrics();
        metrics.limit_reached(LimitKind::MailboxBytes);
        let request = match frame {
            Frame::Stanza(stanza) if stanza.kind == Kind::Iq => stanza,
            _ => {
                return Err(
                    StreamError::new(StreamCondition::ResourceConstraint).with_text(TOO_MUCH_INPUT)
                );
            }
        };
        metrics.stanza_in(Kind::Iq);
        self.session.inbound.until_empty().await;
        let error = StanzaError::resource_constraint_wait().with_text(TOO_MUCH_INPUT);
        if let Some(reply) = request
            .with_from(self.session.jid.clone())
            .error_reply(&error)
        {
            metrics.stanza_error(error.condition);
            self.session
                .put_rejection(Arc::new(Delivery::new(reply, self.router.now())), &error);
        }
        self.session.inbound.handled_now();
        Ok(())
    }

    /// Moves the scanner's frames into the queue, except for those that may overtake it.
    async fn queue_frames(&mut self, ahead: &mut ReadAhead) {
        while !ahead.is_complete && ahead.bytes < self.settings.read_ahead_bytes {
            let input = match self.scan().transpose() {
                None => return,
                Some(Ok(Frame::Element(element))) if may_overtake(&element) => {
                    match self.element(element.clone()).await {
                        Ok(()) => {
                            self.note_progress(&element, ahead);
                            continue;
                        }
                        Err(error) => Err(error),
                    }
                }
                // A copy without content has a known size.
                Some(Ok(Frame::Element(element))) if element.is("r", ns::SM) => {
                    Ok(Frame::Element(Element::new("r", ns::SM)))
                }
                Some(input) => input,
            };
            if let Ok(Frame::Stanza(stanza)) = &input {
                self.router.take_answer_early(&self.session, stanza);
            }
            ahead.is_complete = match &input {
                Ok(Frame::Stanza(_) | Frame::Malformed(_)) => false,
                Ok(Frame::Element(element)) => !element.is("r", ns::SM),
                Ok(Frame::Header(_) | Frame::Close) | Err(_) => true,
            };
            ahead.bytes += size(&input);
            ahead.queue.push_back(input);
        }
    }

    fn scan(&mut self) -> Result<Option<Frame>, StreamError> {
        let mut frame = self.scanner.next()?;
        if let Some(frame) = &mut frame {
            self.mark_normalized_nick(frame);
        }
        Ok(frame)
    }

    /// Counts an acknowledgement of further stanzas as activity. Other input does not count, so
    /// that the ping timeout ends a client that keeps sending and never acknowledges.
    fn note_progress(&self, element: &Element, ahead: &mut ReadAhead) {
        let is_higher = |h: &u32| {
            ahead
                .acknowledged
                .is_none_or(|last| h.wrapping_sub(last) as i32 > 0)
        };
        if element.name() == "a"
            && let Some(h) = sm::parse_a(element).filter(is_higher)
        {
            ahead.acknowledged = Some(h);
            self.session.record_activity(self.router.now());
            if self.session.inbound.is_empty() {
                self.router.checkpoint(&self.session);
            }
        }
    }
}

/// Returns whether the element does not depend on the stanzas before it.
fn may_overtake(element: &Element) -> bool {
    matches!(
        (element.ns(), element.name()),
        (ns::SM, "a" | "resume") | (ns::CSI, "active" | "inactive")
    )
}

/// Returns the memory that a queued item needs, in bytes.
fn size(input: &Input) -> usize {
    let (Ok(Frame::Stanza(stanza)) | Ok(Frame::Malformed(Malformed { stanza, .. }))) = input else {
        return 2 * size_of::<Input>();
    };
    let Stanza {
        from,
        to,
        id,
        lang,
        payload,
        ..
    } = stanza;
    let header = [
        from.as_ref().map(Jid::as_str),
        to.as_ref().map(Jid::as_str),
        id.as_deref(),
        lang.as_deref(),
    ];
    size_of::<Input>()
        + header.into_iter().flatten().map(str::len).sum::<usize>()
        + payload.len_bytes()
}
