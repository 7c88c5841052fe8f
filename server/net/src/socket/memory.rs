//! An in-memory connection. Scenario tests use it to run the real socket-handling code with paused
//! time.

use std::collections::VecDeque;
use std::future::poll_fn;
use std::io::{self, Read};
use std::net::SocketAddr;
use std::sync::Arc;
use std::task::{Context, Poll, Waker};

use parking_lot::Mutex;
use tokio::sync::Notify;

/// The buffer size of each direction, like that of a kernel socket.
const CAPACITY: usize = 64 * 1024;

/// One end of an in-memory connection. Dropping it closes both directions.
pub struct MemorySocket {
    incoming: Arc<Direction>,
    outgoing: Arc<Direction>,
    peer: SocketAddr,
}

#[derive(Default)]
struct Direction {
    pipe: Mutex<Pipe>,
    /// The task that waits for data.
    reader: Mutex<Option<Waker>>,
    drained: Notify,
}

#[derive(Default)]
struct Pipe {
    bytes: VecDeque<u8>,
    is_closed: bool,
}

/// Creates the server's and the client's end of a connection. `peer` is the client's address.
pub fn pair(peer: SocketAddr) -> (MemorySocket, MemorySocket) {
    let up = Arc::new(Direction::default());
    let down = Arc::new(Direction::default());
    let server = MemorySocket {
        incoming: up.clone(),
        outgoing: down.clone(),
        peer,
    };
    let client = MemorySocket {
        incoming: down,
        outgoing: up,
        peer,
    };
    (server, client)
}

impl MemorySocket {
    /// Returns the client's address.
    pub fn peer(&self) -> SocketAddr {
        self.peer
    }

    /// Waits until data is available or the connection is closed.
    pub async fn readable(&self) -> io::Result<()> {
        poll_fn(|context| self.poll_readable(context)).await
    }

    /// Polls for data or closure. Like a socket, it supports only one waiter at a time.
    pub fn poll_readable(&self, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        // Register the waker before checking, so that no wakeup is missed.
        *self.incoming.reader.lock() = Some(context.waker().clone());
        let pipe = self.incoming.pipe.lock();
        if pipe.bytes.is_empty() && !pipe.is_closed {
            Poll::Pending
        } else {
            Poll::Ready(Ok(()))
        }
    }

    /// Waits until the buffer has room or the connection is closed.
    pub async fn writable(&self) -> io::Result<()> {
        loop {
            let drained = self.outgoing.drained.notified();
            {
                let pipe = self.outgoing.pipe.lock();
                if pipe.bytes.len() < CAPACITY || pipe.is_closed {
                    return Ok(());
                }
            }
            drained.await;
        }
    }

    /// Reads available data. Returns 0 at the end of the stream, and `WouldBlock` if there is no
    /// data.
    pub fn try_read(&self, buffer: &mut [u8]) -> io::Result<usize> {
        let mut pipe = self.incoming.pipe.lock();
        if pipe.bytes.is_empty() {
            return if pipe.is_closed {
                Ok(0)
            } else {
                Err(io::ErrorKind::WouldBlock.into())
            };
        }
        let read = pipe.bytes.read(buffer)?;
        drop(pipe);
        self.incoming.drained.notify_one();
        Ok(read)
    }

    /// Writes as much as fits. Fails with `WouldBlock` if the buffer is full, and `BrokenPipe` if
    /// it is closed.
    pub fn try_write(&self, source: &[u8]) -> io::Result<usize> {
        let mut pipe = self.outgoing.pipe.lock();
        if pipe.is_closed {
            return Err(io::ErrorKind::BrokenPipe.into());
        }
        let room = CAPACITY.saturating_sub(pipe.bytes.len());
        if room == 0 {
            return Err(io::ErrorKind::WouldBlock.into());
        }
        let taken = room.min(source.len());
        pipe.bytes.extend(&source[..taken]);
        drop(pipe);
        self.outgoing.wake_reader();
        Ok(taken)
    }

    /// Closes both directions. Buffered data can still be read.
    pub fn close(&self) {
        for direction in [&self.incoming, &self.outgoing] {
            direction.pipe.lock().is_closed = true;
            direction.wake_reader();
            direction.drained.notify_one();
        }
    }
}

impl Direction {
    fn wake_reader(&self) {
        let waker = self.reader.lock().take();
        waker.into_iter().for_each(Waker::wake);
    }
}

impl Drop for MemorySocket {
    fn drop(&mut self) {
        self.close();
    }
}
