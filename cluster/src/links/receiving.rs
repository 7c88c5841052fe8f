//! Receives peer messages: delivers each once and in order, and sends delayed acknowledgements.
//!
//! An acknowledgement costs a write here and a read on the peer, as much as a peer message. Nothing
//! waits for it; it only lets the sender free its copies. It therefore travels with the next pong,
//! unless 64 KiB arrive before that.

use std::io;
use std::pin::{Pin, pin};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use tokio::io::AsyncRead;
use tokio::sync::watch;
use tokio::time::{Instant, Sleep, sleep};

use super::Inner;
use super::frame::{BadFrame, FrameDecoder, FrameKind};
use super::handshake::EstablishedLink;
use super::peer::{Liveness, PeerLink};
use super::write_queue::WriteQueue;
use crate::{EncodedMessage, MessageReceiver};

const ACK_AFTER_BYTES: usize = 64 * 1024;
/// Longer than the usual interval between pings.
const ACK_DELAY: Duration = Duration::from_millis(500);

/// Receives peer messages until the connection fails or is replaced.
pub async fn run_receiver(
    inner: &Inner,
    peer_link: &PeerLink,
    link: EstablishedLink,
    connection: u64,
) -> io::Error {
    let Some(handlers) = inner.handlers() else {
        return io::ErrorKind::NotConnected.into();
    };
    let (mut reader, mut writer) = tokio::io::split(link.channel);
    let liveness = Liveness::new(peer_link);
    let write_queue = WriteQueue::default();
    let intake = MessageDispatcher {
        peer_link,
        receiver: handlers.message_receiver,
        write_queue: &write_queue,
        connection,
    };
    let limit = inner.bounds.silence * 2;
    tokio::select! {
        error = receive_loop(intake, &liveness, &mut reader, inner.is_stopping.subscribe()) => error,
        Err(error) = write_queue.drain_to(&mut writer) => error,
        error = liveness.until_silent_for(limit) => error,
    }
}

struct MessageDispatcher<'a> {
    peer_link: &'a PeerLink,
    receiver: Arc<dyn MessageReceiver>,
    write_queue: &'a WriteQueue,
    connection: u64,
}

/// Received messages that have not been acknowledged yet.
#[derive(Default)]
struct PendingAck {
    bytes: usize,
    last: u64,
    /// Whether a pong is being sent, which can carry the acknowledgement.
    has_pong: bool,
}

async fn receive_loop(
    intake: MessageDispatcher<'_>,
    liveness: &Liveness<'_>,
    reader: &mut (impl AsyncRead + Unpin),
    mut is_stopping: watch::Receiver<bool>,
) -> io::Error {
    let mut frames = FrameDecoder::new();
    let mut due = PendingAck::default();
    let mut later: Pin<&mut Sleep> = pin!(sleep(Duration::ZERO));
    loop {
        tokio::select! {
            biased;
            read = frames.fill(reader) => match read {
                Ok(_) if liveness.record_activity_and_check_pong() => intake.send_pong(0, &mut due),
                Ok(_) => {}
                Err(error) => return error,
            },
            () = &mut later, if due.bytes > 0 => {
                intake.send_ack(&mut due);
                continue;
            }
            Ok(()) = is_stopping.changed() => {}
        }
        let was_due = due.bytes > 0;
        match intake.deliver_buffered(&mut frames, &mut due) {
            Ok(true) => {}
            Ok(false) => return io::Error::other("replaced by a newer connection"),
            Err(bad) => return bad.into(),
        }
        let is_free = std::mem::take(&mut due.has_pong) || *is_stopping.borrow();
        if due.bytes >= ACK_AFTER_BYTES || (due.bytes > 0 && is_free) {
            intake.send_ack(&mut due);
        } else if due.bytes > 0 && !was_due {
            later.as_mut().reset(Instant::now() + ACK_DELAY);
        }
    }
}

impl MessageDispatcher<'_> {
    /// Delivers every complete peer message in the buffer. Returns `false` if this connection has
    /// been replaced.
    fn deliver_buffered(
        &self,
        frames: &mut FrameDecoder,
        due: &mut PendingAck,
    ) -> Result<bool, BadFrame> {
        let mut receive_window = self.peer_link.receive_window.lock();
        if receive_window.connection != self.connection {
            return Ok(false);
        }
        while let Some(frame) = frames.next()? {
            match frame.kind {
                FrameKind::Message => {
                    // Acknowledge duplicates too: the earlier acknowledgement was lost.
                    due.bytes += frame.body.len() + super::frame::HEADER_BYTES;
                    if receive_window.accept_number(frame.number) {
                        self.peer_link.received.fetch_add(1, Ordering::Relaxed);
                        self.receiver
                            .received(self.peer_link.node, EncodedMessage(frame.body));
                    }
                    due.last = receive_window.last;
                }
                FrameKind::Ping => self.send_pong(frame.number, due),
                _ => {}
            }
        }
        Ok(true)
    }

    fn send_pong(&self, number: u64, due: &mut PendingAck) {
        self.write_queue.put(FrameKind::Pong, number, &[]);
        due.has_pong = true;
    }

    fn send_ack(&self, due: &mut PendingAck) {
        self.write_queue.put(FrameKind::Ack, due.last, &[]);
        due.bytes = 0;
    }
}
