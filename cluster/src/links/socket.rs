//! A TCP socket that can move between Tokio runtimes.
//!
//! Unauthenticated connections are handled on the peer message runtime, so that they never delay
//! Raft. A connection moves to the Raft runtime once the handshake has identified it as a Raft
//! connection.

use std::io;
use std::pin::Pin;
use std::task::{Context, Poll};

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::TcpStream;

/// A TCP stream. Holds `None` only after a failed move to another runtime.
pub struct Socket(Option<TcpStream>);

/// The TLS stream of a link, on either the client or the server side.
pub type Channel = tokio_rustls::TlsStream<Socket>;

impl Socket {
    pub fn new(stream: TcpStream) -> io::Result<Socket> {
        stream.set_nodelay(true)?;
        Ok(Socket(Some(stream)))
    }

    /// Registers the socket with the current runtime.
    pub fn move_to_current_runtime(&mut self) -> io::Result<()> {
        let stream = self.0.take().ok_or(io::ErrorKind::NotConnected)?;
        self.0 = Some(TcpStream::from_std(stream.into_std()?)?);
        Ok(())
    }

    fn stream(&mut self) -> io::Result<Pin<&mut TcpStream>> {
        Ok(Pin::new(
            self.0.as_mut().ok_or(io::ErrorKind::NotConnected)?,
        ))
    }
}

pub fn move_to_current_runtime(channel: &mut Channel) -> io::Result<()> {
    match channel {
        Channel::Client(client) => client.get_mut().0.move_to_current_runtime(),
        Channel::Server(server) => server.get_mut().0.move_to_current_runtime(),
    }
}

impl AsyncRead for Socket {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        self.stream()?.poll_read(cx, buffer)
    }
}

impl AsyncWrite for Socket {
    fn poll_write(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        self.stream()?.poll_write(cx, bytes)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        slices: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        self.stream()?.poll_write_vectored(cx, slices)
    }

    fn is_write_vectored(&self) -> bool {
        true
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.stream()?.poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.stream()?.poll_shutdown(cx)
    }
}
