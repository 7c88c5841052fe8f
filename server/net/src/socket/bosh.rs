//! The socket of a BOSH client. A write completes only when the client sends another request after
//! the response that carried the data, so that closing a browser tab loses no message
//! (delivery: waits-until-acknowledged).

use std::io::{self, ErrorKind};
use std::sync::Arc;

use parking_lot::Mutex;
use tokio::sync::Notify;

use super::memory::MemorySocket;

/// The stream's end of a BOSH session.
pub struct BoshSocket {
    /// The XML from the client's requests.
    pub from_client: MemorySocket,
    /// The XML for responses to the client.
    pub to_client: Arc<BoshOutput>,
}

/// The outgoing buffer of a BOSH session. It holds one write, since writers flush before they write
/// again.
#[derive(Default)]
pub struct BoshOutput {
    state: Mutex<State>,
    /// Notified when data is written or the buffer is closed.
    pub written: Notify,
    confirmed: Notify,
}

#[derive(Default)]
struct State {
    bytes: Vec<u8>,
    is_in_flight: bool,
    is_closed: bool,
}

impl BoshOutput {
    /// Whether there is data to send, or the buffer is closed.
    pub fn is_ready(&self) -> bool {
        !self.state.lock().bytes.is_empty() || self.is_closed()
    }

    /// Whether the buffer is closed.
    pub fn is_closed(&self) -> bool {
        self.state.lock().is_closed
    }

    /// Takes the buffered data for a response. The write stays incomplete until
    /// [`BoshOutput::confirm`].
    pub fn take(&self) -> Vec<u8> {
        let mut state = self.state.lock();
        state.is_in_flight |= !state.bytes.is_empty();
        std::mem::take(&mut state.bytes)
    }

    /// Records that the client has received the data, and wakes the writer.
    pub fn confirm(&self) {
        self.state.lock().is_in_flight = false;
        self.confirmed.notify_one();
    }

    /// Closes the buffer, and wakes the writer and any pending request.
    pub fn close(&self) {
        self.state.lock().is_closed = true;
        self.written.notify_one();
        self.confirmed.notify_one();
    }

    pub(crate) fn write(&self, bytes: &[u8]) -> usize {
        self.state.lock().bytes.extend_from_slice(bytes);
        self.written.notify_one();
        bytes.len()
    }

    pub(crate) fn try_flush(&self) -> io::Result<()> {
        match &*self.state.lock() {
            State {
                bytes,
                is_in_flight: false,
                ..
            } if bytes.is_empty() => Ok(()),
            State {
                is_closed: true, ..
            } => Err(ErrorKind::BrokenPipe.into()),
            _ => Err(ErrorKind::WouldBlock.into()),
        }
    }

    pub(crate) async fn writable(&self) -> io::Result<()> {
        self.confirmed.notified().await;
        Ok(())
    }
}

impl Drop for BoshSocket {
    fn drop(&mut self) {
        self.to_client.close();
    }
}
