//! Hibernation: a session loses its connection, and is later resumed on another (XEP-0198
//! section 5; delivery: resume-whole, resume-after-death, numbered-when-written).

use std::time::Duration;

use meerkat_router::backlog::add_delay;
use meerkat_router::session::control::Attach;
use meerkat_router::session::{Delivery, End};
use meerkat_telemetry::labels::SessionState;
use tokio::time::Instant;
use xmpp_core::sm::{self, HandledTooHigh};
use xmpp_core::{Kind, StreamCondition, StreamError, ns};

use super::resume::{close_with_conflict, extended_seconds, try_end_stream};
use super::task::{Connection, SessionTask};

/// A long hibernation is extended in steps, so that it ends soon after the device's push
/// registration does.
const EXTENSION: Duration = Duration::from_mins(10);

impl SessionTask {
    pub(super) fn acknowledged(&mut self, h: u32) {
        let Some(unacknowledged) = &mut self.unacknowledged else {
            return;
        };
        match unacknowledged.queue.acked(h) {
            Ok(taken) => taken
                .iter()
                .for_each(|delivery| self.acknowledged_by_client(delivery)),
            Err(too_high) => self.handled_too_high(too_high),
        }
    }

    /// Fails the stream because the client acknowledged more stanzas than were sent (XEP-0198
    /// section 6).
    fn handled_too_high(&mut self, too_high: HandledTooHigh) {
        let error = too_high.stream_error();
        self.router.metrics().stream_error(&error);
        self.due.extend_from_slice(&error.to_xml());
        self.session.end(End::Failed);
    }

    /// Applies the `h` of `<resume/>`: releases the acknowledged stanzas, and keeps the rest for
    /// resending. Returns false if `h` is too high, in which case the stream fails instead of
    /// resuming.
    fn resumed_at(&mut self, h: u32) -> bool {
        let Some(unacknowledged) = &mut self.unacknowledged else {
            return false;
        };
        match unacknowledged.queue.resume(h) {
            Ok(taken) => {
                taken
                    .iter()
                    .for_each(|delivery| self.acknowledged_by_client(delivery));
                true
            }
            Err(too_high) => {
                self.handled_too_high(too_high);
                false
            }
        }
    }

    pub(super) fn lose_connection(&mut self) {
        let Some(connection) = self.connection.take() else {
            return;
        };
        connection.socket.close();
        self.session.control.stop_reader_of(connection.generation);
        self.discard_stream_output();
        self.pending_ping = None;
        match self.unacknowledged.as_ref().and_then(|u| u.resume) {
            Some(resume) => {
                self.set_hibernating(true);
                self.hibernates_until = Some(Instant::now() + resume);
                self.hibernated = Some(self.router.now()..u64::MAX);
                self.router
                    .modules()
                    .session
                    .iter()
                    .for_each(|(_, hook)| hook.on_hibernate(&self.session));
            }
            None => drop(self.session.end(End::Lost)),
        }
    }

    /// Extends an expired hibernation if a module requests it. As in Prosody and ejabberd, this
    /// overrides the client's `max`: the session must stay in its rooms to get push notifications
    /// for them.
    pub(super) fn extend_hibernation(&mut self) {
        let is_over = self.transfer_out.is_none()
            && self
                .hibernates_until
                .is_some_and(|end| end <= Instant::now());
        let since = self.hibernated.as_ref().map(|period| period.start);
        let Some(since) = since.filter(|_| is_over) else {
            return;
        };
        let Some(seconds) = extended_seconds(&self.router, &self.session) else {
            return;
        };
        let left = Duration::from_millis(
            (since + u64::from(seconds) * 1000).saturating_sub(self.router.now()),
        );
        if left < Duration::from_secs(1) {
            return;
        }
        // The last step must be long enough for the app to react.
        let is_last = left < 2 * EXTENSION;
        self.hibernates_until = Some(Instant::now() + if is_last { left } else { EXTENSION });
        if is_last {
            self.announce_end_of_hibernation();
        }
    }

    pub(super) fn announce_end_of_hibernation(&self) {
        for (_, hook) in &self.router.modules().session {
            hook.on_hibernation_ending(&self.session, &self.router);
        }
    }

    /// Closes the connection because the node is shutting down. The client can resume its session
    /// on another node.
    pub(super) fn detach(&mut self) {
        if let Some(connection) = &self.connection {
            self.router
                .metrics()
                .stream_error(&StreamError::new(StreamCondition::SystemShutdown));
            try_end_stream(&connection.socket, StreamCondition::SystemShutdown);
            self.lose_connection();
        }
    }

    /// Attaches a new connection. Synchronizes both counters, and then sends the unacknowledged
    /// stanzas, the send queue and the mailbox (delivery: resume-whole).
    pub(super) fn attach(&mut self, attach: Attach) {
        let Attach {
            socket,
            generation,
            h,
            previd,
        } = attach;
        if let Some(old) = self.connection.take() {
            // XEP-0198 section 5: the old connection was still half-open.
            self.router
                .metrics()
                .stream_error(&StreamError::new(StreamCondition::Conflict));
            close_with_conflict(&old.socket);
        }
        self.connection = Some(Connection { socket, generation });
        self.hibernates_until = None;
        // If the old connection was still open, the hibernation counts as starting now.
        let now = self.router.now();
        let current = self.hibernated.take().filter(|it| it.end == u64::MAX);
        let start = current.map_or(now, |period| period.start);
        self.hibernated = Some(start..now);
        self.pending_ping = None;
        // XEP-0352 section 5: a resumed client is active.
        self.session.control.set_inactive(false);
        self.flushing = true;
        self.discard_stream_output();
        self.set_hibernating(false);
        if !self.resumed_at(h) {
            return;
        }
        self.router
            .modules()
            .session
            .iter()
            .for_each(|(_, hook)| hook.on_resume(&self.session, &self.router));
        previd.inspect(|previd| {
            sm::write_resumed(previd, self.session.inbound.handled(), &mut self.due)
        });
        self.replace_removed();
        let Some(unacknowledged) = &self.unacknowledged else {
            return;
        };
        let mut again = Vec::new();
        for delivery in unacknowledged.queue.iter() {
            self.write_delayed(delivery, &mut again);
            self.router.metrics().stanza_out(delivery.stanza.kind);
        }
        self.due.append(&mut again);
    }

    pub(super) fn set_hibernating(&self, sleeping: bool) {
        let sessions = &self.router.metrics().sessions;
        let change = i64::from(sleeping) - i64::from(self.session.control.is_hibernating());
        sessions.of(SessionState::Resumable).add(change);
        sessions.of(SessionState::Connected).add(-change);
        self.session.control.set_hibernating(sleeping);
    }

    /// Writes a resent stanza, or one that arrived during hibernation, with a `<delay/>`. IQs get
    /// none.
    pub(super) fn write_delayed(&self, delivery: &Delivery, out: &mut Vec<u8>) {
        let mut stanza = delivery.stanza.clone();
        // Room history and last published items already have a timestamp, and MUC presence has no
        // time.
        let is_dated =
            delivery.is_shared() && (delivery.time == 0 || stanza.payload.has("delay", ns::DELAY));
        if stanza.kind != Kind::Iq && !is_dated {
            add_delay(&mut stanza, self.session.jid.domain(), delivery.time);
        }
        delivery.addressing.write(&stanza, &self.session.jid, out);
    }
}
