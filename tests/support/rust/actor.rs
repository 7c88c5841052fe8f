//! A minimal XMPP client for scenarios. It sends raw bytes and parses the server's stream.

use std::collections::VecDeque;
use std::io::ErrorKind;
use std::time::Duration;

use meerkat_net::socket::memory::MemorySocket;

use crate::xml::{Node, Received, StreamReader};

pub const SM: &str = "urn:xmpp:sm:3";

/// An in-memory client connection and its parsed input.
pub struct Connection {
    pipe: MemorySocket,
    reader: StreamReader,
    /// Items returned by `put_back`, which are read again before new input.
    received: VecDeque<Received>,
    ended: bool,
}

/// Client-side state of Stream Management (XEP-0198).
#[derive(Debug, Clone, Default)]
pub struct Managed {
    pub id: Option<String>,
    /// Stanzas sent after `<enable/>` and received after `<enabled/>`, across all connections.
    pub sent: u32,
    pub received: u32,
}

impl Connection {
    pub fn new(pipe: MemorySocket) -> Connection {
        Connection {
            pipe,
            reader: StreamReader::default(),
            received: VecDeque::new(),
            ended: false,
        }
    }

    /// Resets the parser for a stream restart.
    pub fn restart(&mut self) {
        self.reader = StreamReader::default();
    }

    pub async fn send(&self, mut bytes: &[u8]) -> Result<(), String> {
        while !bytes.is_empty() {
            match self.pipe.try_write(bytes) {
                Ok(taken) => bytes = &bytes[taken..],
                Err(e) if e.kind() == ErrorKind::WouldBlock => {
                    let ready =
                        tokio::time::timeout(Duration::from_secs(60), self.pipe.writable()).await;
                    ready
                        .map_err(|_| "timed out writing to the server")?
                        .map_err(|e| e.to_string())?;
                }
                Err(e) => return Err(format!("failed to write to the server: {e}")),
            }
        }
        Ok(())
    }

    /// Returns the next item, or `None` on timeout.
    pub async fn next(&mut self, within: Duration) -> Result<Option<Received>, String> {
        if let Some(received) = self.received.pop_front() {
            return Ok(Some(received));
        }
        match tokio::time::timeout(within, self.read()).await {
            Ok(received) => received.map(Some),
            Err(_) => Ok(None),
        }
    }

    pub fn put_back(&mut self, received: Received) {
        self.received.push_front(received);
    }

    async fn read(&mut self) -> Result<Received, String> {
        loop {
            let received = self
                .reader
                .poll()
                .map_err(|error| format!("the server wrote bad XML: {error}"))?;
            if let Some(received) = received {
                return Ok(received);
            }
            let mut buffer = [0; 4096];
            match self.pipe.try_read(&mut buffer) {
                Ok(0) if self.ended => std::future::pending().await,
                Ok(0) => {
                    self.ended = true;
                    return Ok(Received::End);
                }
                Ok(read) => self.reader.feed(&buffer[..read]),
                Err(e) if e.kind() == ErrorKind::WouldBlock => {
                    self.pipe.readable().await.map_err(|e| e.to_string())?;
                }
                Err(e) => return Err(e.to_string()),
            }
        }
    }
}

/// Returns whether this is an acknowledgement request (`<r/>`), which the server may send at any
/// time.
pub fn asks_for_acknowledgement(received: &Received) -> bool {
    matches!(received, Received::Element(node) if node.is("r", SM))
}

/// Returns whether this is available or unavailable presence, as opposed to a subscription stanza,
/// probe or error.
pub fn is_presence(node: &Node) -> bool {
    node.is_stanza()
        && node.name == "presence"
        && matches!(node.attribute("type"), None | Some("unavailable"))
}
