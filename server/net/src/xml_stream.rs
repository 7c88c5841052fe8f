//! An XML stream with a remote server or a component: a socket, an input scanner and an output
//! buffer.

use std::fmt;
use std::io::{self, ErrorKind};
use std::time::Duration;

use meerkat_base::task::Panicked;
use meerkat_config::Config;
use socket2::{SockRef, TcpKeepalive};
use tokio::net::TcpStream;
use xmpp_core::{Frame, Limits, Scanner, StreamCondition, StreamError};

use crate::socket::{Received, Socket, buffers};

/// The time allowed from the start of a connection until it is authenticated.
pub const NEGOTIATION_TIMEOUT: Duration = Duration::from_secs(30);
/// The maximum amount of data received before authentication.
const NEGOTIATION_BYTES: usize = 65_536;
/// The maximum size of one element before authentication.
const ELEMENT_BYTES: usize = 10_000;
const FINAL_FLUSH_TIMEOUT: Duration = Duration::from_secs(2);

/// An s2s or component stream.
pub struct XmlStream {
    /// The underlying connection.
    pub socket: Socket,
    /// The parser of incoming data.
    pub scanner: Scanner,
    /// Outgoing data that the socket has not accepted yet.
    pub out: Vec<u8>,
    /// Whether the last flush was incomplete.
    pub is_blocked: bool,
    received: usize,
}

/// The reason why a stream ended.
#[derive(Debug, Clone, PartialEq)]
pub enum StreamEnd {
    /// The peer closed the stream, possibly with an error.
    Received(Option<StreamError>),
    /// This side closed the stream in an orderly way.
    Closed(Option<StreamError>),
    /// The peer violated the protocol or timed out, and is sent this error.
    Fault(StreamError),
    /// The connection failed, or was closed without ending the stream.
    Broken(ErrorKind),
}

impl XmlStream {
    /// Creates an unauthenticated stream with the content namespace `content`.
    pub fn new(socket: Socket, content: &'static str) -> XmlStream {
        let scanner = Scanner::with_content(
            Limits {
                stanza_bytes: ELEMENT_BYTES,
                ..Limits::default()
            },
            content,
        );
        XmlStream {
            socket,
            scanner,
            out: Vec::new(),
            is_blocked: false,
            received: 0,
        }
    }

    /// Raises the limits after the peer has authenticated. Its stanzas may have twice the elements
    /// and depth of a client's, since they may wrap a client's stanza.
    pub fn allow_stanzas(&mut self, config: &Config) {
        self.scanner.set_limits(Limits {
            stanza_bytes: config.s2s.stanza_bytes as usize,
            elements: 2 * config.limits.stanza_elements as usize,
            depth: 2 * config.limits.stanza_depth as usize,
            attributes: config.limits.stanza_attributes as usize,
            ..Limits::default()
        });
    }

    /// Flushes the output, and waits for the next frame of the negotiation.
    pub async fn negotiate(&mut self) -> Result<Frame, StreamEnd> {
        self.flush().await?;
        loop {
            if let Some(frame) = self.scanner.next()? {
                return Ok(frame);
            }
            self.check_unauthenticated()?;
            if self.try_read()? == 0 {
                self.socket.readable().await?;
            }
        }
    }

    /// Fails if the peer has sent more data than is allowed before authentication.
    pub fn check_unauthenticated(&self) -> Result<(), StreamEnd> {
        if self.received > NEGOTIATION_BYTES {
            Err(StreamEnd::fault(
                StreamCondition::PolicyViolation,
                "too much data before authentication",
            ))
        } else {
            Ok(())
        }
    }

    /// Reads available data into the scanner. Returns the number of bytes that count against
    /// limits, which is 0 only if no input is available.
    pub fn try_read(&mut self) -> Result<usize, StreamEnd> {
        let mut buffer = buffers::read_buffer();
        match self.socket.try_read(&mut buffer) {
            Ok(Received::END) => Err(StreamEnd::Broken(ErrorKind::UnexpectedEof)),
            Ok(read) => {
                self.scanner.feed(&buffer[..read.data]);
                self.received = self.received.saturating_add(read.wire);
                Ok(read.wire.max(1))
            }
            Err(error) if error.kind() == ErrorKind::WouldBlock => Ok(0),
            Err(error) => Err(error.into()),
        }
    }

    /// Sends as much output as possible without blocking, and updates `is_blocked`.
    pub fn try_flush(&mut self) -> Result<(), StreamEnd> {
        if self.out.is_empty() && !self.is_blocked {
            return Ok(());
        }
        let mut left = &self.out[..];
        let written = self.socket.try_write_all(&mut left);
        self.out.drain(..self.out.len() - left.len());
        self.is_blocked = written
            .as_ref()
            .is_err_and(|error| error.kind() == ErrorKind::WouldBlock);
        if self.is_blocked {
            Ok(())
        } else {
            Ok(written?)
        }
    }

