//! A logged-in session. It reads stanzas, answers pings and sends acknowledgements (XEP-0198).

use std::future::poll_fn;
use std::task::{Context, Poll};
use std::time::Duration;

use tokio::time::timeout;

use super::inbox::Frame;
use super::scan;
use super::wire::{Outbox, Wire};
use crate::error::{LoadError, Result};

/// Timeout for closing the stream.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(5);

pub struct Session {
    wire: Wire,
    /// The full JID that the server bound.
    pub jid: String,
    /// The round trip of the bind request. SASL2 has no separate one.
    pub bind_time: Option<Duration>,
    management: Option<Management>,
}

/// XEP-0198 counters for received stanzas and for sent stanzas that the server has acknowledged.
struct Management {
    received: u64,
    acknowledged: u64,
    requested: u64,
    request_every: u64,
}

impl Session {
    /// Creates a session. Pass `request_every` if `<enabled/>` was just read, to request an `<a/>`
    /// after that many stanzas.
    pub fn new(wire: Wire, jid: String, request_every: Option<u64>) -> Session {
        let management = request_every.map(|request_every| Management {
            received: 0,
            acknowledged: 0,
            requested: 0,
            request_every: request_every.max(1),
        });
        Session {
            wire,
            jid,
            bind_time: None,
            management,
        }
    }

    pub fn outbox(&mut self) -> &mut Outbox {
        &mut self.wire.outbox
    }

    /// Returns the number of sent stanzas that are unacknowledged, or zero if XEP-0198 is disabled.
    pub fn unacknowledged(&self) -> u64 {
        let sent = self.wire.outbox.stanzas();
        self.management
            .as_ref()
            .map_or(0, |management| sent.saturating_sub(management.acknowledged))
    }

    /// Like `unacknowledged`, but counts only the stanzas before the last `<r/>`.
    pub fn awaiting_acknowledgement(&self) -> u64 {
        self.management.as_ref().map_or(0, |management| {
            management.requested.saturating_sub(management.acknowledged)
        })
    }

    /// Queues an unrequested acknowledgement of all received stanzas.
    pub fn acknowledge(&mut self) {
        if let Some(management) = &self.management {
            management.acknowledge(&mut self.wire.outbox);
        }
    }

    /// Frees the input buffer, which a burst may have enlarged.
    pub fn shrink(&mut self) {
        self.wire.inbox.shrink();
    }

    pub fn managed(&self) -> bool {
        self.management.is_some()
    }

    /// Requests an acknowledgement if enough stanzas were queued since the last request.
    pub fn request_acknowledgement_when_due(&mut self) {
        let sent = self.wire.outbox.stanzas();
        if let Some(management) = &mut self.management
            && sent - management.requested >= management.request_every
        {
            management.requested = sent;
            self.wire
                .outbox
                .other()
                .extend_from_slice(b"<r xmlns='urn:xmpp:sm:3'/>");
        }
    }

    /// Passes every available stanza to `on_stanza`, and registers the task for more input.
    /// Acknowledgements and ping replies are appended to the outbox, which the caller must flush.
    pub fn poll_stanzas(
        &mut self,
        cx: &mut Context<'_>,
        mut on_stanza: impl FnMut(&[u8], &mut Outbox),
    ) -> Result<()> {
        loop {
            while let Some(frame) = self.wire.inbox.next_frame()? {
                let Frame::Stanza(range) = frame else {
                    return Err(LoadError::Closed);
                };
                let stanza = self.wire.inbox.bytes(&range);
                let kind = kind_of(stanza);
                if kind == Kind::Message {
                    if let Some(management) = &mut self.management {
                        management.received += 1;
                    }
                    on_stanza(stanza, &mut self.wire.outbox);
                    continue;
                }
                answer(kind, stanza, &mut self.management, &mut self.wire.outbox)?;
                if matches!(kind, Kind::Presence | Kind::Query) {
                    on_stanza(stanza, &mut self.wire.outbox);
                }
            }
            match self.wire.poll_read(cx) {
                Poll::Pending => return Ok(()),
                Poll::Ready(Ok(0)) => return Err(LoadError::Closed),
                Poll::Ready(Ok(_)) => {}
                Poll::Ready(Err(error)) => return Err(error),
            }
        }
    }

    pub fn poll_flush(&mut self, cx: &mut Context<'_>) -> Poll<Result<()>> {
        self.wire.poll_flush(cx)
    }

    /// Flushes the outbox, and passes stanzas to `done` until it returns `true`.
    pub async fn until(&mut self, mut done: impl FnMut(&[u8], &mut Outbox) -> bool) -> Result<()> {
        let mut finished = false;
        poll_fn(|cx| {
            if let Err(error) =
                self.poll_stanzas(cx, |stanza, outbox| finished |= done(stanza, outbox))
            {
                return Poll::Ready(Err(error));
            }
            match self.poll_flush(cx) {
                Poll::Ready(Ok(())) if !finished => Poll::Pending,
                flushed => flushed,
            }
        })
        .await
    }

    /// Reads and responds indefinitely. Returns only with an error.
    pub async fn hold(&mut self) -> Result<()> {
        self.until(|_, _| false).await
    }

