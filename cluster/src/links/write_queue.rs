//! A buffer of outgoing frames. Any task may append to it; a single writer drains it in batches.

use std::convert::Infallible;
use std::io;

use parking_lot::Mutex;
use tokio::io::{AsyncWrite, AsyncWriteExt};
use tokio::sync::Notify;

use super::frame::{self, FrameKind};

/// Maximum buffered size. A frame that does not fit is rejected, so callers never wait.
const QUEUE_MAX_BYTES: usize = 64 * 1024 * 1024;
/// Capacity to which a buffer shrinks after it is written.
const RETAINED_MAX_BYTES: usize = 1024 * 1024;

#[derive(Default)]
pub struct WriteQueue {
    buffer: Mutex<Vec<u8>>,
    wake: Notify,
}

impl WriteQueue {
    /// Appends a frame. Returns `false` if it does not fit.
    pub fn put(&self, kind: FrameKind, number: u64, body: &[u8]) -> bool {
        let mut buffer = self.buffer.lock();
        if buffer.len().saturating_add(body.len()) > QUEUE_MAX_BYTES
            || body.len() > frame::BODY_MAX_BYTES
        {
            return false;
        }
        let was_empty = buffer.is_empty();
        frame::put(&mut buffer, kind, number, body);
        drop(buffer);
        if was_empty {
            self.wake.notify_one();
        }
        true
    }

    /// Discards the unwritten frames, after their connection has closed.
    pub fn clear(&self) {
        *self.buffer.lock() = Vec::new();
    }

    /// Writes queued frames until a write fails.
    pub async fn drain_to(&self, writer: &mut (impl AsyncWrite + Unpin)) -> io::Result<Infallible> {
        let mut taken = Vec::new();
        loop {
            std::mem::swap(&mut *self.buffer.lock(), &mut taken);
            if taken.is_empty() {
                self.wake.notified().await;
                continue;
            }
            writer.write_all(&taken).await?;
            writer.flush().await?;
            taken.clear();
            taken.shrink_to(RETAINED_MAX_BYTES);
        }
    }
}
