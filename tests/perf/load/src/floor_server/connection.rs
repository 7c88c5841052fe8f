//! A non-blocking socket that buffers only incomplete input and unwritten output.

use std::io::{self, ErrorKind, Read, Write};

use mio::net::TcpStream;
use mio::{Interest, Registry, Token};

use super::READ_BYTES;
use super::protocol::Login;
use crate::error::{LoadError, Result};

/// Limit for an incomplete element. It leaves room in the read buffer for further input.
const INCOMPLETE_MAX_BYTES: usize = READ_BYTES / 2;
/// A client with more unwritten output than this is disconnected.
const UNWRITTEN_MAX_BYTES: usize = 4 * 1024 * 1024;

/// A client's connection.
pub struct Connection {
    socket: TcpStream,
    token: Token,
    incomplete: Vec<u8>,
    /// Output that the socket did not accept. The connection waits for writability only while this
    /// is not empty.
    unwritten: Vec<u8>,
    /// The progress of the client's login.
    pub login: Login,
    /// The number of the phone, if the client belongs to the `phones` workload.
    pub phone: Option<usize>,
}

impl Connection {
    /// Registers an accepted socket for input.
    pub fn register(mut socket: TcpStream, token: Token, registry: &Registry) -> io::Result<Self> {
        socket.set_nodelay(true)?;
        registry.register(&mut socket, token, Interest::READABLE)?;
        Ok(Connection {
            socket,
            token,
            incomplete: Vec::new(),
            unwritten: Vec::new(),
            login: Login::default(),
            phone: None,
        })
    }

    /// Fills `buffer` with the incomplete input and one read. Returns the number of bytes in it.
    pub fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let (kept, free) = buffer.split_at_mut(self.incomplete.len());
        kept.copy_from_slice(&self.incomplete);
        self.incomplete.clear();
        Ok(kept.len() + zero_if_blocked(self.socket.read(free))?)
    }

    /// Keeps the start of an element for the next read.
    pub fn unread(&mut self, incomplete: &[u8]) -> Result<()> {
        if incomplete.len() > INCOMPLETE_MAX_BYTES {
            return Err(LoadError::Framing("an element is too large"));
        }
        self.incomplete.extend_from_slice(incomplete);
        Ok(())
    }

    /// Writes `bytes` directly, and buffers the part that the socket does not accept.
    pub fn send(&mut self, mut bytes: &[u8], registry: &Registry) -> io::Result<()> {
        if self.unwritten.is_empty() {
            bytes = &bytes[zero_if_blocked(self.socket.write(bytes))?..];
            if !bytes.is_empty() {
                let both = Interest::READABLE | Interest::WRITABLE;
                registry.reregister(&mut self.socket, self.token, both)?;
            }
        }
        if self.unwritten.len() + bytes.len() > UNWRITTEN_MAX_BYTES {
            return Err(ErrorKind::OutOfMemory.into());
        }
        self.unwritten.extend_from_slice(bytes);
        Ok(())
    }

    /// Writes buffered output.
    pub fn flush(&mut self, registry: &Registry) -> io::Result<()> {
        let written = zero_if_blocked(self.socket.write(&self.unwritten))?;
        self.unwritten.drain(..written);
        if self.unwritten.is_empty() {
            registry.reregister(&mut self.socket, self.token, Interest::READABLE)?;
        }
        Ok(())
    }
}

fn zero_if_blocked(transferred: io::Result<usize>) -> io::Result<usize> {
    match transferred {
        Err(error) if error.kind() == ErrorKind::WouldBlock => Ok(0),
        other => other,
    }
}

#[cfg(test)]
mod tests {
    use std::net::TcpListener;
    use std::thread;
    use std::time::Duration;

    use mio::{Events, Poll};

    use super::*;

    fn connect(poll: &Poll) -> (Connection, std::net::TcpStream) {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let socket = TcpStream::connect(listener.local_addr().unwrap()).unwrap();
        let client = listener.accept().unwrap().0;
        let connection = Connection::register(socket, Token(1), poll.registry()).unwrap();
        (connection, client)
    }

    #[test]
    fn blocked_output_is_written_in_order_when_the_client_reads() {
        let mut poll = Poll::new().unwrap();
        let (mut connection, mut client) = connect(&poll);
        let mut sent = Vec::new();
        while connection.unwritten.len() < 2 * READ_BYTES {
            let chunk = vec![(sent.len() / READ_BYTES) as u8; READ_BYTES];
            connection.send(&chunk, poll.registry()).unwrap();
            sent.extend_from_slice(&chunk);
        }
        let reader = thread::spawn(move || {
            let mut received = Vec::new();
            client.read_to_end(&mut received).unwrap();
            received
        });
        let mut events = Events::with_capacity(1);
        while !connection.unwritten.is_empty() {
            let limit = Some(Duration::from_secs(30));
            poll.poll(&mut events, limit).unwrap();
            assert!(events.iter().any(|event| event.is_writable()));
            connection.flush(poll.registry()).unwrap();
        }
        drop(connection);
        assert!(reader.join().unwrap() == sent);
    }

    #[test]
    fn buffers_are_limited() {
        let poll = Poll::new().unwrap();
        let (mut connection, _client) = connect(&poll);
        let chunk = vec![0; READ_BYTES];
        assert!((0..1000).any(|_| connection.send(&chunk, poll.registry()).is_err()));
        assert!(connection.unwritten.len() <= UNWRITTEN_MAX_BYTES);
        assert!(connection.unread(&chunk).is_err());
    }
}