    /// Pings the server (XEP-0199). The reply proves that all earlier stanzas were processed.
    pub async fn round_trip(
        &mut self,
        limit: Duration,
        mut on_other: impl FnMut(&[u8]),
    ) -> Result<()> {
        let id = format!("ping-{}", self.wire.outbox.stanzas());
        self.outbox().stanza().extend_from_slice(
            format!("<iq type='get' id='{id}'><ping xmlns='urn:xmpp:ping'/></iq>").as_bytes(),
        );
        let answered = self.until(|stanza, _| {
            let tag = scan::start_tag(stanza);
            let ours = tag.starts_with(b"<iq") && scan::attribute(tag, "id") == Some(id.as_bytes());
            if !ours {
                on_other(stanza);
            }
            // An error also counts as a reply: the server may not support pings.
            ours && matches!(scan::attribute(tag, "type"), Some(b"result" | b"error"))
        });
        timeout(limit, answered)
            .await
            .map_err(|_| LoadError::Timeout("ping"))?
    }

    /// Waits up to `limit` for the server to acknowledge all stanzas (XEP-0198). A timeout is not
    /// an error.
    pub async fn settle(&mut self, limit: Duration) -> Result<()> {
        if self.unacknowledged() == 0 {
            return Ok(());
        }
        self.wire
            .outbox
            .other()
            .extend_from_slice(b"<r xmlns='urn:xmpp:sm:3'/>");
        let acknowledged = poll_fn(|cx| {
            if let Err(error) = self.poll_stanzas(cx, |_, _| {}) {
                return Poll::Ready(Err(error));
            }
            if let Poll::Ready(Err(error)) = self.poll_flush(cx) {
                return Poll::Ready(Err(error));
            }
            if self.unacknowledged() == 0 {
                Poll::Ready(Ok(()))
            } else {
                Poll::Pending
            }
        });
        timeout(limit, acknowledged).await.unwrap_or(Ok(()))
    }

    /// Closes the stream cleanly, so that the server does not keep the session for resumption.
    pub async fn close(mut self) {
        self.wire.end_stream();
        let closed = self.hold();
        // Ignore a timeout: the session is no longer needed.
        let _ = timeout(CLOSE_TIMEOUT, closed).await;
    }
}

impl Management {
    fn acknowledge(&self, outbox: &mut Outbox) {
        let acknowledgement = format!("<a xmlns='urn:xmpp:sm:3' h='{}'/>", self.received);
        outbox.other().extend_from_slice(acknowledgement.as_bytes());
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    Message,
    Presence,
    Query,
    Request,
    Acknowledgement,
    StreamError,
    Other,
}

fn kind_of(stanza: &[u8]) -> Kind {
    match stanza {
        [b'<', b'm', b'e', ..] => Kind::Message,
        [b'<', b'p', b'r', ..] => Kind::Presence,
        [b'<', b'i', b'q', ..] => Kind::Query,
        [b'<', b'r', b' ' | b'/', ..] => Kind::Request,
        [b'<', b'a', b' ', ..] => Kind::Acknowledgement,
        _ if stanza.starts_with(b"<stream:error") => Kind::StreamError,
        _ => Kind::Other,
    }
}

/// Handles any element other than a message: updates the counters and queues required replies.
fn answer(
    kind: Kind,
    stanza: &[u8],
    management: &mut Option<Management>,
    outbox: &mut Outbox,
) -> Result<()> {
    match (kind, management) {
        (Kind::StreamError, _) => return Err(LoadError::Stream(scan::excerpt(stanza))),
        (Kind::Request, Some(management)) => management.acknowledge(outbox),
        (Kind::Acknowledgement, Some(management)) => {
            let handled =
                scan::attribute_text(scan::start_tag(stanza), "h").and_then(|h| h.parse().ok());
            let handled: u64 = handled.ok_or(LoadError::Framing("an <a/> without a valid h"))?;
            if handled > outbox.stanzas() || handled < management.acknowledged {
                return Err(LoadError::Framing(
                    "an <a/> whose h decreased or exceeds the stanzas sent",
                ));
            }
            management.acknowledged = handled;
        }
        (Kind::Query, management) => {
            if let Some(management) = management {
                management.received += 1;
            }
            answer_query(stanza, outbox);
        }
        (Kind::Presence, Some(management)) => management.received += 1,
        _ => {}
    }
    Ok(())
}

/// Answers an IQ get or set (RFC 6120, section 8.2.3), usually with an empty result.
fn answer_query(stanza: &[u8], outbox: &mut Outbox) {
    let tag = scan::start_tag(stanza);
    if !matches!(scan::attribute(tag, "type"), Some(b"get" | b"set")) {
        return;
    }
    let id = scan::attribute_text(tag, "id").unwrap_or_default();
    let to = scan::attribute_text(tag, "from").map(|from| format!(" to='{}'", scan::escape(&from)));
    let info = super::pep::info(stanza).or_else(|| super::caps::info(stanza));
    let end = info.map_or("/>".into(), |info| format!(">{info}</iq>"));
    let answer = format!(
        "<iq type='result' id='{}'{}{end}",
        scan::escape(&id),
        to.unwrap_or_default()
    );
    outbox.stanza().extend_from_slice(answer.as_bytes());
}
