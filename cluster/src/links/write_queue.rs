//! Bytes on their way out: whoever has something appends it, one writer takes all there is.

use std::convert::Infallible;
use std::io;

use parking_lot::Mutex;
use tokio::io::{AsyncWrite, AsyncWriteExt};
use tokio::sync::Notify;

use super::frame::{self, FrameKind};

/// A frame that does not fit is refused: nobody waits here.
const PIPE_MAX_BYTES: usize = 64 * 1024 * 1024;
/// A buffer that was larger is given back.
const KEPT_BYTES: usize = 1024 * 1024;

#[derive(Default)]
pub struct WriteQueue {
    buffer: Mutex<Vec<u8>>,
    wake: Notify,
}

impl WriteQueue {
    /// Whether there was room.
    pub fn put(&self, what: FrameKind, number: u64, body: &[u8]) -> bool {
        let mut buffer = self.buffer.lock();
        if buffer.len().saturating_add(body.len()) > PIPE_MAX_BYTES
            || body.len() > frame::BODY_MAX_BYTES
        {
            return false;
        }
        let was_empty = buffer.is_empty();
        frame::put(&mut buffer, what, number, body);
        drop(buffer);
        if was_empty {
            self.wake.notify_one();
        }
        true
    }

    /// Frames that were not written are for nobody: their connection is gone.
    pub fn clear(&self) {
        *self.buffer.lock() = Vec::new();
    }

    /// Writes until it fails.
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
            taken.shrink_to(KEPT_BYTES);
        }
    }
}
