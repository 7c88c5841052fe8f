//! WebSocket framing (RFC 6455) for XMPP streams (RFC 7395).
//!
//! Frames are unmasked in place and never reassembled, so only the XML scanner's limits apply and
//! an idle connection has no buffer. Compression is not supported: it costs 300 KB per session, and
//! compressed lengths leak secrets.
//!
//! ```text
//! FIN, 3 zeros, opcode | MASK, length: 0-125, or 126 and two bytes, or 127 and eight | mask, from clients | payload
//! ```

mod frames;

use std::io::{self, ErrorKind};
use std::time::Duration;

use parking_lot::Mutex;
use tokio::time::Instant;
use xmpp_core::framing::pieces;

use super::{Received, Socket, buffers};
use frames::{CLOSE, Incoming, NORMAL, PING, PONG, TEXT, write_frame};

/// The server's side of a WebSocket connection, after the HTTP upgrade.
pub struct WebSocket {
    pub(crate) inner: Socket,
    incoming: Mutex<Incoming>,
    outgoing: Mutex<Outgoing>,
    ping_every: Duration,
}

struct Outgoing {
    /// The unsent remainder of one write. Writers flush before they write again.
    unsent: Vec<u8>,
    next_ping: Instant,
}

impl WebSocket {
    /// Wraps an upgraded connection in WebSocket framing.
    pub fn over(inner: Socket, ping_every: Duration) -> Socket {
        let outgoing = Mutex::new(Outgoing {
            unsent: Vec::new(),
            next_ping: Instant::now() + ping_every,
        });
        Socket::WebSocket(Box::new(WebSocket {
            inner,
            incoming: Mutex::default(),
            outgoing,
            ping_every,
        }))
    }

    /// Returns the time at which the next ping is due.
    pub fn next_ping(&self) -> Instant {
        self.outgoing.lock().next_ping
    }

    /// Sends a ping if one is due.
    pub fn ping_if_due(&self) {
        if self.next_ping() <= Instant::now() {
            self.outgoing.lock().next_ping = Instant::now() + self.ping_every;
            self.send_control(PING, &[]);
        }
    }

    pub(crate) fn try_read(&self, buffer: &mut [u8]) -> io::Result<Received> {
        let mut incoming = self.incoming.lock();
        if incoming.closure.is_some() {
            return Ok(Received::END);
        }
        // Reserve the first byte for the boundary of a message whose header arrived in an earlier
        // read.
        let read = self.inner.try_read(&mut buffer[1..])?;
        let data = incoming.unframe(&mut buffer[..=read.data]);
        if let Some(ping) = incoming.ping.take() {
            self.send_control(PONG, &ping);
        }
        if data == 0 && incoming.closure.is_some() {
            return Ok(Received::END);
        }
        // TLS may have buffered these frames. They were counted then, but this is not the end.
        let wire = read.wire.max(usize::from(read.data > 0));
        Ok(Received { data, wire })
    }

    /// Writes complete XML elements, and always accepts all of them.
    pub(crate) fn try_write(&self, bytes: &[u8]) -> io::Result<usize> {
        let mut frames = buffers::write_buffer();
        pieces(bytes).for_each(|piece| write_frame(TEXT, &piece.standalone(), &mut frames.0));
        match self.send(&frames.0) {
            Err(error) if error.kind() != ErrorKind::WouldBlock => Err(error),
            _ => Ok(bytes.len()),
        }
    }

    /// Sends frames, and buffers any that the socket does not accept.
    pub(crate) fn send(&self, mut frames: &[u8]) -> io::Result<()> {
        let unsent = &mut self.outgoing.lock().unsent;
        let mut earlier = &unsent[..];
        let sent = self
            .inner
            .try_write_all(&mut earlier)
            .and_then(|()| self.inner.try_write_all(&mut frames));
        *unsent = [earlier, frames].concat();
        sent
    }

    pub(crate) fn close(&self) {
        let (status, reason) = self.incoming.lock().closure.unwrap_or(NORMAL);
        self.send_control(CLOSE, &[&status.to_be_bytes(), reason.as_bytes()].concat());
        self.inner.close();
    }

    /// Sends a control frame, unless earlier data is still unsent.
    fn send_control(&self, opcode: u8, payload: &[u8]) {
        let mut frame = Vec::new();
        write_frame(opcode, &[payload], &mut frame);
        let _ = self.send(&[]).and_then(|()| self.send(&frame));
    }
}
