//! Session timeouts and shutdown: closes the stream, updates the session table, notifies the
//! modules, and disposes of queued stanzas (delivery: session-end).

use std::borrow::Cow;
use std::sync::Arc;
use std::time::Duration;

use meerkat_net::socket::websocket::WebSocket;
use meerkat_net::socket::{Socket, buffers};
use meerkat_router::access::Denial;
use meerkat_router::session::{Delivery, End, MailboxLimit};
use meerkat_telemetry::labels::SessionState;
use meerkat_telemetry::limit::LimitKind;
use tokio::time::Instant;
use xmpp_core::{Element, ErrorType, Jid, Kind, Stanza, StreamCondition, StreamError, Type, ns};

use super::overload::SHED_WRITE_TIMEOUT;
use super::resume::{refuse_pending, try_end_stream};
use super::task::{PendingPing, SessionTask};
use crate::overload::overloaded;

/// Timeout for the final write to a closing stream.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(2);

impl SessionTask {
    /// Returns the time of the task's next timer, such as the end of hibernation or the next ping
    /// to an idle client.
    pub(super) fn deadline(&self) -> Instant {
        let own = self.session_deadline();
        self.websocket().map_or(own, |web| web.next_ping().min(own))
    }

    fn websocket(&self) -> Option<&WebSocket> {
        if let Socket::WebSocket(web) = &*self.connection.as_ref()?.socket {
            Some(web)
        } else {
            None
        }
    }

    fn session_deadline(&self) -> Instant {
        if let Some(end) = self
            .transfer_out
            .as_ref()
            .map(|leaving| leaving.until)
            .or(self.hibernates_until)
        {
            return end;
        }
        if let Some(ping) = &self.pending_ping {
            return ping.at + self.settings.ping_timeout;
        }
        let idle = Duration::from_millis(
            self.router
                .now()
                .saturating_sub(self.session.last_activity()),
        );
        Instant::now()
            + self
                .settings
                .ping_after
                .saturating_sub(idle)
                .max(Duration::from_secs(1))
    }

    pub(super) fn deadline_passed(&mut self) {
        self.websocket().inspect(|web| web.ping_if_due());
        if let Some(leaving) = &self.transfer_out {
            if leaving.until <= Instant::now() {
                self.session.end(End::Lost);
            }
            return;
        }
        if self.hibernates_until.is_some() {
            if self
                .hibernates_until
                .is_some_and(|end| end <= Instant::now())
            {
                self.session.end(End::Lost);
            }
            return;
        }
        let idle = Duration::from_millis(
            self.router
                .now()
                .saturating_sub(self.session.last_activity()),
        );
        match &self.pending_ping {
            Some(ping) if self.session.last_activity() != ping.last_input => {
                self.pending_ping = None
            }
            // XEP-0199 section 4.1: an unanswered ping means a lost connection. The session may
            // survive it.
            Some(ping) if ping.at.elapsed() >= self.settings.ping_timeout => {
                self.router
                    .metrics()
                    .limit_reached(LimitKind::PingTimeoutSeconds);
                // RFC 6120 section 4.9.3.4, in case the client is still reading.
                if let Some(connection) = &self.connection {
                    let timeout = StreamError::new(StreamCondition::ConnectionTimeout);
                    self.router.metrics().stream_error(&timeout);
                    try_end_stream(&connection.socket, StreamCondition::ConnectionTimeout);
                }
                self.lose_connection();
            }
            Some(_) => {}
            None if idle >= self.settings.ping_after => self.ping_idle_client(),
            None => {}
        }
    }

    fn ping_idle_client(&mut self) {
        self.pending_ping = Some(PendingPing {
            at: Instant::now(),
            last_input: self.session.last_activity(),
        });
        if self.unacknowledged.is_some() {
            xmpp_core::sm::write_r(&mut self.due);
            return;
        }
        let Ok(domain) = Jid::new(None, self.session.jid.domain(), None) else {
            return;
        };
        let ping = Stanza::iq(Type::Get, "ping")
            .with_from(domain)
            .with_to(self.session.jid.clone());
        ping.with_child(&Element::new("ping", ns::PING))
            .write(&mut self.due);
        self.router.metrics().stanza_out(Kind::Iq);
    }

    pub(super) async fn finish(mut self: Box<Self>, end: End) {
        self.apply_signals();
        if self.close_unless_transferred().await {
            return self.forward().await;
        }
        self.set_hibernating(false);
        match end {
            End::Slow(MailboxLimit::Stanzas) => self
                .router
                .metrics()
                .limit_reached(LimitKind::MailboxStanzas),
            End::Slow(MailboxLimit::Bytes) => {
                self.router.metrics().limit_reached(LimitKind::MailboxBytes)
            }
            _ => {}
        }
        self.close_stream(end).await;
        self.session.control.stop_reader();
        let left = self.take_undelivered();
        // `h` counts rejected stanzas too. The error of a message is stored, but a client that missed
        // any other must send its stanza again (delivery: never-looks-delivered).
        let must_resend =
            |stanza: &Stanza| stanza.kind != Kind::Message && is_temporary_error(stanza);
        if matches!(end, End::Lost | End::InDoubt | End::Overloaded)
            && !left.iter().any(|left| must_resend(&left.stanza))
        {
            self.c2s.timed_out.record(&self.session);
        }
        self.router.close_session(&self.session, end, left).await;
        self.router
            .metrics()
            .sessions
            .of(SessionState::Connected)
            .add(-1);
        self.session.control.finished();
        refuse_pending(&self.session);
    }

