//! One socket type for all transports. I/O is readiness-based, so an idle connection holds no read
//! or write buffer of its own.

pub mod bosh;
pub mod buffers;
mod kernel_buffers;
pub mod memory;
pub mod websocket;

use std::future::poll_fn;
use std::io::{self, Read, Write};
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use parking_lot::Mutex;
use rustls::Connection;
use socket2::SockRef;
use tokio::io::Interest;
use tokio::net::TcpStream;

use bosh::BoshSocket;
use memory::MemorySocket;
use websocket::WebSocket;

/// The maximum amount of unsent data that rustls may buffer.
const TLS_BUFFER_BYTES: usize = 64 * 1024;

/// The time that a peer has to close its side after this side has closed.
pub const LINGER: Duration = Duration::from_secs(3);
/// The maximum amount of data that is discarded during [`LINGER`].
const LINGER_BYTES: usize = 16 * 1024 * 1024;

/// A bidirectional byte stream over any transport.
pub enum Socket {
    /// Unencrypted TCP.
    Plain(TcpStream),
    /// TLS over TCP. The lock is held only for one non-blocking read or write.
    Tls(TcpStream, Box<Mutex<Connection>>),
    /// A WebSocket connection. Each write must consist of complete XML elements.
    WebSocket(Box<WebSocket>),
    /// A BOSH session. Each write must consist of complete XML elements.
    Bosh(Box<BoshSocket>),
    /// An in-memory connection, for tests that run with paused time.
    Memory(MemorySocket),
    /// A placeholder after the stream has been taken for a TLS handshake.
    Closed,
}

/// The result of one read. Both numbers are 0 if the peer has closed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Received {
    /// The bytes of the stream that are now in the buffer.
    pub data: usize,
    /// The bytes that were taken from the network. Limits count these, because TLS records and
    /// WebSocket frames need not contain any data.
    pub wire: usize,
}

impl Received {
    /// The peer has closed.
    pub const END: Received = Received { data: 0, wire: 0 };

    fn unframed(data: usize) -> Received {
        Received { data, wire: data }
    }
}

impl Socket {
    /// Wraps a connection whose TLS handshake is complete.
    pub fn tls(stream: TcpStream, connection: impl Into<Connection>) -> Socket {
        let mut connection = connection.into();
        connection.set_buffer_limit(Some(TLS_BUFFER_BYTES));
        Socket::Tls(stream, Box::new(Mutex::new(connection)))
    }

    /// Whether the transport is WebSocket or BOSH.
    pub fn is_web(&self) -> bool {
        matches!(self, Socket::WebSocket(_) | Socket::Bosh(_))
    }

    /// Waits until the socket is readable. Supports only one waiter at a time.
    ///
    /// Every idle connection holds this future, so it polls directly: Tokio's `readable` would need
    /// twenty times the memory.
    pub async fn readable(&self) -> io::Result<()> {
        poll_fn(|context| self.poll_readable(context)).await
    }

    /// The polling form of [`Socket::readable`].
    pub fn poll_readable(&self, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        match self {
            Socket::Plain(stream) | Socket::Tls(stream, _) => stream.poll_read_ready(context),
            Socket::WebSocket(web) => web.inner.poll_readable(context),
            Socket::Bosh(bosh) => bosh.from_client.poll_readable(context),
            Socket::Memory(memory) => memory.poll_readable(context),
            Socket::Closed => Poll::Ready(Err(closed())),
        }
    }

    /// Waits until the socket is writable.
    pub async fn writable(&self) -> io::Result<()> {
        match self {
            Socket::Plain(stream) | Socket::Tls(stream, _) => stream.writable().await,
            Socket::WebSocket(web) => Box::pin(web.inner.writable()).await,
            Socket::Bosh(bosh) => bosh.to_client.writable().await,
            Socket::Memory(memory) => memory.writable().await,
            Socket::Closed => Err(closed()),
        }
    }

    /// Reads available input, or fails with `WouldBlock`. After a read without data, more input may
    /// be available at once.
    pub fn try_read(&self, buffer: &mut [u8]) -> io::Result<Received> {
        match self {
            Socket::Plain(stream) => read_plain(stream, buffer).map(Received::unframed),
            Socket::Tls(stream, connection) => read_tls(stream, &mut connection.lock(), buffer),
            Socket::WebSocket(web) => web.try_read(buffer),
            Socket::Bosh(bosh) => bosh.from_client.try_read(buffer).map(Received::unframed),
            Socket::Memory(memory) => memory.try_read(buffer).map(Received::unframed),
            Socket::Closed => Err(closed()),
        }
    }

