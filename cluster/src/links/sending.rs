//! Sends peer messages in batched writes, and retransmits unacknowledged ones after a reconnect.

use std::io;
use std::sync::atomic::{AtomicBool, Ordering};

use tokio::io::{AsyncWrite, AsyncWriteExt};

use super::Inner;
use super::frame::{self, Frame, FrameKind};
use super::handshake::Made;
use super::peer::{Liveness, PeerLink};
use super::resend_window::ResendWindow;

/// Size at which a batch is closed and written.
const WRITE_MAX_BYTES: usize = 256 * 1024;

/// Sends peer messages until the connection fails.
pub async fn run_sender(inner: &Inner, peer_link: &PeerLink, made: Made) -> io::Error {
    let Some(ears) = inner.handlers() else {
        return io::ErrorKind::NotConnected.into();
    };
    let came_back = peer_link
        .outbox
        .connected(made.speaker.incarnation, made.last.unwrap_or(0));
    if !came_back.is_empty() {
        ears.message_receiver.returned(peer_link.node, came_back);
    }
    let (mut reader, mut writer) = tokio::io::split(made.channel);
    let pulse = Liveness::new(peer_link);
    let is_sign_due = AtomicBool::new(false);
    let ask = || {
        is_sign_due.store(true, Ordering::Relaxed);
        peer_link.outbox.poke();
    };
    let heard = |frame: Frame| {
        if frame.what == FrameKind::Confirmed {
            peer_link.outbox.confirmed(frame.number);
        }
    };
    tokio::select! {
        error = pulse.hear(&mut reader, heard) => error,
        Err(error) = send(&peer_link.outbox, &is_sign_due, &mut writer) => error,
        error = pulse.silence(inner.bounds.silence, ask) => error,
    }
}

async fn send(
    outbox: &ResendWindow,
    is_sign_due: &AtomicBool,
    writer: &mut (impl AsyncWrite + Unpin),
) -> io::Result<std::convert::Infallible> {
    let mut batch = Vec::new();
    loop {
        if is_sign_due.swap(false, Ordering::Relaxed) {
            frame::put(&mut batch, FrameKind::Ping, 0, &[]);
        }
        let large = outbox.fill(&mut batch, WRITE_MAX_BYTES);
        if batch.is_empty() {
            outbox.until_some().await;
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