    /// Returns whether a temporary error, or the error of a message, is still queued. An `<a/>`
    /// without that error would confirm a rejected stanza.
    pub(super) fn has_unsent_rejection(&self) -> bool {
        let is_rejection = |delivery: &Delivery| match delivery.stanza.kind {
            Kind::Message => delivery.stanza.is_error() && !delivery.copy,
            Kind::Iq | Kind::Presence => is_temporary_error(&delivery.stanza),
        };
        self.send_queue.iter().any(|queued| is_rejection(queued))
            || self.session.has_queued(is_rejection)
    }

    /// Writes the pending output, the stream error if any, and the closing tag.
    async fn close_stream(&mut self, end: End) {
        let Some(connection) = self.connection.take() else {
            return;
        };
        let mut out = buffers::write_buffer();
        out.0.append(&mut self.due);
        let answers = self.take_answers();
        let mut written: Vec<Arc<Delivery>> = Vec::new();
        if matches!(
            end,
            End::Closed | End::Shutdown | End::Removed | End::InDoubt | End::RolledBack
        ) {
            // RFC 6120 section 4.4: flush pending stanzas before closing the stream. A user who
            // deleted the account must get the result.
            self.flushing = true;
            self.session.control.set_inactive(false);
            while !self.is_blocked()
                && let Some(delivery) = self.next_delivery()
            {
                self.encode(delivery, &mut out.0, &mut written);
            }
        }
        // After `Failed`, the output already ends with a stream error.
        if end != End::Failed && !self.has_unsent_rejection() {
            answers.for_each(|handled| xmpp_core::sm::write_a(handled, &mut out.0));
        }
        // Some clients send unacknowledged stanzas again only after a broken connection, and not
        // after a closed stream.
        if end != End::InDoubt || self.session.sm_id.get().is_none() {
            if let Some(error) = stream_error(end, self.session.end_reason()) {
                self.router.metrics().stream_error(&error);
                out.0.extend_from_slice(&error.to_xml());
            }
            out.0.extend_from_slice(b"</stream:stream>");
        }
        self.router.metrics().bytes_out(out.0.len());
        let socket = connection.socket;
        let limit = if end == End::Overloaded {
            self.prepare_to_shed(&socket);
            SHED_WRITE_TIMEOUT
        } else {
            CLOSE_TIMEOUT
        };
        let done = tokio::time::timeout(limit, socket.write_all(&out.0)).await;
        if matches!(done, Ok(Ok(()))) {
            written
                .iter()
                .for_each(|delivery| self.acknowledged_by_client(delivery))
        } else {
            written
                .into_iter()
                .for_each(|delivery| drop(self.send_queue.push(delivery)))
        }
        socket.close();
    }

    /// Writes the stream error for `end`, without blocking.
    pub(super) fn write_stream_error(&self, socket: &Socket, end: End) {
        // See `close_stream` for a commit in doubt.
        let error = stream_error(end, self.session.end_reason()).filter(|_| end != End::InDoubt);
        if let Some(error) = error {
            self.router.metrics().stream_error(&error);
            let _ = socket.try_write(&error.to_xml());
        }
    }

    /// Takes all stanzas that were queued for the session and not acknowledged, in order.
    fn take_undelivered(&mut self) -> Vec<Arc<Delivery>> {
        let mut left = Vec::new();
        if let Some(unacknowledged) = self.unacknowledged.take() {
            left.extend(unacknowledged.queue.into_items());
        }
        while let Some(delivery) = self.send_queue.pop() {
            left.push(delivery);
        }
        left.extend(std::iter::from_fn(|| self.session.take()));
        left.extend(self.session.take_live_buffer());
        left
    }
}

fn is_temporary_error(stanza: &Stanza) -> bool {
    stanza
        .error()
        .is_some_and(|error| error.type_ == ErrorType::Wait)
}

fn stream_error(end: End, reason: Option<String>) -> Option<StreamError> {
    match end {
        End::Closed | End::Failed | End::Lost => None,
        End::Replaced => {
            let text = reason.map_or(
                Cow::Borrowed("replaced by a new session with the same resource"),
                Cow::Owned,
            );
            Some(StreamError::new(StreamCondition::Conflict).with_text(text))
        }
        End::Kicked => {
            let error = if reason.as_deref().is_some_and(Denial::is_reset) {
                StreamError::new(StreamCondition::Reset)
            } else {
                StreamError::new(StreamCondition::PolicyViolation)
            };
            let text = reason.map_or(
                Cow::Borrowed("the session was ended by an operator"),
                Cow::Owned,
            );
            Some(error.with_text(text))
        }
        End::Removed => Some(
            StreamError::new(StreamCondition::NotAuthorized).with_text("the account was removed"),
        ),
        End::Slow(_) => Some(
            StreamError::new(StreamCondition::ResourceConstraint).with_text("too slow to keep up"),
        ),
        End::Overloaded => Some(overloaded()),
        End::InDoubt => Some(
            StreamError::new(StreamCondition::InternalServerError)
                .with_text("the outcome of the last stanza is unknown"),
        ),
        End::RolledBack => Some(
            StreamError::new(StreamCondition::Reset).with_text("recent roster changes were lost"),
        ),
        End::HostGone => Some(
            StreamError::new(StreamCondition::HostGone).with_text("the domain is no longer served"),
        ),
        End::Shutdown => Some(StreamError::new(StreamCondition::SystemShutdown)),
    }
}