    /// Writes some of the bytes, or fails with `WouldBlock`. TLS may buffer accepted bytes until
    /// `try_flush`.
    pub fn try_write(&self, bytes: &[u8]) -> io::Result<usize> {
        match self {
            Socket::Plain(stream) => stream.try_write(bytes),
            Socket::Tls(stream, connection) => {
                let mut connection = connection.lock();
                let taken = connection.writer().write(bytes)?;
                match (write_tls(stream, &mut connection), taken) {
                    (Ok(()), taken) if taken > 0 => Ok(taken),
                    (Ok(()), _) => Err(io::ErrorKind::WouldBlock.into()),
                    (Err(e), taken) if e.kind() == io::ErrorKind::WouldBlock && taken > 0 => {
                        Ok(taken)
                    }
                    (Err(e), _) => Err(e),
                }
            }
            Socket::WebSocket(web) => web.try_write(bytes),
            Socket::Bosh(bosh) => Ok(bosh.to_client.write(bytes)),
            Socket::Memory(memory) => memory.try_write(bytes),
            Socket::Closed => Err(closed()),
        }
    }

    /// Sends buffered data. Fails with `WouldBlock` while some remains.
    fn try_flush(&self) -> io::Result<()> {
        match self {
            Socket::Tls(stream, connection) => write_tls(stream, &mut connection.lock()),
            Socket::WebSocket(web) => web.send(&[]),
            Socket::Bosh(bosh) => bosh.to_client.try_flush(),
            Socket::Plain(_) | Socket::Memory(_) | Socket::Closed => Ok(()),
        }
    }

    /// Writes and flushes as much as possible without blocking. On `WouldBlock`, the remainder is
    /// in `bytes` or in the transport's buffer.
    pub fn try_write_all(&self, bytes: &mut &[u8]) -> io::Result<()> {
        while !bytes.is_empty() {
            let taken = self.try_write(bytes)?;
            *bytes = &bytes[taken..];
        }
        self.try_flush()
    }

    /// Writes and flushes all bytes.
    pub async fn write_all(&self, mut bytes: &[u8]) -> io::Result<()> {
        loop {
            match self.try_write_all(&mut bytes) {
                Err(e) if e.kind() == io::ErrorKind::WouldBlock => self.writable().await?,
                done => return done,
            }
        }
    }

    /// Sends the TLS `close_notify` and shuts down the write side, as far as possible without
    /// blocking.
    pub fn close(&self) {
        if let Socket::Tls(stream, connection) = self {
            let mut connection = connection.lock();
            connection.send_close_notify();
            let _ = write_tls(stream, &mut connection);
        }
        match self {
            Socket::Plain(stream) | Socket::Tls(stream, _) => {
                let _ = SockRef::from(stream).shutdown(std::net::Shutdown::Write);
            }
            Socket::WebSocket(web) => web.close(),
            Socket::Bosh(bosh) => bosh.to_client.close(),
            Socket::Memory(memory) => memory.close(),
            Socket::Closed => {}
        }
    }

    /// Discards incoming data after [`Socket::close`], until the peer closes or a time or size
    /// limit is reached.
    ///
    /// Closing a socket with unread data resets the connection, so the peer might never read the
    /// stream error (RFC 1122 section 4.2.2.13).
    pub async fn linger(&self) {
        let _ = tokio::time::timeout(LINGER, self.discard()).await;
    }

    async fn discard(&self) -> io::Result<()> {
        let mut left = LINGER_BYTES;
        while left > 0 {
            self.readable().await?;
            // The pooled buffer must not be held across an await.
            let read = {
                let mut buffer = buffers::read_buffer();
                let read = match self {
                    Socket::Plain(stream) | Socket::Tls(stream, _) => stream.try_read(&mut buffer),
                    Socket::WebSocket(web) => web
                        .inner
                        .try_read(&mut buffer)
                        .map(|read| read.wire.max(read.data)),
                    Socket::Bosh(bosh) => bosh.from_client.try_read(&mut buffer),
                    Socket::Memory(memory) => memory.try_read(&mut buffer),
                    Socket::Closed => Err(closed()),
                };
                match read {
                    Err(e) if e.kind() == io::ErrorKind::WouldBlock => continue,
                    read => read?,
                }
            };
            if read == 0 {
                return Ok(());
            }
            left = left.saturating_sub(read);
        }
        Ok(())
    }

    /// Extracts the TCP stream for a TLS handshake. Returns the socket as the error if it is shared
    /// or not plain TCP.
    pub fn into_plain(self: Arc<Socket>) -> Result<TcpStream, Arc<Socket>> {
        match Arc::try_unwrap(self) {
            Ok(Socket::Plain(stream)) => Ok(stream),
            Ok(other) => Err(Arc::new(other)),
            Err(shared) => Err(shared),
        }
    }
}

fn closed() -> io::Error {
    io::ErrorKind::NotConnected.into()
}

