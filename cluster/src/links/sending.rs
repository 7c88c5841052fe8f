//! Sends peer messages in batched writes, and retransmits unacknowledged ones after a reconnect.

use std::io;
use std::sync::atomic::{AtomicBool, Ordering};

use tokio::io::{AsyncWrite, AsyncWriteExt};

use super::Inner;
use super::frame::{self, Frame, FrameKind};
use super::handshake::EstablishedLink;
use super::peer::{Liveness, PeerLink};
use super::resend_window::ResendWindow;

/// Size at which a batch is closed and written.
const WRITE_MAX_BYTES: usize = 256 * 1024;

/// Sends peer messages until the connection fails.
pub async fn run_sender(inner: &Inner, peer_link: &PeerLink, link: EstablishedLink) -> io::Error {
    let Some(handlers) = inner.handlers() else {
        return io::ErrorKind::NotConnected.into();
    };
    let returned = peer_link
        .outbox
        .connected(link.node_info.incarnation, link.last_received.unwrap_or(0));
    if !returned.is_empty() {
        handlers.message_receiver.returned(peer_link.node, returned);
    }
    let (mut reader, mut writer) = tokio::io::split(link.channel);
    let liveness = Liveness::new(peer_link);
    let is_ping_due = AtomicBool::new(false);
    let send_ping = || {
        is_ping_due.store(true, Ordering::Relaxed);
        peer_link.outbox.wake_writer();
    };
    let handle_frame = |frame: Frame| {
        peer_link.record_message_contact();
        if frame.kind == FrameKind::Ack {
            peer_link.outbox.confirmed(frame.number);
        }
    };
    tokio::select! {
        error = liveness.read_frames(&mut reader, handle_frame) => error,
        Err(error) = send(&peer_link.outbox, &is_ping_due, &mut writer) => error,
        error = liveness.keep_alive(inner.started, inner.bounds.silence, send_ping) => error,
    }
}

async fn send(
    outbox: &ResendWindow,
    is_ping_due: &AtomicBool,
    writer: &mut (impl AsyncWrite + Unpin),
) -> io::Result<std::convert::Infallible> {
    let mut batch = Vec::new();
    loop {
        if is_ping_due.swap(false, Ordering::Relaxed) {
            frame::put(&mut batch, FrameKind::Ping, 0, &[]);
        }
        let large = outbox.fill(&mut batch, WRITE_MAX_BYTES);
        if batch.is_empty() {
            outbox.until_pending().await;
            // Yield so that the task that queued the first message, and other ready tasks, can
            // queue more: each write costs both ends as much as several peer messages. On an idle
            // runtime this adds no delay.
            tokio::task::yield_now().await;
            continue;
        }
        writer.write_all(&batch).await?;
        if let Some(body) = large {
            writer.write_all(&body).await?;
        }
        writer.flush().await?;
        batch.clear();
    }
}
