//! The connection of a client that polls. A write is done only when the client has asked again behind the answer that carried
//! it: a closed tab takes no message with it (delivery: waits-until-acknowledged).

use std::io::{self, ErrorKind};
use std::sync::Arc;

use parking_lot::Mutex;
use tokio::sync::Notify;

use super::memory::MemorySocket;

pub struct BoshSocket {
    pub from_client: MemorySocket,
    pub to_client: Arc<Unpolled>,
    pub is_encrypted: bool,
}

/// The bytes of one write: writers flush before their next.
#[derive(Default)]
pub struct Unpolled {
    state: Mutex<State>,
    pub written: Notify,
    confirmed: Notify,
}

#[derive(Default)]
struct State {
    bytes: Vec<u8>,
    is_under_way: bool,
    is_closed: bool,
}

impl Unpolled {
    pub fn has_news(&self) -> bool {
        !self.state.lock().bytes.is_empty() || self.is_closed()
    }

    pub fn is_closed(&self) -> bool {
        self.state.lock().is_closed
    }

    pub fn take(&self) -> Vec<u8> {
        let mut state = self.state.lock();
        state.is_under_way |= !state.bytes.is_empty();
        std::mem::take(&mut state.bytes)
    }

    pub fn confirm(&self) {
        self.state.lock().is_under_way = false;
        self.confirmed.notify_one();
    }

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
                is_under_way: false,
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