/// Reads without blocking. With epoll, a short read has drained the socket, so the next read waits
/// for an event and saves a system call.
fn read_plain(stream: &TcpStream, buffer: &mut [u8]) -> io::Result<usize> {
    let mut last = None;
    let read = stream.try_io(Interest::READABLE, || {
        let read = (&*SockRef::from(stream)).read(buffer)?;
        if cfg!(target_os = "linux") && (1..buffer.len()).contains(&read) {
            last = Some(read);
            // Clears Tokio's readiness flag, unless a new event has arrived.
            return Err(io::ErrorKind::WouldBlock.into());
        }
        Ok(read)
    });
    last.map_or(read, Ok)
}

fn read_tls(
    stream: &TcpStream,
    connection: &mut Connection,
    buffer: &mut [u8],
) -> io::Result<Received> {
    let mut wire = 0;
    loop {
        match connection.reader().read(buffer) {
            Err(e) if e.kind() == io::ErrorKind::WouldBlock => {}
            // Treat a TCP close without `close_notify` as a normal end of stream.
            Err(e) if e.kind() == io::ErrorKind::UnexpectedEof => return Ok(Received::END),
            Ok(0) => return Ok(Received::END),
            done => return done.map(|data| Received { data, wire }),
        }
        match connection.read_tls(&mut NonBlocking(stream)) {
            Ok(0) => return Ok(Received::END),
            Err(e) if e.kind() == io::ErrorKind::WouldBlock && wire > 0 => {
                return Ok(Received { data: 0, wire });
            }
            read => wire += read?,
        }
        let processed = connection.process_new_packets();
        // An alert, a key update or a ticket may have to be sent.
        if connection.wants_write() {
            let _ = write_tls(stream, connection);
        }
        processed.map_err(|e| io::Error::new(io::ErrorKind::InvalidData, e))?;
    }
}

fn write_tls(stream: &TcpStream, connection: &mut Connection) -> io::Result<()> {
    while connection.wants_write() {
        connection.write_tls(&mut NonBlocking(stream))?;
    }
    Ok(())
}

/// Adapts a Tokio stream to non-blocking `Read` and `Write`.
struct NonBlocking<'a>(&'a TcpStream);

impl Read for NonBlocking<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        read_plain(self.0, buffer)
    }
}

impl Write for NonBlocking<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.0.try_write(bytes)
    }

    fn write_vectored(&mut self, slices: &[io::IoSlice<'_>]) -> io::Result<usize> {
        self.0.try_write_vectored(slices)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use meerkat_base::task::Task;
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::TcpListener;

    use super::*;

    /// If there is unread data at close, the kernel sends RST instead of FIN, and the client's next
    /// read fails.
    #[tokio::test]
    async fn client_that_is_still_sending_gets_final_data_and_clean_close() {
        let (mut client, server) = sockets().await;
        client.write_all(&[b'x'; 10_000]).await.unwrap();
        server.readable().await.unwrap();
        assert_eq!(server.try_read(&mut [0; 100]).unwrap().data, 100);
        server.write_all(b"</stream:stream>").await.unwrap();
        server.close();
        let server = Task::isolated("test").spawn(async move { server.linger().await });

        // This exceeds both kernel buffers, so it completes only if the server reads.
        client.write_all(&vec![b'x'; 8_000_000]).await.unwrap();
        let mut received = String::new();
        client.read_to_string(&mut received).await.unwrap();
        assert_eq!(received, "</stream:stream>");
        drop(client);
        server.await.unwrap();
    }

    #[tokio::test]
    async fn lingering_stops_for_a_client_that_keeps_sending() {
        let (mut client, server) = sockets().await;
        server.close();
        let server = Task::isolated("test").spawn(async move { server.linger().await });
        let mut sent = 0;
        while client.write_all(&[b'x'; 100_000]).await.is_ok() {
            sent += 100_000;
            assert!(sent < 3 * LINGER_BYTES, "{sent} bytes");
        }
        server.await.unwrap();
    }

    #[tokio::test]
    async fn unsent_data_can_be_discarded_on_drop() {
        let (mut client, server) = sockets().await;
        server.writable().await.unwrap();
        let data = vec![b'x'; 64 << 10];
        while server.try_write(&data).is_ok() {}
        server.discard_unsent_on_drop();
        server.close();
        drop(server);
        let error = client.read_to_end(&mut Vec::new()).await.unwrap_err();
        assert_eq!(error.kind(), io::ErrorKind::ConnectionReset);
    }

    async fn sockets() -> (TcpStream, Socket) {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let (near, far) = tokio::join!(
            TcpStream::connect(listener.local_addr().unwrap()),
            listener.accept()
        );
        (near.unwrap(), Socket::Plain(far.unwrap().0))
    }
}