    /// Sends all output.
    pub async fn flush(&mut self) -> Result<(), StreamEnd> {
        loop {
            self.try_flush()?;
            if !self.is_blocked {
                return Ok(());
            }
            self.socket.writable().await?;
        }
    }

    /// Takes the TCP stream for a TLS handshake. Fails if plaintext follows STARTTLS, so that it is
    /// never treated as encrypted (RFC 6120 section 5.4.3.3).
    pub async fn take_plain(&mut self) -> Result<TcpStream, StreamEnd> {
        if !self.scanner.take_rest().iter().all(u8::is_ascii_whitespace) {
            self.out.clear();
            return Err(StreamEnd::fault(
                StreamCondition::PolicyViolation,
                "unexpected data after STARTTLS",
            ));
        }
        self.flush().await?;
        match std::mem::replace(&mut self.socket, Socket::Closed) {
            Socket::Plain(stream) => Ok(stream),
            _ => Err(StreamEnd::Broken(ErrorKind::NotConnected)),
        }
    }

    /// Queues the stream error, if any, and the closing tag.
    pub fn write_end(&mut self, error: Option<&StreamError>) {
        self.out.extend(error.map_or_default(StreamError::to_xml));
        self.out.extend_from_slice(b"</stream:stream>");
    }

    /// Flushes the output and closes the connection, giving the peer time to read it.
    pub async fn disconnect(&mut self) {
        let _ = tokio::time::timeout(FINAL_FLUSH_TIMEOUT, self.flush()).await;
        self.socket.close();
        self.socket.linger().await;
    }
}

/// The TCP timeout of a stream that sends stanzas. It can be short, since unconfirmed stanzas
/// remain in the store.
pub const SENDING_TIMEOUT: Duration = Duration::from_secs(20);
/// The TCP timeout of a stream that only receives. It is long enough to survive a network
/// partition, since many servers buffer stanzas only in their connection.
pub const RECEIVING_TIMEOUT: Duration = Duration::from_mins(5);

/// Makes the kernel close the connection if the peer is unresponsive for `timeout`. Keepalive
/// probes start after one idle minute.
pub fn set_tcp_timeout(stream: &TcpStream, timeout: Duration) {
    let socket = SockRef::from(stream);
    let _ = socket.set_tcp_keepalive(
        &TcpKeepalive::new()
            .with_time(Duration::from_mins(1))
            .with_interval(timeout / 10),
    );
    #[cfg(target_os = "linux")]
    let _ = socket.set_tcp_user_timeout(Some(timeout));
    let _ = stream.set_nodelay(true);
}

impl StreamEnd {
    /// Creates a [`StreamEnd::Fault`] with a descriptive text.
    pub fn fault(
        condition: StreamCondition,
        text: impl Into<std::borrow::Cow<'static, str>>,
    ) -> StreamEnd {
        StreamEnd::Fault(StreamError::new(condition).with_text(text))
    }

    /// Creates the error for a peer that did not authenticate in time.
    pub fn unauthenticated() -> StreamEnd {
        StreamEnd::fault(
            StreamCondition::ConnectionTimeout,
            "authentication timed out",
        )
    }

    /// Returns the error that this side sends, if any.
    pub fn sent(&self) -> Option<&StreamError> {
        match self {
            StreamEnd::Fault(error) | StreamEnd::Closed(Some(error)) => Some(error),
            _ => None,
        }
    }

    /// Whether the stream ended normally, because one side did not need it any more.
    pub fn is_orderly(&self) -> bool {
        match self {
            StreamEnd::Closed(_) | StreamEnd::Received(None) => true,
            StreamEnd::Received(Some(error)) => {
                error.condition == StreamCondition::ConnectionTimeout
            }
            StreamEnd::Fault(_) | StreamEnd::Broken(_) => false,
        }
    }
}

impl From<Panicked> for StreamEnd {
    fn from(_: Panicked) -> StreamEnd {
        StreamEnd::fault(
            StreamCondition::InternalServerError,
            "failed to handle a stanza",
        )
    }
}

impl From<io::Error> for StreamEnd {
    fn from(error: io::Error) -> StreamEnd {
        StreamEnd::Broken(error.kind())
    }
}

impl From<StreamError> for StreamEnd {
    fn from(error: StreamError) -> StreamEnd {
        StreamEnd::Fault(error)
    }
}

impl fmt::Display for StreamEnd {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            StreamEnd::Received(None) => f.write_str("it closed the stream"),
            StreamEnd::Received(Some(error)) => write!(f, "it ended the stream with {error}"),
            StreamEnd::Closed(None) => f.write_str("this server closed the stream"),
            StreamEnd::Closed(Some(error)) | StreamEnd::Fault(error) => {
                write!(f, "this server ended the stream with {error}")
            }
            StreamEnd::Broken(ErrorKind::UnexpectedEof) => f.write_str("it closed the connection"),
            StreamEnd::Broken(ErrorKind::InvalidData) => f.write_str("the TLS connection failed"),
            StreamEnd::Broken(kind) => write!(f, "the connection failed ({kind})"),
        }
    }
}
