//! A bound session's reader: bytes -> frames -> the router, and what belongs to the stream itself to
//! the session's task.

use std::io::ErrorKind;
use std::sync::Arc;

use meerkat_base::rate_limit::token_bucket::Bucket;
use meerkat_net::socket::{Socket, buffers};
use meerkat_router::session::{Delivery, End, Session};
use meerkat_router::{Handled, Router};
use meerkat_telemetry::limit::Bound;
use tokio::sync::Notify;
use xmpp_core::xml::{Fault, Frame, Malformed, Scanner};
use xmpp_core::{Condition, Element, Stanza, StreamCondition, StreamError, ns, sm};

use crate::admission::Permit;

/// So many `<r/>` are answered one by one, while the task has not come to it; more are answered together.
const ANSWERS_DUE_MAX: usize = 1000;

pub struct ReaderSettings {
    /// Bytes per second and what may come at once; `None`: as fast as it comes.
    pub rate: Option<(u64, u64)>,
    pub pending_stanzas: usize,
    pub pending_bytes: usize,
    /// For how long a session may be resumed; `None`: never.
    pub resume_seconds: Option<u32>,
    /// Whether clients may say that they are not looked at (XEP-0352).
    pub csi: bool,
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
    pub bucket: Bucket,
    /// The connection's place among those that are allowed; given back with the reader.
    pub _permit: Option<Permit>,
}

/// Why a reader stops.
enum Stop {
    /// The connection is gone.
    Lost,
    /// The session's end is said.
    Ended,
    /// Another connection takes the session over, or the session ended.
    Told,
}

impl Reader {
    pub async fn run(mut self: Box<Self>) {
        if self.session.ended().is_none() {
            self.session.inbound.resume();
        }
        let stopped = self.read().await;
        // All stanzas of its queue are handled before anybody counts them (delivery: resume-whole).
        self.session.inbound.until_empty().await;
        if let Stop::Lost = stopped {
            self.say_lost();
        }
        self.session.control.end_reader(self.generation);
        // Whoever stopped it closes the connection, with a last word that the client is to read. If nobody does,
        // because a hand-over failed, it is lost all the same: nobody reads it any more.
        if !matches!(stopped, Stop::Lost) {
            // Boxed, since only an end needs it.
            Box::pin(self.socket.linger()).await;
            self.say_lost();
        }
    }

    async fn read(&mut self) -> Stop {
        loop {
            // Boxed: a stanza on its way needs ten times what a connection needs that waits for one.
            if let Some(stop) = Box::pin(self.handle_what_came()).await {
                return stop;
            }
            // Only here is it told to stop: a stanza that was begun is handled.
            tokio::select! {
                ready = self.socket.readable() => if ready.is_err() { return Stop::Lost },
                _ = self.stop.notified() => return Stop::Told,
            }
        }
    }

    /// Reads and handles until nothing more is there.
    async fn handle_what_came(&mut self) -> Option<Stop> {
        if self.session.inbound.is_empty() {
            self.router.checkpoint(&self.session);
        }
        loop {
            // What is in the scanner already (behind the bind, say) comes first.
            if let Some(stop) = self.handle_frames().await {
                return Some(stop);
            }
            let read = {
                let mut buffer = buffers::read_buffer();
                match self.socket.try_read(&mut buffer) {
                    Ok(0) => return Some(Stop::Lost),
                    Ok(read) => {
                        self.scanner.feed(&buffer[..read]);
                        read
                    }
                    Err(e) if e.kind() == ErrorKind::WouldBlock => return None,
                    Err(_) => return Some(Stop::Lost),
                }
            };
            self.session.heard(self.router.now());
            self.router.metrics.bytes_in(read);
            if let Some(until) = self.bucket.take(read) {
                self.router.metrics.slowed_down();
                tokio::time::sleep_until(until).await;
            }
            // After a stall the checkpoint stays until the socket is drained: its client may have given up meanwhile.
            let handled = self.session.inbound.handled();
            if std::mem::replace(&mut self.handled, handled) != handled
                && !self.router.has_stalled(&self.session)
            {
                self.router.checkpoint(&self.session);
            }
        }
    }

    async fn handle_frames(&mut self) -> Option<Stop> {
        loop {
            let frame = match self.scanner.next() {
                Ok(Some(frame)) => frame,
                Ok(None) => return None,
                Err(error) => return Some(self.fail(&error)),
            };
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
                Frame::Stanza(stanza) => self.stanza(stanza).await,
                Frame::Malformed(malformed) => self.malformed(malformed).await,
                // RFC 6120 section 4.9.1.1: who is told of an error closes the stream and says no more.
                Frame::Element(element) if element.is("error", ns::STREAM) => {
                    return Some(self.close().await);
                }
                Frame::Element(element) => self.element(element).await,
                Frame::Header(_) => Err(StreamError::new(StreamCondition::NotWellFormed)),
                Frame::Close => return Some(self.close().await),
            };
            if let Err(error) = handled {
                return Some(self.fail(&error));
            }
        }
    }

    /// The client closes the stream; what it sent before is handled first.
    async fn close(&self) -> Stop {
        self.session.inbound.until_empty().await;
        self.session.end(End::Closed);
        Stop::Ended
    }

    async fn stanza(&mut self, mut stanza: Stanza) -> Result<(), StreamError> {
        self.router.metrics.stanza_in(stanza.kind);
        // RFC 6120 section 8.1.2.1: a client speaks for nobody else. Converse.js resumes its session after a reload, and
        // has made up a new resource by then.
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
        // Only messages may overtake a commit, in the commit's own queue; what asks a store or
        // answers waits until everything before it is decided (delivery: sender-order).
        if stanza.kind != xmpp_core::Kind::Message {
            inbound.until_empty().await;
            if inbound.is_abandoned() {
                return Ok(());
            }
            if self.scanner.has_normalized_resource() {
                self.mark_normalized_nick(&mut stanza);
            }
        }
        let handled = self.router.submit(&self.session, stanza).await;
        match handled {
            Handled::AfterCommit => {
                self.count_pending();
                inbound
                    .below(self.settings.pending_stanzas, self.settings.pending_bytes)
                    .await;
            }
            Handled::Now => {
                // `h` counts in order: what came before is counted first.
                inbound.until_empty().await;
                inbound.handled_now();
            }
        }
        Ok(())
    }

    /// A room sees only the prepared nick, but owes status 210 if that differs from the requested one (XEP-0045 section
    /// 7.2.2). The room removes this element, as it does any `muc#user` element from a client.
    fn mark_normalized_nick(&self, presence: &mut Stanza) {
        if presence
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

    /// Is it read no further until something is committed?
    fn count_pending(&self) {
        let (stanzas, bytes) = self.session.inbound.pending();
        if stanzas >= self.settings.pending_stanzas {
            self.router.metrics.refused(Bound::PendingCommitStanzas);
        } else if bytes >= self.settings.pending_bytes {
            self.router.metrics.refused(Bound::PendingCommitBytes);
        }
    }

    /// A stanza that cannot be routed as it is: its sender is told.
    async fn malformed(&mut self, mut malformed: Malformed) -> Result<(), StreamError> {
        self.router.metrics.stanza_in(malformed.stanza.kind);
        if malformed.fault == Fault::From {
            return Err(invalid_from());
        }
        self.session.inbound.until_empty().await;
        malformed.stanza.from = Some(self.session.jid.clone());
        if let Some(reply) = malformed.error_reply() {
            self.router.metrics.stanza_error(malformed.condition);
            self.session
                .put_waiting(Arc::new(Delivery::new(reply, self.router.now())))
                .await;
        }
        self.session.inbound.handled_now();
        Ok(())
    }

    async fn element(&mut self, element: Element) -> Result<(), StreamError> {
        match (element.ns(), element.name()) {
            (ns::SM, "r") if self.session.inbound.is_managed() => {
                // Said when everything before it is decided; the counter is read when it is written.
                self.session.inbound.until_empty().await;
                self.session.control.signal(&self.session, |said| {
                    said.answers_due = (said.answers_due + 1).min(ANSWERS_DUE_MAX);
                });
            }
            (ns::SM, "a") if self.session.inbound.is_managed() => {
                let h =
                    sm::parse_a(&element).ok_or(StreamError::new(StreamCondition::BadFormat))?;
                self.session
                    .control
                    .signal(&self.session, |said| said.acknowledged = Some(h));
            }
            (ns::SM, "enable") => self.enable(&element).await?,
            (ns::SM, "resume") => self.say_bytes(sm::failed(Condition::UnexpectedRequest, None)),
            (ns::CSI, "active") if self.settings.csi => self
                .session
                .control
                .signal(&self.session, |said| said.active = Some(true)),
            (ns::CSI, "inactive") if self.settings.csi => self
                .session
                .control
                .signal(&self.session, |said| said.active = Some(false)),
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
            .signal(&self.session, |said| said.enable = Some(enable));
        Ok(())
    }

    fn say_lost(&self) {
        // A later connection of the session may have been lost before.
        self.session.control.signal(&self.session, |said| {
            said.lost = said.lost.max(Some(self.generation))
        });
    }

    fn say_bytes(&self, bytes: Vec<u8>) {
        self.session
            .control
            .signal(&self.session, |said| said.bytes = Some(bytes));
    }

    /// The stream is told what the client did wrong, and ends.
    fn fail(&self, error: &StreamError) -> Stop {
        tracing::debug!(jid = %self.session.jid, ?error, "the client broke the stream");
        self.router.metrics.stream_error(error);
        self.say_bytes(error.to_xml());
        self.session.end(End::Failed);
        Stop::Ended
    }
}

#[cold]
fn invalid_from() -> StreamError {
    StreamError::new(StreamCondition::InvalidFrom)
        .with_text("'from' is not the JID of this session")
}
